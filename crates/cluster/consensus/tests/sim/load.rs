//! Clients that write through any node and retry, watchers that follow the log, and an operator who compacts it.

use std::sync::Arc;
use std::time::Duration;

use futures::StreamExt;
use rand::rngs::StdRng;
use rand::{Rng, SeedableRng};
use tandem_catalog::Cut;
use tandem_consensus::{
    Consensus, Decided, ForwardError, JournalError, NodeId, SubmitError, Undecided,
};
use tandem_model::{EventId, Revision};
use tokio::time::{sleep, timeout};

use crate::change::Change;
use crate::history::{Operation, Outcome, WatchAnswer};
use crate::simulation::Simulation;

/// The number of nodes at which a client tries one operation.
const TRIES: u32 = 2;

/// How long a node looks for a leader.
const FORWARD_TIMEOUT: Duration = Duration::from_millis(1_500);

/// How long a watcher waits for a silent node.
const SILENCE: Duration = Duration::from_secs(2);

/// The most revisions that a cut leaves.
const MAX_CUT_DISTANCE: u64 = 30;

/// The longest pause between two cuts.
const MAX_CUT_PAUSE_MILLIS: u64 = 15_000;

pub(crate) async fn client(simulation: Arc<Simulation>, number: u64) {
    let mut rng = StdRng::seed_from_u64(simulation.seed ^ (number << 32));
    while !simulation.is_over() {
        sleep(Duration::from_millis(rng.random_range(5..400))).await;
        let change = Change::random(&mut rng);
        write(&simulation, &mut rng, change).await;
    }
}

/// Runs one operation. Retries use the same event id, but may go to another node.
pub(crate) async fn write(simulation: &Simulation, rng: &mut StdRng, change: Change) -> Outcome {
    let write = Write {
        simulation,
        event_id: EventId::from_random(rng.random()),
        change,
    };
    let began = simulation.recorder.committed();
    let mut outcome = Outcome::Never;
    for _ in 0..TRIES {
        let Some(node) = simulation.any(rng) else {
            break;
        };
        match write.through(node).await {
            Outcome::Never => {}
            Outcome::Unknown => outcome = Outcome::Unknown,
            answer @ (Outcome::Recorded(_) | Outcome::Unchanged(_) | Outcome::Refused(_)) => {
                outcome = answer;
                break;
            }
        }
    }
    simulation.recorder.operation(Operation {
        event_id: write.event_id,
        change,
        began,
        ended: simulation.recorder.committed(),
        outcome,
    });
    outcome
}

struct Write<'a> {
    simulation: &'a Simulation,
    event_id: EventId,
    change: Change,
}

impl Write<'_> {
    /// Sends the write to a node, which forwards it as the API does.
    async fn through(&self, node: NodeId) -> Outcome {
        let answered = self.simulation.at(node, async |consensus| {
            let first = match self.submit(node).await {
                Ok(decided) => return decided.answer,
                Err(undecided) => undecided,
            };
            let here = || self.submit(node);
            let there = |leader| self.forward(node, leader);
            match consensus
                .forwarding()
                .write(FORWARD_TIMEOUT, first, here, there)
                .await
            {
                Ok(answer) => {
                    let revision = Some(consensus.catalog().revision());
                    assert!(
                        revision >= answer.revision(),
                        "node {node} lacks its own write"
                    );
                    answer
                }
                Err(ForwardError::Behind(_) | ForwardError::Undecided(Undecided::Unknown(_))) => {
                    Outcome::Unknown
                }
                Err(ForwardError::Undecided(Undecided::NotApplied(_))) => Outcome::Never,
            }
        });
        answered.await.unwrap_or(Outcome::Unknown)
    }

    async fn forward(&self, from: NodeId, leader: NodeId) -> Result<Decided<Outcome>, Undecided> {
        let net = &self.simulation.net;
        if net.delivers(from, leader).await {
            let answer = self.submit(leader).await;
            if net.delivers(leader, from).await {
                return answer;
            }
        }
        Err(Undecided::Unknown("a message is lost".to_owned()))
    }

    async fn submit(&self, node: NodeId) -> Result<Decided<Outcome>, Undecided> {
        let submitted = self.simulation.at(node, async |consensus| {
            consensus
                .submit_once(self.event_id.clone(), self.change.decide())
                .await
        });
        let answer = match submitted.await {
            Some(Ok(recorded)) if recorded.envelope.events.is_empty() => {
                Outcome::Unchanged(recorded.revision)
            }
            Some(Ok(recorded)) => Outcome::Recorded(recorded.revision),
            Some(Err(SubmitError::Refused(reason))) => Outcome::Refused(reason),
            Some(Err(SubmitError::NotApplied(cause))) => {
                return Err(Undecided::NotApplied(cause.to_string()));
            }
            Some(Err(SubmitError::Unknown(cause))) => {
                return Err(Undecided::Unknown(cause.to_string()));
            }
            None => return Err(Undecided::Unknown("the node has stopped".to_owned())),
        };
        let revision = answer.revision();
        Ok(Decided { answer, revision })
    }
}

pub(crate) async fn watcher(simulation: Arc<Simulation>, number: usize) {
    let mut rng = StdRng::seed_from_u64(simulation.seed ^ ((number as u64) << 48));
    let mut next = Revision(1);
    while !simulation.is_over() {
        sleep(Duration::from_millis(20)).await;
        let Some(node) = simulation.any(&mut rng).and_then(|id| simulation.node(id)) else {
            continue;
        };
        next = watch(&simulation, node, next, rng.random_range(1..200)).await;
    }
}

/// Compacts the history at random moments, and then watches from the cut and from just before it.
pub(crate) async fn operator(simulation: Arc<Simulation>) {
    let mut rng = StdRng::seed_from_u64(!simulation.seed);
    while !simulation.is_over() {
        let back = rng.random_range(0..MAX_CUT_DISTANCE);
        let cut = Cut {
            revision: Revision(simulation.recorder.committed().0.saturating_sub(back)),
            keeps_envelope: rng.random(),
        };
        if let Outcome::Recorded(_) = write(&simulation, &mut rng, Change::Compact(cut)).await {
            let first = cut.first_envelope().0;
            for from in [first, first.max(2) - 1, first] {
                if let Some(node) = simulation.any(&mut rng).and_then(|id| simulation.node(id)) {
                    watch(&simulation, node, Revision(from), 2).await;
                }
                sleep(Duration::from_millis(rng.random_range(0..300))).await;
            }
        }
        // Some cuts arrive while the nodes still work on the one before.
        if rng.random_bool(0.7) {
            sleep(Duration::from_millis(
                rng.random_range(0..MAX_CUT_PAUSE_MILLIS),
            ))
            .await;
        }
    }
}

/// Records up to `count` answers to a watcher, and returns the revision at which it continues.
async fn watch(
    simulation: &Simulation,
    node: Consensus,
    mut next: Revision,
    count: usize,
) -> Revision {
    let mut changes = node.changes(next).take(count);
    drop(node);
    while let Ok(Some(change)) = timeout(SILENCE, changes.next()).await {
        let expected = next;
        let answer = match change {
            Ok((revision, envelope)) => {
                next = revision.next();
                WatchAnswer::Change(revision, envelope)
            }
            Err(JournalError::Compacted { oldest }) => {
                next = oldest;
                let committed = simulation.recorder.committed();
                WatchAnswer::Compacted { oldest, committed }
            }
            // The node's files may have been wiped.
            Err(_) => break,
        };
        simulation
            .recorder
            .note(|history| history.watched.push((expected, answer)));
        if simulation.is_over() {
            break;
        }
    }
    next
}
