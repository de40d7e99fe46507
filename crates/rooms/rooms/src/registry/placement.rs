//! The information that the cluster needs about the rooms of this node.

use tandem_model::RoomName;
use tandem_room::JoinError;

use super::Rooms;
use crate::instance::Instance;
use crate::join::ParticipantHandle;
use crate::{ChangedRooms, EntryNode};

impl Rooms {
    /// The rooms that have opened or ended. Stays empty until its reader calls [`ChangedRooms::include_all`], so that a
    /// single node pays nothing.
    pub(crate) fn opened_or_ended(&self) -> &ChangedRooms {
        &self.shared.opened_or_ended
    }

    /// `None` if this node does not host the room.
    pub(crate) fn instance_of(&self, name: &RoomName) -> Option<Instance> {
        let shard = self.shard(name);
        shard.rooms_by_name.get(name)?.instance()
    }

    /// Notes that a participant is now connected through another node.
    ///
    /// # Errors
    /// [`JoinError::OutsideResidency`], and then nothing changes.
    pub(crate) fn change_entry_node(
        &self,
        handle: &ParticipantHandle,
        entry_node: EntryNode,
    ) -> Result<(), JoinError> {
        let changed = self.change(&handle.room, |room| {
            room.change_entry_node(&handle.participant, entry_node)
        });
        changed.unwrap_or(Ok(()))
    }
}
