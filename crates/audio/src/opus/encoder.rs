//! The encoder, from `ropus`.

use ropus::{Application, Bitrate, Channels, Encoder, InbandFec};

use super::EncoderSettings;

pub(super) struct FrameEncoder(Encoder);

impl FrameEncoder {
    /// `None` if Opus does not support the settings.
    pub(super) fn new(settings: EncoderSettings) -> Option<Self> {
        let fec = match settings.fec_loss_percent {
            Some(_) => InbandFec::Enabled,
            None => InbandFec::Disabled,
        };
        let builder = Encoder::builder(settings.sample_rate, Channels::Mono, Application::Voip)
            .bitrate(Bitrate::Bits(settings.bits_per_second.into()))
            .complexity(settings.complexity)
            .inband_fec(fec)
            .packet_loss_perc(settings.fec_loss_percent.unwrap_or(0));
        builder.build().ok().map(Self)
    }

    /// Returns the length of the packet in octets, or 0 on failure.
    pub(super) fn encode(&mut self, samples: &[i16], packet: &mut [u8]) -> usize {
        self.0.encode(samples, packet).unwrap_or(0)
    }
}
