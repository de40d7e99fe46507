//! Decodes any received stream to 8 kHz, so that it can be compared with its source.

use ropus::{Channels, DecodeMode};
use tandem_audio::{Decoder, EDGE_FRAME};
use tandem_rtp_proto::Codec;

pub const RATE: u32 = 8_000;
/// Samples in 20 ms.
pub const FRAME: usize = 160;

pub struct NarrowDecoder {
    opus: ropus::Decoder,
    pcmu: Decoder,
}

impl NarrowDecoder {
    pub fn new() -> Self {
        Self {
            opus: ropus::Decoder::new(RATE, Channels::Mono).expect("a rate of Opus"),
            pcmu: Decoder::without_concealment(Codec::Pcmu),
        }
    }

    /// Returns silence for anything but 20 ms of Opus or PCMU, because no sender of the generator causes that.
    pub fn decode(&mut self, codec: Codec, payload: &[u8]) -> [i16; FRAME] {
        let mut frame = [0; FRAME];
        if codec == Codec::Pcmu && payload.len() == FRAME {
            frame.copy_from_slice(self.pcmu.decode(payload, &mut [0; EDGE_FRAME]));
        } else if codec == Codec::Opus {
            let decoded = self.opus.decode(payload, &mut frame, DecodeMode::Normal);
            if decoded.ok() != Some(FRAME) {
                frame.fill(0);
            }
        }
        frame
    }
}
