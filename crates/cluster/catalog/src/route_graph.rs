//! Checks the references of route sets: every target exists, and sets nest to a bounded depth, without loops.
//!
//! A *route set* chooses the trunk of an outbound call among its *targets*, which are outbound trunks or other route
//! sets.

use std::collections::{BTreeMap, BTreeSet};
use std::fmt::Display;

use tandem_model::{RouteSet, TrunkId};

use crate::{Event, Object, ProjectCatalog, Refusal};

/// For each set, its neighbours in one direction.
type Edges<'a> = BTreeMap<&'a TrunkId, BTreeSet<&'a TrunkId>>;

/// The references between the route sets of a catalog.
pub(crate) struct RouteGraph<'a> {
    catalog: &'a ProjectCatalog,
    children: Edges<'a>,
    parents: Edges<'a>,
}

impl<'a> RouteGraph<'a> {
    pub(crate) fn of(catalog: &'a ProjectCatalog) -> Self {
        let mut children = Edges::new();
        let mut parents = Edges::new();
        for set in catalog.route_sets() {
            let targets = set.spec.target_ids();
            for child in targets.filter(|id| catalog.route_set(id).is_some()) {
                children.entry(&set.id).or_default().insert(child);
                parents.entry(child).or_default().insert(&set.id);
            }
        }
        Self {
            catalog,
            children,
            parents,
        }
    }

    /// Checks the targets of a set that the catalog contains.
    pub(crate) fn check(&self, set: &RouteSet) -> Result<(), Refusal> {
        let mut targets = set.spec.target_ids();
        if let Some(id) = targets.find(|id| !self.catalog.is_outbound_target(id)) {
            let text = format!(
                "no outbound trunk or route set has the id {id}: create it first, or remove the target"
            );
            return Err(Refusal::invalid("routes", text));
        }
        self.check_loops(&set.id)?;
        self.check_depth(&set.id)
    }

    fn check_loops(&self, id: &TrunkId) -> Result<(), Refusal> {
        for child in self.children.get(id).into_iter().flatten() {
            let below = levels(&self.children, child);
            if below.iter().any(|level| level.contains(id)) {
                let text = format!(
                    "the target {child} leads back to this route set, which is a loop: remove the target"
                );
                return Err(Refusal::invalid("routes", text));
            }
        }
        Ok(())
    }

    fn check_depth(&self, id: &TrunkId) -> Result<(), Refusal> {
        // Both directions count the set itself.
        let depth = levels(&self.parents, id).len() + levels(&self.children, id).len() - 1;
        let max = RouteSet::MAX_DEPTH;
        if depth <= max {
            return Ok(());
        }
        let text = format!(
            "more than {max} route sets would be nested in each other: name the trunks of an inner set directly"
        );
        Err(Refusal::invalid("routes", text))
    }
}

/// The sets that are 0, 1, 2 and more steps away from `start`. Stops one level beyond the allowed depth, so loops end.
fn levels<'a>(edges: &Edges<'a>, start: &'a TrunkId) -> Vec<BTreeSet<&'a TrunkId>> {
    let next = |level: &BTreeSet<&'a TrunkId>| {
        let neighbours: BTreeSet<_> = level
            .iter()
            .filter_map(|id| edges.get(*id))
            .flatten()
            .copied()
            .collect();
        (!neighbours.is_empty()).then_some(neighbours)
    };
    let levels = std::iter::successors(Some(BTreeSet::from([start])), next);
    levels.take(RouteSet::MAX_DEPTH + 1).collect()
}

/// Refuses events that delete a target of a route set. `after` is the catalog with these events.
pub(crate) fn check_deletions(after: &ProjectCatalog, events: &[Event]) -> Result<(), Refusal> {
    let deleted: BTreeSet<_> = events.iter().filter_map(deleted_target).collect();
    if deleted.is_empty() {
        return Ok(());
    }
    for set in after.route_sets() {
        let mut targets = set.spec.target_ids();
        if let Some(id) = targets.find(|id| deleted.contains(id) && !after.is_outbound_target(id)) {
            return Err(in_use(&Object::RouteSet(set.clone()), id));
        }
    }
    Ok(())
}

fn deleted_target(event: &Event) -> Option<&TrunkId> {
    let (Event::OutboundTrunkDeleted(id) | Event::RouteSetDeleted(id)) = event else {
        return None;
    };
    Some(id)
}

/// The refusal to delete a trunk, a set or a rule that `user` names.
pub(crate) fn in_use(user: &Object, target: &impl Display) -> Refusal {
    let id = user.id();
    let name = user.name();
    Refusal::Conflict {
        other: id.as_str().to_owned(),
        text: format!(
            "{target} cannot be deleted, because {id} ({name:?}) uses it: remove it there first"
        ),
    }
}
