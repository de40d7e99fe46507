//! The state of a node in its cluster.

use std::time::Duration;

use metrics::{Unit, describe_gauge, gauge};

const STALENESS: &str = "tandem_staleness_seconds";
const REVISION_LAG: &str = "tandem_revision_lag";
const OLDEST_REVISION: &str = "tandem_history_oldest_revision";
const IS_LEADER: &str = "tandem_is_leader";
const TERM: &str = "tandem_term";
const LAG: &str = "tandem_apply_lag_entries";
const LOG_STOPPED: &str = "tandem_log_stopped";
const WRITABLE: &str = "tandem_cluster_writable";
const VOTERS: &str = "tandem_voters";
const JOURNALS_DIFFERING: &str = "tandem_journals_differing";

pub(super) fn describe() {
    describe_gauge!(
        STALENESS,
        Unit::Seconds,
        "Age of the oldest change that this node may lack; +Inf before the first contact with a leader"
    );
    describe_gauge!(
        REVISION_LAG,
        Unit::Count,
        "Revisions that this node is behind the leader"
    );
    describe_gauge!(
        IS_LEADER,
        Unit::Count,
        "1 if this node is the leader, otherwise 0"
    );
    describe_gauge!(
        OLDEST_REVISION,
        Unit::Count,
        "Revision up to which this node has compacted its journal; 0 before the first compaction"
    );
    describe_gauge!(TERM, Unit::Count, "Raft term of this node");
    describe_gauge!(
        LAG,
        Unit::Count,
        "Log entries that this node has received and not yet applied"
    );
    describe_gauge!(
        LOG_STOPPED,
        Unit::Count,
        "1 if this node's log has stopped and accepts no changes, otherwise 0"
    );
    describe_gauge!(
        WRITABLE,
        Unit::Count,
        "1 if the cluster can record changes, as far as this node knows, otherwise 0"
    );
    describe_gauge!(VOTERS, Unit::Count, "Members with a vote");
    describe_gauge!(
        JOURNALS_DIFFERING,
        Unit::Count,
        "Members whose journal differs from the leader's"
    );
}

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
    gauge!(STALENESS).set(staleness.unwrap_or(f64::INFINITY));
    gauge!(REVISION_LAG).set(gauges.revision_lag as f64);
    gauge!(OLDEST_REVISION).set(gauges.oldest_revision as f64);
    gauge!(IS_LEADER).set(f64::from(gauges.is_leader));
    gauge!(TERM).set(gauges.term as f64);
    gauge!(LAG).set(gauges.lag as f64);
    gauge!(LOG_STOPPED).set(f64::from(gauges.has_stopped));
    gauge!(WRITABLE).set(f64::from(gauges.can_write));
    gauge!(VOTERS).set(gauges.voters as f64);
    gauge!(JOURNALS_DIFFERING).set(gauges.differing_journals as f64);
}
