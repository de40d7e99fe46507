//! Mixes the speakers of one channel. A *voice* is 20 ms of one track's audio, at 8, 16 or 48 kHz.

use std::iter::zip;

use tandem_audio::{EDGE_FRAME, Resampler};

use crate::SampleRate;

/// 20 ms of one channel. Voices are added up at the rate at which they arrive, so that media threads never resample.
#[derive(Clone, Default)]
pub(crate) struct Voices {
    /// In the order of [`SampleRate::ALL`]; empty for a rate without a voice.
    sums: [Vec<i16>; 3],
}

impl Voices {
    /// Adds a voice of 160, 320 or 960 samples.
    pub(crate) fn add(&mut self, samples: &[i16]) {
        for (rate, sum) in zip(SampleRate::ALL, &mut self.sums) {
            if rate.frame_samples() == samples.len() {
                sum.resize(samples.len(), 0);
                add_to(sum, samples);
            }
        }
    }

    /// `None` without a voice.
    pub(crate) fn highest_rate(&self) -> Option<SampleRate> {
        let heard = zip(SampleRate::ALL, &self.sums).filter(|(_, sum)| !sum.is_empty());
        heard.map(|(rate, _)| rate).max()
    }
}

/// Converts the voices of one channel to one rate.
pub(crate) struct Mixdown {
    rate: SampleRate,
    /// In the order of [`SampleRate::ALL`]; only for the other rates that the last frame had.
    resamplers: [Option<Resampler>; 3],
    mixed: Vec<i16>,
}

impl Mixdown {
    pub(crate) fn new(rate: SampleRate) -> Self {
        Self {
            rate,
            resamplers: Default::default(),
            mixed: vec![0; rate.frame_samples()],
        }
    }

    pub(crate) fn rate(&self) -> SampleRate {
        self.rate
    }

    /// The next 20 ms.
    pub(crate) fn mix(&mut self, voices: &Voices) -> &[i16] {
        self.mixed.fill(0);
        let to = self.rate.hertz();
        for ((rate, sum), resampler) in zip(SampleRate::ALL, &voices.sums).zip(&mut self.resamplers)
        {
            if rate == self.rate {
                add_to(&mut self.mixed, sum);
            } else if !sum.is_empty() {
                let resampler = resampler.get_or_insert_with(|| Resampler::new(rate.hertz(), to));
                add_to(
                    &mut self.mixed,
                    resampler.process(sum, &mut [0; EDGE_FRAME]),
                );
            } else if let Some(mut ended) = resampler.take() {
                // The filter still has the last milliseconds of the voice.
                let silence = &[0; EDGE_FRAME][..rate.frame_samples()];
                add_to(
                    &mut self.mixed,
                    ended.process(silence, &mut [0; EDGE_FRAME]),
                );
            }
        }
        &self.mixed
    }
}

fn add_to(sums: &mut [i16], samples: &[i16]) {
    for (sum, sample) in zip(sums, samples) {
        *sum = sum.saturating_add(*sample);
    }
}

#[cfg(test)]
pub(crate) mod tests {
    use tandem_audio::tone::{Sine, power};

    use super::*;

    pub(crate) fn voice(samples: &[i16]) -> Voices {
        let mut voices = Voices::default();
        voices.add(samples);
        voices
    }

    #[test]
    fn voice_at_the_rate_of_the_file_is_unchanged() {
        let samples: Vec<i16> = (0..160).collect();
        let mut mixdown = Mixdown::new(SampleRate::NARROWBAND);
        assert_eq!(mixdown.mix(&voice(&samples)), samples);
    }

    #[test]
    fn voices_of_all_rates_keep_their_pitch_and_level() {
        let pitches = [500.0, 1_000.0, 2_000.0];
        for file_rate in SampleRate::ALL {
            let mut mixdown = Mixdown::new(file_rate);
            let mut voices = Voices::default();
            for (rate, hertz) in zip(SampleRate::ALL, pitches) {
                let mut samples = vec![0; rate.frame_samples()];
                Sine::new(hertz, rate.hertz(), 8_000).fill(&mut samples);
                voices.add(&samples);
            }
            // Each tone has whole periods in a frame, so the second frame continues the first.
            mixdown.mix(&voices);
            let mixed = mixdown.mix(&voices);
            for hertz in pitches {
                let share = power(mixed, hertz, file_rate.hertz()) / (8_000.0 * 8_000.0 / 4.0);
                assert!((0.95..1.05).contains(&share), "{hertz} Hz: {share}");
            }
        }
    }

    #[test]
    fn end_of_a_resampled_voice_is_kept() {
        let mut mixdown = Mixdown::new(SampleRate::WIDEBAND);
        mixdown.mix(&voice(&[1_000; 160]));
        assert!(mixdown.mix(&Voices::default())[0] > 900);
        assert_eq!(mixdown.mix(&Voices::default()), [0; 320]);
    }
}
