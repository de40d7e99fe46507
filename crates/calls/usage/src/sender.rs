//! The task that sends counts to other nodes. A node that may have missed some gets all counts in a *catch-up*.

use std::sync::Arc;
use std::time::Duration;

use futures::future::{join, join_all};
use tandem_consensus::NodeId;
use tandem_model::Revision;
use tandem_tasks::{CancellationToken, coarse_interval};
use tokio::time::{Instant, sleep, sleep_until};

use crate::count::{Count, Headroom, Reach};
use crate::informed::{Informed, Processes};
use crate::ledger::{Report, ReportKind};
use crate::router::{Router, Topology, headroom};
use crate::{Usage, now_ms};

/// The pause after a report, in which further changes gather.
const REPORT_PAUSE: Duration = Duration::from_millis(5);
/// How often all counts are sent to the nodes that may have missed a report.
const CATCH_UP_INTERVAL: Duration = Duration::from_secs(3);
/// The shortest time between two checks of all counts against changed limits.
const REVIEW_PAUSE: Duration = Duration::from_millis(50);

pub(crate) struct Sender {
    usage: Arc<Usage>,
    router: Router,
    informed: Informed,
    collector: Option<NodeId>,
}

impl Sender {
    pub(crate) fn new(usage: Arc<Usage>) -> Self {
        Self {
            usage,
            router: Router::default(),
            informed: Informed::default(),
            collector: None,
        }
    }

    /// Sends nothing while no count changes and all nodes have the last report.
    pub(crate) async fn run(mut self, stopping: CancellationToken) {
        stopping.run_until_cancelled(self.send_changes()).await;
        self.hand_over().await;
    }

    async fn send_changes(&mut self) {
        let usage = Arc::clone(&self.usage);
        let plane = usage.nodes.plane();
        let mut catch_ups = coarse_interval(CATCH_UP_INTERVAL);
        let mut reviewed = plane.revision();
        let mut next_review = Instant::now();
        loop {
            let mut is_catch_up_due = false;
            tokio::select! {
                () = usage.changed.notified() => {}
                _ = catch_ups.tick() => is_catch_up_due = true,
                () = revision_after(&usage, reviewed, next_review) => {
                    // An owner may have got its first limit, or a lower one.
                    reviewed = plane.revision();
                    next_review = Instant::now() + REVIEW_PAUSE;
                    usage.ledger().review();
                }
            }
            let topology = usage.topology();
            // A collector needs the counts that are held back during its absence, and no report notices that.
            self.informed.retain(topology.peers());
            let has_new_collector = self.follow_collector(&topology);
            self.send_reports(&topology).await;
            if is_catch_up_due || has_new_collector {
                self.catch_up(&topology).await;
            }
            sleep(REPORT_PAUSE).await;
        }
    }

    /// Returns whether another node has become the collector. It lacks the counts that the former one was sent.
    fn follow_collector(&mut self, topology: &Topology) -> bool {
        let former = std::mem::replace(&mut self.collector, topology.collector());
        let Some(collector) = self.collector.filter(|node| Some(*node) != former) else {
            return false;
        };
        tracing::debug!(collector, "another node collects the counts of usage");
        self.informed.forget(collector);
        true
    }

    async fn send_reports(&mut self, topology: &Topology) {
        let usage = &*self.usage;
        let limits = usage.limits_reader();
        let reports = self
            .router
            .route(&mut usage.ledger(), topology, limits, now_ms());
        let collector = topology.collector();
        let send = |report: Report| async move {
            let kind = report.kind;
            let mut receivers = topology.peers().clone();
            if kind == ReportKind::Collect {
                receivers.retain(|node, _| Some(*node) == collector);
            }
            (kind, usage.exchange(report, receivers).await)
        };
        let outcomes = join_all(reports.into_iter().map(send)).await;
        for (kind, reached) in outcomes {
            self.note_outcome(kind, &reached);
        }
    }

    fn note_outcome(&mut self, kind: ReportKind, reached: &Processes) {
        if kind != ReportKind::Collect {
            self.informed.retain(reached);
        } else if let Some(collector) = self.collector.filter(|_| reached.is_empty()) {
            tracing::debug!(collector, "bypassing a silent collector of usage");
            self.informed.forget(collector);
            self.router
                .bypass_collector(&mut self.usage.ledger(), now_ms());
            self.usage.changed.notify_one();
        }
    }

    async fn catch_up(&mut self, topology: &Topology) {
        let (collectors, others) = self
            .informed
            .lacking(topology.peers().clone())
            .into_iter()
            .partition(|(node, _)| topology.collector() == Some(*node));
        let (collectors, others) = join(
            self.send_catch_up(topology, collectors, |_| true),
            self.send_catch_up(topology, others, |count| count.reach == Reach::All),
        )
        .await;
        self.informed.note_catch_up(collectors);
        self.informed.note_catch_up(others);
    }

    /// Returns the nodes that lack nothing now. `is_needed` selects among this node's own counts.
    async fn send_catch_up(
        &self,
        topology: &Topology,
        nodes: Processes,
        is_needed: fn(&Count) -> bool,
    ) -> Processes {
        if nodes.is_empty() {
            return nodes;
        }
        let report = self.catch_up_report(topology, is_needed);
        if report.is_empty() {
            return nodes;
        }
        tracing::debug!(nodes = ?nodes.keys(), "sending all counts of usage");
        self.usage.exchange(report, nodes).await
    }

    /// Includes the counts that their own node will not send: it is lost, or relies on this node's broadcast.
    fn catch_up_report(&self, topology: &Topology, is_needed: fn(&Count) -> bool) -> Report {
        let own = self.usage.nodes.plane().node_id();
        let limits = self.usage.limits_reader();
        let ledger = self.usage.ledger();
        let now = now_ms();
        ledger.catch_up_report(
            |owner, node, count| {
                let is_missing = if node == own {
                    is_needed(count)
                } else {
                    !topology.peers().contains_key(&node)
                };
                is_missing || headroom(&ledger, owner, limits(owner), now) == Headroom::Low
            },
            now,
        )
    }

    /// Sends all nodes the counts that they may lack, because this node may never come back.
    async fn hand_over(&self) {
        let topology = self.usage.topology();
        let mut report = self
            .usage
            .ledger()
            .catch_up_report(|_, _, count| count.reach != Reach::All, now_ms());
        report.kind = ReportKind::Broadcast;
        if !report.is_empty() {
            self.usage.exchange(report, topology.peers().clone()).await;
        }
    }
}

/// Resolves when the catalog is past `known`, but not before `earliest`.
async fn revision_after(usage: &Usage, known: Revision, earliest: Instant) {
    sleep_until(earliest).await;
    // This only fails once the log is closed. One more review does no harm then.
    let _ = usage
        .nodes
        .plane()
        .wait_for(known.next(), Duration::MAX)
        .await;
}
