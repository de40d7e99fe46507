//! Membership changes: one at a time, each a single log entry.

use std::collections::{BTreeMap, BTreeSet};
use std::time::Duration;

use openraft::async_runtime::watch::WatchReceiver;
use openraft::error::{
    ChangeMembershipError, ClientWriteError, ForwardToLeader, InitializeError, RaftError,
};
use openraft::raft::{ClientWriteResponse, Precondition};
use openraft::{ChangeMembers, EntryPayload};
use tokio::time::timeout;

use crate::consensus::Consensus;
use crate::member::Member;
use crate::types::{Membership, NodeId, StoredMembership, TypeConfig};

/// Timeout for committing a change.
const CHANGE_TIMEOUT: Duration = Duration::from_secs(5);

/// Timeout until the first voter leads. The node only waits for its own disk, but a busy disk may take seconds for a
/// write. Shorter than a client's timeout.
const INITIALIZE_TIMEOUT: Duration = Duration::from_secs(20);

/// Timeout for a leadership transfer.
const TRANSFER_TIMEOUT: Duration = Duration::from_secs(2);

/// Maximum number of entries that a node may lack when it gets a vote. With a voter far behind, the cluster could not
/// survive the loss of another node.
const MAX_PROMOTION_LAG: u64 = 1_000;

/// Why a membership change was not made, or why its result is unknown.
#[derive(Clone, PartialEq, Eq, Debug, thiserror::Error)]
pub enum MembershipError {
    /// Another node is the leader; send the change there.
    #[error("this node is not the leader (the leader is {leader:?})")]
    NotLeader {
        /// The leader, as far as this node knows.
        leader: Option<NodeId>,
    },
    /// Another change is in progress, or the leader is new; try again.
    #[error("another membership change is in progress; try again")]
    InProgress,
    /// The node is not a member.
    #[error("node {0} is not a member; add it first")]
    NoMember(NodeId),
    /// The change would leave no voter.
    #[error("node {0} is the last voter")]
    LastVoter(NodeId),
    /// The node lacks too many entries; try again when it has caught up.
    #[error("node {node} lacks {behind} log entries; try again when it has caught up")]
    Behind {
        /// The node.
        node: NodeId,
        /// Number of missing entries.
        behind: u64,
    },
    /// The node has no vote and therefore cannot lead.
    #[error("node {0} is not a voter; promote it first")]
    NoVoter(NodeId),
    /// The node already belongs to a cluster.
    #[error("this node already belongs to a cluster")]
    Initialized,
    /// The list of first members does not contain this node.
    #[error("the list of first members must contain this node")]
    NotNamed,
    /// The result is unknown: check the status, then try again.
    #[error("it is unknown whether the membership was changed; check `tandem cluster status`")]
    Unknown,
    /// The node is stopping or has stopped.
    #[error("this node is shutting down")]
    Stopped,
}

/// The result of writing a membership entry.
type Change =
    Result<ClientWriteResponse<TypeConfig>, RaftError<TypeConfig, ClientWriteError<TypeConfig>>>;

impl Consensus {
    /// Creates a cluster of new nodes, all of them voters. The other nodes must be running and new too. Returns when
    /// one of them leads, so that a majority has stored the membership.
    ///
    /// # Errors
    /// [`MembershipError::Initialized`], [`MembershipError::NotNamed`], [`MembershipError::Stopped`];
    /// [`MembershipError::Unknown`] if no node leads in time.
    pub async fn initialize(
        &self,
        members: BTreeMap<NodeId, Member>,
    ) -> Result<(), MembershipError> {
        let made = self.raft().initialize(members).await;
        made.map_err(|error| match error {
            RaftError::APIError(InitializeError::NotAllowed(_)) => MembershipError::Initialized,
            RaftError::APIError(InitializeError::NotInMembers(_)) => MembershipError::NotNamed,
            RaftError::Fatal(_) => MembershipError::Stopped,
        })?;
        let led = self.status_when(|status| status.leader.is_some());
        match timeout(INITIALIZE_TIMEOUT, led).await {
            Ok(Some(_)) => Ok(()),
            Ok(None) => Err(MembershipError::Stopped),
            Err(_) => Err(MembershipError::Unknown),
        }
    }

    /// Adds a node that follows the log without a vote. For an existing member, updates its data, such as its address.
    ///
    /// # Errors
    /// [`MembershipError`]. Only the leader accepts this call.
    pub async fn add_learner(&self, node: NodeId, member: Member) -> Result<(), MembershipError> {
        let known = self.membership();
        let known = known.membership().get_node(&node);
        if known.is_some_and(|known| *known != member) {
            let set = ChangeMembers::SetNodes(BTreeMap::from([(node, member)]));
            return self
                .wait_committed(self.raft().change_membership(set, true))
                .await;
        }
        self.change(|_, members| {
            members.insert(node, member);
            Ok(())
        })
        .await
    }

    /// Gives a learner a vote.
    ///
    /// # Errors
    /// [`MembershipError`]. Only the leader accepts this call. [`MembershipError::Behind`] until the node has nearly
    /// all entries.
    pub async fn promote(&self, node: NodeId) -> Result<(), MembershipError> {
        let behind = self.behind(node)?;
        if behind > MAX_PROMOTION_LAG {
            return Err(MembershipError::Behind { node, behind });
        }
        self.change(|voters, members| {
            if !members.contains_key(&node) {
                return Err(MembershipError::NoMember(node));
            }
            voters.insert(node);
            Ok(())
        })
        .await
    }

    /// Removes a node's vote; the node continues to follow the log. A leader that demotes itself hands over its
    /// leadership.
    ///
    /// # Errors
    /// [`MembershipError`]. Only the leader accepts this call.
    pub async fn demote(&self, node: NodeId) -> Result<(), MembershipError> {
        self.change(|voters, members| {
            if !members.contains_key(&node) {
                return Err(MembershipError::NoMember(node));
            }
            remove_voter(voters, node)
        })
        .await
    }

    /// Removes a node from the cluster. Its id must never be used again. A leader that removes itself hands over its
    /// leadership.
    ///
    /// # Errors
    /// [`MembershipError`]. Only the leader accepts this call.
    pub async fn remove(&self, node: NodeId) -> Result<(), MembershipError> {
        self.change(|voters, members| {
            if members.remove(&node).is_none() {
                return Err(MembershipError::NoMember(node));
            }
            remove_voter(voters, node)
        })
        .await
    }

    /// Transfers the leadership to another voter, and returns when that node leads.
    ///
    /// # Errors
    /// [`MembershipError`]. Only the leader accepts this call. [`MembershipError::Unknown`] if the other node does not
    /// take over in time; this node may then continue to lead.
    pub async fn transfer_leader(&self, node: NodeId) -> Result<(), MembershipError> {
        self.check_is_leader()?;
        let membership = self.membership();
        if !membership.voter_ids().any(|voter| voter == node) {
            return Err(MembershipError::NoVoter(node));
        }
        let begun = self.raft().trigger().transfer_leader(node).await;
        begun.map_err(|_| MembershipError::Stopped)?;
        let led = self.status_when(|status| status.leader == Some(node));
        match timeout(TRANSFER_TIMEOUT, led).await {
            Ok(Some(_)) => Ok(()),
            Ok(None) => Err(MembershipError::Stopped),
            Err(_) => Err(MembershipError::Unknown),
        }
    }

    /// Writes a new membership, which may differ from the present one by a single vote.
    async fn change(
        &self,
        change: impl FnOnce(
            &mut BTreeSet<NodeId>,
            &mut BTreeMap<NodeId, Member>,
        ) -> Result<(), MembershipError>,
    ) -> Result<(), MembershipError> {
        self.check_is_leader()?;
        let present = self.membership();
        let before: BTreeSet<NodeId> = present.voter_ids().collect();
        let mut voters = before.clone();
        let nodes = present.nodes();
        let mut members: BTreeMap<_, _> = nodes.map(|(id, node)| (*id, node.clone())).collect();
        change(&mut voters, &mut members)?;
        if voters == before && members.len() == present.nodes().count() {
            return Ok(());
        }
        let wanted = Membership::new(vec![voters], members);
        let wanted = wanted.map_err(|_| MembershipError::InProgress)?;
        let unchanged = Precondition::LastMembershipLogId {
            last_membership_log_id: *present.log_id(),
        };
        let written = self
            .raft()
            .append_membership(wanted, EntryPayload::Blank, [unchanged]);
        self.wait_committed(written).await
    }

    /// Waits until a change is committed and visible in the metrics, from which the next change starts.
    async fn wait_committed(
        &self,
        change: impl Future<Output = Change>,
    ) -> Result<(), MembershipError> {
        let changed = async {
            let log_id = change.await.map_err(change_error)?.log_id;
            let mut metrics = self.raft().metrics();
            while *metrics.borrow_and_update().membership_config.log_id() < Some(log_id) {
                let result = metrics.changed().await;
                result.map_err(|_| MembershipError::Stopped)?;
            }
            Ok(())
        };
        let changed = timeout(CHANGE_TIMEOUT, changed).await;
        changed.unwrap_or(Err(MembershipError::Unknown))
    }

    fn membership(&self) -> std::sync::Arc<StoredMembership> {
        let metrics = self.raft().metrics();
        std::sync::Arc::clone(&metrics.borrow_watched().membership_config)
    }

    fn check_is_leader(&self) -> Result<(), MembershipError> {
        self.raft()
            .as_leader()
            .map(|_| ())
            .map_err(|forward| not_leader(&forward))
    }

    /// Number of entries that a member lacks.
    fn behind(&self, node: NodeId) -> Result<u64, MembershipError> {
        self.check_is_leader()?;
        let status = self.status();
        let member = status.members.get(&node);
        let member = member.ok_or(MembershipError::NoMember(node))?;
        let entries = |last: Option<u64>| last.map_or(0, |last| last + 1);
        Ok(entries(status.last_log_index).saturating_sub(entries(member.matched_index)))
    }
}

fn remove_voter(voters: &mut BTreeSet<NodeId>, node: NodeId) -> Result<(), MembershipError> {
    voters.remove(&node);
    match voters.is_empty() {
        true => Err(MembershipError::LastVoter(node)),
        false => Ok(()),
    }
}

fn not_leader(forward: &ForwardToLeader<TypeConfig>) -> MembershipError {
    MembershipError::NotLeader {
        leader: forward.leader_id,
    }
}

fn change_error(error: RaftError<TypeConfig, ClientWriteError<TypeConfig>>) -> MembershipError {
    let error = match error {
        RaftError::APIError(error) => error,
        RaftError::Fatal(_) => return MembershipError::Stopped,
    };
    match error {
        ClientWriteError::ForwardToLeader(forward) => not_leader(&forward),
        ClientWriteError::LogEntryDiscarded(_) => MembershipError::Unknown,
        ClientWriteError::PreconditionFailed(_) => MembershipError::InProgress,
        ClientWriteError::ChangeMembershipError(error) => match error {
            ChangeMembershipError::LearnerNotFound(missing) => {
                MembershipError::NoMember(missing.node_id)
            }
            // Changes are written with the complete membership and a precondition. The remaining errors therefore mean
            // that another change is in progress.
            ChangeMembershipError::InProgress(_)
            | ChangeMembershipError::EmptyMembership(_)
            | ChangeMembershipError::UnsupportedMembershipTransition(_)
            | ChangeMembershipError::UncommittedLeaderLog(_)
            | ChangeMembershipError::NodeMetadataChanged(_) => MembershipError::InProgress,
        },
    }
}
