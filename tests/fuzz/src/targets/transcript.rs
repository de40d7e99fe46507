//! The response of a speech recogniser.

pub(super) fn run(input: &[u8]) {
    if let Ok(Some(transcript)) = tandem_transcriber::parse_response(input) {
        let text = transcript.reveal();
        assert!(text.contains(char::is_alphanumeric));
        assert_eq!(text, text.trim());
    }
}
