//! An index from phone numbers to the objects that have them.

use std::hash::{DefaultHasher, Hash, Hasher};

use imbl::OrdSet;
use tandem_model::{PhoneNumber, TrunkId, international_prefix};

use crate::Catalog;

/// An index from phone numbers to objects. It stores hashes of the numbers, so that each result must be compared with
/// the number.
#[derive(Clone, Debug)]
pub(crate) struct NumberIndex<I: Ord> {
    /// An entry without an object sorts before all others with its hash.
    entries: OrdSet<(u64, Option<I>)>,
}

impl<I: Ord + Clone> NumberIndex<I> {
    /// Adds or removes the numbers of an object.
    pub(crate) fn change(&mut self, id: &I, numbers: &[PhoneNumber], is_added: bool) {
        for number in numbers {
            let entry = (hash(number), Some(id.clone()));
            if is_added {
                self.entries.insert(entry);
            } else {
                self.entries.remove(&entry);
            }
        }
    }

    /// The objects that may have this number, by ascending id.
    pub(crate) fn candidates(&self, number: &PhoneNumber) -> impl Iterator<Item = &I> {
        let hash = hash(number);
        self.entries
            .range((hash, None)..)
            .take_while(move |(other, _)| *other == hash)
            .filter_map(|(_, id)| id.as_ref())
    }
}

impl<I: Ord + Clone> Default for NumberIndex<I> {
    fn default() -> Self {
        Self {
            entries: OrdSet::new(),
        }
    }
}

/// Replaces this international prefix by `+`, as calls are compared.
pub(crate) fn replace_prefix(numbers: &mut [PhoneNumber], prefix: &str) {
    for number in numbers.iter_mut().filter(|_| !prefix.is_empty()) {
        *number = number.without_prefix(prefix);
    }
}

/// The international prefix that all these trunks share; empty if they differ.
pub(crate) fn common_prefix<'a>(catalog: &'a Catalog, trunks: &[TrunkId]) -> &'a str {
    shared_prefix(trunks.iter().map(|id| trunk_prefix(catalog, id)))
}

/// The international prefix of a trunk of either direction; empty for a missing trunk.
pub(crate) fn trunk_prefix<'a>(catalog: &'a Catalog, id: &TrunkId) -> &'a str {
    let inbound = catalog.inbound_trunk(id).map(|trunk| &trunk.spec.options);
    let outbound = || catalog.outbound_trunk(id).map(|trunk| &trunk.spec.options);
    let options = inbound.or_else(outbound);
    international_prefix(options.and_then(|options| options.as_deref()))
}

/// Empty unless all prefixes are equal.
pub(crate) fn shared_prefix<'a>(mut prefixes: impl Iterator<Item = &'a str>) -> &'a str {
    let first = prefixes.next().unwrap_or_default();
    if prefixes.all(|prefix| prefix == first) {
        first
    } else {
        ""
    }
}

/// Whether a list contains a number, in any spelling.
pub(crate) fn contains_number(numbers: &[PhoneNumber], wanted: &PhoneNumber) -> bool {
    let wanted = wanted.normalized();
    numbers.iter().any(|number| number.normalized() == wanted)
}

/// Uses no random key, so that hashes are equal in every run.
fn hash(number: &PhoneNumber) -> u64 {
    let mut hasher = DefaultHasher::new();
    number.normalized().hash(&mut hasher);
    hasher.finish()
}
