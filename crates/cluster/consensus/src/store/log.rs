//! The Raft log and the vote, as openraft's storage traits.
//!
//! Entries are stored in sled. A write is queued as an `Op` for the writer thread (`log/writer.rs`), which syncs many
//! at once. The *tail* keeps the newest entries in memory, so that they can be read before they are on disk. The
//! *watermark* is a file outside sled with the last vote, the last entry id and the committed id; it shows at a start
//! whether sled has lost data.

mod files;
mod replacement;
mod writer;

use std::fmt::Debug;
use std::io;
use std::ops::{Bound, RangeBounds};
use std::path::{Path, PathBuf};
use std::sync::{Arc, Mutex, MutexGuard, OnceLock};
use std::thread::{self, JoinHandle};

use arc_swap::ArcSwapOption;
use bytes::Bytes;
use openraft::storage::{IOFlushed, LogState, RaftLogReader, RaftLogStorage};
use openraft::{EntryPayload, LogIdOptionExt as _, OptionalSend};
use tandem_tasks::lock;
use tokio::sync::{mpsc, oneshot, watch};
use tokio::task;

use self::writer::{Done, Op, Writer, catch_panic};
use super::durable::{Durable, OpenGuard};
use super::pieces::Kind;
use super::simulated_disk::SimulatedDisk;
use super::tail::{Tail, size};
use super::watermark::Watermark;
use super::{DiskSpace, Journal};
use super::{LOG_CACHE_BYTES, WRITER_QUEUE, entry};
use crate::types::{Entry, LogId, TypeConfig, Vote};

pub(crate) use self::files::LogFiles;
pub(crate) use self::replacement::recover_replacement;

const ENTRIES: Kind = Kind(b'e');
const VOTE_KEY: &[u8] = b"vote";
const PURGED_KEY: &[u8] = b"purged";
/// The last cut of the history for which the database was rewritten.
const CUT_KEY: &[u8] = b"cut";

/// Bytes of envelopes in one message to a follower; the envelope that reaches the limit is the last. Messages are
/// pipelined, so small ones cost no time, and a broken connection loses little.
const MESSAGE_BYTES: usize = 128 << 10;

/// Number of entries that are read at once for a message, because their sizes are not known in advance.
const ENTRIES_A_STEP: u64 = 32;

/// State that the log's handles share with its writer.
struct Shared {
    /// `None` while the database is being opened again.
    durable: ArcSwapOption<Durable>,
    dir: PathBuf,
    space: Arc<DiskSpace>,
    tail: Mutex<Tail>,
    watermark: Arc<Watermark>,
    /// The journal, which the log's writer also writes.
    journal: OnceLock<Arc<Journal>>,
    open: OpenGuard,
}

impl Shared {
    fn durable(&self) -> io::Result<Arc<Durable>> {
        self.durable.load_full().ok_or_else(stopped)
    }

    /// Recovers the database as a restart does, because sled refuses all writes after a failed one.
    fn reopen(&self) -> io::Result<()> {
        // The old database must release its file lock before the new one can open.
        self.durable.store(None);
        self.durable
            .store(Some(recover(&self.dir, self.open.clone())?));
        Ok(())
    }

    fn tail(&self) -> MutexGuard<'_, Tail> {
        lock(&self.tail)
    }
}

/// The Raft log of this node.
pub(crate) struct Log {
    shared: Arc<Shared>,
    ops: mpsc::Sender<Op>,
    /// Closes its receivers when the log is dropped.
    dropped: watch::Sender<()>,
}

/// Reads the log independently of its writer.
#[derive(Clone)]
pub(crate) struct LogReader {
    shared: Arc<Shared>,
}

/// The running writer of the log.
pub(crate) enum WriterHandle {
    Thread(JoinHandle<()>),
    Task(task::JoinHandle<()>),
}

impl WriterHandle {
    /// Waits until the writer ends. Returns false if it panicked.
    pub(crate) async fn join(self) -> bool {
        match self {
            Self::Thread(thread) => {
                let joined = task::spawn_blocking(move || thread.join()).await;
                matches!(joined, Ok(Ok(())))
            }
            Self::Task(task) => task.await.is_ok(),
        }
    }
}

impl Log {
    /// Opens or creates the log in `dir` and starts its writer, which ends when the log is dropped.
    ///
    /// The writer is a thread, or with a simulated disk a task. The error is `InvalidData` if the log has lost
    /// entries or its vote.
    pub(crate) fn open(
        dir: &Path,
        watermark: Arc<Watermark>,
        open: OpenGuard,
        simulated_disk: Option<Arc<dyn SimulatedDisk>>,
    ) -> io::Result<(Self, WriterHandle)> {
        let (durable, tail) = open_checked(dir, &watermark, open.clone())?;
        // Purged entries are deleted in steps, and the last process may have ended before the last step.
        let first = ENTRIES.first(durable.tree())?;
        let purge_upto = tail.purged.map(|purged| purged.index);
        let purge_upto = purge_upto.filter(|upto| first.is_some_and(|first| first <= *upto));
        let shared = Arc::new(Shared {
            durable: ArcSwapOption::new(Some(durable)),
            dir: dir.to_owned(),
            space: Arc::new(DiskSpace::new(dir)),
            open,
            tail: Mutex::new(tail),
            watermark,
            journal: OnceLock::new(),
        });
        let (sender, receiver) = mpsc::channel(WRITER_QUEUE);
        let writer = Writer::new(Arc::clone(&shared), receiver, purge_upto);
        let running = match simulated_disk {
            Some(simulated_disk) => {
                WriterHandle::Task(tokio::spawn(writer.run_simulated(simulated_disk)))
            }
            None => {
                let thread = thread::Builder::new().name("log-writer".to_owned());
                WriterHandle::Thread(thread.spawn(move || writer.run())?)
            }
        };
        let log = Self {
            shared,
            ops: sender,
            dropped: watch::Sender::new(()),
        };
        Ok((log, running))
    }

    pub(crate) fn files(&self) -> LogFiles {
        LogFiles::new(Arc::clone(&self.shared), self.ops.downgrade())
    }

    pub(crate) fn space(&self) -> Arc<DiskSpace> {
        Arc::clone(&self.shared.space)
    }

    /// Closes when the log is dropped, which means that Raft has stopped.
    pub(crate) fn dropped(&self) -> watch::Receiver<()> {
        self.dropped.subscribe()
    }

    /// Lets the log's writer also write the journal, after each sync.
    pub(crate) fn with_journal(self, journal: &Arc<Journal>) -> Self {
        self.shared.journal.get_or_init(|| Arc::clone(journal));
        self
    }

    /// The node's last vote; `None` if it was never part of a cluster.
    pub(crate) fn vote(&self) -> Option<Vote> {
        self.shared.tail().vote
    }

    /// Accepts the log as whole, and brings the watermark up to date. Call it before the first write.
    pub(crate) fn renew_watermark(&self) -> io::Result<()> {
        let mark = self.shared.tail().mark();
        self.shared.watermark.write(mark)?;
        self.shared.watermark.sync()
    }

    /// The number of envelopes in the stored entries after one. Reads and decodes them all.
    pub(crate) fn count_envelopes_after(&self, id: Option<LogId>) -> io::Result<u64> {
        let durable = self.shared.durable()?;
        let mut count = 0;
        for value in ENTRIES.range(durable.tree(), id.next_index(), u64::MAX) {
            if let EntryPayload::Normal(group) = entry::decode_entry(value?.1)?.payload {
                count += group.records().len() as u64;
            }
        }
        Ok(count)
    }

    pub(crate) fn has_entries(&self) -> bool {
        self.shared.tail().last.is_some()
    }

    /// The last entry that only the snapshot has.
    pub(crate) fn purged(&self) -> Option<LogId> {
        self.shared.tail().purged
    }

    /// The first index that is still on disk.
    #[cfg(test)]
    pub(super) fn first_on_disk(&self) -> Option<u64> {
        ENTRIES
            .first(self.shared.durable().expect("open").tree())
            .expect("readable")
    }

    async fn ask(&self, op: impl FnOnce(Done) -> Op) -> io::Result<()> {
        let (done, answer) = oneshot::channel();
        self.send(op(done)).await?;
        answer.await.map_err(|_| stopped())?
    }

    async fn send(&self, op: Op) -> io::Result<()> {
        self.ops.send(op).await.map_err(|_| stopped())
    }
}

/// Opens the database, and compares it with the watermark.
fn open_checked(
    dir: &Path,
    watermark: &Watermark,
    open: OpenGuard,
) -> io::Result<(Arc<Durable>, Tail)> {
    let opened = catch_panic(|| {
        let durable = recover(dir, open)?;
        let tail = read_tail(&durable)?;
        Ok((durable, tail))
    });
    let (durable, mut tail) = opened?;
    let found = watermark.found().unwrap_or_default();
    found.check(&tail.mark())?;
    tail.committed = found.committed;
    Ok((durable, tail))
}

/// Opens the database, and removes an entry that was only written in part.
fn recover(dir: &Path, open: OpenGuard) -> io::Result<Arc<Durable>> {
    let durable = Durable::open(dir, LOG_CACHE_BYTES, open)?;
    if let Some(torn) = ENTRIES.torn(durable.tree())? {
        durable.apply(torn)?;
        durable.sync()?;
    }
    Ok(Arc::new(durable))
}

fn read_value(durable: &Durable, key: &[u8]) -> io::Result<Option<Bytes>> {
    let value = durable.tree().get(key)?;
    Ok(value.map(|value| Bytes::copy_from_slice(&value)))
}

fn read_purged(durable: &Durable) -> io::Result<Option<LogId>> {
    read_value(durable, PURGED_KEY)?
        .map(entry::decode_log_id)
        .transpose()
}

fn read_tail(durable: &Durable) -> io::Result<Tail> {
    let vote = read_value(durable, VOTE_KEY)?
        .map(entry::decode_vote)
        .transpose()?;
    let purged = read_purged(durable)?;
    let last = last_of_unbroken(durable, purged)?;
    Ok(Tail::new(purged, last, vote))
}

/// Reads all entries after the purged ones, and returns the last id. Fails if one is missing: damage in an old segment
/// of sled leaves a hole.
fn last_of_unbroken(durable: &Durable, purged: Option<LogId>) -> io::Result<Option<LogId>> {
    let mut last = purged;
    for value in ENTRIES.range(durable.tree(), purged.next_index(), u64::MAX) {
        let id = entry::decode_entry_id(value?.1)?;
        let expected = last.next_index();
        if id.index != expected || Some(id) < last {
            let text = format!("entry {expected} is lost");
            return Err(io::Error::new(io::ErrorKind::InvalidData, text));
        }
        last = Some(id);
    }
    Ok(last)
}

fn read(durable: &Durable, from: u64, to: u64) -> io::Result<Vec<Entry>> {
    let values = ENTRIES.range(durable.tree(), from, to);
    values.map(|value| entry::decode_entry(value?.1)).collect()
}

impl RaftLogReader<TypeConfig> for LogReader {
    async fn try_get_log_entries<R>(&mut self, range: R) -> io::Result<Vec<Entry>>
    where
        R: RangeBounds<u64> + Clone + Debug + OptionalSend,
    {
        let from = match range.start_bound() {
            Bound::Included(index) => *index,
            Bound::Excluded(index) => index + 1,
            Bound::Unbounded => 0,
        };
        let to = match range.end_bound() {
            Bound::Included(index) => Some(*index),
            Bound::Excluded(index) => index.checked_sub(1),
            Bound::Unbounded => Some(u64::MAX),
        };
        let Some(to) = to else {
            return Ok(Vec::new());
        };
        let (from, boundary, newest) = {
            let tail = self.shared.tail();
            let from = from.max(tail.first_index());
            let (boundary, newest) = tail.range(from, to);
            (from, boundary, newest)
        };
        if from >= boundary {
            return Ok(newest);
        }
        // The database is unusable while the writer waits, and an error would stop Raft.
        self.shared.space.until_full_is(false).await;
        let mut entries = read(&*self.shared.durable()?, from, boundary - 1)?;
        entries.extend(newest);
        Ok(entries)
    }

    async fn limited_get_log_entries(&mut self, start: u64, end: u64) -> io::Result<Vec<Entry>> {
        let mut found: Vec<Entry> = Vec::new();
        let mut bytes = 0;
        let mut next = start;
        while next < end && bytes < MESSAGE_BYTES {
            let step = next..end.min(next + ENTRIES_A_STEP);
            next = step.end;
            let entries = self.try_get_log_entries(step).await;
            // openraft may purge entries that a replication stream still reads, for example that of a follower which
            // came back with fewer entries. Nothing is returned then, because the entries after the purged ones would
            // be sent as if they directly followed the follower's last entry.
            if self.shared.tail().first_index() > start {
                return Ok(Vec::new());
            }
            for entry in entries? {
                if bytes >= MESSAGE_BYTES {
                    break;
                }
                bytes += size(&entry);
                found.push(entry);
            }
        }
        Ok(found)
    }

    async fn read_vote(&mut self) -> io::Result<Option<Vote>> {
        Ok(self.shared.tail().vote)
    }
}

impl RaftLogStorage<TypeConfig> for Log {
    type LogReader = LogReader;

    async fn get_log_state(&mut self) -> io::Result<LogState<TypeConfig>> {
        let tail = self.shared.tail();
        Ok(LogState {
            last_purged_log_id: tail.purged,
            last_log_id: tail.last,
        })
    }

    async fn get_log_reader(&mut self) -> LogReader {
        LogReader {
            shared: Arc::clone(&self.shared),
        }
    }

    async fn save_vote(&mut self, vote: &Vote) -> io::Result<()> {
        let vote = *vote;
        self.ask(|done| Op::SaveVote { vote, done }).await?;
        self.shared.tail().vote = Some(vote);
        Ok(())
    }

    async fn save_committed(&mut self, committed: Option<LogId>) -> io::Result<()> {
        self.shared.tail().committed = committed;
        // The queue keeps the order, so the entries are on disk before they are marked as committed.
        self.send(Op::Commit { committed }).await
    }

    async fn read_committed(&mut self) -> io::Result<Option<LogId>> {
        Ok(self.shared.tail().committed)
    }

    async fn append<I>(&mut self, entries: I, flushed: IOFlushed<TypeConfig>) -> io::Result<()>
    where
        I: IntoIterator<Item = Entry> + OptionalSend,
        I::IntoIter: OptionalSend,
    {
        let entries: Vec<Entry> = entries.into_iter().collect();
        // openraft requires that entries can be read when this returns, which is before they are on disk.
        self.shared.tail().append(&entries);
        self.send(Op::Append { entries, flushed }).await
    }

    async fn truncate_after(&mut self, last: Option<LogId>) -> io::Result<()> {
        let index = last.map_or(0, |last| last.index + 1);
        self.ask(|done| Op::TruncateAfter { last, done }).await?;
        self.shared.tail().truncate(index, last);
        Ok(())
    }

    async fn purge(&mut self, upto: LogId) -> io::Result<()> {
        // Readers must stop using these entries before the writer begins to delete them.
        self.shared.tail().purge(upto);
        self.ask(|done| Op::Purge { upto, done }).await
    }
}

fn stopped() -> io::Error {
    io::Error::other("the log writer has stopped")
}
