//! Receives the batches in which other nodes send the state of phones, and ask for it.

use std::sync::{Arc, Weak};

use tandem_peers::{Sender, upgrade};
use tandem_registrar::UnknownSender;
use tandem_telemetry::now;
use tandem_wire::internal as wire;
use tandem_wire::internal::phones_server::{Phones, PhonesServer};
use tonic::{Request, Response, Status};

use super::{PhoneRegistry, from_wire, to_wire};

/// Serves `tandem.internal.v1.Phones`.
pub struct PhonesService {
    registry: Weak<PhoneRegistry>,
}

impl PhoneRegistry {
    /// The service with which other nodes exchange the state of phones.
    #[must_use]
    pub fn server(self: &Arc<Self>) -> PhonesServer<PhonesService> {
        PhonesServer::new(PhonesService {
            registry: Arc::downgrade(self),
        })
    }
}

impl Phones for PhonesService {
    async fn exchange(
        &self,
        request: Request<wire::PhoneBatch>,
    ) -> Result<Response<wire::PhoneBatchReply>, Status> {
        let sender = Sender::of(&request)?;
        let registry = upgrade(&self.registry)?;
        let batch = from_wire::batch(sender.node, request.get_ref(), now());
        // The sender may have just joined, or this node may have just started.
        if !registry.can_reach(batch.node) {
            registry.update_members();
        }
        let directory = registry.directory();
        let reply = registry
            .with_exchange(|exchange, locations| {
                exchange.handle_batch(batch, locations, &directory, now())
            })
            .map_err(|UnknownSender| Status::failed_precondition("the sender is no member yet"))?;
        // A restarted sender needs its records even if this batch has changed nothing.
        registry.asked.notify_one();
        Ok(Response::new(to_wire::reply(&reply, now())))
    }
}
