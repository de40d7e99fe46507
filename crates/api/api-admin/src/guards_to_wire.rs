//! Converts guards to messages.

use tandem_api_base::messages::to_wire::timestamp;
use tandem_catalog::{Guard, GuardEvent, GuardVerdict};
use tandem_model::{Revision, Timestamp};
use tandem_wire::admin as wire;

use crate::audit_to_wire::{change, field};

pub(crate) fn guard(guard: &Guard, now: Timestamp) -> wire::Guard {
    let seconds = |count: u64| u32::try_from(count).unwrap_or(u32::MAX);
    let started = wire::Guard {
        revision: guard.revision.0,
        project: guard.project.to_string(),
        author: guard.author.to_string(),
        started_at: Some(timestamp(guard.started_at)),
        duration_seconds: seconds(guard.terms.duration.as_secs()),
        ..wire::Guard::default()
    };
    let Some(end) = &guard.conclusion else {
        return wire::Guard {
            state: "running".to_owned(),
            seconds_left: seconds(guard.deadline().max(now).abs_diff(now).as_secs()),
            ..started
        };
    };
    wire::Guard {
        state: end.verdict.outcome.name().to_owned(),
        explanation: end.verdict.explanation.to_string(),
        end_revision: end.revision.0,
        ended_at: Some(timestamp(end.at)),
        calls: end.verdict.after.total,
        failed_calls: end.verdict.after.failed,
        calls_before: end.verdict.before.total,
        failed_calls_before: end.verdict.before.failed,
        ..started
    }
}

/// An event in the form of a change, so that every reader of the history shows it. The hashes of exported histories cover this
/// form, so it must not change.
pub(crate) fn guard_change(event: &GuardEvent) -> wire::ObjectChange {
    match event {
        GuardEvent::Started(terms) => wire::ObjectChange {
            fields: vec![field("duration_seconds", terms.duration.as_secs())],
            ..change("start", "guard")
        },
        GuardEvent::Ended(revision, verdict) => ended(*revision, verdict),
        // Only snapshots have this event.
        GuardEvent::Restored(_) => change("start", "guard"),
    }
}

fn ended(revision: Revision, verdict: &GuardVerdict) -> wire::ObjectChange {
    wire::ObjectChange {
        id: revision.to_string(),
        fields: vec![
            field("outcome", verdict.outcome.name()),
            field("calls", verdict.after.total),
            field("failed_calls", verdict.after.failed),
            field("calls_before", verdict.before.total),
            field("failed_calls_before", verdict.before.failed),
        ],
        ..change("end", "guard")
    }
}
