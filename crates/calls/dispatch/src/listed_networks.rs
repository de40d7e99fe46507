//! Tells whether any inbound trunk lists a source address. Addresses of both families are compared as 128-bit integers,
//! which `number` makes.

use std::collections::BTreeMap;
use std::net::IpAddr;

use tandem_model::AllowedAddress;

use crate::sources::number;

/// The `allowed_addresses` of all trunks. A look-up takes one search for each prefix length in use.
#[derive(Clone, Default)]
pub(crate) struct ListedNetworks {
    /// How often each network is listed, by the mask of its host bits and its first address.
    counts: BTreeMap<u128, imbl::OrdMap<u128, usize>>,
}

impl ListedNetworks {
    /// A network with all addresses identifies no peer, and is left out.
    pub(crate) fn update_count(&mut self, addresses: &[AllowedAddress], is_added: bool) {
        for network in addresses
            .iter()
            .map(AllowedAddress::network)
            .filter(|network| network.prefix_len() > 0)
        {
            let first = number(network.network());
            let host_bits = first ^ number(network.broadcast());
            let counts = self.counts.entry(host_bits).or_default();
            let before = counts.remove(&first).unwrap_or(0);
            let count = if is_added {
                before + 1
            } else {
                before.saturating_sub(1)
            };
            if count > 0 {
                counts.insert(first, count);
            }
        }
    }

    pub(crate) fn contains(&self, source: IpAddr) -> bool {
        self.counts
            .iter()
            .any(|(host_bits, counts)| counts.contains_key(&(number(source) & !host_bits)))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn network_is_listed_until_its_last_trunk_is_removed() {
        let addresses = ["10.1.0.0/16", "2001:db8::7", "0.0.0.0/0"]
            .map(|text| AllowedAddress::try_new(text).expect("a network"));
        let mut listed = ListedNetworks::default();
        for (is_added, is_listed) in [(true, true), (true, true), (false, true), (false, false)] {
            listed.update_count(&addresses, is_added);
            let found = ["10.1.2.3", "2001:db8::7", "10.2.0.0"]
                .map(|text| listed.contains(text.parse().expect("an address")));
            assert_eq!(found, [is_listed, is_listed, false]);
        }
    }
}
