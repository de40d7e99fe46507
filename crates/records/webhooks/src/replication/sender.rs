//! The task that keeps one replica's copies of this node's undelivered events up to date. There are two such tasks, one
//! for each `Distance`: a replica in this region, and one in another.
//!
//! Each request renews the *lease* of the copies. If it ends, the replica delivers the events itself.

use std::sync::Arc;
use std::time::{Duration, Instant};

use tandem_tasks::CancellationToken;
use tandem_wire::internal as wire;
use tokio::time::sleep;
use tonic::Status;

use super::client::{release, store};
use super::placement::Distance;
use super::replicas::Replicas;
use crate::{CopyBatch, Mirror};

/// The wait after a change. A healthy receiver accepts the event meanwhile, so that it is never copied.
const BATCH_PAUSE: Duration = Duration::from_millis(100);
/// How often the lease of copies is renewed, and the choice of the replica is checked.
const RENEWAL_INTERVAL: Duration = Duration::from_secs(1);

pub(super) struct Sender {
    distance: Distance,
    replicas: Arc<Replicas>,
    /// `None` while no node can hold the copies.
    series: Option<Series>,
}

/// The batches for one replica, each of which builds on the one before.
struct Series {
    id: u64,
    replica: u64,
    mirror: Mirror,
    renewed_at: Instant,
}

impl Sender {
    pub(super) fn new(distance: Distance, replicas: Arc<Replicas>) -> Self {
        Self {
            distance,
            replicas,
            series: None,
        }
    }

    /// Runs until `stopping` is cancelled, and then sends the last changes.
    pub(super) async fn run(mut self, stopping: CancellationToken) {
        loop {
            self.update_replica().await;
            tokio::select! {
                () = self.next_change() => {}
                () = sleep(RENEWAL_INTERVAL) => {}
                () = stopping.cancelled() => break,
            }
        }
        self.update_replica().await;
    }

    async fn next_change(&mut self) {
        match &mut self.series {
            Some(series) => series.mirror.changed().await,
            None => std::future::pending().await,
        }
        sleep(BATCH_PAUSE).await;
    }

    async fn update_replica(&mut self) {
        let replica = self.replica(self.distance);
        let former = self
            .series
            .take_if(|series| Some(series.replica) != replica);
        if let Some(replica) = replica {
            let series = self.series.take().unwrap_or_else(|| self.begin(replica));
            match self.send_changes(series).await {
                Ok(series) => self.series = Some(series),
                // The request may still arrive, so the next attempt begins a new series.
                Err(status) => {
                    tracing::debug!(node = replica, code = ?status.code(), "webhook events were not copied");
                }
            }
        }
        let confirmed = self.series.as_ref().map(|series| series.replica);
        self.replicas.confirm(self.distance, confirmed);
        // The former replica drops its copies only now, so that the events always have a copy.
        if let Some(former) = former.filter(|former| former.mirror.has_copies()) {
            let peers = self.replicas.nodes.peers();
            release(peers, former.replica, peers.own().node).await;
        }
    }

    fn replica(&self, distance: Distance) -> Option<u64> {
        Some(self.replicas.choose(distance)?.node)
    }

    fn begin(&self, replica: u64) -> Series {
        tracing::debug!(node = replica, distance = ?self.distance, "a node is chosen for copies of webhook events");
        Series {
            id: rand::random(),
            replica,
            mirror: self.replicas.webhooks.mirror(),
            renewed_at: Instant::now(),
        }
    }

    async fn send_changes(&mut self, mut series: Series) -> Result<Series, Status> {
        while let Some(batch) = series.next_batch() {
            let next_replica = match self.distance {
                Distance::Near => self.replica(Distance::Far),
                Distance::Far => None,
            };
            let is_full = batch.is_full();
            let peers = self.replicas.nodes.peers();
            let request = wire::StoreWebhooksRequest {
                series: series.id,
                is_first: batch.is_first,
                records: batch.records,
                lease_ms: u32::try_from(self.distance.lease().as_millis()).unwrap_or(u32::MAX),
                next_replica,
            };
            store(peers, series.replica, request).await?;
            series.renewed_at = Instant::now();
            // Under load there is always a newer event, but the receiver will accept that in a moment.
            if !is_full {
                break;
            }
        }
        Ok(series)
    }
}

impl Series {
    /// The next changes, or an empty batch if the lease needs one.
    fn next_batch(&mut self) -> Option<CopyBatch> {
        let changes = self.mirror.next_batch();
        let is_due = self.mirror.has_copies() && self.renewed_at.elapsed() >= RENEWAL_INTERVAL;
        changes.or_else(|| is_due.then(CopyBatch::default))
    }
}
