//! Tells the events of a call's room from those of a room that it has left.
//!
//! All rooms of a call send to the same mailbox, each from its own thread. So an event of the former room can arrive after
//! those of the next one.

use tandem_rooms::RoomEvent;

/// Counts how often a call has joined or left a room. Each event of a room has the number of the join that it is for.
#[derive(Clone, Copy, PartialEq, Eq, Default, Debug)]
pub struct JoinNumber(u32);

impl JoinNumber {
    #[must_use]
    pub(crate) fn next(self) -> Self {
        Self(self.0.wrapping_add(1))
    }
}

/// A call's last join of a room.
#[derive(Clone, Copy, Default)]
pub(crate) struct RoomJoin {
    number: JoinNumber,
    /// The call has not got [`RoomEvent::Entered`] yet, for this join or for one that it has given up.
    awaits_entry: bool,
}

impl RoomJoin {
    pub(crate) fn number(self) -> JoinNumber {
        self.number
    }

    /// Notes that the call has left its room, or has joined the next one with the next number.
    pub(crate) fn advance(&mut self) {
        self.number = self.number.next();
    }

    /// Notes that the room answers later, because it may be on another node.
    pub(crate) fn await_entry(&mut self) {
        self.awaits_entry = true;
    }

    pub(crate) fn note_entry(&mut self) {
        self.awaits_entry = false;
    }

    /// The first event from a room of this node that the call has moved to. It ends the wait of a caller, or begins it again.
    pub(crate) fn event_after_move(self, heard: bool) -> RoomEvent {
        if self.awaits_entry {
            RoomEvent::Entered { heard }
        } else {
            RoomEvent::of_attendance(heard)
        }
    }

    /// Whether an event is from a room that the call has left, and so means nothing any more.
    pub(crate) fn has_outlived(self, join: JoinNumber, event: RoomEvent) -> bool {
        match event {
            RoomEvent::Heard
            | RoomEvent::Unattended
            | RoomEvent::Abandoned(_)
            | RoomEvent::OtherParty(_)
            | RoomEvent::Recorded
            | RoomEvent::Entered { .. }
            | RoomEvent::NotEntered(_)
            | RoomEvent::Lost => join != self.number,
            // These have happened to the call itself. An API client that has removed it has been told that it ends.
            RoomEvent::Removed(_)
            | RoomEvent::BridgeEnded
            | RoomEvent::OtherPartyCause(_)
            | RoomEvent::Speech(_)
            | RoomEvent::Fault(_) => false,
        }
    }
}

#[cfg(test)]
mod tests {
    use tandem_rooms::RemovalReason;

    use super::*;

    #[test]
    fn former_room_can_only_end_the_call() {
        let mut join = RoomJoin::default();
        let former = join.number();
        join.advance();
        let removed = RoomEvent::Removed(RemovalReason::ParticipantRemoved);
        assert!(!join.has_outlived(former, removed));
        for event in [RoomEvent::Unattended, RoomEvent::Lost] {
            assert!(join.has_outlived(former, event), "{event:?}");
            assert!(!join.has_outlived(join.number(), event), "{event:?}");
        }
    }

    #[test]
    fn move_makes_up_for_a_dropped_entry() {
        let mut join = RoomJoin::default();
        join.await_entry();
        join.advance();
        assert_eq!(
            join.event_after_move(true),
            RoomEvent::Entered { heard: true }
        );
        join.note_entry();
        assert_eq!(join.event_after_move(true), RoomEvent::Heard);
    }
}
