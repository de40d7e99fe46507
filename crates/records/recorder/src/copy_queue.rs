//! The changes that the other copy of a recording must follow: its end, and its deletion.

use std::collections::{BTreeMap, HashMap};
use std::fs::{self, File};
use std::path::{Path, PathBuf};
use std::sync::atomic::{AtomicBool, Ordering};
use std::sync::{Arc, Mutex, Weak};
use std::time::Instant;

use tandem_tasks::lock;
use tokio::sync::{Notify, OwnedMutexGuard};

use crate::error::blocking;
use crate::index::remove_file;
use crate::{Recording, RecordingId};

/// The most deletions that wait. The other copies of further ones stay until their own retention ends.
const MAX_DELETIONS: usize = 100_000;

pub(crate) struct CopyQueue {
    /// Has an empty file for each of `finished`, so that a start need not read the whole index.
    dir: PathBuf,
    is_enabled: AtomicBool,
    /// Each leaves after one attempt, whatever its outcome.
    finished: Mutex<BTreeMap<RecordingId, Instant>>,
    has_finished: Notify,
    /// With the node of the other copy.
    deletions: Mutex<Vec<(u64, RecordingId)>>,
    has_deletions: Notify,
    locks: Mutex<HashMap<RecordingId, Weak<tokio::sync::Mutex<()>>>>,
}

impl CopyQueue {
    pub(crate) fn new(index_dir: &Path) -> Self {
        Self {
            dir: index_dir.join("uncopied"),
            is_enabled: AtomicBool::new(false),
            finished: Mutex::default(),
            has_finished: Notify::new(),
            deletions: Mutex::default(),
            has_deletions: Notify::new(),
            locks: Mutex::default(),
        }
    }

    /// Queues finished recordings from now on, beginning with those that the last process has left. Blocks.
    pub(crate) fn enable(&self) {
        self.is_enabled.store(true, Ordering::Relaxed);
        let left = fs::read_dir(&self.dir)
            .into_iter()
            .flatten()
            .flatten()
            .filter_map(|file| RecordingId::parse(file.file_name().to_str()?));
        lock(&self.finished).extend(left.map(|id| (id, Instant::now())));
    }

    /// Call it after the entry has been saved, and before it is closed, so that a crash repeats it.
    pub(crate) async fn add_if_finished(&self, recording: &Recording) {
        if !self.is_enabled.load(Ordering::Relaxed) || !recording.is_finished_on_disk() {
            return;
        }
        let dir = self.dir.clone();
        let path = self.path(recording.id);
        let create = move || fs::create_dir_all(dir).and_then(|()| File::create(path));
        // The index is on the same disk, and reports its failure.
        let _ = blocking(create).await;
        lock(&self.finished).insert(recording.id, Instant::now());
        self.has_finished.notify_one();
    }

    pub(crate) fn finished(&self) -> BTreeMap<RecordingId, Instant> {
        lock(&self.finished).clone()
    }

    pub(crate) async fn has_finished(&self) {
        self.has_finished.notified().await;
    }

    pub(crate) async fn remove(&self, id: RecordingId) {
        lock(&self.finished).remove(&id);
        let path = self.path(id);
        // If this fails, the next start offers the file once more.
        let _ = blocking(move || remove_file(&path)).await;
    }

    pub(crate) fn add_deletion(&self, node: u64, id: RecordingId) {
        let mut deletions = lock(&self.deletions);
        if deletions.len() < MAX_DELETIONS {
            deletions.push((node, id));
        }
        self.has_deletions.notify_one();
    }

    /// May return none. Cancel safe.
    pub(crate) async fn next_deletions(&self) -> Vec<(u64, RecordingId)> {
        self.has_deletions.notified().await;
        std::mem::take(&mut *lock(&self.deletions))
    }

    /// Keeps the note of a copy from restoring an entry that is being deleted. Unlike a claim it waits, because a client
    /// may delete a recording as soon as that has ended.
    pub(crate) async fn lock(&self, id: RecordingId) -> OwnedMutexGuard<()> {
        let mutex = {
            let mut locks = lock(&self.locks);
            locks.retain(|_, mutex| mutex.strong_count() > 0);
            let mutex = locks.get(&id).and_then(Weak::upgrade).unwrap_or_default();
            locks.insert(id, Arc::downgrade(&mutex));
            mutex
        };
        mutex.lock_owned().await
    }

    fn path(&self, id: RecordingId) -> PathBuf {
        self.dir.join(id.to_string())
    }
}
