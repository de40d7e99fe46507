//! Keeps the pauses and stops of automatic recordings in the state of the room, which outlives this node.
//! Also tells which band the recordings need.

use tandem_room::Halt;

use super::HostedRoom;
use crate::recorders::Recorders;

/// The least sample rate in Hz at which an agent speaks into a recording of its room.
const EGRESS_RATE: u32 = 16_000;

impl HostedRoom {
    /// The sample rate that recordings of the room, its participants or its tracks need, in Hz. `None` if at most its calls
    /// are recorded.
    pub(crate) fn egress_rate(&self) -> Option<u32> {
        let has_egress = self.state.egress().is_some()
            || self.recorders.as_ref().is_some_and(Recorders::has_egress);
        has_egress.then_some(EGRESS_RATE)
    }

    /// Notes that the recorder with this identity is paused or stopped, or runs again. `None` means that it runs.
    /// Returns whether the recording is an automatic one, whose state must reach the failover copies of the room's
    /// calls.
    pub(crate) fn set_halt(&mut self, recorder: &str, halt: Option<Halt>) -> bool {
        // A recording that an API client has requested continues only after a planned move, and such a move asks the
        // recorder itself whether it is paused.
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

    /// Saves which recorders are paused. Called after a DTMF key, which may have paused or resumed all recordings.
    pub(crate) fn follow_pauses(&mut self) {
        let pauses = self.recorders.as_ref().map(Recorders::pauses);
        for (sid, is_paused) in pauses.unwrap_or_default() {
            if let Some(recorder) = self.state.identity(&sid).map(str::to_owned) {
                self.set_halt(&recorder, is_paused.then_some(Halt::Paused));
            }
        }
    }
}
