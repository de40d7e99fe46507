//! Tracks which deliveries each *follower* has yet to look at. A follower is a `Mirror`, which copies the undelivered
//! events to another node.

use std::collections::{BTreeMap, BTreeSet};

/// Identifies a reader of the outbox's changes.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Default)]
pub(crate) struct FollowerId(u64);

/// For each reader, the sequence numbers of the deliveries that have changed since it looked at them.
#[derive(Default)]
pub(crate) struct Followers {
    changed: BTreeMap<FollowerId, BTreeSet<u64>>,
    last: FollowerId,
}

impl Followers {
    pub(crate) fn add(&mut self) -> FollowerId {
        self.last.0 += 1;
        self.changed.insert(self.last, BTreeSet::new());
        self.last
    }

    pub(crate) fn remove(&mut self, follower: FollowerId) {
        self.changed.remove(&follower);
    }

    /// The oldest changed delivery, so that a reader sees the events in their order.
    pub(crate) fn pop(&mut self, follower: FollowerId) -> Option<u64> {
        self.changed.get_mut(&follower)?.pop_first()
    }

    pub(super) fn mark(&mut self, sequence: u64) {
        for changed in self.changed.values_mut() {
            changed.insert(sequence);
        }
    }

    pub(super) fn mark_for(&mut self, follower: FollowerId, sequences: impl Iterator<Item = u64>) {
        self.changed.entry(follower).or_default().extend(sequences);
    }
}
