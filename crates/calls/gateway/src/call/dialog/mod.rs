//! Requests inside a dialog: those of the peer, and the responses to ours.

mod bye_fields;
mod outcomes;
mod reinvite;
mod sender;

use tandem_call::Input;
use tandem_model::{CallId, ReasonCode};
use tandem_rtp_proto::Trust;
use tandem_sip_proto::{
    ClientTx, DialogError, DialogRequest, Failure, Flow, Message, Method, Reply,
};
use tandem_telemetry::spans;

use self::sender::Sender;
use super::failover::{self, floating};
use super::{CallContext, LiveCall, Side, inbound, media_events, next_hop, transfer};
use crate::pending_byes::PendingBye;
use crate::services::Services;
use crate::sip::headers;
use crate::sip::request::{IncomingRequest, Refused, capabilities};

impl LiveCall {
    /// Handles a request that has our tag.
    pub(super) fn handle_request(
        &mut self,
        request: IncomingRequest<'_>,
        cx: &mut CallContext<'_>,
    ) {
        let method = request.message.method();
        tracing::debug!(call = %self.id, ?method, "a request has arrived in a dialog");
        if !self.accept_or_refuse(request, cx) {
            return;
        }
        if floating::handle_request(&mut self.sip(), method, cx) {
            self.drive(cx);
        }
        match method {
            Method::Bye => self.handle_bye(request, cx),
            Method::Invite | Method::Update => {
                if reinvite::handle(&mut self.sip(), request, cx) {
                    self.drive(cx);
                }
            }
            // The peer asks whether the call still exists (RFC 3261 §12.2.2).
            Method::Options => {
                let contact = self.side.contact(self.peer.flow());
                let reply = capabilities(200).header("Contact", &contact);
                cx.endpoint.respond(request.tx, &reply, cx.now);
            }
            Method::Prack => self.handle_prack(request, cx),
            Method::Info => media_events::handle_info(self, request, cx),
            Method::Notify => transfer::handle_notify(self, request, cx),
            Method::Refer => transfer::handle_refer(self, request, cx),
            // The gateway answers these without a call.
            Method::Ack
            | Method::Cancel
            | Method::Register
            | Method::Subscribe
            | Method::Unserved(_)
            | Method::Unknown(_) => {}
        }
    }

    /// Adopts the CSeq and the connection of a request. Refuses it if it fits no dialog of the call, or does not come
    /// from the call's peer.
    fn accept_or_refuse(&mut self, request: IncomingRequest<'_>, cx: &mut CallContext<'_>) -> bool {
        // The sender is checked before `accept`, so that a forged request cannot advance the CSeq or move the
        // connection.
        if self.side.dialog_of(request.message).is_some() {
            let sender = Sender::of(request, &mut self.side, &self.peer);
            if !sender.verify_or_refuse(self.profile(), self.peer.addresses(), cx) {
                return false;
            }
        }
        // Follows the phone's latest registration first. Otherwise a registration that is older than this request could
        // later replace the request's connection.
        let former = self.side.dialog().map(|dialog| dialog.flow());
        self.peer
            .follow_phone(self.side.dialog(), self.failover.is_resuming());
        if let Err(error) = self.side.accept(request.message, request.flow) {
            // Kamailio's keep-alives have an old CSeq on purpose, so that they use up none of the peer's numbers.
            let is_keep_alive =
                error == DialogError::OutOfOrder && request.message.method() == Method::Options;
            let refused = Refused::from(error);
            // Any other such request is forged, or the peer has lost its tag.
            if !is_keep_alive {
                cx.services.notice(&self.id, refused.reason);
            }
            request.refuse_in_call(&self.id, &refused, cx.endpoint, cx.now);
            return false;
        }
        self.media.liveness_mut().signalled(cx.now);
        self.failover.handle_request();
        cx.services.note_repair(&self.id, request.message);
        let has_reconnected = request.flow.transport.is_reliable()
            && former.is_some_and(|former| former.connection != request.flow.connection);
        if has_reconnected && failover::peer_reconnected(&mut self.sip(), cx.services, cx.now) {
            self.drive(cx);
        }
        true
    }

    /// Handles BYE, which ends the call even before the answer (RFC 3261 §15.1.2).
    fn handle_bye(&mut self, bye: IncomingRequest<'_>, cx: &mut CallContext<'_>) {
        let _ending = spans::bye(self.spans.call(), "peer");
        self.parts.details.note_end();
        cx.endpoint.respond(bye.tx, &Reply::new(200), cx.now);
        remember_peer_reason(&self.id, bye.message, cx.services);
        let fields = bye_fields::attributes(self.profile(), bye.message, cx.services);
        self.parts
            .details
            .note_bye_fields(&fields, &mut self.participant, cx.services);
        self.parts.cause.handle_request(bye.message);
        self.feed(Input::Bye, cx);
    }

    pub(crate) fn handle_cancel(&mut self, cancel: &Message, cx: &mut CallContext<'_>) {
        remember_peer_reason(&self.id, cancel, cx.services);
        // A CANCEL that has crossed the 200 ends nothing.
        if !self.is_answered() {
            self.parts.cause.handle_request(cancel);
        }
        self.feed(Input::Cancelled, cx);
    }

    /// Handles the ACK of our 200.
    pub(super) fn handle_ack(&mut self, ack: IncomingRequest<'_>, cx: &mut CallContext<'_>) {
        inbound::confirm_source(self.profile(), &self.media, cx);
        cx.services.note_repair(&self.id, ack.message);
        let is_admitted = self.profile().is_admitted();
        self.media
            .confirm(is_admitted, self.peer.flow(), cx.services);
        let answered = reinvite::take_answer_of_ack(&mut self.sip(), ack, cx.services);
        // The state machine sends no BYE before it knows of the ACK (RFC 3261 §15).
        self.feed(Input::Acked, cx);
        if let Err(reason) = answered {
            self.end(reason, cx);
        }
    }

    /// Sends BYE, if the call has a dialog. The BYE outlives the call, so that a challenge to it is still answered.
    pub(super) fn send_bye(&mut self, reason: ReasonCode, cx: &mut CallContext<'_>) {
        let fields = self.closing_fields(cx.services, cx.now);
        let bye = DialogRequest {
            method: Method::Bye,
            headers: headers::with_reason(fields, headers::reason(200, reason)),
            body: None,
        };
        self.peer
            .follow_phone(self.side.dialog(), self.failover.is_resuming());
        next_hop::apply_tls_name(&mut self.side, cx.node());
        let Some(dialog) = self.side.dialog().cloned() else {
            return;
        };
        let token = cx.byes.next_token();
        let span = spans::bye(self.spans.call(), "tandem");
        let mut pending = PendingBye::new(
            self.id.clone(),
            dialog,
            self.requests.successor(token),
            self.profile().origin(),
            span,
        );
        if let Some(route) = self.peer.phone() {
            pending.follow(route.clone(), bye.clone(), cx.now);
        }
        if self.media.trust() != Trust::Unconfirmed {
            pending.insist(bye.clone());
        }
        pending.set_copy(self.failover.save_bye(&self.id, cx.services));
        cx.byes.send(token, pending, bye, cx.endpoint, cx.now);
    }

    /// Handles a response to a request in the dialog, or to the INVITE of an outbound call. The transactions of both
    /// name the call in their token, so both get the response, and each ignores the transactions of the other.
    pub(crate) fn handle_response(
        &mut self,
        tx: ClientTx,
        response: Message,
        flow: Flow,
        cx: &mut CallContext<'_>,
    ) {
        tracing::debug!(call = %self.id, status = response.status(), "a response has arrived");
        cx.services.note_repair(&self.id, &response);
        outcomes::handle_response(self, tx, &response, cx);
        if let Side::Outbound(outbound) = &mut self.side
            && outbound.invite().is_some()
        {
            outbound.handle_response(tx, response, flow, cx.services, cx.endpoint, cx.now);
            self.drive(cx);
        }
    }

    /// Handles a request of ours that got no final response.
    pub(crate) fn handle_failure(
        &mut self,
        tx: ClientTx,
        failure: Failure,
        cx: &mut CallContext<'_>,
    ) {
        tracing::debug!(call = %self.id, ?failure, "a request has got no response");
        outcomes::handle_failure(self, tx, failure, cx);
        if let Some(invite) = self.side.pending_invite() {
            invite.handle_failure(tx, failure, cx.endpoint, cx.now);
            self.drive(cx);
        }
    }
}

/// Records the peer's reason for ending a call.
fn remember_peer_reason(call: &CallId, message: &Message, services: &Services) {
    if let Some(said) = headers::peer_reason(message) {
        services
            .plane
            .calls()
            .update(call, |record| record.peer_reason = Some(said));
    }
}
