//! Keeps the addresses of the operator's carriers current, as the catalog and the DNS change.

use std::collections::BTreeMap;
use std::net::SocketAddr;
use std::sync::{Arc, Mutex};
use std::time::{Duration, Instant};

use futures::StreamExt as _;
use tandem_catalog::ClusterCatalog;
use tandem_dispatch::destinations::OperatorCarriers;
use tandem_model::{InboundTrunk, OutboundTrunk, ProjectId};
use tandem_sip_io::Resolver;
use tandem_sip_proto::Transport;
use tandem_sip_proto::locate::Destination;
use tandem_tasks::lock;
use tokio::sync::oneshot;

/// How often a name is looked up. The resolver asks the DNS only when a record has expired.
const LOOKUP_INTERVAL: Duration = Duration::from_secs(5);
/// How long an address counts after a name has last led to it. Carriers publish a few of their servers at a time.
const ADDRESS_LIFETIME: Duration = Duration::from_secs(24 * 60 * 60);
/// The most addresses of one name. The oldest are forgotten.
const MAX_ADDRESSES: usize = 256;
/// The most names that are looked up at the same time.
pub(super) const MAX_LOOKUPS: usize = 16;

/// A host name and its port.
type Name = (String, Option<u16>);

/// Has one entry for each host name in the operator's trunks.
#[derive(Default)]
pub(super) struct CarrierDirectory {
    redirect_hosts: Vec<String>,
    state: Mutex<State>,
    /// Held during a round of look-ups, so that waiting calls share one.
    round: tokio::sync::Mutex<()>,
}

#[derive(Default)]
struct State {
    /// The revision of the operator's last change in `carriers`; `None` if they must be built again.
    revision: Option<u64>,
    carriers: Arc<OperatorCarriers>,
    /// The trunks from which `carriers` were built. Comparing them costs a pointer each, and most changes concern rules.
    inbound: Vec<Arc<InboundTrunk>>,
    outbound: Vec<Arc<OutboundTrunk>>,
    resolved: BTreeMap<Name, ResolvedName>,
    /// The servers to which calls over the operator's trunks were redirected.
    redirected: RecentAddresses,
    /// No name of `carriers` is due before this time.
    idle_until: Option<Instant>,
}

struct ResolvedName {
    looked_up_at: Instant,
    addresses: RecentAddresses,
}

#[derive(Default)]
struct RecentAddresses {
    last_seen: BTreeMap<SocketAddr, Instant>,
}

impl CarrierDirectory {
    pub(super) fn new(redirect_hosts: Vec<String>) -> Self {
        Self {
            redirect_hosts,
            ..Self::default()
        }
    }

    /// Counts these servers as carriers. The hosts of a whole domain cannot be looked up in advance.
    pub(super) fn note_redirection(&self, addresses: Vec<SocketAddr>) {
        let mut state = lock(&self.state);
        if state.redirected.insert(addresses, Instant::now()) {
            state.revision = None;
        }
    }

    /// The carriers of this catalog, with the addresses that are known so far.
    pub(super) fn carriers(&self, cluster: &ClusterCatalog) -> Arc<OperatorCarriers> {
        let operator = cluster.default_project();
        // The changes of other projects do not count, so they cannot make a SIP thread do this work.
        let revision = operator
            .revision()
            .0
            .saturating_sub(operator.revisions_since_change());
        let mut state = lock(&self.state);
        let is_current = state.revision.replace(revision).is_some_and(|known| {
            known == revision
                || (operator.inbound_trunks().eq(&state.inbound)
                    && operator.outbound_trunks().eq(&state.outbound))
        });
        if !is_current {
            state.inbound = operator.inbound_trunks().cloned().collect();
            state.outbound = operator.outbound_trunks().cloned().collect();
            let carriers = OperatorCarriers::new(operator)
                .with_redirections(&self.redirect_hosts, state.redirected.to_vec())
                .with_addresses(|server| {
                    let resolved = state.resolved.get(&name(server))?;
                    Some(resolved.addresses.to_vec())
                });
            state.carriers = Arc::new(carriers);
            state.idle_until = None;
        }
        Arc::clone(&state.carriers)
    }

    /// Looks up the names that are new or due, in the catalog as it is after any earlier round.
    pub(super) async fn refresh(
        &self,
        cluster: impl Fn() -> Arc<ClusterCatalog> + Send,
        resolver: &Resolver,
    ) {
        let _round = self.round.lock().await;
        let due = self.due_servers(&cluster());
        let mut lookups = futures::stream::iter(due)
            .map(|server| look_up(ProjectId::DEFAULT, server, resolver.clone()))
            .buffer_unordered(MAX_LOOKUPS);
        while let Some((name, addresses)) = lookups.next().await {
            lock(&self.state).insert(name, addresses, Instant::now());
        }
    }

    /// Also forgets the names that no trunk has any more.
    fn due_servers(&self, cluster: &ClusterCatalog) -> Vec<Destination> {
        let carriers = self.carriers(cluster);
        let now = Instant::now();
        let mut state = lock(&self.state);
        if state.idle_until.is_some_and(|until| now < until) {
            return Vec::new();
        }
        let mut servers: BTreeMap<_, _> = carriers
            .named_servers()
            .map(|server| (name(server), server))
            .collect();
        state.resolved.retain(|name, _| servers.contains_key(name));
        servers.retain(|name, _| {
            state
                .resolved
                .get(name)
                .is_none_or(|resolved| resolved.looked_up_at.elapsed() >= LOOKUP_INTERVAL)
        });
        // Another thread may have built newer carriers meanwhile, whose names are not checked yet.
        if servers.is_empty() && Arc::ptr_eq(&carriers, &state.carriers) {
            let oldest = state.resolved.values().map(|name| name.looked_up_at).min();
            state.idle_until = Some(oldest.unwrap_or(now) + LOOKUP_INTERVAL);
        }
        servers.into_values().cloned().collect()
    }
}

impl State {
    fn insert(&mut self, name: Name, found: Vec<SocketAddr>, now: Instant) {
        let before = self.resolved.remove(&name);
        let is_new = before.is_none();
        let mut addresses = before
            .map(|resolved| resolved.addresses)
            .unwrap_or_default();
        if addresses.insert(found, now) || is_new {
            self.revision = None;
        }
        self.resolved.insert(
            name,
            ResolvedName {
                looked_up_at: now,
                addresses,
            },
        );
    }
}

impl RecentAddresses {
    /// Also forgets old addresses. Returns whether the set has changed.
    fn insert(&mut self, addresses: Vec<SocketAddr>, now: Instant) -> bool {
        // A failure of the DNS must not open the way to a carrier.
        if addresses.is_empty() {
            return false;
        }
        let before = self.to_vec();
        self.last_seen
            .retain(|_, at| now.duration_since(*at) < ADDRESS_LIFETIME);
        self.last_seen
            .extend(addresses.into_iter().map(|address| (address, now)));
        while self.last_seen.len() > MAX_ADDRESSES
            && let Some((&oldest, _)) = self.last_seen.iter().min_by_key(|(_, at)| **at)
        {
            self.last_seen.remove(&oldest);
        }
        before != self.to_vec()
    }

    fn to_vec(&self) -> Vec<SocketAddr> {
        self.last_seen.keys().copied().collect()
    }
}

fn name(server: &Destination) -> Name {
    (server.host.clone(), server.port)
}

/// The addresses of a carrier for every transport, because its SRV records may name other servers for each.
pub(super) async fn look_up(
    project: ProjectId,
    server: Destination,
    resolver: Resolver,
) -> (Name, Vec<SocketAddr>) {
    let mut pending = Vec::new();
    for destination in variants(&server) {
        let (reply, found) = oneshot::channel();
        // The task may have ended.
        resolver.look_up(project, destination, |flows| drop(reply.send(flows)));
        pending.push(found);
    }
    let mut addresses = Vec::new();
    for found in pending {
        if let Ok(Ok(flows)) = found.await {
            addresses.extend(flows.iter().map(|flow| flow.peer));
        }
    }
    (name(&server), addresses)
}

fn variants(server: &Destination) -> Vec<Destination> {
    let by_transport =
        [Transport::Udp, Transport::Tcp, Transport::Tls].map(|transport| Destination {
            host: server.host.clone(),
            port: None,
            transport: Some(transport),
            is_secure: transport.is_secure(),
        });
    // With a port, the name's own addresses are looked up in place of its SRV records (RFC 3263 §4.2).
    let host = Destination {
        port: Some(Transport::Udp.default_port()),
        ..server.clone()
    };
    by_transport
        .into_iter()
        .chain([host, server.clone()])
        .collect()
}

#[cfg(test)]
mod tests {
    use tandem_catalog::Event;
    use tandem_model::{InboundTrunkSpec, Revision, Stamps, TrunkId};

    use super::*;

    #[test]
    fn carriers_are_built_again_only_for_other_trunks() {
        let directory = CarrierDirectory::default();
        let carriers = |revision, trunk| {
            let created = Event::InboundTrunkCreated(Arc::new(InboundTrunk {
                id: TrunkId::from_random(trunk),
                stamps: Stamps::default(),
                spec: InboundTrunkSpec::default(),
            }));
            directory.carriers(&ClusterCatalog::restored(Revision(revision), [created]))
        };
        let first = carriers(1, 1);
        assert!(Arc::ptr_eq(&first, &carriers(2, 1)));
        assert!(!Arc::ptr_eq(&first, &carriers(3, 2)));
    }
}
