//! Audio processing: codecs, resampling, mixing, tones and spoken prompts. No I/O.
//!
//! Samples are 16-bit mono. Rooms mix at 48 kHz; each leg converts to and from the rate of its codec. RTP itself is in
//! `tandem-rtp-proto`. Read [`Decoder`] and [`Mix`] first.

mod codec;
mod comfort;
mod conceal;
mod detect;
mod level;
mod low_pass;
mod mix;
mod noise;
mod opus;
mod prompt;
mod resample;
mod signal;
mod sound;
pub mod tone;

pub use codec::{Decoder, Encoder};
pub use comfort::ComfortNoise;
pub use detect::DtmfDetector;
pub use level::{LevelMeter, level_below};
pub use mix::Mix;
pub use noise::NoiseSuppressor;
pub use opus::{encoder_rate, is_same_encoding};
pub use prompt::Prompt;
pub use resample::{Downsampler, Upsampler};
pub use signal::{Ringback, Signal, SignalTone};
pub use sound::{Sound, WavError};

/// Sample rate of a room's mix, in hertz.
pub const ROOM_RATE: u32 = 48_000;
/// Samples in 20 ms of a room's mix.
pub const ROOM_FRAME: usize = 960;
/// The most samples that 20 ms of any codec have (Opus).
pub const EDGE_FRAME: usize = 960;
