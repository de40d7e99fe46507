//! The file format of snapshots and of the journal's base: a head and objects, with a checksum.
//!
//! ```text
//! "TNDMSNP1"  record(SnapshotHead)  record(Event)…  0xFFFFFFFF  SHA-256 of all bytes before it
//! record = length (u32, little-endian), bytes
//! ```

use std::fs::File;
use std::io::{self, BufReader, BufWriter, Read, Seek as _, SeekFrom, Take, Write};
use std::ops::Range;
use std::path::Path;

use prost::Message as _;
use sha2::{Digest, Sha256};

use crate::generated::raft as wire;

const MAGIC: &[u8; 8] = b"TNDMSNP1";

/// Replaces the length after the last record.
const END: u32 = u32::MAX;

/// The maximum length of a record, far above the size of any object.
const MAX_RECORD_BYTES: u32 = 64 << 20;

const BUFFER_BYTES: usize = 1 << 20;

pub(crate) struct Writer {
    file: BufWriter<File>,
    hash: Sha256,
}

impl Writer {
    pub(crate) fn create(path: &Path) -> io::Result<Self> {
        let file = BufWriter::with_capacity(BUFFER_BYTES, File::create(path)?);
        let mut writer = Self {
            file,
            hash: Sha256::new(),
        };
        writer.write(MAGIC)?;
        Ok(writer)
    }

    pub(crate) fn record(&mut self, bytes: &[u8]) -> io::Result<()> {
        let length = u32::try_from(bytes.len()).ok();
        let length = length.filter(|length| *length <= MAX_RECORD_BYTES);
        let length = length.ok_or_else(|| corrupt("an object is too large for a snapshot"))?;
        self.write(&length.to_le_bytes())?;
        self.write(bytes)
    }

    pub(crate) fn finish(mut self) -> io::Result<()> {
        self.write(&END.to_le_bytes())?;
        let checksum = self.hash.finalize();
        self.file.write_all(&checksum)?;
        let file = self
            .file
            .into_inner()
            .map_err(io::IntoInnerError::into_error)?;
        file.sync_all()
    }

    fn write(&mut self, bytes: &[u8]) -> io::Result<()> {
        self.hash.update(bytes);
        self.file.write_all(bytes)
    }
}

pub(crate) struct Reader {
    file: BufReader<Take<File>>,
    hash: Sha256,
    record: Vec<u8>,
    offset: u64,
}

impl Reader {
    pub(crate) fn open(path: &Path) -> io::Result<Self> {
        Self::open_part(path, 0..u64::MAX)
    }

    /// Reads a file that is embedded in another, as the base is in a backup.
    pub(crate) fn open_part(path: &Path, part: Range<u64>) -> io::Result<Self> {
        let mut file = File::open(path)?;
        file.seek(SeekFrom::Start(part.start))?;
        let mut reader = Self {
            file: BufReader::with_capacity(BUFFER_BYTES, file.take(part.end - part.start)),
            hash: Sha256::new(),
            record: Vec::new(),
            offset: 0,
        };
        let mut magic = [0; MAGIC.len()];
        reader.read(&mut magic)?;
        if magic != *MAGIC {
            return Err(corrupt("the file is not a snapshot of this release"));
        }
        Ok(reader)
    }

    pub(crate) fn head(&mut self) -> io::Result<wire::SnapshotHead> {
        if self.next_record()?.is_none() {
            return Err(corrupt("the snapshot has no header"));
        }
        let head = wire::SnapshotHead::decode(&*self.record);
        head.map_err(|error| io::Error::new(io::ErrorKind::InvalidData, error))
    }

    /// The position in the file at which the last record that was read ends.
    pub(crate) fn offset(&self) -> u64 {
        self.offset
    }

    /// The next record, whose bytes are not verified yet; `None` after the last.
    pub(crate) fn next_record(&mut self) -> io::Result<Option<&[u8]>> {
        let mut length = [0; 4];
        self.read(&mut length)?;
        let length = u32::from_le_bytes(length);
        if length == END {
            return Ok(None);
        }
        // The checksum comes last, so a corrupt length must be caught before memory is allocated for it.
        if length > MAX_RECORD_BYTES {
            return Err(corrupt("a record of the snapshot is too long"));
        }
        let mut record = std::mem::take(&mut self.record);
        record.resize(length as usize, 0);
        self.read(&mut record)?;
        self.record = record;
        Ok(Some(&self.record))
    }

    /// Skips the remaining records, and verifies the whole file.
    pub(crate) fn verify_rest(mut self) -> io::Result<()> {
        while self.next_record()?.is_some() {}
        self.verify_checksum()
    }

    /// Verifies the whole file after [`Self::next_record`] has returned `None`.
    pub(crate) fn verify_checksum(mut self) -> io::Result<()> {
        let mut stored = [0; 32];
        self.file.read_exact(&mut stored)?;
        let computed: [u8; 32] = self.hash.finalize().into();
        // Bytes after the checksum are not covered by it, so the file must end here.
        if stored != computed || self.file.read(&mut [0])? != 0 {
            return Err(corrupt(
                "the snapshot's checksum does not match its content",
            ));
        }
        Ok(())
    }

    fn read(&mut self, bytes: &mut [u8]) -> io::Result<()> {
        let filled = self.file.read_exact(bytes);
        filled.map_err(|error| {
            let early = error.kind() == io::ErrorKind::UnexpectedEof;
            if early {
                corrupt("the snapshot is incomplete")
            } else {
                error
            }
        })?;
        self.hash.update(&*bytes);
        self.offset += bytes.len() as u64;
        Ok(())
    }
}

pub(crate) fn corrupt(what: &'static str) -> io::Error {
    io::Error::new(io::ErrorKind::InvalidData, what)
}
