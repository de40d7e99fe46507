//! Chooses the nodes that hold the copies of this node's events.

use std::time::Duration;

use tandem_catalog::{ClusterCatalog, Object, ProjectCatalog, Property};
use tandem_model::{Region, Residency};
use tandem_replicas::{Candidate, Candidates};

/// Where a copy is, seen from its owner.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(super) enum Distance {
    /// In the owner's region, against the loss of a host.
    Near,
    /// In another region, against the loss of the owner's whole region.
    Far,
}

impl Distance {
    pub(super) const ALL: [Self; 2] = [Self::Near, Self::Far];

    /// How long the replica waits for the owner's next batch before it delivers the events itself. The near replica
    /// acts first, and then tells the far one to drop its copies.
    pub(super) fn lease(self) -> Duration {
        match self {
            Self::Near => Duration::from_secs(5),
            Self::Far => Duration::from_secs(10),
        }
    }

    /// The replica of a node in `region`. Only gateways are chosen, because other nodes may have no route to the receivers.
    pub(super) fn replica<'a>(
        self,
        candidates: &'a Candidates,
        region: Option<&Region>,
        residency: &Residency,
    ) -> Option<&'a Candidate> {
        candidates
            .running()
            .filter(|member| member.is_gateway)
            .find(|gateway| {
                let is_near = gateway.region.as_ref() == region;
                match self {
                    Self::Near => is_near,
                    Self::Far => !is_near && residency.allows(gateway.region.as_ref()),
                }
            })
    }
}

/// The regions that may have every event of a node in `region`.
///
/// Events name rooms and numbers, and some precede the call that restricts their room. So a restriction that any call
/// of this region could have applies to all events.
pub(super) fn residency_of_events(catalog: &ClusterCatalog, region: Option<&Region>) -> Residency {
    let restrictions = |own: &ProjectCatalog| {
        let routes = own.country_routes().map(|route| route.spec.residency());
        let trunks = own.objects_with(Property::Restricted).filter_map(|object| {
            let Object::InboundTrunk(trunk) = object else {
                return None;
            };
            Some(trunk.residency())
        });
        let rules = own
            .rules_with(Property::Restricted)
            .map(|rule| rule.residency());
        Vec::from_iter(
            routes
                .chain(trunks)
                .chain(rules)
                .chain([own.residency()])
                .filter(Residency::is_restricted),
        )
    };
    catalog
        .of_each_project()
        .flat_map(restrictions)
        .filter(|residency| residency.allows(region))
        // They all allow `region`, so they always have an intersection.
        .fold(Residency::ANYWHERE, |common, residency| {
            common.intersection(&residency).unwrap_or(common)
        })
}

#[cfg(test)]
mod tests {
    use tandem_replicas::Availability;

    use super::*;

    #[test]
    fn replicas_are_gateways_within_the_regions() {
        let region = |name| Region::try_new(name).expect("a region");
        let members = [
            (2, "eu", false),
            (3, "eu", true),
            (4, "us", true),
            (5, "uk", true),
        ]
        .map(|(node, name, is_gateway)| Candidate {
            node,
            region: Some(region(name)),
            is_gateway,
            availability: Availability::Up,
        });
        let own = region("eu");
        let candidates = Candidates::new(1, Some(&own), members.into());
        let replicas = |residency: &Residency| {
            Distance::ALL
                .map(|distance| Some(distance.replica(&candidates, Some(&own), residency)?.node))
        };
        assert_eq!(replicas(&Residency::ANYWHERE), [Some(3), Some(4)]);
        assert_eq!(
            replicas(&Residency::within([region("eu"), region("uk")])),
            [Some(3), Some(5)]
        );
        assert_eq!(
            replicas(&Residency::within([region("eu")])),
            [Some(3), None]
        );
    }
}
