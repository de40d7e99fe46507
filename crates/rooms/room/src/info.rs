use tandem_model::{
    Attributes, CallStatus, ParticipantSid, RoomName, RoomSid, Timestamp, attribute,
};

use crate::{ClientFeatures, ParticipantKind, Permissions, TrackInfo};

/// A snapshot of a room.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct RoomInfo {
    /// Unique to this instance of the room. A later room of the same name has another one.
    pub sid: RoomSid,
    pub name: RoomName,
    /// Seconds until the room ends if no participant joins.
    pub empty_timeout_s: u32,
    /// Seconds until the room ends after the last participant has left.
    pub departure_timeout_s: u32,
    /// The maximum number of participants; 0 means no limit.
    pub max_participants: u32,
    pub created_at: Timestamp,
    /// Set by API clients; not interpreted.
    pub metadata: Box<str>,
    /// The number of participants, without recorders.
    pub participants: u32,
    /// The number of participants that publish a track.
    pub publishers: u32,
    /// Whether a recorder is in the room.
    pub is_recorded: bool,
}

/// A snapshot of a participant.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct ParticipantInfo {
    /// Unique to this participation. A participant that joins again has another one.
    pub sid: ParticipantSid,
    /// Unique in the room.
    pub identity: Box<str>,
    /// The display name.
    pub name: Box<str>,
    /// Set by API clients; not interpreted.
    pub metadata: Box<str>,
    /// Key-value pairs, such as `sip.callStatus`.
    pub attributes: Attributes,
    pub kind: ParticipantKind,
    pub joined_at: Timestamp,
    /// Incremented on each visible change.
    pub version: u32,
    pub permissions: Permissions,
    pub client: ClientFeatures,
    /// The published tracks, in the order in which they were published.
    pub tracks: Vec<TrackInfo>,
}

impl ParticipantInfo {
    /// Whether this participant would be displaced if the call with this `sip.callID` joined under its identity.
    /// `false` if the participant is that same call, as after the loss of its gateway, or a call that is hanging up.
    #[must_use]
    pub fn is_replaced_by(&self, call: &str) -> bool {
        let is_same_call = self
            .attributes
            .get(attribute::CALL_ID)
            .is_some_and(|id| **id == *call);
        let is_leaving = CallStatus::of(&self.attributes) == Some(CallStatus::Hangup);
        self.kind != ParticipantKind::Sip || !(is_same_call || is_leaving)
    }
}
