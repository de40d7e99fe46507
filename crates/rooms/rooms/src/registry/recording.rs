//! Recorders, and the requests of rooms for them.
//!
//! A *recorder* is a hidden participant that receives the room's audio. Its *subject* is the part of the room that it
//! records: the whole room, a participant, a track or a call. The recording service waits on `Rooms::with_subjects`,
//! fetches the new subjects of each room, and adds recorders for them.

use std::sync::Arc;

use tandem_model::{RoomName, Sealed, Timestamp};
use tandem_room::{RoomSnapshot, Subject};

use super::{NoSuchRoom, Rooms};
use crate::join::ParticipantHandle;
use crate::{
    ChangedCalls, ChangedRooms, ECHO_ROOM, RecorderChange, RecorderSink, RecordingRequest,
    VoiceOwner,
};

/// The parts of a room that may need a recording now.
pub struct NewSubjects {
    pub subjects: Vec<Subject>,
    pub room: RoomSnapshot,
    /// LiveKit's `RoomEgress` of the room.
    pub egress: Option<Sealed>,
    /// The requests of API clients whose recordings were interrupted. Each is returned again and again, until
    /// [`Rooms::add_recorder`] gets it or the room gives it up.
    pub interrupted: Vec<RecordingRequest>,
    /// Whether the room has just moved or failed over, so that its former node may have files of these subjects.
    pub is_continuation: bool,
}

impl Rooms {
    /// The phones in a room of this node that other callers can hear.
    #[must_use]
    pub fn audible_phones(&self, name: &RoomName) -> Vec<VoiceOwner> {
        let shard = self.shard(name);
        let room = shard.rooms_by_name.get(name);
        let Some(room) = room.filter(|_| name.as_str() != ECHO_ROOM) else {
            return Vec::new();
        };
        let mut participants = room.state().participants();
        participants.retain(|one| !room.state().is_waiting(&one.sid));
        participants.iter().filter_map(VoiceOwner::of).collect()
    }

    /// Adds a hidden participant that receives all audio until `subject` is gone. It must leave after that.
    /// `request` is `None` for an automatic recording.
    ///
    /// # Errors
    /// [`NoSuchRoom`].
    pub fn add_recorder(
        &self,
        name: &RoomName,
        identity: &str,
        subject: Subject,
        request: Option<RecordingRequest>,
        sink: Arc<dyn RecorderSink>,
        at: Timestamp,
    ) -> Result<ParticipantHandle, NoSuchRoom> {
        let participant = self.change(name, |room| {
            room.add_recorder(identity, subject, request, sink, at)
        });
        Ok(ParticipantHandle::new(
            name.clone(),
            participant.ok_or(NoSuchRoom)?,
        ))
    }

    /// Pauses, resumes or stops the recorder with this identity. `None` if its room has just been handed to another node,
    /// which would not learn of the change.
    #[must_use]
    pub fn change_recorder(
        &self,
        name: &RoomName,
        identity: &str,
        change: RecorderChange,
    ) -> Option<ChangedCalls> {
        let mut shard = self.shard(name);
        let leaving = shard.leaving_by_name.get(name);
        if leaving.is_some_and(|room| room.state().participant(identity).is_some()) {
            return None;
        }
        let calls = shard.change(name, |room| room.change_recorder(identity, change));
        Some(calls.unwrap_or_default())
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
            let interrupted = room.state().waiting_requests();
            let has_news = !subjects.is_empty() || !interrupted.is_empty();
            has_news.then(|| NewSubjects {
                subjects,
                interrupted,
                is_continuation: room.continues_recordings(),
                room: room.state().snapshot(),
                egress: room.state().egress().cloned(),
            })
        })?
    }
}
