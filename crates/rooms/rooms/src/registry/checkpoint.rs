//! The state that participants take along when their room continues on another node.
//!
//! A *checkpoint* is that state: a participant and the settings of its room. An *instance* is one life of a room on
//! some node. A name has a new instance after the loss of its node, and may have two at once after a partition.

use tandem_model::{Attributes, RoomName, attribute};
use tandem_room::{Room, SavedParticipant};
use tokio::sync::watch;

use super::Rooms;
use crate::checkpoint::Checkpoint;
use crate::hosted_room::HostedRoom;
use crate::join::ParticipantHandle;

impl Rooms {
    /// `None` if the participant has left.
    pub(crate) fn checkpoint(&self, handle: &ParticipantHandle) -> Option<Checkpoint> {
        self.change_of(handle, |room| {
            let participant = room.state().participant_by_sid(&handle.participant)?;
            Some(room.checkpoint(participant))
        })?
    }

    /// The state with which a caller joins again. `None` if it has left.
    #[must_use]
    pub fn saved_participant(&self, handle: &ParticipantHandle) -> Option<SavedParticipant> {
        self.change_of(handle, |room| {
            room.state().save_participant(&handle.participant)
        })?
    }

    /// Signals each change of a room, and is closed once the room has ended.
    #[must_use]
    pub fn watch(&self, name: &RoomName) -> watch::Receiver<()> {
        self.change(name, HostedRoom::watch)
            .unwrap_or_else(|| watch::channel(()).1)
    }

    /// Gives a caller the state that it had in another instance of its room.
    pub(crate) fn restore(&self, handle: &ParticipantHandle, checkpoint: &Checkpoint) {
        let former = &checkpoint.participant;
        let Some(current) = self.participant_of(handle) else {
            return;
        };
        tracing::debug!(participant = %current.sid, former = %former.sid, "a caller gets its former state");
        if current.permissions != former.permissions {
            self.set_permissions(handle, former.permissions.clone());
        }
        for track in &current.tracks {
            // Fails if the former permissions have just ended the track.
            let _ = self.set_muted(handle, &track.id, checkpoint.restrictions.is_muted);
        }
        if (&current.name, &current.metadata) != (&former.name, &former.metadata) {
            self.set_description(handle, &former.name, &former.metadata);
        }
        let changes = restoring_changes(&current.attributes, &former.attributes);
        if !changes.is_empty() {
            self.set_attributes(handle, &changes);
        }
        self.change(&handle.room, |room| {
            room.update(|room| complete_settings(room, checkpoint))
        });
    }

    /// Ends a room in favour of its instance on another node. Callers, streams and clients move there, and so do the agents that
    /// this instance has inherited. The other instance has its own recorders, and no place for other agents.
    pub(crate) fn evacuate(&self, name: &RoomName) {
        let mut shard = self.shard(name);
        let Some(mut room) = shard.rooms_by_name.remove(name) else {
            return;
        };
        let mut inherited = room.state().jobs().to_vec();
        inherited.retain(|job| {
            job.assignment
                .as_ref()
                .is_some_and(|one| one.room != *room.state().sid())
        });
        let followers = room.take_followers(|participant| {
            let mut agents = inherited.iter().filter_map(|job| job.assignment.as_ref());
            !participant.kind.is_dependent()
                || participant.kind.has_leg()
                || agents.any(|one| one.identity == participant.identity)
        });
        tracing::debug!(room = %room.state().sid(), participants = followers.len(), "a room yields to another instance");
        shard.note_moved_jobs(name, &inherited);
        room.update(Room::delete);
        drop(shard);
        // Only now, so that no leg leaves the old mix after it has entered the new one.
        for (sink, checkpoint) in followers {
            sink.room_moved(checkpoint);
        }
    }
}

/// The changes that give a participant its former attributes. An empty value removes one.
fn restoring_changes<'a>(
    current: &'a Attributes,
    former: &'a Attributes,
) -> Vec<(&'a str, &'a str)> {
    let cleared = current
        .keys()
        .filter(|name| !former.contains_key(*name))
        .map(|name| (&**name, ""));
    let set = former
        .iter()
        .filter(|(name, value)| current.get(*name) != Some(value))
        .map(|(name, value)| (&**name, &**value));
    // The call may have met its other party at this join. Undoing that would let either stay without the other.
    // The room also knows better whether the call's recording is halted.
    let of_room = [
        attribute::BRIDGED_CALL_ID,
        attribute::BRIDGE_WAIT_SECONDS,
        attribute::RECORDING_PAUSED,
        attribute::RECORDING_STOPPED,
    ];
    cleared
        .chain(set)
        .filter(|(name, _)| !of_room.contains(name))
        .collect()
}

/// Restores the metadata of a room that was opened again by a participant without a checkpoint, such as a browser.
fn complete_settings(room: &mut Room, checkpoint: &Checkpoint) {
    let info = room.info();
    let config = &checkpoint.saved.config;
    // A room that is older than the caller's first join was not opened again, and still has its settings.
    if info.created_at <= checkpoint.participant.joined_at {
        return;
    }
    if info.metadata.is_empty() && !config.metadata.is_empty() {
        room.set_metadata(&config.metadata);
    }
}
