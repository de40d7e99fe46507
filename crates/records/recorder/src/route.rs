use std::ops::Range;

use tandem_model::{ParticipantSid, TrackId};
use tandem_rooms::{ParticipantKind, VoiceSource};

/// Sends some voices of a room to channels of a file.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct Route {
    /// The voices that the route applies to.
    pub voices: Voices,
    /// Their place in the file.
    pub channels: Channels,
}

/// A selection of the audio tracks of a room.
#[derive(Clone, PartialEq, Eq, Debug)]
pub enum Voices {
    /// Every track.
    All,
    /// One track.
    Track(TrackId),
    /// The tracks of one participant.
    Participant(ParticipantSid),
    /// The tracks of all participants of one kind.
    Kind(ParticipantKind),
}

/// The channels that a voice is written to.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Channels {
    /// The voice is not recorded.
    Neither,
    /// The first channel.
    Left,
    /// The second channel of a stereo file.
    Right,
    /// Both channels, or the only one.
    Both,
}

impl Voices {
    pub(crate) fn contains(&self, source: &VoiceSource) -> bool {
        match self {
            Self::All => true,
            Self::Track(track) => source.track == *track,
            Self::Participant(sid) => source.publisher == *sid,
            Self::Kind(kind) => source.kind == *kind,
        }
    }
}

impl Channels {
    pub(crate) fn needs_stereo(self) -> bool {
        matches!(self, Self::Left | Self::Right)
    }

    /// The indexes of these channels in a file with `count` channels.
    pub(crate) fn indexes(self, count: u8) -> Range<usize> {
        match self {
            Self::Neither => 0..0,
            Self::Left => 0..1,
            Self::Right => 1..2,
            Self::Both => 0..usize::from(count),
        }
    }
}
