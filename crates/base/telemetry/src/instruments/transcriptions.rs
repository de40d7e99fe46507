//! Metrics of speech recognition.

use std::time::Duration;

use metrics::{Unit, counter, describe_counter, describe_histogram, histogram};

const TRANSCRIPTIONS: &str = "tandem_transcriptions_total";
pub(super) const DURATION: &str = "tandem_transcription_seconds";
pub(super) const BUCKETS: [f64; 8] = [0.1, 0.25, 0.5, 1.0, 2.0, 5.0, 10.0, 30.0];

pub(super) fn describe() {
    describe_counter!(
        TRANSCRIPTIONS,
        Unit::Count,
        "Utterances and recorded messages for the speech recogniser. The source is `utterance` or `message`, and the outcome is `text`, `empty` or a reason code"
    );
    describe_histogram!(
        DURATION,
        Unit::Seconds,
        "Time until the speech recogniser's result, by source, with the wait for a free request"
    );
}

/// Records the end of a transcription.
pub fn transcription(source: &'static str, outcome: &'static str, duration: Duration) {
    counter!(TRANSCRIPTIONS, "source" => source, "outcome" => outcome).increment(1);
    histogram!(DURATION, "source" => source).record(duration);
}
