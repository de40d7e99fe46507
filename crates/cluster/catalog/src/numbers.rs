//! An index from phone numbers to the objects that have them.

use tandem_model::{PhoneNumber, missing_numbers};

use crate::hash_index::{HashIndex, hash_of};

/// An index from phone numbers to objects. It stores hashes of the numbers, so that each result must be compared with
/// the number.
#[derive(Clone, PartialEq, Eq, Debug)]
pub(crate) struct NumberIndex<I: Ord> {
    entries: HashIndex<I>,
}

impl<I: Ord + Clone> NumberIndex<I> {
    /// Replaces the numbers of an object. A missing object has none.
    pub(crate) fn replace(&mut self, id: &I, before: &[PhoneNumber], now: &[PhoneNumber]) {
        for number in missing_numbers(before, now) {
            self.entries.remove(hash(number), id);
        }
        for number in missing_numbers(now, before) {
            self.entries.insert(hash(number), id);
        }
    }

    pub(crate) fn updates(&self) -> u64 {
        self.entries.updates()
    }

    /// Whether an object is among the [candidates](Self::candidates) of a number.
    pub(crate) fn is_candidate(&self, id: &I, number: &PhoneNumber) -> bool {
        self.entries.contains(hash(number), id)
    }

    /// The objects that may have this number, by ascending id.
    pub(crate) fn candidates(&self, number: &PhoneNumber) -> impl Iterator<Item = &I> {
        self.entries.get(hash(number))
    }
}

impl<I: Ord + Clone> Default for NumberIndex<I> {
    fn default() -> Self {
        Self {
            entries: HashIndex::default(),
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
    let wanted = wanted.comparison_key();
    numbers
        .iter()
        .any(|number| number.comparison_key() == wanted)
}

fn hash(number: &PhoneNumber) -> u64 {
    hash_of(&number.comparison_key())
}
