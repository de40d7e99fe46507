//! Compares two versions of a list of numbers, so that checks and indexes can leave the unchanged entries alone.

use std::collections::BTreeSet;
use std::iter::zip;

use crate::PhoneNumber;

/// The entries that turn one list into another, apart from their order.
///
/// Finding them takes linear time, and no hashing. The result is not always the smallest: an entry that has moved may
/// be both removed and added. Indexes that count their entries can use it as it is; sets need [`missing_numbers`].
#[derive(Default, Debug)]
pub struct NumberDiff<'a> {
    /// Entries of the first list, in its order.
    pub removed: Vec<&'a PhoneNumber>,
    /// Entries of the second list, in its order.
    pub added: Vec<&'a PhoneNumber>,
}

impl<'a> NumberDiff<'a> {
    /// Compares the entries as they are spelled.
    #[must_use]
    pub fn new(before: &'a [PhoneNumber], after: &'a [PhoneNumber]) -> Self {
        let suffix = common_len(before.iter().rev(), after.iter().rev());
        let mut before = &before[..before.len() - suffix];
        let mut after = &after[..after.len() - suffix];
        let mut diff = Self::default();
        while !before.is_empty() || !after.is_empty() {
            let kept = common_len(before.iter(), after.iter());
            let (removed, added) = next_match(&before[kept..], &after[kept..]);
            diff.removed.extend(&before[kept..kept + removed]);
            diff.added.extend(&after[kept..kept + added]);
            before = &before[kept + removed..];
            after = &after[kept + added..];
        }
        diff
    }
}

fn common_len<T: PartialEq>(one: impl Iterator<Item = T>, other: impl Iterator<Item = T>) -> usize {
    zip(one, other)
        .take_while(|(one, other)| one == other)
        .count()
}

/// The positions at which two lists agree again after the shortest removal, insertion or replacement; else their ends.
fn next_match(before: &[PhoneNumber], after: &[PhoneNumber]) -> (usize, usize) {
    (1..before.len().max(after.len()))
        .flat_map(|len| [(len, 0), (0, len), (len, len)])
        .find(|&(old, new)| old < before.len() && before.get(old) == after.get(new))
        .unwrap_or((before.len(), after.len()))
}

/// The entries of `list` that `other` does not have in any spelling, in their order. Prefixes and ranges are compared
/// as texts. It is fastest for lists that have their common entries in the same order.
#[must_use]
pub fn missing_numbers<'a>(
    list: &'a [PhoneNumber],
    other: &'a [PhoneNumber],
) -> Vec<&'a PhoneNumber> {
    let mut entries = NumberDiff::new(list, other).removed;
    if entries.is_empty() || other.is_empty() {
        return entries;
    }
    // `other` may have such an entry at another position, or in another spelling.
    let mut missing: BTreeSet<_> = entries.iter().map(|entry| entry.comparison_key()).collect();
    let count = missing.len();
    for entry in other {
        missing.remove(entry.comparison_key());
    }
    if missing.len() < count {
        entries.retain(|entry| missing.contains(entry.comparison_key()));
    }
    entries
}
