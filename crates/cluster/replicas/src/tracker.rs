//! Tracks where the copies of each node's data are.
//!
//! Some data on a node's disk is outside the log, and needs a copy at a second node. Each node sends the Raft
//! voters a *report*: which databases have its other copies, and which kinds of data have none. So the leader can
//! refuse to remove a member that has the last copy of some data, even while that member is down.

use std::collections::{BTreeMap, BTreeSet};
use std::io::{self, ErrorKind};
use std::path::{Path, PathBuf};
use std::sync::{Arc, Mutex};
use std::time::{Duration, Instant};

use futures::future::{join, join_all};
use prost::Message as _;
use tandem_membership::nodes::{Admission, Incarnation, Nodes};
use tandem_model::Timestamp;
use tandem_peers::NodeId;
use tandem_tasks::{Spawner, coarse_sleep, lock};
use tandem_wire::internal::outboxes_client::OutboxesClient;
use tandem_wire::internal::{HandOverRequest, ListReportsRequest, ReplicaReport, ReplicaReports};
use tokio::task::spawn_blocking;
use tokio::time::timeout;

use crate::reports::Reports;
use crate::{Availability, Candidates, Content, ReplicatedData};

/// How often a node looks whether its report has changed. Nothing is sent unless it has.
const REPORT_INTERVAL: Duration = Duration::from_secs(1);
const REPORT_TIMEOUT: Duration = Duration::from_secs(1);
/// How long a removal lets a running node hand its data on. A forwarded write has 3 s in all.
const REMOVAL_TIMEOUT: Duration = Duration::from_secs(1);

/// A node that is still a member this long after it was asked to leave takes calls again: its removal has failed.
const REMOVAL_DRAIN_TIME: Duration = Duration::from_secs(15);

/// Reports the replicas of this node's data to the voters, and guards the last copies of all nodes.
pub struct ReplicaTracker {
    nodes: Arc<Nodes>,
    data: Mutex<Vec<Arc<dyn ReplicatedData>>>,
    own: Mutex<ReplicaReport>,
    /// At a voter those of all nodes, and else only this node's.
    reports: Mutex<Reports>,
    retention: Duration,
    /// When this node began to refuse calls for its removal.
    drained_at: Mutex<Option<Instant>>,
}

/// A member has data that no other member has.
#[derive(Clone, PartialEq, Eq, Debug, thiserror::Error)]
#[error("node {node} has the last copy of some {kinds}: {}, or use --force to give them up", remedy(*.is_running))]
pub struct LastCopy {
    node: NodeId,
    kinds: String,
    is_running: bool,
}

impl LastCopy {
    fn check(node: NodeId, kinds: &[String], is_running: bool) -> Result<(), Self> {
        if kinds.is_empty() {
            return Ok(());
        }
        tracing::debug!(node, ?kinds, "a removal would lose data");
        Err(Self {
            node,
            kinds: kinds.join(" and "),
            is_running,
        })
    }
}

fn remedy(is_running: bool) -> &'static str {
    if is_running {
        "try again when it has copied them, which needs a running member in the regions that they may go to"
    } else {
        "start it, so that it can copy them"
    }
}

/// The reports that each voter's process has received from this node.
type Delivered = BTreeMap<NodeId, (Option<Incarnation>, Reports)>;

impl ReplicaTracker {
    /// Reads the saved reports from `dir`, and starts the task that exchanges them. `database` is the random id of this
    /// node's database of call records, and `retention` the time for which that keeps their statistics.
    pub async fn start(
        nodes: Arc<Nodes>,
        dir: &Path,
        database: u64,
        retention: Duration,
        tasks: &Spawner,
    ) -> Arc<Self> {
        let path = dir.join("replica-reports");
        let own = ReplicaReport {
            node: nodes.plane().node_id(),
            database,
            ..ReplicaReport::default()
        };
        let tracker = Arc::new(Self {
            nodes,
            data: Mutex::default(),
            own: Mutex::new(own),
            drained_at: Mutex::default(),
            reports: Mutex::new(read(&path).await),
            retention,
        });
        if tracker.nodes.plane().cluster().is_some() {
            tasks.spawn(
                "reports of replicas",
                Arc::clone(&tracker).keep_reporting(path),
            );
        }
        tracker
    }

    /// Includes `data` in this node's reports and hand-overs.
    pub fn add(&self, data: Arc<dyn ReplicatedData>) {
        lock(&self.data).push(data);
    }

    /// Copies all data whose other copy is at no running node, for at most `time_limit`.
    pub async fn hand_over(&self, time_limit: Duration) {
        let all_data = lock(&self.data).clone();
        let all = join_all(all_data.iter().map(|data| data.hand_over()));
        if timeout(time_limit, all).await.is_err() {
            tracing::debug!(?time_limit, "not all outboxes were handed on in time");
        }
    }

    /// Sends the voters this node's last report, and lets go of the data. Call it after its writers have stopped.
    /// Returns the kinds of data of which the node has the last copy.
    pub async fn close(&self) -> Vec<String> {
        let last_copies = self.own_report().last_copies;
        if self.nodes.plane().cluster().is_some() {
            if !last_copies.is_empty() {
                tracing::warn!(kinds = ?last_copies, "this node stops with the last copy of some data: keep its disk");
            }
            self.inform_voters(&mut Delivered::new()).await;
        }
        lock(&self.data).clear();
        last_copies
    }

    /// Checks that the removal of a member loses nothing. A running one first hands its data on. Call it on the leader.
    ///
    /// # Errors
    /// [`LastCopy`].
    pub async fn check_removal(&self, node: NodeId) -> Result<(), LastCopy> {
        let Some(report) = self.ask_to_hand_over(node).await else {
            return self.check_removal_of_stopped(node);
        };
        let kinds = report.last_copies.clone();
        self.merge(vec![report]);
        LastCopy::check(node, &kinds, true)
    }

    /// Like [`Self::check_removal`], for a member that does not run. Its last report decides.
    ///
    /// # Errors
    /// [`LastCopy`].
    pub fn check_removal_of_stopped(&self, node: NodeId) -> Result<(), LastCopy> {
        let kinds = Vec::from_iter(self.current_reports().last_copies(node));
        LastCopy::check(node, &kinds, false)
    }

    /// Why call records since a time may be missing from every answer, in sentences for the operator. Only voters know.
    #[must_use]
    pub fn lost_records(&self, since: Timestamp) -> Vec<String> {
        describe_losses(&self.current_reports(), Content::CallRecords, since)
    }

    /// Like [`Self::lost_records`] for any content, and any other node asks a voter. `None` if no voter answers.
    pub async fn fetch_losses(&self, content: Content, since: Timestamp) -> Option<Vec<String>> {
        let reports = self.reports_of_voter(&BTreeSet::new()).await?;
        Some(describe_losses(&reports, content, since))
    }

    /// Why an answer without the `absent` members is incomplete, in sentences for the operator. An absent member is a gap
    /// unless the others have all of its content. Every answer that is gathered from all nodes is judged here.
    pub async fn gaps(&self, content: Content, absent: &BTreeSet<NodeId>) -> Vec<String> {
        if absent.is_empty() {
            return Vec::new();
        }
        let reports = self.reports_of_voter(absent).await.unwrap_or_default();
        let name = content.name();
        reports
            .gaps(content, absent)
            .into_iter()
            .map(|node| format!("node {node} has not answered, and may have the only copy of some {name}: start it"))
            .collect()
    }

    /// Whether this node has content that no other node has.
    #[must_use]
    pub fn has_last_copies(&self, content: Content) -> bool {
        let all_data = lock(&self.data).clone();
        all_data
            .iter()
            .any(|data| data.content() == content && data.has_last_copies())
    }

    /// Whether all other members answer.
    #[must_use]
    pub fn are_all_running(&self) -> bool {
        Candidates::of(&self.nodes).down().next().is_none()
    }

    /// Whether this node is the only member.
    #[must_use]
    pub fn is_alone(&self) -> bool {
        Candidates::of(&self.nodes).is_empty()
    }

    /// The reports of all nodes. `None` if this node is no voter, and none answers. The `absent` are not asked.
    async fn reports_of_voter(&self, absent: &BTreeSet<NodeId>) -> Option<Reports> {
        let plane = self.nodes.plane();
        let voters = plane.voters();
        if plane.cluster().is_none() || voters.contains_key(&plane.node_id()) {
            return Some(self.current_reports());
        }
        let running: Vec<_> = Candidates::of(&self.nodes)
            .running()
            .map(|member| member.node)
            .filter(|node| voters.contains_key(node) && !absent.contains(node))
            .collect();
        for voter in running {
            if let Some(reports) = self.fetch_reports(voter).await {
                return Some(reports);
            }
        }
        None
    }

    async fn fetch_reports(&self, voter: NodeId) -> Option<Reports> {
        let list = |channel| async {
            OutboxesClient::new(channel)
                .list_reports(ListReportsRequest {})
                .await
        };
        let listed = self
            .nodes
            .peers()
            .call(voter, REPORT_TIMEOUT, list)
            .await
            .ok()?;
        let mut reports = Reports::default();
        reports.merge(listed.reports);
        Some(reports)
    }

    pub(crate) fn is_member(&self, node: NodeId) -> bool {
        self.nodes.plane().membership_with(node).is_some()
    }

    pub(crate) fn merge(&self, reports: Vec<ReplicaReport>) {
        lock(&self.reports).merge(reports);
    }

    pub(crate) async fn hand_over_for_removal(&self) -> ReplicaReport {
        // A voter that has just joined may lack the reports of stopped nodes, which only this node has.
        let mut delivered = Delivered::new();
        let inform = timeout(REMOVAL_TIMEOUT, self.inform_voters(&mut delivered));
        // A voter that is too slow gets them with the next regular report.
        let _ = join(self.hand_over(REMOVAL_TIMEOUT), inform).await;
        let report = self.own_report();
        // A removed node learns of that only after seconds, and the records of its new calls would reach nobody.
        let is_last_voter = self.nodes.plane().voters().keys().eq([&report.node]);
        if report.last_copies.is_empty() && !is_last_voter && !self.nodes.is_draining() {
            self.nodes.set_admission(Admission::Drained);
            *lock(&self.drained_at) = Some(Instant::now());
        }
        report
    }

    fn resume_after_failed_removal(&self) {
        let plane = self.nodes.plane();
        let has_failed = |at: &mut Instant| {
            at.elapsed() >= REMOVAL_DRAIN_TIME
                && plane.hears_leader()
                && self.is_member(plane.node_id())
        };
        if lock(&self.drained_at).take_if(has_failed).is_some() {
            tracing::debug!("this node is still a member, and takes calls again");
            self.nodes.set_admission(Admission::Open);
        }
    }

    /// `None` if the node does not answer.
    async fn ask_to_hand_over(&self, node: NodeId) -> Option<ReplicaReport> {
        if node == self.nodes.plane().node_id() {
            return Some(self.hand_over_for_removal().await);
        }
        if Candidates::of(&self.nodes).get(node)?.availability == Availability::Down {
            return None;
        }
        let ask = |channel| async {
            OutboxesClient::new(channel)
                .hand_over(HandOverRequest {})
                .await
        };
        self.nodes
            .peers()
            .call(node, REMOVAL_TIMEOUT + REPORT_TIMEOUT, ask)
            .await
            .ok()
    }

    /// Updates this node's report from its data, and returns it. Its time changes only with its content.
    fn own_report(&self) -> ReplicaReport {
        let all_data = lock(&self.data).clone();
        let replicas_of = |content| -> Vec<u64> {
            all_data
                .iter()
                .filter(|data| data.content() == content)
                .flat_map(|data| data.replicas())
                .collect()
        };
        let last_copies = all_data
            .iter()
            .filter(|data| data.has_last_copies())
            .map(|data| data.content().name().to_owned());
        let mut own = lock(&self.own);
        let current = ReplicaReport {
            replicas: replicas_of(Content::CallRecords),
            recording_replicas: replicas_of(Content::Recordings),
            last_copies: last_copies.collect(),
            ..own.clone()
        };
        if current != *own || own.unix_nanos == 0 {
            let unix_nanos = tandem_telemetry::now().unix_nanos.max(own.unix_nanos + 1);
            *own = ReplicaReport {
                unix_nanos,
                ..current
            };
        }
        own.clone()
    }

    /// Updates the reports for the members that have left or returned, and returns them.
    pub(crate) fn current_reports(&self) -> Reports {
        let mut reports = lock(&self.reports);
        // Without the log, every node would seem to have left.
        if self.nodes.plane().has_log() {
            // No loss is forgotten by a clock that may be wrong.
            let confirmed = self.nodes.peers().clock().confirmed_now();
            reports.follow_members(
                |node| self.is_member(node),
                confirmed.map_or(Duration::MAX, |_| self.retention),
                tandem_telemetry::now(),
            );
        }
        reports.clone()
    }

    async fn keep_reporting(self: Arc<Self>, path: PathBuf) {
        let mut delivered = Delivered::new();
        let mut saved = lock(&self.reports).clone();
        loop {
            // First, so that all data is added before the first report.
            coarse_sleep(REPORT_INTERVAL).await;
            self.resume_after_failed_removal();
            let reports = self.inform_voters(&mut delivered).await;
            // A full disk is reported by the log, and the write is tried again.
            if reports != saved && save(&path, &reports).await.is_ok() {
                saved = reports;
            }
        }
    }

    /// Sends all known reports to the running voters that lack them, so that a new voter also learns of stopped nodes.
    async fn inform_voters(&self, delivered: &mut Delivered) -> Reports {
        self.merge(vec![self.own_report()]);
        let reports = self.current_reports();
        let voters = self.nodes.plane().voters();
        delivered.retain(|node, _| voters.contains_key(node));
        let incarnation = |node| {
            self.nodes
                .heartbeat_of(node)
                .map(|(heartbeat, _)| heartbeat.incarnation)
        };
        let lacking: Vec<_> = Candidates::of(&self.nodes)
            .running()
            .filter(|member| voters.contains_key(&member.node))
            .map(|voter| (voter.node, (incarnation(voter.node), reports.clone())))
            .filter(|(voter, delivery)| delivered.get(voter) != Some(delivery))
            .collect();
        let outcomes = join_all(lacking.iter().map(|(voter, _)| self.send(*voter, &reports))).await;
        delivered.extend(
            lacking
                .into_iter()
                .zip(outcomes)
                .filter_map(|(delivery, is_sent)| is_sent.then_some(delivery)),
        );
        reports
    }

    async fn send(&self, voter: NodeId, reports: &Reports) -> bool {
        let message = ReplicaReports {
            reports: reports.all(),
        };
        let report = |channel| async { OutboxesClient::new(channel).report(message).await };
        self.nodes
            .peers()
            .call(voter, REPORT_TIMEOUT, report)
            .await
            .is_ok()
    }
}

fn describe_losses(reports: &Reports, content: Content, since: Timestamp) -> Vec<String> {
    let name = content.name();
    let remedy = if content == Content::CallRecords {
        ": ask for a later period"
    } else {
        ""
    };
    reports
        .losses(content, since)
        .into_iter()
        .map(|node| format!("node {node} has left the cluster or lost its disk with the last copy of some {name}{remedy}"))
        .collect()
}

/// A damaged file is reported and replaced: running nodes send their reports again.
async fn read(path: &Path) -> Reports {
    let saved = tokio::fs::read(path)
        .await
        .and_then(|bytes| Ok(ReplicaReports::decode(&*bytes)?));
    if let Err(error) = &saved
        && error.kind() != ErrorKind::NotFound
    {
        tracing::error!(%error, path = %path.display(), "the reports of replicas cannot be read");
    }
    let mut reports = Reports::default();
    reports.merge(saved.unwrap_or_default().reports);
    reports
}

async fn save(path: &Path, reports: &Reports) -> io::Result<()> {
    let path = path.to_owned();
    let bytes = ReplicaReports {
        reports: reports.all(),
    }
    .encode_to_vec();
    spawn_blocking(move || tandem_disk::replace(&path, &bytes)).await?
}
