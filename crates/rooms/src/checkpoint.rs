use tandem_model::{RoomConfig, RoomName};
use tandem_room::{ParticipantInfo, Room};

/// A participant and the settings of its room, with all changes by API clients.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct Checkpoint {
    pub(crate) room: RoomName,
    pub(crate) config: RoomConfig,
    pub(crate) participant: ParticipantInfo,
}

impl Checkpoint {
    pub(crate) fn new(room: &Room, participant: ParticipantInfo) -> Self {
        Self {
            room: room.name().clone(),
            config: room.config(),
            participant,
        }
    }
}
