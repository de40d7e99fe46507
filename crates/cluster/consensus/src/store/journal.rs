//! The journal: all envelopes by revision, until a cut drops the older ones (`base.rs`). Used for history and audits.
//!
//! An *envelope* has the events of one revision. A *gap* is a range of revisions that a snapshot from another node has
//! skipped; they are fetched later, and stored by `Journal::fill`.
//!
//! ```text
//! <first revision, 20 digits>.journal = record…
//! record = length of the envelope (u32), CRC-32 of the rest (u32), revision (u64), envelope; little-endian
//! ```
//!
//! Plain files, which are only appended to: a power cut can only damage the end of the last file, and the Raft log
//! restores that part. A sled database may fail to open after a power cut between two syncs.

mod base;
mod cursor;

use std::fs::{self, File, OpenOptions};
use std::io::{self, BufReader, Read, Seek, SeekFrom, Write};
use std::mem;
use std::path::{Path, PathBuf};
use std::sync::atomic::{AtomicBool, AtomicU64, Ordering};
use std::sync::{Arc, Mutex, MutexGuard, PoisonError, RwLock, RwLockReadGuard};

use bytes::Bytes;
use tandem_catalog::Cut;
use tandem_model::Revision;
use tandem_tasks::lock;
use tokio::sync::{Notify, watch};

use super::gaps::{Gap, Gaps};
use super::space::lacks_room;
use super::{OpenGuard, SimulatedDisk, sync_dir};

pub(crate) use base::Base;
pub(crate) use cursor::Cursor;

/// Size at which a new file is started. Reading from a revision scans at most one file.
const FILE_BYTES: u64 = 8 << 20;

const HEAD_BYTES: usize = 4 + 4 + 8;

/// Longer records are rejected as corrupt.
const MAX_ENVELOPE_BYTES: u32 = 64 << 20;

const EXTENSION: &str = "journal";

/// The file for fetched envelopes, until they are durable.
const FETCHED: &str = "fetched.new";

/// Bytes of records that may be buffered; an append that exceeds the limit writes them.
const PENDING_BYTES: usize = 1 << 20;

/// An envelope of this size is written at once, so that the files' growth shows the cost of the right change. Such
/// envelopes are rare, and usually take longer to apply than to write.
const UNBUFFERED_ENVELOPE_BYTES: usize = 64 << 10;

/// Stores the bytes of every recorded envelope.
///
/// Appends are buffered in memory, because writing may block: a file system that syncs the log's file delays writes to
/// other files. The log's writer and readers call [`Journal::flush`] soon afterwards. [`Journal::sync`] makes the
/// envelopes durable, and must run before the Raft log is purged. Until then, a restart restores lost envelopes from
/// the Raft log.
pub(crate) struct Journal {
    dir: PathBuf,
    /// Always locked before `pending`.
    current: Mutex<CurrentFile>,
    pending: Mutex<Pending>,
    /// The last appended revision.
    last: AtomicU64,
    /// Set when a write has failed, as the content of the file is then unknown.
    is_broken: AtomicBool,
    /// Revisions that are still to be fetched.
    gaps: watch::Sender<Gaps>,
    base: watch::Sender<Option<Base>>,
    /// Locked for writing while a cut replaces files. Always locked before `current`.
    layout: RwLock<()>,
    file_finished: Notify,
    simulated_disk: Option<Arc<dyn SimulatedDisk>>,
    /// Dropped last, to signal that the journal is closed.
    _open: OpenGuard,
}

/// The file that receives new envelopes.
struct CurrentFile {
    file: File,
    bytes: u64,
    /// The revision with which the file begins.
    first: u64,
    /// The last written revision.
    last: u64,
}

/// Buffered records.
#[derive(Default)]
struct Pending {
    bytes: Vec<u8>,
    /// The revision of the last record.
    last: u64,
}

/// The end of the journal's last complete record.
struct End {
    /// The first revision of the last file.
    first: u64,
    last: u64,
    /// The bytes of that file up to the end.
    whole: u64,
}

impl End {
    fn find(dir: &Path) -> io::Result<Self> {
        let first = files_of(dir)?.pop().unwrap_or(1);
        let mut end = Self {
            first,
            last: first.saturating_sub(1),
            whole: 0,
        };
        if path_of(dir, first).exists() {
            let mut records = Records::open(dir, first)?;
            // An error is expected here: a power cut may have left an incomplete last record.
            while let Ok(Some((revision, _))) = records.next()
                && revision == end.last + 1
            {
                end.last = revision;
                end.whole = records.offset;
            }
        }
        Ok(end)
    }
}

impl Journal {
    /// Fails unless the journal in `dir` reaches the revision of the snapshot, up to which it was synced. Changes no
    /// file, whereas [`Self::open`] would remove everything after a corrupt record.
    pub(crate) fn check(dir: &Path, snapshot: Revision) -> io::Result<()> {
        fs::create_dir_all(dir)?;
        let last = End::find(dir)?.last;
        if last >= snapshot.0 {
            return Ok(());
        }
        let text =
            format!("it ends at revision {last}, but the snapshot is at revision {snapshot}");
        Err(io::Error::new(io::ErrorKind::InvalidData, text))
    }

    /// Opens or creates the journal, verifies its base, and removes an incomplete record at its end.
    pub(crate) fn open(dir: &Path, open: OpenGuard) -> io::Result<Self> {
        fs::create_dir_all(dir)?;
        dir.parent().map_or(Ok(()), sync_dir)?;
        let base = Base::recover(dir)?;
        let End { first, last, whole } = End::find(dir)?;
        if base.is_some_and(|base| last < base.revision().0) {
            return Err(broken());
        }
        let current = CurrentFile::open(dir, first)?;
        current.file.set_len(whole)?;
        current.file.sync_all()?;
        let mut gaps = Gaps::read(dir)?;
        gaps.drop_through(base.unwrap_or_default().revision().0);
        Ok(Self {
            dir: dir.to_owned(),
            gaps: watch::Sender::new(gaps),
            base: watch::Sender::new(base),
            layout: RwLock::default(),
            current: Mutex::new(CurrentFile {
                bytes: whole,
                last,
                ..current
            }),
            pending: Mutex::default(),
            last: AtomicU64::new(last),
            is_broken: AtomicBool::new(false),
            file_finished: Notify::new(),
            simulated_disk: None,
            _open: open,
        })
    }

    /// Reports each sync to a simulated disk.
    pub(crate) fn on(mut self, simulated_disk: Option<Arc<dyn SimulatedDisk>>) -> Self {
        self.simulated_disk = simulated_disk;
        self
    }

    /// The revision of the last envelope.
    pub(crate) fn last(&self) -> Revision {
        Revision(self.last.load(Ordering::Acquire))
    }

    /// Appends the envelopes of the revisions from `first` on. Revisions that the journal already has are skipped,
    /// because a restart applies the end of the log again.
    pub(crate) fn append(&self, first: Revision, envelopes: &[Bytes]) -> io::Result<()> {
        let last = self.last().0;
        if first.0 > last + 1 {
            let text = format!(
                "the journal ends at revision {last}, so revision {first} cannot be appended"
            );
            return Err(io::Error::new(io::ErrorKind::InvalidData, text));
        }
        let known = usize::try_from(last + 1 - first.0).unwrap_or(usize::MAX);
        let waiting = {
            let mut pending = self.pending();
            for (revision, envelope) in (first.0..).zip(envelopes).skip(known) {
                write_record(&mut pending.bytes, revision, envelope);
                pending.last = revision;
                self.last.store(revision, Ordering::Release);
            }
            pending.bytes.len()
        };
        let are_small = envelopes
            .iter()
            .all(|envelope| envelope.len() < UNBUFFERED_ENVELOPE_BYTES);
        if are_small && waiting < PENDING_BYTES && !self.is_broken.load(Ordering::Acquire) {
            return Ok(());
        }
        // On a full disk, the log's writer repeats the flush, and takes no entries until then.
        self.flush().or_else(|error| {
            if lacks_room(&error) {
                Ok(())
            } else {
                Err(error)
            }
        })
    }

    /// Writes the buffered records to the file, without syncing it.
    pub(crate) fn flush(&self) -> io::Result<()> {
        self.flush_to(&mut self.current())
    }

    fn flush_to(&self, current: &mut CurrentFile) -> io::Result<()> {
        if self.is_broken.load(Ordering::Acquire) {
            return Err(io::Error::other("the journal could not be written"));
        }
        let pending = mem::take(&mut *self.pending());
        if pending.bytes.is_empty() {
            return Ok(());
        }
        let is_full = current.bytes >= FILE_BYTES;
        let written = current.add(&self.dir, &pending);
        if is_full {
            self.file_finished.notify_one();
        }
        // On a full disk, the partial write is cut off and the records return to the buffer, ahead of newer ones.
        if written.as_ref().is_err_and(lacks_room) && current.file.set_len(current.bytes).is_ok() {
            let mut newer = self.pending();
            newer.bytes.splice(..0, pending.bytes);
            newer.last = newer.last.max(pending.last);
            return written;
        }
        self.is_broken.fetch_or(written.is_err(), Ordering::Release);
        written
    }

    /// Continues after the revision of another node's snapshot, and records the revisions before it as missing.
    pub(crate) fn begin_after(&self, revision: Revision) -> io::Result<()> {
        let mut current = self.current();
        self.flush_to(&mut current)?;
        let first = current.last + 1;
        if first > revision.0 {
            return Ok(());
        }
        // Only the last file may be incomplete after a power cut.
        current.file.sync_all()?;
        let mut gaps = self.gaps.borrow().clone();
        gaps.add(Gap {
            first,
            last: revision.0,
        });
        // The gap is stored before the next file exists, so that a crash cannot leave a hole that is never fetched.
        gaps.write(&self.dir)?;
        let emptied = mem::replace(&mut *current, CurrentFile::open(&self.dir, revision.0 + 1)?);
        if emptied.bytes == 0 {
            // The former file is empty if no envelope was recorded since the last snapshot from another node. No reader
            // needs it, because `self.last` is still below its first revision.
            fs::remove_file(path_of(&self.dir, first))?;
        }
        // Only now, because the fetched envelopes go into a file with the name of the removed one.
        self.gaps.send_replace(gaps);
        self.last.store(revision.0, Ordering::Release);
        Ok(())
    }

    /// Stores fetched envelopes, from the first missing revision on. They are durable when this returns.
    pub(crate) fn fill(&self, first: u64, envelopes: &[Bytes]) -> io::Result<()> {
        let remaining = || {
            let mut gaps = self.gaps.borrow().clone();
            gaps.fill(first, envelopes.len() as u64).map(|()| gaps)
        };
        // No file is written for revisions that are not missing.
        remaining()?;
        let mut buffer = Vec::new();
        for (revision, envelope) in (first..).zip(envelopes) {
            write_record(&mut buffer, revision, envelope);
        }
        let next = self.dir.join(FETCHED);
        let path = path_of(&self.dir, first);
        tandem_disk::replace_via(&path, &next, |file| file.write_all(&buffer))?;
        sync_dir(&self.dir)?;
        // A snapshot may have added a gap meanwhile, under this lock.
        let _current = self.current();
        let gaps = remaining()?;
        gaps.write(&self.dir)?;
        self.gaps.send_replace(gaps);
        self.file_finished.notify_one();
        Ok(())
    }

    /// The base; `None` if the journal was never compacted. After a restart, it may be ahead of the catalog for a moment.
    pub(crate) fn base(&self) -> Option<Base> {
        *self.base.borrow()
    }

    /// Watches the base. It changes when the files before it are gone.
    pub(crate) fn bases(&self) -> watch::Receiver<Option<Base>> {
        self.base.subscribe()
    }

    /// The last cut that was carried out on these files.
    pub(crate) fn cut(&self) -> Cut {
        self.base().unwrap_or_default().cut
    }

    pub(crate) fn base_path(&self) -> PathBuf {
        self.dir.join(base::BASE)
    }

    /// The base together with its file.
    pub(crate) fn open_base(&self) -> io::Result<Option<(Base, File)>> {
        let _pinned = self.pin();
        let Some(base) = self.base() else {
            return Ok(None);
        };
        Ok(Some((base, File::open(self.base_path())?)))
    }

    /// Delays cuts while the guard lives. Its thread must not pin the journal again, as [`Cursor`] and
    /// [`Self::open_base`] do.
    pub(crate) fn pin(&self) -> RwLockReadGuard<'_, ()> {
        self.layout.read().unwrap_or_else(PoisonError::into_inner)
    }

    /// The file to write and sync before [`Self::adopt_base`].
    pub(crate) fn incoming_base_path(&self) -> PathBuf {
        self.dir.join(base::INCOMING_BASE)
    }

    /// Frees the space of a base that could not be written or adopted.
    pub(crate) fn discard_incoming_base(&self) {
        // A broken journal may be in the middle of a committed cut, which the next start completes.
        if !self.is_broken.load(Ordering::Acquire) {
            // Otherwise the next cut or start removes the files.
            let _ = base::remove_files(&self.dir, base::is_uncommitted);
        }
    }

    /// Verifies the incoming base, and replaces the envelopes up to its revision by it. A shorter journal continues
    /// after the base. The change is durable when this returns. Must not run at the same time as [`Self::fill`].
    pub(crate) fn adopt_base(&self) -> io::Result<Base> {
        self.adopt_base_up_to(Revision(u64::MAX))
    }

    /// Like [`Self::adopt_base`], but rejects a base after the journal's end, which would hide later appends.
    pub(crate) fn adopt_fetched_base(&self) -> io::Result<Base> {
        self.adopt_base_up_to(self.last())
    }

    fn adopt_base_up_to(&self, last: Revision) -> io::Result<Base> {
        let base = self
            .stage_cut(last)
            .inspect_err(|_| self.discard_incoming_base())?;
        let _layout = self.layout.write().unwrap_or_else(PoisonError::into_inner);
        Base::commit(&self.dir)
            .and_then(|()| base.finish(&self.dir))
            .inspect_err(|_| self.is_broken.store(true, Ordering::Release))?;
        // A snapshot adds its gap under this lock.
        let _current = self.current();
        // The base comes first: a revision that is neither missing nor dropped must be in a file.
        self.base.send_replace(Some(base));
        // The list on disk may stay, because each start shortens it in the same way.
        self.gaps
            .send_modify(|gaps| gaps.drop_through(base.revision().0));
        self.file_finished.notify_one();
        Ok(base)
    }

    /// Writes all files that the cut of the incoming base needs.
    fn stage_cut(&self, last: Revision) -> io::Result<Base> {
        let (base, envelope) = Base::read(&self.incoming_base_path())?;
        let revision = base.revision();
        if self.cut().is_after(base.cut) || revision > last {
            let text = format!("a base at revision {revision} is outside the journal");
            return Err(io::Error::new(io::ErrorKind::InvalidData, text));
        }
        self.begin_after(revision)?;
        self.finish_file_of(revision)?;
        if base.cut.keeps_envelope {
            base.stage_envelope(&self.dir, &envelope)?;
        }
        if !self.is_missing(revision.next().0) {
            base.stage_rest(&self.dir)?;
        }
        Ok(base)
    }

    /// Begins a new file if a written revision is in the current one, which can then be split while appends go on.
    fn finish_file_of(&self, revision: Revision) -> io::Result<()> {
        let mut current = self.current();
        if current.first <= revision.0 {
            current.rotate(&self.dir)?;
        }
        Ok(())
    }

    /// Takes the time of a write if the disk is simulated, and fails with that disk.
    pub(crate) async fn await_simulated_disk(&self) -> io::Result<()> {
        match &self.simulated_disk {
            Some(simulated_disk) => simulated_disk.begin().await,
            None => Ok(()),
        }
    }

    /// Waits until a file has been finished, fetched or dropped since the last call. For one task only.
    pub(crate) async fn file_finished(&self) {
        self.file_finished.notified().await;
    }

    /// Watches the revisions that are still to be fetched.
    pub(crate) fn gaps(&self) -> watch::Receiver<Gaps> {
        self.gaps.subscribe()
    }

    /// Reads at most `limit` envelopes from a revision on, in order, up to the first gap.
    #[cfg(test)]
    pub(crate) fn read(&self, from: Revision, limit: usize) -> io::Result<Vec<(Revision, Bytes)>> {
        Cursor::at(from).read(self, limit, usize::MAX)
    }

    /// Whether a revision is still to be fetched.
    pub(super) fn is_missing(&self, revision: u64) -> bool {
        self.gaps.borrow().at(revision).is_some()
    }

    pub(crate) fn dir(&self) -> &Path {
        &self.dir
    }

    /// Makes all appended envelopes durable.
    pub(crate) fn sync(&self) -> io::Result<()> {
        // The file is synced without the lock, so that appends do not wait. They may be durable or not.
        let file = {
            let mut current = self.current();
            self.flush_to(&mut current)?;
            current.file.try_clone()?
        };
        file.sync_data()?;
        if let Some(simulated_disk) = &self.simulated_disk {
            let first = files_of(&self.dir)?.pop().unwrap_or(1);
            simulated_disk.synced(&path_of(&self.dir, first));
        }
        Ok(())
    }

    fn pending(&self) -> MutexGuard<'_, Pending> {
        lock(&self.pending)
    }

    fn current(&self) -> MutexGuard<'_, CurrentFile> {
        lock(&self.current)
    }
}

impl Drop for Journal {
    fn drop(&mut self) {
        // If this fails, the Raft log restores the envelopes.
        let _ = self.flush();
    }
}

impl CurrentFile {
    fn open(dir: &Path, first: u64) -> io::Result<Self> {
        let mut options = OpenOptions::new();
        let options = options.create(true).append(true);
        let file = options.open(path_of(dir, first))?;
        sync_dir(dir)?;
        Ok(Self {
            file,
            bytes: 0,
            first,
            last: first - 1,
        })
    }

    fn rotate(&mut self, dir: &Path) -> io::Result<()> {
        // Only the last file may be incomplete after a power cut.
        self.file.sync_all()?;
        *self = Self::open(dir, self.last + 1)?;
        Ok(())
    }

    fn add(&mut self, dir: &Path, pending: &Pending) -> io::Result<()> {
        if self.bytes >= FILE_BYTES {
            self.rotate(dir)?;
        }
        self.file.write_all(&pending.bytes)?;
        self.bytes += pending.bytes.len() as u64;
        self.last = pending.last;
        Ok(())
    }
}

/// The first revision of each file, in ascending order.
pub(crate) fn files_of(dir: &Path) -> io::Result<Vec<u64>> {
    let mut files = Vec::new();
    for entry in fs::read_dir(dir)? {
        let path = entry?.path();
        if path
            .extension()
            .is_some_and(|extension| extension == EXTENSION)
        {
            files.extend(base::first_revision(&path));
        }
    }
    files.sort_unstable();
    Ok(files)
}

pub(crate) fn path_of(dir: &Path, first: u64) -> PathBuf {
    dir.join(format!("{first:020}.{EXTENSION}"))
}

fn write_record(buffer: &mut Vec<u8>, revision: u64, envelope: &[u8]) {
    let length = u32::try_from(envelope.len()).expect("the log takes no envelope of 4 GiB");
    let revision = revision.to_le_bytes();
    buffer.extend(length.to_le_bytes());
    buffer.extend(checksum(&revision, envelope).to_le_bytes());
    buffer.extend(revision);
    buffer.extend(envelope);
}

fn checksum(revision: &[u8], envelope: &[u8]) -> u32 {
    let mut hasher = crc32fast::Hasher::new();
    hasher.update(revision);
    hasher.update(envelope);
    hasher.finalize()
}

/// Reads the records of one file in order.
pub(crate) struct Records {
    file: BufReader<File>,
    /// The end of the last complete record.
    offset: u64,
}

impl Records {
    pub(super) fn open(dir: &Path, first: u64) -> io::Result<Self> {
        Self::open_at(&path_of(dir, first), 0)
    }

    pub(crate) fn open_at(path: &Path, offset: u64) -> io::Result<Self> {
        let mut file = File::open(path)?;
        file.seek(SeekFrom::Start(offset))?;
        Ok(Self {
            offset,
            ..Self::from_file(file)
        })
    }

    /// Reads a file that was just opened.
    pub(crate) fn from_file(file: File) -> Self {
        Self {
            file: BufReader::with_capacity(1 << 18, file),
            offset: 0,
        }
    }

    pub(crate) fn offset(&self) -> u64 {
        self.offset
    }

    /// The next record; `None` at the end, an error if the record is incomplete or corrupt.
    pub(crate) fn next(&mut self) -> io::Result<Option<(u64, Bytes)>> {
        let mut head = [0; HEAD_BYTES];
        // The first byte is read alone, to tell the end of the file from an incomplete record.
        match self.file.read(&mut head[..1])? {
            0 => return Ok(None),
            _ => self.file.read_exact(&mut head[1..])?,
        }
        let (length, rest) = head.split_at(4);
        let (stored, revision) = rest.split_at(4);
        let length = number(length) as u32;
        // The checksum is not verified yet, and a corrupt length must not allocate gigabytes.
        if length > MAX_ENVELOPE_BYTES {
            return Err(broken());
        }
        let mut envelope = vec![0; length as usize];
        self.file.read_exact(&mut envelope)?;
        if checksum(revision, &envelope) != number(stored) as u32 {
            return Err(broken());
        }
        self.offset += (HEAD_BYTES + envelope.len()) as u64;
        Ok(Some((number(revision), envelope.into())))
    }
}

fn number(bytes: &[u8]) -> u64 {
    bytes
        .iter()
        .rev()
        .fold(0, |number, byte| number << 8 | u64::from(*byte))
}

pub(crate) fn broken() -> io::Error {
    io::Error::new(io::ErrorKind::InvalidData, "the journal is corrupt")
}

#[cfg(test)]
mod tests;
