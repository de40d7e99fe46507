//! Answers other nodes.

use std::sync::{Arc, Weak};

use tandem_peers::{Sender, upgrade};
use tandem_wire::internal as wire;
use tandem_wire::internal::outboxes_server::{self, OutboxesServer};
use tonic::{Request, Response, Status};

use crate::ReplicaTracker;

/// Serves `tandem.internal.v1.Outboxes`. The service keeps that name, because nodes of released versions call it.
pub struct TrackerService(Weak<ReplicaTracker>);

impl ReplicaTracker {
    /// The service for other nodes.
    #[must_use]
    pub fn server(self: &Arc<Self>) -> OutboxesServer<TrackerService> {
        OutboxesServer::new(TrackerService(Arc::downgrade(self)))
    }
}

impl outboxes_server::Outboxes for TrackerService {
    async fn report(
        &self,
        request: Request<wire::ReplicaReports>,
    ) -> Result<Response<wire::ReportReply>, Status> {
        let tracker = upgrade(&self.0)?;
        // The report of a sender that is no member yet would count as that of a node which has left.
        if !tracker.is_member(Sender::of(&request)?.node) {
            return Err(Status::failed_precondition("the sender is no member yet"));
        }
        tracker.merge(request.into_inner().reports);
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
