//! Decides when a standby takes over the calls of another gateway.

use std::sync::Arc;
use std::time::{Duration, Instant};

use tandem_model::CallId;
use tandem_telemetry::instruments;
use tokio::time::{sleep, timeout};

use super::Replication;
use super::batch::epochs;
use super::held::Replica;
use super::report::Report;
use super::{FailoverConfig, Orphan, Process, Resume};
use crate::nodes::{Liveness, NodeState};

/// How often timeouts are checked, and a postponed take-over is considered again.
const CHECK_INTERVAL: Duration = Duration::from_millis(200);
/// Re-INVITEs are sent in bursts of this size, which fit into the socket buffer of a peer.
const BURST: usize = 50;
/// The pause between two bursts: 5,000 calls a second.
const BURST_PAUSE: Duration = Duration::from_millis(10);

/// The task that takes over the calls of failed owners.
pub(super) struct Watchdog {
    replication: Arc<Replication>,
    config: FailoverConfig,
    gateway: Arc<dyn Resume>,
}

/// An owner that seems to have failed.
struct Suspect {
    owner: Process,
    term: u64,
    has_ended: bool,
    epochs: Vec<(CallId, u32)>,
}

/// The conclusion from a survey.
#[derive(PartialEq, Eq, Debug)]
pub(super) enum Verdict {
    TakeOver,
    /// The owner may be running.
    Wait,
    /// Another standby has the copies of this later term.
    Yield(u64),
}

impl Watchdog {
    pub(super) fn new(
        replication: Arc<Replication>,
        config: FailoverConfig,
        gateway: Arc<dyn Resume>,
    ) -> Self {
        Self {
            replication,
            config,
            gateway,
        }
    }

    /// Runs until it is aborted.
    pub(super) async fn run(self) {
        let mut liveness = self.replication.nodes().watch_liveness();
        loop {
            for suspect in self.suspects(Instant::now()) {
                let reports = self
                    .replication
                    .survey(suspect.owner, &suspect.epochs)
                    .await;
                // Without a witness, silence may mean that this node is cut off.
                let needs_witness = !suspect.has_ended
                    && liveness.borrow().iter().any(|(node, other)| {
                        *node != suspect.owner.node && other.state != NodeState::Dead
                    });
                match verdict(&reports, suspect.term, needs_witness) {
                    Verdict::TakeOver => {
                        let orphans = self.take_over(&suspect, &reports);
                        resume_all(orphans, Arc::clone(&self.gateway)).await;
                    }
                    Verdict::Wait => {
                        tracing::debug!(node = suspect.owner.node, "take-over postponed");
                    }
                    Verdict::Yield(term) => {
                        tracing::debug!(
                            node = suspect.owner.node,
                            term,
                            "take-over left to a later standby"
                        );
                        let mut standby = self.replication.copies().standby();
                        standby.held.release(suspect.owner, term);
                    }
                }
            }
            // A change and the timeout both lead to the next check.
            let _ = timeout(CHECK_INTERVAL, liveness.changed()).await;
        }
    }

    fn suspects(&self, now: Instant) -> Vec<Suspect> {
        let FailoverConfig {
            silence_timeout,
            max_outage,
            ..
        } = self.config;
        let held = &mut self.replication.copies().standby().held;
        held.expire(silence_timeout + max_outage, now);
        instruments::failover_copies(
            "standby",
            held.replicas().map(|replica| replica.copies.len()).sum(),
        );
        let suspect = |replica: &Replica| {
            let liveness = self.replication.liveness_of_node(replica.owner)?;
            has_failed(replica, liveness, silence_timeout, now).then(|| Suspect {
                owner: replica.owner,
                term: replica.term,
                has_ended: liveness.has_ended(replica.owner.incarnation),
                epochs: epochs(&replica.copies),
            })
        };
        held.replicas()
            .filter(|replica| !replica.copies.is_empty())
            .filter_map(suspect)
            .collect()
    }

    fn take_over(&self, suspect: &Suspect, reports: &[Report]) -> Vec<Orphan> {
        // Held until the calls are adopted, so that a survey finds each of them either held or taken over.
        let mut standby = self.replication.copies().standby();
        let mut copies = standby.held.close(suspect.owner, suspect.term);
        // Another node has already continued these calls.
        for id in reports.iter().flat_map(|report| &report.superseded) {
            copies.remove(id);
        }
        tracing::warn!(
            node = suspect.owner.node,
            calls = copies.len(),
            "a gateway has failed: this node takes over its calls"
        );
        self.replication
            .copies()
            .adopt(&mut standby.take_overs, copies, Some(suspect.owner))
    }
}

/// An ended process has failed at once, a silent one after the timeout.
pub(super) fn has_failed(
    replica: &Replica,
    liveness: Liveness,
    timeout: Duration,
    now: Instant,
) -> bool {
    // A stored batch is a sign of life too, so the timeout runs from the later of the two.
    liveness.has_ended(replica.owner.incarnation)
        || matches!(liveness.state, NodeState::Silent { since } if now >= since.max(replica.refreshed_at) + timeout)
}

pub(super) fn verdict(reports: &[Report], term: u64, needs_witness: bool) -> Verdict {
    match reports.iter().map(|report| report.term).max() {
        Some(latest) if latest > term => Verdict::Yield(latest),
        Some(_) if reports.iter().any(|report| report.is_alive) => Verdict::Wait,
        None if needs_witness => Verdict::Wait,
        Some(_) | None => Verdict::TakeOver,
    }
}

pub(super) async fn resume_all(orphans: Vec<Orphan>, gateway: Arc<dyn Resume>) {
    for (count, orphan) in (1_usize..).zip(orphans) {
        gateway.resume(orphan);
        if count.is_multiple_of(BURST) {
            sleep(BURST_PAUSE).await;
        }
    }
}
