//! Reads what is left of a damaged file of SQLite.
//!
//! A repair of `x.db` renames it to `x.repair.db`, creates a new `x.db`, copies the readable rows, and finally renames
//! the damaged file to `x.damaged-<time>.db`.

use std::fs;
use std::io::ErrorKind;
use std::path::{Path, PathBuf};

use super::{Row, Sql, Sqlite, placeholders};
use crate::StoreError;

/// The rows that are read at once. A damaged page costs only its own rows, because a failed step is halved.
const STEP_ROWS: u64 = 512;

/// A damaged file whose rows are not all copied yet. Its name says so, so that a crash only delays the repair.
pub(crate) struct DamagedFile {
    /// The place of the new file.
    original: PathBuf,
    path: PathBuf,
}

impl DamagedFile {
    /// Makes way for a new file at `original`.
    pub(crate) fn set_aside(original: &Path) -> Result<(), StoreError> {
        // The new file of an unfinished repair has nothing that the former one lacks.
        match Self::beside(original) {
            Some(_) => rename(original, &final_name(original)),
            None => rename(original, &original.with_extension("repair.db")),
        }
    }

    /// The file that was set aside from `original`, if its repair is not finished.
    pub(crate) fn beside(original: &Path) -> Option<Self> {
        let path = original.with_extension("repair.db");
        path.exists().then(|| Self {
            original: original.to_owned(),
            path,
        })
    }

    pub(crate) fn open(&self) -> Option<Sqlite> {
        Sqlite::for_reading(&self.path).ok()
    }

    /// Runs `salvage` if the file can be opened at all, and then leaves the file to the operator.
    pub(crate) fn finish(
        self,
        salvage: impl FnOnce(&mut dyn Sql) -> Result<(), StoreError>,
    ) -> Result<(), StoreError> {
        if let Some(mut damaged) = self.open() {
            salvage(&mut damaged)?;
        }
        let name = final_name(&self.original);
        tracing::error!(file = %name.display(), "a damaged file of call records was set aside: check the disk");
        rename(&self.path, &name)
    }
}

fn final_name(original: &Path) -> PathBuf {
    let seconds = tandem_telemetry::now().unix_nanos / 1_000_000_000;
    original.with_extension(format!("damaged-{seconds}.db"))
}

/// Renames a database together with its write-ahead log.
fn rename(from: &Path, to: &Path) -> Result<(), StoreError> {
    for suffix in ["", "-wal", "-shm"] {
        let with_suffix = |path: &Path| {
            let mut name = path.as_os_str().to_owned();
            name.push(suffix);
            name
        };
        match fs::rename(with_suffix(from), with_suffix(to)) {
            Err(error) if error.kind() != ErrorKind::NotFound => return Err(error.into()),
            Ok(()) | Err(_) => {}
        }
    }
    Ok(())
}

/// Copies the readable rows of a table that has row ids.
pub(crate) fn copy_table(
    damaged: &mut dyn Sql,
    new: &mut dyn Sql,
    table: &str,
) -> Result<(), StoreError> {
    Rows::of(damaged, table, "*").try_for_each(|rows| replace_rows(new, table, rows))
}

/// Writes whole rows, in place of those with the same keys.
pub(crate) fn replace_rows(
    new: &mut dyn Sql,
    table: &str,
    rows: Vec<Row>,
) -> Result<(), StoreError> {
    let rows: Vec<_> = rows.into_iter().map(|row| row.values).collect();
    let Some(first) = rows.first() else {
        return Ok(());
    };
    // A file that was damaged before a migration lacks the last columns.
    let names = "SELECT name FROM pragma_table_info($1) ORDER BY cid LIMIT $2";
    let names = new.query(names, &[table.into(), (first.len() as u64).into()])?;
    let names: Vec<_> = names.iter().map(|name| name.text("name")).collect();
    // The damage may have changed a row so that it violates a constraint. Only that row is left out.
    let replace = format!(
        "REPLACE INTO {table} ({}) VALUES ({})",
        names.join(", "),
        placeholders(first.len())
    );
    new.begin()?;
    for row in rows {
        match new.execute(&replace, row) {
            Ok(_) | Err(StoreError::Other(_)) => {}
            Err(error) => return Err(error),
        }
    }
    new.commit()
}

/// The readable rows of a table, some at a time.
pub(crate) struct Rows<'a> {
    sql: &'a mut dyn Sql,
    select: String,
    /// The row ids that remain.
    ids: std::ops::Range<u64>,
}

impl<'a> Rows<'a> {
    pub(crate) fn of(sql: &'a mut dyn Sql, table: &str, columns: &str) -> Self {
        let mut limit = |function| {
            sql.number(&format!("SELECT {function}(rowid) FROM {table}"), &[])
                .ok()
                .flatten()
        };
        let first = limit("min").unwrap_or(0);
        // If the last page is the damaged one, the counts in the table `blocks` still tell how many rows came after the
        // first.
        let last = limit("max").or_else(|| {
            let inserted = sql.number(
                "SELECT sum(calls) FROM blocks WHERE name = $1",
                &[table.into()],
            );
            Some(first + inserted.ok()??)
        });
        Self {
            sql,
            select: format!("SELECT {columns} FROM {table} WHERE rowid >= $1 AND rowid < $2"),
            ids: first..last.map_or(0, |last| last + 1),
        }
    }

    fn read(&mut self, first: u64, count: u64) -> Vec<Row> {
        match self
            .sql
            .query(&self.select, &[first.into(), (first + count).into()])
        {
            Ok(rows) => rows,
            Err(_) if count == 1 => Vec::new(),
            Err(_) => {
                let mut rows = self.read(first, count / 2);
                rows.extend(self.read(first + count / 2, count / 2));
                rows
            }
        }
    }
}

impl Iterator for Rows<'_> {
    type Item = Vec<Row>;

    fn next(&mut self) -> Option<Vec<Row>> {
        if self.ids.is_empty() {
            return None;
        }
        let first = self.ids.start;
        self.ids.start += STEP_ROWS;
        Some(self.read(first, STEP_ROWS))
    }
}
