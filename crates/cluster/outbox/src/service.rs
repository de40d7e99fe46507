//! Answers other nodes.

use std::sync::{Arc, Weak};

use tandem_peers::{Sender, upgrade};
use tandem_wire::internal as wire;
use tandem_wire::internal::outboxes_server::{self, OutboxesServer};
use tonic::{Request, Response, Status};

use crate::Outboxes;

/// Serves `tandem.internal.v1.Outboxes`.
pub struct OutboxService(Weak<Outboxes>);

impl Outboxes {
    /// The service for other nodes.
    #[must_use]
    pub fn server(self: &Arc<Self>) -> OutboxesServer<OutboxService> {
        OutboxesServer::new(OutboxService(Arc::downgrade(self)))
    }
}

impl outboxes_server::Outboxes for OutboxService {
    async fn report(
        &self,
        request: Request<wire::ReplicaReports>,
    ) -> Result<Response<wire::ReportReply>, Status> {
        let outboxes = upgrade(&self.0)?;
        // The report of a sender that is no member yet would count as that of a node which has left.
        if !outboxes.is_member(Sender::of(&request)?.node) {
            return Err(Status::failed_precondition("the sender is no member yet"));
        }
        outboxes.merge(request.into_inner().reports);
        Ok(Response::new(wire::ReportReply {}))
    }

    async fn list_reports(
        &self,
        _: Request<wire::ListReportsRequest>,
    ) -> Result<Response<wire::ReplicaReports>, Status> {
        let reports = upgrade(&self.0)?.current_reports().all();
        Ok(Response::new(wire::ReplicaReports { reports }))
    }

    async fn hand_over(
        &self,
        _: Request<wire::HandOverRequest>,
    ) -> Result<Response<wire::ReplicaReport>, Status> {
        Ok(Response::new(
            upgrade(&self.0)?.hand_over_for_removal().await,
        ))
    }
}
