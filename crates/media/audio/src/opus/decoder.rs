use opus::{Channels, Decoder};
use tandem_rtp_proto::{Part, opus_ms};

/// An Opus decoder for one channel. Its rate is independent of the sender's (RFC 6716 §2).
pub(crate) struct PacketDecoder {
    decoder: Decoder,
    samples_per_ms: usize,
    /// The packet that `samples` were decoded from, as [`Part::at`]. `None` after [`decode`](Self::decode).
    packet: Option<i64>,
    samples: Vec<i16>,
}

impl PacketDecoder {
    /// `rate` is 8,000, 16,000 or 48,000 Hz.
    pub(crate) fn new(rate: u32) -> Self {
        Self {
            decoder: Decoder::new(rate, Channels::Mono).expect("Opus has the rates of all codecs"),
            samples_per_ms: rate as usize / 1_000,
            packet: None,
            samples: Vec::new(),
        }
    }

    /// Decodes a packet into a frame of 20 ms: a longer packet is cut, a shorter one is followed by silence.
    pub(crate) fn decode(&mut self, packet: &[u8], frame: &mut [i16]) {
        self.packet = None;
        self.decode_to_buffer(packet);
        copy_padded(&self.samples, frame);
    }

    /// Fills a frame from two parts of 10 ms. A packet is decoded once, with the first of its parts.
    pub(crate) fn assemble(&mut self, parts: &[Part; 2], frame: &mut [i16]) {
        let part_len = 10 * self.samples_per_ms;
        for (part, frame) in parts.iter().zip(frame.chunks_exact_mut(part_len)) {
            if self.packet != Some(part.at) {
                self.decode_to_buffer(&part.octets);
                self.packet = Some(part.at);
            }
            let samples = self.samples.get(part_len * part.index..);
            copy_padded(samples.unwrap_or_default(), frame);
        }
    }

    /// Generates a lost frame of 20 ms: from the redundant copy in the next packet, if given, otherwise by concealment.
    pub(crate) fn conceal(&mut self, follower: Option<&[u8]>, frame: &mut [i16]) {
        // An empty packet asks the decoder to conceal.
        let packet = follower.unwrap_or_default();
        let uses_fec = follower.is_some();
        if self.decoder.decode(packet, frame, uses_fec).is_err() {
            frame.fill(0);
        }
    }

    fn decode_to_buffer(&mut self, packet: &[u8]) {
        let ms = opus_ms(packet).unwrap_or(20);
        let count = self.samples_per_ms * usize::from(ms);
        self.samples.resize(count, 0);
        // A broken packet becomes silence of the same length.
        let decoded = self.decoder.decode(packet, &mut self.samples, false);
        self.samples[decoded.unwrap_or(0)..].fill(0);
    }
}

/// Copies as many samples as fit, and fills the rest with silence.
fn copy_padded(from: &[i16], to: &mut [i16]) {
    let count = from.len().min(to.len());
    to[..count].copy_from_slice(&from[..count]);
    to[count..].fill(0);
}

#[cfg(test)]
mod tests {
    use tandem_rtp_proto::Codec;

    use super::*;
    use crate::tone::Sine;
    use crate::{Encoder, ROOM_FRAME, ROOM_RATE, level_below};

    #[test]
    fn long_packets_are_split_into_parts() {
        // Three frames of 20 ms in one packet, all of the same length (RFC 6716 §3.2.5).
        let silence = [0x7b, 3, 0xff, 0xfe, 0xff, 0xfe, 0xff, 0xfe];
        let mut decoder = PacketDecoder::new(ROOM_RATE);
        let octets: std::sync::Arc<[u8]> = silence.as_slice().into();
        for index in [0, 2, 4] {
            let part = |index| Part {
                octets: octets.clone(),
                at: 7,
                index,
            };
            decoder.assemble(&[part(index), part(index + 1)], &mut [0; ROOM_FRAME]);
            assert_eq!(decoder.samples.len(), 3 * ROOM_FRAME);
        }
    }

    #[test]
    fn low_rate_leaves_higher_frequencies_out() {
        let level_at_8_khz = |hertz| {
            let mut sine = Sine::new(hertz, ROOM_RATE, 8_000);
            let mut encoder = Encoder::new(Codec::Opus);
            let mut decoder = PacketDecoder::new(8_000);
            let mut heard = [0; 160];
            for _ in 0..25 {
                let mut samples = [0; ROOM_FRAME];
                let mut packet = [0; Codec::FRAME_OCTETS];
                sine.fill(&mut samples);
                let length = encoder.encode(&samples, &mut packet);
                decoder.decode(&packet[..length], &mut heard);
            }
            level_below(&heard)
        };
        assert!(level_at_8_khz(1_000.0) < 20);
        assert!(level_at_8_khz(6_000.0) > 45);
    }
}
