//! Answers requests for this node's heartbeat. It holds each request, so that the end of this process breaks one.

use std::sync::{Arc, Weak};
use std::time::{Duration, Instant};

use tandem_wire::internal as wire;
use tandem_wire::internal::nodes_server::{self, NodesServer};
use tonic::{Request, Response, Status};

use super::{HEARTBEAT_EXPIRY, Nodes, to_wire};

/// Serves `tandem.internal.v1.Nodes`. The handle is weak, so that open connections do not keep the control plane alive.
pub struct NodesService {
    nodes: Weak<Nodes>,
}

impl Nodes {
    /// The heartbeat service for other nodes. Serve it only on the listener between nodes.
    #[must_use]
    pub fn server(self: &Arc<Self>) -> NodesServer<NodesService> {
        NodesServer::new(NodesService {
            nodes: Arc::downgrade(self),
        })
    }
}

#[tonic::async_trait]
impl nodes_server::Nodes for NodesService {
    async fn pulse(
        &self,
        request: Request<wire::PulseRequest>,
    ) -> Result<Response<wire::PulseReply>, Status> {
        let arrived_at = Instant::now();
        let hold = Duration::from_millis(request.get_ref().hold_ms.into());
        // The handle is upgraded only afterwards, so that a held request does not delay the shutdown.
        tokio::time::sleep(hold.min(HEARTBEAT_EXPIRY)).await;
        let nodes = self.nodes.upgrade();
        let nodes = nodes.ok_or_else(|| Status::unavailable("this node is shutting down"))?;
        Ok(Response::new(to_wire::pulse(
            &nodes.pulse(),
            arrived_at.elapsed(),
        )))
    }
}
