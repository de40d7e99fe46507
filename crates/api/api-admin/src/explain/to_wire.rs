//! Encodes explanations and routings.

use tandem_dispatch::explain::{Candidate, Explanation, FailedPredicate};
use tandem_dispatch::{CallPath, Routed};
use tandem_model::{Blame, ReasonCode};
use tandem_wire::admin as wire;

use crate::call_paths_to_wire::{destination, planned_hops};

pub(super) fn explanation(routed: &Routed, explanation: Explanation) -> wire::ExplainResponse {
    let wire::CallRouting {
        trunk_id,
        rule_id,
        path,
        ..
    } = routing(routed);
    // The record of a live call without a valid room name has the matcher's verdict too.
    let verdict = if routed.reason() == Some(ReasonCode::BadRoomName) {
        routed.decision.verdict.code()
    } else {
        routed.outcome()
    };
    wire::ExplainResponse {
        verdict: verdict.to_owned(),
        status: routed.status().into(),
        reason: routed.reason().map_or("", ReasonCode::code).to_owned(),
        blame: routed
            .reason()
            .map_or("", |reason| reason.blame().name())
            .to_owned(),
        failure: routed
            .reason()
            .filter(|reason| reason.blame() != Blame::Nobody)
            .map_or("", ReasonCode::code)
            .to_owned(),
        cause: explanation.cause,
        remedy: explanation.remedy,
        trunk_id,
        rule_id,
        path,
        considered: explanation.candidates.into_iter().map(candidate).collect(),
        candidates_left_out: count(explanation.left_out),
        revision: routed.decision.revision.0,
        ..wire::ExplainResponse::default()
    }
}

pub(super) fn routing(routed: &Routed) -> wire::CallRouting {
    let trunk = routed
        .trunk()
        .map(|trunk| (trunk.id.to_string(), trunk.spec.name.to_string()));
    let rule = routed
        .rule()
        .map(|rule| (rule.id.to_string(), rule.spec.name.to_string()));
    let (trunk_id, trunk_name) = trunk.unwrap_or_default();
    let (rule_id, rule_name) = rule.unwrap_or_default();
    wire::CallRouting {
        verdict: routed.outcome().to_owned(),
        trunk_id,
        trunk_name,
        rule_id,
        rule_name,
        room_name: routed.room.clone().unwrap_or_default(),
        path: planned_hops(routed),
        destination: routed
            .path()
            .and_then(CallPath::destination)
            .map(|reached| destination(&reached, routed.last_rule())),
    }
}

pub(super) fn count(count: usize) -> u32 {
    u32::try_from(count).unwrap_or(u32::MAX)
}

fn candidate(candidate: Candidate) -> wire::Candidate {
    wire::Candidate {
        kind: candidate.kind.to_owned(),
        id: candidate.id,
        name: candidate.name,
        outcome: candidate.outcome.to_owned(),
        failed: candidate.failed.into_iter().map(predicate).collect(),
        detail: candidate.detail,
    }
}

fn predicate(failed: FailedPredicate) -> wire::FailedPredicate {
    wire::FailedPredicate {
        code: failed.code.to_owned(),
        field: failed.field.to_owned(),
        expected: failed.expected,
        actual: failed.actual,
        text: failed.text,
        remedy: failed.remedy,
    }
}
