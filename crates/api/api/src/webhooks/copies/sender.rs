//! The task that keeps one holder's copies up to date.

use std::sync::Arc;
use std::time::{Duration, Instant};

use tandem_membership::nodes::Nodes;
use tandem_model::{Residency, Revision};
use tandem_webhooks::{CopyBatch, Mirror, Webhooks};
use tandem_wire::internal as wire;
use tokio::sync::watch;
use tokio::time::sleep;
use tonic::Status;

use super::holders::{Place, residency_of_events};
use super::{release, store};

/// The wait after a change. A healthy receiver accepts the event meanwhile, so that it is never copied.
const BATCH_PAUSE: Duration = Duration::from_millis(100);
/// How often the lease of copies is renewed, and the choice of the holder is checked.
const RENEWAL_INTERVAL: Duration = Duration::from_secs(1);

pub(super) struct Sender {
    place: Place,
    nodes: Arc<Nodes>,
    webhooks: Webhooks,
    /// Remembered, because it takes a pass over all trunks and rules.
    residency: Option<(Revision, Residency)>,
    /// `None` while no node can hold the copies.
    series: Option<Series>,
}

/// The batches for one holder, each of which builds on the one before.
struct Series {
    id: u64,
    holder: u64,
    mirror: Mirror,
    renewed_at: Instant,
}

impl Sender {
    pub(super) fn new(place: Place, nodes: Arc<Nodes>, webhooks: Webhooks) -> Self {
        Self {
            place,
            nodes,
            webhooks,
            residency: None,
            series: None,
        }
    }

    /// Runs until `stop` changes, and then sends the last changes.
    pub(super) async fn run(mut self, mut stop: watch::Receiver<()>) {
        loop {
            self.update_holder().await;
            tokio::select! {
                () = self.next_change() => {}
                () = sleep(RENEWAL_INTERVAL) => {}
                _ = stop.changed() => break,
            }
        }
        self.update_holder().await;
    }

    async fn next_change(&mut self) {
        match &mut self.series {
            Some(series) => series.mirror.changed().await,
            None => std::future::pending().await,
        }
        sleep(BATCH_PAUSE).await;
    }

    async fn update_holder(&mut self) {
        let holder = self.holder(self.place);
        let former = self.series.take_if(|series| Some(series.holder) != holder);
        if let Some(holder) = holder {
            let series = self.series.take().unwrap_or_else(|| self.begin(holder));
            match self.send_changes(series).await {
                Ok(series) => self.series = Some(series),
                // The request may still arrive, so the next attempt begins a new series.
                Err(status) => {
                    tracing::debug!(node = holder, code = ?status.code(), "webhook events were not copied");
                }
            }
        }
        // Not earlier, so that the events always have a copy.
        if let Some(former) = former.filter(|former| former.mirror.has_copies()) {
            let plane = self.nodes.plane();
            release(plane, former.holder, plane.node_id()).await;
        }
    }

    fn holder(&mut self, place: Place) -> Option<u64> {
        let nodes = &self.nodes;
        let here = nodes.here();
        let catalog = self.nodes.plane().catalog();
        self.residency
            .take_if(|(revision, _)| *revision != catalog.revision());
        let (_, residency) = self.residency.get_or_insert_with(|| {
            let residency = residency_of_events(&catalog, here.region.as_ref());
            (catalog.revision(), residency)
        });
        place.holder(&nodes.gateways(), &here, residency)
    }

    fn begin(&self, holder: u64) -> Series {
        tracing::debug!(node = holder, place = ?self.place, "a node is chosen for copies of webhook events");
        Series {
            id: rand::random(),
            holder,
            mirror: self.webhooks.mirror(),
            renewed_at: Instant::now(),
        }
    }

    async fn send_changes(&mut self, mut series: Series) -> Result<Series, Status> {
        while let Some(batch) = series.next_batch() {
            let next_holder = match self.place {
                Place::Near => self.holder(Place::Far),
                Place::Far => None,
            };
            let is_full = batch.is_full();
            let plane = self.nodes.plane();
            let request = wire::StoreWebhooksRequest {
                series: series.id,
                is_first: batch.is_first,
                records: batch.records,
                lease_ms: u32::try_from(self.place.lease().as_millis()).unwrap_or(u32::MAX),
                next_holder,
            };
            store(plane, series.holder, request).await?;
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
