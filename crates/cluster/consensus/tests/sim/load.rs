//! Clients that write through any node and retry, and watchers that follow the log.

use std::sync::Arc;
use std::time::Duration;

use futures::StreamExt;
use rand::rngs::StdRng;
use rand::{Rng, SeedableRng};
use tandem_consensus::{Decided, ForwardError, NodeId, SubmitError, Undecided};
use tandem_model::{EventId, Revision};
use tokio::time::{sleep, timeout};

use crate::change::Change;
use crate::history::{Operation, Outcome};
use crate::simulation::Simulation;

/// The number of nodes at which a client tries one operation.
const TRIES: u32 = 2;

/// How long a node looks for a leader.
const FORWARD_TIMEOUT: Duration = Duration::from_millis(1_500);

/// How long a watcher waits for a silent node.
const SILENCE: Duration = Duration::from_secs(2);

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
        let mut changes = node.changes(next);
        drop(node);
        while let Ok(Some(Ok((revision, envelope)))) = timeout(SILENCE, changes.next()).await {
            next = revision.next();
            let seen = (revision, envelope.event_id.clone());
            simulation
                .recorder
                .note(|history| history.watched.entry(number).or_default().push(seen));
            if simulation.is_over() || rng.random_bool(0.01) {
                break;
            }
        }
    }
}
