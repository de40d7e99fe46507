//! Keeps a rule that forwards to the dialled number from becoming an *open relay*, through which anybody could call any
//! number at the operator's cost.
//!
//! A caller may dial through such a rule only if its trunk has identified it: by a password, or by an address in a
//! *narrow* network. `0.0.0.0/0` is not narrow, and neither are its halves or a long list of its parts.

use std::net::{IpAddr, Ipv6Addr};

use ipnet::IpNet;

use crate::{AllowedAddress, DispatchRuleSpec, Fallback, InboundTrunk, InboundTrunkSpec, TrunkId};

/// The prefix of the widest narrow network in IPv4, such as 10.0.0.0/8.
const MIN_PREFIX_V4: u8 = 8;
/// The same in IPv6. The registries give out no wider blocks to providers.
const MIN_PREFIX_V6: u8 = 16;
/// The narrow networks of a trunk together may be as large as this many of the widest. All private networks fit.
const MAX_WIDEST_NETWORKS: f64 = 4.0;

impl DispatchRuleSpec {
    /// Whether the rule forwards its calls to the number that the caller has dialled.
    #[must_use]
    pub fn forwards_to_dialled(&self) -> bool {
        self.dial_out_trunk().is_some()
    }

    /// The trunk or route set over which the rule calls the number that the caller has dialled.
    #[must_use]
    pub fn dial_out_trunk(&self) -> Option<&TrunkId> {
        match &self.attributes.routing_policy()?.forward {
            Some(Fallback::Dialled(trunk)) => Some(trunk),
            Some(_) | None => None,
        }
    }

    /// Whether the rule would be an open relay for a call from `source` that `trunk` has admitted. A write checks the
    /// trunks of a rule too, but they may have changed since. The phone of an account may share the addresses of a trunk,
    /// but must not dial through it: that would pass by the account's own limits.
    #[must_use]
    pub fn is_open_relay_for(
        &self,
        trunk: Option<&InboundTrunk>,
        source: IpAddr,
        is_account: bool,
    ) -> bool {
        let trunk = trunk.filter(|_| !is_account);
        self.forwards_to_dialled()
            && !trunk.is_some_and(|trunk| {
                self.scope.trunk_ids.contains(&trunk.id) && trunk.spec.may_dial_through(source)
            })
    }
}

impl InboundTrunkSpec {
    /// Whether the trunk identifies every caller that it admits, well enough to let it dial any number.
    #[must_use]
    pub fn is_closed(&self) -> bool {
        let addresses = &self.allowed_addresses;
        self.auth.password.is_some()
            || (!addresses.is_empty()
                && addresses.iter().all(|address| size(address).is_some())
                && self.has_few_addresses())
    }

    /// A PBX that is listed by itself keeps working when somebody adds a wide network to its trunk.
    fn may_dial_through(&self, source: IpAddr) -> bool {
        let lists = |address: &AllowedAddress| address.contains(source) && size(address).is_some();
        self.auth.password.is_some()
            || (self.allowed_addresses.iter().any(lists) && self.has_few_addresses())
    }

    fn has_few_addresses(&self) -> bool {
        self.allowed_addresses.iter().filter_map(size).sum::<f64>() <= MAX_WIDEST_NETWORKS
    }
}

/// The size of a narrow network, as a share of the widest one. `None` for a network that is not narrow.
fn size(address: &AllowedAddress) -> Option<f64> {
    let network = address.network();
    let min_prefix = match network {
        IpNet::V4(_) => MIN_PREFIX_V4,
        // No stranger has an address in fc00::/7 or fe80::/10 (RFC 4193, RFC 4291 §2.5.6).
        IpNet::V6(v6) if is_local(v6.network()) && is_local(v6.broadcast()) => return Some(0.0),
        // ::ffff:0:0/96 is another way to write all of IPv4.
        IpNet::V6(v6)
            if v6.broadcast().to_ipv4_mapped().is_some() || v6.network().is_unspecified() =>
        {
            96 + MIN_PREFIX_V4
        }
        IpNet::V6(_) => MIN_PREFIX_V6,
    };
    let halvings = network.prefix_len().checked_sub(min_prefix)?;
    Some(0.5_f64.powi(halvings.into()))
}

fn is_local(address: Ipv6Addr) -> bool {
    address.is_unique_local() || address.is_unicast_link_local()
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::{
        Attributes, MediaEncryption, RoomName, RoomOptions, RuleKind, RuleScope, Stamps, TrunkId,
    };

    fn trunk(addresses: &str) -> InboundTrunkSpec {
        InboundTrunkSpec {
            allowed_addresses: addresses
                .split_whitespace()
                .map(|text| AllowedAddress::try_new(text).expect("a network"))
                .collect(),
            ..InboundTrunkSpec::default()
        }
    }

    #[test]
    fn own_and_private_networks_close_a_trunk() {
        for addresses in [
            "203.0.113.7",
            "::1 2001:db8::/32",
            "10.0.0.0/8 127.0.0.0/8 172.16.0.0/12 192.168.0.0/16 fc00::/7 fe80::/10",
        ] {
            assert!(trunk(addresses).is_closed(), "{addresses}");
        }
    }

    #[test]
    fn spellings_of_everybody_leave_a_trunk_open() {
        let all_eighths = String::from_iter((0..=255).map(|first| format!("{first}.0.0.0/8 ")));
        for addresses in [
            "",
            "0.0.0.0/0",
            "203.0.113.7/0",
            "0.0.0.0/1 128.0.0.0/1",
            "::/0",
            "2000::/3",
            "::ffff:0:0/96",
            "::/64",
            &all_eighths,
        ] {
            let trunk = trunk(addresses);
            assert!(!trunk.is_closed(), "{addresses}");
            for source in ["198.51.100.1", "2001:db8::1"] {
                let source = source.parse().expect("an address");
                assert!(!trunk.may_dial_through(source), "{addresses}");
            }
        }
    }

    #[test]
    fn account_cannot_dial_through_the_trunk_of_its_network() {
        let pbx = InboundTrunk {
            id: TrunkId::try_new("pbx").expect("an id"),
            stamps: Stamps::default(),
            spec: trunk("10.0.0.0/24"),
        };
        let attributes = [
            ("tandem.route.forward", "number:dialled"),
            ("tandem.route.trunk", "ST_out"),
        ];
        let attributes =
            Attributes::from_iter(attributes.map(|(name, value)| (name.into(), value.into())));
        let rule = DispatchRuleSpec {
            name: "".into(),
            metadata: "".into(),
            kind: RuleKind::Direct {
                room_name: RoomName::try_new("room").expect("a name"),
            },
            pin: None,
            scope: RuleScope {
                trunk_ids: vec![pbx.id.clone()],
                ..RuleScope::default()
            },
            hide_phone_number: false,
            attributes: attributes.into(),
            room: RoomOptions::default(),
            krisp_enabled: false,
            media_encryption: MediaEncryption::Disable,
            media: None,
            options: None,
        };
        for is_account in [false, true] {
            let is_open = rule.is_open_relay_for(Some(&pbx), [10, 0, 0, 7].into(), is_account);
            assert_eq!(is_open, is_account);
        }
    }

    #[test]
    fn wide_network_spares_the_listed_pbx() {
        let trunk = trunk("203.0.113.7 0.0.0.0/0");
        assert!(!trunk.is_closed());
        assert!(trunk.may_dial_through([203, 0, 113, 7].into()));
        assert!(!trunk.may_dial_through([203, 0, 113, 8].into()));
    }
}
