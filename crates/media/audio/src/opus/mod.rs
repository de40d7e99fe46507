mod decoder;
mod encoder;

use tandem_rtp_proto::sdp::OpusPreferences;
use tandem_rtp_proto::{Codec, OpusFrames};

pub(crate) use self::decoder::PacketDecoder;
use self::encoder::FrameEncoder;
use crate::ROOM_RATE;

/// Encoder complexity, 0 to 10: the lowest above which no step gains 0.1 in PESQ (see `NOTES.md`).
const COMPLEXITY: u8 = 4;
/// The encoder complexity at 8 kHz, chosen in the same way.
const NARROWBAND_COMPLEXITY: u8 = 0;
/// The bit/s at 8 kHz with in-band FEC. At [`NARROWBAND_COMPLEXITY`], the encoder omits FEC below 25,000.
const NARROWBAND_FEC_BITRATE: u16 = 26_000;
/// The complexity at 8 kHz for peers that want FEC at a lower bitrate. It has FEC down to 20 kbit/s.
const LOW_BITRATE_FEC_COMPLEXITY: u8 = 2;
/// Packet loss in percent that the encoder prepares for, if the peer requests forward error correction.
const EXPECTED_LOSS: u8 = 10;
/// The lowest bitrate of Opus in bit/s (RFC 7587 §6.1).
const MIN_BITRATE: u16 = 6_000;

/// The sample rate to encode at. An Opus peer that plays a lower rate gets no more, which takes less than half of the
/// CPU time.
#[must_use]
pub fn encoder_rate(codec: Codec, preferences: OpusPreferences) -> u32 {
    match (codec, preferences.max_playback_rate) {
        (Codec::Opus, 24_000..) => ROOM_RATE,
        (Codec::Opus, 16_000..) => 16_000,
        (Codec::Opus, _) => 8_000,
        (Codec::G722 | Codec::Pcmu | Codec::Pcma, _) => codec.sample_rate(),
    }
}

/// Whether two Opus peers get the same sample rate, bitrate, FEC and frame length.
#[must_use]
pub fn is_same_encoding(one: OpusPreferences, other: OpusPreferences) -> bool {
    EncoderSettings::new(one) == EncoderSettings::new(other)
        && one.has_short_frames == other.has_short_frames
}

/// Encodes packets of 20 ms. They contain two frames of 10 ms if the peer's packet time is an odd multiple of 10 ms.
pub(crate) struct PacketEncoder {
    encoder: FrameEncoder,
    /// Joins two frames of 10 ms into a packet. `None` if the peer gets frames of 20 ms.
    halves: Option<OpusFrames>,
}

impl PacketEncoder {
    pub(crate) fn new(preferences: OpusPreferences) -> Self {
        Self {
            encoder: FrameEncoder::new(EncoderSettings::new(preferences))
                .expect("the settings are in the ranges of Opus"),
            halves: preferences.has_short_frames.then(OpusFrames::default),
        }
    }

    /// Encodes 20 ms and returns the length of the packet in octets.
    pub(crate) fn encode(&mut self, samples: &[i16], packet: &mut [u8]) -> usize {
        let Some(halves) = &mut self.halves else {
            return self.encoder.encode(samples, packet);
        };
        halves.clear();
        let most = packet.len() / 2 - 2;
        for half in samples.chunks_exact(samples.len() / 2) {
            let length = self.encoder.encode(half, &mut packet[..most]);
            if !halves.add(&packet[..length]) {
                // The encoder may change its mode between the halves, mostly at the start. Frames of two modes cannot
                // share a packet, so the later one is sent alone.
                halves.clear();
                halves.add(&packet[..length]);
            }
        }
        halves.take(20, packet).map_or(0, |(length, _)| length)
    }
}

/// The settings of a mono encoder.
#[derive(Clone, Copy, PartialEq, Eq)]
struct EncoderSettings {
    sample_rate: u32,
    bits_per_second: u16,
    complexity: u8,
    /// The packet loss that in-band FEC prepares for. `None` turns FEC off.
    fec_loss_percent: Option<u8>,
}

impl EncoderSettings {
    fn new(preferences: OpusPreferences) -> Self {
        let sample_rate = encoder_rate(Codec::Opus, preferences);
        // At the lower bitrates, encoders omit the requested FEC or narrow the audio bandwidth for it.
        let usual = match (sample_rate, preferences.has_inband_fec) {
            (8_000, false) => 16_000,
            (8_000, true) => NARROWBAND_FEC_BITRATE,
            (16_000, false) => 24_000,
            (16_000, true) => 28_000,
            _ => 32_000,
        };
        let most = preferences
            .max_average_bitrate_100
            .map_or(usual, |hundreds| hundreds.saturating_mul(100));
        Self {
            sample_rate,
            complexity: match sample_rate {
                8_000 if preferences.has_inband_fec && most < usual => LOW_BITRATE_FEC_COMPLEXITY,
                8_000 => NARROWBAND_COMPLEXITY,
                _ => COMPLEXITY,
            },
            bits_per_second: most.clamp(MIN_BITRATE, usual),
            fec_loss_percent: preferences.has_inband_fec.then_some(EXPECTED_LOSS),
        }
    }
}

#[cfg(test)]
mod tests {
    use tandem_rtp_proto::opus_ms;

    use super::*;
    use crate::ROOM_FRAME;
    use crate::tone::{Sine, power};
    use crate::{Decoder, Downsampler, EDGE_FRAME, Encoder, Prompt, Upsampler};

    type Packet = Vec<u8>;

    fn packets(preferences: OpusPreferences, frames: &[[i16; ROOM_FRAME]]) -> Vec<Packet> {
        let mut encoder = Encoder::opus(preferences);
        let encode = |frame: &[i16; ROOM_FRAME]| {
            let mut payload = [0; Codec::FRAME_OCTETS];
            let length = encoder.encode(frame, &mut payload);
            payload[..length].to_vec()
        };
        frames.iter().map(encode).collect()
    }

    /// Speech at 48 kHz.
    fn spoken() -> Vec<[i16; ROOM_FRAME]> {
        let mut up = Upsampler::new(Prompt::RATE);
        let frames = Prompt::EnterPin.samples().chunks_exact(320);
        let raise = |samples: &[i16]| {
            let mut room = [0; ROOM_FRAME];
            up.process(samples, &mut room);
            room
        };
        frames.map(raise).collect()
    }

    fn difference(one: &[i16], other: &[i16]) -> f64 {
        let pairs = one.iter().zip(other);
        pairs
            .map(|(one, other)| (f64::from(*one) - f64::from(*other)).powi(2))
            .sum()
    }

    #[test]
    fn inband_fec_recovers_lost_packets() {
        let preferences = OpusPreferences {
            has_inband_fec: true,
            ..OpusPreferences::default()
        };
        let packets = packets(preferences, &spoken());
        let mut whole = Vec::new();
        let mut recovered = 0.0;
        let mut made_up = 0.0;
        let mut decoder = Decoder::new(Codec::Opus);
        for packet in &packets {
            whole.push(decoder.decode(packet, &mut [0; EDGE_FRAME]).to_vec());
        }
        for is_recovered in [true, false] {
            let mut decoder = Decoder::new(Codec::Opus);
            for (number, packet) in packets.iter().enumerate() {
                let mut samples = [0; EDGE_FRAME];
                let follower = packets.get(number + 1).filter(|_| number % 8 == 5);
                let Some(follower) = follower else {
                    decoder.decode(packet, &mut samples);
                    continue;
                };
                if is_recovered {
                    let heard = decoder.recover(follower, &mut samples);
                    recovered += difference(heard, &whole[number]);
                } else {
                    made_up += difference(decoder.conceal(&mut samples), &whole[number]);
                }
            }
        }
        assert!(recovered < 0.5 * made_up, "{recovered} {made_up}");
    }

    #[test]
    fn narrowband_has_fec_from_20_kbits() {
        for kilobits in [20, 24, 26] {
            let mut encoder = Encoder::opus(OpusPreferences {
                max_playback_rate: 8_000,
                max_average_bitrate_100: Some(10 * kilobits),
                has_inband_fec: true,
                ..OpusPreferences::default()
            });
            let mut down = Downsampler::new(8_000);
            let has_fec = |frame: &&[i16; ROOM_FRAME]| {
                let mut packet = [0; Codec::FRAME_OCTETS];
                encoder.encode(down.process(frame, &mut [0; EDGE_FRAME]), &mut packet);
                // The LBRR flag is the second bit of a SILK frame (RFC 6716 §4.2.3).
                packet[1] & 0x40 != 0
            };
            let frames = spoken();
            let protected = frames.iter().filter(has_fec).count();
            assert!(protected > frames.len() / 2, "{kilobits}: {protected}");
        }
    }

    #[test]
    fn bitrate_follows_the_peers_limit() {
        let frames = spoken();
        for kilobits in [16, 24, 32] {
            let preferences = OpusPreferences {
                max_average_bitrate_100: Some(10 * kilobits),
                ..OpusPreferences::default()
            };
            let octets: usize = packets(preferences, &frames).iter().map(Vec::len).sum();
            let bits_per_second = octets * 8 * 50 / frames.len();
            // The bitrate is variable, and a prompt has few pauses.
            assert!(
                bits_per_second <= 1_150 * usize::from(kilobits),
                "{bits_per_second} bit/s for {kilobits} kbit/s"
            );
        }
    }

    #[test]
    fn loud_packets_fit_the_payload_buffer() {
        let mut state = 1_u32;
        let mut loud = [[0; ROOM_FRAME]; 100];
        for sample in loud.iter_mut().flatten() {
            state = state.wrapping_mul(1_664_525).wrapping_add(1_013_904_223);
            *sample = i16::from_be_bytes([state.to_be_bytes()[0], 0]);
        }
        for rate in [8_000, 16_000, 48_000] {
            let preferences = OpusPreferences {
                max_playback_rate: rate,
                has_inband_fec: true,
                ..OpusPreferences::default()
            };
            let samples = usize::from(rate) / 50;
            let mut encoder = Encoder::opus(preferences);
            for frame in &loud {
                let mut payload = [0; Codec::FRAME_OCTETS];
                let length = encoder.encode(&frame[..samples], &mut payload);
                assert_eq!(opus_ms(&payload[..length]), Some(20), "{rate}: {length}");
            }
        }
    }

    #[test]
    fn packets_of_two_short_frames() {
        for rate in [8_000, 16_000, 48_000] {
            let preferences = OpusPreferences {
                max_playback_rate: rate,
                has_short_frames: true,
                ..OpusPreferences::default()
            };
            let count = usize::from(rate) / 50;
            let mut sine = Sine::new(440.0, rate.into(), 8000);
            let mut encoder = Encoder::opus(preferences);
            let mut decoder = Decoder::new(Codec::Opus);
            let mut heard = Vec::new();
            for frame in 0..50 {
                let mut samples = [0; EDGE_FRAME];
                sine.fill(&mut samples[..count]);
                let mut payload = [0; Codec::FRAME_OCTETS];
                let length = encoder.encode(&samples[..count], &mut payload);
                let packet = &payload[..length];
                assert_eq!(
                    opus_ms(packet),
                    Some(20),
                    "{rate}, frame {frame}: {packet:x?}"
                );
                let mut frames = OpusFrames::default();
                assert!(frames.add(packet));
                for _ in 0..2 {
                    let mut space = [0; Codec::FRAME_OCTETS];
                    let (length, ms) = frames.take(10, &mut space).expect("two halves");
                    assert_eq!((ms, opus_ms(&space[..length])), (10, Some(10)));
                }
                heard.extend_from_slice(decoder.decode(packet, &mut samples));
            }
            let heard = &heard[heard.len() / 2..];
            let share = power(heard, 440.0, ROOM_RATE) / power(heard, 700.0, ROOM_RATE).max(1e-9);
            assert!(share > 1000.0, "{rate}: {share}");
        }
    }

    #[test]
    fn decoding_continues_after_broken_packets() {
        let mut sine = Sine::new(1000.0, ROOM_RATE, 8000);
        let mut frames = [[0; ROOM_FRAME]; 50];
        frames.iter_mut().for_each(|frame| sine.fill(frame));
        let mut decoder = Decoder::new(Codec::Opus);
        let mut state = 7_u32;
        let mut heard = Vec::new();
        for (number, packet) in packets(OpusPreferences::default(), &frames)
            .iter()
            .enumerate()
        {
            let mut samples = [0; EDGE_FRAME];
            if number == 20 {
                for length in 0..300 {
                    let mut random = || {
                        state = state.wrapping_mul(1_664_525).wrapping_add(1_013_904_223);
                        state.to_be_bytes()[0]
                    };
                    let broken: Packet = (0..length).map(|_| random()).collect();
                    decoder.decode(&broken, &mut samples);
                }
            }
            let frame = decoder.decode(packet, &mut samples);
            if number >= 40 {
                heard.extend_from_slice(frame);
            }
        }
        let share = power(&heard, 1000.0, ROOM_RATE) / power(&heard, 1700.0, ROOM_RATE).max(1e-9);
        assert!(share > 1000.0, "{share}");
    }
}
