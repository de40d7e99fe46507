//! Recorders, and the requests of rooms for them.
//!
//! A *recorder* is a hidden participant that receives the room's audio. Its *subject* is the part of the room that it
//! records: the whole room, a participant, a track or a call. The recording service waits on `Rooms::with_subjects`,
//! fetches the new subjects of each room, and adds recorders for them.

use std::sync::Arc;

use tandem_model::{RoomName, Sealed, Timestamp};
use tandem_room::{Halt, RoomSnapshot, Subject};

use super::{NoSuchRoom, Rooms};
use crate::join::ParticipantHandle;
use crate::{ChangedCalls, ChangedRooms, RecorderSink, RecordingRequest};

/// The parts of a room that may need a recording now.
pub struct NewSubjects {
    pub subjects: Vec<Subject>,
    /// The part of `subjects` whose recordings must begin paused.
    pub paused: Vec<Subject>,
    pub room: RoomSnapshot,
    /// LiveKit's `RoomEgress` of the room.
    pub egress: Option<Sealed>,
    /// The recordings that API clients have started on the room's former node. Each is repeated here until
    /// [`Rooms::keep_recording`] names it, or all participants have arrived.
    pub inherited: Vec<RecordingRequest>,
    /// Whether a recording was paused on the former node of a planned move, so that all new ones must begin paused.
    pub is_paused: bool,
    /// Whether the room has just moved or failed over, so that its former node may have files of these subjects.
    pub is_continuation: bool,
}

impl Rooms {
    /// Adds a hidden participant that receives all audio until `subject` is gone. It must leave after that.
    ///
    /// # Errors
    /// [`NoSuchRoom`].
    pub fn add_recorder(
        &self,
        name: &RoomName,
        identity: &str,
        subject: Subject,
        sink: Arc<dyn RecorderSink>,
        at: Timestamp,
    ) -> Result<ParticipantHandle, NoSuchRoom> {
        let participant = self.change(name, |room| room.add_recorder(identity, subject, sink, at));
        Ok(ParticipantHandle::new(
            name.clone(),
            participant.ok_or(NoSuchRoom)?,
        ))
    }

    /// Stores the request behind the recorder with this identity, so that the room's next node can repeat it.
    pub fn keep_recording(&self, name: &RoomName, recorder: &str, request: RecordingRequest) {
        self.change(name, |room| room.keep_recording(recorder, request));
    }

    /// Notes that the recorder with this identity is paused or stopped, or runs again, so that a recording which takes its
    /// place after a failure begins in the same state.
    pub fn set_halt(&self, name: &RoomName, recorder: &str, halt: Option<Halt>) -> ChangedCalls {
        let calls = self.change(name, |room| {
            room.set_halt(recorder, halt).then(|| room.calls(None))
        });
        calls.flatten().unwrap_or_default()
    }

    /// The rooms that may have new subjects for recordings.
    #[must_use]
    pub fn with_subjects(&self) -> &ChangedRooms {
        &self.shared.with_subjects
    }

    /// Returns each subject of a room once; `None` if there is no new one.
    #[must_use]
    pub fn take_new_subjects(&self, name: &RoomName) -> Option<NewSubjects> {
        self.change(name, |room| {
            let subjects = room.take_new_subjects();
            let inherited = room.poll_inherited_recordings();
            let has_news = !subjects.is_empty() || !inherited.requests.is_empty();
            let is_paused = |one: &&Subject| room.state().halt_of(one) == Some(Halt::Paused);
            has_news.then(|| NewSubjects {
                paused: subjects.iter().filter(is_paused).cloned().collect(),
                subjects,
                inherited: inherited.requests,
                is_paused: inherited.is_paused,
                is_continuation: room.continues_recordings(),
                room: room.state().snapshot(),
                egress: room.state().egress().cloned(),
            })
        })?
    }
}
