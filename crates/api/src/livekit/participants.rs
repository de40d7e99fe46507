//! Finds participants on any node, and their calls.

use tandem_call_log::CallState;
use tandem_control_plane::ControlPlane;
use tandem_model::{CallId, RoomName};
use tandem_rooms::{ParticipantInfo, ParticipantKind, UnknownParticipant};

use super::room_service::room_unreachable;
use super::sip_failure::PREFIX;
use crate::{Api, ApiError, Code};

impl Api {
    /// Finds a participant on any node, or on the external server.
    pub(crate) async fn participant_of(
        &self,
        room: &RoomName,
        identity: &str,
    ) -> Result<ParticipantInfo, ApiError> {
        let found = match self.rooms.backend() {
            Some(backend) => backend
                .participant(room, identity)
                .await?
                .ok_or(UnknownParticipant),
            None => self
                .rooms
                .participant(room, identity)
                .await
                .map_err(room_unreachable)?,
        };
        found.map_err(|error| ApiError::new(Code::NotFound, error.to_string()))
    }
}

/// The ID of a participant's call. The attribute only says where to look: at the call's node, its record must name this
/// participant and this room. Other nodes do not have the call, and forward the request there.
///
/// # Errors
/// `invalid_argument` for a participant without a call.
pub(crate) fn call_of(
    participant: &ParticipantInfo,
    room: &RoomName,
    plane: &ControlPlane,
) -> Result<CallId, ApiError> {
    let no_call = || {
        ApiError::invalid(format!(
            "{PREFIX}no SIP session associated with participant"
        ))
    };
    let id = participant
        .attributes
        .get("sip.callID")
        .filter(|_| participant.kind == ParticipantKind::Sip);
    let id = id
        .and_then(|id| CallId::try_new(&**id).ok())
        .ok_or_else(no_call)?;
    let live = plane
        .calls()
        .get(&id)
        .filter(|record| record.state != CallState::Ended);
    let is_of_another = live.is_some_and(|record| {
        record.room.as_ref() != Some(room)
            || record.identity.as_ref() != Some(&participant.identity)
    });
    if is_of_another {
        return Err(no_call());
    }
    Ok(id)
}
