use std::time::Duration;

use tandem_model::{Region, RoomName};

use crate::{Join, ParticipantInfo, RemoteParticipant};

/// An external server that has all rooms, in place of the nodes.
#[tonic::async_trait]
pub trait Backend: Send + Sync + 'static {
    /// The address that clients use for the rooms.
    fn url(&self) -> &str;

    /// The region of the server, if the operator has named it. Calls that are bound to other regions cannot use it.
    fn region(&self) -> Option<&Region>;

    /// Joins a caller without blocking. `RoomEvent::Entered` or `RoomEvent::NotEntered` follows.
    fn join(&self, join: Join) -> RemoteParticipant;

    /// Whether the room exists.
    async fn has_room(&self, room: &RoomName) -> Result<bool, BackendError>;

    /// The participant with this identity, without its tracks and permissions.
    async fn participant(
        &self,
        room: &RoomName,
        identity: &str,
    ) -> Result<Option<ParticipantInfo>, BackendError>;

    /// The participants of a room, without their tracks and permissions.
    async fn participants(&self, room: &RoomName) -> Result<Vec<ParticipantInfo>, BackendError>;

    /// Removes a participant. Removing a missing one succeeds.
    async fn remove_participant(&self, room: &RoomName, identity: &str)
    -> Result<(), BackendError>;

    /// Gives ended calls this long to leave their rooms, and joins their tasks.
    async fn shutdown(&self, timeout: Duration);
}

/// The server is unreachable or has refused a request; the text has the remedy.
#[derive(Clone, PartialEq, Eq, Debug, thiserror::Error)]
#[error("{0}")]
pub struct BackendError(pub String);
