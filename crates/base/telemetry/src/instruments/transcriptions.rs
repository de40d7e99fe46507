//! Metrics of speech recognition.

use std::time::Duration;

use metrics::{counter, histogram};

use super::metric;

/// Records the end of a transcription.
pub fn transcription(source: &'static str, outcome: &'static str, duration: Duration) {
    counter!(metric::TRANSCRIPTIONS, "source" => source, "outcome" => outcome).increment(1);
    histogram!(metric::TRANSCRIPTION_SECONDS, "source" => source).record(duration);
}
