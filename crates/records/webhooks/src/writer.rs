use std::io;
use std::sync::Arc;
use std::time::Duration;

use tandem_telemetry::instruments;
use tokio::sync::watch;
use tokio::task::{JoinSet, spawn_blocking};
use tokio::time::{MissedTickBehavior, interval};

use crate::journal::Journal;
use crate::shared::Shared;

/// The interval of `fsync`, and of new attempts while the disk fails.
const SYNC_INTERVAL: Duration = Duration::from_secs(1);
/// The journal is compacted when it exceeds twice its content by this many octets.
const COMPACTION_SLACK: usize = 32 << 20;

/// Writes the changes of the outbox to the journal.
pub(crate) struct Writer {
    shared: Arc<Shared>,
    journal: Journal,
    /// The length of the last snapshot. Unlike the size of the outbox, it includes the subjects.
    snapshot_octets: usize,
    needs_sync: bool,
    /// Whether the journal lacks changes, so that only a snapshot can repair it.
    has_failed: bool,
}

impl Writer {
    pub(crate) fn new(shared: Arc<Shared>, journal: Journal) -> Self {
        instruments::webhook_storage_failed(false);
        Self {
            shared,
            journal,
            snapshot_octets: 0,
            needs_sync: false,
            has_failed: false,
        }
    }

    /// Runs until `stop` changes, and then writes the last changes.
    pub(crate) async fn run(mut self, mut stop: watch::Receiver<()>) {
        let mut ticks = interval(SYNC_INTERVAL);
        ticks.set_missed_tick_behavior(MissedTickBehavior::Delay);
        // Beside the writes, because events that waited for an `fsync` would be lost with the process.
        let mut syncs = JoinSet::new();
        loop {
            tokio::select! {
                () = self.shared.changed.notified() => self = self.on_thread(Self::append).await,
                _ = ticks.tick(), if syncs.is_empty() && (self.needs_sync || self.has_failed) => {
                    self = self.on_thread(Self::compact).await;
                    self.needs_sync = false;
                    let path = self.shared.config.journal.clone();
                    syncs.spawn_blocking(move || Journal::sync(&path));
                }
                Some(Ok(synced)) = syncs.join_next() => self.record_failure(synced),
                _ = stop.changed() => break,
            }
        }
        syncs.join_all().await;
        self.on_thread(Self::close).await;
    }

    async fn on_thread(mut self, step: fn(&mut Self) -> io::Result<()>) -> Self {
        let running = spawn_blocking(move || {
            let result = step(&mut self);
            self.record_failure(result);
            self
        });
        running.await.expect("a write does not panic")
    }

    fn append(&mut self) -> io::Result<()> {
        let mut outbox = self.shared.outbox();
        let records = outbox.take_unwritten();
        let last = outbox.last_sequence();
        drop(outbox);
        let mut result = Ok(());
        // After a failure the journal has a gap, which only a snapshot can close.
        if !self.has_failed && !records.is_empty() {
            self.needs_sync = true;
            result = self.journal.append(records);
        }
        // Also after a failure: events that cannot be stored are still delivered.
        self.shared.released.send_replace(last);
        result
    }

    /// Replaces the journal by a snapshot, if it lacks changes or is mostly obsolete.
    fn compact(&mut self) -> io::Result<()> {
        let mut outbox = self.shared.outbox();
        let limit = 2 * outbox.octets().max(self.snapshot_octets) + COMPACTION_SLACK;
        if !self.has_failed && self.journal.octets() <= limit {
            return Ok(());
        }
        // The snapshot includes these changes.
        outbox.take_unwritten();
        let snapshot = outbox.snapshot();
        drop(outbox);
        self.journal.replace(&snapshot)?;
        self.snapshot_octets = self.journal.octets();
        if std::mem::take(&mut self.has_failed) {
            tracing::info!("webhook events are stored again");
            instruments::webhook_storage_failed(false);
        }
        Ok(())
    }

    fn close(&mut self) -> io::Result<()> {
        self.append()?;
        self.compact()?;
        Journal::sync(&self.shared.config.journal)
    }

    fn record_failure(&mut self, result: io::Result<()>) {
        if let Err(error) = result
            && !std::mem::replace(&mut self.has_failed, true)
        {
            tracing::error!(%error, "webhook events cannot be stored, and a restart would lose undelivered ones: check the disk of storage.dir");
            instruments::webhook_storage_failed(true);
        }
    }
}
