//! The steps of one schedule: a cluster under load, faults, and the checks afterwards.

use std::collections::BTreeSet;
use std::sync::Arc;
use std::time::Duration;

use rand::rngs::StdRng;
use rand::seq::IndexedRandom;
use rand::{Rng, SeedableRng};
use tandem_consensus::{Consensus, NodeId, Retention, Role};
use tandem_model::Revision;
use tokio::time::{Instant, sleep, timeout};

use crate::change::Change;
use crate::faults::Nemesis;
use crate::history::{History, Outcome};
use crate::net::{Event, Layout};
use crate::simulation::{GATEWAY, Simulation};
use crate::{disk, invariants, load};

const CLIENTS: u64 = 4;
const WATCHERS: usize = 2;

/// Time until all members must have the same journal after the load has ended.
const EQUAL_TIMEOUT: Duration = Duration::from_secs(30);

/// Time until Raft's store must have let go of dropped envelopes.
const FORGET_TIMEOUT: Duration = Duration::from_secs(60);

/// Interval between samples of the nodes.
const SAMPLE_EVERY: Duration = Duration::from_millis(100);

/// The summary of a schedule that has passed.
#[derive(Debug)]
#[expect(dead_code, reason = "it is printed")]
pub(crate) struct Statistics {
    layout: Layout,
    recorded: usize,
    without_events: usize,
    unanswered: usize,
    terms: usize,
    pub(crate) cuts: usize,
    /// Snapshots installed from other nodes.
    pub(crate) snapshots: usize,
    pub(crate) duplicates: usize,
}

/// Runs a schedule and checks the invariants. Returns its summary and its trace.
pub(crate) async fn run(seed: u64) -> (Statistics, Vec<String>) {
    let mut rng = StdRng::seed_from_u64(seed);
    let layouts = [
        Layout::OneRegion,
        Layout::OneRegion,
        Layout::NearRegions,
        Layout::Continents,
    ];
    let layout = *layouts.choose(&mut rng).expect("not empty");
    let simulation = Simulation::new(seed, layout, retention(&mut rng));
    simulation.create_cluster(rng.random_range(3..=5)).await;
    add_gateway(&simulation).await;
    let sampler = tokio::spawn(sample(Arc::clone(&simulation)));
    let clients =
        (1..=CLIENTS).map(|client| tokio::spawn(load::client(Arc::clone(&simulation), client)));
    let watchers =
        (0..WATCHERS).map(|watcher| tokio::spawn(load::watcher(Arc::clone(&simulation), watcher)));
    // The other schedules keep the whole history, as a cluster does by default.
    let operator = rng
        .random_bool(0.7)
        .then(|| tokio::spawn(load::operator(Arc::clone(&simulation))));
    let load: Vec<_> = clients.chain(watchers).chain(operator).collect();
    Nemesis::new(&simulation, &mut rng).run().await;
    simulation.write_at_leader(0).await;
    simulation.end_load();
    for task in load {
        task.await.expect("the load ends");
    }
    simulation
        .recorder
        .note(|history| invariants::check(history));
    await_equal_journals(&simulation).await;
    sampler.abort();
    simulation.stop_all().await;
    simulation.recorder.note(|history| {
        invariants::check(history);
        (statistics(&simulation, history), history.trace.clone())
    })
}

/// Small values: a node that is away for a second or two needs a snapshot, and must fetch the journal from another
/// node.
fn retention(rng: &mut StdRng) -> Retention {
    Retention {
        snapshot_after: rng.random_range(5..60),
        kept: rng.random_range(1..10),
    }
}

pub(crate) async fn add_gateway(simulation: &Simulation) {
    simulation.start(GATEWAY).await;
    let added = timeout(EQUAL_TIMEOUT, async {
        loop {
            let leader = simulation.leader().and_then(|id| simulation.node(id));
            if let Some(leader) = leader
                && leader
                    .add_learner(GATEWAY, simulation.member(GATEWAY))
                    .await
                    .is_ok()
            {
                return;
            }
            sleep(SAMPLE_EVERY).await;
        }
    });
    added.await.expect("the gateway joins");
}

async fn await_equal_journals(simulation: &Simulation) {
    let is_complete = |node: &Consensus| {
        let status = node.status();
        node.has_log()
            && status.journal_missing.is_none()
            && status.compacted == node.catalog().cut()
            && status.revision == simulation.recorder.committed()
    };
    let complete = timeout(EQUAL_TIMEOUT, async {
        loop {
            match simulation
                .members()
                .filter(|members| members.iter().all(is_complete))
            {
                Some(members) => return members,
                None => sleep(SAMPLE_EVERY).await,
            }
        }
    });
    let Ok(members) = complete.await else {
        panic!(
            "not equal within {EQUAL_TIMEOUT:?}: {:#?}",
            simulation.statuses()
        );
    };
    for node in &members {
        let id = node.status().node_id;
        let first = node.journal_cut().first_envelope();
        let journal = node.journal(first, usize::MAX).expect("readable");
        simulation.recorder.note(|history| {
            let kept = history.envelopes().split_off(&first);
            let is_equal = journal
                .iter()
                .map(|(revision, envelope)| (*revision, envelope))
                .eq(kept);
            assert!(is_equal, "node {id} has another journal");
        });
        if first > Revision(1) {
            await_forgetting(simulation, id, first).await;
        }
    }
}

/// Waits until no file of a node has an envelope from before `first`.
async fn await_forgetting(simulation: &Simulation, id: NodeId, first: Revision) {
    let deadline = Instant::now() + FORGET_TIMEOUT;
    loop {
        let (oldest, file) =
            disk::oldest_envelope(&simulation.dir(id)).expect("the cut's event stays");
        if oldest >= first {
            return;
        }
        assert!(
            Instant::now() < deadline,
            "{} has revision {oldest}, which is before {first}",
            file.display()
        );
        sleep(FORGET_TIMEOUT / 20).await;
    }
}

/// Notes the leaders, and checks that no journal is reported to differ: none of the faults may cause that.
async fn sample(simulation: Arc<Simulation>) {
    loop {
        sleep(SAMPLE_EVERY).await;
        for status in simulation.statuses() {
            assert!(
                status
                    .members
                    .values()
                    .all(|member| !member.journal_differs),
                "a journal differs: {status:#?}"
            );
            let lead = (status.term, status.node_id);
            if status.state == Role::Leader
                && !simulation
                    .recorder
                    .note(|history| history.leads.contains(&lead))
            {
                simulation.recorder.trace(format_args!(
                    "node {} leads term {}",
                    status.node_id, status.term
                ));
                simulation.recorder.note(|history| history.leads.push(lead));
            }
        }
    }
}

fn statistics(simulation: &Simulation, history: &History) -> Statistics {
    let count = |wanted: fn(Outcome) -> bool| {
        history
            .operations
            .iter()
            .filter(|operation| wanted(operation.outcome))
            .count()
    };
    let terms: BTreeSet<u64> = history.leads.iter().map(|(term, _)| *term).collect();
    Statistics {
        layout: simulation.layout,
        recorded: count(|outcome| matches!(outcome, Outcome::Recorded(_))),
        without_events: count(|outcome| {
            matches!(outcome, Outcome::Unchanged(_) | Outcome::Refused(_))
        }),
        unanswered: count(|outcome| matches!(outcome, Outcome::Never | Outcome::Unknown)),
        terms: terms.len(),
        cuts: history
            .operations
            .iter()
            .filter(|operation| matches!(operation.change, Change::Compact(_)))
            .filter(|operation| matches!(operation.outcome, Outcome::Recorded(_)))
            .count(),
        snapshots: history.snapshots(),
        duplicates: simulation.net.count(Event::Duplicate),
    }
}
