//! The owner's side of replication: the copies of this process's calls, and the changes still to be stored.

use std::collections::VecDeque;

use bytes::Bytes;
use tandem_model::CallId;

use super::batch::{Batch, CallCopy, CopyMap};

/// A batch ends after this many octets of ids and facts.
const BATCH_OCTETS: usize = 256 << 10;
/// The most changes that wait for a place, beyond one for each call. The place then gets all calls anew.
pub(super) const MAX_BACKLOG: usize = 65_536;

/// A destination of copies.
#[derive(Clone, Copy)]
pub(super) enum Place {
    Disk,
    Standby,
}

/// The copies of this process's calls, and the changes that each place lacks.
#[derive(Default)]
pub(super) struct OwnCopies {
    copies: CopyMap,
    /// By [`Place`]; `None` if the place needs all calls.
    backlogs: [Option<VecDeque<CallId>>; 2],
}

impl OwnCopies {
    pub(super) fn copies(&self) -> &CopyMap {
        &self.copies
    }

    /// Replaces the facts of a call, which keeps its epoch. Returns whether they differ.
    pub(super) fn save(&mut self, id: &CallId, facts: Bytes) -> bool {
        let copy = self.copies.entry(id.clone()).or_default();
        let has_changed = copy.facts != facts;
        if has_changed {
            copy.facts = facts;
            copy.saved_epoch = copy.epoch;
            self.note_change(id);
        }
        has_changed
    }

    pub(super) fn insert(&mut self, id: &CallId, copy: CallCopy) {
        self.copies.insert(id.clone(), copy);
        self.note_change(id);
    }

    pub(super) fn remove(&mut self, id: &CallId) {
        if self.copies.remove(id).is_some() {
            self.note_change(id);
        }
    }

    /// Makes the next batches for a place contain all calls.
    pub(super) fn restart(&mut self, place: Place) {
        self.backlogs[place as usize] = None;
    }

    /// `None` if the place is up to date.
    pub(super) fn next_batch(&mut self, place: Place) -> Option<Batch> {
        let backlog = &mut self.backlogs[place as usize];
        let mut batch = Batch {
            is_first: backlog.is_none(),
            ..Batch::default()
        };
        let backlog = backlog.get_or_insert_with(|| self.copies.keys().cloned().collect());
        let mut octets = 0;
        while octets < BATCH_OCTETS
            && let Some(id) = backlog.pop_front()
        {
            octets += id.as_str().len();
            // The backlog has only ids, so a batch always carries the newest state of a call.
            match self.copies.get(&id) {
                Some(copy) => {
                    octets += copy.facts.len();
                    batch.saved.push((id, copy.clone()));
                }
                None => batch.ended.push(id),
            }
        }
        // A first batch is needed even without calls, because it clears the earlier copies.
        (batch.is_first || octets > 0).then_some(batch)
    }

    pub(super) fn is_up_to_date(&self, place: Place) -> bool {
        self.backlogs[place as usize]
            .as_ref()
            .is_some_and(VecDeque::is_empty)
    }

    fn note_change(&mut self, id: &CallId) {
        for backlog in &mut self.backlogs {
            match backlog {
                Some(ids) if ids.len() < self.copies.len() + MAX_BACKLOG => {
                    ids.push_back(id.clone())
                }
                Some(_) | None => *backlog = None,
            }
        }
    }
}
