//! `Lead` shows that this node is the leader and that its catalog is up to date, so that it may decide changes and
//! answer reads from that catalog.

use std::time::Duration;

use openraft::ReadPolicy;
use openraft::async_runtime::watch::WatchReceiver;
use openraft::error::{ForwardReason, ForwardToLeader, LinearizableReadError, RaftError};
use openraft::raft::Leader;
use tokio::time::timeout;

use crate::state_machine::{Raft, StateMachine};
use crate::submit::NotApplied;
use crate::types::{RaftId, TypeConfig, log_id, term_of};

/// One term in which this node leads, and has applied the entries of all earlier terms.
#[derive(Clone)]
pub struct Lead {
    raft: Raft,
    term: u64,
}

impl Lead {
    /// Waits until this node has applied the first entry of its term, and all that is committed now. Followers may
    /// apply an entry before the leader does. Once the term's first entry is applied, this needs no message to other
    /// nodes.
    pub(crate) async fn establish(raft: &Raft, time_limit: Duration) -> Result<Self, NotApplied> {
        let term = as_leader(raft)
            .map_err(|forward| not_leader(&forward))?
            .term();
        let mut applied = raft.watch_apply_progress();
        // Log ids compare by term first, so any entry of this term reaches the id with index 0.
        let needed = raft
            .watch_commit_progress()
            .get()
            .max(Some(log_id(term, 0)));
        match timeout(time_limit, applied.wait_until_ge(&needed)).await {
            Ok(Ok(_)) => Ok(Self {
                raft: raft.clone(),
                term,
            }),
            Ok(Err(_)) => Err(NotApplied::Stopped),
            Err(_) => Err(NotApplied::NoQuorum),
        }
    }

    pub(crate) fn term(&self) -> u64 {
        self.term
    }

    /// Whether this node still leads this term, as far as it knows.
    pub(crate) fn is_current(&self) -> bool {
        as_leader(&self.raft).is_ok_and(|leader| leader.term() == self.term)
    }

    /// Asks a majority whether this term still lasts (Raft's ReadIndex, section 8 of the paper). If so, no other node
    /// has recorded anything since the term began, and every catalog that was read meanwhile was the cluster's.
    ///
    /// # Errors
    /// [`NotApplied`] if another node leads, or no majority answers.
    pub async fn confirm(self) -> Result<(), NotApplied> {
        match self.raft.get_read_linearizer(ReadPolicy::ReadIndex).await {
            Ok(read) if term_of(*read.read_log_id().log_id()) == self.term => Ok(()),
            // This node leads a later term, and another node may have led in between.
            Ok(_) => Err(NotApplied::NotLeader { leader: None }),
            Err(RaftError::APIError(LinearizableReadError::ForwardToLeader(forward))) => {
                Err(not_leader(&forward))
            }
            Err(RaftError::APIError(LinearizableReadError::QuorumNotEnough(_))) => {
                Err(NotApplied::NoQuorum)
            }
            Err(RaftError::Fatal(_)) => Err(NotApplied::Stopped),
        }
    }
}

/// This node as the leader. Use this in place of `Raft::as_leader`, which goes by the vote on disk alone: after a
/// restart, that vote still names the former leader, although it is a follower until it wins another election.
pub(crate) fn as_leader(
    raft: &Raft,
) -> Result<Leader<TypeConfig, StateMachine>, ForwardToLeader<TypeConfig>> {
    let current = raft.metrics().borrow_watched().current_leader;
    let stored = raft.as_leader()?;
    if current != Some(*raft.node_id()) {
        return Err(ForwardToLeader::empty());
    }
    Ok(stored)
}

pub(crate) fn not_leader(forward: &ForwardToLeader<TypeConfig>) -> NotApplied {
    if forward.reason == ForwardReason::LeaseExpired {
        return NotApplied::NoQuorum;
    }
    let leader = forward.leader_id.map(|leader| leader.node);
    NotApplied::NotLeader { leader }
}

/// The leader. A newly elected node counts as leader only after its election is stored on disk.
pub(crate) fn leader(metrics: &openraft::RaftMetrics<TypeConfig>) -> Option<RaftId> {
    let leader = metrics.current_leader;
    leader.filter(|leader| *leader != metrics.id || metrics.vote.committed)
}
