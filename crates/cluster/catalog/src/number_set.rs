//! A sorted set of phone numbers and blocks, for the pages and searches of lists.

use std::collections::BTreeSet;
use std::ops::Bound;
use std::sync::Arc;

use imbl::{OrdMap, OrdSet};
use tandem_model::{NumberBlock, PhoneNumber, StemForm};

use crate::Multimap;
use crate::accounts::without_plus;

type Numbers<'a> = Box<dyn Iterator<Item = &'a str> + 'a>;

/// Numbers, each with the owners that list it. Clones share their memory.
///
/// Methods with a parameter `first` return numbers in ascending order, and leave out those before it.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct NumberSet<O: Ord> {
    owners: Multimap<Arc<str>, O>,
    /// By their length without `+`, because a search for a whole number need only read the longer ones.
    by_len: OrdMap<usize, OrdSet<Arc<str>>>,
    /// The blocks, by the keys and by the forms of their stems.
    stems: Multimap<String, Arc<str>>,
    stem_forms: Multimap<StemForm, Arc<str>>,
}

impl<O: Ord + Clone> NumberSet<O> {
    /// Replaces some pairs of number and owner by others. Returns the numbers that have entered or left the set.
    pub fn replace(
        &mut self,
        before: &BTreeSet<(Arc<str>, O)>,
        after: &BTreeSet<(Arc<str>, O)>,
    ) -> Vec<Arc<str>> {
        let mut changed = Vec::new();
        for (number, owner) in after.difference(before) {
            if !self.contains(number) {
                self.insert(number);
                changed.push(Arc::clone(number));
            }
            self.owners.insert(Arc::clone(number), owner.clone());
        }
        for (number, owner) in before.difference(after) {
            self.owners.remove(Arc::clone(number), owner.clone());
            if self.owners(number).next().is_none() {
                self.remove(number);
                changed.push(Arc::clone(number));
            }
        }
        changed
    }

    fn insert(&mut self, number: &Arc<str>) {
        self.by_len
            .entry(without_plus(number).len())
            .or_default()
            .insert(Arc::clone(number));
        for (form, key) in stems(number) {
            self.stem_forms.insert(form, Arc::clone(number));
            self.stems.insert(key, Arc::clone(number));
        }
    }

    fn remove(&mut self, number: &Arc<str>) {
        let len = without_plus(number).len();
        let group = self.by_len.entry(len).or_default();
        group.remove(number);
        if group.is_empty() {
            self.by_len.remove(&len);
        }
        for (form, key) in stems(number) {
            self.stem_forms.remove(form, Arc::clone(number));
            self.stems.remove(key, Arc::clone(number));
        }
    }

    /// How many different numbers and blocks there are.
    #[must_use]
    pub fn count(&self) -> usize {
        self.by_len.values().map(OrdSet::len).sum()
    }

    /// Whether the set has exactly this text.
    #[must_use]
    pub fn contains(&self, number: &str) -> bool {
        self.by_len
            .get(&without_plus(number).len())
            .is_some_and(|group| group.contains(number))
    }

    /// The owners of exactly this text, in ascending order.
    pub fn owners(&self, number: &str) -> impl Iterator<Item = &O> + use<'_, O> {
        self.owners.get(number.into())
    }

    /// The blocks that have a normalised number.
    #[must_use]
    pub fn blocks_with(&self, number: &str) -> BTreeSet<&str> {
        self.stem_forms
            .keys()
            .filter_map(|form| form.key_of(number))
            .flat_map(|key| self.stems.get(key))
            .map(|block| &**block)
            .collect()
    }

    /// The numbers that begin with a text.
    pub fn starting_with(&self, prefix: &str, first: &str) -> Numbers<'_> {
        let start = Arc::from(first.max(prefix));
        let prefix = prefix.to_owned();
        let keys = self.owners.keys_from(start).map(|number| &**number);
        Box::new(keys.take_while(move |number| number.starts_with(&prefix)))
    }

    /// The numbers that contain a text.
    pub fn containing<'a>(&'a self, part: &'a str, first: &'a str) -> Numbers<'a> {
        let digits = without_plus(part);
        let groups = self.by_len.range(digits.len()..).map(|(&len, group)| {
            let candidates: Numbers<'a> = if len == digits.len() {
                let spellings = [format!("+{digits}").as_str(), digits].map(|text| group.get(text));
                let whole = BTreeSet::from_iter(spellings.into_iter().flatten());
                Box::new(whole.into_iter().map(|number| &**number))
            } else {
                let range = (Bound::Included(first), Bound::Unbounded);
                Box::new(group.range::<_, str>(range).map(|number| &**number))
            };
            let found = candidates.filter(move |number| number.contains(part) && *number >= first);
            Box::new(found) as Numbers<'a>
        });
        merged(groups.collect())
    }

    /// The numbers that contain the digits of a normalised number, and the blocks that have that number.
    pub fn found_by<'a>(&'a self, number: &'a str, first: &'a str) -> Numbers<'a> {
        let search = tandem_model::NumberSearch(number);
        let blocks: BTreeSet<_> = search
            .whole_numbers()
            .iter()
            .flat_map(|whole| self.blocks_with(whole))
            .filter(|block| *block >= first)
            .collect();
        merged(vec![
            self.containing(search.part().trim_start_matches('+'), first),
            Box::new(blocks.into_iter()),
        ])
    }
}

impl<O: Ord> Default for NumberSet<O> {
    fn default() -> Self {
        Self {
            owners: Multimap::default(),
            by_len: OrdMap::new(),
            stems: Multimap::default(),
            stem_forms: Multimap::default(),
        }
    }
}

/// The forms and keys of a block's stems; empty for a single number.
fn stems(number: &str) -> Vec<(StemForm, String)> {
    NumberBlock::of(&PhoneNumber::new(number))
        .iter()
        .flat_map(NumberBlock::stems)
        .map(|stem| (stem.form(), stem.key()))
        .collect()
}

/// Merges ascending sequences. A number that several have is returned once.
fn merged(sequences: Vec<Numbers<'_>>) -> Numbers<'_> {
    let mut sequences: Vec<_> = sequences.into_iter().map(Iterator::peekable).collect();
    Box::new(std::iter::from_fn(move || {
        let least = sequences
            .iter_mut()
            .filter_map(|sequence| sequence.peek().copied())
            .min()?;
        for sequence in &mut sequences {
            sequence.next_if_eq(&least);
        }
        Some(least)
    }))
}
