//! Converts route sets to messages.

use tandem_api_base::messages::duration::wire_duration;
use tandem_api_base::messages::to_wire::timestamp;
use tandem_model::{PrefixRoute, RouteSet};
use tandem_wire::admin as wire;

pub(crate) fn route_set(set: &RouteSet) -> wire::RouteSet {
    wire::RouteSet {
        id: set.id.to_string(),
        name: set.spec.name.to_string(),
        metadata: set.spec.metadata.to_string(),
        routes: set.spec.routes.iter().map(route).collect(),
        attempt_timeout: set.spec.attempt_timeout.map(wire_duration),
        failover_statuses: set.spec.failover.to_texts(),
        failover_after_early_media: set.spec.failover.follows_early_media(),
        created_at: Some(timestamp(set.stamps.created_at)),
        updated_at: Some(timestamp(set.stamps.updated_at)),
    }
}

fn route(route: &PrefixRoute) -> wire::PrefixRoute {
    let targets = route.targets.iter().map(|target| wire::RouteTarget {
        trunk_id: target.id.to_string(),
        priority: target.priority.into(),
        weight: Some(target.weight.into()),
    });
    wire::PrefixRoute {
        prefix: route.prefix.to_string(),
        targets: targets.collect(),
    }
}
