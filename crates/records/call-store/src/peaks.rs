//! Keeps the records of this process's answered calls, and counts their peaks.
//!
//! A *peak* is the most answered calls at once within a minute, in one *group* of the statistics, such as one trunk and
//! direction. It is counted while the calls are live, because it cannot be summed from their records.

use std::collections::{BTreeMap, HashMap};

use tandem_call_log::CallRecord;
use tandem_model::CallId;
use tandem_wire::internal as wire;

use crate::stats::{Dimension, Group};

/// The answered calls of this process, and their peaks in the current minute.
pub(crate) struct Peaks {
    region: String,
    calls: HashMap<CallId, CallRecord>,
    /// By dimension, key, trunk and direction.
    groups: BTreeMap<[String; 4], Count>,
    minute: u64,
}

#[derive(Default)]
struct Count {
    now: u32,
    peak: u32,
    reported: u32,
}

impl Peaks {
    pub(crate) fn new(region: String) -> Self {
        Self {
            region,
            calls: HashMap::new(),
            groups: BTreeMap::new(),
            minute: 0,
        }
    }

    /// Counts a call, in place of its earlier record.
    pub(crate) fn open(&mut self, record: CallRecord) {
        self.close(&record.id);
        for group in self.groups_of(&record) {
            let count = self.groups.entry(group).or_default();
            count.now += 1;
            count.peak = count.peak.max(count.now);
        }
        self.calls.insert(record.id.clone(), record);
    }

    /// Removes a call, and returns whether it was there.
    pub(crate) fn close(&mut self, id: &CallId) -> bool {
        let Some(record) = self.calls.remove(id) else {
            return false;
        };
        for group in self.groups_of(&record) {
            self.groups.entry(group).and_modify(|count| count.now -= 1);
        }
        true
    }

    pub(crate) fn call(&self, id: &CallId) -> Option<&CallRecord> {
        self.calls.get(id)
    }

    pub(crate) fn calls(&self) -> impl ExactSizeIterator<Item = &CallRecord> {
        self.calls.values()
    }

    /// If the minute has changed, resets each peak to the calls that go on.
    pub(crate) fn set_minute(&mut self, minute: u64) {
        if std::mem::replace(&mut self.minute, minute) == minute {
            return;
        }
        self.groups.retain(|_, count| count.now > 0);
        for count in self.groups.values_mut() {
            count.peak = count.now;
            count.reported = 0;
        }
    }

    /// The peaks that have risen since they were last taken.
    pub(crate) fn take_risen(&mut self) -> Vec<wire::StoredPeak> {
        let risen = self
            .groups
            .iter_mut()
            .filter(|(_, count)| count.peak > count.reported);
        let report = |(group, count): (&[String; 4], &mut Count)| {
            count.reported = count.peak;
            let [dimension, key, trunk_id, direction] = group.clone();
            wire::StoredPeak {
                dimension,
                key,
                trunk_id,
                direction,
                calls: count.peak,
            }
        };
        risen.map(report).collect()
    }

    fn groups_of(&self, record: &CallRecord) -> Vec<[String; 4]> {
        // A live call has no reason yet.
        let dimensions = Dimension::ALL
            .into_iter()
            .filter(|one| *one != Dimension::Reason);
        dimensions
            .map(|dimension| Group::of(dimension, record, &self.region))
            .map(|group| {
                [&*group.dimension, group.key, group.trunk, group.direction].map(str::to_owned)
            })
            .collect()
    }
}
