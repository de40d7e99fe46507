//! The gRPC service through which other gateways hand their calls to this one.

use std::sync::{Arc, Weak};
use std::time::Instant;

use tandem_failover::{CallCopy, Process};
use tandem_model::{CallId, ReasonCode};
use tandem_peers::{Sender, upgrade};
use tandem_wire::internal as wire;
use tandem_wire::internal::successor_server::{Successor, SuccessorServer};
use tonic::{Request, Response, Status};

use super::{HandOver, OfferOutcome, codec};
use crate::from_wire;

/// Serves `tandem.internal.v1.Successor`.
pub struct SuccessorService(Weak<HandOver>);

impl HandOver {
    /// The service for calls that other gateways offer.
    #[must_use]
    pub fn server(self: &Arc<Self>) -> SuccessorServer<SuccessorService> {
        SuccessorServer::new(SuccessorService(Arc::downgrade(self)))
    }

    /// How many more calls this gateway takes; `None` while it takes none at all.
    fn vacancy(&self) -> Option<u32> {
        self.calls.get()?;
        let heartbeat = self.replication.nodes().heartbeat();
        let free = heartbeat
            .load
            .most_calls
            .saturating_sub(heartbeat.load.calls);
        (heartbeat.is_ready && !heartbeat.is_draining).then_some(free)
    }
}

impl SuccessorService {
    /// Passes the call to the gateway, and waits for the outcome.
    async fn take(
        &self,
        id: &CallId,
        copy: CallCopy,
        primary: Process,
    ) -> Result<OfferOutcome, Status> {
        let hand_over = upgrade(&self.0)?;
        let has_room = hand_over.vacancy().is_some_and(|free| free > 0);
        let Some(calls) = hand_over.calls.get().filter(|_| has_room) else {
            return Ok(OfferOutcome::Declined);
        };
        let copies = hand_over.replication.copies();
        // This node has the call from an earlier offer, or from a take-over.
        let Some(orphan) = copies.adopt(id, copy, primary) else {
            return Ok(OfferOutcome::Unknown);
        };
        let Some(outcome) = calls.receive(orphan) else {
            copies.give_back(id);
            return Ok(OfferOutcome::Declined);
        };
        // A waiting request must not delay the shutdown of this node.
        drop(hand_over);
        Ok(outcome.await.unwrap_or(OfferOutcome::Unknown))
    }
}

impl Successor for SuccessorService {
    async fn vacancy(
        &self,
        _: Request<wire::VacancyRequest>,
    ) -> Result<Response<wire::VacancyReply>, Status> {
        let calls = upgrade(&self.0)?.vacancy();
        Ok(Response::new(wire::VacancyReply { calls }))
    }

    async fn offer(
        &self,
        request: Request<wire::OfferRequest>,
    ) -> Result<Response<wire::OfferReply>, Status> {
        let sender = Sender::of(&request)?;
        let vault = upgrade(&self.0)?.replication.plane().vault().clone();
        let (primary, id, copy) =
            from_wire::offer(sender.node, request.into_inner(), &vault, Instant::now())
                .map_err(|error| Status::invalid_argument(error.to_string()))?;
        let outcome = self.take(&id, copy, primary).await?;
        Ok(Response::new(codec::to_wire(outcome)))
    }

    async fn end_moved(
        &self,
        request: Request<wire::EndMovedRequest>,
    ) -> Result<Response<wire::EndMovedReply>, Status> {
        let request = request.into_inner();
        let call = CallId::try_new(request.call_id)
            .map_err(|error| Status::invalid_argument(error.to_string()))?;
        // A reason of a later release must still end the call.
        let reason = ReasonCode::of_code(&request.reason).unwrap_or(ReasonCode::Removed);
        upgrade(&self.0)?
            .replication
            .gateway()
            .cut_off(&call, reason)
            .map_err(|error| Status::unavailable(error.to_string()))?;
        Ok(Response::new(wire::EndMovedReply {}))
    }

    async fn check_audio(
        &self,
        request: Request<wire::CheckAudioRequest>,
    ) -> Result<Response<wire::CheckAudioReply>, Status> {
        let call = CallId::try_new(request.into_inner().call_id)
            .map_err(|error| Status::invalid_argument(error.to_string()))?;
        Ok(Response::new(upgrade(&self.0)?.check_audio(&call).await))
    }
}
