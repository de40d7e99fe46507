use super::FileEncoder;
use crate::SampleRate;
use crate::timeline::Frame;
use crate::voices::Mixdown;

/// Encodes RIFF/WAVE with 16-bit PCM.
pub(super) struct Wav {
    channels: u16,
    rate: SampleRate,
    /// One for each channel.
    mixdowns: Vec<Mixdown>,
    pending: Vec<u8>,
    taken_octets: usize,
}

impl Wav {
    pub(super) fn new(channels: u8, rate: SampleRate) -> Self {
        Self {
            channels: channels.into(),
            rate,
            mixdowns: (0..channels).map(|_| Mixdown::new(rate)).collect(),
            pending: Vec::new(),
            taken_octets: 0,
        }
    }
}

impl FileEncoder for Wav {
    fn add(&mut self, frame: &Frame) {
        let channels = self.mixdowns.len();
        let start = self.pending.len();
        let octets = self.rate.frame_samples() * channels * size_of::<i16>();
        self.pending.resize(start + octets, 0);
        let (interleaved, _) = self.pending[start..].as_chunks_mut();
        for (offset, mixdown) in self.mixdowns.iter_mut().enumerate() {
            let samples = mixdown.mix(&frame[offset]);
            for (block, sample) in interleaved.chunks_exact_mut(channels).zip(samples) {
                block[offset] = sample.to_le_bytes();
            }
        }
    }

    fn take(&mut self, _is_last: bool) -> Vec<u8> {
        self.taken_octets += self.pending.len();
        std::mem::take(&mut self.pending)
    }

    fn header(&self) -> Vec<u8> {
        tandem_audio::wav_header(self.channels, self.rate.hertz(), self.taken_octets)
    }
}
