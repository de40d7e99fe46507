//! Fills the messages of settings by reflection, so that a new setting is in every sample.

use prost::Message;
use prost_reflect::{DynamicMessage, FieldDescriptor, Kind, MapKey, MessageDescriptor, Value};

use crate::DESCRIPTORS;

/// Ids, times and secrets, which the API and the log add in their own ways.
const NO_SETTINGS: [&str; 10] = [
    "id",
    "sip_trunk_id",
    "sip_dispatch_rule_id",
    "sip_account_id",
    "created_at",
    "updated_at",
    "auth_password",
    "password",
    "pin",
    "egress",
];

/// A valid value of a field with text.
fn text(field: &str) -> &'static str {
    match field {
        "allowed_addresses" => "192.0.2.0/24",
        "allowed_destinations" | "destination_country" | "number_country" | "emergency_numbers" => {
            "DE"
        }
        "numbers" | "number" | "allowed_numbers" | "inbound_numbers" | "allowed_callers" => {
            "+4930123"
        }
        "source_ip" => "192.0.2.1",
        "digests" => "sha-256",
        "info_types" => "text/plain",
        "failover_statuses" => "503",
        "preset" => tandem_model::Preset::NAMES[0],
        "number_format" | "caller_format" => tandem_model::NumberFormat::NAMES[0],
        "identity_header" => tandem_model::IdentityHeader::NAMES[0],
        "privacy" => tandem_model::PrivacyStyle::NAMES[0],
        "forwarding" => tandem_model::ForwardingStyle::NAMES[0],
        "dtmf_method" => tandem_model::DtmfMethod::NAMES[0],
        _ => "text",
    }
}

#[expect(
    clippy::wildcard_enum_match_arm,
    reason = "no setting has another type yet"
)]
fn value(field: &FieldDescriptor) -> Value {
    match field.kind() {
        Kind::String => Value::String(text(field.name()).to_owned()),
        Kind::Bool => Value::Bool(true),
        Kind::Uint32 => Value::U32(field.number()),
        Kind::Int32 => Value::I32(1),
        Kind::Int64 => Value::I64(2),
        Kind::Enum(values) => Value::EnumNumber(values.values().last().expect("a value").number()),
        Kind::Message(message) => Value::Message(filled(&message)),
        other => panic!("no value for {other:?}"),
    }
}

fn filled(descriptor: &MessageDescriptor) -> DynamicMessage {
    let mut message = DynamicMessage::new(descriptor.clone());
    for field in descriptor
        .fields()
        .filter(|field| !NO_SETTINGS.contains(&field.name()))
    {
        let value = if field.is_map() {
            Value::Map(
                [(
                    MapKey::String("key".to_owned()),
                    Value::String(field.name().to_owned()),
                )]
                .into(),
            )
        } else if field.is_list() {
            Value::List(vec![value(&field)])
        } else {
            value(&field)
        };
        message.set_field(&field, value);
    }
    message
}

/// The message of a trunk, a rule, an account or their options, with a valid value in each setting.
#[must_use]
pub fn full<T: Message + Default>(name: &str) -> T {
    filled(&DESCRIPTORS.get_message_by_name(name).expect("a message"))
        .transcode_to()
        .expect("its type")
}
