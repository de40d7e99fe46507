//! Requests about rooms while an external server has them (`rooms.backend = "livekit"`).

use tandem_model::RoomName;
use tandem_rooms::BackendError;

use crate::forward::message::MethodName;
use crate::livekit::room_service::room_unreachable;
use crate::{Api, ApiError, Code};

impl Api {
    /// Refuses a request that only the external server can serve. An empty list of rooms would mislead its client.
    pub(crate) fn check_own_rooms(&self) -> Result<(), ApiError> {
        let Some(backend) = self.rooms.backend() else {
            return Ok(());
        };
        let text = format!(
            "rooms.backend is \"livekit\": use {} for rooms, participants, agents and recordings",
            backend.url()
        );
        Err(ApiError::new(Code::FailedPrecondition, text).with("reason", "external-rooms"))
    }

    /// Whether a room exists, on any node or on the external server.
    pub(crate) async fn has_room(&self, room: &RoomName) -> Result<bool, ApiError> {
        match self.rooms.backend() {
            Some(backend) => Ok(backend.has_room(room).await?),
            None => Ok(!self.rooms.list_rooms(&[room.as_str()]).await.is_empty()),
        }
    }

    /// Hangs up a call by removing its participant. Succeeds if it has already left.
    pub(crate) async fn remove_caller(
        &self,
        room: &RoomName,
        identity: &str,
    ) -> Result<(), ApiError> {
        match self.rooms.backend() {
            Some(backend) => Ok(backend.remove_participant(room, identity).await?),
            None => self
                .rooms
                .remove_participant(room, identity)
                .await
                .map(drop)
                .map_err(room_unreachable),
        }
    }
}

/// Whether a method belongs to the server that has the rooms. Callers are moved by their gateway.
pub(crate) fn needs_own_rooms((service, method): MethodName<'_>) -> bool {
    let is_of_rooms = matches!(
        service,
        "livekit.RoomService" | "livekit.AgentDispatchService" | "livekit.Egress"
    );
    (is_of_rooms && method != "MoveParticipant") || method == "ListAgents"
}

impl From<BackendError> for ApiError {
    fn from(error: BackendError) -> Self {
        Self::new(Code::Unavailable, error.0)
    }
}
