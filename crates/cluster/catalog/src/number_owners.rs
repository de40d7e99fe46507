//! Finds the project that owns a called number.

use std::collections::BTreeMap;

use imbl::OrdMap;
use tandem_model::{NumberBlock, NumberDiff, PhoneNumber, ProjectId, Stem};

/// The numbers that begin with `prefix`, and have `length` characters. A single number is its own prefix.
#[derive(Clone, Debug)]
pub(crate) struct Pattern {
    prefix: Box<str>,
    /// `None` for any length.
    length: Option<usize>,
}

impl Pattern {
    /// The patterns of a number, prefix or range.
    pub(crate) fn of(entry: &PhoneNumber) -> Vec<Self> {
        match NumberBlock::of(entry) {
            Some(block) => block.stems().iter().map(Self::of_stem).collect(),
            None => vec![Self::of_number(&entry.normalized())],
        }
    }

    pub(crate) fn of_number(normalized: &str) -> Self {
        Self {
            prefix: normalized.into(),
            length: Some(normalized.len()),
        }
    }

    fn of_stem(stem: &Stem) -> Self {
        Self {
            prefix: ["+", stem.digits()].concat().into(),
            length: stem.length().map(|digits| digits + "+".len()),
        }
    }
}

/// One listing or reservation of a pattern.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Debug)]
struct Owner {
    project: ProjectId,
    length: Option<usize>,
}

/// An index from numbers to their projects. Cloning it is cheap.
#[derive(Clone, PartialEq, Eq, Default, Debug)]
pub(crate) struct NumberOwners {
    /// Each owner has the count of its entries, because thousands of its trunks may list one number.
    by_prefix: OrdMap<Box<str>, BTreeMap<Owner, usize>>,
}

impl NumberOwners {
    pub(crate) fn of<'a>(
        project: ProjectId,
        entries: impl IntoIterator<Item = &'a PhoneNumber>,
    ) -> Self {
        let mut owners = Self::default();
        owners.insert(project, entries);
        owners
    }

    pub(crate) fn apply(&mut self, project: ProjectId, diff: &NumberDiff<'_>) {
        self.remove(project, diff.removed.iter().copied());
        self.insert(project, diff.added.iter().copied());
    }

    pub(crate) fn insert<'a>(
        &mut self,
        project: ProjectId,
        entries: impl IntoIterator<Item = &'a PhoneNumber>,
    ) {
        for Pattern { prefix, length } in entries.into_iter().flat_map(Pattern::of) {
            let owners = self.by_prefix.entry(prefix).or_default();
            *owners.entry(Owner { project, length }).or_default() += 1;
        }
    }

    pub(crate) fn remove<'a>(
        &mut self,
        project: ProjectId,
        entries: impl IntoIterator<Item = &'a PhoneNumber>,
    ) {
        for Pattern { prefix, length } in entries.into_iter().flat_map(Pattern::of) {
            let mut owners = self.by_prefix.remove(&prefix).unwrap_or_default();
            let removed = Owner { project, length };
            if let Some(count) = owners.remove(&removed).filter(|count| *count > 1) {
                owners.insert(removed, count - 1);
            }
            if !owners.is_empty() {
                self.by_prefix.insert(prefix, owners);
            }
        }
    }

    /// The project that owns all numbers of the pattern by one entry.
    pub(crate) fn owner(&self, pattern: &Pattern) -> Option<ProjectId> {
        self.owners(pattern).next()
    }

    /// All such projects, possibly with repetitions.
    pub(crate) fn owners(&self, pattern: &Pattern) -> impl Iterator<Item = ProjectId> {
        self.with_shorter_prefix(pattern)
            .filter(move |owner| owner.length.is_none() || owner.length == pattern.length)
            .map(|owner| owner.project)
    }

    /// A project other than `project` that owns any number of the entry.
    pub(crate) fn rival(&self, project: ProjectId, entry: &PhoneNumber) -> Option<ProjectId> {
        Pattern::of(entry).iter().find_map(|pattern| {
            let is_possible =
                |prefix: &str| pattern.length.is_none_or(|length| prefix.len() <= length);
            let longer = self
                .by_prefix
                .range(pattern.prefix.clone()..)
                .take_while(|(prefix, _)| prefix.starts_with(&*pattern.prefix))
                .filter(|(prefix, _)| is_possible(prefix))
                .flat_map(|(_, owners)| owners.keys());
            self.with_shorter_prefix(pattern)
                .chain(longer)
                .filter(|owner| {
                    owner
                        .length
                        .zip(pattern.length)
                        .is_none_or(|(one, other)| one == other)
                })
                .map(|owner| owner.project)
                .find(|owner| *owner != project)
        })
    }

    /// The owners at the pattern's prefix and at its beginnings, whose numbers are long enough to have that prefix.
    fn with_shorter_prefix(&self, pattern: &Pattern) -> impl Iterator<Item = &Owner> {
        let prefix = &*pattern.prefix;
        // The longest first, so that a single number takes one look-up.
        (1..=prefix.len())
            .rev()
            .filter_map(move |end| self.by_prefix.get(prefix.get(..end)?))
            .flat_map(BTreeMap::keys)
            .filter(move |owner| owner.length.is_none_or(|length| length >= prefix.len()))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn overlaps_of_numbers_prefixes_and_ranges() {
        let [ann, bob] = [1, 2].map(ProjectId::from_random);
        for (one, other, overlaps) in [
            ("+4930123", "4930123", true),
            ("+4930123", "+49301234", false),
            ("+4930123", "+4930*", true),
            ("+4930123", "+49301234*", false),
            ("+49*", "+4930*", true),
            ("+4931*", "+4930*", false),
            ("+4930100..+4930149", "+4930149", true),
            ("+4930100..+4930149", "+4930150", false),
            ("+4930100..+4930149", "+49301490", false),
            ("+4930100..+4930149", "+4930140..+4930199", true),
            ("+4930100..+4930149", "+49301499*", false),
            ("desk", "desk", true),
            ("desk", "desks", false),
        ] {
            let entries = [one, other].map(PhoneNumber::new);
            for [owned, wanted] in [[0, 1], [1, 0]] {
                let mut owners = NumberOwners::of(ann, [&entries[owned]]);
                let rival = owners.rival(bob, &entries[wanted]);
                assert_eq!(rival, overlaps.then_some(ann), "{one} and {other}");
                assert_eq!(owners.rival(ann, &entries[wanted]), None);
                owners.remove(ann, &entries[owned..=owned]);
                assert!(owners.by_prefix.is_empty());
            }
        }
    }
}
