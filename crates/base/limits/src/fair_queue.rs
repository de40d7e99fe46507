//! A round-robin queue. A *key* names the sender of an item, such as a peer. The user of the queue gives each item a
//! size, in the same unit as the capacity.

use std::collections::VecDeque;
use std::hash::Hash;

use ahash::HashMap;

/// The keys divide a quarter of the capacity among them. The rest is for the first item of each key.
const DIVIDED_PART: usize = 4;

/// A queue for each key. The keys take turns, so that a long queue delays only its own key.
#[derive(Debug)]
pub struct FairQueue<K, T> {
    queues: HashMap<K, Queue<T>>,
    /// Each key of `queues` once.
    turns: VecDeque<K>,
    size: usize,
    capacity: usize,
}

#[derive(Debug)]
struct Queue<T> {
    items: VecDeque<(T, usize)>,
    size: usize,
}

impl<K: Copy + Eq + Hash, T> FairQueue<K, T> {
    /// `capacity` limits the total size of the items.
    #[must_use]
    pub fn new(capacity: usize) -> Self {
        Self {
            queues: HashMap::default(),
            turns: VecDeque::new(),
            size: 0,
            capacity,
        }
    }

    /// Whether no key waits for its turn.
    #[must_use]
    pub fn is_empty(&self) -> bool {
        self.turns.is_empty()
    }

    /// The number of keys that wait for their turn.
    #[must_use]
    pub fn waiting_keys(&self) -> usize {
        self.turns.len()
    }

    /// Drops the item and returns `false` if it exceeds the capacity, or if its key already exceeds its share.
    pub fn push(&mut self, key: K, item: T, size: usize) -> bool {
        let share = self.capacity / DIVIDED_PART / self.turns.len().max(1);
        if self.size + size > self.capacity
            || self
                .queues
                .get(&key)
                .is_some_and(|queue| queue.size > share)
        {
            return false;
        }
        let queue = self.queues.entry(key).or_insert_with(|| {
            self.turns.push_back(key);
            Queue {
                items: VecDeque::with_capacity(1),
                size: 0,
            }
        });
        queue.items.push_back((item, size));
        queue.size += size;
        self.size += size;
        true
    }

    /// Takes the oldest item of the next key.
    pub fn pop(&mut self) -> Option<T> {
        loop {
            let key = self.turns.pop_front()?;
            // `pop_of` may have emptied the queue out of turn. Its key is then dropped, and the next one is tried.
            let item = self.pop_of(key);
            if self.queues[&key].items.is_empty() {
                self.queues.remove(&key);
            } else {
                self.turns.push_back(key);
            }
            if item.is_some() {
                return item;
            }
        }
    }

    /// The oldest item of a key.
    pub fn oldest_of(&self, key: K) -> Option<&T> {
        let (item, _) = self.queues.get(&key)?.items.front()?;
        Some(item)
    }

    /// Takes the oldest item of a key, out of turn.
    pub fn pop_of(&mut self, key: K) -> Option<T> {
        let queue = self.queues.get_mut(&key)?;
        let (item, size) = queue.items.pop_front()?;
        queue.size -= size;
        self.size -= size;
        Some(item)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn long_queue_delays_only_its_own_key() {
        let mut queue = FairQueue::new(12);
        assert_eq!((0..100).filter(|item| queue.push('a', *item, 1)).count(), 4);
        assert!(queue.push('b', 100, 1) && queue.push('c', 200, 1));
        assert_eq!(queue.pop_of('b'), Some(100));
        assert_eq!(
            std::iter::from_fn(|| queue.pop()).collect::<Vec<_>>(),
            [0, 200, 1, 2, 3]
        );
        assert!(queue.is_empty() && queue.queues.is_empty() && queue.size == 0);
    }

    #[test]
    fn many_keys_stay_within_the_capacity() {
        let mut queue = FairQueue::new(100);
        assert_eq!(
            (0..10_000).filter(|key| queue.push(*key, (), 10)).count(),
            10
        );
        assert_eq!(queue.queues.len(), 10);
    }
}
