//! Decides the commands for route sets. A *route set* chooses among outbound trunks and other route sets by the prefix
//! of the called number. Sets and trunks share one space of ids.

use std::slice;
use std::sync::Arc;

use tandem_model::{RouteSet, RouteSetSpec, Timestamp, TrunkId};

use super::first_free;
use crate::object::stamps;
use crate::route_graph::{RouteGraph, in_use};
use crate::validate::{check_new_route_set, check_route_set};
use crate::{Event, ProjectCatalog, Refusal, texts};

pub(super) fn create(
    catalog: &ProjectCatalog,
    spec: &RouteSetSpec,
    random: u128,
    now: Timestamp,
) -> Result<Vec<Event>, Refusal> {
    check_new_route_set(catalog, spec)?;
    let is_free = |id: &TrunkId| catalog.is_free_trunk_id(id);
    let set = Arc::new(RouteSet {
        id: first_free(random, RouteSet::id_from_random, is_free),
        stamps: stamps(None, now),
        spec: spec.clone(),
    });
    checked(catalog, &set, Event::RouteSetCreated(Arc::clone(&set)))
}

pub(super) fn replace(
    catalog: &ProjectCatalog,
    id: &TrunkId,
    spec: &RouteSetSpec,
    now: Timestamp,
) -> Result<Vec<Event>, Refusal> {
    let stored = find(catalog, id)?;
    if stored.spec == *spec {
        return Ok(Vec::new());
    }
    check_route_set(spec)?;
    let set = Arc::new(RouteSet {
        id: id.clone(),
        stamps: stamps(Some(stored.stamps), now),
        spec: spec.clone(),
    });
    checked(catalog, &set, Event::RouteSetUpdated(Arc::clone(&set)))
}

pub(super) fn delete(catalog: &ProjectCatalog, id: &TrunkId) -> Result<Vec<Event>, Refusal> {
    find(catalog, id)?;
    let mut objects = catalog.users_of(id.as_str());
    match objects.find(|object| object.outbound_references().contains(&id.as_str())) {
        Some(user) => Err(in_use(&user, id)),
        None => Ok(vec![Event::RouteSetDeleted(id.clone())]),
    }
}

/// Returns the event that stores `set`, if all its targets exist afterwards, and the sets neither form a loop nor nest
/// too deeply.
fn checked(catalog: &ProjectCatalog, set: &RouteSet, event: Event) -> Result<Vec<Event>, Refusal> {
    let after = catalog.assuming(slice::from_ref(&event));
    RouteGraph::of(&after).check(set)?;
    Ok(vec![event])
}

fn find<'a>(catalog: &'a ProjectCatalog, id: &TrunkId) -> Result<&'a Arc<RouteSet>, Refusal> {
    let text = texts::ROUTE_SET_NOT_FOUND;
    catalog.route_set(id).ok_or(Refusal::NotFound { text })
}
