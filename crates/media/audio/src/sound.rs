mod mp3;
mod resample;
mod wav;

use std::fmt;
use std::ops::RangeInclusive;
use std::sync::{Arc, LazyLock};
use std::time::Duration;

use self::resample::resampled;
use crate::prompt::decoded;
use crate::tone::Sine;
use crate::{Prompt, Ringback, Signal, SignalTone};

const RATES: RangeInclusive<u32> = 8_000..=192_000;
/// The longest sound, which takes 19 MB of memory.
const MAX_SECONDS: usize = 600;
/// The amplitude at which speech has begun: -40 dBFS.
const SPEECH_ONSET: f32 = 330.0;
/// The audio that is kept before the onset, for a soft consonant.
const SPEECH_LEAD_MILLIS: usize = 50;
const BEEP_HERTZ: f32 = 1_000.0;
const BEEP_AMPLITUDE: i16 = 6_000;
/// 300 ms.
const BEEP_SAMPLES: usize = 4_800;

/// Why a file cannot be played.
#[derive(Clone, PartialEq, Eq, Debug, thiserror::Error)]
pub enum SoundError {
    #[error("it is not a WAV file or MP3: convert it, as with \"sox IN -b 16 OUT.wav\"")]
    Malformed,
    #[error("it has format {tag} with {bits} bits: convert it to PCM with 16 bits")]
    Encoding { tag: u16, bits: u16 },
    #[error("its sample rate is {0} Hz: convert it to 8 to 192 kHz")]
    Rate(u32),
    #[error("it lasts {0} s: use a file that has audio, and at most {MAX_SECONDS} s")]
    Length(usize),
    #[error(
        "it was joined from several files, which cannot be played as one: join them with \"sox A B OUT.wav\", at one sample rate"
    )]
    Joined,
}

/// Audio in memory that can be played to callers. Clones share the samples.
#[derive(Clone, PartialEq, Eq)]
pub struct Sound(Arc<[i16]>);

impl Sound {
    /// Sample rate in hertz.
    pub const RATE: u32 = Prompt::RATE;

    /// Decodes MP3, or a WAV file with PCM, floats, A-law or µ-law at 8 to 192 kHz. Its channels are mixed.
    ///
    /// # Errors
    /// [`SoundError`].
    pub fn from_file(file: &[u8]) -> Result<Self, SoundError> {
        if !file.starts_with(b"RIFF") {
            return mp3::decode(file).map(Self::from);
        }
        let (mono, rate) = wav::decode(file)?;
        Ok(Self::resampled(&mono, rate))
    }

    /// Checks the first bytes of a WAV file of `file_len` bytes, so that one of hours is refused before it is read.
    ///
    /// # Errors
    /// [`SoundError`]. A file that passes may still fail in [`Self::from_file`].
    pub fn check_header(start: &[u8], file_len: usize) -> Result<(), SoundError> {
        match wav::header(start, file_len) {
            Ok(_) | Err(SoundError::Malformed) => Ok(()),
            Err(error) => Err(error),
        }
    }

    /// Speaks English with the built-in voice. Ten seconds of speech take about 20 ms to compute.
    #[must_use]
    pub fn from_text(text: &str) -> Self {
        static ENGINE: LazyLock<flite_rs::Engine> = LazyLock::new(flite_rs::Engine::new);
        Self::from_speech(&ENGINE.synthesize(text))
    }

    /// The same at `percent` of the normal speed. The speed is a setting of the engine, so this builds one.
    #[must_use]
    pub fn from_text_at_speed(text: &str, percent: u16) -> Self {
        if percent == 100 {
            return Self::from_text(text);
        }
        let mut engine = flite_rs::Engine::new();
        engine.set_duration_stretch(100.0 / f32::from(percent.max(1)));
        Self::from_speech(&engine.synthesize(text))
    }

    fn from_speech(speech: &flite_rs::Audio) -> Self {
        let mono = Vec::from_iter(mixed(&speech.samples, 1));
        // The voice begins with a pause of a quarter of a second, which a caller would hear as delay.
        let onset = mono.iter().position(|sample| sample.abs() > SPEECH_ONSET);
        let lead = speech.sample_rate as usize * SPEECH_LEAD_MILLIS / 1_000;
        let start = onset.unwrap_or(0).saturating_sub(lead);
        Self::resampled(&mono[start..], speech.sample_rate)
    }

    fn resampled(mono: &[f32], rate: u32) -> Self {
        resampled(mono, rate, Self::RATE).into()
    }

    /// The tone before a voicemail, and for a party that joins or leaves a conference.
    #[must_use]
    pub fn beep() -> Self {
        let mut samples = vec![0; BEEP_SAMPLES];
        Sine::new(BEEP_HERTZ, Self::RATE, BEEP_AMPLITUDE).fill(&mut samples);
        samples.into()
    }

    /// "Please hold the line. We will be with you shortly."
    #[must_use]
    pub fn please_hold() -> Self {
        static SOUND: LazyLock<Sound> =
            LazyLock::new(|| decoded(include_bytes!("../prompts/please-hold.alaw")).into());
        SOUND.clone()
    }

    /// "This call is being recorded."
    #[must_use]
    pub fn recording() -> Self {
        decoded(include_bytes!("../prompts/recording.alaw")).into()
    }

    /// Four bars of broken chords, made to be repeated.
    #[must_use]
    pub fn music() -> Self {
        static SOUND: LazyLock<Sound> =
            LazyLock::new(|| decoded(include_bytes!("../prompts/music.alaw")).into());
        SOUND.clone()
    }

    /// One cycle of [`Ringback::Etsi`].
    #[must_use]
    pub fn ringback() -> Self {
        static SOUND: LazyLock<Sound> = LazyLock::new(|| {
            SignalTone::new(Signal::Ringback(Ringback::Etsi), Sound::RATE)
                .into_cycle()
                .into()
        });
        SOUND.clone()
    }

    /// The time that it takes to play.
    #[must_use]
    pub fn duration(&self) -> Duration {
        Duration::from_secs(self.0.len() as u64) / Self::RATE
    }

    /// The samples, at [`Self::RATE`].
    #[must_use]
    pub fn samples(&self) -> &[i16] {
        &self.0
    }
}

/// The mean of interleaved channels.
fn mixed(samples: &[i16], channels: usize) -> impl Iterator<Item = f32> {
    let mean =
        move |frame: &[i16]| frame.iter().copied().map(f32::from).sum::<f32>() / channels as f32;
    samples.chunks_exact(channels).map(mean)
}

impl From<Vec<i16>> for Sound {
    /// Takes samples at [`Self::RATE`].
    fn from(samples: Vec<i16>) -> Self {
        Self(samples.into())
    }
}

impl fmt::Debug for Sound {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(formatter, "Sound({} samples)", self.0.len())
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn speech_begins_at_once() {
        let sound = Sound::from_text("Welcome. For sales, press one.");

        let first_100_ms = &sound.samples()[..Sound::RATE as usize / 10];
        assert!(first_100_ms.iter().any(|sample| sample.abs() > 300));
    }
}
