use std::f64::consts::PI;
use std::sync::LazyLock;

use crate::ROOM_RATE;

/// The most taps that a phase has.
pub(crate) const MAX_TAPS: usize = 32;
/// Shape parameter of the Kaiser window, for a stop band attenuation of 66 dB.
const BETA: f64 = 6.32;
/// Taps of each phase, in samples of the lower rate, for that attenuation. At 8 kHz the pass band ends at 3.4 kHz, the
/// stop band begins at 4.6 kHz and the delay is 1.7 ms; at 16 kHz these are 7 kHz, 9 kHz and 1 ms.
const TAPS_8: usize = 28;
const TAPS_16: usize = 32;
/// At 24 kHz the pass band ends at 10.5 kHz, and the stop band begins at 13.5 kHz.
const TAPS_24: usize = 32;

/// A polyphase low-pass filter at 48 kHz with its cutoff at half of a lower rate. The number of phases is the ratio of
/// the two rates.
///
/// A Kaiser-windowed sinc with linear phase. The taps of each phase go from the oldest input to the newest; the taps of
/// all phases add up to one.
pub(crate) struct LowPass {
    phases: Vec<Vec<f32>>,
}

impl LowPass {
    /// The filter for a lower rate of 8,000, 16,000 or 24,000 Hz.
    pub(crate) fn of(rate: u32) -> &'static Self {
        static AT_8: LazyLock<LowPass> = LazyLock::new(|| LowPass::new(8_000, TAPS_8));
        static AT_16: LazyLock<LowPass> = LazyLock::new(|| LowPass::new(16_000, TAPS_16));
        static AT_24: LazyLock<LowPass> = LazyLock::new(|| LowPass::new(24_000, TAPS_24));
        match rate {
            8_000 => &AT_8,
            24_000 => &AT_24,
            _ => &AT_16,
        }
    }

    fn new(rate: u32, taps: usize) -> Self {
        let factor = usize::try_from(ROOM_RATE / rate).expect("48 kHz over a lower rate");
        let whole = kaiser_sinc(factor, taps);
        // The impulse response runs backward over the input.
        let phase = |phase: usize| {
            let tap = |tap: usize| whole[phase + factor * (taps - 1 - tap)];
            (0..taps).map(tap).collect()
        };
        Self {
            phases: (0..factor).map(phase).collect(),
        }
    }

    /// Samples at 48 kHz per sample at the lower rate.
    pub(crate) fn factor(&self) -> usize {
        self.phases.len()
    }

    /// The number of taps in each phase.
    pub(crate) fn taps(&self) -> usize {
        self.phases[0].len()
    }

    pub(crate) fn phases(&self) -> &[Vec<f32>] {
        &self.phases
    }
}

#[expect(clippy::cast_possible_truncation, reason = "taps need no more")]
pub(crate) fn kaiser_sinc(factor: usize, taps: usize) -> Vec<f32> {
    let length = factor * taps;
    let middle = (as_f64(length) - 1.0) / 2.0;
    let tap = |index: usize| {
        let at = as_f64(index) - middle;
        let angle = PI * at / as_f64(factor);
        // Never a division by zero: the number of taps is even, so the middle lies between two of them.
        let sinc = angle.sin() / angle;
        let ratio = at / (middle + 0.5);
        sinc * bessel(BETA * (1.0 - ratio * ratio).sqrt())
    };
    let taps: Vec<f64> = (0..length).map(tap).collect();
    let sum: f64 = taps.iter().sum();
    taps.into_iter().map(|tap| (tap / sum) as f32).collect()
}

/// The modified Bessel function of the first kind, order zero.
fn bessel(x: f64) -> f64 {
    let mut sum = 1.0;
    let mut term = 1.0;
    for index in 1..32 {
        let factor = x / (2.0 * as_f64(index));
        term *= factor * factor;
        sum += term;
    }
    sum
}

#[expect(clippy::cast_precision_loss, reason = "small counts")]
fn as_f64(count: usize) -> f64 {
    count as f64
}
