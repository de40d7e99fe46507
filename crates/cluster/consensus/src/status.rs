//! The cluster as one node sees it.

use std::collections::BTreeMap;
use std::time::Duration;

use openraft::async_runtime::watch::WatchReceiver;
use openraft::{RaftMetrics, ServerState};
use tandem_catalog::Cut;
use tandem_model::Revision;

use crate::context::NodeContext;
use crate::freshness::{CONTACT_TIMEOUT, unaware_for};
use crate::lead::leader;
use crate::member::Member;
use crate::submit::NotApplied;
use crate::types::{DiskId, NodeId, RaftId, TypeConfig};

/// The present role of a node.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Role {
    /// Decides and replicates changes.
    Leader,
    /// Follows the log and votes.
    Follower,
    /// Follows the log without a vote.
    Learner,
    /// Requests votes.
    Candidate,
    /// The log has stopped.
    Stopped,
}

/// The cluster as one node sees it.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct Status {
    /// The id of this node.
    pub node_id: NodeId,
    /// The id of its data directory.
    pub disk: DiskId,
    /// The role of this node.
    pub state: Role,
    /// The present term.
    pub term: u64,
    /// The leader, as far as this node knows.
    pub leader: Option<NodeId>,
    /// Index of the last log entry; `None` for an empty log.
    pub last_log_index: Option<u64>,
    /// Index of the last applied entry; `None` before the first.
    pub applied_index: Option<u64>,
    /// The catalog's revision.
    pub revision: Revision,
    /// All members.
    pub members: BTreeMap<NodeId, MemberStatus>,
    /// Time since the last message of the leader, or on the leader itself since a quorum responded. `None` before the
    /// first one after the start.
    pub heard_leader: Option<Duration>,
    /// The highest index that a leader has announced as committed; on the leader, that of its last entry.
    pub leader_index: Option<u64>,
    /// The age of the oldest committed change that this node lacks; zero if it has all. After [`CONTACT_TIMEOUT`]
    /// without a leader, at least `heard_leader`. `None` whenever `heard_leader` is `None`.
    pub staleness: Option<Duration>,
    /// The number of revisions that this node is behind the leader's last report.
    pub revision_lag: u64,
    /// Why the cluster cannot record changes, as far as this node knows; `None` if it can.
    pub write_obstacle: Option<String>,
    /// Whether the leader has reported another vault key than this node has.
    pub has_other_key: bool,
    /// Whether the timeouts for voters in several regions apply.
    pub is_slow: bool,
    /// The longest round trip between voters that the present timeouts allow.
    pub max_round_trip: Duration,
    /// The first and the last revision that the journal still has to fetch from other nodes.
    pub journal_missing: Option<(Revision, Revision)>,
    /// The last cut of the history that this node has carried out on its journal.
    pub compacted: Option<Cut>,
    /// Why the log has stopped, for example because of a disk error; `None` while it runs. After a full
    /// disk it continues by itself.
    pub stopped: Option<String>,
}

/// A member as one node sees it.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct MemberStatus {
    /// Address, region and roles.
    pub member: Member,
    /// Whether the member has a vote.
    pub is_voter: bool,
    /// Index of the last entry that the member is known to have. Only set on the leader.
    pub matched_index: Option<u64>,
    /// Whether the leader has found that the member's journal is not its own.
    pub journal_differs: bool,
    /// Another fault that the leader has found, with its remedy.
    pub notice: Option<String>,
}

/// Whether a node can store changes, whatever the state of the other nodes.
#[derive(Clone, PartialEq, Eq, Debug)]
pub enum LogHealth {
    /// Its latest writes were quick.
    Sound,
    /// A recent write has taken a second or more, or the disk has just become full.
    Slow,
    /// The log has failed, or has waited for its disk for three seconds. The text names the cause.
    Stopped(String),
}

impl LogHealth {
    pub(crate) fn new(context: &NodeContext) -> Self {
        if let Err(cause) = &context.raft.metrics().borrow_watched().running_state {
            return Self::Stopped(cause.to_string());
        }
        match context.check_disk() {
            // A full disk also counts only after that time. Disks that fill up together have all been reported by then.
            Err(cause) if context.latency.is_stalled() => Self::Stopped(cause.to_string()),
            Ok(()) if !context.latency.is_slow() => Self::Sound,
            Ok(()) | Err(_) => Self::Slow,
        }
    }
}

impl Status {
    pub(crate) fn of(context: &NodeContext) -> Self {
        let metrics = context.raft.metrics();
        let mut status = Self::from_metrics(context, &metrics.borrow_watched());
        // The lock of the metrics is released, because these steps take it again.
        if status.state != Role::Leader {
            status.heard_leader = context.freshness.silence();
            status.leader_index = context.freshness.committed();
            status.staleness = context.freshness.staleness(status.applied_index);
            let leader_revision = context.findings.leader_revision().unwrap_or_default();
            status.revision_lag = leader_revision.0.saturating_sub(status.revision.0);
        }
        if context.space.is_full() {
            status
                .stopped
                .get_or_insert_with(|| NotApplied::DiskFull.to_string());
        }
        status.write_obstacle = status.find_obstacle(context);
        status
    }

    /// The number of entries that a member lacks. Only the leader knows it.
    #[must_use]
    pub fn lag_of(&self, node: NodeId) -> Option<u64> {
        let entries = |last: Option<u64>| last.map_or(0, |last| last + 1);
        let member = self.members.get(&node)?;
        Some(entries(self.last_log_index).saturating_sub(entries(member.matched_index)))
    }

    /// The status as a leader would report it. `of` corrects it for the other roles.
    fn from_metrics(context: &NodeContext, metrics: &RaftMetrics<TypeConfig>) -> Self {
        // A single voter is its own majority, however old the last acknowledgement is.
        let is_only_voter = metrics.membership_config.voter_ids().eq([metrics.id]);
        let heard_quorum = metrics.last_quorum_acked.map(|acked| {
            if is_only_voter {
                Duration::ZERO
            } else {
                acked.age()
            }
        });
        let gap = context.journal.gaps().borrow().first();
        let shares_key = context
            .findings
            .read(|report| Some(context.shares_key(report)));
        Self {
            node_id: metrics.id.node,
            disk: metrics.id.disk,
            state: role(metrics),
            term: metrics.current_term,
            leader: leader(metrics).map(|leader| leader.node),
            last_log_index: metrics.last_log_index,
            applied_index: metrics.last_applied.map(|applied| applied.index),
            revision: context.published.catalog.load().revision(),
            members: members(context, metrics),
            heard_leader: heard_quorum,
            leader_index: metrics.last_log_index,
            staleness: heard_quorum.map(unaware_for),
            revision_lag: 0,
            write_obstacle: None,
            has_other_key: shares_key == Some(false),
            is_slow: context.pace.is_slow(),
            // A tenth of the interval is left for the follower's work.
            max_round_trip: context.pace.stretch(context.timing.heartbeat) * 9 / 10,
            journal_missing: gap.map(|gap| (Revision(gap.first), Revision(gap.last))),
            compacted: context.journal.base().map(|base| base.cut),
            stopped: metrics
                .running_state
                .as_ref()
                .err()
                .map(ToString::to_string),
        }
    }

    fn find_obstacle(&self, context: &NodeContext) -> Option<String> {
        if let Err(obstacle) = context
            .check_writable()
            .and_then(|()| context.check_quorum())
        {
            return Some(obstacle.to_string());
        }
        if self.stopped.is_some() || self.state == Role::Leader {
            return self.stopped.clone();
        }
        let is_in_contact = self
            .heard_leader
            .is_some_and(|silence| silence < CONTACT_TIMEOUT);
        if self.leader.is_none() || !is_in_contact {
            return Some("this node hears no leader".to_owned());
        }
        // The leader's own report of that waits for the members that do not answer, and so comes seconds later.
        let lacks_quorum = context.network.quorum_contact().silence() >= CONTACT_TIMEOUT;
        let obstacle = context.findings.obstacle(self.term);
        obstacle.or_else(|| lacks_quorum.then(|| NotApplied::NoQuorum.to_string()))
    }
}

fn members(
    context: &NodeContext,
    metrics: &RaftMetrics<TypeConfig>,
) -> BTreeMap<NodeId, MemberStatus> {
    let voters: Vec<RaftId> = metrics.membership_config.voter_ids().collect();
    let members = metrics.membership_config.nodes().map(|(id, member)| {
        let finding = context.findings.of(id.node);
        let status = MemberStatus {
            member: member.clone(),
            is_voter: voters.contains(id),
            matched_index: matched(metrics, *id),
            journal_differs: finding.journal_differs,
            notice: Some(finding.notice).filter(|notice| !notice.is_empty()),
        };
        (id.node, status)
    });
    members.collect()
}

fn matched(metrics: &RaftMetrics<TypeConfig>, id: RaftId) -> Option<u64> {
    let matched = metrics.replication.as_ref()?.get(&id).copied()?;
    matched.map(|matched| matched.index)
}

fn role(metrics: &RaftMetrics<TypeConfig>) -> Role {
    match metrics.state {
        // An elected node counts as leader only after its election is stored on disk.
        ServerState::Leader if !metrics.vote.committed => Role::Candidate,
        ServerState::Leader => Role::Leader,
        ServerState::Follower => Role::Follower,
        ServerState::Learner => Role::Learner,
        ServerState::Candidate => Role::Candidate,
        ServerState::Shutdown => Role::Stopped,
    }
}
