//! Shows a dispatch rule as a routing rule.

use std::collections::BTreeMap;

use serde::Serialize;
use tandem_control_plane::Vault;
use tandem_model::{DispatchRule, RuleDirection, RuleKind};
use utoipa::ToSchema;

use super::{RoomPrefix, RoomType};
use crate::answer::{Time, time};
use crate::body::JsonObject;
use crate::values::{
    Direction, IncludeHeaders, address_texts, caller_texts, dtmf_warning, number_texts,
};

/// Leads the calls of some phone numbers to a room.
#[derive(Serialize, ToSchema)]
pub(crate) struct RoutingRule {
    #[serde(rename = "type")]
    direction: Direction,
    #[serde(flatten)]
    fields: RuleFields,
}

impl RoutingRule {
    pub(super) fn new(rule: &DispatchRule, fields: RuleFields) -> Self {
        Self {
            direction: rule.direction().into(),
            fields,
        }
    }
}

/// The fields that both forms of a routing rule have.
#[derive(Serialize, ToSchema)]
#[serde(rename_all = "camelCase")]
pub(super) struct RuleFields {
    id: String,
    name: Box<str>,
    numbers: Vec<String>,
    pub(super) room: RuleRoom,
    #[schema(required)]
    pub(super) agent_id: Option<String>,
    pub(super) agent_metadata: JsonObject,
    hide_phone_number: bool,
    tags: Vec<Box<str>>,
    api_key: Box<str>,
    recording: bool,
    dtmf: bool,
    noise_cancellation: bool,
    allowed_numbers: Vec<String>,
    allowed_ip_addresses: Vec<String>,
    include_headers: IncludeHeaders,
    /// Only in outbound rules.
    #[serde(skip_serializing_if = "Option::is_none")]
    #[schema(nullable = false)]
    headers: Option<BTreeMap<Box<str>, Box<str>>>,
    /// Only in inbound rules.
    #[serde(skip_serializing_if = "Option::is_none")]
    #[schema(nullable = false)]
    headers_to_attributes: Option<BTreeMap<Box<str>, Box<str>>>,
    priority: u16,
    warnings: Vec<&'static str>,
    created_at: Time,
    updated_at: Time,
}

impl RuleFields {
    /// `own_key` is shown if the rule has no API key. Without `vault`, the PIN is left out.
    pub(super) fn new(rule: &DispatchRule, vault: Option<&Vault>, own_key: &str) -> Self {
        let spec = &rule.spec;
        let options = spec.options.as_deref().cloned().unwrap_or_default();
        let agent = spec
            .room
            .config
            .as_ref()
            .and_then(|config| config.agents.first());
        let is_inbound = options.direction == RuleDirection::Inbound;
        let api_key = if options.api_key.is_empty() {
            own_key.into()
        } else {
            options.api_key
        };
        let mut warnings = Vec::from_iter(dtmf_warning(options.dtmf));
        // A rule that was created without numbers, through LiveKit's API, is not idle and matches every number.
        if options.is_idle {
            warnings.push("phoneNumbers is empty: the rule matches no call");
        } else if spec.is_target_only() {
            warnings.push("the rule is only a target of other rules: it matches no call by itself");
        }
        Self {
            id: rule.id.to_string(),
            name: spec.name.clone(),
            numbers: number_texts(&spec.scope.numbers),
            room: RuleRoom::new(rule, vault),
            agent_id: agent.map(|agent| agent.agent_name.to_string()),
            agent_metadata: JsonObject::of_metadata(agent.map_or("", |agent| &agent.metadata)),
            hide_phone_number: spec.hide_phone_number,
            tags: options.tags,
            api_key,
            recording: options.recording,
            dtmf: options.dtmf,
            noise_cancellation: spec.krisp_enabled,
            allowed_numbers: caller_texts(&spec.scope.inbound_numbers, &options.allowed_callers),
            allowed_ip_addresses: address_texts(&options.allowed_addresses),
            include_headers: options.headers.include.into(),
            headers: (!is_inbound).then_some(options.headers.literal),
            headers_to_attributes: is_inbound.then_some(options.headers.to_attributes),
            priority: options.priority,
            warnings,
            created_at: time(rule.stamps.created_at),
            updated_at: time(rule.stamps.updated_at),
        }
    }
}

/// The room of a rule's calls. A static room has an `id`, and a dynamic one a `prefix`.
#[derive(Clone, Serialize, ToSchema)]
pub(super) struct RuleRoom {
    #[serde(rename = "type")]
    kind: RoomType,
    #[schema(required)]
    prefix: Option<RoomPrefix>,
    #[schema(required)]
    id: Option<String>,
    #[schema(required)]
    pin: Option<String>,
}

impl RuleRoom {
    fn new(rule: &DispatchRule, vault: Option<&Vault>) -> Self {
        let (prefix, id) = match &rule.spec.kind {
            RuleKind::Direct { room_name } => (None, Some(room_name.as_str().to_owned())),
            RuleKind::Individual {
                no_randomness: false,
                ..
            } => (Some(RoomPrefix::Blank), None),
            RuleKind::Individual {
                no_randomness: true,
                ..
            } => (Some(RoomPrefix::ParticipantNumber), None),
            RuleKind::Callee { .. } => (Some(RoomPrefix::SipNumber), None),
            RuleKind::Random { .. } => (Some(RoomPrefix::Random), None),
        };
        let sealed_pin = rule.spec.pin.as_ref();
        Self {
            kind: RoomType::of(rule),
            prefix,
            id,
            pin: sealed_pin.and_then(|pin| vault?.open_pin(pin).ok()),
        }
    }
}
