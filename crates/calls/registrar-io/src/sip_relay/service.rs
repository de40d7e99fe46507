//! The gRPC service through which other nodes reach this node's calls and connections.

use std::sync::{Arc, Weak};

use tandem_peers::{Sender, upgrade};
use tandem_sip_proto::{Limits, Message, Transmit};
use tandem_wire::internal::sip_relay_server::{self, SipRelayServer};
use tandem_wire::internal::{FindCallRequest, RelayReply, RelayedMessage};
use tonic::{Request, Response, Status};

use super::{SipRelay, to_call, wire};

/// Serves `tandem.internal.v1.SipRelay`.
pub struct SipRelayService(Weak<SipRelay>);

impl SipRelay {
    /// The service for relayed SIP. It trusts the source of each message.
    #[must_use]
    pub fn server(self: &Arc<Self>) -> SipRelayServer<SipRelayService> {
        SipRelayServer::new(SipRelayService(Arc::downgrade(self)))
    }
}

impl sip_relay_server::SipRelay for SipRelayService {
    async fn find_call(
        &self,
        request: Request<FindCallRequest>,
    ) -> Result<Response<RelayReply>, Status> {
        let call = wire::call(&request.get_ref().call_id)?;
        let is_accepted = upgrade(&self.0)?.ends.nodes.plane().calls().has_live(&call);
        Ok(Response::new(RelayReply { is_accepted }))
    }

    async fn pass_to_call(
        &self,
        request: Request<RelayedMessage>,
    ) -> Result<Response<RelayReply>, Status> {
        let sender = Sender::of(&request)?;
        let relay = upgrade(&self.0)?;
        let relayed = request.into_inner();
        let call = wire::call(&relayed.call_id)?;
        let flow = wire::flow(&relayed)?.through(sender.node);
        let message = Message::parse(relayed.message, &Limits::default())
            .map_err(|_| Status::invalid_argument("the SIP message is malformed"))?;
        // The response to a BYE comes after the end of its call.
        let is_accepted = !message.is_request() || relay.ends.nodes.plane().calls().has_live(&call);
        if is_accepted {
            relay.ends.receive(message, flow);
        }
        Ok(Response::new(RelayReply { is_accepted }))
    }

    async fn pass_to_phone(
        &self,
        request: Request<RelayedMessage>,
    ) -> Result<Response<RelayReply>, Status> {
        let sender = Sender::of(&request)?;
        let relay = upgrade(&self.0)?;
        let relayed = request.into_inner();
        let call = wire::call(&relayed.call_id)?;
        let flow = wire::flow(&relayed)?;
        let threads = relay.ends.threads.get();
        let threads =
            threads.ok_or_else(|| Status::failed_precondition("this node has no gateway"))?;
        // First, so that the phone's response finds its way.
        relay.queue_for_call(&call, flow, to_call::Item::Primary(sender.node));
        let transmit = Transmit::new(flow, relayed.message);
        let is_accepted = threads.send(transmit).await;
        Ok(Response::new(RelayReply { is_accepted }))
    }
}
