//! The Raft log and the vote, as openraft's storage traits.

use std::fmt::Debug;
use std::io;
use std::ops::{Bound, RangeBounds};
use std::path::{Path, PathBuf};
use std::sync::{Arc, Mutex, MutexGuard, OnceLock, PoisonError};
use std::thread::{self, JoinHandle};

use arc_swap::ArcSwapOption;
use bytes::Bytes;
use openraft::OptionalSend;
use openraft::storage::{IOFlushed, LogState, RaftLogReader, RaftLogStorage};
use tokio::sync::{mpsc, oneshot, watch};
use tokio::task;

use super::durable::{Durable, OpenGuard};
use super::pieces::Kind;
use super::simulated_disk::SimulatedDisk;
use super::tail::{Tail, size};
use super::writer::{Done, Op, Writer};
use super::{DiskSpace, Identity, Journal};
use super::{LOG_CACHE_BYTES, WRITER_QUEUE, entry};
use crate::state_machine::blocking;
use crate::types::{Entry, LogId, TypeConfig, Vote};

pub(super) const ENTRIES: Kind = Kind(b'e');
pub(super) const VOTE_KEY: &[u8] = b"vote";
pub(super) const PURGED_KEY: &[u8] = b"purged";
pub(super) const COMMITTED_KEY: &[u8] = b"committed";

/// Bytes of envelopes in one message to a follower; the envelope that reaches the limit is the last.
const MESSAGE_BYTES: usize = 4 << 20;

/// Number of entries that are read at once for a message, because their sizes are not known in advance.
const ENTRIES_A_STEP: u64 = 32;

/// State that the log's handles share with its writer.
pub(super) struct Shared {
    /// `None` while the database is being opened again.
    durable: ArcSwapOption<Durable>,
    dir: PathBuf,
    pub(super) space: Arc<DiskSpace>,
    tail: Mutex<Tail>,
    /// The journal, which the log's writer also writes.
    pub(super) journal: OnceLock<Arc<Journal>>,
    open: OpenGuard,
}

impl Shared {
    pub(super) fn durable(&self) -> io::Result<Arc<Durable>> {
        self.durable.load_full().ok_or_else(stopped)
    }

    /// Recovers the database as a restart does, because sled refuses all writes after a failed one.
    pub(super) fn reopen(&self) -> io::Result<()> {
        self.durable.store(None);
        self.durable
            .store(Some(recover(&self.dir, self.open.clone())?));
        Ok(())
    }

    pub(super) fn tail(&self) -> MutexGuard<'_, Tail> {
        // Poisoning can be ignored: each method of the tail is a single operation.
        self.tail.lock().unwrap_or_else(PoisonError::into_inner)
    }
}

/// The Raft log of this node.
pub(crate) struct Log {
    shared: Arc<Shared>,
    ops: mpsc::Sender<Op>,
    /// Written with the first vote. From then on, this node must not start with an empty log.
    unwritten_identity: Option<Identity>,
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
    /// The writer is a thread, or with a simulated disk a task.
    pub(crate) fn open(
        dir: &Path,
        open: OpenGuard,
        simulated_disk: Option<Arc<dyn SimulatedDisk>>,
    ) -> io::Result<(Self, WriterHandle)> {
        let durable = recover(dir, open.clone())?;
        let tail = read_tail(&durable)?;
        let first = ENTRIES.first(durable.tree())?;
        let purge_upto = tail.purged.map(|purged| purged.index);
        let purge_upto = purge_upto.filter(|upto| first.is_some_and(|first| first <= *upto));
        let shared = Arc::new(Shared {
            durable: ArcSwapOption::new(Some(durable)),
            dir: dir.to_owned(),
            space: Arc::new(DiskSpace::new(dir)),
            open,
            tail: Mutex::new(tail),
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
            unwritten_identity: None,
            dropped: watch::Sender::new(()),
        };
        Ok((log, running))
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

    /// Writes the identity file when the node becomes part of a cluster, or now if it already is.
    pub(crate) fn with_identity(mut self, identity: Identity) -> io::Result<Self> {
        if identity.is_written()? {
            return Ok(self);
        }
        if self.has_voted() {
            identity.write()?;
        } else {
            self.unwritten_identity = Some(identity);
        }
        Ok(self)
    }

    /// Whether this node ever voted, and so is part of a cluster.
    pub(crate) fn has_voted(&self) -> bool {
        self.shared.tail().vote.is_some()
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

/// Opens the database, and removes an entry that was only written in part.
fn recover(dir: &Path, open: OpenGuard) -> io::Result<Arc<Durable>> {
    let durable = Durable::open(dir, LOG_CACHE_BYTES, open)?;
    if let Some(torn) = ENTRIES.torn(durable.tree())? {
        durable.apply(torn)?;
        durable.sync()?;
    }
    Ok(Arc::new(durable))
}

fn read_tail(durable: &Durable) -> io::Result<Tail> {
    let tree = durable.tree();
    let value = |key| -> io::Result<Option<Bytes>> {
        let value = tree.get(key)?;
        Ok(value.map(|value| Bytes::copy_from_slice(&value)))
    };
    let vote = value(VOTE_KEY)?.map(entry::decode_vote).transpose()?;
    let purged = value(PURGED_KEY)?.map(entry::decode_log_id).transpose()?;
    let committed = value(COMMITTED_KEY)?
        .map(entry::decode_log_id)
        .transpose()?;
    let last = match ENTRIES.last(tree)? {
        Some(index) => read(durable, index, index)?.pop(),
        None => None,
    };
    let last = last.map(|entry| entry.log_id).max(purged);
    Ok(Tail::new(purged, last, vote, committed))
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
            for entry in self.try_get_log_entries(step).await? {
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
        if let Some(identity) = self.unwritten_identity.take() {
            // The identity must be durable before the vote is sent.
            blocking(move || identity.write()).await?;
        }
        Ok(())
    }

    async fn save_committed(&mut self, committed: Option<LogId>) -> io::Result<()> {
        // The writer stores this value with its next write, and is not woken for it.
        self.shared.tail().committed = committed;
        Ok(())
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
        self.shared.tail().append(&entries);
        self.send(Op::Append { entries, flushed }).await
    }

    async fn truncate_after(&mut self, last: Option<LogId>) -> io::Result<()> {
        let index = last.map_or(0, |last| last.index + 1);
        self.ask(|done| Op::TruncateFrom { index, done }).await?;
        self.shared.tail().truncate(index, last);
        Ok(())
    }

    async fn purge(&mut self, upto: LogId) -> io::Result<()> {
        self.shared.tail().purge(upto);
        self.ask(|done| Op::Purge { upto, done }).await
    }
}

fn stopped() -> io::Error {
    io::Error::other("the log writer has stopped")
}
