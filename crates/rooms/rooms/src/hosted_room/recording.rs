//! Keeps the pauses and stops of automatic recordings in the state of the room, which outlives this node.

use tandem_room::Halt;

use super::HostedRoom;
use crate::recorders::Recorders;

impl HostedRoom {
    /// Notes that the recorder with this identity is paused or stopped, or runs again. Returns whether the copies
    /// of calls need that.
    pub(crate) fn set_halt(&mut self, recorder: &str, halt: Option<Halt>) -> bool {
        // Only a planned move repeats the request of an API client, and takes its state from the recorder.
        if self.recordings.is_requested(recorder) {
            return false;
        }
        let sid = self
            .state
            .participant(recorder)
            .map(|recorder| recorder.sid);
        let subject = sid.and_then(|sid| self.recorders.as_ref()?.subject_of(&sid));
        let Some(subject) = subject else {
            return false;
        };
        self.update(|room| room.set_halt(&subject, halt));
        true
    }

    /// Follows a key of a participant, which may have paused or resumed all recordings.
    pub(crate) fn follow_pauses(&mut self) {
        let pauses = self.recorders.as_ref().map(Recorders::pauses);
        for (sid, is_paused) in pauses.unwrap_or_default() {
            if let Some(recorder) = self.state.identity(&sid).map(str::to_owned) {
                self.set_halt(&recorder, is_paused.then_some(Halt::Paused));
            }
        }
    }
}
