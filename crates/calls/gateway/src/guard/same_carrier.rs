//! Finds the stored trunks that lead to a host which a request has chosen itself: by a trunk inside the request, by its
//! Request-URI or by a Route. The call must meet their limits, or any client could pass these by describing the carrier again.

use std::collections::{BTreeMap, BTreeSet};
use std::net::SocketAddr;
use std::sync::Arc;
use std::time::Duration;

use futures::StreamExt as _;
use tandem_catalog::ProjectCatalog;
use tandem_dispatch::destinations::{carrier_key, servers, socket_address};
use tandem_model::{OutboundTrunk, ProjectId, TrunkId};
use tandem_outbound::OutboundRequest;
use tandem_sip_io::Resolver;
use tandem_sip_proto::Flow;
use tandem_sip_proto::locate::Destination;

use super::DestinationGuard;
use super::carrier_directory::{MAX_LOOKUPS, look_up};
use crate::sip::next_hop::next_hop;

/// The longest wait for the names of stored trunks. The requester waits ten seconds for the INVITE.
const LOOKUP_TIMEOUT: Duration = Duration::from_secs(3);

/// The trunks with limits that the project of a call owns or is lent, and the call's own. Empty if the request chooses no
/// host, or no other trunk has limits.
pub(crate) fn candidates(
    request: &OutboundRequest,
    catalog: &ProjectCatalog,
) -> Vec<Arc<OutboundTrunk>> {
    let dial = &request.dial;
    let own = dial
        .trunk_id
        .as_ref()
        .and_then(|id| catalog.outbound_trunk(id));
    let keeps_host = own.is_some_and(|own| {
        dial.own.request_uri.is_none() && dial.trunk.custom_route() == own.spec.custom_route()
    });
    if keeps_host || dial.phones.is_some() {
        return Vec::new();
    }
    let has_limits = |trunk: &&Arc<OutboundTrunk>| {
        let options = trunk.spec.options.as_ref();
        options.is_some_and(|options| options.limits.if_set().is_some())
    };
    let lent = catalog
        .lent_trunk_ids()
        .filter_map(|id| catalog.outbound_trunk(id));
    let mut trunks: Vec<_> = catalog
        .outbound_trunks()
        .chain(lent)
        .filter(|trunk| Some(&trunk.id) != dial.trunk_id.as_ref())
        .filter(has_limits)
        .cloned()
        .collect();
    if !trunks.is_empty() {
        trunks.extend(own.cloned());
    }
    trunks
}

/// The [`candidates`] that lead to the host of a target. None if the call's own trunk does, because stored trunks
/// keep separate limits.
pub(crate) async fn trunks_at(
    request: &OutboundRequest,
    targets: &[Flow],
    candidates: &[Arc<OutboundTrunk>],
    guard: &DestinationGuard,
    resolver: &Resolver,
) -> Vec<TrunkId> {
    let hosts: BTreeSet<_> = targets.iter().map(|flow| carrier_key(flow.peer)).collect();
    let is_called = |address: SocketAddr| hosts.contains(&carrier_key(address));
    let called_name = next_hop(request).map(|hop| hop.host).unwrap_or_default();
    let addresses = addresses(request.call.project(), candidates, resolver).await;
    let leads_there = |server: Destination| match server.host.parse() {
        Ok(ip) => is_called(socket_address(ip, &server)),
        Err(_) => match addresses.get(&(server.host.clone(), server.port)) {
            Some(found) if !found.is_empty() => found.iter().copied().any(is_called),
            Some(_) | None => server.host.eq_ignore_ascii_case(&called_name),
        },
    };
    // The guard remembers the addresses that the operator's names have had before.
    let remembered = Vec::from_iter(targets.iter().flat_map(|flow| guard.carriers_at(flow.peer)));
    let found: Vec<_> = candidates
        .iter()
        .filter(|trunk| remembered.contains(&trunk.id) || servers(&trunk.spec).any(leads_there))
        .map(|trunk| trunk.id.clone())
        .collect();
    let own = request.dial.trunk_id.as_ref();
    if own.is_some_and(|own| found.contains(own)) {
        return Vec::new();
    }
    found
}

/// The addresses of the host names in these trunks, by name and port.
async fn addresses(
    project: ProjectId,
    trunks: &[Arc<OutboundTrunk>],
    resolver: &Resolver,
) -> BTreeMap<(String, Option<u16>), Vec<SocketAddr>> {
    let mut named = BTreeMap::new();
    for trunk in trunks {
        for server in servers(&trunk.spec) {
            if server.host.parse::<std::net::IpAddr>().is_err() {
                named.insert((server.host.clone(), server.port), server);
            }
        }
    }
    futures::stream::iter(named.into_values())
        .map(|server| look_up(project, server, resolver.clone()))
        .buffer_unordered(MAX_LOOKUPS)
        .take_until(tokio::time::sleep(LOOKUP_TIMEOUT))
        .collect()
        .await
}
