//! Keeps this node's records on disk, so that its phones stay reachable after a restart. Unrelated to the log's journal.
//!
//! A *record* has the bindings, calls and waiting messages of one account. Its calls are not stored.

use std::io;
use std::path::{Path, PathBuf};

use prost::Message as _;
use tandem_disk::{Durability, Journal, OnDamage};
use tandem_model::Sealed;
use tandem_registrar::Cursor;
use tandem_telemetry::now;
use tandem_wire::internal as wire;

use super::{PhoneRegistry, from_wire, to_wire};

/// How much the file may grow beyond twice its last snapshot, in bytes.
const COMPACTION_SLACK: usize = 4 << 20;

/// The file of phones: encrypted frames of changed records. All methods block.
pub(super) struct PhoneFile {
    journal: Journal,
    /// The changes that the file has.
    cursor: Cursor,
}

impl PhoneFile {
    pub(super) fn new(path: PathBuf) -> Self {
        Self {
            journal: Journal::new(path, Durability::Synced),
            cursor: Cursor::default(),
        }
    }

    /// Gives the registry the records of a file, if there is one.
    ///
    /// # Errors
    /// Also for a damaged frame. The registry keeps the frames before it: a call to a binding that was removed later
    /// does less harm than no calls to any phone.
    pub(super) fn restore(path: &Path, registry: &PhoneRegistry) -> io::Result<()> {
        if !path.try_exists()? {
            return Ok(());
        }
        Journal::read(path, OnDamage::Fail, |frame| restore_frame(frame, registry))?;
        Ok(())
    }

    /// Writes all changes so far, and returns the number of the last one.
    ///
    /// # Errors
    /// The next write then begins a new file.
    pub(super) fn write(&mut self, registry: &PhoneRegistry) -> io::Result<u64> {
        if self.journal.needs_snapshot(COMPACTION_SLACK) {
            self.cursor = Cursor::default();
            self.journal.replace(frames(&mut self.cursor, registry))?;
        } else {
            for frame in frames(&mut self.cursor, registry) {
                self.journal.append(&frame)?;
            }
        }
        Ok(self.cursor.since)
    }
}

fn restore_frame(sealed: Vec<u8>, registry: &PhoneRegistry) -> io::Result<()> {
    let frame = registry
        .plane
        .vault()
        .open_phones(&Sealed(sealed.into()))
        .map_err(io::Error::other)?;
    let frame = wire::StoredPhones::decode(&frame[..])?;
    let directory = registry.directory();
    for (id, record) in from_wire::stored(&frame) {
        registry.with_locations(|locations| locations.restore(&id, record, &directory));
    }
    Ok(())
}

/// The changes after the cursor, a page in each frame.
fn frames(cursor: &mut Cursor, registry: &PhoneRegistry) -> Vec<Vec<u8>> {
    let mut frames = Vec::new();
    loop {
        let frame = to_wire::stored(&registry.read_page(cursor), now());
        if !frame.records.is_empty() {
            let sealed = registry.plane.vault().seal_phones(&frame.encode_to_vec());
            frames.push(sealed.0.to_vec());
        }
        // The cursor returns to the first shard after the last page.
        if cursor.shard == 0 {
            return frames;
        }
    }
}
