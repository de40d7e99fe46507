//! Speech as the input of a script. An *utterance* is the caller's speech up to a pause, and is recognised as a whole.

use std::time::Duration;

use tandem_model::{ReasonCode, Transcript};

/// The settings of [`Action::Listen`](crate::Action::Listen).
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct ListenSpec {
    /// As the application has written it; `en-US` by default. `multi` lets the recogniser detect it.
    pub language: Box<str>,
    /// Phrases that the caller is likely to say, with commas between them.
    pub hints: Box<str>,
    /// The silence that ends an utterance; [`Self::AUTO_PAUSE`] by default.
    pub pause: Duration,
    /// An utterance is cut at this length; [`Self::MAX_LENGTH`] by default.
    pub max_length: Duration,
    /// The length of voice that interrupts a prompt; 200 ms by default.
    pub min_voice: Duration,
}

/// The progress of an utterance: `Began`, perhaps `BargeIn`, `Ended`, and then one of `Text`, `Empty` and `Failed`.
///
/// The next utterance may begin before that result. Results come in the order of their utterances.
#[derive(Clone, PartialEq, Eq, Debug)]
pub enum ListenEvent {
    /// A sound may be a word.
    Began,
    /// The sound is a voice. If a prompt is playing, it has lasted for [`ListenSpec::min_voice`].
    BargeIn,
    /// The utterance is over, and is being recognised.
    Ended,
    /// It has these words.
    Text(Transcript),
    /// It has no words, as for a cough, or a sensitive input has cut it off.
    Empty,
    /// The recogniser has failed. Listening goes on.
    Failed(ReasonCode),
    /// The gateway has no recogniser for this call. No other event follows.
    Unavailable(ReasonCode),
}

impl ListenSpec {
    /// The pause for `speechTimeout="auto"`. People pause for less within a sentence.
    pub const AUTO_PAUSE: Duration = Duration::from_millis(600);
    /// The longest utterance, as at Twilio.
    pub const MAX_LENGTH: Duration = Duration::from_secs(60);
}

impl Default for ListenSpec {
    fn default() -> Self {
        Self {
            language: "en-US".into(),
            hints: Box::default(),
            pause: Self::AUTO_PAUSE,
            max_length: Self::MAX_LENGTH,
            min_voice: Duration::from_millis(200),
        }
    }
}
