//! The body of a request, as `multipart/form-data` (RFC 7578).

use bytes::Bytes;

/// The most bytes of hints. Whisper reads 224 tokens of a prompt, and some servers reject more.
const MAX_PROMPT_LEN: usize = 800;

/// The text fields of a request.
pub(crate) struct Form {
    /// Random, so that neither a caller's audio nor an application's hints can add a field.
    boundary: String,
    fields: String,
}

impl Form {
    /// `language` is a tag such as `en-GB`. `hints` are phrases with commas between them. Both may be empty.
    pub(crate) fn new(language: &str, hints: &str) -> Self {
        let empty = Self {
            boundary: format!("{:032x}", rand::random::<u128>()),
            fields: String::new(),
        };
        empty
            .with("language", &language_code(language).unwrap_or_default())
            .with("prompt", &prompt(hints))
    }

    /// Adds a field, unless its value is empty.
    pub(crate) fn with(mut self, name: &str, value: &str) -> Self {
        if !value.is_empty() {
            self.fields += &format!("{}\r\n\r\n{value}\r\n", self.part_header(name));
        }
        self
    }

    pub(crate) fn content_type(&self) -> String {
        format!("multipart/form-data; boundary={}", self.boundary)
    }

    pub(crate) fn into_body(self, wav: &[u8]) -> Bytes {
        // OpenAI tells the format by the file's name.
        let before = format!(
            "{}{}; filename=\"speech.wav\"\r\nContent-Type: audio/wav\r\n\r\n",
            self.fields,
            self.part_header("file")
        );
        let after = format!("\r\n--{}--\r\n", self.boundary);
        [before.as_bytes(), wav, after.as_bytes()].concat().into()
    }

    fn part_header(&self, name: &str) -> String {
        format!(
            "--{}\r\nContent-Disposition: form-data; name=\"{name}\"",
            self.boundary
        )
    }
}

/// The two letters of ISO 639-1, because servers reject `en-US`. With `None`, as for `multi`, the server detects the language.
fn language_code(tag: &str) -> Option<String> {
    let primary = tag.trim().split(['-', '_']).next()?.to_ascii_lowercase();
    // Twilio and Whisper name these differently.
    let code = match primary.as_str() {
        "cmn" | "yue" => "zh",
        "fil" => "tl",
        "iw" => "he",
        "nb" => "no",
        other => other,
    };
    let is_valid = code.len() == 2 && code.bytes().all(|letter| letter.is_ascii_lowercase());
    is_valid.then(|| code.to_owned())
}

/// The hints that fit. Twilio's classes, such as `$OOV_CLASS_DIGIT_SEQUENCE`, would only mislead the model.
fn prompt(hints: &str) -> String {
    let phrases = hints
        .split(',')
        .map(str::trim)
        .filter(|phrase| !phrase.is_empty() && !phrase.starts_with('$'));
    let mut prompt = String::new();
    for phrase in phrases {
        let separator = if prompt.is_empty() { "" } else { ", " };
        if prompt.len() + separator.len() + phrase.len() <= MAX_PROMPT_LEN {
            prompt.extend([separator, phrase]);
        }
    }
    prompt
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn language_has_two_letters() {
        for (tag, code) in [
            ("en-GB", Some("en")),
            ("DE_de", Some("de")),
            ("cmn-Hans-CN", Some("zh")),
            ("nb-NO", Some("no")),
            ("multi", None),
            ("é", None),
            ("", None),
        ] {
            assert_eq!(language_code(tag).as_deref(), code, "{tag}");
        }
    }

    #[test]
    fn prompt_has_whole_hints() {
        assert_eq!(prompt("sales,, $TIME ,a person"), "sales, a person");
        let long = prompt(&"München,".repeat(500));
        assert!(long.len() <= MAX_PROMPT_LEN && long.ends_with(", München"));
    }
}
