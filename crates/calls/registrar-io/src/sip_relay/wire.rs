//! Converts relayed messages.

use bytes::Bytes;
use tandem_model::CallId;
use tandem_sip_proto::{Flow, Transport};
use tandem_wire::internal::RelayedMessage;
use tonic::Status;

pub(super) fn message(call: &CallId, flow: Flow, message: Bytes) -> RelayedMessage {
    RelayedMessage {
        call_id: call.to_string(),
        transport: flow.transport.as_str().to_owned(),
        peer: flow.peer.to_string(),
        local: flow.local.to_string(),
        advertised: flow.advertised.to_string(),
        message,
    }
}

pub(super) fn call(id: &str) -> Result<CallId, Status> {
    CallId::try_new(id).map_err(|error| Status::invalid_argument(format!("call_id: {error}")))
}

/// The flow of a message, without a connection.
pub(super) fn flow(message: &RelayedMessage) -> Result<Flow, Status> {
    let invalid =
        || Status::invalid_argument("the transport or an address of the flow is malformed");
    let address = |text: &str| text.parse().map_err(|_| invalid());
    let transport = Transport::of(message.transport.as_bytes()).ok_or_else(invalid)?;
    Ok(Flow {
        advertised: address(&message.advertised)?,
        ..Flow::new(transport, address(&message.local)?, address(&message.peer)?)
    })
}
