//! Keeps undelivered events when their node is lost: two other nodes have copies, and deliver them if its lease ends.
//!
//! Taking a live node for lost only repeats events with the same ids, which receivers must expect anyway. So a lease is
//! enough, and no third node has to confirm the loss.

mod client;
mod placement;
mod replicas;
mod sender;
mod service;

use std::sync::Arc;
use std::time::Duration;

use tandem_membership::nodes::Nodes;
use tandem_replicas::ReplicatedData;
use tandem_tasks::TaskGroup;
use tandem_wire::internal::webhook_copies_server::WebhookCopiesServer;

use self::placement::Distance;
use self::replicas::Replicas;
use self::sender::Sender;
pub use self::service::WebhookReplicationService;
use crate::Webhooks;

/// Owns the tasks that send this node's copies, and the one that adopts those of lost nodes.
pub struct WebhookReplication {
    replicas: Arc<Replicas>,
    tasks: TaskGroup,
}

impl WebhookReplication {
    /// Starts no task without a cluster.
    #[must_use]
    pub fn start(nodes: &Arc<Nodes>, webhooks: &Webhooks) -> Self {
        let replicas = Arc::new(Replicas::new(Arc::clone(nodes), webhooks.clone()));
        let tasks = TaskGroup::current();
        if nodes.plane().cluster().is_some() {
            for distance in Distance::ALL {
                let sender = Sender::new(distance, Arc::clone(&replicas));
                tasks.spawn_graceful("sender of webhook events", sender.run(tasks.stopping()));
            }
            tasks.spawn(
                "adopter of webhook events",
                Arc::clone(&replicas).keep_adopting(),
            );
        }
        Self { replicas, tasks }
    }

    /// The undelivered events, for the node's tracker of replicas.
    #[must_use]
    pub fn replicated_data(&self) -> Arc<dyn ReplicatedData> {
        Arc::clone(&self.replicas) as _
    }

    /// The service that stores the copies of other nodes.
    #[must_use]
    pub fn server(&self) -> WebhookCopiesServer<WebhookReplicationService> {
        WebhookCopiesServer::new(WebhookReplicationService(Arc::downgrade(&self.replicas)))
    }

    /// Sends the last changes, for at most `time_limit`.
    pub async fn shutdown(self, time_limit: Duration) {
        self.tasks.shutdown(time_limit).await;
    }
}
