use nnnoiseless::DenoiseState;

use crate::resample::rounded;
use crate::{PcmFrame, ROOM_RATE, RateConverter};

/// Removes background noise from one speaker's audio with RNNoise, a recurrent neural network. Adds a delay of 10 ms, and
/// below 48 kHz that of two resamplers.
pub struct NoiseSuppressor {
    network: Box<DenoiseState<'static>>,
    up: RateConverter,
    down: RateConverter,
}

impl Default for NoiseSuppressor {
    fn default() -> Self {
        Self::new()
    }
}

impl NoiseSuppressor {
    /// A suppressor at the start of a stream.
    #[must_use]
    pub fn new() -> Self {
        Self {
            network: DenoiseState::new(),
            up: RateConverter::default(),
            down: RateConverter::default(),
        }
    }

    /// Filters 20 ms in place, at any rate.
    pub fn process(&mut self, frame: &mut PcmFrame) {
        let rate = frame.rate();
        // The network is trained for 48 kHz only.
        self.up.convert(frame, ROOM_RATE);
        self.filter(frame);
        self.down.convert(frame, rate);
    }

    fn filter(&mut self, room: &mut [i16]) {
        let mut noisy = [0.0; DenoiseState::FRAME_SIZE];
        let mut clean = [0.0; DenoiseState::FRAME_SIZE];
        // RNNoise works on frames of 10 ms.
        for half in room.chunks_exact_mut(DenoiseState::FRAME_SIZE) {
            for (sample, from) in noisy.iter_mut().zip(half.iter()) {
                *sample = f32::from(*from);
            }
            self.network.process_frame(&mut clean, &noisy);
            for (sample, from) in half.iter_mut().zip(clean) {
                *sample = rounded(from);
            }
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::Prompt;

    fn power(samples: &[i16]) -> f64 {
        let sum: f64 = samples
            .iter()
            .map(|sample| f64::from(*sample).powi(2))
            .sum();
        sum / samples.len() as f64
    }

    fn decibels(power: f64, over: f64) -> f64 {
        10.0 * (power / over).log10()
    }

    /// White noise at a 30th of full scale, the same in every run.
    fn hiss(state: &mut u32) -> i16 {
        *state = state.wrapping_mul(1_664_525).wrapping_add(1_013_904_223);
        i16::try_from(*state >> 21).expect("eleven bits") - 1024
    }

    #[test]
    fn noise_is_removed_and_speech_kept() {
        let mut suppressor = NoiseSuppressor::new();
        let mut state = 1;
        let mut spoken = Vec::new();
        let mut kept = Vec::new();
        let mut hissed = 0.0;
        let mut left = 0.0;
        for _ in 0..150 {
            let samples: Vec<i16> = (0..320).map(|_| hiss(&mut state)).collect();
            let mut room = PcmFrame::from(&samples[..]);
            hissed = power(&room);
            suppressor.process(&mut room);
            left = power(&room);
        }
        for samples in Prompt::EnterPin.samples().chunks_exact(320) {
            let mut room = PcmFrame::from(samples);
            spoken.extend_from_slice(&room);
            suppressor.process(&mut room);
            kept.extend_from_slice(&room);
        }
        let less = decibels(hissed, left);
        assert!(less > 10.0, "{less} dB");
        let change = decibels(power(&kept), power(&spoken));
        assert!(change.abs() < 3.0, "{change} dB");
    }
}
