use std::net::{IpAddr, SocketAddr};
use std::sync::Arc;

/// Settings of the TURN server.
#[derive(Clone, Debug)]
pub struct TurnConfig {
    /// The address for `turn:` over UDP, and for `stun:`. The standard port is 3478.
    pub udp: Option<SocketAddr>,
    /// The address for `turns:`. The standard port is 5349, but more firewalls allow 443. ALPN settings are ignored.
    pub tls: Option<(SocketAddr, Arc<rustls::ServerConfig>)>,
    /// The bound address of the WebRTC port. Its IP address may be unspecified.
    pub media: SocketAddr,
    /// The address in the ICE candidates of a node behind NAT. No datagram is sent to it.
    pub advertised_ip: Option<IpAddr>,
}
