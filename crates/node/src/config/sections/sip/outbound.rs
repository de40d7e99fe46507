//! The section `[sip.outbound]`.

use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use smart_default::SmartDefault;
use tandem_http_client::Networks;
use tandem_model::AllowedAddress;
use tandem_sip_proto::RefusedNetworks;

use crate::config::syntax::distinct;
use crate::config::values::{Host, Network};

/// Link-local networks, and the addresses where clouds serve metadata and credentials. No SIP peer is there.
const LOCAL_SERVICES: [&str; 9] = [
    "169.254.0.0/16",
    "fe80::/10",
    // Alibaba, Azure and Oracle.
    "100.100.100.200/32",
    "168.63.129.16/32",
    "192.0.0.192/32",
    // Amazon, Google, Oracle and Scaleway.
    "fd00:ec2::/32",
    "fd20:ce::254/128",
    "fd00:c1::a9fe:a9fe/128",
    "fd00:42::42/128",
];

/// Settings of outbound calls.
#[derive(Clone, PartialEq, Eq, SmartDefault, Debug, Serialize, Deserialize, JsonSchema)]
#[serde(default, deny_unknown_fields)]
pub struct Outbound {
    /// Maximum redirections to follow per call; 0 follows none.
    #[schemars(range(min = 0, max = 5))]
    #[default(5)]
    pub redirects: u8,
    /// Maximum numbers that one call dials, by `<Dial>`, by `<Refer>` and by the transfers of its peer.
    #[schemars(range(min = 1, max = 100_000))]
    #[default(50)]
    pub max_dials: u32,
    /// Hosts that a redirection may lead to besides the trunk's own; `.example.com` covers all its subdomains.
    #[serde(deserialize_with = "distinct")]
    pub redirect_hosts: Vec<Host>,
    /// Response statuses after which the next address of a trunk is tried.
    #[schemars(inner(range(min = 300, max = 699)))]
    #[default(vec![503])]
    pub failover: Vec<u16>,
    /// Networks that are never called, whether the address comes from a trunk, a request, a redirection or the DNS; for
    /// example the operator's internal networks. Unspecified, multicast and broadcast addresses are never called
    /// either.
    #[serde(deserialize_with = "distinct")]
    pub refused_networks: Vec<Network>,
    /// Networks that may be called although they are refused. Link-local addresses and the metadata services of clouds
    /// are refused by default. The narrowest network decides. The own trunks of projects other than the default one reach
    /// only public addresses and these networks.
    #[serde(deserialize_with = "distinct")]
    pub allowed_networks: Vec<Network>,
}

impl Outbound {
    /// Returns the hosts that a redirection may lead to.
    #[must_use]
    pub fn host_names(&self) -> Vec<String> {
        self.redirect_hosts
            .iter()
            .map(|host| host.0.clone())
            .collect()
    }

    /// Returns the networks that are never called.
    #[must_use]
    pub fn refused(&self) -> RefusedNetworks {
        let network = |network: &Network| network.0.network();
        let local_services =
            LOCAL_SERVICES.map(|text| AllowedAddress::try_new(text).expect("a network"));
        let local_services = local_services.iter().map(AllowedAddress::network);
        RefusedNetworks::new(
            self.refused_networks
                .iter()
                .map(network)
                .chain(local_services),
            self.allowed_networks.iter().map(network),
        )
        .with_inner_networks(Networks::public_and(Vec::new()).not_public())
    }
}
