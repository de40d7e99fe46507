//! Compares the `allowed_addresses` of two trunks.

use std::net::{IpAddr, Ipv6Addr};

use tandem_model::AllowedAddress;

/// Whether both lists admit some source. An empty list admits every source.
pub(crate) fn have_common_source(one: &[AllowedAddress], other: &[AllowedAddress]) -> bool {
    let admits_none = |list: &[AllowedAddress]| matches!(list, [only] if only.is_none());
    if admits_none(one) || admits_none(other) {
        return false;
    }
    if one.is_empty() || other.is_empty() {
        return true;
    }
    let mut ranges: Vec<_> = ranges_of(one, 0).chain(ranges_of(other, 1)).collect();
    ranges.sort_unstable();
    // The highest address of each list so far.
    let mut ends = [None; 2];
    ranges.into_iter().any(|(first, last, list)| {
        ends[list] = ends[list].max(Some(last));
        ends[1 - list] >= Some(first)
    })
}

/// The first and the last address of each network, with the number of its list.
fn ranges_of(
    addresses: &[AllowedAddress],
    list: usize,
) -> impl Iterator<Item = (Ipv6Addr, Ipv6Addr, usize)> {
    addresses
        .iter()
        .map(AllowedAddress::network)
        .map(move |network| {
            (
                as_ipv6(network.network()),
                as_ipv6(network.broadcast()),
                list,
            )
        })
}

/// The matcher compares addresses in this form, in which `::/0` also has all IPv4 addresses.
fn as_ipv6(address: IpAddr) -> Ipv6Addr {
    match address {
        IpAddr::V4(address) => address.to_ipv6_mapped(),
        IpAddr::V6(address) => address,
    }
}
