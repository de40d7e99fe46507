//! A connection to a file of SQLite.

use std::fs;
use std::io;
use std::path::Path;
use std::sync::Arc;
use std::time::{Duration, Instant};

use bytes::Bytes;
use rusqlite::types::{Assign, ValueRef};
use rusqlite::{CachedStatement, Connection, OpenFlags, ToSql, params_from_iter};

use super::{Dialect, Row, Sql, Value};
use crate::StoreError;

/// How long a statement waits for the lock of another connection.
const BUSY_TIMEOUT: Duration = Duration::from_secs(1);
/// The number of SQLite's instructions between two looks at the deadline.
const DEADLINE_INTERVAL: i32 = 20_000;
/// The number of prepared statements that a connection keeps.
const CACHED_STATEMENTS: usize = 64;
/// Space that is left to the replicated log, so that trunks and rules can still change.
const RESERVED_BYTES: u64 = 64 << 20;

pub(crate) struct Sqlite(Connection);

impl Sqlite {
    /// Opens or creates a file. Each transaction is on disk when it ends, and readers do not wait for it.
    pub(crate) fn for_writing(path: &Path) -> Result<Self, StoreError> {
        path.parent().map(fs::create_dir_all).transpose()?;
        let mut sqlite = Self::new(Connection::open(path)?)?;
        // Only a new file can get `auto_vacuum`. Setting it again would need the lock for writing.
        if sqlite.number("PRAGMA page_count", &[])? == Some(0) {
            sqlite.script("PRAGMA auto_vacuum = INCREMENTAL")?;
        }
        sqlite.script(
            "PRAGMA journal_mode = WAL; PRAGMA synchronous = FULL; PRAGMA journal_size_limit = 16000000;",
        )?;
        Ok(sqlite)
    }

    /// Opens a file that exists.
    pub(crate) fn for_reading(path: &Path) -> Result<Self, StoreError> {
        let flags = OpenFlags::SQLITE_OPEN_READ_ONLY | OpenFlags::SQLITE_OPEN_NO_MUTEX;
        Self::new(Connection::open_with_flags(path, flags)?)
    }

    /// Statements fail with [`StoreError::TooSlow`] after the deadline.
    pub(crate) fn set_deadline(&mut self, deadline: Instant) -> Result<(), StoreError> {
        let is_late = move || Instant::now() > deadline;
        Ok(self.0.progress_handler(DEADLINE_INTERVAL, Some(is_late))?)
    }

    pub(crate) fn is_in_transaction(&self) -> bool {
        !self.0.is_autocommit()
    }

    /// The size of the file without its free pages.
    pub(crate) fn used_bytes(&mut self) -> Result<u64, StoreError> {
        let select = "SELECT (page_count - freelist_count) * page_size FROM pragma_page_count, pragma_freelist_count, pragma_page_size";
        Ok(self.number(select, &[])?.unwrap_or(0))
    }

    fn new(connection: Connection) -> Result<Self, StoreError> {
        connection.busy_timeout(BUSY_TIMEOUT)?;
        connection.set_prepared_statement_cache_capacity(CACHED_STATEMENTS);
        Ok(Self(connection))
    }

    fn prepare(&self, sql: &str) -> Result<CachedStatement<'_>, StoreError> {
        // SQLite reads `$2` as a name, and would number the names by their first appearance.
        Ok(self.0.prepare_cached(&sql.replace('$', "?"))?)
    }
}

impl Sql for Sqlite {
    fn dialect(&self) -> Dialect {
        Dialect::Sqlite
    }

    fn begin(&mut self) -> Result<(), StoreError> {
        // A transaction that has begun by reading cannot wait for the lock that writing needs.
        self.script("BEGIN IMMEDIATE")
    }

    fn commit(&mut self) -> Result<(), StoreError> {
        self.script("COMMIT")
    }

    fn script(&mut self, sql: &str) -> Result<(), StoreError> {
        Ok(self.0.execute_batch(sql)?)
    }

    fn query(&mut self, sql: &str, parameters: &[Value]) -> Result<Vec<Row>, StoreError> {
        rows(&mut self.prepare(sql)?, parameters)
    }

    fn execute_each(&mut self, sql: &str, lists: &[Vec<Value>]) -> Result<Vec<u64>, StoreError> {
        let mut statement = self.prepare(sql)?;
        let run = |list| Ok(statement.execute(params_from_iter(list))? as u64);
        lists.iter().map(run).collect()
    }

    fn query_each(&mut self, sql: &str, lists: &[Vec<Value>]) -> Result<Vec<Row>, StoreError> {
        let mut statement = self.prepare(sql)?;
        let mut all = Vec::new();
        for list in lists {
            all.extend(rows(&mut statement, list)?);
        }
        Ok(all)
    }
}

/// Deletes a closed file with its write-ahead log. Deleting a missing one succeeds.
pub(crate) fn remove_file(path: &Path) -> io::Result<()> {
    for suffix in ["-wal", "-shm", ""] {
        let mut name = path.as_os_str().to_owned();
        name.push(suffix);
        if let Err(error) = fs::remove_file(name)
            && error.kind() != io::ErrorKind::NotFound
        {
            return Err(error);
        }
    }
    Ok(())
}

/// Empties a file's write-ahead log, which still has the pages from before an erasure. Fails while a reader needs them.
pub(crate) fn empty_write_ahead_log(sqlite: &mut dyn Sql) -> Result<(), StoreError> {
    let is_busy = sqlite.number("PRAGMA wal_checkpoint(TRUNCATE)", &[])? == Some(1);
    if is_busy {
        return Err(StoreError::Locked);
    }
    Ok(())
}

fn rows(statement: &mut CachedStatement<'_>, parameters: &[Value]) -> Result<Vec<Row>, StoreError> {
    let mut rows = statement.query(params_from_iter(parameters))?;
    let mut read: Vec<Row> = Vec::new();
    while let Some(row) = rows.next()? {
        // The names are copied only for a row, because the look-ups for each new record usually find none.
        let columns = match read.first() {
            Some(first) => Arc::clone(&first.columns),
            None => row.as_ref().column_names().map(str::to_owned).collect(),
        };
        let values = (0..columns.len())
            .map(|index| row.get_ref(index).map(value))
            .collect::<Result<_, _>>()?;
        read.push(Row { columns, values });
    }
    Ok(read)
}

fn value(value: ValueRef<'_>) -> Value {
    match value {
        ValueRef::Null => Value::Null,
        ValueRef::Integer(number) => Value::Integer(number),
        ValueRef::Real(number) => Value::Real(number),
        ValueRef::Text(text) => Value::Text(String::from_utf8_lossy(text).into_owned()),
        ValueRef::Blob(octets) => Value::Blob(Bytes::copy_from_slice(octets)),
    }
}

impl ToSql for Value {
    fn to_sql(&self, parameter: Assign<'_>) -> rusqlite::Result<()> {
        let value = match self {
            Self::Null => ValueRef::Null,
            Self::Integer(number) => ValueRef::Integer(*number),
            Self::Real(number) => ValueRef::Real(*number),
            Self::Text(text) => ValueRef::Text(text.as_bytes()),
            Self::Blob(octets) => ValueRef::Blob(octets),
        };
        value.to_sql(parameter)
    }
}

/// Fails if the disk of this folder has only its reserve left. A small disk reserves a twentieth.
pub(crate) fn check_space(dir: &Path) -> Result<(), StoreError> {
    let disk = nix::sys::statvfs::statvfs(dir).map_err(io::Error::from)?;
    let free = disk.blocks_available().saturating_mul(disk.fragment_size());
    let total = disk.blocks().saturating_mul(disk.fragment_size());
    if free < RESERVED_BYTES.min(total / 20) {
        return Err(StoreError::DiskFull);
    }
    Ok(())
}
