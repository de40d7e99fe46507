//! Inserts records, so that each call has one and counts once in the statistics.
//!
//! A call's record can arrive several times: as a copy, with a late notice, or from two nodes after a failover.
//! `Knowledge` ranks these records, and decides whether a later one replaces the stored one.

use std::collections::btree_map::Entry;
use std::collections::{BTreeMap, BTreeSet};

use tandem_model::{CallId, Timestamp};
use tandem_wire::internal as wire;

use super::columns::COLUMNS;
use super::knowledge::Knowledge;
use super::stats::StatsChanges;
use super::{StoredCall, Table, blocks, erasure, key_values};
use crate::sql::{Dialect, Sql, Value, placeholders};
use crate::{StoreError, codec};

/// Records for one table.
pub(super) struct NewCalls {
    table: Table,
    /// Sorted, so that two nodes which write the same calls lock them in the same order.
    calls: BTreeMap<(Timestamp, CallId), StoredCall>,
    /// The calls that came as the replacement of a lost copy. They are not added to the statistics, because their
    /// origin's rows of statistics arrive after them and already count them.
    uncounted: BTreeSet<CallId>,
}

impl NewCalls {
    pub(super) fn new(table: Table) -> Self {
        Self {
            table,
            calls: BTreeMap::new(),
            uncounted: BTreeSet::new(),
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
        if is_repair && !self.calls.contains_key(&key) {
            self.uncounted.insert(record.id.clone());
        }
        let call = StoredCall {
            record,
            node_id: writer.node_id,
            region: writer.region.clone(),
            origin: writer.origin,
        };
        match self.calls.entry(key) {
            Entry::Vacant(place) => drop(place.insert(call)),
            Entry::Occupied(mut earlier) if replaces(&call, earlier.get()) => {
                drop(earlier.insert(call))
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
        let key = |call: &StoredCall| codec::record::key(&call.record);
        let keys: Vec<_> = self
            .calls
            .values()
            .map(|call| key_values(&key(call)))
            .collect();
        let erased = erasure::erased(sql, &keys)?;
        let new = self
            .calls
            .values()
            .filter(|call| erased.is_empty() || !erased.contains(&key(call)));
        let mut known = self.insert(sql, new.collect(), |call| {
            if !self.uncounted.contains(&call.record.id) {
                stats.add_call(self.table, call);
            }
        })?;
        known.retain(|call| Knowledge::of(&call.record) > Knowledge::Outline);
        for knowledge in [Knowledge::Lost, Knowledge::Inferred, Knowledge::Whole] {
            let delete = format!(
                "DELETE FROM {} WHERE started_ns = $1 AND call_id = $2 AND {} RETURNING {}",
                self.table.name(),
                knowledge.replaced_rows(),
                StoredCall::COLUMNS,
            );
            let later = known
                .iter()
                .filter(|call| Knowledge::of(&call.record) == knowledge);
            let keys: Vec<_> = later.map(|call| key_values(&key(call))).collect();
            let replaced = sql.query_each(&delete, &keys)?;
            for earlier in replaced.iter().filter_map(StoredCall::read) {
                stats.remove_call(self.table, &earlier);
            }
        }
        self.insert(sql, known, |call| stats.add_call(self.table, call))?;
        Ok(())
    }

    /// Inserts the calls that have no row yet, and returns the others.
    fn insert<'a>(
        &self,
        sql: &mut dyn Sql,
        calls: Vec<&'a StoredCall>,
        mut on_inserted: impl FnMut(&StoredCall),
    ) -> Result<Vec<&'a StoredCall>, StoreError> {
        if calls.is_empty() {
            return Ok(calls);
        }
        let mut names: Vec<&str> = COLUMNS.iter().map(|(name, _)| *name).collect();
        let mut block = None;
        if sql.dialect() == Dialect::Sqlite {
            names.push("block");
            block = Some(blocks::reserve(sql, self.table, &calls)?);
        }
        let insert = format!(
            "INSERT INTO {} ({}) VALUES ({}) ON CONFLICT (started_ns, call_id) DO NOTHING",
            self.table.name(),
            names.join(", "),
            placeholders(names.len()),
        );
        let values = |call: &&StoredCall| {
            let values = COLUMNS.iter().map(|(_, value)| value(call));
            values.chain(block.map(Value::from)).collect()
        };
        let inserted = sql.execute_each(&insert, &calls.iter().map(values).collect::<Vec<_>>())?;
        let mut known = Vec::new();
        for (call, rows) in calls.into_iter().zip(inserted) {
            match rows {
                0 => known.push(call),
                _ => on_inserted(call),
            }
        }
        Ok(known)
    }
}

/// The rule of [`Knowledge::replaced_rows`], for two records of one call in the same batch.
fn replaces(later: &StoredCall, earlier: &StoredCall) -> bool {
    let knowledge = Knowledge::of(&later.record);
    let former = Knowledge::of(&earlier.record);
    knowledge > former || (knowledge == former && knowledge > Knowledge::Lost)
}
