//! The nodes of one schedule, and the steps of the test.

use std::collections::{BTreeMap, BTreeSet};
use std::path::{Path, PathBuf};
use std::sync::atomic::{AtomicBool, AtomicU64, Ordering};
use std::sync::{Arc, Mutex, MutexGuard};
use std::time::Duration;

use rand::rngs::StdRng;
use rand::seq::IndexedRandom;
use rand::{Rng, SeedableRng};
use tandem_consensus::{
    Consensus, ConsensusConfig, ConsensusOwner, Member, NodeId, Retention, Role, Start, Timing,
};
use tempfile::TempDir;
use tokio::time::{sleep, timeout};

use crate::disk::{self, Disk};
use crate::history::{self, Outcome, Recorder, RecordingObserver};
use crate::net::Net;
use crate::{faults, invariants, load};

const CLIENTS: u64 = 3;
const WATCHERS: usize = 2;

/// Probability that a client finds the leader and not any other node.
const LEADER_PROBABILITY: f64 = 0.8;

/// Time until a write must succeed after the last fault.
const WRITE_TIMEOUT: Duration = Duration::from_secs(5);

/// Time until all nodes must be equal after the last fault.
const EQUAL_TIMEOUT: Duration = Duration::from_secs(20);

/// Interval between samples of the leader.
const SAMPLE_EVERY: Duration = Duration::from_millis(50);

/// Timeout for stopping a node.
const STOP_TIMEOUT: Duration = Duration::from_secs(30);

/// Statistics of a schedule.
#[derive(Debug)]
#[expect(dead_code, reason = "it is printed")]
pub(crate) struct Statistics {
    recorded: u64,
    acknowledged: usize,
    never: usize,
    unknown: usize,
    terms: usize,
    starts: u64,
    /// Snapshots installed from other nodes.
    pub(crate) snapshots: usize,
}

struct Node {
    consensus: Consensus,
    owner: ConsensusOwner,
    disk: Arc<Disk>,
}

pub(crate) struct Simulation {
    pub(crate) seed: u64,
    pub(crate) net: Net,
    pub(crate) recorder: Recorder,
    nodes: Mutex<BTreeMap<NodeId, Node>>,
    down: Mutex<BTreeSet<NodeId>>,
    lives: AtomicU64,
    ids: AtomicU64,
    retention: Retention,
    over: AtomicBool,
    dir: TempDir,
}

impl Simulation {
    pub(crate) fn new(seed: u64, retention: Retention) -> Arc<Self> {
        let memory = Path::new("/dev/shm");
        let dir = if memory.is_dir() {
            TempDir::new_in(memory)
        } else {
            TempDir::new()
        };
        Arc::new(Self {
            seed,
            net: Net::new(seed),
            recorder: Recorder::default(),
            nodes: Mutex::default(),
            down: Mutex::default(),
            lives: AtomicU64::new(0),
            ids: AtomicU64::new(0),
            retention,
            over: AtomicBool::new(false),
            dir: dir.expect("a directory"),
        })
    }

    /// Runs a schedule and checks the invariants.
    pub(crate) async fn run(seed: u64) -> Statistics {
        let mut rng = StdRng::seed_from_u64(seed);
        let simulation = Self::new(seed, retention(&mut rng));
        simulation.create_cluster(rng.random_range(3..=5)).await;
        let sampler = tokio::spawn(sample(Arc::clone(&simulation)));
        let clients =
            (1..=CLIENTS).map(|client| tokio::spawn(load::client(Arc::clone(&simulation), client)));
        let watchers = (0..WATCHERS)
            .map(|watcher| tokio::spawn(load::watcher(Arc::clone(&simulation), watcher)));
        let load: Vec<_> = clients.chain(watchers).collect();
        faults::inject_faults(&simulation, &mut rng).await;
        simulation.await_write(&mut rng).await;
        simulation.over.store(true, Ordering::Relaxed);
        for task in load {
            task.await.expect("load ends");
        }
        simulation.await_equal_nodes().await;
        sampler.abort();
        let statistics = simulation.check_invariants();
        for id in simulation.ids() {
            simulation.kill(id).await;
        }
        statistics
    }

    pub(crate) async fn create_cluster(&self, voters: u64) {
        let ids: Vec<NodeId> = (0..voters).map(|_| self.next_id()).collect();
        for id in &ids {
            self.start(*id).await;
        }
        let members = ids.iter().map(|id| (*id, Member::default())).collect();
        let first = self.node(ids[0]).expect("it runs");
        first.initialize(members).await.expect("initialized");
    }

    async fn await_write(&self, rng: &mut StdRng) {
        let written = timeout(WRITE_TIMEOUT, async {
            while !matches!(
                load::write(self, rng, rng_trunk(self.seed)).await,
                Outcome::Recorded(_)
            ) {}
        });
        let state: Vec<_> = self
            .ids()
            .into_iter()
            .filter_map(|id| self.node(id))
            .collect();
        if written.await.is_err() {
            let status: Vec<_> = state.iter().map(Consensus::status).collect();
            panic!("no write within {WRITE_TIMEOUT:?} after the last fault: {status:#?}");
        }
    }

    /// Waits until all members have the same revision and catalog.
    async fn await_equal_nodes(&self) {
        let equal = timeout(EQUAL_TIMEOUT, async {
            while !self.is_equal() {
                sleep(SAMPLE_EVERY).await;
            }
        });
        if equal.await.is_err() {
            let nodes: Vec<_> = self
                .ids()
                .into_iter()
                .filter_map(|id| self.node(id))
                .collect();
            let status: Vec<_> = nodes.iter().map(Consensus::status).collect();
            panic!("not equal within {EQUAL_TIMEOUT:?}: {status:#?}");
        }
    }

    fn is_equal(&self) -> bool {
        let Some(leader) = self.leader().and_then(|id| self.node(id)) else {
            return false;
        };
        let wanted = history::digest(&leader.catalog());
        let members = leader.status().members;
        members.keys().all(|id| {
            let node = self.node(*id);
            node.is_some_and(|node| history::digest(&node.catalog()) == wanted)
        })
    }

    fn check_invariants(&self) -> Statistics {
        let history = self.recorder.0.lock().expect("not poisoned");
        invariants::check(&history);
        let count = |wanted: fn(&Outcome) -> bool| {
            history
                .operations
                .iter()
                .filter(|operation| wanted(&operation.outcome))
                .count()
        };
        let terms: BTreeSet<u64> = history.leads.iter().map(|(term, _)| *term).collect();
        Statistics {
            recorded: history
                .applied
                .iter()
                .map(|one| one.revision.0)
                .max()
                .unwrap_or(0),
            acknowledged: count(|outcome| matches!(outcome, Outcome::Recorded(_))),
            never: count(|outcome| *outcome == Outcome::Never),
            unknown: count(|outcome| *outcome == Outcome::Unknown),
            terms: terms.len(),
            starts: self.lives.load(Ordering::Relaxed),
            snapshots: history.snapshots(),
        }
    }

    fn dir(&self, id: NodeId) -> PathBuf {
        self.dir.path().join(id.to_string())
    }

    pub(crate) fn next_id(&self) -> NodeId {
        self.ids.fetch_add(1, Ordering::Relaxed) + 1
    }

    /// Starts a node with the data on its disk.
    pub(crate) async fn start(&self, id: NodeId) {
        if self.nodes().contains_key(&id) {
            return;
        }
        let life = self.lives.fetch_add(1, Ordering::Relaxed);
        let disk = Disk::new(self.seed ^ (life << 16));
        let config = ConsensusConfig {
            dir: self.dir(id),
            node_id: id,
            cluster: "sim".to_owned(),
            start: Start::Member,
            timing: Timing::default(),
            retention: self.retention,
        };
        let observer = Arc::new(RecordingObserver {
            recorder: self.recorder.clone(),
            node: id,
            life,
        });
        let peers = Arc::new(self.net.clone());
        let simulated_disk = Arc::clone(&disk);
        let opened = Consensus::open_simulated(config, observer, peers, Some(simulated_disk)).await;
        let (consensus, owner) = opened.expect("it opens again");
        self.net.join(id, consensus.service());
        self.down.lock().expect("not poisoned").remove(&id);
        let node = Node {
            consensus,
            owner,
            disk,
        };
        self.nodes().insert(id, node);
    }

    /// Cuts the power of a node: data that the log has not written is lost.
    pub(crate) async fn kill(&self, id: NodeId) {
        let Some(node) = self.nodes().remove(&id) else {
            return;
        };
        self.down.lock().expect("not poisoned").insert(id);
        self.net.leave(id);
        node.disk.set(disk::State::Failed);
        drop(node.consensus);
        let ended = timeout(STOP_TIMEOUT, node.owner.shutdown()).await;
        ended.unwrap_or_else(|_| panic!("node {id} does not end"));
    }

    pub(crate) fn disk(&self, id: NodeId, state: disk::State) {
        if let Some(node) = self.nodes().get(&id) {
            node.disk.set(state);
        }
    }

    pub(crate) fn disks(&self) -> Vec<(NodeId, Arc<Disk>)> {
        self.nodes()
            .iter()
            .map(|(id, node)| (*id, Arc::clone(&node.disk)))
            .collect()
    }

    /// Nodes whose disk has failed.
    pub(crate) fn broken(&self) -> Vec<NodeId> {
        self.disks()
            .into_iter()
            .filter(|(_, disk)| disk.has_failed())
            .map(|(id, _)| id)
            .collect()
    }

    pub(crate) fn down(&self) -> Vec<NodeId> {
        self.down
            .lock()
            .expect("not poisoned")
            .iter()
            .copied()
            .collect()
    }

    pub(crate) fn ids(&self) -> Vec<NodeId> {
        self.nodes().keys().copied().collect()
    }

    pub(crate) fn node(&self, id: NodeId) -> Option<Consensus> {
        self.nodes().get(&id).map(|node| node.consensus.clone())
    }

    /// The node that claims to lead the highest term.
    pub(crate) fn leader(&self) -> Option<NodeId> {
        let nodes = self.nodes();
        let statuses = nodes.values().map(|node| node.consensus.status());
        let leaders = statuses.filter(|status| status.state == Role::Leader);
        leaders
            .max_by_key(|status| status.term)
            .map(|status| status.node_id)
    }

    pub(crate) fn any(&self, rng: &mut StdRng) -> Option<Consensus> {
        self.ids().choose(rng).and_then(|id| self.node(*id))
    }

    pub(crate) fn pick(&self, rng: &mut StdRng) -> Option<Consensus> {
        match self.leader() {
            Some(leader) if rng.random_bool(LEADER_PROBABILITY) => self.node(leader),
            Some(_) | None => self.any(rng),
        }
    }

    pub(crate) fn is_over(&self) -> bool {
        self.over.load(Ordering::Relaxed)
    }

    fn nodes(&self) -> MutexGuard<'_, BTreeMap<NodeId, Node>> {
        self.nodes.lock().expect("not poisoned")
    }
}

/// Small values: a node that is away for a second or two needs a snapshot, and must fetch the journal from another
/// node.
fn retention(rng: &mut StdRng) -> Retention {
    Retention {
        check_interval: rng.random_range(1..10),
        snapshot_after: rng.random_range(5..60),
        kept: rng.random_range(1..10),
        lag: rng.random_range(10..40),
    }
}

/// A trunk that no client creates.
fn rng_trunk(seed: u64) -> u64 {
    90_000_000 + seed
}

async fn sample(simulation: Arc<Simulation>) {
    loop {
        sleep(SAMPLE_EVERY).await;
        let nodes = simulation.nodes();
        for node in nodes.values() {
            let status = node.consensus.status();
            if status.state == Role::Leader {
                let lead = (status.term, status.node_id);
                simulation.recorder.note(|history| history.leads.push(lead));
            }
        }
    }
}
