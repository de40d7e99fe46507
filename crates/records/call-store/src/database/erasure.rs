//! Erases the calls that have a party with one phone number. The statistics stay, because they contain no phone numbers.
//!
//! Each erased call leaves a *tombstone*, its key in the table `erased_calls`, so that a late copy cannot bring it
//! back.

use tandem_model::{CallId, ProjectId};
use tandem_wire::internal as wire;
use tandem_wire::internal::record_entry::Change;

use super::{StoredCall, Table, feed, key_values, read_key, room_index};
use crate::StoreError;
use crate::sql::{Dialect, Sql, Value};

pub(crate) fn is_erasure(entry: &wire::RecordEntry) -> bool {
    erased_number(entry).is_some()
}

/// The phone number that this entry erases.
pub(crate) fn erased_number(entry: &wire::RecordEntry) -> Option<&str> {
    let Some(Change::ErasedNumber(number)) = &entry.change else {
        return None;
    };
    Some(number)
}

/// The calls with a party of this whole number, which has no leading `+`.
/// `number` is qualified by the project of the calls ([`ProjectId::qualify`]), here and below.
pub(crate) fn keys_of_number(
    sql: &mut dyn Sql,
    number: &str,
) -> Result<Vec<wire::RecordKey>, StoreError> {
    let (project, number) = ProjectId::split(number);
    let mut keys = Vec::new();
    for table in Table::ALL.map(Table::name) {
        // SQLite's indexes of numbers begin with the block (see `blocks.rs`), so the query must name the blocks.
        let in_any_block = match sql.dialect() {
            Dialect::Sqlite => {
                format!("AND block IN (SELECT block FROM blocks WHERE name = '{table}')")
            }
            Dialect::Postgres => String::new(),
        };
        for party in ["from_number", "to_number"] {
            let select = format!(
                "SELECT started_ns, call_id FROM {table} WHERE ltrim({party}, '+') = $1 {in_any_block}"
            );
            keys.extend(
                sql.query(&select, &[Value::key(number)])?
                    .iter()
                    .map(read_key),
            );
        }
        let select = format!(
            "SELECT started_ns, call_id FROM {table} WHERE other_parties IS NOT NULL AND replace(other_parties, $1, '') <> other_parties"
        );
        keys.extend(
            sql.query(&select, &[format!(" {number} ").as_str().into()])?
                .iter()
                .map(read_key),
        );
    }
    keys.retain(|key| CallId::project_of(&key.call_id) == project);
    Ok(keys)
}

/// The admitted calls among [`keys_of_number`].
pub(crate) fn calls_of_number(
    sql: &mut dyn Sql,
    number: &str,
) -> Result<Vec<StoredCall>, StoreError> {
    let keys = keys_of_number(sql, number)?;
    let keys: Vec<_> = keys.iter().map(key_values).collect();
    let columns = StoredCall::COLUMNS;
    let select = format!("SELECT {columns} FROM calls WHERE started_ns = $1 AND call_id = $2");
    let rows = sql.query_each(&select, &keys)?;
    Ok(rows.iter().filter_map(StoredCall::read).collect())
}

/// Returns the erased calls.
pub(super) fn erase(sql: &mut dyn Sql, number: &str) -> Result<Vec<wire::RecordKey>, StoreError> {
    let keys = keys_of_number(sql, number)?;
    tracing::debug!(calls = keys.len(), dialect = ?sql.dialect(), "the calls of a number are erased");
    delete(sql, &Vec::from_iter(keys.iter().map(key_values)))?;
    Ok(keys)
}

/// All erased calls that are within the retention.
pub(crate) fn tombstones(sql: &mut dyn Sql) -> Result<Vec<wire::RecordKey>, StoreError> {
    let rows = sql.query("SELECT started_ns, call_id FROM erased_calls", &[])?;
    Ok(rows.iter().map(read_key).collect())
}

/// Applies the tombstones of another database.
pub(super) fn erase_calls(sql: &mut dyn Sql, keys: &[Vec<Value>]) -> Result<(), StoreError> {
    if keys.is_empty() {
        return Ok(());
    }
    delete(sql, keys)
}

fn delete(sql: &mut dyn Sql, keys: &[Vec<Value>]) -> Result<(), StoreError> {
    let new = sql.query_each(
        "INSERT INTO erased_calls VALUES ($1, $2) ON CONFLICT DO NOTHING RETURNING started_ns, call_id",
        keys,
    )?;
    feed::add(
        sql,
        new.iter().map(|row| feed::row_values(&read_key(row), 0)),
    )?;
    for table in Table::ALL {
        let delete = format!(
            "DELETE FROM {} WHERE started_ns = $1 AND call_id = $2 RETURNING started_ns, room",
            table.name()
        );
        let erased = sql.query_each(&delete, keys)?;
        room_index::erase(sql, table, &erased)?;
    }
    // Deletes the traces of all erased calls, not only of these: earlier entries may have been applied a second time,
    // which inserts their traces again.
    let traces = "DELETE FROM traces WHERE (started_ns, call_id) IN (SELECT started_ns, call_id FROM erased_calls)";
    sql.execute(traces, Vec::new()).map(drop)
}

/// The calls among these that were erased.
pub(super) fn erased(
    sql: &mut dyn Sql,
    keys: &[Vec<Value>],
) -> Result<Vec<wire::RecordKey>, StoreError> {
    let select =
        "SELECT started_ns, call_id FROM erased_calls WHERE started_ns = $1 AND call_id = $2";
    Ok(sql.query_each(select, keys)?.iter().map(read_key).collect())
}
