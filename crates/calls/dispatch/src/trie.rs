//! A hash trie, on which the matcher's index is built. A changed copy shares nearly all of its memory with the
//! original.
//!
//! Keys are hashes already. The *path* of a key is 64 bits from it, of which each level of branches uses the next four
//! to choose a child. A leaf has a short list of values, and for each a *tag*: one byte of its key, which rules out
//! most values without reading them.

use std::sync::Arc;

use crate::key::Key;

/// Children of a branch. To copy a branch, a change touches the reference count of each child, which is a cache miss
/// each in a large trie. Branches are narrow for this reason, and small enough to stay in the cache.
const FANOUT: usize = 16;
/// Bits of the path that select a child.
const BITS: u32 = FANOUT.ilog2();
/// The maximum number of values in a leaf; with one more it becomes a branch.
const MAX_LEAF_VALUES: usize = 32;
/// The maximum number of branches above a leaf, which use up all bits of a path.
const MAX_DEPTH: u32 = u64::BITS / BITS;

/// A value that contains its key.
pub(crate) trait Keyed: Clone {
    /// The key, which never changes.
    fn key(&self) -> Key;
}

/// A persistent set of values with keys: clones share all nodes, and a change copies one path.
#[derive(Clone)]
pub(crate) struct Trie<T> {
    root: Option<Node<T>>,
    count: usize,
}

#[derive(Clone)]
enum Node<T> {
    Branch(Arc<[Option<Self>; FANOUT]>),
    Leaf(Leaf<T>),
}

/// A contiguous list of values. The tags are stored in the branch above, which is usually in the cache, so a search
/// reads only the value that it looks for.
#[derive(Clone)]
struct Leaf<T> {
    /// The tags of the first `MAX_LEAF_VALUES` values, in the same order. Further values have no tag; they exist only
    /// if all bits of their paths are equal.
    tags: [u8; MAX_LEAF_VALUES],
    values: Arc<[T]>,
}

impl<T> Default for Trie<T> {
    fn default() -> Self {
        Self {
            root: None,
            count: 0,
        }
    }
}

impl<T: Keyed> Trie<T> {
    pub(crate) fn len(&self) -> usize {
        self.count
    }

    pub(crate) fn get(&self, key: Key) -> Option<&T> {
        let mut node = self.root.as_ref()?;
        let mut path = key.path();
        loop {
            match node {
                Node::Branch(children) => {
                    node = children[child(path)].as_ref()?;
                    path >>= BITS;
                }
                Node::Leaf(leaf) => return Some(&leaf.values[leaf.position(key)?]),
            }
        }
    }

    /// Replaces a value by the result of `change`, which must have the same key; `None` stands for no value, before and
    /// after.
    pub(crate) fn alter(&mut self, key: Key, change: impl FnOnce(Option<T>) -> Option<T>) {
        let old = self.get(key).cloned();
        let had = old.is_some();
        let new = change(old);
        match (had, new.is_some()) {
            (false, false) => return,
            (false, true) => self.count += 1,
            (true, false) => self.count -= 1,
            (true, true) => {}
        }
        self.root = set_or_remove(self.root.take(), key, 0, new);
    }

    /// Inserts a value, or replaces the one with the same key.
    pub(crate) fn insert(&mut self, value: T) {
        self.alter(value.key(), |_| Some(value));
    }

    pub(crate) fn remove(&mut self, key: Key) -> Option<T> {
        let old = self.get(key).cloned();
        self.alter(key, |_| None);
        old
    }
}

impl<T: Keyed> Leaf<T> {
    fn new(values: Vec<T>) -> Self {
        let mut tags = [0; MAX_LEAF_VALUES];
        for (tag, value) in tags.iter_mut().zip(&values) {
            *tag = value.key().tag();
        }
        Self {
            tags,
            values: values.into(),
        }
    }

    fn position(&self, key: Key) -> Option<usize> {
        let tag = key.tag();
        // Compares all tags without a conditional jump, which the processor could not predict.
        let match_bit = |(at, other): (usize, &u8)| u32::from(*other == tag) << at;
        let mut tagged: u32 = self.tags.iter().enumerate().map(match_bit).sum();
        while tagged != 0 {
            let at = tagged.trailing_zeros() as usize;
            if self.values.get(at)?.key() == key {
                return Some(at);
            }
            // Clears the lowest bit that is set.
            tagged &= tagged - 1;
        }
        (MAX_LEAF_VALUES..self.values.len()).find(|at| self.values[*at].key() == key)
    }
}

fn child(path: u64) -> usize {
    usize::try_from(path % FANOUT as u64).expect("a remainder below the fan fits")
}

/// Sets or removes one value below a node at this depth. Copies only shared nodes.
fn set_or_remove<T: Keyed>(
    node: Option<Node<T>>,
    key: Key,
    depth: u32,
    value: Option<T>,
) -> Option<Node<T>> {
    let values = match node {
        Some(Node::Branch(mut children)) => {
            let slots = Arc::make_mut(&mut children);
            let slot = &mut slots[child(key.path() >> (depth * BITS))];
            *slot = set_or_remove(slot.take(), key, depth + 1, value);
            let is_empty = slots.iter().all(Option::is_none);
            return (!is_empty).then_some(Node::Branch(children));
        }
        Some(Node::Leaf(mut leaf)) => match (leaf.position(key), value) {
            (Some(at), Some(value)) => {
                Arc::make_mut(&mut leaf.values)[at] = value;
                return Some(Node::Leaf(leaf));
            }
            (Some(at), None) => {
                let before = &leaf.values[..at];
                let after = &leaf.values[at + 1..];
                [before, after].concat()
            }
            (None, value) => leaf.values.iter().cloned().chain(value).collect(),
        },
        None => value.into_iter().collect(),
    };
    if values.len() > MAX_LEAF_VALUES && depth < MAX_DEPTH {
        return Some(split(values, depth));
    }
    (!values.is_empty()).then(|| Node::Leaf(Leaf::new(values)))
}

fn split<T: Keyed>(values: Vec<T>, depth: u32) -> Node<T> {
    let mut children = [const { None }; FANOUT];
    for value in values {
        let key = value.key();
        let slot = &mut children[child(key.path() >> (depth * BITS))];
        *slot = set_or_remove(slot.take(), key, depth + 1, Some(value));
    }
    Node::Branch(Arc::new(children))
}

#[cfg(test)]
mod tests {
    use std::collections::HashMap;

    use super::*;

    type Pair = (Key, u32);

    impl Keyed for Pair {
        fn key(&self) -> Key {
            self.0
        }
    }

    #[test]
    fn trie_equals_hash_map_and_clones_are_stable() {
        let mut trie = Trie::default();
        let mut map = HashMap::new();
        let mut state = 1_u64;
        let mut before = None;
        for step in 0..20_000_u32 {
            state = state
                .wrapping_mul(6_364_136_223_846_793_005)
                .wrapping_add(1);
            let number = (state >> 40) % 3000;
            let key = key(number);
            if state.is_multiple_of(3) {
                let removed = trie.remove(key).map(|pair: Pair| pair.1);
                assert_eq!(removed, map.remove(&number));
            } else {
                trie.insert((key, step));
                map.insert(number, step);
            }
            assert_eq!(trie.len(), map.len());
            if step == 10_000 {
                before = Some((trie.clone(), map.clone()));
            }
        }
        for (trie, map) in [before.expect("the loop passed step 10,000"), (trie, map)] {
            for number in 0..3000_u64 {
                let found = trie.get(key(number)).map(|pair| &pair.1);
                assert_eq!(found, map.get(&number));
            }
        }
    }

    fn key(number: u64) -> Key {
        Key(number.wrapping_mul(0x9e37_79b9_7f4a_7c15), number)
    }

    #[test]
    fn keys_with_equal_paths() {
        let mut trie = Trie::default();
        let key = |second: u32| Key(7, second.into());
        for second in 0..100 {
            trie.insert((key(second), second));
        }
        assert!((0..100).all(|second| trie.get(key(second)) == Some(&(key(second), second))));
        for second in 0..100 {
            assert_eq!(trie.remove(key(second)), Some((key(second), second)));
        }
        assert!(trie.root.is_none());
    }
}
