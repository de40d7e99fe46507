//! Passes the place of a call in its room from one gateway to the next, when the call follows its floating address.
//!
//! Both gateways may be running, and neither chooses the moment. So the former primary stays in the room until the new one
//! has *displaced* it by entering with the same identity. If the room moves at the same time, as in an upgrade, the former
//! primary may enter last. The new one then enters again.

use std::time::{Duration, Instant};

use tandem_call::Input;
use tandem_failover_io::Ownership;
use tandem_model::ReasonCode;
use tandem_rooms::ECHO_ROOM;

use super::is_floating;
use crate::call::{CallContext, LiveCall, SipSession};
use crate::saved_call::from_wire;

/// How long the former primary stays in the room, unless the new one displaces it earlier.
const ENTRY_TIMEOUT: Duration = Duration::from_secs(3);
/// For this long after a move, a participant with the call's identity is taken for that of the former primary.
const RIVALRY_TIME: Duration = Duration::from_secs(15);

/// The place of a call in its room.
#[derive(Clone, Copy, Default)]
pub(super) enum Seat {
    #[default]
    Own,
    /// The call has come to this gateway at this instant.
    Inherited(Instant),
    /// Like `Inherited`, but displaced. The call enters again unless it has moved on.
    Disputed(Instant),
    /// The call has moved away, and stays in its room until this instant.
    Kept(Instant),
    /// Displaced for good.
    Lost,
}

/// Suspends a displaced call whose rival may be its own former primary, until the other nodes have been asked. Returns
/// `false` if the call has lost its seat, and must end.
pub(super) fn dispute(call: &mut SipSession<'_>, cx: &mut CallContext<'_>) -> bool {
    // The rival may also be this call at a node that has taken it over, so even its end must wait for the others.
    call.failover
        .suspend(call.id, call.slot, cx.failover, cx.services);
    if let Seat::Inherited(since) = call.failover.seat
        && cx.now < since + RIVALRY_TIME
        && call.failover.is_suspended()
    {
        call.failover.seat = Seat::Disputed(since);
        return true;
    }
    call.failover.seat = Seat::Lost;
    false
}

/// Lets a displaced call enter again, once the other nodes have been asked. [`LiveCall::drive`] must follow.
pub(super) fn settle(call: &mut LiveCall, ownership: Ownership, cx: &mut CallContext<'_>) {
    let Seat::Disputed(since) = call.failover.seat else {
        return;
    };
    let is_primary = ownership == Ownership::Certain || call.failover.end_guard.has_media();
    // The room has forgotten the participant, so only the copy has its attributes and its mute.
    let saved = cx
        .services
        .replication
        .copies()
        .saved(&call.id)
        .and_then(|saved| from_wire::call(&call.id, saved.state, saved.clock))
        .filter(|_| is_primary && call.closing.is_none());
    let Some(saved) = saved else {
        call.failover.seat = Seat::Lost;
        return call.handle_input(
            Input::HangupRequested(ReasonCode::DuplicateIdentity),
            cx.now,
        );
    };
    tracing::debug!(call = %call.id, "a call that its former primary has displaced enters again");
    call.failover.seat = Seat::Inherited(since);
    call.failover.entry = saved.entry.map(Box::new);
    call.failover.room = saved.room;
    call.failover.restrictions = Some(Box::new(saved.restrictions));
    let entered = call.enter(cx);
    call.handle_inputs(entered, cx.now);
}

/// Silences a call that has moved away, but keeps it in its room, which might otherwise close. Returns `false` when the call
/// must be dropped.
pub(super) fn keep(call: &mut SipSession<'_>, cx: &mut CallContext<'_>) -> bool {
    match call.failover.seat {
        Seat::Kept(until) => cx.now < until,
        Seat::Own | Seat::Inherited(_) if is_worth_keeping(call, cx) => {
            call.media.pause_sending(true, cx.services);
            call.failover
                .suspend(call.id, call.slot, cx.failover, cx.services);
            call.failover.seat = Seat::Kept(cx.now + ENTRY_TIMEOUT);
            true
        }
        Seat::Own | Seat::Inherited(_) | Seat::Disputed(_) | Seat::Lost => false,
    }
}

fn is_worth_keeping(call: &SipSession<'_>, cx: &CallContext<'_>) -> bool {
    let room = cx.services.room_of(call.id);
    is_floating(call.media, cx.config) && call.is_answered
        && call.participant.id().is_some()
        // Nobody displaces a participant of the echo room.
        && room.is_some_and(|room| room.as_str() != ECHO_ROOM)
}
