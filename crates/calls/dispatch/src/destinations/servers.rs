//! The servers that trunks name, and when two of them are the same carrier.

use std::net::{IpAddr, Ipv4Addr, Ipv6Addr, SocketAddr};

use tandem_catalog::ProjectCatalog;
use tandem_model::{AllowedAddress, OutboundTrunkSpec, SipTransport};
use tandem_sip_proto::locate::Destination;
use tandem_sip_proto::{NameAddr, Transport};

/// A wider network in an inbound trunk says nothing about the place of its carrier.
const MIN_IPV4_PREFIX_LEN: u8 = 16;
const MIN_IPV6_PREFIX_LEN: u8 = 32;

/// The servers to which a node sends the requests of a trunk.
pub fn first_hops(trunk: &OutboundTrunkSpec) -> impl Iterator<Item = Destination> {
    // An outbound proxy comes first, and gets all requests.
    let count = trunk.outbound_proxy().map_or(usize::MAX, |_| 1);
    servers(trunk).take(count)
}

/// The outbound proxy, address, registrar and first Route of a trunk.
pub fn servers(trunk: &OutboundTrunkSpec) -> impl Iterator<Item = Destination> {
    let route = trunk.custom_route().and_then(|value| {
        let first = NameAddr::list(value.as_bytes()).next()?.ok()?;
        Destination::of_uri(first.uri().raw()).ok()
    });
    [
        trunk.outbound_proxy(),
        Some(&*trunk.address),
        trunk.registrar(),
    ]
    .into_iter()
    .flatten()
    .map(|address| destination_at(address, trunk.transport))
    .chain(route)
}

/// The destination of an address over this transport.
#[must_use]
pub fn destination_at(address: &str, transport: SipTransport) -> Destination {
    let (host, port) = host_and_port(address);
    Destination {
        host: host.to_owned(),
        port,
        transport: match transport {
            SipTransport::Auto => None,
            SipTransport::Udp => Some(Transport::Udp),
            SipTransport::Tcp => Some(Transport::Tcp),
            SipTransport::Tls => Some(Transport::Tls),
        },
        is_secure: transport == SipTransport::Tls,
    }
}

/// Splits an address into host and port. An IPv6 address with a port must have brackets.
#[must_use]
pub fn host_and_port(address: &str) -> (&str, Option<u16>) {
    let unbracketed = |host: &'_ str| -> usize { usize::from(host.starts_with('[')) };
    let plain = |host| {
        let from = unbracketed(host);
        host.get(from..host.len() - from).unwrap_or(host)
    };
    match address.rsplit_once(':') {
        Some((host, port)) if !host.contains(':') || host.ends_with(']') => match port.parse() {
            Ok(port) => (plain(host), Some(port)),
            Err(_) => (plain(address), None),
        },
        Some(_) | None => (plain(address), None),
    }
}

/// A host of a destination, with the destination's port or the usual one.
#[must_use]
pub fn socket_address(ip: IpAddr, destination: &Destination) -> SocketAddr {
    SocketAddr::new(ip, port(destination))
}

fn port(destination: &Destination) -> u16 {
    let transport = destination.transport.unwrap_or(Transport::Udp);
    destination.port.unwrap_or(transport.default_port())
}

pub(super) fn is_same_server(one: &Destination, other: &Destination) -> bool {
    one.host.eq_ignore_ascii_case(&other.host) && port(one) == port(other)
}

/// Equal for all ports of a host, because a carrier listens on several. Only the servers on the node's own host differ by
/// their ports.
#[must_use]
pub fn carrier_key(address: SocketAddr) -> SocketAddr {
    let ip = address.ip().to_canonical();
    SocketAddr::new(ip, if is_localhost(ip) { address.port() } else { 0 })
}

/// The networks from which the carriers of a catalog's inbound trunks call.
pub(super) fn source_networks(catalog: &ProjectCatalog) -> impl Iterator<Item = &AllowedAddress> {
    catalog
        .inbound_trunks()
        .flat_map(|trunk| &trunk.spec.allowed_addresses)
        .filter(|address| {
            let network = address.network();
            match network.addr() {
                IpAddr::V4(_) => {
                    network.prefix_len() >= MIN_IPV4_PREFIX_LEN
                        && !address.contains(Ipv4Addr::LOCALHOST.into())
                }
                IpAddr::V6(_) => {
                    network.prefix_len() >= MIN_IPV6_PREFIX_LEN
                        && !address.contains(Ipv6Addr::LOCALHOST.into())
                }
            }
        })
}

/// Whether a project's own trunks may lead to the carrier at `address`. A host name may lead anywhere.
pub(super) fn may_use(catalog: &ProjectCatalog, address: SocketAddr) -> bool {
    let may_lead_there = |server: Destination| {
        server
            .host
            .parse()
            .ok()
            .is_none_or(|ip| carrier_key(socket_address(ip, &server)) == carrier_key(address))
    };
    source_networks(catalog).any(|network| network.contains(address.ip()))
        || catalog
            .outbound_trunks()
            .flat_map(|trunk| servers(&trunk.spec))
            .any(may_lead_there)
}

fn is_localhost(ip: IpAddr) -> bool {
    ip == Ipv4Addr::LOCALHOST || ip == Ipv6Addr::LOCALHOST
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn addresses_may_have_a_port() {
        for (address, expected) in [
            ("sip.example.test", ("sip.example.test", None)),
            ("192.0.2.1:5080", ("192.0.2.1", Some(5080))),
            ("[2001:db8::1]", ("2001:db8::1", None)),
            ("[2001:db8::1]:5080", ("2001:db8::1", Some(5080))),
            ("2001:db8::1", ("2001:db8::1", None)),
        ] {
            assert_eq!(host_and_port(address), expected);
        }
    }
}
