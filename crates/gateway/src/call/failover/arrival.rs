//! The side of a hand-over that takes a call: it sends one re-INVITE, and tells the call's gateway the outcome.
//!
//! That gateway still carries the call, and decides on further attempts. So a call that does not move is given back
//! without a BYE and without a record.

use std::time::{Duration, Instant};

use tandem_call::Input;
use tandem_coordination::failover::OfferOutcome;
use tandem_model::ReasonCode;
use tandem_sip_proto::Message;
use tandem_telemetry::instruments;
use tokio::sync::oneshot;

use super::fence;
use super::resume::{self, Reinvite};
use crate::call::session_timer::SessionRefresh;
use crate::call::{CallContext, LiveCall};
use crate::services::Services;

/// How long the peer may take for its first response: four transmissions over UDP.
const RESPONSE_TIMEOUT: Duration = Duration::from_secs(4);
/// How much longer a final response may take after a provisional one. In all, a proxy has timer B (RFC 3261 §17.1.1.2).
const FINAL_RESPONSE_TIMEOUT: Duration = Duration::from_secs(29);
/// How long the former gateway keeps the call's participant in the room, until this one has entered.
const ENTRY_TIMEOUT: Duration = Duration::from_secs(5);

/// A call on its way here from a running gateway.
pub(super) struct Arrival {
    requester: oneshot::Sender<OfferOutcome>,
    stage: Stage,
    deadline: Instant,
    /// For an ordinary take-over, in case the other gateway fails meanwhile.
    take_over: Option<Box<Reinvite>>,
}

#[derive(Clone, Copy)]
enum Stage {
    /// The re-INVITE is sent.
    Inviting,
    /// The peer has responded, but not finally.
    Proceeding,
    /// The peer has moved, and the call enters its room.
    Entering,
    /// The peer stays where it is.
    Failed(OfferOutcome),
}

impl Arrival {
    pub(super) fn poll_timeout(&self) -> Instant {
        self.deadline
    }

    /// The re-INVITE could not be sent.
    pub(super) fn reinvite_failed(&mut self) {
        if matches!(self.stage, Stage::Inviting | Stage::Proceeding) {
            self.stage = Stage::Failed(OfferOutcome::Unreachable);
        }
    }

    fn report(self, outcome: OfferOutcome) {
        // The other gateway may have failed, or its link.
        let _ = self.requester.send(outcome);
    }
}

/// Sends the re-INVITE of a restored call, in place of those of a take-over. [`LiveCall::drive`] must follow.
pub(super) fn begin(
    call: &mut LiveCall,
    requester: oneshot::Sender<OfferOutcome>,
    cx: &mut CallContext<'_>,
) {
    let is_sent = cx.unavailable().is_none()
        && resume::moving_invite(call).is_some_and(|invite| call.ask(invite, cx.endpoint, cx.now));
    call.failover.arrival = Some(Box::new(Arrival {
        requester,
        stage: if is_sent {
            Stage::Inviting
        } else {
            Stage::Failed(OfferOutcome::Declined)
        },
        deadline: cx.now + RESPONSE_TIMEOUT,
        take_over: call.failover.reinvite.take(),
    }));
}

/// Handles the final response to a re-INVITE, after its SDP was applied. Returns whether it was that of a hand-over.
pub(crate) fn handle_response(call: &mut LiveCall, response: &Message, now: Instant) -> bool {
    let arrival = call.failover.arrival.as_mut();
    let Some(arrival) = arrival.filter(|arrival| !matches!(arrival.stage, Stage::Entering)) else {
        return false;
    };
    arrival.stage = match response.status() {
        200..300 => Stage::Entering,
        // 500: another INVITE is still pending at the peer (RFC 3261 §14.2).
        491 | 500 | 503 => Stage::Failed(OfferOutcome::Busy),
        // A proxy has not reached the peer.
        408 | 480 | 504 => Stage::Failed(OfferOutcome::Unreachable),
        _ => Stage::Failed(OfferOutcome::Refused),
    };
    if matches!(arrival.stage, Stage::Entering) {
        arrival.deadline = now + ENTRY_TIMEOUT;
        call.session = SessionRefresh::of_answer(response, now);
    }
    true
}

/// Takes the next step of a hand-over, if the call is in one.
pub(crate) fn advance(call: &mut LiveCall, cx: &mut CallContext<'_>) {
    let Some(mut arrival) = call.failover.arrival.take() else {
        return;
    };
    let is_due = cx.now >= arrival.deadline;
    match arrival.stage {
        Stage::Failed(outcome) => return give_back(call, *arrival, outcome, cx),
        Stage::Inviting if is_due => {
            // No retransmission may move the peer after the call was given back.
            if call.requests.withdraw_invite(cx.endpoint) {
                return give_back(call, *arrival, OfferOutcome::Unreachable, cx);
            }
            arrival.stage = Stage::Proceeding;
            arrival.deadline = cx.now + FINAL_RESPONSE_TIMEOUT;
        }
        Stage::Proceeding if is_due => {
            return give_back(call, *arrival, OfferOutcome::Unreachable, cx);
        }
        Stage::Inviting | Stage::Proceeding => {}
        Stage::Entering => {
            if arrival.take_over.take().is_some() {
                enter(call, cx);
            }
            // Not earlier: the room must have this gateway's audio before the other one stops.
            if is_due || call.participant.id().is_some() {
                return arrival.report(OfferOutcome::Moved);
            }
        }
    }
    call.failover.arrival = Some(arrival);
}

fn enter(call: &mut LiveCall, cx: &mut CallContext<'_>) {
    instruments::failover_call("received");
    if call.media.stream().is_some() {
        return resume::complete_take_over(call, cx);
    }
    // The 2xx has moved the dialog here, although its answer is of no use.
    cx.services.coordination.copies().confirm(&call.id);
    call.handle_input(Input::HangupRequested(ReasonCode::BadSdp), cx.now);
}

fn give_back(
    call: &mut LiveCall,
    mut arrival: Arrival,
    outcome: OfferOutcome,
    cx: &mut CallContext<'_>,
) {
    tracing::debug!(call = %call.id, ?outcome, "an offered call has not moved");
    let coordination = &cx.services.coordination;
    // The other gateway has failed meanwhile, and this node is its standby.
    if !coordination.replication().is_contested(&call.id)
        && let Some(mut take_over) = arrival.take_over.take()
    {
        take_over.attempts.end_contest();
        call.failover.reinvite = Some(take_over);
        return;
    }
    coordination.copies().give_back(&call.id);
    fence::drop_call(call, ReasonCode::TakenOver, cx);
    arrival.report(outcome);
}

/// Reports a call that ends here during its hand-over. Its end is this gateway's to report, so it counts as moved.
pub(crate) fn end(call: &mut LiveCall, services: &Services) {
    if let Some(arrival) = call.failover.arrival.take() {
        services.coordination.copies().confirm(&call.id);
        arrival.report(OfferOutcome::Moved);
    }
}
