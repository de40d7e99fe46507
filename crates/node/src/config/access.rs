//! API keys and their limits, the limits of clients, and access to the metrics.

use std::collections::BTreeMap;
use std::net::SocketAddr;
use std::time::Duration;

use serde::Serialize;
use tandem_api::{AccessConfig, ClientLimits};
use tandem_model::{AllowedDestinations, Quota, UsageLimits};
use toml::de::DeValue;

use super::Config;
use super::mistakes::Mistakes;
use super::reader::{Section, address, boolean, duration, non_empty_text, number};
use super::values::{Secret, serialize_duration};

/// Access to the API.
#[derive(Clone, PartialEq, Eq, Default, Debug, Serialize)]
pub struct Api {
    /// Shows stored passwords to clients with the admin grant.
    pub reveal_secrets: bool,
    /// Secrets by API key; without any, all requests are refused.
    pub keys: BTreeMap<String, Secret>,
    /// Secrets by API key for the VideoSDK API, which has its own keys.
    pub videosdk_keys: BTreeMap<String, Secret>,
    source_limits: SourceLimits,
    key_limits: BTreeMap<String, KeyLimits>,
}

/// [`ClientLimits`] as the file has them.
#[derive(Clone, PartialEq, Eq, Debug, Serialize)]
struct SourceLimits {
    anonymous_connections: usize,
    anonymous_requests_per_second: u32,
    requests_per_second: u32,
    auth_failures: u32,
    #[serde(serialize_with = "serialize_duration")]
    lockout: Duration,
}

impl Default for SourceLimits {
    fn default() -> Self {
        let limits = ClientLimits::default();
        Self {
            anonymous_connections: limits.anonymous_connections,
            anonymous_requests_per_second: limits.anonymous_requests_per_second,
            requests_per_second: limits.requests_per_second,
            auth_failures: limits.lockout.failures,
            lockout: limits.lockout.duration,
        }
    }
}

/// [`tandem_api::KeyLimits`] as the file has them.
#[derive(Clone, PartialEq, Eq, Default, Debug, Serialize)]
struct KeyLimits {
    #[serde(serialize_with = "serialize_destinations")]
    allowed_destinations: AllowedDestinations,
    allowed_trunks: Vec<String>,
    deny_changes: bool,
    calls_per_day: u32,
    minutes_per_day: u32,
    calls_at_once: u32,
    calls_per_second: u32,
    requests_per_second: u32,
    connections: u32,
}

/// Access to `/metrics`. By default it is open, at the address of HTTP.
#[derive(Clone, PartialEq, Eq, Default, Debug, Serialize)]
pub struct Metrics {
    /// Serves the metrics only at this address, without TLS.
    pub listen: Option<SocketAddr>,
    /// Requires this bearer token.
    pub token: Option<Secret>,
}

impl Config {
    /// Returns the limits of clients and keys, and the access to the metrics.
    #[must_use]
    pub fn access_config(&self) -> AccessConfig {
        let source = &self.api.source_limits;
        let mut clients = ClientLimits {
            anonymous_connections: source.anonymous_connections,
            anonymous_requests_per_second: source.anonymous_requests_per_second,
            requests_per_second: source.requests_per_second,
            ..ClientLimits::default()
        };
        clients.lockout.failures = source.auth_failures;
        clients.lockout.duration = source.lockout;
        let keys = self.api.key_limits.iter();
        AccessConfig {
            clients,
            keys: keys
                .map(|(key, limits)| (key.clone(), limits.to_api()))
                .collect(),
            local_sites: self.http.local_sites.clone(),
            metrics_address: self.metrics.listen,
            metrics_token: self
                .metrics
                .token
                .as_ref()
                .map(|token| token.reveal().to_owned()),
        }
    }
}

impl KeyLimits {
    fn to_api(&self) -> tandem_api::KeyLimits {
        tandem_api::KeyLimits {
            usage: UsageLimits {
                destinations: self.allowed_destinations.clone(),
                quota: Quota {
                    calls_per_day: self.calls_per_day,
                    minutes_per_day: self.minutes_per_day,
                    calls_at_once: self.calls_at_once,
                    calls_per_second: self.calls_per_second,
                },
            },
            trunks: self.allowed_trunks.clone(),
            denies_changes: self.deny_changes,
            requests_per_second: self.requests_per_second,
            connections: self.connections,
        }
    }
}

pub(super) fn api(mut section: Section<'_>) -> Api {
    let mut api = Api::default();
    section.set("reveal_secrets", &mut api.reveal_secrets, boolean);
    api.keys = section.pairs("keys", secret).into_iter().collect();
    api.videosdk_keys = section.pairs("videosdk_keys", secret).into_iter().collect();
    api.source_limits = source_limits(section.section("source_limits"));
    let keys = section.named_sections("key_limits").into_iter();
    api.key_limits = keys
        .map(|(key, section)| (key, key_limits(section)))
        .collect();
    section.finish();
    api
}

pub(super) fn metrics(mut section: Section<'_>) -> Metrics {
    let mut metrics = Metrics::default();
    section.set("listen", &mut metrics.listen, |value| {
        address(value, "127.0.0.1:6789").map(Some)
    });
    section.set("token", &mut metrics.token, |value| secret(value).map(Some));
    section.finish();
    metrics
}

/// A mistyped name would leave the key without limits.
pub(super) fn check_key_limits(api: &Api, mistakes: &Mistakes<'_>) {
    for key in api.key_limits.keys() {
        if !api.keys.contains_key(key) && !api.videosdk_keys.contains_key(key) {
            let text = format!(
                "api.key_limits has the unknown key {key:?}: name one of [api.keys] or [api.videosdk_keys]"
            );
            mistakes.at_key("api.key_limits", text);
        }
    }
}

fn source_limits(mut section: Section<'_>) -> SourceLimits {
    let mut limits = SourceLimits::default();
    section.set(
        "anonymous_connections",
        &mut limits.anonymous_connections,
        |value| number(value, 1..=2_048),
    );
    section.set(
        "anonymous_requests_per_second",
        &mut limits.anonymous_requests_per_second,
        limit,
    );
    section.set(
        "requests_per_second",
        &mut limits.requests_per_second,
        limit,
    );
    section.set("auth_failures", &mut limits.auth_failures, limit);
    section.set("lockout", &mut limits.lockout, |value| {
        duration(value, Duration::from_secs(1)..=Duration::from_secs(86_400))
    });
    section.finish();
    limits
}

fn key_limits(mut section: Section<'_>) -> KeyLimits {
    let mut limits = KeyLimits::default();
    section.set(
        "allowed_destinations",
        &mut limits.allowed_destinations,
        |value| AllowedDestinations::try_new(&texts(value)?).map_err(|error| error.to_string()),
    );
    section.set("allowed_trunks", &mut limits.allowed_trunks, texts);
    section.set("deny_changes", &mut limits.deny_changes, boolean);
    section.set("calls_per_day", &mut limits.calls_per_day, limit);
    section.set("minutes_per_day", &mut limits.minutes_per_day, limit);
    section.set("calls_at_once", &mut limits.calls_at_once, limit);
    section.set("calls_per_second", &mut limits.calls_per_second, limit);
    section.set(
        "requests_per_second",
        &mut limits.requests_per_second,
        limit,
    );
    section.set("connections", &mut limits.connections, limit);
    section.finish();
    limits
}

/// 0 means no limit.
fn limit(value: &DeValue<'_>) -> Result<u32, String> {
    number(value, 0..=100_000_000)
}

fn secret(value: &DeValue<'_>) -> Result<Secret, String> {
    non_empty_text(value).map(|text| Secret::new(&text))
}

fn texts(value: &DeValue<'_>) -> Result<Vec<String>, String> {
    let items = value.as_array().ok_or("write a list of strings")?;
    items
        .iter()
        .map(|item| non_empty_text(item.get_ref()))
        .collect()
}

fn serialize_destinations<S: serde::Serializer>(
    destinations: &AllowedDestinations,
    serializer: S,
) -> Result<S::Ok, S::Error> {
    destinations.to_texts().serialize(serializer)
}
