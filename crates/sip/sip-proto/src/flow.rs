use std::net::SocketAddr;

use bytes::Bytes;
use strum::IntoStaticStr;

use crate::delivery::Tracking;

/// The bit that marks [`Flow::connection`] as the id of another node, which relays the messages. The ids of connections
/// are counted up, and never get this high.
const RELAYED: u64 = 1 << 63;

/// A transport protocol.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug, IntoStaticStr)]
#[strum(serialize_all = "UPPERCASE")]
pub enum Transport {
    /// RFC 3261 §18.1.
    Udp,
    /// RFC 3261 §18.1.
    Tcp,
    /// RFC 3261 §26.2.1.
    Tls,
    /// WebSocket (RFC 7118).
    Ws,
    /// WebSocket over TLS (RFC 7118).
    Wss,
}

impl Transport {
    /// The name in Via.
    #[must_use]
    pub fn as_str(self) -> &'static str {
        self.into()
    }

    /// Parses the name in a Via or in a URI's `transport` parameter, ignoring case.
    #[must_use]
    pub fn of(name: &[u8]) -> Option<Self> {
        [Self::Udp, Self::Tcp, Self::Tls, Self::Ws, Self::Wss]
            .into_iter()
            .find(|one| name.eq_ignore_ascii_case(one.as_str().as_bytes()))
    }

    /// The default port (RFC 3261 §18.2.1, RFC 7118 §5.5).
    #[must_use]
    pub fn default_port(self) -> u16 {
        match self {
            Self::Udp | Self::Tcp => 5060,
            Self::Tls => 5061,
            Self::Ws => 80,
            Self::Wss => 443,
        }
    }

    /// The SRV name for a domain (RFC 3263 §4.2).
    #[must_use]
    pub fn service(self, domain: &str) -> String {
        match self {
            Self::Udp => format!("_sip._udp.{domain}"),
            Self::Tcp | Self::Ws => format!("_sip._tcp.{domain}"),
            Self::Tls | Self::Wss => format!("_sips._tcp.{domain}"),
        }
    }

    /// Whether the transport itself retransmits lost data.
    #[must_use]
    pub fn is_reliable(self) -> bool {
        match self {
            Self::Udp => false,
            Self::Tcp | Self::Tls | Self::Ws | Self::Wss => true,
        }
    }

    /// Whether this is `Ws` or `Wss`. Such a peer accepts no connections, and is only reached over the one that it opened.
    #[must_use]
    pub fn is_websocket(self) -> bool {
        matches!(self, Self::Ws | Self::Wss)
    }

    /// Whether the transport uses TLS.
    #[must_use]
    pub fn is_secure(self) -> bool {
        matches!(self, Self::Tls | Self::Wss)
    }
}

/// Identifies the host name that the certificate of a TLS peer must contain (RFC 5922 §7.1). The I/O layer assigns the
/// numbers and keeps the names.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Default, Debug)]
pub struct PeerName(pub u32);

impl PeerName {
    /// No certificate is checked: the peer opened the connection, or does not use TLS.
    pub const NONE: Self = Self(0);
}

/// The addresses, transport and connection that a message uses.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub struct Flow {
    pub transport: Transport,
    /// Our address: the destination of received messages and the source of sent ones.
    pub local: SocketAddr,
    /// Our address as the peer can reach it, for Via and Contact. Differs from `local` behind NAT. On TCP and TLS, the
    /// port is that of a listener.
    pub advertised: SocketAddr,
    pub peer: SocketAddr,
    /// The TCP or TLS connection; 0 for UDP and while there is no connection yet. See also [`Self::through`].
    pub connection: u64,
    /// The host name to expect on a TLS connection that we open; none if the peer opened the connection.
    pub name: PeerName,
}

impl Flow {
    /// A flow without connection and name, whose peer reaches us at `local`.
    #[must_use]
    pub fn new(transport: Transport, local: SocketAddr, peer: SocketAddr) -> Self {
        Self {
            transport,
            local,
            advertised: local,
            peer,
            connection: 0,
            name: PeerName::NONE,
        }
    }

    /// This flow as other nodes use it: its messages pass through `node`, which has the connection to `peer`. Node ids
    /// are below 2^63, like all numbers of a configuration.
    #[must_use]
    pub fn through(self, node: u64) -> Self {
        Self {
            connection: RELAYED | node,
            ..self
        }
    }

    /// The node that has the connection, if the flow was made by [`Self::through`].
    #[must_use]
    pub fn relay(&self) -> Option<u64> {
        self.connection.checked_sub(RELAYED)
    }
}

/// A message to send.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct Transmit {
    /// The flow to send it on.
    ///
    /// On TCP, use this connection if it is open, otherwise a connection that was opened to `peer`, otherwise a new one
    /// (RFC 3261 §18.2.2). On TLS, the connection to `peer` must have been opened for `name`; without a name, do not
    /// open a new one. `peer` is the address that the other side listens on, not the source of its connection.
    ///
    /// If no connection is available, call [`Endpoint::handle_unreachable`](crate::Endpoint::handle_unreachable) with
    /// this flow, unless the message has `tracking`.
    pub flow: Flow,
    pub bytes: Bytes,
    /// Set for a request on a connection whose transaction waits for a response.
    pub tracking: Option<Tracking>,
}

impl Transmit {
    /// A message without tracking.
    #[must_use]
    pub fn new(flow: Flow, bytes: Bytes) -> Self {
        Self {
            flow,
            bytes,
            tracking: None,
        }
    }
}
