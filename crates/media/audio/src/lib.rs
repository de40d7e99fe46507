//! Audio processing: codecs, resampling, mixing, tones and spoken prompts. No I/O.
//!
//! Samples are 16-bit mono. A room mixes at the rate of its phones, or at 48 kHz if they differ. RTP itself is in
//! `tandem-rtp-proto`. Read [`Decoder`] and [`Mix`] first.

mod beep;
mod classifier;
mod codec;
mod comfort;
mod conceal;
mod convert;
mod detect;
mod echo;
mod endpointer;
mod frame;
mod level;
mod low_pass;
mod machine;
mod mix;
mod noise;
mod opus;
mod prompt;
mod resample;
mod signal;
mod silero;
mod sound;
mod spectrum;
mod speech;
pub mod tone;
mod utterance;
mod voice;
mod wav_header;

pub use beep::BeepDetector;
pub use codec::{Decoder, Encoder};
pub use comfort::ComfortNoise;
pub use convert::{RateConverter, Resampler};
pub use detect::DtmfDetector;
pub use endpointer::{Endpointer, Endpointing, Utterance, VoiceEvent};
pub use frame::PcmFrame;
pub use level::{LevelMeter, level_below};
pub use machine::MachineDetector;
pub use mix::Mix;
pub use noise::NoiseSuppressor;
pub use opus::{encoder_rate, is_same_encoding};
pub use prompt::Prompt;
pub use resample::{Downsampler, Upsampler};
pub use signal::{Ringback, Signal, SignalTone};
pub use sound::{Sound, SoundError};
pub use speech::SpeechDetector;
pub use utterance::{UtteranceDetector, UtteranceEdge};
pub use voice::VoiceDetector;
pub use wav_header::wav_header;

/// The highest sample rate of a room's mix, in hertz.
pub const ROOM_RATE: u32 = 48_000;
/// Samples in 20 ms at [`ROOM_RATE`].
pub const ROOM_FRAME: usize = 960;
/// The most samples that 20 ms of any codec have (Opus).
pub const EDGE_FRAME: usize = 960;
