//! Tests the replicated log under random faults, in simulated time.
//!
//! The seed determines network, disk, faults and clients. A failing test prints it: `SIM_SEED=7 cargo test --test sim`
//! runs only that schedule, and `SIM_SCHEDULES=200` runs as many from there on. Raft's random timeouts and the
//! runtime's polling order do not depend on the seed. A replay therefore has the same faults, but not always the same
//! interleaving.

mod disk;
mod faults;
mod history;
mod invariants;
mod load;
mod net;
mod simulation;

use std::collections::BTreeMap;
use std::io;
use std::sync::Arc;
use std::sync::atomic::{AtomicU64, AtomicUsize, Ordering};
use std::thread;
use std::time::Duration;

use futures::future::BoxFuture;
use history::{Recorder, RecordingObserver};
use simulation::Simulation;
use tandem_consensus::{
    Consensus, ConsensusConfig, ConsensusOwner, Member, NoPeers, Retention, SimulatedDisk, Start,
    Timing,
};
use tempfile::TempDir;
use tokio::time::sleep;

/// The default number of schedules.
const SCHEDULES: u64 = 4;

/// Number of threads for the schedules, each with its own runtime, because a restart waits for the real disk.
const THREADS: usize = 4;

fn number(name: &str) -> Option<u64> {
    let text = std::env::var(name).ok()?;
    Some(
        text.parse()
            .unwrap_or_else(|_| panic!("{name} is a number")),
    )
}

/// Runs a future in simulated time.
fn simulated<T>(work: impl Future<Output = T>) -> T {
    let runtime = tokio::runtime::Builder::new_current_thread()
        .enable_time()
        .start_paused(true)
        .build();
    runtime.expect("a runtime").block_on(work)
}

fn run(seed: u64) -> simulation::Statistics {
    simulated(Simulation::run(seed))
}

#[test]
fn invariants_hold_under_random_faults() {
    let first = number("SIM_SEED");
    let count = number("SIM_SCHEDULES").unwrap_or_else(|| first.map_or(SCHEDULES, |_| 1));
    let first = first.unwrap_or(1);
    let next = AtomicU64::new(first);
    let snapshots = AtomicUsize::new(0);
    let failed: Vec<u64> = thread::scope(|scope| {
        let workers: Vec<_> = (0..THREADS)
            .map(|_| {
                scope.spawn(|| {
                    let mut failed = Vec::new();
                    loop {
                        let seed = next.fetch_add(1, Ordering::Relaxed);
                        if seed >= first + count {
                            return failed;
                        }
                        match std::panic::catch_unwind(|| run(seed)) {
                            Ok(statistics) => {
                                snapshots.fetch_add(statistics.snapshots, Ordering::Relaxed);
                                println!("seed {seed}: {statistics:?}");
                            }
                            Err(_) => {
                                println!("seed {seed} FAILED: replay it with SIM_SEED={seed}");
                                failed.push(seed);
                            }
                        }
                    }
                })
            })
            .collect();
        workers
            .into_iter()
            .flat_map(|worker| worker.join().expect("joins"))
            .collect()
    });
    assert!(failed.is_empty(), "seeds that failed: {failed:?}");
    assert!(
        count < SCHEDULES || snapshots.into_inner() > 0,
        "no schedule met a snapshot of another node"
    );
}

#[test]
fn leader_that_reaches_one_follower_is_replaced() {
    /// Waits until a leader has recorded a trunk, and returns that leader.
    async fn write(simulation: &Simulation, trunks: std::ops::Range<u64>) -> u64 {
        for trunk in trunks {
            sleep(Duration::from_millis(500)).await;
            if let Some(leader) = simulation.leader()
                && let Some(node) = simulation.node(leader)
                && node.submit(load::create_trunk(trunk)).await.is_ok()
            {
                return leader;
            }
        }
        panic!("no leader has a quorum");
    }
    simulated(async {
        let simulation = Simulation::new(1, Retention::default());
        simulation.create_cluster(5).await;
        let old = write(&simulation, 0..60).await;
        faults::isolate_behind_bridge(&simulation, old);
        assert_ne!(write(&simulation, 60..120).await, old);
        for id in simulation.ids() {
            simulation.kill(id).await;
        }
    });
}

/// A disk with a fixed time for each write. Counts the writes.
struct Writes {
    each: Duration,
    count: AtomicUsize,
}

impl Writes {
    fn taking(each: Duration) -> Arc<Self> {
        let count = AtomicUsize::new(0);
        Arc::new(Self { each, count })
    }
}

impl SimulatedDisk for Writes {
    fn begin(&self) -> BoxFuture<'_, io::Result<()>> {
        self.count.fetch_add(1, Ordering::Relaxed);
        Box::pin(async {
            sleep(self.each).await;
            Ok(())
        })
    }

    fn end(&self) -> BoxFuture<'_, io::Result<()>> {
        Box::pin(std::future::ready(Ok(())))
    }
}

/// Opens the only node of a cluster.
async fn open_one(
    start: Start,
    timing: Timing,
    writes: &Arc<Writes>,
) -> (TempDir, Consensus, ConsensusOwner) {
    let dir = TempDir::new().expect("a directory");
    let config = ConsensusConfig {
        dir: dir.path().to_owned(),
        node_id: 1,
        cluster: "sim".to_owned(),
        start,
        timing,
        retention: Retention::default(),
    };
    let observer = RecordingObserver {
        recorder: Recorder::default(),
        node: 1,
        life: 0,
    };
    let simulated_disk: Arc<dyn SimulatedDisk> = Arc::clone(writes) as _;
    let opened = Consensus::open_simulated(
        config,
        Arc::new(observer),
        Arc::new(NoPeers),
        Some(simulated_disk),
    )
    .await;
    let (consensus, owner) = opened.expect("it opens");
    (dir, consensus, owner)
}

#[test]
fn initialize_with_slow_disk() {
    simulated(async {
        let slow = Writes::taking(Duration::from_secs(6));
        let (_dir, consensus, owner) = open_one(Start::Member, Timing::default(), &slow).await;
        let members = BTreeMap::from([(1, Member::default())]);
        assert_eq!(consensus.initialize(members).await, Ok(()));
        drop(consensus);
        owner.shutdown().await;
    });
}

/// If the log did not wait for them, clients that return at different times would split into several batches, each with
/// only a part of the clients.
#[test]
fn returning_clients_share_batches() {
    const CLIENTS: u64 = 16;
    const WRITES: u64 = 20;
    simulated(async {
        let writes = Writes::taking(Duration::from_millis(1));
        let (_dir, consensus, owner) = open_one(Start::Alone, Timing::ALONE, &writes).await;
        let before = writes.count.load(Ordering::Relaxed);
        let clients = (0..CLIENTS).map(|client| {
            let consensus = consensus.clone();
            async move {
                for write in 0..WRITES {
                    let trunk = load::create_trunk(client * WRITES + write);
                    consensus.submit(trunk).await.expect("recorded");
                    sleep(Duration::from_millis(1 + client % 2)).await;
                }
            }
        });
        futures::future::join_all(clients).await;
        let turns = writes.count.load(Ordering::Relaxed) - before;
        assert!(turns as u64 <= WRITES + 4, "{turns} turns");
        drop(consensus);
        owner.shutdown().await;
    });
}
