use std::sync::Arc;

use tandem_model::{RoomConfig, RoomName, Timestamp};
use tandem_room::{LifecycleEvent, RoomInfo};

use super::{ParticipantHandle, Rooms};

/// Receives the lifecycle events of all rooms of a node, for webhooks.
#[tonic::async_trait]
pub trait RoomObserver: Send + Sync {
    /// Called while the room is locked, so it must not block.
    fn room_event(&self, event: Box<LifecycleEvent>);

    /// Waits until the events so far are stored, but for less than [`REQUEST_TIMEOUT`](crate::REQUEST_TIMEOUT).
    async fn flush(&self);
}

impl Rooms {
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
        self.change(&handle.room, |room| {
            room.update(|room| room.set_connected(&handle.participant))
        });
    }

    /// [`Self::create_room`] for API clients: an acknowledged room has its events, even if the node is killed at once.
    pub(crate) async fn create_and_flush(
        &self,
        name: &RoomName,
        config: &RoomConfig,
        at: Timestamp,
    ) -> RoomInfo {
        let info = self.create_room(name, config, at);
        if let Some(observer) = self.shared.observer.get() {
            observer.flush().await;
        }
        info
    }
}
