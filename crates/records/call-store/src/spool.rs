//! Lets the records of answered calls survive a killed process while they wait for the outbox.
//!
//! The outbox is written five times a second, and waits for its disk. Failover has no copy of a call that has just ended.
//! So a thread of its own appends these changes to the *spool* within milliseconds. It never syncs, because the kernel
//! keeps the writes of a killed process. The next process moves the rest of the spool to its outbox.
//!
//! The spool has two *halves*, each a file. One takes new changes, while the other waits for its flush of the outbox.

use std::collections::HashSet;
use std::io;
use std::path::{Path, PathBuf};
use std::sync::{Arc, Mutex};
use std::time::{Duration, Instant};

use crossbeam_channel::Receiver;
use prost::Message as _;
use tandem_call_log::RecordChange;
use tandem_disk::{Durability, Journal, OnDamage};
use tandem_membership::nodes::{Backlog, BacklogLimit};
use tandem_model::Timestamp;
use tandem_tasks::lock;
use tandem_wire::internal as wire;
use tandem_wire::internal::record_entry::Change;
use tokio::sync::watch;

use crate::codec;
use crate::codec::entries::{EntryEncoder, RecordField};
use crate::codec::record::SharedRecord;
use crate::config::SPOOL_FILES;
use crate::entries::Author;

/// The least time between two writes. Each wakes the thread, which costs more than the records of several calls.
const WRITE_PAUSE: Duration = Duration::from_millis(20);
/// That of the SIP threads, so that they cannot answer calls while this thread waits for a processor.
const NICENESS: i32 = -15;

pub(crate) struct Spool {
    author: Author,
    halves: [Half; 2],
    backlog: Arc<Backlog>,
}

struct Half {
    path: PathBuf,
    /// The intake bounds them, because it has the same changes.
    unwritten: Mutex<Vec<Spooled>>,
    /// Locked from the taking of changes until they are written, so that none reaches a half that was cleared meanwhile.
    file: Mutex<Option<Journal>>,
}

struct Spooled {
    change: RecordChange,
    record: Arc<SharedRecord>,
    at: Timestamp,
}

impl Spool {
    pub(crate) fn new(dir: &Path, author: Author) -> Self {
        Self {
            author,
            halves: SPOOL_FILES.map(|name| Half {
                path: dir.join(name),
                unwritten: Mutex::default(),
                file: Mutex::default(),
            }),
            backlog: Arc::new(Backlog::new("records/spool", BacklogLimit::CRASH_WINDOW)),
        }
    }

    pub(crate) fn backlog(&self) -> &Arc<Backlog> {
        &self.backlog
    }

    /// Queues a change, without I/O. The thread must then be woken.
    pub(crate) fn add(&self, half: usize, change: RecordChange, record: Arc<SharedRecord>) {
        let at = tandem_telemetry::now();
        lock(&self.halves[half].unwritten).push(Spooled { change, record, at });
        self.backlog.add(Instant::now());
    }

    /// Deletes a half, whose changes the outbox has taken. An erasure therefore need not know of the spool.
    pub(crate) fn clear(&self, half: usize) {
        let half = &self.halves[half];
        let mut file = lock(&half.file);
        // Dropped outside the lock that the SIP threads take.
        let _unwritten = std::mem::take(&mut *lock(&half.unwritten));
        if let Some(mut journal) = file.take() {
            journal.discard();
        }
    }

    /// Passes the last change of each call that a former process has left to `store`, and then deletes the files. Call it
    /// before [`Self::run`].
    pub(crate) fn recover(&self, store: impl FnOnce(Vec<wire::RecordEntry>)) {
        let mut entries = Vec::new();
        for half in &self.halves {
            let read = Journal::read(&half.path, OnDamage::Skip, |frame| {
                entries.extend(wire::CopyRecordsRequest::decode(&*frame)?.entries);
                Ok(())
            });
            if let Err(error) = read
                && error.kind() != io::ErrorKind::NotFound
            {
                tracing::error!(%error, "the last records of the former process cannot be read: check the disk");
            }
        }
        // An earlier change may allow more regions, or show a number that has been hidden since.
        entries.sort_by_key(|entry| entry.unix_nanos);
        entries.reverse();
        let mut calls = HashSet::new();
        entries.retain(|entry| call_id(entry).is_some_and(|id| calls.insert(id.to_owned())));
        entries.reverse();
        store(entries);
        for half in &self.halves {
            Journal::new(half.path.clone(), Durability::Unsynced).discard();
        }
    }

    /// Writes the queued changes whenever it is woken, until the store stops.
    pub(crate) fn run(&self, woken: &Receiver<()>, running: &watch::Receiver<()>) {
        // Without the privilege, no other thread has a higher priority either.
        let _ = rustix::process::setpriority_process(None, NICENESS);
        while running.has_changed().is_ok() && woken.recv().is_ok() {
            let began = Instant::now();
            self.backlog.begin_batch();
            for half in &self.halves {
                // The outbox is on the same disk, and tells the operator if that fails.
                if let Err(error) = self.write(half) {
                    tracing::debug!(%error, "call records cannot be spooled");
                }
            }
            self.backlog.end_batch(Instant::now());
            std::thread::sleep(WRITE_PAUSE.saturating_sub(began.elapsed()));
        }
    }

    fn write(&self, half: &Half) -> io::Result<()> {
        // The other half must not wait while this one's file is deleted.
        if lock(&half.unwritten).is_empty() {
            return Ok(());
        }
        let mut file = lock(&half.file);
        let changes = std::mem::take(&mut *lock(&half.unwritten));
        let mut encoder = EntryEncoder::default();
        for spooled in &changes {
            self.encode(spooled, &mut encoder);
        }
        let journal = match &mut *file {
            Some(journal) => journal,
            None => {
                let path = half.path.clone();
                let opened = Journal::open(path, Durability::Unsynced, OnDamage::Skip, |_| Ok(()));
                file.insert(opened?)
            }
        };
        let rows = encoder.finish().rows;
        rows.iter().try_for_each(|row| journal.append(row))
    }

    fn encode(&self, spooled: &Spooled, encoder: &mut EntryEncoder) {
        let record = spooled.record.record();
        let entry = |change| {
            self.author
                .entry(change, &record.details.residency, spooled.at)
        };
        let field = match spooled.change {
            RecordChange::Opened | RecordChange::Resumed => RecordField::Opened,
            RecordChange::Ended | RecordChange::Amended => RecordField::Ended,
            RecordChange::Refused | RecordChange::Flooded => RecordField::Refused,
            RecordChange::HandedOver => {
                return encoder.push(&entry(Some(Change::HandedOver(codec::record::key(record)))));
            }
        };
        encoder.push_record(&entry(None), field, spooled.record.encoded());
    }
}

fn call_id(entry: &wire::RecordEntry) -> Option<&str> {
    match &entry.change {
        Some(Change::Opened(record) | Change::Ended(record) | Change::Refused(record)) => {
            Some(&record.call_id)
        }
        Some(Change::HandedOver(key)) => Some(&key.call_id),
        Some(_) | None => None,
    }
}
