//! The events and messages that a room delivers to its participants.
//!
//! Each participant gives the room a *sink*, a set of callbacks, when it joins. A `RoomEvent` affects the participant's
//! call or session. A `RoomUpdate` is a change that a WebRTC client shows, or a data message.

use std::sync::Arc;

use bytes::Bytes;
use prost::Message as _;
use tandem_model::{
    Attributes, OtherParty, ParticipantSid, Q850Cause, ReasonCode, Residency, SpeechEvent, TrackId,
};
use tandem_room::{Departure, JoinError, ParticipantInfo, RemovalReason, RoomInfo};
use tandem_rtc_io::PeerId;
use tandem_wire::livekit_rtc as wire;

use crate::Checkpoint;

/// Receives the events of a participant. Called from any thread, while the room is locked: it must not block or call
/// back into [`Rooms`](crate::Rooms).
pub trait ParticipantSink: Send + Sync {
    /// Called for each event in the room that concerns the participant.
    fn room_event(&self, event: RoomEvent);

    /// Called after an API client has changed the participant. Ignored by default.
    fn participant_updated(&self) {}

    /// Called before [`RoomEvent::Removed`] with the final attributes, if the room is on this node. Ignored by default.
    fn last_attributes(&self, _attributes: &Attributes) {}

    /// Called for changes that only participants with signalling see, and for messages. Ignored by default.
    fn room_update(&self, _update: &RoomUpdate) {}

    /// The agent or stream with this name, which may be empty, publishes audio in the room of a caller. May be repeated. Ignored by
    /// default.
    fn agent_joined(&self, _name: &str) {}

    /// The room must stay in these regions, which the participant may not have asked for. May be repeated. Ignored by default.
    fn room_bound(&self, _residency: &Residency) {}

    /// The room continues on another node, where the participant must join again: a caller with
    /// [`Cluster::reenter`](crate::Cluster::reenter). No event follows. Ignored by default.
    fn room_moved(&self, _checkpoint: Checkpoint) {}
}

/// A visible change in a room, or a message.
#[derive(Clone, PartialEq, Eq, Debug)]
pub enum RoomUpdate {
    /// A participant has joined or changed; it may be the receiver of this update itself.
    Changed(Arc<ParticipantInfo>),
    /// A participant has left, or has become hidden.
    Left(Arc<ParticipantInfo>, Departure),
    Room(Arc<RoomInfo>),
    /// An API client has muted or unmuted the receiver's track.
    Muted(TrackId, bool),
    /// The receiver's track was unpublished, because it is no longer permitted.
    Unpublished(TrackId),
    /// The receiver's track has its first listener.
    Subscribed(TrackId),
    /// The publisher of a track denies it to the receiver, or allows it again.
    SubscriptionAllowed {
        publisher: ParticipantSid,
        track: TrackId,
        is_allowed: bool,
    },
    /// An API client moves the receiver to this room.
    Moved(Arc<RoomInfo>),
    Data(Arc<Data>),
}

/// A message to participants of a room.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct Data {
    /// The sender; empty if it is an API client.
    pub from: Sender,
    /// A `livekit.DataPacket`, which is not interpreted here. Empty if the message is a key that a caller has pressed.
    pub packet: Bytes,
    /// Whether it must arrive.
    pub is_reliable: bool,
    /// The DTMF key of the message. Callers hear it. Of other messages, they only get RPCs.
    pub key: Option<char>,
    /// Whether it is only for participants that may receive the input of calls.
    pub is_sensitive: bool,
    /// The identities or ids of the receivers; empty for all others.
    pub to: Vec<Box<str>>,
}

/// The participant that has sent a message.
#[derive(Clone, PartialEq, Eq, Default, Debug)]
pub struct Sender {
    pub sid: Box<str>,
    pub identity: Box<str>,
    /// Its connection, which is slowed down if a receiver cannot keep up.
    pub peer: Option<PeerId>,
}

impl Data {
    /// A reliable message for one participant.
    #[must_use]
    pub fn to_one(identity: &str, packet: Bytes) -> Self {
        Self {
            from: Sender::default(),
            packet,
            is_reliable: true,
            key: None,
            is_sensitive: false,
            to: vec![identity.into()],
        }
    }

    /// A reliable message for all other participants, or if it `is_sensitive` for those that may receive the input of calls.
    #[must_use]
    pub fn to_all(packet: Bytes, is_sensitive: bool) -> Self {
        Self {
            from: Sender::default(),
            packet,
            is_reliable: true,
            key: None,
            is_sensitive,
            to: Vec::new(),
        }
    }

    /// Like [`Self::to_all`], for a payload that a phone publishes. Clients get it as the event `data_received`.
    #[must_use]
    pub fn from_phone(phone: &Sender, topic: &str, payload: Vec<u8>, is_sensitive: bool) -> Self {
        let user = wire::UserPacket {
            participant_sid: phone.sid.to_string(),
            participant_identity: phone.identity.to_string(),
            topic: Some(topic.to_owned()),
            payload,
            ..wire::UserPacket::default()
        };
        let packet = wire::DataPacket {
            participant_sid: phone.sid.to_string(),
            participant_identity: phone.identity.to_string(),
            value: Some(wire::data_packet::Value::User(user)),
            ..wire::DataPacket::default()
        };
        Self::to_all(packet.encode_to_vec().into(), is_sensitive)
    }

    /// A reliable message from this participant to a caller.
    #[must_use]
    pub fn for_caller(sender: &str, packet: Bytes) -> Self {
        let mut data = Self::to_one("", packet);
        data.from.identity = sender.into();
        data
    }
}

/// A DTMF key that a caller has pressed.
#[derive(Clone, Copy, PartialEq, Eq)]
pub struct Key {
    /// `0` to `9`, `*`, `#`, or `A` to `D`.
    pub digit: char,
    /// Whether it belongs to a sensitive input.
    pub is_sensitive: bool,
}

impl Key {
    /// A key for all other participants.
    #[must_use]
    pub fn public(digit: char) -> Self {
        Self {
            digit,
            is_sensitive: false,
        }
    }

    /// A key for those with [`Permissions::can_receive_call_input`](crate::Permissions::can_receive_call_input).
    #[must_use]
    pub fn sensitive(digit: char) -> Self {
        Self {
            digit,
            is_sensitive: true,
        }
    }
}

impl From<Key> for Data {
    fn from(key: Key) -> Self {
        Self {
            from: Sender::default(),
            packet: Bytes::new(),
            is_reliable: true,
            key: Some(key.digit),
            is_sensitive: key.is_sensitive,
            to: Vec::new(),
        }
    }
}

/// An event in a room, for one of its participants.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum RoomEvent {
    /// The room has something to hear: an audio track, or another phone.
    Heard,
    /// The agent of a caller with a wait policy has left.
    Unattended,
    /// The call is alone, and no agent is coming: that has failed for good, or no worker takes its job. Repeated while
    /// this lasts.
    Abandoned(ReasonCode),
    /// The other party has left this call's bridge (calls that end together), but this call is marked to stay in the
    /// room.
    BridgeEnded,
    /// The other party leaves this call's bridge, and its peer has sent this cause. Precedes the end of the bridge.
    OtherPartyCause(Q850Cause),
    /// The state of the other calls has changed. It is [`OtherParty::Normal`] when a call enters a room.
    OtherParty(OtherParty),
    /// The call is answered, and a recorder is in its room.
    Recorded,
    /// From a room on another node: somebody has begun or ceased to speak. On this node, the call's leg reports that.
    Speech(SpeechEvent),
    /// A fault for the call's record, such as a missing agent worker. May be repeated.
    Fault(ReasonCode),
    /// The participant was removed. It need not leave the room itself.
    Removed(RemovalReason),
    /// Another node has admitted the participant.
    Entered {
        /// Whether the room already has something to hear.
        heard: bool,
    },
    /// The participant could not join a room on another node.
    NotEntered(NotEntered),
    /// The node of the room is lost, and no other node has taken the participant.
    Lost,
}

impl RoomEvent {
    /// [`Self::Heard`] or [`Self::Unattended`].
    #[must_use]
    pub fn of_attendance(is_heard: bool) -> Self {
        if is_heard {
            Self::Heard
        } else {
            Self::Unattended
        }
    }
}

/// Why a participant could not join a room on another node.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum NotEntered {
    /// The room has its maximum number of participants.
    Full,
    /// The project has no space for the metadata of the call or of its room.
    MetadataLimit,
    /// Another participant has the identity, and may not be replaced.
    IdentityTaken,
    /// The room is outside the caller's regions, no node inside can host it, or it has a call that must stay in other
    /// regions.
    OutsideResidency,
    /// No node that may host the room answers.
    Unreachable,
    /// The external server does not answer, or has been lost for too long.
    BackendUnreachable,
    /// The external server refuses the key or the participant.
    BackendRefused,
}

impl NotEntered {
    /// The code for the record of a call.
    #[must_use]
    pub fn reason(self) -> ReasonCode {
        match self {
            Self::Full => ReasonCode::RoomFull,
            Self::MetadataLimit => ReasonCode::MetadataLimit,
            Self::IdentityTaken => ReasonCode::IdentityTaken,
            Self::OutsideResidency => ReasonCode::OutsideRegions,
            Self::Unreachable => ReasonCode::RoomLost,
            Self::BackendUnreachable => ReasonCode::LiveKitUnreachable,
            Self::BackendRefused => ReasonCode::LiveKitRefused,
        }
    }
}

impl From<JoinError> for NotEntered {
    fn from(error: JoinError) -> Self {
        match error {
            JoinError::Full { .. } => Self::Full,
            JoinError::MetadataLimit(_) => Self::MetadataLimit,
            JoinError::IdentityTaken => Self::IdentityTaken,
            JoinError::OutsideResidency => Self::OutsideResidency,
        }
    }
}
