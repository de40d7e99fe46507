//! A track and its packets on a WebRTC thread. The publisher is a client, or a *caller*: a participant on the phone. A
//! caller's audio may arrive twice, in the phone's codec and as an *Opus copy* for subscribers that need one. The
//! *meters* measure the speech level and the loss of a track.

use std::time::{Duration, Instant};

use bytes::Bytes;
use tandem_model::ParticipantSid;
use tandem_rtp_io::{Codec, TrackInput, TrackPacket};
use tandem_rtp_proto::opus_ms;

use crate::encoding::{Encoding, PhoneCodecs};
use crate::media::MediaKind;
use crate::quality::LossMeter;
use crate::speaker::SpeakerMeter;
use crate::{PeerId, TrackHeader};

/// The minimum time between keyframe requests to a publisher. A keyframe is as large as many other frames.
const KEYFRAME_REQUEST_INTERVAL: Duration = Duration::from_millis(500);
/// Opus copies in a row after which the caller's own packets are taken not to reach this node. A packet of 120 ms has six.
const MAX_UNMETERED_COPIES: u8 = 10;
/// G.711 and G.722 have 64 kbit/s.
const PHONE_OCTETS_PER_MS: usize = 8;
/// The duration that is assumed of a packet that states none.
const USUAL_PACKET_MS: u16 = 20;

/// A published track and its receivers.
pub(crate) struct Track {
    pub(crate) publisher: ParticipantSid,
    /// The publisher's connection; `None` for a caller, and for a track that comes from the node of its room.
    pub(crate) peer: Option<PeerId>,
    pub(crate) kind: MediaKind,
    pub(crate) is_encrypted: bool,
    pub(crate) subscribers: Vec<PeerId>,
    /// The room's mix, if it contains the track.
    pub(crate) mix: Option<TrackInput>,
    pub(crate) is_muted: bool,
    pub(crate) meter: SpeakerMeter,
    pub(crate) loss: LossMeter,
    /// The packets that the meters count, since a caller's audio may arrive twice.
    metered: Encoding,
    unmetered_copies: u8,
    /// Whether the publisher was given a bitrate limit.
    pub(crate) is_limited: bool,
    /// When the publisher was last asked for a keyframe.
    pub(crate) picture_requested_at: Option<Instant>,
}

/// A packet of audio or video on its way to the subscribers.
#[derive(Clone, PartialEq, Eq, Debug)]
pub(crate) struct MediaPacket {
    pub(crate) encoding: Encoding,
    pub(crate) sequence: u16,
    pub(crate) timestamp: u32,
    pub(crate) is_marked: bool,
    /// In dB below full scale.
    pub(crate) level_below: u8,
    pub(crate) payload: Bytes,
}

/// The result of offering a packet to subscribers. The results for several subscribers are combined with `max`.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Debug)]
pub(crate) enum Forwarded {
    Done,
    /// A subscriber wants this audio of a caller as Opus.
    NeedsCopy,
}

impl Forwarded {
    /// The result for a subscriber that gets these codecs unchanged.
    pub(crate) fn to(kept: PhoneCodecs, packet: &MediaPacket) -> Self {
        if kept.needs_copy_of(packet.encoding) {
            Self::NeedsCopy
        } else {
            Self::Done
        }
    }
}

impl Track {
    pub(crate) fn new(header: &TrackHeader) -> Self {
        Self {
            publisher: header.publisher.clone(),
            peer: None,
            kind: header.kind,
            is_encrypted: header.is_encrypted,
            subscribers: Vec::new(),
            mix: None,
            is_muted: false,
            meter: SpeakerMeter::default(),
            loss: LossMeter::default(),
            metered: Encoding::Common,
            unmetered_copies: 0,
            is_limited: false,
            picture_requested_at: None,
        }
    }

    /// Whether the publisher should be asked for a keyframe now. If not, a subscriber asks again.
    pub(crate) fn may_request_picture(&mut self, now: Instant) -> bool {
        let last = self.picture_requested_at;
        let is_due = self.kind == MediaKind::Video
            && last.is_none_or(|last| now.duration_since(last) >= KEYFRAME_REQUEST_INTERVAL);
        if is_due {
            self.picture_requested_at = Some(now);
        }
        is_due
    }

    /// Gives a packet to the room's mix, and to the meters.
    pub(crate) fn receive(&mut self, packet: &MediaPacket, is_muted: bool) {
        if !self.select_metered(packet.encoding) {
            return;
        }
        // Muted packets are counted, too, or they would look like a loss.
        self.loss.add(packet.sequence);
        if is_muted {
            return;
        }
        self.meter.add(packet.level_below, packet.audio_ms());
        if let Some(mix) = &self.mix
            && self.kind == MediaKind::Audio
        {
            mix.push(&TrackPacket {
                codec: Codec::Opus,
                original: Codec::Opus,
                sequence: packet.sequence,
                timestamp: packet.timestamp,
                level_below: packet.level_below,
                payload: packet.payload.to_vec(),
            });
        }
    }

    /// Whether the meters count a packet: the publisher's own, or copies if this node gets nothing else. A change
    /// between the two restarts the loss meter.
    fn select_metered(&mut self, encoding: Encoding) -> bool {
        if matches!(encoding, Encoding::OpusCopy(_)) {
            if self.unmetered_copies < MAX_UNMETERED_COPIES {
                self.unmetered_copies += 1;
                return false;
            }
        } else {
            self.unmetered_copies = 0;
        }
        if std::mem::replace(&mut self.metered, encoding) != encoding {
            self.loss.restart();
        }
        true
    }
}

impl MediaPacket {
    /// The duration of a packet of audio.
    fn audio_ms(&self) -> u16 {
        let ms = match self.encoding {
            Encoding::Phone(_) => u16::try_from(self.payload.len() / PHONE_OCTETS_PER_MS).ok(),
            // End-to-end encryption leaves the first octet of Opus readable.
            Encoding::Common | Encoding::OpusCopy(_) => opus_ms(&self.payload),
        };
        ms.unwrap_or(USUAL_PACKET_MS)
    }

    /// A packet without a level counts as silent.
    pub(crate) fn from_rtp(packet: rtc::rtp::Packet, level_extension: Option<u8>) -> Self {
        let level = level_extension.and_then(|number| packet.header.get_extension(number));
        let level = level.and_then(|level| level.first().copied());
        Self {
            encoding: Encoding::Common,
            sequence: packet.header.sequence_number,
            timestamp: packet.header.timestamp,
            is_marked: packet.header.marker,
            // The top bit is the flag for voice activity (RFC 6464 §3).
            level_below: level.unwrap_or(u8::MAX) & 0x7f,
            payload: packet.payload,
        }
    }
}

impl From<TrackPacket> for MediaPacket {
    fn from(packet: TrackPacket) -> Self {
        let encoding = match (packet.codec, packet.original) {
            (Codec::Opus, Codec::Opus) => Encoding::Common,
            (Codec::Opus, original) => Encoding::OpusCopy(original),
            (codec, _) => Encoding::Phone(codec),
        };
        Self {
            encoding,
            sequence: packet.sequence,
            timestamp: packet.timestamp,
            is_marked: false,
            level_below: packet.level_below,
            payload: packet.payload.into(),
        }
    }
}
