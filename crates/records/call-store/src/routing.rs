//! Stores the routing counts, by which a guard judges a change, as rows of [`Dimension::Routing`].
//!
//! They count live calls, so they cannot be summed from records. An entry may be applied twice, so it has the *totals* of
//! this process as whole rows, and a database keeps the row with the most attempts. The rows are stored among those of
//! minutes, and expire with them, but each has only the calls of one [`RoutingKey::STEP`].

use std::collections::BTreeMap;

use ahash::HashMap;
use tandem_call_log::RoutingCount;
use tandem_model::{ProjectId, RoutingKey, Timestamp};
use tandem_wire::internal as wire;

use crate::period::{MINUTE, round_down};
use crate::stats::Dimension;

/// How long after its step a failure still counts, in seconds. A call rings for three minutes by default.
const MAX_AGE: u64 = 4 * MINUTE;
/// The most totals in memory, and the most counts that wait for the writer. The oldest totals are dropped first.
const MAX_KEYS: usize = 100_000;

/// The counts that wait for the writer, by the Unix second at which their step begins.
#[derive(Default)]
pub(crate) struct NewCounts(HashMap<(u64, ProjectId, RoutingKey), u32>);

impl NewCounts {
    pub(crate) fn add(&mut self, count: RoutingCount) {
        // Only a stalled disk lets so many wait.
        if self.0.len() < MAX_KEYS {
            let start = round_down(seconds(count.time), RoutingKey::STEP.as_secs());
            *self.0.entry((start, count.project, count.key)).or_default() += 1;
        }
    }
}

/// The totals of this process in the latest steps.
#[derive(Default)]
pub(crate) struct RoutingTotals(BTreeMap<u64, HashMap<(ProjectId, RoutingKey), u32>>);

impl RoutingTotals {
    /// Adds counts, and returns the rows that have changed.
    pub(crate) fn add(
        &mut self,
        counts: NewCounts,
        origin: u64,
        now: Timestamp,
    ) -> Vec<wire::StoredStatsRow> {
        let oldest = seconds(now).saturating_sub(MAX_AGE);
        // Steps in the future remain after the clock was set back.
        self.0
            .retain(|start, _| (oldest..seconds(now) + MAX_AGE).contains(start));
        if counts.0.is_empty() {
            return Vec::new();
        }
        while self.0.values().map(HashMap::len).sum::<usize>() > MAX_KEYS {
            self.0.pop_first();
        }
        let to_row = |((start, project, key), calls): ((u64, ProjectId, RoutingKey), u32)| {
            let text = key.to_string();
            let total = self
                .0
                .entry(start)
                .or_default()
                .entry((project, key))
                .or_default();
            *total = total.saturating_add(calls);
            wire::StoredStatsRow {
                step_seconds: MINUTE,
                dimension: Dimension::Routing.name_in(project).into_owned(),
                start_unix_seconds: start,
                key: text,
                origin,
                sums: vec![(*total).into()],
                ..Default::default()
            }
        };
        let recent = counts
            .0
            .into_iter()
            .filter(|((start, ..), _)| *start >= oldest);
        recent.map(to_row).collect()
    }
}

/// Whether this is the dimension of the routing counts, in any project.
pub(crate) fn is_dimension(name: &str) -> bool {
    ProjectId::split(name).1 == Dimension::Routing.name()
}

/// Whether these are routing counts, which never share an entry with other rows.
pub(crate) fn are_counts(stats: &wire::StoredStats) -> bool {
    stats
        .rows
        .first()
        .is_some_and(|row| is_dimension(&row.dimension))
}

fn seconds(time: Timestamp) -> u64 {
    time.unix_nanos / 1_000_000_000
}
