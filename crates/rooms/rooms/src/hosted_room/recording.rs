//! Passes the pauses and stops of recordings to the state of the room, which outlives this node.
//! Also tells which band the recordings need.

use std::time::Instant;

use tandem_model::ReasonCode;
use tandem_room::Room;

use super::HostedRoom;
use crate::recorders::Recorders;
use crate::{ChangedCalls, RecorderChange, RoomEvent};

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

    /// Changes the recorder with this identity. Returns the calls whose failover copies must get that.
    pub(crate) fn change_recorder(
        &mut self,
        identity: &str,
        change: RecorderChange,
    ) -> ChangedCalls {
        let Some(recorder) = self.state.participant(identity) else {
            return ChangedCalls::default();
        };
        self.update(|room| change.apply(&recorder.sid, room));
        self.calls(None)
    }

    /// Called after a DTMF key, which may have paused or resumed all recordings.
    pub(crate) fn follow_pauses(&mut self) {
        let changes = self.recorders.as_ref().map(Recorders::take_changes);
        let changes = changes.unwrap_or_default();
        // If the same keys pause and resume, recorders in different states disagree.
        if changes.iter().any(|(_, one)| *one == RecorderChange::Pause) {
            self.update(Room::pause_by_keys);
        } else if !changes.is_empty() {
            // In one update, so that no recorder is paused again in between.
            self.update(|room| {
                for (recorder, _) in changes {
                    room.resume_recording(&recorder);
                }
            });
        }
    }

    /// Has waiting requests tried again, and tells the calls whose recordings are given up.
    pub(super) fn retry_requests(&mut self, now: Instant) {
        for call in self.update(|room| room.give_up_requests(now)) {
            if let Some(sink) = self.sink_by_participant.get(&call) {
                sink.room_event(RoomEvent::Fault(ReasonCode::RecordingInterrupted));
            }
        }
    }
}
