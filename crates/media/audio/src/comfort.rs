use crate::resample::rounded;

/// Spectral coefficients read from a packet; further ones are ignored. RFC 3389 §4 leaves their number to the sender.
const MAX_COEFFICIENTS: usize = 12;
/// The loudest noise played, in dB below full scale. A louder request is a mistake or an attack.
const LOUDEST_BELOW: u8 = 30;
/// The root mean square of noise that is uniformly distributed between -1 and 1.
const UNIFORM_RMS: f32 = 0.577;

/// Comfort noise, as the peer describes it while it sends no audio (RFC 3389).
#[derive(Clone)]
pub struct ComfortNoise {
    amplitude: f32,
    reflections: [f32; MAX_COEFFICIENTS],
    state: [f32; MAX_COEFFICIENTS],
    random: u32,
}

impl ComfortNoise {
    /// Reads a comfort noise packet: a level and an optional spectrum. An empty payload means silence.
    #[must_use]
    pub fn new(payload: &[u8]) -> Self {
        let (below, spectrum) = match payload.split_first() {
            Some((level, spectrum)) => (level & 0x7f, spectrum),
            None => (127, payload),
        };
        let mut reflections = [0.0; MAX_COEFFICIENTS];
        let mut gain = 1.0;
        for (reflection, octet) in reflections.iter_mut().zip(spectrum) {
            // 7 bits and a sign (RFC 3389 §3.2). At 1 or above the filter would never decay.
            *reflection = ((f32::from(*octet) - 127.0) / 127.0).clamp(-0.98, 0.98);
            gain *= 1.0 - *reflection * *reflection;
        }
        let level = 10_f32.powf(-f32::from(below.max(LOUDEST_BELOW)) / 20.0);
        Self {
            // The filter multiplies the power by 1/gain, so its input is scaled down to reach the requested level.
            amplitude: if below == 127 {
                0.0
            } else {
                32_768.0 * level * gain.sqrt() / UNIFORM_RMS
            },
            reflections,
            state: [0.0; MAX_COEFFICIENTS],
            random: 1,
        }
    }

    /// Applies a new packet and keeps the filter state, so that the noise changes without a click.
    pub fn change(&mut self, payload: &[u8]) {
        let state = self.state;
        let random = self.random;
        *self = Self {
            state,
            random,
            ..Self::new(payload)
        };
    }

    /// Writes the next samples.
    pub fn fill(&mut self, samples: &mut [i16]) {
        for sample in samples {
            self.random = self
                .random
                .wrapping_mul(1_664_525)
                .wrapping_add(1_013_904_223);
            // The high bits, because the low bits of a linear congruential generator have short periods.
            let [high, low, _, _] = self.random.to_be_bytes();
            let uniform = f32::from(i16::from_be_bytes([high, low])) / 32_768.0;
            *sample = rounded(self.filtered(uniform * self.amplitude));
        }
    }

    /// Passes one sample through the lattice filter of the spectrum.
    fn filtered(&mut self, input: f32) -> f32 {
        let mut forward = input;
        for at in (0..MAX_COEFFICIENTS).rev() {
            forward -= self.reflections[at] * self.state[at];
            let backward = self.state[at] + self.reflections[at] * forward;
            if let Some(next) = self.state.get_mut(at + 1) {
                *next = backward;
            }
        }
        self.state[0] = forward;
        forward
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::level_below;

    fn noise(payload: &[u8]) -> Vec<i16> {
        let mut samples = vec![0; 8_000];
        ComfortNoise::new(payload).fill(&mut samples);
        samples
    }

    #[test]
    fn noise_has_the_requested_level() {
        for spectrum in [&[][..], &[100, 160], &[40, 127, 127, 90]] {
            for below in [40_u8, 55, 70] {
                let payload = [&[below], spectrum].concat();
                let heard = level_below(&noise(&payload));
                assert!(heard.abs_diff(below) <= 2, "{payload:?}: {heard}");
            }
        }
        assert_eq!(level_below(&noise(&[])), 127);
        assert_eq!(level_below(&noise(&[127])), 127);
        assert!(
            level_below(&noise(&[0])) >= LOUDEST_BELOW - 1,
            "the level is limited"
        );
    }

    #[test]
    fn spectrum_shapes_the_noise() {
        // Low frequencies change little from sample to sample, so neighbouring samples correlate.
        let correlation = |payload: &[u8]| {
            let heard = noise(payload);
            let pairs = heard
                .windows(2)
                .map(|pair| f64::from(pair[0]) * f64::from(pair[1]));
            let squares = heard.iter().map(|one| f64::from(*one).powi(2));
            pairs.sum::<f64>() / squares.sum::<f64>()
        };
        assert!(correlation(&[40, 20]) > 0.7, "{}", correlation(&[40, 20]));
        assert!(correlation(&[40]).abs() < 0.1, "{}", correlation(&[40]));
    }

    #[test]
    fn random_payloads_give_bounded_noise() {
        let mut random = 1_u32;
        for length in 0..40 {
            let mut octet = || {
                random = random.wrapping_mul(1_664_525).wrapping_add(1_013_904_223);
                random.to_be_bytes()[0]
            };
            let payload: Vec<u8> = (0..length).map(|_| octet()).collect();
            let mut noise = ComfortNoise::new(&payload);
            let mut samples = [0; 8_000];
            noise.fill(&mut samples);
            noise.change(&[]);
            assert!(
                level_below(&samples) >= 15,
                "{payload:?}: {}",
                level_below(&samples)
            );
        }
    }
}
