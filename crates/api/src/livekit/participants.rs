//! Finds participants on any node, and their calls.

use tandem_model::{CallId, RoomName};
use tandem_rooms::{ParticipantInfo, UnknownParticipant};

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

/// The ID of a participant's call.
///
/// # Errors
/// `invalid_argument` for a participant without a call.
pub(crate) fn call_of(participant: &ParticipantInfo) -> Result<CallId, ApiError> {
    let id = participant.attributes.get("sip.callID");
    id.and_then(|id| CallId::try_new(&**id).ok())
        .ok_or_else(|| {
            ApiError::invalid(format!(
                "{PREFIX}no SIP session associated with participant"
            ))
        })
}
