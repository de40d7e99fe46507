//! Stores the copies of other nodes.

use std::sync::Weak;
use std::time::{Duration, Instant};

use tandem_peers::{Sender, upgrade};
use tandem_wire::internal as wire;
use tandem_wire::internal::webhook_copies_server::WebhookCopies;
use tonic::{Request, Response, Status};

use super::replicas::Replicas;
use crate::{CopyBatch, Lease, StoreError};

/// Serves `tandem.internal.v1.WebhookCopies`.
pub struct WebhookReplicationService(pub(super) Weak<Replicas>);

impl WebhookCopies for WebhookReplicationService {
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
            next_replica: request.next_replica,
        };
        let batch = CopyBatch {
            is_first: request.is_first,
            records: request.records,
        };
        upgrade(&self.0)?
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
        upgrade(&self.0)?.held().release(request.get_ref().owner);
        Ok(Response::new(wire::ReleaseWebhooksReply {}))
    }
}
