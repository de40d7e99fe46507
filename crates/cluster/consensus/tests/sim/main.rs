//! Tests the replicated log under random faults, in simulated time.
//!
//! The seed determines everything: layout, network, disks, faults, clients, Raft's timeouts and the order of the tasks.
//! A failing test prints it. `SIM_SEED=7 cargo test -p tandem-consensus --test sim random_faults` repeats that schedule,
//! `SIM_TRACE=1` with `-- --nocapture` prints its events, and `SIM_SCHEDULES=200` runs as many from there on.

mod change;
mod disk;
mod elections;
mod faults;
mod history;
mod invariants;
mod isolation;
mod load;
mod net;
mod replication;
mod schedule;
mod simulation;
mod slow_disks;

use std::cell::Cell;
use std::collections::BTreeMap;
use std::io;
use std::sync::atomic::{AtomicU64, AtomicUsize, Ordering};
use std::sync::{Arc, Once};
use std::thread;
use std::time::Duration;

use change::Change;
use futures::future::BoxFuture;
use history::{Recorder, RecordingObserver};
use net::{Event, Layout};
use simulation::{Simulation, Stop};
use tandem_consensus::{
    Consensus, ConsensusConfig, ConsensusOwner, Member, NoPeers, Profile, Retention, SimulatedDisk,
    Start, Timing,
};
use tempfile::TempDir;
use tokio::runtime::RngSeed;
use tokio::time::{Instant, sleep};

/// The default number of schedules. They take a fifth of the time of all Rust tests.
const SCHEDULES: u64 = 24;

/// Number of threads for the schedules, each with its own runtime, because a restart waits for the real disk.
const THREADS: usize = 4;

fn number(name: &str) -> Option<u64> {
    let text = std::env::var(name).ok()?;
    Some(
        text.parse()
            .unwrap_or_else(|_| panic!("{name} is a number")),
    )
}

/// Counts the panics of this thread so far, including those that ended only a task.
fn count_panics() -> u32 {
    thread_local!(static PANICS: Cell<u32> = const { Cell::new(0) });
    static HOOK: Once = Once::new();
    HOOK.call_once(|| {
        let report = std::panic::take_hook();
        std::panic::set_hook(Box::new(move |panic| {
            PANICS.set(PANICS.get() + 1);
            report(panic);
        }));
    });
    PANICS.get()
}

/// Runs a future in simulated time. The seed decides between tasks that are ready together.
fn simulated<T>(seed: u64, work: impl Future<Output = T>) -> T {
    let panics = count_panics();
    let runtime = tokio::runtime::Builder::new_current_thread()
        .enable_time()
        .start_paused(true)
        .rng_seed(RngSeed::from_bytes(&seed.to_le_bytes()))
        .build();
    let outcome = runtime.expect("a runtime").block_on(work);
    assert_eq!(count_panics(), panics, "a task of seed {seed} panicked");
    outcome
}

fn run(seed: u64) -> (schedule::Statistics, Vec<String>) {
    simulated(seed, schedule::run(seed))
}

#[test]
fn seed_repeats_its_trace() {
    let first = number("SIM_SEED").unwrap_or(1);
    for seed in (first..).take(number("SIM_REPEATED").unwrap_or(1) as usize) {
        let (_, trace) = run(seed);
        let (_, again) = run(seed);
        assert!(trace.len() > 100, "seed {seed} has {} events", trace.len());
        let difference = trace.iter().zip(&again).find(|(one, other)| one != other);
        assert_eq!(difference, None, "seed {seed}");
        assert_eq!(trace.len(), again.len(), "seed {seed}");
    }
}

#[test]
fn invariants_hold_under_random_faults() {
    let first = number("SIM_SEED");
    let count = number("SIM_SCHEDULES").unwrap_or_else(|| first.map_or(SCHEDULES, |_| 1));
    let first = first.unwrap_or(1);
    let next = AtomicU64::new(first);
    let snapshots = AtomicUsize::new(0);
    let cuts = AtomicUsize::new(0);
    let duplicates = AtomicUsize::new(0);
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
                            Ok((statistics, _)) => {
                                snapshots.fetch_add(statistics.snapshots, Ordering::Relaxed);
                                cuts.fetch_add(statistics.cuts, Ordering::Relaxed);
                                duplicates.fetch_add(statistics.duplicates, Ordering::Relaxed);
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
    assert!(
        count < SCHEDULES || cuts.into_inner() > 0,
        "no schedule compacted its history"
    );
    assert!(
        count < SCHEDULES || duplicates.into_inner() > 0,
        "no schedule delivered a message twice"
    );
}

#[test]
fn leader_that_reaches_one_follower_is_replaced() {
    simulated(1, async {
        let simulation = Simulation::new(1, Layout::OneRegion, Retention::default());
        simulation.create_cluster(5).await;
        let old = simulation.write_at_leader(0).await;
        let bridge = if old == 1 { 2 } else { 1 };
        let refusals = || simulation.net.count(Event::PreVoteRefused(bridge));
        let before = refusals();
        faults::isolate_behind_bridge(&simulation, old);
        // The next leader may commit this write for the old one.
        simulation.write_at_leader(1).await;
        assert_ne!(simulation.write_at_leader(2).await, old);
        assert!(refusals() > before, "the bridge never held up an election");
        simulation.stop_all().await;
    });
}

/// The time from the loss of the leader's region to the next write, with three or five voters on three continents.
async fn failover_between_continents(seed: u64) -> Duration {
    let simulation = Simulation::new(seed, Layout::Continents, Retention::default());
    simulation.create_cluster(3 + 2 * (seed % 2)).await;
    let first = simulation.write_at_leader(0).await;
    let lost = 1 + seed % 3;
    let moved = simulation
        .at(first, async |node| node.transfer_leader(lost).await)
        .await;
    assert_eq!(moved, Some(Ok(())));
    assert_eq!(simulation.write_at_leader(1).await, lost);
    sleep(Duration::from_millis(2_000 + seed * 37 % 500)).await;
    for id in simulation.ids() {
        if simulation.member(id).region == simulation.member(lost).region {
            simulation.stop(id, Stop::PowerCut).await;
        }
    }
    let lost_at = Instant::now();
    simulation.write_at_leader(2).await;
    simulation.stop_all().await;
    lost_at.elapsed()
}

#[test]
fn writes_resume_after_the_loss_of_a_continent() {
    let seeds = 0..number("SIM_SCHEDULES").unwrap_or(SCHEDULES);
    let mut times: Vec<_> = seeds
        .map(|seed| (simulated(seed, failover_between_continents(seed)), seed))
        .collect();
    times.sort();
    let (median, _) = times[times.len() / 2];
    let (most, seed) = times[times.len() - 1];
    println!(
        "median {median:?}, 99th percentile {:?}, most {most:?}",
        times[times.len() * 99 / 100].0
    );
    assert!(most < Duration::from_secs(10), "seed {seed}: {most:?}");
}

#[test]
fn lease_outlasts_speeding_up() {
    // Every fourth seed prefers a region, and would move the lead there.
    for seed in 1..4 {
        simulated(seed, async {
            let simulation = Simulation::new(seed, Layout::NearRegions, Retention::default());
            simulation.create_cluster(3).await;
            let leader = simulation.write_at_leader(0).await;
            let leader = simulation.node(leader).expect("it runs");
            assert!(leader.is_slow());
            // Writes would renew the lease themselves.
            for _ in 0..300 {
                sleep(Duration::from_millis(20)).await;
                let status = leader.status();
                let lease = if status.is_slow { 1_500 } else { 300 };
                let silence = status.heard_leader.expect("it has a majority");
                assert!(silence < Duration::from_millis(lease), "{status:?}");
            }
            assert!(simulation.statuses().iter().all(|status| !status.is_slow));
            drop(leader);
            simulation.stop_all().await;
        });
    }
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
        profile: Profile::default(),
    };
    let observer = RecordingObserver {
        recorder: Recorder::new(),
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
    simulated(1, async {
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
    simulated(1, async {
        let writes = Writes::taking(Duration::from_millis(1));
        let (_dir, consensus, owner) = open_one(Start::Alone, Timing::ALONE, &writes).await;
        let before = writes.count.load(Ordering::Relaxed);
        let clients = (0..CLIENTS).map(|client| {
            let consensus = consensus.clone();
            async move {
                for write in 0..WRITES {
                    let trunk = Change::unique(client * WRITES + write).decide();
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
