//! Calls the second party of a `<Dial>`. It rings like the callee of a rule, in a bridge that its caller outlasts.

use tandem_call::Input;
use tandem_coordination::outbound::{Branch, PlaceError};
use tandem_model::{OUTLASTS_BRIDGE_ATTRIBUTE, ReasonCode};
use tandem_twiml::{Dial, DialOutcome};

use crate::call::ringing::{self, bridge};
use crate::call::{CallContext, LiveCall};

/// Lets the callee ring. [`handle_outcome`] follows.
pub(super) fn begin(call: &mut LiveCall, dial: &Dial, cx: &mut CallContext<'_>) -> Option<Input> {
    // Each callee has a bridge of its own, so that the late end of a former one does not concern this one.
    let id = format!("{}_{:08x}", call.id, rand::random::<u32>());
    call.participant
        .set_attributes(&[(OUTLASTS_BRIDGE_ATTRIBUTE, "true")], cx.services);
    bridge::join(&id, &mut call.participant, &mut call.facts, cx.services);
    let owner = call.script.owner(call.profile());
    if ringing::ring_dialled(call, dial, owner, cx) {
        return Some(Input::Dialling(true));
    }
    tracing::debug!(call = %call.id, "a Dial has no such account, or no trunk that it may use");
    Some(finish(call, DialOutcome::Failed, cx))
}

/// The callee has answered, or cannot be reached.
pub(in crate::call) fn handle_outcome(
    call: &mut LiveCall,
    result: Result<Branch, PlaceError>,
    cx: &mut CallContext<'_>,
) {
    let input = match result {
        Ok(_) => {
            call.script.running().script.handle_dial_answer(cx.now);
            Input::Dialling(false)
        }
        Err(error) => finish(call, outcome_of(error.reason()), cx),
    };
    call.feed(input, cx);
}

/// The other party of the call's bridge has left. Returns the resulting input.
pub(in crate::call) fn handle_bridge_end(
    call: &mut LiveCall,
    cx: &mut CallContext<'_>,
) -> Option<Input> {
    // A callee that has not answered leaves the bridge, too. The outcome of its ring tells why.
    if call.facts.bridge.is_none() || cx.ringing.involves(call.slot) {
        return None;
    }
    if call.script.running().script.is_dialling() {
        return Some(finish(call, DialOutcome::Completed, cx));
    }
    // The call has been taken over or transferred since its Dial.
    Some(Input::HangupRequested(ReasonCode::OtherPartyHangup))
}

/// Ends the callee's call: the ring if it is pending, and else through the room.
pub(super) fn leave(call: &mut LiveCall, cx: &mut CallContext<'_>) -> Input {
    cx.ringing.stop_dial(call.slot);
    bridge::leave(&mut call.participant, &mut call.facts, false, cx.services);
    call.participant
        .set_attributes(&[(OUTLASTS_BRIDGE_ATTRIBUTE, "")], cx.services);
    Input::Dialling(false)
}

fn finish(call: &mut LiveCall, outcome: DialOutcome, cx: &mut CallContext<'_>) -> Input {
    tracing::debug!(call = %call.id, ?outcome, "a Dial is over");
    call.script
        .running()
        .script
        .handle_dial_end(outcome, cx.now);
    leave(call, cx)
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
