//! The members of the cluster, and the choice of a node's *neighbours*: the few members that it asks for heartbeats all
//! the time, and that pass on the heartbeats of all others.

use std::collections::{BTreeMap, BTreeSet};

use tandem_consensus::NodeId;

/// Up to this many members all probe each other.
const MAX_SMALL_CLUSTER: usize = 9;
/// The most members of one other region that probe the same node. Without this limit, the only node of a region would
/// answer the whole cluster.
const MAX_FAR_WATCHERS: usize = 2;

/// The members, as the log lists them.
#[derive(Clone, PartialEq, Eq, Debug)]
pub(in crate::nodes) struct MemberList {
    own: NodeId,
    /// Lacks this node until it has joined.
    members: BTreeMap<NodeId, ListedMember>,
}

/// One member in a [`MemberList`].
#[derive(Clone, PartialEq, Eq, Debug)]
pub(in crate::nodes) struct ListedMember {
    pub(in crate::nodes) address: String,
    /// Empty for all members without a region, which count as one.
    pub(in crate::nodes) region: String,
    pub(in crate::nodes) is_voter: bool,
}

/// The members that a node probes while it shares nothing with them.
#[derive(Default, Debug)]
pub(super) struct Neighbours {
    /// Probed all the time.
    pub(super) watched: BTreeSet<NodeId>,
    /// One member of each region in which none is watched. One probe of it gives the round trip to that region.
    pub(super) samples: Vec<NodeId>,
}

impl MemberList {
    pub(in crate::nodes) fn new(own: NodeId, members: BTreeMap<NodeId, ListedMember>) -> Self {
        Self { own, members }
    }

    pub(super) fn own(&self) -> NodeId {
        self.own
    }

    pub(super) fn len(&self) -> usize {
        self.members.len()
    }

    pub(in crate::nodes) fn is_small(&self) -> bool {
        self.len() <= MAX_SMALL_CLUSTER
    }

    pub(in crate::nodes) fn member(&self, node: NodeId) -> Option<&ListedMember> {
        self.members.get(&node)
    }

    /// All members but this node.
    pub(in crate::nodes) fn others(&self) -> impl Iterator<Item = NodeId> {
        self.members
            .keys()
            .copied()
            .filter(|node| *node != self.own)
    }

    /// The region of each member.
    pub(in crate::nodes) fn regions(&self) -> BTreeMap<NodeId, String> {
        self.members
            .iter()
            .map(|(node, member)| (*node, member.region.clone()))
            .collect()
    }

    pub(super) fn share_region(&self, one: NodeId, other: NodeId) -> bool {
        self.region(one) == self.region(other)
    }

    /// Chooses the neighbours. In a small cluster they are all other members. In a large one they are two members of
    /// this node's region and one of each other region, and for a voter also the other voters.
    ///
    /// A member for which `relays` is false passes no reports on, so the next one is chosen. The skipped member is
    /// watched too, so that its return is noticed.
    pub(super) fn neighbours(&self, relays: impl Fn(NodeId) -> bool) -> Neighbours {
        let mut neighbours = Neighbours::default();
        if self.is_small() {
            neighbours.watched.extend(self.others());
            return neighbours;
        }
        let mut regions: BTreeMap<&str, Vec<NodeId>> = BTreeMap::new();
        for node in self.others() {
            regions.entry(self.region(node)).or_default().push(node);
        }

        // The members of the own region form a ring, in the order of their ids.
        let mut ring = regions.remove(self.region(self.own)).unwrap_or_default();
        let place = ring.partition_point(|node| *node < self.own);
        let rank = ring[..place].iter().filter(|node| relays(**node)).count();
        ring.rotate_left(place);
        let next = up_to_first(&ring, &relays);
        // With a shortcut of √n places, a report goes round in about 2√n steps.
        let shortcut = ring.len().isqrt().max(next.len());
        neighbours.watched.extend(next);
        neighbours
            .watched
            .extend(up_to_first(&ring[shortcut..], &relays));

        for mut far in regions.into_values() {
            let counterpart = place % far.len();
            far.rotate_left(counterpart);
            let tried = up_to_first(&far, &relays);
            if rank < MAX_FAR_WATCHERS * far.len() {
                neighbours.watched.extend(tried);
            } else {
                neighbours.samples.extend(tried.last());
            }
        }

        // The distance between voters decides whether Raft's timeouts fit.
        if self.is_voter(self.own) {
            let voters = self.others().filter(|node| self.is_voter(*node));
            neighbours.watched.extend(voters);
        }
        neighbours
    }

    fn region(&self, node: NodeId) -> &str {
        self.member(node).map_or("", |member| &member.region)
    }

    fn is_voter(&self, node: NodeId) -> bool {
        self.member(node).is_some_and(|member| member.is_voter)
    }
}

/// The nodes up to and including the first that `relays`; all if none does.
fn up_to_first(nodes: &[NodeId], relays: impl Fn(NodeId) -> bool) -> &[NodeId] {
    let first = nodes.iter().position(|node| relays(*node));
    first.map_or(nodes, |first| &nodes[..=first])
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Nodes 1 to 20 are in eu, 21 to 29 in us, and 30 is alone in ap.
    fn member_list(own: NodeId) -> MemberList {
        let member = |node| {
            let region = match node {
                1..=20 => "eu",
                21..=29 => "us",
                _ => "ap",
            };
            ListedMember {
                address: String::new(),
                region: region.to_owned(),
                is_voter: false,
            }
        };
        MemberList::new(own, (1..=30).map(|node| (node, member(node))).collect())
    }

    #[test]
    fn every_member_has_a_few_watchers() {
        let all: Vec<_> = (1..=30)
            .map(|own| member_list(own).neighbours(|_| true))
            .collect();
        for node in 1..=30 {
            let watchers = all.iter().filter(|of| of.watched.contains(&node)).count();
            assert!((2..=5).contains(&watchers), "{watchers} watch {node}");
        }
        assert!(all.iter().all(|of| of.watched.len() <= 4));
    }

    #[test]
    fn members_that_are_away_are_replaced_and_still_watched() {
        let neighbours = member_list(1).neighbours(|node| ![2, 3, 21].contains(&node));
        assert_eq!(neighbours.watched, [2, 3, 4, 6, 21, 22, 30].into());
    }

    #[test]
    fn region_without_a_neighbour_is_sampled() {
        let neighbours = member_list(3).neighbours(|_| true);
        assert!(!neighbours.watched.contains(&30));
        assert_eq!(neighbours.samples, [30]);
    }
}
