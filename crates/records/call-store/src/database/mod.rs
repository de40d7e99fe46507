//! The tables of records, in SQLite or in PostgreSQL. Every method blocks.
//!
//! After an error the connection may be inside a transaction, so drop the database and open it again.

mod batch;
mod blocks;
mod calls;
mod columns;
mod condition;
pub(crate) mod duplicates;
mod erasure;
mod evictions;
mod failovers;
pub(crate) mod feed;
mod index_builder;
mod knowledge;
mod open_calls;
mod retention;
mod room_index;
mod salvage;
mod scan;
mod schema;
mod search;
mod space;
mod stats;
mod sweep_lease;
mod traces;

use strum::IntoStaticStr;
use tandem_call_log::CallRecord;
use tandem_wire::internal as wire;

use self::batch::Batch;
pub(crate) use self::erasure::{
    calls_of_number, erased_number, is_erasure, keys_of_number, tombstones,
};
pub(crate) use self::evictions::evicted_until;
pub(crate) use self::index_builder::build_room_index;
pub(crate) use self::knowledge::RecordRank;
pub use self::open_calls::AbandonedCall;
pub(crate) use self::open_calls::{Silence, abandoned, stored_keys};
pub(crate) use self::retention::Sweep;
pub(crate) use self::room_index::index_rooms;
pub(crate) use self::salvage::salvage;
pub(crate) use self::scan::Scan;
pub(crate) use self::schema::migrate;
pub use self::search::{CallName, Search, SearchPage};
pub(crate) use self::stats::{
    origins, read_copied_stats, read_stats, stats_of_origin, sum_by_step,
};
pub(crate) use self::sweep_lease::SweepLease;
pub(crate) use self::traces::read_trace;
use crate::sql::{Row, Sql, Value, empty_write_ahead_log};
use crate::{StoreError, codec};

/// The most deleted *orphans* that each database lists, the latest ones. These are recordings that were deleted while
/// their own node was away.
pub(crate) const MAX_DELETED_ORPHANS: usize = 10_000;

/// A table of records.
#[derive(Clone, Copy, PartialEq, Eq, Debug, IntoStaticStr)]
#[strum(serialize_all = "kebab-case")]
pub enum Table {
    /// Calls that were admitted.
    Calls,
    /// Calls that were refused at once. Anybody can cause these, so they must not displace the others.
    #[strum(serialize = "refused_calls")]
    Refused,
}

impl Table {
    /// Both tables.
    pub const ALL: [Self; 2] = [Self::Calls, Self::Refused];

    fn name(self) -> &'static str {
        self.into()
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

/// Applies entries of the outbox to the node's own database, all or none.
pub(crate) fn apply(sqlite: &mut dyn Sql, entries: &[wire::RecordEntry]) -> Result<(), StoreError> {
    if entries.is_empty() {
        return Ok(());
    }
    sqlite.begin()?;
    write(sqlite, entries)?;
    sqlite.commit()?;
    if entries.iter().any(is_erasure) {
        empty_write_ahead_log(sqlite)?;
    }
    Ok(())
}

/// Writes entries in their order, within a transaction. Returns the calls that they have erased by a number.
pub(crate) fn write(
    sql: &mut dyn Sql,
    entries: &[wire::RecordEntry],
) -> Result<Vec<wire::RecordKey>, StoreError> {
    // First, because a new record among the entries needs another check.
    duplicates::update_list(sql, entries)?;
    let mut erased = Vec::new();
    // An erasure removes what came before it, and keeps what comes after.
    for part in entries.split_inclusive(is_erasure) {
        Batch::of(part).write(sql)?;
        if let Some(number) = part.last().and_then(erased_number) {
            erased.extend(erasure::erase(sql, number)?);
        }
    }
    Ok(erased)
}

/// Reads `started_ns, call_id`.
fn read_key(row: &Row) -> wire::RecordKey {
    wire::RecordKey {
        started_unix_nanos: row.number("started_ns"),
        call_id: row.text("call_id").to_owned(),
    }
}
