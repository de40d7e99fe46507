//! Keeps the copies of calls on disk, so that a restarted node can continue them. Unrelated to the log's journal.

use std::path::{Path, PathBuf};
use std::time::{Duration, Instant};
use std::{fs, io};

use tandem_control_plane::Vault;
use tandem_disk::{Durability, Journal, OnDamage};
use tandem_failover::{Batch, Recovered};
use tandem_wire::internal as wire;

use crate::{CallCopies, from_wire, to_wire, uptime};

/// How much the file may grow beyond twice its last snapshot, in bytes.
const COMPACTION_SLACK: usize = 4 << 20;

/// The file with the copies of this node's calls, in encrypted batches. All methods block.
pub(crate) struct CallFile {
    path: PathBuf,
    journal: Journal,
    vault: Vault,
    /// Since when the file has former states of calls, or calls that have ended. `None` while it is only a snapshot.
    outdated_since: Option<Instant>,
}

impl CallFile {
    pub(crate) fn new(path: PathBuf, vault: Vault) -> Self {
        // A sync would delay the ends of calls, and callers do not wait for a machine to boot.
        let journal = Journal::new(path.clone(), Durability::Unsynced);
        Self {
            path,
            journal,
            vault,
            outdated_since: None,
        }
    }

    /// Returns the calls in a file, and the time since its last write.
    ///
    /// # Errors
    /// Also for a damaged batch, because it may contain the end of any call.
    pub(crate) fn read(path: &Path, vault: &Vault) -> io::Result<Recovered> {
        let modified = fs::metadata(path)?.modified()?;
        let mut frames = Vec::new();
        Journal::read(path, OnDamage::Fail, |frame| {
            frames.push(frame.into());
            Ok(())
        })?;
        // Only the wall clock runs on while the host boots.
        let age = |last_write: Option<&wire::HostUptime>| {
            last_write
                .and_then(uptime::elapsed)
                .unwrap_or_else(|| modified.elapsed().unwrap_or_default())
        };
        from_wire::recovered(frames, vault, age, Instant::now()).map_err(io::Error::other)
    }

    /// Whether the last write has left nothing outdated on the disk.
    pub(crate) fn is_purged(&self) -> bool {
        self.outdated_since.is_none()
    }

    /// When the outdated data in the file reaches this age; `None` if it has none.
    pub(crate) fn expiry(&self, max_age: Duration) -> Option<Instant> {
        Some(self.outdated_since? + max_age)
    }

    /// Writes the next batch of changes. Without changes, an empty batch records that the calls still last. A file with outdated
    /// data of `max_age` is replaced by a snapshot.
    ///
    /// # Errors
    /// The file is then removed, because it would bring back calls that end from now on.
    pub(crate) fn write(
        &mut self,
        copies: &CallCopies,
        max_age: Duration,
        now: Instant,
    ) -> io::Result<()> {
        let seal = |batch| to_wire::frame(batch, &self.vault, uptime::now(), Instant::now());
        let has_expired = self.expiry(max_age).is_some_and(|expiry| expiry <= now);
        let written = if has_expired || self.journal.needs_snapshot(COMPACTION_SLACK) {
            self.outdated_since = None;
            self.journal.replace(snapshot(copies).into_iter().map(seal))
        } else {
            let batch = copies.protocol().next_disk_batch();
            if !batch.saved.is_empty() || !batch.ended.is_empty() {
                self.outdated_since.get_or_insert(now);
            }
            self.journal.append(&seal(batch))
        };
        written.inspect_err(|_| {
            self.journal.discard();
            // A disk that has become read-only keeps the file.
            self.outdated_since = self.path.try_exists().unwrap_or(true).then_some(now);
        })
    }
}

/// Removes a journal, and the snapshot that a crash may have left beside it. Blocks.
pub(crate) fn remove(path: &Path) -> io::Result<()> {
    for file in [path, &path.with_extension("new")] {
        if file.try_exists()? {
            fs::remove_file(file)?;
        }
    }
    Ok(())
}

/// Collected first, so that the lock is free during the I/O: the gateway takes it to save calls.
fn snapshot(copies: &CallCopies) -> Vec<Batch> {
    let mut protocol = copies.protocol();
    protocol.restart_disk();
    let next = || (!protocol.is_disk_up_to_date()).then(|| protocol.next_disk_batch());
    std::iter::from_fn(next).collect()
}
