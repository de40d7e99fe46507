//! Merges one page from the calls of all nodes, and decides how many to ask each node for. It does no I/O.
//!
//! Each node has a cursor for each table. Its *horizon* is the position down to which all of its matching calls are
//! known. A node is first asked for its share of the page, and again while its horizon lies within the page. The page
//! ends at the latest horizon that still does, so it may be short, but it leaves no call out.

use std::cmp::Reverse;
use std::collections::btree_map::Entry;
use std::collections::{BTreeMap, BTreeSet};

use tandem_call_store::Table;
use tandem_wire::admin as wire;

use super::cursor::{Cursor, PartRequest, PerTable, Position, Positions, table_of};
use crate::call_view::{Recency, RecordDefects};

/// The most requests to one node for one page. The last one asks for all calls that the page could still take.
const MAX_ROUNDS: usize = 4;
/// Every node is asked for a whole first page up to this size, because a person waits, and a second round takes longer.
const MAX_SMALL_PAGE: usize = 200;
/// The unit of [`Cursor::shares`].
const WHOLE_SHARE: usize = 1_000;

/// Which calls a page takes.
#[derive(Clone, Copy, Debug)]
pub(super) enum Order {
    /// The latest ones.
    ByTime,
    /// Anybody can cause refused calls. They get half of the page, or the places that the others leave free, so that a
    /// network scan does not hide real calls.
    AdmittedFirst,
}

/// The result of a [`Merge`].
pub(super) struct Page {
    /// The latest first.
    pub(super) calls: Vec<wire::Call>,
    /// `None` after the last page.
    pub(super) next: Option<Cursor>,
}

#[derive(Default)]
enum Progress {
    #[default]
    Unasked,
    /// The node may have more calls before this horizon.
    Open(Position),
    /// Its search has reached the bound on its work at this horizon, and goes on only for the next page.
    Stopped(Position),
    /// It has no more calls, or does not answer.
    Ended,
}

/// The progress in one table of one node.
#[derive(Default)]
struct NodeCursor {
    progress: Progress,
    /// The calls that the node has sent.
    listed: Vec<Position>,
}

impl NodeCursor {
    fn horizon(&self) -> Option<&Position> {
        match &self.progress {
            Progress::Open(horizon) | Progress::Stopped(horizon) => Some(horizon),
            Progress::Unasked | Progress::Ended => None,
        }
    }

    /// `found` are the calls of a response, for which `count` were wanted.
    fn advance(&mut self, found: BTreeSet<Position>, count: usize, stop: Option<Position>) {
        let complete: Vec<_> = found
            .into_iter()
            .rev()
            .take_while(|position| Some(position) >= stop.as_ref())
            .take(count)
            .collect();
        self.progress = match complete.last() {
            Some(last) if complete.len() == count => Progress::Open(last.clone()),
            Some(_) | None => stop.map_or(Progress::Ended, Progress::Stopped),
        };
        self.listed.extend(complete);
    }
}

/// The calls that the nodes have sent for one page.
pub(super) struct Merge {
    start: Cursor,
    limit: usize,
    order: Order,
    rounds: usize,
    nodes: BTreeMap<u64, PerTable<NodeCursor>>,
    /// The best record of each call. Boxed, because the map moves its values.
    calls: BTreeMap<Position, Box<wire::Call>>,
}

impl Merge {
    pub(super) fn new(
        start: Cursor,
        limit: usize,
        order: Order,
        nodes: impl Iterator<Item = u64>,
    ) -> Self {
        Self {
            start,
            limit,
            order,
            rounds: 0,
            nodes: nodes.map(|node| (node, PerTable::default())).collect(),
            calls: BTreeMap::new(),
        }
    }

    /// The requests to send next, by node; none when the page is ready. Report each outcome with [`Self::add`] or
    /// [`Self::give_up`].
    pub(super) fn next_round(&mut self) -> Vec<(u64, PartRequest)> {
        self.rounds += 1;
        if self.rounds > MAX_ROUNDS {
            return Vec::new();
        }
        let known = self.known();
        let stop = self
            .horizons_within_page(&known)
            .filter(|(cursor, _)| matches!(cursor.progress, Progress::Stopped(_)))
            .map(|(_, horizon)| horizon)
            .max();
        let mut requests = Vec::new();
        for (node, cursors) in &self.nodes {
            let counts = PerTable::from_fn(|table| match &cursors[table].progress {
                Progress::Unasked => self.first_count(*node, table),
                Progress::Open(horizon) if Some(horizon) > stop => {
                    self.further_count(&known, table, horizon, cursors[table].listed.len())
                }
                Progress::Open(_) | Progress::Stopped(_) | Progress::Ended => 0,
            });
            if Table::ALL.iter().all(|table| counts[*table] == 0) {
                continue;
            }
            let positions = PerTable::from_fn(|table| {
                let start = self.start.positions[table].as_ref();
                cursors[table].horizon().or(start).cloned()
            });
            requests.push((*node, PartRequest { positions, counts }));
        }
        requests
    }

    /// Takes a node's response. `calls` are in any order, may be more than were wanted, and may have a call twice.
    pub(super) fn add(
        &mut self,
        node: u64,
        request: &PartRequest,
        calls: Vec<wire::Call>,
        mut stops: Positions,
    ) {
        let counts = request.counts;
        let mut found = PerTable::<BTreeSet<Position>>::default();
        for call in calls {
            let position = Position::from_call(&call);
            found[table_of(&call)].insert(position.clone());
            self.keep_best(position, call);
        }
        let cursors = self.nodes.entry(node).or_default();
        for table in Table::ALL.into_iter().filter(|table| counts[*table] > 0) {
            let found = std::mem::take(&mut found[table]);
            cursors[table].advance(found, counts[table], stops[table].take());
        }
    }

    /// Goes on without a node that has not answered.
    pub(super) fn give_up(&mut self, node: u64) {
        let cursors = self.nodes.entry(node).or_default();
        for table in Table::ALL {
            cursors[table].progress = Progress::Ended;
        }
    }

    /// The calls so far, of which the page takes some.
    pub(super) fn calls(&self) -> impl Iterator<Item = &wire::Call> {
        self.calls.values().map(|call| &**call)
    }

    /// Lowers the size of the page, to no less than one call.
    pub(super) fn shorten(&mut self, limit: usize) {
        self.limit = limit.clamp(1, self.limit);
    }

    pub(super) fn into_page(mut self) -> Page {
        let known = self.known();
        let max_refused = known.max_refused();
        let end = self
            .horizons_within_page(&known)
            .map(|(_, horizon)| horizon.clone())
            .max();
        let mut positions = self.start.positions.clone();
        let mut latest_left = Positions::default();
        let mut calls = Vec::new();
        let mut refused = 0;
        for (position, call) in std::mem::take(&mut self.calls).into_iter().rev() {
            let table = table_of(&call);
            let has_room =
                calls.len() < self.limit && (table == Table::Calls || refused < max_refused);
            if has_room && Some(&position) >= end.as_ref() {
                refused += usize::from(table == Table::Refused);
                positions[table] = Some(position);
                calls.push(*call);
            } else {
                latest_left[table].get_or_insert(position);
            }
        }
        let mut has_more = false;
        for table in Table::ALL {
            let horizon = self.horizon(table);
            has_more |= horizon.is_some() || latest_left[table].is_some();
            // The next page does not search again where this one has found nothing.
            if let Some(searched) = horizon.or(end.as_ref())
                && latest_left[table].as_ref() < Some(searched)
                && positions[table].as_ref().is_none_or(|last| searched < last)
            {
                positions[table] = Some(searched.clone());
            }
        }
        let shares = self.shares(&positions, calls.len());
        let next = has_more.then_some(Cursor { positions, shares });
        Page { calls, next }
    }

    /// A call may be listed twice: a second node has a copy, and after a partition a record of its own.
    fn keep_best(&mut self, position: Position, call: wire::Call) {
        let rank = |call: &wire::Call| (RecordDefects::new(call), Reverse(Recency::new(call)));
        match self.calls.entry(position) {
            Entry::Vacant(place) => drop(place.insert(Box::new(call))),
            Entry::Occupied(mut kept) if rank(&call) < rank(kept.get()) => **kept.get_mut() = call,
            Entry::Occupied(_) => {}
        }
    }

    fn known(&self) -> Known<'_> {
        let mut positions = PerTable::<Vec<_>>::default();
        for (position, call) in self.calls.iter().rev() {
            positions[table_of(call)].push(position);
        }
        let refused_places = match self.order {
            Order::ByTime => self.limit,
            Order::AdmittedFirst => self.limit / 2,
        };
        Known {
            positions,
            limit: self.limit,
            refused_places,
        }
    }

    /// The position down to which a table is known at all nodes; `None` if it is known to its end.
    fn horizon(&self, table: Table) -> Option<&Position> {
        self.nodes
            .values()
            .filter_map(|cursors| cursors[table].horizon())
            .max()
    }

    fn horizons_within_page<'a>(
        &'a self,
        known: &Known<'_>,
    ) -> impl Iterator<Item = (&'a NodeCursor, &'a Position)> {
        self.nodes
            .values()
            .flat_map(|cursors| Table::ALL.map(|table| (table, &cursors[table])))
            .filter_map(|(table, cursor)| {
                let horizon = cursor.horizon()?;
                (known.missing(table, horizon) > 0).then_some((cursor, horizon))
            })
    }

    fn first_count(&self, node: u64, table: Table) -> usize {
        let shares = &self.start.shares;
        let expected = if !shares.is_empty() {
            let (admitted, refused) = shares.get(&node).copied().unwrap_or_default();
            let share = match table {
                Table::Calls => admitted,
                Table::Refused => refused,
            };
            self.limit * usize::from(share) / WHOLE_SHARE
        } else if self.limit > MAX_SMALL_PAGE {
            self.limit / self.nodes.len()
        } else {
            self.limit
        };
        // One more shows whether a further page exists.
        with_margin(expected).min(self.limit + 1)
    }

    /// The node probably has as much of the page's rest as it has of the calls down to its horizon.
    fn further_count(
        &self,
        known: &Known<'_>,
        table: Table,
        horizon: &Position,
        listed: usize,
    ) -> usize {
        let missing = known.missing(table, horizon);
        if self.rounds == MAX_ROUNDS {
            return missing;
        }
        let all = known.since(Table::Calls, horizon) + known.since(Table::Refused, horizon);
        with_margin(missing * listed / all.max(1)).min(missing)
    }

    /// The part that each node has of a page which ends at these positions.
    fn shares(&self, ends: &Positions, page_len: usize) -> BTreeMap<u64, (u16, u16)> {
        if self.nodes.len() == 1 || page_len == 0 {
            return BTreeMap::new();
        }
        let share = |cursors: &PerTable<NodeCursor>, table: Table| {
            let is_taken =
                |position: &&Position| ends[table].as_ref().is_some_and(|end| *position >= end);
            let taken = cursors[table].listed.iter().filter(is_taken).count();
            u16::try_from((taken * WHOLE_SHARE).div_ceil(page_len)).unwrap_or(u16::MAX)
        };
        let mut shares = BTreeMap::new();
        for (node, cursors) in &self.nodes {
            let both = (share(cursors, Table::Calls), share(cursors, Table::Refused));
            if both != (0, 0) {
                shares.insert(*node, both);
            }
        }
        shares
    }
}

/// Counts how far the calls so far fill the page.
struct Known<'a> {
    /// The latest first.
    positions: PerTable<Vec<&'a Position>>,
    limit: usize,
    /// The places that refused calls get however many admitted ones there are.
    refused_places: usize,
}

impl Known<'_> {
    fn since(&self, table: Table, first: &Position) -> usize {
        self.positions[table].partition_point(|position| *position >= first)
    }

    fn max_refused(&self) -> usize {
        let free = self
            .limit
            .saturating_sub(self.positions[Table::Calls].len());
        self.refused_places.max(free)
    }

    /// The most calls before a horizon that the page could take from a table, and one that shows a further page.
    fn missing(&self, table: Table, horizon: &Position) -> usize {
        let admitted = self.since(Table::Calls, horizon);
        let refused = self.since(Table::Refused, horizon);
        let free = (self.limit + 1).saturating_sub(admitted + refused);
        match table {
            // Refused calls beyond their places give way.
            Table::Calls => {
                let taken = admitted + refused.min(self.refused_places);
                free.max(self.limit.saturating_sub(taken))
            }
            Table::Refused => free.min((self.max_refused() + 1).saturating_sub(refused)),
        }
    }
}

/// Adds two standard deviations for calls that reach the nodes at random, so that few nodes are asked again.
fn with_margin(expected: usize) -> usize {
    expected + 2 * expected.isqrt() + 2
}

#[cfg(test)]
mod tests;
