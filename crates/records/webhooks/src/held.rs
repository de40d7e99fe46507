//! The receiving side of copies: the undelivered events of other nodes, each set with a lease.
//!
//! The *owner* of the events sends batches of changes, each of which renews its *lease*. Batches that build on each
//! other form a *series*. When a lease ends, the events are *orphans*, which this node adopts and delivers itself.

use std::collections::HashMap;
use std::time::{Duration, Instant};

use prost::Message as _;

use crate::outbox::Outbox;
use crate::record::Batch;
use crate::{CopyBatch, Delivery, DeliveryStatus};

/// The copies that this node holds for others. Does no I/O. The limits of each owner's outbox bound them.
#[derive(Default)]
pub struct HeldCopies {
    by_owner: HashMap<u64, Held>,
}

struct Held {
    lease: Lease,
    outbox: Outbox,
    /// Whether the cluster has removed the owner.
    is_removed: bool,
}

/// The conditions under which copies are held.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct Lease {
    /// The node that delivers the events.
    pub owner: u64,
    /// The same for all batches of one [`Mirror`](crate::Mirror).
    pub series: u64,
    /// When the owner counts as lost, unless it has sent another batch.
    pub ends_at: Instant,
    /// Another node with the same copies, whose lease ends later.
    pub next_replica: Option<u64>,
}

/// The undelivered events of a lost node, for [`Webhooks::adopt`](crate::Webhooks::adopt).
pub struct Orphans {
    /// The lease that has ended.
    pub lease: Lease,
    pub(crate) entries: Vec<(Delivery, DeliveryStatus)>,
}

/// Why a batch was not stored. Its sender must begin again.
#[derive(Debug, thiserror::Error)]
pub enum StoreError {
    /// This node has restarted, has adopted the events, or has got a late first batch of another series.
    #[error("the earlier batches of this series are not here")]
    UnknownSeries,
    /// The records are no batch.
    #[error("malformed records: {0}")]
    Malformed(#[from] prost::DecodeError),
}

impl HeldCopies {
    /// Applies a batch, and renews the lease. An empty first batch removes the owner's copies.
    ///
    /// # Errors
    /// [`StoreError`].
    pub fn store(&mut self, lease: Lease, batch: CopyBatch) -> Result<(), StoreError> {
        let records = Batch::decode(batch.records)?.records;
        if batch.is_first {
            let outbox = Outbox::default();
            self.by_owner.insert(
                lease.owner,
                Held {
                    lease,
                    outbox,
                    is_removed: false,
                },
            );
        }
        let held = self.by_owner.get_mut(&lease.owner);
        let held = held
            .filter(|held| held.lease.series == lease.series)
            .ok_or(StoreError::UnknownSeries)?;
        held.lease = lease;
        for record in records {
            held.outbox.replay(record);
        }
        Ok(())
    }

    pub(crate) fn copies_of(&self, owner: u64) -> Option<&Outbox> {
        self.by_owner.get(&owner).map(|held| &held.outbox)
    }

    /// Ends the leases of some owners now.
    pub fn expire(&mut self, is_lost: impl Fn(u64) -> bool, now: Instant) {
        for held in self
            .by_owner
            .values_mut()
            .filter(|held| is_lost(held.lease.owner))
        {
            held.lease.ends_at = now;
        }
    }

    /// Shortens the leases of the owners that the cluster has removed, once. They do not simply end, so that the nearer of
    /// two replicas still comes first.
    pub fn note_removals(&mut self, is_member: impl Fn(u64) -> bool, shorten_by: Duration) {
        for held in self
            .by_owner
            .values_mut()
            .filter(|held| !held.is_removed && !is_member(held.lease.owner))
        {
            held.is_removed = true;
            held.lease.ends_at = held
                .lease
                .ends_at
                .checked_sub(shorten_by)
                .unwrap_or(held.lease.ends_at);
        }
    }

    /// Whether there are events of an owner that the cluster has removed.
    #[must_use]
    pub fn has_events_of_removed(&self) -> bool {
        self.by_owner
            .values()
            .any(|held| held.is_removed && held.outbox.count() > 0)
    }

    /// Drops the copies of a node, because another node has them or delivers them.
    pub fn release(&mut self, owner: u64) {
        self.by_owner.remove(&owner);
    }

    /// Removes the copies whose leases have ended. An owner without copies needs no lease, and keeps its series.
    pub fn take_orphans(&mut self, now: Instant) -> Vec<Orphans> {
        let is_lost = |_: &u64, held: &mut Held| {
            held.lease.ends_at <= now && held.outbox.entries(..).next().is_some()
        };
        let orphans = self.by_owner.extract_if(is_lost).map(|(_, held)| {
            let entries = held.outbox.entries(..);
            let entries = entries.map(|(_, delivery, status)| (delivery.clone(), status.clone()));
            Orphans {
                lease: held.lease,
                entries: entries.collect(),
            }
        });
        orphans.collect()
    }

    /// The number of deliveries of all owners.
    #[must_use]
    pub fn count(&self) -> usize {
        self.by_owner.values().map(|held| held.outbox.count()).sum()
    }
}

#[cfg(test)]
mod tests {
    use std::sync::Arc;
    use std::time::Duration;

    use tandem_http_client::Networks;

    use super::*;
    use crate::shared::Shared;
    use crate::{DeliveryState, Mirror, WebhooksConfig};

    fn owner(events: &[&str]) -> Arc<Shared> {
        let cas = tandem_tls::TrustedCas::none();
        let config = WebhooksConfig::new("unused".into(), Networks::public_and(Vec::new()), &cas);
        let shared = Arc::new(Shared::new(config, Outbox::default()));
        for event in events {
            shared.outbox().add(Delivery {
                event_id: (*event).to_owned(),
                ..Delivery::default()
            });
        }
        shared
    }

    fn set_state(owner: &Shared, sequence: u64, state: DeliveryState) {
        let status = DeliveryStatus {
            state: state.into(),
            ..DeliveryStatus::default()
        };
        owner.outbox().set_status(sequence, status);
    }

    fn lease(series: u64, ends_at: Instant) -> Lease {
        Lease {
            owner: 1,
            series,
            ends_at,
            next_replica: None,
        }
    }

    #[test]
    fn undelivered_events_are_adopted_in_order_after_the_lease() {
        let now = Instant::now();
        let ends_at = now + Duration::from_secs(5);
        let owner = owner(&["delivered early", "delivered late", "failed", "pending"]);
        let mut mirror = Mirror::new(Arc::clone(&owner));
        let mut held = HeldCopies::default();

        set_state(&owner, 1, DeliveryState::Delivered);
        held.store(lease(7, now), mirror.next_batch().unwrap())
            .unwrap();
        assert_eq!(held.count(), 3);
        set_state(&owner, 2, DeliveryState::Delivered);
        set_state(&owner, 3, DeliveryState::Failed);
        held.store(lease(7, ends_at), mirror.next_batch().unwrap())
            .unwrap();
        assert!(mirror.next_batch().is_none());

        assert!(held.take_orphans(now).is_empty());
        let orphans = held.take_orphans(ends_at);
        let entries = orphans[0].entries.iter();
        let adopted: Vec<_> = entries
            .map(|(delivery, status)| (delivery.event_id.as_str(), status.state()))
            .collect();
        let expected = [
            ("failed", DeliveryState::Failed),
            ("pending", DeliveryState::Pending),
        ];
        assert_eq!(adopted, expected);
        assert_eq!(held.count(), 0);
    }

    #[test]
    fn removal_of_the_owner_shortens_its_lease_once() {
        let now = Instant::now();
        let near_lease = Duration::from_secs(5);
        let mut held = HeldCopies::default();
        let batch = Mirror::new(owner(&["pending"])).next_batch().unwrap();
        held.store(lease(7, now + 2 * near_lease), batch).unwrap();
        held.note_removals(|_| true, near_lease);
        assert!(!held.has_events_of_removed());

        held.note_removals(|_| false, near_lease);
        held.note_removals(|_| false, near_lease);
        assert!(held.has_events_of_removed() && held.take_orphans(now).is_empty());
        assert_eq!(held.take_orphans(now + near_lease).len(), 1);
    }

    #[test]
    fn late_first_batch_makes_the_owner_begin_again() {
        let now = Instant::now();
        let owner = owner(&["pending"]);
        let late = Mirror::new(Arc::clone(&owner)).next_batch().unwrap();
        let current = Mirror::new(owner).next_batch().unwrap();
        let mut held = HeldCopies::default();
        held.store(lease(2, now), current).unwrap();
        held.store(lease(1, now), late).unwrap();
        let renewal = held.store(lease(2, now), CopyBatch::default());
        assert!(matches!(renewal, Err(StoreError::UnknownSeries)));
    }

    #[test]
    fn restarted_owner_removes_the_copies_that_it_has_delivered() {
        let now = Instant::now();
        let owner = owner(&["pending"]);
        let mut held = HeldCopies::default();
        let before = Mirror::new(Arc::clone(&owner)).next_batch().unwrap();
        held.store(lease(1, now), before).unwrap();
        set_state(&owner, 1, DeliveryState::Delivered);
        let after = Mirror::new(owner).next_batch().unwrap();
        held.store(lease(2, now), after).unwrap();
        assert!(held.take_orphans(now).is_empty());
    }
}
