//! Replaces the log's database by a copy of its live keys. sled keeps deleted values in its file for an unlimited time,
//! and cannot be told to remove them.
//!
//! ```text
//! log.new/  the copy, while it is written
//! log.old/  the former database, from the exchange until it is deleted
//! ```
//!
//! The exchange takes two renames, and no write happens between them. After a crash, `log` is therefore valid if it
//! exists, and otherwise `log.old` is.

use std::fs::{self, File};
use std::io;
use std::path::{Path, PathBuf};

use openraft::LogIdOptionExt as _;

use super::{CUT_KEY, ENTRIES, PURGED_KEY, VOTE_KEY, read_purged};
use crate::store::durable::{Changes, Durable, OpenGuard};
use crate::store::{LOG_CACHE_BYTES, sync_dir};
use crate::types::LogId;

/// The bytes of entries that are copied and synced at once; the entry that reaches the limit is the last.
const STEP_BYTES: usize = 1 << 20;

/// The copy, while it is written.
pub(super) struct Replacement {
    copy: Durable,
    /// The last purged entry when the copy was begun.
    purged: Option<LogId>,
    /// The index of the next entry to copy.
    next: u64,
}

impl Replacement {
    /// Begins a copy of `source`, the database in `dir`. `cut` becomes the value of [`CUT_KEY`].
    pub(super) fn new(
        dir: &Path,
        source: &Durable,
        cut: &[u8],
        open: OpenGuard,
    ) -> io::Result<Self> {
        remove_leftovers(dir)?;
        let copy = Durable::open(&new_dir(dir), LOG_CACHE_BYTES, open)?;
        copy.tree().insert(CUT_KEY, cut)?;
        let purged = read_purged(source)?;
        Ok(Self {
            copy,
            purged,
            next: purged.next_index(),
        })
    }

    /// Copies some of the entries before the index `end`, and syncs the copy. Returns whether more may remain.
    pub(super) fn copy_step(&mut self, source: &Durable, end: u64) -> io::Result<bool> {
        let mut changes = Changes::default();
        let mut bytes = 0;
        for value in ENTRIES.range(source.tree(), self.next, u64::MAX) {
            let (index, entry) = value?;
            if index >= end || bytes >= STEP_BYTES {
                break;
            }
            ENTRIES.insert(&mut changes, index, &entry);
            bytes += entry.len();
            self.next = index + 1;
        }
        self.copy.apply_in_order(changes)?;
        self.copy.sync()?;
        Ok(bytes >= STEP_BYTES)
    }

    /// Copies the rest and closes the copy. Only the log's writer calls this, so that `source` does not change.
    pub(super) fn finish(mut self, source: &Durable) -> io::Result<()> {
        if read_purged(source)? != self.purged {
            return Err(io::Error::other("the log was purged while it was copied"));
        }
        for key in [VOTE_KEY, PURGED_KEY] {
            if let Some(value) = source.tree().get(key)? {
                self.copy.tree().insert(key, value)?;
            }
        }
        while self.copy_step(source, u64::MAX)? {}
        Ok(())
    }
}

/// Keeps a second process from starting on the node's directory, which the database's own lock cannot do during the
/// exchange. Fails while such a process waits for that lock.
pub(super) fn exclude_starts(dir: &Path) -> io::Result<File> {
    let parent = File::open(dir.join(".."))?;
    parent.try_lock().map_err(io::Error::other)?;
    Ok(parent)
}

/// Puts the finished copy in the place of the database. Opening it makes the exchange durable.
pub(super) fn exchange(dir: &Path) -> io::Result<()> {
    fs::rename(dir, old_dir(dir))?;
    fs::rename(new_dir(dir), dir)
}

/// Completes or undoes a replacement of the database in `dir` that a crash has interrupted.
pub(crate) fn recover_replacement(dir: &Path) -> io::Result<()> {
    if !dir.try_exists()? && old_dir(dir).try_exists()? {
        fs::rename(old_dir(dir), dir)?;
    }
    remove_leftovers(dir)
}

/// Deletes an unused copy, and the former database.
pub(super) fn remove_leftovers(dir: &Path) -> io::Result<()> {
    for leftover in [new_dir(dir), old_dir(dir)] {
        // The writer may have failed between the two renames.
        if leftover.try_exists()? && dir.try_exists()? {
            // A power cut must not undo the renames but keep the deletion.
            dir.parent().map_or(Ok(()), sync_dir)?;
            fs::remove_dir_all(leftover)?;
        }
    }
    Ok(())
}

fn new_dir(dir: &Path) -> PathBuf {
    dir.with_added_extension("new")
}

fn old_dir(dir: &Path) -> PathBuf {
    dir.with_added_extension("old")
}
