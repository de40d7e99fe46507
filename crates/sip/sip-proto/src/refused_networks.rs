use std::cmp::Reverse;
use std::net::{IpAddr, Ipv4Addr, SocketAddr};
use std::sync::Arc;

use ipnet::IpNet;

use crate::Transport;

/// Networks that untrusted destinations must not lead into, and the ports of this node itself. Destinations are
/// untrusted if they come from a peer, a trunk or a DNS record. Cheap to clone.
///
/// By default only addresses that belong to no single host are refused: unspecified (which the kernel treats as
/// loopback), multicast and broadcast.
#[derive(Clone, PartialEq, Eq, Default, Debug)]
pub struct RefusedNetworks {
    /// Networks and whether each is refused, the narrowest first.
    networks: Arc<[(IpNet, bool)]>,
    own: Arc<[OwnPort]>,
    inner: Arc<[IpNet]>,
}

/// A port that this node listens on.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct OwnPort {
    /// An unspecified address stands for all addresses of this host.
    pub address: SocketAddr,
    /// The SIP transport. `None` if the port serves another protocol; then no SIP is sent to it by any transport.
    pub transport: Option<Transport>,
}

impl OwnPort {
    /// A port that serves another protocol than SIP.
    #[must_use]
    pub fn not_sip(address: SocketAddr) -> Self {
        Self {
            address,
            transport: None,
        }
    }
}

impl RefusedNetworks {
    /// The narrowest network that contains an address decides. A network in both lists is refused.
    #[must_use]
    pub fn new(
        refused: impl IntoIterator<Item = IpNet>,
        allowed: impl IntoIterator<Item = IpNet>,
    ) -> Self {
        let refused = refused.into_iter().map(|network| (network, true));
        let allowed = allowed.into_iter().map(|network| (network, false));
        let mut networks: Vec<(IpNet, bool)> = refused.chain(allowed).collect();
        // The sort is stable and refused networks come first, so they win over equal allowed ones.
        networks.sort_by_key(|(network, _)| Reverse(network.prefix_len()));
        Self {
            networks: networks.into(),
            own: Arc::from([]),
            inner: Arc::from([]),
        }
    }

    /// Sets the networks for [`Self::is_inner`].
    #[must_use]
    pub fn with_inner_networks(self, networks: &[IpNet]) -> Self {
        Self {
            inner: networks.into(),
            ..self
        }
    }

    /// Whether an address is in a network that only the operator may reach, and that is not allowed explicitly.
    #[must_use]
    pub fn is_inner(&self, ip: IpAddr) -> bool {
        let ip = ip.to_canonical();
        self.inner.iter().any(|network| network.contains(&ip)) && !self.is_allowed(ip)
    }

    /// Whether an address is in one of the allowed networks.
    #[must_use]
    pub fn is_allowed(&self, ip: IpAddr) -> bool {
        let ip = ip.to_canonical();
        self.networks
            .iter()
            .any(|(network, is_refused)| !is_refused && network.contains(&ip))
    }

    /// Also refuses a source on the loopback, unless that is allowed. Such a source is a proxy beside this node, and the
    /// other ports there are inner services, which a peer must not name in its Contact.
    #[must_use]
    pub fn with_untrusted_source(self, ip: IpAddr) -> Self {
        if !ip.to_canonical().is_loopback() || self.is_allowed(ip) {
            return self;
        }
        let host = (IpNet::from(ip.to_canonical()), true);
        let networks = std::iter::once(host)
            .chain(self.networks.iter().copied())
            .collect();
        Self { networks, ..self }
    }

    /// Adds ports of this node.
    #[must_use]
    pub fn with_own_ports(self, ports: impl IntoIterator<Item = OwnPort>) -> Self {
        let own = self.own.iter().copied().chain(ports).collect();
        Self { own, ..self }
    }

    /// The address of a UDP or TCP listener of this node, for a request to itself. `ip` is an address of this host.
    #[must_use]
    pub fn own_listener(&self, ip: IpAddr) -> Option<(Transport, SocketAddr)> {
        let listeners = self.own.iter().filter_map(|own| {
            let transport = own
                .transport
                .filter(|one| matches!(one, Transport::Udp | Transport::Tcp))?;
            Some((transport, SocketAddr::new(ip, own.address.port())))
        });
        listeners
            .filter(|(transport, address)| {
                address.port() != 0 && self.is_own(*transport, *address, ip)
            })
            .min_by_key(|(transport, _)| transport.is_reliable())
    }

    /// Whether an address is in a refused network. IPv4-mapped IPv6 counts as IPv4.
    #[must_use]
    pub fn contains(&self, ip: IpAddr) -> bool {
        let ip = ip.to_canonical();
        let has_no_host =
            ip.is_unspecified() || ip.is_multicast() || ip == IpAddr::V4(Ipv4Addr::BROADCAST);
        let narrowest = self
            .networks
            .iter()
            .find(|(network, _)| network.contains(&ip));
        has_no_host || narrowest.is_some_and(|(_, is_refused)| *is_refused)
    }

    /// Whether a message to this address would come back to this node. `source` is the address that it would be sent
    /// from: if the destination is an address of this host, the kernel uses that address as the source too.
    #[must_use]
    pub fn is_own(&self, transport: Transport, address: SocketAddr, source: IpAddr) -> bool {
        let ip = address.ip().to_canonical();
        let is_here = ip.is_loopback() || ip == source.to_canonical();
        // TCP, TLS and WebSocket share the port numbers of TCP.
        let is_datagram = |transport| transport == Transport::Udp;
        self.own.iter().any(|own| {
            let own_ip = own.address.ip();
            let is_same_host = if own_ip.is_unspecified() {
                is_here && own_ip.is_ipv4() == ip.is_ipv4()
            } else {
                own_ip.to_canonical() == ip
            };
            let is_same_protocol = own
                .transport
                .is_none_or(|own| is_datagram(own) == is_datagram(transport));
            is_same_host && is_same_protocol && own.address.port() == address.port()
        })
    }
}

impl FromIterator<IpNet> for RefusedNetworks {
    fn from_iter<I: IntoIterator<Item = IpNet>>(networks: I) -> Self {
        Self::new(networks, [])
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn ip(text: &str) -> IpAddr {
        text.parse().expect("an address")
    }

    #[test]
    fn narrowest_network_decides() {
        let network = |text: &str| -> IpNet { text.parse().expect("a network") };
        let refused = RefusedNetworks::new(
            [network("169.254.0.0/16"), network("10.1.2.3/32")],
            [network("169.254.7.0/24"), network("10.1.2.3/32")],
        );
        for (address, is_refused) in [
            ("169.254.169.254", true),
            ("::ffff:169.254.169.254", true),
            ("169.254.7.1", false),
            ("10.1.2.3", true),
            ("10.1.2.4", false),
            ("0.0.0.0", true),
            ("::", true),
        ] {
            assert_eq!(refused.contains(ip(address)), is_refused, "{address}");
        }
    }

    #[test]
    fn untrusted_source_is_refused_only_on_the_loopback() {
        let networks = RefusedNetworks::new([], ["127.0.0.9/32".parse().expect("a network")]);
        for (source, is_refused) in [
            ("127.0.0.1", true),
            ("127.0.0.9", false),
            ("10.0.0.7", false),
        ] {
            let refused = networks.clone().with_untrusted_source(ip(source));
            assert_eq!(refused.contains(ip(source)), is_refused, "{source}");
        }
    }

    #[test]
    fn ports_of_this_node() {
        use Transport::{Tcp, Tls, Udp};

        let own = |address: &str, transport| OwnPort {
            address: address.parse().expect("an address"),
            transport,
        };
        let refused = RefusedNetworks::default().with_own_ports([
            own("0.0.0.0:5060", Some(Udp)),
            own("10.0.0.4:5061", Some(Tls)),
            own("203.0.113.7:5060", Some(Udp)),
            own("127.0.0.1:7880", None),
        ]);
        for (transport, address, source, is_own) in [
            (Udp, "127.0.0.1:5060", "127.0.0.1", true),
            (Udp, "127.0.0.7:5060", "127.0.0.1", true),
            (Udp, "[::ffff:127.0.0.1]:5060", "127.0.0.1", true),
            // A different port, transport or host belongs to another server.
            (Udp, "127.0.0.1:5070", "127.0.0.1", false),
            (Tcp, "127.0.0.1:5060", "127.0.0.1", false),
            (Udp, "10.0.0.5:5060", "10.0.0.4", false),
            (Udp, "10.0.0.4:5060", "10.0.0.4", true),
            (Udp, "[::1]:5060", "::1", false),
            (Tcp, "10.0.0.4:5061", "10.0.0.4", true),
            (Udp, "10.0.0.4:5061", "10.0.0.4", false),
            (Udp, "203.0.113.7:5060", "10.0.0.4", true),
            (Udp, "127.0.0.1:7880", "127.0.0.1", true),
            (Tcp, "127.0.0.1:7880", "127.0.0.1", true),
        ] {
            let address = address.parse().expect("an address");
            assert_eq!(
                refused.is_own(transport, address, ip(source)),
                is_own,
                "{address}"
            );
        }
    }
}
