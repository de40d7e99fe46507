//! Measures the pitch of a frame by normalised autocorrelation, at 8 kHz.

use crate::conceal::dot;

const FRAME_LEN: usize = 160;
/// The shortest period, in samples: 500 Hz. A higher pitch is found at a multiple of its period.
const MIN_PERIOD: usize = 16;
/// The longest period, in samples: 64 Hz. Mains hum is lower.
const MAX_PERIOD: usize = 125;
/// The share of each sample that is subtracted from the next one. This damps rumble, which resembles itself at any short lag.
const PRE_EMPHASIS: f32 = 0.7;
/// A sound also repeats at the multiples of its period. So a longer period must correlate better by this factor.
const LONGER_PERIOD_FACTOR: f32 = 1.1;

/// The period at which a frame best repeats the audio before it.
#[derive(Clone, Copy, Default, Debug)]
pub(super) struct Pitch {
    /// In samples at 8 kHz.
    pub(super) period: f32,
    /// About 0.2 for white noise, and 1 for an exact repetition.
    pub(super) correlation: f32,
}

/// The latest two frames, at 8 kHz.
#[derive(Clone)]
pub(super) struct PitchMeter {
    samples: [i16; 2 * FRAME_LEN],
}

impl Default for PitchMeter {
    fn default() -> Self {
        Self {
            samples: [0; 2 * FRAME_LEN],
        }
    }
}

impl std::fmt::Debug for PitchMeter {
    /// Omits the caller's audio.
    fn fmt(&self, formatter: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        formatter.debug_struct("PitchMeter").finish_non_exhaustive()
    }
}

impl PitchMeter {
    /// Takes 20 ms at a multiple of 8 kHz.
    pub(super) fn push(&mut self, samples: &[i16]) {
        self.samples.copy_within(FRAME_LEN.., 0);
        // No low-pass filter is needed: vowels have little power above 4 kHz, and the alias of a noise is a noise.
        let step = (samples.len() / FRAME_LEN).max(1);
        for (kept, group) in self.samples[FRAME_LEN..]
            .iter_mut()
            .zip(samples.chunks_exact(step))
        {
            *kept = group[0];
        }
    }

    pub(super) fn latest_frame(&self) -> &[i16] {
        &self.samples[FRAME_LEN..]
    }

    /// The pitch of the latest frame. Its correlation is 0 if nothing repeats.
    #[expect(clippy::cast_precision_loss, reason = "lags are small")]
    pub(super) fn pitch(&self) -> Pitch {
        let correlations = self.correlations();
        let mut best = Pitch::default();
        for lag in MIN_PERIOD..=MAX_PERIOD {
            let before = correlations[lag - 1];
            let peak = correlations[lag];
            let after = correlations[lag + 1];
            if peak <= before || peak < after {
                continue;
            }
            // The true peak lies between two lags, at the vertex of the parabola through these three.
            let offset = (after - before) / (2.0 * ((peak - before) + (peak - after)));
            let correlation = peak + (after - before) * offset / 4.0;
            if correlation > best.correlation * LONGER_PERIOD_FACTOR {
                best = Pitch {
                    period: lag as f32 + offset,
                    correlation,
                };
            }
        }
        best
    }

    /// The correlation at each possible period and its neighbours, indexed by the lag.
    fn correlations(&self) -> [f32; MAX_PERIOD + 2] {
        let mut audio = [0.0; 2 * FRAME_LEN];
        for (emphasised, pair) in audio[1..].iter_mut().zip(self.samples.windows(2)) {
            *emphasised = f32::from(pair[1]) - PRE_EMPHASIS * f32::from(pair[0]);
        }
        let frame = &audio[FRAME_LEN..];
        let energy = dot(frame, frame);
        let mut earlier_energy = energy;
        let mut correlations = [0.0; MAX_PERIOD + 2];
        for (lag, correlation) in correlations.iter_mut().enumerate().skip(1) {
            let earlier = &audio[FRAME_LEN - lag..];
            earlier_energy += earlier[0].powi(2) - earlier[FRAME_LEN].powi(2);
            if lag >= MIN_PERIOD - 1 {
                *correlation =
                    2.0 * dot(frame, &earlier[..FRAME_LEN]) / (energy + earlier_energy).max(1.0);
            }
        }
        correlations
    }
}
