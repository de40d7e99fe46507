//! The index of rooms in SQLite.
//!
//! SQLite builds an index in one transaction, which would stop all writing to a large file for minutes. So this index is
//! a table, filled for one block of calls (`blocks.rs`) at a time. Each entry has the hash of a room and the start of a
//! call. The table `indexed_blocks` says how many calls of each block are covered, and a search reads the others itself.

use std::collections::BTreeMap;

use super::Table;
use super::condition::Condition;
use crate::StoreError;
use crate::sql::{Dialect, Row, Sql, Value};

/// The new calls for which the last block waits. Indexing each transaction's calls would write a page for each of them.
pub(super) const BATCH_CALLS: u64 = 1_024;
/// SQLite stores such a hash in three bytes. Among eight million calls, a search reads one of another room.
const HASH_BITS: u32 = 23;

/// Indexes the rooms of one block, the latest first, or removes the entries of a deleted one. Returns whether it did.
pub(crate) fn index_rooms(sql: &mut dyn Sql) -> Result<bool, StoreError> {
    if sql.dialect() != Dialect::Sqlite {
        return Ok(false);
    }
    for table in Table::ALL {
        if due_block(sql, table)?.is_none() && deleted_block(sql, table)?.is_none() {
            continue;
        }
        match sql.begin() {
            // No record is late because of this, so it is no failure of the database.
            Err(StoreError::Locked) => return Ok(false),
            begun => begun?,
        }
        if let Some(block) = deleted_block(sql, table)? {
            remove_block(sql, table, block)?;
        }
        if let Some((block, calls)) = due_block(sql, table)? {
            add(sql, table, block, calls)?;
        }
        sql.commit()?;
        return Ok(true);
    }
    Ok(false)
}

/// The blocks whose latest calls the index lacks, each with the number of those calls.
pub(super) fn unindexed(sql: &mut dyn Sql, table: Table) -> Result<BTreeMap<u64, u64>, StoreError> {
    let select = "SELECT block, calls - coalesce(indexed_calls, 0) AS unindexed \
        FROM blocks LEFT JOIN indexed_blocks USING (name, block) WHERE name = $1 AND unindexed > 0";
    let rows = sql.query(select, &[table.name().into()])?;
    Ok(rows
        .iter()
        .map(|row| (row.number("block"), row.number("unindexed")))
        .collect())
}

/// Selects the calls that were stored last in a block.
pub(super) fn latest_calls(table: Table, block: u64, calls: u64) -> Condition {
    let name = table.name();
    // Calls are only added to the last block, and each gets a greater row id than all that exist.
    let latest = format!(
        "rowid IN (SELECT rowid FROM {name} \
         WHERE rowid <= (SELECT max(rowid) FROM {name} INDEXED BY {name}_trunk WHERE block = ?) \
         ORDER BY rowid DESC LIMIT ?)"
    );
    Condition::new(&latest, [block.into(), calls.into()])
}

/// The number of a block's entries for a room.
pub(super) fn count(
    sql: &mut dyn Sql,
    table: Table,
    block: u64,
    room: &str,
) -> Result<u64, StoreError> {
    let name = table.name();
    let select = format!("SELECT count(*) FROM {name}_rooms WHERE block = $1 AND room_hash = $2");
    let count = sql.number(&select, &[block.into(), hash(room).into()])?;
    Ok(count.unwrap_or(0))
}

/// Selects the calls of a block's entries for a room, which may include a few of other rooms.
pub(super) fn indexed_calls(table: Table, block: u64, room: &str) -> Condition {
    let name = table.name();
    let indexed = format!(
        "rowid IN (SELECT kept.rowid FROM {name}_rooms AS entry CROSS JOIN {name} AS kept USING (started_ns) \
         WHERE entry.block = ? AND room_hash = ?)"
    );
    Condition::new(&indexed, [block.into(), hash(room).into()])
}

/// Removes the entries of erased calls, whose rows have `started_ns` and `room`. A room may be named after a number, and
/// its hash would confirm a guess.
pub(super) fn erase(sql: &mut dyn Sql, table: Table, erased: &[Row]) -> Result<(), StoreError> {
    if sql.dialect() != Dialect::Sqlite {
        return Ok(());
    }
    let name = table.name();
    // A record that was replaced has entries in several blocks. Calls that start together in a room share theirs.
    let delete = format!(
        "DELETE FROM {name}_rooms WHERE started_ns = $1 AND room_hash = $2 \
         AND block IN (SELECT block FROM blocks WHERE name = '{name}' AND $1 BETWEEN first_started_ns AND last_started_ns) \
         AND NOT EXISTS (SELECT 1 FROM {name} WHERE started_ns = $1 AND room = $3)"
    );
    let values = |row: &Row| {
        let room = row.text("room");
        vec![
            row.number("started_ns").into(),
            hash(room).into(),
            room.into(),
        ]
    };
    let lists: Vec<_> = with_room(erased).map(values).collect();
    sql.execute_each(&delete, &lists).map(drop)
}

/// Removes the entries that are older than every call. At a quiet node, their block may stay for months after its first
/// calls have expired.
pub(super) fn remove_expired(sql: &mut dyn Sql, table: Table) -> Result<(), StoreError> {
    let name = table.name();
    let oldest = format!("(SELECT min(started_ns) FROM {name})");
    let delete = format!(
        "DELETE FROM {name}_rooms WHERE started_ns < {oldest} \
         AND block IN (SELECT block FROM blocks WHERE name = $1 AND first_started_ns < {oldest})"
    );
    sql.execute(&delete, vec![name.into()]).map(drop)
}

/// The next block to index, and the number of its calls that the index lacks.
fn due_block(sql: &mut dyn Sql, table: Table) -> Result<Option<(u64, u64)>, StoreError> {
    let mut blocks = unindexed(sql, table)?;
    let last = blocks.pop_last().filter(|(_, calls)| *calls >= BATCH_CALLS);
    Ok(last.or_else(|| blocks.pop_last()))
}

fn deleted_block(sql: &mut dyn Sql, table: Table) -> Result<Option<u64>, StoreError> {
    let select = "SELECT block FROM indexed_blocks WHERE name = $1 AND indexed_calls = 0 LIMIT 1";
    sql.number(select, &[table.name().into()])
}

fn add(sql: &mut dyn Sql, table: Table, block: u64, calls: u64) -> Result<(), StoreError> {
    let name = table.name();
    tracing::debug!(table = name, block, calls, "rooms are indexed");
    let latest =
        latest_calls(table, block, calls).and(&Condition::new("block = ?", [block.into()]));
    let select = format!("SELECT room, started_ns FROM {name} NOT INDEXED WHERE {latest}");
    let rows = latest.query(sql, &select)?;
    let values = |row: &Row| -> Vec<Value> {
        vec![
            block.into(),
            hash(row.text("room")).into(),
            row.number("started_ns").into(),
        ]
    };
    let insert = format!("INSERT OR IGNORE INTO {name}_rooms VALUES ($1, $2, $3)");
    sql.execute_each(&insert, &Vec::from_iter(with_room(&rows).map(values)))?;
    let note = "REPLACE INTO indexed_blocks SELECT name, block, calls FROM blocks WHERE name = $1 AND block = $2";
    sql.execute(note, vec![name.into(), block.into()]).map(drop)
}

fn remove_block(sql: &mut dyn Sql, table: Table, block: u64) -> Result<(), StoreError> {
    let name = table.name();
    let entries = format!("DELETE FROM {name}_rooms WHERE block = $1");
    sql.execute(&entries, vec![block.into()])?;
    let note = "DELETE FROM indexed_blocks WHERE name = $1 AND block = $2";
    sql.execute(note, vec![name.into(), block.into()]).map(drop)
}

fn with_room(calls: &[Row]) -> impl Iterator<Item = &Row> {
    calls.iter().filter(|row| !row.text("room").is_empty())
}

/// FNV-1a, folded. It is stored, so it must never change.
fn hash(room: &str) -> u64 {
    let mut hash: u32 = 0x811c_9dc5;
    for octet in room.as_bytes() {
        hash = (hash ^ u32::from(*octet)).wrapping_mul(0x0100_0193);
    }
    u64::from((hash ^ (hash >> HASH_BITS)) & ((1 << HASH_BITS) - 1))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn stored_hash_stays() {
        // FNV-1a gives 0xbf9c_f968.
        assert_eq!(hash("foobar"), 0x1c_f817);
    }
}
