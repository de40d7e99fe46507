//! The task that keeps the file of phones up to date.

use std::path::PathBuf;
use std::sync::Arc;
use std::time::Duration;

use tandem_health::{Check, Incident};
use tandem_tasks::{CancellationToken, Spawner};
use tokio::sync::watch;
use tokio::task::spawn_blocking;
use tokio::time::{sleep, timeout};

use super::PhoneRegistry;
use super::journal::PhoneFile;

/// The least time between two writes, in which further changes collect. New registrations wait for the next write.
const WRITE_PAUSE: Duration = Duration::from_millis(2);
/// The pause after a failed write.
const RETRY_PAUSE: Duration = Duration::from_secs(1);

/// Restores the records of this node's last process from `path`, and starts the task that writes each change there.
pub(super) async fn start(registry: &Arc<PhoneRegistry>, path: PathBuf, tasks: &Spawner) {
    let mut changed = registry.changed.subscribe();
    let restore = {
        let registry = Arc::clone(registry);
        let path = path.clone();
        move || PhoneFile::restore(&path, &registry)
    };
    if let Err(error) = spawn_blocking(restore)
        .await
        .unwrap_or_else(|panic| Err(panic.into()))
    {
        tracing::error!(%error, "not all stored registrations can be read: some phones are unreachable until they register again");
    } else {
        // A first write compacts the file, and opens it for the life of the process.
        changed.mark_changed();
    }
    let writer = run(
        Arc::clone(registry),
        PhoneFile::new(path),
        changed,
        tasks.stopping(),
    );
    tasks.spawn_graceful("writer of registrations", writer);
}

const STORAGE: Incident<'_> = Incident::new(Check::StorageFailing, "registrations");

async fn run(
    registry: Arc<PhoneRegistry>,
    mut journal: PhoneFile,
    mut changed: watch::Receiver<()>,
    stopping: CancellationToken,
) {
    let mut has_failed = false;
    let mut is_stopping = false;
    while !is_stopping {
        tokio::select! {
            biased;
            () = stopping.cancelled() => {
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
        STORAGE.report("registrations would not survive a restart", &result);
        match result {
            Ok(last_change) => {
                has_failed = false;
                registry.stored.send_replace(last_change);
                sleep(WRITE_PAUSE).await;
            }
            Err(error) => {
                // Logged once, because the write is tried again every second.
                if !std::mem::replace(&mut has_failed, true) {
                    tracing::error!(check = STORAGE.name(), %error, "registrations cannot be stored, and would not survive a restart: check the disk of storage.dir");
                }
                // No acknowledgement waits for a disk that fails.
                registry.stored.send_replace(u64::MAX);
                changed.mark_changed();
                let _ = timeout(RETRY_PAUSE, stopping.cancelled()).await;
            }
        }
    }
}
