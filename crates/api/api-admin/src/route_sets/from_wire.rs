//! Converts messages to route sets. Errors name the wrong field.

use tandem_api_base::ApiError;
use tandem_api_base::messages::from_wire::lists::clean_prefixes;
use tandem_model::{RouteSetSpec, TrunkId};
use tandem_settings::{FieldError, read_route_set};
use tandem_wire::admin as wire;
use tandem_wire::document::child;

/// Reads the set in the `field` of a request. Its id must be empty or `own_id`, so that a client can send back a set
/// that it has read.
pub(super) fn requested(
    field: &str,
    message: Option<wire::RouteSet>,
    own_id: &str,
) -> Result<RouteSetSpec, ApiError> {
    let mut message =
        message.ok_or_else(|| wrong(field, "it is missing: send a set with routes"))?;
    if !message.id.is_empty() && message.id != own_id {
        let text = format!("{:?} cannot be chosen here: leave the id out", message.id);
        return Err(wrong(&child(field, "id"), &text));
    }
    clean_prefixes(&mut message);
    Ok(read_route_set(message)?)
}

pub(super) fn id(field: &str, text: &str) -> Result<TrunkId, ApiError> {
    TrunkId::try_new(text).map_err(|error| wrong(field, &error.to_string()))
}

pub(super) fn wrong(field: &str, text: &str) -> ApiError {
    FieldError::about(field, text).into()
}
