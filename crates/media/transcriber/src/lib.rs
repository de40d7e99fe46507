//! Turns the speech of callers into text, with a server in the form of OpenAI's transcription API: the *recogniser*.
//!
//! A caller waits for the text of an *utterance*. A *message* is the recording of a `<Record>`, whose text may come later.
//! Neither audio nor words are stored or logged here. Read [`Transcriber`] first.

mod error;
mod form;
mod meter;
mod recogniser;
mod response;
mod retry;
mod transcriber;

pub use error::TranscriptionError;
pub use meter::TranscriptionMeter;
pub use recogniser::Recogniser;
pub use response::{is_hallucination, parse_response};
pub use transcriber::{PendingMessage, Transcriber, TranscriptionRequest};
