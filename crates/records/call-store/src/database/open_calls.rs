//! Keeps track of *open* calls, which are answered and have not ended, so that they get a record even after a crash.
//!
//! The table `open_calls` has each such call with its *process*, which is one run of a node. The table `writers` has
//! the time of each process's last entry, which serves as its heartbeat. The open calls of a silent process are
//! *abandoned*, and its last heartbeat is taken as their end.

use std::collections::BTreeMap;

use prost::Message as _;
use tandem_call_log::CallRecord;
use tandem_model::{ReasonCode, Timestamp};
use tandem_wire::internal as wire;

use super::knowledge::Knowledge;
use super::{Table, erasure, key_values};
use crate::sql::{Sql, Value};
use crate::{StoreError, codec};

/// The most abandoned calls that are dealt with at once.
const MAX_ABANDONED: usize = 5_000;

const PUT_CALL: &str = "INSERT INTO open_calls VALUES ($1, $2, $3) \
    ON CONFLICT (call_id) DO UPDATE SET process = excluded.process, record = excluded.record";
const PUT_WRITER: &str = "INSERT INTO writers VALUES ($1, $2, $3, $4, $5, $6) ON CONFLICT (process) DO UPDATE SET \
    seen_ns = CASE WHEN $7 = 1 OR excluded.seen_ns > writers.seen_ns THEN excluded.seen_ns ELSE writers.seen_ns END, \
    longest_call_ns = CASE WHEN excluded.longest_call_ns > writers.longest_call_ns \
    THEN excluded.longest_call_ns ELSE writers.longest_call_ns END";

/// The last heartbeat and the longest call of one process in a batch.
struct Seen<'a> {
    writer: &'a wire::RecordWriter,
    unix_nanos: u64,
    /// Whether the time also replaces a later one. Otherwise the latest counts, because copies arrive in any order.
    is_set_back: bool,
    longest_call_nanos: u64,
}

/// The changes of one batch. Calls are removed before others are added, because a call may leave and come back.
#[derive(Default)]
pub(super) struct OpenCallChanges<'a> {
    /// By the call's id, with its process.
    opened: BTreeMap<&'a str, (u64, &'a wire::StoredRecord)>,
    handed_over: Vec<Vec<Value>>,
    ended: Vec<Vec<Value>>,
    seen: BTreeMap<u64, Seen<'a>>,
}

impl<'a> OpenCallChanges<'a> {
    pub(super) fn saw(&mut self, writer: &'a wire::RecordWriter, unix_nanos: u64) {
        let seen = self.seen.entry(writer.process).or_insert(Seen {
            writer,
            unix_nanos,
            is_set_back: false,
            longest_call_nanos: 0,
        });
        seen.unix_nanos = seen.unix_nanos.max(unix_nanos);
    }

    /// Takes the heartbeat of a process whose clock was set back. Call it after [`Self::saw`].
    pub(super) fn set_back(&mut self, writer: &wire::RecordWriter, unix_nanos: u64) {
        if let Some(seen) = self.seen.get_mut(&writer.process) {
            seen.unix_nanos = unix_nanos;
            seen.is_set_back = true;
        }
    }

    pub(super) fn open(&mut self, writer: &wire::RecordWriter, record: &'a wire::StoredRecord) {
        self.opened
            .insert(&record.call_id, (writer.process, record));
    }

    /// The next process may have opened the call already, so only this writer's row is removed.
    pub(super) fn hand_over(&mut self, writer: &wire::RecordWriter, key: &wire::RecordKey) {
        let id = key.call_id.as_str();
        if self
            .opened
            .get(id)
            .is_some_and(|(process, _)| *process == writer.process)
        {
            self.opened.remove(id);
        }
        self.handed_over
            .push(vec![id.into(), writer.process.into()]);
    }

    pub(super) fn end(&mut self, writer: &wire::RecordWriter, record: &wire::StoredRecord) {
        // An *outline* reports a lost call without its phone numbers. The open call stays then, because it can still
        // give a fuller record.
        let has_parties = !record.from.is_empty() || !record.to.is_empty();
        let is_outline = !has_parties && record.reason == ReasonCode::NodeLost.code();
        if record.answered_unix_nanos != 0 && !is_outline {
            self.opened.remove(record.call_id.as_str());
            self.ended.push(vec![record.call_id.as_str().into()]);
        }
        if let Some(seen) = self.seen.get_mut(&writer.process) {
            let length = record
                .ended_unix_nanos
                .saturating_sub(record.started_unix_nanos);
            seen.longest_call_nanos = seen.longest_call_nanos.max(length);
        }
    }

    pub(super) fn write(self, sql: &mut dyn Sql) -> Result<(), StoreError> {
        sql.execute_each("DELETE FROM open_calls WHERE call_id = $1", &self.ended)?;
        sql.execute_each(
            "DELETE FROM open_calls WHERE call_id = $1 AND process = $2",
            &self.handed_over,
        )?;
        let opened = self.opened.into_iter().map(|(id, (process, record))| {
            vec![
                id.into(),
                process.into(),
                Value::Blob(record.encode_to_vec().into()),
            ]
        });
        sql.execute_each(PUT_CALL, &opened.collect::<Vec<_>>())?;
        let writers = self.seen.into_values().map(|seen| {
            vec![
                seen.writer.process.into(),
                seen.writer.origin.into(),
                seen.writer.node_id.into(),
                seen.writer.region.as_str().into(),
                seen.unix_nanos.into(),
                seen.longest_call_nanos.into(),
                seen.is_set_back.into(),
            ]
        });
        sql.execute_each(PUT_WRITER, &writers.collect::<Vec<_>>())
            .map(drop)
    }
}

/// An answered call whose process has fallen silent.
#[derive(Clone, PartialEq, Debug)]
pub struct AbandonedCall {
    pub(crate) writer: wire::RecordWriter,
    /// Ends with `node-lost` at the last heartbeat of the process.
    pub(crate) record: CallRecord,
}

impl AbandonedCall {
    /// The key by which other nodes know the call.
    #[must_use]
    pub fn key(&self) -> wire::RecordKey {
        codec::record::key(&self.record)
    }
}

/// Which processes count as lost.
#[derive(Clone, Copy)]
pub(crate) struct Silence {
    /// The process that asks. It is alive.
    pub(crate) process: u64,
    /// The id of the asking node's database. Other processes with this id are earlier runs of the node, and so lost.
    pub(crate) origin: u64,
    /// Other processes are lost if they were last seen before this time.
    pub(crate) before: Timestamp,
}

pub(crate) fn abandoned(
    sql: &mut dyn Sql,
    silence: Silence,
) -> Result<Vec<AbandonedCall>, StoreError> {
    let select = format!(
        "SELECT record, writers.process AS process, origin, node_id, region, seen_ns FROM open_calls \
         JOIN writers ON writers.process = open_calls.process \
         WHERE writers.process <> $1 AND (origin = $2 OR seen_ns < $3) LIMIT {MAX_ABANDONED}"
    );
    let rows = sql.query(
        &select,
        &[
            silence.process.into(),
            silence.origin.into(),
            silence.before.into(),
        ],
    )?;
    let calls = rows.iter().filter_map(|row| {
        let mut record = codec::record::parse(row.blob("record"))?;
        let seen = record.time_at(Timestamp {
            unix_nanos: row.number("seen_ns"),
        });
        record.times.ended = record.times.answered.max(Some(seen));
        record.reason = Some(ReasonCode::NodeLost);
        let writer = wire::RecordWriter {
            process: row.number("process"),
            origin: row.number("origin"),
            node_id: row.number("node_id"),
            region: row.text("region").to_owned(),
        };
        Some(AbandonedCall { writer, record })
    });
    Ok(calls.collect())
}

/// The calls among these that have a record with their parties, or were erased.
pub(crate) fn stored_keys(
    sql: &mut dyn Sql,
    keys: &[wire::RecordKey],
) -> Result<Vec<wire::RecordKey>, StoreError> {
    let keys: Vec<_> = keys.iter().map(key_values).collect();
    let mut stored = erasure::erased(sql, &keys)?;
    for table in Table::ALL {
        let select = format!(
            "SELECT started_ns, call_id FROM {} WHERE started_ns = $1 AND call_id = $2 AND {} IS NOT TRUE",
            table.name(),
            Knowledge::IS_OUTLINE,
        );
        stored.extend(sql.query_each(&select, &keys)?.iter().map(super::read_key));
    }
    Ok(stored)
}
