//! The default encoder, from `opus-rs`.

use opus_rs::{Application, OpusEncoder};

use super::EncoderSettings;

pub(super) struct FrameEncoder(OpusEncoder);

impl FrameEncoder {
    /// `None` if Opus does not support the settings.
    pub(super) fn new(settings: EncoderSettings) -> Option<Self> {
        let rate = i32::try_from(settings.sample_rate).ok()?;
        let mut encoder = OpusEncoder::new(rate, 1, Application::Voip).ok()?;
        encoder.bitrate_bps = settings.bits_per_second;
        encoder.complexity = settings.complexity;
        encoder.use_inband_fec = settings.fec_loss_percent.is_some();
        encoder.packet_loss_perc = settings.fec_loss_percent.unwrap_or(0);
        Some(Self(encoder))
    }

    /// Returns the length of the packet in octets, or 0 on failure.
    pub(super) fn encode(&mut self, samples: &[i16], packet: &mut [u8]) -> usize {
        self.0
            .encode_i16(samples, samples.len(), packet)
            .unwrap_or(0)
    }
}
