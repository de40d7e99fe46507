//! The request to join a room, and its result.

use std::sync::Arc;

use tandem_model::{
    Attributes, CallStatus, ParticipantSid, Residency, RoomConfig, RoomName, RoomSid, Timestamp,
    attribute,
};
use tandem_room::{ClientFeatures, ParticipantKind, Permissions, Restrictions, SavedRoom};
use tandem_rtc_io::PeerId;
use tandem_rtp_io::LegId;

use crate::{Checkpoint, ParticipantSink};

/// A request to join a room.
#[derive(Clone)]
pub struct Join {
    /// The room to join. It is created if it does not exist.
    pub room: RoomName,
    /// Unique in the room.
    pub identity: Box<str>,
    /// The display name.
    pub name: Box<str>,
    /// For API clients; not interpreted.
    pub metadata: Box<str>,
    /// Key-value pairs, such as `sip.callStatus`.
    pub attributes: Attributes,
    pub kind: ParticipantKind,
    /// The audio stream of a caller or a bot in the media engine; `None` for a WebRTC client.
    pub leg: Option<LegId>,
    /// Present if the participant is a WebRTC client, and not a caller.
    pub client: Option<Box<Client>>,
    /// Settings of the room, if this request creates it.
    pub room_config: Option<Box<RoomConfig>>,
    /// The room as a caller has known it before it lost its node. A new instance continues it, with its agents.
    pub former_room: Option<Arc<SavedRoom>>,
    /// The mute and the permissions that a caller or a stream has had before it lost its room or its gateway.
    pub restrictions: Restrictions,
    pub replaces: Replaces,
    /// The regions in which the room may be while this participant is in it.
    pub residency: Residency,
    /// Receives the events of the participant.
    pub sink: Arc<dyn ParticipantSink>,
    /// The current wall-clock time.
    pub at: Timestamp,
}

impl Join {
    /// Whether a phone has dialled an emergency number. Only the gateway gives a call `sip.accountID`.
    pub(crate) fn is_emergency_call(&self) -> bool {
        self.kind == ParticipantKind::Sip
            && self.leg.is_some()
            && self.attributes.contains_key(attribute::ACCOUNT_ID)
            && self
                .attributes
                .get(attribute::RULE_ID)
                .is_some_and(|rule| &**rule == "built-in:emergency")
    }

    /// Whether a gateway begins to dial a callee, and does not return to a room that it has been in.
    pub(crate) fn begins_to_dial(&self) -> bool {
        self.kind == ParticipantKind::Sip
            && self.client.is_none()
            && self.former_room.is_none()
            && CallStatus::of(&self.attributes) == Some(CallStatus::Dialing)
    }

    /// Whether the participant may only enter in the place of its own call.
    pub(crate) fn continues_callee(&self) -> bool {
        self.replaces == Replaces::OwnCall && self.begins_to_dial()
    }

    pub(crate) fn is_listening_stream(&self) -> bool {
        self.kind == ParticipantKind::Stream
            && self.attributes.contains_key(attribute::STREAM_LISTENS)
    }
}

/// Whom a new participant may remove from the room, if its identity is taken. Otherwise the new one is refused.
#[derive(Clone, PartialEq, Eq, Debug)]
pub enum Replaces {
    Anybody,
    Nobody,
    /// Only the participant of its own call, which another gateway has dialled so far. If that one has been removed, the
    /// new one is refused.
    OwnCall,
    /// Only a caller with this origin, which names the trunk that has admitted it. Identities come from caller
    /// IDs, which a caller on another trunk can forge.
    SameOrigin(Box<str>),
}

/// The connection and the rights of a WebRTC client.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct Client {
    pub peer: PeerId,
    pub permissions: Permissions,
    /// Whether the client receives every track without a request.
    pub auto_subscribe: bool,
    pub features: ClientFeatures,
}

/// Identifies a participant; needed to leave the room.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct ParticipantHandle {
    pub room: RoomName,
    /// Unique to this participation.
    pub participant: ParticipantSid,
    /// How many gateways have had this callee before the holder. `None` for a handle that stands for no gateway.
    pub(crate) generation: Option<u32>,
}

impl ParticipantHandle {
    /// A participant, whichever node has its call or its connection.
    #[must_use]
    pub fn new(room: RoomName, participant: ParticipantSid) -> Self {
        Self {
            room,
            participant,
            generation: None,
        }
    }
}

impl From<&Checkpoint> for ParticipantHandle {
    fn from(checkpoint: &Checkpoint) -> Self {
        Self::new(checkpoint.room.clone(), checkpoint.participant.sid.clone())
    }
}

/// A successful join.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct Joined {
    /// Unique to this instance of the room.
    pub room_sid: RoomSid,
    /// Identifies the participant to the other methods of `Rooms`.
    pub handle: ParticipantHandle,
    /// Whether the room already has something to hear. If not, [`RoomEvent::Heard`](crate::RoomEvent::Heard) follows.
    pub heard: bool,
}
