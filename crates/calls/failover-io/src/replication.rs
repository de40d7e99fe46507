//! This node's part in failover, and its answers to other nodes.
//!
//! A *survey* asks a node what it knows of a process and its calls, and may ask it to probe other nodes first. An
//! *orphan* is a call that this process is taking over from its *primary*, the process that has carried it.

use std::collections::BTreeSet;
use std::sync::Arc;
use std::time::{Duration, Instant};

use futures::future::join_all;
use tandem_consensus::NodeId;
use tandem_control_plane::ControlPlane;
use tandem_failover::{Health, Process, Rejection, Report, Request, Survey};
use tandem_membership::nodes::Nodes;
use tandem_model::CallId;
use tandem_outbound::{Carriers, LocalGateway, Outbound};
use tandem_tasks::take_fail_point;

use crate::members::members;
use crate::path_watch::PathWatch;
use crate::{CallCopies, client};

/// How long a restarted node waits for the other gateways. Enough for a new TLS connection to another continent.
const RECOVERY_TIMEOUT: Duration = Duration::from_secs(2);
/// The most nodes that one survey can have probed: more than a primary and its standbys.
const MAX_PROBES: usize = 16;

/// The copies of calls at this node, and the surveys by which nodes find out who has a call.
pub struct Replication {
    nodes: Arc<Nodes>,
    gateway: Arc<LocalGateway>,
    carriers: Arc<Carriers>,
    copies: CallCopies,
    paths: PathWatch,
}

impl Replication {
    /// Copies nothing until [`Failover::open`](crate::Failover::open).
    #[must_use]
    pub fn new(nodes: Arc<Nodes>, outbound: &Outbound) -> Self {
        Self {
            copies: CallCopies::new(process_of(&nodes)),
            paths: PathWatch::default(),
            nodes,
            gateway: Arc::clone(outbound.gateway()),
            carriers: Arc::clone(outbound.carriers()),
        }
    }

    pub(crate) fn gateway(&self) -> &LocalGateway {
        &self.gateway
    }

    /// The copies from which calls are continued after a failure.
    #[must_use]
    pub fn copies(&self) -> &CallCopies {
        &self.copies
    }

    /// Notes that the steady audio of a call has stopped. If that happens to several calls at once, this gateway may have
    /// lost its path to their peer, and tries one of them at another gateway.
    pub fn handle_stall(&self, call: &CallId) {
        if self.copies.is_enabled() {
            self.paths.handle_stall(call.clone());
        }
    }

    pub(crate) fn carriers(&self) -> &Carriers {
        &self.carriers
    }

    pub(crate) fn paths(&self) -> &PathWatch {
        &self.paths
    }

    pub(crate) fn nodes(&self) -> &Nodes {
        &self.nodes
    }

    pub(crate) fn plane(&self) -> &ControlPlane {
        self.nodes.plane()
    }

    pub(crate) fn own_process(&self) -> Process {
        process_of(&self.nodes)
    }

    /// Whether another process may still carry an orphan: its primary was only silent, and the peer has not accepted this
    /// process.
    #[must_use]
    pub fn is_contested(&self, call: &CallId) -> bool {
        self.copies.protocol().is_contested(call)
    }

    /// See [`tandem_failover::Protocol::must_give_back`].
    #[must_use]
    pub fn must_give_back(&self, call: &CallId) -> bool {
        self.copies.protocol().must_give_back(call)
    }

    /// Whether the former primary of an orphan has been heard again, or another process has the call.
    #[must_use]
    pub fn is_rival_back(&self, call: &CallId) -> bool {
        self.copies.protocol().is_withdrawn(call)
    }

    /// Asks all gateways once for calls of this node's last process that its journal lacks, and adds those that another
    /// gateway takes care of to [`CallCopies::is_continued`]. Takes at most 2 s.
    pub async fn find_continued(&self, calls: BTreeSet<CallId>) {
        let unknown = calls
            .into_iter()
            .filter(|id| !self.copies.is_continued(id.as_str()));
        let survey = Survey {
            primary: self.own_process(),
            epochs: unknown.map(|id| (id, 0)).collect(),
            ..Survey::default()
        };
        if survey.epochs.is_empty() {
            return;
        }
        let others = members(&self.nodes).others.into_iter();
        let gateways =
            others.filter(|(_, member)| member.is_gateway && member.health != Health::Dead);
        let asked = gateways.map(|(node, _)| self.ask(node, survey.clone(), RECOVERY_TIMEOUT));
        for (_, report) in join_all(asked).await.into_iter().flatten() {
            let continued = self.copies.protocol().continued_elsewhere(report);
            self.copies.add_continued(continued);
        }
    }

    /// Answers the request of another node.
    pub(crate) async fn answer(&self, mut request: Request) -> Result<Report, Rejection> {
        if let Request::Store { batch, .. } = &mut request
            && take_fail_point("copies", self.plane().node_id())
        {
            batch.saved.clear();
            self.copies.protocol().lose_copies(batch.primary);
        }
        if let Request::Survey(survey) = request {
            return self.testify(survey).await;
        }
        self.handle(request)
    }

    fn handle(&self, request: Request) -> Result<Report, Rejection> {
        let reply = self
            .copies
            .protocol()
            .handle_request(request, Instant::now());
        self.copies.wake();
        reply
    }

    /// Answers a survey, after this node has tried to reach the nodes that it names.
    async fn testify(&self, survey: Survey) -> Result<Report, Rejection> {
        let primary = survey.primary;
        let replies = self.probe(&survey).await;
        let mut report = self.handle(Request::Survey(survey))?;
        for (node, reply) in replies {
            report.add_probe(primary, node, reply);
        }
        Ok(report)
    }

    /// The replies of the probed nodes that answer in time.
    async fn probe(&self, survey: &Survey) -> Vec<(NodeId, Report)> {
        if survey.probes.is_empty() {
            return Vec::new();
        }
        let others = members(&self.nodes).others;
        let probes = survey.probes.iter().take(MAX_PROBES).filter_map(|&node| {
            let member = others.get(&node)?;
            let time_limit =
                self.copies
                    .protocol()
                    .probe_timeout(survey.primary, node, member, Instant::now());
            Some(self.ask(node, survey.probe(node), time_limit))
        });
        join_all(probes).await.into_iter().flatten().collect()
    }

    /// `None` if the node does not answer, whatever the cause.
    async fn ask(
        &self,
        node: NodeId,
        survey: Survey,
        time_limit: Duration,
    ) -> Option<(NodeId, Report)> {
        match client::send(self.plane(), node, Request::Survey(survey), time_limit).await {
            Ok(report) => Some((node, report)),
            Err(status) => {
                tracing::debug!(node, code = ?status.code(), "a node has not answered a survey");
                None
            }
        }
    }
}

fn process_of(nodes: &Nodes) -> Process {
    Process {
        node: nodes.plane().node_id(),
        incarnation: nodes.incarnation().0,
    }
}
