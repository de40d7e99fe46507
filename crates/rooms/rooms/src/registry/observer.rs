//! Methods that concern the *observer*, which receives the lifecycle events of all rooms for webhooks.

use std::sync::Arc;

use tandem_model::{RoomConfig, RoomName, Timestamp};
use tandem_room::{MetadataLimit, RoomInfo};

use super::Rooms;
use crate::join::ParticipantHandle;
use crate::observer::RoomObserver;

impl Rooms {
    pub(super) fn observer_of(&self, room: &RoomName) -> Option<&Arc<dyn RoomObserver>> {
        self.shared
            .observer
            .get()
            .filter(|observer| observer.observes(room))
    }

    /// Sets the observer of rooms that begin from now on. Only the first call has an effect.
    pub fn observe(&self, observer: Arc<dyn RoomObserver>) {
        self.shared.observer.get_or_init(|| observer);
    }

    /// Tells a participant's sink that an API client has changed its name, metadata or attributes.
    pub fn report_update(&self, handle: &ParticipantHandle) {
        self.change(&handle.room, |room| room.report_update(&handle.participant));
    }

    /// Notes that the media of a client can flow. For the observer, the client joins only now.
    pub fn set_connected(&self, handle: &ParticipantHandle) {
        self.change_of(handle, |room| {
            tracing::debug!(room = %room.state().sid(), participant = %handle.participant, "a client has connected");
            room.update(|room| room.set_connected(&handle.participant))
        });
    }

    /// [`Self::create_room`] for API clients: waits until the observer has stored the room's events, so that they
    /// survive even if the node is killed right after the response.
    pub(crate) async fn create_and_flush(
        &self,
        name: &RoomName,
        config: &RoomConfig,
        at: Timestamp,
    ) -> Result<RoomInfo, MetadataLimit> {
        let info = self.create_room(name, config, at)?;
        if let Some(observer) = self.observer_of(name) {
            observer.flush().await;
        }
        Ok(info)
    }
}
