//! The body of a request, as `multipart/form-data` (RFC 7578).

use bytes::Bytes;

/// The most bytes of hints. Whisper reads 224 tokens of a prompt, and some servers reject more.
const MAX_PROMPT_LEN: usize = 800;
const HINT_SEPARATOR: &str = ", ";

/// The text fields of a request.
pub(crate) struct Form {
    /// Random, so that neither a caller's audio nor an application's hints can add a field.
    boundary: String,
    fields: String,
}

/// The models that take the same fields. The name decides, and not the host, because proxies offer OpenAI's models too.
#[derive(Clone, Copy, PartialEq, Eq)]
enum ModelFamily {
    /// `whisper-1`, and all models of other makers.
    Whisper,
    /// `gpt-4o-transcribe` and `gpt-4o-mini-transcribe`, which have no `verbose_json`.
    Gpt4o,
    /// `gpt-transcribe`, which also takes lists in place of `language` and `prompt`.
    Gpt,
}

impl ModelFamily {
    fn from_name(model: &str) -> Self {
        // Proxies put the maker before the name, as in `openai/gpt-transcribe`.
        let name = model.rsplit_once('/').map_or(model, |(_, name)| name);
        if name.starts_with("gpt-4o-") {
            Self::Gpt4o
        } else if name.starts_with("gpt-") {
            Self::Gpt
        } else {
            Self::Whisper
        }
    }
}

impl Form {
    /// `language` is a tag such as `en-GB`. `hints` are phrases with commas between them. These and `model` may be empty.
    pub(crate) fn new(model: &str, language: &str, hints: &str, wants_confidence: bool) -> Self {
        let family = ModelFamily::from_name(model);
        let language = language_code(language).unwrap_or_default();
        let phrases = hint_phrases(hints);
        let form = Self {
            boundary: format!("{:032x}", rand::random::<u128>()),
            fields: String::new(),
        }
        .with("model", model);
        let form = if family == ModelFamily::Gpt {
            phrases
                .into_iter()
                .fold(form.with("languages[]", &language), |form, phrase| {
                    form.with("keywords[]", &keyword(phrase))
                })
        } else {
            form.with("language", &language)
                .with("prompt", &phrases.join(HINT_SEPARATOR))
        };
        if !wants_confidence {
            form.with("response_format", "json")
        } else if family == ModelFamily::Whisper {
            form.with("response_format", "verbose_json")
        } else {
            form.with("response_format", "json")
                .with("include[]", "logprobs")
        }
    }

    /// Adds a field, unless its value is empty.
    fn with(mut self, name: &str, value: &str) -> Self {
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
fn hint_phrases(hints: &str) -> Vec<&str> {
    let mut bytes_left = MAX_PROMPT_LEN + HINT_SEPARATOR.len();
    hints
        .split(',')
        .map(str::trim)
        .filter(|phrase| !phrase.is_empty() && !phrase.starts_with('$'))
        .filter_map(|phrase| {
            bytes_left = bytes_left.checked_sub(phrase.len() + HINT_SEPARATOR.len())?;
            Some(phrase)
        })
        .collect()
}

/// OpenAI rejects the whole request for an angle bracket or a line break in a keyword.
fn keyword(phrase: &str) -> String {
    phrase
        .split(|letter: char| letter.is_whitespace() || matches!(letter, '<' | '>'))
        .filter(|word| !word.is_empty())
        .collect::<Vec<_>>()
        .join(" ")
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
        let prompt = |hints: &str| hint_phrases(hints).join(HINT_SEPARATOR);
        assert_eq!(prompt("sales,, $TIME ,a person"), "sales, a person");
        let long = prompt(&"München,".repeat(500));
        assert!(long.len() <= MAX_PROMPT_LEN && long.ends_with(", München"));
    }

    /// The fields after `model`, in the form of a query.
    fn fields(form: &Form) -> String {
        form.fields
            .split("name=\"")
            .skip(2)
            .map(|part| {
                let (name, rest) = part.split_once("\"\r\n\r\n").unwrap();
                format!("{name}={}", rest.split_once("\r\n").unwrap().0)
            })
            .collect::<Vec<_>>()
            .join("&")
    }

    #[test]
    fn each_model_gets_its_own_fields() {
        let single = "language=de&prompt=sales, a person";
        let lists = "languages[]=de&keywords[]=sales&keywords[]=a person";
        let logprobs = "json&include[]=logprobs";
        for (model, context, format) in [
            ("whisper-1", single, "verbose_json"),
            ("Systran/faster-whisper-small", single, "verbose_json"),
            ("gpt-4o-mini-transcribe", single, logprobs),
            ("gpt-transcribe", lists, logprobs),
            ("openai/gpt-transcribe-2027-01-01", lists, logprobs),
        ] {
            for (wants_confidence, format) in [(false, "json"), (true, format)] {
                let form = Form::new(model, "de-DE", "sales, a person", wants_confidence);
                let expected = format!("{context}&response_format={format}");
                assert_eq!(fields(&form), expected, "{model}");
            }
        }
    }

    #[test]
    fn keywords_have_no_brackets_or_line_breaks() {
        let form = Form::new("gpt-transcribe", "multi", "a\r\n person,<>,<b>", false);
        assert_eq!(
            fields(&form),
            "keywords[]=a person&keywords[]=b&response_format=json"
        );
    }
}
