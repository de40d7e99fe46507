//! Converts entries of the history to messages, without secrets. An *entry* is one revision: its requester, its time
//! and its changes.

use serde_json::Value;
use tandem_api_base::messages::to_wire::timestamp;
use tandem_api_calls::project_change;
use tandem_catalog::{Change, Event, Origin};
use tandem_control_plane::Vault;
use tandem_control_plane::history::Entry;
use tandem_model::{PolicyTest, Revision};
use tandem_wire::admin as wire;

use crate::audit_to_wire::{audit_entry, history_compacted, tokens_revoked};
use crate::join_tokens::to_wire::join_change;
use crate::{keys, objects};

pub(super) fn entry(vault: &Vault, revision: Revision, entry: &Entry) -> wire::HistoryEntry {
    let envelope = &entry.envelope;
    let origin = envelope.actor.origin.as_ref();
    let changes = entry
        .changes
        .iter()
        .map(|other| change(vault, other).unwrap_or_else(|| rewritten(other)));
    let settings = envelope.events.iter().filter_map(setting);
    let audited = envelope.audit_entry().map(audit_entry);
    wire::HistoryEntry {
        revision: revision.0,
        event_id: envelope.event_id.to_string(),
        recorded_at: Some(timestamp(envelope.recorded_at)),
        actor: envelope.actor.key.to_string(),
        project: None,
        identity: origin.map_or("", Origin::identity).to_owned(),
        source: origin.map_or_else(String::new, |origin| origin.address().to_string()),
        user_agent: origin.map_or("", Origin::user_agent).to_owned(),
        comment: envelope.comment.to_string(),
        changes: changes.chain(settings).chain(audited).collect(),
        changes_left_out: u32::try_from(entry.left_out).unwrap_or(u32::MAX),
    }
}

/// `None` if both states have the same settings.
pub(super) fn change(vault: &Vault, change: &Change) -> Option<wire::ObjectChange> {
    objects::change::change(vault, change.before.as_ref(), change.after.as_ref())
}

/// An update without changed fields. Such a write is recorded if it has a password, because encrypting the same
/// password again gives other bytes. In the oldest revision of a compacted history, neither updates nor deletions have fields.
fn rewritten(change: &Change) -> wire::ObjectChange {
    let action = if change.after.is_some() {
        "update"
    } else {
        "delete"
    };
    wire::ObjectChange {
        action: action.to_owned(),
        id: change.id.as_str().to_owned(),
        ..update(change.id.kind())
    }
}

/// A setting of the whole cluster. The key for webhooks is omitted, because no user sets it.
pub(crate) fn setting(event: &Event) -> Option<wire::ObjectChange> {
    match event {
        Event::Joining(event) => Some(join_change(event)),
        Event::Vault(event) => Some(crate::vault::history_change(event)),
        Event::Trust(event) => Some(crate::trust_to_wire::history_entry(event)),
        Event::ApiKey(event) => Some(keys::change::change(event)),
        Event::Project(event) => Some(project_change(event)),
        Event::HistoryCompacted(event) => Some(history_compacted(event.cut)),
        Event::TokensRevoked(event) => Some(tokens_revoked(event)),
        Event::PolicyTestsSet(tests) => Some(required_tests(tests)),
        Event::InboundTrunkCreated(_)
        | Event::InboundTrunkUpdated(_)
        | Event::InboundTrunkDeleted(_)
        | Event::OutboundTrunkCreated(_)
        | Event::OutboundTrunkUpdated(_)
        | Event::OutboundTrunkDeleted(_)
        | Event::RouteSetCreated(_)
        | Event::RouteSetUpdated(_)
        | Event::RouteSetDeleted(_)
        | Event::DispatchRuleCreated(_)
        | Event::DispatchRuleUpdated(_)
        | Event::DispatchRuleDeleted(_)
        | Event::WebhookCreated(_)
        | Event::WebhookUpdated(_)
        | Event::WebhookDeleted(_)
        | Event::AccountCreated(_)
        | Event::AccountUpdated(_)
        | Event::AccountDeleted(_)
        | Event::CountryRouteSet(_)
        | Event::CountryRouteDeleted(_)
        | Event::WebhookKeySet(_)
        | Event::Audited(_) => None,
    }
}

fn required_tests(tests: &[PolicyTest]) -> wire::ObjectChange {
    let names: Vec<&str> = tests.iter().map(|test| &*test.name).collect();
    wire::ObjectChange {
        fields: vec![wire::FieldChange {
            path: "required".to_owned(),
            before: String::new(),
            after: Value::from(names).to_string(),
        }],
        ..update("policy_tests")
    }
}

fn update(kind: &str) -> wire::ObjectChange {
    wire::ObjectChange {
        action: "update".to_owned(),
        kind: kind.to_owned(),
        ..wire::ObjectChange::default()
    }
}
