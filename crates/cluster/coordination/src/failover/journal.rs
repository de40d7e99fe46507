//! Keeps the copies of calls on disk, so that a restarted node can continue them. Unrelated to the log's journal.

use std::fs::{self, File};
use std::io::{self, Write as _};
use std::path::{Path, PathBuf};

use bytes::{Buf as _, Bytes};
use tandem_control_plane::Vault;
use tandem_failover::{Batch, Recovered};

use super::{CallCopies, from_wire, to_wire};

/// The file is compacted when it has grown to twice its length after the last compaction, plus this many octets.
const COMPACTION_SLACK: usize = 4 << 20;

/// The file with the copies of this node's calls: encrypted batches, each after its length in four octets.
///
/// All methods block. The file is never synced: the kernel keeps the writes of a killed process, and callers do not wait
/// for a machine to boot.
pub(super) struct Journal {
    path: PathBuf,
    vault: Vault,
    /// `None` at first, and after an error.
    file: Option<File>,
    /// Octets that may be appended before the next compaction.
    room: usize,
}

impl Journal {
    pub(super) fn new(path: PathBuf, vault: Vault) -> Self {
        Self {
            path,
            vault,
            file: None,
            room: 0,
        }
    }

    /// Returns the calls in a file, and the time since its last write. Ignores an incomplete last batch.
    ///
    /// # Errors
    /// Also for a damaged batch, because it may contain the end of any call.
    pub(super) fn read(path: &Path, vault: &Vault) -> io::Result<Recovered> {
        let mut recovered = Recovered::default();
        recovered.age = fs::metadata(path)?
            .modified()?
            .elapsed()
            .unwrap_or_default();
        let mut rest = Bytes::from(fs::read(path)?);
        while let Ok(length) = rest.try_get_u32()
            && length as usize <= rest.len()
        {
            let batch = from_wire::batch(rest.split_to(length as usize), vault);
            recovered.apply(batch.map_err(io::Error::other)?);
        }
        Ok(recovered)
    }

    /// Writes the next batch of changes. Without changes, an empty batch records that the calls still last.
    ///
    /// # Errors
    /// The file is then removed, because it would bring back calls that end from now on.
    pub(super) fn write(&mut self, copies: &CallCopies) -> io::Result<()> {
        let written = match self.file.as_ref().filter(|_| self.room > 0) {
            Some(file) => {
                let batch = copies.protocol().next_disk_batch();
                self.append(file, batch)
                    .map(|octets| self.room = self.room.saturating_sub(octets))
            }
            None => self.replace(copies),
        };
        if written.is_err() {
            self.file = None;
            for path in [&self.path, &self.temporary()] {
                // The file may not exist.
                let _ = fs::remove_file(path);
            }
        }
        written
    }

    fn replace(&mut self, copies: &CallCopies) -> io::Result<()> {
        // The lock is released before any I/O, because the gateway takes it to save calls.
        let batches: Vec<Batch> = {
            let mut protocol = copies.protocol();
            protocol.restart_disk();
            let next = || (!protocol.is_disk_up_to_date()).then(|| protocol.next_disk_batch());
            std::iter::from_fn(next).collect()
        };
        // Not `tandem_disk`, whose sync would delay the ends of calls.
        let file = File::create(self.temporary())?;
        let octets = batches
            .into_iter()
            .map(|batch| self.append(&file, batch))
            .sum::<io::Result<usize>>()?;
        fs::rename(self.temporary(), &self.path)?;
        self.file = Some(file);
        self.room = octets + COMPACTION_SLACK;
        Ok(())
    }

    /// Returns the number of written octets.
    fn append(&self, mut file: &File, batch: Batch) -> io::Result<usize> {
        let sealed = to_wire::batch(batch, &self.vault);
        let length = u32::try_from(sealed.len()).map_err(io::Error::other)?;
        let frame = [&length.to_be_bytes()[..], &sealed].concat();
        file.write_all(&frame)?;
        Ok(frame.len())
    }

    fn temporary(&self) -> PathBuf {
        self.path.with_extension("new")
    }
}
