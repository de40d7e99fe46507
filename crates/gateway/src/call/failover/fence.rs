//! Keeps a gateway that was paused or cut off from ending calls that another node has taken over.

use std::time::Instant;

use tandem_call::Output;
use tandem_coordination::failover::{Advice, Standing};
use tandem_model::{CallId, ReasonCode};
use tandem_rooms::Checkpoint;
use tandem_telemetry::instruments;

use super::Failover;
use crate::call::room::events;
use crate::call::{CallContext, LiveCall};
use crate::saved_call::SKIPPED_REQUESTS;
use crate::services::Services;

impl Failover {
    /// Whether the outputs of a call must wait for the next lease. Its audio goes on meanwhile.
    pub(crate) fn awaits_lease(
        &mut self,
        call: &mut LiveCall,
        services: &Services,
        now: Instant,
    ) -> bool {
        let Some(lease) = self.lease else {
            return false;
        };
        if now > lease {
            self.suspend(call, services);
        }
        call.failover.is_suspended
    }

    /// Holds back the outputs of a call until the other nodes have said whether they have taken it over.
    pub(crate) fn suspend(&mut self, call: &mut LiveCall, services: &Services) {
        if call.failover.has_copy && self.lease.is_some() && !call.failover.is_suspended {
            tracing::debug!(call = %call.id, "a call waits for the next lease");
            call.failover.is_suspended = true;
            self.suspended.push(call.slot);
            services.coordination.copies().question(&call.id);
        }
    }

    /// The next output of a call, unless it is a BYE that must wait. The call is then suspended.
    ///
    /// A call whose peer has followed another node looks here like one whose peer has vanished. Its BYE would end the
    /// call at that node too, and its end would be reported twice.
    pub(crate) fn next_output(
        &mut self,
        call: &mut LiveCall,
        services: &Services,
    ) -> Option<Output> {
        let held = call.failover.held_hangup.take().map(Output::Hangup);
        let output = held.or_else(|| call.state_machine.poll_output())?;
        if let Output::Hangup(reason) = output
            && may_follow_take_over(reason)
            && call.failover.has_copy
            && services.coordination.copies().standing(&call.id) != Standing::Certain
        {
            tracing::debug!(call = %call.id, %reason, "the end of a call waits for its standby");
            call.failover.held_hangup = Some(reason);
            call.failover.is_suspended = true;
            self.suspended.push(call.slot);
            return None;
        }
        Some(output)
    }
}

/// Whether a take-over by another node can cause this end here.
fn may_follow_take_over(reason: ReasonCode) -> bool {
    matches!(
        reason,
        ReasonCode::MediaTimeout
            | ReasonCode::SessionExpired
            | ReasonCode::RoomLost
            | ReasonCode::DuplicateIdentity
    )
}

/// Whether a suspended call must wait for a further lease.
fn must_wait(call: &LiveCall, services: &Services) -> bool {
    match services.coordination.copies().standing(&call.id) {
        Standing::Certain => false,
        Standing::InDoubt => call.failover.held_hangup.is_some(),
        Standing::Asking | Standing::Moved => true,
    }
}

/// Follows a room to its new node, but only after the other nodes have said that they have not taken the call over.
/// Otherwise this call would displace its successor, which may be in the room already.
pub(crate) fn room_moved(
    call: &mut LiveCall,
    checkpoint: Box<Checkpoint>,
    cx: &mut CallContext<'_>,
) {
    cx.failover.suspend(call, cx.services);
    if call.failover.is_suspended {
        call.failover.room_move = Some(checkpoint);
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
    cx.failover.lease = Some(lease);
    // This lease has expired on its way here, so the calls keep waiting for the next one.
    if cx.now > lease {
        return;
    }
    for slot in std::mem::take(&mut cx.failover.suspended) {
        cx.with_call(slot, |call, cx| {
            if must_wait(call, cx.services) {
                return cx.failover.suspended.push(slot);
            }
            call.failover.is_suspended = false;
            if let Some(checkpoint) = call.failover.room_move.take() {
                events::follow_room(call, *checkpoint, cx);
            }
            call.drive(cx);
        });
    }
}

/// Passes news of a take-over to a call.
pub(super) fn advise(call: &mut LiveCall, advice: Advice, cx: &mut CallContext<'_>) {
    let attempts = call
        .failover
        .reinvite
        .as_mut()
        .map(|reinvite| &mut reinvite.attempts);
    match (advice, attempts) {
        (Advice::Withdraw, Some(attempts)) => attempts.withdraw(cx.now),
        (Advice::Uncontested, Some(attempts)) => attempts.end_contest(),
        (Advice::Withdraw | Advice::Uncontested, None) => {}
        (Advice::Skip(epochs), _) => {
            if let Some(dialog) = call.dialog() {
                dialog.skip(SKIPPED_REQUESTS.saturating_mul(epochs));
            }
        }
    }
    call.drive(cx);
}

/// Removes a call without a BYE. At once, so that no late event reaches its state machine.
pub(super) fn drop_call(call: &mut LiveCall, reason: ReasonCode, cx: &mut CallContext<'_>) {
    call.failover.reinvite = None;
    call.release(reason, cx);
    call.finish(None, cx);
}
