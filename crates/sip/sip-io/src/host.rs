//! Asks the kernel about the addresses and routes of this host. Connecting a UDP socket sends nothing, and takes a few
//! microseconds.

use std::net::{IpAddr, Ipv4Addr, Ipv6Addr, UdpSocket};

use ipnet::IpNet;
use nix::ifaddrs::{InterfaceAddress, getifaddrs};
use nix::sys::socket::SockaddrStorage;
use tandem_limits::is_private;

/// Addresses for documentation (RFC 5737, RFC 3849), to which only the default routes lead.
const ELSEWHERE: [IpAddr; 2] = [
    IpAddr::V4(Ipv4Addr::new(192, 0, 2, 1)),
    IpAddr::V6(Ipv6Addr::new(0x2001, 0xdb8, 0, 0, 0, 0, 0, 1)),
];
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

/// Like [`default_source`], with [`fixed_ip`] in place of a floating IPv6 address, unless that could not reach the peer.
pub fn fixed_source(peer: IpAddr, is_floating: impl Fn(IpAddr) -> bool) -> Option<IpAddr> {
    let source = default_source(peer)?;
    // A floating IPv4 address is the source only if the operator's routes say so, and it may be the only one with a NAT.
    if source.is_ipv4() {
        return Some(source);
    }
    let fixed = fixed_ip(source, is_floating);
    let needs_public = !is_private(peer) && !is_private(source);
    Some(if needs_public && is_private(fixed) {
        source
    } else {
        fixed
    })
}

/// The addresses from which this host sends by its default routes, with IPv4 first.
pub fn default_route_ips() -> impl Iterator<Item = IpAddr> {
    ELSEWHERE
        .into_iter()
        .filter_map(default_source)
        // A router advertisement may bring the route before the host has an address for it.
        .filter(
            |ip| !matches!(ip, IpAddr::V6(ip) if ip.is_unicast_link_local() || ip.is_loopback()),
        )
}

/// The addresses of all interfaces, without loopback and link-local ones.
#[must_use]
pub fn interface_ips() -> Vec<IpAddr> {
    assignments().iter().map(Assignment::ip).collect()
}

/// Replaces a floating address by one that stays on this host, from the same network or else the same interface. Returns
/// `ip` if there is none, or if `ip` does not float.
///
/// Linux prefers the newest IPv6 address of a network as the source, and that is usually the floating one.
pub fn fixed_ip(ip: IpAddr, is_floating: impl Fn(IpAddr) -> bool) -> IpAddr {
    if !is_floating(ip) {
        return ip;
    }
    substitute(ip, &assignments(), is_floating).unwrap_or(ip)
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

/// An address on an interface.
struct Assignment {
    interface: String,
    network: IpNet,
}

impl Assignment {
    /// `None` unless the entry has an IP address that other networks may reach.
    fn from_entry(entry: InterfaceAddress) -> Option<Self> {
        let ip = ip_address(&entry.address?)?;
        let is_link_local = match ip {
            IpAddr::V4(ip) => ip.is_link_local(),
            IpAddr::V6(ip) => ip.is_unicast_link_local(),
        };
        if ip.is_loopback() || is_link_local {
            return None;
        }
        Some(Self {
            network: IpNet::with_netmask(ip, ip_address(&entry.netmask?)?).ok()?,
            interface: entry.interface_name,
        })
    }

    fn ip(&self) -> IpAddr {
        self.network.addr()
    }
}

fn ip_address(address: &SockaddrStorage) -> Option<IpAddr> {
    let v4 = address.as_sockaddr_in().map(|v4| v4.ip().into());
    v4.or_else(|| Some(address.as_sockaddr_in6()?.ip().into()))
}

/// Empty if the kernel does not tell, as in a sandbox without netlink.
fn assignments() -> Vec<Assignment> {
    getifaddrs()
        .into_iter()
        .flatten()
        .filter_map(Assignment::from_entry)
        .collect()
}

fn substitute(
    floating: IpAddr,
    all: &[Assignment],
    is_floating: impl Fn(IpAddr) -> bool,
) -> Option<IpAddr> {
    let interface = &all.iter().find(|one| one.ip() == floating)?.interface;
    let fixed = || {
        all.iter()
            .filter(|one| one.ip().is_ipv4() == floating.is_ipv4() && !is_floating(one.ip()))
    };
    fixed()
        .find(|one| one.network.contains(&floating))
        .or_else(|| {
            fixed()
                .filter(|one| one.interface == *interface)
                .min_by_key(|one| is_private(one.ip()) != is_private(floating))
        })
        .map(Assignment::ip)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn substitute_for_floating_address() {
        let floating: IpAddr = "2001:db8::100".parse().unwrap();
        let second: IpAddr = "2001:db8::101".parse().unwrap();
        for (others, expected) in [
            (
                "eth0=2001:db8:1::2/64 eth0=2001:db8::2/64",
                Some("2001:db8::2"),
            ),
            ("eth1=2001:db8::2/64", Some("2001:db8::2")),
            (
                "eth0=fd00::2/64 eth0=2001:db8:1::2/64",
                Some("2001:db8:1::2"),
            ),
            ("eth0=fd00::2/64", Some("fd00::2")),
            ("eth0=10.0.0.2/24 docker0=fd00::2/64", None),
        ] {
            let all: Vec<Assignment> = format!("eth0={floating}/64 eth0={second}/64 {others}")
                .split(' ')
                .filter_map(|entry| entry.split_once('='))
                .map(|(interface, network)| Assignment {
                    interface: interface.to_owned(),
                    network: network.parse().unwrap(),
                })
                .collect();
            let found = substitute(floating, &all, |ip| ip == floating || ip == second);
            assert_eq!(found, expected.map(|ip| ip.parse().unwrap()), "{others}");
        }
    }
}
