//! Listeners, TLS and limits of `[sip]`.

use std::net::SocketAddr;
use std::path::PathBuf;
use std::time::Duration;

use serde::Serialize;

use super::sections::loopback;
use super::values::serialize_duration;

/// A local address for SIP.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Serialize)]
pub struct Listener {
    /// UDP, TCP or WebSocket.
    pub transport: Transport,
    /// Address and port; port 0 picks a free one.
    pub address: SocketAddr,
}

impl Listener {
    /// The loopback address with SIP's default port.
    #[must_use]
    pub fn default_for(transport: Transport) -> Self {
        Self {
            transport,
            address: loopback(5060),
        }
    }
}

/// SIP over TLS. The files are in PEM; they are reloaded when they change, and on SIGHUP.
#[derive(Clone, PartialEq, Eq, Debug, Serialize)]
pub struct SipTls {
    /// Address and port to listen on, or a list of them; port 0 picks a free one. Outbound calls use the IP families of
    /// these addresses.
    pub listen: Vec<SocketAddr>,
    /// This node's certificate chain, leaf first. Servers that it calls also receive it if they request a certificate.
    pub cert: PathBuf,
    /// Key of this certificate.
    pub key: PathBuf,
    /// Authority that signs the certificates of callers; without it, callers need none.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub client_ca: Option<PathBuf>,
    /// Authority that signs the certificates of called servers; by default the authorities of the web.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub ca: Option<PathBuf>,
    /// Further certificates, selected by the server name that a caller requests (SNI); other callers receive `cert`.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub certificates: Vec<SipCertificate>,
}

/// A certificate for further server names.
#[derive(Clone, PartialEq, Eq, Default, Debug, Serialize)]
pub struct SipCertificate {
    /// Certificate chain, leaf first.
    pub cert: PathBuf,
    /// Key of this certificate.
    pub key: PathBuf,
}

impl Default for SipTls {
    fn default() -> Self {
        Self {
            listen: vec![loopback(5061)],
            cert: PathBuf::new(),
            key: PathBuf::new(),
            client_ca: None,
            ca: None,
            certificates: Vec::new(),
        }
    }
}

/// Transport of SIP messages; written `udp`, `tcp`, `ws` or `wss`.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Serialize)]
#[serde(rename_all = "lowercase")]
pub enum Transport {
    /// UDP.
    Udp,
    /// TCP.
    Tcp,
    /// WebSocket.
    Ws,
    /// WebSocket over TLS, with the certificates of `sip.tls`.
    Wss,
}

/// Limits on messages, transactions and connections.
#[derive(Clone, PartialEq, Eq, Debug, Serialize)]
pub struct SipLimits {
    /// Maximum size of start line and headers in bytes; larger ones get 513.
    pub header_bytes: usize,
    /// Maximum header lines per message.
    pub header_lines: usize,
    /// Maximum size of a body in bytes; larger ones get 413.
    pub body_bytes: usize,
    /// Maximum concurrent transactions of each signalling thread; further requests get 503.
    pub transactions: usize,
    /// Maximum concurrent TCP connections; beyond that, the stranger with the most loses one.
    pub connections: usize,
    /// Maximum concurrent TCP connections of a stranger.
    pub connections_per_source: usize,
    /// How long a message may take on TCP from its first byte to its last.
    #[serde(serialize_with = "serialize_duration")]
    pub message_timeout: Duration,
    /// How long a TCP connection may be idle.
    #[serde(serialize_with = "serialize_duration")]
    pub idle_timeout: Duration,
    /// Size of the kernel's receive buffer to request, in bytes.
    pub receive_buffer_bytes: usize,
    /// How long an INVITE may wait for its thread; after that it gets 503.
    #[serde(serialize_with = "serialize_duration")]
    pub queue_delay: Duration,
}

impl Default for SipLimits {
    fn default() -> Self {
        Self {
            header_bytes: 32 << 10,
            header_lines: 128,
            body_bytes: 1 << 20,
            // Enough for 6,000 calls a second.
            transactions: 1_000_000,
            connections: 4_096,
            connections_per_source: 512,
            message_timeout: Duration::from_secs(10),
            idle_timeout: Duration::from_secs(60 * 60),
            // Holds a burst of calls while the thread stalls.
            receive_buffer_bytes: 16 << 20,
            queue_delay: tandem_sip_io::MAX_QUEUE_DELAY,
        }
    }
}
