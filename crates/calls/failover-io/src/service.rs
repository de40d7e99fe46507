//! The gRPC service through which other nodes store copies of calls here, release them, ask and tell about calls.

use std::sync::{Arc, Weak};

use tandem_failover::{self as failover, Rejection};
use tandem_model::CallId;
use tandem_outbound::CallChange;
use tandem_peers::{Sender, upgrade};
use tandem_wire::internal as wire;
use tandem_wire::internal::standby_server::{Standby, StandbyServer};
use tonic::{Request, Response, Status};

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
    fn handle(&self, request: failover::Request) -> Result<Response<wire::CopiesReply>, Status> {
        upgrade(&self.0)?.handle(request).map_err(status)?;
        Ok(Response::new(wire::CopiesReply {}))
    }
}

impl Standby for StandbyService {
    async fn store(
        &self,
        request: Request<wire::StoreCopiesRequest>,
    ) -> Result<Response<wire::CopiesReply>, Status> {
        let sender = Sender::of(&request)?;
        let replication = upgrade(&self.0)?;
        if !replication.copies().is_enabled() {
            return Err(Status::unimplemented(
                "failover.enabled is false at the standby",
            ));
        }
        let request = from_wire::store(
            sender.node,
            request.into_inner(),
            replication.plane().vault(),
        )
        .map_err(|error| Status::invalid_argument(error.to_string()))?;
        self.handle(request)
    }

    async fn release(
        &self,
        request: Request<wire::CopySource>,
    ) -> Result<Response<wire::CopiesReply>, Status> {
        let sender = Sender::of(&request)?;
        let (primary, term) = from_wire::source(sender.node, request.into_inner());
        self.handle(failover::Request::Release { primary, term })
    }

    async fn survey(
        &self,
        request: Request<wire::SurveyRequest>,
    ) -> Result<Response<wire::SurveyReply>, Status> {
        let sender = Sender::of(&request)?;
        let survey = from_wire::survey(sender.node, request.into_inner());
        let report = upgrade(&self.0)?.testify(survey).await.map_err(status)?;
        Ok(Response::new(to_wire::report(&report)))
    }

    async fn tell(
        &self,
        request: Request<wire::TakeOverNotices>,
    ) -> Result<Response<wire::CopiesReply>, Status> {
        let sender = Sender::of(&request)?;
        self.handle(from_wire::notices(sender.node, request.into_inner()))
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
        Ok(Response::new(wire::CopiesReply {}))
    }
}

fn status(rejection: Rejection) -> Status {
    match rejection {
        Rejection::StaleTerm => Status::failed_precondition("the term is over"),
        Rejection::Tie => Status::aborted("both nodes have taken a call over: ask again"),
    }
}
