//! Settings of the limits of clients.

use std::collections::BTreeMap;
use std::net::SocketAddr;

use tandem_limits::{LocalSites, LockoutPolicy, PrivateClients, TrustedProxies};
use tandem_model::KeyLimits;
use tandem_tcp_io::PortLimits;

/// Limits of clients and API keys, and the ways by which they reach the node.
#[derive(Clone, Default)]
pub struct AccessConfig {
    /// The limits of each source.
    pub clients: ClientLimits,
    /// By API key, of either API. Other keys have no limits of their own.
    pub keys: BTreeMap<String, KeyLimits>,
    /// Moves `/metrics` to this address, which also answers health checks.
    pub metrics_address: Option<SocketAddr>,
    /// The bearer token for `/metrics`. With it, no client is served for its address alone.
    pub metrics_token: Option<String>,
    /// The clients that read `/metrics` without credentials, unless there is a `metrics_token`.
    pub metrics_clients: PrivateClients,
    /// If set, only these host names and pages are served.
    pub local_sites: Option<LocalSites>,
    /// The reverse proxies that may name their clients.
    pub trusted_proxies: TrustedProxies,
    /// A second address of the HTTP server, which never has TLS.
    pub local_address: Option<SocketAddr>,
    /// The URL at which clients reach the HTTP server; by default its bound address.
    pub public_url: Option<String>,
}

/// Limits of one address or IPv6 /64 at this node. A rate of 0 means no limit.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct ClientLimits {
    /// Connections to each port that have not sent a valid token yet; 1,024.
    pub anonymous_connections: usize,
    /// Requests without a valid token; 500.
    pub anonymous_requests_per_second: u32,
    /// Requests with a valid token; 0, because all of them may come through one proxy.
    pub requests_per_second: u32,
    /// Forged tokens; 100 in 5 minutes.
    pub lockout: LockoutPolicy,
}

impl Default for ClientLimits {
    fn default() -> Self {
        Self {
            anonymous_connections: PortLimits::PER_SOURCE,
            anonymous_requests_per_second: 500,
            requests_per_second: 0,
            lockout: LockoutPolicy {
                failures: 100,
                ..LockoutPolicy::default()
            },
        }
    }
}
