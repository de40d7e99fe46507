//! Objects in the form that files, plans and the history show: LiveKit's fields with `id` and `options`, without times
//! and default values. A *path* names a field in this form, such as `media.codecs.0.name`.

use prost::Message;
use prost_reflect::{DynamicMessage, MessageDescriptor, SerializeOptions};
use serde_json::{Map, Value};

use crate::admin::Object;
use crate::admin::object::Kind;

/// Stands for a secret in responses, and keeps the stored secret in requests.
pub const STORED: &str = "${stored}";

/// The path of a rule's recording settings.
pub const EGRESS: &str = "room_config.egress";

/// The secret fields below [`EGRESS`]. URLs count, because those of streams and proxies contain keys.
const EGRESS_SECRETS: [&str; 10] = [
    "access_key",
    "account_key",
    "assume_role_external_id",
    "credentials",
    "password",
    "secret",
    "session_token",
    "signing_key",
    "url",
    "urls",
];

/// The names that belong to one kind of object.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct Section {
    /// The list in a file.
    pub list: &'static str,
    /// The field of [`Object`] with the object's message.
    pub kind: &'static str,
    /// The field of that message that files call `id`; `None` for routes, whose key is their country.
    pub id: Option<&'static str>,
    /// The field of [`Object`] that files call `options`.
    pub options: Option<&'static str>,
}

impl Section {
    /// Trunks that accept calls.
    pub const INBOUND_TRUNKS: Self = Self {
        list: "inbound_trunks",
        kind: "inbound_trunk",
        id: Some("sip_trunk_id"),
        options: Some("trunk_options"),
    };
    /// Trunks that place calls.
    pub const OUTBOUND_TRUNKS: Self = Self {
        list: "outbound_trunks",
        kind: "outbound_trunk",
        ..Self::INBOUND_TRUNKS
    };
    /// Choices between outbound trunks.
    pub const ROUTE_SETS: Self = Self {
        list: "route_sets",
        kind: "route_set",
        id: Some("id"),
        options: None,
    };
    /// Rules of both directions.
    pub const DISPATCH_RULES: Self = Self {
        list: "dispatch_rules",
        kind: "dispatch_rule",
        id: Some("sip_dispatch_rule_id"),
        options: Some("rule_options"),
    };
    /// The regions for calls to each country.
    pub const COUNTRY_ROUTES: Self = Self {
        list: "country_routes",
        kind: "country_route",
        id: None,
        options: None,
    };
    /// Endpoints for call events.
    pub const WEBHOOKS: Self = Self {
        list: "webhooks",
        kind: "webhook",
        id: Some("id"),
        options: None,
    };
    /// The credentials and settings of phones.
    pub const ACCOUNTS: Self = Self {
        list: "accounts",
        kind: "account",
        id: Some("sip_account_id"),
        options: None,
    };
    /// The operator's customers.
    pub const PROJECTS: Self = Self {
        list: "projects",
        kind: "project",
        id: Some("id"),
        options: None,
    };
    /// All sections, in the order of an export.
    pub const ALL: [Self; 8] = [
        Self::INBOUND_TRUNKS,
        Self::OUTBOUND_TRUNKS,
        Self::ROUTE_SETS,
        Self::DISPATCH_RULES,
        Self::COUNTRY_ROUTES,
        Self::WEBHOOKS,
        Self::ACCOUNTS,
        Self::PROJECTS,
    ];

    /// The section that lists objects of this kind.
    #[must_use]
    pub fn of(kind: &Kind) -> Self {
        match kind {
            Kind::InboundTrunk(_) => Self::INBOUND_TRUNKS,
            Kind::OutboundTrunk(_) => Self::OUTBOUND_TRUNKS,
            Kind::RouteSet(_) => Self::ROUTE_SETS,
            Kind::DispatchRule(_) => Self::DISPATCH_RULES,
            Kind::CountryRoute(_) => Self::COUNTRY_ROUTES,
            Kind::Webhook(_) => Self::WEBHOOKS,
            Kind::Account(_) => Self::ACCOUNTS,
            Kind::Project(_) => Self::PROJECTS,
        }
    }
}

/// The descriptor of [`Object`].
#[must_use]
pub fn descriptor() -> MessageDescriptor {
    crate::canonical::POOL
        .get_message_by_name("tandem.admin.v1.Object")
        .expect("proto/ defines the message")
}

/// The section and the fields of an object; `None` if its kind is unknown, or a duration is out of range.
#[must_use]
pub fn fields(object: &Object) -> Option<(Section, Map<String, Value>)> {
    let section = Section::of(object.kind.as_ref()?);
    let message = DynamicMessage::decode(descriptor(), &*object.encode_to_vec()).ok()?;
    let options = SerializeOptions::new().use_proto_field_name(true);
    let whole = message.serialize_with_options(serde_json::value::Serializer, &options);
    let mut whole = whole.ok()?;
    let mut fields = std::mem::take(whole.get_mut(section.kind)?.as_object_mut()?);
    if let Some(id) = section.id.and_then(|name| fields.remove(name)) {
        fields.insert("id".to_owned(), id);
    }
    if let Some(options) = section.options.and_then(|name| whole.get_mut(name)) {
        fields.insert("options".to_owned(), options.take());
    }
    fields.retain(|name, value| match name.as_str() {
        "created_at" | "updated_at" => false,
        // Other empty messages have a meaning, such as `dispatch_rule_individual`.
        "media" | "options" => !value.as_object().is_some_and(Map::is_empty),
        _ => true,
    });
    Some((section, fields))
}

/// Whether the field at this path is a password, a PIN or a key.
#[must_use]
pub fn is_secret(path: &str) -> bool {
    match path.strip_prefix(EGRESS) {
        Some(rest) => rest.split('.').any(|name| EGRESS_SECRETS.contains(&name)),
        None => {
            matches!(path, "auth_password" | "password")
                || (path.starts_with("rule.") && path.ends_with(".pin"))
        }
    }
}

/// The path of a field or list element. The object itself has the empty path.
#[must_use]
pub fn child(path: &str, name: impl std::fmt::Display) -> String {
    match path {
        "" => name.to_string(),
        _ => format!("{path}.{name}"),
    }
}

/// Visits each text in `value` with its path; `path` is that of `value`.
pub fn visit_texts(value: &mut Value, path: &str, visit: &mut impl FnMut(&str, &mut String)) {
    match value {
        Value::String(text) => visit(path, text),
        Value::Array(items) => {
            for (index, item) in items.iter_mut().enumerate() {
                visit_texts(item, &child(path, index), visit);
            }
        }
        Value::Object(fields) => {
            for (name, field) in fields {
                visit_texts(field, &child(path, name), visit);
            }
        }
        Value::Null | Value::Bool(_) | Value::Number(_) => {}
    }
}
