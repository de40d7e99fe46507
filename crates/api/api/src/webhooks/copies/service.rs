//! Holds the copies of other nodes, and adopts them when their leases end.

use std::sync::{Arc, Mutex, MutexGuard};
use std::time::{Duration, Instant};

use tandem_control_plane::ControlPlane;
use tandem_peers::Sender;
use tandem_tasks::lock;
use tandem_telemetry::instruments;
use tandem_webhooks::{CopyBatch, HeldCopies, Lease, StoreError, Webhooks};
use tandem_wire::internal as wire;
use tandem_wire::internal::webhook_copies_server::WebhookCopies;
use tokio::time::sleep;
use tonic::{Request, Response, Status};

use super::release;

/// How often the leases are checked.
const CHECK_INTERVAL: Duration = Duration::from_millis(500);

/// Serves `tandem.internal.v1.WebhookCopies`.
#[derive(Clone, Default)]
pub struct CopiesService(Arc<Mutex<HeldCopies>>);

impl CopiesService {
    /// Runs until it is aborted.
    pub(super) async fn adopt_orphans(self, plane: ControlPlane, webhooks: Webhooks) {
        loop {
            sleep(CHECK_INTERVAL).await;
            let lost = self.held().take_orphans(Instant::now());
            let leases: Vec<Lease> = lost.iter().map(|orphans| orphans.lease).collect();
            for orphans in lost {
                webhooks.adopt(orphans);
            }
            instruments::webhook_copies(self.held().count());
            for lease in leases {
                if let Some(holder) = lease.next_holder {
                    // The other holder keeps its copies until this node has the events on its disk.
                    webhooks.flush().await;
                    release(&plane, holder, lease.owner).await;
                }
            }
        }
    }

    fn held(&self) -> MutexGuard<'_, HeldCopies> {
        lock(&self.0)
    }
}

impl WebhookCopies for CopiesService {
    async fn store(
        &self,
        request: Request<wire::StoreWebhooksRequest>,
    ) -> Result<Response<wire::StoreWebhooksReply>, Status> {
        let sender = Sender::of(&request)?;
        let request = request.into_inner();
        let lease = Lease {
            owner: sender.node,
            series: request.series,
            ends_at: Instant::now() + Duration::from_millis(request.lease_ms.into()),
            next_holder: request.next_holder,
        };
        let batch = CopyBatch {
            is_first: request.is_first,
            records: request.records,
        };
        self.held()
            .store(lease, batch)
            .map_err(|error| match error {
                StoreError::UnknownSeries => Status::failed_precondition(error.to_string()),
                StoreError::Malformed(_) => Status::invalid_argument(error.to_string()),
            })?;
        Ok(Response::new(wire::StoreWebhooksReply {}))
    }

    async fn release(
        &self,
        request: Request<wire::ReleaseWebhooksRequest>,
    ) -> Result<Response<wire::ReleaseWebhooksReply>, Status> {
        self.held().release(request.get_ref().owner);
        Ok(Response::new(wire::ReleaseWebhooksReply {}))
    }
}
