//! Holds back the outputs of calls that another node may have taken over.
//!
//! A *lease* is the time until which no other node takes this node's calls over. The failover protocol renews it
//! regularly, but it runs out if the process is paused. A call that may have been taken over is then *suspended*: the
//! outputs of its state machine wait, until a new lease shows whether it is still this node's.

use std::time::Instant;

use tandem_failover_io::{EndGuard, Ownership};
use tandem_rooms::Checkpoint;

use crate::room_join::JoinNumber;
use crate::slot::Slot;

/// The time for which a SIP thread knows that its calls are still its own.
#[derive(Default)]
pub(super) struct Lease {
    /// After this instant, another node may have taken over calls. `None` without a cluster.
    until: Option<Instant>,
    /// Calls that wait for the next lease, each at most once.
    waiting: Vec<Slot>,
}

impl Lease {
    /// Whether there are other nodes that could take calls over.
    pub(super) fn is_required(&self) -> bool {
        self.until.is_some()
    }

    pub(super) fn has_expired(&self, now: Instant) -> bool {
        self.until.is_some_and(|until| now > until)
    }

    /// Takes a new lease, and returns the calls that have waited for it. [`Suspension::try_end`] must follow for each.
    pub(super) fn renew(&mut self, until: Instant, now: Instant) -> Vec<Slot> {
        self.until = Some(until);
        // This lease has expired on its way here, so the calls keep waiting for the next one.
        if self.has_expired(now) {
            return Vec::new();
        }
        std::mem::take(&mut self.waiting)
    }
}

/// Whether one call waits for the next lease, and the work that waits with it.
#[derive(Default)]
pub(super) struct Suspension {
    is_active: bool,
    room_move: Option<(JoinNumber, Box<Checkpoint>)>,
}

impl Suspension {
    pub(super) fn is_active(&self) -> bool {
        self.is_active
    }

    pub(super) fn begin(&mut self, slot: Slot, lease: &mut Lease) {
        self.is_active = true;
        lease.waiting.push(slot);
    }

    pub(super) fn hold_room_move(&mut self, join: JoinNumber, checkpoint: Box<Checkpoint>) {
        self.room_move = Some((join, checkpoint));
    }

    /// `None` if the call has left that room since.
    pub(super) fn take_room_move(&mut self, join: JoinNumber) -> Option<Box<Checkpoint>> {
        let (moved, checkpoint) = self.room_move.take()?;
        (moved == join).then_some(checkpoint)
    }

    /// Returns whether a call of this ownership may go on. Otherwise it waits for a further lease.
    pub(super) fn try_end(
        &mut self,
        ownership: Ownership,
        end_guard: &mut EndGuard,
        slot: Slot,
        lease: &mut Lease,
        now: Instant,
    ) -> bool {
        let must_wait = if end_guard.held_for(now).is_some() {
            !end_guard.may_end(ownership, now)
        } else {
            matches!(ownership, Ownership::Asking | Ownership::Moved)
        };
        if must_wait {
            lease.waiting.push(slot);
        } else {
            self.is_active = false;
        }
        !must_wait
    }
}

#[cfg(test)]
mod tests {
    use std::time::Duration;

    use tandem_model::ReasonCode;

    use super::*;

    #[test]
    fn only_a_bye_waits_out_a_doubt() {
        let now = Instant::now();
        let slot = Slot::default();
        let mut lease = Lease::default();
        let mut call = Suspension::default();
        let mut guard = EndGuard::default();
        call.begin(slot, &mut lease);
        assert_eq!(lease.renew(now, now), [slot]);
        assert!(call.try_end(Ownership::InDoubt, &mut guard, slot, &mut lease, now));

        assert!(guard.hold(ReasonCode::MediaTimeout, Ownership::InDoubt, now));
        call.begin(slot, &mut lease);
        assert_eq!(lease.renew(now, now), [slot]);
        assert!(!call.try_end(Ownership::InDoubt, &mut guard, slot, &mut lease, now));
        assert!(lease.renew(now, now + Duration::from_secs(1)).is_empty());
        assert_eq!(lease.renew(now, now), [slot]);
        assert!(call.try_end(Ownership::Certain, &mut guard, slot, &mut lease, now));
        assert_eq!(guard.take(), Some(ReasonCode::MediaTimeout));
    }
}
