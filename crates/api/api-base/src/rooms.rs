//! Rooms and participants wherever they are: on any node, or on an external server (`rooms.backend = "livekit"`).

use tandem_control_plane::ControlPlane;
use tandem_model::{ReasonCode, RoomConfig, RoomName};
use tandem_rooms::{
    BackendError, ChangeError, ChangedCalls, Cluster, MetadataLimit, NodeUnreachable,
    ParticipantInfo, RoomInfo, UnknownParticipant,
};

use crate::context::Context;
use crate::forward::other_nodes::{NO_ROOM, unknown_call};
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

/// The project's rooms at all nodes that answer, sorted by name. If `names` is not empty, only rooms with these names.
pub async fn list_rooms(rooms: &Cluster, context: &Context, names: &[&str]) -> Vec<RoomInfo> {
    let listing = rooms.list_rooms(context.project(), names).await;
    context.missing_nodes.add(listing.unreachable);
    listing.items
}

/// Opens a room for a client, unless it exists.
pub async fn create_room(
    rooms: &Cluster,
    plane: &ControlPlane,
    name: &RoomName,
    config: &RoomConfig,
) -> Result<RoomInfo, ApiError> {
    if !name.project().is_default() && !rooms.here().has(name) {
        let open = rooms.list_room_names(name.project()).await;
        if !open.contains(name) {
            check_room_limit(plane, name, open.len())?;
        }
    }
    let created = rooms
        .create_room(name, config, tandem_telemetry::now())
        .await;
    Ok(created.map_err(room_unreachable)??)
}

/// Checks that the project of a new room may have one more than `open`.
pub fn check_room_limit(
    plane: &ControlPlane,
    room: &RoomName,
    open: usize,
) -> Result<(), ApiError> {
    let catalog = plane.catalog_of(room.project());
    let limit = catalog
        .project()
        .map_or(0, |project| project.spec.limits.rooms);
    if limit == 0 || open < limit as usize {
        return Ok(());
    }
    let text = format!(
        "the project has {open} rooms, and its limit is {limit}: delete one, or ask the operator"
    );
    Err(ApiError::new(Code::ResourceExhausted, text).with("limit", "rooms"))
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

/// The name of a room on this node. For any other room, the error makes the dispatcher ask the other nodes.
pub fn room_here(rooms: &Cluster, context: &Context, name: &str) -> Result<RoomName, ApiError> {
    let name = context.room_name("room", name)?;
    if !rooms.here().has(&name) {
        return Err(unknown_call(NO_ROOM));
    }
    Ok(name)
}

impl From<MetadataLimit> for ApiError {
    fn from(limit: MetadataLimit) -> Self {
        Self::new(Code::ResourceExhausted, limit.to_string())
            .with("limit", "metadata_megabytes")
            .with("reason", ReasonCode::MetadataLimit.code())
    }
}

impl From<ChangeError> for ApiError {
    fn from(error: ChangeError) -> Self {
        let code = match error {
            ChangeError::NoSuchRoom(_) => Code::NotFound,
            ChangeError::TooManyDispatches(_) => Code::FailedPrecondition,
            ChangeError::MetadataLimit(limit) => return limit.into(),
        };
        Self::new(code, error.to_string())
    }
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
