//! The section `[webhooks]`.

use std::net::IpAddr;
use std::path::PathBuf;
use std::str::FromStr;
use std::time::Duration;

use schemars::JsonSchema;
use serde::{Deserialize, Deserializer, Serialize, Serializer};
use smart_default::SmartDefault;
use tandem_api::LiveKitWebhooks;
use tandem_http_client::{HttpClient, Networks};
use tandem_model::WebhookUrl;
use tandem_signing::SigningKeys;
use tandem_tls::TrustedCas;
use tandem_webhooks::{RetryPolicy, WebhooksConfig};

use super::api::Api;
use crate::config::cas::trusted_cas;
use crate::config::duration::{Between, MINUTE, SECOND};
use crate::config::syntax::{distinct, parse_text};
use crate::config::values::Network;

/// Delivery of events to HTTP endpoints.
#[derive(Clone, PartialEq, Eq, SmartDefault, Debug, Serialize, Deserialize, JsonSchema)]
#[serde(default, deny_unknown_fields)]
pub struct Webhooks {
    /// Endpoints that receive the events of this node in LiveKit's form. They may be in any network.
    #[serde(deserialize_with = "distinct")]
    pub urls: Vec<ReceiverUrl>,
    /// The API key that signs the requests to `urls`, callbacks and media streams; needed for `urls` if `[api.keys]` has
    /// several. By default it is the key that `tandem key` has marked with `--sign`, the first of `[api.keys]` by name, or
    /// the oldest key of the log.
    #[schemars(length(min = 1))]
    pub api_key: Option<String>,
    /// The events that `urls` receive; all if empty.
    #[serde(deserialize_with = "distinct")]
    pub include_events: Vec<EventName>,
    /// Events that `urls` never receive.
    #[serde(deserialize_with = "distinct")]
    pub exclude_events: Vec<EventName>,
    /// Attempts before an event is set aside; by default it is retried for four hours. The delays double from 1 s up to
    /// a minute.
    #[schemars(range(min = 1, max = 10_000))]
    #[default(RetryPolicy::default().attempts)]
    pub attempts: Option<u32>,
    /// Timeout of one attempt.
    #[serde(with = "Between::<{ SECOND / 10 }, { 2 * MINUTE }>")]
    #[default(RetryPolicy::default().timeout)]
    pub timeout: Duration,
    /// CA that signs the certificates of the endpoints, in PEM; by default the public CAs.
    #[schemars(length(min = 1))]
    pub ca: Option<PathBuf>,
    /// PEM file with private CAs that are trusted beside the public ones, or those in `ca`. Both settings also apply to
    /// callbacks, media streams, sounds and speech servers.
    #[schemars(length(min = 1))]
    pub extra_ca: Option<PathBuf>,
    /// Networks besides the public ones that URLs of API clients may lead to: webhooks of VideoSDK's API, callbacks, media
    /// streams, and buckets in requests, tokens and rules. Anyone who may set such a URL can reach these networks through
    /// this node.
    #[serde(deserialize_with = "distinct")]
    pub allowed_networks: Vec<Network>,
}

impl Webhooks {
    /// Returns the settings for delivery. Events are stored in the file `journal`.
    ///
    /// # Errors
    /// A file with CAs is unusable.
    pub fn delivery(&self, journal: PathBuf) -> anyhow::Result<WebhooksConfig> {
        let mut config = WebhooksConfig::new(journal, self.networks(), &self.cas()?);
        config.retries.attempts = self.attempts;
        config.retries.timeout = self.timeout;
        Ok(config)
    }

    /// Returns a client for callbacks and media streams, which follow the rules of webhooks.
    ///
    /// # Errors
    /// A file with CAs is unusable.
    pub fn http_client(&self) -> anyhow::Result<HttpClient> {
        Ok(HttpClient::trusting(self.networks(), &self.cas()?))
    }

    fn cas(&self) -> anyhow::Result<TrustedCas> {
        trusted_cas("webhooks", self.ca.as_deref(), self.extra_ca.as_deref())
    }

    /// Returns the keys that sign callbacks and the requests of media streams.
    #[must_use]
    pub fn signing_keys(&self, api: &Api) -> SigningKeys {
        let secrets = api
            .keys
            .iter()
            .map(|(name, secret)| (name.clone(), secret.reveal().to_owned()));
        SigningKeys::new(secrets, self.api_key.as_deref()).with_voter_keys(api.voter_keys.clone())
    }

    /// Returns the networks that URLs of API clients may lead to.
    #[must_use]
    pub fn networks(&self) -> Networks {
        let allowed = self.allowed_networks.iter();
        Networks::public_and(allowed.map(|network| network.0.network()).collect())
    }

    /// Returns the receivers of webhooks in LiveKit's form.
    #[must_use]
    pub fn livekit(&self) -> LiveKitWebhooks {
        let events = LiveKitWebhooks::EVENTS.iter().copied();
        LiveKitWebhooks {
            urls: self.urls.iter().map(|url| url.0.clone()).collect(),
            api_key: self.api_key.clone(),
            events: events.filter(|name| self.sends(&EventName(name))).collect(),
        }
    }

    fn sends(&self, event: &EventName) -> bool {
        let is_included = self.include_events.is_empty() || self.include_events.contains(event);
        is_included && !self.exclude_events.contains(event)
    }
}

/// The URL of an endpoint. Its tokens are never shown.
#[derive(Clone, PartialEq, Eq, Debug, JsonSchema)]
#[schemars(with = "String")]
pub struct ReceiverUrl(WebhookUrl);

impl ReceiverUrl {
    /// Whether the server runs on this node's machine.
    pub(in crate::config) fn is_loopback(&self) -> bool {
        let host = self.host();
        host == "localhost" || host.parse().is_ok_and(|ip: IpAddr| ip.is_loopback())
    }

    /// Whether the server is OpenAI's own, and not another one with its API.
    pub(in crate::config) fn is_openai(&self) -> bool {
        tandem_speech_api::openai::is_host(&self.host())
    }

    fn host(&self) -> String {
        let uri: http::Uri = self.0.as_str().parse().unwrap_or_default();
        uri.host()
            .unwrap_or_default()
            .trim_matches(['[', ']'])
            .to_owned()
    }
}

impl From<ReceiverUrl> for WebhookUrl {
    fn from(url: ReceiverUrl) -> Self {
        url.0
    }
}

impl FromStr for ReceiverUrl {
    type Err = String;

    fn from_str(text: &str) -> Result<Self, String> {
        WebhookUrl::try_new(text)
            .map(Self)
            .map_err(|error| format!("a URL {error}"))
    }
}

impl Serialize for ReceiverUrl {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        serializer.serialize_str(self.0.without_tokens().as_str())
    }
}

impl<'de> Deserialize<'de> for ReceiverUrl {
    fn deserialize<D: Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
        parse_text(deserializer, str::parse)
    }
}

/// The name of an event in LiveKit's form.
#[derive(Clone, PartialEq, Eq, Debug, Serialize, JsonSchema)]
#[schemars(with = "String", extend("enum" = LiveKitWebhooks::EVENTS))]
pub struct EventName(&'static str);

impl FromStr for EventName {
    type Err = String;

    fn from_str(text: &str) -> Result<Self, String> {
        let all = LiveKitWebhooks::EVENTS;
        let found = all.iter().copied().find(|name| *name == text).map(Self);
        found.ok_or_else(|| format!("{text:?} is not an event: write one of {}", all.join(", ")))
    }
}

impl<'de> Deserialize<'de> for EventName {
    fn deserialize<D: Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
        parse_text(deserializer, str::parse)
    }
}

#[cfg(test)]
mod tests {
    use crate::config::parse;

    const START: &str = r#"
        api.keys = { one = "1", two = "2" }
        [webhooks]
        urls = ["http://10.0.0.1/?token=private"]
    "#;

    #[test]
    fn filters_and_hidden_tokens() {
        let rest = r#"
            api_key = "two"
            include_events = ["call_dtmf", "call_ended"]
            exclude_events = ["call_dtmf"]
        "#;
        let config = parse(&[START, rest].concat()).expect("no mistakes");
        let livekit = config.webhooks.livekit();
        assert_eq!(
            (livekit.api_key.as_deref(), livekit.events),
            (Some("two"), vec!["call_ended"])
        );
        assert!(config.show().contains("?token=***"));
    }

    #[test]
    fn unknown_keys_and_events() {
        for (rest, expected) in [
            ("", "has 2 keys"),
            ("api_key = 'three'", "name a key of"),
            ("exclude_events = ['dtmf']", "is not an event"),
        ] {
            let mistakes = parse(&[START, rest].concat()).expect_err("a mistake");
            assert!(
                mistakes
                    .iter()
                    .any(|mistake| mistake.text.contains(expected)),
                "{mistakes:?}"
            );
        }
    }
}
