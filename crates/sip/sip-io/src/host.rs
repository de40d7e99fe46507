//! Asks the kernel about the addresses and routes of this host. Connecting a UDP socket sends nothing, and takes a few
//! microseconds.

use std::net::{IpAddr, Ipv4Addr, Ipv6Addr, UdpSocket};

/// Any port will do, because nothing is sent.
const DISCARD_PORT: u16 = 9;

/// The address from which a wildcard socket sends to a peer; `None` without a route.
#[must_use]
pub fn default_source(peer: IpAddr) -> Option<IpAddr> {
    match peer {
        IpAddr::V4(_) => connect(Ipv4Addr::UNSPECIFIED.into(), peer),
        IpAddr::V6(_) => connect(Ipv6Addr::UNSPECIFIED.into(), peer),
    }
}

/// Whether this host has an address now, on an interface or as a local route.
///
/// Binding alone would prove nothing: hosts with keepalived often set `ip_nonlocal_bind`.
#[must_use]
pub fn has_address(ip: IpAddr) -> bool {
    let source = match ip {
        IpAddr::V4(_) => connect(ip, ip),
        // IPv6 does not check a bound source, but prefers the destination itself (RFC 6724 §5).
        IpAddr::V6(_) => default_source(ip),
    };
    source == Some(ip)
}

fn connect(local: IpAddr, peer: IpAddr) -> Option<IpAddr> {
    let socket = UdpSocket::bind((local, 0)).ok()?;
    socket.connect((peer, DISCARD_PORT)).ok()?;
    Some(socket.local_addr().ok()?.ip())
}
