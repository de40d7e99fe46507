//! The cluster as one node sees it.

use std::collections::BTreeMap;
use std::time::Duration;

use openraft::{Instant as _, RaftMetrics, ServerState};
use tandem_model::Revision;

use crate::member::Member;
use crate::types::{NodeId, TypeConfig};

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
    /// Time since a quorum last responded. Only set on the leader, after the first response.
    pub heard_quorum: Option<Duration>,
    /// Time since the last message of the leader, or on the leader itself since a quorum responded: the maximum age of
    /// this node's data. `None` before the first message after the start.
    pub heard_leader: Option<Duration>,
    /// The first and the last revision that the journal still has to fetch from other nodes.
    pub journal_missing: Option<(Revision, Revision)>,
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
    /// Time since the member's last answer. Only set on the leader.
    pub heard: Option<Duration>,
}

impl Status {
    pub(crate) fn new(metrics: &RaftMetrics<TypeConfig>, revision: Revision) -> Self {
        let voters: Vec<NodeId> = metrics.membership_config.voter_ids().collect();
        let members = metrics.membership_config.nodes();
        let members = members.map(|(id, member)| {
            let status = MemberStatus {
                member: member.clone(),
                is_voter: voters.contains(id),
                matched_index: matched(metrics, *id),
                heard: heard(metrics, *id),
            };
            (*id, status)
        });
        Self {
            node_id: metrics.id,
            state: role(metrics),
            term: metrics.current_term,
            leader: leader(metrics),
            last_log_index: metrics.last_log_index,
            applied_index: metrics.last_applied.map(|applied| applied.index),
            revision,
            members: members.collect(),
            heard_quorum: metrics.last_quorum_acked.map(|acked| acked.elapsed()),
            heard_leader: None,
            journal_missing: None,
            stopped: metrics
                .running_state
                .as_ref()
                .err()
                .map(ToString::to_string),
        }
    }
}

fn matched(metrics: &RaftMetrics<TypeConfig>, id: NodeId) -> Option<u64> {
    let matched = metrics.replication.as_ref()?.get(&id).copied()?;
    matched.map(|matched| matched.index)
}

fn heard(metrics: &RaftMetrics<TypeConfig>, id: NodeId) -> Option<Duration> {
    let heard = metrics.heartbeat.as_ref()?.get(&id).copied()?;
    heard.map(|heard| heard.elapsed())
}

/// The leader. A newly elected node counts as leader only after its election is stored on disk.
pub(crate) fn leader(metrics: &RaftMetrics<TypeConfig>) -> Option<NodeId> {
    let leader = metrics.current_leader;
    leader.filter(|leader| *leader != metrics.id || metrics.vote.committed)
}

fn role(metrics: &RaftMetrics<TypeConfig>) -> Role {
    match metrics.state {
        ServerState::Leader if !metrics.vote.committed => Role::Candidate,
        ServerState::Leader => Role::Leader,
        ServerState::Follower => Role::Follower,
        ServerState::Learner => Role::Learner,
        ServerState::Candidate => Role::Candidate,
        ServerState::Shutdown => Role::Stopped,
    }
}
