//! The node's cluster: its leader, its members, and connections to them.

use std::collections::{BTreeMap, HashMap};
use std::sync::MutexGuard;
use std::time::Duration;

use tandem_consensus::peers::PeerError;
use tandem_consensus::rpc::{self, RaftServer};
use tandem_consensus::{
    Forwarding, Lead, Leader, LogHealth, Member, Members, MembershipError, NodeId, NotAdmitted,
    NotApplied, RepairOrdered, SchemaLevel, Status,
};
use tandem_peers::Peers;
use tandem_tasks::lock;
use tokio::time::timeout;

use super::ControlPlane;

impl ControlPlane {
    /// The leader of the log, as far as this node knows.
    #[must_use]
    pub fn leader(&self) -> Leader {
        self.consensus().leader()
    }

    /// Whether this node has known of no leader with a majority for longer than an election takes.
    #[must_use]
    pub fn is_isolated(&self) -> bool {
        self.consensus().is_isolated()
    }

    /// Waits until this node, as leader, has applied the log up to its own term, so that its catalog is current.
    ///
    /// # Errors
    /// [`NotApplied`] if another node leads, or this one has no majority.
    pub async fn lead(&self) -> Result<Lead, NotApplied> {
        self.consensus().lead().await
    }

    /// The handle that forwards writes to the leader, and retries them until one node decides.
    #[must_use]
    pub fn forwarding(&self) -> Forwarding<'_> {
        self.consensus().forwarding()
    }

    /// Whether this node has received the log up to its admission. Before that, it cannot tell known callers from
    /// strangers.
    #[must_use]
    pub fn has_log(&self) -> bool {
        self.consensus().has_log()
    }

    /// Whether the slower timeouts for voters in several regions apply.
    #[must_use]
    pub fn is_slow(&self) -> bool {
        self.consensus().is_slow()
    }

    /// While this node is drained, it does not become the leader merely because it is in the preferred region.
    pub fn decline_lead(&self, is_drained: bool) {
        self.consensus().decline_lead(is_drained);
    }

    /// Whether this node can store changes.
    #[must_use]
    pub fn log_health(&self) -> LogHealth {
        self.consensus().log_health()
    }

    /// The leader, if it runs a release that knows fewer settings than this one.
    #[must_use]
    pub fn older_leader(&self) -> Option<NodeId> {
        let Leader::At { node, .. } = self.leader() else {
            return None;
        };
        let level = *self.reported_levels().get(&node)?;
        (level < SchemaLevel::own()).then_some(node)
    }

    /// Notes which stored settings a member can read, as its heartbeat has reported.
    pub fn set_schema_level(&self, node: NodeId, level: SchemaLevel) {
        self.consensus().set_schema_level(node, level);
        self.reported_levels().insert(node, level);
        self.peers().set_outdated(node, level.is_too_old());
    }

    /// The level that a member has reported last, perhaps to an earlier process of this node.
    #[must_use]
    pub fn last_schema_level(&self, node: NodeId) -> Option<SchemaLevel> {
        self.consensus().last_schema_level(node)
    }

    /// Forgets the reports of nodes that are no longer members.
    pub fn retain_schema_levels(&self, is_member: impl Fn(NodeId) -> bool) {
        self.reported_levels().retain(|node, _| is_member(*node));
    }

    /// The cluster's members. Far cheaper than [`Self::status`].
    #[must_use]
    pub fn members(&self) -> Members {
        self.consensus().members()
    }

    /// The state of the log and of the cluster's members.
    #[must_use]
    pub fn status(&self) -> Status {
        self.consensus().status()
    }

    /// The age of the oldest change that this node may lack; `None` if it has never heard a leader.
    #[must_use]
    pub fn staleness(&self) -> Option<Duration> {
        if self.cluster().is_none() {
            // A single node leads, and is its own majority.
            return Some(Duration::ZERO);
        }
        self.status().staleness
    }

    /// Waits until the node's whole log is applied, and returns whether that happened in time. After a restart this
    /// needs a leader, because only the leader knows which entries are committed.
    pub async fn recovered(&self, max_wait: Duration) -> bool {
        let last_index = self.status().last_log_index;
        let is_applied = self
            .consensus()
            .status_when(|status| status.applied_index >= last_index);
        matches!(timeout(max_wait, is_applied).await, Ok(Some(_)))
    }

    /// Starts a new cluster with this node as its first voter.
    ///
    /// # Errors
    /// [`MembershipError`]
    pub async fn initialize(&self) -> Result<(), MembershipError> {
        let own = self.cluster().map(|cluster| cluster.own.clone());
        let members = BTreeMap::from([(self.node_id(), own.unwrap_or_default())]);
        self.consensus().initialize(members).await
    }

    /// Adds a node as a learner (without a vote), or changes a member's address and roles.
    ///
    /// # Errors
    /// [`MembershipError`]
    pub async fn add_learner(&self, node: NodeId, member: Member) -> Result<(), MembershipError> {
        self.check_pin(node, member.roles.voter)?;
        let _invitation = self.trust().map(|trust| trust.invite(node));
        let added = self.consensus().add_learner(node, member).await;
        self.publish_members();
        added
    }

    /// Checks that a node with this schema level could read the log.
    ///
    /// # Errors
    /// [`NotAdmitted::OlderRelease`]
    pub fn check_release(&self, level: SchemaLevel) -> Result<(), NotAdmitted> {
        self.consensus().check_release(level)
    }

    /// Checks that a node answers at the address in `member`.
    ///
    /// # Errors
    /// [`PeerError`]
    pub async fn reach(&self, node: NodeId, member: &Member) -> Result<(), PeerError> {
        self.consensus().reach(node, member).await
    }

    /// Gives a learner a vote, after `ensure_keys` has made sure that it has the keys that are not in the log. That future
    /// is polled only for a learner that has passed all other checks, so it may send secrets.
    ///
    /// # Errors
    /// [`MembershipError`]
    pub async fn promote(
        &self,
        node: NodeId,
        ensure_keys: impl Future<Output = Result<(), MembershipError>>,
    ) -> Result<(), MembershipError> {
        self.consensus().check_promotion(node).await?;
        self.check_pin(node, true)?;
        if self.voters().contains_key(&node) {
            return Ok(());
        }
        ensure_keys.await?;
        self.consensus().promote(node).await
    }

    /// Makes a voter a learner.
    ///
    /// # Errors
    /// [`MembershipError`]
    pub async fn demote(&self, node: NodeId) -> Result<(), MembershipError> {
        self.consensus().demote(node).await
    }

    /// Removes a node from the cluster.
    ///
    /// # Errors
    /// [`MembershipError`]
    pub async fn remove(&self, node: NodeId) -> Result<(), MembershipError> {
        let removed = self.consensus().remove(node).await;
        // The node is refused by the time that the operator has the answer.
        self.publish_members();
        removed
    }

    /// Transfers leadership to another voter.
    ///
    /// # Errors
    /// [`MembershipError`]
    pub async fn transfer_leader(&self, node: NodeId) -> Result<(), MembershipError> {
        self.consensus().transfer_leader(node).await
    }

    /// Orders the repair of journals that differ, so that the journal of the node `keep` remains.
    ///
    /// # Errors
    /// [`MembershipError`]
    pub async fn repair(&self, keep: NodeId) -> Result<RepairOrdered, MembershipError> {
        self.consensus().repair(keep).await
    }

    /// The Raft service for other nodes. Serve it only on the listener between nodes.
    #[must_use]
    pub fn raft_server(&self) -> RaftServer {
        rpc::server(self.consensus())
    }

    /// Sends requests to the other members. A node without a cluster has none.
    #[must_use]
    pub fn peers(&self) -> &Peers {
        &self.inner.peers
    }

    fn reported_levels(&self) -> MutexGuard<'_, HashMap<NodeId, SchemaLevel>> {
        lock(&self.inner.reported_levels)
    }
}
