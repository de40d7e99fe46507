//! The methods of all APIs, each with the fields of its request.

use prost_reflect::{DescriptorPool, Kind, MessageDescriptor, MethodDescriptor};
use serde_json::Value;
use tandem_api::{Effect, METHODS, Method, ServedBy};

use super::corpus::CORPUS;

const TWILIO: &str = "twilio.v2010";

pub(super) struct Endpoint {
    /// The name of an RPC, or the HTTP method and the path.
    pub(super) name: String,
    pub(super) protocol: Protocol,
    pub(super) effect: Effect,
    pub(super) fields: Vec<Field>,
}

pub(super) enum Protocol {
    Twirp(MethodDescriptor),
    /// A stream, which only gRPC serves.
    Watch(MethodDescriptor),
    VideoSdk,
    Twilio,
}

/// A value in a request that has no parts.
pub(super) struct Field {
    /// As in [`Assignment`](super::encoding::Assignment).
    pub(super) path: String,
    pub(super) kind: FieldKind,
}

#[derive(Clone, PartialEq, Eq, Debug)]
pub(super) enum FieldKind {
    Number,
    Text,
    Flag,
    Choice(Vec<String>),
    Map,
}

impl Field {
    fn new(path: &str, kind: FieldKind) -> Self {
        let path = path.trim_start_matches('.').to_owned();
        Self { path, kind }
    }

    pub(super) fn depth(&self) -> usize {
        self.path.split('.').count()
    }
}

/// Every method that a client can call. `description` is the OpenAPI description of VideoSDK's API.
pub(super) fn all(description: &Value) -> Vec<Endpoint> {
    let pool = DescriptorPool::decode(tandem_wire::DESCRIPTORS).expect("descriptors");
    let rows = METHODS
        .iter()
        .filter(|row| row.served_by != ServedBy::Internal)
        .map(|row| Endpoint::from_row(row, &pool, description));
    let admin = pool.get_service_by_name("tandem.admin.v1.Admin");
    let admin = admin.expect("a service");
    let streams = admin
        .methods()
        .filter(MethodDescriptor::is_server_streaming)
        .map(|method| Endpoint {
            name: method.name().to_owned(),
            effect: Effect::Reads,
            fields: message_fields(&method.input(), ""),
            protocol: Protocol::Watch(method),
        });
    rows.chain(streams).collect()
}

impl Endpoint {
    fn from_row(row: &Method, pool: &DescriptorPool, description: &Value) -> Self {
        let (service, name) = row.name;
        let Some(route) = &row.route else {
            let service = pool.get_service_by_name(service).expect("a service");
            let method = service.methods().find(|method| method.name() == name);
            let method = method.expect("a method");
            return Self {
                name: name.to_owned(),
                effect: row.effect,
                fields: message_fields(&method.input(), ""),
                protocol: Protocol::Twirp(method),
            };
        };
        let name = format!("{} {}", route.verb, route.path);
        let (protocol, mut fields) = if service == TWILIO {
            (Protocol::Twilio, form_fields(&name))
        } else {
            let methods = &description["paths"][format!("/v2/{}", route.path)];
            let body = &methods[route.verb.to_lowercase()]["requestBody"];
            let schema = &body["content"]["application/json"]["schema"];
            (Protocol::VideoSdk, schema_fields(description, schema, ""))
        };
        // The row does not give their types.
        for parameter in &route.parameters {
            let kinds = [FieldKind::Number, FieldKind::Text];
            fields.extend(kinds.map(|kind| Field::new(&format!("?{parameter}"), kind)));
        }
        let placeholders = route
            .path
            .split(['/', '.'])
            .filter(|part| part.starts_with('{'));
        fields.extend(placeholders.map(|name| Field::new(name, FieldKind::Text)));
        Self {
            name,
            protocol,
            effect: row.effect,
            fields,
        }
    }
}

/// Durations and timestamps are messages too, so their seconds and nanoseconds are set one by one.
fn message_fields(message: &MessageDescriptor, parent: &str) -> Vec<Field> {
    let mut fields = Vec::new();
    for field in message.fields() {
        let path = format!("{parent}.{}", field.name());
        let kind = match field.kind() {
            _ if field.is_map() => FieldKind::Map,
            Kind::Message(inner) => {
                fields.extend(message_fields(&inner, &path));
                continue;
            }
            Kind::Enum(known) => {
                let numbers = known.values().map(|value| value.number());
                let numbers = numbers.chain([-1, i32::MAX]);
                FieldKind::Choice(numbers.map(|number| number.to_string()).collect())
            }
            Kind::String | Kind::Bytes => FieldKind::Text,
            Kind::Bool => FieldKind::Flag,
            Kind::Double
            | Kind::Float
            | Kind::Int32
            | Kind::Int64
            | Kind::Uint32
            | Kind::Uint64
            | Kind::Sint32
            | Kind::Sint64
            | Kind::Fixed32
            | Kind::Fixed64
            | Kind::Sfixed32
            | Kind::Sfixed64 => FieldKind::Number,
        };
        fields.push(Field::new(&path, kind));
    }
    fields
}

fn schema_fields(description: &Value, schema: &Value, path: &str) -> Vec<Field> {
    let inner = |schema, path: &str| schema_fields(description, schema, path);
    if let Some(reference) = schema["$ref"].as_str() {
        return inner(
            description.pointer(&reference[1..]).expect("a schema"),
            path,
        );
    }
    if let Some(properties) = schema["properties"].as_object() {
        return properties
            .iter()
            .flat_map(|(name, schema)| inner(schema, &format!("{path}.{name}")))
            .collect();
    }
    if let Some(items) = schema.get("items") {
        return inner(items, &format!("{path}[]"));
    }
    let parts = ["allOf", "oneOf", "anyOf"].map(|name| schema[name].as_array());
    if let Some(parts) = parts.into_iter().flatten().next() {
        return parts.iter().flat_map(|part| inner(part, path)).collect();
    }
    // A type may be a name or a list of names.
    let types = schema["type"].to_string();
    let kind = if let Some(choices) = schema["enum"].as_array() {
        let names = choices.iter().filter_map(Value::as_str);
        FieldKind::Choice(names.map(str::to_owned).collect())
    } else if types.contains("integer") || types.contains("number") {
        FieldKind::Number
    } else if types.contains("string") {
        FieldKind::Text
    } else if types.contains("boolean") {
        FieldKind::Flag
    } else if types.contains("object") {
        FieldKind::Map
    } else {
        return Vec::new();
    };
    vec![Field::new(path, kind)]
}

/// Nothing describes Twilio's forms, so their examples have all fields.
fn form_fields(method: &str) -> Vec<Field> {
    CORPUS
        .examples(method)
        .concat()
        .iter()
        .filter(|field| !field.path.starts_with(['{', '?']))
        .map(|field| match field.value.parse::<u64>() {
            Ok(_) => Field::new(&field.path, FieldKind::Number),
            Err(_) => Field::new(&field.path, FieldKind::Text),
        })
        .collect()
}
