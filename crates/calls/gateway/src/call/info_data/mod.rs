//! Data that the peer and the participants of its room exchange in INFO requests (RFC 6086), such as the JSON of a contact
//! centre. The peer's data becomes a data packet, and the RPC method `lk.sip.SendInfo` becomes an INFO.

mod incoming;
mod outgoing;

use std::time::Duration;

use tandem_limits::Rate;
use tandem_model::{ReasonCode, attribute};
use tandem_rooms::{Data, RpcError, RpcRequest, Sender};
use tandem_sip_proto::{ClientTx, Reply, ServerTx};
use tokio::time::timeout;

pub(super) use self::incoming::IncomingData;
pub(super) use self::outgoing::OutgoingData;
use super::room::rpc::{self, SendInfo};
use super::{CallContext, LiveCall};
use crate::command::CallCommand;
use crate::sip::request::{IncomingRequest, Refused};
use crate::slot::Slot;

/// The longest body in bytes. It also fits into the payload of an RPC, and into one datagram.
const MAX_BODY_LEN: usize = 8 << 10;
/// The longest value of Content-Type, with its parameters.
const MAX_CONTENT_TYPE_LEN: usize = 512;
/// The most requests that come at once, in each direction.
const BURST: u32 = 20;
/// Each request of the peer costs a message to every participant.
const RATE: Rate = Rate::per_second(10, BURST);
/// How long an INFO waits for its room, which may be moving. A peer ends the call if it gets no response in 32 s (RFC 3261 §12.2.1.2).
const DELIVERY_TIMEOUT: Duration = Duration::from_secs(4);

/// Sends the response to an INFO whose data was passed to the room of the call in this slot.
pub(super) fn respond(slot: Slot, tx: ServerTx, is_delivered: bool, cx: &mut CallContext<'_>) {
    if is_delivered {
        return cx.endpoint.respond(tx, &Reply::new(200), cx.now);
    }
    if let Some(call) = cx.calls.get(slot) {
        tracing::debug!(call = %call.id, "no client has got the data of an INFO");
        cx.services.notice(&call.id, ReasonCode::InfoRefused);
    }
    incoming::refused_for_now().send(tx, cx.endpoint, cx.now);
}

impl LiveCall {
    /// Passes the body of an INFO to the other participants. Unless it is refused here, [`respond`] follows.
    ///
    /// # Errors
    /// The refusal, of which the record then has a notice.
    pub(super) fn receive_data(
        &mut self,
        info: IncomingRequest<'_>,
        cx: &CallContext<'_>,
    ) -> Result<(), Refused> {
        let services = cx.services;
        let types = self.profile().info_types(services);
        let filter = self.profile().header_filter(services);
        // A callee that is being screened must not reach its caller yet.
        let sid = self
            .participant
            .id()
            .filter(|_| !self.script.is_screening());
        let payload = self
            .parts
            .incoming_data
            .accept(
                info.message,
                &types,
                |text| filter.shown("", text),
                sid.is_some(),
                cx.now,
            )
            .inspect_err(|_| services.notice(&self.id, ReasonCode::InfoRefused))?;
        let is_sensitive = self.info.sensitive_inputs.is_active();
        tracing::debug!(call = %self.id, len = payload.len(), is_sensitive, "the data of an INFO goes to the room");
        let phone = Sender {
            sid: sid.map(|sid| sid.as_str().into()).unwrap_or_default(),
            identity: rpc::identity(&self.id, services),
            peer: None,
        };
        let data = Data::from_phone(&phone, attribute::INFO_TOPIC, payload, is_sensitive);
        let delivery = self.participant.send_to_clients(data, services);
        let tx = info.tx;
        let slot = self.slot;
        let sender = cx.command_sender.clone();
        let task = async move {
            let is_delivered = matches!(timeout(DELIVERY_TIMEOUT, delivery).await, Ok(Ok(())));
            CallCommand::InfoOutcome { tx, is_delivered }.post(slot, &sender);
        };
        services.callbacks.spawn("data of an INFO", task).detach();
        Ok(())
    }

    /// Queues an INFO, whose outcome `requester` gets later. [`Self::drive`] must follow.
    pub(super) fn send_data(
        &mut self,
        info: SendInfo,
        requester: &RpcRequest,
        cx: &CallContext<'_>,
    ) -> Result<(), RpcError> {
        if !self.is_answered() || self.closing.is_some() {
            return Err(rpc::invalid(
                "the call is not answered: wait until sip.callStatus is active",
            ));
        }
        // Only one process may use the CSeq numbers of the dialog.
        if self.failover.is_frozen() || self.failover.is_resuming() {
            return Err(rpc::invalid(
                "the call is moving to another gateway: try again in a second",
            ));
        }
        let types = self.profile().info_types(cx.services);
        let request = outgoing::request(info, &types)?;
        self.parts
            .outgoing_data
            .push(request, requester.clone(), cx.now)
    }

    /// Whether this transaction has the data of a participant. Ask before the dialog's client gets its outcome.
    pub(super) fn awaits_data_outcome(&self, tx: ClientTx) -> bool {
        self.requests
            .pending_request(tx)
            .is_some_and(|request| self.parts.outgoing_data.awaits(request))
    }

    /// Passes the final status of that transaction to its requester; `None` if it has got no response.
    pub(super) fn handle_data_outcome(&mut self, status: Option<u16>, cx: &mut CallContext<'_>) {
        self.parts.outgoing_data.handle_outcome(
            status,
            &self.id,
            &self.participant,
            cx.services,
            cx.now,
        );
        self.drive(cx);
    }
}
