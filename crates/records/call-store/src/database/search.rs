//! Finds records, the latest first.
//!
//! SQLite's indexes of keys begin with the *block*, a group of calls that were stored together (`blocks.rs`). A search
//! by such a key therefore runs once for each block, the latest first, until no block can have a later match.

use std::cmp::Reverse;
use std::collections::HashSet;

use tandem_call_log::{CallPosition, CallQuery, CallState, Direction};
use tandem_model::{ProjectScope, Timestamp};

use super::{StoredCall, Table, blocks};
use crate::StoreError;
use crate::sql::{Dialect, Row, Sql, Value};

/// A name of one call.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum CallName<'a> {
    /// Tandem's id.
    Id(&'a str),
    /// A `Call-ID` or a participant. If several calls have it, the latest is meant.
    Key(tandem_call_log::CallKey<'a>),
}

/// A search for one page of records.
#[derive(Clone, Debug)]
pub struct Search {
    table: Table,
    /// A record must pass one of these.
    filters: Vec<Filter>,
    /// In Unix nanoseconds.
    ended_since: u64,
    started_until: u64,
    limit: usize,
    skipped_ids: HashSet<String>,
}

impl Search {
    /// Up to `limit` calls that match and come before a position.
    #[must_use]
    pub fn new(
        table: Table,
        query: &CallQuery<'_>,
        before: Option<CallPosition<'_>>,
        limit: usize,
    ) -> Self {
        let mut filter = Filter::of(query);
        if let Some((started, id)) = before {
            filter.require(
                "(started_ns < ? OR call_id < ?)",
                [started.into(), id.into()],
            );
        }
        let mut filters = vec![filter];
        if !query.number.is_empty() {
            let mut as_callee = filters[0].clone();
            as_callee.require_number(Party::To, &query.number, query.hides_numbers);
            filters[0].require_number(Party::From, &query.number, query.hides_numbers);
            filters.push(as_callee);
        }
        if !query.states.is_empty() && !query.states.contains(&CallState::Ended) {
            // The database has only ended calls, so nothing can match.
            filters.clear();
        }
        let until = query
            .until
            .into_iter()
            .chain(before.map(|(started, _)| started))
            .min();
        Self {
            table,
            filters,
            ended_since: query.since.map_or(0, |since| since.unix_nanos),
            started_until: until.map_or(u64::MAX, |until| until.unix_nanos),
            limit,
            skipped_ids: HashSet::new(),
        }
    }

    /// The latest call with this name.
    #[must_use]
    pub fn named(table: Table, name: CallName<'_>) -> Self {
        let mut filter = Filter::default();
        match name {
            CallName::Id(id) => filter.require_key("id", "call_id", id),
            CallName::Key(tandem_call_log::CallKey::SipCallId(id)) => {
                filter.require_key("sip_call_id", "sip_call_id", id);
            }
            CallName::Key(tandem_call_log::CallKey::Participant { identity, room }) => {
                filter.require_key("identity", "identity", identity);
                filter.require_text("room", room.unwrap_or_default());
            }
        }
        Self {
            table,
            filters: vec![filter],
            ended_since: 0,
            started_until: u64::MAX,
            limit: 1,
            skipped_ids: HashSet::new(),
        }
    }

    /// Leaves out calls that the requester has already, without decoding their records. They still count towards the limit.
    #[must_use]
    pub fn skipping(mut self, ids: HashSet<String>) -> Self {
        self.skipped_ids = ids;
        self
    }

    /// Leaves out the calls of all other projects.
    pub(crate) fn in_projects(mut self, projects: ProjectScope) -> Self {
        let ProjectScope::One(project) = projects else {
            return self;
        };
        for filter in &mut self.filters {
            filter.require("project = ?", [project.to_field().as_str().into()]);
            if !project.is_default() {
                // A partial index is used only if the statement repeats its condition.
                filter.require("project <> ''", []);
                filter.index.get_or_insert("project");
            }
        }
        self
    }

    /// Leaves out the calls that ended earlier.
    pub(crate) fn ended_since(mut self, time: Timestamp) -> Self {
        self.ended_since = self.ended_since.max(time.unix_nanos);
        self
    }

    pub(crate) fn run(&self, sql: &mut dyn Sql) -> Result<Vec<StoredCall>, StoreError> {
        // Only the start has an index, and no call began longer before its end than the longest one lasted.
        let longest = sql.number("SELECT max(longest_call_ns) FROM writers", &[])?;
        let started = self.ended_since.saturating_sub(longest.unwrap_or(0))..=self.started_until;
        let mut found = Vec::new();
        for filter in &self.filters {
            let mut filter = filter.clone();
            filter.require("ended_ns >= ?", [self.ended_since.into()]);
            filter.require(
                "started_ns BETWEEN ? AND ?",
                [(*started.start()).into(), (*started.end()).into()],
            );
            let Some(index) = filter.index.filter(|_| sql.dialect() == Dialect::Sqlite) else {
                let select = self.statement("", &filter, sql.dialect());
                self.merge(&mut found, sql.query(&select, &filter.parameters)?);
                continue;
            };
            // A placeholder: the loop below replaces this last parameter by the id of each block.
            filter.require("block = ?", [Value::Null]);
            let indexed_by = format!("INDEXED BY {}_{index}", self.table.name());
            let select = self.statement(&indexed_by, &filter, Dialect::Sqlite);
            for block in blocks::within(sql, self.table, &started)? {
                let last = found.get(self.limit.saturating_sub(1));
                if last.is_some_and(|last| position(last).0 > block.last_started) {
                    break;
                }
                filter.parameters.pop();
                filter.parameters.push(block.number.into());
                self.merge(&mut found, sql.query(&select, &filter.parameters)?);
            }
        }
        found.retain(|row| !self.skipped_ids.contains(row.text("call_id")));
        Ok(found.iter().filter_map(StoredCall::read).collect())
    }

    fn statement(&self, indexed_by: &str, filter: &Filter, dialect: Dialect) -> String {
        let select = format!(
            "SELECT {}, started_ns, call_id FROM {} {indexed_by} WHERE {} ORDER BY started_ns DESC, call_id DESC LIMIT {}",
            StoredCall::COLUMNS,
            self.table.name(),
            filter.conditions.join(" AND "),
            self.limit,
        );
        match dialect {
            Dialect::Sqlite => select,
            Dialect::Postgres => select.replace("instr(", "strpos("),
        }
    }

    fn merge(&self, found: &mut Vec<Row>, rows: Vec<Row>) {
        if rows.is_empty() {
            return;
        }
        found.extend(rows);
        found.sort_by(|one, other| Reverse(position(one)).cmp(&Reverse(position(other))));
        found.dedup_by(|one, other| position(one) == position(other));
        found.truncate(self.limit);
    }
}

/// The start and the id of the call, by which results are sorted.
fn position(row: &Row) -> (u64, &str) {
    (row.number("started_ns"), row.text("call_id"))
}

#[derive(Clone, Copy)]
enum Party {
    From,
    To,
}

/// Conditions that all must hold.
#[derive(Clone, Default, Debug)]
struct Filter {
    conditions: Vec<String>,
    parameters: Vec<Value>,
    /// SQLite's best index for the conditions, without the table's name; `None` for the index of start times.
    index: Option<&'static str>,
}

impl Filter {
    fn of(query: &CallQuery<'_>) -> Self {
        let mut filter = Self::default();
        filter.require_text("direction", query.direction.map_or("", Direction::name));
        filter.require_text("rule_id", query.rule);
        filter.require_text("room", query.room);
        filter.require_text("agent", query.agent);
        if let Some(reason) = query.reason {
            let values = [reason.code().into(), format!(" {reason} ").as_str().into()];
            filter.require("(reason = ? OR instr(notices, ?) > 0)", values);
        }
        if let Some(statuses) = &query.statuses {
            let limits = [statuses.start(), statuses.end()].map(|status| u64::from(*status).into());
            filter.require("final_status BETWEEN ? AND ?", limits);
        }
        if let Some(mos) = query.max_mos {
            filter.require("mos <= ?", [Value::Real(mos.into())]);
        }
        if let Some(node) = query.node {
            filter.require("node_id = ?", [node.into()]);
        }
        // The keys that select the fewest calls come last, and so choose the index.
        if !query.trunk.is_empty() {
            filter.require_key("trunk", "trunk_id", query.trunk);
        }
        filter.require_number(Party::To, &query.to, query.hides_numbers);
        filter.require_number(Party::From, &query.from, query.hides_numbers);
        if !query.sip_call_id.is_empty() {
            filter.require_key("sip_call_id", "sip_call_id", query.sip_call_id);
            if query.hides_numbers {
                filter.require("number_is_hidden = 0", []);
            }
        }
        filter
    }

    /// Each `?` stands for one of the values.
    fn require<const N: usize>(&mut self, condition: &str, values: [Value; N]) {
        let mut condition = condition.to_owned();
        for value in values {
            self.parameters.push(value);
            condition = condition.replacen('?', &format!("${}", self.parameters.len()), 1);
        }
        self.conditions.push(condition);
    }

    /// An empty text matches every call.
    fn require_text(&mut self, column: &str, text: &str) {
        if !text.is_empty() {
            self.require(&format!("{column} = ?"), [text.into()]);
        }
    }

    fn require_key(&mut self, index: &'static str, column: &str, key: &str) {
        self.require(&format!("{column} = ?"), [Value::key(key)]);
        self.index = Some(index);
    }

    /// As [`CallQuery::from`].
    fn require_number(&mut self, party: Party, part: &str, hides_numbers: bool) {
        if part.is_empty() {
            return;
        }
        let (index, digits, hiding_direction) = match party {
            Party::From => ("from", "ltrim(from_number, '+')", Direction::Inbound),
            Party::To => ("to", "ltrim(to_number, '+')", Direction::Outbound),
        };
        self.index = Some(index);
        match part.strip_prefix('+') {
            Some(beginning) => {
                let after = format!("{beginning}{}", char::MAX);
                self.require(
                    &format!("{digits} BETWEEN ? AND ?"),
                    [beginning.into(), after.as_str().into()],
                );
            }
            None => self.require(&format!("instr({digits}, ?) > 0"), [part.into()]),
        }
        if hides_numbers {
            self.require(
                "(number_is_hidden = 0 OR direction <> ?)",
                [hiding_direction.name().into()],
            );
        }
    }
}
