//! Tells whether any inbound trunk lists a source address. Addresses of both families are compared as 128-bit integers,
//! which `number` makes.

use std::collections::BTreeMap;
use std::net::IpAddr;

use tandem_model::{AllowedAddress, ProjectId};

use crate::sources::number;

/// The `allowed_addresses` of all trunks. A look-up takes one search for each prefix length in use. `O` is the
/// owner of a trunk, in an index of several projects.
#[derive(Clone, Default)]
pub(crate) struct ListedNetworks<O = ()> {
    /// How often each network is listed, by the mask of its host bits, its first address and its owner.
    counts: BTreeMap<u128, imbl::OrdMap<(u128, O), usize>>,
}

impl<O: Copy + Ord> ListedNetworks<O> {
    /// A network with all addresses identifies no peer, and is left out.
    pub(crate) fn update_count(&mut self, owner: O, addresses: &[AllowedAddress], is_added: bool) {
        for network in addresses
            .iter()
            .map(AllowedAddress::network)
            .filter(|network| network.prefix_len() > 0)
        {
            let first = number(network.network());
            let host_bits = first ^ number(network.broadcast());
            let counts = self.counts.entry(host_bits).or_default();
            let before = counts.remove(&(first, owner)).unwrap_or(0);
            let count = if is_added {
                before + 1
            } else {
                before.saturating_sub(1)
            };
            if count > 0 {
                counts.insert((first, owner), count);
            }
        }
    }
}

impl ListedNetworks {
    /// The first address and the mask of the host bits of the narrowest network that contains the source.
    pub(crate) fn narrowest(&self, source: IpAddr) -> Option<(u128, u128)> {
        self.counts.iter().find_map(|(host_bits, counts)| {
            let first = number(source) & !host_bits;
            counts
                .contains_key(&(first, ()))
                .then_some((first, *host_bits))
        })
    }

    pub(crate) fn contains(&self, source: IpAddr) -> bool {
        self.narrowest(source).is_some()
    }
}

impl ListedNetworks<ProjectId> {
    /// The project that lists the narrowest network with the source; the one with the lowest id if several do.
    pub(crate) fn project(&self, source: IpAddr) -> Option<ProjectId> {
        self.counts.iter().find_map(|(host_bits, counts)| {
            let first = number(source) & !host_bits;
            // The default project has the lowest id.
            let ((found, project), _) = counts.get_next(&(first, ProjectId::DEFAULT))?;
            (*found == first).then_some(*project)
        })
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn narrowest_network_names_the_project() {
        let [ann, bob] = [1, 2].map(ProjectId::from_random);
        let mut listed = ListedNetworks::default();
        for (project, network) in [(ann, "10.1.0.0/16"), (bob, "10.1.2.3")] {
            let network = AllowedAddress::try_new(network).expect("a network");
            listed.update_count(project, &[network], true);
        }
        let found = ["10.1.2.3", "10.1.2.2", "10.0.0.1"]
            .map(|text| listed.project(text.parse().expect("an address")));
        assert_eq!(found, [Some(bob), Some(ann), None]);
    }

    #[test]
    fn network_is_listed_until_its_last_trunk_is_removed() {
        let addresses = ["10.1.0.0/16", "2001:db8::7", "0.0.0.0/0"]
            .map(|text| AllowedAddress::try_new(text).expect("a network"));
        let mut listed = ListedNetworks::default();
        for (is_added, is_listed) in [(true, true), (true, true), (false, true), (false, false)] {
            listed.update_count((), &addresses, is_added);
            let found = ["10.1.2.3", "2001:db8::7", "10.2.0.0"]
                .map(|text| listed.contains(text.parse().expect("an address")));
            assert_eq!(found, [is_listed, is_listed, false]);
        }
    }
}
