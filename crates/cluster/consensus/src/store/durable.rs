//! A sled database whose flush survives a power cut.

use std::convert::Infallible;
use std::fs::{self, File, TryLockError};
use std::io;
use std::path::Path;
use std::time::{Duration, Instant};

use sled::{Batch, Db, IVec, Mode};
use tandem_disk::sync_dir;
use tokio::sync::mpsc;

/// How long to wait for a database that is still open elsewhere. sled's threads release the file some time after the
/// last handle is dropped, and a replaced process some time after its end.
const LOCK_TIMEOUT: Duration = Duration::from_secs(10);

/// Interval between tries to lock the file.
const LOCK_POLL_INTERVAL: Duration = Duration::from_millis(5);

/// A database in its own directory.
pub(super) struct Durable {
    db: Db,
    file: File,
    /// Dropped last, to signal that the database is closed.
    _open: OpenGuard,
}

/// Changes of single keys, in order. A value of `None` removes its key.
#[derive(Default)]
pub(super) struct Changes(Vec<(IVec, Option<IVec>)>);

impl Changes {
    pub(super) fn insert(&mut self, key: impl Into<IVec>, value: impl Into<IVec>) {
        self.0.push((key.into(), Some(value.into())));
    }

    pub(super) fn remove(&mut self, key: impl Into<IVec>) {
        self.0.push((key.into(), None));
    }

    #[cfg(test)]
    pub(super) fn truncate(&mut self, count: usize) {
        self.0.truncate(count);
    }

    #[cfg(test)]
    pub(super) fn into_iter(self) -> impl Iterator<Item = (IVec, Option<IVec>)> {
        self.0.into_iter()
    }
}

/// Held while the log or the journal is open. Nothing is ever sent: the channel closes when the last guard is dropped,
/// and a shutdown waits for that.
pub(crate) type OpenGuard = mpsc::Sender<Infallible>;

impl Durable {
    /// Opens or creates the database. Only one process can have it open.
    pub(super) fn open(dir: &Path, cache_bytes: u64, open: OpenGuard) -> io::Result<Self> {
        // sled needs no timer for flushes, because the writer syncs after every write.
        let config = sled::Config::new()
            .path(dir)
            .cache_capacity(cache_bytes)
            .mode(Mode::HighThroughput)
            .flush_every_ms(None);
        await_close(dir)?;
        remove_unfinished_snapshots(dir)?;
        let db = config.open()?;
        // A second handle to sled's file, for `sync_data`, which sled does not call.
        let file = File::open(dir.join("db"))?;
        sync_new_files(dir)?;
        Ok(Self {
            db,
            file,
            _open: open,
        })
    }

    pub(super) fn tree(&self) -> &Db {
        &self.db
    }

    /// Applies changes atomically. Call [`Self::sync`] immediately afterwards: after a power cut with much unsynced
    /// data, sled may fail to open.
    pub(super) fn apply(&self, changes: Changes) -> io::Result<()> {
        let mut batch = Batch::default();
        for (key, value) in changes.0 {
            match value {
                Some(value) => batch.insert(key, value),
                None => batch.remove(key),
            }
        }
        Ok(self.db.apply_batch(batch)?)
    }

    /// Applies changes one after the other; a power cut may leave only the first ones. Call [`Self::sync`] immediately
    /// afterwards.
    ///
    /// Faster than a sled batch, which begins with an additional write: each write wakes all of sled's threads.
    pub(super) fn apply_in_order(&self, changes: Changes) -> io::Result<()> {
        for (key, value) in changes.0 {
            match value {
                Some(value) => self.db.insert(key, value)?,
                None => self.db.remove(key)?,
            };
        }
        Ok(())
    }

    /// Makes all earlier changes durable.
    ///
    /// sled's flush only calls `sync_file_range`, which neither writes the file's metadata nor flushes the disk's
    /// cache. A power cut would lose acknowledged data. `sync_data` on the same file does both.
    pub(super) fn sync(&self) -> io::Result<()> {
        self.db.flush()?;
        self.file.sync_data()
    }
}

/// Removes the file that sled leaves when it is opened on a full disk. sled would report it as corruption for ever.
fn remove_unfinished_snapshots(dir: &Path) -> io::Result<()> {
    fs::create_dir_all(dir)?;
    for entry in fs::read_dir(dir)? {
        let path = entry?.path();
        if path.extension().is_some_and(|end| end == "generating") {
            fs::remove_file(path)?;
        }
    }
    Ok(())
}

/// Waits until no process holds the lock of the database in `dir`. Returns at once if there is no database.
pub(crate) fn await_close(dir: &Path) -> io::Result<()> {
    let path = dir.join("db");
    let file = match File::open(&path) {
        Err(error) if error.kind() == io::ErrorKind::NotFound => return Ok(()),
        opened => opened?,
    };
    let deadline = Instant::now() + LOCK_TIMEOUT;
    loop {
        match file.try_lock() {
            Ok(()) => return Ok(()),
            Err(TryLockError::WouldBlock) if Instant::now() < deadline => {
                std::thread::sleep(LOCK_POLL_INTERVAL);
            }
            Err(TryLockError::WouldBlock) => {
                let held = format!(
                    "{} has been locked by another process for {} s: stop that process, or set another storage.dir",
                    path.display(),
                    LOCK_TIMEOUT.as_secs()
                );
                return Err(io::Error::new(io::ErrorKind::ResourceBusy, held));
            }
            Err(TryLockError::Error(error)) => return Err(error),
        }
    }
}

/// Syncs the files that opening may have created. After a power cut, a file is only found if its directory was synced
/// too.
fn sync_new_files(dir: &Path) -> io::Result<()> {
    for entry in fs::read_dir(dir)? {
        let entry = entry?;
        if entry.file_type()?.is_file() {
            File::open(entry.path())?.sync_all()?;
        }
    }
    sync_dir(dir)?;
    dir.parent().map_or(Ok(()), sync_dir)
}

/// Gives a small file a new content. After a power cut, it has either the old or the new one.
pub(crate) fn replace_file(path: &Path, content: &[u8]) -> io::Result<()> {
    tandem_disk::replace(path, content)?;
    path.parent().map_or(Ok(()), sync_dir)
}

/// Removes a file, or a directory with its content.
pub(crate) fn remove_path(path: &Path) -> io::Result<()> {
    if path.is_dir() {
        fs::remove_dir_all(path)
    } else {
        fs::remove_file(path)
    }
}
