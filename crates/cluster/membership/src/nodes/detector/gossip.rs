//! The newest report of each member, in the order in which this node has learnt them.
//!
//! A *report* is a member's heartbeat with a version. *Neighbours*, the few members that probe this node all the time,
//! read this sequence, each with a cursor of its own. So a report crosses each link once, and a cluster in which
//! nothing changes has next to nothing to tell.
//!
//! This node *holds* a neighbour's request for a moment before it answers. An *urgent* report, one with a new state or
//! a clearly different load, ends that wait.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;
use std::time::Duration;

use tandem_consensus::NodeId;
use tandem_dispatch::placement::Load;

use crate::nodes::report::{Cursor, Report};
use crate::nodes::{Heartbeat, Incarnation};

/// The least time between two reports that differ only in load.
const LOAD_PAUSE: Duration = Duration::from_secs(1);
/// A change in the number of calls is urgent if it reaches the node's call limit divided by this. That is 5 %, the step
/// in which placement compares loads.
const CALL_STEPS: u32 = 20;
/// The change of processor use, in thousandths, that is urgent at a node with calls. Smaller ones are mostly noise.
const CPU_STEP: u32 = 150;

/// The reports that this node passes on, including its own.
#[derive(Debug)]
pub(super) struct Gossip {
    own: NodeId,
    incarnation: Incarnation,
    entries: BTreeMap<NodeId, Entry>,
    /// The position of the newest entry.
    position: u64,
    /// The position of the newest entry for which held requests are answered early.
    urgent_position: u64,
}

#[derive(Debug)]
struct Entry {
    report: Arc<Report>,
    position: u64,
}

impl Gossip {
    pub(super) fn new(own: NodeId, incarnation: Incarnation) -> Self {
        Self {
            own,
            incarnation,
            entries: BTreeMap::new(),
            position: 0,
            urgent_position: 0,
        }
    }

    pub(super) fn incarnation(&self) -> Incarnation {
        self.incarnation
    }

    pub(super) fn of(&self, node: NodeId) -> Option<&Arc<Report>> {
        self.entries.get(&node).map(|entry| &entry.report)
    }

    pub(super) fn remove(&mut self, node: NodeId) {
        self.entries.remove(&node);
    }

    /// Makes this node's state a new report if it is worth passing on. Returns the version of the newest one.
    pub(super) fn publish(
        &mut self,
        heartbeat: &Heartbeat,
        missed: &BTreeSet<NodeId>,
        members: usize,
    ) -> u64 {
        let last = self.of(self.own);
        let is_due = last.is_none_or(|last| {
            let age = heartbeat.uptime.saturating_sub(last.heartbeat.uptime);
            last.missed != *missed
                || has_other_state(&last.heartbeat, heartbeat)
                || (age >= LOAD_PAUSE && has_other_load(last.heartbeat.load, heartbeat.load))
                || turn(&last.heartbeat, members) != turn(heartbeat, members)
        });
        let version = last.map_or(0, |last| last.version);
        if !is_due {
            return version;
        }
        let version = version.saturating_add(1);
        let report = Report {
            heartbeat: heartbeat.clone(),
            version,
            missed: missed.clone(),
        };
        self.append(self.own, Arc::new(report));
        version
    }

    /// Stores the report of another member if it is newer than the known one. Returns whether it was.
    pub(super) fn learn(&mut self, node: NodeId, report: &Arc<Report>) -> bool {
        // Two processes of a node may have used the same version. All members must then prefer the same one.
        let order = |report: &Report| (report.version, report.heartbeat.incarnation.0);
        let is_newer = self.of(node).is_none_or(|old| order(old) < order(report));
        if is_newer {
            self.append(node, Arc::clone(report));
        }
        is_newer
    }

    /// Takes a report about this node. If it is one of an earlier process, the versions continue after it, as the
    /// sequence numbers of OSPF do (RFC 2328 §13.4). So the order needs neither a clock nor a disk.
    pub(super) fn supersede(&mut self, earlier: &Report) {
        let Some(own) = self.of(self.own) else {
            return;
        };
        if earlier.heartbeat.incarnation != self.incarnation && earlier.version >= own.version {
            let report = Report {
                version: earlier.version.saturating_add(1),
                ..Report::clone(own)
            };
            self.append(self.own, Arc::new(report));
            self.urgent_position = self.position;
        }
    }

    /// The reports of other members after a cursor.
    pub(super) fn after(&self, cursor: Cursor) -> Vec<(NodeId, Arc<Report>)> {
        if cursor == self.end() {
            return Vec::new();
        }
        self.entries
            .iter()
            .filter(|(node, entry)| **node != self.own && cursor.lacks(self.at(entry.position)))
            .map(|(node, entry)| (*node, Arc::clone(&entry.report)))
            .collect()
    }

    /// The cursor of a reader that has all reports.
    pub(super) fn end(&self) -> Cursor {
        self.at(self.position)
    }

    /// The place of the newest urgent report.
    pub(super) fn last_urgent(&self) -> Cursor {
        self.at(self.urgent_position)
    }

    fn at(&self, position: u64) -> Cursor {
        Cursor {
            incarnation: self.incarnation,
            position,
        }
    }

    fn append(&mut self, node: NodeId, report: Arc<Report>) {
        self.position += 1;
        let is_urgent = self.of(node).is_none_or(|old| {
            old.missed != report.missed
                || has_other_state(&old.heartbeat, &report.heartbeat)
                || has_other_load(old.heartbeat.load, report.heartbeat.load)
        });
        if is_urgent {
            self.urgent_position = self.position;
        }
        let position = self.position;
        self.entries.insert(node, Entry { report, position });
    }
}

fn has_other_state(old: &Heartbeat, new: &Heartbeat) -> bool {
    old.incarnation != new.incarnation
        || old.is_ready != new.is_ready
        || old.is_draining != new.is_draining
        || old.is_healthy != new.is_healthy
        || old.facts != new.facts
        || old.held_ips != new.held_ips
        || old.lost_paths != new.lost_paths
}

/// Whether placement might decide differently with the new load.
fn has_other_load(old: Load, new: Load) -> bool {
    let has_calls = old.calls > 0 || new.calls > 0;
    old.is_full() != new.is_full()
        || old.calls.abs_diff(new.calls) >= (new.most_calls / CALL_STEPS).max(1)
        || (has_calls && old.cpu_permille.abs_diff(new.cpu_permille) >= CPU_STEP)
}

/// Changes once in as many seconds as the cluster has members. Each node renews its report then, so the whole cluster
/// renews one a second, whatever its size. The random incarnation keeps the nodes from renewing at the same time.
fn turn(heartbeat: &Heartbeat, members: usize) -> u64 {
    let seconds = heartbeat
        .uptime
        .as_secs()
        .wrapping_add(heartbeat.incarnation.0);
    seconds / members.max(1) as u64
}
