//! Decides which nodes are sent a count. No I/O.
//!
//! | The owner | Its counts go to |
//! |---|---|
//! | has used half of a limit | all nodes, at once |
//! | has used less | the collector at once, which passes them on once a minute, or when their sum reaches the half |
//! | has no limit | the collector after some seconds, so that they outlast their node |
//! | has just got its first limit | all nodes, at once |
//!
//! The *collector* is the reachable node with the lowest id, and a voter only if all are. It sends its own counts to the
//! next node in that order.

use std::collections::{BTreeSet, HashSet};

use tandem_consensus::NodeId;
use tandem_membership::nodes::Incarnation;

use crate::QuotaOwner;
use crate::count::{Headroom, Limits};
use crate::informed::Processes;
use crate::ledger::{Ledger, Report, ReportKind};

/// With so few other nodes the collector saves little, so all counts of limited owners are broadcast.
const MAX_BROADCAST_PEERS: usize = 4;
/// How long the counts of an owner without limits stay at their node.
pub(crate) const BACKUP_DELAY_MS: u64 = 9_000;
/// How long the collector holds back the counts of a limited owner. A node that is cut off lacks no older ones.
pub(crate) const SUMMARY_DELAY_MS: u64 = 57_000;
/// How long a collector that has not answered is bypassed. A dead one loses its role within this time.
const BYPASS_MS: u64 = 3_000;

/// The other nodes that are reachable.
#[derive(Clone)]
pub(crate) struct Topology {
    own: NodeId,
    voters: BTreeSet<NodeId>,
    peers: Processes,
}

impl Topology {
    pub(crate) fn new(own: NodeId, voters: BTreeSet<NodeId>) -> Self {
        Self {
            own,
            voters,
            peers: Processes::new(),
        }
    }

    pub(crate) fn add(&mut self, node: NodeId, incarnation: Incarnation) {
        self.peers.insert(node, incarnation);
    }

    pub(crate) fn peers(&self) -> &Processes {
        &self.peers
    }

    /// The node that collects this node's counts.
    pub(crate) fn collector(&self) -> Option<NodeId> {
        self.peers
            .keys()
            .copied()
            .min_by_key(|node| self.rank(*node))
    }

    /// Whether all counts of limited owners go to all nodes.
    pub(crate) fn always_broadcasts(&self) -> bool {
        self.peers.len() <= MAX_BROADCAST_PEERS
    }

    fn is_collector_here(&self) -> bool {
        self.collector()
            .is_none_or(|next| self.rank(self.own) < self.rank(next))
    }

    /// Voters come last, so that a loss of the quorum does not take the collector and its backup with it.
    fn rank(&self, node: NodeId) -> (bool, NodeId) {
        (self.voters.contains(&node), node)
    }
}

/// An owner whose limits are unknown counts as near them, such as a key in the configuration of a node.
pub(crate) fn headroom(
    ledger: &Ledger,
    owner: &QuotaOwner,
    limits: Option<Limits>,
    now: u64,
) -> Headroom {
    limits.map_or(Headroom::Low, |limits| {
        limits.headroom(ledger.totals(owner, now))
    })
}

/// Decides when the counts that are held back are sent.
#[derive(Default)]
pub(crate) struct Router {
    backup: Timer,
    summary: Timer,
    bypass: Timer,
    /// The owners that had no limit when their counts were held back.
    unlimited: HashSet<QuotaOwner>,
}

impl Router {
    /// The reports to send now: one of each kind at most, and no empty one. Call it after each change, and every few
    /// seconds.
    pub(crate) fn route(
        &mut self,
        ledger: &mut Ledger,
        topology: &Topology,
        limits: impl Fn(&QuotaOwner) -> Option<Limits>,
        now: u64,
    ) -> Vec<Report> {
        let is_backup_due = self.backup.expire(BACKUP_DELAY_MS, now);
        let is_summary_due = self.summary.expire(SUMMARY_DELAY_MS, now);
        self.bypass.expire(BYPASS_MS, now);
        if is_backup_due || is_summary_due {
            ledger.review();
        }
        let mut urgent = Report::new(ReportKind::Urgent);
        let mut broadcast = Report::new(ReportKind::Broadcast);
        let mut collect = Report::new(ReportKind::Collect);
        broadcast.destinations = ledger.take_unsent_destinations();
        let requested = ledger.take_requested();
        for owner in ledger.take_unsent() {
            let local_count = ledger.local_count(&owner).copied();
            // After a drop below the half, the others would go on rejecting calls because of the last urgent count.
            let is_needed_by_all =
                requested.contains(&owner) || local_count.is_some_and(|count| count.was_urgent);
            let was_unlimited = self.unlimited.remove(&owner);
            let report = match headroom(ledger, &owner, limits(&owner), now) {
                Headroom::Low => &mut urgent,
                Headroom::Ample if topology.always_broadcasts() => &mut urgent,
                // No node knows the sum yet, and the limit is not enforced while the counts pass through the collector.
                Headroom::Ample if was_unlimited => &mut broadcast,
                // Not urgent, or the nodes would keep asking each other for as long as the owner has calls.
                Headroom::Ample | Headroom::Unlimited if is_needed_by_all => &mut broadcast,
                Headroom::Ample if is_summary_due || self.bypass.is_running() => &mut broadcast,
                Headroom::Ample => {
                    if topology.is_collector_here() {
                        self.summary.start(now);
                    }
                    &mut collect
                }
                Headroom::Unlimited if is_backup_due => {
                    self.unlimited.insert(owner.clone());
                    &mut collect
                }
                Headroom::Unlimited => {
                    if local_count.is_some() {
                        self.backup.start(now);
                    }
                    self.unlimited.insert(owner);
                    continue;
                }
            };
            ledger.fill(report, &owner, now);
        }
        let mut reports = vec![urgent, broadcast, collect];
        reports.retain(|report| !report.is_empty());
        reports
    }

    /// Has the counts of limited owners broadcast for a while, including those that the collector has missed.
    pub(crate) fn bypass_collector(&mut self, ledger: &mut Ledger, now: u64) {
        self.bypass.start(now);
        ledger.review();
    }
}

#[derive(Default)]
struct Timer {
    started_at: Option<u64>,
}

impl Timer {
    /// A running timer keeps its start.
    fn start(&mut self, now: u64) {
        self.started_at.get_or_insert(now);
    }

    fn is_running(&self) -> bool {
        self.started_at.is_some()
    }

    /// Stops the timer if it has run for `delay_ms`, or the clock was set back as far. Returns whether it did so.
    fn expire(&mut self, delay_ms: u64, now: u64) -> bool {
        self.started_at
            .take_if(|started_at| now.abs_diff(*started_at) >= delay_ms)
            .is_some()
    }
}
