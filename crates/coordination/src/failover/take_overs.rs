//! Remembers the calls that this process has taken over, so that it can tell their former owners.

use std::collections::{HashMap, VecDeque};

use tandem_model::CallId;

use super::Process;

/// The most take-overs that are remembered; the oldest are forgotten first.
const MAX_REMEMBERED: usize = 131_072;

/// The take-overs of this process. They outlast their calls, because a former owner may return at any time.
#[derive(Default)]
pub(super) struct TakeOvers {
    by_call: HashMap<CallId, TakeOver>,
    oldest_first: VecDeque<CallId>,
}

#[derive(Clone, Copy)]
pub(super) struct TakeOver {
    pub(super) epoch: u32,
    /// The former owner, until the peer has responded to this process.
    pub(super) rival: Option<Process>,
}

impl TakeOvers {
    pub(super) fn insert(&mut self, id: CallId, take_over: TakeOver) {
        if self.oldest_first.len() >= MAX_REMEMBERED
            && let Some(oldest) = self.oldest_first.pop_front()
        {
            self.by_call.remove(&oldest);
        }
        if self.by_call.insert(id.clone(), take_over).is_none() {
            self.oldest_first.push_back(id);
        }
    }

    /// The take-over of a call in an epoch after this one.
    pub(super) fn after(&self, id: &CallId, epoch: u32) -> Option<TakeOver> {
        self.by_call
            .get(id)
            .copied()
            .filter(|take_over| take_over.epoch > epoch)
    }

    pub(super) fn rival(&self, id: &CallId) -> Option<Process> {
        self.by_call.get(id)?.rival
    }

    pub(super) fn confirm(&mut self, id: &CallId) {
        if let Some(take_over) = self.by_call.get_mut(id) {
            take_over.rival = None;
        }
    }

    pub(super) fn forget(&mut self, id: &CallId) {
        self.by_call.remove(id);
    }
}
