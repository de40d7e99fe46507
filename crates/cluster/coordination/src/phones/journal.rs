//! Keeps this node's records on disk, so that its phones stay reachable after a restart. Unrelated to the log's journal.

use std::fs::File;
use std::io::{self, BufReader, Read, Write as _};
use std::path::{Path, PathBuf};

use prost::Message as _;
use tandem_model::{Sealed, Timestamp};
use tandem_registrar::Cursor;
use tandem_telemetry::now;
use tandem_wire::internal as wire;

use super::{PhoneRegistry, from_wire, to_wire};

/// The file is compacted when it has grown to twice its length after the last compaction, plus this many octets.
const COMPACTION_SLACK: usize = 4 << 20;

/// The file of phones: encrypted frames of changed records, each after its length in four octets.
///
/// All methods block. Appended frames are not synced: the kernel keeps the writes of a killed process.
pub(super) struct Journal {
    path: PathBuf,
    /// Octets that may be appended before the next compaction. 0 at first, and after an error.
    room: usize,
    /// The changes that the file has.
    cursor: Cursor,
}

impl Journal {
    pub(super) fn new(path: PathBuf) -> Self {
        Self {
            path,
            room: 0,
            cursor: Cursor::default(),
        }
    }

    /// Gives the registry the records of a file, if there is one. Ignores an incomplete last frame.
    ///
    /// # Errors
    /// Also for a damaged frame. The registry keeps the frames before it: a call to a binding that was removed later
    /// does less harm than no calls to any phone.
    pub(super) fn restore(path: &Path, registry: &PhoneRegistry) -> io::Result<()> {
        let mut file = match File::open(path) {
            Ok(file) => BufReader::new(file),
            Err(error) if error.kind() == io::ErrorKind::NotFound => return Ok(()),
            Err(error) => return Err(error),
        };
        let directory = registry.directory();
        while let Some(sealed) = read_frame(&mut file)? {
            let frame = registry
                .plane
                .vault()
                .open_phones(&sealed)
                .map_err(io::Error::other)?;
            let frame = wire::StoredPhones::decode(&frame[..]).map_err(io::Error::other)?;
            let written_at = Timestamp {
                unix_nanos: frame.written_at,
            };
            for (id, record) in from_wire::records(&frame.records, written_at) {
                registry.with_locations(|locations| locations.restore(&id, record, &directory));
            }
        }
        Ok(())
    }

    /// Writes all changes so far, and returns the number of the last one.
    ///
    /// # Errors
    /// The next call then writes a new file.
    pub(super) fn write(&mut self, registry: &PhoneRegistry) -> io::Result<u64> {
        // Taken, so that an error leaves no room, and the next write replaces the file.
        let room = std::mem::take(&mut self.room);
        self.room = if room > 0 {
            let mut file = File::options().append(true).open(&self.path)?;
            room.saturating_sub(append(&mut file, &mut self.cursor, registry)?)
        } else {
            self.compact(registry)? + COMPACTION_SLACK
        };
        Ok(self.cursor.since)
    }

    /// Returns the length of the new file.
    fn compact(&mut self, registry: &PhoneRegistry) -> io::Result<usize> {
        self.cursor = Cursor::default();
        let temporary = self.path.with_extension("new");
        let mut octets = 0;
        tandem_disk::replace_via(&self.path, &temporary, |file| {
            octets = append(file, &mut self.cursor, registry)?;
            Ok(())
        })?;
        Ok(octets)
    }
}

/// Writes the changes after the cursor, a page in each frame. Returns the number of octets.
fn append(file: &mut File, cursor: &mut Cursor, registry: &PhoneRegistry) -> io::Result<usize> {
    let mut octets = 0;
    loop {
        let written_at = now();
        let mut records = to_wire::records(&registry.read_page(cursor), written_at);
        // The calls that survive a restart report their dialogs again.
        records.iter_mut().for_each(|record| record.dialogs.clear());
        if !records.is_empty() {
            let frame = wire::StoredPhones {
                written_at: written_at.unix_nanos,
                records,
            };
            let sealed = registry.plane.vault().seal_phones(&frame.encode_to_vec()).0;
            let length = u32::try_from(sealed.len()).map_err(io::Error::other)?;
            let frame = [&length.to_be_bytes()[..], &sealed[..]].concat();
            file.write_all(&frame)?;
            octets += frame.len();
        }
        if cursor.shard == 0 {
            return Ok(octets);
        }
    }
}

/// `None` at the end of the file, and for a frame that a crash has cut short.
fn read_frame(file: &mut impl Read) -> io::Result<Option<Sealed>> {
    let mut length = [0; 4];
    match file.read_exact(&mut length) {
        Err(error) if error.kind() == io::ErrorKind::UnexpectedEof => return Ok(None),
        result => result?,
    }
    let length = u32::from_be_bytes(length);
    // The buffer grows with the octets that are there, because the length may be damaged.
    let mut sealed = Vec::new();
    file.take(length.into()).read_to_end(&mut sealed)?;
    Ok((sealed.len() == length as usize).then(|| Sealed(sealed.into())))
}
