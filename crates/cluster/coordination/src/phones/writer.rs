//! The task that keeps the file of phones up to date.

use std::path::PathBuf;
use std::sync::Arc;
use std::time::Duration;

use tokio::sync::watch;
use tokio::task::{JoinHandle, spawn_blocking};
use tokio::time::{sleep, timeout};

use super::PhoneRegistry;
use super::journal::Journal;

/// The least time between two writes, in which further changes collect. New registrations wait for the next write.
const WRITE_PAUSE: Duration = Duration::from_millis(2);
/// The pause after a failed write.
const RETRY_PAUSE: Duration = Duration::from_secs(1);

/// Owns the task. Dropping it stops the task too, but does not wait for the last write.
pub(crate) struct PhoneWriter {
    stop: watch::Sender<()>,
    task: JoinHandle<()>,
}

impl PhoneWriter {
    /// Restores the records of this node's last process from `path`, and then writes each change there.
    pub(crate) async fn start(registry: &Arc<PhoneRegistry>, path: PathBuf) -> Self {
        // Subscribed first, so that restored records cause a write, which compacts the file.
        let changed = registry.changed.subscribe();
        let restore = {
            let registry = Arc::clone(registry);
            let path = path.clone();
            move || Journal::restore(&path, &registry)
        };
        if let Err(error) = spawn_blocking(restore)
            .await
            .unwrap_or_else(|panic| Err(panic.into()))
        {
            tracing::error!(%error, "not all stored registrations can be read: some phones are unreachable until they register again");
        }
        let (stop, stopped) = watch::channel(());
        let task = tokio::spawn(run(
            Arc::clone(registry),
            Journal::new(path),
            changed,
            stopped,
        ));
        Self { stop, task }
    }

    /// Writes the last changes.
    pub(crate) async fn shutdown(self) {
        drop(self.stop);
        if let Err(error) = self.task.await {
            tracing::error!(%error, "the writer of registrations has failed");
        }
    }
}

async fn run(
    registry: Arc<PhoneRegistry>,
    mut journal: Journal,
    mut changed: watch::Receiver<()>,
    mut stopped: watch::Receiver<()>,
) {
    let mut has_failed = false;
    let mut is_stopping = false;
    while !is_stopping {
        tokio::select! {
            biased;
            _ = stopped.changed() => {
                if !changed.has_changed().unwrap_or(false) {
                    return;
                }
                is_stopping = true;
            }
            _ = changed.changed() => {}
        }
        let writing = Arc::clone(&registry);
        let write = spawn_blocking(move || (journal.write(&writing), journal));
        // Fails if the runtime is shutting down.
        let Ok((result, returned)) = write.await else {
            return;
        };
        journal = returned;
        match result {
            Ok(last_change) => {
                has_failed = false;
                registry.stored.send_replace(last_change);
                sleep(WRITE_PAUSE).await;
            }
            Err(error) => {
                // Reported once, because the write is tried again every second.
                if !std::mem::replace(&mut has_failed, true) {
                    tracing::error!(%error, "registrations cannot be stored, and would not survive a restart: check the disk of storage.dir");
                }
                // No acknowledgement waits for a disk that fails.
                registry.stored.send_replace(u64::MAX);
                changed.mark_changed();
                let _ = timeout(RETRY_PAUSE, stopped.changed()).await;
            }
        }
    }
}
