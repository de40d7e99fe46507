use std::cmp::Reverse;
use std::net::{IpAddr, SocketAddr};
use std::sync::Arc;

use ipnet::IpNet;

/// The addresses that peers receive in place of a socket's own, as behind NAT. They may depend on the peer's network.
/// By default all peers receive the socket's own address. Clones share the table.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct Advertised {
    usual: Option<IpAddr>,
    /// The narrowest network first.
    networks: Arc<[(IpNet, Option<IpAddr>)]>,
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
        Self { usual, networks }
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
    pub(crate) fn at(&self, local: SocketAddr, peer: IpAddr) -> SocketAddr {
        SocketAddr::new(self.to(peer).unwrap_or(local.ip()), local.port())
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
        self.usual.into_iter().chain(networks)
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
        let at = |peer| advertised.at(local, ip(peer)).to_string();
        assert_eq!(
            [at("10.2.0.1"), at("10.1.2.3")],
            ["10.0.0.4:5060", "10.1.0.7:5060"]
        );
        assert!(!advertised.is_empty() && Advertised::default().is_empty());
        assert!(Advertised::new(None, [networks[0]]).is_empty());
    }
}
