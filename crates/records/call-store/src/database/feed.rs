//! The table `feed`, which orders the records and tombstones of one database by their last change.
//!
//! A *position* is the database's clock in Unix microseconds, or the last position plus one if that is greater. So a
//! database that has lost its latest transactions does not use their positions again.
//!
//! SQLite has one writer, which assigns positions at once. In PostgreSQL, triggers add rows without a position, and
//! readers assign positions to the committed ones.

use std::collections::BTreeMap;

use tandem_model::{CallId, ProjectScope};
use tandem_wire::internal as wire;

use super::{Table, key_values, read_key};
use crate::StoreError;
use crate::sql::{Dialect, Row, Sql, Value};

/// The rows that one step of the backfill looks at.
const BACKFILL_ROWS: u64 = 2_000;
const TOMBSTONES: &str = "erased_calls";
const SAME_CALL: &str = "feed.started_ns = kept.started_ns AND feed.call_id = kept.call_id";

/// A table whose rows are in the feed. Statements call it `kept`.
struct FedTable {
    name: &'static str,
    /// The value of `feed.ended_ns`. It is zero if the expiry of an unread row is no loss.
    ended: &'static str,
    /// The columns of a `FeedVersion`.
    version: &'static str,
}

static TABLES: [FedTable; 3] = [
    FedTable {
        name: "calls",
        ended: "kept.ended_ns",
        version: "record, node_id, region, origin",
    },
    FedTable {
        name: "refused_calls",
        ended: "CAST(0 AS BIGINT)",
        version: "record, node_id, region, origin",
    },
    FedTable {
        name: TOMBSTONES,
        ended: "CAST(0 AS BIGINT)",
        version: "NULL, NULL, NULL, NULL",
    },
];

impl FedTable {
    /// The condition for rows that the feed lacks, or has with another end.
    fn is_unlisted(&self) -> String {
        let ended = self.ended;
        format!("NOT EXISTS (SELECT 1 FROM feed WHERE {SAME_CALL} AND feed.ended_ns = {ended})")
    }
}

/// The parameters of one row for [`add`]. `ended_nanos` is zero for a refused or an erased call.
pub(super) fn row_values(key: &wire::RecordKey, ended_nanos: u64) -> Vec<Value> {
    vec![
        key.started_unix_nanos.into(),
        key.call_id.as_str().into(),
        Value::Text(CallId::project_of(&key.call_id).to_field()),
        ended_nanos.into(),
    ]
}

/// Moves calls to the end of the feed. Call it in the transaction that has inserted their records or tombstones.
pub(super) fn add(
    sql: &mut dyn Sql,
    rows: impl Iterator<Item = Vec<Value>>,
) -> Result<(), StoreError> {
    match sql.dialect() {
        Dialect::Sqlite => insert(sql, &Vec::from_iter(rows)),
        // Its triggers have done that.
        Dialect::Postgres => Ok(()),
    }
}

fn insert(sql: &mut dyn Sql, rows: &[Vec<Value>]) -> Result<(), StoreError> {
    if rows.is_empty() {
        return Ok(());
    }
    let insert = match sql.dialect() {
        Dialect::Sqlite => {
            let follow_clock = "UPDATE sqlite_sequence SET seq = max(seq, $1) WHERE name = 'feed'";
            sql.execute(follow_clock, vec![now_micros().into()])?;
            "REPLACE INTO feed (started_ns, call_id, project, ended_ns, is_replacement) \
             VALUES ($1, $2, $3, $4, EXISTS (SELECT 1 FROM feed WHERE started_ns = $1 AND call_id = $2))"
        }
        Dialect::Postgres => {
            "INSERT INTO feed (started_ns, call_id, project, ended_ns) VALUES ($1, $2, $3, $4) ON CONFLICT DO NOTHING"
        }
    };
    sql.execute_each(insert, rows).map(drop)
}

fn now_micros() -> u64 {
    tandem_telemetry::now().unix_nanos / 1_000
}

/// Plans a backfill of each table whose last row was written without the feed: by an older release, or by a salvage.
pub(crate) fn plan_backfill(sqlite: &mut dyn Sql) -> Result<(), StoreError> {
    for table in &TABLES {
        let name = table.name;
        let plan = format!(
            "INSERT OR IGNORE INTO feed_backfill SELECT '{name}', 0 FROM {name} AS kept \
             WHERE kept.rowid = (SELECT max(rowid) FROM {name}) AND {}",
            table.is_unlisted()
        );
        sqlite.script(&plan)?;
    }
    Ok(())
}

/// Adds some of the rows that the feed lacks, and returns whether none remained. Several nodes may do that at once.
pub(super) fn backfill(sql: &mut dyn Sql) -> Result<bool, StoreError> {
    let planned = sql.query("SELECT name, started_ns FROM feed_backfill", &[])?;
    let next = TABLES.iter().find_map(|table| {
        let row = planned.iter().find(|row| row.text("name") == table.name)?;
        Some((table, row.number("started_ns")))
    });
    let Some((table, first)) = next else {
        return Ok(true);
    };
    let name = table.name;
    sql.begin()?;
    let select_last = format!(
        "SELECT started_ns FROM {name} WHERE started_ns >= $1 ORDER BY started_ns LIMIT 1 OFFSET {BACKFILL_ROWS}"
    );
    let last = sql.number(&select_last, &[first.into()])?;
    let select = format!(
        "SELECT started_ns, call_id, {} AS ended_ns FROM {name} AS kept \
         WHERE started_ns BETWEEN $1 AND $2 AND {} ORDER BY started_ns, call_id",
        table.ended,
        table.is_unlisted()
    );
    let rows: Vec<_> = sql
        .query(&select, &[first.into(), last.unwrap_or(u64::MAX).into()])?
        .iter()
        .map(|row| row_values(&read_key(row), row.number("ended_ns")))
        .collect();
    insert(sql, &rows)?;
    if let Some(last) = last {
        let advance =
            "UPDATE feed_backfill SET started_ns = $2 WHERE name = $1 AND started_ns < $2";
        sql.execute(advance, vec![name.into(), (last + 1).into()])?;
    } else {
        sql.execute(
            "DELETE FROM feed_backfill WHERE name = $1",
            vec![name.into()],
        )?;
    }
    sql.commit()?;
    Ok(false)
}

/// The condition for rows of `feed` whose call has neither a record nor a tombstone.
pub(super) fn is_orphan() -> String {
    TABLES
        .each_ref()
        .map(|FedTable { name, .. }| {
            format!("NOT EXISTS (SELECT 1 FROM {name} AS kept WHERE {SAME_CALL})")
        })
        .join(" AND ")
}

/// Takes the calls that the retention has deleted from `table` out of the feed, within the same transaction.
/// `deleted` has the columns [`expired_columns`].
pub(super) fn expire(sql: &mut dyn Sql, table: &str, deleted: &[Row]) -> Result<(), StoreError> {
    if table == "feed" {
        return note_expiry(sql, deleted);
    }
    if TABLES.iter().all(|fed| fed.name != table) {
        return Ok(());
    }
    let keys: Vec<_> = deleted
        .iter()
        .map(|row| key_values(&read_key(row)))
        .collect();
    let delete = format!(
        "DELETE FROM feed WHERE started_ns = $1 AND call_id = $2 RETURNING {}",
        expired_columns("feed")
    );
    let rows = sql.query_each(&delete, &keys)?;
    note_expiry(sql, &rows)
}

/// The columns of a table's deleted rows that [`expire`] needs.
pub(super) fn expired_columns(table: &str) -> &'static str {
    match table {
        "feed" => "project, position, ended_ns",
        _ => "started_ns, call_id",
    }
}

/// Remembers how far the deleted rows reach, so that a reader which is behind them learns of its loss.
fn note_expiry(sql: &mut dyn Sql, deleted: &[Row]) -> Result<(), StoreError> {
    let mut by_project = BTreeMap::<_, Vec<_>>::new();
    for row in deleted.iter().filter(|row| row.number("ended_ns") > 0) {
        by_project.entry(row.text("project")).or_default().push(row);
    }
    // A row without a position was unread, so it counts as later than every cursor and every earlier expiry.
    let unread = if deleted.iter().any(|row| row.number("position") == 0) {
        let select =
            "SELECT greatest(head, (SELECT max(position) FROM feed_expired)) + 1 FROM feed_state";
        sql.number(select, &[])?
    } else {
        None
    };
    let position = |row: &&Row| {
        Some(row.number("position"))
            .filter(|position| *position > 0)
            .or(unread)
    };
    let lists: Vec<Vec<Value>> = by_project
        .into_iter()
        .map(|(project, rows)| {
            vec![
                project.into(),
                rows.iter().filter_map(position).max().into(),
                rows.iter().map(|row| row.number("ended_ns")).max().into(),
            ]
        })
        .collect();
    let greatest = match sql.dialect() {
        Dialect::Sqlite => "max",
        Dialect::Postgres => "greatest",
    };
    let put = format!(
        "INSERT INTO feed_expired VALUES ($1, $2, $3) ON CONFLICT (project) DO UPDATE \
         SET position = {greatest}(feed_expired.position, $2), ended_ns = {greatest}(feed_expired.ended_ns, $3)"
    );
    sql.execute_each(&put, &lists).map(drop)
}

/// Up to `limit` changes after a position.
pub(crate) fn changes(
    sql: &mut dyn Sql,
    projects: ProjectScope,
    after: u64,
    limit: usize,
) -> Result<wire::FeedListing, StoreError> {
    // The id of a project has only letters, digits and a hyphen, so it is safe inside a statement.
    let project = match projects {
        ProjectScope::One(project) => Some(format!("'{}'", project.to_field())),
        ProjectScope::All => None,
    };
    let in_scope = project.as_ref().map_or_else(
        || "1 = 1".to_owned(),
        |project| format!("project = {project}"),
    );
    if sql.dialect() == Dialect::Postgres {
        let project = project.as_deref().unwrap_or("NULL");
        // The commit is in the same message, so that a far node does not hold the lock for a round trip.
        sql.script(&format!(
            "SELECT feed_assign_positions({project}, {limit}); COMMIT; BEGIN"
        ))?;
    }
    let select = format!(
        "SELECT position, started_ns, call_id, ended_ns FROM feed WHERE {in_scope} AND position > $1 ORDER BY position LIMIT {limit}"
    );
    let changes = sql
        .query(&select, &[after.into()])?
        .iter()
        .map(|row| wire::FeedChange {
            position: row.number("position"),
            started_unix_nanos: row.number("started_ns"),
            call_id: row.text("call_id").to_owned(),
            ended_unix_nanos: row.number("ended_ns"),
        })
        .collect();
    // Read second, so that it covers every row that has expired before the changes were read.
    let state = read_state(sql, &in_scope)?;
    Ok(wire::FeedListing { changes, ..state })
}

fn read_state(sql: &mut dyn Sql, in_scope: &str) -> Result<wire::FeedListing, StoreError> {
    // Without the clock, the head would tell a customer when the last call of another project has ended.
    let head = match sql.dialect() {
        Dialect::Sqlite => format!(
            "max((SELECT seq FROM sqlite_sequence WHERE name = 'feed'), {})",
            now_micros()
        ),
        Dialect::Postgres => {
            "greatest(head, CAST(extract(epoch FROM clock_timestamp()) * 1000000 AS BIGINT))"
                .to_owned()
        }
    };
    let select = format!(
        "SELECT id, {head} AS head, (SELECT count(*) FROM feed_backfill) AS backfills, position, ended_ns FROM feed_state, \
         (SELECT max(position) AS position, max(ended_ns) AS ended_ns FROM feed_expired WHERE {in_scope}) AS expired"
    );
    let state = sql
        .query(&select, &[])?
        .pop()
        .ok_or_else(|| StoreError::Other("the table feed_state is empty".to_owned()))?;
    Ok(wire::FeedListing {
        feed_id: state.number("id"),
        head: state.number("head"),
        changes: Vec::new(),
        expired_position: state.number("position"),
        expired_ended_unix_nanos: state.number("ended_ns"),
        is_backfilling: state.number("backfills") > 0,
    })
}

/// The records and tombstones of these calls. The reply names no node.
pub(crate) fn versions(
    sql: &mut dyn Sql,
    calls: &[wire::RecordKey],
) -> Result<wire::FeedVersionsReply, StoreError> {
    let mut reply = wire::FeedVersionsReply::default();
    if !calls.is_empty() {
        let parameters: Vec<_> = calls.iter().flat_map(key_values).collect();
        let rows = sql.query(&select_versions(calls.len()), &parameters)?;
        reply.versions = rows.iter().map(read_version).collect();
    }
    reply.feed_id = sql.number("SELECT id FROM feed_state", &[])?.unwrap_or(0);
    Ok(reply)
}

/// One statement, so that it sees each record together with its position.
fn select_versions(calls: usize) -> String {
    let keys: Vec<_> = (1..=calls)
        .map(|call| format!("(${}, ${})", 2 * call - 1, 2 * call))
        .collect();
    // CROSS JOIN keeps SQLite from scanning the large table.
    let selects = TABLES.each_ref().map(|FedTable { name, version, .. }| {
        format!(
            "SELECT '{name}' AS name, kept.started_ns AS started_ns, kept.call_id AS call_id, position, is_replacement, {version} \
             FROM wanted CROSS JOIN {name} AS kept LEFT JOIN feed ON {SAME_CALL} \
             WHERE kept.started_ns = wanted.started_ns AND kept.call_id = wanted.call_id"
        )
    });
    format!(
        "WITH wanted (started_ns, call_id) AS (VALUES {}) {}",
        keys.join(", "),
        selects.join(" UNION ALL ")
    )
}

fn read_version(row: &Row) -> wire::FeedVersion {
    wire::FeedVersion {
        call: Some(read_key(row)),
        position: row.number("position"),
        is_replacement: row.number("is_replacement") != 0,
        record: (row.text("name") != TOMBSTONES).then(|| row.blob("record")),
        is_refused: row.text("name") == Table::Refused.name(),
        writer: Some(wire::RecordWriter {
            node_id: row.number("node_id"),
            region: row.text("region").to_owned(),
            origin: row.number("origin"),
            process: 0,
        }),
    }
}
