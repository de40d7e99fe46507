//! Encodes and decodes the events of guards.

use std::sync::Arc;
use std::time::Duration;

use tandem_catalog::{
    Guard, GuardCalls, GuardConclusion, GuardEvent, GuardOutcome, GuardTerms, GuardVerdict,
};
use tandem_model::{ProjectId, Revision};

use super::fields::{Parsed, invalid, required, timestamp};
use crate::generated::events as wire;
use crate::generated::events::guard_event::Kind;

pub(super) fn encode(event: &GuardEvent) -> wire::GuardEvent {
    let kind = match event {
        GuardEvent::Started(terms) => Kind::Started(encode_terms(*terms)),
        GuardEvent::Ended(revision, verdict) => Kind::Ended(wire::GuardEnd {
            revision: revision.0,
            verdict: Some(encode_verdict(verdict)),
        }),
        GuardEvent::Restored(guard) => Kind::Restored(wire::Guard {
            revision: guard.revision.0,
            project: guard.project.to_field(),
            author: guard.author.to_string(),
            started_at_unix_nanos: guard.started_at.unix_nanos,
            terms: Some(encode_terms(guard.terms)),
            conclusion: guard.conclusion.as_ref().map(encode_conclusion),
        }),
    };
    wire::GuardEvent { kind: Some(kind) }
}

pub(super) fn decode(event: wire::GuardEvent) -> Parsed<Box<GuardEvent>> {
    Ok(Box::new(match required(event.kind, "guard.kind")? {
        Kind::Started(terms) => GuardEvent::Started(decode_terms(&terms)?),
        Kind::Ended(end) => GuardEvent::Ended(Revision(end.revision), decode_verdict(end.verdict)?),
        Kind::Restored(guard) => GuardEvent::Restored(Arc::new(Guard {
            revision: Revision(guard.revision),
            project: required(ProjectId::from_field(&guard.project), "guard.project")?,
            author: guard.author.into(),
            started_at: timestamp(guard.started_at_unix_nanos),
            terms: decode_terms(&required(guard.terms, "guard.terms")?)?,
            conclusion: guard.conclusion.map(decode_conclusion).transpose()?,
        })),
    }))
}

fn encode_terms(terms: GuardTerms) -> wire::GuardTerms {
    wire::GuardTerms {
        duration_millis: terms.duration.as_millis().try_into().unwrap_or(u64::MAX),
        role: terms.role.to_string(),
    }
}

fn decode_terms(terms: &wire::GuardTerms) -> Parsed<GuardTerms> {
    Ok(GuardTerms {
        duration: Duration::from_millis(terms.duration_millis),
        role: terms.role.parse().map_err(|_| invalid("guard.role"))?,
    })
}

fn encode_conclusion(conclusion: &GuardConclusion) -> wire::GuardConclusion {
    wire::GuardConclusion {
        revision: conclusion.revision.0,
        at_unix_nanos: conclusion.at.unix_nanos,
        verdict: Some(encode_verdict(&conclusion.verdict)),
    }
}

fn decode_conclusion(conclusion: wire::GuardConclusion) -> Parsed<GuardConclusion> {
    Ok(GuardConclusion {
        revision: Revision(conclusion.revision),
        at: timestamp(conclusion.at_unix_nanos),
        verdict: decode_verdict(conclusion.verdict)?,
    })
}

fn encode_verdict(verdict: &GuardVerdict) -> wire::GuardVerdict {
    let outcome = match verdict.outcome {
        GuardOutcome::Passed => wire::GuardOutcome::Passed,
        GuardOutcome::Undone => wire::GuardOutcome::Undone,
        GuardOutcome::Inconclusive => wire::GuardOutcome::Inconclusive,
        GuardOutcome::Superseded => wire::GuardOutcome::Superseded,
        GuardOutcome::Blocked => wire::GuardOutcome::Blocked,
    };
    wire::GuardVerdict {
        outcome: outcome.into(),
        calls: verdict.after.total,
        failed_calls: verdict.after.failed,
        calls_before: verdict.before.total,
        failed_calls_before: verdict.before.failed,
        explanation: verdict.explanation.to_string(),
    }
}

fn decode_verdict(verdict: Option<wire::GuardVerdict>) -> Parsed<GuardVerdict> {
    let verdict = required(verdict, "guard.verdict")?;
    let outcome = match wire::GuardOutcome::try_from(verdict.outcome) {
        Ok(wire::GuardOutcome::Passed) => GuardOutcome::Passed,
        Ok(wire::GuardOutcome::Undone) => GuardOutcome::Undone,
        Ok(wire::GuardOutcome::Inconclusive) => GuardOutcome::Inconclusive,
        Ok(wire::GuardOutcome::Superseded) => GuardOutcome::Superseded,
        Ok(wire::GuardOutcome::Blocked) => GuardOutcome::Blocked,
        Ok(wire::GuardOutcome::Unspecified) | Err(_) => return Err(invalid("guard.outcome")),
    };
    Ok(GuardVerdict {
        outcome,
        after: GuardCalls {
            total: verdict.calls,
            failed: verdict.failed_calls,
        },
        before: GuardCalls {
            total: verdict.calls_before,
            failed: verdict.failed_calls_before,
        },
        explanation: verdict.explanation.into(),
    })
}
