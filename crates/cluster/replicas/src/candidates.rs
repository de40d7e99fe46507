//! The choice of a *replica*: the other member that keeps a copy of this node's data.

use tandem_membership::nodes::{NodeState, Nodes};
use tandem_model::{Region, Residency};
use tandem_peers::NodeId;

/// Whether a member can take copies, the best first.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Debug)]
pub enum Availability {
    /// It runs, or the failure detector has no verdict yet.
    Up,
    /// It runs, and may leave soon.
    Draining,
    /// It has stopped, or does not answer.
    Down,
}

/// Another member of the cluster.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct Candidate {
    /// Its id.
    pub node: NodeId,
    /// `None` if its configuration names none.
    pub region: Option<Region>,
    /// Whether it carries calls.
    pub is_gateway: bool,
    /// Whether it can take copies.
    pub availability: Availability,
}

/// The other members, in the order in which they become replicas: this node's region first, then those that are not
/// draining or down, and then by ascending id after this node's own, wrapping around, which spreads the copies.
#[derive(Clone, PartialEq, Eq, Default, Debug)]
pub struct Candidates(Vec<Candidate>);

impl Candidates {
    /// Orders the members for the node `own` in `region`.
    #[must_use]
    pub fn new(own: NodeId, region: Option<&Region>, mut members: Vec<Candidate>) -> Self {
        members.retain(|member| member.node != own);
        members.sort_by_key(|member| {
            let is_far = member.region.as_ref() != region;
            (is_far, member.availability, member.node.wrapping_sub(own))
        });
        Self(members)
    }

    /// The members as this node sees them now.
    #[must_use]
    pub fn of(nodes: &Nodes) -> Self {
        let liveness = nodes.watch_liveness().borrow().clone();
        let availability = |node| {
            if liveness
                .get(&node)
                .is_some_and(|verdict| verdict.state != NodeState::Alive)
            {
                Availability::Down
            } else if nodes
                .heartbeat_of(node)
                .is_some_and(|(heartbeat, _)| heartbeat.is_draining)
            {
                Availability::Draining
            } else {
                Availability::Up
            }
        };
        let members = nodes
            .plane()
            .status()
            .members
            .into_iter()
            .map(|(node, status)| Candidate {
                node,
                region: Region::try_new(&status.member.region).ok(),
                is_gateway: status.member.roles.gateway,
                availability: availability(node),
            });
        let here = nodes.here();
        Self::new(here.node, here.region.as_ref(), members.collect())
    }

    /// Whether this node is the only member.
    #[must_use]
    pub fn is_empty(&self) -> bool {
        self.0.is_empty()
    }

    /// `None` if the node is this one, or no member.
    #[must_use]
    pub fn get(&self, node: NodeId) -> Option<&Candidate> {
        self.0.iter().find(|member| member.node == node)
    }

    /// The members that are not down, in their order.
    pub fn running(&self) -> impl Iterator<Item = &Candidate> {
        self.0
            .iter()
            .filter(|member| member.availability != Availability::Down)
    }

    /// The ids of the members that are down.
    pub fn down(&self) -> impl Iterator<Item = NodeId> {
        self.0
            .iter()
            .filter(|member| member.availability == Availability::Down)
            .map(|member| member.node)
    }

    /// Counts a member as down, because a request to it has just failed.
    pub fn pass_over(&mut self, node: NodeId) {
        for member in self.0.iter_mut().filter(|member| member.node == node) {
            member.availability = Availability::Down;
        }
    }

    /// Counts the members that drain as down. A node that leaves cannot rely on one that may be leaving too.
    pub fn pass_over_draining(&mut self) {
        for member in &mut self.0 {
            if member.availability == Availability::Draining {
                member.availability = Availability::Down;
            }
        }
    }

    /// The replica for data that must stay within some regions; `None` if no member there runs.
    #[must_use]
    pub fn replica(&self, residency: &Residency) -> Option<NodeId> {
        self.running()
            .find(|member| residency.allows(member.region.as_ref()))
            .map(|member| member.node)
    }
}

#[cfg(test)]
mod tests {
    use super::Availability::{Down, Draining, Up};
    use super::*;

    #[test]
    fn replica_is_near_stays_and_keeps_to_its_regions() {
        let region = |name| Region::try_new(name).expect("a region");
        let members = [
            (1, "eu", Up),
            (2, "eu", Up),
            (3, "us", Up),
            (4, "eu", Draining),
            (5, "eu", Down),
        ];
        let members = members.map(|(node, name, availability)| Candidate {
            node,
            region: Some(region(name)),
            is_gateway: true,
            availability,
        });
        let mut candidates = Candidates::new(2, Some(&region("eu")), members.into());
        assert_eq!(candidates.replica(&Residency::ANYWHERE), Some(1));
        candidates.pass_over(1);
        assert_eq!(candidates.replica(&Residency::ANYWHERE), Some(4));
        candidates.pass_over(4);
        assert_eq!(candidates.replica(&Residency::ANYWHERE), Some(3));
        assert_eq!(candidates.replica(&Residency::within([region("eu")])), None);
    }
}
