//! Surveys: a node asks all others about an owner and its calls, before it takes calls over or keeps its own.

use std::sync::Arc;
use std::time::Duration;

use futures::future::join_all;
use tandem_consensus::NodeId;
use tandem_control_plane::ControlPlane;
use tandem_model::CallId;
use tandem_wire::internal::standby_client::StandbyClient;
use tokio::time::timeout;

use super::report::Report;
use super::{CallCopies, Process, from_wire, to_wire};
use crate::nodes::{Liveness, NodeState, Nodes};

/// Enough for a new TLS connection to another continent.
const SURVEY_TIMEOUT: Duration = Duration::from_secs(1);
/// The first request after a pause may find its connection closed.
const ATTEMPTS: usize = 3;

/// The copies of calls at this node, and the surveys by which nodes find out who has a call.
pub struct Replication {
    nodes: Arc<Nodes>,
    copies: CallCopies,
}

impl Replication {
    pub(crate) fn new(nodes: Arc<Nodes>) -> Self {
        Self {
            nodes,
            copies: CallCopies::default(),
        }
    }

    pub(crate) fn copies(&self) -> &CallCopies {
        &self.copies
    }

    pub(super) fn nodes(&self) -> &Nodes {
        &self.nodes
    }

    pub(super) fn plane(&self) -> &ControlPlane {
        self.nodes.plane()
    }

    pub(super) fn own_process(&self) -> Process {
        Process {
            node: self.plane().node_id(),
            incarnation: self.nodes.incarnation(),
        }
    }

    /// Whether the former owner of an orphan may still carry the call: it was only silent, and the peer has not
    /// responded to this process.
    #[must_use]
    pub fn is_contested(&self, call: &CallId) -> bool {
        let rival = self.copies().standby().take_overs.rival(call);
        rival.is_some_and(|rival| {
            self.liveness_of_node(rival)
                .is_some_and(|liveness| !liveness.has_ended(rival.incarnation))
        })
    }

    /// The reports of all members that answer in time.
    pub(super) async fn survey(&self, owner: Process, epochs: &[(CallId, u32)]) -> Vec<Report> {
        let others = self
            .plane()
            .status()
            .members
            .into_keys()
            .filter(|node| *node != self.plane().node_id());
        let asked =
            others.map(|node| timeout(SURVEY_TIMEOUT, self.fetch_report(node, owner, epochs)));
        join_all(asked)
            .await
            .into_iter()
            // A node that does not answer in time has no say.
            .filter_map(|report| report.ok().flatten())
            .collect()
    }

    async fn fetch_report(
        &self,
        node: NodeId,
        owner: Process,
        epochs: &[(CallId, u32)],
    ) -> Option<Report> {
        let mut client = StandbyClient::new(self.plane().channel_to(node)?);
        for _ in 0..ATTEMPTS {
            if let Ok(reply) = client
                .survey(self.plane().to_node(to_wire::survey(owner, epochs)))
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
            // A take-over counts only after the peer has responded, so a standby that is cut off takes nothing away.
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
