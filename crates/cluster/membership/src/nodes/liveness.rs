//! The failure detector's verdicts: whether another member runs, and which process of it.

use std::time::Instant;

/// One run of a node's process: random for each start. 0 if the node has never answered.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Default, Debug)]
pub struct Incarnation(pub u64);

/// The failure detector's verdict on another member.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct Liveness {
    /// The process that answered this node last. In a large cluster, a member may be known only from others.
    pub incarnation: Incarnation,
    /// Whether the member answers now.
    pub state: NodeState,
}

/// Whether a member answers.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum NodeState {
    /// The member answers, or its neighbours report that it does.
    Alive,
    /// No answer to this node for five round trips and 0.6 to 1.5 s; the shortest time is for a member that shares a
    /// call or a room with this node. The node may be paused, cut off or without power, and may return with all its
    /// state.
    Silent {
        /// When the missing answer was requested.
        since: Instant,
    },
    /// The node's machine refuses connections, so the process has ended.
    Dead,
}

impl Liveness {
    /// Whether this process of the node is known to have ended: the node is dead, or has restarted.
    #[must_use]
    pub fn has_ended(&self, incarnation: Incarnation) -> bool {
        let is_known = self.incarnation != Incarnation::default();
        self.state == NodeState::Dead || (is_known && self.incarnation != incarnation)
    }
}
