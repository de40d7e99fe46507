//! The objects of some files, and the line that each one comes from.

use std::collections::BTreeMap;
use std::path::{Path, PathBuf};

use serde_json::{Value, json};
use tandem_wire::admin::Problem;
use tandem_wire::document::Section;

use super::{conform, find, is_test, message, take};
use crate::CliError;
use crate::client::ClientError;
use crate::error::FileError;
use crate::input::document::Document;
use crate::input::pointer::{child, field_pointer, snake};
use crate::input::schema::Violation;
use crate::input::{references, schema};
use crate::suggest::suggest;

/// The most mistakes in a report. In generated files, one cause can have thousands.
const MAX_MISTAKES: usize = 50;

/// The field of an object's message that files call `project`.
const IN_PROJECT: &str = "in_project";

/// The sections that have no objects. Each is a field of a draft, with this message.
const INSTRUCTIONS: [(&str, &str); 2] = [
    ("delete", "tandem.admin.v1.Deletion"),
    ("project_numbers", "tandem.admin.v1.ProjectNumbers"),
];

/// The objects of some files, with their secrets filled in.
#[derive(Default)]
pub(crate) struct Loaded {
    /// Without their values: only the lines are still needed.
    documents: Vec<Document>,
    /// As JSON, because the generated messages would also send every default value.
    objects: Vec<Value>,
    /// The document and the JSON pointer of each object.
    places: Vec<(usize, String)>,
    /// By the name of their section; see [`INSTRUCTIONS`].
    instructions: BTreeMap<&'static str, Vec<Value>>,
}

/// Reads files, folders, and standard input for `-`. Policy tests are skipped.
pub(crate) fn load(paths: &[PathBuf]) -> Result<Loaded, CliError> {
    let mut files = find(paths)?;
    files.retain(|file| !is_test(file));
    if files.is_empty() {
        let remedy =
            "name a folder with .yaml, .yml or .json files; `tandem export --dir DIR` writes some";
        return Err(CliError::new("no file with objects was found", remedy));
    }
    let mut loaded = Loaded::default();
    let mut mistakes = Vec::new();
    for file in &files {
        match Document::read(file) {
            Ok(documents) => {
                for document in documents {
                    mistakes.extend(loaded.add(document, file.parent().unwrap_or(file)));
                }
            }
            Err(CliError::Mistakes(more)) => mistakes.extend(more),
            Err(error) => return Err(error),
        }
    }
    match mistakes.len() {
        0 => Ok(loaded),
        count => Err(first_of(mistakes, count)),
    }
}

impl Loaded {
    pub(crate) fn len(&self) -> usize {
        self.objects.len()
    }

    /// Whether the files have an object of the request's own project.
    pub(crate) fn has_own_objects(&self) -> bool {
        self.objects.iter().any(|object| {
            object
                .get(IN_PROJECT)
                .or(object.get(Section::PROJECTS.kind))
                .is_none()
        })
    }

    /// Whether a node of release 0.4.0 would drop a part of the files, or apply it to the wrong project.
    pub(crate) fn needs_upgraded_node(&self) -> bool {
        !self.instructions.is_empty()
            || self
                .objects
                .iter()
                .any(|object| object.get(IN_PROJECT).is_some())
    }

    /// Sets the field `draft` in the JSON of a request.
    pub(crate) fn add_draft(&self, request: &mut Value, prune: bool) {
        request["draft"] = json!({"objects": self.objects, "prune": prune});
        for (field, list) in &self.instructions {
            request["draft"][*field] = json!(list);
        }
    }

    /// Gives a node's complaints about the draft their files and lines. Other errors stay as they are.
    pub(crate) fn locate(&self, error: ClientError) -> CliError {
        let located = || {
            let ClientError::Refused { meta, .. } = &error else {
                return None;
            };
            let problems: Vec<Problem> = serde_json::from_str(meta.get("problems")?).ok()?;
            let mistakes: Option<Vec<_>> = problems
                .iter()
                .map(|problem| self.mistake(problem))
                .collect();
            let count = meta.get("problem_count")?.parse().ok()?;
            Some(first_of(mistakes.filter(|all| !all.is_empty())?, count))
        };
        located().unwrap_or_else(|| error.into())
    }

    /// `None` if the problem names no object of the draft.
    pub(crate) fn mistake(&self, problem: &Problem) -> Option<FileError> {
        let place = |index: u32| {
            let (document, pointer) = self.places.get(index as usize)?;
            Some((&self.documents[*document], pointer))
        };
        let (document, pointer) = place(problem.index)?;
        let (cause, remedy) = split_remedy(&problem.text);
        let cause = match problem.other_index.and_then(place) {
            Some((other, at)) => format!(
                "{cause} (the other is at {}:{})",
                other.name,
                other.line(at)
            ),
            None => cause.to_owned(),
        };
        Some(document.mistake(&field_pointer(pointer, &problem.field), cause, remedy))
    }

    fn add(&mut self, mut document: Document, folder: &Path) -> Vec<FileError> {
        let sections = Section::ALL.map(|section| section.list);
        let remedy = format!("list the objects below {}", sections.join(", "));
        let known = [&sections[..], &INSTRUCTIONS.map(|(name, _)| name)].concat();
        let Value::Object(lists) = document.value.take() else {
            return vec![document.mistake("", "the file has no sections", remedy)];
        };
        let mut mistakes = Vec::new();
        // As in Compose files, keys with `x-` hold YAML anchors.
        for (key, list) in lists.into_iter().filter(|(key, _)| !key.starts_with("x-")) {
            let pointer = child("", &key);
            let name = snake(&key);
            let section = known.iter().find(|known| **known == name);
            match (section, list) {
                (Some(section), Value::Array(items)) => {
                    for (index, fields) in items.into_iter().enumerate() {
                        let pointer = format!("{pointer}/{index}");
                        let violations = self.add_item(section, fields, pointer, folder);
                        let located = violations.into_iter();
                        mistakes
                            .extend(located.map(|one| {
                                document.mistake(&one.pointer, one.problem, one.remedy)
                            }));
                    }
                }
                // YAML reads a section without items as null.
                (Some(_), Value::Null) => {}
                (Some(_), _) => {
                    mistakes.push(document.mistake(
                        &pointer,
                        "the section is not a list",
                        "begin each object with -",
                    ));
                }
                (None, _) => {
                    mistakes.push(document.mistake(
                        &pointer,
                        "unknown section",
                        suggest(&key, &known),
                    ));
                }
            }
        }
        self.documents.push(document);
        mistakes.sort_by_key(|mistake| mistake.line);
        mistakes
    }

    fn add_item(
        &mut self,
        list: &str,
        mut fields: Value,
        pointer: String,
        folder: &Path,
    ) -> Vec<Violation> {
        let mut violations = Vec::new();
        if let Some((name, message)) = INSTRUCTIONS.into_iter().find(|(name, _)| *name == list) {
            violations.extend(schema::conform(&mut fields, &pointer, message));
            violations.extend(references::resolve(&mut fields, &pointer, folder));
            self.instructions.entry(name).or_default().push(fields);
        } else if let Some(section) = Section::ALL
            .into_iter()
            .find(|section| section.list == list)
        {
            let mut project = take_project(section, &mut fields, &pointer, &mut violations);
            violations.extend(conform(section, &mut fields, &pointer));
            violations.extend(references::resolve(&mut fields, &pointer, folder));
            violations.extend(references::resolve(&mut project, &pointer, folder));
            let mut object = message(section, fields);
            if let Some(project) = take(&mut project, "project") {
                object[IN_PROJECT] = project;
            }
            self.objects.push(object);
            self.places.push((self.documents.len(), pointer));
        }
        violations
    }
}

/// Moves the field `project` of an object into a mapping of its own, and checks it.
fn take_project(
    section: Section,
    fields: &mut Value,
    pointer: &str,
    violations: &mut Vec<Violation>,
) -> Value {
    if section == Section::PROJECTS || fields.get("project").is_none() {
        return Value::Null;
    }
    let mut project = json!({"project": take(fields, "project")});
    violations.extend(schema::conform(
        &mut project,
        pointer,
        "tandem.admin.v1.Deletion",
    ));
    // An unset variable of a template must not put a customer's object into the operator's project.
    if project["project"].as_str().is_none_or(str::is_empty) {
        violations.push(Violation {
            pointer: child(pointer, "project"),
            problem: "the project is empty".to_owned(),
            remedy: "write its name or id, or remove the field".to_owned(),
        });
    }
    project
}

/// A node's texts end with a colon and the remedy.
fn split_remedy(text: &str) -> (&str, &str) {
    text.rsplit_once(": ")
        .unwrap_or((text, "correct this field"))
}

fn first_of(mut mistakes: Vec<FileError>, count: usize) -> CliError {
    mistakes.truncate(MAX_MISTAKES);
    let more = count.saturating_sub(mistakes.len());
    if let Some(last) = mistakes.last_mut().filter(|_| more > 0) {
        last.remedy += &format!(" ({more} more mistakes are not shown)");
    }
    CliError::Mistakes(mistakes)
}
