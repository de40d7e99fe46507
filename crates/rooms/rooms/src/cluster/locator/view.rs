//! The members of the cluster, and their order for the name of a room.
//!
//! All nodes with the same members compute the same order for a name. The first reachable nodes of each region are the
//! name's *owners*. The *host*, which runs the room, reports it to them, and searches ask them. A *residency* is the
//! set of regions that a room must not leave.

use std::cmp::Reverse;
use std::collections::BTreeMap;
use std::time::Duration;

use tandem_model::{Region, Residency, RoomName};

/// The nodes of each region that know the host of a room. With two, a room is still found while one of them has failed
/// or has just restarted.
const OWNERS_PER_REGION: usize = 2;
/// The most names that [`View::draw_local`] tries, for each member. One is needed on average, and all fail for fewer than
/// one room in 400 million.
const DRAWS_PER_NODE: usize = 20;
/// A node with a longer round trip counts as unreachable: no conversation is possible through it.
const MAX_ROUND_TRIP: Duration = Duration::from_millis(1500);
/// Round trips are compared in steps of this length, so that their jitter does not reorder the nodes of a region.
const DISTANCE_STEP: Duration = Duration::from_millis(20);

/// A member of the cluster, as this node sees it.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct RoomNode {
    /// The node's id in the cluster.
    pub id: u64,
    /// Nodes without a region count as neighbours of each other, and are outside every residency.
    pub region: Option<Region>,
    /// From this node; zero before the first measurement.
    pub round_trip: Duration,
    /// Whether the node has the role `rooms`. Other nodes only bring participants.
    pub has_rooms: bool,
    /// The verdict of the failure detector.
    pub state: RoomNodeState,
    /// Changes when the node restarts, and so forgets what it was told.
    pub incarnation: u64,
}

/// Whether a node answers, and opens rooms.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum RoomNodeState {
    /// The node answers and opens rooms.
    Ready,
    /// The node answers and keeps its rooms, but opens none.
    Draining,
    /// The node does not answer this one. It may still have its rooms.
    Silent,
    /// The node's process has ended, and its rooms with it.
    Stopped,
}

impl RoomNode {
    /// Whether a request to the node is worth waiting for.
    #[must_use]
    pub fn is_reachable(&self) -> bool {
        let answers = matches!(self.state, RoomNodeState::Ready | RoomNodeState::Draining);
        answers && self.round_trip <= MAX_ROUND_TRIP
    }

    /// Whether the node may have rooms that this node cannot reach.
    pub(crate) fn hides_rooms(&self) -> bool {
        self.has_rooms && !self.is_reachable() && self.state != RoomNodeState::Stopped
    }
}

/// The members of the cluster, as known to one of them.
#[derive(Clone, Debug)]
pub(crate) struct View {
    own_id: u64,
    nodes: Vec<RoomNode>,
    /// Whether this node has stopped opening rooms. It knows that before its entry in `nodes` shows it.
    is_draining: bool,
}

impl View {
    pub(crate) fn new(own_id: u64, nodes: Vec<RoomNode>, is_draining: bool) -> Self {
        Self {
            own_id,
            nodes,
            is_draining,
        }
    }

    pub(crate) fn own_id(&self) -> u64 {
        self.own_id
    }

    pub(crate) fn is_draining(&self) -> bool {
        self.is_draining
    }

    pub(crate) fn node(&self, id: u64) -> Option<&RoomNode> {
        self.nodes.iter().find(|node| node.id == id)
    }

    pub(crate) fn nodes(&self) -> &[RoomNode] {
        &self.nodes
    }

    /// The nodes with the role `rooms`.
    pub(crate) fn room_nodes(&self) -> impl Iterator<Item = &RoomNode> {
        self.nodes.iter().filter(|node| node.has_rooms)
    }

    pub(crate) fn region_of(&self, id: u64) -> Option<&Region> {
        self.node(id)?.region.as_ref()
    }

    /// Whether a node is in the region of this one.
    pub(crate) fn is_near(&self, id: u64) -> bool {
        self.region_of(id) == self.region_of(self.own_id)
    }

    pub(crate) fn is_reachable(&self, id: u64) -> bool {
        self.node(id).is_some_and(RoomNode::is_reachable)
    }

    pub(crate) fn is_inside(&self, id: u64, residency: &Residency) -> bool {
        residency.allows(self.region_of(id))
    }

    pub(crate) fn nodes_outside(&self, residency: &Residency) -> Vec<u64> {
        self.room_nodes()
            .filter(|node| !residency.allows(node.region.as_ref()))
            .map(|node| node.id)
            .collect()
    }

    /// Whether this node has the role `rooms`.
    pub(crate) fn has_rooms(&self) -> bool {
        self.node(self.own_id).is_some_and(|own| own.has_rooms)
    }

    /// Whether this node may open a room.
    pub(crate) fn opens_rooms(&self) -> bool {
        self.has_rooms() && !self.is_draining
    }

    /// All nodes with rooms in the order of a name, whatever their state.
    ///
    /// Rendezvous hashing: when a node joins or leaves, the order of the others stays.
    pub(crate) fn order(&self, room: &RoomName) -> Vec<&RoomNode> {
        let mut nodes: Vec<_> = self.room_nodes().collect();
        nodes.sort_by_cached_key(|node| Reverse(rank(room, node)));
        nodes
    }

    /// The first node of [`Self::order`].
    pub(crate) fn first(&self, room: &RoomName) -> Option<&RoomNode> {
        self.room_nodes().max_by_key(|node| rank(room, node))
    }

    /// Draws random values for a new room's name until one gives a name for which this node is first in the order. If
    /// this node opens no rooms, any node of its region that does may be first instead. That node reports the room to
    /// nobody, and no search for it has to leave the region.
    ///
    /// Returns any value if no node of this region opens rooms, or if `name_of` gives `None`.
    pub(crate) fn draw_local<T>(
        &self,
        mut draw: impl FnMut() -> T,
        name_of: impl Fn(&T) -> Option<RoomName>,
    ) -> T {
        let openers = self.near_openers();
        let mut value = draw();
        if openers.is_empty() {
            return value;
        }
        for _ in 0..DRAWS_PER_NODE * self.nodes.len() {
            let is_local = |room| openers.iter().any(|node| self.is_first(node, &room));
            if name_of(&value).is_none_or(is_local) {
                break;
            }
            value = draw();
        }
        value
    }

    /// The nodes of this region on which a new room of this node may open.
    fn near_openers(&self) -> Vec<&RoomNode> {
        if self.opens_rooms() {
            return Vec::from_iter(self.node(self.own_id));
        }
        let others = self.room_nodes().filter(|node| self.takes_rooms(node));
        others.filter(|node| self.is_near(node.id)).collect()
    }

    /// Whether another node can open a room in the place of this one.
    fn takes_rooms(&self, node: &RoomNode) -> bool {
        node.id != self.own_id && node.state == RoomNodeState::Ready && node.is_reachable()
    }

    /// Cheaper than [`Self::first`], because it stops at the first node with a higher rank.
    fn is_first(&self, node: &RoomNode, room: &RoomName) -> bool {
        let own = rank(room, node);
        self.room_nodes().all(|other| rank(room, other) <= own)
    }

    /// The other nodes that must know that this node hosts a room: the first reachable ones of each region.
    ///
    /// None if this node is the first of all, because every search that finds nothing nearer asks that node.
    pub(crate) fn owners_to_tell(&self, room: &RoomName) -> Vec<u64> {
        if self.first(room).is_none_or(|first| first.id == self.own_id) {
            return Vec::new();
        }
        let mut count_by_region = BTreeMap::<_, usize>::new();
        let mut owners = Vec::new();
        for node in self.order(room) {
            let count = count_by_region.entry(&node.region).or_default();
            if node.is_reachable() && *count < OWNERS_PER_REGION {
                *count += 1;
                owners.push(node.id);
            }
        }
        owners.retain(|owner| *owner != self.own_id);
        owners
    }

    /// The other nodes that could open a room now, the best first: those of this region, then the nearest.
    pub(crate) fn candidates(&self, room: &RoomName, residency: &Residency) -> Vec<&RoomNode> {
        let mut nodes = self.order(room);
        nodes.retain(|node| self.takes_rooms(node) && residency.allows(node.region.as_ref()));
        // The sort is stable, so the order of the name spreads rooms over nodes at the same distance.
        nodes.sort_by_cached_key(|node| {
            let steps = node.round_trip.as_millis() / DISTANCE_STEP.as_millis();
            // `None` sorts first.
            (!self.is_near(node.id)).then_some(steps)
        });
        nodes
    }
}

fn rank(room: &RoomName, node: &RoomNode) -> (u64, u64) {
    (weight(room.as_str(), node.id), node.id)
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
    use super::super::fixtures::{name, node, view, within};
    use super::*;

    fn first_nodes(ids: &[u64]) -> Vec<u64> {
        let view = view(ids[0], ids);
        (0..3000)
            .filter_map(|room| Some(view.first(&name(&format!("room-{room}")))?.id))
            .collect()
    }

    #[test]
    fn weights_are_the_same_in_every_release() {
        assert_eq!(weight("", 0), 0x7bd3_144f_29c0_cc9e);
        assert_eq!(weight("lobby", 1), 0x4258_bae3_37e4_25af);
    }

    #[test]
    fn names_are_distributed_evenly() {
        let firsts = first_nodes(&[1, 2, 3]);
        for id in 1..=3 {
            let share = firsts.iter().filter(|first| **first == id).count();
            assert!((900..=1100).contains(&share), "node {id} has {share}");
        }
    }

    #[test]
    fn leaving_node_moves_only_its_own_names() {
        let all = first_nodes(&[1, 2, 3]);
        let two = first_nodes(&[1, 3]);
        for (before, after) in all.iter().zip(&two) {
            assert!(before == after || *before == 2);
        }
    }

    #[test]
    fn owners_do_not_grow_with_the_nodes() {
        let ids: Vec<u64> = (10..40).collect();
        let room = name("lobby");
        let first = view(10, &ids).first(&room).unwrap().id;
        for host in ids.iter().copied() {
            let told = view(host, &ids).owners_to_tell(&room).len();
            let expected = if host == first { 0..=0 } else { 5..=6 };
            assert!(expected.contains(&told), "node {host} tells {told}");
        }
    }

    fn drawn_names(view: &View) -> Vec<RoomName> {
        let mut number = 0;
        let mut draw = || {
            number += 1;
            name(&format!("call-{number}"))
        };
        (0..50)
            .map(|_| view.draw_local(&mut draw, |room| Some(room.clone())))
            .collect()
    }

    #[test]
    fn drawn_names_are_told_to_nobody_in_a_large_cluster() {
        let ids: Vec<u64> = (10..110).collect();
        let view = view(10, &ids);
        for room in drawn_names(&view) {
            assert!(view.owners_to_tell(&room).is_empty(), "{room}");
        }
    }

    #[test]
    fn draining_node_draws_names_for_its_neighbours() {
        let ids = [11, 12, 13, 21, 22, 31];
        let draining = View::new(11, ids.map(node).to_vec(), true);
        for room in drawn_names(&draining) {
            let host = draining.candidates(&room, &Residency::ANYWHERE)[0].id;
            assert!(view(host, &ids).owners_to_tell(&room).is_empty(), "{room}");
        }
    }

    #[test]
    fn candidates_are_near_first() {
        let far = |id, millis| RoomNode {
            round_trip: Duration::from_millis(millis),
            ..node(id)
        };
        let draining = RoomNode {
            state: RoomNodeState::Draining,
            ..node(13)
        };
        let nodes = vec![
            far(21, 240),
            far(22, 4000),
            far(31, 90),
            node(11),
            far(12, 100),
            draining,
        ];
        let view = View::new(11, nodes, false);
        let ids = |residency| -> Vec<u64> {
            let candidates = view.candidates(&name("lobby"), &residency);
            candidates.iter().map(|node| node.id).collect()
        };
        assert_eq!(ids(Residency::ANYWHERE), [12, 31, 21]);
        assert_eq!(ids(within(&[1, 2])), [12, 21]);
    }
}
