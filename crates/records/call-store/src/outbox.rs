//! The outbox: a queue on disk of the *entries*, or changes, that a database or the replica still lacks. It survives a
//! crash and an absent database.
//!
//! One thread appends numbered rows, each with a batch of entries. Three readers follow at their own positions: the
//! node's SQLite database (`local`), PostgreSQL (`postgres`) and the sender of copies (`copied`). A row is deleted when
//! all three have passed it.

use std::path::{Path, PathBuf};

use tandem_wire::internal as wire;
use tandem_wire::internal::record_entry::Change;

use crate::StoreError;
use crate::codec::entries::{EncodedEntries, decode_row};
use crate::gaps::{EPOCH, GapCause, GapFiles};
use crate::sql::{DamagedFile, Sql as _, Sqlite, Value, check_space, copy_table};

/// The usual bytes after which a read ends. It bounds the memory, and a request to the second node.
pub(crate) const READ_BYTES: usize = 1 << 20;
/// The number of free pages above which an empty file is shrunk. That is 64 MiB.
const MAX_FREE_PAGES: u64 = 16_384;

const SCHEMA: &str = "PRAGMA cache_size = -512;
    CREATE TABLE IF NOT EXISTS outbox (sequence INTEGER PRIMARY KEY, is_copy INTEGER NOT NULL, entries BLOB NOT NULL);
    CREATE TABLE IF NOT EXISTS positions (id INTEGER PRIMARY KEY, local INTEGER, postgres INTEGER, copied INTEGER);";

/// The last row that was written, and the last that each reader is done with.
#[derive(Clone, Copy, PartialEq, Eq, Default, Debug)]
pub(crate) struct Positions {
    pub(crate) head: u64,
    pub(crate) local: u64,
    pub(crate) postgres: u64,
    pub(crate) copied: u64,
}

impl Positions {
    /// The last row that all readers are done with.
    pub(crate) fn tail(&self) -> u64 {
        self.local.min(self.postgres).min(self.copied)
    }
}

/// Entries that were written together.
#[derive(Clone, PartialEq, Default, Debug)]
pub(crate) struct Pending {
    pub(crate) sequence: u64,
    /// In the order in which they must be applied.
    pub(crate) entries: Vec<wire::RecordEntry>,
}

/// The rows that a reader needs. The others read as empty.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(crate) enum Rows {
    All,
    /// Not those from other nodes, which need no further copy.
    Own,
}

/// Whether an entry concerns every database, wherever its writer's records are: a heartbeat, which has no change, or a
/// deletion.
pub(crate) fn is_for_all_databases(entry: &wire::RecordEntry) -> bool {
    matches!(
        entry.change,
        None | Some(
            Change::ErasedNumber(_) | Change::DeletedRecording(_) | Change::DeletedOrphan(_)
        )
    )
}

/// The file `outbox.db`.
#[derive(Clone)]
pub(crate) struct OutboxFile {
    dir: PathBuf,
    path: PathBuf,
}

impl OutboxFile {
    pub(crate) fn in_dir(dir: &Path) -> Self {
        Self {
            dir: dir.to_owned(),
            path: dir.join("outbox.db"),
        }
    }

    /// Opens the file for its one writer. A damaged one is replaced by one with its readable rows, which are
    /// all applied again.
    pub(crate) fn open(&self) -> Result<Outbox, StoreError> {
        let open = || {
            let mut sqlite = Sqlite::for_writing(&self.path)?;
            sqlite.script(SCHEMA)?;
            if let Some(file) = DamagedFile::beside(&self.path) {
                file.finish(|damaged| copy_table(damaged, &mut sqlite, "outbox"))?;
            }
            Ok(Outbox {
                dir: self.dir.clone(),
                sqlite,
            })
        };
        match open() {
            Err(StoreError::Damaged) => self.set_aside().and_then(|()| open()),
            opened => opened,
        }
    }

    pub(crate) fn gaps(&self) -> GapFiles {
        GapFiles::in_dir(&self.dir)
    }

    pub(crate) fn set_aside(&self) -> Result<(), StoreError> {
        self.gaps().note(GapCause::Damaged, EPOCH);
        DamagedFile::set_aside(&self.path)
    }

    /// The next rows after `position`, up to `head` or until they have `max_bytes`. The last one tells the new position.
    ///
    /// A row that is missing or damaged reads as empty, because it must not stop the later ones.
    pub(crate) fn read(
        &self,
        position: u64,
        head: u64,
        wanted: Rows,
        max_bytes: usize,
    ) -> Result<Vec<Pending>, StoreError> {
        let mut sqlite = Sqlite::for_reading(&self.path)?;
        let mut rows = Vec::new();
        let mut bytes = 0;
        for sequence in position + 1..=head {
            let select = "SELECT iif(is_copy AND $2, x'', entries) AS entries FROM outbox WHERE sequence = $1";
            let found = match sqlite.query(select, &[sequence.into(), (wanted == Rows::Own).into()])
            {
                Err(StoreError::Damaged) => Vec::new(),
                found => found?,
            };
            let octets = found.first().map(|row| row.blob("entries"));
            bytes += octets.as_ref().map_or(0, bytes::Bytes::len);
            let entries = octets.and_then(decode_row);
            if entries.is_none() {
                self.gaps().note(GapCause::Damaged, EPOCH);
                tracing::error!(
                    sequence,
                    "entries of the outbox of call records are lost: check the disk"
                );
            }
            rows.push(Pending {
                sequence,
                entries: entries.unwrap_or_default(),
            });
            if bytes >= max_bytes {
                break;
            }
        }
        Ok(rows)
    }
}

/// The connection of the writer.
pub(crate) struct Outbox {
    dir: PathBuf,
    sqlite: Sqlite,
}

impl Outbox {
    pub(crate) fn positions(&mut self) -> Result<Positions, StoreError> {
        let rows = self
            .sqlite
            .query("SELECT local, postgres, copied FROM positions", &[])?;
        let before_first = self
            .sqlite
            .number("SELECT min(sequence) - 1 FROM outbox", &[])?
            .unwrap_or(0);
        let position = |column| rows.first().map_or(before_first, |row| row.number(column));
        let last_row = self
            .sqlite
            .number("SELECT max(sequence) FROM outbox", &[])?;
        Ok(Positions {
            // An empty outbox has three equal positions.
            head: last_row.unwrap_or(position("local")),
            local: position("local"),
            postgres: position("postgres"),
            copied: position("copied"),
        })
    }

    /// Appends entries after the head, saves the positions, and deletes the rows that nobody needs. Returns the new head.
    pub(crate) fn write(
        &mut self,
        entries: &EncodedEntries,
        is_copy: bool,
        positions: Positions,
    ) -> Result<u64, StoreError> {
        if !entries.is_empty() {
            self.check_space()?;
        }
        let rows: Vec<_> = (positions.head + 1..)
            .zip(&entries.rows)
            .map(|(sequence, octets)| {
                vec![sequence.into(), is_copy.into(), Value::Blob(octets.clone())]
            })
            .collect();
        let saved = [positions.local, positions.postgres, positions.copied];
        self.sqlite.begin()?;
        self.sqlite.execute(
            "DELETE FROM outbox WHERE sequence <= $1",
            vec![positions.tail().into()],
        )?;
        self.sqlite
            .execute_each("REPLACE INTO outbox VALUES ($1, $2, $3)", &rows)?;
        self.sqlite.execute(
            "REPLACE INTO positions VALUES (1, $1, $2, $3)",
            saved.map(Value::from).into(),
        )?;
        self.sqlite.commit()?;
        Ok(positions.head + rows.len() as u64)
    }

    pub(crate) fn check_space(&self) -> Result<(), StoreError> {
        check_space(&self.dir)
    }

    /// The bytes of the entries that wait.
    pub(crate) fn size(&mut self) -> Result<u64, StoreError> {
        self.sqlite.used_bytes()
    }

    /// Whether a long wait has left much free space in the file.
    pub(crate) fn is_bloated(&mut self) -> Result<bool, StoreError> {
        let free_pages = self.sqlite.number("PRAGMA freelist_count", &[])?;
        Ok(free_pages > Some(MAX_FREE_PAGES))
    }

    /// Writes the file anew, without the remains of deleted rows.
    pub(crate) fn compact(&mut self) -> Result<(), StoreError> {
        self.sqlite
            .script("VACUUM; PRAGMA wal_checkpoint(TRUNCATE);")
    }
}
