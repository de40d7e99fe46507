mod wav;

use std::fmt;
use std::sync::{Arc, LazyLock};

pub use wav::WavError;

use crate::prompt::decoded;
use crate::{Prompt, Ringback, Signal, SignalTone};

/// Audio in memory that can be played to callers. Clones share the samples.
#[derive(Clone, PartialEq, Eq)]
pub struct Sound(Arc<[i16]>);

impl Sound {
    /// Sample rate in hertz.
    pub const RATE: u32 = Prompt::RATE;

    /// Decodes a WAV file with PCM, floats, A-law or µ-law at 8 to 192 kHz. Its channels are mixed.
    ///
    /// # Errors
    /// [`WavError`].
    pub fn from_wav(file: &[u8]) -> Result<Self, WavError> {
        wav::decode(file).map(Self::from)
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

    /// The samples, at [`Self::RATE`].
    #[must_use]
    pub fn samples(&self) -> &[i16] {
        &self.0
    }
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
