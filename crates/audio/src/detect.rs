use crate::signal::{COLUMNS, KEYS, ROWS};
use crate::tone::power;

/// The least share of the total power that both tones have together. Speech has less.
const MIN_TONE_SHARE: f32 = 0.7;
/// Least ratio of a tone's power to that of each other tone of its row or column.
const MIN_RATIO: f32 = 6.0;
/// Greatest ratio between the powers of the two tones: 8 dB (ITU-T Q.24).
const MAX_TWIST: f32 = 6.3;
/// The least mean power of a frame that is examined: -40 dBm0.
const MIN_POWER: f32 = 10_000.0;
/// Consecutive frames that make a key: 40 ms (ITU-T Q.24).
const MIN_FRAMES: u8 = 2;

/// Detects DTMF tones in audio (ITU-T Q.23), for peers that do not send telephone events.
#[derive(Default)]
pub struct DtmfDetector {
    /// The key detected last, and in how many frames in a row.
    last: Option<char>,
    frames: u8,
    /// Frames since then without a key.
    gap: u8,
}

impl DtmfDetector {
    /// Takes 20 ms of audio. Returns each key once, when it has sounded for 40 ms.
    pub fn detect(&mut self, samples: &[i16], rate: u32) -> Option<char> {
        let heard = key(samples, rate);
        if heard.is_none() {
            // A single frame may be lost in the middle of a key.
            self.gap = self.gap.saturating_add(1);
            if self.gap >= MIN_FRAMES {
                self.last = None;
            }
            return None;
        }
        if heard == self.last {
            self.frames = self.frames.saturating_add(1);
        } else {
            self.last = heard;
            self.frames = 1;
        }
        self.gap = 0;
        // Equal and not greater, so that a key that is held is reported once.
        heard.filter(|_| self.frames == MIN_FRAMES)
    }
}

/// The key whose tones these samples contain.
fn key(samples: &[i16], rate: u32) -> Option<char> {
    let squares = samples.iter().map(|sample| f32::from(*sample).powi(2));
    #[expect(clippy::cast_precision_loss, reason = "counts of samples are small")]
    let mean = squares.sum::<f32>() / samples.len().max(1) as f32;
    if mean < MIN_POWER {
        return None;
    }
    let (row, row_power) = loudest(samples, &ROWS, rate)?;
    let (column, column_power) = loudest(samples, &COLUMNS, rate)?;
    // `power` returns a quarter of the squared amplitude of a sine, and the mean square is half of it.
    let share = 2.0 * (row_power + column_power) / mean;
    let twist = (row_power / column_power).max(column_power / row_power);
    (share >= MIN_TONE_SHARE && twist <= MAX_TWIST).then_some(KEYS[row][column])
}

/// The loudest of four tones, if it is clearly louder than the others.
fn loudest(samples: &[i16], tones: &[f32; 4], rate: u32) -> Option<(usize, f32)> {
    let powers = tones.map(|hertz| power(samples, hertz, rate));
    let (index, most) = powers
        .into_iter()
        .enumerate()
        .max_by(|one, other| one.1.total_cmp(&other.1))?;
    let is_clear = |(other, power): (usize, f32)| other == index || most >= MIN_RATIO * power;
    (0..).zip(powers).all(is_clear).then_some((index, most))
}

#[cfg(test)]
mod tests {
    use super::*;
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
