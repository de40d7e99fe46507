//! Keeps the *shared index*, which lists the recordings of all nodes, in step with the node's own index. Recordings
//! never wait for it.
//!
//! Normally only changed entries are sent. A start also sends the latest and the unfinished ones again. All entries are
//! sent after a failure, after an overflow of the queue, and to a shared index with another id.

use std::collections::VecDeque;
use std::io;
use std::sync::atomic::{AtomicBool, Ordering};
use std::sync::{Arc, Mutex, MutexGuard};
use std::time::Duration;

use futures::future::BoxFuture;
use tandem_tasks::lock;
use tokio::sync::Notify;
use tokio::time::sleep;

use crate::error::blocking;
use crate::index::Index;
use crate::{Recording, RecordingId};

/// The most entries in one update.
const BATCH_LEN: usize = 500;
/// The most changes that wait. Beyond that, all entries are sent again.
const MAX_CHANGES: usize = 100_000;
/// The latest entries, which every start sends again, because a crash loses the changes that wait.
const REPEATED_ENTRIES: usize = 1_000;
/// The pause after an update, which lets a busy node send many changes in the next.
const PAUSE: Duration = Duration::from_millis(100);
const RETRY_INTERVAL: Duration = Duration::from_secs(5);

/// The index of the recordings of all nodes, which outlives each of them.
pub trait SharedIndex: Send + Sync + 'static {
    /// Changes when the index has lost this node's entries. It is then sent all of them again.
    fn id(&self) -> u64;

    /// Adds or replaces some entries, and removes others. The change is durable when the future is ready.
    fn update(
        &self,
        changed: Vec<Recording>,
        deleted: Vec<RecordingId>,
    ) -> BoxFuture<'_, io::Result<()>>;
}

pub(crate) struct Publisher {
    index: Arc<Index>,
    shared: Arc<dyn SharedIndex>,
    /// Only ids wait. An entry is read when it is sent, so a repetition cannot bring back an earlier state.
    changes: Mutex<VecDeque<RecordingId>>,
    has_changes: Notify,
    /// Held from reading entries until they are sent, which keeps the updates in order.
    turn: tokio::sync::Mutex<()>,
    /// Whether the shared index lacks no more than `changes`.
    is_complete: AtomicBool,
    has_overflowed: AtomicBool,
}

impl Publisher {
    pub(crate) fn new(index: Arc<Index>, shared: Arc<dyn SharedIndex>) -> Self {
        Self {
            index,
            shared,
            changes: Mutex::default(),
            has_changes: Notify::new(),
            turn: tokio::sync::Mutex::default(),
            is_complete: AtomicBool::new(false),
            has_overflowed: AtomicBool::new(false),
        }
    }

    /// Call it after the entry has been saved or removed.
    pub(crate) fn note_change(&self, id: RecordingId) {
        let mut changes = self.changes();
        if changes.len() < MAX_CHANGES {
            changes.push_back(id);
        } else {
            self.has_overflowed.store(true, Ordering::Relaxed);
        }
        self.has_changes.notify_one();
    }

    /// Runs until it is aborted.
    pub(crate) async fn run(&self) {
        loop {
            match self.catch_up().await {
                Ok(()) => {
                    sleep(PAUSE).await;
                    self.has_changes.notified().await;
                }
                Err(error) => {
                    tracing::debug!(%error, "recordings are not in the shared index yet");
                    // The node may stop before the fault ends. If this fails too, a start sends only the latest entries.
                    let _ = self.with_index(|index| index.set_published_to(None)).await;
                    self.is_complete.store(false, Ordering::Relaxed);
                    sleep(RETRY_INTERVAL).await;
                }
            }
        }
    }

    /// Sends the changes so far. Fails if the shared index still lacks entries then.
    pub(crate) async fn settle(&self) -> io::Result<()> {
        self.send_changes().await?;
        if !self.is_complete.load(Ordering::Relaxed) {
            let text = "its recordings are still being added to the database";
            return Err(io::Error::other(text));
        }
        Ok(())
    }

    async fn catch_up(&self) -> io::Result<()> {
        self.send_changes().await?;
        let has_overflowed = self.has_overflowed.swap(false, Ordering::Relaxed);
        if self.is_complete.load(Ordering::Relaxed) && !has_overflowed {
            return Ok(());
        }
        self.is_complete.store(false, Ordering::Relaxed);
        let shared = Some(self.shared.id());
        let doubtful = self.with_index(move |index| {
            if has_overflowed || index.published_to() != shared {
                return index.latest_ids(usize::MAX);
            }
            let latest = index.latest_ids(REPEATED_ENTRIES);
            latest.into_iter().chain(index.open_ids()).collect()
        });
        for ids in doubtful.await.chunks(BATCH_LEN) {
            let _turn = self.turn.lock().await;
            self.send(ids.to_vec()).await?;
        }
        self.is_complete.store(true, Ordering::Relaxed);
        // If this fails, the next start sends all entries again.
        let _ = self
            .with_index(move |index| index.set_published_to(shared))
            .await;
        Ok(())
    }

    /// May be cancelled, because ids leave the queue only after they were sent.
    async fn send_changes(&self) -> io::Result<()> {
        let _turn = self.turn.lock().await;
        let waiting: Vec<_> = self.changes().iter().copied().collect();
        for ids in waiting.chunks(BATCH_LEN) {
            self.send(ids.to_vec()).await?;
            self.changes().drain(..ids.len());
        }
        Ok(())
    }

    async fn send(&self, ids: Vec<RecordingId>) -> io::Result<()> {
        let read = self.with_index(move |index| {
            let mut changed = Vec::new();
            let mut deleted = Vec::new();
            for id in ids {
                match index.get(id) {
                    Some(recording) => changed.push(recording),
                    None => deleted.push(id),
                }
            }
            (changed, deleted)
        });
        let (changed, deleted) = read.await;
        self.shared.update(changed, deleted).await
    }

    async fn with_index<T: Send + 'static>(
        &self,
        work: impl FnOnce(&Index) -> T + Send + 'static,
    ) -> T {
        let index = Arc::clone(&self.index);
        blocking(move || work(&index)).await
    }

    fn changes(&self) -> MutexGuard<'_, VecDeque<RecordingId>> {
        lock(&self.changes)
    }
}
