//! Finds the region of each node and its distance from this one, for the choice of workers.

use std::collections::BTreeMap;
use std::time::Duration;

use tandem_agents::{Site, Sites};
use tandem_membership::nodes::{NodeState, Nodes};
use tandem_model::Region;

/// The sites of this node and of all members, as they are now.
pub(super) fn survey(nodes: &Nodes) -> Sites {
    let liveness = nodes.watch_liveness().borrow().clone();
    let mut sites = BTreeMap::new();
    for (node, status) in nodes.plane().status().members {
        let link = nodes.links().to(node);
        let site = Site {
            region: Region::try_new(&status.member.region).ok(),
            round_trip: link.map_or(Duration::MAX, |link| link.round_trip),
            is_silent: liveness
                .get(&node)
                .is_some_and(|one| one.state != NodeState::Alive),
        };
        sites.insert(node, site);
    }
    // Last, because this node has no link to itself, and is no member without a cluster.
    let here = nodes.here();
    let own = Site {
        region: here.region,
        round_trip: Duration::ZERO,
        is_silent: false,
    };
    sites.insert(here.node, own);
    Sites::new(sites)
}
