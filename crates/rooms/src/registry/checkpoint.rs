//! The state that participants take along when their room continues on another node.

use tandem_model::{DispatchId, Hold, RoomName};
use tandem_room::{Dispatch, Room};
use tokio::sync::watch;

use super::{Rooms, dispatches};
use crate::checkpoint::Checkpoint;
use crate::hosted_room::HostedRoom;
use crate::join::ParticipantHandle;

impl Rooms {
    /// `None` if the participant has left.
    pub(crate) fn checkpoint(&self, handle: &ParticipantHandle) -> Option<Checkpoint> {
        self.change(&handle.room, |room| {
            let participant = room.state().participant_by_sid(&handle.participant)?;
            Some(Checkpoint::new(room.state(), participant))
        })?
    }

    /// Signals each change of a room, and is closed once the room has ended.
    pub(crate) fn watch(&self, name: &RoomName) -> watch::Receiver<()> {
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
        // A hold shows as muting, too, but that follows from the attributes and must end with them.
        let is_held = Hold::of(&former.attributes).is_some();
        for (track, former) in current.tracks.iter().zip(&former.tracks) {
            if track.is_muted != former.is_muted && !is_held {
                self.mute(handle, &track.id, former.is_muted);
            }
        }
        if (&current.name, &current.metadata) != (&former.name, &former.metadata) {
            self.set_description(handle, &former.name, &former.metadata);
        }
        if current.attributes != former.attributes {
            // Attributes are merged, and an empty value removes one. So all are cleared before the former ones are set.
            let cleared = current.attributes.keys().map(|name| (&**name, ""));
            let set = former
                .attributes
                .iter()
                .map(|(name, value)| (&**name, &**value));
            self.set_attributes(handle, &cleared.chain(set).collect::<Vec<_>>());
        }
        self.change(&handle.room, |room| {
            room.update(|room| complete_settings(room, checkpoint))
        });
    }

    /// Ends a room in favour of its instance on another node. Callers and clients move there; that instance has its own
    /// agents and recorders.
    pub(crate) fn evacuate(&self, name: &RoomName) {
        let moving = self.change(name, |room| {
            let people = room.state().participants().into_iter();
            let moving: Vec<_> = people
                .filter(|one| !one.kind.is_dependent())
                .filter_map(|one| {
                    Some((
                        room.take_sink(&one.sid)?,
                        Checkpoint::new(room.state(), one),
                    ))
                })
                .collect();
            tracing::debug!(room = %room.state().sid(), participants = moving.len(), "a room moves to another node");
room.update(Room::delete);
            moving
        });
        // Only now, so that no leg leaves the old mix after it has entered the new one.
        for (sink, checkpoint) in moving.into_iter().flatten() {
            sink.room_moved(checkpoint);
        }
    }
}

/// Adds metadata and agents to a room that a participant without a checkpoint, such as a browser, has created again.
fn complete_settings(room: &mut Room, checkpoint: &Checkpoint) {
    let info = room.info();
    let config = &checkpoint.config;
    // An older room has never lost its settings.
    if info.created_at <= checkpoint.participant.joined_at {
        return;
    }
    if info.metadata.is_empty() && !config.metadata.is_empty() {
        room.set_metadata(&config.metadata);
    }
    let present = room.config().agents;
    for agent in config
        .agents
        .iter()
        .filter(|agent| !present.contains(agent))
    {
        let dispatch = Dispatch {
            id: DispatchId::from_random(rand::random()),
            agent: agent.clone(),
            created_at: info.created_at,
        };
        if let Err(error) = dispatches::add(room, dispatch) {
            return tracing::warn!(%error, "some agents of a moved room were not requested");
        }
    }
}
