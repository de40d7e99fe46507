//! Keeps a gateway that was paused or cut off from ending calls that another node has taken over.

use std::time::Instant;

use tandem_model::{CallId, ReasonCode};
use tandem_rooms::Checkpoint;
use tandem_sip_proto::Endpoint;
use tandem_telemetry::instruments;

use crate::gateway::Gateway;
use crate::live::Slot;

impl Gateway {
    /// Whether the outputs of a call must wait for the next lease. Its audio goes on meanwhile.
    pub(crate) fn awaits_lease(&mut self, slot: Slot, now: Instant) -> bool {
        let Some(lease) = self.failover.lease else {
            return false;
        };
        if now > lease {
            self.suspend(slot);
        }
        self.calls
            .get(slot)
            .is_some_and(|call| call.failover.is_suspended)
    }

    /// Holds back the outputs of a call until the other nodes have said whether they have taken it over.
    pub(crate) fn suspend(&mut self, slot: Slot) {
        if let Some(call) = self.calls.get_mut(slot)
            && call.failover.has_copy
            && self.failover.lease.is_some()
            && !std::mem::replace(&mut call.failover.is_suspended, true)
        {
            self.failover.suspended.push(slot);
            self.services.coordination.copies().request_survey();
        }
    }

    /// Follows a room only after a survey: this call must not displace its successor, which may be there already.
    pub(crate) fn room_moved(&mut self, slot: Slot, checkpoint: Box<Checkpoint>) {
        self.suspend(slot);
        match self.calls.get_mut(slot) {
            Some(call) if call.failover.is_suspended => call.failover.room_move = Some(checkpoint),
            Some(_) | None => self.follow_room(slot, *checkpoint),
        }
    }

    pub(super) fn fence(
        &mut self,
        superseded: &[CallId],
        lease: Instant,
        endpoint: &mut Endpoint,
        now: Instant,
    ) {
        for id in superseded {
            if let Some(&slot) = self.slot_by_id.get(id) {
                instruments::failover_call("fenced");
                self.drop_call(slot, ReasonCode::TakenOver, endpoint, now);
            }
        }
        self.failover.lease = Some(lease);
        if now > lease {
            return;
        }
        for slot in std::mem::take(&mut self.failover.suspended) {
            if let Some(call) = self.calls.get_mut(slot) {
                call.failover.is_suspended = false;
                if let Some(checkpoint) = call.failover.room_move.take() {
                    self.follow_room(slot, *checkpoint);
                }
                self.drive(slot, endpoint, now);
            }
        }
    }

    /// Removes a call without a BYE. At once, so that no late event reaches its state machine.
    pub(super) fn drop_call(
        &mut self,
        slot: Slot,
        reason: ReasonCode,
        endpoint: &mut Endpoint,
        now: Instant,
    ) {
        self.calls[slot].failover.reinvite = None;
        self.release(slot, reason, endpoint, now);
        self.finish(slot, None);
    }
}
