//! The section `[transcription]`.

use std::time::Duration;

use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use smart_default::SmartDefault;
use tandem_model::{Region, WebhookUrl};
use tandem_speech_api::openai;
use tandem_transcriber::Recogniser;

use super::ReceiverUrl;
use crate::config::duration::{Between, MINUTE, SECOND};
use crate::config::syntax::region_name;
use crate::config::values::Secret;

/// Speech recognition for `<Gather input="speech">`, `<ConversationRelay>` and `<Record transcribe>`.
#[derive(Clone, PartialEq, Eq, SmartDefault, Debug, Serialize, Deserialize, JsonSchema)]
#[serde(default, deny_unknown_fields)]
pub struct Transcription {
    /// A server in the form of OpenAI's transcription API, such as `https://api.openai.com/v1/audio/transcriptions`. Without
    /// it, calls that need one get the notice `transcription-not-configured`.
    pub url: Option<ReceiverUrl>,
    /// The model that the server is asked for; empty to let the server choose. By default `gpt-transcribe` at OpenAI's host,
    /// and `whisper-1` at every other.
    pub model: Option<String>,
    /// The bearer token for the server.
    pub api_key: Option<Secret>,
    /// The `node.region` that the server is in; by default this node's for a server on the loopback, and else none. Calls
    /// that are bound to regions are transcribed only if this is one of them.
    #[serde(deserialize_with = "region_name")]
    pub location: Option<String>,
    /// Whether the server is asked for the probabilities from which `Confidence` is computed: `logprobs` for OpenAI's GPT
    /// models, and else `verbose_json`. Not every server offers them.
    pub confidence: bool,
    /// Time that a caller waits for the server; after that, the call gets `transcription-timeout`. A recorded message may
    /// take its own length in addition.
    #[serde(with = "Between::<{ SECOND / 10 }, { 2 * MINUTE }>")]
    #[default(Duration::from_secs(10))]
    pub timeout: Duration,
    /// Maximum concurrent requests of this node; further ones wait. One project gets at most seven eighths.
    #[schemars(range(min = 1, max = 4_096))]
    #[default(64)]
    pub max_requests: usize,
    /// Concurrent requests that each project may always have at the server. It gets more while the server keeps up. Raise
    /// this for a hosted service.
    #[schemars(range(min = 1, max = 4_096))]
    #[default(2)]
    pub project_requests: usize,
}

impl Transcription {
    /// Returns the recogniser of a node in this region; `None` without a URL.
    #[must_use]
    pub fn recogniser(&self, node_region: &str) -> Option<Recogniser> {
        let url = self.url.clone()?;
        let assumed = url.is_loopback().then_some(node_region);
        let location = self.location.as_deref().or(assumed);
        // Self-hosted servers know only the name that OpenAI retires.
        let default_model = if url.is_openai() {
            openai::TRANSCRIPTION_MODEL
        } else {
            "whisper-1"
        };
        Some(Recogniser {
            url: WebhookUrl::from(url),
            model: self.model.as_deref().unwrap_or(default_model).to_owned(),
            api_key: self.api_key.as_ref().map(|key| key.reveal().to_owned()),
            location: location.and_then(|name| Region::try_new(name).ok()),
            reports_confidence: self.confidence,
            timeout: self.timeout,
            max_requests: self.max_requests,
            project_requests: self.project_requests,
        })
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn default_model_depends_on_the_host() {
        for (url, model, expected) in [
            ("https://api.openai.com/v1", None, "gpt-transcribe"),
            ("https://eu.api.openai.com:443/v1", None, "gpt-transcribe"),
            ("https://api.openai.com/v1", Some("whisper-1"), "whisper-1"),
            ("https://a.test/api.openai.com", None, "whisper-1"),
            ("http://127.0.0.1:8099/v1", Some(""), ""),
        ] {
            let section = Transcription {
                url: url.parse().ok(),
                model: model.map(str::to_owned),
                ..Transcription::default()
            };
            let recogniser = section.recogniser("eu").expect("a URL");
            assert_eq!(recogniser.model, expected, "{url}");
        }
    }

    #[test]
    fn only_a_local_server_has_the_region_of_its_node() {
        for (url, location, expected) in [
            ("http://127.0.0.1:8099/v1", None, Some("eu")),
            ("http://[::1]/v1", None, Some("eu")),
            ("http://localhost/v1", Some("us"), Some("us")),
            ("https://localhost.example.com/v1", None, None),
        ] {
            let section = Transcription {
                url: url.parse().ok(),
                location: location.map(str::to_owned),
                ..Transcription::default()
            };
            let region = section.recogniser("eu").expect("a URL").location;
            assert_eq!(region.as_ref().map(Region::as_str), expected, "{url}");
        }
    }
}
