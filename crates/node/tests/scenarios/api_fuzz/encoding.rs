//! A request is a list of assignments, of which later ones win. This module writes it in the form of each API.

use std::fmt;

use prost_reflect::{DynamicMessage, FieldDescriptor, Kind, MapKey, MessageDescriptor};
use serde_json::{Value, json};

use super::endpoint::{Endpoint, FieldKind, Protocol};

/// A value for a field.
#[derive(Clone)]
pub(super) struct Assignment {
    /// Names with dots between them. In JSON, `[]` follows the name of a list. `?name` is a query parameter, and `{name}` a
    /// placeholder of the path.
    pub(super) path: String,
    /// `key=value` for a map. `$name` stands for a constant or for the id of an object.
    pub(super) value: String,
    /// The length of the innermost list on the path.
    pub(super) copies: usize,
}

impl Assignment {
    pub(super) fn new(path: &str, value: &str) -> Self {
        Self {
            path: path.to_owned(),
            value: value.to_owned(),
            copies: 1,
        }
    }
}

impl fmt::Debug for Assignment {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        let start: String = self.value.chars().take(200).collect();
        write!(formatter, "{}={start:?}", self.path)?;
        if self.copies > 1 {
            write!(formatter, " ({} times)", self.copies)?;
        }
        Ok(())
    }
}

pub(super) fn message(descriptor: MessageDescriptor, request: &[Assignment]) -> DynamicMessage {
    let mut message = DynamicMessage::new(descriptor);
    for assignment in request {
        let mut copies = assignment.copies;
        set_field(&mut message, &assignment.path, assignment, &mut copies);
    }
    message
}

/// The list that takes the copies sets them to 1.
fn set_field(
    message: &mut DynamicMessage,
    path: &str,
    assignment: &Assignment,
    copies: &mut usize,
) {
    use prost_reflect::{ReflectMessage as _, Value};

    let (name, rest) = path.split_once('.').unwrap_or((path, ""));
    let field = message.descriptor().get_field_by_name(name);
    let field = field.unwrap_or_else(|| panic!("{assignment:?} names no field"));
    let mut current = message.get_field(&field).into_owned();
    if let Some(map) = current.as_map_mut() {
        let (key, value) = entry(&assignment.value);
        map.insert(MapKey::String(key.into()), Value::String(value.into()));
        return message.set_field(&field, current);
    }
    let value = if let Kind::Message(inner) = field.kind() {
        let first = current.as_list().map_or(Some(&current), <[_]>::first);
        let known = first.and_then(Value::as_message).cloned();
        let mut inner = known.unwrap_or_else(|| DynamicMessage::new(inner));
        // A path that ends at a message only makes it present.
        if !rest.is_empty() {
            set_field(&mut inner, rest, assignment, copies);
        }
        Value::Message(inner)
    } else {
        scalar(&field, &assignment.value)
    };
    if field.is_list() {
        let list = vec![value; std::mem::replace(copies, 1)];
        message.set_field(&field, Value::List(list));
    } else {
        message.set_field(&field, value);
    }
}

/// A number beyond the range of its field becomes the nearest one within it.
fn scalar(field: &FieldDescriptor, text: &str) -> prost_reflect::Value {
    use prost_reflect::Value;

    let float: f64 = text.parse().unwrap_or_default();
    // A cast from a float saturates.
    match field.kind() {
        Kind::Double => Value::F64(float),
        Kind::Float => Value::F32(float as f32),
        Kind::Int32 | Kind::Sint32 | Kind::Sfixed32 => Value::I32(float as i32),
        Kind::Uint32 | Kind::Fixed32 => Value::U32(float as u32),
        Kind::Int64 | Kind::Sint64 | Kind::Sfixed64 => {
            Value::I64(text.parse().unwrap_or(float as i64))
        }
        Kind::Uint64 | Kind::Fixed64 => Value::U64(text.parse().unwrap_or(float as u64)),
        Kind::Enum(_) => Value::EnumNumber(float as i32),
        Kind::Bool => Value::Bool(text == "true"),
        Kind::String => Value::String(text.to_owned()),
        Kind::Bytes => Value::Bytes(text.to_owned().into()),
        Kind::Message(_) => unreachable!("{} has parts", field.name()),
    }
}

fn entry(text: &str) -> (&str, &str) {
    text.split_once('=').unwrap_or((text, ""))
}

/// The HTTP method, the path after the API's prefix with its query, and the body.
pub(super) fn rest<'a>(
    endpoint: &'a Endpoint,
    request: &[Assignment],
) -> (&'a str, String, String) {
    let (verb, path) = endpoint.name.split_once(' ').expect("a route");
    let mut path = path.to_owned();
    let mut query = form_urlencoded::Serializer::new(String::new());
    let mut form = form_urlencoded::Serializer::new(String::new());
    let mut body = json!({});
    let is_last = |index: usize| {
        let mut later = request[index + 1..].iter();
        later.all(|later| later.path != request[index].path)
    };
    for assignment in (0..request.len()).filter(|index| is_last(*index)) {
        let assignment = &request[assignment];
        let Assignment { value, .. } = assignment;
        if let Some(name) = assignment.path.strip_prefix('?') {
            query.append_pair(name, value);
        } else if assignment.path.starts_with('{') {
            let escaped: String = form_urlencoded::byte_serialize(value.as_bytes()).collect();
            path = path.replace(&assignment.path, &escaped);
        } else if matches!(endpoint.protocol, Protocol::Twilio) {
            form.append_pair(&assignment.path, value);
        } else {
            let value = json_value(endpoint, assignment);
            set_member(&mut body, &assignment.path, value, assignment.copies);
        }
    }
    let target = format!("{}?{}", path.replace("{account}", "AC1"), query.finish());
    let body = match (verb, &endpoint.protocol) {
        ("GET" | "DELETE", _) => String::new(),
        (_, Protocol::Twilio) => form.finish(),
        _ => body.to_string(),
    };
    (verb, target, body)
}

fn json_value(endpoint: &Endpoint, assignment: &Assignment) -> Value {
    let text = &assignment.value;
    let mut fields = endpoint.fields.iter();
    let field = fields.find(|field| field.path == assignment.path);
    match field.map(|field| &field.kind) {
        Some(FieldKind::Number | FieldKind::Flag) => text.parse().unwrap_or_else(|_| json!(text)),
        Some(FieldKind::Map) => {
            let (key, value) = entry(text);
            json!({key: value})
        }
        Some(FieldKind::Text | FieldKind::Choice(_)) | None => json!(text),
    }
}

fn set_member(parent: &mut Value, path: &str, value: Value, copies: usize) {
    if path.is_empty() {
        *parent = value;
        return;
    }
    if !parent.is_object() {
        *parent = json!({});
    }
    let (name, rest) = path.split_once('.').unwrap_or((path, ""));
    let Some(name) = name.strip_suffix("[]") else {
        return set_member(&mut parent[name], rest, value, copies);
    };
    let mut first = parent[name].get(0).cloned().unwrap_or_default();
    set_member(&mut first, rest, value, 1);
    parent[name] = Value::Array(vec![first; copies]);
}
