//! The section `[speech]`.

use schemars::JsonSchema;
use serde::de::Error as _;
use serde::{Deserialize, Deserializer, Serialize};
use tandem_model::WebhookUrl;
use tandem_prompts::SpeechService;
use tandem_ssml::{Language, VoiceName, Voices};

use super::ReceiverUrl;
use crate::config::values::Secret;

/// The voice of `<Say>` and of spoken announcements.
#[derive(Clone, PartialEq, Eq, Debug, Serialize, Deserialize, JsonSchema)]
#[serde(default, deny_unknown_fields)]
pub struct Speech {
    /// A server in the form of OpenAI's speech API, such as `https://api.openai.com/v1/audio/speech`. Without it, and whenever it
    /// fails, the built-in English voice speaks.
    pub url: Option<ReceiverUrl>,
    /// The model that the server is asked for.
    pub model: String,
    /// The voice that the server is asked for.
    pub voice: String,
    /// The bearer token for the server.
    pub api_key: Option<Secret>,
    /// The language of `voice`, and of texts that name none, such as `de` or `en-GB`. Without it, such texts count as US English,
    /// but the server gets their amounts and dates as they are written.
    #[serde(deserialize_with = "language")]
    pub language: Option<String>,
    /// Whether the server's voices speak every language. Otherwise a language that is not in `voices` causes the notice `voice-missing`.
    pub multilingual: bool,
    /// Voices for other languages, and for the names of Twilio's voices.
    pub voices: Vec<SpeechVoice>,
}

/// The voice of a speech server for a language, for one of Twilio's voices, or for both.
#[derive(Clone, PartialEq, Eq, Default, Debug, Serialize, Deserialize, JsonSchema)]
#[serde(default, deny_unknown_fields)]
#[schemars(extend("required" = ["voice"]))]
pub struct SpeechVoice {
    /// The language that it speaks, such as `de` or `fr-CA`. By default the one that `name` implies, or else `speech.language`.
    #[serde(deserialize_with = "language")]
    pub language: Option<String>,
    /// The voice that applications ask for, such as `Polly.Vicki` or `woman`.
    pub name: Option<String>,
    /// The voice that the server is asked for.
    #[schemars(length(min = 1))]
    pub voice: String,
    /// The model that the server is asked for; by default `speech.model`.
    pub model: Option<String>,
    /// The server; by default `speech.url`.
    pub url: Option<ReceiverUrl>,
    /// The bearer token. By default `speech.api_key`, which is sent only to `speech.url`.
    pub api_key: Option<Secret>,
}

impl Default for Speech {
    fn default() -> Self {
        Self {
            url: None,
            model: "tts-1".to_owned(),
            voice: "alloy".to_owned(),
            api_key: None,
            language: None,
            multilingual: false,
            voices: Vec::new(),
        }
    }
}

impl Speech {
    /// Returns the voices of all servers.
    #[must_use]
    pub fn voice_table(&self) -> Voices<SpeechService> {
        let parse = |tag: &Option<String>| tag.as_ref()?.parse::<Language>().ok();
        let default = self.service(&SpeechVoice {
            voice: self.voice.clone(),
            ..SpeechVoice::default()
        });
        let mut table =
            Voices::new(default, parse(&self.language)).with_multilingual(self.multilingual);
        for row in &self.voices {
            if let Some(service) = self.service(row) {
                table.add(
                    parse(&row.language),
                    row.name.as_deref().map(VoiceName::new),
                    service,
                );
            }
        }
        table
    }

    fn service(&self, row: &SpeechVoice) -> Option<SpeechService> {
        let url = row.url.as_ref().or(self.url.as_ref())?;
        let inherited_key = self
            .api_key
            .as_ref()
            .filter(|_| Some(url) == self.url.as_ref());
        Some(SpeechService {
            url: WebhookUrl::from(url.clone()),
            model: row.model.as_ref().unwrap_or(&self.model).clone(),
            voice: row.voice.clone(),
            api_key: row
                .api_key
                .as_ref()
                .or(inherited_key)
                .map(|key| key.reveal().to_owned()),
        })
    }
}

fn language<'de, D: Deserializer<'de>>(deserializer: D) -> Result<Option<String>, D::Error> {
    let tag = String::deserialize(deserializer)?;
    tag.parse::<Language>().map_err(D::Error::custom)?;
    Ok(Some(tag))
}

#[cfg(test)]
mod tests {
    use crate::config::parse;

    #[test]
    fn key_stays_with_its_server() {
        let text = r#"
            [speech]
            url = "https://a.test/"
            api_key = "sesame"
            voices = [
                { language = "de", voice = "x" },
                { language = "fr", voice = "x", url = "https://b.test/" },
                { language = "it", voice = "x", url = "https://c.test/", api_key = "own" },
            ]"#;
        let speech = parse(text).expect("valid").speech;

        let keys = Vec::from_iter(speech.voices.iter().map(|row| speech.service(row)?.api_key));

        assert_eq!(
            keys,
            [Some("sesame".to_owned()), None, Some("own".to_owned())]
        );
    }

    #[test]
    fn incomplete_voices_are_rejected() {
        for (row, expected) in [
            ("language = 'de', voice = 'x'", "has no server"),
            ("url = 'http://a.test', voice = 'x'", "set its language"),
            ("url = 'http://a.test', name = 'man'", "voice is missing"),
            ("language = 'German', voice = 'x'", "a language such as"),
        ] {
            let mistakes = parse(&format!("speech.voices = [{{ {row} }}]")).expect_err(row);
            assert!(
                mistakes.iter().any(|one| one.text.contains(expected)),
                "{mistakes:?}"
            );
        }
    }
}
