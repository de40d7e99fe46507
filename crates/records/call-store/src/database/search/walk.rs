//! Goes back in time through one table, until a page is full or the bound on the work is reached.
//!
//! A bounded search has three stages, each of which reads at most its bound of rows:
//!
//! 1. It reads twice as many of the latest calls as the page takes, which is enough for a filter that most calls pass.
//! 2. It looks up each key of the filter, and gives up on one that too many calls have.
//! 3. It reads further calls in the order of their starts. So every search advances, whatever its filter is.
//!
//! SQLite's indexes of keys begin with the *block*, a group of calls that were stored together (`blocks.rs`). A look-up
//! there runs once for each block, the latest first.

use std::cmp::Reverse;
use std::collections::BTreeMap;
use std::ops::Range;

use super::filter::{Filter, Index, Key, Party};
use crate::StoreError;
use crate::database::condition::Condition;
use crate::database::index_builder::has_room_index;
use crate::database::{StoredCall, Table, blocks, room_index};
use crate::sql::{Dialect, Row, Sql};

/// Reading all entries of one block in an index counts as this many rows, an eighth of the block.
const ROWS_PER_INDEX_SCAN: u64 = 1_000;
/// A block with more calls outside the index of rooms is about to be indexed. Until then, the third stage reads it.
const MAX_UNINDEXED: u64 = 2 * room_index::BATCH_CALLS;

/// The latest rows that a search has found.
pub(super) struct Matches {
    /// The latest first.
    rows: Vec<Row>,
    limit: usize,
}

impl Matches {
    pub(super) fn new(limit: usize) -> Self {
        Self {
            rows: Vec::new(),
            limit,
        }
    }

    /// Whether no call that started before this time could be among them.
    pub(super) fn is_full_since(&self, started: u64) -> bool {
        self.rows
            .get(self.limit.saturating_sub(1))
            .is_some_and(|last| position(last).0 >= started)
    }

    /// The rows of the calls that started at this time or later.
    pub(super) fn into_rows_since(mut self, started: u64) -> Vec<Row> {
        self.rows.retain(|row| position(row).0 >= started);
        self.rows
    }

    fn add(&mut self, rows: Vec<Row>) {
        if rows.is_empty() {
            return;
        }
        self.rows.extend(rows);
        self.rows
            .sort_by(|one, other| Reverse(position(one)).cmp(&Reverse(position(other))));
        self.rows
            .dedup_by(|one, other| position(one) == position(other));
        self.rows.truncate(self.limit);
    }
}

/// The start and the id of the call, by which results are sorted.
pub(super) fn position(row: &Row) -> (u64, &str) {
    (row.number("started_ns"), row.text("call_id"))
}

/// The search for one filter.
pub(super) struct Walk<'a> {
    sql: &'a mut dyn Sql,
    table: Table,
    filter: &'a Filter,
    /// The starts that are not searched yet, in Unix nanoseconds.
    remaining: Range<u64>,
    matches: &'a mut Matches,
}

impl<'a> Walk<'a> {
    pub(super) fn new(
        sql: &'a mut dyn Sql,
        table: Table,
        filter: &'a Filter,
        started: Range<u64>,
        matches: &'a mut Matches,
    ) -> Self {
        Self {
            sql,
            table,
            filter,
            remaining: started,
            matches,
        }
    }

    /// Searches until the page is full, however long that takes.
    pub(super) fn run(mut self) -> Result<(), StoreError> {
        let filter = self.filter;
        match (self.sql.dialect(), filter.keys().first()) {
            (Dialect::Sqlite, Some(key)) if key.index.is_unique() => self.select_in_all_blocks(key),
            (Dialect::Sqlite, Some(key)) => self.look_up_in_blocks(key, None),
            (Dialect::Sqlite, None) | (Dialect::Postgres, _) => {
                let key = self.ordered_key()?;
                self.select(&self.by_start(), &self.starts().and(&key))
            }
        }
    }

    /// Returns the start before which it has not searched; `None` if nothing is missing from the page.
    pub(super) fn run_bounded(mut self, max_rows: u64) -> Result<Option<u64>, StoreError> {
        let ordered_key = self.ordered_key()?;
        self.scan(&ordered_key, max_rows.min(2 * self.matches.limit as u64))?;
        let filter = self.filter;
        for key in filter.keys() {
            if self.is_done() {
                break;
            }
            match (self.sql.dialect(), &key.index) {
                (Dialect::Sqlite, _) => self.look_up_in_blocks(key, Some(max_rows))?,
                (Dialect::Postgres, Index::NumberPrefix(party)) => {
                    self.look_up_number(&key.condition, *party, max_rows)?;
                }
                (Dialect::Postgres, _) => {}
            }
        }
        self.scan(&ordered_key, max_rows)?;
        Ok((!self.is_done()).then_some(self.remaining.end))
    }

    fn is_done(&self) -> bool {
        self.remaining.is_empty() || self.matches.is_full_since(self.remaining.end)
    }

    /// The condition of the best index that has the matching calls in the order of their starts. Only PostgreSQL has such
    /// indexes.
    fn ordered_key(&mut self) -> Result<Condition, StoreError> {
        let filter = self.filter;
        let is_postgres = self.sql.dialect() == Dialect::Postgres;
        for key in filter.keys().iter().filter(|_| is_postgres) {
            match &key.index {
                Index::Room(room) if has_room_index(self.sql, self.table)? => {
                    let hash =
                        Condition::new("hashtext(room) = hashtext(?)", [room.as_str().into()]);
                    return Ok(hash.and(&key.condition));
                }
                Index::Trunk | Index::Project => return Ok(key.condition.clone()),
                Index::Name(_) | Index::Room(_) | Index::NumberPrefix(_) | Index::NumberPart(_) => {
                }
            }
        }
        Ok(Condition::new("1 = 1", []))
    }

    /// Searches the next `rows` calls that have the key.
    fn scan(&mut self, ordered_key: &Condition, rows: u64) -> Result<(), StoreError> {
        if self.is_done() {
            return Ok(());
        }
        let source = self.by_start();
        let ahead = self.starts().and(ordered_key);
        let select_first = format!(
            "SELECT started_ns FROM {source} WHERE {ahead} ORDER BY started_ns DESC LIMIT 1 OFFSET {rows}"
        );
        let first = ahead.number(self.sql, &select_first)?;
        let first = first.unwrap_or(self.remaining.start);
        let window = starts(&(first..self.remaining.end)).and(ordered_key);
        self.select(&source, &window)?;
        self.remaining.end = first;
        Ok(())
    }

    /// Finishes a search in PostgreSQL if fewer than `max_rows` calls have the number. Its index is in no order of time.
    fn look_up_number(
        &mut self,
        number: &Condition,
        party: Party,
        max_rows: u64,
    ) -> Result<(), StoreError> {
        let name = self.table.name();
        // The order makes the planner take the index.
        let rows = format!(
            "SELECT ctid FROM {name} WHERE {number} ORDER BY {}",
            party.digits()
        );
        let count = format!("SELECT count(*) FROM ({rows} LIMIT {max_rows}) AS candidates");
        if number.number(self.sql, &count)? < Some(max_rows) {
            let candidates = number.within(format!("ctid = ANY (ARRAY({rows}))"));
            self.select(name, &candidates.and(&self.starts()))?;
            self.remaining.end = self.remaining.start;
        }
        Ok(())
    }

    /// Searches SQLite's blocks, up to the one that would exceed `max_rows`.
    fn look_up_in_blocks(&mut self, key: &Key, max_rows: Option<u64>) -> Result<(), StoreError> {
        let unindexed = if matches!(key.index, Index::Room(_)) {
            room_index::unindexed(self.sql, self.table)?
        } else {
            BTreeMap::new()
        };
        let index_scan = if matches!(key.index, Index::NumberPart(_)) {
            ROWS_PER_INDEX_SCAN
        } else {
            0
        };
        let started = self.remaining.start..=self.remaining.end.saturating_sub(1);
        let mut rows = 0;
        for block in blocks::within(self.sql, self.table, &started)? {
            self.remaining.end = self.remaining.end.min(block.last_started + 1);
            if self.is_done() {
                return Ok(());
            }
            let unindexed = unindexed.get(&block.number).copied().unwrap_or(0);
            let candidates = self.count_in_block(key, block.number)?;
            rows += candidates + unindexed + index_scan;
            if max_rows.is_some_and(|max_rows| rows > max_rows || unindexed > MAX_UNINDEXED) {
                return Ok(());
            }
            if candidates > 0 {
                self.select_in_block(key, block.number)?;
            }
            if unindexed > 0 {
                self.select_by_row_id(room_index::latest_calls(
                    self.table,
                    block.number,
                    unindexed,
                ))?;
            }
        }
        self.remaining.end = self.remaining.start;
        Ok(())
    }

    /// The entries of a block that have the key. This reads only the index.
    fn count_in_block(&mut self, key: &Key, block: u64) -> Result<u64, StoreError> {
        if let Index::Room(room) = &key.index {
            return room_index::count(self.sql, self.table, block, room);
        }
        let source = self.indexed_by(key.index.suffix());
        let entries = in_block(block).and(&key.condition);
        let select = format!("SELECT count(*) FROM {source} WHERE {entries}");
        Ok(entries.number(self.sql, &select)?.unwrap_or(0))
    }

    fn select_in_block(&mut self, key: &Key, block: u64) -> Result<(), StoreError> {
        if let Index::Room(room) = &key.index {
            return self.select_by_row_id(room_index::indexed_calls(self.table, block, room));
        }
        let source = self.indexed_by(key.index.suffix());
        self.select(&source, &in_block(block).and(&self.starts()))
    }

    /// One statement costs less than one for each block, unless so many calls have the key that the latest blocks fill the page.
    fn select_in_all_blocks(&mut self, key: &Key) -> Result<(), StoreError> {
        let source = self.indexed_by(key.index.suffix());
        let blocks = Condition::new(
            "block IN (SELECT block FROM blocks WHERE name = ?)",
            [self.table.name().into()],
        );
        self.select(&source, &blocks.and(&self.starts()))
    }

    fn select_by_row_id(&mut self, row_ids: Condition) -> Result<(), StoreError> {
        let source = format!("{} NOT INDEXED", self.table.name());
        self.select(&source, &row_ids.and(&self.starts()))
    }

    /// Adds the latest calls among the candidates that pass the filter.
    fn select(&mut self, source: &str, candidates: &Condition) -> Result<(), StoreError> {
        let condition = candidates.clone().and(self.filter.condition());
        let select = format!(
            "SELECT {}, started_ns, call_id FROM {source} WHERE {condition} ORDER BY started_ns DESC, call_id DESC LIMIT {}",
            StoredCall::COLUMNS,
            self.matches.limit,
        );
        self.matches.add(condition.query(self.sql, &select)?);
        Ok(())
    }

    fn starts(&self) -> Condition {
        starts(&self.remaining)
    }

    /// The table, to be read in the order of the starts.
    fn by_start(&self) -> String {
        match self.sql.dialect() {
            Dialect::Sqlite => self.indexed_by("started"),
            Dialect::Postgres => self.table.name().to_owned(),
        }
    }

    fn indexed_by(&self, suffix: &str) -> String {
        let name = self.table.name();
        format!("{name} INDEXED BY {name}_{suffix}")
    }
}

fn starts(range: &Range<u64>) -> Condition {
    let limits = [range.start.into(), range.end.into()];
    Condition::new("started_ns >= ? AND started_ns < ?", limits)
}

fn in_block(block: u64) -> Condition {
    Condition::new("block = ?", [block.into()])
}
