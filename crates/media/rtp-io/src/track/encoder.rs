use tandem_audio::Encoder;
use tandem_rtp_proto::Codec;
use tandem_rtp_proto::sdp::OpusPreferences;

use crate::input::Payload;

/// Encodes a caller's audio for WebRTC subscribers. Opus is limited to the audio's own sample rate: higher frequencies
/// would only cost time.
pub(super) struct TrackEncoder {
    encoder: Encoder,
    rate: u32,
}

impl TrackEncoder {
    pub(super) fn new(codec: Codec, rate: u32) -> Self {
        let encoder = match codec {
            // With in-band FEC, because a retransmission often comes too late for speech.
            Codec::Opus => Encoder::opus(OpusPreferences {
                max_playback_rate: u16::try_from(rate).unwrap_or(u16::MAX),
                has_inband_fec: true,
                ..OpusPreferences::default()
            }),
            Codec::G722 | Codec::Pcmu | Codec::Pcma => Encoder::new(codec),
        };
        Self { encoder, rate }
    }

    pub(super) fn is_for(&self, codec: Codec, rate: u32) -> bool {
        self.encoder.codec() == codec && self.rate == rate
    }

    pub(super) fn encode(&mut self, samples: &[i16]) -> Payload {
        let mut payload = [0; Codec::FRAME_OCTETS];
        let length = self.encoder.encode(samples, &mut payload);
        Payload::new(payload, length)
    }
}
