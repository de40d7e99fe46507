//! An ordered map with several values for each key.

use imbl::OrdSet;

/// A set of pairs of key and value. Clones share their memory, and a key with one value costs no more than that pair.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct Multimap<K: Ord, V: Ord> {
    entries: OrdSet<(K, Position<V>)>,
}

/// Only values are stored. The other two are the bounds of a search.
#[derive(Clone, PartialEq, Eq, PartialOrd, Ord, Debug)]
enum Position<V> {
    Start,
    Value(V),
    End,
}

impl<K: Ord + Clone, V: Ord + Clone> Multimap<K, V> {
    /// Adds a pair, unless the map has it.
    pub fn insert(&mut self, key: K, value: V) {
        self.entries.insert((key, Position::Value(value)));
    }

    /// Removes a pair, if the map has it.
    pub fn remove(&mut self, key: K, value: V) {
        self.entries.remove(&(key, Position::Value(value)));
    }

    /// The values of a key, in ascending order.
    pub fn get(&self, key: K) -> impl Iterator<Item = &V> + use<'_, K, V> {
        self.entries
            .range((key.clone(), Position::Start)..(key, Position::End))
            .filter_map(|(_, position)| match position {
                Position::Value(value) => Some(value),
                Position::Start | Position::End => None,
            })
    }

    /// Each key once, in ascending order. The time does not depend on the number of values.
    pub fn keys(&self) -> impl Iterator<Item = &K> {
        self.keys_at(self.entries.get_min())
    }

    /// Like [`Self::keys`], without the keys before `first`.
    pub fn keys_from(&self, first: K) -> impl Iterator<Item = &K> + use<'_, K, V> {
        self.keys_at(self.entries.get_next(&(first, Position::Start)))
    }

    fn keys_at<'a>(&'a self, first: Option<&'a (K, Position<V>)>) -> impl Iterator<Item = &'a K> {
        std::iter::successors(first, |(key, _)| {
            self.entries.get_next(&(key.clone(), Position::End))
        })
        .map(|(key, _)| key)
    }
}

impl<K: Ord, V: Ord> Default for Multimap<K, V> {
    fn default() -> Self {
        Self {
            entries: OrdSet::new(),
        }
    }
}
