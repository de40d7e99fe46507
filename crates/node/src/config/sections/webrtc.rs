//! The section `[webrtc]`.

use std::net::{IpAddr, SocketAddr};
use std::num::NonZero;

use schemars::JsonSchema;
use serde::{Deserialize, Deserializer, Serialize};
use smart_default::SmartDefault;

use super::loopback;
use crate::config::syntax::{address_like, ip_address};
use crate::config::values::host_name;

/// WebRTC media of browsers, programs and agents. Only nodes with the role `rooms` serve it.
#[derive(Clone, PartialEq, Eq, SmartDefault, Debug, Serialize, Deserialize, JsonSchema)]
#[serde(default, deny_unknown_fields)]
pub struct WebRtc {
    /// UDP address and port of all connections; port 0 picks a free one.
    #[serde(deserialize_with = "media_address")]
    #[default(loopback(7885))]
    pub listen: SocketAddr,
    /// TCP port at the same address, for clients whose network blocks UDP; 0 picks a free one.
    #[schemars(range(min = 0, max = 65_535))]
    #[default(7881)]
    pub tcp_port: u16,
    /// Address that clients send to, if it differs from `listen`, as behind NAT.
    #[serde(deserialize_with = "ip_address")]
    pub advertised_ip: Option<IpAddr>,
    /// Number of threads that share the rooms. By default one for every two cores that the process may use, and 8 at most.
    #[schemars(range(min = 1, max = 32))]
    pub threads: Option<NonZero<usize>>,
    /// Whether this node carries the media of its clients whose room is on another node. Otherwise they send it there.
    #[default(true)]
    pub relay_clients: bool,
    /// The same as `relay_clients` for agents. While it is off, agents keep talking when the node of their worker
    /// restarts.
    pub relay_agents: bool,
    /// A TURN server for clients behind firewalls that allow only well-known ports; off unless it has an address.
    pub turn: Turn,
}

/// A TURN server for clients behind firewalls that allow only well-known ports. It relays to `webrtc.listen` only.
#[derive(Clone, PartialEq, Eq, Default, Debug, Serialize, Deserialize, JsonSchema)]
#[serde(default, deny_unknown_fields)]
pub struct Turn {
    /// Address for TURN over UDP; usually port 3478.
    #[serde(deserialize_with = "turn_address")]
    pub listen: Option<SocketAddr>,
    /// Address for TURN over TLS, with the certificates of `[sip.tls]`; usually port 443.
    #[serde(deserialize_with = "turn_tls_address")]
    pub tls_listen: Option<SocketAddr>,
    /// This node's name in the certificate. By default, clients get its IP address.
    #[serde(deserialize_with = "host_name")]
    pub host: Option<String>,
}

fn media_address<'de, D: Deserializer<'de>>(deserializer: D) -> Result<SocketAddr, D::Error> {
    address_like("0.0.0.0:7885", deserializer)
}

fn turn_address<'de, D: Deserializer<'de>>(
    deserializer: D,
) -> Result<Option<SocketAddr>, D::Error> {
    address_like("0.0.0.0:3478", deserializer).map(Some)
}

fn turn_tls_address<'de, D: Deserializer<'de>>(
    deserializer: D,
) -> Result<Option<SocketAddr>, D::Error> {
    address_like("0.0.0.0:443", deserializer).map(Some)
}
