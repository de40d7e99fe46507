//! Remembers how take-overs have ended, so that no obsolete copy brings a call back.
//!
//! A *tombstone* is the outcome of the last known take-over of a call, with its *epoch*, a number that grows with each
//! take-over. A copy of an earlier epoch is obsolete.

use std::collections::{BTreeMap, VecDeque};

use tandem_model::CallId;

/// The most calls that are remembered; the oldest are forgotten first.
const MAX_REMEMBERED: usize = 131_072;
/// The most on disk. A new journal gets them all, under a lock that the gateway takes.
const MAX_ON_DISK: usize = 16_384;

/// The outcome of a take-over.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct Notice {
    /// The call.
    pub id: CallId,
    /// The epoch of the take-over.
    pub epoch: u32,
    /// The outcome.
    pub kind: NoticeKind,
}

/// How a take-over has ended.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum NoticeKind {
    /// The peer has accepted the re-INVITE.
    Moved,
    /// The call's end was reported, because the call could not be continued.
    Lost,
    /// The call stays with its primary, but its peer may have seen the CSeq number of the re-INVITE.
    Tried,
}

/// The last known take-over of each call. They outlast their calls, because a former primary may return at any time.
#[derive(Clone, Default)]
pub(crate) struct Tombstones {
    by_call: BTreeMap<CallId, Tombstone>,
    oldest_first: VecDeque<CallId>,
    /// The outcomes of this node's own take-overs, the oldest first.
    own: VecDeque<Notice>,
    /// How many of the last of these the disk lacks.
    unwritten: usize,
}

/// A take-over that has moved a call or has reported it as lost.
#[derive(Clone, Copy)]
pub(crate) struct Tombstone {
    pub(crate) epoch: u32,
    pub(crate) kind: NoticeKind,
}

impl Tombstones {
    /// Keeps the tombstone unless a later one is known.
    pub(crate) fn record(&mut self, id: &CallId, tombstone: Tombstone) {
        if let Some(known) = self.by_call.get_mut(id) {
            if tombstone.epoch > known.epoch {
                *known = tombstone;
            }
            return;
        }
        if self.oldest_first.len() >= MAX_REMEMBERED
            && let Some(oldest) = self.oldest_first.pop_front()
        {
            self.by_call.remove(&oldest);
        }
        self.by_call.insert(id.clone(), tombstone);
        self.oldest_first.push_back(id.clone());
    }

    /// Keeps the outcome of a take-over by this node on disk too, because the former primary may ask for it after this
    /// node has restarted.
    pub(crate) fn persist(&mut self, id: &CallId, tombstone: Tombstone) {
        if self.own.len() >= MAX_ON_DISK {
            self.own.pop_front();
        }
        self.own.push_back(Notice {
            id: id.clone(),
            epoch: tombstone.epoch,
            kind: tombstone.kind,
        });
        self.unwritten = self.own.len().min(self.unwritten + 1);
    }

    /// The outcomes for the next batch on disk. A first batch replaces all earlier ones, and so gets the older outcomes again.
    pub(crate) fn take_unwritten(&mut self, is_first: bool) -> Vec<Notice> {
        let written = self.own.len() - std::mem::take(&mut self.unwritten);
        let first = if is_first { 0 } else { written };
        self.own.range(first..).cloned().collect()
    }

    pub(crate) fn is_written(&self) -> bool {
        self.unwritten == 0
    }

    /// The tombstone of a call in an epoch after this one.
    pub(crate) fn after(&self, id: &CallId, epoch: u32) -> Option<Tombstone> {
        let known = self.by_call.get(id).copied();
        known.filter(|tombstone| tombstone.epoch > epoch)
    }
}
