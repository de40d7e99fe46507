//! The sections `[http]`, `[grpc]` and `[metrics]`: the ports of the API.

use std::net::SocketAddr;
use std::time::Duration;

use schemars::JsonSchema;
use serde::{Deserialize, Deserializer, Serialize};
use smart_default::SmartDefault;
use tandem_limits::LocalSites;

use super::loopback;
use crate::config::duration::Timeout;
use crate::config::syntax::{address_like, distinct, parse_text, socket_address};
use crate::config::values::{Network, Secret};

/// HTTP server for Twirp, REST, health and metrics.
#[derive(Clone, PartialEq, Eq, SmartDefault, Debug, Serialize, Deserialize, JsonSchema)]
#[serde(default, deny_unknown_fields)]
pub struct Http {
    /// Address and port; port 0 picks a free one.
    #[serde(deserialize_with = "socket_address")]
    #[default(loopback(7880))]
    pub listen: SocketAddr,
    /// Whether to use TLS, with the certificates of `sip.tls`.
    pub tls: bool,
    /// A second address that never has TLS, for agents and commands on this host. With `public.domain`, `127.0.0.1:7880`.
    #[serde(deserialize_with = "local_address")]
    pub local_listen: Option<SocketAddr>,
    /// The URL under which clients reach this node, such as `https://example.com/tandem`, for `admin.env` and the links to
    /// recordings. By default it follows from `public.domain` or `listen`.
    #[serde(deserialize_with = "http_url")]
    pub public_url: Option<String>,
    /// Networks of reverse proxies, which name their clients by `X-Forwarded-For` or the PROXY protocol; also for gRPC.
    #[serde(deserialize_with = "distinct")]
    pub trusted_proxies: Vec<Network>,
    /// Maximum size of a request body in bytes; larger ones get 413.
    #[schemars(range(min = 1 << 10, max = 1 << 30))]
    // The limit of LiveKit's server.
    #[default(10 << 20)]
    pub max_body_bytes: usize,
    /// Timeout of a request.
    #[serde(with = "Timeout")]
    // LiveKit's SDKs also give up after 30 s.
    #[default(Duration::from_secs(30))]
    pub request_timeout: Duration,
    /// A URL that leads only to nodes of this region, such as `wss://eu.example.com`. The agents of calls that are bound to
    /// regions connect to it; by default to the URL of their worker.
    #[serde(deserialize_with = "websocket_url")]
    pub region_url: Option<String>,
    /// The only host names and pages that are served, also by gRPC and SIP over WebSocket. Set by `tandem dev`; not a key.
    #[serde(skip)]
    pub local_sites: Option<LocalSites>,
}

/// gRPC server for the same services.
#[derive(Clone, PartialEq, Eq, SmartDefault, Debug, Serialize, Deserialize, JsonSchema)]
#[serde(default, deny_unknown_fields)]
pub struct Grpc {
    /// Address and port; port 0 picks a free one.
    #[serde(deserialize_with = "socket_address")]
    #[default(loopback(7882))]
    pub listen: SocketAddr,
    /// Whether to use TLS, with the certificates of `sip.tls`.
    pub tls: bool,
}

/// Access to `/metrics`. By default it is at the address of HTTP, for private networks and for keys of the default project.
#[derive(Clone, PartialEq, Eq, Default, Debug, Serialize, Deserialize, JsonSchema)]
#[serde(default, deny_unknown_fields)]
pub struct Metrics {
    /// Serves the metrics only at this address, without TLS.
    #[serde(deserialize_with = "metrics_address")]
    pub listen: Option<SocketAddr>,
    /// Requires this bearer token or a key of the default project from every client, also in private networks.
    pub token: Option<Secret>,
    /// Networks besides the private ones whose clients need no key. Not allowed together with `token`.
    #[serde(deserialize_with = "distinct")]
    pub allowed_networks: Vec<Network>,
}

fn metrics_address<'de, D: Deserializer<'de>>(
    deserializer: D,
) -> Result<Option<SocketAddr>, D::Error> {
    address_like("127.0.0.1:6789", deserializer).map(Some)
}

fn websocket_url<'de, D: Deserializer<'de>>(deserializer: D) -> Result<Option<String>, D::Error> {
    parse_text(deserializer, |text| match text.split_once("://") {
        Some(("ws" | "wss", host)) if !host.is_empty() => Ok(Some(text.to_owned())),
        Some(_) | None => Err(format!(
            "{text:?} is not a WebSocket URL: write one such as \"wss://eu.example.com\""
        )),
    })
}

fn local_address<'de, D: Deserializer<'de>>(
    deserializer: D,
) -> Result<Option<SocketAddr>, D::Error> {
    address_like("127.0.0.1:7880", deserializer).map(Some)
}

fn http_url<'de, D: Deserializer<'de>>(deserializer: D) -> Result<Option<String>, D::Error> {
    parse_text(deserializer, |text| match text.parse::<http::Uri>() {
        Ok(url) if matches!(url.scheme_str(), Some("http" | "https")) && url.query().is_none() => {
            Ok(Some(text.trim_end_matches('/').to_owned()))
        }
        Ok(_) | Err(_) => Err(format!(
            "{text:?} is not an HTTP URL: write one such as \"https://sip.example.com\""
        )),
    })
}
