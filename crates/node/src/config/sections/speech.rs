//! The section `[speech]`.

use schemars::JsonSchema;
use serde::de::Error as _;
use serde::{Deserialize, Deserializer, Serialize};
use smart_default::SmartDefault;
use tandem_model::{Region, WebhookUrl};
use tandem_prompts::SpeechService;
use tandem_ssml::{Language, VoiceName, Voices};

use super::ReceiverUrl;
use crate::config::syntax::region_name;
use crate::config::values::Secret;

const MODEL_SETTING: &str = "speech.model";

/// The voice of `<Say>` and of spoken announcements.
#[derive(Clone, PartialEq, Eq, SmartDefault, Debug, Serialize, Deserialize, JsonSchema)]
#[serde(default, deny_unknown_fields)]
pub struct Speech {
    /// A server in the form of OpenAI's speech API, such as `http://127.0.0.1:8099/v1/audio/speech`. Without it, and whenever it
    /// fails, the built-in English voice speaks.
    pub url: Option<ReceiverUrl>,
    /// The model that the server is asked for. Many self-hosted servers accept the default, which OpenAI itself has retired.
    #[default("tts-1")]
    pub model: String,
    /// The voice that the server is asked for.
    #[default("alloy")]
    pub voice: String,
    /// The bearer token for the server.
    pub api_key: Option<Secret>,
    /// The `node.region` that the server is in. Calls that are bound to other regions hear the built-in voice. By default this
    /// node's, but none if `transcription.url` is set and the speech server is not on the loopback.
    #[serde(deserialize_with = "region_name")]
    pub location: Option<String>,
    /// The language of `voice`, and of texts that name none, such as `de` or `en-GB`. Without it, such texts count as US English,
    /// but the server gets their amounts and dates as they are written.
    #[serde(deserialize_with = "language")]
    pub language: Option<String>,
    /// Whether the server's voices speak every language. Otherwise a language that is not in `voices` causes the notice `voice-missing`.
    pub multilingual: bool,
    /// Concurrent requests that each project may always have at each server. It gets more while the server keeps up. Raise
    /// this for a hosted service.
    #[schemars(range(min = 1, max = 128))]
    #[default(2)]
    pub project_requests: usize,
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
    /// The `node.region` that the server is in. By default `speech.location` for `speech.url`, and that setting's default for
    /// another server.
    #[serde(deserialize_with = "region_name")]
    pub location: Option<String>,
}

impl SpeechVoice {
    /// The setting that changes the model of the entry with this index.
    fn model_setting(&self, number: usize) -> String {
        let own = format!("speech.voices[{number}].model");
        match (&self.model, &self.url) {
            (Some(_), _) => own,
            (None, Some(_)) => format!("{own} or {MODEL_SETTING}"),
            (None, None) => MODEL_SETTING.to_owned(),
        }
    }
}

impl Speech {
    /// Returns the voices of all servers. `assumed_location` gives the region of a server for which the settings name none.
    pub(in crate::config) fn voice_table<'a>(
        &self,
        assumed_location: impl Fn(&ReceiverUrl) -> Option<&'a str>,
    ) -> Voices<SpeechService> {
        let parse = |tag: &Option<String>| tag.as_ref()?.parse::<Language>().ok();
        let default_row = SpeechVoice {
            voice: self.voice.clone(),
            ..SpeechVoice::default()
        };
        let default = self.service(&default_row, MODEL_SETTING.to_owned(), &assumed_location);
        let mut table =
            Voices::new(default, parse(&self.language)).with_multilingual(self.multilingual);
        for (number, row) in self.voices.iter().enumerate() {
            if let Some(service) = self.service(row, row.model_setting(number), &assumed_location) {
                table.add(
                    parse(&row.language),
                    row.name.as_deref().map(VoiceName::new),
                    service,
                );
            }
        }
        table
    }

    fn service<'a>(
        &self,
        row: &SpeechVoice,
        model_setting: String,
        assumed_location: impl Fn(&ReceiverUrl) -> Option<&'a str>,
    ) -> Option<SpeechService> {
        let url = row.url.as_ref().or(self.url.as_ref())?;
        let is_main_server = Some(url) == self.url.as_ref();
        let inherited_key = self.api_key.as_ref().filter(|_| is_main_server);
        let inherited_location = self.location.as_deref().filter(|_| is_main_server);
        let location = row
            .location
            .as_deref()
            .or(inherited_location)
            .or_else(|| assumed_location(url));
        Some(SpeechService {
            url: WebhookUrl::from(url.clone()),
            model: row.model.as_ref().unwrap_or(&self.model).clone(),
            model_setting,
            voice: row.voice.clone(),
            api_key: row
                .api_key
                .as_ref()
                .or(inherited_key)
                .map(|key| key.reveal().to_owned()),
            location: location.and_then(|name| Region::try_new(name).ok()),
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
    use tandem_model::Region;
    use tandem_ssml::SpokenText;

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

        let keys = Vec::from_iter(
            speech
                .voices
                .iter()
                .map(|row| speech.service(row, String::new(), |_| None)?.api_key),
        );

        assert_eq!(
            keys,
            [Some("sesame".to_owned()), None, Some("own".to_owned())]
        );
    }

    #[test]
    fn location_of_a_server() {
        let remote = "speech.url = 'https://a.test/'";
        let local = "speech.url = 'http://127.0.0.1/'";
        let in_us = "speech.location = 'us'";
        let recogniser = "transcription.url = 'https://a.test/'";
        let voice = "[[speech.voices]]\nlanguage = 'de'\nvoice = 'x'";
        let other = "url = 'https://b.test/'";
        let text = SpokenText::from_markup("<lang xml:lang='de'>Hallo</lang>", None, None);
        for (lines, expected) in [
            (vec![remote], Some("local")),
            (vec![remote, in_us], Some("us")),
            (vec![recogniser, remote], None),
            (vec![recogniser, local], Some("local")),
            (vec![recogniser, remote, in_us, voice], Some("us")),
            (vec![recogniser, remote, in_us, voice, other], None),
            (vec![remote, in_us, voice, "location = 'eu'"], Some("eu")),
        ] {
            let voices = parse(&lines.join("\n")).expect("valid").voices();

            let (service, _) = voices.choose(text.phrases()[0]);

            let location = service.expect("a server").location.as_ref();
            assert_eq!(location.map(Region::as_str), expected, "{lines:?}");
        }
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
