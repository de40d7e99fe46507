use std::cmp::Reverse;
use std::net::{IpAddr, SocketAddr};
use std::sync::Arc;

use ipnet::IpNet;
use tandem_limits::is_private;
use tandem_sip_proto::Transport;

use crate::Listener;

/// The addresses that peers receive in place of a socket's own, as behind NAT. They may depend on the peer's network.
/// By default all peers receive the socket's own address. Clones share the table.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct Advertised {
    usual: Option<IpAddr>,
    /// The narrowest network first.
    networks: Arc<[(IpNet, Option<IpAddr>)]>,
    mappings: Arc<[PortMapping]>,
    floating: Arc<[FloatingIp]>,
}

/// An address that moves between hosts.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct FloatingIp {
    /// The address on the host.
    pub local: IpAddr,
    /// The address that peers use: the same, or the public one behind one-to-one NAT.
    pub advertised: IpAddr,
}

impl FloatingIp {
    /// Whether peers know the address by another one than the host's.
    #[must_use]
    pub fn is_behind_nat(self) -> bool {
        self.local != self.advertised
    }
}

/// A listener that peers reach through a port mapping or a TLS terminator.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct PortMapping {
    pub listener: Listener,
    /// The transport that peers use: the listener's own, or its secure form behind a TLS terminator.
    pub transport: Transport,
    /// The port that peers use.
    pub port: u16,
}

impl PortMapping {
    fn covers(&self, local: SocketAddr) -> bool {
        let bound = self.listener.address;
        bound == local
            || (bound.ip().is_unspecified()
                && bound.is_ipv4() == local.is_ipv4()
                && bound.port() == local.port())
    }

    fn terminates_tls(&self) -> bool {
        self.transport != self.listener.transport
    }
}

impl Advertised {
    /// The narrowest network that contains the peer decides; `usual` is for all other peers. `None` stands for the
    /// socket's own address. Peers only receive addresses of their own IP family.
    pub fn new(
        usual: Option<IpAddr>,
        networks: impl IntoIterator<Item = (IpNet, Option<IpAddr>)>,
    ) -> Self {
        let mut networks: Vec<_> = networks.into_iter().collect();
        networks.sort_by_key(|(network, _)| Reverse(network.prefix_len()));
        let networks = networks.into();
        Self {
            usual,
            networks,
            mappings: Arc::default(),
            floating: Arc::default(),
        }
    }

    /// Adds the listeners whose peers use another port or transport.
    #[must_use]
    pub fn with_mappings(self, mappings: impl IntoIterator<Item = PortMapping>) -> Self {
        Self {
            mappings: mappings.into_iter().collect(),
            ..self
        }
    }

    /// Adds the floating addresses. No other address is advertised for them, because that would not move with them.
    #[must_use]
    pub fn with_floating(self, floating: impl IntoIterator<Item = FloatingIp>) -> Self {
        Self {
            floating: floating.into_iter().collect(),
            ..self
        }
    }

    /// Whether any address floats.
    #[must_use]
    pub fn has_floating(&self) -> bool {
        !self.floating.is_empty()
    }

    /// The floating address that this one is, on the host or for peers.
    #[must_use]
    pub fn floating(&self, ip: IpAddr) -> Option<FloatingIp> {
        self.floating
            .iter()
            .find(|floating| floating.local == ip || floating.advertised == ip)
            .copied()
    }

    /// The address that this peer receives in place of `local`, if any.
    #[must_use]
    pub fn in_place_of(&self, local: IpAddr, peer: IpAddr) -> Option<IpAddr> {
        match self.floating(local) {
            Some(floating) => (!self.has_network_of(peer)).then_some(floating.advertised),
            // A floating address may be at another host, and so cannot stand for a fixed one.
            None => self.to(peer).filter(|ip| self.floating(*ip).is_none()),
        }
    }

    /// Whether a peer that knows the address `floating` can be expected to reach the socket at `local` too. A peer accepts a
    /// re-INVITE with any address, so only the kinds of the addresses can tell.
    pub(crate) fn can_replace(&self, floating: IpAddr, local: IpAddr, peer: IpAddr) -> bool {
        let is_peer_outside = self
            .floating(floating)
            .is_some_and(FloatingIp::is_behind_nat)
            || !(is_private(floating) || is_private(peer));
        if self.floating(local).is_some_and(FloatingIp::is_behind_nat) {
            // The peer would get a public address that may lead to another host.
            return self.has_network_of(peer);
        }
        let is_configured = self.in_place_of(local, peer).is_some() || self.has_network_of(peer);
        !is_peer_outside || is_configured || !is_private(local)
    }

    /// The address for this peer, or `None` for the socket's own.
    #[must_use]
    pub fn to(&self, peer: IpAddr) -> Option<IpAddr> {
        let peer = peer.to_canonical();
        let address = self
            .networks
            .iter()
            .find(|(network, _)| network.contains(&peer))
            .map_or(self.usual, |(_, address)| *address);
        address.filter(|ip| ip.is_ipv4() == peer.is_ipv4())
    }

    /// The address at which this peer reaches a socket that is bound to `local`.
    pub(crate) fn at(&self, transport: Transport, local: SocketAddr, peer: IpAddr) -> SocketAddr {
        let ip = self.in_place_of(local.ip(), peer);
        let mapping = self
            .mappings
            .iter()
            .find(|mapping| mapping.transport == transport && mapping.covers(local))
            // A peer in the node's own network reaches the socket itself, but never passes by a TLS terminator.
            .filter(|mapping| {
                mapping.terminates_tls() || ip.is_some() || !self.has_network_of(peer)
            });
        SocketAddr::new(
            ip.unwrap_or(local.ip()),
            mapping.map_or(local.port(), |mapping| mapping.port),
        )
    }

    /// Whether the connections that arrive at this address have passed a TLS terminator.
    pub(crate) fn is_behind_tls(&self, local: SocketAddr) -> bool {
        self.mappings
            .iter()
            .any(|mapping| mapping.terminates_tls() && mapping.covers(local))
    }

    /// The transport and the port under which peers outside reach a listener.
    #[must_use]
    pub fn published(&self, listener: Listener) -> (Transport, u16) {
        self.mappings
            .iter()
            .find(|mapping| mapping.listener == listener)
            .map_or((listener.transport, listener.address.port()), |mapping| {
                (mapping.transport, mapping.port)
            })
    }

    /// Whether the peer is in one of the networks.
    #[must_use]
    pub fn has_network_of(&self, peer: IpAddr) -> bool {
        let peer = peer.to_canonical();
        self.networks
            .iter()
            .any(|(network, _)| network.contains(&peer))
    }

    /// Whether all peers receive the socket's own address.
    #[must_use]
    pub fn is_empty(&self) -> bool {
        self.all().next().is_none()
    }

    /// All addresses that replace a socket's own.
    pub(crate) fn all(&self) -> impl Iterator<Item = IpAddr> {
        let networks = self.networks.iter().filter_map(|(_, address)| *address);
        let floating = self
            .floating
            .iter()
            .flat_map(|ip| [ip.local, ip.advertised]);
        self.usual.into_iter().chain(networks).chain(floating)
    }
}

impl Default for Advertised {
    fn default() -> Self {
        Self::new(None, [])
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn private_address_replaces_no_public_one() {
        let ip = |text: &str| -> IpAddr { text.parse().expect("an address") };
        let floating = FloatingIp {
            local: ip("10.0.0.100"),
            advertised: ip("203.0.113.10"),
        };
        let can_replace = |advertised: &Advertised, local: &str| {
            advertised.can_replace(floating.advertised, ip(local), ip("198.51.100.7"))
        };
        let in_zone = Advertised::default().with_floating([floating]);
        let with_own = Advertised::new(Some(ip("203.0.113.2")), []).with_floating([floating]);
        let far_away = Advertised::default();

        assert!(!can_replace(&in_zone, "10.0.0.2"));
        // The copies of release 0.3.0 name the private side.
        assert!(!in_zone.can_replace(floating.local, ip("10.0.0.2"), ip("198.51.100.7")));
        assert!(can_replace(&with_own, "10.0.0.2"));
        assert!(!can_replace(&with_own, "10.0.0.100"));
        assert!(!can_replace(&far_away, "100.64.0.2"));
        assert!(can_replace(&far_away, "192.0.2.2"));
        // Without NAT, a peer that reaches a private address has a route into that network.
        assert!(far_away.can_replace(ip("10.0.0.100"), ip("10.0.0.2"), ip("198.51.100.7")));
    }

    #[test]
    fn narrowest_network_decides() {
        let ip = |text: &str| -> IpAddr { text.parse().expect("an address") };
        let network = |text: &str, address: Option<&str>| {
            let network: IpNet = text.parse().expect("a network");
            (network, address.map(ip))
        };
        let networks = [
            network("10.0.0.0/8", None),
            network("10.1.0.0/16", Some("10.1.0.7")),
            network("2001:db8::/32", Some("192.0.2.1")),
        ];
        let advertised = Advertised::new(Some(ip("203.0.113.7")), networks);
        for (peer, address) in [
            ("198.51.100.1", Some("203.0.113.7")),
            ("::ffff:198.51.100.1", Some("203.0.113.7")),
            ("10.2.0.1", None),
            ("10.1.2.3", Some("10.1.0.7")),
            // Addresses of the other IP family are not advertised.
            ("2001:db8::1", None),
            ("2001:db9::1", None),
        ] {
            assert_eq!(advertised.to(ip(peer)), address.map(ip), "{peer}");
        }
        let local = "10.0.0.4:5060".parse().expect("an address");
        let at = |peer| advertised.at(Transport::Udp, local, ip(peer)).to_string();
        assert_eq!(
            [at("10.2.0.1"), at("10.1.2.3")],
            ["10.0.0.4:5060", "10.1.0.7:5060"]
        );
        assert!(!advertised.is_empty() && Advertised::default().is_empty());
        assert!(Advertised::new(None, [networks[0]]).is_empty());
    }

    #[test]
    fn mapped_port_is_for_peers_outside() {
        let listener = Listener {
            transport: Transport::Udp,
            address: ([0, 0, 0, 0], 5060).into(),
        };
        let inside = ("10.0.0.0/8".parse().expect("a network"), None);
        let advertised =
            Advertised::new(Some([203, 0, 113, 7].into()), [inside]).with_mappings([PortMapping {
                listener,
                transport: Transport::Udp,
                port: 5080,
            }]);
        let at = |transport, peer: [u8; 4]| {
            advertised
                .at(transport, ([10, 0, 0, 1], 5060).into(), peer.into())
                .to_string()
        };
        assert_eq!(at(Transport::Udp, [192, 0, 2, 1]), "203.0.113.7:5080");
        assert_eq!(at(Transport::Tcp, [192, 0, 2, 1]), "203.0.113.7:5060");
        assert_eq!(at(Transport::Udp, [10, 0, 0, 2]), "10.0.0.1:5060");
    }
}
