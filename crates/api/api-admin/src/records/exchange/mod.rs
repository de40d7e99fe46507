//! Nodes keep copies of each other's records, and close the calls of a node that is lost.

mod abandoned;
mod debts;
mod other_nodes;
mod sender;
mod service;

use std::io;
use std::sync::Arc;
use std::time::Duration;

use tandem_call_store::{CallStore, StoreConfig, StoreNode, StoreOwner};
use tandem_membership::nodes::Nodes;
use tandem_sip_trace::Capture;
use tandem_wire::internal::records_server::RecordsServer;
use tokio::task::JoinSet;

use self::abandoned::{close_abandoned_calls, recall_latest_calls};
pub(crate) use self::other_nodes::OtherNodes;
use self::sender::Sender;
pub use self::service::RecordsService;
pub(crate) use self::service::own_figures;

/// The longest request or reply between nodes, in octets.
const MAX_MESSAGE_LEN: usize = 64 << 20;

/// Owns the store of call records, the sender of its copies, and the task that closes abandoned calls.
pub struct RecordsOwner {
    store: StoreOwner,
    service: RecordsService,
    tasks: JoinSet<()>,
}

impl RecordsOwner {
    /// Stores this node's calls from now on.
    ///
    /// # Errors
    /// If a thread cannot be started.
    pub async fn start(
        config: StoreConfig,
        nodes: &Arc<Nodes>,
        capture: Capture,
    ) -> io::Result<Self> {
        let plane = nodes.plane();
        let here = nodes.here();
        let max_outage = config.max_outage;
        let node = StoreNode {
            id: here.node,
            region: here
                .region
                .map(|region| region.as_str().to_owned())
                .unwrap_or_default(),
            is_copied: plane.cluster().is_some(),
            calls: plane.calls().clone(),
            capture,
        };
        let owner = StoreOwner::open(config, node).await?;
        let store = owner.store().clone();
        let others = OtherNodes::new(nodes);
        let mut tasks = JoinSet::new();
        if plane.cluster().is_some() {
            tasks.spawn(Sender::new(owner.copies(), others.clone()).run());
        }
        tasks.spawn(recall_latest_calls(store.clone(), plane.clone()));
        tasks.spawn(close_abandoned_calls(
            store.clone(),
            plane.calls().clone(),
            others,
            max_outage,
        ));
        Ok(Self {
            service: RecordsService::new(store, owner.copies(), plane.calls().clone()),
            store: owner,
            tasks,
        })
    }

    /// The handle for requests.
    #[must_use]
    pub fn store(&self) -> &CallStore {
        self.store.store()
    }

    /// Serves other nodes. Mount it only where they connect, as it trusts them.
    #[must_use]
    pub fn server(&self) -> RecordsServer<RecordsService> {
        RecordsServer::new(self.service.clone()).max_decoding_message_size(MAX_MESSAGE_LEN)
    }

    /// Writes the last records, and gives the databases and the second node `limit` to take them.
    pub async fn shutdown(mut self, limit: Duration) {
        self.store.shutdown(limit).await;
        self.tasks.shutdown().await;
    }
}
