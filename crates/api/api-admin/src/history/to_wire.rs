//! Converts entries of the history to messages, without secrets. An *entry* is one revision: its requester, its time
//! and its changes.

use std::collections::HashMap;

use serde_json::Value;
use tandem_api_base::messages::to_wire::timestamp;
use tandem_api_calls::project_change;
use tandem_catalog::{Change, Event, Origin, ProjectEvent};
use tandem_control_plane::Vault;
use tandem_control_plane::history::Entry;
use tandem_model::{PolicyTest, Revision};
use tandem_wire::admin as wire;

use crate::audit_to_wire::{audit_entry, history_compacted, tokens_revoked};
use crate::changes_to_wire::policy_test;
use crate::guards_to_wire::guard_change;
use crate::join_tokens::to_wire::join_change;
use crate::{keys, objects};

/// How an entry shows the changes of projects and of policy tests.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum SettingsForm {
    /// All settings after the change. The hashes of an exported history cover this form, so it must not change.
    Recorded,
    /// The fields that differ, with their former values.
    Compared,
}

pub(super) fn entry(
    vault: &Vault,
    revision: Revision,
    entry: &Entry,
    form: SettingsForm,
) -> wire::HistoryEntry {
    let envelope = &entry.envelope;
    let origin = envelope.actor.origin.as_ref();
    let shown = |other| change(vault, other).unwrap_or_else(|| rewritten(other));
    let changes = entry.changes.iter().map(shown);
    let other_changes = entry
        .other_changes
        .iter()
        .map(|(project, other)| wire::ObjectChange {
            in_project: Some(project.to_string()),
            ..shown(other)
        });
    let former: HashMap<_, _> = entry
        .former_settings
        .iter()
        .map(|event| (event.project().map(|project| project.id), event))
        .collect();
    let settings = envelope.events.iter().filter_map(|event| match form {
        SettingsForm::Recorded => setting(event),
        SettingsForm::Compared => {
            let former = former.get(&event.project().map(|project| project.id));
            compared_setting(former.copied(), event)
        }
    });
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
        changes: changes
            .chain(settings)
            .chain(other_changes)
            .chain(audited)
            .collect(),
        other_projects: u32::try_from(entry.other_projects.len())
            .ok()
            .filter(|count| *count > 0),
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

/// As [`setting`], with the values of `former`: the event that had last set the same project, or the policy tests.
pub(super) fn compared_setting(
    former: Option<&Event>,
    event: &Event,
) -> Option<wire::ObjectChange> {
    match (former, event) {
        (
            Some(Event::Project(ProjectEvent::Set(before))),
            Event::Project(ProjectEvent::Set(after)),
        ) => objects::change::project_change(Some(before), Some(after)),
        (Some(Event::PolicyTestsSet(before)), Event::PolicyTestsSet(after)) => {
            Some(compared_tests(before, after))
        }
        (_, Event::Project(ProjectEvent::ReservationsRequired(is_required))) => {
            let mut change = setting(event)?;
            // The event is recorded only if the value changes.
            change.fields.first_mut()?.before = (!is_required).to_string();
            Some(change)
        }
        _ => setting(event),
    }
}

/// The names of the tests if they differ, and each test that has changed under its name.
pub(crate) fn compared_tests(before: &[PolicyTest], after: &[PolicyTest]) -> wire::ObjectChange {
    let mut change = required_tests(after);
    if !before.is_empty() {
        for field in &mut change.fields {
            field.before = test_names(before);
        }
    }
    let json = |test| serde_json::to_string(&policy_test(test)).unwrap_or_default();
    let former: HashMap<_, _> = before.iter().map(|test| (&test.name, test)).collect();
    change.fields.extend(after.iter().filter_map(|test| {
        Some(wire::FieldChange {
            path: format!("tests.{}", test.name),
            before: json(*former.get(&test.name)?),
            after: json(test),
        })
    }));
    change.fields.retain(|field| field.before != field.after);
    change
}

/// A setting of the whole cluster. The key for webhooks is omitted, because no user sets it.
fn setting(event: &Event) -> Option<wire::ObjectChange> {
    match event {
        Event::Joining(event) => Some(join_change(event)),
        Event::Vault(event) => Some(crate::vault::history_change(event)),
        Event::Trust(event) => Some(crate::trust_to_wire::history_entry(event)),
        Event::ApiKey(event) => Some(keys::change::change(event)),
        Event::Project(event) => Some(project_change(event)),
        Event::HistoryCompacted(event) => Some(history_compacted(event.cut)),
        Event::Guard(event) => Some(guard_change(event)),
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
        | Event::InProject(..)
        | Event::Audited(_) => None,
    }
}

fn required_tests(tests: &[PolicyTest]) -> wire::ObjectChange {
    wire::ObjectChange {
        fields: vec![wire::FieldChange {
            path: "required".to_owned(),
            before: String::new(),
            after: test_names(tests),
        }],
        ..update("policy_tests")
    }
}

fn test_names(tests: &[PolicyTest]) -> String {
    Value::from_iter(tests.iter().map(|test| &*test.name)).to_string()
}

fn update(kind: &str) -> wire::ObjectChange {
    wire::ObjectChange {
        action: "update".to_owned(),
        kind: kind.to_owned(),
        ..wire::ObjectChange::default()
    }
}
