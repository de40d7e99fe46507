//! Chooses the nodes that hold the copies of this node's events.

use std::time::Duration;

use tandem_catalog::Catalog;
use tandem_dispatch::placement::{DecidingNode, GatewayState, GatewayView};
use tandem_model::{Region, Residency};

/// Where a copy is, seen from its owner.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(super) enum Place {
    /// In the owner's region, against the loss of a host.
    Near,
    /// In another region, against the loss of the owner's.
    Far,
}

impl Place {
    /// How long the holder waits for a sign of life. The near holder acts first, and then releases the far one.
    pub(super) fn lease(self) -> Duration {
        match self {
            Self::Near => Duration::from_secs(5),
            Self::Far => Duration::from_secs(10),
        }
    }

    /// The holder among `gateways`: one that stays, with the next id. The ids form a ring, which spreads the copies.
    /// Other nodes are never chosen, because they may have no route to the receivers.
    pub(super) fn holder(
        self,
        gateways: &[GatewayView],
        here: &DecidingNode,
        residency: &Residency,
    ) -> Option<u64> {
        let is_suitable = |gateway: &&GatewayView| {
            let is_near = gateway.region == here.region;
            let is_in_place = match self {
                Self::Near => is_near,
                Self::Far => !is_near && residency.allows(gateway.region.as_ref()),
            };
            is_in_place && gateway.node != here.node && gateway.state != GatewayState::Away
        };
        let rank = |gateway: &&GatewayView| {
            let is_leaving = gateway.state == GatewayState::Draining;
            (is_leaving, gateway.node.wrapping_sub(here.node))
        };
        let best = gateways.iter().filter(is_suitable).min_by_key(rank)?;
        Some(best.node)
    }
}

/// The regions that may have every event of a node in `region`.
///
/// Events name rooms and numbers, and some precede the call that restricts their room. So a restriction that any call
/// of this region could have applies to all events.
pub(super) fn residency_of_events(catalog: &Catalog, region: Option<&Region>) -> Residency {
    let routes = catalog.country_routes().map(|route| route.spec.residency());
    let trunks = catalog.inbound_trunks().map(|trunk| trunk.residency());
    let rules = catalog.dispatch_rules().map(|rule| rule.residency());
    routes
        .chain(trunks)
        .chain(rules)
        .filter(|residency| residency.allows(region))
        // They all allow `region`, so they always have an intersection.
        .fold(Residency::ANYWHERE, |common, residency| {
            common.intersection(&residency).unwrap_or(common)
        })
}

#[cfg(test)]
mod tests {
    use super::*;

    fn region(name: &str) -> Region {
        Region::try_new(name).unwrap()
    }

    #[test]
    fn far_copy_stays_within_the_residency() {
        let gateway = |node, name, state| GatewayView {
            node,
            region: Some(region(name)),
            countries: Vec::new(),
            state,
        };
        let gateways = [
            gateway(1, "eu", GatewayState::Starting),
            gateway(2, "eu", GatewayState::Starting),
            gateway(3, "eu", GatewayState::Draining),
            gateway(4, "ap", GatewayState::Away),
            gateway(5, "us", GatewayState::Starting),
            gateway(6, "uk", GatewayState::Starting),
        ];
        let here = DecidingNode {
            node: 2,
            region: Some(region("eu")),
        };
        let holder = |place: Place, residency| place.holder(&gateways, &here, &residency);
        let europe = Residency::within(["eu", "uk"].map(region));
        assert_eq!(holder(Place::Near, Residency::ANYWHERE), Some(1));
        assert_eq!(holder(Place::Far, Residency::ANYWHERE), Some(5));
        assert_eq!(holder(Place::Far, europe), Some(6));
        assert_eq!(holder(Place::Far, Residency::within([region("eu")])), None);
    }
}
