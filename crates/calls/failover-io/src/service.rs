//! The gRPC service through which other nodes store copies of calls here, release them, ask and tell about calls.

use std::sync::{Arc, Weak};
use std::time::Instant;

use tandem_failover::{Rejection, Report};
use tandem_model::CallId;
use tandem_outbound::CallChange;
use tandem_peers::{Sender, upgrade};
use tandem_wire::internal as wire;
use tandem_wire::internal::standby_server::{Standby, StandbyServer};
use tonic::{Request, Response, Status};

use crate::to_wire::StandbyRequest;
use crate::{Replication, from_wire, to_wire};

/// Serves `tandem.internal.v1.Standby`.
pub struct StandbyService(Weak<Replication>);

impl Replication {
    /// The service for copies of calls.
    #[must_use]
    pub fn server(self: &Arc<Self>) -> StandbyServer<StandbyService> {
        StandbyServer::new(StandbyService(Arc::downgrade(self)))
    }
}

impl StandbyService {
    async fn answer<T>(
        &self,
        request: Request<T>,
        method: fn(T) -> StandbyRequest,
    ) -> Result<Report, Status> {
        let sender = Sender::of(&request)?.node;
        let replication = upgrade(&self.0)?;
        let vault = replication.plane().vault();
        let request =
            from_wire::request(sender, method(request.into_inner()), vault, Instant::now())
                .map_err(|error| Status::invalid_argument(error.to_string()))?;
        replication.answer(request).await.map_err(status)
    }
}

impl Standby for StandbyService {
    async fn store(
        &self,
        request: Request<wire::StoreCopiesRequest>,
    ) -> Result<Response<wire::CopiesReply>, Status> {
        if !upgrade(&self.0)?.copies().is_enabled() {
            return Err(Status::unimplemented(
                "failover.enabled is false at the standby",
            ));
        }
        let report = self.answer(request, StandbyRequest::Store).await?;
        Ok(Response::new(to_wire::reply(&report)))
    }

    async fn release(
        &self,
        request: Request<wire::CopySource>,
    ) -> Result<Response<wire::CopiesReply>, Status> {
        let report = self.answer(request, StandbyRequest::Release).await?;
        Ok(Response::new(to_wire::reply(&report)))
    }

    async fn survey(
        &self,
        request: Request<wire::SurveyRequest>,
    ) -> Result<Response<wire::SurveyReply>, Status> {
        let report = self.answer(request, StandbyRequest::Survey).await?;
        Ok(Response::new(to_wire::report(&report)))
    }

    async fn tell(
        &self,
        request: Request<wire::TakeOverNotices>,
    ) -> Result<Response<wire::CopiesReply>, Status> {
        let report = self.answer(request, StandbyRequest::Tell).await?;
        Ok(Response::new(to_wire::reply(&report)))
    }

    async fn flush(
        &self,
        request: Request<wire::FlushRequest>,
    ) -> Result<Response<wire::CopiesReply>, Status> {
        let request = request.into_inner();
        let call = CallId::try_new(request.call_id)
            .map_err(|error| Status::invalid_argument(error.to_string()))?;
        let change = request.participant_version;
        let change = change.map_or(CallChange::End, CallChange::Participant);
        upgrade(&self.0)?
            .flush(None, &call, change)
            .await
            .map_err(|error| Status::unavailable(error.to_string()))?;
        Ok(Response::new(wire::CopiesReply::default()))
    }
}

fn status(rejection: Rejection) -> Status {
    match rejection {
        Rejection::StaleTerm => Status::failed_precondition("the term is over"),
        Rejection::Tie => Status::aborted("both nodes have taken a call over: ask again"),
    }
}
