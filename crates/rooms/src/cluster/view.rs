//! Assigns rooms to nodes.

use std::time::{Duration, Instant};

/// After any change in the set of nodes or in their state, an owner asks the others for this long before it creates a
/// room, because one of them may already host it.
const SETTLE_TIME: Duration = Duration::from_secs(5);

/// A node that may host rooms.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct RoomNode {
    /// The node's id in the cluster.
    pub id: u64,
    /// Host and port of the node-to-node gRPC listener.
    pub address: String,
    /// Whether the node answers and creates rooms. Other nodes are asked last.
    pub is_alive: bool,
    /// Whether the node answers. A draining node is reachable and keeps its rooms, but is not alive.
    pub is_reachable: bool,
}

/// The nodes that may host rooms, as known to this node.
pub(crate) struct View {
    nodes: Vec<RoomNode>,
    changed_at: Instant,
}

impl View {
    pub(crate) fn new(now: Instant) -> Self {
        Self {
            nodes: Vec::new(),
            changed_at: now,
        }
    }

    pub(crate) fn set(&mut self, nodes: Vec<RoomNode>, now: Instant) {
        if self.nodes != nodes {
            self.nodes = nodes;
            self.changed_at = now;
        }
    }

    /// Whether every owner has had time to receive reports about its rooms on other nodes.
    pub(crate) fn is_settled(&self, now: Instant) -> bool {
        now.saturating_duration_since(self.changed_at) >= SETTLE_TIME
    }

    /// Whether a node may host rooms that come before their owner in the order, and so are not reported to it.
    pub(crate) fn has_draining_node(&self) -> bool {
        self.nodes
            .iter()
            .any(|node| node.is_reachable && !node.is_alive)
    }

    pub(crate) fn node(&self, id: u64) -> Option<&RoomNode> {
        self.nodes.iter().find(|node| node.id == id)
    }

    pub(crate) fn nodes(&self) -> &[RoomNode] {
        &self.nodes
    }

    /// All nodes in a room's order, whether alive or not. The first one alive is the owner.
    ///
    /// Rendezvous hashing: when a node joins or leaves, only the rooms that it owns change their owner.
    pub(crate) fn order(&self, room: &str) -> Vec<RoomNode> {
        let mut nodes = self.nodes.clone();
        nodes.sort_by_key(|node| std::cmp::Reverse((weight(room, node.id), node.id)));
        nodes
    }

    /// The first node in a room's order, whether alive or not.
    pub(crate) fn first(&self, room: &str) -> Option<&RoomNode> {
        let rank = |node: &&RoomNode| (weight(room, node.id), node.id);
        self.nodes.iter().max_by_key(rank)
    }

    /// The first node in a room's order that is alive, or the first of all if none is.
    pub(crate) fn owner(&self, room: &str) -> Option<&RoomNode> {
        let rank = |node: &&RoomNode| (node.is_alive, weight(room, node.id), node.id);
        self.nodes.iter().max_by_key(rank)
    }
}

/// The rank of a node for a room. All releases must compute the same: FNV-1a, then the finalizer of MurmurHash3.
fn weight(room: &str, node: u64) -> u64 {
    let octets = node.to_be_bytes().into_iter().chain(room.bytes());
    let mut hash = octets.fold(0xcbf2_9ce4_8422_2325_u64, |hash, octet| {
        (hash ^ u64::from(octet)).wrapping_mul(0x0100_0000_01b3)
    });
    for factor in [0xff51_afd7_ed55_8ccd, 0xc4ce_b9fe_1a85_ec53] {
        hash = (hash ^ hash >> 33).wrapping_mul(factor);
    }
    hash ^ hash >> 33
}

#[cfg(test)]
mod tests {
    use super::*;

    fn view(ids: impl IntoIterator<Item = u64>) -> View {
        let node = |id| RoomNode {
            id,
            address: String::new(),
            is_alive: true,
            is_reachable: true,
        };
        let mut view = View::new(Instant::now());
        view.set(ids.into_iter().map(node).collect(), Instant::now());
        view
    }

    fn owners(view: &View) -> Vec<u64> {
        (0..3000)
            .filter_map(|room| Some(view.owner(&format!("room-{room}"))?.id))
            .collect()
    }

    #[test]
    fn weights_are_the_same_in_every_release() {
        assert_eq!(weight("", 0), 0x7bd3_144f_29c0_cc9e);
        assert_eq!(weight("lobby", 1), 0x4258_bae3_37e4_25af);
    }

    #[test]
    fn rooms_are_distributed_evenly() {
        let owners = owners(&view([1, 2, 3]));
        for id in 1..=3 {
            let share = owners.iter().filter(|owner| **owner == id).count();
            assert!((900..=1100).contains(&share), "node {id} has {share}");
        }
    }

    #[test]
    fn leaving_node_moves_only_its_own_rooms() {
        let all = owners(&view([1, 2, 3]));
        let two = owners(&view([1, 3]));
        for (before, after) in all.iter().zip(&two) {
            assert!(before == after || *before == 2);
        }
    }

    #[test]
    fn next_alive_node_becomes_the_owner() {
        let mut view = view([1, 2, 3]);
        let order: Vec<u64> = view.order("lobby").iter().map(|node| node.id).collect();
        let mut nodes = view.nodes().to_vec();
        for node in &mut nodes {
            node.is_alive = node.id != order[0];
        }
        view.set(nodes, Instant::now());
        assert_eq!(view.owner("lobby").map(|node| node.id), Some(order[1]));
        assert_eq!(view.order("lobby")[0].id, order[0]);
    }

    #[test]
    fn changes_unsettle_the_view() {
        let now = Instant::now();
        let mut view = View::new(now);
        assert!(!view.is_settled(now) && view.is_settled(now + SETTLE_TIME));
        let later = now + SETTLE_TIME;
        view.set(Vec::new(), later);
        assert!(view.is_settled(later), "nothing has changed");
    }
}
