//! The routing counts around a change, and their sums.

use std::collections::{BTreeMap, BTreeSet};
use std::ops::Range;
use std::time::Duration;

use tandem_model::{
    ObjectKey, ProjectId, ReasonCode, Revision, RoutingEvent, RoutingKey, Timestamp,
};

use crate::Sample;

/// The calls of one key in one step of time, at one node or at several.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct Count {
    /// The project of the calls.
    pub project: ProjectId,
    /// The beginning of the step, by the clock of the gateway.
    pub start: Timestamp,
    /// The calls and their step.
    pub key: RoutingKey,
    /// Their number.
    pub calls: u64,
}

/// The counts that a judgement needs. Each list may also have counts from the other side of the change, which are ignored.
#[derive(Clone, Default, Debug)]
pub struct Counts {
    /// The [`Self::WINDOW`] before the change, in steps of any length.
    pub before: Vec<Count>,
    /// The [`Self::LATEST`] part of that, in steps of [`RoutingKey::STEP`].
    pub latest: Vec<Count>,
    /// The time since the change, but at most the last [`Self::WINDOW`], in steps of any length.
    pub after: Vec<Count>,
    /// The revisions during which a change was in force that its guard has undone. Their failures are explained, so they
    /// must not excuse the next mistake.
    pub undone: Vec<Range<Revision>>,
    /// Whether a node or a database has not answered.
    pub is_partial: bool,
}

impl Counts {
    /// The longest period on either side of a change that is compared.
    pub const WINDOW: Duration = Duration::from_mins(30);
    /// The period that shows the rate of calls at the time of a change, and whether a failure had just begun.
    pub const LATEST: Duration = Duration::from_mins(2);
}

/// The rules that have matched clearly more calls of unknown sources than of known ones since `revision`.
pub(crate) fn flooded_rules(counts: &Counts, revision: Revision) -> BTreeSet<&ObjectKey> {
    // A few calls overload nothing, and must not hide a fault.
    const MIN_EXCESS: i128 = 10;
    let mut excess = BTreeMap::<_, i128>::new();
    for Count { key, calls, .. } in &counts.after {
        let is_admitted = matches!(key.event, RoutingEvent::Began | RoutingEvent::UnknownSource);
        if let Some(rule) = key.route.last()
            && is_admitted
            && !key.is_outbound
            && key.revision >= revision
        {
            let is_known = key.event == RoutingEvent::Began && key.known_since < revision;
            let calls = i128::from(*calls);
            *excess.entry(rule).or_default() += if is_known { -calls } else { calls };
        }
    }
    excess.retain(|_, calls| *calls >= MIN_EXCESS);
    excess.into_keys().collect()
}

/// The counts of some calls in the three periods of [`Counts`].
#[derive(Clone, Default)]
pub(crate) struct Periods<'a> {
    pub(crate) before: Vec<&'a Count>,
    pub(crate) latest: Vec<&'a Count>,
    pub(crate) after: Vec<&'a Count>,
}

impl<'a> Periods<'a> {
    pub(crate) fn new(counts: &'a Counts, revision: Revision) -> Self {
        let is_before = |count: &&Count| count.key.revision < revision;
        // A source that has become known only since the change may have come to provoke its undo.
        let is_after = |count: &&Count| !is_before(count) && count.key.known_since < revision;
        let is_baseline = |count: &&Count| {
            let is_undone = |undone: &Range<Revision>| undone.contains(&count.key.revision);
            is_before(count) && (reaches(&count.key, None) || !counts.undone.iter().any(is_undone))
        };
        Self {
            before: counts.before.iter().filter(is_baseline).collect(),
            latest: counts.latest.iter().filter(is_baseline).collect(),
            after: counts.after.iter().filter(is_after).collect(),
        }
    }

    pub(crate) fn filter(&self, is_wanted: impl Fn(&Count) -> bool) -> Self {
        let filter = |counts: &[&'a Count]| {
            counts
                .iter()
                .copied()
                .filter(|count| is_wanted(count))
                .collect()
        };
        Self {
            before: filter(&self.before),
            latest: filter(&self.latest),
            after: filter(&self.after),
        }
    }

    /// The counts of each object that `objects` finds in their keys.
    pub(crate) fn group_by(
        &self,
        objects: impl Fn(&'a RoutingKey) -> &'a [ObjectKey],
    ) -> BTreeMap<&'a ObjectKey, Self> {
        let mut groups = BTreeMap::<_, Self>::new();
        let mut add =
            |counts: &[&'a Count], period: for<'p> fn(&'p mut Self) -> &'p mut Vec<&'a Count>| {
                for count in counts {
                    for object in objects(&count.key) {
                        period(groups.entry(object).or_default()).push(count);
                    }
                }
            };
        add(&self.before, |group| &mut group.before);
        add(&self.latest, |group| &mut group.latest);
        add(&self.after, |group| &mut group.after);
        groups
    }
}

/// Whether a count is of calls that reach `object` with this step. `None` stands for any object.
pub(crate) fn reaches(key: &RoutingKey, object: Option<&ObjectKey>) -> bool {
    key.event == RoutingEvent::Began
        || (key.event == RoutingEvent::Continued
            && (object.is_none() || key.route.last() == object))
}

/// The latest counts, in whole groups of the same `order`, that have at least `min_calls`; and all earlier ones.
pub(crate) fn split_latest<'a, T: Ord>(
    counts: &[&'a Count],
    order: impl Fn(&Count) -> T,
    calls: impl Fn(&Count) -> u64,
    min_calls: u64,
) -> (Vec<&'a Count>, Vec<&'a Count>) {
    let mut latest = counts.to_vec();
    latest.sort_by_key(|count| std::cmp::Reverse(order(count)));
    let mut taken = 0;
    let mut total = 0;
    for group in latest.chunk_by(|one, other| order(one) == order(other)) {
        if total >= min_calls {
            break;
        }
        taken += group.len();
        total += group.iter().map(|count| calls(count)).sum::<u64>();
    }
    let earlier = latest.split_off(taken);
    (latest, earlier)
}

/// The sums of some counts.
#[derive(Clone, Default)]
pub(crate) struct Totals {
    pub(crate) calls: u64,
    pub(crate) failures: BTreeMap<ReasonCode, u64>,
    /// The calls whose agent was overdue, and those among them for which it still is.
    pub(crate) waits: u64,
    pub(crate) open_waits: u64,
}

impl Totals {
    /// Counts the calls that reach `object`, and the failures that `is_counted` selects.
    pub(crate) fn new(
        counts: &[&Count],
        object: Option<&ObjectKey>,
        is_counted: impl Fn(ReasonCode, &RoutingKey) -> bool,
    ) -> Self {
        let mut totals = Self::default();
        let mut ended_waits = 0;
        for Count { key, calls, .. } in counts {
            match key.event {
                RoutingEvent::Began | RoutingEvent::Continued if reaches(key, object) => {
                    totals.calls += calls
                }
                RoutingEvent::Failed(reason) if is_counted(reason, key) => {
                    totals.add_failures(reason, *calls)
                }
                RoutingEvent::WaitBegan if is_counted(ReasonCode::NoAgentWorker, key) => {
                    totals.waits += calls
                }
                RoutingEvent::WaitEnded if is_counted(ReasonCode::NoAgentWorker, key) => {
                    ended_waits += calls
                }
                RoutingEvent::Began
                | RoutingEvent::Continued
                | RoutingEvent::Failed(_)
                | RoutingEvent::Unmatched(_)
                | RoutingEvent::WaitBegan
                | RoutingEvent::WaitEnded
                | RoutingEvent::UnknownSource => {}
            }
        }
        totals.open_waits = totals.waits.saturating_sub(ended_waits);
        totals
    }

    pub(crate) fn add_failures(&mut self, reason: ReasonCode, calls: u64) {
        if calls > 0 {
            *self.failures.entry(reason).or_default() += calls;
        }
    }

    /// Counts the calls that still wait for their agent as failed, unless callers usually wait, as in a queue.
    pub(crate) fn with_overdue_agents(mut self, before: &Self) -> Self {
        let usual = 2 * before.waits * self.calls / before.calls.max(1);
        self.add_failures(
            ReasonCode::NoAgentWorker,
            self.open_waits.saturating_sub(usual),
        );
        self
    }

    pub(crate) fn sample(&self) -> Sample {
        Sample::new(self.calls, self.failures.values().sum())
    }

    pub(crate) fn main_reason(&self) -> Option<ReasonCode> {
        Some(*self.failures.iter().max_by_key(|(_, calls)| **calls)?.0)
    }
}
