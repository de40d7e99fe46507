//! The gRPC service through which other nodes store copies of calls here, release them, and send surveys.

use std::sync::{Arc, Weak};
use std::time::Instant;

use tandem_wire::internal as wire;
use tandem_wire::internal::standby_server::{Standby, StandbyServer};
use tonic::{Request, Response, Status};

use super::{Replication, from_wire, to_wire};

/// Serves `tandem.internal.v1.Standby`. Open connections do not keep the control plane alive.
pub struct StandbyService(Weak<Replication>);

impl Replication {
    /// The service for copies of calls. Serve it only on the listener between nodes.
    #[must_use]
    pub fn server(self: &Arc<Self>) -> StandbyServer<StandbyService> {
        StandbyServer::new(StandbyService(Arc::downgrade(self)))
    }
}

impl StandbyService {
    fn replication(&self) -> Result<Arc<Replication>, Status> {
        self.0
            .upgrade()
            .ok_or_else(|| Status::unavailable("this node is shutting down"))
    }
}

#[tonic::async_trait]
impl Standby for StandbyService {
    async fn store(
        &self,
        request: Request<wire::StoreCopiesRequest>,
    ) -> Result<Response<wire::CopiesReply>, Status> {
        let replication = self.replication()?;
        let request = request.into_inner();
        if !replication.copies().is_enabled() {
            return Err(Status::unimplemented(
                "failover.enabled is false at the standby",
            ));
        }
        let batch = from_wire::batch(request.batch, replication.plane().vault())
            .map_err(|error| Status::invalid_argument(error.to_string()))?;
        let (owner, term) = from_wire::source(request.source.unwrap_or_default());
        replication
            .copies()
            .standby()
            .held
            .store(owner, term, batch, Instant::now())
            .map_err(|_| Status::failed_precondition("the term is over"))?;
        Ok(Response::new(wire::CopiesReply {}))
    }

    async fn release(
        &self,
        request: Request<wire::CopySource>,
    ) -> Result<Response<wire::CopiesReply>, Status> {
        let (owner, term) = from_wire::source(request.into_inner());
        self.replication()?
            .copies()
            .standby()
            .held
            .release(owner, term);
        Ok(Response::new(wire::CopiesReply {}))
    }

    async fn survey(
        &self,
        request: Request<wire::SurveyRequest>,
    ) -> Result<Response<wire::SurveyReply>, Status> {
        let (owner, epochs) = from_wire::survey(request.into_inner());
        Ok(Response::new(to_wire::report(
            &self.replication()?.report_on(owner, epochs),
        )))
    }
}
