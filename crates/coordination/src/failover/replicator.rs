//! Chooses this node's standby and keeps it up to date. Each change of the standby begins a new *term*, which is
//! unrelated to Raft's.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;
use std::time::{Duration, Instant};

use tandem_consensus::NodeId;
use tandem_dispatch::placement::{DecidingNode, GatewayState, GatewayView};
use tandem_telemetry::instruments;
use tandem_wire::internal::standby_client::StandbyClient;
use tokio::sync::watch;
use tokio::time::{sleep, timeout};
use tonic::Status;

use super::Replication;
use super::own::Place;
use super::to_wire;
use super::writer::{BATCH_PAUSE, REFRESH_INTERVAL};
use crate::nodes::NodeState;

/// How long a standby may take for one request.
const REQUEST_TIMEOUT: Duration = Duration::from_secs(2);
/// How long other gateways are preferred to one that has failed to store a batch.
const AVOIDANCE: Duration = Duration::from_secs(30);
/// The pause after a failed request.
const RETRY_PAUSE: Duration = Duration::from_millis(200);

/// The task that sends the copies of this node's calls to its standby.
pub(super) struct Replicator {
    replication: Arc<Replication>,
    standby: Option<NodeId>,
    term: u64,
    /// Nodes that may have copies of earlier terms.
    former: BTreeSet<NodeId>,
    failed_at: BTreeMap<NodeId, Instant>,
}

impl Replicator {
    pub(super) fn new(replication: Arc<Replication>) -> Self {
        Self {
            replication,
            standby: None,
            term: 0,
            former: BTreeSet::new(),
            failed_at: BTreeMap::new(),
        }
    }

    /// Runs until `stop` changes, and then sends the last changes.
    pub(super) async fn run(mut self, mut stop: watch::Receiver<()>) {
        let mut liveness = self.replication.nodes().watch_liveness();
        let mut is_stopping = false;
        loop {
            let alive: BTreeSet<NodeId> = liveness
                .borrow_and_update()
                .iter()
                .filter(|(_, liveness)| liveness.state == NodeState::Alive)
                .map(|(node, _)| *node)
                .collect();
            self.choose(&alive);
            let is_sent = self.send().await;
            instruments::failover_protected("standby", is_sent);
            let is_complete = is_sent
                && self
                    .replication
                    .copies()
                    .own()
                    .is_up_to_date(Place::Standby);
            // Not earlier: the new standby must have all calls before the former ones drop theirs.
            if is_complete {
                self.release_former(&alive).await;
            }
            if is_stopping && (is_complete || !is_sent) {
                return;
            }
            sleep(BATCH_PAUSE).await;
            tokio::select! {
                () = self.replication.copies().changed(), if is_sent => {}
                () = sleep(if is_sent { REFRESH_INTERVAL } else { RETRY_PAUSE }) => {}
                Ok(()) = liveness.changed() => {}
                _ = stop.changed() => is_stopping = true,
            }
        }
    }

    fn choose(&mut self, alive: &BTreeSet<NodeId>) {
        self.failed_at.retain(|_, at| at.elapsed() < AVOIDANCE);
        let here = self.replication.nodes().here();
        let best = self
            .replication
            .nodes()
            .gateways()
            .into_iter()
            .filter(|gateway| alive.contains(&gateway.node))
            .min_by_key(|gateway| {
                (
                    self.failed_at.contains_key(&gateway.node),
                    rank(gateway, &here),
                )
            })
            .map(|gateway| gateway.node);
        if best != self.standby {
            self.begin_term(best);
        }
    }

    fn begin_term(&mut self, standby: Option<NodeId>) {
        self.former
            .extend(std::mem::replace(&mut self.standby, standby));
        self.former.retain(|node| Some(*node) != standby);
        self.term += 1;
        tracing::debug!(standby, term = self.term, "standby changed");
        self.replication.copies().own().restart(Place::Standby);
    }

    /// Sends the next batch, or an empty one as a sign of life. Returns whether a standby has stored it.
    async fn send(&mut self) -> bool {
        let Some((node, channel)) = self
            .standby
            .and_then(|node| Some((node, self.replication.plane().channel_to(node)?)))
        else {
            return false;
        };
        let batch = self.replication.copies().own().next_batch(Place::Standby);
        let batch = to_wire::batch(batch.unwrap_or_default(), self.replication.plane().vault());
        let request = self.replication.plane().to_node(to_wire::store(
            self.replication.own_process(),
            self.term,
            batch,
        ));
        let stored = timeout(REQUEST_TIMEOUT, StandbyClient::new(channel).store(request)).await;
        let Err(error) = stored.unwrap_or_else(|_| Err(Status::deadline_exceeded("no answer")))
        else {
            return true;
        };
        if self.failed_at.insert(node, Instant::now()).is_none() {
            tracing::warn!(
                node,
                error = error.message(),
                "a standby did not store the copies of calls"
            );
        }
        // The request may still arrive. A new term keeps it from overwriting later batches.
        self.begin_term(None);
        false
    }

    /// Tries each node once: copies that stay there lose against the later term, and expire.
    async fn release_former(&mut self, alive: &BTreeSet<NodeId>) {
        for node in alive {
            if self.former.remove(node)
                && let Some(channel) = self.replication.plane().channel_to(*node)
            {
                let request = self
                    .replication
                    .plane()
                    .to_node(to_wire::source(self.replication.own_process(), self.term));
                let _ = timeout(
                    REQUEST_TIMEOUT,
                    StandbyClient::new(channel).release(request),
                )
                .await;
            }
        }
    }
}

/// The gateway with the lowest rank becomes the standby: one that stays, in the same region, with the next id. The ids
/// form a ring, so that each gateway stands by for about one other.
pub(super) fn rank(gateway: &GatewayView, here: &DecidingNode) -> (bool, bool, NodeId) {
    (
        matches!(gateway.state, GatewayState::Draining),
        gateway.region != here.region,
        gateway.node.wrapping_sub(here.node),
    )
}
