//! Converts objects to messages that keep every setting.

use tandem_control_plane::Vault;
use tandem_model::{
    AllowedAddress, CallerPattern, DispatchRule, RuleDirection, RuleKind, TrunkTerms,
};
use tandem_provisioning::Object;
use tandem_wire::admin as wire;
use tandem_wire::admin::object::Kind;

use super::secrets;
use crate::admin::changes_to_wire::webhook;
use crate::admin::regions::country_route;
use crate::livekit::to_wire::{ShownSecrets, Writer, include, map};

/// An object with a placeholder for each secret.
pub(crate) fn object(vault: &Vault, object: &Object) -> wire::Object {
    let mut message = with_secrets(vault, object);
    secrets::hide(&mut message);
    message
}

/// An object with its secrets in clear text, which must not leave the node. A webhook's tokens stay hidden.
pub(super) fn with_secrets(vault: &Vault, object: &Object) -> wire::Object {
    let shows = ShownSecrets::All;
    let writer = Writer { vault, shows };
    let mut message = wire::Object::default();
    let kind = match object {
        Object::InboundTrunk(trunk) => {
            message.trunk_terms = trunk.spec.terms.as_deref().map(trunk_terms);
            Kind::InboundTrunk(writer.inbound_trunk(trunk))
        }
        Object::OutboundTrunk(trunk) => {
            message.trunk_terms = trunk.spec.terms.as_deref().map(trunk_terms);
            Kind::OutboundTrunk(writer.outbound_trunk(trunk))
        }
        Object::DispatchRule(rule) => {
            message.rule_terms = rule_terms(rule);
            Kind::DispatchRule(writer.dispatch_rule(rule))
        }
        Object::CountryRoute(route) => Kind::CountryRoute(country_route(route)),
        Object::Webhook(one) => Kind::Webhook(webhook(one)),
        Object::Account(account) => Kind::Account(writer.account(account)),
    };
    message.kind = Some(kind);
    message
}

fn trunk_terms(terms: &TrunkTerms) -> wire::TrunkTerms {
    wire::TrunkTerms {
        idle: terms.is_idle,
        allowed_callers: texts(&terms.allowed_callers, CallerPattern::as_str),
        geo_region: terms.geo_region.to_string(),
        tags: texts(&terms.tags, AsRef::as_ref),
        recording: terms.recording,
        dtmf: terms.dtmf,
        noise_suppression: terms.noise_suppression,
    }
}

fn rule_terms(rule: &DispatchRule) -> Option<wire::RuleTerms> {
    let terms = rule.spec.terms.clone().unwrap_or_default();
    let message = wire::RuleTerms {
        idle: terms.is_idle,
        outbound: terms.direction == RuleDirection::Outbound,
        random_room: matches!(rule.spec.kind, RuleKind::Random { .. }),
        allowed_callers: texts(&terms.allowed_callers, CallerPattern::as_str),
        allowed_addresses: texts(&terms.allowed_addresses, AllowedAddress::as_str),
        priority: terms.priority.into(),
        headers: map(&terms.headers.literal),
        headers_to_attributes: map(&terms.headers.to_attributes),
        attributes_to_headers: map(&terms.headers.from_attributes),
        include_headers: include(terms.headers.include),
        tags: texts(&terms.tags, AsRef::as_ref),
        recording: terms.recording,
        dtmf: terms.dtmf,
        api_key: terms.api_key.to_string(),
    };
    (message != wire::RuleTerms::default()).then_some(message)
}

fn texts<T>(values: &[T], text: impl Fn(&T) -> &str) -> Vec<String> {
    values.iter().map(|value| text(value).to_owned()).collect()
}
