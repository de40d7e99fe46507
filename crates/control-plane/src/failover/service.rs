use std::sync::{Arc, Weak};
use std::time::Instant;

use tandem_wire::internal as wire;
use tandem_wire::internal::standby_server::{Standby, StandbyServer};
use tonic::{Request, Response, Status};

use super::{from_wire, to_wire};
use crate::ControlPlane;
use crate::control_plane::Inner;

/// Serves `tandem.internal.v1.Standby`. Open connections do not keep the control plane alive.
pub struct StandbyService(Weak<Inner>);

impl ControlPlane {
    /// The service for copies of calls. Serve it only on the listener between nodes.
    #[must_use]
    pub fn standby_server(&self) -> StandbyServer<StandbyService> {
        StandbyServer::new(StandbyService(Arc::downgrade(&self.inner)))
    }
}

impl StandbyService {
    fn plane(&self) -> Result<ControlPlane, Status> {
        ControlPlane::upgrade(&self.0)
            .ok_or_else(|| Status::unavailable("this node is shutting down"))
    }
}

#[tonic::async_trait]
impl Standby for StandbyService {
    async fn store(
        &self,
        request: Request<wire::StoreCopiesRequest>,
    ) -> Result<Response<wire::CopiesReply>, Status> {
        let (plane, request) = (self.plane()?, request.into_inner());
        if !plane.copies().is_enabled() {
            return Err(Status::unimplemented(
                "failover.enabled is false at the standby",
            ));
        }
        let batch = from_wire::batch(request.batch, plane.vault())
            .map_err(|error| Status::invalid_argument(error.to_string()))?;
        let source = from_wire::source(request.source.unwrap_or_default());
        let stored = plane
            .copies()
            .standby()
            .held
            .store(source, batch, Instant::now());
        stored.map_err(|_| Status::failed_precondition("the term is over"))?;
        Ok(Response::new(wire::CopiesReply {}))
    }

    async fn release(
        &self,
        request: Request<wire::CopySource>,
    ) -> Result<Response<wire::CopiesReply>, Status> {
        let (owner, term) = from_wire::source(request.into_inner());
        self.plane()?.copies().standby().held.release(owner, term);
        Ok(Response::new(wire::CopiesReply {}))
    }

    async fn survey(
        &self,
        request: Request<wire::SurveyRequest>,
    ) -> Result<Response<wire::SurveyReply>, Status> {
        let (owner, epochs) = from_wire::survey(request.into_inner());
        Ok(Response::new(to_wire::report(
            &self.plane()?.report_on(owner, epochs),
        )))
    }
}
