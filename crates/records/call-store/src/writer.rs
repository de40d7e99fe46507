//! The thread that appends to the outbox, the queue on disk from which the databases and the replica are fed.
//!
//! Five times a second it *flushes*: it takes the changes that the SIP threads have queued in the `Intake`, turns them
//! into entries, and writes these in one transaction. The end of an answered call brings a flush forward. Between
//! flushes the thread serves commands.

use std::sync::Arc;
use std::time::Instant;

use crossbeam_channel::{Receiver, RecvTimeoutError, Sender};
use tandem_model::Timestamp;
use tandem_telemetry::instruments;
use tandem_wire::internal as wire;
use tandem_wire::internal::record_entry::Change;
use tokio::sync::oneshot;

use crate::codec::entries::EncodedEntries;
use crate::entries::{Circumstances, Entries};
use crate::flush_schedule::FlushSchedule;
use crate::gaps::{GapCause, GapFiles};
use crate::intake::Intake;
use crate::outbox::{Outbox, OutboxFile, Positions};
use crate::progress::{Progress, Storage, report_dropped};
use crate::{StoreError, late_speech};

/// The niceness of the thread, just below the priority of SIP. Otherwise a saturated node would go on answering calls, and
/// not write their records.
const NICENESS: i32 = -10;
/// The most entries that wait in memory while the outbox cannot be written. They take about 1 kB each.
const MAX_UNSAVED: usize = 200_000;
/// The size of the outbox above which refused calls and traces are left out, and the second node is not waited for.
const BACKLOG_BYTES: u64 = 256 << 20;

pub(crate) enum Command {
    /// Writes the queued changes, and then these entries.
    Append(Append),
    /// Asks for an early flush, because the end of an answered call is queued.
    FlushEnd,
    /// Writes all that waits, also the traces that are not due yet, and then answers.
    Drain(oneshot::Sender<()>),
    /// Saves the positions, and ends the thread.
    Stop,
}

pub(crate) struct Append {
    pub(crate) entries: EncodedEntries,
    /// Whether the entries have come from another node, and so need no further copy.
    pub(crate) is_copy: bool,
    /// Gets the last row when all is on disk. After an error, the entries were not taken.
    pub(crate) done: oneshot::Sender<Result<u64, StoreError>>,
}

pub(crate) struct Writer {
    intake: Intake,
    entries: Entries,
    file: OpenFile,
    gaps: GapFiles,
    unsaved: Unsaved,
    progress: Arc<Progress>,
    /// Wakes the applier of PostgreSQL, if there is one.
    postgres: Sender<()>,
}

/// The entries whose write has failed. The next flush tries them again.
#[derive(Default)]
struct Unsaved {
    entries: EncodedEntries,
    count: usize,
    /// The ended calls among them.
    records: u64,
    /// Their earliest work to bill, in nanoseconds since the Unix epoch.
    billed_since: Option<u64>,
}

impl Unsaved {
    fn is_empty(&self) -> bool {
        self.entries.is_empty()
    }

    /// Returns the entries for which there is no room.
    fn add(&mut self, mut entries: Vec<wire::RecordEntry>) -> Vec<wire::RecordEntry> {
        let dropped = entries.split_off((MAX_UNSAVED - self.count).min(entries.len()));
        self.entries.append(&EncodedEntries::new(&entries));
        self.count += entries.len();
        self.records += count_records(&entries);
        self.billed_since = entries
            .iter()
            .filter_map(billed_since)
            .chain(self.billed_since)
            .min();
        dropped
    }
}

impl Writer {
    /// Reads the saved positions, which the other threads need before they start, and the spool of the last process.
    pub(crate) fn new(
        intake: Intake,
        entries: Entries,
        file: OutboxFile,
        progress: Arc<Progress>,
        postgres: Sender<()>,
    ) -> Self {
        let gaps = file.gaps();
        gaps.give_up_unsaved();
        let mut file = OpenFile::new(file, Arc::clone(&progress));
        // The second attempt opens the replacement of a damaged file.
        let none = EncodedEntries::default();
        let opened = file
            .write(&none, false)
            .or_else(|_| file.write(&none, false));
        progress.report(Storage::Outbox, opened);
        let spool = Arc::clone(intake.spool());
        let mut writer = Self {
            intake,
            entries,
            file,
            gaps,
            unsaved: Unsaved::default(),
            progress,
            postgres,
        };
        spool.recover(|entries| {
            if !entries.is_empty() {
                writer.store(&EncodedEntries::new(&entries));
            }
        });
        writer
    }

    pub(crate) fn run(mut self, commands: &Receiver<Command>) {
        // On Linux this changes only the calling thread. Without the privilege, no other thread has a higher priority either.
        let _ = rustix::process::setpriority_process(None, NICENESS);
        self.store_gaps();
        let mut schedule = FlushSchedule::new(Instant::now());
        loop {
            match commands.recv_deadline(schedule.due()) {
                Ok(Command::Append(append)) => self.append(append),
                // After a failure only the regular flush tries again, because each attempt may wait for a lock.
                Ok(Command::FlushEnd) if self.failure().is_none() => {
                    schedule.note_end(Instant::now())
                }
                Ok(Command::FlushEnd) | Err(RecvTimeoutError::Timeout) => {}
                Ok(Command::Drain(done)) => {
                    self.flush(true);
                    let _ = done.send(());
                }
                Ok(Command::Stop) | Err(RecvTimeoutError::Disconnected) => return self.stop(),
            }
            if Instant::now() >= schedule.due() {
                self.flush(false);
                schedule.note_flush(Instant::now());
            }
        }
    }

    fn stop(mut self) {
        self.flush(true);
        let lost = self.unsaved.records;
        if lost > 0 {
            tracing::error!(
                lost,
                "call records are lost, because the node stops while they cannot be written"
            );
        }
    }

    fn failure(&self) -> Option<StoreError> {
        self.progress.state().failures.remove(&Storage::Outbox)
    }

    fn append(&mut self, append: Append) {
        // Copies need no order with this node's calls, and each flush is a write to the disk. After a failure only the
        // regular flush tries again, because each attempt may wait for a lock.
        if !append.is_copy && self.failure().is_none() {
            // An erasure cleans the files only of what has come before it.
            self.flush(append.entries.has_erasure);
            // Every read begins with an append, and so sees all gaps.
            self.store_gaps();
        }
        let written = match self.failure() {
            Some(error) => Err(error),
            None => self.write(&append.entries, append.is_copy),
        };
        let head = self.progress.state().positions.head;
        // The requester may have given up.
        let _ = append.done.send(written.map(|()| head));
    }

    /// `takes_all_traces` also writes the traces that are not due yet.
    fn flush(&mut self, takes_all_traces: bool) {
        let circumstances = Circumstances {
            must_reopen: self.progress.take_reopening(),
            is_backlogged: self.progress.state().is_backlogged || !self.unsaved.is_empty(),
            takes_all_traces,
        };
        let mut entries = self
            .entries
            .make(self.intake.take(&self.gaps), circumstances);
        entries.extend(self.entries.shed(self.intake.take_shed()));
        entries.extend(self.entries.routing(self.intake.take_routing()));
        for (project, usage) in self.intake.take_late_speech() {
            entries.push(&self.entries.late_speech(project, usage));
        }
        self.store(&entries.finish());
        self.intake.finish();
    }

    /// Writes these entries after the unsaved ones. If that fails, they are unsaved too.
    fn store(&mut self, entries: &EncodedEntries) {
        let mut all = self.unsaved.entries.clone();
        all.append(entries);
        if self.write(&all, false).is_ok() {
            if !std::mem::take(&mut self.unsaved).is_empty() {
                self.gaps.forget_unsaved();
            }
            return;
        }
        let dropped = self.unsaved.add(entries.decode());
        report_dropped(count_records(&dropped));
        self.note_gap(
            GapCause::Dropped,
            dropped.iter().filter_map(billed_since).min(),
        );
        self.note_gap(GapCause::Unsaved, self.unsaved.billed_since);
    }

    /// Notes a gap from the earliest work to bill, if there is any.
    fn note_gap(&self, cause: GapCause, billed_since: Option<u64>) {
        if let Some(unix_nanos) = billed_since {
            self.gaps.note(cause, Timestamp { unix_nanos });
        }
    }

    /// Moves the noted gaps into the outbox, unless records still wait for it.
    fn store_gaps(&mut self) {
        if !self.unsaved.is_empty() {
            return;
        }
        for gap in self.gaps.list() {
            let entry = self.entries.gap(gap);
            if self.write(&EncodedEntries::new(&[entry]), false).is_err() {
                return;
            }
            tracing::debug!(?gap, "a gap in the call records is stored");
            self.gaps.remove(gap);
        }
    }

    fn write(&mut self, entries: &EncodedEntries, is_copy: bool) -> Result<(), StoreError> {
        let mut written = self.file.write(entries, is_copy);
        // A write without entries needs no space, and so does not show that there is some again.
        if written.is_ok() && entries.is_empty() && self.failure() == Some(StoreError::DiskFull) {
            written = self.file.outbox().and_then(|outbox| outbox.check_space());
        }
        self.progress.report(Storage::Outbox, written.clone());
        if !entries.is_empty() {
            // A full queue means that it is woken already.
            let _ = self.postgres.try_send(());
        }
        written
    }
}

/// The start of an answered call, or the time of late speech, in nanoseconds since the Unix epoch.
fn billed_since(entry: &wire::RecordEntry) -> Option<u64> {
    match &entry.change {
        Some(Change::Opened(record) | Change::Ended(record)) if record.answered_unix_nanos != 0 => {
            Some(record.started_unix_nanos)
        }
        Some(Change::Peak(peak)) if late_speech::is_dimension(&peak.dimension) => {
            Some(entry.unix_nanos)
        }
        Some(_) | None => None,
    }
}

fn count_records(entries: &[wire::RecordEntry]) -> u64 {
    let is_record = |entry: &&wire::RecordEntry| matches!(entry.change, Some(Change::Ended(_)));
    entries.iter().filter(is_record).count() as u64
}

/// The outbox, which is opened again after each error.
struct OpenFile {
    file: OutboxFile,
    outbox: Option<Outbox>,
    /// The positions on disk; `None` until the file has been opened once.
    saved: Option<Positions>,
    /// The row of an erasure. The file is compacted when that row is gone, because its free pages still have the erased
    /// phone number.
    erasure: Option<u64>,
    progress: Arc<Progress>,
}

impl OpenFile {
    fn new(file: OutboxFile, progress: Arc<Progress>) -> Self {
        Self {
            file,
            outbox: None,
            saved: None,
            erasure: None,
            progress,
        }
    }

    fn outbox(&mut self) -> Result<&mut Outbox, StoreError> {
        let mut outbox = match self.outbox.take() {
            Some(outbox) => outbox,
            None => self.file.open()?,
        };
        if self.saved.is_none() {
            let saved = outbox.positions()?;
            self.progress.restore(saved);
            self.saved = Some(saved);
            // The node may have stopped between an erasure and its compaction.
            self.erasure = (saved.head > 0).then_some(saved.head);
        }
        Ok(self.outbox.insert(outbox))
    }

    fn write(&mut self, entries: &EncodedEntries, is_copy: bool) -> Result<(), StoreError> {
        let written = self.try_write(entries, is_copy);
        if written.is_err() {
            self.outbox = None;
        }
        if written == Err(StoreError::Damaged) {
            self.file.set_aside()?;
        }
        written
    }

    fn try_write(&mut self, entries: &EncodedEntries, is_copy: bool) -> Result<(), StoreError> {
        self.outbox()?;
        let positions = self.progress.state().positions;
        if entries.is_empty() && self.saved == Some(positions) {
            return Ok(());
        }
        let head = self.outbox()?.write(entries, is_copy, positions)?;
        self.saved = Some(Positions { head, ..positions });
        self.progress.advance(|positions| positions.head = head);
        if entries.has_erasure {
            self.erasure = Some(head);
        }
        // The entries are on disk, so a failure of the upkeep must not make the caller repeat them.
        if let Err(error) = self.tidy(positions.tail(), head) {
            tracing::warn!(%error, "the outbox of call records could not be compacted");
        }
        Ok(())
    }

    fn tidy(&mut self, tail: u64, head: u64) -> Result<(), StoreError> {
        let size = if tail == head {
            0
        } else {
            self.outbox()?.size()?
        };
        instruments::records_waiting(size);
        self.progress.set_backlogged(size > BACKLOG_BYTES);
        let is_erased = self.erasure.take_if(|row| *row <= tail).is_some();
        let outbox = self.outbox()?;
        if is_erased || (tail == head && outbox.is_bloated()?) {
            outbox.compact()?;
        }
        Ok(())
    }
}

#[cfg(test)]
mod tests {
    use std::fs;

    use tandem_model::{ProjectId, SpeechUsage};

    use super::*;

    const NUMBER: &str = "4930123456789";

    #[test]
    fn late_speech_counts_for_a_gap() {
        let entry = |peak| wire::RecordEntry {
            change: Some(Change::Peak(peak)),
            unix_nanos: 7,
            ..Default::default()
        };
        let speech = late_speech::to_peak(ProjectId::from_random(1), SpeechUsage::default());
        assert_eq!(billed_since(&entry(speech)), Some(7));
        assert_eq!(billed_since(&entry(wire::StoredPeak::default())), None);
    }

    #[test]
    fn unsaved_entries_are_bounded_and_keep_their_earliest_call() {
        let ended = |started_unix_nanos| wire::RecordEntry {
            change: Some(Change::Ended(wire::StoredRecord {
                started_unix_nanos,
                answered_unix_nanos: 9,
                ..Default::default()
            })),
            ..Default::default()
        };
        let mut unsaved = Unsaved {
            count: MAX_UNSAVED - 2,
            ..Unsaved::default()
        };
        assert_eq!(unsaved.add(vec![ended(2)]), []);
        assert_eq!(unsaved.add(vec![ended(3), ended(1)]), [ended(1)]);
        assert_eq!(unsaved.entries.decode(), [ended(2), ended(3)]);
        assert_eq!((unsaved.records, unsaved.billed_since), (2, Some(2)));
    }

    #[test]
    fn erasure_reaches_the_file_after_a_restart() {
        let dir = tempfile::tempdir().unwrap();
        let start = || {
            let progress = Arc::new(Progress::new(false, false));
            let mut file = OpenFile::new(OutboxFile::in_dir(dir.path()), progress);
            file.outbox().unwrap();
            file
        };
        let has_number = || {
            let mut files = fs::read_dir(dir.path()).unwrap();
            files.any(|file| {
                let octets = fs::read(file.unwrap().path()).unwrap();
                String::from_utf8_lossy(&octets).contains(NUMBER)
            })
        };
        let erasure = wire::RecordEntry {
            change: Some(Change::ErasedNumber(NUMBER.to_owned())),
            ..Default::default()
        };
        start()
            .write(&EncodedEntries::new(&[erasure]), false)
            .unwrap();
        assert!(has_number());

        let mut file = start();
        file.progress
            .advance(|positions| positions.local = positions.head);
        file.write(&EncodedEntries::default(), false).unwrap();

        assert!(!has_number());
    }
}
