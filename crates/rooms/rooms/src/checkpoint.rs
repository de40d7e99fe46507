use std::sync::Arc;

use tandem_model::{Residency, RoomName};
use tandem_room::{ParticipantInfo, Restrictions, Room, SavedParticipant, SavedRoom};

/// The state with which a participant joins again when its room continues on another node: the participant and the
/// settings of its room, with all changes by API clients.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct Checkpoint {
    pub(crate) room: RoomName,
    pub(crate) saved: Arc<SavedRoom>,
    pub(crate) participant: ParticipantInfo,
    pub(crate) restrictions: Restrictions,
    /// The node that has adopted the room in a planned move.
    pub(crate) destination: Option<u64>,
}

impl Checkpoint {
    pub(crate) fn new(room: &Room, residency: &Residency, participant: ParticipantInfo) -> Self {
        let saved = room.save_participant(&participant.sid).unwrap_or_default();
        Self {
            restrictions: saved.restrictions,
            room: room.name().clone(),
            saved: Arc::new(room.save(residency.clone())),
            participant,
            destination: None,
        }
    }

    pub(crate) fn saved_participant(&self) -> SavedParticipant {
        SavedParticipant {
            name: self.participant.name.clone(),
            metadata: self.participant.metadata.clone(),
            restrictions: self.restrictions.clone(),
            version: self.participant.version,
        }
    }

    /// Whether another node has adopted the room, and waits for this participant.
    #[must_use]
    pub fn is_planned(&self) -> bool {
        self.destination.is_some()
    }
}
