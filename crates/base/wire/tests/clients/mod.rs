//! Writes what Tandem's own clients know of the API: the methods for the command line, and the responses for the console.

use std::collections::BTreeMap;

use heck::{ToShoutySnakeCase as _, ToUpperCamelCase as _};
use prost_reflect::{DescriptorPool, FieldDescriptor, Kind, MessageDescriptor, MethodDescriptor};

use crate::copies;

/// Relative to the repository's root.
pub(crate) const METHODS_FILE: &str = "crates/cli/src/client/generated/methods.rs";
pub(crate) const MESSAGES_FILE: &str = "web/src/console/api/generated/messages.ts";

const HEADER: &str = "// Generated from proto/ by `cargo xtask generate`.\n";
const ADMIN: &str = "tandem.admin.v1.Admin";

/// The fields with a message that a node always sets, by their messages. Proto3 cannot say that.
const ALWAYS_SET: &[(&str, &[&str])] = &[
    ("CallStatsGroup", &["stats"]),
    ("CallStatsStep", &["start_time", "stats"]),
    ("ChangedCall", &["before", "after"]),
    ("CreateKeyResponse", &["key"]),
    ("CreateProjectResponse", &["project"]),
    ("GetCallStatsResponse", &["since", "until"]),
    ("HistoryEntry", &["recorded_at"]),
    ("Key", &["limits"]),
    ("NodeCertificate", &["expires_at"]),
    ("NumberRule", &["destination"]),
    ("Project", &["limits"]),
    (
        "ProjectUsage",
        &[
            "inbound",
            "outbound",
            "lent_carriers",
            "own_carriers",
            "extensions",
            "unclassified",
        ],
    ),
    ("RuleLink", &["destination"]),
    ("SIPContact", &["refreshed_at", "expires_at"]),
    ("SIPPresence", &["messages"]),
    ("UsagePart", &["inbound", "outbound"]),
    ("WebhookEvent", &["created_at"]),
];

/// A constant for each method.
pub(crate) fn rust_methods(pool: &DescriptorPool) -> String {
    let mut code = HEADER.to_owned();
    for method in unary_methods(pool) {
        code += &format!(
            "pub(crate) const {}: Method<{}, {}> = Method::new({:?}, {:?});\n",
            method.name().to_shouty_snake_case(),
            rust_type(&method.input()),
            rust_type(&method.output()),
            method.parent_service().full_name(),
            method.name(),
        );
    }
    code
}

/// An interface for the JSON form of each message that a response can contain.
pub(crate) fn typescript_messages(pool: &DescriptorPool) -> String {
    let mut interfaces = Interfaces::default();
    let mut responses = String::new();
    for method in unary_methods(pool) {
        let response = interfaces.add(&method.output());
        if method.parent_service().full_name() == ADMIN {
            responses += &format!("  {}: {response};\n", method.name());
        }
    }
    let mut code = format!(
        "{HEADER}\n/** JSON carries 64-bit integers as text. */\ntype Int64 = string;\n\n\
         /** The response of each method of `{ADMIN}`. */\nexport interface AdminResponses {{\n{responses}}}\n"
    );
    for (name, (_, fields)) in interfaces.0 {
        code += &format!("\nexport interface {name} {{\n{fields}}}\n");
    }
    code
}

/// Twirp has no streams.
fn unary_methods(pool: &DescriptorPool) -> Vec<MethodDescriptor> {
    let mut methods = Vec::new();
    for service in pool.services() {
        methods.extend(service.methods().filter(|one| !one.is_server_streaming()));
    }
    methods
}

/// Admin's copy of one of LiveKit's messages counts as the original.
fn package(message: &MessageDescriptor) -> &str {
    if message.parent_file_descriptor_proto().name() == copies::FILE {
        "livekit"
    } else {
        message.package_name()
    }
}

fn rust_type(message: &MessageDescriptor) -> String {
    let module = match package(message) {
        "tandem.admin.v1" => "admin",
        "google.protobuf" => "well_known",
        other => other,
    };
    format!("wire::{module}::{}", message.name().to_upper_camel_case())
}

/// By the name of each interface, the package of its message, and its fields.
#[derive(Default)]
struct Interfaces(BTreeMap<String, (String, String)>);

impl Interfaces {
    /// Adds a message with those that it contains, and returns its type.
    fn add(&mut self, message: &MessageDescriptor) -> String {
        let full_name = message.full_name();
        if matches!(
            full_name,
            "google.protobuf.Timestamp" | "google.protobuf.Duration"
        ) {
            return "string".to_owned();
        }
        let name = full_name[message.package_name().len()..].replace('.', "");
        if let Some((known, _)) = self.0.get(&name) {
            assert_eq!(known, package(message), "two messages are named {name}");
            return name;
        }
        // Entered before its fields, because a message may contain itself.
        self.0
            .insert(name.clone(), (package(message).to_owned(), String::new()));
        let fields = message.fields().map(|field| self.field(&field)).collect();
        self.0
            .insert(name.clone(), (package(message).to_owned(), fields));
        name
    }

    fn field(&mut self, field: &FieldDescriptor) -> String {
        let name = field.name();
        let is_always_set = ALWAYS_SET.iter().any(|(message, fields)| {
            *message == field.parent_message().name() && fields.contains(&name)
        });
        let kind = field.kind();
        if let Some(entry) = kind.as_message().filter(|_| field.is_map()) {
            let value = self.type_of(entry.map_entry_value_field().kind());
            return format!("  {name}: Record<string, {value}>;\n");
        }
        let is_message = kind.as_message().is_some();
        let type_name = self.type_of(kind);
        if field.is_list() {
            format!("  {name}: Array<{type_name}>;\n")
        } else if is_always_set || !field.supports_presence() {
            format!("  {name}: {type_name};\n")
        } else if is_message {
            // An unset message is written as `null`, as LiveKit does. Other unset fields are left out.
            format!("  {name}?: {type_name} | null;\n")
        } else {
            format!("  {name}?: {type_name};\n")
        }
    }

    fn type_of(&mut self, kind: Kind) -> String {
        match kind {
            Kind::Bool => "boolean".to_owned(),
            Kind::String | Kind::Bytes => "string".to_owned(),
            Kind::Int64 | Kind::Uint64 | Kind::Sint64 | Kind::Fixed64 | Kind::Sfixed64 => {
                "Int64".to_owned()
            }
            Kind::Int32 | Kind::Uint32 | Kind::Sint32 | Kind::Fixed32 | Kind::Sfixed32 => {
                "number".to_owned()
            }
            Kind::Double | Kind::Float => "number".to_owned(),
            Kind::Enum(values) => {
                let names = values.values().map(|value| format!("{:?}", value.name()));
                Vec::from_iter(names).join(" | ")
            }
            Kind::Message(message) => self.add(&message),
        }
    }
}
