//! Groups the calls in SQLite into blocks, which keeps inserts cheap. PostgreSQL has no blocks.
//!
//! A *block* is about 8,192 calls that were stored one after another. Each call's row has the id of its block, and the
//! table `blocks` has each block's count of calls and the range of their start times.
//!
//! A record has six indexed keys that arrive in no order, such as its `Call-ID` and its phone numbers. In an ordinary
//! index, each insert would change a random page of 4 kB. These indexes begin with the block's id instead, so inserts
//! touch only the few pages of the last block. In return, a search looks once in each block.

use std::ops::RangeInclusive;

use super::{StoredCall, Table};
use crate::StoreError;
use crate::sql::Sql;

/// The count of calls at which the next block begins. A batch is never split, so a block may have more. Ten million
/// calls then need about 1,200 look-ups for a search.
const BLOCK_CALLS: u64 = 8_192;

const ADD: &str = "INSERT INTO blocks VALUES ($1, $2, $3, $4, $5) ON CONFLICT (name, block) DO UPDATE SET \
    calls = calls + excluded.calls, first_started_ns = min(first_started_ns, excluded.first_started_ns), \
    last_started_ns = max(last_started_ns, excluded.last_started_ns)";

pub(super) struct Block {
    /// The block's id, counted from 0 in each table.
    pub(super) number: u64,
    /// The latest start of its calls, in Unix nanoseconds.
    pub(super) last_started: u64,
}

/// Chooses the block for calls that are about to be inserted, and returns its id. Also writes the block's row in
/// `blocks`: it adds the calls to the count, and widens the range of start times.
pub(super) fn reserve(
    sql: &mut dyn Sql,
    table: Table,
    calls: &[&StoredCall],
) -> Result<u64, StoreError> {
    // The last block, or the one after it if it is full: in SQLite a true comparison is 1.
    let open =
        "SELECT block + (calls >= $2) FROM blocks WHERE name = $1 ORDER BY block DESC LIMIT 1";
    let block = sql
        .number(open, &[table.name().into(), BLOCK_CALLS.into()])?
        .unwrap_or(0);
    let starts = calls.iter().map(|call| call.record.times.started);
    let values = vec![
        table.name().into(),
        block.into(),
        (calls.len() as u64).into(),
        starts.clone().min().into(),
        starts.max().into(),
    ];
    sql.execute(ADD, values)?;
    Ok(block)
}

/// The blocks that may have calls which started in this time, those with the latest calls first.
pub(super) fn within(
    sql: &mut dyn Sql,
    table: Table,
    started: &RangeInclusive<u64>,
) -> Result<Vec<Block>, StoreError> {
    let rows = sql.query(
        "SELECT block, last_started_ns FROM blocks WHERE name = $1 AND last_started_ns >= $2 \
         AND first_started_ns <= $3 ORDER BY last_started_ns DESC",
        &[
            table.name().into(),
            (*started.start()).into(),
            (*started.end()).into(),
        ],
    )?;
    let blocks = rows.iter().map(|row| Block {
        number: row.number("block"),
        last_started: row.number("last_started_ns"),
    });
    Ok(blocks.collect())
}

/// Deletes the rows of blocks whose calls have all been deleted.
pub(super) fn remove_empty(sql: &mut dyn Sql, table: Table) -> Result<(), StoreError> {
    let name = table.name();
    let remove = format!(
        "DELETE FROM blocks WHERE name = $1 AND NOT EXISTS (SELECT 1 FROM {name} WHERE {name}.block = blocks.block)"
    );
    sql.execute(&remove, vec![name.into()]).map(drop)
}
