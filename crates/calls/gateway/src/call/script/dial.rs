//! Tells a script what has become of the callee of its `<Dial>`.
//!
//! The *script* runs the TwiML of a call. The caller and the callee of a `<Dial>` are in one *bridge* of their room,
//! which reports when the other party has left.

use std::time::Instant;

use tandem_call::Input;
use tandem_model::{ApplicationStep, CallId, ReasonCode, StepError, StepKind, Timestamp};
use tandem_outbound::{Branch, PlaceError};
use tandem_twiml::{DialAnswer, DialOutcome, SipResponse};

use super::CallScript;
use crate::call::options::CallProfile;
use crate::call::{CallContext, LiveCall};
use crate::services::Services;

/// The final response that has decided a ring; `None` if no callee has got an INVITE.
pub(in crate::call) fn response_of(result: &Result<Branch, PlaceError>) -> Option<SipResponse> {
    match result {
        Ok(branch) => Some(SipResponse {
            sip_call_id: branch.call.sip_call_id.clone(),
            status: Some(200),
            custom_fields: branch.call.custom_fields.clone(),
        }),
        Err(PlaceError::Failed(failed)) => {
            // A cancelled call ends without waiting for its 487, and silence counts as 408 (RFC 3261 §8.1.3.1).
            let implied = [(ReasonCode::NoAnswer, 487), (ReasonCode::TrunkSilent, 408)]
                .into_iter()
                .find_map(|(reason, status)| (reason == failed.reason).then_some(status));
            Some(SipResponse {
                sip_call_id: failed.sip_call_id.clone()?,
                status: failed.sip_status.or(implied),
                custom_fields: failed.custom_fields.clone(),
            })
        }
        Err(PlaceError::Unplaced(_) | PlaceError::Unknown { .. }) => None,
    }
}

/// Precedes the answer or the failure.
pub(in crate::call) fn handle_response(script: &mut CallScript, response: SipResponse) {
    script.running().script.handle_dial_response(response);
}

/// The callee has answered. `at` is by the call's clock.
pub(in crate::call) fn handle_answer(
    script: &mut CallScript,
    callee: CallId,
    at: Timestamp,
    now: Instant,
) {
    let answer = DialAnswer { call: callee, at };
    script.running().script.handle_dial_answer(answer, now);
}

/// The callee has passed its screening. The room tells the callee too, which may have no script.
pub(in crate::call) fn handle_acceptance(script: &mut CallScript, now: Instant) {
    if let Some(running) = &mut script.running {
        running.script.handle_dial_acceptance(now);
    }
}

/// The call has dialled or referred to as many numbers as it may.
pub(in crate::call) fn handle_limit(script: &mut CallScript) {
    script.running().script.handle_dial_limit();
}

/// Adds to the call's record and timeline why the `<Dial>` has caused the notice `reason`.
pub(in crate::call) fn note_mistake(
    script: &CallScript,
    call: CallProfile<'_>,
    reason: ReasonCode,
    detail: &str,
    services: &Services,
) {
    let mut step = ApplicationStep {
        element: "<Dial>".into(),
        reason: Some(reason),
        ..ApplicationStep::new(StepKind::Verb)
    };
    step.fail(StepError::Invalid, detail);
    script.timeline(call, services).add(step);
}

/// The callee cannot be reached.
pub(in crate::call) fn handle_failure(
    script: &mut CallScript,
    call: &CallId,
    reason: ReasonCode,
    now: Instant,
) {
    finish(script, call, outcome_of(reason), now);
}

/// The other party of the call's bridge has left.
pub(in crate::call) fn handle_bridge_end(call: &mut LiveCall, cx: &mut CallContext<'_>) {
    // A callee that has not answered leaves the bridge, too. The outcome of its ring tells why.
    if call.info.bridge.is_none() || cx.ringing.involves(call.slot) {
        return;
    }
    if call.script.running().script.is_dialling() {
        // This outcome is that of a callee that has hung up in its screening.
        finish(&mut call.script, &call.id, DialOutcome::NoAnswer, cx.now);
        call.drive(cx);
    } else {
        // The call has been transferred since its Dial.
        call.feed(Input::HangupRequested(ReasonCode::OtherPartyHangup), cx);
    }
}

fn finish(script: &mut CallScript, call: &CallId, outcome: DialOutcome, now: Instant) {
    tracing::debug!(%call, ?outcome, "a Dial is over");
    script.running().script.handle_dial_end(outcome, now);
}

#[expect(
    clippy::wildcard_enum_match_arm,
    reason = "Twilio has one status for all other reasons"
)]
fn outcome_of(reason: ReasonCode) -> DialOutcome {
    match reason {
        ReasonCode::Busy | ReasonCode::Declined => DialOutcome::Busy,
        ReasonCode::NoAnswer | ReasonCode::NotRegistered => DialOutcome::NoAnswer,
        _ => DialOutcome::Failed,
    }
}
