//! The table of SIP traces.

use std::time::Duration;

use tandem_model::Timestamp;
use tandem_sip_trace::Captured;
use tandem_wire::internal as wire;

use super::key_values;
use crate::sql::{Sql, Value};
use crate::{Retention, StoreError, codec};

#[derive(Default)]
pub(super) struct NewTraces(Vec<Vec<Value>>);

impl NewTraces {
    pub(super) fn add(&mut self, trace: &wire::StoredTrace, unix_nanos: u64) {
        let Some(key) = &trace.call else { return };
        let mut values = key_values(key);
        values.push(trace.has_failed.into());
        values.push(unix_nanos.into());
        values.push(Value::Blob(trace.compressed.clone()));
        self.0.push(values);
    }

    pub(super) fn write(self, sql: &mut dyn Sql) -> Result<(), StoreError> {
        // A trace is written again after a late callback. Entries may be applied twice, so only a later one replaces it.
        let insert = "INSERT INTO traces VALUES ($1, $2, $3, $4, $5) ON CONFLICT (started_ns, call_id) \
            DO UPDATE SET written_ns = excluded.written_ns, trace = excluded.trace WHERE excluded.written_ns > traces.written_ns";
        sql.execute_each(insert, &self.0).map(drop)
    }
}

/// The trace of a call, unless it has expired.
pub(crate) fn read_trace(
    sql: &mut dyn Sql,
    key: &wire::RecordKey,
    retention: Retention,
    now: Timestamp,
) -> Result<Option<Captured>, StoreError> {
    let select =
        "SELECT trace, has_failed, written_ns FROM traces WHERE started_ns = $1 AND call_id = $2";
    let rows = sql.query(select, &key_values(key))?;
    let kept = rows.first().filter(|row| {
        let age = Duration::from_nanos(now.unix_nanos.saturating_sub(row.number("written_ns")));
        age <= retention.of_trace(row.number("has_failed") != 0)
    });
    Ok(kept.and_then(|row| codec::trace::parse(&row.blob("trace"))))
}
