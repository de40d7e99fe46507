//! The forms that a frame of 20 ms takes: as it comes from the jitter buffer, decoded, and encoded for a peer.

use std::ops::Deref;
use std::sync::Arc;
use std::time::Instant;

use tandem_audio::{EDGE_FRAME, PcmFrame};
use tandem_rtp_proto::{Codec, Frame, Part};

/// 20 ms of audio from a peer, as received.
pub(crate) enum InputFrame {
    Payload([u8; Codec::FRAME_OCTETS]),
    /// Two parts of 10 ms, for Opus.
    Parts(Box<[Part; 2]>),
    /// The linear audio of a bot's media stream, at the rate of its codec.
    Samples(Box<PcmFrame>),
    Lost,
    /// Lost. The following Opus packet may contain a copy.
    LostBefore(Arc<[u8]>),
    /// Generated comfort noise, while the peer sends no audio.
    Noise(Box<[i16; EDGE_FRAME]>),
    /// The peer sends no audio, and none is made up.
    Nothing,
}

impl InputFrame {
    /// Whether the audio is the peer's own, and not made up for a gap.
    pub(crate) fn is_received(&self) -> bool {
        matches!(self, Self::Payload(_) | Self::Parts(_) | Self::Samples(_))
    }

    /// Whether an Opus sender announces a pause with this frame: such a packet has two octets at most (RFC 6716 §2.1.9,
    /// §3.2.1).
    pub(crate) fn is_dtx(&self) -> bool {
        matches!(self, Self::Parts(parts) if parts[1].octets.len() <= 2)
    }
}

impl From<Frame<'_>> for InputFrame {
    fn from(frame: Frame<'_>) -> Self {
        match frame {
            Frame::Packet(payload) => Self::Payload(*payload),
            Frame::Parts(parts) => Self::Parts(Box::new(parts)),
            Frame::Lost => Self::Lost,
            Frame::LostBefore(follower) => Self::LostBefore(follower),
            Frame::Empty => Self::Nothing,
        }
    }
}

/// 20 ms of audio from a peer, decoded.
pub(crate) struct Voice {
    pub(crate) frame: PcmFrame,
    /// In dB below full scale.
    pub(crate) level_below: u8,
    /// Advances by exactly 20 ms while the peer is heard.
    pub(crate) at: Instant,
}

/// 20 ms of encoded audio for a peer. Only Opus payloads vary in length.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(crate) struct Payload {
    octets: [u8; Codec::FRAME_OCTETS],
    length: usize,
}

impl Payload {
    /// The first `length` octets of `octets`.
    pub(crate) fn new(octets: [u8; Codec::FRAME_OCTETS], length: usize) -> Self {
        let length = length.min(octets.len());
        Self { octets, length }
    }

    /// The whole payload, for codecs with a fixed length.
    pub(crate) fn frame(&self) -> &[u8; Codec::FRAME_OCTETS] {
        &self.octets
    }
}

impl From<[u8; Codec::FRAME_OCTETS]> for Payload {
    fn from(octets: [u8; Codec::FRAME_OCTETS]) -> Self {
        Self::new(octets, Codec::FRAME_OCTETS)
    }
}

impl Deref for Payload {
    type Target = [u8];

    fn deref(&self) -> &[u8] {
        &self.octets[..self.length]
    }
}
