//! Rooms and participants wherever they are: on any node, or on an external server (`rooms.backend = "livekit"`).

use tandem_model::RoomName;
use tandem_rooms::{
    BackendError, ChangedCalls, Cluster, NodeUnreachable, ParticipantInfo, RoomInfo,
    UnknownParticipant,
};
use tandem_settings::read_room_name;

use crate::context::Context;
use crate::{ApiError, Code};

/// Refuses a request that only the external server can serve. An empty list of rooms would mislead its client.
pub fn check_own_rooms(rooms: &Cluster) -> Result<(), ApiError> {
    let Some(backend) = rooms.backend() else {
        return Ok(());
    };
    let text = format!(
        "rooms.backend is \"livekit\": use {} for rooms, participants, agents and recordings",
        backend.url()
    );
    Err(ApiError::new(Code::FailedPrecondition, text).with("reason", "external-rooms"))
}

/// Whether a room exists, on any node or on the external server.
pub async fn has_room(rooms: &Cluster, room: &RoomName) -> Result<bool, ApiError> {
    match rooms.backend() {
        Some(backend) => Ok(backend.has_room(room).await?),
        None => Ok(rooms.host_of(room).await.is_some() || rooms.here().has(room)),
    }
}

/// The rooms of all nodes that answer, sorted by name. If `names` is not empty, only rooms with these names.
pub async fn list_rooms(rooms: &Cluster, context: &Context, names: &[&str]) -> Vec<RoomInfo> {
    let listing = rooms.list_rooms(names).await;
    context.missing_nodes.add(listing.unreachable);
    listing.items
}

/// Hangs up a call by removing its participant. Succeeds if it has already left.
pub async fn remove_caller(
    rooms: &Cluster,
    room: &RoomName,
    identity: &str,
) -> Result<ChangedCalls, ApiError> {
    if let Some(backend) = rooms.backend() {
        backend.remove_participant(room, identity).await?;
        return Ok(ChangedCalls::default());
    }
    let removed = rooms.remove_participant(room, identity).await;
    Ok(removed.map_err(room_unreachable)?.unwrap_or_default())
}

/// Finds a participant on any node, or on the external server.
pub async fn participant_of(
    rooms: &Cluster,
    room: &RoomName,
    identity: &str,
) -> Result<ParticipantInfo, ApiError> {
    let found = match rooms.backend() {
        Some(backend) => backend
            .participant(room, identity)
            .await?
            .ok_or(UnknownParticipant),
        None => rooms
            .participant(room, identity)
            .await
            .map_err(room_unreachable)?,
    };
    found.map_err(|error| ApiError::new(Code::NotFound, error.to_string()))
}

/// The name of a room, if the room is on this node.
pub fn room_here(rooms: &Cluster, name: &str) -> Result<Option<RoomName>, ApiError> {
    let name = read_room_name("room", name)?;
    Ok(rooms.here().has(&name).then_some(name))
}

impl From<BackendError> for ApiError {
    fn from(error: BackendError) -> Self {
        Self::new(Code::Unavailable, error.0)
    }
}

/// The node that has the room is unreachable. The request may have been carried out.
#[expect(clippy::needless_pass_by_value, reason = "for `map_err`")]
pub fn room_unreachable(error: NodeUnreachable) -> ApiError {
    ApiError::new(Code::Unavailable, error.to_string())
}
