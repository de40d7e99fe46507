//! The table of figures. It changes in the transaction of the records, and outlives them.

use std::collections::BTreeMap;

use tandem_wire::internal as wire;

use super::knowledge::Knowledge;
use super::{StoredCall, Table};
use crate::figures::{Group, SUM_COLUMNS};
use crate::period::{HOUR, MINUTE, round_down};
use crate::sql::{Row, Sql, Value, placeholders};
use crate::{Dimension, Period, StoreError, Sums};

const NANOS: u64 = 1_000_000_000;
const KEY_COLUMNS: &str =
    "step_seconds, dimension, start_seconds, key, origin, trunk_id, direction";
/// The most rows that one answer is made of. Fifty trunks have 36,000 in a month.
const MAX_ROWS: usize = 500_000;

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
pub(super) struct FigureChanges(BTreeMap<Key, Change>);

impl FigureChanges {
    pub(super) fn add_call(&mut self, table: Table, call: &StoredCall) {
        self.add(table, call, Sums::of(&call.record));
    }

    pub(super) fn remove_call(&mut self, table: Table, call: &StoredCall) {
        self.add(table, call, Sums::of(&call.record).negated());
    }

    fn add(&mut self, table: Table, call: &StoredCall, sums: Sums) {
        let record = &call.record;
        // A network scan must not lower the ASR.
        if table == Table::Refused && record.is_of_stranger() {
            return;
        }
        // A node within the call's regions counts it, with its trunk.
        if Knowledge::of(record) == Knowledge::Outline {
            return;
        }
        for dimension in Dimension::ALL {
            let group = Group::of(dimension, record, &call.region);
            let change = self.change(group, call.origin, record.times.started.unix_nanos);
            change.sums.add(sums.values());
        }
    }

    pub(super) fn add_peak(
        &mut self,
        writer: &wire::RecordWriter,
        peak: &wire::StoredPeak,
        unix_nanos: u64,
    ) {
        let group = Group {
            dimension: &peak.dimension,
            key: &peak.key,
            trunk: &peak.trunk_id,
            direction: &peak.direction,
        };
        let change = self.change(group, writer.origin, unix_nanos);
        change.peak = change.peak.max(peak.calls);
    }

    fn change(&mut self, group: Group<'_>, origin: u64, unix_nanos: u64) -> &mut Change {
        let key = Key {
            step: MINUTE,
            dimension: group.dimension.to_owned(),
            start: round_down(unix_nanos / NANOS, MINUTE),
            key: group.key.to_owned(),
            origin,
            trunk: group.trunk.to_owned(),
            direction: group.direction.to_owned(),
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
        let additions = SUM_COLUMNS.map(|sum| format!("{sum} = figures.{sum} + excluded.{sum}"));
        let upsert = format!(
            "INSERT INTO figures ({KEY_COLUMNS}, peak, {}) VALUES ({}) ON CONFLICT ({KEY_COLUMNS}) DO UPDATE SET {}, \
             peak = CASE WHEN excluded.peak > figures.peak THEN excluded.peak ELSE figures.peak END",
            SUM_COLUMNS.join(", "),
            placeholders(8 + SUM_COLUMNS.len()),
            additions.join(", "),
        );
        sql.execute_each(&upsert, &rows).map(drop)
    }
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

/// One row for each origin, group and step that has calls.
pub(crate) fn read_figures(
    sql: &mut dyn Sql,
    request: &wire::FiguresRequest,
) -> Result<Vec<wire::FiguresRow>, StoreError> {
    let period = Period {
        since: request.since_unix_seconds,
        until: request.until_unix_seconds,
        step: request.step_seconds,
    };
    // PostgreSQL's sum of BIGINT has another type.
    let sums = SUM_COLUMNS
        .map(|sum| format!("CAST(sum({sum}) AS BIGINT)"))
        .join(", ");
    let select = format!(
        "SELECT start_seconds, key, origin, CAST(sum(peak) AS BIGINT), {sums} FROM figures \
         WHERE step_seconds = $1 AND dimension = $2 AND start_seconds >= $3 AND start_seconds < $4 \
         AND $5 IN ('', trunk_id) AND $6 IN ('', direction) GROUP BY start_seconds, key, origin LIMIT {MAX_ROWS}"
    );
    let mut steps = BTreeMap::new();
    for (length, part) in period.parts() {
        let parameters = [
            length.into(),
            request.dimension.as_str().into(),
            part.start.into(),
            part.end.into(),
            request.trunk_id.as_str().into(),
            request.direction.as_str().into(),
        ];
        let rows = sql.query(&select, &parameters)?;
        if rows.len() == MAX_ROWS {
            return Err(StoreError::TooSlow);
        }
        for row in rows {
            let step = (
                row.number(2),
                row.text(1).to_owned(),
                period.step_of(row.number(0)),
            );
            add_row(steps.entry(step).or_default(), &row);
        }
    }
    let rows = steps
        .into_iter()
        .map(|((origin, key, start), row)| wire::FiguresRow {
            origin,
            key,
            start_unix_seconds: start,
            ..row
        });
    Ok(rows.collect())
}

fn add_row(step: &mut wire::FiguresRow, row: &Row) {
    step.sums.resize(SUM_COLUMNS.len(), 0);
    for (sum, column) in step.sums.iter_mut().zip(4..) {
        *sum = sum.saturating_add(row.signed(column));
    }
    if let Ok(peak @ 1..) = row.number(3).try_into() {
        step.peaks.insert(row.number(0), peak);
    }
}
