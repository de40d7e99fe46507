//! The node's own database: one file of SQLite.

use std::os::unix::fs::MetadataExt as _;
use std::path::{Path, PathBuf};
use std::sync::{Arc, Mutex};
use std::time::{Instant, SystemTime};

use tandem_disk::Space;
use tandem_tasks::lock;

use crate::gaps::{EPOCH, GapCause, GapFiles};
use crate::sql::{DamagedFile, Sql as _, Sqlite};
use crate::{StoreError, database};

/// The memory for pages of the connection that writes. It holds the part of each index that new calls are inserted into
/// (see `database/blocks.rs`).
const CACHE_KIB: u32 = 4_096;
/// A disk is nearly full with less than a quarter and less than this many bytes free. That is well before projects can no
/// longer change their objects.
const LOW_FREE_BYTES: u64 = 1 << 30;

/// The file `calls.db`.
#[derive(Clone)]
pub(crate) struct LocalFile {
    path: PathBuf,
    gaps: GapFiles,
    /// Unused reading connections, at most as many as have read at once. Clones share them.
    idle: Arc<Mutex<Vec<(FileVersion, Sqlite)>>>,
}

/// Changes when a repair replaces the file, and when it is written. A connection would go on reading the former file,
/// and its cache would hide new damage. SQLite itself writes the file only at checkpoints.
#[derive(Clone, Copy, PartialEq, Eq)]
struct FileVersion {
    inode: u64,
    modified: SystemTime,
}

impl FileVersion {
    fn of(path: &Path) -> Option<Self> {
        let file = path.metadata().ok()?;
        Some(Self {
            inode: file.ino(),
            modified: file.modified().ok()?,
        })
    }
}

impl LocalFile {
    pub(crate) fn in_dir(dir: &Path) -> Self {
        Self {
            path: dir.join("calls.db"),
            gaps: GapFiles::in_dir(dir),
            idle: Arc::default(),
        }
    }

    /// In bytes; 0 if the file is missing.
    pub(crate) fn size(&self) -> u64 {
        self.path.metadata().map_or(0, |file| file.len())
    }

    /// The size to which the file should shrink because its disk is nearly full; `None` if it need not.
    pub(crate) fn size_for_full_disk(&self) -> Option<u64> {
        size_that_fits(self.size(), Space::measure(&self.path).ok()?)
    }

    /// Runs `read` on an idle connection, or else on a new one. Opening one costs several times as much as finding a call,
    /// because SQLite parses the schema and each statement.
    pub(crate) fn read<T>(
        &self,
        deadline: Instant,
        read: impl FnOnce(&mut Sqlite) -> Result<T, StoreError>,
    ) -> Result<T, StoreError> {
        // Before the opening, so that a file which is replaced in between gets another connection next time.
        let version = FileVersion::of(&self.path);
        let idle = std::iter::from_fn(|| lock(&self.idle).pop())
            .find(|(of_idle, _)| Some(*of_idle) == version);
        let opened = idle.map_or_else(|| Sqlite::for_reading(&self.path), |(_, sqlite)| Ok(sqlite));
        // The new file would give a part of the records as if it were all. This is checked after the opening, because a
        // repair may begin just before it.
        if DamagedFile::beside(&self.path).is_some() {
            return Err(StoreError::UnderRepair);
        }
        let mut sqlite = opened?;
        sqlite.set_deadline(deadline)?;
        let found = read(&mut sqlite)?;
        if let Some(version) = version.filter(|_| !sqlite.is_in_transaction()) {
            lock(&self.idle).push((version, sqlite));
        }
        Ok(found)
    }

    /// Call it before the writing connection is closed. Only the last connection moves the write-ahead log into the file,
    /// and a reading one cannot.
    pub(crate) fn close_idle(&self) {
        lock(&self.idle).clear();
    }

    /// The *origin* of the file, which is its random id; `None` if it is missing or cannot be read.
    pub(crate) fn origin(&self) -> Option<u64> {
        let sqlite = Sqlite::for_reading(&self.path).ok();
        let mut sqlite = sqlite.or_else(|| DamagedFile::beside(&self.path)?.open())?;
        sqlite.number("SELECT origin FROM identity", &[]).ok()?
    }

    /// Opens the file, or creates it with this origin. Also migrates its tables, and finishes a pending repair.
    pub(crate) fn for_writing(&self, origin: u64) -> Result<Sqlite, StoreError> {
        let mut sqlite = Sqlite::for_writing(&self.path)?;
        // Without `secure_delete`, erased numbers would stay in the free space of the file.
        sqlite.script(&format!(
            "PRAGMA secure_delete = ON; PRAGMA cache_size = -{CACHE_KIB};"
        ))?;
        database::migrate(&mut sqlite)?;
        let introduce = "INSERT INTO identity SELECT $1 WHERE NOT EXISTS (SELECT 1 FROM identity)";
        sqlite.execute(introduce, vec![origin.into()])?;
        if let Some(file) = DamagedFile::beside(&self.path) {
            file.finish(|damaged| database::salvage(damaged, &mut sqlite))?;
        }
        database::feed::plan_backfill(&mut sqlite)?;
        Ok(sqlite)
    }

    /// Replaces a damaged file by a new one with all records that can be read. The damaged one stays beside it.
    pub(crate) fn repair(&self, origin: u64) -> Result<Sqlite, StoreError> {
        self.gaps.note(GapCause::Damaged, EPOCH);
        self.close_idle();
        DamagedFile::set_aside(&self.path)?;
        self.for_writing(origin)
    }
}

/// A file with less than a tenth of the disk is not the cause, and keeps its size.
fn size_that_fits(size: u64, disk: Space) -> Option<u64> {
    let lacking = LOW_FREE_BYTES
        .min(disk.total_bytes / 4)
        .saturating_sub(disk.free_bytes);
    let fitting = size.saturating_sub(lacking).max(disk.total_bytes / 10);
    (fitting < size).then_some(fitting)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_a_large_file_on_a_full_disk_shrinks() {
        let disk = |free_bytes| Space {
            free_bytes,
            total_bytes: 1000,
        };
        assert_eq!(size_that_fits(700, disk(250)), None);
        assert_eq!(size_that_fits(700, disk(200)), Some(650));
        assert_eq!(size_that_fits(100, disk(0)), None);
    }
}
