//! Fair eviction from a full pool. A *source* is an IPv4 address or an IPv6 /64, and its *share* is the items that it
//! has in the pool. The source with the largest share loses its oldest item.

use std::cmp::Reverse;
use std::collections::BTreeSet;
use std::hash::Hash;

use ahash::HashMap;

use crate::Source;

/// The items of a pool by their source, such as connections. Chooses the item to evict from a full pool, in logarithmic
/// time. Older items must sort first. The size of the pool bounds the memory. `S` can be another kind of owner, such
/// as a project.
#[derive(Debug)]
pub struct Shares<T, S = Source> {
    items: HashMap<S, BTreeSet<T>>,
    /// The number of items and the oldest item of each source.
    ranking: BTreeSet<(usize, Reverse<T>, S)>,
}

impl<T, S> Default for Shares<T, S> {
    fn default() -> Self {
        Self {
            items: HashMap::default(),
            ranking: BTreeSet::new(),
        }
    }
}

impl<T: Copy + Ord, S: Copy + Ord + Hash> Shares<T, S> {
    /// Returns whether the item is new.
    pub fn insert(&mut self, source: S, item: T) -> bool {
        self.change(source, |items| items.insert(item))
    }

    /// Returns whether the source had the item.
    pub fn remove(&mut self, source: S, item: T) -> bool {
        self.items.contains_key(&source) && self.change(source, |items| items.remove(&item))
    }

    /// The number of items of a source.
    #[must_use]
    pub fn count(&self, source: S) -> usize {
        self.items.get(&source).map_or(0, BTreeSet::len)
    }

    /// The oldest item of a source.
    #[must_use]
    pub fn oldest_of(&self, source: S) -> Option<T> {
        self.items.get(&source)?.first().copied()
    }

    /// The source with the most items, and its oldest item. Among equal sources, the oldest item decides.
    #[must_use]
    pub fn largest(&self) -> Option<(S, T)> {
        self.ranking
            .last()
            .map(|(_, Reverse(item), source)| (*source, *item))
    }

    fn change(&mut self, source: S, change: impl FnOnce(&mut BTreeSet<T>) -> bool) -> bool {
        let rank = |items: &BTreeSet<T>| Some((items.len(), Reverse(*items.first()?), source));
        let items = self.items.entry(source).or_default();
        if let Some(before) = rank(items) {
            self.ranking.remove(&before);
        }
        let is_changed = change(items);
        self.ranking.extend(rank(items));
        if items.is_empty() {
            self.items.remove(&source);
        }
        is_changed
    }
}

#[cfg(test)]
mod tests {
    use std::net::IpAddr;

    use super::*;

    #[test]
    fn largest_source_loses_its_oldest_item() {
        let mut shares = Shares::<usize>::default();
        for (item, host) in [1, 2, 2, 3, 2].into_iter().enumerate() {
            shares.insert(IpAddr::from([192, 0, 2, host]).into(), item);
        }
        let evict = || {
            shares
                .largest()
                .filter(|(source, item)| shares.remove(*source, *item))
        };
        let evicted: Vec<_> = std::iter::from_fn(evict).map(|(_, item)| item).collect();
        assert_eq!(evicted, [1, 2, 0, 3, 4]);
        assert!(shares.items.is_empty());
    }
}
