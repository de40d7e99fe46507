//! Packet loss concealment for G.711 and G.722. The *period* is the length of one cycle of the speaker's pitch, in
//! samples.

/// Milliseconds of history: the longest period (15), two comparison windows (10 each) and a margin.
const HISTORY_MS: usize = 40;
/// Samples of history at 16 kHz.
const MAX_HISTORY: usize = 16 * HISTORY_MS;
/// Sample rate of the first, coarse search for the period.
const COARSE_RATE: usize = 4_000;
/// Samples of history at the coarse rate.
const COARSE_HISTORY: usize = COARSE_RATE * HISTORY_MS / 1000;
/// Peaks that are refined at the full rate: at most three multiples of a period lie between 5 and 15 ms.
const MAX_PEAKS: usize = 3;

/// Repeats the last pitch period in place of lost frames and fades it out (G.711 Appendix I).
pub(crate) struct Concealer {
    /// The last samples received.
    history: Vec<i16>,
    rate: usize,
    /// Samples generated since the last received frame.
    concealed: usize,
    period: usize,
}

impl Concealer {
    pub(crate) fn new(rate: u32) -> Self {
        let rate = usize::try_from(rate).unwrap_or(8000);
        Self {
            history: vec![0; rate * HISTORY_MS / 1000],
            rate,
            concealed: 0,
            period: 1,
        }
    }

    /// Stores a received frame. After a loss, its first 5 ms are cross-faded with the generated signal.
    pub(crate) fn receive(&mut self, frame: &mut [i16]) {
        if self.concealed > 0 {
            let blend = self.rate * 5 / 1000;
            for (index, sample) in frame.iter_mut().take(blend).enumerate() {
                let old = i32::from(self.concealed_sample(self.concealed + index));
                let new_share = signed(index);
                let whole = signed(blend);
                let mixed = (old * (whole - new_share) + i32::from(*sample) * new_share) / whole;
                *sample = saturated(mixed);
            }
            self.concealed = 0;
        }
        let length = self.history.len();
        self.history.copy_within(frame.len().min(length).., 0);
        let kept = frame.len().min(length);
        self.history[length - kept..].copy_from_slice(&frame[frame.len() - kept..]);
    }

    pub(crate) fn conceal(&mut self, frame: &mut [i16]) {
        if self.concealed == 0 {
            self.period = self.pitch();
        }
        for (index, sample) in frame.iter_mut().enumerate() {
            *sample = self.concealed_sample(self.concealed + index);
        }
        self.concealed += frame.len();
    }

    /// A sample of the generated signal: full volume for 10 ms, then a linear fade to silence at 60 ms.
    fn concealed_sample(&self, at: usize) -> i16 {
        let full = self.rate * 10 / 1000;
        let silent = self.rate * 60 / 1000;
        if at >= silent {
            return 0;
        }
        let start = self.history.len() - self.period;
        let sample = i32::from(self.history[start + at % self.period]);
        let share = if at < full {
            silent - full
        } else {
            silent - at
        };
        saturated(sample * signed(share) / signed(silent - full))
    }

    /// The period between 5 and 15 ms at which the last 10 ms repeat best.
    ///
    /// The search runs at 4 kHz and is refined around the peaks found there. The coarse rate cannot tell which multiple
    /// of the period matches best in whole samples.
    fn pitch(&self) -> usize {
        let mut signal = [0.0; MAX_HISTORY];
        let signal = &mut signal[..self.history.len()];
        for (slot, sample) in signal.iter_mut().zip(&self.history) {
            *slot = f32::from(*sample);
        }
        let factor = self.rate / COARSE_RATE;
        let mut coarse = [0.0; COARSE_HISTORY];
        for (slot, samples) in coarse.iter_mut().zip(signal.chunks_exact(factor)) {
            *slot = samples.iter().sum();
        }
        let (shortest, longest) = periods(self.rate);
        let around = |period: usize| {
            let about = factor * period;
            (about - factor + 1).max(shortest)..=(about + factor - 1).min(longest)
        };
        let exact = peaks(&coarse).into_iter().flat_map(around);
        best(exact.map(|period| (period, correlation(signal, self.rate, period))))
            .unwrap_or(shortest)
    }
}

/// The shortest and the longest period of the search: 5 and 15 ms.
fn periods(rate: usize) -> (usize, usize) {
    (rate * 5 / 1000, rate * 15 / 1000)
}

/// Local maxima of the correlation at the coarse rate, best first.
fn peaks(coarse: &[f32; COARSE_HISTORY]) -> Vec<usize> {
    let (shortest, longest) = periods(COARSE_RATE);
    let scores: Vec<f32> = (shortest..=longest)
        .map(|period| correlation(coarse, COARSE_RATE, period))
        .collect();
    let is_peak = |at: usize| {
        let before = at.checked_sub(1).and_then(|before| scores.get(before));
        let neighbours = [before, scores.get(at + 1)];
        neighbours
            .into_iter()
            .flatten()
            .all(|neighbour| *neighbour <= scores[at])
    };
    let mut peaks: Vec<usize> = (0..scores.len()).filter(|at| is_peak(*at)).collect();
    peaks.sort_unstable_by(|one, other| scores[*other].total_cmp(&scores[*one]));
    peaks.truncate(MAX_PEAKS);
    peaks.into_iter().map(|at| at + shortest).collect()
}

fn best(scored: impl Iterator<Item = (usize, f32)>) -> Option<usize> {
    let best = scored.max_by(|one, other| one.1.total_cmp(&other.1));
    best.map(|(period, _)| period)
}

/// Correlation of the last 10 ms with the 10 ms one period earlier, normalized by the loudness of the earlier part.
fn correlation(signal: &[f32], rate: usize, period: usize) -> f32 {
    let latest = signal.len() - rate * 10 / 1000;
    let recent = &signal[latest..];
    let before = &signal[latest - period..][..recent.len()];
    // Adding 1 avoids a division by zero in silence.
    dot(recent, before) / (dot(before, before).sqrt() + 1.0)
}

/// Dot product in eight lanes, which the compiler vectorizes. Lengths must be multiples of eight.
pub(crate) fn dot(one: &[f32], other: &[f32]) -> f32 {
    let mut lanes = [0.0; 8];
    let pairs = one.as_chunks::<8>().0.iter().zip(other.as_chunks::<8>().0);
    for (one, other) in pairs {
        for ((lane, one), other) in lanes.iter_mut().zip(one).zip(other) {
            *lane += one * other;
        }
    }
    lanes.iter().sum()
}

fn signed(count: usize) -> i32 {
    i32::try_from(count).unwrap_or(i32::MAX)
}

fn saturated(sample: i32) -> i16 {
    i16::try_from(sample.clamp(i32::from(i16::MIN), i32::from(i16::MAX))).unwrap_or(0)
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::tone::{Sine, power};

    #[test]
    fn concealed_tone_continues_then_fades() {
        let mut sine = Sine::new(200.0, 8000, 8000);
        let mut concealer = Concealer::new(8000);
        let mut frame = [0; 160];
        for _ in 0..5 {
            sine.fill(&mut frame);
            concealer.receive(&mut frame);
        }
        concealer.conceal(&mut frame);
        assert!(power(&frame, 200.0, 8000) > 20.0 * power(&frame, 900.0, 8000));
        for _ in 0..3 {
            concealer.conceal(&mut frame);
        }
        assert_eq!(frame, [0; 160]);
    }

    #[expect(
        clippy::cast_possible_truncation,
        reason = "half of full scale at most"
    )]
    fn voiced(hertz: f32, rate: u32) -> Vec<i16> {
        // Like a voice: harmonics of falling strength, and some noise.
        let mut noise = 1_u32;
        let mut sines: Vec<Sine> = (1..=20_u8)
            .map(|number| f32::from(number) * hertz)
            .filter(|hertz| *hertz < 3_400.0)
            .map(|harmonic| Sine::new(harmonic, rate, (3_000.0 * hertz / harmonic) as i16))
            .collect();
        let mut samples = vec![0_i16; usize::try_from(rate / 10).expect("small")];
        let mut part = samples.clone();
        for sine in &mut sines {
            sine.fill(&mut part);
            for (sample, part) in samples.iter_mut().zip(&part) {
                *sample += part;
            }
        }
        for sample in &mut samples {
            noise = noise.wrapping_mul(1_664_525).wrapping_add(1_013_904_223);
            *sample += i16::try_from(noise >> 24).expect("eight bits") - 128;
        }
        samples
    }

    /// The normalized correlation of two signals: 1 if they are the same.
    fn normalized_correlation(one: &[i16], other: &[i16]) -> f32 {
        let floats =
            |samples: &[i16]| -> Vec<f32> { samples.iter().copied().map(f32::from).collect() };
        let one = floats(one);
        let other = floats(other);
        dot(&one, &other) / (dot(&one, &one) * dot(&other, &other)).sqrt().max(1.0)
    }

    #[test]
    fn concealment_continues_a_voice_at_every_pitch() {
        for rate in [8_000, 16_000] {
            for tens in 7..=30_u8 {
                let hertz = 10.0 * f32::from(tens) + 3.0;
                let mut voice = voiced(hertz, rate);
                let frame = usize::try_from(rate / 50).expect("small");
                let mut concealer = Concealer::new(rate);
                for signal in voice[..3 * frame].chunks_exact_mut(frame) {
                    concealer.receive(signal);
                }
                let mut concealed = vec![0; frame];
                concealer.conceal(&mut concealed);
                let correlation = normalized_correlation(&concealed, &voice[3 * frame..4 * frame]);
                assert!(correlation > 0.9, "{rate}, {hertz} Hz: {correlation}");
            }
        }
    }

    #[test]
    fn coarse_search_finds_the_same_period_as_a_full_search() {
        for rate in [8_000, 16_000] {
            for tens in 7..=30_u8 {
                let mut voice = voiced(10.0 * f32::from(tens) + 3.0, rate);
                let mut concealer = Concealer::new(rate);
                concealer.receive(&mut voice);
                let signal: Vec<f32> = concealer.history.iter().copied().map(f32::from).collect();
                let (shortest, longest) = periods(concealer.rate);
                let score = |period| (period, correlation(&signal, concealer.rate, period));
                let full = best((shortest..=longest).map(score));
                assert_eq!(Some(concealer.pitch()), full, "{rate}, {tens}3 Hz");
            }
        }
    }

    #[test]
    fn silence_is_concealed_by_silence() {
        for rate in [8_000, 16_000] {
            let mut concealer = Concealer::new(rate);
            let mut frame = [1; 160];
            concealer.conceal(&mut frame);
            assert_eq!(frame, [0; 160]);
        }
    }
}
