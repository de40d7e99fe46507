use serde::Serialize;

/// A sample rate that files can have.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Debug, Serialize)]
pub struct SampleRate(u16);

impl SampleRate {
    /// 8 kHz: all that G.711 carries.
    pub const NARROWBAND: Self = Self(8_000);
    /// 16 kHz: all that G.722 carries, and the rate of most speech recognition.
    pub const WIDEBAND: Self = Self(16_000);
    /// 48 kHz: all that Opus carries.
    pub const FULLBAND: Self = Self(48_000);
    pub(crate) const ALL: [Self; 3] = [Self::NARROWBAND, Self::WIDEBAND, Self::FULLBAND];

    /// `None` unless `hertz` is 8,000, 16,000 or 48,000.
    #[must_use]
    pub fn new(hertz: i64) -> Option<Self> {
        Self::ALL
            .into_iter()
            .find(|rate| i64::from(rate.0) == hertz)
    }

    /// The default for a call whose codec has this rate in hertz: the same, but at most 16 kHz. An unknown codec gets 16 kHz.
    #[must_use]
    pub fn for_call(codec_rate: Option<u32>) -> Self {
        if codec_rate == Some(Self::NARROWBAND.hertz()) {
            Self::NARROWBAND
        } else {
            Self::WIDEBAND
        }
    }

    /// The samples in a second.
    #[must_use]
    pub fn hertz(self) -> u32 {
        self.0.into()
    }

    /// The samples in 20 ms.
    pub(crate) fn frame_samples(self) -> usize {
        usize::from(self.0) / 50
    }
}
