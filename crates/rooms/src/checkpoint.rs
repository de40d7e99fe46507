use std::sync::Arc;

use tandem_model::{Residency, RoomConfig, RoomName};
use tandem_room::{ParticipantInfo, Room, SavedRoom};

/// A participant and the settings of its room, with all changes by API clients.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct Checkpoint {
    pub(crate) room: RoomName,
    /// For nodes with an earlier release, which do not know `saved`.
    pub(crate) config: RoomConfig,
    /// `None` from a node with an earlier release.
    pub(crate) saved: Option<Arc<SavedRoom>>,
    pub(crate) participant: ParticipantInfo,
    /// The node that has adopted the room in a planned move.
    pub(crate) destination: Option<u64>,
}

impl Checkpoint {
    pub(crate) fn new(room: &Room, residency: &Residency, participant: ParticipantInfo) -> Self {
        Self {
            room: room.name().clone(),
            config: room.config(),
            saved: Some(Arc::new(room.save(residency.clone()))),
            participant,
            destination: None,
        }
    }

    /// Whether another node has adopted the room, and waits for this participant.
    #[must_use]
    pub fn is_planned(&self) -> bool {
        self.destination.is_some()
    }
}
