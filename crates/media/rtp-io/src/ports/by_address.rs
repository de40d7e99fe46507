//! Gives each floating address its own range of ports.
//!
//! Two nodes assign the ports of two floating addresses without asking each other, and either may inherit the calls of the
//! other.

use std::collections::BTreeMap;
use std::net::{IpAddr, SocketAddr};

use super::Ports;

/// The ports of all local addresses.
pub(crate) struct PortsByAddress {
    fixed: Ports,
    floating: BTreeMap<IpAddr, Ports>,
}

impl PortsByAddress {
    pub(crate) fn new(floating_ips: &[IpAddr], new_range: impl Fn() -> Ports) -> Self {
        let floating = floating_ips.iter().map(|&ip| {
            let ports = new_range();
            // A socket that stayed open would take the packets of a returning call for late ones.
            ports.locked().max_open = 0;
            (ip, ports)
        });
        Self {
            fixed: new_range(),
            floating: floating.collect(),
        }
    }

    /// The one range of all addresses that do not float.
    pub(crate) fn fixed(&self) -> &Ports {
        &self.fixed
    }

    pub(crate) fn at(&self, ip: IpAddr) -> &Ports {
        self.floating.get(&ip).unwrap_or(&self.fixed)
    }

    pub(crate) fn iter(&self) -> impl Iterator<Item = &Ports> {
        self.floating.values().chain([&self.fixed])
    }

    /// See [`Media::keep_free`](crate::Media::keep_free).
    pub(crate) fn keep_free(&self, addresses: &[SocketAddr]) {
        for (ip, ports) in &self.floating {
            ports.locked().kept_free = addresses
                .iter()
                .filter(|address| address.ip() == *ip)
                .map(SocketAddr::port)
                .collect();
        }
    }
}

#[cfg(test)]
mod tests {
    use std::time::Duration;

    use super::*;
    use crate::PortRange;

    #[test]
    fn inherited_call_finds_its_port_free() {
        let [own, floating] = [1, 2].map(|host| IpAddr::from([127, 75, 0, host]));
        let ports = PortsByAddress::new(&[floating], || {
            Ports::new(&PortRange(22_430..=22_431), Duration::from_secs(2))
        });
        let inherited = SocketAddr::new(floating, 22_430);
        ports.keep_free(&[inherited]);
        let _own_call = ports.at(own).reserve(own, own).expect("the same number");
        assert!(ports.at(floating).reserve(floating, floating).is_err());
        // The second time, the port is in quarantine.
        for _ in 0..2 {
            let port = ports.at(floating).reserve_former(floating, inherited);
            assert_eq!(port.map(|port| port.address()), Ok(inherited));
        }
    }
}
