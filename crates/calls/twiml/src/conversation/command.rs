//! Reads the messages of an application.

use serde_json::Value;
use tandem_model::CallbackUrl;

use super::{InputKinds, Token};

/// The longest message, in bytes: about an hour of speech.
pub(super) const MAX_MESSAGE_LEN: usize = 64 << 10;
/// The most digits and pauses of one message: about a minute.
const MAX_DIGITS: usize = 128;
/// The longest language tag that must be supported (RFC 5646 §4.4.1).
const MAX_LANGUAGE_LEN: usize = 35;

/// A message of an application. It has no `Debug`, because its texts must not be logged.
pub enum ConversationCommand {
    /// `text`: a piece of a reply.
    Text {
        /// May be empty, or end within a word.
        token: Token,
        /// Whether it closes its reply.
        is_last: bool,
        /// `None` for the language of the conversation.
        language: Option<Box<str>>,
        /// Apply until the end of the reply.
        options: ReplyOptions,
    },
    /// `play`: a file.
    Play {
        /// WAV or MP3.
        source: CallbackUrl,
        /// `loop`; zero repeats the file until it is stopped.
        times: u16,
        /// Apply to this file.
        options: ReplyOptions,
    },
    /// `sendDigits`, with `w` for half a second.
    SendDigits(Box<str>),
    /// `language`, with at least one of its fields.
    Language {
        /// For later replies.
        tts: Option<Box<str>>,
        /// For later utterances.
        transcription: Option<Box<str>>,
    },
    /// `end`, with its `handoffData`.
    End(Option<Box<str>>),
}

/// The attributes of the conversation that a message overrides.
#[derive(Clone, Copy, Default)]
pub struct ReplyOptions {
    pub(crate) interrupted_by: Option<InputKinds>,
    pub(crate) is_preemptible: Option<bool>,
}

/// The rule that a message breaks. It repeats nothing of the message, so it may be logged.
#[derive(Clone, Copy, PartialEq, Eq, Debug, thiserror::Error)]
#[error("{0}")]
pub struct InvalidCommand(pub &'static str);

impl InvalidCommand {
    /// A binary message, or a text that is not JSON.
    pub const NOT_JSON: Self = Self("a message must be a JSON object in a text frame");
}

impl ConversationCommand {
    /// Reads a text frame. Unknown fields are ignored, and `null` counts as absent.
    ///
    /// # Errors
    /// [`InvalidCommand`].
    pub fn parse(text: &str) -> Result<Self, InvalidCommand> {
        if text.len() > MAX_MESSAGE_LEN {
            return Err(InvalidCommand("a message must have at most 64 KiB"));
        }
        let message: Value = serde_json::from_str(text).map_err(|_| InvalidCommand::NOT_JSON)?;
        match message["type"].as_str() {
            Some("text") => Self::from_text(&message),
            Some("play") => Self::from_play(&message),
            Some("sendDigits") => Self::from_digits(&message),
            Some("language") => Self::from_languages(&message),
            Some("end") => {
                let data = optional(
                    &message["handoffData"],
                    Value::as_str,
                    "handoffData must be a string",
                )?;
                Ok(Self::End(data.map(Box::from)))
            }
            _ => Err(InvalidCommand(
                "type must be text, play, sendDigits, language or end",
            )),
        }
    }

    fn from_text(message: &Value) -> Result<Self, InvalidCommand> {
        let token = message["token"]
            .as_str()
            .ok_or(InvalidCommand("token must be a string"))?;
        let is_last = optional(
            &message["last"],
            Value::as_bool,
            "last must be true or false",
        )?;
        Ok(Self::Text {
            token: Token::new(token),
            is_last: is_last.unwrap_or(false),
            language: language(&message["lang"], "lang must be a code such as en-US")?,
            options: ReplyOptions::parse(message)?,
        })
    }

    fn from_play(message: &Value) -> Result<Self, InvalidCommand> {
        let source = message["source"]
            .as_str()
            .and_then(|url| CallbackUrl::try_new(url).ok())
            .ok_or(InvalidCommand("source must be an http or https URL"))?;
        let times = optional(
            &message["loop"],
            Value::as_u64,
            "loop must be a whole number from 0",
        )?;
        Ok(Self::Play {
            source,
            times: u16::try_from(times.unwrap_or(1)).unwrap_or(u16::MAX),
            options: ReplyOptions::parse(message)?,
        })
    }

    fn from_digits(message: &Value) -> Result<Self, InvalidCommand> {
        message["digits"]
            .as_str()
            .filter(|digits| (1..=MAX_DIGITS).contains(&digits.len()))
            .filter(|digits| digits.chars().all(|digit| "0123456789*#w".contains(digit)))
            .map(|digits| Self::SendDigits(digits.into()))
            .ok_or(InvalidCommand(
                "digits must have 1 to 128 of 0 to 9, *, # and w",
            ))
    }

    fn from_languages(message: &Value) -> Result<Self, InvalidCommand> {
        let rule = "ttsLanguage or transcriptionLanguage must be a code such as en-US";
        let tts = language(&message["ttsLanguage"], rule)?;
        let transcription = language(&message["transcriptionLanguage"], rule)?;
        if tts.is_none() && transcription.is_none() {
            return Err(InvalidCommand(rule));
        }
        Ok(Self::Language { tts, transcription })
    }
}

impl ReplyOptions {
    fn parse(message: &Value) -> Result<Self, InvalidCommand> {
        let kinds = |value: &Value| match value.as_bool() {
            Some(true) => Some(InputKinds::Any),
            Some(false) => Some(InputKinds::None),
            None => InputKinds::parse(value.as_str()?),
        };
        Ok(Self {
            interrupted_by: optional(
                &message["interruptible"],
                kinds,
                "interruptible must be true or false",
            )?,
            is_preemptible: optional(
                &message["preemptible"],
                Value::as_bool,
                "preemptible must be true or false",
            )?,
        })
    }

    /// Fills the unset options from `earlier`.
    pub(crate) fn or(self, earlier: Self) -> Self {
        Self {
            interrupted_by: self.interrupted_by.or(earlier.interrupted_by),
            is_preemptible: self.is_preemptible.or(earlier.is_preemptible),
        }
    }
}

/// `None` also for an empty code.
fn language(field: &Value, rule: &'static str) -> Result<Option<Box<str>>, InvalidCommand> {
    let code = optional(field, Value::as_str, rule)?.unwrap_or_default();
    let is_allowed = |letter: char| letter.is_ascii_alphanumeric() || "-_".contains(letter);
    if code.len() > MAX_LANGUAGE_LEN || !code.chars().all(is_allowed) {
        return Err(InvalidCommand(rule));
    }
    Ok((!code.is_empty()).then(|| code.into()))
}

fn optional<'a, T>(
    field: &'a Value,
    read: impl FnOnce(&'a Value) -> Option<T>,
    rule: &'static str,
) -> Result<Option<T>, InvalidCommand> {
    if field.is_null() {
        return Ok(None);
    }
    read(field).map(Some).ok_or(InvalidCommand(rule))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn errors_name_their_field() {
        for (message, subject) in [
            ("hello", "a message"),
            ("[]", "type"),
            (r#"{"type":"media"}"#, "type"),
            (r#"{"type":"text","token":null}"#, "token"),
            (r#"{"type":"text","token":"","last":1}"#, "last"),
            (r#"{"type":"text","token":"","lang":"a b"}"#, "lang"),
            (r#"{"type":"play","source":"file:///a.wav"}"#, "source"),
            (
                r#"{"type":"play","source":"http://a.test","loop":-1}"#,
                "loop",
            ),
            (r#"{"type":"sendDigits","digits":""}"#, "digits"),
            (r#"{"type":"sendDigits","digits":"1x"}"#, "digits"),
            (r#"{"type":"language"}"#, "ttsLanguage"),
            (r#"{"type":"end","handoffData":{}}"#, "handoffData"),
        ] {
            let rule = ConversationCommand::parse(message).err().expect(message);
            assert!(rule.0.starts_with(subject), "{message}: {rule}");
        }
    }
}
