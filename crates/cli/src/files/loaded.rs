//! The objects of some files, and the line that each one comes from.

use std::path::{Path, PathBuf};

use serde_json::{Value, json};
use tandem_wire::admin::Problem;
use tandem_wire::document::Section;

use super::{conform, find, is_test, message};
use crate::CliError;
use crate::client::ClientError;
use crate::error::FileError;
use crate::input::document::Document;
use crate::input::pointer::{child, field_pointer, snake};
use crate::input::references;
use crate::suggest::suggest;

/// The most mistakes in a report. In generated files, one cause can have thousands.
const MAX_MISTAKES: usize = 50;

/// The objects of some files, with their secrets filled in.
#[derive(Default)]
pub(crate) struct Loaded {
    /// Without their values: only the lines are still needed.
    documents: Vec<Document>,
    /// As JSON, because the generated messages would also send every default value.
    objects: Vec<Value>,
    /// The document and the JSON pointer of each object.
    places: Vec<(usize, String)>,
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

    /// Sets the field `draft` in the JSON of a request.
    pub(crate) fn add_draft(&self, request: &mut Value, prune: bool) {
        request["draft"] = json!({"objects": self.objects, "prune": prune});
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
        let known = Section::ALL.map(|section| section.list);
        let remedy = format!("list the objects below {}", known.join(", "));
        let Value::Object(lists) = document.value.take() else {
            return vec![document.mistake("", "the file has no sections", remedy)];
        };
        let mut mistakes = Vec::new();
        // As in Compose files, keys with `x-` hold YAML anchors.
        for (key, list) in lists.into_iter().filter(|(key, _)| !key.starts_with("x-")) {
            let pointer = child("", &key);
            let section = Section::ALL
                .into_iter()
                .find(|section| section.list == snake(&key));
            match (section, list) {
                (Some(section), Value::Array(objects)) => {
                    for (index, mut fields) in objects.into_iter().enumerate() {
                        let pointer = format!("{pointer}/{index}");
                        let mut violations = conform(section, &mut fields, &pointer);
                        violations.extend(references::resolve(&mut fields, &pointer, folder));
                        let located = violations.into_iter();
                        mistakes
                            .extend(located.map(|one| {
                                document.mistake(&one.pointer, one.problem, one.remedy)
                            }));
                        self.objects.push(message(section, fields));
                        self.places.push((self.documents.len(), pointer));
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
