use tandem_audio::Encoder;
use tandem_rtp_proto::Codec;
use tandem_rtp_proto::sdp::OpusPreferences;

use crate::SampleRate;
use crate::voices::{Mixdown, Voices};

/// A packet with 20 ms of silence (CELT, one frame).
pub(super) const SILENT_PACKET: [u8; 3] = [0xF8, 0xFF, 0xFE];
/// Frames with only lower rates after which the encoder follows them: 5 s. A change of the encoder can be audible, so it
/// must not follow each pause of one speaker.
const FRAMES_UNTIL_LOWER_RATE: u16 = 250;

/// Encodes one channel at the highest sample rate among its speakers. Encoding at 8 kHz takes a quarter of the CPU time
/// of the other rates, and a decoder accepts any rate in each packet (RFC 6716 §2).
pub(super) struct OpusStream {
    max_rate: SampleRate,
    /// `None` before the first voice.
    encoding: Option<Encoding>,
}

struct Encoding {
    mixdown: Mixdown,
    encoder: Encoder,
    /// Frames with voices since the last one that needed this rate.
    lower_frames: u16,
}

impl OpusStream {
    pub(super) fn new(max_rate: SampleRate) -> Self {
        Self {
            max_rate,
            encoding: None,
        }
    }

    /// The packet for the next 20 ms.
    pub(super) fn encode(&mut self, voices: &Voices) -> Vec<u8> {
        if let Some(rate) = voices.highest_rate() {
            self.follow(rate.min(self.max_rate));
        }
        let packet = self.encoding.as_mut().and_then(|one| one.encode(voices));
        packet.unwrap_or_else(|| SILENT_PACKET.to_vec())
    }

    fn follow(&mut self, rate: SampleRate) {
        match &mut self.encoding {
            Some(encoding) if rate == encoding.mixdown.rate() => encoding.lower_frames = 0,
            Some(encoding)
                if rate < encoding.mixdown.rate()
                    && encoding.lower_frames < FRAMES_UNTIL_LOWER_RATE =>
            {
                encoding.lower_frames += 1;
            }
            Some(_) | None => self.encoding = Some(Encoding::new(rate)),
        }
    }
}

impl Encoding {
    fn new(rate: SampleRate) -> Self {
        let preferences = OpusPreferences {
            max_playback_rate: u16::try_from(rate.hertz()).unwrap_or(u16::MAX),
            has_inband_fec: false,
            ..OpusPreferences::default()
        };
        Self {
            mixdown: Mixdown::new(rate),
            encoder: Encoder::opus(preferences),
            lower_frames: 0,
        }
    }

    /// `None` if the encoder fails.
    fn encode(&mut self, voices: &Voices) -> Option<Vec<u8>> {
        let mut packet = [0; Codec::FRAME_OCTETS];
        let length = self.encoder.encode(self.mixdown.mix(voices), &mut packet);
        (length > 0).then(|| packet[..length].to_vec())
    }
}

#[cfg(test)]
mod tests {
    use tandem_audio::tone::Sine;

    use super::*;
    use crate::voices::tests::voice;

    /// Encodes a tone, and returns whether the last packet is narrowband SILK (RFC 6716 §3.1).
    fn is_narrowband(stream: &mut OpusStream, rate: SampleRate, frames: u16) -> bool {
        let mut samples = vec![0; rate.frame_samples()];
        Sine::new(500.0, rate.hertz(), 8_000).fill(&mut samples);
        let mut packet = Vec::new();
        for _ in 0..frames {
            packet = stream.encode(&voice(&samples));
        }
        packet[0] >> 3 < 4
    }

    #[test]
    fn rate_rises_at_once_and_falls_later() {
        let mut stream = OpusStream::new(SampleRate::FULLBAND);
        assert_eq!(stream.encode(&Voices::default()), SILENT_PACKET);
        assert!(is_narrowband(&mut stream, SampleRate::NARROWBAND, 1));
        assert!(!is_narrowband(&mut stream, SampleRate::WIDEBAND, 1));
        let wait = FRAMES_UNTIL_LOWER_RATE;
        assert!(!is_narrowband(&mut stream, SampleRate::NARROWBAND, wait));
        assert!(is_narrowband(&mut stream, SampleRate::NARROWBAND, 1));
    }

    #[test]
    fn requested_rate_is_the_highest() {
        let mut stream = OpusStream::new(SampleRate::NARROWBAND);
        assert!(is_narrowband(&mut stream, SampleRate::FULLBAND, 1));
    }
}
