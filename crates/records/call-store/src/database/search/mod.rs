//! Finds records, the latest first.

mod filter;
mod walk;

use std::collections::HashSet;
use std::ops::{Range, RangeInclusive};

use tandem_call_log::{CallPosition, CallQuery, CallState};
use tandem_model::{ProjectScope, Timestamp};

use self::filter::{Filter, Party};
use self::walk::{Matches, Walk, position};
use super::{StoredCall, Table, failovers};
use crate::StoreError;
use crate::sql::{Dialect, Sql};

/// The result of a [`Search`].
#[derive(Default, Debug)]
pub struct SearchPage {
    /// In no order.
    pub calls: Vec<StoredCall>,
    /// The start and the id before which the search has to go on, because it has stopped short of a full page. `calls`
    /// is complete only from this position on.
    pub stop: Option<(Timestamp, String)>,
}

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
    /// The trunk at which a call must have ended or failed; empty for any.
    trunk: String,
    /// The status at that trunk.
    statuses: Option<RangeInclusive<u16>>,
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
        let mut filter = Filter::new(query);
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
            trunk: query.trunk.to_owned(),
            statuses: query.statuses.clone(),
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
            CallName::Id(id) => filter.require_name("id", "call_id", id),
            CallName::Key(tandem_call_log::CallKey::SipCallId(id)) => {
                filter.require_name("sip_call_id", "sip_call_id", id);
            }
            CallName::Key(tandem_call_log::CallKey::Participant { identity, room }) => {
                filter.require_name("identity", "identity", identity);
                filter.require_text("room", room.unwrap_or_default());
            }
        }
        Self {
            table,
            filters: vec![filter],
            trunk: String::new(),
            statuses: None,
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
            filter.require_project(project);
        }
        self
    }

    /// Leaves out the calls that ended earlier.
    pub(crate) fn ended_since(mut self, time: Timestamp) -> Self {
        self.ended_since = self.ended_since.max(time.unix_nanos);
        self
    }

    /// `max_rows` bounds the rows that each stage of the search reads (`walk.rs`).
    pub(crate) fn run(
        &self,
        sql: &mut dyn Sql,
        max_rows: Option<u64>,
    ) -> Result<SearchPage, StoreError> {
        match sql.dialect() {
            // The index of rooms and the calls that it lacks must be read from one snapshot.
            Dialect::Sqlite => sql.script("BEGIN")?,
            // This saves a round trip for each statement.
            Dialect::Postgres => sql.begin()?,
        }
        // Only the start has an index, and no call began longer before its end than the longest one lasted.
        let longest = sql.number("SELECT max(longest_call_ns) FROM writers", &[])?;
        let first = self.ended_since.saturating_sub(longest.unwrap_or(0));
        let started = first..self.started_until.saturating_add(1);
        let mut matches = Matches::new(self.limit);
        let mut stop = None;
        for (mut filter, started) in self.filters_by_trunk(sql, &started)? {
            filter.require("ended_ns >= ?", [self.ended_since.into()]);
            let walk = Walk::new(sql, self.table, &filter, started, &mut matches);
            // Requests that name a call by its Call-ID follow no token.
            match max_rows.filter(|_| !filter.has_name()) {
                Some(max_rows) => stop = stop.max(walk.run_bounded(max_rows)?),
                None => walk.run()?,
            }
        }
        sql.commit()?;
        Ok(self.page(matches, stop))
    }

    /// The filters with the condition on the trunk, each with the starts that it can match. No index has the failed trunks of
    /// calls, so these come last, when the page may be full already.
    fn filters_by_trunk(
        &self,
        sql: &mut dyn Sql,
        started: &Range<u64>,
    ) -> Result<Vec<(Filter, Range<u64>)>, StoreError> {
        type Require = fn(&mut Filter, &str, Option<&RangeInclusive<u16>>);
        let narrowed = |require: Require, started: Range<u64>| {
            self.filters.iter().cloned().map(move |mut filter| {
                require(&mut filter, &self.trunk, self.statuses.as_ref());
                (filter, started.clone())
            })
        };
        let mut filters = Vec::from_iter(narrowed(Filter::require_trunk, started.clone()));
        if !self.trunk.is_empty()
            && let Some(span) = failovers::span(sql, &self.trunk)?
        {
            let started = started.start.max(span.start)..started.end.min(span.end);
            filters.extend(narrowed(Filter::require_failed_trunk, started));
        }
        Ok(filters)
    }

    fn page(&self, matches: Matches, stop: Option<u64>) -> SearchPage {
        let stop = stop.filter(|stop| !matches.is_full_since(*stop));
        let rows = matches.into_rows_since(stop.unwrap_or(0));
        let calls: Vec<_> = rows
            .iter()
            .filter(|row| !self.skipped_ids.contains(row.text("call_id")))
            .map(StoredCall::read)
            .collect();
        let mut stop = stop.map(|started| (started, ""));
        // A damaged row must not make a full page look like the last one.
        if rows.len() == self.limit && calls.iter().any(Option::is_none) {
            stop = rows.last().map(position);
        }
        if stop.is_some() {
            tracing::debug!(table = ?self.table, calls = rows.len(), "a search stops short of a full page");
        }
        SearchPage {
            calls: calls.into_iter().flatten().collect(),
            stop: stop.map(|(unix_nanos, id)| (Timestamp { unix_nanos }, id.to_owned())),
        }
    }
}
