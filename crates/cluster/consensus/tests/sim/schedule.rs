//! The steps of one schedule: a cluster under load, faults, and the checks afterwards.

use std::collections::BTreeSet;
use std::sync::Arc;
use std::time::Duration;

use rand::rngs::StdRng;
use rand::seq::IndexedRandom;
use rand::{Rng, SeedableRng};
use tandem_consensus::{Consensus, Retention, Role};
use tandem_model::Revision;
use tokio::time::{sleep, timeout};

use crate::faults::Nemesis;
use crate::history::{History, Outcome};
use crate::net::Layout;
use crate::simulation::{GATEWAY, Simulation};
use crate::{invariants, load};

const CLIENTS: u64 = 4;
const WATCHERS: usize = 2;

/// Time until all members must have the same journal after the load has ended.
const EQUAL_TIMEOUT: Duration = Duration::from_secs(30);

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
    /// Snapshots installed from other nodes.
    pub(crate) snapshots: usize,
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
    let load: Vec<_> = clients.chain(watchers).collect();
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
        (statistics(layout, history), history.trace.clone())
    })
}

/// Small values: a node that is away for a second or two needs a snapshot, and must fetch the journal from another
/// node.
fn retention(rng: &mut StdRng) -> Retention {
    Retention {
        check_interval: rng.random_range(1..10),
        snapshot_after: rng.random_range(5..60),
        kept: rng.random_range(1..10),
    }
}

async fn add_gateway(simulation: &Simulation) {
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
    let journal = |node: &Consensus| node.journal(Revision(1), usize::MAX).expect("readable");
    let first = journal(&members[0]);
    assert_eq!(first.len() as u64, simulation.recorder.committed().0);
    for node in &members {
        assert!(
            journal(node) == first,
            "node {} has another journal",
            node.status().node_id
        );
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

fn statistics(layout: Layout, history: &History) -> Statistics {
    let count = |wanted: fn(Outcome) -> bool| {
        history
            .operations
            .iter()
            .filter(|operation| wanted(operation.outcome))
            .count()
    };
    let terms: BTreeSet<u64> = history.leads.iter().map(|(term, _)| *term).collect();
    Statistics {
        layout,
        recorded: count(|outcome| matches!(outcome, Outcome::Recorded(_))),
        without_events: count(|outcome| {
            matches!(outcome, Outcome::Unchanged(_) | Outcome::Refused(_))
        }),
        unanswered: count(|outcome| matches!(outcome, Outcome::Never | Outcome::Unknown)),
        terms: terms.len(),
        snapshots: history.snapshots(),
    }
}
