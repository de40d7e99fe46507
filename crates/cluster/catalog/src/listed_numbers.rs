//! The numbers that trunks and rules list, for the APIs in which a number is a resource of its own.

use std::collections::BTreeSet;
use std::sync::Arc;

use tandem_model::{DispatchRuleId, PhoneNumber};

use crate::accounts::without_plus;
use crate::{Difference, NumberSet, Object, ObjectId};

/// The normalised numbers and blocks of all rules and own trunks, and of lent inbound trunks. It is the value of a
/// [`Projection`](crate::Projection).
#[derive(Clone, Default, PartialEq, Eq, Debug)]
pub struct ListedNumbers {
    set: NumberSet<Listing>,
}

/// An object that lists a number.
#[derive(Clone, PartialEq, Eq, PartialOrd, Ord, Debug)]
pub struct Listing {
    object: ObjectId,
    omits_plus: bool,
}

impl ListedNumbers {
    /// Returns the numbers that may have entered or left the list.
    pub fn update(&mut self, difference: &Difference<'_>) -> Vec<Arc<str>> {
        let mut changed = Vec::new();
        if difference.is_first {
            for trunk in difference.catalog.lent_inbound_trunks() {
                let trunk = Object::InboundTrunk(Arc::clone(trunk));
                changed.extend(self.set.replace(&BTreeSet::new(), &listings(Some(&trunk))));
            }
        }
        for change in &difference.changes {
            let before = change.before.as_ref();
            let after = change.after.as_ref();
            if before.map(Object::numbers) != after.map(Object::numbers) {
                changed.extend(self.set.replace(&listings(before), &listings(after)));
            }
        }
        changed
    }

    /// The numbers, for pages and searches.
    #[must_use]
    pub fn set(&self) -> &NumberSet<Listing> {
        &self.set
    }

    /// The first rule that lists a normalised number, with the number as that rule spells it.
    #[must_use]
    pub fn first_rule(&self, number: &str) -> Option<(&DispatchRuleId, PhoneNumber)> {
        self.set.owners(number).find_map(|listing| {
            let ObjectId::DispatchRule(id) = &listing.object else {
                return None;
            };
            Some((id, listing.spelling(number)))
        })
    }

    /// A normalised number as its first trunk spells it, or else its first rule; `None` if no object lists it.
    #[must_use]
    pub fn spelling(&self, number: &str) -> Option<PhoneNumber> {
        Some(self.set.owners(number).next()?.spelling(number))
    }
}

impl Listing {
    fn spelling(&self, number: &str) -> PhoneNumber {
        PhoneNumber::new(if self.omits_plus {
            without_plus(number)
        } else {
            number
        })
    }
}

fn listings(object: Option<&Object>) -> BTreeSet<(Arc<str>, Listing)> {
    let Some(object) = object else {
        return BTreeSet::new();
    };
    object
        .numbers()
        .iter()
        .map(|number| {
            let normalized = number.normalized();
            let listing = Listing {
                object: object.id(),
                omits_plus: normalized != number.as_str(),
            };
            (normalized.into(), listing)
        })
        .collect()
}
