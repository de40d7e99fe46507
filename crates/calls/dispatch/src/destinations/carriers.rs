//! The addresses of the operator's carriers.

use std::collections::{BTreeMap, BTreeSet};
use std::net::SocketAddr;

use tandem_catalog::ProjectCatalog;
use tandem_model::{AllowedAddress, CountryCode, NumberBlock, PhoneNumber, SipTransport, TrunkId};
use tandem_sip_proto::locate::Destination;

use super::servers::{carrier_key, destination_at, servers, socket_address, source_networks};

/// The servers of the default project's outbound trunks, and the networks that its inbound trunks list.
#[derive(Clone, Default)]
pub struct OperatorCarriers {
    /// By [`carrier_key`].
    by_address: BTreeMap<SocketAddr, BTreeSet<TrunkId>>,
    /// By host name, in lower case and without a final dot.
    by_name: BTreeMap<String, Vec<(Option<TrunkId>, Destination)>>,
    /// Domains with a leading dot, all of whose hosts are carriers.
    domains: Vec<String>,
    networks: Vec<AllowedAddress>,
    countries: Vec<CountryCode>,
    /// The catalog has an index of the default project's single numbers, but not of its prefixes and ranges.
    blocks: Vec<NumberBlock>,
    is_resolving: bool,
}

impl OperatorCarriers {
    /// The carriers in the catalog of the default project, without the addresses of their names.
    #[must_use]
    pub fn new(operator: &ProjectCatalog) -> Self {
        let networks: BTreeMap<_, _> = source_networks(operator)
            .map(|address| (address.network(), address))
            .collect();
        let countries: BTreeSet<_> = operator
            .outbound_trunks()
            .filter_map(|trunk| trunk.spec.home_country())
            .collect();
        let mut carriers = Self {
            networks: networks.into_values().cloned().collect(),
            countries: countries.into_iter().collect(),
            blocks: operator
                .trunk_numbers()
                .filter_map(NumberBlock::of)
                .collect(),
            ..Self::default()
        };
        for trunk in operator.outbound_trunks() {
            for server in servers(&trunk.spec) {
                carriers.add(Some(trunk.id.clone()), server);
            }
        }
        carriers
    }

    /// Adds the hosts to which calls may be redirected, and the addresses to which the operator's trunks have been. A trunk
    /// may name only a signing service, which redirects each call to the real carrier.
    #[must_use]
    pub fn with_redirections(mut self, hosts: &[String], seen: Vec<SocketAddr>) -> Self {
        for host in hosts {
            if host.starts_with('.') {
                self.domains.push(name_key(host));
            } else {
                self.add(None, destination_at(host, SipTransport::Auto));
            }
        }
        for address in seen {
            self.by_address.entry(carrier_key(address)).or_default();
        }
        self
    }

    fn add(&mut self, trunk: Option<TrunkId>, server: Destination) {
        if let Ok(ip) = server.host.parse() {
            let key = carrier_key(socket_address(ip, &server));
            self.by_address.entry(key).or_default().extend(trunk);
        } else {
            self.by_name
                .entry(name_key(&server.host))
                .or_default()
                .push((trunk, server));
        }
    }

    /// The servers that need a look-up. One may occur several times.
    pub fn named_servers(&self) -> impl Iterator<Item = &Destination> {
        self.by_name.values().flatten().map(|(_, server)| server)
    }

    /// Adds the addresses of [`Self::named_servers`]. `resolved` returns `None` until the first look-up of a server has ended.
    #[must_use]
    pub fn with_addresses(
        mut self,
        resolved: impl Fn(&Destination) -> Option<Vec<SocketAddr>>,
    ) -> Self {
        for (trunk, server) in self.by_name.values().flatten() {
            let addresses = resolved(server);
            self.is_resolving |= addresses.is_none();
            for address in addresses.unwrap_or_default() {
                self.by_address
                    .entry(carrier_key(address))
                    .or_default()
                    .extend(trunk.clone());
            }
        }
        self
    }

    /// Whether a name still waits for its first look-up, so that any address may turn out to be a carrier's.
    #[must_use]
    pub fn is_resolving(&self) -> bool {
        self.is_resolving
    }

    /// Whether a carrier has this address.
    #[must_use]
    pub fn contains(&self, address: SocketAddr) -> bool {
        self.by_address.contains_key(&carrier_key(address))
            || self
                .networks
                .iter()
                .any(|network| network.contains(address.ip()))
    }

    /// The outbound trunks that lead to the carrier at this address, by ascending id.
    #[must_use]
    pub fn trunks_at(&self, address: SocketAddr) -> Vec<TrunkId> {
        self.by_address
            .get(&carrier_key(address))
            .into_iter()
            .flatten()
            .cloned()
            .collect()
    }

    /// A name server may give each query other addresses, so the name counts by itself. The servers at `localhost` differ
    /// by their ports.
    pub(super) fn has_name(&self, host: &str) -> bool {
        let name = name_key(host);
        (name != "localhost" && self.by_name.contains_key(&name))
            || self
                .domains
                .iter()
                .any(|domain| name.ends_with(domain.as_str()))
    }

    /// The countries by which the carriers read national numbers.
    pub(super) fn countries(&self) -> &[CountryCode] {
        &self.countries
    }

    pub(super) fn has_block_with(&self, number: &PhoneNumber) -> bool {
        self.blocks
            .iter()
            .any(|block| block.contains(number.as_str()))
    }
}

fn name_key(host: &str) -> String {
    host.trim_end_matches('.').to_ascii_lowercase()
}
