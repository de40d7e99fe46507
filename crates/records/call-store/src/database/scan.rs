//! Reads all that a database has of one origin, so that a lost copy can be made again.
//!
//! An *origin* is the random id of the node's database in whose statistics a call counts. The rows are returned as
//! outbox entries, which another database can apply.

use prost::Message as _;
use tandem_wire::internal as wire;
use tandem_wire::internal::record_entry::Change;

use super::{MAX_DELETED_ORPHANS, Table, key_values, read_key, stats};
use crate::StoreError;
use crate::period::{HOUR, MINUTE};
use crate::sql::{Row, Sql};

/// The rows that one page looks at. With their traces they make a request of about 2 MB.
const PAGE_ROWS: usize = 500;
/// The minutes or hours of statistics in one page.
const PAGE_STEPS: u64 = 12;

/// A position in the data of one origin. It is read in pages, so that no transaction is long.
#[derive(Clone, Debug)]
pub(crate) struct Scan {
    origin: u64,
    /// For a scan of all origins, those whose statistics follow the ones of `origin`.
    further_origins: Option<Vec<u64>>,
    /// Calls that began before this time, in Unix nanoseconds, are left out.
    since: u64,
    stage: Stage,
}

/// The stages run in this order. The statistics come after the records that they count. Tombstones, the keys of erased
/// calls, come last, so that they follow a record which was erased while its page was on its way.
#[derive(Clone, Debug)]
enum Stage {
    Calls {
        table: Table,
        after: wire::RecordKey,
    },
    Recordings {
        after: String,
    },
    Stats {
        step: u64,
        since: u64,
    },
    Tombstones {
        after: wire::RecordKey,
    },
    Done,
}

impl Scan {
    pub(crate) fn new(origin: u64, since: u64) -> Self {
        let stage = Stage::Calls {
            table: Table::Calls,
            after: first_key(since),
        };
        Self {
            origin,
            further_origins: None,
            since,
            stage,
        }
    }

    /// The records of all origins in one pass, and the statistics of these origins.
    pub(crate) fn whole(mut origins: Vec<u64>) -> Self {
        let first = origins.pop().unwrap_or_default();
        Self {
            further_origins: Some(origins),
            ..Self::new(first, 0)
        }
    }

    pub(crate) fn is_done(&self) -> bool {
        matches!(self.stage, Stage::Done)
    }

    /// The next page, which may be empty.
    pub(crate) fn next_page(
        &mut self,
        sql: &mut dyn Sql,
    ) -> Result<Vec<wire::RecordEntry>, StoreError> {
        match self.stage.clone() {
            Stage::Calls { table, after } => self.calls(sql, table, &after),
            Stage::Recordings { after } => self.recordings(sql, &after),
            Stage::Stats { step, since } => self.stats(sql, step, since),
            Stage::Tombstones { after } => self.tombstones(sql, &after),
            Stage::Done => Ok(Vec::new()),
        }
    }

    fn calls(
        &mut self,
        sql: &mut dyn Sql,
        table: Table,
        after: &wire::RecordKey,
    ) -> Result<Vec<wire::RecordEntry>, StoreError> {
        // No index has the origin, so a page passes over the rows of others.
        let select = format!(
            "SELECT started_ns, call_id, origin, node_id, region, record, trace, has_failed, written_ns \
             FROM {} LEFT JOIN traces USING (started_ns, call_id) WHERE (started_ns, call_id) > ($1, $2) \
             ORDER BY started_ns, call_id LIMIT {PAGE_ROWS}",
            table.name()
        );
        let rows = sql.query(&select, &key_values(after))?;
        self.stage = match (rows.last().map(read_key), table) {
            (Some(after), _) => Stage::Calls { table, after },
            (None, Table::Calls) => Stage::Calls {
                table: Table::Refused,
                after: first_key(self.since),
            },
            (None, Table::Refused) => Stage::Recordings {
                after: String::new(),
            },
        };
        Ok(rows
            .iter()
            .filter(|row| self.further_origins.is_some() || row.number("origin") == self.origin)
            .filter_map(|row| self.call(table, row))
            .flatten()
            .collect())
    }

    /// The record and its trace; `None` if the row is damaged.
    fn call(&self, table: Table, row: &Row) -> Option<Vec<wire::RecordEntry>> {
        let record = wire::StoredRecord::decode(row.blob("record")).ok()?;
        let mut common = self.entry(row.number("node_id"), row.text("region"));
        if let Some(writer) = &mut common.writer {
            writer.origin = row.number("origin");
        }
        common.residency = record
            .details
            .as_ref()
            .map(|details| details.residency.clone())
            .unwrap_or_default();
        let change = Some(match table {
            Table::Calls => Change::Ended(record),
            Table::Refused => Change::Refused(record),
        });
        let mut entries = vec![wire::RecordEntry {
            change,
            ..common.clone()
        }];
        let trace = wire::StoredTrace {
            call: Some(read_key(row)),
            has_failed: row.number("has_failed") != 0,
            compressed: row.blob("trace"),
        };
        if !trace.compressed.is_empty() {
            entries.push(wire::RecordEntry {
                unix_nanos: row.number("written_ns"),
                change: Some(Change::Trace(trace)),
                ..common
            });
        }
        Some(entries)
    }

    fn recordings(
        &mut self,
        sql: &mut dyn Sql,
        after: &str,
    ) -> Result<Vec<wire::RecordEntry>, StoreError> {
        let select = format!(
            "SELECT id, room, call_id, started_ns, entry, party, node_id, residency FROM recordings \
             WHERE id > $1 AND origin = $2 AND started_ns >= $3 ORDER BY id LIMIT {PAGE_ROWS}"
        );
        let rows = sql.query(
            &select,
            &[after.into(), self.origin.into(), self.since.into()],
        )?;
        self.stage = match rows.last() {
            Some(last) => Stage::Recordings {
                after: last.text("id").to_owned(),
            },
            None => self.first_stats(HOUR),
        };
        let entry = |row: &Row| wire::RecordEntry {
            residency: row
                .text("residency")
                .split_terminator(',')
                .map(str::to_owned)
                .collect(),
            change: Some(Change::Recording(wire::StoredRecording {
                id: row.text("id").to_owned(),
                room: row.text("room").to_owned(),
                call_id: row.text("call_id").to_owned(),
                started_unix_nanos: row.number("started_ns"),
                json: row.text("entry").to_owned(),
                party: row.text("party").to_owned(),
            })),
            ..self.entry(row.number("node_id"), "")
        };
        Ok(rows.iter().map(entry).collect())
    }

    fn first_stats(&self, step: u64) -> Stage {
        Stage::Stats {
            step,
            since: self.since / 1_000_000_000,
        }
    }

    fn stats(
        &mut self,
        sql: &mut dyn Sql,
        step: u64,
        since: u64,
    ) -> Result<Vec<wire::RecordEntry>, StoreError> {
        let Some(start) = stats::next_start(sql, self.origin, step, since)? else {
            self.stage = if step == HOUR {
                self.first_stats(MINUTE)
            } else if let Some(next) = self.further_origins.as_mut().and_then(Vec::pop) {
                self.origin = next;
                self.first_stats(HOUR)
            } else {
                Stage::Tombstones {
                    after: first_key(self.since),
                }
            };
            return Ok(Vec::new());
        };
        let starts = start..start + PAGE_STEPS * step;
        let rows = stats::stats_of_origin(sql, self.origin, step, &starts)?;
        self.stage = Stage::Stats {
            step,
            since: starts.end,
        };
        let change = Some(Change::Stats(wire::StoredStats { rows }));
        Ok(vec![wire::RecordEntry {
            change,
            ..self.entry(0, "")
        }])
    }

    /// Tombstones have no origin and no personal data, so all of them are read.
    fn tombstones(
        &mut self,
        sql: &mut dyn Sql,
        after: &wire::RecordKey,
    ) -> Result<Vec<wire::RecordEntry>, StoreError> {
        let select = format!(
            "SELECT started_ns, call_id FROM erased_calls WHERE (started_ns, call_id) > ($1, $2) \
             ORDER BY started_ns, call_id LIMIT {PAGE_ROWS}"
        );
        let rows = sql.query(&select, &key_values(after))?;
        let Some(after) = rows.last().map(read_key) else {
            return self.deleted_orphans(sql);
        };
        self.stage = Stage::Tombstones { after };
        let entry = |row| wire::RecordEntry {
            change: Some(Change::ErasedCall(read_key(row))),
            ..self.entry(0, "")
        };
        Ok(rows.iter().map(entry).collect())
    }

    fn deleted_orphans(&mut self, sql: &mut dyn Sql) -> Result<Vec<wire::RecordEntry>, StoreError> {
        let select = format!(
            "SELECT id, deleted_ns FROM deleted_orphans ORDER BY deleted_ns DESC LIMIT {MAX_DELETED_ORPHANS}"
        );
        let rows = sql.query(&select, &[])?;
        self.stage = Stage::Done;
        let entry = |row: &Row| wire::RecordEntry {
            unix_nanos: row.number("deleted_ns"),
            change: Some(Change::DeletedOrphan(row.text("id").to_owned())),
            ..self.entry(0, "")
        };
        Ok(rows.iter().map(entry).collect())
    }

    /// An entry without a change. It names no process, because it is no heartbeat of one.
    fn entry(&self, node_id: u64, region: &str) -> wire::RecordEntry {
        let writer = wire::RecordWriter {
            node_id,
            region: region.to_owned(),
            origin: self.origin,
            process: 0,
        };
        wire::RecordEntry {
            writer: Some(writer),
            is_repair: true,
            ..wire::RecordEntry::default()
        }
    }
}

/// Sorts before the keys of all calls that began at this time or later.
fn first_key(started_unix_nanos: u64) -> wire::RecordKey {
    wire::RecordKey {
        started_unix_nanos,
        call_id: String::new(),
    }
}
