//! The section `[speech]`.

use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use tandem_prompts::SpeechService;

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
}

impl Default for Speech {
    fn default() -> Self {
        Self {
            url: None,
            model: "tts-1".to_owned(),
            voice: "alloy".to_owned(),
            api_key: None,
        }
    }
}

impl Speech {
    /// Returns the speech service; `None` for the built-in voice.
    #[must_use]
    pub fn service(&self) -> Option<SpeechService> {
        Some(SpeechService {
            url: self.url.clone()?.into(),
            model: self.model.clone(),
            voice: self.voice.clone(),
            api_key: self.api_key.as_ref().map(|key| key.reveal().to_owned()),
        })
    }
}
