use std::time::Duration;

use tandem_audio::{Decoder, EDGE_FRAME, level_below};
use tandem_model::StreamFormat;
use tandem_rtp_proto::Codec;

/// The length of a frame, in milliseconds.
pub(crate) const FRAME_MILLIS: u64 = 20;
/// The loudest 16-bit sample that counts as silence: -54 dBFS. Resamplers add dither to the silence of a bot.
const SILENCE_LEVEL: u16 = 64;
/// The same level in µ-law, whose first segment has steps of 8.
const PCMU_SILENCE_LEVEL: u8 = 8;

/// The samples of a stream.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(crate) enum Encoding {
    Pcmu,
    /// 16 bits, little-endian, at this rate in Hz.
    Linear(u32),
}

impl Encoding {
    pub(crate) fn of(format: StreamFormat) -> Self {
        match format {
            StreamFormat::Twilio => Self::Pcmu,
            StreamFormat::Pcm(rate) => Self::Linear(rate),
        }
    }

    pub(crate) fn sample_len(self) -> usize {
        match self {
            Self::Pcmu => 1,
            Self::Linear(_) => 2,
        }
    }

    pub(crate) fn octets_per_second(self) -> usize {
        match self {
            Self::Pcmu => 8_000,
            Self::Linear(rate) => 2 * rate as usize,
        }
    }

    pub(crate) fn duration(self, octets: usize) -> Duration {
        Duration::from_millis(octets as u64 * 1_000 / self.octets_per_second() as u64)
    }

    /// The byte that fills a frame with silence.
    pub(crate) fn silence(self) -> u8 {
        match self {
            Self::Pcmu => 0xFF,
            Self::Linear(_) => 0,
        }
    }

    /// The level of a frame, in dB below full scale.
    pub(crate) fn level_below(self, frame: &[u8]) -> u8 {
        let mut samples = [0; EDGE_FRAME];
        if self == Self::Pcmu {
            let mut payload = [self.silence(); Codec::FRAME_OCTETS];
            payload
                .iter_mut()
                .zip(frame)
                .for_each(|(to, from)| *to = *from);
            let mut decoder = Decoder::without_concealment(Codec::Pcmu);
            return level_below(decoder.decode(&payload, &mut samples));
        }
        let pairs = frame.as_chunks().0;
        for (sample, pair) in samples.iter_mut().zip(pairs) {
            *sample = i16::from_le_bytes(*pair);
        }
        level_below(&samples[..pairs.len().min(EDGE_FRAME)])
    }

    /// The length of `audio` up to the end of its last audible sample, in bytes.
    pub(crate) fn audible_len(self, audio: &[u8]) -> usize {
        let last = match self {
            // The bits of µ-law are inverted, and the first one is the sign (G.711).
            Self::Pcmu => audio
                .iter()
                .rposition(|octet| !octet & 0x7F > PCMU_SILENCE_LEVEL),
            Self::Linear(_) => audio
                .as_chunks()
                .0
                .iter()
                .rposition(|sample| i16::from_le_bytes(*sample).unsigned_abs() > SILENCE_LEVEL),
        };
        last.map_or(0, |index| (index + 1) * self.sample_len())
    }
}
