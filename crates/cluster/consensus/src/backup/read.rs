//! Reads and verifies backups.

use std::fs::File;
use std::io::{self, BufReader, Read, Seek as _, Write};
use std::ops::Range;
use std::path::Path;

use bytes::Bytes;
use sha2::{Digest, Sha256};
use tandem_catalog::Cut;
use tandem_model::{Revision, VaultKeyId};

use super::{CHECKSUM_BYTES, FORMAT_WHOLE, FORMAT_WITH_BASE, MAGIC};
use crate::codec::{self, DecodeError, StoredEnvelope};
use crate::store::record_file;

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
    /// The beginning of its history; the default if that was never compacted.
    pub cut: Cut,
    /// The last revision.
    pub revision: Revision,
    /// The length of the file, in bytes.
    pub bytes: u64,
}

impl Summary {
    /// The number of revisions that the restored history lists.
    #[must_use]
    pub fn envelopes(&self) -> u64 {
        self.revision.0 - self.cut.revision.0 + u64::from(self.cut.keeps_envelope)
    }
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
    let base = reader.copy_base(&mut io::sink())?;
    let mut unread = Ok(());
    while let Some((revision, envelope)) = reader.next()? {
        if unread.is_ok()
            && let Err(source) = StoredEnvelope::decode(envelope)
        {
            unread = Err(BackupError::Decode { revision, source });
        }
    }
    let summary = reader.finish()?;
    // Reported only if the checksum is right: otherwise the envelope itself may be corrupt.
    unread?;
    if !base.is_empty() {
        verify_base(file, base, summary.cut)?;
    }
    Ok(summary)
}

/// Checks the base by its own checksum, which shows damage from before the backup, and decodes its objects.
fn verify_base(file: &Path, part: Range<u64>, cut: Cut) -> Result<(), BackupError> {
    let revision = cut.revision;
    let mut reader = record_file::Reader::open_part(file, part)?;
    let head = reader.head()?;
    let keeps_envelope = head.base.map(|base| !base.envelope.is_empty());
    if head.revision != revision.0 || keeps_envelope != Some(cut.keeps_envelope) {
        return Err(BackupError::Broken);
    }
    while let Some(object) = reader.next_record()? {
        codec::decode_object(object).map_err(|source| BackupError::Decode { revision, source })?;
    }
    Ok(reader.verify_checksum()?)
}

/// Reads a backup from its start.
pub(super) struct Reader {
    file: BufReader<File>,
    hash: Sha256,
    summary: Summary,
    /// The length of the base; 0 without one.
    base_bytes: u64,
    done: u64,
}

impl Reader {
    pub(super) fn open(path: &Path) -> Result<Self, BackupError> {
        let file = File::open(path)?;
        let summary = Summary {
            cluster: String::new(),
            vault_key: None,
            cut: Cut::default(),
            revision: Revision::ZERO,
            bytes: file.metadata()?.len(),
        };
        let mut reader = Self {
            file: BufReader::with_capacity(BUFFER_BYTES, file),
            hash: Sha256::new(),
            summary,
            base_bytes: 0,
            done: 0,
        };
        if reader.array()? != *MAGIC {
            return Err(BackupError::Foreign);
        }
        let found = u32::from_le_bytes(reader.array()?);
        if ![FORMAT_WHOLE, FORMAT_WITH_BASE].contains(&found) {
            let known = FORMAT_WITH_BASE;
            return Err(BackupError::Newer { found, known });
        }
        reader.summary.revision = Revision(u64::from_le_bytes(reader.array()?));
        let length = u16::from_le_bytes(reader.array()?);
        let name = reader.bytes(usize::from(length))?;
        let lines = String::from_utf8(name).map_err(|_| BackupError::Broken)?;
        let (cluster, key) = lines.split_once('\n').unwrap_or((&lines, ""));
        reader.summary.cluster = cluster.to_owned();
        reader.summary.vault_key = key.parse().ok();
        if found == FORMAT_WITH_BASE {
            reader.read_base_head()?;
        }
        Ok(reader)
    }

    fn read_base_head(&mut self) -> Result<(), BackupError> {
        self.done = u64::from_le_bytes(self.array()?);
        self.summary.cut = Cut {
            revision: Revision(self.done),
            keeps_envelope: u8::from_le_bytes(self.array()?) != 0,
        };
        self.base_bytes = u64::from_le_bytes(self.array()?);
        if self.done > self.summary.revision.0 || self.base_bytes == 0 {
            return Err(BackupError::Broken);
        }
        Ok(())
    }

    pub(super) fn has_base(&self) -> bool {
        self.base_bytes > 0
    }

    /// Copies the base, and returns its place in the file. A base must be read before the first envelope.
    pub(super) fn copy_base(&mut self, to: &mut impl Write) -> Result<Range<u64>, BackupError> {
        if !self.has_base() {
            return Ok(Range::default());
        }
        let start = self.file.stream_position()?;
        let mut left = self.base_bytes;
        while left > 0 {
            let part = self.bytes(left.min(BUFFER_BYTES as u64) as usize)?;
            to.write_all(&part)?;
            left -= part.len() as u64;
        }
        Ok(start..start + self.base_bytes)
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
