//! Joins the utterances of a caller who pauses, as in a phone number, into one answer.
//!
//! The recogniser needs a moment for each utterance. A caller who speaks again within that moment has not finished. A caller who
//! stays silent loses no time, because the words are passed on as soon as they arrive.

use std::time::{Duration, Instant};

use tandem_model::Transcript;

/// An utterance that begins later in a turn is not awaited, so that a television cannot keep the turn open.
const MAX_LENGTH: Duration = Duration::from_secs(30);
/// Nor is one that begins this close to the limit. It is the rest of an utterance that the limit has cut.
const MIN_PART: Duration = Duration::from_millis(500);
/// This many utterances without words end a turn too.
const MAX_EMPTY_RESULTS: u8 = 3;

/// The words of a caller who may go on. The default has none.
#[derive(Default)]
pub(super) struct Turn(Option<Words>);

struct Words {
    transcript: Transcript,
    /// The beginning of the first utterance.
    since: Instant,
    empty_results: u8,
}

impl Turn {
    /// Takes the result of an utterance that began at `since`.
    pub(super) fn add_words(&mut self, transcript: Transcript, since: Instant) {
        match &mut self.0 {
            Some(words) => words.transcript.append(&transcript),
            None => {
                self.0 = Some(Words {
                    transcript,
                    since,
                    empty_results: 0,
                });
            }
        }
    }

    pub(super) fn add_empty_result(&mut self) {
        if let Some(words) = &mut self.0 {
            words.empty_results += 1;
        }
    }

    pub(super) fn has_words(&self) -> bool {
        self.0.is_some()
    }

    /// Ends the turn, unless the `next` utterance belongs to it. That is the beginning of the oldest one without a result.
    /// `max_length` is the verb's limit for speech.
    pub(super) fn take_finished(
        &mut self,
        next: Option<Instant>,
        max_length: Duration,
    ) -> Option<Transcript> {
        let words = self.0.take_if(|words| {
            let is_in_time = |next| next + MIN_PART < words.since + max_length.min(MAX_LENGTH);
            !next.is_some_and(is_in_time) || words.empty_results >= MAX_EMPTY_RESULTS
        })?;
        Some(words.transcript)
    }
}
