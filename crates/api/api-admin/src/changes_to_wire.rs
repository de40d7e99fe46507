//! Converts recorded envelopes, each with the events of one revision, to the messages of `Watch`. Secrets are left out,
//! as watchers may store the messages.

use tandem_api_base::messages::to_wire::{ShownSecrets, Writer, timestamp};
use tandem_api_calls::project_change;
use tandem_catalog::{Envelope, Event};
use tandem_control_plane::Vault;
use tandem_model::{PinInput, PolicyTest, Revision, Webhook};
use tandem_wire::admin as wire;
use tandem_wire::admin::change_event::Kind;

use crate::audit_to_wire::{audit_entry, history_compacted, tokens_revoked};
use crate::guards_to_wire::guard_change;
use crate::join_tokens::to_wire::join_change;
use crate::keys;
use crate::regions::country_route;
use crate::route_sets::to_wire::route_set;

pub(crate) fn change(vault: &Vault, revision: Revision, envelope: &Envelope) -> wire::Change {
    let shows = ShownSecrets::Nothing;
    let writer = Writer { vault, shows };
    let events = envelope.events.iter().map(|event| wire::ChangeEvent {
        kind: Some(kind(&writer, event)),
        in_project: Some(event.located(envelope.actor.project).0)
            .filter(|project| *project != envelope.actor.project)
            .map(|project| project.to_string()),
    });
    wire::Change {
        revision: revision.0,
        event_id: envelope.event_id.to_string(),
        actor: envelope.actor.key.to_string(),
        recorded_at: Some(timestamp(envelope.recorded_at)),
        comment: envelope.comment.to_string(),
        expected_revision: envelope.expected_revision.map(|revision| revision.0),
        project: envelope.actor.project.to_string(),
        events: events.collect(),
    }
}

fn kind(writer: &Writer<'_>, event: &Event) -> Kind {
    match event {
        Event::InboundTrunkCreated(trunk) => Kind::InboundTrunkCreated(writer.inbound_trunk(trunk)),
        Event::InboundTrunkUpdated(trunk) => Kind::InboundTrunkUpdated(writer.inbound_trunk(trunk)),
        Event::InboundTrunkDeleted(id) => Kind::InboundTrunkDeleted(id.to_string()),
        Event::OutboundTrunkCreated(trunk) => {
            Kind::OutboundTrunkCreated(writer.outbound_trunk(trunk))
        }
        Event::OutboundTrunkUpdated(trunk) => {
            Kind::OutboundTrunkUpdated(writer.outbound_trunk(trunk))
        }
        Event::OutboundTrunkDeleted(id) => Kind::OutboundTrunkDeleted(id.to_string()),
        Event::RouteSetCreated(set) => Kind::RouteSetCreated(route_set(set)),
        Event::RouteSetUpdated(set) => Kind::RouteSetUpdated(route_set(set)),
        Event::RouteSetDeleted(id) => Kind::RouteSetDeleted(id.to_string()),
        Event::DispatchRuleCreated(rule) => Kind::DispatchRuleCreated(writer.dispatch_rule(rule)),
        Event::DispatchRuleUpdated(rule) => Kind::DispatchRuleUpdated(writer.dispatch_rule(rule)),
        Event::DispatchRuleDeleted(id) => Kind::DispatchRuleDeleted(id.to_string()),
        Event::CountryRouteSet(route) => Kind::CountryRouteSet(country_route(route)),
        Event::CountryRouteDeleted(destination) => {
            Kind::CountryRouteDeleted(destination.to_string())
        }
        Event::Trust(event) => Kind::TrustChanged(crate::trust_to_wire::change(event)),
        Event::WebhookCreated(one) => Kind::WebhookCreated(webhook(one)),
        Event::WebhookUpdated(one) => Kind::WebhookUpdated(webhook(one)),
        Event::WebhookDeleted(id) => Kind::WebhookDeleted(id.to_string()),
        Event::Joining(event) => Kind::Joining(join_change(event)),
        Event::AccountCreated(one) => Kind::AccountCreated(writer.account(one)),
        Event::AccountUpdated(one) => Kind::AccountUpdated(writer.account(one)),
        Event::AccountDeleted(id) => Kind::AccountDeleted(id.to_string()),
        Event::TokensRevoked(event) => Kind::TokensRevoked(tokens_revoked(event)),
        Event::InProject(_, local) => kind(writer, local),
        Event::Project(event) => Kind::Project(project_change(event)),
        Event::HistoryCompacted(event) => Kind::HistoryCompacted(history_compacted(event.cut)),
        Event::Guard(event) => Kind::Guard(guard_change(event)),
        Event::Audited(entry) => Kind::Audited(audit_entry(entry)),
        Event::ApiKey(event) => keys::to_wire::event(event),
        Event::PolicyTestsSet(tests) => Kind::PolicyTestsSet(wire::PolicyTests {
            tests: tests.iter().map(policy_test).collect(),
        }),
        Event::Vault(event) => Kind::Vault(crate::vault::change(event)),
        Event::WebhookKeySet(key) => Kind::WebhookKeySet(wire::WebhookKey {
            public_key: key.public.to_string(),
        }),
    }
}

pub(crate) fn webhook(webhook: &Webhook) -> wire::Webhook {
    let url = webhook.spec.url.without_tokens();
    let events = webhook.spec.events.iter();
    wire::Webhook {
        id: webhook.id.to_string(),
        url: url.as_str().to_owned(),
        events: events.map(|event| event.as_str().to_owned()).collect(),
    }
}

/// A policy test without its PIN.
pub(crate) fn policy_test(test: &PolicyTest) -> wire::PolicyTest {
    wire::PolicyTest {
        name: test.name.to_string(),
        call: Some(wire::PolicyTestCall {
            from: test.from.as_str().to_owned(),
            to: test.to.as_str().to_owned(),
            source: test.source.to_string(),
            pin: match test.pin {
                PinInput::NotAsked => None,
                PinInput::Skipped => Some(String::new()),
                PinInput::Entered(_) => Some("***".to_owned()),
            },
            authenticated: test.is_authenticated,
            private: test.is_private,
            at: test.at.map(timestamp),
            keys: test.keys.to_string(),
            region: test.region.iter().map(ToString::to_string).collect(),
        }),
        expect: Some(wire::PolicyExpectation {
            verdict: test.expect.verdict.to_string(),
            status: test.expect.status.unwrap_or_default().into(),
            trunk: test.expect.trunk.to_string(),
            rule: test.expect.rule.to_string(),
            room: test.expect.room.to_string(),
            target: test.expect.target.to_string(),
        }),
    }
}
