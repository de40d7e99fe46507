//! An append-only file of frames, which its user compacts by replacing it with a snapshot.
//!
//! A frame is the length and the CRC-32 of its payload, both in network byte order, and then the payload.
//!
//! A *snapshot* is the frames that describe the user's whole current state. To *replay* a journal is to pass its
//! payloads to the user in order.

use std::fs::{self, File};
use std::io::{self, BufReader, ErrorKind, Read, Write as _};
use std::path::{Path, PathBuf};

const HEADER_LEN: usize = 8;

/// A reader's behaviour at a frame with a wrong checksum, or whose payload it cannot decode.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum OnDamage {
    /// Logs an error, and goes on. For frames that do not depend on each other.
    Skip,
    /// Returns an error. The frames before the damage have been replayed by then.
    Fail,
}

/// Whether [`Journal::replace`] waits for the disk. Appends never do, because the kernel keeps the writes of a killed process.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Durability {
    /// After a power cut, the file has its old or its new content.
    Synced,
    /// After a power cut, the file may be empty.
    Unsynced,
}

/// The writer of a journal.
#[derive(Debug)]
pub struct Journal {
    path: PathBuf,
    durability: Durability,
    /// `None` until the first snapshot and after an error, because the file may then lack changes or end within a frame.
    file: Option<File>,
    len: usize,
    snapshot_len: usize,
}

impl Journal {
    /// A journal whose first write must be [`Self::replace`]. The file is not touched until then.
    #[must_use]
    pub fn new(path: PathBuf, durability: Durability) -> Self {
        Self {
            path,
            durability,
            file: None,
            len: 0,
            snapshot_len: 0,
        }
    }

    /// Opens or creates a file, replays it as [`Self::read`] does, and continues it without a snapshot.
    ///
    /// # Errors
    /// As [`Self::read`], except for a missing file.
    pub fn open(
        path: PathBuf,
        durability: Durability,
        on_damage: OnDamage,
        replay: impl FnMut(Vec<u8>) -> io::Result<()>,
    ) -> io::Result<Self> {
        let file = File::options().append(true).create(true).open(&path)?;
        let len = Self::read(&path, on_damage, replay)?;
        if file.metadata()?.len() > len as u64 {
            tracing::warn!(path = %path.display(), offset = len, "an incomplete write was discarded");
            file.set_len(len as u64)?;
        }
        Ok(Self {
            file: Some(file),
            len,
            ..Self::new(path, durability)
        })
    }

    /// Passes each payload to `replay`, whose errors count as damage. An incomplete last frame is ignored, because a crash
    /// leaves one. Returns the length of the complete frames, in bytes.
    ///
    /// # Errors
    /// Those of the file system, such as [`ErrorKind::NotFound`], and damage with [`OnDamage::Fail`].
    pub fn read(
        path: &Path,
        on_damage: OnDamage,
        mut replay: impl FnMut(Vec<u8>) -> io::Result<()>,
    ) -> io::Result<usize> {
        let mut reader = BufReader::new(File::open(path)?);
        let mut offset = 0;
        while let Some(frame) = Frame::read(&mut reader)? {
            let len = HEADER_LEN + frame.payload.len();
            if let Err(error) = frame.verified().and_then(&mut replay) {
                if on_damage == OnDamage::Fail {
                    return Err(error);
                }
                tracing::error!(path = %path.display(), offset, %error, "a damaged frame was skipped: check the disk");
            }
            offset += len;
        }
        Ok(offset)
    }

    /// Whether the next write should be [`Self::replace`]: at first, after an error, and when the file is longer than twice
    /// its last snapshot plus `slack` bytes.
    #[must_use]
    pub fn needs_snapshot(&self, slack: usize) -> bool {
        self.file.is_none() || self.len > 2 * self.snapshot_len + slack
    }

    /// Appends one frame.
    ///
    /// # Errors
    /// Those of the file system. Every further append then fails, until [`Self::replace`] succeeds.
    pub fn append(&mut self, payload: &[u8]) -> io::Result<()> {
        let Some(file) = self.file.take() else {
            return Err(io::Error::other("the journal needs a snapshot"));
        };
        self.len += write_frame(&file, payload)?;
        self.file = Some(file);
        Ok(())
    }

    /// Replaces the file atomically by one with these frames.
    ///
    /// # Errors
    /// Those of the file system. The file is unchanged then.
    pub fn replace(&mut self, snapshot: impl IntoIterator<Item = Vec<u8>>) -> io::Result<()> {
        self.file = None;
        let temporary = self.path.with_extension("new");
        let replaced = self.replace_via(&temporary, snapshot);
        if replaced.is_err() {
            // The disk may be full. If the file stays, the next attempt truncates it.
            let _ = fs::remove_file(&temporary);
        }
        replaced
    }

    fn replace_via(
        &mut self,
        temporary: &Path,
        snapshot: impl IntoIterator<Item = Vec<u8>>,
    ) -> io::Result<()> {
        let file = File::create(temporary)?;
        let len = snapshot
            .into_iter()
            .map(|payload| write_frame(&file, &payload))
            .sum::<io::Result<usize>>()?;
        if self.durability == Durability::Synced {
            // Otherwise the new name could reach the disk before the content.
            file.sync_all()?;
        }
        fs::rename(temporary, &self.path)?;
        self.file = Some(file);
        self.len = len;
        self.snapshot_len = len;
        Ok(())
    }

    /// Removes the file, for a user to whom an outdated journal is worse than none.
    pub fn discard(&mut self) {
        self.file = None;
        // The file may not exist.
        let _ = fs::remove_file(&self.path);
    }

    /// Makes the journal at `path` and its name survive a power cut. Another thread may append meanwhile.
    ///
    /// # Errors
    /// Those of the file system.
    pub fn sync(path: &Path) -> io::Result<()> {
        File::open(path)?.sync_data()?;
        crate::sync_dir(&path.with_file_name("."))
    }
}

/// Returns the length of the frame.
/// The most bytes of a payload that are copied behind their header, to save a system call.
const MAX_COPIED_LEN: usize = 1 << 20;

fn write_frame(mut file: &File, payload: &[u8]) -> io::Result<usize> {
    let len = u32::try_from(payload.len()).map_err(io::Error::other)?;
    let header = [len, crc32fast::hash(payload)].map(u32::to_be_bytes);
    let (start, rest) = payload.split_at(payload.len().min(MAX_COPIED_LEN));
    file.write_all(&[header.as_flattened(), start].concat())?;
    file.write_all(rest)?;
    Ok(HEADER_LEN + payload.len())
}

struct Frame {
    checksum: u32,
    payload: Vec<u8>,
}

impl Frame {
    /// `None` if no complete frame follows.
    fn read(reader: &mut impl Read) -> io::Result<Option<Self>> {
        let mut header = [[0; 4]; 2];
        match reader.read_exact(header.as_flattened_mut()) {
            Err(error) if error.kind() == ErrorKind::UnexpectedEof => return Ok(None),
            read => read?,
        }
        let [len, checksum] = header.map(u32::from_be_bytes);
        // The length may be damaged, so memory is not reserved in advance.
        let mut payload = Vec::new();
        let read = reader.take(len.into()).read_to_end(&mut payload)?;
        Ok((read == len as usize).then_some(Self { checksum, payload }))
    }

    fn verified(self) -> io::Result<Vec<u8>> {
        if crc32fast::hash(&self.payload) != self.checksum {
            return Err(io::Error::new(ErrorKind::InvalidData, "wrong checksum"));
        }
        Ok(self.payload)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// The journal, and the only byte of each frame.
    fn open(path: &Path, on_damage: OnDamage) -> (io::Result<Journal>, Vec<u8>) {
        let mut payloads = Vec::new();
        let journal = Journal::open(path.to_owned(), Durability::Synced, on_damage, |payload| {
            payloads.extend(payload);
            Ok(())
        });
        (journal, payloads)
    }

    #[test]
    fn torn_and_damaged_frames() {
        let dir = tempfile::tempdir().expect("a directory");
        let path = dir.path().join("journal");
        let mut journal = open(&path, OnDamage::Fail).0.expect("created");
        journal.append(&[9]).expect("written");
        journal.replace([vec![1], vec![2]]).expect("written");
        journal.append(&[3]).expect("written");
        let mut whole = fs::read(&path).expect("read");
        let frame_len = HEADER_LEN + 1;
        for len in 2 * frame_len..whole.len() {
            fs::write(&path, &whole[..len]).expect("written");
            let mut journal = open(&path, OnDamage::Fail).0.expect("opened");
            journal.append(&[4]).expect("written");
            assert_eq!(open(&path, OnDamage::Fail).1, [1, 2, 4], "{len}");
        }

        whole[frame_len + HEADER_LEN] = 7;
        fs::write(&path, &whole).expect("written");
        assert_eq!(open(&path, OnDamage::Skip).1, [1, 3]);
        let (failed, before_damage) = open(&path, OnDamage::Fail);
        assert!(failed.is_err());
        assert_eq!(before_damage, [1]);
    }

    #[test]
    fn snapshot_is_due_at_first_after_growth_and_after_an_error() {
        let dir = tempfile::tempdir().expect("a directory");
        let mut journal = Journal::new(dir.path().join("journal"), Durability::Unsynced);
        assert!(journal.needs_snapshot(100));
        assert!(journal.append(&[1]).is_err());
        journal.replace([vec![1]]).expect("written");
        journal.append(&[2]).expect("written");
        assert!(!journal.needs_snapshot(0));
        journal.append(&[3]).expect("written");
        assert!(journal.needs_snapshot(0) && !journal.needs_snapshot(100));

        drop(dir);
        assert!(journal.replace([vec![1]]).is_err());
        assert!(journal.needs_snapshot(100));
    }
}
