//! Deletes what is too old or takes too much space.
//!
//! Each limit becomes a time before which rows are deleted. So it does no harm if another node sweeps the same database
//! meanwhile, as those with release 0.3.0 do.
//!
//! A *sweep* is one pass over all limits. `Sweep::begin` plans its deletions, and `Sweep::step` runs them in portions.

use std::time::Duration;

use tandem_health::{Check, Incident};
use tandem_model::{CallId, ProjectId, Timestamp};

use super::space::{HEADROOM_PERCENT, TableSizes, database_size};
use super::{Table, blocks, evictions, feed, room_index};
use crate::config::{DAY, DEFAULT_MAX_BYTES};
use crate::period::{HOUR, MINUTE, MINUTES_KEPT};
use crate::sql::{Dialect, Sql};
use crate::{Retention, StoreError};

/// The most rows that one step deletes, so that new records never wait long.
const STEP_ROWS: u64 = 5_000;
/// The most pages of 4 kB that one step gives back.
const STEP_PAGES: u64 = 1_000;
/// The most records of refused calls that belong to no trunk and no account.
const MAX_STRANGERS: u64 = 20_000;
const STRANGERS: &str = "trunk_id IS NULL AND account_id IS NULL";
/// The least time for which the statistics of hours are kept: a year and the month to compare with.
pub(super) const HOURS_KEPT: Duration = DAY.saturating_mul(400);
/// The longest absence of a node after which it still learns which of its recordings other nodes have deleted.
const DELETED_ORPHANS_KEPT: Duration = DAY.saturating_mul(90);
/// The most evictions of one sweep. The first one falls short if much of the file is not records.
const MAX_EVICTION_ROUNDS: u8 = 6;

impl Retention {
    /// How long the statistics of whole hours are kept.
    #[must_use]
    pub fn stats(self) -> Duration {
        HOURS_KEPT.max(self.calls)
    }

    /// PostgreSQL has no default, because it has the records of all nodes, and a disk that was chosen for them.
    fn max_bytes_in(self, dialect: Dialect) -> Option<u64> {
        match dialect {
            Dialect::Sqlite => Some(self.max_bytes.unwrap_or(DEFAULT_MAX_BYTES)),
            Dialect::Postgres => self.max_bytes,
        }
    }
}

/// The deletions that remain of one sweep.
pub(crate) struct Sweep {
    deletions: Vec<Deletion>,
    /// Applied after the deletions, which may free enough space. `None` once it is met.
    size_limit: Option<SizeLimit>,
}

struct SizeLimit {
    max_bytes: u64,
    eviction: Eviction,
    rounds_left: u8,
}

/// The rows of a table that meet a condition.
struct Deletion {
    table: &'static str,
    condition: String,
    /// The bound that makes the rows go before their time; `None` for rows that have expired.
    eviction: Option<Eviction>,
}

#[derive(Clone, Copy)]
enum Eviction {
    MaxBytes,
    FullDisk,
}

impl Deletion {
    fn new(table: &'static str, condition: String) -> Self {
        Self {
            table,
            condition,
            eviction: None,
        }
    }

    /// Deletes up to [`STEP_ROWS`] rows, and returns whether more may be left.
    fn step(&self, sql: &mut dyn Sql) -> Result<bool, StoreError> {
        let Self {
            table, condition, ..
        } = self;
        let delete = format!(
            "DELETE FROM {table} WHERE (started_ns, call_id) IN \
             (SELECT started_ns, call_id FROM {table} WHERE {condition} LIMIT {STEP_ROWS}) RETURNING {}",
            feed::expired_columns(table),
        );
        sql.begin()?;
        let deleted = sql.query(&delete, &[])?;
        feed::expire(sql, table, &deleted)?;
        if self.eviction.is_some() && *table == Table::Calls.name() {
            evictions::note(sql, &deleted)?;
        }
        sql.commit()?;
        // Anybody can fill the table of refused calls.
        if let Some(eviction) = self.eviction
            && !deleted.is_empty()
            && *table != Table::Refused.name()
        {
            eviction.report(table);
        }
        Ok(deleted.len() as u64 == STEP_ROWS)
    }
}

impl Eviction {
    fn report(self, table: &str) {
        let (cause, remedy) = match self {
            Self::MaxBytes => (
                "records.max_bytes was reached",
                "Raise records.max_bytes, or shorten the retention so that it fits.",
            ),
            Self::FullDisk => (
                "the disk is nearly full",
                "Enlarge the disk, or free some space.",
            ),
        };
        let problem = format!(
            "the oldest {table} were deleted from the database before their time, because {cause}"
        );
        tracing::warn!("{problem}");
        Incident::new(Check::DataDropped, table)
            .with_remedy(remedy)
            .raise(problem);
    }
}

impl Sweep {
    /// Deletes old statistics at once, and plans the rest. Without a confirmed time, only the limits on size apply.
    pub(crate) fn begin(
        sql: &mut dyn Sql,
        retention: Retention,
        now: Option<Timestamp>,
    ) -> Result<Self, StoreError> {
        // No row is from before 1970.
        let before = |age: Duration| now.map_or(0, |now| now.saturating_sub(age).unix_nanos);
        // An older release deletes records without their rows in the feed. Deletions run from the last to the first.
        let orphans = format!(
            "started_ns < {} AND {}",
            before(retention.calls),
            feed::is_orphan()
        );
        let mut deletions = vec![Deletion::new("feed", orphans)];
        for table in Table::ALL {
            let limit = before(retention.calls);
            deletions.push(Deletion::new(
                table.name(),
                format!("started_ns < {limit} AND ended_ns < {limit}"),
            ));
        }
        deletions.push(Deletion::new(
            "erased_calls",
            format!("started_ns < {}", before(retention.calls)),
        ));
        if sql.dialect() == Dialect::Sqlite {
            deletions.push(Deletion::new(
                "unchecked_calls",
                format!("started_ns < {}", before(retention.calls)),
            ));
        }
        for has_failed in [false, true] {
            let limit = before(retention.of_trace(has_failed));
            deletions.push(Deletion::new(
                "traces",
                format!(
                    "has_failed = {} AND written_ns < {limit}",
                    u8::from(has_failed)
                ),
            ));
        }
        if let Some(limit) = start_after(sql, "refused_calls", STRANGERS, MAX_STRANGERS)? {
            deletions.push(Deletion::new(
                "refused_calls",
                format!("{STRANGERS} AND started_ns <= {limit}"),
            ));
        }
        let forget = "DELETE FROM deleted_orphans WHERE deleted_ns < $1";
        sql.execute(forget, vec![before(DELETED_ORPHANS_KEPT).into()])?;
        let minutes_kept = Duration::from_secs(MINUTES_KEPT + HOUR);
        delete_stats(sql, MINUTE, before(minutes_kept))?;
        delete_stats(sql, HOUR, before(retention.stats()))?;
        let max_bytes = retention.max_bytes_in(sql.dialect());
        if max_bytes.is_none() {
            report_size_without_limit(database_size(sql)?);
        }
        Ok(Self {
            deletions,
            size_limit: max_bytes.map(|max_bytes| SizeLimit::new(max_bytes, Eviction::MaxBytes)),
        })
    }

    /// Plans to delete the oldest rows of a customer that has more than half of `max_bytes`. All other rows stay, because
    /// the operator has not chosen this limit.
    pub(crate) fn for_full_disk(max_bytes: u64) -> Self {
        Self {
            deletions: Vec::new(),
            size_limit: Some(SizeLimit::new(max_bytes, Eviction::FullDisk)),
        }
    }

    /// Deletes some rows, or adds some earlier records to the feed. Returns whether the sweep is done.
    pub(crate) fn step(&mut self, sql: &mut dyn Sql) -> Result<bool, StoreError> {
        while let Some(deletion) = self.deletions.last() {
            if deletion.step(sql)? {
                return Ok(false);
            }
            self.deletions.pop();
        }
        if let Some(size_limit) = &mut self.size_limit {
            self.deletions = size_limit.plan_round(sql)?;
            if !self.deletions.is_empty() {
                return Ok(false);
            }
            self.size_limit = None;
        }
        if !feed::backfill(sql)? {
            return Ok(false);
        }
        if sql.dialect() == Dialect::Postgres {
            return Ok(true);
        }
        for table in Table::ALL {
            blocks::remove_empty(sql, table)?;
            room_index::remove_expired(sql, table)?;
        }
        shrink(sql)
    }
}

/// Gives some free pages of SQLite's file back to the disk, and returns whether few remain. Those soon take new records.
fn shrink(sql: &mut dyn Sql) -> Result<bool, StoreError> {
    let free = sql.number("PRAGMA freelist_count", &[])?.unwrap_or(0);
    let all = sql.number("PRAGMA page_count", &[])?.unwrap_or(0);
    if free <= all * HEADROOM_PERCENT / 100 {
        return Ok(true);
    }
    sql.query(&format!("PRAGMA incremental_vacuum({STEP_PAGES})"), &[])?;
    // The file shrinks only when its write-ahead log is applied.
    sql.query("PRAGMA wal_checkpoint(TRUNCATE)", &[])?;
    let has_shrunk = sql.number("PRAGMA page_count", &[])? < Some(all);
    Ok(!has_shrunk)
}

/// Release 0.3.0 kept PostgreSQL below the default, so its disk may not have been chosen for more.
fn report_size_without_limit(size: u64) {
    let incident = Incident::new(Check::RecordsUnlimited, "");
    if size > DEFAULT_MAX_BYTES {
        incident.raise(format_args!(
            "the call records in PostgreSQL take more than {} GB, and records.max_bytes is not set",
            DEFAULT_MAX_BYTES / 1_000_000_000
        ));
    } else {
        incident.resolve();
    }
}

impl SizeLimit {
    fn new(max_bytes: u64, eviction: Eviction) -> Self {
        Self {
            max_bytes,
            eviction,
            rounds_left: MAX_EVICTION_ROUNDS,
        }
    }

    /// The deletions that should bring the database within the limit; none if it is within, or no round is left.
    fn plan_round(&mut self, sql: &mut dyn Sql) -> Result<Vec<Deletion>, StoreError> {
        if self.rounds_left == 0 {
            return Ok(Vec::new());
        }
        self.rounds_left -= 1;
        let Some(sizes) = TableSizes::beyond(sql, self.max_bytes)? else {
            return Ok(Vec::new());
        };
        let goal = match self.eviction {
            Eviction::MaxBytes => sizes.fitted(self.max_bytes),
            // Only a customer's rows may go, so one table cannot count on the space that another should free.
            Eviction::FullDisk => sizes.within_shares(self.max_bytes),
        };
        tracing::debug!(?sizes, ?goal, "the call records exceed their space");
        let mut deletions = Vec::new();
        for (table, kept_part) in sizes.reductions(goal) {
            let count = sql.number(&format!("SELECT count(*) FROM {table}"), &[])?;
            let max_rows = (count.unwrap_or(0) as f64 * kept_part) as u64;
            deletions.extend(self.plan_table(sql, table, max_rows)?);
        }
        Ok(deletions)
    }

    fn plan_table(
        &self,
        sql: &mut dyn Sql,
        table: &'static str,
        max_rows: u64,
    ) -> Result<Vec<Deletion>, StoreError> {
        let may_shrink = |part: &Part| match self.eviction {
            Eviction::MaxBytes => true,
            Eviction::FullDisk => part.is_of_one_customer,
        };
        let mut deletions = Vec::new();
        for Part { rows, kept, .. } in divide_rows(sql, table, max_rows)?
            .into_iter()
            .filter(may_shrink)
        {
            if let Some(limit) = start_after(sql, table, &rows, kept)? {
                deletions.push(Deletion {
                    table,
                    condition: format!("{rows} AND started_ns <= {limit}"),
                    eviction: Some(self.eviction),
                });
            }
        }
        Ok(deletions)
    }
}

/// Some rows of a table.
struct Part {
    /// The condition that selects them.
    rows: String,
    /// How many of them stay.
    kept: u64,
    is_of_one_customer: bool,
}

/// Divides `max_rows` among the parts of a table. A customer with more than half of `max_rows` loses
/// its own rows first, so that its flood of calls does not push out the history of the others.
fn divide_rows(sql: &mut dyn Sql, table: &str, max_rows: u64) -> Result<Vec<Part>, StoreError> {
    // Traces have no column for the project, but the id of a customer's call begins with it.
    let marker = CallId::PROJECT_PREFIX;
    let prefix = format!("substr(call_id, 1, {})", marker.len() + ProjectId::TAG_LEN);
    let select = format!(
        "SELECT {prefix} AS prefix, count(*) AS row_count FROM {table} \
         WHERE substr(call_id, 1, {}) = '{marker}' GROUP BY 1 ORDER BY 2 DESC LIMIT 1",
        marker.len()
    );
    let largest = sql
        .query(&select, &[])?
        .pop()
        .filter(|row| row.number("row_count") > max_rows / 2)
        // Only a valid prefix is safe inside a statement.
        .filter(|row| !CallId::project_of(row.text("prefix")).is_default());
    let Some(largest) = largest else {
        return Ok(vec![Part {
            rows: "1 = 1".to_owned(),
            kept: max_rows,
            is_of_one_customer: false,
        }]);
    };
    let own = format!("{prefix} = '{}'", largest.text("prefix"));
    let others = format!("NOT ({own})");
    let count = format!("SELECT count(*) FROM {table} WHERE {others}");
    let rows_of_others = sql.number(&count, &[])?.unwrap_or(0).min(max_rows / 2);
    Ok(vec![
        Part {
            rows: own,
            kept: max_rows - rows_of_others,
            is_of_one_customer: true,
        },
        Part {
            rows: others,
            kept: max_rows / 2,
            is_of_one_customer: false,
        },
    ])
}

/// The start of the call that follows the latest `count` ones; `None` if there are no more than those.
fn start_after(
    sql: &mut dyn Sql,
    table: &str,
    condition: &str,
    count: u64,
) -> Result<Option<u64>, StoreError> {
    let select = format!(
        "SELECT started_ns FROM {table} WHERE {condition} ORDER BY started_ns DESC LIMIT 1 OFFSET $1"
    );
    sql.number(&select, &[count.into()])
}

fn delete_stats(sql: &mut dyn Sql, step: u64, before_nanos: u64) -> Result<(), StoreError> {
    let before = before_nanos / 1_000_000_000;
    let parameters =
        |dimension: &String| vec![step.into(), dimension.as_str().into(), before.into()];
    let lists: Vec<_> = super::stats::dimensions(sql, step)?
        .iter()
        .map(parameters)
        .collect();
    let delete =
        "DELETE FROM stats WHERE step_seconds = $1 AND dimension = $2 AND start_seconds < $3";
    sql.execute_each(delete, &lists).map(drop)
}
