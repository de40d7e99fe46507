//! Remembers which objects have problems, or would have one if the cluster lost a part, so that a health check need not read
//! the others.

use std::collections::{BTreeMap, BTreeSet};

use tandem_catalog::{Change, Difference, Multimap, Object, ObjectId, ProjectCatalog};
use tandem_model::{DispatchRule, InboundTrunk, ReceivedFormat, Region, TrunkId, missing_numbers};

use super::likely_mistakes::is_open_to_all;
use super::references::{has_same_names, users};

/// Something outside the catalog without which an object has a problem. It may come and go at any time.
#[derive(Clone, PartialEq, Eq, PartialOrd, Ord, Debug)]
pub(super) enum Need {
    /// Is never met: the object has a problem even if the cluster has everything.
    Repair,
    /// A speech recogniser, if this node takes calls.
    Recogniser,
    Gateway(Region),
    Worker {
        agent_name: Box<str>,
        deployment: Box<str>,
    },
}

/// The value of a [`Projection`](tandem_catalog::Projection).
#[derive(Default)]
pub(super) struct Suspects {
    /// By the kind of object, so that one kind cannot hide the problems of another.
    needs: BTreeMap<&'static str, Multimap<Need, ObjectId>>,
    /// By trunk, the rules with a number that none of their trunks lists by itself. Only these depend on whole lists.
    unlisted: Multimap<TrunkId, ObjectId>,
    open_trunks: BTreeSet<TrunkId>,
}

impl Suspects {
    /// `needs_of` must depend only on its arguments. Apart from [`Need::Repair`], it must depend only on the object.
    pub(super) fn update(
        &mut self,
        difference: &Difference<'_>,
        needs_of: impl Fn(&Object, &ProjectCatalog) -> Vec<Need>,
    ) {
        let catalog = difference.catalog;
        let mut outdated = BTreeSet::new();
        for change in &difference.changes {
            outdated.insert(change.id.clone());
            if !difference.is_first {
                outdated.extend(self.dependents(change, catalog));
            }
            if let Some(former) = &change.before {
                for need in needs_of(former, catalog) {
                    self.needs_of_kind(&change.id)
                        .remove(need, change.id.clone());
                }
                self.forget(former);
            }
        }
        for object in outdated.iter().filter_map(|id| catalog.object(id)) {
            self.forget(&object);
            self.note(&object, needs_of(&object, catalog), catalog);
        }
    }

    /// Removes all entries of an object that may depend on other objects.
    fn forget(&mut self, object: &Object) {
        let id = object.id();
        if let Object::DispatchRule(rule) = object {
            for trunk in &rule.spec.scope.trunk_ids {
                self.unlisted.remove(trunk.clone(), id.clone());
            }
        } else if let Object::InboundTrunk(trunk) = object {
            self.open_trunks.remove(&trunk.id);
        }
        self.needs_of_kind(&id).remove(Need::Repair, id);
    }

    fn needs_of_kind(&mut self, id: &ObjectId) -> &mut Multimap<Need, ObjectId> {
        self.needs.entry(id.kind()).or_default()
    }

    fn note(&mut self, object: &Object, needs: Vec<Need>, catalog: &ProjectCatalog) {
        let id = object.id();
        for need in needs {
            self.needs_of_kind(&id).insert(need, id.clone());
        }
        if let Object::DispatchRule(rule) = object
            && has_unlisted_number(rule, catalog)
        {
            for trunk in &rule.spec.scope.trunk_ids {
                self.unlisted.insert(trunk.clone(), id.clone());
            }
        } else if let Object::InboundTrunk(trunk) = object
            && is_open_to_all(&trunk.spec)
        {
            self.open_trunks.insert(trunk.id.clone());
        }
    }

    /// The objects whose problems a change of another one may alter.
    fn dependents(&self, change: &Change, catalog: &ProjectCatalog) -> Vec<ObjectId> {
        match (&change.before, &change.after) {
            (Some(Object::InboundTrunk(former)), Some(Object::InboundTrunk(current)))
                if former.residency() == current.residency()
                    && ReceivedFormat::of(former.spec.options.as_deref())
                        == ReceivedFormat::of(current.spec.options.as_deref()) =>
            {
                self.dependents_of_numbers(former, current, catalog)
            }
            (Some(Object::Account(former)), Some(Object::Account(current)))
                if has_same_names(former, current) =>
            {
                Vec::new()
            }
            (Some(Object::OutboundTrunk(_) | Object::RouteSet(_)), Some(_)) => Vec::new(),
            (before, after) => before
                .iter()
                .chain(after)
                .flat_map(|object| users(object, catalog))
                .map(|user| user.id())
                .collect(),
        }
    }

    /// A trunk may have all rules of the catalog, and few of them depend on one of its numbers.
    fn dependents_of_numbers(
        &self,
        former: &InboundTrunk,
        current: &InboundTrunk,
        catalog: &ProjectCatalog,
    ) -> Vec<ObjectId> {
        let is_idle = |trunk: &InboundTrunk| {
            trunk
                .spec
                .options
                .as_ref()
                .is_some_and(|options| options.is_idle)
        };
        if former.spec.numbers == current.spec.numbers && is_idle(former) == is_idle(current) {
            return Vec::new();
        }
        missing_numbers(&former.spec.numbers, &current.spec.numbers)
            .into_iter()
            .flat_map(|number| catalog.rules_of_number(number))
            .map(|rule| ObjectId::DispatchRule(rule.id.clone()))
            .chain(self.unlisted.get(current.id.clone()).cloned())
            .collect()
    }

    /// The objects with a need that is not met. At most `max` of each kind.
    pub(super) fn broken(&self, is_met: impl Fn(&Need) -> bool, max: usize) -> BTreeSet<ObjectId> {
        let mut found = BTreeSet::new();
        for needs in self.needs.values() {
            let enough = found.len().saturating_add(max);
            let unmet = needs.keys().filter(|need| !is_met(need));
            for id in unmet.flat_map(|need| needs.get(need.clone())) {
                if found.len() == enough {
                    break;
                }
                found.insert(id.clone());
            }
        }
        found
    }

    /// The inbound trunks that admit calls from every address without a password, by ascending id.
    pub(super) fn open_trunks(&self) -> impl Iterator<Item = &TrunkId> {
        self.open_trunks.iter()
    }
}

fn has_unlisted_number(rule: &DispatchRule, catalog: &ProjectCatalog) -> bool {
    let scope = &rule.spec.scope;
    scope.numbers.iter().any(|number| {
        !scope
            .trunk_ids
            .iter()
            .any(|trunk| catalog.may_list_number(trunk, number))
    })
}

#[cfg(test)]
mod tests;
