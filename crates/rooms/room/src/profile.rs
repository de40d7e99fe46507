//! The description of a participant, as its adapter gives it to the room.

use tandem_model::{Attributes, ParticipantSid, Timestamp, WaitPolicy, attribute};

use crate::TrackSource;

/// A participant as it joins a room.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct Profile {
    /// Unique to this participation.
    pub sid: ParticipantSid,
    /// Unique in the room: a participant that already has it is removed.
    pub identity: Box<str>,
    /// The display name.
    pub name: Box<str>,
    /// For API clients; not interpreted.
    pub metadata: Box<str>,
    /// Key-value pairs, such as `sip.callStatus`.
    pub attributes: Attributes,
    pub kind: ParticipantKind,
    pub joined_at: Timestamp,
    pub permissions: Permissions,
    pub reception: Reception,
    pub client: ClientFeatures,
}

impl Profile {
    /// Whether this is a caller whose rule has a [`WaitPolicy`].
    pub(crate) fn has_wait_policy(&self) -> bool {
        // The calls of a conference hear each other, which waiting callers do not.
        self.kind == ParticipantKind::Sip
            && !self.attributes.contains_key(attribute::CONFERENCE)
            && matches!(WaitPolicy::of(&self.attributes), Ok(Some(_)))
    }
}

/// The kind of a participant. Values on the wire are those of LiveKit's `ParticipantInfo.Kind`.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum ParticipantKind {
    /// A LiveKit client.
    Standard,
    /// A phone call.
    Sip,
    /// An agent.
    Agent,
    /// A recorder.
    Egress,
    /// A bot behind a WebSocket. It has a leg (an audio stream in the media engine) like a phone, and serves callers
    /// like an agent. LiveKit's `CONNECTOR`.
    Stream,
}

impl ParticipantKind {
    /// Whether the participant only serves others. It then neither keeps a room alive nor counts towards its maximum.
    #[must_use]
    pub fn is_dependent(self) -> bool {
        matches!(self, Self::Agent | Self::Egress | Self::Stream)
    }

    /// Whether the participant is a program that talks to callers.
    #[must_use]
    pub fn is_bot(self) -> bool {
        matches!(self, Self::Agent | Self::Stream)
    }

    /// Whether the participant's audio is a leg of the media engine, for which the room publishes a track.
    #[must_use]
    pub fn has_leg(self) -> bool {
        matches!(self, Self::Sip | Self::Stream)
    }
}

/// The abilities of a participant's program, by which other clients choose formats. Not interpreted.
#[derive(Clone, PartialEq, Eq, Default, Debug)]
pub struct ClientFeatures {
    /// LiveKit's `client_protocol`; 0 for the simplest formats.
    pub protocol: i32,
    /// Values of LiveKit's `ClientInfo.Capability`.
    pub capabilities: Vec<i32>,
}

/// A participant's permissions. By default, it may do everything but receive sensitive input.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct Permissions {
    /// Whether the participant may receive tracks of others.
    pub can_subscribe: bool,
    /// The tracks that the participant may publish.
    pub publishing: Publishing,
    /// Whether the participant may send messages to others.
    pub can_publish_data: bool,
    /// Whether the participant may change its own name, metadata and attributes.
    pub can_update_metadata: bool,
    /// Whether the participant gets the keys that a caller presses during a sensitive input. Off by default.
    pub can_receive_call_input: bool,
    /// Whether the other participants do not see this one.
    pub is_hidden: bool,
}

/// The tracks that a participant may publish.
#[derive(Clone, PartialEq, Eq, Debug)]
pub enum Publishing {
    All,
    /// Only tracks from these sources.
    Only(Vec<TrackSource>),
    Forbidden,
}

/// The form in which a participant receives the tracks of others.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Reception {
    /// One stream with the mixed audio of all others, as for a phone.
    Mix,
    /// Each subscribed track on its own.
    Tracks {
        /// Whether the participant is subscribed to every track without a request.
        auto_subscribe: bool,
    },
}

impl Publishing {
    /// From LiveKit's `canPublish` and `canPublishSources`, where an empty list allows all sources.
    #[must_use]
    pub fn new(can_publish: bool, sources: Vec<TrackSource>) -> Self {
        if !can_publish {
            Self::Forbidden
        } else if sources.is_empty() {
            Self::All
        } else {
            Self::Only(sources)
        }
    }

    /// LiveKit's `canPublishSources`.
    #[must_use]
    pub fn sources(&self) -> &[TrackSource] {
        match self {
            Self::All | Self::Forbidden => &[],
            Self::Only(sources) => sources,
        }
    }
}

impl Default for Permissions {
    fn default() -> Self {
        Self {
            can_subscribe: true,
            publishing: Publishing::All,
            can_publish_data: true,
            can_update_metadata: true,
            can_receive_call_input: false,
            is_hidden: false,
        }
    }
}

impl Permissions {
    /// Whether a track from this source may be published.
    #[must_use]
    pub fn allow_source(&self, source: TrackSource) -> bool {
        match &self.publishing {
            Publishing::All => true,
            Publishing::Only(sources) => sources.contains(&source),
            Publishing::Forbidden => false,
        }
    }
}
