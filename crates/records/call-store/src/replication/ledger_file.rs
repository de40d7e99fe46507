//! A ledger, with the file that keeps it over a restart.

use std::io::{self, ErrorKind};
use std::path::PathBuf;
use std::sync::{Mutex, MutexGuard};
use std::time::Instant;

use tandem_tasks::lock;
use tokio::task::spawn_blocking;

use super::ledger::Ledger;

pub(crate) const RECORDS_LEDGER: &str = "replicas.json";
/// A file of its own, because release 0.4.0 could not read its marks.
pub(super) const RECORDINGS_LEDGER: &str = "recording-replicas.json";

pub(super) struct LedgerFile {
    ledger: Mutex<Ledger>,
    path: PathBuf,
    /// The version of the ledger on disk. It is locked during a write.
    saved: tokio::sync::Mutex<Option<u64>>,
}

impl LedgerFile {
    pub(super) fn new(path: PathBuf) -> Self {
        Self {
            ledger: Mutex::default(),
            path,
            saved: tokio::sync::Mutex::default(),
        }
    }

    pub(super) fn lock(&self) -> MutexGuard<'_, Ledger> {
        lock(&self.ledger)
    }

    /// Returns `false` if the file is missing or damaged, so that nothing is known to have a copy.
    pub(super) async fn load(&self) -> bool {
        let read = tokio::fs::read(&self.path)
            .await
            .and_then(|bytes| Ok(Ledger::decode(&bytes, Instant::now())?));
        match read {
            Ok(ledger) => {
                *self.lock() = ledger;
                *self.saved.lock().await = Some(0);
                true
            }
            Err(error) => {
                if error.kind() != ErrorKind::NotFound {
                    tracing::error!(%error, path = %self.path.display(), "a ledger of replicas cannot be read: its data is copied again");
                }
                false
            }
        }
    }

    /// Writes the ledger if it has changed. After a failure the marks stay in memory, and the next save tries again.
    pub(super) async fn save(&self) {
        let mut saved = self.saved.lock().await;
        let version = self.lock().version();
        if *saved == Some(version) {
            return;
        }
        let bytes = self.lock().encode();
        let path = self.path.clone();
        let written = spawn_blocking(move || tandem_disk::replace(&path, &bytes)).await;
        match written.unwrap_or_else(|panic| Err(io::Error::from(panic))) {
            Ok(()) => *saved = Some(version),
            // The outbox is on the same disk, and reports its failure.
            Err(error) => tracing::debug!(%error, "a ledger of replicas cannot be written"),
        }
    }
}
