//! Requests to replicas.

use std::time::Duration;

use tandem_peers::Peers;
use tandem_wire::internal as wire;
use tandem_wire::internal::webhook_copies_client::WebhookCopiesClient;
use tonic::Status;

/// How long a replica may take for one request.
const REQUEST_TIMEOUT: Duration = Duration::from_secs(3);

pub(super) async fn store(
    peers: &Peers,
    replica: u64,
    request: wire::StoreWebhooksRequest,
) -> Result<(), Status> {
    let store = |channel| async { WebhookCopiesClient::new(channel).store(request).await };
    peers.call(replica, REQUEST_TIMEOUT, store).await.map(drop)
}

/// Tells a replica to drop the copies of `owner`.
pub(super) async fn release(peers: &Peers, replica: u64, owner: u64) {
    let request = wire::ReleaseWebhooksRequest { owner };
    let release = |channel| async move { WebhookCopiesClient::new(channel).release(request).await };
    // After a failure, the replica repeats the events when their lease ends.
    let _ = peers.call(replica, REQUEST_TIMEOUT, release).await;
}
