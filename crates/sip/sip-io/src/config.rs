use std::sync::Arc;
use std::time::Duration;

use tandem_limits::{LocalSites, TrustedProxies};
use tandem_sip_proto::EndpointConfig;
use tandem_sip_trace::Capture;

use crate::{Advertised, Listener, Tls};

/// The default of `Config::max_queue_delay`: 100 ms, well before a caller retransmits. A build without optimisation is
/// some twenty times slower, and gets 2 s.
pub const MAX_QUEUE_DELAY: Duration =
    Duration::from_millis(if cfg!(debug_assertions) { 2000 } else { 100 });

/// The default of `Config::requests_per_stranger`: 1,000 a second, about 2 % of a thread. A *stranger* is a source that
/// `TransactionUser::knows` does not know.
pub const REQUESTS_PER_STRANGER: u32 = 1000;

/// The listeners and limits of the SIP threads.
#[derive(Clone, Debug)]
pub struct Config {
    /// The local addresses to listen on, at least one. Port 0 chooses a free port.
    pub listeners: Vec<Listener>,
    /// The addresses that peers receive in place of the socket's own. For a wildcard socket, its own address is the one
    /// that routes to the peer.
    pub advertised: Advertised,
    /// The hosts whose connections must begin with a PROXY header; none by default.
    pub trusted_proxies: TrustedProxies,
    /// Our certificates and the trusted authorities. TLS listeners need it; `None` by default.
    pub tls: Option<Tls>,
    /// The web origins whose pages may open WebSockets, such as `https://example.com`; all if empty, the default.
    pub websocket_origins: Arc<[String]>,
    /// If set, WebSockets are only accepted for these host names and pages.
    pub local_sites: Option<Arc<LocalSites>>,
    /// The configuration of the transaction layer.
    pub endpoint: EndpointConfig,
    /// Records all messages; `None` by default.
    pub capture: Option<Capture>,
    /// The size of the kernel's receive buffer in octets; 16 MiB by default, so that a burst of calls survives a stall.
    pub receive_buffer: usize,
    /// The DSCP of all packets, 0 to 63; 24 (CS3) by default.
    pub dscp: u8,
    /// An INVITE that has waited longer for its thread gets 503, except after a short stall; [`MAX_QUEUE_DELAY`] by default.
    pub max_queue_delay: Duration,
    /// The most messages a second from an unknown source; [`REQUESTS_PER_STRANGER`] by default.
    pub requests_per_stranger: u32,
    /// The most TCP and TLS connections; 4,096 by default. Beyond that, the unknown source with the most loses one.
    pub max_connections: usize,
    /// The most TCP and TLS connections from an unknown source; 512 by default.
    pub max_connections_per_source: usize,
    /// The time limit for a TLS handshake, and for a message from its first octet to its last; 10 s by default.
    pub message_timeout: Duration,
    /// The time after which a silent TCP or TLS connection is closed; 1 hour by default.
    pub idle_timeout: Duration,
}

impl Config {
    /// The default configuration with these listeners.
    #[must_use]
    pub fn new(listeners: Vec<Listener>) -> Self {
        Self {
            listeners,
            advertised: Advertised::default(),
            trusted_proxies: TrustedProxies::default(),
            tls: None,
            websocket_origins: Arc::default(),
            local_sites: None,
            endpoint: EndpointConfig::default(),
            capture: None,
            receive_buffer: 16 << 20,
            dscp: 24,
            max_queue_delay: MAX_QUEUE_DELAY,
            requests_per_stranger: REQUESTS_PER_STRANGER,
            max_connections: 4096,
            max_connections_per_source: 512,
            message_timeout: Duration::from_secs(10),
            idle_timeout: Duration::from_secs(3600),
        }
    }
}
