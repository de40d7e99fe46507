//! The storage of the indexes of numbers, names and claims.

use std::hash::{DefaultHasher, Hash, Hasher};

use imbl::OrdSet;

/// An index from hashes to the ids of objects. Clones share their memory.
///
/// An entry has the id and not the object, so that it stays valid when other parts of the object change.
#[derive(Clone, Debug)]
pub(crate) struct HashIndex<I: Ord> {
    /// An entry without an id sorts before all others with its hash.
    entries: OrdSet<(u64, Option<I>)>,
    updates: u64,
}

impl<I: Ord + Clone> HashIndex<I> {
    pub(crate) fn insert(&mut self, hash: u64, id: &I) {
        self.entries.insert((hash, Some(id.clone())));
        self.updates += 1;
    }

    pub(crate) fn remove(&mut self, hash: u64, id: &I) {
        self.entries.remove(&(hash, Some(id.clone())));
        self.updates += 1;
    }

    /// The number of insertions and removals so far.
    pub(crate) fn updates(&self) -> u64 {
        self.updates
    }

    pub(crate) fn contains(&self, hash: u64, id: &I) -> bool {
        self.entries.contains(&(hash, Some(id.clone())))
    }

    /// The ids with this hash, in ascending order.
    pub(crate) fn get(&self, hash: u64) -> impl Iterator<Item = &I> {
        self.entries
            .range((hash, None)..)
            .take_while(move |(other, _)| *other == hash)
            .filter_map(|(_, id)| id.as_ref())
    }
}

impl<I: Ord> PartialEq for HashIndex<I> {
    fn eq(&self, other: &Self) -> bool {
        self.entries == other.entries
    }
}

impl<I: Ord> Eq for HashIndex<I> {}

impl<I: Ord> Default for HashIndex<I> {
    fn default() -> Self {
        Self {
            entries: OrdSet::new(),
            updates: 0,
        }
    }
}

/// Uses no random key, so that hashes are equal on every node and in every run.
pub(crate) fn hash_of(value: &impl Hash) -> u64 {
    let mut hasher = DefaultHasher::new();
    value.hash(&mut hasher);
    hasher.finish()
}
