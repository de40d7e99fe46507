//! Encodes the model as messages of `tandem.events.v1`.

use tandem_catalog::{Actor, Envelope, Event, Origin};
use tandem_model::{CountryRoute, RoutePolicy, Webhook, WebhookKey};

use super::fields::encode_stamps;
use super::objects::{
    encode_account, encode_inbound_trunk, encode_outbound_trunk, encode_route_set, encode_rule,
};
use crate::generated::events::{self as wire, event};

pub(super) fn envelope(envelope: &Envelope) -> wire::Envelope {
    wire::Envelope {
        version: super::VERSION,
        event_id: envelope.event_id.as_str().to_owned(),
        actor: Some(actor(&envelope.actor)),
        recorded_at_unix_nanos: envelope.recorded_at.unix_nanos,
        comment: envelope.comment.to_string(),
        expected_revision: envelope.expected_revision.map(|revision| revision.0),
        events: envelope.events.iter().map(event).collect(),
    }
}

fn actor(actor: &Actor) -> wire::Actor {
    let origin = actor.origin.as_ref();
    wire::Actor {
        key: actor.key.to_string(),
        project: actor.project.to_field(),
        address: origin
            .map(|origin| origin.address().to_string())
            .unwrap_or_default(),
        identity: origin.map_or("", Origin::identity).to_owned(),
        user_agent: origin.map_or("", Origin::user_agent).to_owned(),
    }
}

pub(super) fn event(event: &Event) -> wire::Event {
    use event::Kind;
    let kind = match event {
        Event::InProject(project, local) => {
            return wire::Event {
                in_project: project.to_field(),
                ..self::event(local)
            };
        }
        Event::InboundTrunkCreated(trunk) => Kind::InboundTrunkCreated(encode_inbound_trunk(trunk)),
        Event::InboundTrunkUpdated(trunk) => Kind::InboundTrunkUpdated(encode_inbound_trunk(trunk)),
        Event::InboundTrunkDeleted(id) => Kind::InboundTrunkDeleted(id.as_str().to_owned()),
        Event::OutboundTrunkCreated(trunk) => {
            Kind::OutboundTrunkCreated(encode_outbound_trunk(trunk))
        }
        Event::OutboundTrunkUpdated(trunk) => {
            Kind::OutboundTrunkUpdated(encode_outbound_trunk(trunk))
        }
        Event::OutboundTrunkDeleted(id) => Kind::OutboundTrunkDeleted(id.as_str().to_owned()),
        Event::RouteSetCreated(set) => Kind::RouteSetCreated(encode_route_set(set)),
        Event::RouteSetUpdated(set) => Kind::RouteSetUpdated(encode_route_set(set)),
        Event::RouteSetDeleted(id) => Kind::RouteSetDeleted(id.to_string()),
        Event::DispatchRuleCreated(rule) => Kind::DispatchRuleCreated(encode_rule(rule)),
        Event::DispatchRuleUpdated(rule) => Kind::DispatchRuleUpdated(encode_rule(rule)),
        Event::DispatchRuleDeleted(id) => Kind::DispatchRuleDeleted(id.as_str().to_owned()),
        Event::CountryRouteSet(route) => Kind::CountryRouteSet(country_route(route)),
        Event::CountryRouteDeleted(destination) => {
            Kind::CountryRouteDeleted(destination.as_str().to_owned())
        }
        Event::Trust(event) => Kind::Trust(super::trust::to_wire(event)),
        Event::WebhookCreated(hook) => Kind::WebhookCreated(webhook(hook)),
        Event::WebhookUpdated(hook) => Kind::WebhookUpdated(webhook(hook)),
        Event::WebhookDeleted(id) => Kind::WebhookDeleted(id.as_str().to_owned()),
        Event::Joining(event) => Kind::Joining(super::joining::to_wire(event)),
        Event::TokensRevoked(event) => Kind::TokensRevoked(super::revocations::to_wire(event)),
        Event::Project(event) => Kind::Project(super::projects::encode(event)),
        Event::HistoryCompacted(event) => Kind::HistoryCompacted(super::compaction::encode(event)),
        Event::Guard(event) => Kind::Guard(super::guards::encode(event)),
        Event::Audited(entry) => Kind::Audited(super::audit::to_wire(entry)),
        Event::ApiKey(event) => Kind::ApiKey(super::api_keys::encode(event)),
        Event::WebhookKeySet(key) => Kind::WebhookKeySet(webhook_key(key)),
        Event::Vault(event) => Kind::Vault(super::vault::to_wire(event)),
        Event::AccountCreated(account) => Kind::AccountCreated(encode_account(account)),
        Event::AccountUpdated(account) => Kind::AccountUpdated(encode_account(account)),
        Event::AccountDeleted(id) => Kind::AccountDeleted(id.to_string()),
        Event::PolicyTestsSet(tests) => Kind::PolicyTestsSet(super::policy_tests::to_wire(tests)),
    };
    wire::Event {
        kind: Some(kind),
        in_project: String::new(),
    }
}

fn webhook(webhook: &Webhook) -> wire::Webhook {
    let events = webhook.spec.events.iter();
    wire::Webhook {
        id: webhook.id.as_str().to_owned(),
        stamps: Some(encode_stamps(webhook.stamps)),
        url: webhook.spec.url.as_str().to_owned(),
        events: events.map(|event| event.as_str().to_owned()).collect(),
        sealed_url: webhook
            .spec
            .sealed_url
            .as_ref()
            .map(|url| url.0.to_vec().into()),
    }
}

fn webhook_key(key: &WebhookKey) -> wire::WebhookKey {
    wire::WebhookKey {
        public_key: key.public.to_string(),
        sealed_private_key: key.private.0.to_vec().into(),
        created_at_unix_nanos: key.created_at.unix_nanos,
    }
}

fn country_route(route: &CountryRoute) -> wire::CountryRoute {
    let policy = match route.spec.policy {
        RoutePolicy::FallBack => wire::RoutePolicy::FallBack,
        RoutePolicy::NeverLeave => wire::RoutePolicy::NeverLeave,
    };
    let regions = route.spec.regions.iter();
    wire::CountryRoute {
        destination: route.destination.as_str().to_owned(),
        stamps: Some(encode_stamps(route.stamps)),
        regions: regions.map(|region| region.as_str().to_owned()).collect(),
        policy: policy.into(),
    }
}
