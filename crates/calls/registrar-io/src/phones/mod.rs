//! The bindings, calls and waiting messages of accounts, outside the log.
//!
//! A *record* has these for one account. The [`Exchange`] of `tandem-registrar` decides which nodes have which records.
//! `links.rs` carries its batches, and `journal.rs` keeps this node's records on disk.

mod from_wire;
mod journal;
mod links;
mod service;
#[cfg(test)]
mod simulation;
mod to_wire;
mod writer;

use std::path::Path;
use std::sync::{Arc, Mutex};
use std::time::Duration;

use tandem_catalog::ClusterCatalog;
use tandem_consensus::NodeId;
use tandem_control_plane::ControlPlane;
use tandem_membership::nodes::Nodes;
use tandem_model::{Account, AccountId, CallId, Revision};
use tandem_registrar::{Cursor, Directory, Exchange, LocationService, Record};
use tandem_tasks::Spawner;
use tandem_tasks::lock;
use tandem_telemetry::now;
use tokio::sync::{Notify, watch};
use tokio::time::timeout;

pub use service::PhonesService;
pub use tandem_registrar::{
    AccountDialog, Binding, DialogRole, DialogState, Lookup, MessageSummary, Presence,
};

/// How long a record stays current after a look-up for a call or a list.
const LOOKUP_LEASE: Duration = Duration::from_secs(10);
/// How often a look-up without answers checks its timeout.
const LOOKUP_CHECK: Duration = Duration::from_millis(50);
/// The longest that an acknowledgement waits for the disk. A disk that hangs must not stop registrations.
pub const STORE_TIMEOUT: Duration = Duration::from_millis(250);

/// The state of the accounts' phones, as this node knows it.
pub struct PhoneRegistry {
    plane: ControlPlane,
    nodes: Arc<Nodes>,
    state: Mutex<State>,
    /// Announces each change of a record.
    changed: watch::Sender<()>,
    /// Wakes the task that sends batches, because a look-up waits.
    asked: Notify,
    /// Announces the outcome of each batch.
    answered: watch::Sender<()>,
    /// The number of the last change that is on disk.
    stored: watch::Sender<u64>,
}

struct State {
    locations: LocationService,
    exchange: Exchange,
}

struct CatalogDirectory(Arc<ClusterCatalog>);

impl Directory for CatalogDirectory {
    fn revision(&self) -> Revision {
        self.0.revision()
    }

    fn account(&self, id: &AccountId) -> Option<&Account> {
        self.0
            .containing(id.as_str())
            .accounts()
            .by_id(id.as_str())
            .map(Arc::as_ref)
    }
}

impl PhoneRegistry {
    /// Reads the saved records from `dir`, which must exist, and starts the task that saves them.
    pub async fn start(nodes: Arc<Nodes>, dir: &Path, tasks: &Spawner) -> Arc<Self> {
        let registry = Arc::new(Self::new(nodes));
        writer::start(&registry, dir.join("phones.journal"), tasks).await;
        registry
    }

    fn new(nodes: Arc<Nodes>) -> Self {
        let plane = nodes.plane().clone();
        let locations = LocationService::new(plane.node_id(), rand::random());
        Self {
            state: Mutex::new(State {
                exchange: Exchange::new(&locations),
                locations,
            }),
            changed: watch::Sender::new(()),
            asked: Notify::new(),
            answered: watch::Sender::new(()),
            stored: watch::Sender::new(0),
            plane,
            nodes,
        }
    }

    /// Makes this node's copies of these accounts current, by asking nodes of its region. Takes at most 2 s, and usually
    /// one round trip or none. Returns `false` if no node has answered for one of them.
    pub async fn look_up(&self, accounts: &[AccountId]) -> bool {
        let mut answered = self.answered.subscribe();
        loop {
            let progress: Vec<_> = accounts
                .iter()
                .map(|account| self.poll_lookup(account))
                .collect();
            if !progress.contains(&Lookup::Waiting) {
                return !progress.contains(&Lookup::Failed);
            }
            // An answer and the timeout both lead to the next check.
            let _ = timeout(LOOKUP_CHECK, answered.changed()).await;
        }
    }

    /// Like [`Self::look_up`], for threads that cannot wait. Call it until the result is not [`Lookup::Waiting`].
    #[must_use]
    pub fn poll_lookup(&self, account: &AccountId) -> Lookup {
        self.keep_current(account, LOOKUP_LEASE)
    }

    /// Like [`Self::poll_lookup`], and has each change of the account sent to this node for `duration`.
    pub fn keep_current(&self, account: &AccountId, duration: Duration) -> Lookup {
        let lookup = lock(&self.state).exchange.look_up(account, duration, now());
        if lookup == Lookup::Waiting {
            self.asked.notify_one();
        }
        lookup
    }

    /// The registered contacts of an account: by descending `q`, then newest first. See [`Self::presence`].
    #[must_use]
    pub fn bindings(&self, account: &AccountId) -> Vec<Binding> {
        self.presence(account).bindings
    }

    /// The state of an account's phones at all gateways. It is current after [`Self::look_up`], and while the account has
    /// a phone or a call at this node.
    #[must_use]
    pub fn presence(&self, account: &AccountId) -> Presence {
        let directory = self.directory();
        self.with_locations(|locations| locations.presence(account, &directory, now()))
    }

    /// Whether a node is this one, or a member that is not known to be stopped or cut off.
    #[must_use]
    pub fn can_reach(&self, node: NodeId) -> bool {
        lock(&self.state).exchange.can_reach(node)
    }

    /// Reports a call of an account's phone at this node. The account is busy until [`DialogState::Terminated`] follows,
    /// or until 12 s after this node has stopped.
    pub fn set_dialog(
        &self,
        account: &AccountId,
        call: &CallId,
        role: DialogRole,
        state: DialogState,
    ) {
        let revision = self.plane.cluster_catalog().revision();
        self.with_locations(|locations| {
            locations.set_dialog(account, revision, call, role, state, now())
        });
    }

    /// Sets the counts of waiting messages that an account's phones show, and waits until this node has stored them.
    pub async fn set_messages(&self, account: &AccountId, messages: MessageSummary) {
        // The new counts must supersede those of a node whose clock is ahead.
        self.look_up(std::slice::from_ref(account)).await;
        let revision = self.plane.cluster_catalog().revision();
        let change = self.with_locations(|locations| {
            locations.set_messages(account, revision, messages, now());
            locations.cursor().since
        });
        let mut stored = self.stored.subscribe();
        // The counts are valid even if the disk is too slow.
        let _ = timeout(STORE_TIMEOUT, stored.wait_for(|last| *last >= change)).await;
    }

    /// Whether the disk has all changes up to this one, which is the `since` of a cursor. Also true while the disk fails.
    #[must_use]
    pub fn is_stored(&self, change: u64) -> bool {
        *self.stored.borrow() >= change
    }

    /// Locks the location service, and announces any change to the disk and the other nodes. SIP threads wait for this
    /// lock: work on one account or one shard.
    pub fn with_locations<T>(&self, work: impl FnOnce(&mut LocationService) -> T) -> T {
        self.with_exchange(|_, locations| work(locations))
    }

    fn with_exchange<T>(&self, work: impl FnOnce(&mut Exchange, &mut LocationService) -> T) -> T {
        let mut state = lock(&self.state);
        let State {
            locations,
            exchange,
        } = &mut *state;
        let before = locations.cursor();
        let result = work(exchange, locations);
        if locations.cursor() != before {
            drop(state);
            // Fails if no task is waiting.
            let _ = self.changed.send(());
        }
        result
    }

    /// One page of the changes after a cursor. They are copied, so that they can be encoded outside the lock.
    fn read_page(&self, cursor: &mut Cursor) -> Vec<(AccountId, Record)> {
        let mut records = Vec::new();
        self.with_locations(|locations| {
            locations.read_changes(cursor, |id, record| {
                records.push((id.clone(), record.clone()))
            });
        });
        records
    }

    fn directory(&self) -> CatalogDirectory {
        CatalogDirectory(self.plane.cluster_catalog())
    }
}

#[cfg(test)]
mod round_trip_tests;
