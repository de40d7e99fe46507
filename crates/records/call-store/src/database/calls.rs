//! Inserts records, so that each call has one and counts once in the statistics.
//!
//! A call's record can arrive several times: as a copy, with a late notice, or from two nodes after a failover.
//! `Knowledge` ranks these records, and decides whether a later one replaces the stored one. Between records of
//! different origins, SQLite goes by their `Precedence`, so that the databases of all nodes keep the same one.

use std::collections::BTreeMap;
use std::collections::btree_map::Entry;

use bytes::Bytes;
use prost::Message as _;
use tandem_model::{CallId, Timestamp};
use tandem_wire::internal as wire;

use super::columns::COLUMNS;
use super::duplicates::{self, Precedence};
use super::knowledge::Knowledge;
use super::stats::StatsChanges;
use super::{StoredCall, Table, blocks, erasure, failovers, feed, key_values};
use crate::sql::{Dialect, Sql, Value, placeholders};
use crate::{StoreError, codec};

/// Records for one table.
pub(super) struct NewCalls {
    table: Table,
    /// Sorted, so that two nodes which write the same calls lock them in the same order.
    calls: BTreeMap<(Timestamp, CallId), NewCall>,
}

struct NewCall {
    /// Boxed, because the map moves its values.
    call: Box<StoredCall>,
    /// The column `record`.
    encoded: Bytes,
    /// Whether it came as the replacement of a lost copy. It is not added to the statistics then, because its origin's
    /// rows of statistics arrive after it and already count it.
    is_repair: bool,
}

impl NewCall {
    fn key(&self) -> wire::RecordKey {
        codec::record::key(&self.call.record)
    }

    /// The values of `started_ns`, `call_id`, `record` and `origin`.
    fn key_and_content(&self) -> Vec<Value> {
        let mut values = key_values(&self.key());
        values.extend([Value::Blob(self.encoded.clone()), self.call.origin.into()]);
        values
    }

    fn feed_values(&self, table: Table) -> Vec<Value> {
        let times = &self.call.record.times;
        let ended_nanos = match table {
            Table::Calls => times.ended.unwrap_or(times.started).unix_nanos,
            Table::Refused => 0,
        };
        feed::row_values(&self.key(), ended_nanos)
    }

    fn knowledge(&self) -> Knowledge {
        Knowledge::of(&self.call.record)
    }

    fn precedence(&self) -> Precedence {
        Precedence::new(&self.call.record, self.encoded.clone(), self.call.origin)
    }
}

impl NewCalls {
    pub(super) fn new(table: Table) -> Self {
        Self {
            table,
            calls: BTreeMap::new(),
        }
    }

    pub(super) fn add(
        &mut self,
        writer: &wire::RecordWriter,
        stored: &wire::StoredRecord,
        is_repair: bool,
    ) {
        let Some(record) = codec::record::decode(stored) else {
            tracing::warn!(
                node = writer.node_id,
                "a malformed call record was left out"
            );
            return;
        };
        let key = (record.times.started, record.id.clone());
        let call = StoredCall {
            record,
            node_id: writer.node_id,
            region: writer.region.clone(),
            origin: writer.origin,
        };
        let call = NewCall {
            call: Box::new(call),
            encoded: stored.encode_to_vec().into(),
            is_repair,
        };
        match self.calls.entry(key) {
            Entry::Vacant(place) => drop(place.insert(call)),
            Entry::Occupied(mut earlier) if earlier.get().call.origin != writer.origin => {
                if call.precedence() > earlier.get().precedence() {
                    earlier.insert(call);
                }
            }
            Entry::Occupied(mut earlier) if replaces(&call, earlier.get()) => {
                let is_repair = earlier.get().is_repair;
                earlier.insert(NewCall { is_repair, ..call });
            }
            Entry::Occupied(_) => {}
        }
    }

    /// Inserts the records of calls that were not erased. For a call that has a row already, deletes that row if the
    /// new record may replace it, takes it out of the statistics, and inserts again.
    pub(super) fn write(
        self,
        sql: &mut dyn Sql,
        stats: &mut StatsChanges,
    ) -> Result<(), StoreError> {
        let keys: Vec<_> = self
            .calls
            .values()
            .map(|call| key_values(&call.key()))
            .collect();
        let erased = erasure::erased(sql, &keys)?;
        let new = self
            .calls
            .values()
            .filter(|call| erased.is_empty() || !erased.contains(&call.key()));
        let mut counted = Vec::new();
        let mut known = self.insert(sql, new.collect(), &mut counted)?;
        known.retain(|call| call.knowledge() > Knowledge::Outline);
        if sql.dialect() == Dialect::Sqlite {
            known = self.resolve_duplicates(sql, known, stats, &mut counted)?;
        }
        counted.retain(|call| !call.is_repair);
        for knowledge in [Knowledge::Lost, Knowledge::Inferred, Knowledge::Whole] {
            // An entry that is applied again keeps its row, or the feed would repeat the call.
            let delete = format!(
                "DELETE FROM {} WHERE started_ns = $1 AND call_id = $2 AND (record <> $3 OR origin <> $4) AND {} RETURNING {}",
                self.table.name(),
                knowledge.replaced_rows(),
                StoredCall::COLUMNS,
            );
            let later: Vec<_> = known
                .iter()
                .filter(|call| call.knowledge() == knowledge)
                .map(|call| call.key_and_content())
                .collect();
            let replaced = sql.query_each(&delete, &later)?;
            for earlier in replaced.iter().filter_map(StoredCall::read) {
                stats.remove_call(self.table, &earlier);
            }
        }
        self.insert(sql, known, &mut counted)?;
        stats.add_calls(self.table, counted.into_iter().map(|new| &*new.call));
        Ok(())
    }

    /// Deals with the calls whose row has another origin, and returns the others. A record with a greater precedence
    /// replaces that row, and is added to `inserted`.
    fn resolve_duplicates<'a>(
        &self,
        sql: &mut dyn Sql,
        calls: Vec<&'a NewCall>,
        stats: &mut StatsChanges,
        inserted: &mut Vec<&'a NewCall>,
    ) -> Result<Vec<&'a NewCall>, StoreError> {
        let row = format!(
            "FROM {} WHERE started_ns = $1 AND call_id = $2",
            self.table.name()
        );
        let select = format!("SELECT {} {row} AND origin <> $3", StoredCall::COLUMNS);
        let mut others = Vec::new();
        let mut better = Vec::new();
        for new in calls {
            let key = key_values(&new.key());
            let mut parameters = key.clone();
            parameters.push(new.call.origin.into());
            let found = sql.query(&select, &parameters)?.pop();
            let Some((stored, encoded)) =
                found.and_then(|row| Some((StoredCall::read(&row)?, row.blob("record"))))
            else {
                others.push(new);
                continue;
            };
            if new.precedence() > Precedence::new(&stored.record, encoded, stored.origin) {
                sql.execute(&format!("DELETE {row}"), key)?;
                stats.remove_call(self.table, &stored);
                better.push(new);
            }
        }
        self.insert(sql, better, inserted)?;
        Ok(others)
    }

    /// Inserts the calls that have no row yet, adds them to `inserted`, and returns the others.
    fn insert<'a>(
        &self,
        sql: &mut dyn Sql,
        calls: Vec<&'a NewCall>,
        inserted: &mut Vec<&'a NewCall>,
    ) -> Result<Vec<&'a NewCall>, StoreError> {
        if calls.is_empty() {
            return Ok(calls);
        }
        let mut names: Vec<&str> = COLUMNS.iter().map(|(name, _)| *name).collect();
        names.push("record");
        let mut block = None;
        if sql.dialect() == Dialect::Sqlite {
            names.push("block");
            let calls: Vec<_> = calls.iter().map(|new| &*new.call).collect();
            block = Some(blocks::reserve(sql, self.table, &calls)?);
        }
        let insert = format!(
            "INSERT INTO {} ({}) VALUES ({}) ON CONFLICT (started_ns, call_id) DO NOTHING",
            self.table.name(),
            names.join(", "),
            placeholders(names.len()),
        );
        let values = |new: &&NewCall| {
            let values = COLUMNS.iter().map(|(_, value)| value(&new.call));
            values
                .chain([Value::Blob(new.encoded.clone())])
                .chain(block.map(Value::from))
                .collect()
        };
        let counts = sql.execute_each(&insert, &calls.iter().map(values).collect::<Vec<_>>())?;
        let changed = calls
            .iter()
            .zip(&counts)
            .filter(|(_, rows)| **rows > 0)
            .map(|(new, _)| new);
        feed::add(sql, changed.clone().map(|new| new.feed_values(self.table)))?;
        if self.table == Table::Calls {
            duplicates::note(sql, changed.map(|new| &new.call.record))?;
        }
        failovers::note(sql, calls.iter().map(|new| &*new.call))?;
        let mut known = Vec::new();
        for (new, rows) in calls.into_iter().zip(counts) {
            match rows {
                0 => known.push(new),
                _ => inserted.push(new),
            }
        }
        Ok(known)
    }
}

/// The rule of [`Knowledge::replaced_rows`], for two records of one call and one origin in the same batch.
fn replaces(later: &NewCall, earlier: &NewCall) -> bool {
    let knowledge = later.knowledge();
    let former = earlier.knowledge();
    knowledge > former || (knowledge == former && knowledge > Knowledge::Lost)
}
