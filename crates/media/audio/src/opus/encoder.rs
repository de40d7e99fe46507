use opus::{Application, Bitrate, Channels, Encoder};

use super::EncoderSettings;

/// A mono Opus encoder that turns each frame of samples into one packet.
pub(super) struct FrameEncoder(Encoder);

impl FrameEncoder {
    /// `None` if Opus does not support the settings.
    pub(super) fn new(settings: EncoderSettings) -> Option<Self> {
        let mut encoder =
            Encoder::new(settings.sample_rate, Channels::Mono, Application::Voip).ok()?;
        let bitrate = Bitrate::Bits(settings.bits_per_second.into());
        encoder.set_bitrate(bitrate).ok()?;
        encoder.set_complexity(settings.complexity.into()).ok()?;
        if let Some(percent) = settings.fec_loss_percent {
            encoder.set_inband_fec(true).ok()?;
            encoder.set_packet_loss_perc(percent.into()).ok()?;
        }
        Some(Self(encoder))
    }

    /// Returns the length of the packet in octets, or 0 on failure.
    pub(super) fn encode(&mut self, samples: &[i16], packet: &mut [u8]) -> usize {
        self.0.encode(samples, packet).unwrap_or(0)
    }
}
