//! Converts route sets to messages.

use tandem_api_base::messages::to_wire::timestamp;
use tandem_model::RouteSet;
use tandem_settings::write_route_set;
use tandem_wire::admin as wire;

pub(crate) fn route_set(set: &RouteSet) -> wire::RouteSet {
    wire::RouteSet {
        id: set.id.to_string(),
        created_at: Some(timestamp(set.stamps.created_at)),
        updated_at: Some(timestamp(set.stamps.updated_at)),
        ..write_route_set(&set.spec)
    }
}
