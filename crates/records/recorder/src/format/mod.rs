//! File formats. Their encoders do no I/O.

mod ogg_opus;
mod opus_stream;
mod wav;

use serde::{Deserialize, Serialize};
use strum::{EnumString, IntoStaticStr};

use crate::SampleRate;
use crate::timeline::Frame;

/// The format of an audio file.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Serialize, Deserialize, IntoStaticStr, EnumString)]
#[serde(rename_all = "lowercase")]
#[strum(serialize_all = "kebab-case", ascii_case_insensitive)]
pub enum Format {
    /// 16-bit PCM.
    Wav,
    /// Opus in Ogg (RFC 7845): a tenth of the size of WAV, but it takes processor time to encode.
    Ogg,
}

/// Converts audio to the bytes of a file.
pub(crate) trait FileEncoder: Send {
    /// Adds 20 ms of each channel.
    fn add(&mut self, frame: &Frame);

    /// The bytes to append to the file, which can then be played.
    fn take(&mut self, is_last: bool) -> Vec<u8>;

    /// The beginning of a file with all audio so far. Its length never changes.
    fn header(&self) -> Vec<u8>;
}

impl Format {
    /// The extension of file names, without the dot.
    #[must_use]
    pub fn extension(self) -> &'static str {
        self.into()
    }

    /// The format with this [`Self::extension`], in any case.
    #[must_use]
    pub fn of_extension(extension: &str) -> Option<Self> {
        extension.parse().ok()
    }

    pub(crate) fn encoder(self, channels: u8, rate: SampleRate) -> Box<dyn FileEncoder> {
        match self {
            Self::Wav => Box::new(wav::Wav::new(channels, rate)),
            Self::Ogg => Box::new(ogg_opus::OggOpus::new(channels, rate)),
        }
    }
}
