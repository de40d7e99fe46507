//! The encoder of the feature `libopus`.

use opus::{Application, Bitrate, Channels, Encoder};

use super::EncoderSettings;

pub(super) struct FrameEncoder(Encoder);

impl FrameEncoder {
    /// `None` if Opus does not support the settings.
    pub(super) fn new(settings: EncoderSettings) -> Option<Self> {
        let EncoderSettings {
            sample_rate,
            bits_per_second,
            complexity,
            fec_loss_percent,
        } = settings;
        let mut encoder = Encoder::new(sample_rate, Channels::Mono, Application::Voip).ok()?;
        encoder
            .set_bitrate(Bitrate::Bits(bits_per_second.into()))
            .ok()?;
        encoder.set_complexity(complexity.into()).ok()?;
        encoder.set_inband_fec(fec_loss_percent.is_some()).ok()?;
        encoder
            .set_packet_loss_perc(fec_loss_percent.unwrap_or(0).into())
            .ok()?;
        Some(Self(encoder))
    }

    /// Returns the length of the packet in octets, or 0 on failure.
    pub(super) fn encode(&mut self, samples: &[i16], packet: &mut [u8]) -> usize {
        self.0.encode(samples, packet).unwrap_or(0)
    }
}
