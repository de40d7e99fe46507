//! The section `[api]`: keys, and the limits of keys and clients.

use std::collections::{BTreeMap, BTreeSet};
use std::time::Duration;

use schemars::JsonSchema;
use serde::de::Error as _;
use serde::{Deserialize, Deserializer, Serialize, Serializer};
use smart_default::SmartDefault;
use tandem_api::{AccessConfig, ClientLimits};
use tandem_limits::LockoutPolicy;
use tandem_model::{AllowedDestinations, Quota, UsageLimits};

use super::servers::{Http, Metrics};
use crate::config::duration::{Between, DAY, SECOND};
use crate::config::values::Secret;

/// The highest value of a limit.
const MAX_LIMIT: u32 = tandem_model::KeyLimits::MAX;

/// Access to the API.
#[derive(Clone, PartialEq, Eq, Default, Debug, Serialize, Deserialize, JsonSchema)]
#[serde(default, deny_unknown_fields)]
pub struct Api {
    /// Shows stored passwords to clients with the admin grant.
    pub reveal_secrets: bool,
    /// Secrets by API key. These keys are the operator's: they have the role admin, and only a restart changes them. The
    /// keys of `tandem key create` work without any.
    pub keys: BTreeMap<String, Secret>,
    /// Secrets by API key for the VideoSDK API, which has its own keys.
    pub videosdk_keys: BTreeMap<String, Secret>,
    /// On a gateway: the names of keys in the voters' `keys`. The gateway accepts them without their secrets, and asks a voter
    /// to verify tokens and to sign.
    pub voter_keys: BTreeSet<String>,
    /// The same for the voters' `videosdk_keys`.
    pub videosdk_voter_keys: BTreeSet<String>,
    /// Limits for each IPv4 address and IPv6 /64, on this node; 0 means no limit.
    source_limits: SourceLimits,
    /// Limits of an API key, by its name in `keys` or `videosdk_keys`; 0 means no limit.
    key_limits: BTreeMap<String, KeyLimits>,
}

impl Api {
    /// Returns the limits of clients and keys, and the access to the metrics.
    #[must_use]
    pub fn access(&self, http: &Http, metrics: &Metrics) -> AccessConfig {
        let keys = self.key_limits.iter();
        let token = metrics.token.as_ref();
        AccessConfig {
            clients: self.source_limits.to_api(),
            keys: keys
                .map(|(key, limits)| (key.clone(), limits.to_api()))
                .collect(),
            local_sites: http.local_sites.clone(),
            trusted_proxies: http
                .trusted_proxies
                .iter()
                .map(|network| network.0.network())
                .collect(),
            local_address: http.local_listen,
            public_url: http.public_url.clone(),
            metrics_address: metrics.listen,
            metrics_clients: tandem_limits::PrivateClients::new(
                metrics
                    .allowed_networks
                    .iter()
                    .map(|network| network.0.network())
                    .collect(),
            ),
            metrics_token: token.map(|token| token.reveal().to_owned()),
        }
    }

    /// Returns the keys that have the limit `own_calls_only`.
    pub fn own_calls_keys(&self) -> impl Iterator<Item = &String> {
        let limited = self
            .key_limits
            .iter()
            .filter(|(_, limits)| limits.own_calls_only);
        limited.map(|(key, _)| key)
    }

    /// Returns the names in `key_limits` that belong to no API key.
    pub(crate) fn limits_without_key(&self) -> impl Iterator<Item = &String> {
        self.key_limits
            .keys()
            .filter(|name| !self.has_key(name) && !self.has_videosdk_key(name))
    }

    /// Whether the file names this key, with its secret or as one of the voters.
    pub(crate) fn has_key(&self, name: &str) -> bool {
        self.keys.contains_key(name) || self.voter_keys.contains(name)
    }

    fn has_videosdk_key(&self, name: &str) -> bool {
        self.videosdk_keys.contains_key(name) || self.videosdk_voter_keys.contains(name)
    }
}

/// Limits for each IPv4 address and IPv6 /64.
#[derive(Clone, PartialEq, Eq, SmartDefault, Debug, Serialize, Deserialize, JsonSchema)]
#[serde(default, deny_unknown_fields)]
struct SourceLimits {
    /// Connections to each port that have not sent a valid token yet.
    #[schemars(range(min = 1, max = 2_048))]
    #[default(ClientLimits::default().anonymous_connections)]
    anonymous_connections: usize,
    /// Requests a second without a valid token.
    #[schemars(range(min = 0, max = MAX_LIMIT))]
    #[default(ClientLimits::default().anonymous_requests_per_second)]
    anonymous_requests_per_second: u32,
    /// Requests a second with a valid token. All of them may come through one proxy.
    #[schemars(range(min = 0, max = MAX_LIMIT))]
    #[default(ClientLimits::default().requests_per_second)]
    requests_per_second: u32,
    /// Forged tokens that begin a lock-out.
    #[schemars(range(min = 0, max = MAX_LIMIT))]
    #[default(ClientLimits::default().lockout.failures)]
    auth_failures: u32,
    /// How long forged tokens are counted, and how long a lock-out lasts.
    #[serde(with = "Between::<SECOND, DAY>")]
    #[default(ClientLimits::default().lockout.duration)]
    lockout: Duration,
}

impl SourceLimits {
    fn to_api(&self) -> ClientLimits {
        ClientLimits {
            anonymous_connections: self.anonymous_connections,
            anonymous_requests_per_second: self.anonymous_requests_per_second,
            requests_per_second: self.requests_per_second,
            lockout: LockoutPolicy {
                failures: self.auth_failures,
                duration: self.lockout,
            },
        }
    }
}

/// Limits of one API key.
#[derive(Clone, PartialEq, Eq, Default, Debug, Serialize, Deserialize, JsonSchema)]
#[serde(default, deny_unknown_fields)]
struct KeyLimits {
    /// Countries (`DE`) and prefixes (`+4930`) that the key may call. If empty, this key restricts no destination
    /// except premium-rate and satellite numbers.
    #[serde(
        serialize_with = "serialize_destinations",
        deserialize_with = "destinations"
    )]
    #[schemars(with = "Vec<String>")]
    #[schemars(inner(length(min = 1)), extend("errorMessage" = "write a list of strings"))]
    allowed_destinations: AllowedDestinations,
    /// Ids of the trunks that its calls may use; `accounts` allows registered phones. If empty, all trunks, and trunks
    /// inside requests.
    #[schemars(inner(length(min = 1)), extend("errorMessage" = "write a list of strings"))]
    allowed_trunks: Vec<String>,
    /// Refuses changes of trunks, rules, accounts and nodes, and backups, whatever the tokens of the key claim.
    deny_changes: bool,
    /// Lets the key change only the calls that it has placed, those of rules that name it, and their rooms.
    own_calls_only: bool,
    /// Calls that begin in a day, answered or not, in the whole cluster.
    #[schemars(range(min = 0, max = MAX_LIMIT))]
    calls_per_day: u32,
    /// Minutes between answer and end, of all calls in a day, in the whole cluster.
    #[schemars(range(min = 0, max = MAX_LIMIT))]
    minutes_per_day: u32,
    /// Calls that ring or talk, in the whole cluster.
    #[schemars(range(min = 0, max = MAX_LIMIT))]
    concurrent_calls: u32,
    /// Calls that begin in a second, in the whole cluster.
    #[schemars(range(min = 0, max = MAX_LIMIT))]
    calls_per_second: u32,
    /// Requests a second to this node.
    #[schemars(range(min = 0, max = MAX_LIMIT))]
    requests_per_second: u32,
    /// HTTP, WebSocket and gRPC connections to this node.
    #[schemars(range(min = 0, max = MAX_LIMIT))]
    connections: u32,
}

impl KeyLimits {
    fn to_api(&self) -> tandem_model::KeyLimits {
        tandem_model::KeyLimits {
            usage: UsageLimits {
                destinations: self.allowed_destinations.clone(),
                quota: Quota {
                    calls_per_day: self.calls_per_day,
                    minutes_per_day: self.minutes_per_day,
                    concurrent_calls: self.concurrent_calls,
                    calls_per_second: self.calls_per_second,
                },
            },
            trunks: self.allowed_trunks.clone(),
            denies_changes: self.deny_changes,
            own_calls_only: self.own_calls_only,
            requests_per_second: self.requests_per_second,
            connections: self.connections,
        }
    }
}

fn destinations<'de, D: Deserializer<'de>>(
    deserializer: D,
) -> Result<AllowedDestinations, D::Error> {
    let texts = Vec::<String>::deserialize(deserializer)?;
    AllowedDestinations::try_new(&texts).map_err(D::Error::custom)
}

fn serialize_destinations<S: Serializer>(
    destinations: &AllowedDestinations,
    serializer: S,
) -> Result<S::Ok, S::Error> {
    destinations.to_texts().serialize(serializer)
}
