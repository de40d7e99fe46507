use std::ops::{Deref, DerefMut};

use crate::EDGE_FRAME;

const FRAMES_PER_SECOND: usize = 50;

/// 20 ms of audio at 8, 16, 24 or 48 kHz.
#[derive(Clone, Debug)]
pub struct PcmFrame {
    samples: [i16; EDGE_FRAME],
    len: usize,
}

impl PcmFrame {
    /// `rate` is in hertz.
    #[must_use]
    pub fn silence(rate: u32) -> Self {
        Self {
            samples: [0; EDGE_FRAME],
            len: frame_len(rate),
        }
    }

    /// A frame that `write` produces at the start of a buffer, as decoders and resamplers do.
    pub fn written_by(write: impl FnOnce(&mut [i16; EDGE_FRAME]) -> &[i16]) -> Self {
        let mut samples = [0; EDGE_FRAME];
        let len = write(&mut samples).len();
        Self { samples, len }
    }

    /// In hertz.
    #[must_use]
    pub fn rate(&self) -> u32 {
        u32::try_from(self.len * FRAMES_PER_SECOND).expect("at most 48,000")
    }
}

/// # Panics
/// There are more than [`EDGE_FRAME`] samples.
impl From<&[i16]> for PcmFrame {
    fn from(samples: &[i16]) -> Self {
        Self::written_by(|buffer| {
            let frame = &mut buffer[..samples.len()];
            frame.copy_from_slice(samples);
            frame
        })
    }
}

impl Deref for PcmFrame {
    type Target = [i16];

    fn deref(&self) -> &[i16] {
        &self.samples[..self.len]
    }
}

impl DerefMut for PcmFrame {
    fn deref_mut(&mut self) -> &mut [i16] {
        &mut self.samples[..self.len]
    }
}

/// Samples in 20 ms.
pub(crate) fn frame_len(rate: u32) -> usize {
    rate as usize / FRAMES_PER_SECOND
}
