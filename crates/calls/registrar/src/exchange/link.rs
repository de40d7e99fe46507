//! This node's side of the exchange with one other node.
//!
//! Nodes send each other batches of *records*, each with the registrations and calls of one account. A batch also has
//! *interests*: the accounts whose changes its sender has begun or ceased to want. A *shard* is a fixed part of all
//! accounts. At most one batch is on its way to the other node.

use std::collections::BTreeSet;

use tandem_model::AccountId;

use super::homes::MemberState;
use crate::SHARDS;

/// The state that this node keeps for another one.
///
/// It holds only the ids of accounts, so a batch always carries the newest records, and the catalog bounds each set.
pub(super) struct Link {
    /// `None` until the first update.
    state: Option<MemberState>,
    /// Whether the other node is in this node's region.
    is_regional: bool,
    /// The process that was heard last.
    process: Option<u64>,
    /// The sequence numbers of the last batch in each direction.
    sent: u64,
    received: u64,
    /// The accounts whose changes the other node wants.
    watched: BTreeSet<AccountId>,
    /// Shards of which the other node may lack any record.
    unsent_shards: BTreeSet<usize>,
    unsent: Contents,
    in_flight: Option<Contents>,
    /// Whether the last batch has failed.
    is_failing: bool,
}

/// The accounts of a batch.
#[derive(Clone, Default)]
pub(super) struct Contents {
    pub(super) records: BTreeSet<AccountId>,
    /// Accounts that this node has begun or ceased to want.
    pub(super) interests: BTreeSet<AccountId>,
}

impl Link {
    /// A link on which nothing is sent until [`Self::update`].
    pub(super) fn new() -> Self {
        Self {
            state: None,
            is_regional: false,
            process: None,
            sent: 0,
            received: 0,
            watched: BTreeSet::new(),
            unsent_shards: BTreeSet::new(),
            unsent: Contents::default(),
            in_flight: None,
            is_failing: false,
        }
    }

    /// Returns whether the other node has just gone away.
    pub(super) fn update(&mut self, state: MemberState, is_regional: bool) -> bool {
        self.is_regional = is_regional;
        if self.state.replace(state) == Some(state) {
            return false;
        }
        // Nothing is kept for a node that is away. It gets everything when it is back.
        self.unsent.records.clear();
        self.unsent_shards.clear();
        (0..SHARDS).for_each(|shard| self.send_shard(shard));
        state == MemberState::Away
    }

    pub(super) fn is_away(&self) -> bool {
        self.state == Some(MemberState::Away)
    }

    pub(super) fn is_regional(&self) -> bool {
        self.is_regional
    }

    pub(super) fn is_failing(&self) -> bool {
        self.is_failing
    }

    pub(super) fn watches(&self, id: &AccountId) -> bool {
        self.watched.contains(id)
    }

    /// Notes the process of a batch or a reply. Returns whether the other node has restarted.
    pub(super) fn hear(&mut self, process: u64) -> bool {
        let has_restarted = self
            .process
            .replace(process)
            .is_some_and(|former| former != process);
        if has_restarted {
            self.received = 0;
            self.watched.clear();
            // Its disk may lack any change, and it has forgotten what this node wants.
            (0..SHARDS).for_each(|shard| self.send_shard(shard));
        }
        has_restarted
    }

    /// Applies the interests in a received batch, unless a later batch has overtaken it.
    pub(super) fn receive_interests(
        &mut self,
        sequence: u64,
        wanted: &[AccountId],
        unwanted: &[AccountId],
    ) {
        if sequence > self.received {
            self.received = sequence;
            self.watched.extend(wanted.iter().cloned());
            for id in unwanted {
                self.watched.remove(id);
            }
        }
    }

    pub(super) fn send_record(&mut self, id: &AccountId) {
        if self.state == Some(MemberState::Up) {
            self.unsent.records.insert(id.clone());
        }
    }

    pub(super) fn send_shard(&mut self, shard: usize) {
        if self.state == Some(MemberState::Up) {
            self.unsent_shards.insert(shard);
        }
    }

    /// Also for a node that is away, which may return with its list of watched accounts.
    pub(super) fn send_interest(&mut self, id: &AccountId) {
        self.unsent.interests.insert(id.clone());
    }

    pub(super) fn has_unsent_interest(&self, id: &AccountId) -> bool {
        self.unsent.interests.contains(id)
    }

    /// Whether the other node may still get this record.
    pub(super) fn is_sending(&self, id: &AccountId, shard: usize) -> bool {
        self.unsent_shards.contains(&shard)
            || self.unsent.records.contains(id)
            || self
                .in_flight
                .iter()
                .any(|batch| batch.records.contains(id))
    }

    /// Whether a batch should be sent. After a failure even an empty one is, because it announces this process.
    pub(super) fn is_due(&self) -> bool {
        let has_work = self.is_failing
            || !self.unsent_shards.is_empty()
            || !self.unsent.records.is_empty()
            || !self.unsent.interests.is_empty();
        has_work && self.state == Some(MemberState::Up) && self.in_flight.is_none()
    }

    /// The next shard to send, unless `max_records` wait already. So a new change never queues behind whole shards.
    pub(super) fn pop_shard(&mut self, max_records: usize) -> Option<usize> {
        if self.unsent.records.len() + self.unsent.interests.len() >= max_records {
            return None;
        }
        self.unsent_shards.pop_first()
    }

    /// Begins a batch with at most `max` records and as many interests, and returns it with its sequence number.
    pub(super) fn begin_batch(&mut self, max: usize) -> (u64, Contents) {
        let take = |ids: &mut BTreeSet<AccountId>| {
            std::iter::from_fn(|| ids.pop_first()).take(max).collect()
        };
        let contents = Contents {
            records: take(&mut self.unsent.records),
            interests: take(&mut self.unsent.interests),
        };
        self.in_flight = Some(contents.clone());
        self.sent += 1;
        (self.sent, contents)
    }

    /// Returns the interests that the other node has now learned.
    pub(super) fn finish_batch(&mut self) -> BTreeSet<AccountId> {
        self.is_failing = false;
        self.in_flight.take().unwrap_or_default().interests
    }

    /// Queues the contents of the failed batch again.
    pub(super) fn fail_batch(&mut self) {
        self.is_failing = true;
        let batch = self.in_flight.take().unwrap_or_default();
        batch.records.iter().for_each(|id| self.send_record(id));
        self.unsent.interests.extend(batch.interests);
    }
}
