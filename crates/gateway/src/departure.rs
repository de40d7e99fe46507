//! The end of a call, as the other participants of its room learn it.

use tandem_model::ReasonCode;
use tandem_rooms::Departure;
use tandem_sip_proto::reason_phrase;

use crate::Services;
use crate::live::{LiveCall, RoomParticipant, Side};

impl LiveCall {
    /// Shows the outcome of the call in its attributes, and leaves the room.
    pub(crate) fn depart(&mut self, reason: ReasonCode, services: &Services) {
        // Empty values set no attribute.
        let status = Some(self.final_status).filter(|status| *status != 0);
        let code = status.map(|status| status.to_string()).unwrap_or_default();
        let outcome = [
            ("sip.statusCode", &*code),
            ("sip.status", status.map_or("", reason_phrase)),
            ("sip.endReason", reason.code()),
        ];
        // After a take-over, the participant belongs to the call at the other node.
        if reason != ReasonCode::TakenOver {
            services.set_attributes(self, &outcome);
        }
        let is_reached =
            matches!(self.side, Side::Inbound(_)) || (200..300).contains(&self.final_status);
        let departure = departure(reason, is_reached);
        match self.participant.take() {
            Some(RoomParticipant::Local(handle)) => services.rooms.depart(&handle, departure),
            Some(RoomParticipant::Remote(handle)) => handle.depart(departure),
            Some(RoomParticipant::Removed(_)) | None => {}
        }
    }
}

/// `is_reached` unless the call is outbound and was never answered. Diallers count [`Departure::Left`] as a conversation.
#[expect(
    clippy::wildcard_enum_match_arm,
    reason = "LiveKit has no value for the other reasons"
)]
fn departure(reason: ReasonCode, is_reached: bool) -> Departure {
    match reason {
        ReasonCode::Busy
        | ReasonCode::Declined
        | ReasonCode::TrunkAuthFailed
        | ReasonCode::NoCommonCodec
        | ReasonCode::NoCommonCrypto
        | ReasonCode::BadSdp => Departure::Rejected,
        ReasonCode::TrunkFailed
        | ReasonCode::TrunkUnresolved
        | ReasonCode::TrunkUntrusted
        | ReasonCode::TrunkTlsFailed => Departure::TrunkFailed,
        // LiveKit's agents end their session by this reason, as one that has asked for the end expects.
        ReasonCode::EndRequested => Departure::Left,
        _ if is_reached => Departure::Left,
        _ => Departure::Unavailable,
    }
}
