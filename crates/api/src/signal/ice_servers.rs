use std::net::IpAddr;

use tandem_turn::Turn;
use tandem_wire::livekit_rtc as wire;

/// The TURN server that clients learn when they join.
#[derive(Clone)]
pub struct IceServers {
    pub turn: Turn,
    /// The name in its certificate. Default: the IP address of the node's candidates.
    pub host: Option<String>,
}

/// The TURN server of one client: that of the node with its connection.
pub(super) enum TurnAccess {
    /// With the address at which the client reaches this node.
    Here(IceServers, IpAddr),
    /// Only that node can renew the credentials. A client that needs new ones after a day joins again.
    Elsewhere(wire::IceServer),
}

impl TurnAccess {
    pub(super) fn ice_server(&self, sid: &str) -> wire::IceServer {
        match self {
            Self::Here(servers, ip) => servers.for_participant(sid, *ip),
            Self::Elsewhere(server) => server.clone(),
        }
    }
}

impl IceServers {
    /// The URLs (RFC 7065) and new credentials for a participant that reaches this node at `ip`.
    pub(super) fn for_participant(&self, sid: &str, ip: IpAddr) -> wire::IceServer {
        let host = self.host.clone().unwrap_or_else(|| match ip {
            IpAddr::V4(ip) => ip.to_string(),
            IpAddr::V6(ip) => format!("[{ip}]"),
        });
        let udp = self
            .turn
            .udp_address()
            .map(|udp| format!("turn:{host}:{}?transport=udp", udp.port()));
        let tls = self
            .turn
            .tls_address()
            .map(|tls| format!("turns:{host}:{}?transport=tcp", tls.port()));
        let credentials = self.turn.credentials(sid);
        wire::IceServer {
            urls: udp.into_iter().chain(tls).collect(),
            username: credentials.username,
            credential: credentials.password,
        }
    }
}
