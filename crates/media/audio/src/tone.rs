//! Generation and measurement of tones.

use std::f32::consts::TAU;

/// A sine oscillator that keeps its phase between frames.
pub struct Sine {
    step: f32,
    phase: f32,
    amplitude: f32,
}

impl Sine {
    /// `hertz` is the frequency of the tone, `rate` the sample rate.
    #[must_use]
    pub fn new(hertz: f32, rate: u32, amplitude: i16) -> Self {
        Self {
            step: TAU * hertz / as_f32(rate),
            phase: 0.0,
            amplitude: f32::from(amplitude),
        }
    }

    /// Writes the next samples.
    #[expect(
        clippy::cast_possible_truncation,
        reason = "a cast from float saturates"
    )]
    pub fn fill(&mut self, samples: &mut [i16]) {
        for sample in samples {
            *sample = (self.phase.sin() * self.amplitude).round() as i16;
            self.phase = (self.phase + self.step) % TAU;
        }
    }
}

/// The power of one frequency, by Goertzel's algorithm: a quarter of the squared amplitude for a pure tone.
#[must_use]
pub fn power(samples: &[i16], hertz: f32, rate: u32) -> f32 {
    let coefficient = 2.0 * f64::from(TAU * hertz / as_f32(rate)).cos();
    let mut one = 0.0_f64;
    let mut two = 0.0_f64;
    for sample in samples {
        let next = f64::from(*sample) + coefficient * one - two;
        two = std::mem::replace(&mut one, next);
    }
    let sum = one * one + two * two - coefficient * one * two;
    #[expect(clippy::cast_precision_loss, reason = "counts of samples are small")]
    let count = samples.len().max(1) as f64;
    #[expect(clippy::cast_possible_truncation, reason = "f32 is precise enough")]
    let power = (sum / count / count) as f32;
    power
}

/// The mean square of samples.
#[expect(clippy::cast_precision_loss, reason = "counts of samples are small")]
pub(crate) fn mean_power(samples: &[i16]) -> f32 {
    let squares = samples.iter().map(|sample| f32::from(*sample).powi(2));
    squares.sum::<f32>() / samples.len().max(1) as f32
}

/// The share of the [`mean_power`] that tones with this [`power`] have, 0 to 1.
pub(crate) fn share(power: f32, mean_power: f32) -> f32 {
    // `power` is a quarter of the squared amplitude of a sine, and its mean square is half of it.
    2.0 * power / mean_power
}

/// The difference in level between two frequencies, in decibels. Only the second half of the audio counts. The result
/// is the median over windows of 100 ms, because a busy machine causes gaps and clicks, which contain every frequency.
#[must_use]
pub fn louder(heard: &[i16], wanted: f32, unwanted: f32, rate: u32) -> f32 {
    let window = usize::try_from(rate / 10).unwrap_or(usize::MAX);
    let ratio = |samples| power(samples, wanted, rate) / power(samples, unwanted, rate).max(1e-3);
    let windows = heard[heard.len() / 2..].chunks_exact(window);
    let mut ratios: Vec<f32> = windows.map(ratio).collect();
    ratios.sort_unstable_by(f32::total_cmp);
    let median = ratios.get(ratios.len() / 2).copied().unwrap_or_default();
    10.0 * median.log10()
}

#[expect(clippy::cast_precision_loss, reason = "sample rates are exact")]
fn as_f32(rate: u32) -> f32 {
    rate as f32
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn power_of_a_pure_tone() {
        let mut samples = [0; 8000];
        Sine::new(440.0, 8000, 1000).fill(&mut samples);
        assert!((power(&samples, 440.0, 8000) - 250_000.0).abs() < 5_000.0);
        assert!(power(&samples, 900.0, 8000) < 100.0);
    }

    #[test]
    fn louder_ignores_gaps() {
        let mut samples = [0; 8000];
        let mut other = [0; 8000];
        Sine::new(440.0, 8000, 8000).fill(&mut samples);
        Sine::new(1000.0, 8000, 80).fill(&mut other);
        for (sample, other) in samples.iter_mut().zip(other) {
            *sample += other;
        }
        samples[6100..6500].fill(0);
        assert!((louder(&samples, 440.0, 1000.0, 8000) - 40.0).abs() < 1.0);
        assert!((louder(&samples, 1000.0, 440.0, 8000) + 40.0).abs() < 1.0);
        assert!(louder(&[], 440.0, 1000.0, 8000) < -100.0);
    }
}
