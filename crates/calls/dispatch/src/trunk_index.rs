//! Finds the inbound trunk for the hashed pair of a caller and a called number. Each *entry* also has room to cache
//! rules of its trunk: a *narrow* entry for one rule, and a *wide* entry for `FEW`.

use std::sync::Arc;

use crate::key::Key;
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
}

impl TrunkIndex {
    /// The entry with this key. `trunks` has the current versions of the trunks.
    pub(crate) fn get<'m>(
        &'m self,
        key: Key,
        trunks: &'m Trie<Arc<TrunkFilter>>,
    ) -> Option<TrunkMatch<'m>> {
        self.wide
            .get(key)
            .map(TrunkEntry::as_match)
            .or_else(|| self.narrow.get(key).map(TrunkEntry::as_match))?
            .resolve(trunks)
    }

    /// Inserts an entry, or replaces the one with the same key.
    pub(crate) fn put(&mut self, base: EntryBase) {
        let key = base.key();
        if base.rules().len() <= NARROW {
            self.wide.remove(key);
            self.narrow.insert(TrunkEntry::new(base));
        } else {
            self.narrow.remove(key);
            self.wide.insert(TrunkEntry::new(base));
        }
    }

    pub(crate) fn remove(&mut self, key: Key) {
        self.wide.remove(key);
        self.narrow.remove(key);
    }
}

/// A narrow entry fills one cache line.
const _: () = assert!(size_of::<TrunkEntry<NARROW>>() == 64);
