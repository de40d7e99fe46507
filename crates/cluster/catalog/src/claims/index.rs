//! Finds conflicts between trunks, or between rules.
//!
//! A *claim* is one combination of PIN, trunk, caller and called number that an object matches. An object's *scope* is
//! the set of its claims. Two rules conflict if they share a claim, and two trunks if they also share a source.

use std::sync::Arc;

use imbl::OrdMap;
use tandem_model::{DispatchRule, InboundTrunk};

use super::{Claim, Scope};
use crate::hash_index::HashIndex;

/// An object that claims calls.
pub(crate) trait Claimant {
    /// The claimed calls.
    fn scope(&self) -> Scope<'_>;
}

impl Claimant for InboundTrunk {
    fn scope(&self) -> Scope<'_> {
        Scope::of_trunk(&self.spec)
    }
}

impl Claimant for DispatchRule {
    fn scope(&self) -> Scope<'_> {
        Scope::of_rule(&self.spec)
    }
}

/// An index from claims to the ids of their owners.
///
/// The index stores a hash of each claim. A lookup then compares the claim with the owner's scope, to exclude
/// collisions.
#[derive(Clone, PartialEq, Eq, Debug)]
pub(crate) struct ClaimIndex<I: Ord> {
    entries: HashIndex<I>,
}

impl<I: Ord + Clone> ClaimIndex<I> {
    /// Replaces the claims of an object; `None` stands for a missing one.
    pub(crate) fn replace<T: Claimant>(
        &mut self,
        id: &I,
        before: Option<&Arc<T>>,
        now: Option<&Arc<T>>,
    ) {
        self.release(id, before, now);
        scope_of(now).for_each_outside(scope_of(before), |claim| {
            self.entries.insert(claim.hash, id)
        });
    }

    pub(crate) fn updates(&self) -> u64 {
        self.entries.updates()
    }

    /// Removes the claims that an object gives up.
    pub(crate) fn release<T: Claimant>(
        &mut self,
        id: &I,
        before: Option<&Arc<T>>,
        now: Option<&Arc<T>>,
    ) {
        scope_of(before)
            .for_each_outside(scope_of(now), |claim| self.entries.remove(claim.hash, id));
    }

    /// The ids of the objects that have a claim, or one with the same hash.
    pub(crate) fn candidates(&self, claim: Claim<'_>) -> impl Iterator<Item = &I> {
        self.entries.get(claim.hash)
    }

    /// Finds the first claim of `scope` that one of `objects` has, and passes both to `report`. The claims that the
    /// object `own_id` has already are skipped, as stored objects never conflict.
    pub(crate) fn conflict<'o, T: Claimant, R>(
        &self,
        objects: &'o OrdMap<I, Arc<T>>,
        scope: Scope<'_>,
        own_id: Option<&I>,
        report: impl Fn(Claim<'_>, &'o T) -> R,
    ) -> Option<R> {
        let stored = scope_of(own_id.and_then(|id| objects.get(id)));
        scope.find_outside(stored, |claim| {
            self.entries
                .get(claim.hash)
                .filter_map(|id| objects.get(id))
                .find(|owner| owner.scope().contains(claim))
                .map(|owner| report(claim, owner.as_ref()))
        })
    }
}

impl<I: Ord> Default for ClaimIndex<I> {
    fn default() -> Self {
        Self {
            entries: HashIndex::default(),
        }
    }
}

fn scope_of<T: Claimant>(object: Option<&Arc<T>>) -> Scope<'_> {
    object.map(|object| object.scope()).unwrap_or_default()
}

#[cfg(test)]
mod tests {
    use tandem_model::{InboundTrunkSpec, PhoneNumber, Stamps, TrunkId};

    use super::*;

    fn trunk(id: &str, number: &str) -> Arc<InboundTrunk> {
        Arc::new(InboundTrunk {
            id: TrunkId::try_new(id).expect("an id"),
            stamps: Stamps::default(),
            spec: InboundTrunkSpec {
                numbers: vec![PhoneNumber::new(number)],
                ..InboundTrunkSpec::default()
            },
        })
    }

    #[test]
    fn hash_collisions_are_resolved() {
        let one = trunk("a", "+1");
        let two = trunk("b", "+2");
        let three = trunk("c", "+3");
        let mut index = ClaimIndex::<TrunkId>::default();
        let mut objects = OrdMap::new();
        for stored in [&one, &two] {
            objects.insert(stored.id.clone(), Arc::clone(stored));
            for colliding in [&one, &two, &three] {
                index.replace(&stored.id, None, Some(colliding));
            }
        }
        let owner = |of: &Arc<InboundTrunk>, own_id: Option<&TrunkId>| {
            index.conflict(&objects, of.scope(), own_id, |_, owner| owner.id.as_str())
        };
        assert_eq!(owner(&one, None), Some("a"));
        assert_eq!(owner(&two, None), Some("b"));
        assert_eq!(owner(&two, Some(&two.id)), None);
        assert_eq!(owner(&three, None), None);
    }
}
