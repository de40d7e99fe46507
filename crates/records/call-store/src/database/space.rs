//! Measures the space that the tables take, and decides how much of it each keeps under `max_bytes`.

use crate::StoreError;
use crate::sql::{Dialect, Sql};

/// The percentage of `max_bytes` that an eviction frees beyond the excess, because planning one reads whole indexes.
pub(super) const HEADROOM_PERCENT: u64 = 2;
/// The most space that SQLite's tables are charged with, as a multiple of their estimates. The rest is that of the
/// statistics, which must not displace all records.
const MAX_OVERHEAD: f64 = 1.5;
/// The pages of a table in PostgreSQL that are read to estimate its size, which gives an error of about 2 %.
const SAMPLED_PAGES: f64 = 4_000.0;
/// How full the pages of a B-tree are after random inserts. More free space is bloat, which deleting rows does not cure.
const INDEX_FILL: f64 = 0.7;
/// The entries of a call in PostgreSQL's indexes. A constant covers their headers and their keys of fixed length.
const CALL_INDEX_BYTES: &str = "200 + octet_length(concat(call_id, call_id, sip_call_id, from_number, to_number, identity, trunk_id, project))";

/// A table that `max_bytes` limits.
struct LimitedTable {
    name: &'static str,
    /// The part of `max_bytes` that no other table can take from it.
    percent: u64,
    /// An estimate for a row in SQLite, with its indexes.
    row_bytes: &'static str,
    /// An estimate for the entries of a row in PostgreSQL's indexes.
    index_bytes: &'static str,
}

/// In the order in which they give way.
static TABLES: [LimitedTable; 3] = [
    LimitedTable {
        name: "refused_calls",
        percent: 5,
        row_bytes: "2 * length(record) + 400",
        index_bytes: CALL_INDEX_BYTES,
    },
    LimitedTable {
        name: "traces",
        percent: 20,
        row_bytes: "length(trace) * 5 / 4 + 100",
        index_bytes: "56 + octet_length(call_id)",
    },
    LimitedTable {
        name: "calls",
        percent: 70,
        row_bytes: "2 * length(record) + 400",
        index_bytes: CALL_INDEX_BYTES,
    },
];

/// The bytes that the rows of each of [`TABLES`] take.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(super) struct TableSizes([u64; 3]);

impl TableSizes {
    /// `None` if the database is within `max_bytes`.
    pub(super) fn beyond(sql: &mut dyn Sql, max_bytes: u64) -> Result<Option<Self>, StoreError> {
        let size = database_size(sql)?;
        if size <= max_bytes {
            return Ok(None);
        }
        let mut sizes = Self([0; 3]);
        for (bytes, table) in sizes.0.iter_mut().zip(&TABLES) {
            *bytes = match sql.dialect() {
                Dialect::Sqlite => table.sqlite_bytes(sql)?,
                Dialect::Postgres => table.postgres_bytes(sql)?,
            };
        }
        if sql.dialect() == Dialect::Sqlite {
            sizes = sizes.scaled_to(size);
        }
        Ok((sizes.total() > max_bytes).then_some(sizes))
    }

    fn total(self) -> u64 {
        self.0.iter().sum()
    }

    /// SQLite knows the size of its file, but could measure a table only by reading all of it.
    fn scaled_to(self, size: u64) -> Self {
        let factor = (size as f64 / self.total() as f64).min(MAX_OVERHEAD);
        Self(self.0.map(|bytes| (bytes as f64 * factor).ceil() as u64))
    }

    /// The sizes if no table has more than its share.
    pub(super) fn within_shares(mut self, max_bytes: u64) -> Self {
        for (bytes, table) in self.0.iter_mut().zip(&TABLES) {
            *bytes = (*bytes).min(max_bytes / 100 * table.percent);
        }
        self
    }

    /// The largest sizes that fit into `max_bytes` with its headroom. No table goes below its share.
    pub(super) fn fitted(mut self, max_bytes: u64) -> Self {
        let goal = max_bytes / 100 * (100 - HEADROOM_PERCENT);
        let mut excess = self.total().saturating_sub(goal);
        let shares = self.within_shares(max_bytes);
        for (bytes, share) in self.0.iter_mut().zip(shares.0) {
            let freed = excess.min(*bytes - share);
            *bytes -= freed;
            excess -= freed;
        }
        self
    }

    /// The names of the tables that are smaller in `goal`, each with the part of it that stays, 0 to 1.
    pub(super) fn reductions(self, goal: Self) -> impl Iterator<Item = (&'static str, f64)> {
        TABLES
            .iter()
            .zip(self.0.into_iter().zip(goal.0))
            .filter(|(_, (bytes, kept))| kept < bytes)
            .map(|(table, (bytes, kept))| (table.name, kept as f64 / bytes as f64))
    }
}

impl LimitedTable {
    fn sqlite_bytes(&self, sqlite: &mut dyn Sql) -> Result<u64, StoreError> {
        let Self {
            name, row_bytes, ..
        } = self;
        let select = format!(
            "SELECT CAST(avg(bytes) * (SELECT count(*) FROM {name}) AS BIGINT) FROM \
             (SELECT {row_bytes} AS bytes FROM {name} ORDER BY started_ns DESC LIMIT 1000) AS latest"
        );
        Ok(sqlite.number(&select, &[])?.unwrap_or(0))
    }

    /// PostgreSQL's files keep the space of deleted rows, so this adds up the rows of a sample. Their indexes count in the
    /// proportion of the files, which a deletion does not change. `VACUUM` can shorten a table, but no index, so the
    /// entries of the live rows limit that proportion.
    fn postgres_bytes(&self, postgres: &mut dyn Sql) -> Result<u64, StoreError> {
        let Self {
            name, index_bytes, ..
        } = self;
        let select = format!(
            "SELECT pg_relation_size('{name}') / 8192 AS pages, pg_table_size('{name}') AS without_indexes, \
             pg_total_relation_size('{name}') AS total"
        );
        let rows = postgres.query(&select, &[])?;
        let size = |column| rows.first().map_or(0, |row| row.number(column)) as f64;
        let fraction = (SAMPLED_PAGES / size("pages")).min(1.0);
        // A page has 8,168 bytes for whole rows, each with 8 of pointer and padding. Long rows are cut into pieces.
        let select = format!(
            "SELECT count(*) AS row_count, sum(index_bytes) AS index_bytes, \
             sum(CASE WHEN bytes <= 2040 THEN 8192 / (8168 / bytes) ELSE bytes + bytes / 8 END) AS bytes FROM \
             (SELECT pg_column_size({name}.*) + 8 AS bytes, {index_bytes} AS index_bytes \
             FROM {name} TABLESAMPLE SYSTEM ({}) REPEATABLE (0) OFFSET 0) AS sample",
            100.0 * fraction
        );
        let sample = postgres.query(&select, &[])?;
        let sampled = |column| sample.first().map_or(0, |row| row.number(column)) as f64;
        if sampled("row_count") == 0.0 {
            return Ok(0);
        }
        // If most pages are empty, the sample still shows the size of a row, but not how many there are.
        let scale = if fraction < 1.0 && sampled("bytes") < SAMPLED_PAGES * 8192.0 / 2.0 {
            let count = postgres.number(&format!("SELECT count(*) FROM {name}"), &[])?;
            count.unwrap_or(0) as f64 / sampled("row_count")
        } else {
            1.0 / fraction
        };
        let by_files = sampled("bytes") * size("total") / size("without_indexes");
        let by_entries = sampled("bytes") + sampled("index_bytes") / INDEX_FILL;
        Ok((by_files.min(by_entries) * scale).min(size("total")) as u64)
    }
}

/// The bytes in use. PostgreSQL's result includes the space of deleted rows, so it only says when to look closer.
pub(super) fn database_size(sql: &mut dyn Sql) -> Result<u64, StoreError> {
    let select = match sql.dialect() {
        Dialect::Sqlite => {
            "SELECT (page_count - freelist_count) * page_size FROM pragma_page_count, pragma_freelist_count, pragma_page_size"
        }
        Dialect::Postgres => {
            "SELECT pg_total_relation_size('calls') + pg_total_relation_size('refused_calls') + pg_total_relation_size('traces')"
        }
    };
    Ok(sql.number(select, &[])?.unwrap_or(0))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_the_excess_goes_and_no_table_falls_below_its_share() {
        for (sizes, kept) in [
            ([0, 0, 1_010], [0, 0, 980]),
            ([40, 150, 900], [40, 150, 790]),
            ([200, 0, 900], [80, 0, 900]),
            ([10, 900, 600], [10, 370, 600]),
            ([900, 900, 900], [50, 200, 730]),
        ] {
            assert_eq!(TableSizes(sizes).fitted(1_000), TableSizes(kept));
        }
    }

    #[test]
    fn statistics_displace_only_some_records() {
        let estimates = TableSizes([0, 100, 300]);
        assert_eq!(estimates.scaled_to(200), TableSizes([0, 50, 150]));
        assert_eq!(estimates.scaled_to(9_000), TableSizes([0, 150, 450]));
    }
}
