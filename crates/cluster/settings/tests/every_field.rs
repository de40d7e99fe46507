//! Fills every field of the messages by reflection, so that a new field cannot be lost on its way to the log and back.

use prost::Message;
use prost_reflect::{
    DescriptorPool, DynamicMessage, FieldDescriptor, Kind, MapKey, MessageDescriptor, Value,
};
use tandem_settings::{
    OwnFields as _, add_rule_options, add_trunk_options, read_account, read_inbound_trunk,
    read_outbound_trunk, read_route_set, read_rule, write_account, write_inbound_trunk,
    write_outbound_trunk, write_route_set, write_rule, write_rule_options, write_trunk_options,
};
use tandem_wire::{DESCRIPTORS, admin, livekit};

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

fn full<T: Message + Default>(name: &str) -> T {
    let pool = DescriptorPool::decode(DESCRIPTORS).expect("valid");
    filled(&pool.get_message_by_name(name).expect("a message"))
        .transcode_to()
        .expect("its type")
}

#[test]
fn inbound_trunk() {
    let info: livekit::SipInboundTrunkInfo = full("livekit.SIPInboundTrunkInfo");
    let options: admin::TrunkOptions = full("tandem.admin.v1.TrunkOptions");
    let mut spec = read_inbound_trunk(info.clone()).expect("valid");
    add_trunk_options(&mut spec.options, options.clone()).expect("valid");
    assert_eq!(write_inbound_trunk(&spec), info);
    assert_eq!(write_trunk_options(spec.options.as_deref()), Some(options));
}

#[test]
fn outbound_trunk() {
    let info: livekit::SipOutboundTrunkInfo = full("livekit.SIPOutboundTrunkInfo");
    let update: livekit::SipOutboundTrunkUpdate = full("livekit.SIPOutboundTrunkUpdate");
    assert_eq!(update.own_fields(), info.own_fields());
    assert_eq!(
        write_outbound_trunk(&read_outbound_trunk(info.clone()).expect("valid")),
        info
    );
}

#[test]
fn rule() {
    let mut info: livekit::SipDispatchRuleInfo = full("livekit.SIPDispatchRuleInfo");
    let spec = read_rule(info.clone()).expect("valid");
    // The log has the priority among the options, where release 0.2.0 reads it.
    assert_eq!(
        write_rule_options(&spec).map(|options| options.priority),
        info.priority.take()
    );
    assert_eq!(write_rule(&spec), info);

    let individual = livekit::sip_dispatch_rule::Rule::DispatchRuleIndividual(
        livekit::SipDispatchRuleIndividual::default(),
    );
    info.rule = Some(livekit::SipDispatchRule {
        rule: Some(individual),
    });
    let options: admin::RuleOptions = full("tandem.admin.v1.RuleOptions");
    let mut spec = read_rule(info.clone()).expect("valid");
    add_rule_options(&mut spec, options.clone()).expect("valid");
    assert_eq!(write_rule(&spec), info);
    assert_eq!(write_rule_options(&spec), Some(options));
}

#[test]
fn account() {
    let info: admin::SipAccountInfo = full("tandem.admin.v1.SIPAccountInfo");
    assert_eq!(
        write_account(&read_account(info.clone()).expect("valid")),
        info
    );
}

#[test]
fn route_set() {
    let message: admin::RouteSet = full("tandem.admin.v1.RouteSet");
    assert_eq!(
        write_route_set(&read_route_set(message.clone()).expect("valid")),
        message
    );
}
