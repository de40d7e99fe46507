use std::net::{IpAddr, Ipv4Addr, SocketAddr};

use serde::Serialize;

use super::nat::{advertised_host, advertised_ip};
use super::reader::{Section, address, boolean, number};

/// The default UDP port.
pub(super) const DEFAULT_PORT: u16 = 7885;

/// WebRTC media of browsers, programs and agents. Only nodes with the role `rooms` serve it.
#[derive(Clone, PartialEq, Eq, Debug, Serialize)]
pub struct WebRtc {
    /// UDP address and port of all connections; port 0 picks a free one.
    pub listen: SocketAddr,
    /// TCP port at the same address, for clients whose network blocks UDP; 0 picks a free one.
    pub tcp_port: u16,
    /// Address that clients send to, if it differs from `listen`, as behind NAT.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub advertised_ip: Option<IpAddr>,
    /// Whether this node carries the media of its clients whose room is on another node. Otherwise they send it there.
    pub relay_clients: bool,
    /// The same for agents. Off by default, so that agents keep talking while the node of their worker restarts.
    pub relay_agents: bool,
    /// The TURN server; off unless it has an address.
    pub turn: Turn,
}

/// A TURN server for clients behind firewalls that allow only well-known ports. It relays to `webrtc.listen` only.
#[derive(Clone, PartialEq, Eq, Default, Debug, Serialize)]
pub struct Turn {
    /// Address for TURN over UDP; usually port 3478.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub listen: Option<SocketAddr>,
    /// Address for TURN over TLS, with the certificates of `[sip.tls]`; usually port 443.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub tls_listen: Option<SocketAddr>,
    /// This node's name in the certificate. By default, clients get its IP address.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub host: Option<String>,
}

impl Default for WebRtc {
    fn default() -> Self {
        Self {
            listen: (Ipv4Addr::LOCALHOST, DEFAULT_PORT).into(),
            tcp_port: 7881,
            advertised_ip: None,
            relay_clients: true,
            relay_agents: false,
            turn: Turn::default(),
        }
    }
}

pub(super) fn webrtc(mut section: Section<'_>) -> WebRtc {
    let mut webrtc = WebRtc::default();
    section.set("listen", &mut webrtc.listen, |value| {
        address(value, "0.0.0.0:7885")
    });
    section.set("tcp_port", &mut webrtc.tcp_port, |value| {
        number(value, 0..=65_535)
    });
    section.set("advertised_ip", &mut webrtc.advertised_ip, advertised_ip);
    section.set("relay_clients", &mut webrtc.relay_clients, boolean);
    section.set("relay_agents", &mut webrtc.relay_agents, boolean);
    webrtc.turn = turn(section.section("turn"));
    section.finish();
    webrtc
}

fn turn(mut section: Section<'_>) -> Turn {
    let mut turn = Turn::default();
    section.set("listen", &mut turn.listen, |value| {
        address(value, "0.0.0.0:3478").map(Some)
    });
    section.set("tls_listen", &mut turn.tls_listen, |value| {
        address(value, "0.0.0.0:443").map(Some)
    });
    section.set("host", &mut turn.host, advertised_host);
    section.finish();
    turn
}
