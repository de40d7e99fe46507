//! Encodes and decodes route sets.

use std::sync::Arc;

use tandem_model::{PrefixRoute, RouteSet, RouteSetSpec, RouteTarget};

use super::from_wire::{all, invalid, required, trunk_id};
use super::{DecodeError, from_wire, to_wire};
use crate::generated::events as wire;

pub(super) fn encode(set: &RouteSet) -> wire::RouteSet {
    wire::RouteSet {
        id: set.id.to_string(),
        stamps: Some(to_wire::stamps(set.stamps)),
        name: set.spec.name.to_string(),
        metadata: set.spec.metadata.to_string(),
        routes: set.spec.routes.iter().map(encode_route).collect(),
        attempt_timeout: set.spec.attempt_timeout.map(to_wire::span),
    }
}

fn encode_route(route: &PrefixRoute) -> wire::PrefixRoute {
    let targets = route.targets.iter().map(|target| wire::RouteTarget {
        id: target.id.to_string(),
        priority: target.priority.into(),
        weight: target.weight.into(),
    });
    wire::PrefixRoute {
        prefix: route.prefix.to_string(),
        targets: targets.collect(),
    }
}

pub(super) fn decode(set: wire::RouteSet) -> Result<Arc<RouteSet>, DecodeError> {
    let spec = RouteSetSpec {
        name: set.name.into(),
        metadata: set.metadata.into(),
        routes: all(set.routes, decode_route)?,
        attempt_timeout: set.attempt_timeout.map(from_wire::span).transpose()?,
    };
    Ok(Arc::new(RouteSet {
        id: trunk_id(set.id)?,
        stamps: from_wire::stamps(required(set.stamps, "stamps")?),
        spec,
    }))
}

fn decode_route(route: wire::PrefixRoute) -> Result<PrefixRoute, DecodeError> {
    Ok(PrefixRoute {
        prefix: route.prefix.into(),
        targets: all(route.targets, decode_target)?,
    })
}

fn decode_target(target: wire::RouteTarget) -> Result<RouteTarget, DecodeError> {
    Ok(RouteTarget {
        id: trunk_id(target.id)?,
        priority: u16::try_from(target.priority).map_err(|_| invalid("priority"))?,
        weight: u16::try_from(target.weight).map_err(|_| invalid("weight"))?,
    })
}
