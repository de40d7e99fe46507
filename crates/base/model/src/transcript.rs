//! The result of speech recognition.

use std::fmt;

/// The words that a caller has said. Only the call's application may learn them, so `Debug` hides them, and there is no `Display`.
#[derive(Clone, PartialEq)]
pub struct Transcript {
    text: String,
    confidence: Option<f32>,
}

// The confidence is never NaN.
impl Eq for Transcript {}

impl Transcript {
    /// A confidence outside 0 to 1 is dropped.
    pub fn new(text: impl Into<String>, confidence: Option<f32>) -> Self {
        Self {
            text: text.into(),
            confidence: confidence.filter(|value| (0.0..=1.0).contains(value)),
        }
    }

    /// Adds the words that the caller has said after a pause. The whole is as doubtful as its most doubtful part.
    pub fn append(&mut self, rest: &Self) {
        self.text.push(' ');
        self.text.push_str(&rest.text);
        self.confidence = self
            .confidence
            .into_iter()
            .chain(rest.confidence)
            .reduce(f32::min);
    }

    /// The words. Never write them to a record, a trace or a log.
    #[must_use]
    pub fn reveal(&self) -> &str {
        &self.text
    }

    /// From 0 to 1; `None` if the recogniser reports none.
    #[must_use]
    pub fn confidence(&self) -> Option<f32> {
        self.confidence
    }
}

impl fmt::Debug for Transcript {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        formatter.debug_struct("Transcript").finish_non_exhaustive()
    }
}
