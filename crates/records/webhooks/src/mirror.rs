//! The sending side of copies: turns the changes of the outbox into batches for another node.

use std::collections::BTreeSet;
use std::sync::Arc;

use bytes::Bytes;
use prost::Message as _;
use tokio::sync::watch;

use crate::DeliveryState;
use crate::outbox::{FollowerId, Outbox};
use crate::record::{Batch, Change, Record};
use crate::shared::Shared;

/// A batch ends after this many octets, so that a poor link makes progress within the timeout of a request.
const BATCH_OCTETS: usize = 256 << 10;

/// Keeps one other node's copy of the undelivered events up to date. After a lost batch, begin with a new mirror.
pub struct Mirror {
    shared: Arc<Shared>,
    follower: FollowerId,
    released: watch::Receiver<u64>,
    /// The deliveries that the other node has.
    copied: BTreeSet<u64>,
    is_first: bool,
}

/// Changes for [`HeldCopies::store`](crate::HeldCopies::store).
#[derive(Clone, Default)]
pub struct CopyBatch {
    /// Whether the batch replaces all earlier ones.
    pub is_first: bool,
    /// The changes, in the format of the journal.
    pub records: Bytes,
}

impl CopyBatch {
    /// Whether the batch has ended because of its size, so that further changes may be waiting.
    #[must_use]
    pub fn is_full(&self) -> bool {
        self.records.len() >= BATCH_OCTETS
    }
}

impl Mirror {
    pub(crate) fn new(shared: Arc<Shared>) -> Self {
        let follower = shared.outbox().followers().add();
        shared.outbox().mark_undelivered(follower);
        Self {
            released: shared.released.subscribe(),
            shared,
            follower,
            copied: BTreeSet::new(),
            is_first: true,
        }
    }

    /// Waits until the outbox has changed since this method last returned.
    pub async fn changed(&mut self) {
        // Cannot fail, because `shared` keeps the sender.
        let _ = self.released.changed().await;
    }

    /// Whether the other node has copies, and so needs heartbeats to renew their lease.
    #[must_use]
    pub fn has_copies(&self) -> bool {
        !self.copied.is_empty()
    }

    /// The next changes; `None` if the other node is up to date. Events that were delivered since the last batch never
    /// travel.
    pub fn next_batch(&mut self) -> Option<CopyBatch> {
        let shared = Arc::clone(&self.shared);
        let mut outbox = shared.outbox();
        let mut batch = Batch::default();
        let mut octets = 0;
        while octets < BATCH_OCTETS
            && let Some(sequence) = outbox.followers().pop(self.follower)
        {
            let records = self.records_of(sequence, &outbox);
            octets += records.iter().map(Record::encoded_len).sum::<usize>();
            batch.records.extend(records);
        }
        // The first batch may be empty: it then removes the copies of this node's former process.
        let replaces_copies = self.is_first && outbox.last_sequence() > 0;
        drop(outbox);
        if batch.records.is_empty() && !replaces_copies {
            return None;
        }
        Some(CopyBatch {
            is_first: std::mem::take(&mut self.is_first),
            records: batch.encode_to_vec().into(),
        })
    }

    /// The records that give the other node the present state of one delivery.
    fn records_of(&mut self, sequence: u64, outbox: &Outbox) -> Vec<Record> {
        let entry = outbox.entries(sequence..=sequence).next();
        let undelivered = entry.filter(|(.., status)| status.state() != DeliveryState::Delivered);
        let mut changes = Vec::new();
        if let Some((_, delivery, status)) = undelivered {
            if self.copied.insert(sequence) {
                changes.push(Change::added(delivery.clone()));
            }
            changes.push(Change::Status(status.clone()));
        } else if self.copied.remove(&sequence) {
            changes.push(Change::Removed(()));
        }
        let record = |change| Record::new(sequence, change);
        changes.into_iter().map(record).collect()
    }
}

impl Drop for Mirror {
    fn drop(&mut self) {
        self.shared.outbox().followers().remove(self.follower);
    }
}
