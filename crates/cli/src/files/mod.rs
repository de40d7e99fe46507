//! The files that `apply` reads and `export` writes. `docs/calls/apply.md` describes their format.
//!
//! A file has one list for each kind of *object*, such as inbound trunks. A [`Section`] has the names of one kind, in
//! files and in the API's [`admin::Object`]. In place of a secret, a file has a *reference* such as `${env:NAME}`.

pub(crate) mod draft_args;
mod loaded;
pub(crate) mod test_files;

use std::path::{Path, PathBuf};
use std::{fs, io};

use serde_json::{Map, Value, json};
use tandem_wire::admin;
use tandem_wire::document::{self, Section};

use crate::CliError;
use crate::input::references;
use crate::input::schema::{self, Violation};
use crate::suggest::suggest;

pub(crate) use self::loaded::{Loaded, load};

const EXTENSIONS: [&str; 3] = ["yaml", "yml", "json"];
/// Bounds the search, because symbolic links can form a cycle.
const MAX_DEPTH: usize = 16;

/// Replaces each folder by the YAML and JSON files below it, in the order of their names. Hidden entries are skipped.
pub(crate) fn find(paths: &[PathBuf]) -> Result<Vec<PathBuf>, CliError> {
    let mut files = Vec::new();
    for path in paths {
        collect(path, 0, &mut files).map_err(|error| {
            let problem = format!("{} cannot be searched: {error}", path.display());
            CliError::new(problem, "check the permissions and links in this folder")
        })?;
    }
    Ok(files)
}

fn collect(path: &Path, depth: usize, files: &mut Vec<PathBuf>) -> io::Result<()> {
    if !path.is_dir() {
        let extension = path.extension().unwrap_or_default();
        // A path that the user has named is read whatever its extension is. That includes `-`.
        if depth == 0
            || EXTENSIONS
                .iter()
                .any(|known| extension.eq_ignore_ascii_case(known))
        {
            files.push(path.to_owned());
        }
        return Ok(());
    }
    if depth > MAX_DEPTH {
        return Err(io::Error::other("its folders are nested too deeply"));
    }
    let mut entries = fs::read_dir(path)?.collect::<io::Result<Vec<_>>>()?;
    entries.retain(|entry| !entry.file_name().as_encoded_bytes().starts_with(b"."));
    entries.sort_by_key(fs::DirEntry::file_name);
    entries
        .iter()
        .try_for_each(|entry| collect(&entry.path(), depth + 1, files))
}

/// Whether a file has policy tests, as `night.test.yaml` does.
pub(crate) fn is_test(file: &Path) -> bool {
    file.with_extension("")
        .extension()
        .is_some_and(|inner| inner == "test")
}

/// The content of a file with these objects. Each secret becomes `${env:NAME|stored}`, so that `apply` keeps the
/// cluster's secret if the variable is not set.
pub(crate) fn document(objects: &[admin::Object]) -> Value {
    document_with(objects, &mut |name, _| references::to_variable(name))
}

/// Like [`document()`]; `refer` makes the reference from a secret's unique name and its value.
pub(crate) fn document_with(
    objects: &[admin::Object],
    refer: &mut impl FnMut(&str, &str) -> String,
) -> Value {
    let mut lists = Map::new();
    for (section, fields) in objects.iter().filter_map(document::fields) {
        let mut fields = Value::Object(fields);
        references::insert(&mut fields, refer);
        if let Value::Array(list) = lists.entry(section.list).or_insert_with(|| json!([])) {
            list.push(fields);
        }
    }
    lists.into()
}

/// Checks the fields of the object at a JSON pointer, and rewrites them as [`schema::conform`] does.
pub(crate) fn conform(section: Section, fields: &mut Value, pointer: &str) -> Vec<Violation> {
    // Files keep options under `options` inside the object. In the API they are a message beside it, checked separately.
    let options = section
        .options
        .and_then(|name| Some((name, take(fields, "options")?)));
    // Files say `id` for every kind of object, whereas the messages have names such as `sip_trunk_id`.
    if let Some(name) = section.id.filter(|name| fields.get(name).is_none())
        && let Some(id) = take(fields, "id")
    {
        fields[name] = id;
    }
    let mut violations = conform_field(section.kind, fields, pointer);
    if let Some(options) = section.options {
        violations
            .iter_mut()
            .for_each(|violation| suggest_options(options, violation, pointer));
    }
    if let Some((name, mut options)) = options {
        violations.extend(conform_field(
            name,
            &mut options,
            &format!("{pointer}/options"),
        ));
        fields["options"] = options;
    }
    violations
}

/// Improves the remedy for an unknown field that belongs below `options`, or is a misspelling of that word. The object
/// was checked against LiveKit's message, which has no `options`.
///
/// `options` is a field of [`admin::Object`], such as `trunk_options`, and `object` is the object's JSON pointer.
fn suggest_options(options: &str, violation: &mut Violation, object: &str) {
    let key = violation
        .pointer
        .strip_prefix(object)
        .unwrap_or_default()
        .trim_start_matches('/');
    if violation.problem != schema::UNKNOWN_FIELD {
        return;
    }
    if message_of(options).get_field_by_name(key).is_some() {
        violation.remedy = format!("move it below options, as options.{key}");
    } else if strsim::damerau_levenshtein(key, "options") <= 1 {
        violation.remedy = suggest(key, &["options"]);
    }
}

fn conform_field(name: &str, value: &mut Value, pointer: &str) -> Vec<Violation> {
    schema::conform(value, pointer, message_of(name).full_name())
}

/// The protobuf type of the field `name` of [`admin::Object`].
fn message_of(name: &str) -> prost_reflect::MessageDescriptor {
    let field = document::descriptor().get_field_by_name(name);
    let message = field.and_then(|field| field.kind().as_message().cloned());
    message.expect("sections name message fields of Object")
}

/// The JSON of an [`admin::Object`], from fields that have passed [`conform`].
pub(crate) fn message(section: Section, mut fields: Value) -> Value {
    let options = section.options.zip(take(&mut fields, "options"));
    options
        .into_iter()
        .chain([(section.kind, fields)])
        .collect()
}

/// Removes a field; `None` if it is missing or null.
pub(crate) fn take(fields: &mut Value, name: &str) -> Option<Value> {
    fields
        .as_object_mut()?
        .remove(name)
        .filter(|value| !value.is_null())
}
