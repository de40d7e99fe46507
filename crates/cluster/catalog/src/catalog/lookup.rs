//! Finds objects by their names, by the trunks and accounts that they refer to, and by a few rare properties.

use std::collections::BTreeSet;
use std::sync::Arc;

use tandem_model::{
    CallScope, DispatchRule, NumberBlock, PhoneNumber, RoutingPolicy, RuleDirection, TrunkId,
    normalize,
};

use super::ProjectCatalog;
use crate::accounts::without_plus;
use crate::hash_index::hash_of;
use crate::object::rung_accounts;
use crate::{Event, Object, ObjectId};

/// A property that few objects have, as a rule, and that a request must find without reading the others.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub enum Property {
    /// A rule for inbound calls that names no trunk, and is more than a target.
    ForAllTrunks,
    /// A rule that takes calls, and either lists no called numbers or rejects all its calls. See [`is_broad`].
    Broad,
    /// An inbound trunk with a block, or with an empty list of numbers.
    AcceptsUnlisted,
    /// An outbound trunk with an empty list of numbers.
    ShowsAnyNumber,
    /// An inbound trunk or a rule whose calls must stay in some regions.
    Restricted,
}

/// A key of the index. Only its hash is stored.
#[derive(Hash)]
pub(super) enum Key {
    /// The kind of an object, and its name in a form that a search can guess.
    Name(&'static str, String),
    /// The id of a trunk or route set, or the id, user or number of an account.
    Reference(String),
    Property(Property),
}

impl Key {
    pub(super) fn name(kind: &'static str, name: &str) -> Self {
        Self::Name(kind, name.trim().to_ascii_lowercase())
    }

    fn reference(text: &str) -> Self {
        Self::Reference(without_plus(&normalize(text)).to_owned())
    }
}

impl ProjectCatalog {
    /// The objects that may refer to a trunk or route set by this id, or to an account by this id, user or number. The caller
    /// must check each. They come in the order of [`Self::objects`].
    pub fn users_of(&self, text: &str) -> impl Iterator<Item = Object> + use<'_> {
        self.ids_with(&Key::reference(text))
            .filter_map(|id| self.object(id))
    }

    /// The project's own objects with a property, in the order of [`Self::objects`].
    pub fn objects_with(&self, property: Property) -> impl Iterator<Item = Object> {
        self.ids_with(&Key::Property(property))
            .filter_map(|id| self.object(id))
    }

    /// Like [`Self::objects_with`], for rules.
    pub fn rules_with(&self, property: Property) -> impl Iterator<Item = &Arc<DispatchRule>> {
        self.rules_at(&Key::Property(property))
    }

    pub(super) fn rules_at(&self, key: &Key) -> impl Iterator<Item = &Arc<DispatchRule>> + use<'_> {
        self.ids_with(key).filter_map(|id| {
            let ObjectId::DispatchRule(id) = id else {
                return None;
            };
            self.dispatch_rule(id)
        })
    }

    pub(super) fn ids_with(&self, key: &Key) -> impl Iterator<Item = &ObjectId> + use<'_> {
        self.lookup.get(hash_of(key))
    }

    /// Must run before the event is applied, while the catalog has the object that it replaces.
    pub(super) fn update_lookup(&mut self, event: &Event) {
        let Some(id) = event.object_id() else {
            return;
        };
        let [before, after] = [self.own_object(&id), event.object()]
            .map(|object| object.as_ref().map(hashes).unwrap_or_default());
        for hash in before.difference(&after) {
            self.lookup.remove(*hash, &id);
        }
        for hash in after.difference(&before) {
            self.lookup.insert(*hash, &id);
        }
    }
}

/// Whether a rule can take calls that were meant for many others, or lose its own to them.
#[must_use]
pub fn is_broad(rule: &DispatchRule) -> bool {
    let spec = &rule.spec;
    let rejects = spec
        .attributes
        .routing_policy()
        .and_then(RoutingPolicy::refuses_all)
        .is_some();
    (rejects || spec.scope.numbers.is_empty()) && CallScope::from_rule(spec).is_some()
}

fn hashes(object: &Object) -> BTreeSet<u64> {
    let mut references = object.outbound_references();
    if let Object::DispatchRule(rule) = object {
        references.extend(rule.spec.scope.trunk_ids.iter().map(TrunkId::as_str));
        references.extend(rung_accounts(rule));
    }
    // Accounts have an index of their own for their users.
    let name = Some(object.name())
        .filter(|name| !name.is_empty() && object.as_account().is_none())
        .map(|name| Key::name(object.id().kind(), name));
    references
        .into_iter()
        .map(Key::reference)
        .chain(name)
        .chain(properties(object).into_iter().map(Key::Property))
        .map(|key| hash_of(&key))
        .collect()
}

fn properties(object: &Object) -> Vec<Property> {
    let mut found = Vec::new();
    let mut note = |property, applies: bool| found.extend(applies.then_some(property));
    let numbers = object.numbers();
    match object {
        Object::DispatchRule(rule) => {
            let spec = &rule.spec;
            note(
                Property::ForAllTrunks,
                spec.scope.trunk_ids.is_empty()
                    && !spec.is_target_only()
                    && rule.direction() == RuleDirection::Inbound,
            );
            note(Property::Broad, is_broad(rule));
            note(Property::Restricted, rule.residency().is_restricted());
        }
        Object::InboundTrunk(trunk) => {
            let is_block = |number: &PhoneNumber| NumberBlock::of(number).is_some();
            note(
                Property::AcceptsUnlisted,
                numbers.is_empty() || numbers.iter().any(is_block),
            );
            note(Property::Restricted, trunk.residency().is_restricted());
        }
        Object::OutboundTrunk(_) => note(Property::ShowsAnyNumber, numbers.is_empty()),
        Object::RouteSet(_) | Object::CountryRoute(_) | Object::Webhook(_) | Object::Account(_) => {
        }
    }
    found
}
