//! The table of statistics. It changes in the transaction of the records, and outlives them.
//!
//! A row has the sums of one *group* of calls in one minute or one hour, which is its `step`. A group is a dimension,
//! such as `country`, with one of its values (`key`), a trunk and a direction. Each *origin*, the database of one node,
//! has rows of its own. The *peak* is the most answered calls at once.

use std::collections::{BTreeMap, BTreeSet, HashMap};
use std::ops::Range;

use ahash::RandomState;
use tandem_model::ProjectId;
use tandem_wire::internal as wire;

use super::knowledge::Knowledge;
use super::{StoredCall, Table};
use crate::gaps::GAP_DIMENSION;
use crate::period::{HOUR, MINUTE, round_down};
use crate::sql::{Dialect, Row, Sql, Value, placeholders};
use crate::stats::{Group, SUM_COLUMNS};
use crate::{Dimension, Period, StoreError, Sums, late_speech, routing, rule_stats, shed};

const NANOS: u64 = 1_000_000_000;
const KEY_COLUMNS: &str =
    "step_seconds, dimension, start_seconds, key, origin, trunk_id, direction";
/// The rows of a request in any dimension, with the parameters of [`select_period`].
const SELECTION: &str = "step_seconds = $1 AND start_seconds >= $3 AND start_seconds < $4 \
    AND $5 IN ('', trunk_id) AND $6 IN ('', direction)";
/// The most minutes or hours of all groups that one answer is made of. Fifty trunks have 36,000 in a month.
const MAX_ROWS: usize = 500_000;
/// Keeps those 36,000 in a hash table. By default, PostgreSQL would sort the rows of all gateways, and compile the statement.
const AGGREGATION_SETTINGS: &str =
    "SET LOCAL work_mem = '32MB'; SET LOCAL enable_sort = off; SET LOCAL jit = off";

/// A row, in the order of [`KEY_COLUMNS`].
#[derive(Clone, PartialEq, Eq, PartialOrd, Ord)]
struct Key {
    step: u64,
    dimension: String,
    start: u64,
    key: String,
    origin: u64,
    trunk: String,
    direction: String,
}

#[derive(Default)]
struct Change {
    sums: Sums,
    peak: u32,
}

/// The additions of a batch to the rows of single minutes. The hours follow from these.
#[derive(Default)]
pub(super) struct StatsChanges(BTreeMap<Key, Change>);

impl StatsChanges {
    pub(super) fn add_calls<'a>(
        &mut self,
        table: Table,
        calls: impl Iterator<Item = &'a StoredCall>,
    ) {
        self.add(table, calls, |sums| sums);
    }

    pub(super) fn remove_call(&mut self, table: Table, call: &StoredCall) {
        self.add(table, [call], Sums::negated);
    }

    fn add<'a>(
        &mut self,
        table: Table,
        calls: impl IntoIterator<Item = &'a StoredCall>,
        sign: fn(Sums) -> Sums,
    ) {
        // Summed under borrowed keys first, because the calls of a batch share few groups.
        let mut totals = HashMap::<_, Sums, RandomState>::default();
        for call in calls.into_iter().filter(|call| is_counted(table, call)) {
            let sums = Sums::of(&call.record);
            let minute = round_down(call.record.times.started.unix_nanos, MINUTE * NANOS);
            let of_path = rule_stats::rows_of_path(&call.record, sums);
            for &dimension in Dimension::ALL {
                if dimension == Dimension::Rule && !of_path.is_empty() {
                    continue;
                }
                let group = Group::of(dimension, &call.record, &call.region);
                totals
                    .entry((group, call.origin, minute))
                    .or_default()
                    .add(sign(sums.counted_in(dimension, &call.record)).values());
            }
            for (group, sums) in of_path {
                totals
                    .entry((group, call.origin, minute))
                    .or_default()
                    .add(sign(sums).values());
            }
            for (trunk, _) in call.record.failed_trunks() {
                let group = Group::of_failed_trunk(&call.record, trunk);
                totals
                    .entry((group, call.origin, minute))
                    .or_default()
                    .add(sign(Sums::of_failover()).values());
            }
        }
        for ((group, origin, minute), sums) in totals {
            self.change(group, origin, minute).sums.add(sums.values());
        }
    }

    pub(super) fn add_peak(
        &mut self,
        writer: &wire::RecordWriter,
        peak: &wire::StoredPeak,
        unix_nanos: u64,
    ) {
        let change = self.change(group_of(peak), writer.origin, unix_nanos);
        change.peak = change.peak.max(peak.calls);
    }

    /// Adds the calls of a total that neither the database nor this batch has counted yet (`shed.rs`).
    pub(super) fn add_shed(
        &mut self,
        sql: &mut dyn Sql,
        writer: &wire::RecordWriter,
        total: &wire::StoredPeak,
        unix_nanos: u64,
    ) -> Result<(), StoreError> {
        let select = "SELECT peak FROM stats WHERE step_seconds = $1 AND dimension = $2 AND start_seconds = $3 \
            AND key = $4 AND origin = $5 AND trunk_id = $6";
        let key = [
            MINUTE.into(),
            total.dimension.as_str().into(),
            round_down(unix_nanos / NANOS, MINUTE).into(),
            total.key.as_str().into(),
            writer.origin.into(),
            total.trunk_id.as_str().into(),
        ];
        let in_batch = self.change(group_of(total), writer.origin, unix_nanos).peak;
        // One look-up serves the whole batch, because each is a round trip to PostgreSQL.
        let counted = match in_batch {
            0 => sql.number(select, &key)?.unwrap_or(0),
            in_batch => in_batch.into(),
        };
        let highest = counted.max(total.calls.into());
        self.change(group_of(total), writer.origin, unix_nanos).peak =
            highest.try_into().unwrap_or(u32::MAX);
        let sums = Sums::of_shed(highest - counted);
        for &dimension in Dimension::ALL {
            let group = shed::group(dimension, total, &writer.region);
            self.change(group, writer.origin, unix_nanos)
                .sums
                .add(sums.values());
        }
        Ok(())
    }

    fn change(&mut self, group: Group<'_>, origin: u64, unix_nanos: u64) -> &mut Change {
        let key = Key {
            step: MINUTE,
            dimension: group.dimension.into_owned(),
            start: round_down(unix_nanos / NANOS, MINUTE),
            key: group.key.unwrap_or_default().into_owned(),
            origin,
            trunk: group.trunk.unwrap_or_default().into_owned(),
            direction: group.direction.into_owned(),
        };
        self.0.entry(key).or_default()
    }

    pub(super) fn write(self, sql: &mut dyn Sql) -> Result<(), StoreError> {
        let mut hours = BTreeMap::<Key, Change>::new();
        for (key, change) in &self.0 {
            let hour = Key {
                step: HOUR,
                start: round_down(key.start, HOUR),
                ..key.clone()
            };
            let hour = hours.entry(hour).or_default();
            hour.sums.add(change.sums.values());
            hour.peak = hour.peak.max(change.peak);
        }
        let rows: Vec<_> = self.0.iter().chain(&hours).map(values).collect();
        let additions = SUM_COLUMNS.map(|sum| format!("{sum} = stats.{sum} + excluded.{sum}"));
        let upsert = format!("{}, {}", upsert_with_peak(), additions.join(", "));
        sql.execute_each(&upsert, &rows).map(drop)
    }
}

fn group_of(peak: &wire::StoredPeak) -> Group<'_> {
    Group {
        dimension: peak.dimension.as_str().into(),
        key: Some(peak.key.as_str().into()),
        trunk: Some(peak.trunk_id.as_str().into()),
        direction: peak.direction.as_str().into(),
    }
}

fn is_counted(table: Table, call: &StoredCall) -> bool {
    // A network scan must not lower the ASR.
    let is_scan = table == Table::Refused && call.record.is_of_stranger();
    // An outline is the record of a lost call without its parties. A node within the call's regions writes a fuller
    // record, with the trunk, and that one is counted.
    !is_scan && Knowledge::of(&call.record) != Knowledge::Outline
}

fn values((key, change): (&Key, &Change)) -> Vec<Value> {
    let mut values = vec![
        key.step.into(),
        key.dimension.as_str().into(),
        key.start.into(),
        Value::key(&key.key),
        key.origin.into(),
        key.trunk.as_str().into(),
        key.direction.as_str().into(),
        u64::from(change.peak).into(),
    ];
    values.extend(change.sums.values().iter().copied().map(Value::Integer));
    values
}

/// Applies the rows of another database. Of two rows with the same key, the one with more attempts is the later one.
pub(super) fn merge(sql: &mut dyn Sql, rows: &[&wire::StoredStatsRow]) -> Result<(), StoreError> {
    if rows.is_empty() {
        return Ok(());
    }
    let replacements = SUM_COLUMNS.map(|sum| format!("{sum} = excluded.{sum}"));
    let upsert = format!(
        "{}, {} WHERE excluded.attempts >= stats.attempts",
        upsert_with_peak(),
        replacements.join(", ")
    );
    let lists: Vec<_> = rows.iter().map(|row| row_values(row)).collect();
    sql.execute_each(&upsert, &lists).map(drop)
}

/// The beginning of a statement that inserts a row, or else keeps the higher peak.
fn upsert_with_peak() -> String {
    format!(
        "INSERT INTO stats ({}) VALUES ({}) ON CONFLICT ({KEY_COLUMNS}) DO UPDATE SET \
         peak = CASE WHEN excluded.peak > stats.peak THEN excluded.peak ELSE stats.peak END",
        all_columns(),
        placeholders(8 + SUM_COLUMNS.len()),
    )
}

/// In the order of [`row_values`]. [`read_row`] expects the sums last, after `peak`.
fn all_columns() -> String {
    format!("{KEY_COLUMNS}, peak, {}", SUM_COLUMNS.join(", "))
}

fn row_values(row: &wire::StoredStatsRow) -> Vec<Value> {
    let mut values = vec![
        row.step_seconds.into(),
        row.dimension.as_str().into(),
        row.start_unix_seconds.into(),
        Value::key(&row.key),
        row.origin.into(),
        row.trunk_id.as_str().into(),
        row.direction.as_str().into(),
        u64::from(row.peak).into(),
    ];
    // A node of another release may have more or fewer sums.
    let sums = row.sums.iter().copied().chain(std::iter::repeat(0));
    values.extend(sums.take(SUM_COLUMNS.len()).map(Value::Integer));
    values
}

fn read_row(row: &Row) -> wire::StoredStatsRow {
    wire::StoredStatsRow {
        step_seconds: row.number("step_seconds"),
        dimension: row.text("dimension").to_owned(),
        start_unix_seconds: row.number("start_seconds"),
        key: row.text("key").to_owned(),
        origin: row.number("origin"),
        trunk_id: row.text("trunk_id").to_owned(),
        direction: row.text("direction").to_owned(),
        peak: row.number("peak").try_into().unwrap_or(u32::MAX),
        sums: row.signed_after("peak").collect(),
    }
}

/// The rows of one origin whose minutes or hours, as `step` says, begin in a range of Unix seconds.
pub(crate) fn stats_of_origin(
    sql: &mut dyn Sql,
    origin: u64,
    step: u64,
    starts: &Range<u64>,
) -> Result<Vec<wire::StoredStatsRow>, StoreError> {
    let select = format!(
        "SELECT {} FROM stats WHERE step_seconds = $1 AND dimension = $2 AND start_seconds >= $3 AND start_seconds < $4 AND origin = $5",
        all_columns()
    );
    let parameters = |dimension: &String| {
        vec![
            step.into(),
            dimension.as_str().into(),
            starts.start.into(),
            starts.end.into(),
            origin.into(),
        ]
    };
    let mut names = dimensions(sql, step)?;
    // These rows are many, and matter only for minutes. A replica gets each as it changes.
    names.retain(|name| !routing::is_dimension(name));
    let lists: Vec<_> = names.iter().map(parameters).collect();
    Ok(sql
        .query_each(&select, &lists)?
        .iter()
        .map(read_row)
        .collect())
}

/// The first minute or hour from `since` on in which an origin has statistics.
pub(super) fn next_start(
    sql: &mut dyn Sql,
    origin: u64,
    step: u64,
    since: u64,
) -> Result<Option<u64>, StoreError> {
    let select = "SELECT start_seconds FROM stats WHERE step_seconds = $1 AND dimension = $2 AND start_seconds >= $3 \
        AND origin = $4 ORDER BY start_seconds LIMIT 1";
    let parameters = |dimension: &String| {
        vec![
            step.into(),
            dimension.as_str().into(),
            since.into(),
            origin.into(),
        ]
    };
    let lists: Vec<_> = totals(sql, step)?.iter().map(parameters).collect();
    Ok(sql
        .query_each(select, &lists)?
        .iter()
        .map(|row| row.number("start_seconds"))
        .min())
}

/// All origins that have statistics here.
pub(crate) fn origins(sql: &mut dyn Sql) -> Result<Vec<u64>, StoreError> {
    let select = "SELECT DISTINCT origin FROM stats WHERE step_seconds = $1 AND dimension = $2";
    let parameters = |dimension: &String| vec![HOUR.into(), dimension.as_str().into()];
    let lists: Vec<_> = totals(sql, HOUR)?.iter().map(parameters).collect();
    let origins: BTreeSet<_> = sql
        .query_each(select, &lists)?
        .iter()
        .map(|row| row.number("origin"))
        .collect();
    Ok(origins.into_iter().collect())
}

/// The names of the dimensions of all projects that have rows. The statement skips through the index, where `DISTINCT`
/// would read all of it.
pub(super) fn dimensions(sql: &mut dyn Sql, step: u64) -> Result<Vec<String>, StoreError> {
    let select = "WITH RECURSIVE found (name) AS (\
            SELECT min(dimension) FROM stats WHERE step_seconds = $1 \
            UNION ALL \
            SELECT (SELECT min(dimension) FROM stats WHERE step_seconds = $1 AND dimension > name) FROM found WHERE name IS NOT NULL\
        ) SELECT name FROM found WHERE name IS NOT NULL";
    let rows = sql.query(select, &[step.into()])?;
    Ok(rows.iter().map(|row| row.text("name").to_owned()).collect())
}

/// The columns of [`dimensions`] in which every call of a project counts, and those of gaps and of late speech.
fn totals(sql: &mut dyn Sql, step: u64) -> Result<Vec<String>, StoreError> {
    let mut names = dimensions(sql, step)?;
    names.retain(|name| {
        ProjectId::split(name).1 == Dimension::All.name()
            || name == GAP_DIMENSION
            || late_speech::is_dimension(name)
    });
    Ok(names)
}

/// One row for each origin, group and step that has calls. PostgreSQL adds up all origins, and calls the result 0.
pub(crate) fn read_stats(
    sql: &mut dyn Sql,
    request: &wire::StatsRequest,
) -> Result<Vec<wire::StatsRow>, StoreError> {
    let select = select_steps(
        sql.dialect(),
        &selection(sql, request)?,
        request.step_seconds,
    );
    let rows = match sql.dialect() {
        Dialect::Sqlite => select_period(sql, &select, request)?,
        Dialect::Postgres => {
            sql.begin()?;
            sql.script(AGGREGATION_SETTINGS)?;
            let rows = select_period(sql, &select, request)?;
            sql.commit()?;
            rows
        }
    };
    if rows.iter().map(|row| row.number("starts")).sum::<u64>() >= MAX_ROWS as u64 {
        return Err(StoreError::TooSlow);
    }
    let mut steps = Steps::new(request);
    for row in &rows {
        let key = group_key(request, row);
        let step = steps.entry(row.number("origin"), key, row.number("step"));
        add_sums(step, row.signed_after("peaks"));
        step.peaks
            .extend(row.text("peaks").split(' ').filter_map(parse_peak));
    }
    Ok(steps.into_rows())
}

/// The statement that adds up each minute or hour of a group, and then those of each step. The peaks keep their times, because
/// the asking node adds those of other databases and projects to them.
fn select_steps(dialect: Dialect, selection: &str, step_seconds: u64) -> String {
    // A node's own database also has copies, which count only while their origin does not answer.
    let (origin, keys) = match dialect {
        Dialect::Sqlite => ("origin", "key, origin"),
        Dialect::Postgres => ("CAST(0 AS BIGINT)", "key"),
    };
    let step = match step_seconds {
        0 => "CAST(0 AS BIGINT)".to_owned(),
        seconds => format!("start_seconds - start_seconds % {seconds}"),
    };
    let aggregate = match dialect {
        Dialect::Sqlite => "sum",
        Dialect::Postgres => "sum_bigint",
    };
    let sum = |name| format!("{aggregate}({name}) AS {name}");
    let peak = sum("peak");
    let sums = SUM_COLUMNS.map(sum).join(", ");
    format!(
        "SELECT {step} AS step, dimension, key, {origin} AS origin, count(*) AS starts, \
         string_agg(start_seconds || '=' || peak, ' ') FILTER (WHERE peak > 0) AS peaks, {sums} FROM (\
            SELECT dimension, start_seconds, {keys}, {peak}, {sums} FROM stats WHERE {selection} \
            GROUP BY dimension, start_seconds, {keys} LIMIT {MAX_ROWS}\
         ) AS by_start GROUP BY step, dimension, {keys}"
    )
}

/// Reads `START=CALLS`.
fn parse_peak(text: &str) -> Option<(u64, u32)> {
    let (start, calls) = text.split_once('=')?;
    Some((start.parse().ok()?, calls.parse().unwrap_or(u32::MAX)))
}

/// The rows of some origins as they are stored, so that those of several databases can be compared.
pub(crate) fn read_copied_stats(
    sql: &mut dyn Sql,
    request: &wire::StatsRequest,
    origins: &[u64],
) -> Result<Vec<wire::StoredStatsRow>, StoreError> {
    let origins: Vec<_> = origins.iter().map(u64::to_string).collect();
    let selection = selection(sql, request)?;
    let select = format!(
        "SELECT {} FROM stats WHERE {selection} AND origin IN ({}) LIMIT {MAX_ROWS}",
        all_columns(),
        origins.join(", ")
    );
    let rows = select_period(sql, &select, request)?;
    let read = |row| wire::StoredStatsRow {
        key: group_key(request, row),
        ..read_row(row)
    };
    Ok(rows.iter().map(read).collect())
}

/// The condition for the rows of a request.
fn selection(sql: &mut dyn Sql, request: &wire::StatsRequest) -> Result<String, StoreError> {
    let mut names = vec!["$2".to_owned()];
    if request.all_projects
        && let Some(dimension) = Dimension::of_name(&request.dimension)
    {
        // These names consist of a parsed id and a constant, so they need no escaping.
        names.extend(
            projects(sql)?
                .into_iter()
                .map(|project| format!("'{}'", dimension.name_in(project))),
        );
    }
    Ok(format!(
        "{SELECTION} AND dimension IN ({})",
        names.join(", ")
    ))
}

/// The projects that have rows.
fn projects(sql: &mut dyn Sql) -> Result<BTreeSet<ProjectId>, StoreError> {
    Ok(dimensions(sql, HOUR)?
        .iter()
        .map(|name| ProjectId::split(name).0)
        .collect())
}

/// Runs a statement for the hours of the period, and for the minutes at its ends.
fn select_period(
    sql: &mut dyn Sql,
    select: &str,
    request: &wire::StatsRequest,
) -> Result<Vec<Row>, StoreError> {
    let parameters = |(length, part): (u64, Range<u64>)| {
        vec![
            length.into(),
            request.dimension.as_str().into(),
            part.start.into(),
            part.end.into(),
            request.trunk_id.as_str().into(),
            request.direction.as_str().into(),
        ]
    };
    let lists: Vec<_> = period(request)
        .parts()
        .into_iter()
        .map(parameters)
        .collect();
    let rows = sql.query_each(select, &lists)?;
    if rows.len() >= MAX_ROWS {
        return Err(StoreError::TooSlow);
    }
    Ok(rows)
}

/// The column `key`, which in an answer for all projects begins with the row's project.
fn group_key(request: &wire::StatsRequest, row: &Row) -> String {
    if !request.all_projects {
        return row.text("key").to_owned();
    }
    let (project, _) = ProjectId::split(row.text("dimension"));
    project.qualify(row.text("key")).into_owned()
}

/// Adds stored rows up to one for each origin, group and step of the request.
pub(crate) fn sum_by_step(
    request: &wire::StatsRequest,
    rows: Vec<wire::StoredStatsRow>,
) -> Vec<wire::StatsRow> {
    let mut steps = Steps::new(request);
    for row in rows {
        let step = steps.entry(row.origin, row.key, row.start_unix_seconds);
        add_sums(step, row.sums);
        if row.peak > 0 {
            let peak = step.peaks.entry(row.start_unix_seconds).or_default();
            *peak = peak.saturating_add(row.peak);
        }
    }
    steps.into_rows()
}

fn add_sums(step: &mut wire::StatsRow, sums: impl IntoIterator<Item = i64>) {
    for (sum, added) in step.sums.iter_mut().zip(sums) {
        *sum = sum.saturating_add(added);
    }
}

/// The answer to a request while it is put together.
struct Steps<'a> {
    request: &'a wire::StatsRequest,
    /// By origin, key and the start of the step.
    rows: BTreeMap<(u64, String, u64), wire::StatsRow>,
}

impl<'a> Steps<'a> {
    fn new(request: &'a wire::StatsRequest) -> Self {
        Self {
            request,
            rows: BTreeMap::new(),
        }
    }

    /// The row of the step that has this Unix second.
    fn entry(&mut self, origin: u64, key: String, time: u64) -> &mut wire::StatsRow {
        let start = period(self.request).step_of(time);
        self.rows
            .entry((origin, key.clone(), start))
            .or_insert_with(|| wire::StatsRow {
                origin,
                key,
                start_unix_seconds: start,
                sums: vec![0; SUM_COLUMNS.len()],
                peaks: BTreeMap::new(),
            })
    }

    fn into_rows(self) -> Vec<wire::StatsRow> {
        self.rows.into_values().collect()
    }
}

fn period(request: &wire::StatsRequest) -> Period {
    Period {
        since: request.since_unix_seconds,
        until: request.until_unix_seconds,
        step: request.step_seconds,
    }
}
