//! Writes backups. A backup is one file with every envelope (the events of one revision) of the journal, and after a cut
//! with its base. `backup/mod.rs` shows the format.

use std::collections::VecDeque;
use std::fs::File;
use std::io::{self, Read as _, Write};

use bytes::Bytes;
use sha2::{Digest, Sha256};
use tandem_model::{Revision, VaultKeyId};

use super::{FORMAT_WHOLE, FORMAT_WITH_BASE, MAGIC, PART_BYTES, PART_ENVELOPES};
use crate::store::Journal;
use crate::store::journal::{Records, files_of, path_of};

/// A backup of the history up to a fixed revision. Its parts are read on demand, while the node records later changes.
///
/// Buffers about 1 MiB. It opens all files at its start, so a later cut neither breaks the backup nor waits for it, and
/// a slow download does not delay the node's shutdown.
pub struct Backup {
    revision: Revision,
    /// The journal's base, until it is read to its end.
    base: Option<File>,
    /// The file of the journal that is being read.
    records: Option<Records>,
    later_files: VecDeque<File>,
    /// The last revision that was returned, or that the base has.
    done: u64,
    hash: Sha256,
    next: Next,
}

/// The content of the next part.
enum Next {
    Head(Vec<u8>),
    Base(File),
    Envelopes,
    Checksum,
    Nothing,
}

impl Backup {
    pub(crate) fn open(
        journal: &Journal,
        revision: Revision,
        cluster: &str,
        key: Option<VaultKeyId>,
    ) -> io::Result<Self> {
        journal.flush()?;
        let _pinned = journal.pin();
        let cut = journal.cut();
        // Just after a restart, the base may be ahead of the applied revision.
        let revision = revision.max(cut.revision);
        let later_files = files_of(journal.dir())?
            .into_iter()
            .filter(|first| (cut.revision.next().0..=revision.0).contains(first))
            .map(|first| File::open(path_of(journal.dir(), first)))
            .collect::<io::Result<_>>()?;
        let base = journal
            .base()
            .map(|_| File::open(journal.base_path()))
            .transpose()?;
        let format = if base.is_some() {
            FORMAT_WITH_BASE
        } else {
            FORMAT_WHOLE
        };
        let mut head = head(format, revision, cluster, key);
        if let Some(base) = &base {
            head.extend(cut.revision.0.to_le_bytes());
            head.push(cut.keeps_envelope.into());
            head.extend(base.metadata()?.len().to_le_bytes());
        }
        Ok(Self {
            revision,
            base,
            records: None,
            later_files,
            done: cut.revision.0,
            hash: Sha256::new(),
            next: Next::Head(head),
        })
    }

    /// The last revision of the backup.
    #[must_use]
    pub fn revision(&self) -> Revision {
        self.revision
    }

    /// The next part of the file, about 1 MiB; `None` after the last. Reads the disk.
    ///
    /// # Errors
    /// Any I/O error. The parts returned before are then not a valid backup.
    pub fn next_part(&mut self) -> io::Result<Option<Bytes>> {
        // After an error the state stays `Nothing`, so an incomplete backup never gets a checksum.
        let part = match std::mem::replace(&mut self.next, Next::Nothing) {
            Next::Head(head) => head,
            Next::Base(base) => self.base_part(base)?,
            Next::Envelopes => self.envelopes()?,
            Next::Checksum => {
                let checksum = self.hash.finalize_reset();
                return Ok(Some(Bytes::copy_from_slice(&checksum)));
            }
            Next::Nothing => return Ok(None),
        };
        self.hash.update(&part);
        self.next = if let Some(base) = self.base.take() {
            Next::Base(base)
        } else if self.done < self.revision.0 {
            Next::Envelopes
        } else {
            Next::Checksum
        };
        Ok(Some(part.into()))
    }

    /// Writes the whole file.
    ///
    /// # Errors
    /// The errors of [`Self::next_part`] and of the writer.
    pub fn write_to(mut self, to: &mut impl Write) -> io::Result<()> {
        while let Some(part) = self.next_part()? {
            to.write_all(&part)?;
        }
        Ok(())
    }

    fn base_part(&mut self, base: File) -> io::Result<Vec<u8>> {
        let mut part = Vec::new();
        (&base).take(PART_BYTES as u64).read_to_end(&mut part)?;
        self.base = (part.len() == PART_BYTES).then_some(base);
        Ok(part)
    }

    fn envelopes(&mut self) -> io::Result<Vec<u8>> {
        let last = self.revision.0.min(self.done + PART_ENVELOPES as u64);
        let mut part = Vec::new();
        while self.done < last && part.len() < PART_BYTES {
            let envelope = self.read_envelope(self.done + 1)?;
            let length = u32::try_from(envelope.len()).expect("the journal bounds an envelope");
            part.extend(length.to_le_bytes());
            part.extend_from_slice(&envelope);
            self.done += 1;
        }
        Ok(part)
    }

    fn read_envelope(&mut self, wanted: u64) -> io::Result<Bytes> {
        loop {
            while let Some(records) = &mut self.records
                && let Some((revision, envelope)) = records.next()?
            {
                if revision == wanted {
                    return Ok(envelope);
                }
            }
            let Some(file) = self.later_files.pop_front() else {
                let text = format!("the journal has no revision {wanted}");
                return Err(io::Error::new(io::ErrorKind::InvalidData, text));
            };
            self.records = Some(Records::from_file(file));
        }
    }
}

/// Encodes the start of the file. Its name field has the cluster's name and, on a second line, the id of the vault key
/// that opens the backup's secrets.
fn head(format: u32, revision: Revision, cluster: &str, key: Option<VaultKeyId>) -> Vec<u8> {
    let lines = key.map_or_else(|| cluster.to_owned(), |key| format!("{cluster}\n{key}"));
    // The length must fit into a `u16`. Nothing is cut off in practice, because the configuration allows only much
    // shorter cluster names.
    let mut name = lines.as_bytes();
    name = &name[..name.len().min(usize::from(u16::MAX))];
    let length = name.len() as u16;
    let mut head = MAGIC.to_vec();
    head.extend(format.to_le_bytes());
    head.extend(revision.0.to_le_bytes());
    head.extend(length.to_le_bytes());
    head.extend(name);
    head
}
