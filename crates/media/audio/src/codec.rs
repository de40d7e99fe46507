use audio_codec::g722::{G722Decoder, G722Encoder};
use audio_codec::pcma::{PcmaDecoder, PcmaEncoder};
use audio_codec::pcmu::{PcmuDecoder, PcmuEncoder};
use audio_codec::{Decoder as _, Encoder as _};
use tandem_rtp_proto::sdp::OpusPreferences;
use tandem_rtp_proto::{Codec, Part};

use crate::EDGE_FRAME;
use crate::conceal::Concealer;
use crate::frame::frame_len;
use crate::opus::{self, PacketDecoder};

/// Decodes the payloads of one stream and conceals lost ones.
pub struct Decoder {
    codec: Codec,
    sample_rate: u32,
    state: DecoderState,
    /// None for Opus, which has its own concealment, and for [`Decoder::without_concealment`].
    concealer: Option<Concealer>,
}

enum DecoderState {
    Opus(Box<PacketDecoder>),
    Pcmu(PcmuDecoder),
    Pcma(PcmaDecoder),
    G722(Box<G722Decoder>),
}

impl Decoder {
    /// A decoder at the start of a stream, with concealment.
    #[must_use]
    pub fn new(codec: Codec) -> Self {
        let concealer = match codec {
            Codec::Opus => None,
            Codec::G722 | Codec::Pcmu | Codec::Pcma => Some(Concealer::new(codec.sample_rate())),
        };
        Self {
            concealer,
            ..Self::without_concealment(codec)
        }
    }

    /// A decoder without concealment, for complete audio: [`conceal`](Self::conceal) writes no samples unless the codec
    /// is Opus.
    #[must_use]
    pub fn without_concealment(codec: Codec) -> Self {
        let state = match codec {
            Codec::Opus => DecoderState::Opus(Box::new(PacketDecoder::new(codec.sample_rate()))),
            Codec::Pcmu => DecoderState::Pcmu(PcmuDecoder::new()),
            Codec::Pcma => DecoderState::Pcma(PcmaDecoder::new()),
            Codec::G722 => DecoderState::G722(Box::new(G722Decoder::new())),
        };
        Self {
            codec,
            sample_rate: codec.sample_rate(),
            state,
            concealer: None,
        }
    }

    /// An Opus decoder at 8,000, 16,000 or 48,000 Hz. A lower rate takes less time, and saves the resampler.
    #[must_use]
    pub fn opus(sample_rate: u32) -> Self {
        Self {
            codec: Codec::Opus,
            sample_rate,
            state: DecoderState::Opus(Box::new(PacketDecoder::new(sample_rate))),
            concealer: None,
        }
    }

    /// The rate of the decoded audio, in hertz.
    #[must_use]
    pub fn sample_rate(&self) -> u32 {
        self.sample_rate
    }

    #[must_use]
    pub fn codec(&self) -> Codec {
        self.codec
    }

    /// Decodes 20 ms at [`Self::sample_rate`]. For Opus, `payload` is a whole packet.
    pub fn decode<'a>(&mut self, payload: &[u8], samples: &'a mut [i16; EDGE_FRAME]) -> &'a [i16] {
        let count = frame_len(self.sample_rate);
        let decoded = match &mut self.state {
            DecoderState::Opus(decoder) => {
                decoder.decode(payload, &mut samples[..count]);
                Ok(count)
            }
            DecoderState::Pcmu(decoder) => decoder.decode_into(payload, samples),
            DecoderState::Pcma(decoder) => decoder.decode_into(payload, samples),
            DecoderState::G722(decoder) => decoder.decode_into(payload, samples),
        };
        let frame = &mut samples[..count];
        // A frame of a whole number of samples always decodes.
        debug_assert_eq!(decoded.ok(), Some(count));
        if let Some(concealer) = &mut self.concealer {
            concealer.receive(frame);
        }
        frame
    }

    /// Decodes 20 ms of Opus from two parts of 10 ms, each of which names the packet that contains it.
    pub fn assemble<'a>(
        &mut self,
        parts: &[Part; 2],
        samples: &'a mut [i16; EDGE_FRAME],
    ) -> &'a [i16] {
        let frame = &mut samples[..frame_len(self.sample_rate)];
        if let DecoderState::Opus(decoder) = &mut self.state {
            decoder.assemble(parts, frame);
        }
        frame
    }

    /// Generates 20 ms in place of a lost frame.
    pub fn conceal<'a>(&mut self, samples: &'a mut [i16; EDGE_FRAME]) -> &'a [i16] {
        self.conceal_from(None, samples)
    }

    /// Generates 20 ms in place of a lost frame. With Opus, the next packet, `follower`, may contain a copy of it
    /// (RFC 6716 §2.1.7).
    pub fn recover<'a>(
        &mut self,
        follower: &[u8],
        samples: &'a mut [i16; EDGE_FRAME],
    ) -> &'a [i16] {
        self.conceal_from(Some(follower), samples)
    }

    fn conceal_from<'a>(
        &mut self,
        follower: Option<&[u8]>,
        samples: &'a mut [i16; EDGE_FRAME],
    ) -> &'a [i16] {
        let frame = &mut samples[..frame_len(self.sample_rate)];
        match (&mut self.state, &mut self.concealer) {
            (DecoderState::Opus(decoder), _) => decoder.conceal(follower, frame),
            (_, Some(concealer)) => concealer.conceal(frame),
            (_, None) => {}
        }
        frame
    }
}

/// Encodes the payloads of one stream.
pub struct Encoder {
    codec: Codec,
    state: EncoderState,
}

enum EncoderState {
    Opus(Box<opus::PacketEncoder>),
    Pcmu(PcmuEncoder),
    Pcma(PcmaEncoder),
    G722(Box<G722Encoder>),
}

impl Encoder {
    /// An encoder at the start of a stream.
    #[must_use]
    pub fn new(codec: Codec) -> Self {
        let state = match codec {
            Codec::Opus => return Self::opus(OpusPreferences::default()),
            Codec::Pcmu => EncoderState::Pcmu(PcmuEncoder::new()),
            Codec::Pcma => EncoderState::Pcma(PcmaEncoder::new()),
            Codec::G722 => EncoderState::G722(Box::new(G722Encoder::new())),
        };
        Self { codec, state }
    }

    /// An Opus encoder with the parameters that the peer requested in SDP.
    #[must_use]
    pub fn opus(preferences: OpusPreferences) -> Self {
        Self {
            codec: Codec::Opus,
            state: EncoderState::Opus(Box::new(opus::PacketEncoder::new(preferences))),
        }
    }

    #[must_use]
    pub fn codec(&self) -> Codec {
        self.codec
    }

    /// Encodes 20 ms, sampled at [`crate::encoder_rate`], and returns the length of the payload in octets.
    pub fn encode(&mut self, samples: &[i16], payload: &mut [u8; Codec::FRAME_OCTETS]) -> usize {
        if let EncoderState::Opus(encoder) = &mut self.state {
            return encoder.encode(samples, payload);
        }
        let samples = &samples[..self.codec.frame_samples()];
        let encoded = match &mut self.state {
            EncoderState::Opus(_) => return 0,
            EncoderState::Pcmu(encoder) => encoder.encode_into(samples, payload),
            EncoderState::Pcma(encoder) => encoder.encode_into(samples, payload),
            EncoderState::G722(encoder) => encoder.encode_into(samples, payload),
        };
        debug_assert_eq!(encoded.ok(), Some(Codec::FRAME_OCTETS));
        Codec::FRAME_OCTETS
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::tone::{Sine, power};

    #[test]
    fn every_codec_preserves_a_tone() {
        for codec in Codec::ALL {
            let rate = codec.sample_rate();
            let mut sine = Sine::new(1000.0, rate, 8000);
            let mut encoder = Encoder::new(codec);
            let mut decoder = Decoder::new(codec);
            let mut heard = Vec::new();
            for _ in 0..50 {
                let mut samples = [0; EDGE_FRAME];
                sine.fill(&mut samples[..codec.frame_samples()]);
                let mut payload = [0; Codec::FRAME_OCTETS];
                let length = encoder.encode(&samples[..codec.frame_samples()], &mut payload);
                heard.extend_from_slice(decoder.decode(&payload[..length], &mut samples));
            }
            let heard = &heard[heard.len() / 2..];
            let share = power(heard, 1000.0, rate) / power(heard, 1700.0, rate).max(1e-9);
            assert!(share > 1000.0, "{codec:?}: {share}");
        }
    }
}
