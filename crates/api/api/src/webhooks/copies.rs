//! Keeps undelivered events when their node is lost: two other nodes have copies, and deliver them if its lease ends.
//!
//! A wrong verdict only repeats events with the same ids, which receivers must expect anyway. So a lease is enough, and
//! needs no witness.

mod holders;
mod sender;
mod service;

use std::sync::Arc;
use std::time::Duration;

use tandem_control_plane::ControlPlane;
use tandem_membership::nodes::Nodes;
use tandem_webhooks::Webhooks;
use tandem_wire::internal as wire;
use tandem_wire::internal::webhook_copies_client::WebhookCopiesClient;
use tandem_wire::internal::webhook_copies_server::WebhookCopiesServer;
use tokio::sync::watch;
use tokio::task::JoinSet;
use tokio::time::timeout;
use tonic::Status;

use self::holders::Place;
use self::sender::Sender;
pub(crate) use self::service::CopiesService;

/// How long a holder may take for one request.
const REQUEST_TIMEOUT: Duration = Duration::from_secs(3);

/// Owns the tasks that send this node's copies, and the one that adopts those of lost nodes.
pub(crate) struct CopiesOwner {
    service: CopiesService,
    stop: watch::Sender<()>,
    senders: JoinSet<()>,
    adopter: JoinSet<()>,
}

impl CopiesOwner {
    /// Starts no task without a cluster.
    pub(crate) fn start(nodes: &Arc<Nodes>, webhooks: &Webhooks) -> Self {
        let mut owner = Self {
            service: CopiesService::default(),
            stop: watch::Sender::new(()),
            senders: JoinSet::new(),
            adopter: JoinSet::new(),
        };
        if nodes.plane().cluster().is_none() {
            return owner;
        }
        for place in [Place::Near, Place::Far] {
            let sender = Sender::new(place, Arc::clone(nodes), webhooks.clone());
            owner.senders.spawn(sender.run(owner.stop.subscribe()));
        }
        let service = owner.service.clone();
        let plane = nodes.plane().clone();
        owner
            .adopter
            .spawn(service.adopt_orphans(plane, webhooks.clone()));
        owner
    }

    /// The service that stores the copies of other nodes.
    pub(crate) fn server(&self) -> WebhookCopiesServer<CopiesService> {
        WebhookCopiesServer::new(self.service.clone())
    }

    /// Sends the last changes, for at most `time_limit`.
    pub(crate) async fn shutdown(mut self, time_limit: Duration) {
        self.adopter.shutdown().await;
        self.stop.send_replace(());
        let sent = async { while self.senders.join_next().await.is_some() {} };
        if timeout(time_limit, sent).await.is_err() {
            self.senders.shutdown().await;
        }
    }
}

/// Sends one request to a holder.
async fn store(
    plane: &ControlPlane,
    holder: u64,
    request: wire::StoreWebhooksRequest,
) -> Result<(), Status> {
    let store = |channel| async { WebhookCopiesClient::new(channel).store(request).await };
    plane.peers().call(holder, REQUEST_TIMEOUT, store).await?;
    Ok(())
}

/// Tells a holder to drop the copies of `owner`. If that fails, the holder repeats the events when their lease ends.
async fn release(plane: &ControlPlane, holder: u64, owner: u64) {
    let request = wire::ReleaseWebhooksRequest { owner };
    let release = |channel| async { WebhookCopiesClient::new(channel).release(request).await };
    let _ = plane.peers().call(holder, REQUEST_TIMEOUT, release).await;
}
