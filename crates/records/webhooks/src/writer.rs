//! The task that appends the changes of the webhook outbox to a journal on disk, and then *releases* their deliveries
//! for sending. It syncs once a second, and replaces the journal by a snapshot when that is mostly obsolete or has a
//! gap.

use std::io;
use std::path::PathBuf;
use std::sync::Arc;
use std::time::Duration;

use prost::Message as _;
use tandem_disk::{Durability, Journal, OnDamage};
use tandem_health::{Check, Incident};
use tandem_tasks::{CancellationToken, coarse_interval};
use tandem_telemetry::instruments;
use tokio::task::{JoinSet, spawn_blocking};

use crate::outbox::Outbox;
use crate::record::{Batch, Record};
use crate::shared::Shared;

/// The interval of `fsync`, and of new attempts while the disk fails.
const SYNC_INTERVAL: Duration = Duration::from_secs(1);
/// The journal is compacted when it exceeds twice its content by this many octets.
const COMPACTION_SLACK: u64 = 32 << 20;
/// On a small disk, that slack is at most one of this many parts of the free space, but never below the minimum.
const SLACK_PARTS: u64 = 32;
const MIN_SLACK: u64 = 1 << 20;
/// A frame of a snapshot ends after this many octets, so that a snapshot is never in memory twice.
const SNAPSHOT_FRAME_OCTETS: usize = 256 << 10;

/// Opens or creates the journal, and returns it with its content. Blocks.
pub(crate) fn open_journal(path: PathBuf) -> io::Result<(Journal, Outbox)> {
    let mut outbox = Outbox::default();
    // A damaged frame loses only its own events.
    let journal = Journal::open(path, Durability::Synced, OnDamage::Skip, |frame| {
        for record in Batch::decode(&*frame)?.records {
            outbox.replay(record);
        }
        Ok(())
    })?;
    Ok((journal, outbox))
}

fn encode(records: Vec<Record>) -> Vec<u8> {
    Batch { records }.encode_to_vec()
}

/// Writes the changes of the outbox to the journal.
pub(crate) struct Writer {
    shared: Arc<Shared>,
    journal: Journal,
    /// Reused, because the allocator would keep the memory of a large frame for each thread that has written one.
    frame: Vec<u8>,
    needs_sync: bool,
    /// Whether the journal lacks changes, so that only a snapshot can repair it.
    has_failed: bool,
}

const STORAGE: Incident<'_> = Incident::new(Check::StorageFailing, "webhook events");

impl Writer {
    pub(crate) fn new(shared: Arc<Shared>, journal: Journal) -> Self {
        instruments::webhook_storage_failed(false);
        shared.measure_space();
        Self {
            shared,
            journal,
            frame: Vec::new(),
            needs_sync: false,
            has_failed: false,
        }
    }

    /// Runs until `stopping` is cancelled, and then writes the last changes.
    pub(crate) async fn run(mut self, stopping: CancellationToken) {
        let mut ticks = coarse_interval(SYNC_INTERVAL);
        // Syncs run beside the writes, because events that waited for an `fsync` would be lost with the process.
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
                () = stopping.cancelled() => break,
            }
        }
        syncs.join_all().await;
        self.on_thread(Self::close).await;
    }

    async fn on_thread(mut self, step: fn(&mut Self) -> io::Result<()>) -> Self {
        let running = spawn_blocking(move || {
            let result = step(&mut self);
            self.record_failure(result);
            self.shared.measure_space();
            self
        });
        running.await.expect("a write does not panic")
    }

    fn append(&mut self) -> io::Result<()> {
        let mut outbox = self.shared.outbox();
        let records = outbox.take_unwritten();
        let last = outbox.last_sequence();
        let erasures = self.shared.erasures().take_waiting();
        drop(outbox);
        let mut result = Ok(());
        // After a failure the journal has a gap, which only a snapshot can close.
        if !self.has_failed && !records.is_empty() {
            self.needs_sync = true;
            self.frame.clear();
            let batch = Batch { records };
            batch.encode(&mut self.frame).expect("a vector grows");
            result = self.journal.append(&self.frame);
        }
        // Also after a failure: events that cannot be stored are still delivered.
        self.shared.released.send_replace(last);
        // Not only once a second, because a flood writes hundreds of megabytes in that time.
        let must_compact = !self.has_failed && result.is_ok() && self.is_mostly_obsolete();
        if erasures.is_empty() && !must_compact {
            return result;
        }
        self.write_snapshot()?;
        self.needs_sync = true;
        for erasure in erasures {
            // The requester may have disconnected.
            let _ = erasure.send(());
        }
        Ok(())
    }

    /// Replaces the journal by a snapshot, if it lacks changes or is mostly obsolete.
    fn compact(&mut self) -> io::Result<()> {
        if !self.has_failed && !self.is_mostly_obsolete() {
            return Ok(());
        }
        self.write_snapshot()
    }

    fn is_mostly_obsolete(&self) -> bool {
        let slack = self.shared.space().map_or(COMPACTION_SLACK, |space| {
            (space.free_bytes / SLACK_PARTS).clamp(MIN_SLACK, COMPACTION_SLACK)
        });
        // A long queue is no reason to write it again.
        let content = self.shared.outbox().octets();
        self.journal.needs_snapshot(2 * content + slack as usize)
    }

    fn write_snapshot(&mut self) -> io::Result<()> {
        let mut outbox = self.shared.outbox();
        // The snapshot includes these changes.
        outbox.take_unwritten();
        let snapshot = outbox.snapshot();
        drop(outbox);
        let mut octets = 0;
        let frames = snapshot
            .chunk_by(|last, _| {
                octets += last.encoded_len();
                let has_space = octets < SNAPSHOT_FRAME_OCTETS;
                if !has_space {
                    octets = 0;
                }
                has_space
            })
            .map(|batch| encode(batch.to_vec()));
        self.journal.replace(frames)?;
        if std::mem::take(&mut self.has_failed) {
            tracing::info!("webhook events are stored again");
            STORAGE.resolve();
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
        let Err(error) = result else { return };
        STORAGE.raise(format_args!(
            "undelivered webhook events would not survive a restart: {error}"
        ));
        if !std::mem::replace(&mut self.has_failed, true) {
            tracing::error!(check = STORAGE.name(), %error, "webhook events cannot be stored, and a restart would lose undelivered ones: check the disk of storage.dir");
            instruments::webhook_storage_failed(true);
        }
    }
}
