//! Converts objects to messages that keep every setting.

use tandem_api_base::messages::to_wire::{ShownSecrets, Writer, include, map};
use tandem_catalog::Object;
use tandem_control_plane::Vault;
use tandem_model::{
    AllowedAddress, CallerPattern, DispatchRule, RuleDirection, RuleKind, TrunkOptions,
};
use tandem_wire::admin as wire;
use tandem_wire::admin::object::Kind;

use super::secrets;
use crate::changes_to_wire::webhook;
use crate::regions::country_route;
use crate::route_sets::to_wire::route_set;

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
            message.trunk_terms = trunk.spec.options.as_deref().map(trunk_options);
            Kind::InboundTrunk(writer.inbound_trunk(trunk))
        }
        Object::OutboundTrunk(trunk) => {
            message.trunk_terms = trunk.spec.options.as_deref().map(trunk_options);
            Kind::OutboundTrunk(writer.outbound_trunk(trunk))
        }
        Object::DispatchRule(rule) => {
            message.rule_terms = rule_options(rule);
            Kind::DispatchRule(writer.dispatch_rule(rule))
        }
        Object::RouteSet(set) => Kind::RouteSet(route_set(set)),
        Object::CountryRoute(route) => Kind::CountryRoute(country_route(route)),
        Object::Webhook(one) => Kind::Webhook(webhook(one)),
        Object::Account(account) => Kind::Account(writer.account(account)),
    };
    message.kind = Some(kind);
    message
}

fn trunk_options(options: &TrunkOptions) -> wire::TrunkTerms {
    wire::TrunkTerms {
        idle: options.is_idle,
        allowed_callers: texts(&options.allowed_callers, CallerPattern::as_str),
        geo_region: options.geo_region.to_string(),
        tags: texts(&options.tags, AsRef::as_ref),
        recording: options.recording,
        dtmf: options.dtmf,
        noise_suppression: options.noise_suppression,
    }
}

fn rule_options(rule: &DispatchRule) -> Option<wire::RuleTerms> {
    let options = rule.spec.options.clone().unwrap_or_default();
    let message = wire::RuleTerms {
        idle: options.is_idle,
        outbound: options.direction == RuleDirection::Outbound,
        random_room: matches!(rule.spec.kind, RuleKind::Random { .. }),
        allowed_callers: texts(&options.allowed_callers, CallerPattern::as_str),
        allowed_addresses: texts(&options.allowed_addresses, AllowedAddress::as_str),
        priority: options.priority.into(),
        headers: map(&options.headers.literal),
        headers_to_attributes: map(&options.headers.to_attributes),
        attributes_to_headers: map(&options.headers.from_attributes),
        include_headers: include(options.headers.include),
        tags: texts(&options.tags, AsRef::as_ref),
        recording: options.recording,
        dtmf: options.dtmf,
        api_key: options.api_key.to_string(),
    };
    (message != wire::RuleTerms::default()).then_some(message)
}

fn texts<T>(values: &[T], text: impl Fn(&T) -> &str) -> Vec<String> {
    values.iter().map(|value| text(value).to_owned()).collect()
}
