//! Keeps a gateway that was paused or cut off from ending calls that another node has taken over.

use std::time::Instant;

use tandem_coordination::failover::Standing;
use tandem_model::{CallId, ReasonCode};
use tandem_rooms::Checkpoint;
use tandem_telemetry::instruments;

use crate::call::room::events;
use crate::call::{CallContext, LiveCall};

/// Follows a room to its new node, but only after the other nodes have said that they have not taken the call over.
/// Otherwise this call would displace its successor, which may be in the room already.
pub(crate) fn room_moved(
    call: &mut LiveCall,
    checkpoint: Box<Checkpoint>,
    cx: &mut CallContext<'_>,
) {
    call.failover
        .suspend(&call.id, call.slot, cx.failover, cx.services);
    if call.failover.is_suspended() {
        call.failover.suspension.hold_room_move(checkpoint);
    } else {
        events::follow_room(call, *checkpoint, cx);
    }
}

/// Drops the calls that other nodes have taken over, and lets the others go on until `lease`.
pub(super) fn fence(superseded: &[CallId], lease: Instant, cx: &mut CallContext<'_>) {
    for id in superseded {
        // The call may have come back while this list was on its way.
        if cx.services.coordination.copies().standing(id) != Standing::Moved {
            continue;
        }
        cx.with_call_by_id(id, |call, cx| {
            // A hand-over drops its call itself, but only when the other gateway is in the room.
            if !call.failover.is_frozen() {
                instruments::failover_call("fenced");
                drop_call(call, ReasonCode::TakenOver, cx);
            }
        });
    }
    for slot in cx.failover.lease.renew(lease, cx.now) {
        cx.with_call(slot, continue_suspended);
    }
}

/// Lets a call that has waited for the lease go on, if its standing allows that.
fn continue_suspended(call: &mut LiveCall, cx: &mut CallContext<'_>) {
    let copies = cx.services.coordination.copies();
    let standing = copies.standing(&call.id);
    let suspension = &mut call.failover.suspension;
    // The cluster continues the calls of a removed node or reports their ends, and never tells that node.
    if standing == Standing::InDoubt && suspension.holds_hangup() && copies.is_node_removed() {
        tracing::debug!(call = %call.id, "a removed node leaves a call to its cluster");
        instruments::failover_call("fenced");
        return drop_call(call, ReasonCode::TakenOver, cx);
    }
    if !suspension.try_end(standing, call.slot, &mut cx.failover.lease) {
        return;
    }
    if let Some(checkpoint) = suspension.take_room_move() {
        events::follow_room(call, *checkpoint, cx);
    }
    call.drive(cx);
}

/// Leaves a call to its former owner, which may still carry it.
pub(super) fn give_back(call: &mut LiveCall, cx: &mut CallContext<'_>) {
    cx.services.coordination.copies().give_back(&call.id);
    drop_call(call, ReasonCode::TakenOver, cx);
}

/// Removes a call without a BYE. At once, so that no late event reaches its state machine.
pub(super) fn drop_call(call: &mut LiveCall, reason: ReasonCode, cx: &mut CallContext<'_>) {
    call.failover.take_over = None;
    call.release(reason, cx);
    call.finish(None, cx);
}
