//! Decides when a snapshot is due, from the work that a restart would have to repeat.
//!
//! The unit of *work* is the time that a restart spends on one byte of the log.

use crate::types::NodeId;

/// The work after which a small catalog gets a snapshot: about 0.1 s of processor time.
const MIN_WORK: u64 = 8 << 20;

/// The work after which a large catalog gets a snapshot, for each byte of its last one. The cost of snapshots thus stays
/// proportional to the cost of the changes.
const WORK_PER_SNAPSHOT_BYTE: u64 = 2;

/// The work of adding an entry to an index of the catalog, or of removing one.
const WORK_PER_INDEX_UPDATE: u64 = 32;

/// A delta copies and compares the unchanged part of its object, which is this many times faster than reading it.
const COPIED_BYTES_PER_WORK: u64 = 16;

/// However little work the envelopes take, a snapshot is due when there is one for this many objects of the catalog.
const OBJECTS_PER_ENVELOPE: u64 = 4;

/// Number of different snapshot intervals. Writing a snapshot takes processor and disk time, so that voters should not
/// do it at the same revision.
const INTERVALS: u64 = 8;

/// The cost of applying some envelopes.
#[derive(Clone, Copy, Default)]
pub(crate) struct ReplayCost {
    pub(crate) envelopes: u64,
    /// Their size in the log.
    pub(crate) stored_bytes: u64,
    /// Their size with whole objects in place of deltas.
    pub(crate) whole_bytes: u64,
    pub(crate) index_updates: u64,
}

/// Counts the envelopes and the work since the last snapshot.
pub(crate) struct SnapshotSchedule {
    node: NodeId,
    min_envelopes: u64,
    envelopes: u64,
    work: u64,
}

impl SnapshotSchedule {
    /// `min_envelopes` is [`crate::Retention::snapshot_after`].
    pub(crate) fn new(node: NodeId, min_envelopes: u64) -> Self {
        Self {
            node,
            min_envelopes,
            envelopes: 0,
            work: 0,
        }
    }

    pub(crate) fn count(&mut self, cost: ReplayCost) {
        self.envelopes += cost.envelopes;
        self.work += cost.stored_bytes
            + cost.whole_bytes / COPIED_BYTES_PER_WORK
            + cost.index_updates * WORK_PER_INDEX_UPDATE;
    }

    /// Begins to count after a new snapshot.
    pub(crate) fn reset(&mut self) {
        self.envelopes = 0;
        self.work = 0;
    }

    /// Whether a catalog with this many objects, and a last snapshot of this size, needs the next one.
    pub(crate) fn is_due(&self, objects: usize, snapshot_bytes: u64) -> bool {
        let envelopes = self
            .min_envelopes
            .max(objects as u64 / OBJECTS_PER_ENVELOPE);
        let work = MIN_WORK.max(snapshot_bytes * WORK_PER_SNAPSHOT_BYTE);
        self.envelopes >= self.staggered(envelopes) || self.work >= self.staggered(work)
    }

    /// Lengthens an interval by less than a factor of two, depending on the node.
    fn staggered(&self, interval: u64) -> u64 {
        interval + interval * (self.node % INTERVALS) / INTERVALS
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn change(stored_bytes: u64, whole_bytes: u64, index_updates: u64) -> ReplayCost {
        ReplayCost {
            envelopes: 1,
            stored_bytes,
            whole_bytes,
            index_updates,
        }
    }

    /// The number of equal changes between two snapshots.
    fn interval(node: NodeId, cost: ReplayCost, objects: usize, snapshot_bytes: u64) -> u64 {
        let mut schedule = SnapshotSchedule::new(node, 10_000);
        while !schedule.is_due(objects, snapshot_bytes) {
            schedule.count(cost);
        }
        schedule.envelopes
    }

    #[test]
    fn snapshot_intervals_differ_between_voters() {
        let small = change(200, 200, 2);
        for (objects, expected) in [
            (0, [10_000, 11_250, 12_500, 13_750]),
            (40_000, [10_000, 11_250, 12_500, 13_750]),
            (800_000, [200_000, 225_000, 250_000, 275_000]),
        ] {
            let found =
                [8, 1, 2, 3].map(|node| interval(node, small, objects, objects as u64 * 100));
            assert_eq!(found, expected);
        }
    }

    #[test]
    fn costly_changes_shorten_the_interval() {
        for (name, cost, expected) in [
            (
                "all numbers of a trunk",
                change(141_000, 141_000, 40_000),
                6,
            ),
            ("one number of a trunk", change(200, 141_000, 2), 925),
            ("combinations of a rule", change(9_000, 9_000, 200_000), 2),
        ] {
            assert_eq!(interval(8, cost, 1, 141_000), expected, "{name}");
        }
    }

    #[test]
    fn large_catalog_lengthens_the_interval() {
        let replacement = change(141_000, 141_000, 40_000);
        assert_eq!(interval(8, replacement, 1_000, 141_000_000), 198);
    }
}
