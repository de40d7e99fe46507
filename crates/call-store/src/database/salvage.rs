//! Copies what can still be read of a damaged SQLite database into a new one.

use prost::Message as _;
use tandem_wire::internal as wire;
use tandem_wire::internal::record_entry::Change;

use super::{StoredCall, Table};
use crate::StoreError;
use crate::sql::{Row, Sql};

/// The rows that are read at once. A damaged page then costs only its own rows, because a failed step is halved.
const STEP_ROWS: u64 = 4_096;

/// Copies the records and the index of recordings. The figures follow from the records; traces and peaks are lost.
///
/// # Errors
/// Only those of `new`.
pub(crate) fn salvage(damaged: &mut dyn Sql, new: &mut dyn Sql) -> Result<(), StoreError> {
    for table in Table::ALL {
        let rows = Rows::of(damaged, table.name(), StoredCall::COLUMNS);
        copy(rows, new, |row| call_entry(table, row))?;
    }
    let columns = "id, node_id, room, origin, call_id, started_ns, entry";
    copy(Rows::of(damaged, "recordings", columns), new, |row| {
        Some(recording_entry(row))
    })
}

fn copy(
    rows: Rows<'_>,
    new: &mut dyn Sql,
    entry: impl Fn(&Row) -> Option<wire::RecordEntry>,
) -> Result<(), StoreError> {
    for step in rows {
        super::apply(new, &step.iter().filter_map(&entry).collect::<Vec<_>>())?;
    }
    Ok(())
}

fn call_entry(table: Table, row: &Row) -> Option<wire::RecordEntry> {
    let record = wire::StoredRecord::decode(row.blob(0)).ok()?;
    let change = match table {
        Table::Calls => Change::Ended(record),
        Table::Refused => Change::Refused(record),
    };
    Some(entry(row, row.text(2), change))
}

fn recording_entry(row: &Row) -> wire::RecordEntry {
    let recording = wire::StoredRecording {
        id: row.text(0).to_owned(),
        room: row.text(2).to_owned(),
        call_id: row.text(4).to_owned(),
        started_unix_nanos: row.number(5),
        json: row.text(6).to_owned(),
    };
    entry(row, "", Change::Recording(recording))
}

/// Both kinds of rows have the node in their second column, and the origin in their fourth.
fn entry(row: &Row, region: &str, change: Change) -> wire::RecordEntry {
    wire::RecordEntry {
        writer: Some(wire::RecordWriter {
            node_id: row.number(1),
            region: region.to_owned(),
            origin: row.number(3),
            process: 0,
        }),
        change: Some(change),
        ..Default::default()
    }
}

/// The readable rows of a table, some at a time.
struct Rows<'a> {
    sql: &'a mut dyn Sql,
    select: String,
    /// The row ids that remain.
    ids: std::ops::Range<u64>,
}

impl<'a> Rows<'a> {
    fn of(sql: &'a mut dyn Sql, table: &str, columns: &str) -> Self {
        let mut limit = |function| {
            sql.number(&format!("SELECT {function}(rowid) FROM {table}"), &[])
                .ok()
                .flatten()
        };
        let first = limit("min").unwrap_or(0);
        // If the last page is the damaged one, the blocks still tell how many rows came after the first.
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
