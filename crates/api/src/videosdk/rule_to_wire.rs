//! Converts a dispatch rule to a routing rule in VideoSDK's API.

use serde_json::{Value, json};
use tandem_control_plane::Vault;
use tandem_model::{
    AllowedAddress, CallerPattern, DispatchRule, PhoneNumber, RuleDirection, RuleKind, RuleOptions,
};

use super::answer::time;
use super::rule_from_wire::{DIRECTIONS, INCLUDES};

/// Converts a rule; `own_key` is shown if the rule has no API key.
pub(super) fn rule(rule: &DispatchRule, vault: &Vault, own_key: &str) -> Value {
    let spec = &rule.spec;
    let options = spec.options.clone().unwrap_or_default();
    let agent = spec
        .room
        .config
        .as_ref()
        .and_then(|config| config.agents.first());
    let api_key = if options.api_key.is_empty() {
        own_key
    } else {
        &options.api_key
    };
    let mut value = json!({
        "id": rule.id.as_str(),
        "name": spec.name,
        "type": word(&DIRECTIONS, options.direction),
        "numbers": numbers(&spec.scope.numbers),
        "room": room(rule, vault),
        "agentId": agent.map(|agent| agent.agent_name.clone()),
        "agentMetadata": agent.map_or_else(|| json!({}), |agent| metadata(&agent.metadata)),
        "hidePhoneNumber": spec.hide_phone_number,
        "tags": options.tags,
        "apiKey": api_key,
        "recording": options.recording,
        "dtmf": options.dtmf,
        "noiseCancellation": spec.krisp_enabled,
        "allowedNumbers": callers(&spec.scope.inbound_numbers, &options.allowed_callers),
        "allowedIpAddresses": addresses(&options.allowed_addresses),
        "includeHeaders": word(&INCLUDES, options.headers.include),
        "priority": options.priority,
        "warnings": warnings(&options, spec.scope.numbers.is_empty()),
        "createdAt": time(rule.stamps.created_at),
        "updatedAt": time(rule.stamps.updated_at),
    });
    match options.direction {
        RuleDirection::Inbound => {
            value["headersToAttributes"] = json!(options.headers.to_attributes)
        }
        RuleDirection::Outbound => value["headers"] = json!(options.headers.literal),
    }
    value
}

fn warnings(options: &RuleOptions, takes_none: bool) -> Vec<&'static str> {
    let idle = takes_none.then_some("phoneNumbers is empty: the rule matches no call");
    let unsupported_settings = unsupported_settings(options.dtmf).into_iter();
    unsupported_settings.chain(idle).collect()
}

/// Warnings about settings that are stored but have no effect.
pub(super) fn unsupported_settings(dtmf: bool) -> Vec<&'static str> {
    let dtmf =
        dtmf.then_some("dtmf has no effect: dialled keys are only counted in the call record");
    dtmf.into_iter().collect()
}

/// `static` if the rule leads to one room, or else `dynamic`.
pub(super) fn room_type(rule: &DispatchRule) -> &'static str {
    match &rule.spec.kind {
        RuleKind::Direct { .. } => "static",
        RuleKind::Individual { .. } | RuleKind::Callee { .. } | RuleKind::Random { .. } => {
            "dynamic"
        }
    }
}

fn room(rule: &DispatchRule, vault: &Vault) -> Value {
    let (prefix, id) = match &rule.spec.kind {
        RuleKind::Direct { room_name } => (None, Some(room_name.as_str())),
        RuleKind::Individual {
            no_randomness: false,
            ..
        } => (Some("blank"), None),
        RuleKind::Individual {
            no_randomness: true,
            ..
        } => (Some("participantNumber"), None),
        RuleKind::Callee { .. } => (Some("sipNumber"), None),
        RuleKind::Random { .. } => (Some("random"), None),
    };
    let pin = rule
        .spec
        .pin
        .as_ref()
        .and_then(|pin| vault.open_pin(pin).ok());
    json!({"type": room_type(rule), "prefix": prefix, "id": id, "pin": pin})
}

/// Metadata from LiveKit's API may not be a JSON object.
pub(super) fn metadata(text: &str) -> Value {
    match serde_json::from_str(text) {
        Ok(Value::Object(object)) => Value::Object(object),
        Ok(_) | Err(_) if text.is_empty() => json!({}),
        Ok(_) | Err(_) => json!({"metadata": text}),
    }
}

pub(super) fn numbers(numbers: &[PhoneNumber]) -> Vec<&str> {
    numbers.iter().map(PhoneNumber::as_str).collect()
}

/// The allowed callers, which are stored as numbers or as patterns.
pub(super) fn callers<'a>(exact: &'a [PhoneNumber], patterns: &'a [CallerPattern]) -> Vec<&'a str> {
    let patterns = patterns.iter().map(CallerPattern::as_str);
    numbers(exact).into_iter().chain(patterns).collect()
}

pub(super) fn addresses(addresses: &[AllowedAddress]) -> Vec<&str> {
    addresses.iter().map(AllowedAddress::as_str).collect()
}

/// The keyword for a value; empty if there is none.
pub(super) fn word<T: PartialEq + Copy>(words: &[(&'static str, T)], meaning: T) -> &'static str {
    let found = words.iter().find(|(_, other)| *other == meaning);
    found.map_or("", |(word, _)| word)
}
