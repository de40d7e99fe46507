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
use tandem_sip_proto::Flow;
use tandem_sip_proto::locate::Destination;
use tokio::sync::oneshot;

use super::requests::is_same;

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
    /// No result in `known` expires earlier, except those that are being looked up again.
    next_expiry: Option<Instant>,
    has_changed: bool,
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
            next_expiry: None,
            has_changed: false,
        }
    }

    /// Begins to look up the missing and expired addresses among these, and forgets all others.
    pub(super) fn refresh(&mut self, needed: BTreeMap<AddressKey, Query>) {
        self.known
            .retain(|key, _| needed.get(key) == self.needed.get(key));
        self.needed = needed;
        self.queue_due();
    }

    /// Begins to look up the expired addresses. Does not go through the others while none has expired.
    pub(super) fn renew(&mut self) {
        if self.next_expiry.is_some_and(|at| at <= Instant::now()) {
            self.queue_due();
        } else {
            // Other projects may have had all permits.
            self.start_all_waiting();
        }
    }

    /// Whether a look-up has had a first or another result since this method last ran.
    pub(super) fn take_changed(&mut self) -> bool {
        std::mem::take(&mut self.has_changed)
    }

    fn queue_due(&mut self) {
        let now = Instant::now();
        let is_due = |lookup: &Lookup| lookup.expires_at() <= now;
        self.next_expiry = self
            .known
            .values()
            .filter(|lookup| !is_due(lookup))
            .map(Lookup::expires_at)
            .min();
        let mut due: Vec<_> = self
            .needed
            .iter()
            .filter(|(key, _)| !self.running.contains(*key))
            .filter(|(key, _)| self.known.get(*key).is_none_or(is_due))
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
        self.start_all_waiting();
    }

    fn start_all_waiting(&mut self) {
        self.waiting.retain(|_, keys| !keys.is_empty());
        for project in Vec::from_iter(self.waiting.keys().copied()) {
            self.start_waiting(project);
        }
    }

    /// Takes results and starts further look-ups, until none runs. Cancelling this loses nothing.
    pub(super) async fn complete(&mut self) {
        while let Some((key, query, found)) = self.results.next().await {
            self.running.remove(&key);
            if self.needed.get(&key) == Some(&query) {
                self.store(key, found);
            } else {
                // The trunk has changed meanwhile, and its new address has waited for this look-up.
                self.next_expiry = Some(Instant::now());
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

    fn store(&mut self, key: AddressKey, found: LookupResult) {
        let former = self.known.get(&key).map(|lookup| &lookup.found);
        self.has_changed |= !are_same(former, Some(&found));
        let at = Instant::now();
        let lookup = Lookup { found, at };
        let expiry = lookup.expires_at();
        self.next_expiry = Some(self.next_expiry.map_or(expiry, |next| next.min(expiry)));
        self.known.insert(key, lookup);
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
    fn expires_at(&self) -> Instant {
        let lasts = match &self.found {
            Ok(_) => LOOKUP_LIFETIME,
            Err(_) => FAILURE_LIFETIME,
        };
        self.at + lasts
    }
}

/// Ignores the order of targets: those of one rank come in another order each time.
pub(super) fn are_same(one: Option<&LookupResult>, other: Option<&LookupResult>) -> bool {
    let has = |flows: &[Flow], flow: &Flow| flows.iter().any(|other| is_same(other, flow));
    match (one, other) {
        (Some(Ok(one)), Some(Ok(other))) => {
            one.len() == other.len() && one.iter().all(|flow| has(other, flow))
        }
        (one, other) => one == other,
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
        assert!(addresses.take_changed());

        let key = (TrunkId::from_random(600), AddressKind::Registrar);
        let found = addresses.known[&key].found.clone();
        addresses.store(key.clone(), found);
        assert!(!addresses.take_changed(), "the same result again");
        addresses.store(key, Err(LookupError::Busy));
        assert!(addresses.take_changed());
        owner.shutdown();
    }
}
