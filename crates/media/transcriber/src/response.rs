//! Reads the recogniser's JSON.

use serde::Deserialize;
use serde_json::Value;
use tandem_model::Transcript;

use crate::TranscriptionError;

/// The phrases that Whisper makes of a cough or a laugh. It has learnt them from subtitles.
const HALLUCINATIONS: [&str; 6] = [
    "you",
    "thank you",
    "thanks for watching",
    "thank you for watching",
    "bye",
    "the end",
];

/// The formats `json` and `verbose_json`. Only the former has `logprobs`, and only the latter has segments.
#[derive(Deserialize)]
struct Response {
    text: String,
    segments: Option<Vec<Segment>>,
    /// Untyped, so that a server with another form of this field still delivers its text.
    #[serde(default)]
    logprobs: Value,
}

impl Response {
    /// The mean over all tokens, like [`Segment::avg_logprob`], so that one threshold suits all models.
    fn mean_logprob(&self) -> Option<f32> {
        let (sum, count) = self
            .logprobs
            .as_array()?
            .iter()
            .filter_map(|token| f32::deserialize(token.get("logprob")?).ok())
            .fold((0.0, 0.0), |(sum, count), logprob| {
                (sum + logprob, count + 1.0)
            });
        (count > 0.0).then(|| sum / count)
    }
}

#[derive(Deserialize)]
struct Segment {
    /// The natural logarithm of the probability of its tokens, on average.
    avg_logprob: Option<f32>,
}

/// Reads the body of a successful response. `None` if it has no words, but at most descriptions such as `[BLANK_AUDIO]`.
///
/// # Errors
/// [`TranscriptionError::InvalidResponse`].
pub fn parse_response(body: &[u8]) -> Result<Option<Transcript>, TranscriptionError> {
    // The parser's error is dropped, because it may quote the caller's words.
    let response: Response =
        serde_json::from_slice(body).map_err(|_| TranscriptionError::InvalidResponse)?;
    let text = without_sounds(&response.text, '[', ']');
    // These two may also be a part of a sentence, so they stay beside other words.
    let plain = without_sounds(&without_sounds(&text, '(', ')'), '*', '*');
    // A text is as doubtful as its most doubtful part.
    let confidence = response
        .segments
        .iter()
        .flatten()
        .filter_map(|segment| segment.avg_logprob)
        .reduce(f32::min)
        .or_else(|| response.mean_logprob())
        .map(f32::exp);
    Ok(plain
        .contains(char::is_alphanumeric)
        .then(|| Transcript::new(text, confidence)))
}

/// Whether a recogniser is known to invent this text for a sound without words. A caller may have said it all the same.
#[must_use]
pub fn is_hallucination(transcript: &Transcript) -> bool {
    transcript
        .reveal()
        .split(['.', '!', '?', ','])
        .map(str::trim)
        .filter(|phrase| !phrase.is_empty())
        .all(|phrase| {
            HALLUCINATIONS
                .iter()
                .any(|known| known.eq_ignore_ascii_case(phrase))
        })
}

/// Removes the descriptions of sounds that Whisper has learnt from subtitles, and leaves single blanks between the words.
fn without_sounds(text: &str, open: char, close: char) -> String {
    let mut words = Vec::new();
    let mut rest = text;
    while let Some((before, inside)) = rest.split_once(open)
        && let Some((sound, after)) = inside.split_once(close)
    {
        words.extend(before.split_whitespace());
        // An area code, as in "(415)", is not a sound.
        if sound.contains(char::is_numeric) {
            words.extend(sound.split_whitespace());
        }
        rest = after;
    }
    words.extend(rest.split_whitespace());
    words.join(" ")
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;

    #[test]
    fn sounds_are_not_words() {
        for (text, words) in [
            (" Yes.\n Please.\n", Some("Yes. Please.")),
            ("[Music] Sales [BLANK_AUDIO]", Some("Sales")),
            ("Ann (the plumber)", Some("Ann (the plumber)")),
            ("(415)", Some("(415)")),
            ("はい", Some("はい")),
            (" [BLANK_AUDIO]", None),
            ("(door closes) *knocking*", None),
            ("♪ ...", None),
            ("", None),
        ] {
            let body = json!({"text": text, "segments": null}).to_string();
            let transcript = parse_response(body.as_bytes()).unwrap();
            assert_eq!(transcript.as_ref().map(Transcript::reveal), words);
        }
    }

    #[test]
    fn only_whole_stock_phrases_are_hallucinations() {
        for (text, expected) in [
            ("You", true),
            ("Thank you. Thank you!", true),
            ("Yes, thank you.", false),
            ("Yes.", false),
        ] {
            assert_eq!(
                is_hallucination(&Transcript::new(text, None)),
                expected,
                "{text}"
            );
        }
    }

    #[test]
    fn confidence_of_the_weakest_segment() {
        let body =
            br#"{"text": "Yes", "segments": [{"avg_logprob": -0.1}, {"avg_logprob": -0.693}, {}]}"#;
        let transcript = parse_response(body).unwrap().unwrap();
        assert!((transcript.confidence().unwrap() - 0.5).abs() < 0.01);
    }

    #[test]
    fn confidence_from_the_tokens() {
        for (logprobs, expected) in [
            (
                json!([{"logprob": 0}, {"logprob": -1.386}, {}]),
                Some("0.50"),
            ),
            (json!([]), None),
            (json!({"content": [-0.1]}), None),
        ] {
            let body = json!({"text": "Yes", "logprobs": logprobs}).to_string();
            let transcript = parse_response(body.as_bytes()).unwrap().unwrap();
            let confidence = transcript.confidence().map(|value| format!("{value:.2}"));
            assert_eq!(confidence.as_deref(), expected, "{logprobs}");
        }
    }

    #[test]
    fn results_do_not_print_words() {
        for body in [r#""swordfish""#, r#"{"text": "swordfish"}"#] {
            let printed = format!("{:?}", parse_response(body.as_bytes()));
            assert!(!printed.contains("swordfish"), "{printed}");
        }
    }
}
