//! Calls with *duplicates*: records from several origins, each of which counts the call in its own statistics.
//!
//! A node that writes the end of a lost or moved call cannot always know that no other node does so. The table
//! `unchecked_calls` lists these calls until `replication/duplicates.rs` has compared them with the other databases.
//! PostgreSQL needs none of this, because it has one row for a call, whoever writes it.

use bytes::Bytes;
use tandem_call_log::CallRecord;
use tandem_model::ReasonCode;
use tandem_wire::internal as wire;
use tandem_wire::internal::record_entry::Change;

use super::knowledge::RecordRank;
use super::{key_values, read_key};
use crate::sql::{Dialect, Sql};
use crate::{StoreError, codec};

const LIST: &str = "INSERT OR IGNORE INTO unchecked_calls VALUES ($1, $2)";
const UNLIST: &str = "DELETE FROM unchecked_calls WHERE started_ns = $1 AND call_id = $2";

/// Of duplicates, every database keeps the one with the greatest precedence, in whatever order they arrive.
#[derive(PartialEq, Eq, PartialOrd, Ord)]
pub(crate) struct Precedence {
    rank: RecordRank,
    /// Two nodes may estimate the same end.
    origin: u64,
}

impl Precedence {
    pub(crate) fn new(record: &CallRecord, encoded: Bytes, origin: u64) -> Self {
        Self {
            rank: RecordRank::new(record, encoded),
            origin,
        }
    }
}

/// Whether a record shows that its writer is not the process that has begun the call.
pub(crate) fn shows_other_process(record: &CallRecord) -> bool {
    record.reason == Some(ReasonCode::NodeLost) || record.notices.contains(&ReasonCode::TakenOver)
}

/// Lists the calls of those new records that show another process. Of any two duplicates, at least one has such a writer.
pub(super) fn note<'a>(
    sql: &mut dyn Sql,
    records: impl Iterator<Item = &'a CallRecord>,
) -> Result<(), StoreError> {
    let keys = records
        .filter(|record| shows_other_process(record))
        .map(codec::record::key);
    execute_each(sql, LIST, keys)
}

/// The next `limit` listed calls after a key.
pub(crate) fn unchecked(
    sqlite: &mut dyn Sql,
    after: &wire::RecordKey,
    limit: usize,
) -> Result<Vec<wire::RecordKey>, StoreError> {
    let select = format!(
        "SELECT started_ns, call_id FROM unchecked_calls WHERE (started_ns, call_id) > ($1, $2) \
         ORDER BY started_ns, call_id LIMIT {limit}"
    );
    let rows = sqlite.query(&select, &key_values(after))?;
    Ok(rows.iter().map(read_key).collect())
}

/// The entry that takes a call off the list. It has no writer, because it concerns no process and no other database.
pub(crate) fn checked_entry(key: wire::RecordKey) -> wire::RecordEntry {
    wire::RecordEntry {
        change: Some(Change::HandedOver(key)),
        ..wire::RecordEntry::default()
    }
}

/// Applies the entries of [`checked_entry`] among these. Then lists the calls of each `HandedOver` with `is_repair`, which
/// precedes the record of a resumed call if that shows no other process.
pub(super) fn update_list(
    sql: &mut dyn Sql,
    entries: &[wire::RecordEntry],
) -> Result<(), StoreError> {
    let keys = |is_meant: fn(&wire::RecordEntry) -> bool| {
        entries.iter().filter_map(move |entry| match &entry.change {
            Some(Change::HandedOver(key)) if is_meant(entry) => Some(key.clone()),
            Some(_) | None => None,
        })
    };
    execute_each(sql, UNLIST, keys(|entry| entry.writer.is_none()))?;
    execute_each(sql, LIST, keys(|entry| entry.is_repair))
}

fn execute_each(
    sql: &mut dyn Sql,
    statement: &str,
    keys: impl Iterator<Item = wire::RecordKey>,
) -> Result<(), StoreError> {
    let keys: Vec<_> = keys.map(|key| key_values(&key)).collect();
    if keys.is_empty() || sql.dialect() == Dialect::Postgres {
        return Ok(());
    }
    sql.execute_each(statement, &keys).map(drop)
}
