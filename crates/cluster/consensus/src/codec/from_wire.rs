//! Decodes messages of `tandem.events.v1` into the model, and rejects unknown values.

use std::sync::Arc;

use tandem_catalog::{Actor, Envelope, Event, Origin};
use tandem_model::{
    CountryRoute, CountryRouteSpec, Destination, EventId, ProjectId, Region, Revision, RoutePolicy,
    Sealed, Webhook, WebhookEvent, WebhookId, WebhookKey, WebhookSpec, WebhookUrl,
};

use super::fields::{
    Parsed, account_id, decode_stamps, invalid, required, rule_id, timestamp, trunk_id,
};
use super::objects::{
    decode_account, decode_inbound_trunk, decode_outbound_trunk, decode_route_set, decode_rule,
};
use crate::generated::events::{self as wire, event};

pub(super) fn envelope(envelope: wire::Envelope) -> Parsed<Envelope> {
    Ok(Envelope {
        event_id: EventId::try_new(envelope.event_id).map_err(|_| invalid("event_id"))?,
        actor: actor(required(envelope.actor, "actor")?)?,
        recorded_at: timestamp(envelope.recorded_at_unix_nanos),
        comment: envelope.comment.into(),
        expected_revision: envelope.expected_revision.map(Revision),
        events: all(envelope.events, event)?,
    })
}

fn actor(actor: wire::Actor) -> Parsed<Actor> {
    let origin = actor
        .address
        .parse()
        .ok()
        .map(|address| Origin::new(address, &actor.identity, &actor.user_agent));
    Ok(Actor {
        key: actor.key.into(),
        origin,
        project: required(ProjectId::from_field(&actor.project), "actor.project")?,
    })
}

pub(super) fn event(event: wire::Event) -> Parsed<Event> {
    let project = required(ProjectId::from_field(&event.in_project), "event.in_project")?;
    let local = local_event(event.kind.ok_or(invalid("event.kind"))?)?;
    if project.is_default() {
        return Ok(local);
    }
    Ok(Event::InProject(project, Box::new(local)))
}

fn local_event(kind: event::Kind) -> Parsed<Event> {
    use event::Kind;
    Ok(match kind {
        Kind::InboundTrunkCreated(trunk) => {
            Event::InboundTrunkCreated(decode_inbound_trunk(trunk)?)
        }
        Kind::InboundTrunkUpdated(trunk) => {
            Event::InboundTrunkUpdated(decode_inbound_trunk(trunk)?)
        }
        Kind::InboundTrunkDeleted(id) => Event::InboundTrunkDeleted(trunk_id(id)?),
        Kind::OutboundTrunkCreated(trunk) => {
            Event::OutboundTrunkCreated(decode_outbound_trunk(trunk)?)
        }
        Kind::OutboundTrunkUpdated(trunk) => {
            Event::OutboundTrunkUpdated(decode_outbound_trunk(trunk)?)
        }
        Kind::OutboundTrunkDeleted(id) => Event::OutboundTrunkDeleted(trunk_id(id)?),
        Kind::RouteSetCreated(set) => Event::RouteSetCreated(decode_route_set(set)?),
        Kind::RouteSetUpdated(set) => Event::RouteSetUpdated(decode_route_set(set)?),
        Kind::RouteSetDeleted(id) => Event::RouteSetDeleted(trunk_id(id)?),
        Kind::DispatchRuleCreated(rule) => Event::DispatchRuleCreated(decode_rule(rule)?),
        Kind::DispatchRuleUpdated(rule) => Event::DispatchRuleUpdated(decode_rule(rule)?),
        Kind::DispatchRuleDeleted(id) => Event::DispatchRuleDeleted(rule_id(id)?),
        Kind::CountryRouteSet(route) => Event::CountryRouteSet(country_route(route)?),
        Kind::CountryRouteDeleted(text) => Event::CountryRouteDeleted(destination(&text)?),
        Kind::Trust(event) => Event::Trust(super::trust::from_wire(event)?),
        Kind::WebhookCreated(hook) => Event::WebhookCreated(webhook(hook)?),
        Kind::WebhookUpdated(hook) => Event::WebhookUpdated(webhook(hook)?),
        Kind::WebhookDeleted(id) => Event::WebhookDeleted(webhook_id(id)?),
        Kind::AccountCreated(account) => Event::AccountCreated(decode_account(account)?),
        Kind::AccountUpdated(account) => Event::AccountUpdated(decode_account(account)?),
        Kind::AccountDeleted(id) => Event::AccountDeleted(account_id(&id)?),
        Kind::Joining(event) => Event::Joining(super::joining::from_wire(event)?),
        Kind::TokensRevoked(event) => Event::TokensRevoked(super::revocations::from_wire(event)),
        Kind::Project(event) => Event::Project(super::projects::decode(event)?),
        Kind::HistoryCompacted(event) => Event::HistoryCompacted(super::compaction::decode(event)?),
        Kind::Guard(event) => Event::Guard(super::guards::decode(event)?),
        Kind::Delta(_) => return Err(super::DecodeError::WrongFormerVersion),
        Kind::Audited(entry) => Event::Audited(super::audit::from_wire(entry)?),
        Kind::Vault(event) => Event::Vault(super::vault::from_wire(event)?),
        Kind::ApiKey(event) => Event::ApiKey(super::api_keys::decode(event)?),
        Kind::WebhookKeySet(key) => Event::WebhookKeySet(webhook_key(key)),
        Kind::PolicyTestsSet(tests) => {
            Event::PolicyTestsSet(super::policy_tests::from_wire(tests)?)
        }
    })
}

fn country_route(route: wire::CountryRoute) -> Parsed<Arc<CountryRoute>> {
    let policy = match wire::RoutePolicy::try_from(route.policy) {
        Ok(wire::RoutePolicy::FallBack) => RoutePolicy::FallBack,
        Ok(wire::RoutePolicy::NeverLeave) => RoutePolicy::NeverLeave,
        Err(_) => return Err(invalid("route policy")),
    };
    let region = |text: String| Region::try_new(&text).map_err(|_| invalid("region"));
    Ok(Arc::new(CountryRoute {
        destination: destination(&route.destination)?,
        stamps: decode_stamps(required(route.stamps, "stamps")?),
        spec: CountryRouteSpec {
            regions: all(route.regions, region)?,
            policy,
        },
    }))
}

fn webhook(webhook: wire::Webhook) -> Parsed<Arc<Webhook>> {
    let url = WebhookUrl::try_new(&webhook.url).map_err(|_| invalid("webhook.url"))?;
    let event = |name: String| WebhookEvent::try_new(&name).map_err(|_| invalid("webhook.events"));
    Ok(Arc::new(Webhook {
        id: webhook_id(webhook.id)?,
        stamps: decode_stamps(required(webhook.stamps, "stamps")?),
        spec: WebhookSpec {
            url,
            sealed_url: webhook.sealed_url.map(Sealed::new),
            events: all(webhook.events, event)?,
        },
    }))
}

fn webhook_key(key: wire::WebhookKey) -> Arc<WebhookKey> {
    Arc::new(WebhookKey {
        public: key.public_key.into(),
        private: Sealed::new(key.sealed_private_key),
        created_at: timestamp(key.created_at_unix_nanos),
    })
}

pub(super) fn webhook_id(text: String) -> Parsed<WebhookId> {
    WebhookId::try_new(text).map_err(|_| invalid("webhook id"))
}

pub(super) fn destination(text: &str) -> Parsed<Destination> {
    Destination::try_new(text).map_err(|_| invalid("destination"))
}

pub(super) fn all<T, U>(items: Vec<T>, parse: impl FnMut(T) -> Parsed<U>) -> Parsed<Vec<U>> {
    // `collect` would reuse the allocation of the messages, which are up to 30 times larger, for as long as the result lives.
    let mut parsed = Vec::with_capacity(items.len());
    for item in items.into_iter().map(parse) {
        parsed.push(item?);
    }
    Ok(parsed)
}
