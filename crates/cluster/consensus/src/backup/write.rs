//! Writes backups. A backup is one file with every envelope (the events of one revision) from revision 1 on, copied
//! from the journal. `backup/mod.rs` shows the format: a head, the envelopes, and a checksum.

use std::io::{self, Write};
use std::sync::{Arc, Weak};

use bytes::Bytes;
use sha2::{Digest, Sha256};
use tandem_model::{Revision, VaultKeyId};

use super::{FORMAT, MAGIC, PART_BYTES, PART_ENVELOPES};
use crate::store::{Cursor, Journal};

/// A backup of all revisions up to a fixed one. Its parts are read on demand, while the node records later changes.
///
/// Buffers about 1 MiB. It holds the journal by a weak reference, so a slow download does not delay the node's
/// shutdown; the next part fails instead.
pub struct Backup {
    revision: Revision,
    journal: Weak<Journal>,
    cursor: Cursor,
    /// The last revision that was returned.
    done: u64,
    hash: Sha256,
    next: Next,
}

/// The content of the next part.
enum Next {
    Head(Vec<u8>),
    Envelopes,
    Checksum,
    Nothing,
}

impl Backup {
    pub(crate) fn new(
        journal: &Arc<Journal>,
        revision: Revision,
        cluster: &str,
        key: Option<VaultKeyId>,
    ) -> Self {
        Self {
            revision,
            journal: Arc::downgrade(journal),
            cursor: Cursor::at(Revision(1)),
            done: 0,
            hash: Sha256::new(),
            next: Next::Head(head(revision, cluster, key)),
        }
    }

    /// The last revision of the backup.
    #[must_use]
    pub fn revision(&self) -> Revision {
        self.revision
    }

    /// The next part of the file, about 1 MiB; `None` after the last. Reads the disk.
    ///
    /// # Errors
    /// Any I/O error, also when the log was shut down. The parts returned before are then not a valid backup.
    pub fn next_part(&mut self) -> io::Result<Option<Bytes>> {
        // After an error the state stays `Nothing`, so an incomplete backup never gets a checksum.
        let part = match std::mem::replace(&mut self.next, Next::Nothing) {
            Next::Head(head) => head,
            Next::Envelopes => self.envelopes()?,
            Next::Checksum => {
                let checksum = self.hash.finalize_reset();
                return Ok(Some(Bytes::copy_from_slice(&checksum)));
            }
            Next::Nothing => return Ok(None),
        };
        self.hash.update(&part);
        self.next = if self.done < self.revision.0 {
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

    fn envelopes(&mut self) -> io::Result<Vec<u8>> {
        let journal = self.journal.upgrade();
        let journal = journal.ok_or_else(|| io::Error::other("the log was shut down"))?;
        let left = usize::try_from(self.revision.0 - self.done).unwrap_or(usize::MAX);
        let limit = left.min(PART_ENVELOPES);
        let envelopes = self.cursor.read(&journal, limit, PART_BYTES)?;
        let Some((last, _)) = envelopes.last() else {
            let text = format!("the journal has no revision {}", self.done + 1);
            return Err(io::Error::new(io::ErrorKind::InvalidData, text));
        };
        self.done = last.0;
        let mut part = Vec::new();
        for (_, envelope) in envelopes {
            let length = u32::try_from(envelope.len()).expect("the journal bounds an envelope");
            part.extend(length.to_le_bytes());
            part.extend(envelope);
        }
        Ok(part)
    }
}

/// Encodes the start of the file. Its name field has the cluster's name and, on a second line, the id of the vault key
/// that opens the backup's secrets.
fn head(revision: Revision, cluster: &str, key: Option<VaultKeyId>) -> Vec<u8> {
    let lines = key.map_or_else(|| cluster.to_owned(), |key| format!("{cluster}\n{key}"));
    // The length must fit into a `u16`. Nothing is cut off in practice, because the configuration allows only much
    // shorter cluster names.
    let mut name = lines.as_bytes();
    name = &name[..name.len().min(usize::from(u16::MAX))];
    let length = name.len() as u16;
    let mut head = MAGIC.to_vec();
    head.extend(FORMAT.to_le_bytes());
    head.extend(revision.0.to_le_bytes());
    head.extend(length.to_le_bytes());
    head.extend(name);
    head
}
