//! Keeps a gateway that was paused or cut off from ending calls that another node has taken over.
//!
//! Such a gateway still has the call, and its BYE would end the call at the new node too. `Ownership` says whether the
//! call can have moved. Unless it is `Certain`, the BYE is held back and the call is *suspended*. With each *lease*,
//! the failover protocol lists the calls that have moved. These are dropped without a BYE, and the suspended calls are
//! examined again.
//!
//! If the other nodes do not answer, the peer decides. Its audio or a request shows that it is still here, and so does
//! its response to a *probe*, an OPTIONS in the dialog, unless that is an error such as 500 for an outdated `CSeq`.

use std::time::{Duration, Instant};

use tandem_call::Output;
use tandem_failover_io::{Ownership, Standing};
use tandem_model::{CallId, ReasonCode};
use tandem_rooms::Checkpoint;
use tandem_sip_proto::Endpoint;
use tandem_telemetry::instruments;

use super::{CallFailover, seat};
use crate::call::media::probe;
use crate::call::room::events;
use crate::call::{CallContext, LiveCall, Side, SipSession};
use crate::command::orders::RoomBridge;
use crate::pending_byes::MAX_SKIPPED_REQUESTS;
use crate::services::Services;

/// How long a node that is no member any more waits for a sign of the peer, before it drops a call without a BYE.
const REMOVED_NODE_TIMEOUT: Duration = Duration::from_secs(3);

/// The next output of a call, unless it is a BYE that must wait. The call is then suspended.
pub(in crate::call) fn next_output(
    call: &mut LiveCall,
    cx: &mut CallContext<'_>,
) -> Option<Output> {
    if let Some(reason) = call.failover.end_guard.take() {
        return Some(Output::Hangup(reason));
    }
    let output = call.state_machine.poll_output()?;
    if let Output::Hangup(reason) = output
        && let ownership = call.failover.ownership(&call.id, cx.services)
        && call.failover.end_guard.hold(reason, ownership, cx.now)
    {
        tracing::debug!(call = %call.id, %reason, ?ownership, "the end of a call waits, because it may have moved");
        hold_end(call, cx);
        return None;
    }
    Some(output)
}

/// Suspends a call whose BYE is held back. Its audio and its script stop now: whether it has moved or ends, it is over
/// at this gateway.
fn hold_end(call: &mut LiveCall, cx: &mut CallContext<'_>) {
    call.failover
        .suspension
        .begin(call.slot, &mut cx.failover.lease);
    call.parts.details.note_end();
    call.media.stop_sending(call.peer.flow(), cx.services);
    call.script.stop();
    if !call.failover.end_guard.has_media() {
        send_probe(&mut call.sip(), cx.endpoint, cx.now);
        // The target of a transfer takes the call's place.
        if !call.referral.is_pending() {
            step_out_of_bridge(&mut call.sip(), cx.services);
        }
    }
}

/// Takes a call whose peer sends no audio out of its room, so that the call that it is bridged with waits no longer for
/// it than for a lost call. The bridge, which makes the two end together, stays: this call may go on at another
/// gateway.
fn step_out_of_bridge(call: &mut SipSession<'_>, services: &Services) {
    let room = services.room_of(call.id);
    let attributes = call.participant.attributes(services);
    if let Some(bridge) = room.and_then(|room| RoomBridge::of(&room, &attributes, call.id)) {
        call.failover.bridge = Some(Box::new(bridge));
        call.participant.step_out(services);
    }
}

/// Notes whether the peer's RTP arrives. If it stops while another node may have taken the call over, the peer gets a
/// probe.
pub(super) fn handle_media(call: &mut SipSession<'_>, is_flowing: bool, cx: &mut CallContext<'_>) {
    call.failover.end_guard.handle_media(is_flowing);
    let may_ask = call.is_answered && !call.failover.is_frozen() && !call.failover.is_resuming();
    if !is_flowing && may_ask && call.failover.ownership(call.id, cx.services) != Ownership::Certain
    {
        send_probe(call, cx.endpoint, cx.now);
    }
}

fn send_probe(call: &mut SipSession<'_>, endpoint: &mut Endpoint, now: Instant) {
    tracing::debug!(call = %call.id, "a peer is asked whether it has moved");
    // If too many requests are pending, the peer answers none anyway.
    let _ = call.ask(probe(), endpoint, now);
}

/// Handles the final response to an OPTIONS. Returns whether it shows that the call has moved; the call is then gone.
pub(super) fn handle_probe(call: &mut LiveCall, status: u16, cx: &mut CallContext<'_>) -> bool {
    let ownership = call.failover.ownership(&call.id, cx.services);
    let has_moved = call.failover.end_guard.handle_probe(status, ownership);
    // On hold, a peer also stops its audio without having moved.
    let is_two_way = call.media.is_two_way();
    if !has_moved || !is_two_way || call.failover.is_frozen() || call.closing.is_some() {
        return false;
    }
    tracing::debug!(call = %call.id, "the peer of a call has followed another gateway");
    drop_fenced(call, cx);
    true
}

fn drop_fenced(call: &mut LiveCall, cx: &mut CallContext<'_>) {
    instruments::failover_call("fenced");
    drop_call(call, ReasonCode::TakenOver, cx);
}

/// Drops a caller whose call was not established. If another node could only end it, its callees, its agents and its bots must
/// not wait for its return.
fn drop_unanswered(call: &mut LiveCall, cx: &mut CallContext<'_>) {
    tracing::debug!(call = %call.id, "another node has a call that was not established");
    instruments::failover_call("fenced");
    // A retransmission of the 200 could still reach the caller, who has another call by now.
    if let Some(invite) = call.side.received_invite().filter(|_| call.is_answered()) {
        cx.endpoint.abandon(invite);
    }
    let reason = if call.failover.copy.shows_unconfirmed_call() {
        ReasonCode::TakenOver
    } else {
        ReasonCode::NodeLost
    };
    drop_call(call, reason, cx);
}

/// Follows a room to its new node, but only after the other nodes have said that they have not taken the call over.
/// Otherwise this call would displace its successor, which may be in the room already.
pub(in crate::call) fn room_moved(
    call: &mut SipSession<'_>,
    checkpoint: Box<Checkpoint>,
    cx: &mut CallContext<'_>,
) {
    call.failover
        .suspend(call.id, call.slot, cx.failover, cx.services);
    if call.failover.is_suspended() {
        call.failover
            .suspension
            .hold_room_move(call.join.number(), checkpoint);
    } else {
        events::follow_room(call, *checkpoint, cx.node());
    }
}

/// Drops the calls that other nodes have taken over, and lets the others go on until `lease`.
pub(super) fn fence(superseded: &[CallId], lease: Instant, cx: &mut CallContext<'_>) {
    for id in superseded {
        // The call may have come back while this list was on its way.
        if cx.services.replication.copies().ownership(id) != Ownership::Moved {
            continue;
        }
        cx.with_call_by_id(id, |call, cx| {
            // A hand-over drops its call itself, but only when the other gateway is in the room.
            if call.failover.is_frozen() {
                return;
            }
            if call.failover.is_saved_as_ringing() && matches!(call.side, Side::Inbound(_)) {
                drop_unanswered(call, cx);
            } else if !seat::keep(&mut call.sip(), cx) {
                drop_fenced(call, cx);
            }
        });
    }
    for slot in cx.failover.lease.renew(lease, cx.now) {
        cx.with_call(slot, continue_suspended);
    }
}

/// Lets a call that has waited for the lease go on, if its ownership allows that.
fn continue_suspended(call: &mut LiveCall, cx: &mut CallContext<'_>) {
    let ownership = call.failover.ownership(&call.id, cx.services);
    let CallFailover {
        suspension,
        end_guard,
        ..
    } = &mut call.failover;
    let held_in_doubt = end_guard
        .held_for(cx.now)
        .filter(|_| ownership == Ownership::InDoubt);
    if held_in_doubt > Some(REMOVED_NODE_TIMEOUT) {
        match cx.services.replication.copies().standing() {
            Standing::Member => {}
            // The cluster continues the calls of a removed node or reports their ends, and never tells that node.
            Standing::Removed => {
                tracing::debug!(call = %call.id, "a removed node leaves a call to its cluster");
                return drop_fenced(call, cx);
            }
            // No other node will write the record. A BYE could still end the call at a survivor that is out of reach.
            Standing::ClusterReplaced => {
                let reason = end_guard.take().unwrap_or(ReasonCode::NodeLost);
                return drop_call(call, reason, cx);
            }
        }
    }
    if !suspension.try_end(
        ownership,
        end_guard,
        call.slot,
        &mut cx.failover.lease,
        cx.now,
    ) {
        return;
    }
    // The peer may have refused the re-INVITEs of standbys, and would then take the BYE for out of order (RFC 3261 §12.2.2).
    if held_in_doubt.is_some()
        && let Some(dialog) = call.side.dialog()
    {
        dialog.skip(MAX_SKIPPED_REQUESTS);
    }
    if let Some(checkpoint) = suspension.take_room_move(call.join.number()) {
        events::follow_room(&mut call.sip(), *checkpoint, cx.node());
    }
    seat::settle(call, ownership, cx);
    call.drive(cx);
}

/// Leaves a call to its former primary, which may still carry it.
pub(super) fn give_back(call: &mut LiveCall, cx: &mut CallContext<'_>) {
    // No retransmission may move the peer afterwards.
    call.requests.withdraw_invite(cx.endpoint);
    cx.services.replication.copies().give_back(&call.id);
    drop_call(call, ReasonCode::TakenOver, cx);
}

/// Removes a call without a BYE. At once, so that no late event reaches its state machine.
pub(in crate::call) fn drop_call(
    call: &mut LiveCall,
    reason: ReasonCode,
    cx: &mut CallContext<'_>,
) {
    call.failover.take_over = None;
    // A closing leg sends an RTCP BYE, onto which a peer that has just moved could latch.
    call.media.pause_sending(true, cx.services);
    call.release(reason, cx);
    call.finish(None, cx);
}
