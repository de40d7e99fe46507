//! A cheap approximation of an LRU cache. Used entries go into the map `newer`. When that has half of the capacity, it
//! replaces `older`, whose entries are forgotten.

use std::hash::Hash;

use ahash::HashMap;

/// A map that forgets its least recently used entries, half of its capacity at a time. Takes memory only as it fills.
#[derive(Debug)]
pub struct RecentMap<K, V> {
    newer: HashMap<K, V>,
    older: HashMap<K, V>,
    capacity: usize,
}

impl<K: Eq + Hash, V> RecentMap<K, V> {
    /// An entry stays until at least `capacity / 2` other keys have been used.
    #[must_use]
    pub fn new(capacity: usize) -> Self {
        Self {
            newer: HashMap::default(),
            older: HashMap::default(),
            capacity,
        }
    }

    /// Reads an entry. This does not count as use.
    pub fn get(&self, key: &K) -> Option<&V> {
        self.newer.get(key).or_else(|| self.older.get(key))
    }

    /// Returns an entry and marks it as recently used. A missing entry is inserted with the default value.
    pub fn entry(&mut self, key: K) -> &mut V
    where
        V: Default,
    {
        let earlier = self.older.remove(&key);
        if self.newer.len() >= self.capacity / 2 && !self.newer.contains_key(&key) {
            std::mem::swap(&mut self.newer, &mut self.older);
            self.newer.clear();
        }
        self.newer
            .entry(key)
            .or_insert_with(|| earlier.unwrap_or_default())
    }

    /// Forgets an entry, and returns its value.
    pub fn remove(&mut self, key: &K) -> Option<V> {
        self.newer.remove(key).or_else(|| self.older.remove(key))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn used_entry_outlives_a_flood_of_keys() {
        let mut map = RecentMap::<u32, u32>::new(100);
        for key in 1..=10_000 {
            map.entry(key);
            if key % 40 == 0 {
                *map.entry(0) += 1;
            }
        }
        assert_eq!(map.remove(&0), Some(250));
        assert!((0..=10_000).filter_map(|key| map.get(&key)).count() <= 100);
    }
}
