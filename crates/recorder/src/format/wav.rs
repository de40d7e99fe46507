use super::{FileEncoder, SampleRate};

/// The octets of the header that the size of the RIFF chunk includes.
const HEADER_REST: u32 = 36;
const FORMAT_OCTETS: u32 = 16;
const FORMAT_PCM: u16 = 1;
const SAMPLE_BITS: u16 = 16;

/// Encodes RIFF/WAVE with 16-bit PCM.
pub(super) struct Wav {
    channels: u16,
    rate: SampleRate,
    pending: Vec<u8>,
    taken_octets: usize,
}

impl Wav {
    pub(super) fn new(channels: u8, rate: SampleRate) -> Self {
        Self {
            channels: channels.into(),
            rate,
            pending: Vec::new(),
            taken_octets: 0,
        }
    }
}

impl FileEncoder for Wav {
    fn add(&mut self, channels: &[&[i16]]) {
        let start = self.pending.len();
        self.pending
            .resize(start + size_of_val(channels[0]) * channels.len(), 0);
        let (interleaved, _) = self.pending[start..].as_chunks_mut();
        for (offset, samples) in channels.iter().enumerate() {
            for (block, sample) in interleaved.chunks_exact_mut(channels.len()).zip(*samples) {
                block[offset] = sample.to_le_bytes();
            }
        }
    }

    fn take(&mut self, _is_last: bool) -> Vec<u8> {
        self.taken_octets += self.pending.len();
        std::mem::take(&mut self.pending)
    }

    fn header(&self) -> Vec<u8> {
        // The format cannot state more than 4 GiB. FFmpeg reads the highest value as "until the end of the file".
        let data_octets = u32::try_from(self.taken_octets).unwrap_or(u32::MAX);
        let block_octets = self.channels * SAMPLE_BITS / 8;
        [
            &b"RIFF"[..],
            &data_octets.saturating_add(HEADER_REST).to_le_bytes(),
            b"WAVEfmt ",
            &FORMAT_OCTETS.to_le_bytes(),
            &FORMAT_PCM.to_le_bytes(),
            &self.channels.to_le_bytes(),
            &self.rate.hertz().to_le_bytes(),
            &(self.rate.hertz() * u32::from(block_octets)).to_le_bytes(),
            &block_octets.to_le_bytes(),
            &SAMPLE_BITS.to_le_bytes(),
            b"data",
            &data_octets.to_le_bytes(),
        ]
        .concat()
    }
}
