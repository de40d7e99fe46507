//! An index from phone numbers to the objects that have them.

use std::hash::{DefaultHasher, Hash, Hasher};

use imbl::OrdSet;
use tandem_model::PhoneNumber;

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

    /// Whether an object is among the [candidates](Self::candidates) of a number.
    pub(crate) fn is_candidate(&self, id: &I, number: &PhoneNumber) -> bool {
        self.entries.contains(&(hash(number), Some(id.clone())))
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

/// Replaces this international prefix by `+`, because the numbers of calls are compared in that form.
pub(crate) fn replace_prefix(numbers: &mut [PhoneNumber], prefix: &str) {
    for number in numbers.iter_mut().filter(|_| !prefix.is_empty()) {
        *number = number.without_prefix(prefix);
    }
}

/// The international prefix that several trunks share; empty unless all prefixes are equal.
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
