//! A synthetic sound that counts as a voice, which a single tone does not.

use std::f64::consts::TAU;
use std::time::Duration;

const PITCH_HERTZ: f64 = 100.0;
const HARMONICS: u32 = 19;
/// The strongest harmonic, near the first formant of "ah".
const FORMANT: u32 = 7;
const SYLLABLES_PER_SECOND: f64 = 4.0;

/// Returns the samples of a vowel whose strongest frequency is 700 Hz, at the sample rate `rate`.
#[expect(
    clippy::cast_possible_truncation,
    reason = "the amplitudes add up to less than i16::MAX"
)]
pub fn vowel(rate: u32, length: Duration) -> Vec<i16> {
    (0..u32::MAX)
        .map(|index| f64::from(index) / f64::from(rate))
        .take_while(|seconds| *seconds < length.as_secs_f64())
        .map(|seconds| sample_at(seconds) as i16)
        .collect()
}

fn sample_at(seconds: f64) -> f64 {
    let sine = |hertz: f64| (TAU * hertz * seconds).sin();
    let harmonics: f64 = (1..=HARMONICS)
        .map(|harmonic| amplitude(harmonic) * sine(PITCH_HERTZ * f64::from(harmonic)))
        .sum();
    harmonics * (0.7 + 0.3 * sine(SYLLABLES_PER_SECOND))
}

fn amplitude(harmonic: u32) -> f64 {
    if harmonic == FORMANT {
        8_000.0
    } else {
        3_000.0 / f64::from(harmonic)
    }
}
