//! Keys that arrive as tones (ITU-T Q.23), within the limits of ITU-T Q.24.
//!
//! Each key is a pair of tones: one for its row of the keypad, and one for its column. The audio is reduced to 8 kHz
//! and examined in *steps* of 10 ms. A cheap test finds the loudest row and column in the newest step. Only if these
//! may be a new key, an exact test checks frequencies and levels over the *window*, the last three steps.

use crate::signal::{COLUMNS, KEYS, ROWS};
use crate::tone::{mean_power, power, share};

/// All audio is examined at this rate, in hertz.
const RATE: u32 = 8_000;
/// Samples between two examinations: 10 ms.
const STEP: usize = 80;
/// The samples that a key must fill: 30 ms. Wherever a key of 40 ms begins, it fills one window, and one of 23 ms fills none.
const WINDOW: usize = 3 * STEP;
/// The least share of a step's power that the tones of a key have at their nominal frequencies.
const MIN_STEP_SHARE: f32 = 0.55;
/// The least share of a window's power that they have at their true ones. Speech and music have less.
const MIN_WINDOW_SHARE: f32 = 0.85;
/// The true frequencies are sought in steps of 0.5 %, up to 3 % from the nominal ones.
const DETUNING_STEP: f32 = 0.005;
const DETUNING_STEPS: i8 = 6;
/// The most steps by which a tone may be off: between the 1.5 % that must be accepted and the 3.5 % that must not.
const MAX_DETUNING_STEPS: i8 = 4;
/// Greatest ratio between the powers of the two tones: 8 dB, and 1 dB for the error of the measurement.
const MAX_TWIST: f32 = 8.0;
/// The least mean power of a step that is examined: -50 dBov.
const MIN_POWER: f32 = 10_000.0;
/// Steps without its tones that end a key. An interruption of 10 ms touches two, and a pause of 40 ms fills three.
const PAUSE_STEPS: u8 = 3;

/// Detects DTMF tones in audio, for peers that do not send telephone events.
///
/// It accepts keys of 40 ms or more whose tones are up to 1.5 % off and differ by up to 8 dB. It rejects those of 23 ms or less,
/// and tones that are 3.5 % off.
pub struct DtmfDetector {
    window: [i16; WINDOW],
    /// The key that was reported last, while it sounds.
    pressed: Option<Tones>,
    /// Steps since it was last heard.
    gap: u8,
}

/// A key, as indexes into [`ROWS`] and [`COLUMNS`].
#[derive(Clone, Copy, PartialEq, Eq)]
struct Tones {
    row: usize,
    column: usize,
}

impl Default for DtmfDetector {
    fn default() -> Self {
        Self {
            window: [0; WINDOW],
            pressed: None,
            gap: 0,
        }
    }
}

impl DtmfDetector {
    /// Takes 20 ms of audio at 8, 16 or 48 kHz. Returns each key once, when it has sounded for 30 to 40 ms.
    pub fn detect(&mut self, samples: &[i16], rate: u32) -> Option<char> {
        let factor = usize::try_from(rate / RATE).unwrap_or(1).max(1);
        let mut found = None;
        for step in samples.chunks_exact(STEP * factor) {
            self.window.copy_within(STEP.., 0);
            let newest = self.window[WINDOW - STEP..].iter_mut();
            for (sample, group) in newest.zip(step.chunks_exact(factor)) {
                *sample = mean(group);
            }
            found = self.examine().or(found);
        }
        found
    }

    /// Whether the key that was reported last still sounds.
    #[must_use]
    pub fn is_key_held(&self) -> bool {
        self.pressed.is_some()
    }

    fn examine(&mut self) -> Option<char> {
        // Nearly all steps end here, so the exact search costs nothing in speech.
        let heard = Tones::loudest(&self.window[WINDOW - STEP..]);
        if heard.is_some() && heard == self.pressed {
            self.gap = 0;
            return None;
        }
        self.gap = self.gap.saturating_add(1);
        if self.gap >= PAUSE_STEPS {
            self.pressed = None;
        }
        let key = heard.filter(|tones| tones.fill(&self.window))?;
        self.pressed = Some(key);
        self.gap = 0;
        Some(KEYS[key.row][key.column])
    }
}

impl Tones {
    /// The key that may sound in one step.
    fn loudest(samples: &[i16]) -> Option<Self> {
        let total = mean_power(samples);
        if total < MIN_POWER {
            return None;
        }
        let loudest = |tones: [f32; 4]| peak(samples, tones.into_iter().enumerate());
        let (column, column_power) = loudest(COLUMNS)?;
        // Speech has most of its power below the columns.
        if share(column_power, total) < MIN_STEP_SHARE / (2.0 * MAX_TWIST) {
            return None;
        }
        let (row, row_power) = loudest(ROWS)?;
        let is_key = share(row_power + column_power, total) >= MIN_STEP_SHARE;
        is_key.then_some(Self { row, column })
    }

    /// Whether a window has these two tones, and little else.
    fn fill(self, window: &[i16]) -> bool {
        let powers = [ROWS[self.row], COLUMNS[self.column]].map(|hertz| tuned_power(window, hertz));
        let [Some(row), Some(column)] = powers else {
            return false;
        };
        let twist = (row / column).max(column / row);
        twist <= MAX_TWIST && share(row + column, mean_power(window)) >= MIN_WINDOW_SHARE
    }
}

/// Whether the tones of a key fill some audio at 8 kHz.
pub(crate) fn is_key(samples: &[i16]) -> bool {
    samples
        .last_chunk::<STEP>()
        .and_then(|step| Tones::loudest(step))
        .is_some_and(|tones| tones.fill(samples))
}

/// The power of the tone near a frequency; `None` if it is too far off.
fn tuned_power(samples: &[i16], nominal: f32) -> Option<f32> {
    let detuned = |steps: i8| (steps, nominal * (1.0 + DETUNING_STEP * f32::from(steps)));
    let (steps, power) = peak(samples, (-DETUNING_STEPS..=DETUNING_STEPS).map(detuned))?;
    (steps.abs() <= MAX_DETUNING_STEPS).then_some(power)
}

/// The label and the power of the loudest of these frequencies.
fn peak<T>(samples: &[i16], tones: impl Iterator<Item = (T, f32)>) -> Option<(T, f32)> {
    tones
        .map(|(label, hertz)| (label, power(samples, hertz, RATE)))
        .max_by(|one, other| one.1.total_cmp(&other.1))
}

fn mean(samples: &[i16]) -> i16 {
    let sum: i32 = samples.iter().map(|sample| i32::from(*sample)).sum();
    let count = i32::try_from(samples.len()).unwrap_or(i32::MAX);
    i16::try_from(sum / count).unwrap_or_default()
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::tone::Sine;
    use crate::{Prompt, Ringback, Signal, SignalTone};

    fn keys(samples: &[i16], rate: u32) -> String {
        let mut detector = DtmfDetector::default();
        let frame = usize::try_from(rate / 50).expect("small");
        let frames = samples.chunks_exact(frame);
        frames
            .filter_map(|frame| detector.detect(frame, rate))
            .collect()
    }

    #[test]
    fn every_key_is_detected_once_at_any_frame_offset() {
        for rate in [8_000_u16, 16_000] {
            for offset in [0, 37, 80, 111] {
                let mut samples = vec![0; offset];
                for key in "1234567890*#ABCD11".chars() {
                    let mut tone = vec![0; usize::from(rate) / 10];
                    SignalTone::new(Signal::Key(key), rate.into()).fill(&mut tone);
                    samples.extend(tone);
                    samples.extend(vec![0; usize::from(rate) / 10]);
                }
                assert_eq!(
                    keys(&samples, rate.into()),
                    "1234567890*#ABCD11",
                    "{rate} {offset}"
                );
            }
        }
    }

    /// The keys that are found in all sixteen, each `ms` long. `errors` are the shares by which the tones are off, and `twist` is the
    /// factor by which the high tone has the greater amplitude.
    fn found(ms: usize, errors: [f32; 2], twist: f32) -> String {
        let mut samples = Vec::new();
        for (number, tones) in ROWS
            .iter()
            .flat_map(|row| COLUMNS.map(|column| [*row, column]))
            .enumerate()
        {
            let [low, high] = [0, 1].map(|group| {
                let mut tone = vec![0; 8 * ms];
                Sine::new(tones[group] * (1.0 + errors[group]), RATE, 3_000).fill(&mut tone);
                tone
            });
            #[expect(clippy::cast_possible_truncation, reason = "the sum is small")]
            let add = |(low, high): (i16, i16)| low + (f32::from(high) * twist) as i16;
            samples.extend(low.into_iter().zip(high).map(add));
            // Each key begins at another place in its frame.
            samples.extend(vec![0; 320 + 7 * number]);
        }
        keys(&samples, RATE)
    }

    #[test]
    fn valid_keys_of_q24_are_accepted() {
        let all: String = KEYS.iter().flatten().collect();
        for ms in [40, 500] {
            for errors in [
                [0.0, 0.0],
                [0.015, 0.015],
                [-0.015, -0.015],
                [0.015, -0.015],
            ] {
                for twist in [0.4, 1.0, 1.58] {
                    assert_eq!(
                        found(ms, errors, twist),
                        all,
                        "{ms} ms, {errors:?}, {twist}"
                    );
                }
            }
        }
    }

    #[test]
    fn invalid_keys_of_q24_are_rejected() {
        assert_eq!(found(23, [0.0, 0.0], 1.0), "");
        for error in [0.035, -0.035] {
            for errors in [[error, error], [error, 0.0], [0.0, error]] {
                assert_eq!(found(100, errors, 1.0), "", "{errors:?}");
            }
        }
    }

    #[test]
    fn interruption_of_10_ms_ends_no_key() {
        for at in (400..480).step_by(8) {
            let mut samples = vec![0; 1_120];
            SignalTone::new(Signal::Key('5'), RATE).fill(&mut samples);
            samples[at..at + 80].fill(0);
            assert_eq!(keys(&samples, RATE), "5", "{at}");
        }
    }

    #[test]
    fn speech_ringback_and_short_bursts_are_ignored() {
        for prompt in [Prompt::EnterPin, Prompt::WrongPin, Prompt::Joining] {
            assert_eq!(keys(prompt.samples(), Prompt::RATE), "", "{prompt:?}");
        }
        let mut samples = vec![0; 48_000];
        SignalTone::new(Signal::Ringback(Ringback::Etsi), 8_000).fill(&mut samples);
        assert_eq!(keys(&samples, 8_000), "");
        let mut burst = vec![0; 800];
        SignalTone::new(Signal::Key('5'), 8_000).fill(&mut burst[..170]);
        assert_eq!(keys(&burst, 8_000), "");
    }
}
