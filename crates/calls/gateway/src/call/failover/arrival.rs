//! The receiving side of a hand-over, in which a running gateway moves one of its calls to this one.
//!
//! This gateway restores the call, sends the peer one re-INVITE, and reports the outcome to the other gateway. That
//! gateway still carries the call, and decides on further attempts. So a call that does not move is given back without
//! a BYE and without a record. If the other gateway fails meanwhile, the hand-over may become a *take-over*, in which
//! this gateway repeats the re-INVITE by itself.

use std::time::{Duration, Instant};

use tandem_call::Input;
use tandem_failover_io::{CallCopies, OfferOutcome};
use tandem_model::{CallId, ReasonCode};
use tandem_sip_proto::{DialogClient, Endpoint, Message};
use tokio::sync::oneshot;

use super::audio::Move;
use super::fence;
use super::resume::{self, TakeOver};
use crate::call::session_timer::SessionRefresh;
use crate::call::{CallContext, LiveCall, SipSession};
use crate::services::Services;

/// How long the peer may take for its first response: four transmissions over UDP.
const RESPONSE_TIMEOUT: Duration = Duration::from_secs(4);
/// How much longer a final response may take after a provisional one. In all, a proxy has timer B (RFC 3261 §17.1.1.2).
const FINAL_RESPONSE_TIMEOUT: Duration = Duration::from_secs(29);
/// How long the former gateway keeps the call's participant in the room, until this one has entered.
const ENTRY_TIMEOUT: Duration = Duration::from_secs(5);
/// A peer that accepts later than this may still get audio from the former gateway, which only pauses for about a second.
const OVERLAP_TIME: Duration = Duration::from_millis(500);

/// A call on its way here from a running gateway.
pub(super) struct Arrival {
    requester: oneshot::Sender<OfferOutcome>,
    stage: Stage,
    started: Instant,
    deadline: Instant,
    /// For an ordinary take-over, in case the other gateway fails meanwhile.
    take_over: Option<Box<TakeOver>>,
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

    pub(super) fn awaits_response(&self) -> bool {
        !matches!(self.stage, Stage::Entering)
    }

    /// Handles the final response to the re-INVITE. A 2xx brings the call's new session timer.
    pub(super) fn handle_response(
        &mut self,
        response: &Message,
        session: &mut SessionRefresh,
        now: Instant,
    ) {
        self.stage = match response.status() {
            200..300 => Stage::Entering,
            // 500: another INVITE is still pending at the peer (RFC 3261 §14.2).
            491 | 500 | 503 => Stage::Failed(OfferOutcome::Busy),
            // A proxy has not reached the peer.
            408 | 480 | 504 => Stage::Failed(OfferOutcome::Unreachable),
            _ => Stage::Failed(OfferOutcome::Refused),
        };
        if matches!(self.stage, Stage::Entering) {
            self.deadline = now + ENTRY_TIMEOUT;
            *session = SessionRefresh::of_answer(response, now);
        }
    }

    /// Reports a call that ends here during its hand-over. Its end is this gateway's to report, so it counts as moved.
    pub(super) fn end(self, call: &CallId, copies: &CallCopies) {
        copies.confirm(call);
        self.report(OfferOutcome::Moved);
    }

    /// The outcome, once it is known that the peer does not move.
    fn poll_failure(
        &mut self,
        requests: &mut DialogClient,
        endpoint: &mut Endpoint,
        now: Instant,
    ) -> Option<OfferOutcome> {
        let is_due = now >= self.deadline;
        match self.stage {
            Stage::Failed(outcome) => Some(outcome),
            Stage::Inviting if is_due => {
                // No retransmission may move the peer after the call was given back.
                if requests.withdraw_invite(endpoint) {
                    return Some(OfferOutcome::Unreachable);
                }
                self.stage = Stage::Proceeding;
                self.deadline = now + FINAL_RESPONSE_TIMEOUT;
                None
            }
            Stage::Proceeding if is_due => Some(OfferOutcome::Unreachable),
            Stage::Inviting | Stage::Proceeding | Stage::Entering => None,
        }
    }

    /// Whether the call must enter its room now. This is true once, after the peer has moved.
    fn poll_entry(&mut self) -> bool {
        matches!(self.stage, Stage::Entering) && self.take_over.take().is_some()
    }

    /// Whether the other gateway may stop. Not earlier: the room must have this gateway's audio first.
    fn is_complete(&self, is_in_room: bool, now: Instant) -> bool {
        matches!(self.stage, Stage::Entering) && (is_in_room || now >= self.deadline)
    }

    /// The take-over that follows a failed hand-over, if the other gateway has failed meanwhile and this node is its
    /// standby.
    fn take_over_from_failed(
        &mut self,
        call: &CallId,
        services: &Services,
    ) -> Option<Box<TakeOver>> {
        if services.replication.is_contested(call) {
            return None;
        }
        let mut take_over = self.take_over.take()?;
        take_over.end_contest();
        Some(take_over)
    }

    fn report(self, outcome: OfferOutcome) {
        // The other gateway may have failed, or its link.
        let _ = self.requester.send(outcome);
    }
}

/// Sends the re-INVITE of a restored call, in place of those of a take-over. [`LiveCall::drive`] must follow.
pub(super) fn begin(
    call: &mut SipSession<'_>,
    requester: oneshot::Sender<OfferOutcome>,
    cx: &mut CallContext<'_>,
) {
    let invite = call
        .failover
        .take_over
        .as_ref()
        .filter(|_| cx.unavailable().is_none())
        .and_then(|take_over| take_over.invite(call.media));
    let is_sent = invite.is_some_and(|invite| call.ask(invite, cx.endpoint, cx.now));
    call.failover.arrival = Some(Box::new(Arrival {
        requester,
        stage: if is_sent {
            Stage::Inviting
        } else {
            Stage::Failed(OfferOutcome::Declined)
        },
        started: cx.now,
        deadline: cx.now + RESPONSE_TIMEOUT,
        take_over: call.failover.take_over.take(),
    }));
}

/// Takes the next step of a hand-over, if the call is in one.
pub(super) fn advance(call: &mut LiveCall, cx: &mut CallContext<'_>) {
    let Some(mut arrival) = call.failover.arrival.take() else {
        return;
    };
    if let Some(outcome) = arrival.poll_failure(&mut call.requests, cx.endpoint, cx.now) {
        tracing::debug!(call = %call.id, ?outcome, "an offered call has not moved");
        call.failover.take_over = arrival.take_over_from_failed(&call.id, cx.services);
        if !call.failover.is_resuming() {
            fence::give_back(call, cx);
            arrival.report(outcome);
        }
        return;
    }
    if arrival.poll_entry() {
        if call.media.stream().is_some() {
            resume::complete_take_over(call, Move::HandOver, cx);
            if cx.now > arrival.started + OVERLAP_TIME {
                call.failover.peer_media.handle_overlap();
            }
        } else {
            // The 2xx has moved the dialog here, although its answer is of no use.
            cx.services.replication.copies().confirm(&call.id);
            call.handle_input(Input::HangupRequested(ReasonCode::BadSdp), cx.now);
        }
    }
    if arrival.is_complete(call.participant.id().is_some(), cx.now) {
        arrival.report(OfferOutcome::Moved);
    } else {
        call.failover.arrival = Some(arrival);
    }
}
