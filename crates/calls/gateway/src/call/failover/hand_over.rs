//! The side of a hand-over that gives a call away: to another gateway, or to whichever process finds its copy.
//!
//! The signalling of such a call stops, because two processes must not act in one dialog. While it is offered, it also
//! sends no audio, because the peer could latch onto that after the other gateway's re-INVITE. The peer is heard here to
//! the last moment.
//!
//! A call's *copy* is its saved state, from which another process can continue it. A move to another gateway takes
//! these orders: `List` describes the calls, `Freeze` saves one and stops its signalling, and then `LetGo` drops it if
//! it has moved, or `Keep` continues it here.

use tandem_call::Output;
use tandem_failover_io::{LocalCall, Mobility};
use tandem_model::{CallId, ReasonCode};
use tandem_telemetry::instruments;

use super::dialog_owner::DialogOwner;
use super::{fence, is_established, is_floating, path, save};
use crate::call::room::RoomParticipant;
use crate::call::{CallContext, LiveCall};
use crate::command::HandOverOrder;

/// Carries out one step of a hand-over. A failed `send` only means that the hand-over was interrupted.
pub(super) fn handle_order(order: HandOverOrder, cx: &mut CallContext<'_>) {
    match order {
        HandOverOrder::List(requester) => {
            let live = cx.calls.iter().filter(|call| call.closing.is_none());
            let described = live.map(|call| LocalCall {
                id: call.id.clone(),
                residency: call.info.residency.clone(),
                peer: call.peer.flow().peer.ip().to_canonical(),
                reception: path::reception(&call.id, &call.failover, &call.media, cx.services),
                mobility: mobility(call, cx),
                may_reconnect: call.peer.flow().transport.is_reliable() && call.side.is_direct(),
                is_floating: is_floating(&call.media, cx.config),
            });
            let _ = requester.send(described.collect());
        }
        HandOverOrder::Freeze(id, requester) => cx.with_call_by_id(&id, |call, cx| {
            let _ = requester.send(freeze(call, cx));
        }),
        HandOverOrder::ResumeAudio(id) => cx.with_call_by_id(&id, |call, cx| {
            call.media.pause_sending(false, cx.services);
        }),
        HandOverOrder::Keep(id) => cx.with_call_by_id(&id, |call, cx| {
            call.media.pause_sending(false, cx.services);
            call.failover.dialog_owner.reclaim(call.side.dialog());
            call.drive(cx);
        }),
        HandOverOrder::LetGo(id, requester) => cx.with_call_by_id(&id, |call, cx| {
            let _ = requester.send(let_go(call, cx));
        }),
        HandOverOrder::CheckAudio(id, requester) => cx.with_call_by_id(&id, |call, _| {
            let _ = requester.send(call.failover.moved_audio());
        }),
    }
}

fn mobility(call: &LiveCall, cx: &CallContext<'_>) -> Mobility {
    if !is_established(&call.state_machine, &call.media) {
        return Mobility::Unanswered;
    }
    // A drain and an operator may both want to move the call. One that has panicked is about to end.
    if call.failover.is_frozen() || call.has_panicked {
        return Mobility::Busy;
    }
    // Its requester waits at this process, and the peer may be sending the outcome here.
    let is_transferring = call.parts.transfer.is_active();
    // A copy does not contain these pending operations, nor the digits of a PIN, which are dialled before the call has
    // a room. Each is over in seconds.
    let is_busy = call.participant.id().is_none()
        || call.requests.is_inviting()
        || call.media.session().is_offering()
        || is_transferring
        || call.script.is_parsing()
        || call.referral.is_pending()
        || cx.ringing.involves(call.slot)
        || cx.fallback_calls.is_dialling(call.slot, cx.calls);
    if is_busy {
        Mobility::Busy
    } else if call.peer.flow().transport.is_websocket() {
        // Only the client can open a WebSocket (RFC 7118 §5).
        Mobility::Bound
    } else {
        Mobility::Movable
    }
}

/// Saves a call, and holds its outputs back while another gateway sends its re-INVITE. Returns whether it can move.
fn freeze(call: &mut LiveCall, cx: &CallContext<'_>) -> bool {
    if mobility(call, cx) != Mobility::Movable {
        return false;
    }
    if !save::save_now(call, cx) {
        return false;
    }
    call.failover.dialog_owner = DialogOwner::Offered;
    call.media.pause_sending(true, cx.services);
    true
}

/// Drops a call that has moved. Returns the reason if it has ended here meanwhile, so that it must end there, too.
fn let_go(call: &mut LiveCall, cx: &mut CallContext<'_>) -> Option<ReasonCode> {
    instruments::failover_call("handed-over");
    let mut ended = None;
    while let Some(output) = call.state_machine.poll_output() {
        if let Output::Release(reason) = output {
            ended = Some(reason);
        }
    }
    fence::drop_call(call, ReasonCode::TakenOver, cx);
    // These two reasons do not end the call: they only show that the other gateway's participant has replaced ours.
    ended.filter(|reason| !matches!(reason, ReasonCode::DuplicateIdentity | ReasonCode::RoomLost))
}

/// Ends all calls, for a node that stops at once.
pub(crate) fn hang_up_all(cx: &mut CallContext<'_>) {
    for slot in cx.calls.slots() {
        cx.with_call(slot, |call, cx| {
            call.failover.dialog_owner.reclaim(call.side.dialog());
            end(call, ReasonCode::Draining, cx);
        });
    }
}

/// Leaves the established calls to the standby or to the next process, as a crash does. Ends the others, and those in
/// `ending`. Returns the number of calls that are left.
pub(crate) fn leave_all(ending: &[CallId], cx: &mut CallContext<'_>) -> usize {
    let mut left = 0;
    for slot in cx.calls.slots() {
        cx.with_call(slot, |call, cx| {
            if !ending.contains(&call.id) && leave(call, cx) {
                left += 1;
            } else {
                end(call, ReasonCode::Draining, cx);
            }
        });
    }
    left
}

/// Ends a call, unless it is still on its way here: another process carries that one, and a BYE would end it there.
pub(in crate::call) fn end(call: &mut LiveCall, reason: ReasonCode, cx: &mut CallContext<'_>) {
    let is_arriving = call.failover.arrival.is_some() || call.failover.is_resuming();
    if is_arriving && cx.services.replication.is_contested(&call.id) {
        call.failover.arrival = None;
        return fence::give_back(call, cx);
    }
    call.end(reason, cx);
}

/// Saves an established call, and leaves it to another process. Returns `false` if the call is not established, or has
/// no copy from which it can be continued.
fn leave(call: &mut LiveCall, cx: &CallContext<'_>) -> bool {
    if call.closing.is_some()
        || call.has_panicked
        || !is_established(&call.state_machine, &call.media)
    {
        return false;
    }
    // A call in the middle of a take-over cannot be saved, but still has the copy that it came with.
    save::save_now(call, cx);
    if !cx.services.replication.copies().is_copied(&call.id) || call.failover.is_saved_as_ringing()
    {
        return false;
    }
    tracing::debug!(call = %call.id, "a call is left to another process");
    call.failover.dialog_owner = DialogOwner::Left;
    if let RoomParticipant::Remote(participant) = std::mem::take(&mut call.participant) {
        participant.abandon();
    }
    true
}
