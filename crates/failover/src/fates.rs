//! Remembers how take-overs have ended, so that no obsolete copy brings a call back.

use std::collections::{BTreeMap, VecDeque};

use tandem_model::CallId;

use crate::NoticeKind;

/// The most calls that are remembered; the oldest are forgotten first.
const MAX_REMEMBERED: usize = 131_072;

/// The last known take-over of each call. They outlast their calls, because a former owner may return at any time.
#[derive(Default)]
pub(crate) struct Fates {
    by_call: BTreeMap<CallId, Fate>,
    oldest_first: VecDeque<CallId>,
}

/// A take-over that has moved a call or has reported it as lost.
#[derive(Clone, Copy)]
pub(crate) struct Fate {
    pub(crate) epoch: u32,
    pub(crate) kind: NoticeKind,
}

impl Fates {
    /// Keeps the fate unless a later one is known.
    pub(crate) fn record(&mut self, id: &CallId, fate: Fate) {
        if let Some(known) = self.by_call.get_mut(id) {
            if fate.epoch > known.epoch {
                *known = fate;
            }
            return;
        }
        if self.oldest_first.len() >= MAX_REMEMBERED
            && let Some(oldest) = self.oldest_first.pop_front()
        {
            self.by_call.remove(&oldest);
        }
        self.by_call.insert(id.clone(), fate);
        self.oldest_first.push_back(id.clone());
    }

    /// The fate of a call in an epoch after this one.
    pub(crate) fn after(&self, id: &CallId, epoch: u32) -> Option<Fate> {
        let known = self.by_call.get(id).copied();
        known.filter(|fate| fate.epoch > epoch)
    }
}
