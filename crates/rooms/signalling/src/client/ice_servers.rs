//! The TURN addresses and credentials that a client gets when it joins or resumes.

use std::net::IpAddr;

use tandem_turn::{Lease, Turn};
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
    Here(TurnUser),
    /// Only that node can renew the credentials. A client that needs new ones after a day joins again.
    Elsewhere(wire::IceServer),
}

impl TurnAccess {
    pub(super) fn ice_server(&self) -> wire::IceServer {
        match self {
            Self::Here(user) => user.ice_server(),
            Self::Elsewhere(server) => server.clone(),
        }
    }
}

/// A client of this node's TURN server. Dropping it ends its credentials and allocations.
pub(super) struct TurnUser {
    turn: Turn,
    host: String,
    lease: Lease,
}

impl IceServers {
    /// Admits a client that reaches this node at `ip`.
    pub(super) fn admit(&self, ip: IpAddr) -> TurnUser {
        let host = self.host.clone().unwrap_or_else(|| match ip {
            IpAddr::V4(ip) => ip.to_string(),
            IpAddr::V6(ip) => format!("[{ip}]"),
        });
        TurnUser {
            turn: self.turn.clone(),
            host,
            lease: self.turn.lease(),
        }
    }
}

impl TurnUser {
    pub(super) fn lease_name(&self) -> &str {
        self.lease.name()
    }

    /// The URLs (RFC 7065), and new credentials.
    pub(super) fn ice_server(&self) -> wire::IceServer {
        let host = &self.host;
        let udp = self
            .turn
            .udp_address()
            .map(|udp| format!("turn:{host}:{}?transport=udp", udp.port()));
        let tls = self
            .turn
            .tls_address()
            .map(|tls| format!("turns:{host}:{}?transport=tcp", tls.port()));
        let credentials = self.turn.credentials(&self.lease);
        wire::IceServer {
            urls: udp.into_iter().chain(tls).collect(),
            username: credentials.username,
            credential: credentials.password,
        }
    }
}
