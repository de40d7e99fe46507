//! Keeps the records of this process's answered calls, and counts their peaks.
//!
//! A *peak* is the most answered calls at once within a minute, in one *group* of the statistics, such as one trunk and
//! direction. It is counted while the calls are live, because it cannot be summed from their records.

use std::collections::HashMap;

use ahash::RandomState;
use slotmap::{DefaultKey, SlotMap};
use tandem_call_log::CallRecord;
use tandem_model::CallId;
use tandem_wire::internal as wire;

use crate::stats::{Dimension, Group};

/// The answered calls of this process, and their peaks in the current minute.
pub(crate) struct Peaks {
    region: String,
    calls: HashMap<CallId, OpenCall, RandomState>,
    slot_by_group: HashMap<Group<'static>, DefaultKey, RandomState>,
    counts: SlotMap<DefaultKey, Count>,
    minute: u64,
}

struct OpenCall {
    record: Box<CallRecord>,
    /// The counts that include the call.
    slots: Vec<DefaultKey>,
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
            calls: HashMap::default(),
            slot_by_group: HashMap::default(),
            counts: SlotMap::new(),
            minute: 0,
        }
    }

    /// Counts a call, in place of its earlier record.
    pub(crate) fn open(&mut self, record: Box<CallRecord>) {
        self.close(&record.id);
        let mut groups = Vec::with_capacity(Dimension::ALL.len());
        // A live call has no reason yet, and usage has no peaks.
        let dimensions = Dimension::ALL
            .iter()
            .filter(|one| !matches!(one, Dimension::Reason | Dimension::PeerKind));
        groups.extend(dimensions.map(|one| Group::of(*one, &record, &self.region)));
        if !record.details.path.is_empty() {
            let later = record.rule_visits().into_iter().skip(1);
            groups.extend(later.map(|visit| {
                Group::with_key(Dimension::Rule, &record, visit.rule.as_str().into())
            }));
        }
        let mut slots = Vec::with_capacity(groups.len());
        for group in groups {
            // The texts of a group are copied only for its first call.
            let slot = self.slot_by_group.get(&group).copied().unwrap_or_else(|| {
                let slot = self.counts.insert(Count::default());
                self.slot_by_group.insert(group.into_owned(), slot);
                slot
            });
            let count = &mut self.counts[slot];
            count.now += 1;
            count.peak = count.peak.max(count.now);
            slots.push(slot);
        }
        self.calls
            .insert(record.id.clone(), OpenCall { record, slots });
    }

    /// Removes a call, and returns whether it was there.
    pub(crate) fn close(&mut self, id: &CallId) -> bool {
        let Some(call) = self.calls.remove(id) else {
            return false;
        };
        for slot in call.slots {
            self.counts[slot].now -= 1;
        }
        true
    }

    pub(crate) fn call(&self, id: &CallId) -> Option<&CallRecord> {
        Some(&self.calls.get(id)?.record)
    }

    pub(crate) fn calls(&self) -> impl ExactSizeIterator<Item = &CallRecord> {
        self.calls.values().map(|call| &*call.record)
    }

    /// A change must leave each call in its groups.
    pub(crate) fn calls_mut(&mut self) -> impl Iterator<Item = &mut CallRecord> {
        self.calls.values_mut().map(|call| &mut *call.record)
    }

    /// If the minute has changed, resets each peak to the calls that go on.
    pub(crate) fn set_minute(&mut self, minute: u64) {
        if std::mem::replace(&mut self.minute, minute) == minute {
            return;
        }
        self.counts.retain(|_, count| count.now > 0);
        self.slot_by_group
            .retain(|_, slot| self.counts.contains_key(*slot));
        for count in self.counts.values_mut() {
            count.peak = count.now;
            count.reported = 0;
        }
    }

    /// The peaks that have risen since they were last taken.
    pub(crate) fn take_risen(&mut self) -> Vec<wire::StoredPeak> {
        let mut risen = Vec::new();
        for (group, slot) in &self.slot_by_group {
            let count = &mut self.counts[*slot];
            if count.peak > count.reported {
                count.reported = count.peak;
                risen.push(stored_peak(group.clone(), count.peak));
            }
        }
        risen
    }
}

fn stored_peak(group: Group<'_>, calls: u32) -> wire::StoredPeak {
    wire::StoredPeak {
        dimension: group.dimension.into_owned(),
        key: group.key.unwrap_or_default().into_owned(),
        trunk_id: group.trunk.unwrap_or_default().into_owned(),
        direction: group.direction.into_owned(),
        calls,
    }
}
