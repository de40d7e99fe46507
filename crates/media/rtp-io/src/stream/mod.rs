//! Audio for programs, such as bots behind a WebSocket: frames of 20 ms without packets, sequence numbers or pauses. A
//! *stream* is heard and hears like a phone. A *tap* only gets a copy of one direction of a call.

mod ends;
mod feed;
mod tap;
#[cfg(test)]
mod tests;
mod writer;

use tandem_rtp_proto::Codec;

pub(crate) use self::ends::StreamEnds;
pub(crate) use self::tap::Tap;

/// Octets of the longest frame: 20 ms of 16-bit samples at 24 kHz.
const MAX_FRAME_LEN: usize = 960;
/// The µ-law octet of a zero sample.
const PCMU_SILENCE: u8 = 0xff;

/// The encoding of a stream's frames, which are mono.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum StreamAudio {
    /// G.711 µ-law at 8 kHz. The octets of a PCMU phone pass unchanged.
    Pcmu,
    /// Signed 16-bit little-endian samples at this rate: 8,000, 16,000 or 24,000 Hz. Another rate counts as the next
    /// lower of these, or as 8,000.
    Linear(u32),
}

impl StreamAudio {
    /// In hertz.
    #[must_use]
    pub fn rate(self) -> u32 {
        match self {
            Self::Linear(24_000..) => 24_000,
            Self::Linear(16_000..) => 16_000,
            Self::Linear(_) | Self::Pcmu => 8_000,
        }
    }

    /// The octets of 20 ms.
    #[must_use]
    pub fn frame_len(self) -> usize {
        match self {
            Self::Pcmu => Codec::FRAME_OCTETS,
            Self::Linear(_) => self.rate() as usize / 50 * size_of::<i16>(),
        }
    }

    /// The cheapest codec that keeps the band of this audio. It is used to other nodes and to WebRTC clients.
    #[must_use]
    pub fn codec(self) -> Codec {
        match self.rate() {
            8_000 => Codec::Pcmu,
            16_000 => Codec::G722,
            _ => Codec::Opus,
        }
    }
}

/// Receives audio as frames. Called on a media thread; it must not block.
pub trait FrameSink: Send + Sync + 'static {
    /// Takes 20 ms, which are [`StreamAudio::frame_len`] octets. Frames come as their packets arrive, 50 a second on
    /// average; pauses are filled with silence.
    fn frame(&self, audio: &[u8]);

    /// Follows a batch of frames, so that their reader is woken once for all.
    fn flush(&self) {}
}

/// Supplies the audio of a stream. Called on a media thread; it must not block.
pub trait FrameSource: Send + Sync + 'static {
    /// Fills all of `audio` with the next 20 ms, or returns `false` if there is nothing to play. Called every 20 ms, also
    /// while nobody listens. The frame leaves for the phones of this node at once.
    fn next_frame(&self, audio: &mut [u8]) -> bool;
}

/// The direction of a leg's audio that a tap copies.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum TapSide {
    /// The audio from the peer.
    Received,
    /// The audio for the peer, with prompts and music.
    Sent,
}
