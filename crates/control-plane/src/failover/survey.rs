//! Asks the other nodes about an owner and its calls.

use std::time::Duration;

use futures::future::join_all;
use tandem_consensus::NodeId;
use tandem_model::CallId;
use tandem_wire::internal::standby_client::StandbyClient;
use tokio::time::timeout;

use super::{Process, from_wire, to_wire};
use crate::ControlPlane;
use crate::nodes::{Liveness, NodeState};

/// Enough for a new TLS connection to another continent.
const SURVEY_TIMEOUT: Duration = Duration::from_secs(1);
/// The first request after a pause may find its connection closed.
const ATTEMPTS: usize = 3;

/// The reply of one node.
#[derive(Default)]
pub(super) struct Report {
    /// Whether the owner answers the node, or is the node.
    pub(super) is_alive: bool,
    /// The last term in which the node was the owner's standby; 0 if it never was.
    pub(super) term: u64,
    /// Calls whose peers have responded to the node in a later epoch.
    pub(super) superseded: Vec<CallId>,
    /// Calls that the node has a copy of, or has tried to take over.
    pub(super) claimed: Vec<CallId>,
}

impl ControlPlane {
    /// The reports of all members that answer in time.
    pub(super) async fn survey(&self, owner: Process, epochs: &[(CallId, u32)]) -> Vec<Report> {
        let others = self
            .status()
            .members
            .into_keys()
            .filter(|node| *node != self.node_id());
        let asked =
            others.map(|node| timeout(SURVEY_TIMEOUT, self.fetch_report(node, owner, epochs)));
        join_all(asked)
            .await
            .into_iter()
            .filter_map(|report| report.ok()?)
            .collect()
    }

    async fn fetch_report(
        &self,
        node: NodeId,
        owner: Process,
        epochs: &[(CallId, u32)],
    ) -> Option<Report> {
        let mut client = StandbyClient::new(self.channel_to(node)?);
        for _ in 0..ATTEMPTS {
            if let Ok(reply) = client
                .survey(self.to_node(to_wire::survey(owner, epochs)))
                .await
            {
                return Some(from_wire::report(reply.into_inner()));
            }
        }
        None
    }

    /// This node's reply to a survey.
    pub(super) fn report_on(&self, owner: Process, epochs: Vec<(CallId, u32)>) -> Report {
        let is_heard = self.liveness_of_node(owner).is_some_and(|liveness| {
            liveness.state == NodeState::Alive && liveness.incarnation == owner.incarnation
        });
        let standby = self.copies().standby();
        let mut report = Report {
            is_alive: is_heard || owner == self.own_process(),
            term: standby.held.term_of(owner),
            ..Report::default()
        };
        for (id, epoch) in epochs {
            let take_over = standby.take_overs.after(&id, epoch);
            if take_over.is_some_and(|take_over| take_over.rival.is_none()) {
                report.superseded.push(id.clone());
            }
            if take_over.is_some() || standby.held.contains(&id) {
                report.claimed.push(id);
            }
        }
        report
    }

    pub(super) fn liveness_of_node(&self, process: Process) -> Option<Liveness> {
        self.nodes()
            .watch_liveness()
            .borrow()
            .get(&process.node)
            .copied()
    }
}
