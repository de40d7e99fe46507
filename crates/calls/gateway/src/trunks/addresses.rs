//! Keeps the addresses of monitored trunks current. Each project has its own queue of look-ups, so names without an answer
//! delay only their own project.

use std::collections::{BTreeMap, BTreeSet, VecDeque};
use std::net::IpAddr;
use std::time::{Duration, Instant};

use futures::StreamExt as _;
use futures::future::BoxFuture;
use futures::stream::FuturesUnordered;
use tandem_model::{ProjectId, TrunkId};
use tandem_pools::{Permit, Pool, PoolKind};
use tandem_sip_io::{LookupError, LookupResult, Resolver};
use tandem_sip_proto::locate::Destination;
use tokio::sync::oneshot;

/// How long a DNS result is kept. Records with a shorter lifetime are looked up by each call anyway.
const LOOKUP_LIFETIME: Duration = Duration::from_secs(60);
/// How long a failed look-up is kept.
const FAILURE_LIFETIME: Duration = Duration::from_secs(5);
/// The most concurrent look-ups. Calls need the other half of the resolver's.
const MAX_LOOKUPS: usize = 512;
const MAX_LOOKUPS_OF_PROJECT: usize = 16;

/// The address of a trunk to look up.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum AddressKind {
    Trunk,
    Registrar,
}

pub(super) type AddressKey = (TrunkId, AddressKind);

#[derive(Clone, PartialEq)]
pub(super) struct Query {
    pub(super) project: ProjectId,
    pub(super) destination: Destination,
    pub(super) source_ip: Option<IpAddr>,
}

struct Lookup {
    found: LookupResult,
    at: Instant,
}

/// The look-ups of all monitored trunks.
pub(super) struct TrunkAddresses {
    resolver: Resolver,
    pool: Pool,
    needed: BTreeMap<AddressKey, Query>,
    /// The results for the queries in `needed`. An expired one stays until it is replaced.
    known: BTreeMap<AddressKey, Lookup>,
    waiting: BTreeMap<ProjectId, VecDeque<AddressKey>>,
    running: BTreeSet<AddressKey>,
    results: FuturesUnordered<BoxFuture<'static, (AddressKey, Query, LookupResult)>>,
}

impl TrunkAddresses {
    pub(super) fn new(resolver: Resolver) -> Self {
        Self {
            resolver,
            pool: Pool::new(PoolKind::TrunkLookups, MAX_LOOKUPS),
            needed: BTreeMap::new(),
            known: BTreeMap::new(),
            waiting: BTreeMap::new(),
            running: BTreeSet::new(),
            results: FuturesUnordered::new(),
        }
    }

    /// Begins to look up the missing and expired addresses among these, and forgets all others.
    pub(super) fn refresh(&mut self, needed: BTreeMap<AddressKey, Query>) {
        self.known
            .retain(|key, _| needed.get(key) == self.needed.get(key));
        self.needed = needed;
        let mut due: Vec<_> = self
            .needed
            .iter()
            .filter(|(key, _)| !self.running.contains(*key))
            .filter(|(key, _)| self.known.get(*key).is_none_or(Lookup::is_expired))
            .collect();
        // New names first and then the oldest results, or names that keep failing would take every turn.
        due.sort_by_key(|(key, _)| self.known.get(*key).map(|lookup| lookup.at));
        self.waiting.clear();
        for (key, query) in due {
            self.waiting
                .entry(query.project)
                .or_default()
                .push_back(key.clone());
        }
        for project in Vec::from_iter(self.waiting.keys().copied()) {
            self.start_waiting(project);
        }
    }

    /// Takes results and starts further look-ups, until none runs. Cancelling this loses nothing.
    pub(super) async fn complete(&mut self) {
        while let Some((key, query, found)) = self.results.next().await {
            self.running.remove(&key);
            // The trunk may have changed meanwhile.
            if self.needed.get(&key) == Some(&query) {
                let at = Instant::now();
                self.known.insert(key, Lookup { found, at });
            }
            self.start_waiting(query.project);
        }
    }

    /// Whether a new or changed address of this trunk has no result yet.
    pub(super) fn is_pending(&self, trunk: &TrunkId) -> bool {
        [AddressKind::Trunk, AddressKind::Registrar]
            .into_iter()
            .map(|kind| (trunk.clone(), kind))
            .any(|key| self.needed.contains_key(&key) && !self.known.contains_key(&key))
    }

    /// The server and its result. `None` if the address is not needed, or is pending.
    pub(super) fn get(
        &self,
        trunk: &TrunkId,
        kind: AddressKind,
    ) -> Option<(&Destination, LookupResult)> {
        let key = (trunk.clone(), kind);
        Some((
            &self.needed.get(&key)?.destination,
            self.known.get(&key)?.found.clone(),
        ))
    }

    fn start_waiting(&mut self, project: ProjectId) {
        let owner = project.pool_owner("");
        while let Some(permit) = self.pool.try_acquire_up_to(&owner, MAX_LOOKUPS_OF_PROJECT)
            && let Some(key) = self.waiting.get_mut(&project).and_then(VecDeque::pop_front)
            && let Some(query) = self.needed.get(&key).cloned()
        {
            self.start(key, query, permit);
        }
    }

    fn start(&mut self, key: AddressKey, query: Query, permit: Permit) {
        let (reply, found) = oneshot::channel();
        let resolver = self.resolver.with_source(query.source_ip);
        resolver.look_up(query.project, query.destination.clone(), move |targets| {
            drop(permit);
            // The task may have ended.
            let _ = reply.send(targets);
        });
        self.running.insert(key.clone());
        self.results.push(Box::pin(async move {
            (key, query, found.await.unwrap_or(Err(LookupError::Busy)))
        }));
    }
}

impl Lookup {
    fn is_expired(&self) -> bool {
        let lasts = match &self.found {
            Ok(_) => LOOKUP_LIFETIME,
            Err(_) => FAILURE_LIFETIME,
        };
        self.at.elapsed() >= lasts
    }
}

#[cfg(test)]
mod tests {
    use std::net::UdpSocket;

    use futures::FutureExt as _;
    use tandem_sip_io::{Advertised, Listener, Locals, ResolverConfig};
    use tandem_sip_proto::Transport;

    use super::*;

    #[test]
    fn silent_names_delay_no_other_project() {
        let silent = UdpSocket::bind("127.0.0.1:0").expect("a port");
        let address = silent.local_addr().expect("an address");
        let config = ResolverConfig {
            name_servers: vec![address],
            timeout: LOOKUP_LIFETIME,
            total_timeout: LOOKUP_LIFETIME,
            ..ResolverConfig::default()
        };
        let listener = Listener {
            transport: Transport::Udp,
            address,
        };
        let (resolver, owner) =
            Resolver::start(config, Locals::new(&[listener], Advertised::default()))
                .expect("a thread");
        let entry = |project, trunk, uri: &str| {
            let query = Query {
                project: ProjectId::from_random(project),
                destination: Destination::of_uri(uri).expect("a URI"),
                source_ip: None,
            };
            ((TrunkId::from_random(trunk), AddressKind::Registrar), query)
        };
        let mut addresses = TrunkAddresses::new(resolver);
        let bobs = (0..600).map(|trunk| entry(1, trunk, "sip:silent.example.org"));
        addresses.refresh(bobs.chain([entry(2, 600, "sip:192.0.2.1")]).collect());
        assert!(addresses.complete().now_or_never().is_none());
        assert!(addresses.is_pending(&TrunkId::from_random(0)));
        assert!(!addresses.is_pending(&TrunkId::from_random(600)));
        owner.shutdown();
    }
}
