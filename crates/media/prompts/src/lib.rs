//! Turns texts and URLs into sounds for callers, away from the SIP and media threads.
//!
//! A *prompt* is the audio of a `<Say>`, of a `<Play>` or of a spoken announcement. Read [`Prompts`] first.

mod error;
mod files;
mod meter;
mod passage;
mod prompts;
mod sounds;
mod speech;
mod worker;

pub use error::PromptError;
pub use meter::{SpeechMeter, Unmetered};
pub use prompts::{Prompts, Speech, SpeechRequester};
pub use sounds::LoadedSound;
pub use speech::SpeechService;
pub use tandem_ssml::Voices;
