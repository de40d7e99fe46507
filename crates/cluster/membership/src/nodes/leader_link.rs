//! Judges the link to the leader in both directions.
//!
//! Raft shows only that the leader reaches this node. Changes are forwarded the other way, over another connection, which
//! a wrong name or a firewall can break on its own.

use tandem_consensus::NodeId;
use tandem_control_plane::{CONTACT_TIMEOUT, Leader};

use super::{HEARTBEAT_EXPIRY, Incarnation, NodeState, Nodes};

/// The leader does not answer a node's requests.
#[derive(Clone, PartialEq, Eq, Debug, thiserror::Error)]
#[error(
    "node {node} cannot reach the leader, node {leader}, at {address}: check that name and port"
)]
pub struct UnreachableLeader {
    node: NodeId,
    leader: NodeId,
    address: String,
}

impl Nodes {
    /// Why a change that is sent to this node would fail; `None` if it would be recorded.
    #[must_use]
    pub fn write_obstacle(&self) -> Option<String> {
        self.probe_leader();
        self.known_write_obstacle()
    }

    /// Like [`Self::write_obstacle`], but causes no request. In a large cluster, it may miss a broken link to the leader.
    #[must_use]
    pub fn known_write_obstacle(&self) -> Option<String> {
        self.plane.status().write_obstacle.or_else(|| {
            let unreachable = self.unreachable_leader(self.plane.node_id());
            unreachable.as_ref().map(ToString::to_string)
        })
    }

    /// Set if a running member, which may be this node, has given up waiting for the present leader's answer.
    #[must_use]
    pub fn unreachable_leader(&self, node: NodeId) -> Option<UnreachableLeader> {
        let (heartbeat, age) = self.heartbeat_of(node)?;
        let leader = heartbeat.unreachable_leader?;
        let is_current = age < HEARTBEAT_EXPIRY
            && self.plane.status().leader == Some(leader)
            && self.plane.hears_leader();
        let address = self.peers().address(leader)?;
        is_current.then_some(UnreachableLeader {
            node,
            leader,
            address,
        })
    }

    /// For a starting node, which needs proof: set until the leader itself has answered.
    #[must_use]
    pub fn unconfirmed_leader(&self) -> Option<UnreachableLeader> {
        let Leader::At {
            node: leader,
            address,
        } = self.plane.leader()
        else {
            return None;
        };
        self.probe_leader();
        let liveness = self.members.detector().liveness(leader);
        let has_answered = liveness.is_some_and(|liveness| {
            liveness.state == NodeState::Alive && liveness.incarnation != Incarnation::default()
        });
        let node = self.plane.node_id();
        (!has_answered).then_some(UnreachableLeader {
            node,
            leader,
            address,
        })
    }

    /// Whether a majority of the voters answers this node, and is in contact with a leader. If this node hears none all the
    /// same, the leader cannot reach it.
    #[must_use]
    pub fn voters_have_leader(&self) -> bool {
        let voters = self.plane.voters();
        let in_contact = voters
            .keys()
            .filter_map(|voter| self.members.last_heartbeat(*voter))
            .filter(|(_, age)| *age < HEARTBEAT_EXPIRY)
            .filter_map(|(heartbeat, _)| heartbeat.staleness)
            .filter(|staleness| *staleness < CONTACT_TIMEOUT);
        in_contact.count() > voters.len() / 2
    }

    /// The leader, if the failure detector takes it for silent or dead.
    pub(super) fn missed_leader(&self) -> Option<NodeId> {
        let Leader::At { node, .. } = self.plane.leader() else {
            return None;
        };
        let liveness = self.members.detector().liveness(node)?;
        (liveness.state != NodeState::Alive).then_some(node)
    }

    /// In a large cluster, most nodes know the leader's state only from gossip, which says nothing about their own link.
    fn probe_leader(&self) {
        if let Leader::At { node, .. } = self.plane.leader()
            && !self.is_small_cluster()
        {
            self.doubt(node);
        }
    }
}
