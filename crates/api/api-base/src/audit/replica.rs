//! Copies the audit entries that the cluster could not record yet to a second node, which then tries to record them
//! too. So the entries survive the loss of this node. An *audit entry* records a download or an erasure in the history.

use std::sync::Arc;
use std::time::Duration;

use tandem_catalog::Envelope;
use tandem_control_plane::encode_envelope;
use tandem_membership::nodes::Nodes;
use tandem_outbox::Candidates;
use tandem_wire::internal::CopyAuditRequest;
use tokio::time::timeout;

use super::queue::AuditQueue;
use crate::call::{ADMIN_SERVICE, Call};
use crate::context::Context;
use crate::forward::Forwarder;

/// The most entries in one request. The replica syncs a file for each.
const MAX_BATCH: usize = 100;
const COPY_TIMEOUT: Duration = Duration::from_secs(3);

#[derive(Clone)]
pub(super) struct Replica {
    nodes: Arc<Nodes>,
    forwarder: Forwarder,
    queue: Arc<AuditQueue>,
}

impl Replica {
    pub(super) fn new(nodes: Arc<Nodes>, forwarder: Forwarder, queue: Arc<AuditQueue>) -> Self {
        Self {
            nodes,
            forwarder,
            queue,
        }
    }

    /// Copies the entries that no other node has. Those that no member takes wait until this function runs again.
    pub(super) async fn update(&self) {
        for batch in self.queue.uncopied().chunks(MAX_BATCH) {
            if !self.copy(batch).await {
                return;
            }
            self.queue.set_copied(batch);
        }
    }

    /// Offers the batch to one running member after another, and returns whether one took it. Any region will do,
    /// because the log takes the entries to all regions anyway.
    async fn copy(&self, batch: &[Envelope]) -> bool {
        let request = CopyAuditRequest {
            envelopes: batch.iter().map(encode_envelope).collect(),
        };
        let call = Call::protobuf(&Context::default(), &request);
        let members: Vec<u64> = Candidates::of(&self.nodes)
            .running()
            .map(|member| member.node)
            .collect();
        for node in members {
            let copied = self
                .forwarder
                .to_node(node, (ADMIN_SERVICE, "CopyAudit"), &call);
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
