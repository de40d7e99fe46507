//! The response of a speech recogniser: its body as a text and as an error, and its `Retry-After` field.

use http::HeaderValue;
use tandem_http_client::parse_retry_after;
use tandem_model::Timestamp;
use tandem_speech_api::rejects_model;

pub(super) fn run(input: &[u8]) {
    if let Ok(Some(transcript)) = tandem_transcriber::parse_response(input) {
        let text = transcript.reveal();
        assert!(text.contains(char::is_alphanumeric));
        assert_eq!(text, text.trim());
    }
    assert!(
        !rejects_model(500, input, "whisper-1") || rejects_model(404, input, "whisper-1"),
        "a server's own error needs the stronger evidence"
    );
    if let Ok(value) = HeaderValue::from_bytes(input) {
        let [early, late] =
            [0, u64::MAX].map(|unix_nanos| parse_retry_after(&value, Timestamp { unix_nanos }));
        assert!(late <= early, "a pause never grows with the time");
    }
}
