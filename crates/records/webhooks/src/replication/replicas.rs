//! This node among the replicas: the nodes that have its events, and the events that it has of others.
//!
//! The copies of another node have a *lease*, which that node keeps renewing. When it ends, this node *adopts* the
//! events and delivers them.

use std::sync::{Arc, Mutex, MutexGuard};
use std::time::{Duration, Instant};

use futures::future::BoxFuture;
use tandem_membership::nodes::Nodes;
use tandem_model::{Residency, Revision};
use tandem_replicas::{Availability, Candidate, Candidates, Content, ReplicatedData};
use tandem_tasks::{coarse_sleep, lock};
use tandem_telemetry::instruments;
use tokio::time::sleep;

use super::client::release;
use super::placement::{Distance, residency_of_events};
use crate::{CopyBatch, HeldCopies, Lease, StoreError, Webhooks};

/// How often the leases are checked.
const CHECK_INTERVAL: Duration = Duration::from_millis(200);
/// How often a hand-over looks whether the senders have copied the events.
const HAND_OVER_POLL: Duration = Duration::from_millis(20);

pub(super) struct Replicas {
    pub(super) nodes: Arc<Nodes>,
    pub(super) webhooks: Webhooks,
    held: Mutex<HeldCopies>,
    /// By `Distance`: the replica that has stored the last batch. A newly chosen one has nothing for up to a second.
    confirmed: Mutex<[Option<u64>; 2]>,
    /// Remembered, because it takes a pass over all trunks and rules.
    residency: Mutex<Option<(Revision, Residency)>>,
}

impl Replicas {
    pub(super) fn new(nodes: Arc<Nodes>, webhooks: Webhooks) -> Self {
        Self {
            nodes,
            webhooks,
            held: Mutex::default(),
            confirmed: Mutex::default(),
            residency: Mutex::default(),
        }
    }

    pub(super) fn held(&self) -> MutexGuard<'_, HeldCopies> {
        lock(&self.held)
    }

    /// Stores a batch of an owner. If that was taken for lost, it delivers its events itself again.
    pub(super) fn store(&self, lease: Lease, batch: CopyBatch) -> Result<(), StoreError> {
        let has_records = !batch.records.is_empty();
        let mut held = self.held();
        held.store(lease, batch)?;
        if has_records && let Some(copies) = held.copies_of(lease.owner) {
            self.webhooks.give_back(lease.owner, copies);
        }
        Ok(())
    }

    /// Notes which node has this node's events at a distance; `None` if the last attempt to copy them has failed.
    pub(super) fn confirm(&self, distance: Distance, replica: Option<u64>) {
        lock(&self.confirmed)[distance as usize] = replica;
    }

    fn is_confirmed(&self, distance: Distance, replica: &Candidate) -> bool {
        lock(&self.confirmed)[distance as usize] == Some(replica.node)
    }

    /// Whether a chosen replica still lacks undelivered events.
    fn is_copying(&self) -> bool {
        let lacks_events = |distance| {
            self.choose(distance)
                .is_some_and(|replica| !self.is_confirmed(distance, &replica))
        };
        self.webhooks.has_undelivered() && Distance::ALL.into_iter().any(lacks_events)
    }

    /// The node that should have this node's events at a distance.
    pub(super) fn choose(&self, distance: Distance) -> Option<Candidate> {
        let region = self.nodes.here().region;
        let catalog = self.nodes.plane().cluster_catalog();
        let candidates = Candidates::of(&self.nodes);
        let mut cached = lock(&self.residency);
        cached.take_if(|(revision, _)| *revision != catalog.revision());
        let (_, residency) = cached.get_or_insert_with(|| {
            (
                catalog.revision(),
                residency_of_events(&catalog, region.as_ref()),
            )
        });
        distance
            .replica(&candidates, region.as_ref(), residency)
            .cloned()
    }

    /// Runs until it is aborted.
    pub(super) async fn keep_adopting(self: Arc<Self>) {
        loop {
            coarse_sleep(CHECK_INTERVAL).await;
            self.note_removals();
            self.adopt_orphans().await;
        }
    }

    /// A removed node does not return, and until its events are adopted, they are only in this node's memory.
    fn note_removals(&self) {
        let plane = self.nodes.plane();
        // Without the log, every node would seem to have left.
        if plane.has_log() {
            self.held().note_removals(
                |owner| plane.membership_with(owner).is_some(),
                Distance::Near.lease(),
            );
        }
    }

    async fn adopt_orphans(&self) {
        let lost = self.held().take_orphans(Instant::now());
        let leases: Vec<Lease> = lost.iter().map(|orphans| orphans.lease).collect();
        for orphans in lost {
            self.webhooks.adopt(orphans);
            // No replica has the adopted events yet.
            *lock(&self.confirmed) = [None; 2];
        }
        instruments::webhook_copies(self.held().count());
        for lease in leases {
            // The other replica keeps its copies until this node has the events on its disk.
            self.webhooks.flush().await;
            if let Some(replica) = lease.next_replica {
                release(self.nodes.peers(), replica, lease.owner).await;
            }
        }
    }
}

impl ReplicatedData for Replicas {
    fn content(&self) -> Content {
        Content::WebhookEvents
    }

    /// A draining replica does not count, because it may stop before the lease ends, and has the copies only in memory.
    fn has_last_copies(&self) -> bool {
        let stays = |distance| {
            self.choose(distance).is_some_and(|replica| {
                replica.availability == Availability::Up && self.is_confirmed(distance, &replica)
            })
        };
        let has_orphans = self.held().has_events_of_removed();
        has_orphans || (!Distance::ALL.into_iter().any(stays) && self.webhooks.has_undelivered())
    }

    /// Adopts the events of nodes that do not run, without waiting for their leases. Then waits until the senders have
    /// copied all events, because the other nodes refuse the requests of a removed node.
    fn hand_over(&self) -> BoxFuture<'_, ()> {
        let running: Vec<u64> = Candidates::of(&self.nodes)
            .running()
            .map(|member| member.node)
            .collect();
        self.held()
            .expire(|owner| !running.contains(&owner), Instant::now());
        Box::pin(async move {
            self.adopt_orphans().await;
            while self.is_copying() {
                sleep(HAND_OVER_POLL).await;
            }
        })
    }
}
