//! Checks input against the messages of the API.
//!
//! A node ignores unknown fields, as LiveKit's server does. Without this check, a mistyped `allowed_addresses` would
//! create a trunk that admits everyone.

use std::sync::LazyLock;

use prost_reflect::{DescriptorPool, EnumDescriptor, FieldDescriptor, Kind, MessageDescriptor};
use serde_json::{Map, Value};

use super::pointer::{child, snake};
use crate::age::parse_duration;
use crate::suggest::suggest;

/// The problem of a field that [`conform`] removes.
pub(crate) const UNKNOWN_FIELD: &str = "unknown field";
const OBJECT: &str = "an object, such as {key: value}";

static POOL: LazyLock<DescriptorPool> = LazyLock::new(|| {
    DescriptorPool::decode(tandem_wire::DESCRIPTORS).expect("the descriptors are whole")
});

/// A value that its message does not allow.
pub(crate) struct Violation {
    /// A JSON pointer, spelled as in the input.
    pub(crate) pointer: String,
    pub(crate) problem: String,
    pub(crate) remedy: String,
}

/// Checks the value at `pointer` against a message such as `livekit.Room`, and rewrites it to the API's JSON: keys in
/// snake case, no nulls, strings for numbers in text fields, durations in seconds, and full names of enum values.
pub(crate) fn conform(value: &mut Value, pointer: &str, message: &str) -> Vec<Violation> {
    let mut checker = Checker::default();
    checker.single(value, pointer, &Kind::Message(descriptor(message)));
    checker.violations
}

/// # Panics
/// If `proto/` does not define the message.
pub(crate) fn descriptor(message: &str) -> MessageDescriptor {
    POOL.get_message_by_name(message)
        .expect("proto/ defines the message")
}

#[derive(Default)]
struct Checker {
    violations: Vec<Violation>,
}

impl Checker {
    fn message(
        &mut self,
        fields: &mut Map<String, Value>,
        pointer: &str,
        message: &MessageDescriptor,
    ) {
        for (key, mut value) in std::mem::take(fields) {
            let pointer = child(pointer, &key);
            let field = message
                .get_field_by_name(&key)
                .or_else(|| message.get_field_by_json_name(&key));
            let Some(field) = field else {
                let known: Vec<_> = message.fields().collect();
                // The suggestion follows the user's spelling: snake case or camel case.
                let spelling = if snake(&key) == key {
                    FieldDescriptor::name
                } else {
                    FieldDescriptor::json_name
                };
                let known: Vec<_> = known.iter().map(spelling).collect();
                self.add(&pointer, UNKNOWN_FIELD, suggest(&key, &known));
                continue;
            };
            if value.is_null() {
                continue;
            }
            // This finds two members of one `oneof`, and also one field that is written in both spellings.
            let alternatives = field
                .containing_oneof()
                .map_or_else(|| vec![field.clone()], |oneof| oneof.fields().collect());
            if let Some(other) = alternatives
                .iter()
                .find(|other| fields.contains_key(other.name()))
            {
                self.add(
                    &pointer,
                    format!("{} is set as well", other.name()),
                    "remove one of them",
                );
            }
            self.field(&mut value, &pointer, &field);
            fields.insert(field.name().to_owned(), value);
        }
    }

    fn field(&mut self, value: &mut Value, pointer: &str, field: &FieldDescriptor) {
        match (value, field.kind()) {
            (Value::Object(entries), Kind::Message(entry)) if field.is_map() => {
                let kind = entry.map_entry_value_field().kind();
                for (key, value) in entries {
                    self.single(value, &child(pointer, key), &kind);
                }
            }
            (Value::Array(items), kind) if field.is_list() => {
                for (index, item) in items.iter_mut().enumerate() {
                    self.single(item, &format!("{pointer}/{index}"), &kind);
                }
            }
            _ if field.is_list() => self.wrong_form(pointer, "a list, such as [a, b]"),
            (value, kind) => self.single(value, pointer, &kind),
        }
    }

    fn single(&mut self, value: &mut Value, pointer: &str, kind: &Kind) {
        // Well-known types such as `Duration` have a JSON form of their own, which `scalar` checks.
        let message = kind
            .as_message()
            .filter(|message| message.package_name() != "google.protobuf");
        match (value, message, kind.as_enum()) {
            (Value::Object(fields), Some(message), _) => self.message(fields, pointer, message),
            (_, Some(_), _) => self.wrong_form(pointer, OBJECT),
            (Value::String(word), _, Some(values)) => self.enum_value(word, pointer, values),
            (value, ..) => match scalar(value, kind) {
                Ok(converted) => *value = converted,
                Err(expected) => self.wrong_form(pointer, expected),
            },
        }
    }

    /// Accepts a full name, or an end that only one name has: `tls` for `SIP_TRANSPORT_TLS`.
    fn enum_value(&mut self, word: &mut String, pointer: &str, values: &EnumDescriptor) {
        if values.get_value_by_name(word).is_some() {
            return;
        }
        let values: Vec<_> = values.values().collect();
        let names: Vec<_> = values
            .iter()
            .map(prost_reflect::EnumValueDescriptor::name)
            .collect();
        let end = format!("_{}", word.to_uppercase());
        let mut matching = names
            .iter()
            .filter(|name| format!("_{name}").ends_with(&end));
        match (matching.next(), matching.next()) {
            (Some(name), None) => *word = (*name).to_owned(),
            _ => self.add(
                pointer,
                format!("unknown value {word:?}"),
                suggest(word, &names),
            ),
        }
    }

    /// The message omits the value, which may be a secret.
    fn wrong_form(&mut self, pointer: &str, expected: &str) {
        self.add(
            pointer,
            "the value has the wrong form",
            format!("write {expected}"),
        );
    }

    fn add(&mut self, pointer: &str, problem: impl Into<String>, remedy: impl Into<String>) {
        self.violations.push(Violation {
            pointer: pointer.to_owned(),
            problem: problem.into(),
            remedy: remedy.into(),
        });
    }
}

/// Converts a value without fields. The error describes the expected form.
fn scalar(value: &Value, kind: &Kind) -> Result<Value, &'static str> {
    let text = value
        .as_str()
        .map_or_else(|| value.to_string(), str::to_owned);
    // Numbers are checked as text, because protobuf's JSON also allows them in quotes.
    let check = |is_valid: bool, expected| is_valid.then(|| value.clone()).ok_or(expected);
    match kind {
        Kind::String | Kind::Bytes if value.is_array() || value.is_object() || value.is_null() => {
            Err("a text in quotes")
        }
        Kind::String | Kind::Bytes => Ok(text.into()),
        Kind::Bool => check(value.is_boolean(), "true or false"),
        Kind::Enum(_) => check(value.is_i64(), "the name of a value"),
        Kind::Double | Kind::Float => check(text.parse::<f64>().is_ok(), "a number"),
        Kind::Int32 | Kind::Sint32 | Kind::Sfixed32 => {
            check(text.parse::<i32>().is_ok(), "a whole number of 32 bits")
        }
        Kind::Int64 | Kind::Sint64 | Kind::Sfixed64 => {
            check(text.parse::<i64>().is_ok(), "a whole number")
        }
        Kind::Uint32 | Kind::Fixed32 => check(
            text.parse::<u32>().is_ok(),
            "a whole number from 0 to 4294967295",
        ),
        Kind::Uint64 | Kind::Fixed64 => check(text.parse::<u64>().is_ok(), "a whole number from 0"),
        Kind::Message(message) => match message.name() {
            "Duration" => parse_duration(&text)
                .map(|duration| format!("{}s", duration.as_secs_f64()).into())
                .map_err(|_| "a duration, such as 30s or 5m"),
            "Timestamp" => tandem_model::parse_time(&text)
                .map(|time| time.to_string().into())
                .ok_or("a time, such as 2026-03-01T14:00:00Z"),
            _ => check(value.is_object(), OBJECT),
        },
    }
}
