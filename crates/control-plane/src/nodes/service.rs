use std::sync::{Arc, Weak};
use std::time::{Duration, Instant};

use tandem_wire::internal as wire;
use tandem_wire::internal::nodes_server::{Nodes, NodesServer};
use tonic::{Request, Response, Status};

use super::{HEARTBEAT_EXPIRY, to_wire};
use crate::ControlPlane;
use crate::control_plane::Inner;

/// Serves `tandem.internal.v1.Nodes`. The handle is weak, so that open connections do not keep the control plane alive.
pub struct NodesService {
    plane: Weak<Inner>,
}

impl ControlPlane {
    /// The heartbeat service for other nodes. Serve it only on the listener between nodes.
    #[must_use]
    pub fn nodes_server(&self) -> NodesServer<NodesService> {
        NodesServer::new(NodesService {
            plane: Arc::downgrade(&self.inner),
        })
    }
}

#[tonic::async_trait]
impl Nodes for NodesService {
    async fn pulse(
        &self,
        request: Request<wire::PulseRequest>,
    ) -> Result<Response<wire::PulseReply>, Status> {
        let arrived_at = Instant::now();
        let hold = Duration::from_millis(request.get_ref().hold_ms.into());
        tokio::time::sleep(hold.min(HEARTBEAT_EXPIRY)).await;
        let plane = ControlPlane::upgrade(&self.plane);
        let plane = plane.ok_or_else(|| Status::unavailable("this node is shutting down"))?;
        Ok(Response::new(to_wire::pulse(
            &plane.pulse(),
            arrived_at.elapsed(),
        )))
    }
}
