//! Membership changes: one at a time, each a single log entry.
//!
//! Raft knows a member by its node id together with its *disk id*, the random id of its data directory (`RaftId`). A
//! node with an emptied directory has forgotten its votes and entries, so it is removed and added again as a learner.

use std::collections::{BTreeMap, BTreeSet};
use std::time::Duration;

use openraft::async_runtime::watch::WatchReceiver;
use openraft::error::{
    ChangeMembershipError, ClientWriteError, ForwardToLeader, InitializeError, RaftError,
};
use openraft::raft::{ClientWriteResponse, Precondition};
use openraft::{ChangeMembers, EntryPayload};
use tokio::time::timeout;

use super::Consensus;
use crate::describe::{NotAdmitted, check_admissible, check_release, describe};
use crate::generated::raft::DescribeRequest;
use crate::lead::as_leader;
use crate::member::Member;
use crate::peers::PeerError;
use crate::schema::SchemaLevel;
use crate::types::{DiskId, Membership, NodeId, RaftId, TypeConfig, find_member};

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
    #[error("this node is not the leader")]
    NotLeader {
        /// The leader, as far as this node knows.
        leader: Option<NodeId>,
    },
    /// Another change is in progress, or the leader is new; try again.
    #[error("another membership change is in progress; try again")]
    InProgress,
    /// The node is not a member.
    #[error("node {0} is not a member of the cluster")]
    NoMember(NodeId),
    /// The node cannot become a member.
    #[error("node {node} cannot join, because {cause}")]
    NotAdmitted {
        /// The node.
        node: NodeId,
        /// The reason, with its remedy.
        cause: NotAdmitted,
    },
    /// A member can only be replaced while a majority answers without it.
    #[error("a majority of the voters cannot be reached")]
    NoQuorum,
    /// No journal is known to differ.
    #[error("no journal differs from the leader's, so there is nothing to repair")]
    NothingToRepair,
    /// The node whose journal should be kept is away, or lacks a part of it.
    #[error("the journal of node {node} cannot be kept: {cause}")]
    CannotKeep {
        /// The node.
        node: NodeId,
        /// Its answer.
        cause: PeerError,
    },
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
    /// The node lacks a key that is not in the log, and that must survive the loss of the other voters.
    #[error("node {node} gets no vote before it has stored {key}: {cause}")]
    KeyMissing {
        /// The node.
        node: NodeId,
        /// The kind of key, for the operator.
        key: &'static str,
        /// Why the node lacks it, or where to look.
        cause: String,
    },
    /// The node has joined with a gateway's token, or was a gateway when it got its certificate.
    #[error(
        "node {0} has a gateway's token or certificate, which makes no voter: join a new node with `tandem cluster token create --role voter`"
    )]
    GatewayOnly(NodeId),
    /// The node has no vote and therefore cannot lead.
    #[error("node {0} is not a voter; promote it first")]
    NoVoter(NodeId),
    /// The cluster has an authority of its own, which has not certified the node.
    #[error("node {0} has no certificate of this cluster: start it with `tandem serve --join`")]
    NoCertificate(NodeId),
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
        let mut voters = BTreeMap::new();
        for (node, member) in members {
            let id = self.identify(node, &member).await?;
            voters.insert(id, member);
        }
        let made = self.raft().initialize(voters).await;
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

    /// Adds a node that follows the log without a vote. For an existing member, updates its data, such as its address. A
    /// member with a new disk loses its vote.
    ///
    /// A node that cannot be reached is added too. The leader learns and admits its disk id when the node first
    /// answers.
    ///
    /// # Errors
    /// [`MembershipError`]. Only the leader accepts this request.
    pub async fn add_learner(&self, node: NodeId, member: Member) -> Result<(), MembershipError> {
        self.check_is_leader()?;
        let id = self.identify(node, &member).await?;
        let membership = self.context().membership();
        match find_member(membership.membership(), node) {
            Some((former, _)) if former != id => self.replace_member(former, id, member).await,
            Some((_, known)) if *known == member => Ok(()),
            Some(_) => {
                let set = ChangeMembers::SetNodes(BTreeMap::from([(id, member)]));
                let _turn = self.membership_turn.lock().await;
                self.wait_committed(self.raft().change_membership(set, true))
                    .await
            }
            None => self.change(|members| members.add(id, member)).await,
        }
    }

    /// Checks the release of a node that does not run yet. [`Self::add_learner`] checks it again.
    ///
    /// # Errors
    /// [`NotAdmitted::OlderRelease`].
    pub fn check_release(&self, level: SchemaLevel) -> Result<(), NotAdmitted> {
        check_release(self.context(), None, level)
    }

    /// Checks that this node reaches another at the address in `member`, and that the other has this id and cluster.
    ///
    /// # Errors
    /// [`PeerError`], within two seconds.
    pub async fn reach(&self, node: NodeId, member: &Member) -> Result<(), PeerError> {
        let context = self.context();
        if node != context.id.node {
            describe(context, node, member, DescribeRequest::default()).await?;
        }
        Ok(())
    }

    /// Removes a member, and adds the same node with another disk as a learner.
    pub(crate) async fn replace_member(
        &self,
        former: RaftId,
        id: RaftId,
        member: Member,
    ) -> Result<(), MembershipError> {
        // First confirms that a majority answers. A membership takes effect before it is committed. Without a majority
        // the change could not be committed, and would still exclude the former disk, which might come back and restore
        // the majority.
        let lead = self
            .context()
            .lead()
            .await
            .map_err(|_| MembershipError::NoQuorum)?;
        lead.confirm()
            .await
            .map_err(|_| MembershipError::NoQuorum)?;
        self.change(|members| {
            if members.id(id.node)? != former {
                return Err(MembershipError::InProgress);
            }
            members.remove(id.node)?;
            members.add(id, member)
        })
        .await
    }

    /// Asks a node for its disk id, and checks that the node may be a member with that disk.
    async fn identify(&self, node: NodeId, member: &Member) -> Result<RaftId, MembershipError> {
        let context = self.context();
        if node == context.id.node {
            return Ok(context.id);
        }
        let described = describe(context, node, member, DescribeRequest::default()).await;
        let known = find_member(context.membership().membership(), node).map(|(id, _)| id);
        let not_admitted = |cause| MembershipError::NotAdmitted { node, cause };
        match (described, known) {
            (Ok(description), _) => {
                let disk = DiskId(description.disk);
                let id = RaftId { node, disk };
                if known != Some(id) {
                    check_admissible(context, node, &description).map_err(not_admitted)?;
                }
                Ok(id)
            }
            // A member that is away keeps the disk that it is known with.
            (Err(_), Some(known)) => Ok(known),
            (Err(PeerError::Refused(text)), None) => Err(not_admitted(NotAdmitted::Refuses(text))),
            // An unknown node that is away gets a random disk id for now. It is drawn within `scope`, so that a seeded
            // simulation is repeatable.
            (Err(_), None) => Ok(context.scope.run(async { RaftId::placeholder(node) }).await),
        }
    }

    /// Gives a learner a vote.
    ///
    /// # Errors
    /// [`MembershipError`], including those of [`Self::check_promotion`].
    pub async fn promote(&self, node: NodeId) -> Result<(), MembershipError> {
        self.check_promotion(node).await?;
        self.change(|members| members.promote(node)).await
    }

    /// Checks that a member may get a vote now. A voter that is found to have a new disk becomes a learner.
    ///
    /// # Errors
    /// [`MembershipError`]. Only the leader accepts this request. [`MembershipError::Behind`] until the node has nearly
    /// all entries.
    pub async fn check_promotion(&self, node: NodeId) -> Result<(), MembershipError> {
        self.check_is_leader()?;
        // A new leader may not have applied the node's enrolment yet.
        let lead = self.context().lead().await;
        lead.map_err(|_| MembershipError::NoQuorum)?;
        if self.catalog().joining().forbids_vote(node) {
            return Err(MembershipError::GatewayOnly(node));
        }
        let membership = self.context().membership();
        let (_, member) =
            find_member(membership.membership(), node).ok_or(MembershipError::NoMember(node))?;
        // A voter that has just lost its disk still has its vote in the membership.
        self.add_learner(node, member.clone()).await?;
        let status = self.status();
        let behind = status.lag_of(node).ok_or(MembershipError::NoMember(node))?;
        // A node that has confirmed nothing may be away, or may have another disk than the membership says.
        if behind > MAX_PROMOTION_LAG || status.members[&node].matched_index.is_none() {
            return Err(MembershipError::Behind { node, behind });
        }
        Ok(())
    }

    /// Removes a node's vote; the node continues to follow the log. A leader that demotes itself hands over its
    /// leadership.
    ///
    /// # Errors
    /// [`MembershipError`]. Only the leader accepts this request.
    pub async fn demote(&self, node: NodeId) -> Result<(), MembershipError> {
        self.change(|members| members.demote(node)).await
    }

    /// Removes a node from the cluster. A leader that removes itself hands over its
    /// leadership.
    ///
    /// # Errors
    /// [`MembershipError`]. Only the leader accepts this request.
    pub async fn remove(&self, node: NodeId) -> Result<(), MembershipError> {
        self.change(|members| members.remove(node)).await
    }

    /// Transfers the leadership to another voter, and returns when that node leads.
    ///
    /// # Errors
    /// [`MembershipError`]. Only the leader accepts this request. [`MembershipError::Unknown`] if the other node does
    /// not take over in time; this node may then continue to lead.
    pub async fn transfer_leader(&self, node: NodeId) -> Result<(), MembershipError> {
        self.check_is_leader()?;
        let voter = self
            .context()
            .membership()
            .voter_ids()
            .find(|voter| voter.node == node);
        let voter = voter.ok_or(MembershipError::NoVoter(node))?;
        if voter == self.context().id {
            // openraft would stop the heartbeats, and wait for a transfer that never happens.
            return Ok(());
        }
        let begun = self.raft().trigger().transfer_leader(voter).await;
        begun.map_err(|_| MembershipError::Stopped)?;
        let led = self.status_when(|status| status.leader == Some(node));
        match timeout(self.context().pace.stretch(TRANSFER_TIMEOUT), led).await {
            Ok(Some(_)) => Ok(()),
            Ok(None) => Err(MembershipError::Stopped),
            Err(_) => Err(MembershipError::Unknown),
        }
    }

    /// Writes a new membership, which may differ from the present one by a single vote.
    async fn change(
        &self,
        change: impl FnOnce(&mut Members) -> Result<(), MembershipError>,
    ) -> Result<(), MembershipError> {
        let _turn = self.membership_turn.lock().await;
        self.check_is_leader()?;
        let present = self.context().membership();
        let before = Members::of(present.membership());
        let mut members = before.clone();
        change(&mut members)?;
        if members == before {
            return Ok(());
        }
        let wanted = Membership::new(vec![members.voters], members.all);
        let wanted = wanted.map_err(|_| MembershipError::InProgress)?;
        // The entry contains the whole membership, and would undo any change that was made since it was read.
        let unchanged = Precondition::LastMembershipLogId {
            last_membership_log_id: *present.log_id(),
        };
        // One entry, without a joint configuration, which the loss of the leader could make permanent.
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

    fn check_is_leader(&self) -> Result<(), MembershipError> {
        as_leader(self.raft())
            .map(|_| ())
            .map_err(|forward| not_leader(&forward))
    }
}

/// A membership that is being changed.
#[derive(Clone, PartialEq, Eq)]
struct Members {
    voters: BTreeSet<RaftId>,
    all: BTreeMap<RaftId, Member>,
}

impl Members {
    fn of(membership: &Membership) -> Self {
        Self {
            voters: membership.voter_ids().collect(),
            all: membership
                .nodes()
                .map(|(id, member)| (*id, member.clone()))
                .collect(),
        }
    }

    fn id(&self, node: NodeId) -> Result<RaftId, MembershipError> {
        let id = self.all.keys().find(|id| id.node == node);
        id.copied().ok_or(MembershipError::NoMember(node))
    }

    fn add(&mut self, id: RaftId, member: Member) -> Result<(), MembershipError> {
        if self.id(id.node).is_ok() {
            // Another request has added the node meanwhile.
            return Err(MembershipError::InProgress);
        }
        self.all.insert(id, member);
        Ok(())
    }

    fn promote(&mut self, node: NodeId) -> Result<(), MembershipError> {
        self.voters.insert(self.id(node)?);
        Ok(())
    }

    fn demote(&mut self, node: NodeId) -> Result<(), MembershipError> {
        self.voters.remove(&self.id(node)?);
        if self.voters.is_empty() {
            return Err(MembershipError::LastVoter(node));
        }
        Ok(())
    }

    fn remove(&mut self, node: NodeId) -> Result<(), MembershipError> {
        self.demote(node)?;
        self.all.remove(&self.id(node)?);
        Ok(())
    }
}

fn not_leader(forward: &ForwardToLeader<TypeConfig>) -> MembershipError {
    MembershipError::NotLeader {
        leader: forward.leader_id.map(|leader| leader.node),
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
                MembershipError::NoMember(missing.node_id.node)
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
