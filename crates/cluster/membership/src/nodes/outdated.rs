//! Members whose release is too old to run in one cluster with this one.

use tandem_consensus::{NodeId, SchemaLevel};

use super::{HEARTBEAT_EXPIRY, Incarnation, NodeState, Nodes};

/// A running member whose release is older than [`SchemaLevel::OLDEST_PEER`].
#[derive(Clone, PartialEq, Eq, Debug, thiserror::Error)]
#[error(
    "node {node} runs release {version}, and this release runs only beside {oldest} or later: \
     upgrade all nodes to {oldest} first, or stop all nodes before you start the first with this release",
    oldest = SchemaLevel::OLDEST_PEER_RELEASE
)]
pub struct OutdatedMember {
    node: NodeId,
    version: String,
}

impl Nodes {
    /// Judges only members that have answered this node lately. The stored levels are stale after an upgrade with all nodes
    /// stopped, and gossip passes on the last report of a member that has stopped.
    #[must_use]
    pub fn outdated_member(&self) -> Option<OutdatedMember> {
        let outdated = |node| {
            let (heartbeat, age) = self.heartbeat_of(node)?;
            let liveness = self.members.detector().liveness(node)?;
            let answers = liveness.state == NodeState::Alive
                && liveness.incarnation != Incarnation::default();
            let version = heartbeat.version;
            (answers && age < HEARTBEAT_EXPIRY && heartbeat.schema_level.is_too_old())
                .then_some(OutdatedMember { node, version })
        };
        self.peers().others().into_iter().find_map(outdated)
    }

    /// Checks that this node may begin to serve. Only members that may be outdated are asked, so that a silent one does not
    /// delay every start.
    ///
    /// # Errors
    /// The first outdated member.
    pub async fn check_releases(&self) -> Result<(), OutdatedMember> {
        let voters = self.plane.members().voters();
        let mut suspects = self.peers().others();
        suspects.retain(|node| {
            let level = self.plane.last_schema_level(*node);
            level.map_or(voters.contains_key(node), SchemaLevel::is_too_old)
        });
        self.members.follow(&self.plane.status());
        self.prober().fetch(suspects).await;
        self.outdated_member().map_or(Ok(()), Err)
    }
}
