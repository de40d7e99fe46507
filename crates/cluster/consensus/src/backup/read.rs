//! Reads and verifies backups.

use std::fs::File;
use std::io::{self, BufReader, Read};
use std::path::Path;

use bytes::Bytes;
use sha2::{Digest, Sha256};
use tandem_model::{Revision, VaultKeyId};

use super::{CHECKSUM_BYTES, FORMAT, MAGIC};
use crate::codec::{self, DecodeError};

/// Longer records are rejected as corrupt, as in the journal.
const MAX_ENVELOPE_BYTES: u32 = 64 << 20;

const BUFFER_BYTES: usize = 1 << 20;

/// Describes a backup.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct Summary {
    /// The name of the cluster that was backed up.
    pub cluster: String,
    /// The key that opens its secrets. `None` in saved journals.
    pub vault_key: Option<VaultKeyId>,
    /// The last revision, which is also the number of envelopes.
    pub revision: Revision,
    /// The length of the file, in bytes.
    pub bytes: u64,
}

/// Why a file cannot be used as a backup.
#[derive(Debug, thiserror::Error)]
pub enum BackupError {
    /// The file cannot be read.
    #[error("the backup cannot be read: {0}")]
    Disk(#[from] io::Error),
    /// The file was not written by Tandem.
    #[error("the file is not a backup of Tandem")]
    Foreign,
    /// A newer release wrote the file: use that release, or a later one.
    #[error(
        "the backup has format {found}, and this release reads formats up to {known}: use the release that wrote it"
    )]
    Newer {
        /// The format version in the file.
        found: u32,
        /// The highest format version that this release reads.
        known: u32,
    },
    /// The end of the file is missing. Copy the file again, or use an older backup.
    #[error("the backup is incomplete: copy the file again, or use an older backup")]
    Truncated,
    /// The checksum does not match. Copy the file again, or use an older backup.
    #[error("the backup's checksum is wrong: copy the file again, or use an older backup")]
    Broken,
    /// The file is complete, but contains an envelope that this release cannot read.
    #[error("revision {revision} of the backup: {source}")]
    Decode {
        /// The revision of the envelope.
        revision: Revision,
        /// The decoding error.
        source: DecodeError,
    },
}

/// Checks that a backup is complete and that this release can read all of it. Reads the whole file.
///
/// # Errors
/// [`BackupError`]
pub fn verify(file: &Path) -> Result<Summary, BackupError> {
    let mut reader = Reader::open(file)?;
    let mut unread = Ok(());
    while let Some((revision, envelope)) = reader.next()? {
        if unread.is_ok()
            && let Err(source) = codec::decode(envelope)
        {
            unread = Err(BackupError::Decode { revision, source });
        }
    }
    let summary = reader.finish()?;
    // Reported only if the checksum is right: otherwise the envelope itself may be corrupt.
    unread.map(|()| summary)
}

/// Reads a backup from its start.
pub(super) struct Reader {
    file: BufReader<File>,
    hash: Sha256,
    summary: Summary,
    done: u64,
}

impl Reader {
    pub(super) fn open(path: &Path) -> Result<Self, BackupError> {
        let file = File::open(path)?;
        let summary = Summary {
            cluster: String::new(),
            vault_key: None,
            revision: Revision::ZERO,
            bytes: file.metadata()?.len(),
        };
        let mut reader = Self {
            file: BufReader::with_capacity(BUFFER_BYTES, file),
            hash: Sha256::new(),
            summary,
            done: 0,
        };
        if reader.array()? != *MAGIC {
            return Err(BackupError::Foreign);
        }
        let found = u32::from_le_bytes(reader.array()?);
        if found != FORMAT {
            let known = FORMAT;
            return Err(BackupError::Newer { found, known });
        }
        reader.summary.revision = Revision(u64::from_le_bytes(reader.array()?));
        let length = u16::from_le_bytes(reader.array()?);
        let name = reader.bytes(usize::from(length))?;
        let lines = String::from_utf8(name).map_err(|_| BackupError::Broken)?;
        let (cluster, key) = lines.split_once('\n').unwrap_or((&lines, ""));
        reader.summary.cluster = cluster.to_owned();
        reader.summary.vault_key = key.parse().ok();
        Ok(reader)
    }

    /// The next envelope; `None` after the last.
    pub(super) fn next(&mut self) -> Result<Option<(Revision, Bytes)>, BackupError> {
        if self.done == self.summary.revision.0 {
            return Ok(None);
        }
        let length = u32::from_le_bytes(self.array()?);
        // The checksum comes last, so a corrupt length must be caught before memory is allocated for it.
        if length > MAX_ENVELOPE_BYTES {
            return Err(BackupError::Broken);
        }
        let envelope = self.bytes(length as usize)?;
        self.done += 1;
        Ok(Some((Revision(self.done), envelope.into())))
    }

    /// Verifies the checksum. Must be called after the last envelope was read.
    pub(super) fn finish(mut self) -> Result<Summary, BackupError> {
        let computed: [u8; CHECKSUM_BYTES] = self.hash.finalize_reset().into();
        let stored: [u8; CHECKSUM_BYTES] = self.array()?;
        // Bytes after the checksum are not covered by it, so the file must end here.
        if stored != computed || self.file.read(&mut [0])? != 0 {
            return Err(BackupError::Broken);
        }
        Ok(self.summary)
    }

    fn bytes(&mut self, length: usize) -> Result<Vec<u8>, BackupError> {
        let mut bytes = vec![0; length];
        self.fill(&mut bytes)?;
        Ok(bytes)
    }

    fn array<const N: usize>(&mut self) -> Result<[u8; N], BackupError> {
        let mut bytes = [0; N];
        self.fill(&mut bytes)?;
        Ok(bytes)
    }

    fn fill(&mut self, bytes: &mut [u8]) -> Result<(), BackupError> {
        let filled = self.file.read_exact(bytes);
        filled.map_err(|error| {
            let early = error.kind() == io::ErrorKind::UnexpectedEof;
            if early {
                BackupError::Truncated
            } else {
                BackupError::Disk(error)
            }
        })?;
        self.hash.update(&*bytes);
        Ok(())
    }
}
