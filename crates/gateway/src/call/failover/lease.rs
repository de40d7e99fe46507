//! Holds back the outputs of calls that another node may have taken over.

use std::time::Instant;

use tandem_coordination::failover::Standing;
use tandem_model::{CallId, ReasonCode};
use tandem_rooms::Checkpoint;

use crate::services::Services;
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
    /// The reason of a BYE that waits for the answer of a standby.
    hangup: Option<ReasonCode>,
    room_move: Option<Box<Checkpoint>>,
}

impl Suspension {
    pub(super) fn is_active(&self) -> bool {
        self.is_active
    }

    pub(super) fn begin(&mut self, slot: Slot, lease: &mut Lease) {
        self.is_active = true;
        lease.waiting.push(slot);
    }

    /// Begins with a BYE, which waits until the call is certain to be this node's.
    pub(super) fn hold_hangup(&mut self, reason: ReasonCode, slot: Slot, lease: &mut Lease) {
        self.hangup = Some(reason);
        self.begin(slot, lease);
    }

    pub(super) fn holds_hangup(&self) -> bool {
        self.hangup.is_some()
    }

    pub(super) fn take_hangup(&mut self) -> Option<ReasonCode> {
        self.hangup.take()
    }

    pub(super) fn hold_room_move(&mut self, checkpoint: Box<Checkpoint>) {
        self.room_move = Some(checkpoint);
    }

    pub(super) fn take_room_move(&mut self) -> Option<Box<Checkpoint>> {
        self.room_move.take()
    }

    /// Returns whether a call of this standing may go on. Otherwise it waits for a further lease.
    pub(super) fn try_end(&mut self, standing: Standing, slot: Slot, lease: &mut Lease) -> bool {
        let must_wait = match standing {
            Standing::Certain => false,
            Standing::InDoubt => self.hangup.is_some(),
            Standing::Asking | Standing::Moved => true,
        };
        if must_wait {
            lease.waiting.push(slot);
        } else {
            self.is_active = false;
        }
        !must_wait
    }
}

/// Whether a take-over by another node may have caused this end of a call.
///
/// A call whose peer has followed another node looks here like one whose peer has vanished. Its BYE would end the call at
/// that node too, and its end would be reported twice.
pub(super) fn may_follow_take_over(call: &CallId, reason: ReasonCode, services: &Services) -> bool {
    let is_symptom = matches!(
        reason,
        ReasonCode::MediaTimeout
            | ReasonCode::SessionExpired
            | ReasonCode::RoomLost
            | ReasonCode::DuplicateIdentity
    );
    is_symptom && services.coordination.copies().standing(call) != Standing::Certain
}

#[cfg(test)]
mod tests {
    use std::time::Duration;

    use super::*;

    #[test]
    fn only_a_bye_waits_out_a_doubt() {
        let now = Instant::now();
        let slot = Slot::default();
        let mut lease = Lease::default();
        let mut call = Suspension::default();
        call.begin(slot, &mut lease);
        assert_eq!(lease.renew(now, now), [slot]);
        assert!(call.try_end(Standing::InDoubt, slot, &mut lease));

        call.hold_hangup(ReasonCode::MediaTimeout, slot, &mut lease);
        assert_eq!(lease.renew(now, now), [slot]);
        assert!(!call.try_end(Standing::InDoubt, slot, &mut lease));
        assert!(lease.renew(now, now + Duration::from_secs(1)).is_empty());
        assert_eq!(lease.renew(now, now), [slot]);
        assert!(call.try_end(Standing::Certain, slot, &mut lease));
        assert_eq!(call.take_hangup(), Some(ReasonCode::MediaTimeout));
    }
}
