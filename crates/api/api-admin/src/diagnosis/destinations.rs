//! Finds the trunks of projects that lead into inner networks or to the operator's carriers.

use std::collections::{BTreeMap, BTreeSet};
use std::net::{IpAddr, SocketAddr};
use std::time::Duration;

use futures::StreamExt as _;
use tandem_catalog::{ClusterCatalog, ProjectCatalog};
use tandem_dispatch::destinations::{
    ChosenBy, DestinationPolicy, OperatorCarriers, Restriction, first_hops, socket_address,
};
use tandem_model::{OutboundTrunk, ProjectId};
use tandem_sip_proto::RefusedNetworks;
use tandem_sip_proto::locate::Destination;
use tokio::time::sleep;

/// The time for all look-ups of one diagnosis.
const LOOKUP_TIMEOUT: Duration = Duration::from_secs(2);
/// The most look-ups at the same time.
const MAX_LOOKUPS: usize = 32;

type AddressesByName = BTreeMap<String, Vec<IpAddr>>;

/// Applies the check of destinations to stored trunks.
pub(super) struct RestrictedTrunks<'a> {
    cluster: &'a ClusterCatalog,
    networks: &'a RefusedNetworks,
    carriers: OperatorCarriers,
    resolved: AddressesByName,
}

impl<'a> RestrictedTrunks<'a> {
    /// Looks up the names in unguarded trunks. The gateways check those of all other trunks.
    pub(super) async fn look_up(
        cluster: &'a ClusterCatalog,
        networks: &'a RefusedNetworks,
    ) -> Self {
        let carriers = OperatorCarriers::new(cluster.default_project());
        let resolved = resolve(hosts(cluster, &carriers)).await;
        Self {
            cluster,
            networks,
            carriers: carriers.with_addresses(|server| Some(addresses(server, &resolved))),
            resolved,
        }
    }

    /// A text for each such trunk of a project.
    pub(super) fn problems(&self, catalog: &ProjectCatalog) -> impl Iterator<Item = String> {
        catalog.outbound_trunks().filter_map(move |trunk| {
            first_hops(&trunk.spec).find_map(|hop| self.problem(catalog.project_id(), trunk, &hop))
        })
    }

    fn problem(
        &self,
        project: ProjectId,
        trunk: &OutboundTrunk,
        hop: &Destination,
    ) -> Option<String> {
        let policy = DestinationPolicy::new(self.cluster, project, self.networks, &self.carriers);
        let addresses = addresses(hop, &self.resolved);
        let restriction = addresses
            .iter()
            .copied()
            .map(Some)
            .chain([None])
            .find_map(|address| policy.check(ChosenBy::Project, &hop.host, address).err());
        let effect = if trunk.is_guarded {
            "so its calls fail"
        } else {
            "and works only because release 0.2.0 has stored it"
        };
        let problem = match restriction {
            Some(Restriction::InnerNetwork) => format!(
                "leads into an inner network, {effect}: delete it, or add its server to sip.outbound.allowed_networks"
            ),
            Some(Restriction::OperatorCarrier) => format!(
                "leads to one of your carriers, {effect}: lend your trunk and delete this one, or run `tandem project update {project} --own-trunks operator-carriers`"
            ),
            Some(Restriction::LentTrunksOnly) => format!(
                "cannot be used, because the project is kept to its lent trunks: delete it, or run `tandem project update {project} --own-trunks allowed`"
            ),
            None if !trunk.is_guarded && addresses.is_empty() => {
                "is from release 0.2.0, and its name has no address to check: create it again"
                    .to_owned()
            }
            Some(Restriction::ForeignNumber | Restriction::CarriersUnresolved) | None => {
                return None;
            }
        };
        Some(format!("trunk {} ({:.80}) {problem}", trunk.id, hop.host))
    }
}

/// The hosts of the carriers, and then those of the unguarded trunks. Empty if there are no such trunks.
fn hosts(cluster: &ClusterCatalog, carriers: &OperatorCarriers) -> Vec<String> {
    let unguarded: BTreeSet<String> = cluster
        .of_each_project()
        .skip(1)
        .flat_map(ProjectCatalog::outbound_trunks)
        .filter(|trunk| !trunk.is_guarded)
        .flat_map(|trunk| first_hops(&trunk.spec))
        .map(|hop| hop.host)
        .collect();
    if unguarded.is_empty() {
        return Vec::new();
    }
    carriers
        .named_servers()
        .map(|server| server.host.clone())
        .chain(unguarded)
        .collect()
}

async fn resolve(hosts: Vec<String>) -> AddressesByName {
    futures::stream::iter(hosts)
        .map(|host| async move {
            let found = tandem_dns::lookup_host(&host).await;
            (host, found.unwrap_or_default())
        })
        .buffer_unordered(MAX_LOOKUPS)
        .take_until(sleep(LOOKUP_TIMEOUT))
        .collect()
        .await
}

fn addresses(server: &Destination, resolved: &AddressesByName) -> Vec<SocketAddr> {
    let found = resolved.get(&server.host).into_iter().flatten().copied();
    found
        .chain(server.host.parse::<IpAddr>().ok())
        .map(|ip| socket_address(ip, server))
        .collect()
}
