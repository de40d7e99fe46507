use std::collections::HashMap;
use std::hash::Hash;

use ahash::RandomState;

/// The capacity below which a table does not shrink.
const MIN_CAPACITY: usize = 896;
/// A table shrinks when fewer than one in this many slots is used.
pub(crate) const SHRINK_RATIO: usize = 8;

/// A hash map that releases memory after a load peak. Transactions come in thousands, and end half a minute later.
pub(crate) struct Table<K, V>(HashMap<K, V, RandomState>);

impl<K, V> Default for Table<K, V> {
    fn default() -> Self {
        Self(HashMap::default())
    }
}

impl<K: Eq + Hash, V> Table<K, V> {
    pub(crate) fn len(&self) -> usize {
        self.0.len()
    }

    pub(crate) fn contains_key(&self, key: &K) -> bool {
        self.0.contains_key(key)
    }

    pub(crate) fn get(&self, key: &K) -> Option<&V> {
        self.0.get(key)
    }

    pub(crate) fn get_mut(&mut self, key: &K) -> Option<&mut V> {
        self.0.get_mut(key)
    }

    pub(crate) fn get_or_default(&mut self, key: K) -> &mut V
    where
        V: Default,
    {
        self.0.entry(key).or_default()
    }

    pub(crate) fn insert(&mut self, key: K, value: V) {
        self.0.insert(key, value);
    }

    pub(crate) fn remove(&mut self, key: &K) -> Option<V> {
        let removed = self.0.remove(key);
        let len = self.0.len();
        let capacity = self.0.capacity();
        if capacity > MIN_CAPACITY && len < capacity / SHRINK_RATIO {
            // Half of the capacity stays free, so that the table does not grow again at once.
            self.0.shrink_to((2 * len).max(MIN_CAPACITY));
        }
        removed
    }
}

#[cfg(test)]
impl<K, V> Table<K, V> {
    pub(crate) fn keys(&self) -> impl Iterator<Item = &K> {
        self.0.keys()
    }

    pub(crate) fn is_empty(&self) -> bool {
        self.0.is_empty()
    }

    fn capacity(&self) -> usize {
        self.0.capacity()
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn table_shrinks_after_removals() {
        let mut table = Table::default();
        for key in 0..100_000_u64 {
            table.insert(key, key);
        }
        assert!(table.capacity() >= 100_000);
        for key in 10..100_000 {
            assert_eq!(table.remove(&key), Some(key));
        }
        assert!(table.capacity() <= MIN_CAPACITY, "{}", table.capacity());
        assert_eq!(table.len(), 10);
        assert!((0..10).all(|key| table.get(&key) == Some(&key)));
    }
}
