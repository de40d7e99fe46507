use tandem_model::RoomName;
use tandem_room::LifecycleEvent;

/// Receives the lifecycle events of all rooms of a node, for webhooks.
#[tonic::async_trait]
pub trait RoomObserver: Send + Sync {
    /// Whether it wants the events of a room that opens now.
    fn observes(&self, _room: &RoomName) -> bool {
        true
    }

    /// Called while the room is locked, so it must not block.
    fn room_event(&self, event: Box<LifecycleEvent>);

    /// Waits until the events so far are stored, but for less than [`REQUEST_TIMEOUT`](crate::REQUEST_TIMEOUT).
    async fn flush(&self);
}
