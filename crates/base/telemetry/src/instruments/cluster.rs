//! The state of a node in its cluster.

use std::time::Duration;

use metrics::gauge;

use super::metric;

/// State of a node in its cluster.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct ClusterGauges {
    /// Age of the oldest change that the node may lack; `None` if it has never heard a leader.
    pub staleness: Option<Duration>,
    /// Revisions that the node is behind the leader.
    pub revision_lag: u64,
    /// The revision up to which the node has compacted its journal.
    pub oldest_revision: u64,
    /// Whether the node leads.
    pub is_leader: bool,
    /// Current term of the node.
    pub term: u64,
    /// Log entries that the node has received but not applied.
    pub lag: u64,
    /// Whether the node's log has stopped, so that it accepts no changes.
    pub has_stopped: bool,
    /// Whether the cluster can record changes.
    pub can_write: bool,
    /// Members with a vote.
    pub voters: usize,
    /// Members whose journal differs from the leader's.
    pub differing_journals: usize,
}

/// Sets the state of this node in its cluster.
pub fn cluster(gauges: &ClusterGauges) {
    let staleness = gauges.staleness.map(|since| since.as_secs_f64());
    gauge!(metric::STALENESS_SECONDS).set(staleness.unwrap_or(f64::INFINITY));
    gauge!(metric::REVISION_LAG).set(gauges.revision_lag as f64);
    gauge!(metric::HISTORY_OLDEST_REVISION).set(gauges.oldest_revision as f64);
    gauge!(metric::IS_LEADER).set(f64::from(gauges.is_leader));
    gauge!(metric::TERM).set(gauges.term as f64);
    gauge!(metric::APPLY_LAG_ENTRIES).set(gauges.lag as f64);
    gauge!(metric::LOG_STOPPED).set(f64::from(gauges.has_stopped));
    gauge!(metric::CLUSTER_WRITABLE).set(f64::from(gauges.can_write));
    gauge!(metric::VOTERS).set(gauges.voters as f64);
    gauge!(metric::JOURNALS_DIFFERING).set(gauges.differing_journals as f64);
}
