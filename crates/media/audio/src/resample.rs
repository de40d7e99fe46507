//! Polyphase resamplers between 48 kHz and the lower rates. The low-pass filter is split into *phases*, one for each of
//! the 48 kHz samples that fall on one sample of the lower rate, so that only the needed outputs are computed. *Taps*
//! are the coefficients of the filter.

use crate::low_pass::{LowPass, MAX_TAPS};
use crate::{EDGE_FRAME, ROOM_FRAME};

/// Outputs computed side by side: four of the smallest SIMD vectors.
const BLOCK: usize = 16;
/// Samples in 20 ms at 24 kHz, the highest of the lower rates.
const LOW_FRAME: usize = 480;
/// The most phases: 48 kHz over 8 kHz.
const MAX_PHASES: usize = 6;

/// Converts a stream from 8, 16 or 24 kHz to 48 kHz. The response is flat to 3.4, 7 or 10.5 kHz; images are 60 dB below.
///
/// Linear phase; the delay is 1.7 ms from 8 kHz and 1 ms from 16 kHz.
pub struct Upsampler {
    filter: &'static LowPass,
    /// The last inputs: one less than the number of taps.
    history: [f32; MAX_TAPS],
}

/// Converts a stream from 48 kHz to 8, 16 or 24 kHz. The response is flat to 3.4, 7 or 10.5 kHz; aliases are 60 dB below.
///
/// Linear phase; the delay is 1.7 ms to 8 kHz and 1 ms to 16 kHz.
pub struct Downsampler {
    filter: &'static LowPass,
    /// The last inputs of each phase: one less than its number of taps.
    history: [[f32; MAX_TAPS]; MAX_PHASES],
}

impl Upsampler {
    /// `rate` is the input's: 8,000, 16,000 or 24,000 Hz.
    #[must_use]
    pub fn new(rate: u32) -> Self {
        Self {
            filter: LowPass::of(rate),
            history: [0.0; MAX_TAPS],
        }
    }

    /// Converts 20 ms. `raised` has 960 samples, or 320 or 480 to go from 8 to 16 or 24 kHz.
    pub fn process(&mut self, samples: &[i16], raised: &mut [i16]) {
        let factor = self.filter.factor();
        let kept = self.filter.taps() - 1;
        let count = ROOM_FRAME / factor;
        let mut window = [0.0; LOW_FRAME + MAX_TAPS];
        window[..kept].copy_from_slice(&self.history[..kept]);
        // Each output uses one phase only, whose taps add up to 1/factor.
        let gain = f32::from(u8::try_from(factor).expect("at most six"));
        for (slot, sample) in window[kept..].iter_mut().zip(samples) {
            *slot = f32::from(*sample) * gain;
        }
        // At 16 kHz only every third output is needed. It has no aliases, because the filter passes 4 kHz at most.
        let phases = self
            .filter
            .phases()
            .iter()
            .step_by(ROOM_FRAME / raised.len());
        let outputs_per_input = phases.len();
        for (phase, taps) in phases.enumerate() {
            let mut sums = [0.0; LOW_FRAME];
            add_filtered(taps, &window, &mut sums[..count]);
            // A loop of its own, because one with a stride is not vectorized.
            let mut filtered = [0; LOW_FRAME];
            for (sample, sum) in filtered.iter_mut().zip(&sums[..count]) {
                *sample = rounded(*sum);
            }
            let outputs = raised[phase..].iter_mut().step_by(outputs_per_input);
            for (output, sample) in outputs.zip(filtered) {
                *output = sample;
            }
        }
        self.history[..kept].copy_from_slice(&window[count..count + kept]);
    }
}

impl Downsampler {
    /// `rate` is the output's: 8,000, 16,000 or 24,000 Hz.
    #[must_use]
    pub fn new(rate: u32) -> Self {
        Self {
            filter: LowPass::of(rate),
            history: [[0.0; MAX_TAPS]; MAX_PHASES],
        }
    }

    /// Converts 20 ms and returns 160, 320 or 480 samples.
    pub fn process<'a>(
        &mut self,
        room: &[i16; ROOM_FRAME],
        samples: &'a mut [i16; EDGE_FRAME],
    ) -> &'a [i16] {
        let factor = self.filter.factor();
        let kept = self.filter.taps() - 1;
        let count = ROOM_FRAME / factor;
        let mut sums = [0.0; LOW_FRAME];
        let mut window = [0.0; LOW_FRAME + MAX_TAPS];
        // The newest input belongs to the first tap of the impulse response, which is in the first phase.
        let phases = self.filter.phases().iter().zip(&mut self.history);
        for (phase, (taps, history)) in phases.enumerate() {
            let window = &mut window[..kept + count];
            window[..kept].copy_from_slice(&history[..kept]);
            let inputs = room[factor - 1 - phase..].iter().step_by(factor);
            for (slot, sample) in window[kept..].iter_mut().zip(inputs) {
                *slot = f32::from(*sample);
            }
            add_filtered(taps, window, &mut sums[..count]);
            history[..kept].copy_from_slice(&window[count..]);
        }
        let samples = &mut samples[..count];
        for (output, sum) in samples.iter_mut().zip(sums) {
            *output = rounded(sum);
        }
        samples
    }
}

/// Adds to each output the dot product of the taps and the inputs from the output's index on.
///
/// The vectors run over outputs, not taps, so that the compiler needs no sum across a vector.
fn add_filtered(taps: &[f32], inputs: &[f32], outputs: &mut [f32]) {
    let blocks = outputs.as_chunks_mut::<BLOCK>().0.iter_mut();
    for (block, start) in blocks.zip((0..).step_by(BLOCK)) {
        let mut sums = *block;
        for (tap, inputs) in taps.iter().zip(inputs[start..].array_windows::<BLOCK>()) {
            for (sum, input) in sums.iter_mut().zip(inputs) {
                *sum += tap * input;
            }
        }
        *block = sums;
    }
}

/// Rounds to the nearest sample with operations that vectorize on every CPU: a float near 1.5 * 2^23 has no fraction,
/// and its lowest bits are the integer.
#[expect(clippy::cast_possible_truncation, reason = "the low bits are meant")]
pub(crate) fn rounded(sample: f32) -> i16 {
    const FRACTIONLESS: f32 = 12_582_912.0;
    let sample = sample.clamp(f32::from(i16::MIN), f32::from(i16::MAX));
    (sample + FRACTIONLESS).to_bits().cast_signed() as i16
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::ROOM_RATE;
    use crate::tone::{Sine, power};

    const AMPLITUDE: i16 = 16_000;
    /// Each lower rate with the upper edge of its pass band, in hertz.
    const BANDS: [(u32, u32); 3] = [(8_000, 3_400), (16_000, 7_000), (24_000, 10_500)];
    /// Measured frames. As many before them are skipped, until the filter has settled.
    const FRAMES: usize = 5;

    fn upsampled(rate: u32, hertz: f32) -> Vec<i16> {
        let mut sine = Sine::new(hertz, rate, AMPLITUDE);
        let mut up = Upsampler::new(rate);
        let mut high = Vec::new();
        for _ in 0..2 * FRAMES {
            let mut samples = vec![0; ROOM_FRAME / up.filter.factor()];
            sine.fill(&mut samples);
            let mut room = [0; ROOM_FRAME];
            up.process(&samples, &mut room);
            high.extend_from_slice(&room);
        }
        high.split_off(high.len() / 2)
    }

    fn downsampled(rate: u32, hertz: f32) -> Vec<i16> {
        let mut sine = Sine::new(hertz, ROOM_RATE, AMPLITUDE);
        let mut down = Downsampler::new(rate);
        let mut low = Vec::new();
        for _ in 0..2 * FRAMES {
            let mut room = [0; ROOM_FRAME];
            sine.fill(&mut room);
            low.extend_from_slice(down.process(&room, &mut [0; EDGE_FRAME]));
        }
        low.split_off(low.len() / 2)
    }

    #[test]
    fn output_at_16_khz_is_every_third_sample() {
        let mut samples = [0; 160];
        Sine::new(1_000.0, 8_000, AMPLITUDE).fill(&mut samples);
        let mut room = [0; ROOM_FRAME];
        Upsampler::new(8_000).process(&samples, &mut room);
        let mut wideband = [0; 320];
        Upsampler::new(8_000).process(&samples, &mut wideband);
        assert!(wideband.iter().eq(room.iter().step_by(3)));
    }

    /// The level of a frequency relative to the tone that was sent, in decibels.
    fn level(samples: &[i16], hertz: f32, rate: u32) -> f32 {
        let whole = f32::from(AMPLITUDE).powi(2) / 4.0;
        10.0 * (power(samples, hertz, rate) / whole).max(1e-12).log10()
    }

    fn every_100_hertz(from: u32, to: u32) -> impl Iterator<Item = (u32, f32)> {
        (from..=to).step_by(100).map(|hertz| {
            let exact = u16::try_from(hertz).expect("below 24,000");
            (hertz, f32::from(exact))
        })
    }

    #[test]
    fn upsampled_band_is_flat_with_images_60_db_below() {
        for (rate, edge) in BANDS {
            for (hertz, exact) in every_100_hertz(100, edge) {
                let high = upsampled(rate, exact);
                let tone = level(&high, exact, ROOM_RATE);
                assert!(tone.abs() <= 0.5, "{rate}: {hertz} Hz at {tone} dB");
                for (place, exact_place) in every_100_hertz(rate - edge, 23_900) {
                    let distance = place % rate;
                    if distance != hertz && rate - distance != hertz {
                        continue;
                    }
                    let image = level(&high, exact_place, ROOM_RATE) - tone;
                    assert!(
                        image <= -60.0,
                        "{rate}: {hertz} Hz at {place} Hz: {image} dB"
                    );
                }
            }
        }
    }

    #[test]
    fn downsampled_band_is_flat_with_aliases_60_db_below() {
        for (rate, edge) in BANDS {
            for (hertz, exact) in every_100_hertz(100, edge) {
                let tone = level(&downsampled(rate, exact), exact, rate);
                assert!(tone.abs() <= 0.5, "{rate}: {hertz} Hz at {tone} dB");
            }
            for (hertz, exact) in every_100_hertz(rate - edge, 23_900) {
                let distance = hertz % rate;
                let folded = distance.min(rate - distance);
                let exact_folded = f32::from(u16::try_from(folded).expect("below 12,001"));
                let alias = level(&downsampled(rate, exact), exact_folded, rate);
                let is_heard = (1..=edge).contains(&folded);
                assert!(
                    !is_heard || alias <= -60.0,
                    "{rate}: {hertz} Hz at {folded} Hz: {alias} dB"
                );
            }
        }
    }

    #[test]
    fn delay_is_at_most_2_ms() {
        for (rate, _) in BANDS {
            let mut up = Upsampler::new(rate);
            let mut down = Downsampler::new(rate);
            let mut click = [0; EDGE_FRAME];
            click[0] = AMPLITUDE;
            let mut room = [0; ROOM_FRAME];
            up.process(&click[..ROOM_FRAME / up.filter.factor()], &mut room);
            let peak = room
                .iter()
                .position(|sample| Some(sample) == room.iter().max());
            assert!(
                peak.is_some_and(|peak| peak <= 96),
                "{rate}: {peak:?} of 48"
            );

            let mut room = [0; ROOM_FRAME];
            room[..up.filter.factor()].fill(AMPLITUDE);
            let low = down.process(&room, &mut click);
            let peak = low
                .iter()
                .position(|sample| Some(sample) == low.iter().max());
            let most = usize::try_from(rate).expect("small") * 2 / 1000;
            assert!(peak.is_some_and(|peak| peak <= most), "{rate}: {peak:?}");
        }
    }

    #[test]
    fn full_scale_square_wave_clips_without_wrapping() {
        for (rate, _) in BANDS {
            let mut up = Upsampler::new(rate);
            let count = ROOM_FRAME / up.filter.factor();
            let samples: Vec<i16> = (0..count)
                .map(|index| {
                    if index < count / 2 {
                        i16::MAX
                    } else {
                        i16::MIN
                    }
                })
                .collect();
            let mut room = [0; ROOM_FRAME];
            up.process(&samples, &mut room);
            assert!(room.contains(&i16::MAX) && room.contains(&i16::MIN));
            assert!(room[120..440].iter().all(|sample| *sample > 30_000));
            assert!(room[600..].iter().all(|sample| *sample < -30_000));
        }
    }

    #[test]
    fn samples_are_rounded_to_the_nearest() {
        for (sample, nearest) in [
            (0.4, 0),
            (-0.4, 0),
            (0.6, 1),
            (-0.6, -1),
            (32_766.6, 32_767),
            (1e9, i16::MAX),
            (-1e9, i16::MIN),
        ] {
            assert_eq!(rounded(sample), nearest, "{sample}");
        }
    }
}
