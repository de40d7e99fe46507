//! Converts messages to route sets. Errors name the wrong field.

use tandem_api_base::ApiError;
use tandem_api_base::messages::duration::duration;
use tandem_model::{FailoverPolicy, PrefixRoute, RouteSetSpec, RouteTarget, TrunkId};
use tandem_wire::admin as wire;
use tandem_wire::document::child;

/// The weight of a target that states none.
const DEFAULT_WEIGHT: u32 = 1;

/// Reads the set in the `field` of a request. It may repeat `own_id`, as a client that writes back its reading does.
pub(super) fn requested(
    field: &str,
    message: Option<wire::RouteSet>,
    own_id: &str,
) -> Result<RouteSetSpec, ApiError> {
    let message = message.ok_or_else(|| wrong(field, "it is missing: send a set with routes"))?;
    if !message.id.is_empty() && message.id != own_id {
        let text = format!("{:?} cannot be chosen here: leave the id out", message.id);
        return Err(wrong(&child(field, "id"), &text));
    }
    spec(message)
}

pub(crate) fn spec(message: wire::RouteSet) -> Result<RouteSetSpec, ApiError> {
    let routes = message.routes.iter().enumerate();
    let routes = routes.map(|(index, one)| route(&child("routes", index), one));
    let failover = FailoverPolicy::try_new(
        &message.failover_statuses,
        message.failover_after_early_media,
    );
    Ok(RouteSetSpec {
        failover: failover.map_err(|error| wrong("failover_statuses", &error.to_string()))?,
        routes: routes.collect::<Result<_, _>>()?,
        attempt_timeout: duration("attempt_timeout", message.attempt_timeout)?,
        name: message.name.into(),
        metadata: message.metadata.into(),
    })
}

fn route(path: &str, message: &wire::PrefixRoute) -> Result<PrefixRoute, ApiError> {
    let path = child(path, "targets");
    let targets = message.targets.iter().enumerate();
    let targets = targets.map(|(index, one)| target(&child(&path, index), one));
    Ok(PrefixRoute {
        prefix: message.prefix.as_str().into(),
        targets: targets.collect::<Result<_, _>>()?,
    })
}

fn target(path: &str, message: &wire::RouteTarget) -> Result<RouteTarget, ApiError> {
    let weight = message.weight.unwrap_or(DEFAULT_WEIGHT);
    Ok(RouteTarget {
        id: id(&child(path, "trunk_id"), &message.trunk_id)?,
        priority: small(&child(path, "priority"), message.priority)?,
        weight: small(&child(path, "weight"), weight)?,
    })
}

pub(super) fn id(field: &str, text: &str) -> Result<TrunkId, ApiError> {
    TrunkId::try_new(text).map_err(|error| wrong(field, &error.to_string()))
}

fn small(field: &str, value: u32) -> Result<u16, ApiError> {
    u16::try_from(value).map_err(|_| {
        wrong(
            field,
            &format!("{value} is too high: write at most {}", u16::MAX),
        )
    })
}

pub(super) fn wrong(field: &str, text: &str) -> ApiError {
    ApiError::invalid(format!("{field}: {text}")).with("field", field)
}
