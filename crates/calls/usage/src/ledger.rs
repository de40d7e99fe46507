//! The bookkeeping of quotas. Each node changes only its own counts, and keeps the newest version of the others'.
//!
//! An *owner* is a project, trunk, API key or account, and has one `Count` for each node. A *budget* is an owner with its
//! quota; a call counts for each of its budgets. The ledger also has the destinations that each owner has called. Times are
//! Unix time in milliseconds.

use std::collections::{BTreeMap, BTreeSet, HashMap, HashSet};

use tandem_consensus::NodeId;
use tandem_model::{CallId, SpeechUsage};

use crate::count::{Count, DAY_MS, Reach};
use crate::{Budget, Denied, QuotaOwner, Totals};

/// The live calls of a node that is silent for this long no longer count. Nodes report them every second,
/// if their owner has a limit.
pub(crate) const LIVE_EXPIRY_MS: u64 = 3_500;
/// An admitted call that is not among the node's live calls after this time is no longer counted as live. Its requester
/// may have disconnected before it began.
pub(crate) const BEGIN_TIMEOUT_MS: u64 = 5_000;
/// The most talk time that is added to a call in one step, so that a jump of the clock does not use up a quota.
const MAX_STEP_MS: u64 = 60_000;

/// The receivers of a report, and what they do with it.
#[derive(Clone, Copy, PartialEq, Eq, Default, Debug)]
pub(crate) enum ReportKind {
    /// For all nodes, which in turn broadcast the counts of these owners that they have held back.
    Urgent,
    /// For all nodes.
    Broadcast,
    /// For the collector, which answers with the counts of all nodes.
    Collect,
    /// Other nodes may lack these counts.
    #[default]
    Direct,
}

impl ReportKind {
    fn reach(self) -> Reach {
        match self {
            Self::Urgent | Self::Broadcast => Reach::All,
            Self::Collect | Self::Direct => Reach::Partial,
        }
    }
}

/// Counts and known destinations, for another node or for the file.
#[derive(Default, Debug)]
pub(crate) struct Report {
    pub(crate) kind: ReportKind,
    pub(crate) counts: Vec<(QuotaOwner, NodeId, Count)>,
    /// Pairs of an owner's stored name and a destination.
    pub(crate) destinations: Vec<(String, String)>,
}

impl Report {
    pub(crate) fn new(kind: ReportKind) -> Self {
        Self {
            kind,
            ..Self::default()
        }
    }

    pub(crate) fn is_empty(&self) -> bool {
        self.counts.is_empty() && self.destinations.is_empty()
    }
}

/// A part of the counts that have changed after some cursor.
pub(crate) struct Page {
    pub(crate) report: Report,
    pub(crate) cursor: u64,
    pub(crate) has_more: bool,
}

/// The counts of all nodes, without I/O and clock. The numbers of trunks, keys, accounts and countries bound its size.
#[derive(Default)]
pub(crate) struct Ledger {
    node: NodeId,
    counts: HashMap<QuotaOwner, BTreeMap<NodeId, Count>>,
    calls: HashMap<CallId, CountedCall>,
    destinations: BTreeMap<String, BTreeSet<String>>,
    /// The owners that have got a count that other nodes lack, since the last `take_unsent`.
    unsent: HashSet<QuotaOwner>,
    /// Those of `unsent` whose counts another node has asked for, by an urgent report.
    requested: HashSet<QuotaOwner>,
    has_unsent_destinations: bool,
    changes: u64,
}

struct CountedCall {
    budgets: Vec<Budget>,
    began_at: u64,
    /// The end of the talk time that is counted so far; `None` before the answer.
    counted_until: Option<u64>,
}

impl Ledger {
    /// Continues with the counts of an earlier process, whose calls are over.
    pub(crate) fn restored(node: NodeId, mut saved: Report, now: u64) -> Self {
        let mut ledger = Self {
            node,
            ..Self::default()
        };
        for (_, _, count) in &mut saved.counts {
            count.live = 0;
            count.recent.fill(0);
        }
        saved.kind = ReportKind::Direct;
        ledger.merge(saved);
        for owner in ledger.own_owners() {
            // An empty change raises the version, because the other nodes may have a later one than was saved.
            ledger.change(&owner, now, |_| {});
        }
        ledger
    }

    pub(crate) fn admit(
        &mut self,
        call: &CallId,
        budgets: &[Budget],
        now: u64,
    ) -> Result<(), Denied> {
        if self.calls.contains_key(call) {
            return Ok(());
        }
        self.check(budgets, 1, now)?;
        self.add_call(call, budgets, 1, now);
        Ok(())
    }

    /// Moves an unanswered call to other budgets. It stays among the day's calls of the former ones.
    pub(crate) fn reroute(
        &mut self,
        call: &CallId,
        budgets: &[Budget],
        now: u64,
    ) -> Result<(), Denied> {
        let added = self.uncounted(call, budgets);
        self.check(&added, 1, now)?;
        let former = self.calls.remove(call).map(|former| former.budgets);
        for left in former.unwrap_or_default() {
            if budgets.iter().all(|budget| budget.owner != left.owner) {
                self.change(&left.owner, now, |count| {
                    count.live = count.live.saturating_sub(1);
                });
            }
        }
        self.add_call(call, &added, 1, now);
        if let Some(counted) = self.calls.get_mut(call) {
            counted.budgets = budgets.to_vec();
        }
        Ok(())
    }

    /// The budgets for which a call is not counted.
    pub(crate) fn uncounted(&self, call: &CallId, budgets: &[Budget]) -> Vec<Budget> {
        let counted = self.calls.get(call).map_or(&[][..], |call| &call.budgets);
        let is_new = |budget: &&Budget| counted.iter().all(|one| one.owner != budget.owner);
        budgets.iter().filter(is_new).cloned().collect()
    }

    /// Goes on counting an answered call that another process has admitted, without checking its quotas.
    pub(crate) fn resume(&mut self, call: &CallId, budgets: &[Budget], now: u64) {
        if !self.calls.contains_key(call) {
            self.adopt(call, budgets, now);
            self.answer(call, now);
        }
    }

    pub(crate) fn adopt(&mut self, call: &CallId, budgets: &[Budget], now: u64) {
        if !self.calls.contains_key(call) {
            self.add_call(call, budgets, 0, now);
        }
    }

    /// Checks that all budgets cover the counted calls and `more` new ones.
    pub(crate) fn check(&self, budgets: &[Budget], more: u64, now: u64) -> Result<(), Denied> {
        budgets
            .iter()
            .try_for_each(|budget| self.totals(&budget.owner, now).check(budget, more))
    }

    pub(crate) fn answer(&mut self, call: &CallId, now: u64) {
        if let Some(call) = self.calls.get_mut(call) {
            call.counted_until.get_or_insert(now);
        }
    }

    pub(crate) fn end(&mut self, call: &CallId, now: u64) {
        if let Some(mut call) = self.calls.remove(call) {
            self.count_talk(&mut call, true, now);
        }
    }

    /// Takes back an admission. Unlike [`Self::end`], it also removes the call from the day's calls.
    pub(crate) fn cancel(&mut self, call: &CallId, now: u64) {
        let Some(mut call) = self.calls.remove(call) else {
            return;
        };
        self.count_talk(&mut call, true, now);
        for budget in &call.budgets {
            self.change(&budget.owner, now, |count| count.remove_call(call.began_at));
        }
    }

    pub(crate) fn add_speech(&mut self, owner: &QuotaOwner, usage: SpeechUsage, now: u64) {
        self.change(owner, now, |count| count.speech.add(usage));
    }

    /// Counts the talk time up to now, and forgets past days and calls that never began.
    pub(crate) fn advance(&mut self, is_live: impl Fn(&CallId) -> bool, now: u64) {
        let mut calls = std::mem::take(&mut self.calls);
        calls.retain(|id, call| {
            let is_over = now.abs_diff(call.began_at) >= BEGIN_TIMEOUT_MS && !is_live(id);
            self.count_talk(call, is_over, now);
            !is_over
        });
        self.calls = calls;
        self.counts.retain(|_, nodes| {
            nodes.retain(|_, count| count.day + 1 >= now / DAY_MS);
            !nodes.is_empty()
        });
    }

    /// The calls that must end. `limit` returns the present `minutes_per_day` of a budget.
    pub(crate) fn out_of_minutes(&self, limit: impl Fn(&Budget) -> u32, now: u64) -> Vec<CallId> {
        let is_spent = |budget: &Budget| {
            let limit = u64::from(limit(budget));
            limit > 0 && self.totals(&budget.owner, now).minutes() >= limit
        };
        let spent = self
            .calls
            .iter()
            .filter(|(_, call)| call.budgets.iter().any(is_spent));
        spent.map(|(id, _)| id.clone()).collect()
    }

    pub(crate) fn totals(&self, owner: &QuotaOwner, now: u64) -> Totals {
        let mut totals = Totals::default();
        for (node, count) in self.counts.get(owner).into_iter().flatten() {
            if *node == self.node || now.abs_diff(count.updated_at) < LIVE_EXPIRY_MS {
                totals.live += u64::from(count.live);
            }
            let count = count.at(now);
            totals.calls += u64::from(count.calls);
            totals.talk_ms = totals.talk_ms.saturating_add(count.talk_ms);
            totals.speech.add(count.speech);
            totals.last_second += count.recent.into_iter().map(u64::from).sum::<u64>();
        }
        totals
    }

    /// Returns whether the destination is new for an owner. `key` is its `QuotaOwner::stored_name`.
    pub(crate) fn add_destination(&mut self, key: &str, destination: &str) -> bool {
        if self
            .destinations
            .get(key)
            .is_some_and(|known| known.contains(destination))
        {
            return false;
        }
        self.has_unsent_destinations = true;
        self.changes += 1;
        self.destinations
            .entry(key.to_owned())
            .or_default()
            .insert(destination.to_owned())
    }

    pub(crate) fn destinations_of(&self, name: &str) -> Vec<String> {
        let known = self.destinations.get(name);
        known.into_iter().flatten().cloned().collect()
    }

    /// Pairs of an owner's stored name and a destination.
    pub(crate) fn destinations(&self) -> impl Iterator<Item = (&str, &str)> {
        self.destinations
            .iter()
            .flat_map(|(key, known)| known.iter().map(move |one| (&**key, &**one)))
    }

    /// Stores the parts of a report that are newer than the known ones.
    pub(crate) fn merge(&mut self, report: Report) {
        let reach = report.kind.reach();
        let mut urgent = HashSet::new();
        for (owner, node, mut count) in report.counts {
            let nodes = self.counts.entry(owner.clone()).or_default();
            let known = nodes.entry(node).or_default();
            if node == self.node {
                // A count of an earlier process of this node comes back. Its live calls would never expire here.
                count.live = known.live;
            }
            if count.version > known.version {
                self.changes += 1;
                *known = Count {
                    reach,
                    sequence: self.changes,
                    ..count
                };
                if reach != Reach::All {
                    self.unsent.insert(owner.clone());
                }
            } else if count.version == known.version && reach == Reach::All {
                known.reach = reach;
            }
            if report.kind == ReportKind::Urgent {
                urgent.insert(owner);
            }
        }
        urgent.retain(|owner| self.counts.get(owner).is_some_and(has_held_count));
        self.unsent.extend(urgent.iter().cloned());
        self.requested.extend(urgent);
        // The sender informs the other nodes itself. If each receiver did too, all nodes would send to all.
        let has_unsent_destinations = self.has_unsent_destinations;
        for (key, destination) in report.destinations {
            self.add_destination(&key, &destination);
        }
        self.has_unsent_destinations = has_unsent_destinations;
    }

    /// The answer to a report of another node, with the counts of the same owners.
    pub(crate) fn reply(&self, request: &Report, now: u64) -> Report {
        let owners: HashSet<_> = request.counts.iter().map(|count| &count.0).collect();
        let own = |kind| self.own_report(kind, owners.iter().copied(), now);
        match request.kind {
            // This node broadcasts its counts itself, so the requester need not.
            ReportKind::Urgent => own(ReportKind::Broadcast),
            ReportKind::Broadcast | ReportKind::Direct => own(ReportKind::Direct),
            ReportKind::Collect => Report {
                counts: owners
                    .iter()
                    .flat_map(|owner| self.counts_of(owner, now))
                    .collect(),
                ..Report::default()
            },
        }
    }

    /// This node's counts of some owners.
    pub(crate) fn own_report<'a>(
        &self,
        kind: ReportKind,
        owners: impl IntoIterator<Item = &'a QuotaOwner>,
        now: u64,
    ) -> Report {
        let counts = owners.into_iter().filter_map(|owner| {
            let count = self.counts.get(owner)?.get(&self.node)?.at(now);
            Some((owner.clone(), self.node, count))
        });
        Report {
            counts: counts.collect(),
            ..Report::new(kind)
        }
    }

    /// The counts of all nodes, so that those of a lost node still count after a restart of this one.
    pub(crate) fn full_report(&self, now: u64) -> Report {
        self.catch_up_report(|_, _, _| true, now)
    }

    /// The selected counts, and all destinations.
    pub(crate) fn catch_up_report(
        &self,
        is_selected: impl Fn(&QuotaOwner, NodeId, &Count) -> bool,
        now: u64,
    ) -> Report {
        Report {
            kind: ReportKind::Direct,
            counts: self.select(is_selected, now),
            destinations: self.owned_destinations(),
        }
    }

    /// Up to `limit` counts that have changed after `cursor`: those of this node, and those that it holds back for others.
    pub(crate) fn page(&self, cursor: u64, limit: usize, now: u64) -> Page {
        let mut counts = self.select(
            |_, node, count| {
                count.sequence > cursor && (node == self.node || count.reach != Reach::All)
            },
            now,
        );
        counts.sort_unstable_by_key(|(_, _, count)| count.sequence);
        let first_left_out = counts.get(limit).map(|(_, _, count)| count.sequence);
        counts.truncate(limit);
        Page {
            report: Report {
                counts,
                ..Report::default()
            },
            cursor: first_left_out.map_or(self.changes, |sequence| sequence - 1),
            has_more: first_left_out.is_some(),
        }
    }

    /// Has [`Self::take_unsent`] return every owner with a count that some node may lack.
    pub(crate) fn review(&mut self) {
        let held = self
            .counts
            .iter()
            .filter(|(_, nodes)| has_held_count(nodes))
            .map(|(owner, _)| owner.clone());
        self.unsent.extend(held);
    }

    pub(crate) fn has_unsent(&self) -> bool {
        !self.unsent.is_empty()
    }

    /// The owners that have got a count that other nodes lack, since this method last ran.
    pub(crate) fn take_unsent(&mut self) -> HashSet<QuotaOwner> {
        std::mem::take(&mut self.unsent)
    }

    /// The owners whose counts another node has asked for, since this method last ran.
    pub(crate) fn take_requested(&mut self) -> HashSet<QuotaOwner> {
        std::mem::take(&mut self.requested)
    }

    /// All destinations if this node has added one since this method last ran, and otherwise none.
    pub(crate) fn take_unsent_destinations(&mut self) -> Vec<(String, String)> {
        if std::mem::take(&mut self.has_unsent_destinations) {
            return self.owned_destinations();
        }
        Vec::new()
    }

    /// This node's count of an owner, if no other node has its present version.
    pub(crate) fn local_count(&self, owner: &QuotaOwner) -> Option<&Count> {
        self.counts
            .get(owner)?
            .get(&self.node)
            .filter(|count| count.reach == Reach::Local)
    }

    /// Adds the counts of an owner that the receivers of `report` may lack, and marks them as sent.
    pub(crate) fn fill(&mut self, report: &mut Report, owner: &QuotaOwner, now: u64) {
        let reach = report.kind.reach();
        for (node, count) in self.counts.get_mut(owner).into_iter().flatten() {
            if count.reach == reach || count.reach == Reach::All {
                continue;
            }
            count.reach = reach;
            count.was_urgent = report.kind == ReportKind::Urgent;
            let sent = as_sent(*count, *node == self.node, now);
            report.counts.push((owner.clone(), *node, sent));
        }
    }

    /// The number of changes so far.
    pub(crate) fn changes(&self) -> u64 {
        self.changes
    }

    pub(crate) fn has_calls(&self) -> bool {
        !self.calls.is_empty()
    }

    fn counts_of(
        &self,
        owner: &QuotaOwner,
        now: u64,
    ) -> impl Iterator<Item = (QuotaOwner, NodeId, Count)> {
        let nodes = self.counts.get(owner).into_iter().flatten();
        nodes.map(move |(node, count)| {
            let sent = as_sent(*count, *node == self.node, now);
            (owner.clone(), *node, sent)
        })
    }

    fn select(
        &self,
        is_selected: impl Fn(&QuotaOwner, NodeId, &Count) -> bool,
        now: u64,
    ) -> Vec<(QuotaOwner, NodeId, Count)> {
        let mut selected = Vec::new();
        for (owner, nodes) in &self.counts {
            for (node, count) in nodes {
                if is_selected(owner, *node, count) {
                    let sent = as_sent(*count, *node == self.node, now);
                    selected.push((owner.clone(), *node, sent));
                }
            }
        }
        selected
    }

    fn own_owners(&self) -> HashSet<QuotaOwner> {
        let own = self
            .counts
            .iter()
            .filter(|(_, nodes)| nodes.contains_key(&self.node));
        own.map(|(owner, _)| owner.clone()).collect()
    }

    fn owned_destinations(&self) -> Vec<(String, String)> {
        self.destinations()
            .map(|(key, one)| (key.to_owned(), one.to_owned()))
            .collect()
    }

    /// Counts a call as live. `new_calls` is added to the calls of the day and of the last second: 0 for a resumed call.
    fn add_call(&mut self, id: &CallId, budgets: &[Budget], new_calls: u32, now: u64) {
        for budget in budgets {
            self.change(&budget.owner, now, |count| {
                count.calls = count.calls.saturating_add(new_calls);
                count.recent[0] += new_calls;
                count.live += 1;
            });
        }
        let call = CountedCall {
            budgets: budgets.to_vec(),
            began_at: now,
            counted_until: None,
        };
        self.calls.insert(id.clone(), call);
    }

    fn count_talk(&mut self, call: &mut CountedCall, is_over: bool, now: u64) {
        let since = call
            .counted_until
            .as_mut()
            .map_or(now, |until| std::mem::replace(until, now));
        for budget in &call.budgets {
            self.change(&budget.owner, now, |count| {
                count.talk_ms += now.saturating_sub(since).min(MAX_STEP_MS);
                count.live = count.live.saturating_sub(is_over.into());
            });
        }
    }

    fn change(&mut self, owner: &QuotaOwner, now: u64, change: impl FnOnce(&mut Count)) {
        let count = self
            .counts
            .entry(owner.clone())
            .or_default()
            .entry(self.node)
            .or_default();
        *count = count.at(now);
        // The time in microseconds exceeds the versions of an earlier process, even those that it did not save.
        count.version = (count.version + 1).max(now * 1_000);
        change(count);
        self.changes += 1;
        count.reach = Reach::Local;
        count.sequence = self.changes;
        self.unsent.insert(owner.clone());
    }
}

/// Whether some node may lack one of these counts.
fn has_held_count(nodes: &BTreeMap<NodeId, Count>) -> bool {
    nodes.values().any(|count| count.reach != Reach::All)
}

/// The count of another node keeps its age, so that its live calls expire at the same time everywhere.
fn as_sent(count: Count, is_own: bool, now: u64) -> Count {
    if is_own { count.at(now) } else { count }
}
