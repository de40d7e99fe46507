//! A cheap view of Raft's membership, for the code that decides which nodes may connect.

use std::collections::BTreeMap;
use std::sync::Arc;

use crate::member::Member;
use crate::types::{NodeId, StoredMembership, find_member};

/// The members at one moment. Taking it costs no copy of them.
pub struct Members {
    /// The newest membership in the log.
    pub(crate) newest: Arc<StoredMembership>,
    pub(crate) committed: Arc<StoredMembership>,
}

impl Members {
    /// The length of the log up to the newest membership; 0 if there is none.
    #[must_use]
    pub fn version(&self) -> u64 {
        self.newest.log_id().as_ref().map_or(0, |id| id.index + 1)
    }

    /// Whether the newest membership has the node.
    #[must_use]
    pub fn contains(&self, node: NodeId) -> bool {
        find_member(self.newest.membership(), node).is_some()
    }

    /// The voters and learners of the newest membership.
    pub fn iter(&self) -> impl Iterator<Item = (NodeId, &Member)> {
        self.newest.nodes().map(|(id, member)| (id.node, member))
    }

    /// The address of each member. A node counts until its removal is committed, because a leader that removes itself
    /// must still replicate that entry.
    #[must_use]
    pub fn addresses(&self) -> BTreeMap<NodeId, String> {
        let all = self.committed.nodes().chain(self.newest.nodes());
        all.map(|(id, member)| (id.node, member.address.clone()))
            .collect()
    }

    /// The address of each voter in the newest membership.
    #[must_use]
    pub fn voters(&self) -> BTreeMap<NodeId, String> {
        let membership = self.newest.membership();
        let address = |id| Some(membership.get_node(&id)?.address.clone());
        let voters = membership.voter_ids();
        voters
            .filter_map(|id| Some((id.node, address(id)?)))
            .collect()
    }
}
