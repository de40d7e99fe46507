use std::collections::VecDeque;
use std::time::Instant;

use crate::table::Table;
use crate::transaction::Key;

/// Server transactions that only wait for retransmissions: INVITEs with an acknowledged 2xx, and BYEs with a plain 200.
///
/// Each call leaves two of them for 32 s, so they are most of the memory of a busy node. Each takes 48 octets here, and
/// 700 as a whole transaction. `O` is the owner of an entry.
pub(super) struct Finished<O> {
    /// The transaction's short key, by [`Keys::request`](crate::transaction::Keys::request).
    key_by_request: Table<u64, u64>,
    /// The expiry of each entry, in the order of insertion. An entry behind one that expires later stays longer, which
    /// does no harm.
    deadlines: VecDeque<(Instant, u64, O)>,
}

impl<O> Default for Finished<O> {
    fn default() -> Self {
        Self {
            key_by_request: Table::default(),
            deadlines: VecDeque::new(),
        }
    }
}

/// How a request relates to a finished transaction.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(super) enum Repetition {
    Retransmission,
    /// The same request has arrived with another Via.
    OtherPath,
}

impl<O> Finished<O> {
    /// Returns `false` if the request already has a finished transaction.
    pub(super) fn insert(&mut self, request: u64, key: Key, owner: O, ends_at: Instant) -> bool {
        let is_new = !self.key_by_request.contains_key(&request);
        if is_new {
            self.key_by_request.insert(request, key.short());
            self.deadlines.push_back((ends_at, request, owner));
        }
        is_new
    }

    pub(super) fn find(&self, request: u64, key: Key) -> Option<Repetition> {
        Some(if *self.key_by_request.get(&request)? == key.short() {
            Repetition::Retransmission
        } else {
            Repetition::OtherPath
        })
    }

    pub(super) fn len(&self) -> usize {
        self.deadlines.len()
    }

    pub(super) fn poll_timeout(&self) -> Option<Instant> {
        self.deadlines.front().map(|(at, ..)| *at)
    }

    /// Removes the expired entries, and calls `release` with the owner of each.
    pub(super) fn handle_timeout(&mut self, now: Instant, mut release: impl FnMut(O)) {
        while let Some((_, request, owner)) = self.deadlines.pop_front_if(|(at, ..)| *at <= now) {
            self.key_by_request.remove(&request);
            release(owner);
        }
        // Gives back the memory of a load peak, as `Table` does.
        if self.len() < self.deadlines.capacity() / crate::table::SHRINK_RATIO {
            self.deadlines.shrink_to(2 * self.len());
        }
    }
}
