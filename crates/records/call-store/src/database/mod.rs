//! The tables of records, in SQLite or in PostgreSQL. Every method blocks.
//!
//! After an error the connection may be inside a transaction, so drop the database and open it again.

mod batch;
mod blocks;
mod calls;
mod columns;
mod erasure;
mod knowledge;
mod open_calls;
mod retention;
mod salvage;
mod scan;
mod schema;
mod search;
mod stats;
mod traces;

use tandem_call_log::CallRecord;
use tandem_wire::internal as wire;

use self::batch::Batch;
pub(crate) use self::erasure::{calls_of_number, keys_of_number};
pub use self::open_calls::AbandonedCall;
pub(crate) use self::open_calls::{Silence, abandoned, stored_keys};
pub(crate) use self::retention::Sweep;
pub(crate) use self::salvage::salvage;
pub(crate) use self::scan::Scan;
pub(crate) use self::schema::migrate;
pub use self::search::{CallName, Search};
pub(crate) use self::stats::{
    origins, read_copied_stats, read_stats, stats_of_origin, sum_by_step,
};
pub(crate) use self::traces::read_trace;
use crate::sql::{Dialect, Row, Sql, Value};
use crate::{StoreError, codec};

/// The most deleted *orphans* that each database lists, the latest ones. These are recordings that were deleted while
/// their own node was away.
pub(crate) const MAX_DELETED_ORPHANS: usize = 10_000;

/// A table of records.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Table {
    /// Calls that were admitted.
    Calls,
    /// Calls that were refused at once. Anybody can cause these, so they must not displace the others.
    Refused,
}

impl Table {
    /// Both tables.
    pub const ALL: [Self; 2] = [Self::Calls, Self::Refused];

    fn name(self) -> &'static str {
        match self {
            Self::Calls => "calls",
            Self::Refused => "refused_calls",
        }
    }
}

/// A record with the node that has written it.
#[derive(Clone, PartialEq, Debug)]
pub struct StoredCall {
    /// The record.
    pub record: CallRecord,
    /// The gateway.
    pub node_id: u64,
    /// The region of the gateway.
    pub region: String,
    /// The random id of the gateway's database, for which the call counts in the statistics.
    pub origin: u64,
}

impl StoredCall {
    /// The columns that [`Self::read`] needs.
    const COLUMNS: &str = "record, node_id, region, origin";

    /// `None` if the row is damaged.
    fn read(row: &Row) -> Option<Self> {
        Some(Self {
            record: codec::record::parse(row.blob("record"))?,
            node_id: row.number("node_id"),
            region: row.text("region").to_owned(),
            origin: row.number("origin"),
        })
    }
}

/// The parameters for `started_ns = $1 AND call_id = $2`.
fn key_values(key: &wire::RecordKey) -> Vec<Value> {
    vec![key.started_unix_nanos.into(), key.call_id.as_str().into()]
}

/// Applies entries of the outbox in their order, all or none.
pub(crate) fn apply(sql: &mut dyn Sql, entries: &[wire::RecordEntry]) -> Result<(), StoreError> {
    begin(sql)?;
    let mut has_erased = false;
    // An erasure removes what came before it, and keeps what comes after.
    for part in entries.split_inclusive(|entry| erasure::number(entry).is_some()) {
        Batch::of(part).write(sql)?;
        if let Some(number) = part.last().and_then(erasure::number) {
            erasure::erase(sql, number)?;
            has_erased = true;
        }
    }
    sql.script("COMMIT")?;
    if has_erased && sql.dialect() == Dialect::Sqlite {
        // The write-ahead log still has the pages with the erased number, so it is emptied. While a reader needs them,
        // the entries count as not applied.
        let is_busy = sql.number("PRAGMA wal_checkpoint(TRUNCATE)", &[])? == Some(1);
        if is_busy {
            return Err(StoreError::Locked);
        }
    }
    Ok(())
}

fn begin(sql: &mut dyn Sql) -> Result<(), StoreError> {
    sql.script(match sql.dialect() {
        // A transaction that has begun by reading cannot wait for the lock that writing needs.
        Dialect::Sqlite => "BEGIN IMMEDIATE",
        Dialect::Postgres => "BEGIN",
    })
}

/// Reads `started_ns, call_id`.
fn read_key(row: &Row) -> wire::RecordKey {
    wire::RecordKey {
        started_unix_nanos: row.number("started_ns"),
        call_id: row.text("call_id").to_owned(),
    }
}
