//! The newest entries in memory: those that are not on disk yet, and those that were just written and are applied next.

use std::collections::BTreeMap;

use openraft::EntryPayload;

use super::watermark::Mark;
use crate::types::{Entry, LogId, Vote};

/// Number of written entries that stay in memory: as many as are appended between two calls of the state machine.
const WRITTEN_ENTRIES_KEPT: usize = 4_096;

/// Maximum size of the envelopes in memory, in bytes.
const WRITTEN_BYTES_KEPT: usize = 8 << 20;

/// The same for committed entries, which only nodes that lag still need.
const COMMITTED_BYTES_KEPT: usize = 2 << 20;

/// The part of the log's state that is updated before the disk.
#[derive(Default)]
pub(super) struct Tail {
    /// The newest entries by index, without gaps.
    entries: BTreeMap<u64, Entry>,
    /// Size of the envelopes in `entries`.
    bytes: usize,
    /// Entries below this index are on disk.
    unwritten_from: u64,
    pub(super) purged: Option<LogId>,
    pub(super) last: Option<LogId>,
    pub(super) vote: Option<Vote>,
    pub(super) committed: Option<LogId>,
}

impl Tail {
    pub(super) fn new(purged: Option<LogId>, last: Option<LogId>, vote: Option<Vote>) -> Self {
        Self {
            entries: BTreeMap::new(),
            bytes: 0,
            unwritten_from: last.map_or(0, |last| last.index + 1),
            purged,
            last,
            vote,
            committed: None,
        }
    }

    pub(super) fn mark(&self) -> Mark {
        Mark {
            vote: self.vote,
            last: self.last,
            committed: self.committed,
        }
    }

    pub(super) fn append(&mut self, entries: &[Entry]) {
        let Some(last) = entries.last() else {
            return;
        };
        self.last = Some(last.log_id);
        for entry in entries {
            self.bytes += size(entry);
            let replaced = self.entries.insert(entry.log_id.index, entry.clone());
            self.bytes -= replaced.as_ref().map_or(0, size);
        }
    }

    /// Marks all entries up to this index as written to disk.
    pub(super) fn written(&mut self, index: u64) {
        self.unwritten_from = self.unwritten_from.max(index + 1);
        while let Some(&first) = self.entries.keys().next() {
            let max_bytes = if self.committed.is_some_and(|id| first <= id.index) {
                COMMITTED_BYTES_KEPT
            } else {
                WRITTEN_BYTES_KEPT
            };
            let fits = self.entries.len() <= WRITTEN_ENTRIES_KEPT && self.bytes <= max_bytes;
            // Entries that are not on disk yet stay regardless of the limits, because readers find them nowhere else.
            if fits || first >= self.unwritten_from {
                break;
            }
            self.bytes -= self.entries.remove(&first).as_ref().map_or(0, size);
        }
    }

    pub(super) fn truncate(&mut self, from: u64, last: Option<LogId>) {
        let removed = self.entries.split_off(&from);
        self.bytes -= removed.values().map(size).sum::<usize>();
        self.unwritten_from = self.unwritten_from.min(from);
        self.last = self.last.min(last).max(self.purged);
    }

    pub(super) fn purge(&mut self, upto: LogId) {
        self.entries = self.entries.split_off(&(upto.index + 1));
        self.bytes = self.entries.values().map(size).sum();
        self.purged = Some(upto);
        self.last = self.last.max(self.purged);
    }

    /// Entries before this index are committed and on disk, so only a purge changes them.
    pub(super) fn stable_end(&self) -> u64 {
        self.committed
            .map_or(0, |id| id.index + 1)
            .min(self.unwritten_from)
    }

    /// The first index that was not purged.
    pub(super) fn first_index(&self) -> u64 {
        self.purged.map_or(0, |purged| purged.index + 1)
    }

    /// The entries of `from..=to` that are in memory. Entries before the returned index must be read from disk.
    pub(super) fn range(&self, from: u64, to: u64) -> (u64, Vec<Entry>) {
        let boundary = self
            .entries
            .keys()
            .next()
            .copied()
            .unwrap_or(u64::MAX)
            .min(to.saturating_add(1));
        let start = from.max(boundary);
        if start > to {
            return (boundary, Vec::new());
        }
        let found = self.entries.range(start..=to);
        (boundary, found.map(|(_, entry)| entry.clone()).collect())
    }
}

/// The size of an entry's envelopes, in bytes.
pub(super) fn size(entry: &Entry) -> usize {
    match &entry.payload {
        EntryPayload::Normal(group) => group.bytes(),
        EntryPayload::Blank | EntryPayload::Membership(_) => 0,
    }
}
