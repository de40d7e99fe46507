//! Measures the pitch of a frame by normalised autocorrelation, at 8 kHz.

use crate::conceal::dot;

const FRAME_LEN: usize = 160;
/// The shortest period, in samples: 500 Hz. A higher pitch is found at a multiple of its period.
const MIN_PERIOD: usize = 16;
/// The shortest lag that is correlated, in samples. No trough is sought before it.
const MIN_LAG: usize = MIN_PERIOD / 3;
/// The longest period, in samples: 64 Hz. Mains hum is lower.
const MAX_PERIOD: usize = 125;
/// The shortest period of a deep voice, in samples: 160 Hz.
const MIN_DEEP_PERIOD: f32 = 50.0;
/// The least correlation of a frame that has a pitch.
const MIN_CORRELATION: f32 = 0.4;
/// The most that the period of a voice changes from frame to frame, as a share of it.
const MAX_STEP: f32 = 0.2;
/// Favours a period near the previous one, since a formant or an octave often correlates a little better.
const CONTINUITY_FACTOR: f32 = 1.4;
/// A sound also repeats at the multiples of its period. So a longer period must correlate better by this factor.
const LONGER_PERIOD_FACTOR: f32 = 1.1;

/// The period at which a frame best repeats the audio before it.
#[derive(Clone, Copy, Debug)]
pub(super) struct Pitch {
    /// In samples at 8 kHz.
    period: f32,
    /// About 0.2 for white noise, and 1 for an exact repetition.
    pub(super) correlation: f32,
    /// The depth of the correlation below zero, within the period. It equals [`Self::correlation`] for a pure tone, and
    /// exceeds it for a narrow band of noise. The harmonics of a voice make it shallower.
    pub(super) trough: f32,
    /// The lesser peaks of the correlation within the period. A formant makes one with each of its cycles.
    pub(super) ripples: usize,
}

impl Pitch {
    /// `None` unless the correlation has a high enough peak at this lag.
    #[expect(clippy::cast_precision_loss, reason = "lags are small")]
    fn from_peak(correlations: &[f32], lag: usize) -> Option<Self> {
        let peak = correlations[lag];
        let rise = peak - correlations[lag - 1];
        let fall = peak - correlations[lag + 1];
        if peak < MIN_CORRELATION || rise <= 0.0 || fall < 0.0 {
            return None;
        }
        // The true peak lies between two lags, at the vertex of the parabola through these three.
        let offset = (rise - fall) / (2.0 * (rise + fall));
        Some(Self {
            period: lag as f32 + offset,
            correlation: peak + (rise - fall) * offset / 4.0,
            trough: 0.0,
            ripples: 0,
        })
    }

    /// Measures the trough and the ripples, which only the best peak needs.
    #[expect(
        clippy::cast_possible_truncation,
        clippy::cast_sign_loss,
        reason = "periods are small and positive"
    )]
    fn with_shape(self, correlations: &[f32]) -> Self {
        let lag = (self.period + 0.5) as usize;
        // The troughs of formants come earlier. That of a thud does not, even if it has a chance peak at a long period.
        let first = MIN_PERIOD.min(lag / 3);
        let lowest = correlations[first..=lag * 2 / 3]
            .iter()
            .copied()
            .fold(0.0, f32::min);
        let ripples = correlations[MIN_LAG..lag]
            .windows(3)
            .filter(|around| around[0] < around[1] && around[1] >= around[2])
            .count();
        Self {
            trough: -lowest,
            ripples,
            ..self
        }
    }

    pub(super) fn is_deep(self) -> bool {
        self.period >= MIN_DEEP_PERIOD
    }

    /// The difference between the periods, as a share of the earlier one.
    pub(super) fn change_since(self, earlier: Self) -> f32 {
        (self.period / earlier.period - 1.0).abs()
    }

    /// Whether a voice can go from the `previous` pitch to this one within a frame.
    pub(super) fn follows(self, previous: Self) -> bool {
        self.change_since(previous) <= MAX_STEP
    }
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
        if samples.len() == FRAME_LEN {
            self.samples[FRAME_LEN..].copy_from_slice(samples);
            return;
        }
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

    /// The pitch of the latest frame, preferably one that follows the `previous` frame's. `None` for noise.
    pub(super) fn pitch(&self, previous: Option<Pitch>) -> Option<Pitch> {
        let correlations = self.correlations();
        // A formant or a hiss must not hold the search away from the true pitch.
        let previous = previous.filter(|pitch| pitch.trough < pitch.correlation);
        let score = |pitch: Pitch| {
            if previous.is_some_and(|previous| pitch.follows(previous)) {
                pitch.correlation * CONTINUITY_FACTOR
            } else {
                pitch.correlation
            }
        };
        (MIN_PERIOD..=MAX_PERIOD)
            .filter_map(|lag| Pitch::from_peak(&correlations, lag))
            .reduce(|best, longer| {
                if score(longer) > score(best) * LONGER_PERIOD_FACTOR {
                    longer
                } else {
                    best
                }
            })
            .map(|pitch| pitch.with_shape(&correlations))
    }

    /// The correlation at each possible period and trough, indexed by the lag.
    fn correlations(&self) -> [f32; MAX_PERIOD + 2] {
        // The sum of two neighbours damps the high harmonics, which stop matching as soon as the pitch moves.
        let mut audio = [0.0; 2 * FRAME_LEN];
        for (sum, pair) in audio[1..].iter_mut().zip(self.samples.windows(2)) {
            *sum = f32::from(pair[0]) + f32::from(pair[1]);
        }
        let frame = &audio[FRAME_LEN..];
        let energy = dot(frame, frame);
        let mut earlier_energy = energy;
        let mut products = [0.0; MAX_PERIOD + 2];
        let mut energies = [0.0; MAX_PERIOD + 2];
        for lag in 1..products.len() {
            let earlier = &audio[FRAME_LEN - lag..];
            earlier_energy += earlier[0].powi(2) - earlier[FRAME_LEN].powi(2);
            energies[lag] = energy + earlier_energy;
            if lag >= MIN_LAG {
                products[lag] = dot(frame, &earlier[..FRAME_LEN]);
            }
        }
        // A loop of its own divides several at once.
        std::array::from_fn(|lag| 2.0 * products[lag] / energies[lag].max(1.0))
    }
}
