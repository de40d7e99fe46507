//! Finds out whether other nodes could take this node's traffic if it failed its readiness check.

use std::collections::{BTreeMap, BTreeSet};

use tandem_consensus::NodeId;
use tandem_dispatch::placement::Load;
use tandem_tasks::lock;

use super::{HEARTBEAT_EXPIRY, Heartbeat, NodeInfo, NodeState, Nodes};

impl Nodes {
    /// Whether healthy nodes with room for calls can take this node's place. A healthy node passes its own check, so
    /// two nodes never leave their traffic to each other.
    #[must_use]
    pub fn has_healthy_substitute(&self) -> bool {
        let others = self.ready_members();
        let calls = self.load().calls;
        can_leave_to_healthy(&lock(&self.facts), calls, &others)
    }

    /// Whether this node has calls, and no other node would take one of its floating addresses. It must then pass its
    /// check even while it drains, or the calls at that address would fall silent.
    #[must_use]
    pub fn must_keep_floating_ip(&self) -> bool {
        let others = self.ready_members();
        self.plane.calls().live() > 0 && !covers_floating_ips(&lock(&self.facts), others.iter())
    }

    /// Whether this node must fail its check, so that its floating addresses move to a node that reaches their carriers.
    #[must_use]
    pub fn yields_floating_ips(&self) -> bool {
        let is_affected = lock(&self.lost_paths).affects_floating_ips;
        is_affected && self.has_healthy_substitute()
    }

    /// The other nodes to which a floating address of this one may move now.
    #[must_use]
    pub fn floating_ip_candidates(&self) -> Vec<NodeId> {
        let own = lock(&self.facts).public_floating_ips();
        self.ready_members_by_id()
            .into_iter()
            .filter(|(_, other)| !other.lost_paths.affects_floating_ips)
            .filter(|(_, other)| !other.facts.public_floating_ips().is_disjoint(&own))
            .map(|(node, _)| node)
            .collect()
    }

    fn ready_members(&self) -> Vec<Heartbeat> {
        self.ready_members_by_id().into_values().collect()
    }

    /// The heartbeats of the other members that run, have started, and do not drain.
    fn ready_members_by_id(&self) -> BTreeMap<NodeId, Heartbeat> {
        self.watch_liveness()
            .borrow()
            .iter()
            .filter(|(_, liveness)| liveness.state != NodeState::Dead)
            .filter_map(|(node, _)| {
                let (heartbeat, age) = self.members.last_heartbeat(*node)?;
                (age < HEARTBEAT_EXPIRY).then_some((*node, heartbeat))
            })
            .filter(|(_, heartbeat)| heartbeat.is_ready && !heartbeat.is_draining)
            // A restarted node that the leader does not reach fails its own check.
            .filter(|(_, heartbeat)| heartbeat.staleness.is_some())
            .collect()
    }
}

fn can_leave_to_healthy(own: &NodeInfo, calls: u32, others: &[Heartbeat]) -> bool {
    let mut healthy = others
        .iter()
        .filter(|other| other.is_healthy && !other.lost_paths.affects_floating_ips)
        .filter(|other| !other.load.is_full());
    if !own.public_floating_ips().is_empty() {
        // The calls go with their address, and would end at a node that is too full for them.
        let has_room = |load: Load| load.calls.saturating_add(calls) <= load.most_calls;
        return covers_floating_ips(own, healthy.filter(|other| has_room(other.load)));
    }
    // The members of a balancer's pool are unknown, but it usually has the nodes of one role and region.
    healthy.any(|other| {
        other.facts.region == own.region && (other.facts.is_gateway || !own.is_gateway)
    })
}

/// Whether each of a node's floating addresses may move to one of the others.
fn covers_floating_ips<'a>(own: &NodeInfo, others: impl Iterator<Item = &'a Heartbeat>) -> bool {
    let covered: BTreeSet<_> = others
        .flat_map(|other| other.facts.public_floating_ips())
        .collect();
    own.public_floating_ips().is_subset(&covered)
}

#[cfg(test)]
mod tests {
    use tandem_model::Region;
    use tandem_sip_proto::Transport;

    use super::*;
    use crate::nodes::SipAddress;
    use crate::nodes::heartbeat::tests::heartbeat;

    /// The private side is the same for all addresses, as it may be in different zones.
    fn floating(host: u8) -> SipAddress {
        SipAddress {
            transport: Transport::Udp,
            address: ([192, 0, 2, host], 5060).into(),
            floating_ip: Some([10, 0, 0, 100].into()),
        }
    }

    /// A healthy gateway, whose floating addresses end in these numbers.
    fn gateway(region: &str, floating_hosts: &[u8]) -> Heartbeat {
        let mut gateway = heartbeat();
        gateway.load.is_overloaded = false;
        gateway.facts = NodeInfo {
            region: Region::try_new(region).ok(),
            is_gateway: true,
            sip_addresses: floating_hosts.iter().copied().map(floating).collect(),
            ..NodeInfo::default()
        };
        gateway
    }

    #[test]
    fn substitute_is_healthy_and_has_room() {
        let own = gateway("eu", &[1]).facts;
        let mut sick = gateway("eu", &[1]);
        sick.is_healthy = false;
        let mut full = gateway("eu", &[1]);
        full.load.calls = full.load.most_calls;
        assert!(!can_leave_to_healthy(&own, 1, &[]));
        assert!(!can_leave_to_healthy(&own, 1, &[sick.clone(), full]));
        assert!(can_leave_to_healthy(&own, 1, &[sick, gateway("eu", &[1])]));
        assert!(!can_leave_to_healthy(&own, 2, &[gateway("eu", &[1])]));
    }

    #[test]
    fn gateways_with_lost_paths_leave_no_address_to_each_other() {
        let own = gateway("eu", &[1]).facts;
        let mut cut_off = gateway("eu", &[1]);
        cut_off.lost_paths.affects_floating_ips = true;
        assert!(!can_leave_to_healthy(&own, 1, &[cut_off]));
    }

    #[test]
    fn each_floating_address_needs_a_substitute() {
        let own = gateway("eu", &[1, 2]).facts;
        let others = [gateway("eu", &[]), gateway("eu", &[1]), gateway("eu", &[2])];
        assert!(!can_leave_to_healthy(&own, 1, &others[..2]));
        assert!(can_leave_to_healthy(&own, 1, &others));
    }

    #[test]
    fn gateway_behind_a_balancer_needs_a_gateway_of_its_region() {
        let own = gateway("eu", &[]).facts;
        let mut voter = gateway("eu", &[]);
        voter.facts.is_gateway = false;
        let others = [voter, gateway("us", &[]), gateway("eu", &[])];
        assert!(!can_leave_to_healthy(&own, 1, &others[..2]));
        assert!(can_leave_to_healthy(&own, 1, &others));
    }
}
