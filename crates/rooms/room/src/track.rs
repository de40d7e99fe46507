use std::collections::BTreeSet;

use tandem_model::{ParticipantSid, TrackId, VoiceRole};

/// A track that a participant publishes.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct TrackInfo {
    /// Unique in the room.
    pub id: TrackId,
    /// Chosen by the publisher; not interpreted.
    pub name: Box<str>,
    pub kind: TrackKind,
    pub source: TrackSource,
    /// Whether its media is stopped for all subscribers. The track of a call is also shown as muted during a hold.
    pub is_muted: bool,
    /// The size of a video in pixels, as its publisher states it; 0 for audio.
    pub width: u32,
    pub height: u32,
    pub features: TrackFeatures,
}

/// Properties of a track that its subscribers must know.
#[derive(Clone, PartialEq, Eq, Default, Debug)]
pub struct TrackFeatures {
    /// LiveKit's `Encryption.Type`; 0 without end-to-end encryption. Encrypted audio cannot be mixed.
    pub encryption: i32,
    /// Values of LiveKit's `AudioTrackFeature`; not interpreted.
    pub audio: Vec<i32>,
}

/// The medium of a track.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Debug)]
pub enum TrackKind {
    Audio,
    Video,
}

/// The device or screen that a track comes from. Values on the wire are those of LiveKit's `TrackSource`.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Debug)]
pub enum TrackSource {
    Unknown,
    Camera,
    Microphone,
    ScreenShare,
    ScreenShareAudio,
}

/// A published track and its open media paths.
pub(crate) struct Track {
    pub(crate) info: TrackInfo,
    /// Participants that receive the track on its own.
    pub(crate) subscribers: BTreeSet<ParticipantSid>,
    /// Participants that would receive the track if they were in the publisher's audience.
    pub(crate) denied: BTreeSet<ParticipantSid>,
    /// Whether the room's mix contains the track.
    pub(crate) is_mixed: bool,
    /// Phones that hear the mix without this track.
    pub(crate) unheard_by: BTreeSet<ParticipantSid>,
    /// Whether the publisher has been told of a subscriber.
    pub(crate) has_had_listener: bool,
    /// Whether the media is stopped for all.
    pub(crate) is_stopped: bool,
    /// Whether the media is stopped for clients.
    pub(crate) is_withheld: bool,
    /// The last [`Output::SetRole`](crate::Output::SetRole).
    pub(crate) role: VoiceRole,
}

impl Track {
    pub(crate) fn new(info: TrackInfo) -> Self {
        Self {
            info,
            subscribers: BTreeSet::new(),
            denied: BTreeSet::new(),
            is_mixed: false,
            unheard_by: BTreeSet::new(),
            has_had_listener: false,
            is_stopped: false,
            is_withheld: false,
            role: VoiceRole::Person,
        }
    }
}
