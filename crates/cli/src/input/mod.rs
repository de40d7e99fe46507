//! Builds the messages of requests from files and options.
//!
//! Options are structs that serialize to the fields of their message, so that one schema checks them and files.

pub(crate) mod document;
mod list;
mod list_edits;
mod list_text;
pub(crate) mod no_break_space;
pub(crate) mod pointer;
pub(crate) mod references;
pub(crate) mod schema;

use std::path::Path;

use serde::{Serialize, Serializer};
use serde_json::{Map, Value, json};

use self::document::Document;
pub(crate) use self::list::{List, entries, given, joined, joined_or_empty, list};
pub(crate) use self::list_edits::{ListEdit, ListEdits, list_edits};
use self::references::resolve_password;
use crate::CliError;

pub(crate) type Fields = Map<String, Value>;

/// Reads one object from a file, from standard input for `-`, or from the argument itself if that is JSON, as `lk` does.
pub(crate) fn read(source: &str) -> Result<Document, CliError> {
    let documents = if source.trim_start().starts_with('{') {
        Document::parse("argument", source)?
    } else {
        Document::read(Path::new(source))?
    };
    match <[Document; 1]>::try_from(documents) {
        Ok([document]) if document.value.is_object() => with_password(document),
        Ok(_) | Err(_) => Err(CliError::new(
            "the file must contain one object",
            "write its fields in YAML or JSON; for several objects, use `tandem apply`",
        )),
    }
}

/// Resolves the reference in a document's password. The name of a document without a file has the empty folder.
fn with_password(mut document: Document) -> Result<Document, CliError> {
    let folder = Path::new(&document.name).parent().unwrap_or(Path::new(""));
    let violations = resolve_password(&mut document.value, folder);
    if violations.is_empty() {
        return Ok(document);
    }
    let mistakes = violations
        .into_iter()
        .map(|one| document.mistake(&one.pointer, one.problem, one.remedy));
    Err(CliError::Mistakes(mistakes.collect()))
}

/// The fields of a document that is a `message`.
pub(crate) fn from_file(mut document: Document, message: &str) -> Result<Fields, CliError> {
    let mistakes = document.conform("", message);
    if !mistakes.is_empty() {
        return Err(CliError::Mistakes(mistakes));
    }
    Ok(into_fields(document.value))
}

/// The fields of a `message` that options set.
pub(crate) fn from_options(options: &impl Serialize, message: &str) -> Result<Fields, CliError> {
    let mut value = json!(options);
    match schema::conform(&mut value, "", message).pop() {
        Some(violation) => {
            let field = violation.pointer.trim_start_matches('/');
            Err(CliError::new(
                format!("{field}: {}", violation.problem),
                violation.remedy,
            ))
        }
        None => Ok(into_fields(value)),
    }
}

pub(crate) fn into_fields(value: Value) -> Fields {
    if let Value::Object(fields) = value {
        fields
    } else {
        Fields::new()
    }
}

/// Turns a list into the `ListUpdate` that replaces the stored one. Other values stay as they are.
pub(crate) fn to_list_update(value: &mut Value) {
    if let Value::Array(items) = value {
        *value = if items.is_empty() {
            // Protobuf cannot tell an empty `set` from an absent one.
            json!({ "clear": true })
        } else {
            json!({ "set": items })
        };
    }
}

/// Parses an option whose value is a whole message in JSON.
pub(crate) fn json_object(text: &str) -> Result<Fields, serde_json::Error> {
    serde_json::from_str(text)
}

/// Parses `NAME=VALUE` or `NAME: VALUE`.
pub(crate) fn pair(text: &str) -> Result<(String, String), &'static str> {
    let (name, value) = text.split_once(['=', ':']).ok_or("write NAME=VALUE")?;
    Ok((name.trim().to_owned(), value.trim().to_owned()))
}

/// Serializes a repeated [`pair`].
pub(crate) fn map<S: Serializer>(
    pairs: &[(String, String)],
    serializer: S,
) -> Result<S::Ok, S::Error> {
    (!pairs.is_empty())
        .then(|| pairs.iter().cloned().collect::<Value>())
        .serialize(serializer)
}

/// Serializes a switch, which leaves the value of a file alone unless it is given.
pub(crate) fn switch<S: Serializer>(is_on: &bool, serializer: S) -> Result<S::Ok, S::Error> {
    is_on.then_some(true).serialize(serializer)
}

/// The dispatches of the agents with these names.
pub(crate) fn agents(names: &[String]) -> Value {
    names
        .iter()
        .map(|name| json!({ "agentName": name }))
        .collect()
}
