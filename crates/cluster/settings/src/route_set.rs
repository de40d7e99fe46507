//! Route sets.

use tandem_model::{FailoverPolicy, PrefixRoute, RouteSetSpec, RouteTarget, TrunkId};
use tandem_wire::admin as wire;
use tandem_wire::document::child;

use crate::values::{read_all, read_duration, write_duration};
use crate::{FieldError, Result};

/// The weight of a target that states none.
const DEFAULT_WEIGHT: u32 = 1;

/// Reads all settings of a route set.
///
/// # Errors
/// [`FieldError`].
pub fn read_route_set(message: wire::RouteSet) -> Result<RouteSetSpec> {
    let failover = FailoverPolicy::try_new(
        &message.failover_statuses,
        message.failover_after_early_media,
    )
    .map_err(|error| FieldError::about("failover_statuses", error))?;
    Ok(RouteSetSpec {
        name: message.name.into(),
        metadata: message.metadata.into(),
        routes: read_all(message.routes.iter().enumerate(), |(index, route)| {
            read_route(&child("routes", index), route)
        })?,
        attempt_timeout: read_duration("attempt_timeout", message.attempt_timeout)?,
        failover,
    })
}

/// The settings of a route set.
#[must_use]
pub fn write_route_set(spec: &RouteSetSpec) -> wire::RouteSet {
    wire::RouteSet {
        name: spec.name.to_string(),
        metadata: spec.metadata.to_string(),
        routes: spec.routes.iter().map(write_route).collect(),
        attempt_timeout: spec.attempt_timeout.map(write_duration),
        failover_statuses: spec.failover.to_texts(),
        failover_after_early_media: spec.failover.follows_early_media(),
        ..wire::RouteSet::default()
    }
}

fn read_route(path: &str, message: &wire::PrefixRoute) -> Result<PrefixRoute> {
    let path = child(path, "targets");
    Ok(PrefixRoute {
        prefix: message.prefix.as_str().into(),
        targets: read_all(message.targets.iter().enumerate(), |(index, target)| {
            read_target(&child(&path, index), target)
        })?,
    })
}

fn write_route(route: &PrefixRoute) -> wire::PrefixRoute {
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

fn read_target(path: &str, message: &wire::RouteTarget) -> Result<RouteTarget> {
    let small = |name: &str, value: u32| {
        u16::try_from(value).map_err(|_| {
            FieldError::about(
                &child(path, name),
                format!("{value} is too high: write at most {}", u16::MAX),
            )
        })
    };
    Ok(RouteTarget {
        id: TrunkId::try_new(&message.trunk_id)
            .map_err(|error| FieldError::about(&child(path, "trunk_id"), error))?,
        priority: small("priority", message.priority)?,
        weight: small("weight", message.weight.unwrap_or(DEFAULT_WEIGHT))?,
    })
}
