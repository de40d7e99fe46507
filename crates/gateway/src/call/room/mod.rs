//! The participant of a call in its room.

pub(super) mod announcement;
mod entering;
pub(crate) mod events;
pub(super) mod move_room;
pub(super) mod rpc;
mod suffix;

use tandem_model::{Attributes, ParticipantSid, ReasonCode};
use tandem_rooms::{Data, Departure, ParticipantHandle, RelayedAudio, RemoteParticipant};
use tandem_rtp_proto::Codec;
use tandem_sip_proto::reason_phrase;

use super::{LiveCall, Side};
use crate::services::Services;

/// The participant of a call.
pub(crate) enum RoomParticipant {
    /// In a room of this node.
    Local(ParticipantHandle),
    /// In a room that may be on another node; it may still be joining. Dropping it leaves the room.
    Remote(RemoteParticipant),
    /// Removed from its room. These were its last attributes.
    Removed(Attributes),
}

impl RoomParticipant {
    /// `None` until the room's node has admitted it.
    fn id(&self) -> Option<&ParticipantSid> {
        match self {
            Self::Local(handle) => Some(&handle.participant),
            Self::Remote(handle) => handle.participant(),
            Self::Removed(_) => None,
        }
    }

    /// Becomes [`Self::Local`] if the search for its room has ended on this node.
    fn become_local(&mut self) {
        if let Self::Remote(remote) = self
            && let Some(handle) = remote.take_local()
        {
            *self = Self::Local(handle);
        }
    }

    fn attributes(&self, services: &Services) -> Attributes {
        match self {
            Self::Local(handle) => services.rooms.attributes(handle).unwrap_or_default(),
            Self::Remote(handle) => handle.attributes(),
            Self::Removed(attributes) => attributes.clone(),
        }
    }

    fn set_attributes(&mut self, attributes: &[(&str, &str)], services: &Services) {
        match self {
            Self::Local(handle) => services.rooms.set_attributes(handle, attributes),
            Self::Remote(handle) => handle.set_attributes(attributes),
            Self::Removed(_) => {}
        }
    }

    /// Sends a DTMF key of the peer to the other participants.
    pub(super) fn send_key(&self, key: char, services: &Services) {
        match self {
            Self::Local(handle) => {
                services.rooms.send(handle, Data::key(key));
            }
            Self::Remote(handle) => handle.send_key(key),
            Self::Removed(_) => {}
        }
    }

    fn send_packet(&self, data: Data, services: &Services) {
        match self {
            Self::Local(handle) => {
                services.rooms.send(handle, data);
            }
            Self::Remote(handle) => handle.send_packet(data),
            Self::Removed(_) => {}
        }
    }

    /// Withdraws the agents of the room, and may request another one. Returns `false` if it is in no room.
    fn replace_agents(&self, agent_name: Option<&str>, services: &Services) -> bool {
        let now = tandem_telemetry::now();
        match self {
            Self::Local(handle) => services.rooms.replace_agents(&handle.room, agent_name, now),
            Self::Remote(handle) => handle.replace_agents(agent_name, now),
            Self::Removed(_) => return false,
        }
        true
    }

    fn depart(self, departure: Departure, services: &Services) {
        match self {
            Self::Local(handle) => services.rooms.depart(&handle, departure),
            Self::Remote(handle) => handle.depart(departure),
            Self::Removed(_) => {}
        }
    }
}

impl LiveCall {
    /// The id of its participant, once that is in a room.
    pub(super) fn participant_id(&self) -> Option<ParticipantSid> {
        self.participant.as_ref()?.id().cloned()
    }

    /// The attributes of the participant; empty if the call has none.
    pub(super) fn attributes(&self, services: &Services) -> Attributes {
        self.participant
            .as_ref()
            .map_or_else(Attributes::new, |participant| {
                participant.attributes(services)
            })
    }

    /// Changes attributes of the participant. An empty value removes one.
    pub(super) fn set_attributes(&mut self, attributes: &[(&str, &str)], services: &Services) {
        if let Some(participant) = &mut self.participant {
            participant.set_attributes(attributes, services);
        }
    }

    /// Keeps the attributes of a participant that is being removed, for the header fields of the BYE.
    pub(crate) fn keep_last_attributes(&mut self, attributes: Attributes) {
        self.participant = Some(RoomParticipant::Removed(attributes));
    }

    /// Withdraws the agents of the call's room, and may request another one. Returns `false` if the call has no room.
    pub(super) fn replace_agents(&self, agent_name: Option<&str>, services: &Services) -> bool {
        tracing::debug!(
            call = %self.id,
            has_successor = agent_name.is_some(),
            "a call withdraws the agents of its room"
        );
        self.participant
            .as_ref()
            .is_some_and(|participant| participant.replace_agents(agent_name, services))
    }

    /// Audio settings for a room on another node. Before the answer the codec is a guess, which later packets correct.
    fn relayed_audio(&self) -> RelayedAudio {
        RelayedAudio {
            codec: self
                .media
                .stream()
                .map_or(Codec::Pcmu, |stream| stream.codec),
            suppresses_noise: self.suppresses_noise(),
        }
    }

    /// Shows the outcome of the call in its attributes, and leaves the room.
    pub(super) fn depart(&mut self, reason: ReasonCode, services: &Services) {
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
            self.set_attributes(&outcome, services);
        }
        let is_reached =
            matches!(self.side, Side::Inbound(_)) || (200..300).contains(&self.final_status);
        if let Some(participant) = self.participant.take() {
            participant.depart(departure(reason, is_reached), services);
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
        // LiveKit's agents end their session on this reason, which an agent expects after it has requested the end.
        ReasonCode::EndRequested => Departure::Left,
        // The call goes on, and its agent must not end its session.
        ReasonCode::TakenOver => Departure::Rejoining,
        _ if is_reached => Departure::Left,
        _ => Departure::Unavailable,
    }
}
