use tandem_model::{Attributes, ParticipantSid, Timestamp};

use crate::track::Track;
use crate::{Audience, ParticipantInfo, ParticipantKind, TrackInfo, TrackKind, TrackSource};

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

/// The abilities of a participant's program, by which other clients choose formats. Not interpreted.
#[derive(Clone, PartialEq, Eq, Default, Debug)]
pub struct ClientFeatures {
    /// LiveKit's `client_protocol`; 0 for the simplest formats.
    pub protocol: i32,
    /// Values of LiveKit's `ClientInfo.Capability`.
    pub capabilities: Vec<i32>,
}

/// Restrictions of a participant. By default, there are none.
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
        match can_publish {
            false => Self::Forbidden,
            true if sources.is_empty() => Self::All,
            true => Self::Only(sources),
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

/// One participation, from joining to leaving.
pub(crate) struct Participant {
    pub(crate) profile: Profile,
    pub(crate) tracks: Vec<Track>,
    pub(crate) audience: Audience,
    pub(crate) version: u32,
    /// Whether the participant has had something to hear.
    pub(crate) is_heard: bool,
    /// Whether the caller has a wait policy. Then `is_heard` requires an attendant: an agent or a person with audio.
    pub(crate) needs_attendant: bool,
    /// Whether the participant is connected to the room's mix.
    pub(crate) hears_mix: bool,
    /// Whether the participant's media can flow. A client is in the room before that.
    pub(crate) is_connected: bool,
    /// Whether the participant has had [`Notification::EncryptedAudio`](crate::Notification::EncryptedAudio).
    pub(crate) knows_encryption: bool,
}

impl Participant {
    pub(crate) fn new(profile: Profile, is_heard: bool) -> Self {
        Self {
            needs_attendant: profile.has_wait_policy(),
            profile,
            tracks: Vec::new(),
            audience: Audience::All,
            version: 1,
            is_heard,
            hears_mix: false,
            is_connected: false,
            knows_encryption: false,
        }
    }

    /// Whether the participant follows the room by signalling, and not only by its sound.
    pub(crate) fn sees_room(&self) -> bool {
        matches!(self.profile.reception, Reception::Tracks { .. })
    }

    pub(crate) fn is_dependent(&self) -> bool {
        self.profile.kind.is_dependent()
    }

    pub(crate) fn is_recorder(&self) -> bool {
        self.profile.kind == ParticipantKind::Egress
    }

    pub(crate) fn can_subscribe(&self) -> bool {
        self.profile.permissions.can_subscribe
    }

    /// Whether the participant is subscribed to a publisher's track without a request. In the room `echo`, participants
    /// receive their own tracks and no others.
    pub(crate) fn auto_subscribes(
        &self,
        publisher: &ParticipantSid,
        kind: TrackKind,
        is_echo: bool,
    ) -> bool {
        let is_wanted = match self.profile.reception {
            Reception::Mix => is_echo && kind == TrackKind::Audio,
            Reception::Tracks { auto_subscribe } => auto_subscribe,
        };
        is_wanted && self.can_subscribe() && (self.profile.sid == *publisher) == is_echo
    }

    pub(crate) fn info(&self) -> ParticipantInfo {
        let profile = &self.profile;
        let is_held = self.hold().is_some();
        let shown = |track: &Track| TrackInfo {
            is_muted: track.info.is_muted || is_held,
            ..track.info.clone()
        };
        ParticipantInfo {
            sid: profile.sid.clone(),
            identity: profile.identity.clone(),
            name: profile.name.clone(),
            metadata: profile.metadata.clone(),
            attributes: profile.attributes.clone(),
            kind: profile.kind,
            joined_at: profile.joined_at,
            version: self.version,
            permissions: profile.permissions.clone(),
            client: profile.client.clone(),
            tracks: self.tracks.iter().map(shown).collect(),
        }
    }
}
