//! Texts to speak: their SSML, the voice for each language, and the reading of amounts, dates and phone numbers.
//!
//! A [`SpokenText`] consists of [`Phrase`]s. [`Voices`] chooses a voice for each, and returns the [`Wording`] for that voice, with a
//! notice for all that the caller will not hear as it was written. Read [`Voices`] first.

mod builder;
mod english;
mod language;
mod markup;
mod say_as;
mod segment;
mod spelling;
#[cfg(test)]
mod tests;
mod text;
mod voice_name;
mod voices;
mod wording;

pub use builder::SsmlBuilder;
pub use language::{InvalidLanguage, Language};
pub use segment::{NORMAL_RATE, Phrase, Segment};
pub use text::SpokenText;
pub use voice_name::VoiceName;
pub use voices::Voices;
pub use wording::Wording;
