//! Copies the audit entries that the cluster could not record yet to a second node, which then tries to record them
//! too. So the entries survive the loss of this node. An *audit entry* records a download or an erasure in the history.

use std::sync::{Arc, Mutex};
use std::time::Duration;

use tandem_catalog::Envelope;
use tandem_control_plane::encode_envelope;
use tandem_membership::nodes::Nodes;
use tandem_replicas::Candidates;
use tandem_tasks::lock;
use tandem_wire::internal::CopyAuditRequest;
use tokio::time::timeout;

use super::queue::AuditQueue;
use crate::context::Context;
use crate::forward::Forwarder;
use crate::request::{ADMIN_SERVICE, Request};

/// The most entries in one request. The replica syncs a file for each.
const MAX_BATCH: usize = 100;
const COPY_TIMEOUT: Duration = Duration::from_secs(3);

#[derive(Clone)]
pub(super) struct Replica {
    nodes: Arc<Nodes>,
    forwarder: Forwarder,
    queue: Arc<AuditQueue>,
    /// The other members that ran at the last update.
    running: Arc<Mutex<Vec<u64>>>,
}

impl Replica {
    pub(super) fn new(nodes: Arc<Nodes>, forwarder: Forwarder, queue: Arc<AuditQueue>) -> Self {
        Self {
            nodes,
            forwarder,
            queue,
            running: Arc::default(),
        }
    }

    /// Copies the entries that no other node has. Those that no member takes wait until this function runs again.
    pub(super) async fn update(&self) {
        let running: Vec<u64> = Candidates::of(&self.nodes)
            .running()
            .map(|member| member.node)
            .collect();
        let former = std::mem::replace(&mut *lock(&self.running), running.clone());
        // No note says which member has an entry, so all are copied again. An entry that arrives twice counts once.
        if former.iter().any(|node| !running.contains(node)) {
            self.queue.forget_copies();
        }
        for batch in self.queue.uncopied().chunks(MAX_BATCH) {
            if !self.copy(batch, &running).await {
                return;
            }
            self.queue.set_copied(batch);
        }
    }

    /// Offers the batch to one running member after another, and returns whether one took it. Any region will do,
    /// because the log takes the entries to all regions anyway.
    async fn copy(&self, batch: &[Envelope], members: &[u64]) -> bool {
        let request = CopyAuditRequest {
            envelopes: batch.iter().map(encode_envelope).collect(),
        };
        let asked = Request::protobuf(&Context::default(), &request);
        for &node in members {
            let copied = self
                .forwarder
                .to_node(node, (ADMIN_SERVICE, "CopyAudit"), &asked);
            if let Ok(Ok(_)) = timeout(
                self.nodes.peers().with_connect_time(node, COPY_TIMEOUT),
                copied,
            )
            .await
            {
                tracing::debug!(node, entries = batch.len(), "audit entries were copied");
                return true;
            }
        }
        false
    }
}
