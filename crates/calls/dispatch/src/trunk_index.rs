//! Finds the inbound trunk for the hashed pair of a caller and a called number. Each *entry* also has room to cache
//! rules of its trunk: a *narrow* entry for one rule, and a *wide* entry for `FEW`.
//!
//! Trunks with different sources may *share* a pair of numbers. The pair then has a list of its trunks, and the key of each
//! entry also names its trunk. So a pair with one trunk still takes one look-up.

use std::sync::Arc;

use crate::key::Key;
use crate::map::Map;
use crate::rule_set::FEW;
use crate::trie::Trie;
use crate::trunk_entry::{EntryBase, TrunkEntry, TrunkFilter, TrunkMatch};

/// The most rules of a narrow entry. Trunks with one rule for each number have mostly such entries.
const NARROW: usize = 1;

/// The index entries of all trunks, in two sizes: small entries save memory, and with it cache misses.
#[derive(Clone, Default)]
pub(crate) struct TrunkIndex {
    narrow: Trie<TrunkEntry<NARROW>>,
    wide: Trie<TrunkEntry<FEW>>,
    /// The keys of the trunks of each shared pair. They are in the order of the ids, so that all nodes explain a call alike.
    shared: Map<Arc<[Key]>>,
}

impl TrunkIndex {
    /// The entries of a pair of numbers. `trunks` has the current versions of the trunks.
    pub(crate) fn get<'m>(
        &'m self,
        pair: Key,
        trunks: &'m Trie<Arc<TrunkFilter>>,
    ) -> impl Iterator<Item = TrunkMatch<'m>> {
        let only = self.entry(pair);
        let sharing = if only.is_some() {
            &[]
        } else {
            self.sharing(pair)
        };
        let shared = sharing
            .iter()
            .filter_map(move |trunk| self.entry(pair.with_trunk(*trunk)));
        only.into_iter()
            .chain(shared)
            .filter_map(move |entry| entry.resolve(trunks))
    }

    /// Whether a pair of numbers has an entry of this trunk.
    pub(crate) fn has(&self, pair: Key, trunk: Key) -> bool {
        match self.entry(pair) {
            Some(only) => only.trunk_key() == trunk,
            None => self.entry(pair.with_trunk(trunk)).is_some(),
        }
    }

    /// Inserts or replaces the entry of one trunk for the pair of numbers in `base`.
    pub(crate) fn put(&mut self, base: EntryBase) {
        let pair = base.key();
        let trunk = base.trunk().key;
        let mut sharing = match self.entry(pair) {
            Some(only) if only.trunk_key() == trunk => return self.insert(base),
            Some(only) => {
                let other = only.trunk_key();
                self.move_entry(pair, pair.with_trunk(other));
                vec![other]
            }
            None if self.sharing(pair).is_empty() => return self.insert(base),
            None if self.has(pair, trunk) => {
                return self.insert(base.with_key(pair.with_trunk(trunk)));
            }
            None => self.sharing(pair).to_vec(),
        };
        let position = sharing.partition_point(|other| {
            self.entry(pair.with_trunk(*other))
                .is_some_and(|other| other.trunk().id < base.trunk().trunk.id)
        });
        sharing.insert(position, trunk);
        self.shared.alter(pair, |_| Some(sharing.into()));
        self.insert(base.with_key(pair.with_trunk(trunk)));
    }

    /// Removes the entry of one trunk for a pair of numbers, if there is one.
    pub(crate) fn remove(&mut self, pair: Key, trunk: Key) {
        if !self.has(pair, trunk) {
            return;
        }
        let mut rest = self.sharing(pair).to_vec();
        if rest.is_empty() {
            return self.remove_entry(pair);
        }
        rest.retain(|other| *other != trunk);
        self.remove_entry(pair.with_trunk(trunk));
        if let [last] = rest[..] {
            self.move_entry(pair.with_trunk(last), pair);
        }
        self.shared
            .alter(pair, |_| (rest.len() > 1).then(|| rest.into()));
    }

    /// Empty unless the pair has several trunks.
    fn sharing(&self, pair: Key) -> &[Key] {
        self.shared.get(pair).map_or(&[], |trunks| trunks)
    }

    fn entry(&self, key: Key) -> Option<TrunkMatch<'_>> {
        self.wide
            .get(key)
            .map(TrunkEntry::as_match)
            .or_else(|| self.narrow.get(key).map(TrunkEntry::as_match))
    }

    fn insert(&mut self, base: EntryBase) {
        let key = base.key();
        if base.rules().len() <= NARROW {
            self.wide.remove(key);
            self.narrow.insert(TrunkEntry::new(base));
        } else {
            self.narrow.remove(key);
            self.wide.insert(TrunkEntry::new(base));
        }
    }

    fn move_entry(&mut self, from: Key, to: Key) {
        if let Some(base) = self.entry(from).map(|entry| entry.base().clone()) {
            self.remove_entry(from);
            self.insert(base.with_key(to));
        }
    }

    fn remove_entry(&mut self, key: Key) {
        self.wide.remove(key);
        self.narrow.remove(key);
    }
}

/// A narrow entry fills one cache line.
const _: () = assert!(size_of::<TrunkEntry<NARROW>>() == 64);
