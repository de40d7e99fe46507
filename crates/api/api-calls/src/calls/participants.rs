//! Finds the call of a participant.

use tandem_api_base::ApiError;
use tandem_call_log::CallState;
use tandem_control_plane::ControlPlane;
use tandem_model::{CallId, RoomName, attribute};
use tandem_rooms::{ParticipantInfo, ParticipantKind};

use super::sip_failure::PREFIX;

/// The ID of a participant's call, from its attribute `sip.callID`. If this node has the call, its record must name
/// this participant and this room. Otherwise the ID is returned unchecked: the request is then forwarded to the call's
/// node, which makes this check.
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
    // Only the gateway's attribute counts: an API client can set `sip.callID` on any other participant.
    let id = participant
        .attributes
        .get(attribute::CALL_ID)
        .filter(|_| participant.kind == ParticipantKind::Sip);
    // A client can give itself this kind and this attribute.
    let id = id
        .and_then(|id| CallId::try_new(&**id).ok())
        .filter(|id| id.project() == room.project())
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
