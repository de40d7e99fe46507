//! The response of a speech recogniser: its body, and its `Retry-After` field.

use http::HeaderValue;
use tandem_model::Timestamp;
use tandem_transcriber::parse_retry_after;

pub(super) fn run(input: &[u8]) {
    if let Ok(Some(transcript)) = tandem_transcriber::parse_response(input) {
        let text = transcript.reveal();
        assert!(text.contains(char::is_alphanumeric));
        assert_eq!(text, text.trim());
    }
    if let Ok(value) = HeaderValue::from_bytes(input) {
        let [early, late] =
            [0, u64::MAX].map(|unix_nanos| parse_retry_after(&value, Timestamp { unix_nanos }));
        assert!(late <= early, "a pause never grows with the time");
    }
}
