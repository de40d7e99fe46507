//! The span of time in which each trunk has failed calls that then went on to another trunk. A search reads no other calls
//! for such attempts. An index was rejected, because building it would lock a large database for minutes.

use std::collections::BTreeMap;
use std::ops::Range;

use super::StoredCall;
use crate::StoreError;
use crate::sql::{Sql, Value};

const WIDEN: &str = "INSERT INTO failover_spans VALUES ($1, $2, $3, $4) ON CONFLICT (trunk_id, origin) DO UPDATE SET \
    first_ns = CASE WHEN excluded.first_ns < failover_spans.first_ns THEN excluded.first_ns ELSE failover_spans.first_ns END, \
    last_ns = CASE WHEN excluded.last_ns > failover_spans.last_ns THEN excluded.last_ns ELSE failover_spans.last_ns END";

/// Widens the spans of the failed trunks in these records. Each origin has its own rows, so that no node waits for another.
pub(super) fn note<'a>(
    sql: &mut dyn Sql,
    calls: impl Iterator<Item = &'a StoredCall>,
) -> Result<(), StoreError> {
    let mut spans = BTreeMap::new();
    for StoredCall { record, origin, .. } in calls {
        let started = record.times.started.unix_nanos;
        for (trunk, _) in record.failed_trunks() {
            let span = spans
                .entry((trunk.as_str(), *origin))
                .or_insert([started; 2]);
            *span = [span[0].min(started), span[1].max(started)];
        }
    }
    let rows: Vec<_> = spans
        .into_iter()
        .map(|((trunk, origin), [first, last])| {
            vec![Value::key(trunk), origin.into(), first.into(), last.into()]
        })
        .collect();
    sql.execute_each(WIDEN, &rows).map(drop)
}

/// The starts of the calls that a trunk has failed, in Unix nanoseconds; `None` if there are none.
pub(super) fn span(sql: &mut dyn Sql, trunk: &str) -> Result<Option<Range<u64>>, StoreError> {
    let select = "SELECT first_ns, last_ns FROM failover_spans WHERE trunk_id = $1";
    let rows = sql.query(select, &[Value::key(trunk)])?;
    let first = rows.iter().map(|row| row.number("first_ns")).min();
    let last = rows.iter().map(|row| row.number("last_ns")).max();
    Ok(first.zip(last).map(|(first, last)| first..last + 1))
}
