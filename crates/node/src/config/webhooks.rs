use std::path::PathBuf;
use std::str::FromStr;
use std::time::Duration;

use serde::{Serialize, Serializer};
use tandem_api::LiveKitWebhooks;
use tandem_http_client::Networks;
use tandem_model::WebhookUrl;
use tandem_webhooks::{CaError, RetryPolicy, WebhooksConfig};

use super::Config;
use super::mistakes::Mistakes;
use super::outbound::Network;
use super::reader::{Section, duration, non_empty_text, number, parse_list};
use super::values::serialize_duration;

/// Delivery of events to HTTP endpoints.
#[derive(Clone, PartialEq, Eq, Debug, Serialize)]
pub struct Webhooks {
    /// Endpoints that receive the events of this node in LiveKit's form. They may be in any network.
    pub urls: Vec<ReceiverUrl>,
    /// The key of `[api.keys]` that signs their requests; needed if there are several.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub api_key: Option<String>,
    /// The events that `urls` receive; by default all.
    pub include_events: Vec<EventName>,
    /// Events that `urls` never receive.
    pub exclude_events: Vec<EventName>,
    /// Attempts before an event is set aside; 7 by default. Their delays double from 1 s up to a minute.
    pub attempts: u32,
    /// Timeout of one attempt; 10 s by default.
    #[serde(serialize_with = "serialize_duration")]
    pub timeout: Duration,
    /// Authority that signs the certificates of the endpoints, in PEM; by default the authorities of the web.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub ca: Option<PathBuf>,
    /// Networks besides the public ones that URLs of API clients may lead to: webhooks of VideoSDK's API, and buckets in requests,
    /// tokens and rules. Anyone who may set such a URL can reach these networks through this node.
    pub allowed_networks: Vec<Network>,
}

impl Default for Webhooks {
    fn default() -> Self {
        let retries = RetryPolicy::default();
        Self {
            urls: Vec::new(),
            api_key: None,
            include_events: Vec::new(),
            exclude_events: Vec::new(),
            attempts: retries.attempts,
            timeout: retries.timeout,
            ca: None,
            allowed_networks: Vec::new(),
        }
    }
}

impl Webhooks {
    /// Allows endpoints on the same machine, for `tandem dev`.
    pub(super) fn for_local_receivers(urls: Vec<ReceiverUrl>) -> Self {
        let networks = ["127.0.0.0/8", "::1"];
        let networks = networks.map(|text| text.parse().expect("a network"));
        Self {
            urls,
            allowed_networks: networks.to_vec(),
            ..Self::default()
        }
    }
}

impl Config {
    /// The file with the webhook events of this node.
    #[must_use]
    pub fn webhook_journal(&self) -> PathBuf {
        self.storage.dir.join("webhooks.journal")
    }

    /// Returns the settings for storage and delivery of webhook events.
    ///
    /// # Errors
    /// [`CaError`] if the file `webhooks.ca` is unusable.
    pub fn webhook_delivery(&self) -> Result<WebhooksConfig, CaError> {
        let networks = self.allowed_networks();
        let journal = self.webhook_journal();
        let mut config = WebhooksConfig::new(journal, networks, self.webhooks.ca.as_deref())?;
        config.retries.attempts = self.webhooks.attempts;
        config.retries.timeout = self.webhooks.timeout;
        Ok(config)
    }

    /// The networks that URLs of API clients may lead to.
    pub(super) fn allowed_networks(&self) -> Networks {
        let allowed = self.webhooks.allowed_networks.iter();
        Networks::public_and(allowed.map(|network| network.0.network()).collect())
    }

    /// Returns the receivers of webhooks in LiveKit's form.
    #[must_use]
    pub fn livekit_webhooks(&self) -> LiveKitWebhooks {
        let webhooks = &self.webhooks;
        let api_key = webhooks.api_key.as_ref().or(self.api.keys.keys().next());
        let (included, excluded) = (&webhooks.include_events, &webhooks.exclude_events);
        let events = LiveKitWebhooks::EVENTS.iter().copied().filter(|name| {
            let name = EventName(name);
            (included.is_empty() || included.contains(&name)) && !excluded.contains(&name)
        });
        LiveKitWebhooks {
            urls: webhooks.urls.iter().map(|url| url.0.clone()).collect(),
            api_key: api_key.cloned().unwrap_or_default(),
            events: events.collect(),
        }
    }
}

/// The URL of an endpoint. Its tokens are never shown.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct ReceiverUrl(WebhookUrl);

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

/// The name of an event in LiveKit's form.
#[derive(Clone, PartialEq, Eq, Debug, Serialize)]
pub struct EventName(&'static str);

impl FromStr for EventName {
    type Err = String;

    fn from_str(text: &str) -> Result<Self, String> {
        let all = LiveKitWebhooks::EVENTS;
        let found = all.iter().copied().find(|name| *name == text).map(Self);
        found.ok_or_else(|| format!("{text:?} is not an event: write one of {}", all.join(", ")))
    }
}

pub(super) fn webhooks(mut section: Section<'_>) -> Webhooks {
    let mut webhooks = Webhooks::default();
    section.set("urls", &mut webhooks.urls, parse_list);
    section.set("api_key", &mut webhooks.api_key, |value| {
        non_empty_text(value).map(Some)
    });
    section.set("include_events", &mut webhooks.include_events, parse_list);
    section.set("exclude_events", &mut webhooks.exclude_events, parse_list);
    section.set("attempts", &mut webhooks.attempts, |value| {
        number(value, 1..=10_000)
    });
    section.set("timeout", &mut webhooks.timeout, |value| {
        duration(value, Duration::from_millis(100)..=Duration::from_secs(120))
    });
    section.set("ca", &mut webhooks.ca, |value| {
        non_empty_text(value).map(|text| Some(text.into()))
    });
    section.set(
        "allowed_networks",
        &mut webhooks.allowed_networks,
        parse_list,
    );
    section.finish();
    webhooks
}

pub(super) fn check_webhooks(config: &Config, mistakes: &Mistakes<'_>) {
    let keys = &config.api.keys;
    match &config.webhooks.api_key {
        Some(key) if !keys.contains_key(key) => {
            let text = format!("webhooks.api_key is {key:?}: name a key of [api.keys]");
            mistakes.at_key("webhooks.api_key", text);
        }
        None if !config.webhooks.urls.is_empty() && keys.len() != 1 => {
            let text = format!(
                "webhooks.urls is set, and [api.keys] has {} keys: name the signing key in webhooks.api_key",
                keys.len()
            );
            mistakes.at_key("webhooks.urls", text);
        }
        Some(_) | None => {}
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
        let livekit = config.livekit_webhooks();
        assert_eq!(
            (&*livekit.api_key, livekit.events),
            ("two", vec!["call_ended"])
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
                mistakes.iter().any(|one| one.text.contains(expected)),
                "{mistakes:?}"
            );
        }
    }
}
