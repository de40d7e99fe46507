//! Hands a call to another party.
//!
//! We send a REFER in `refer_out.rs`, and the peer sends one in `refer_in.rs`. In `replaces.rs`, a new peer takes the
//! place of the old one. This file passes the events of both kinds of REFER to their parts of a call.

pub(crate) mod pending;
pub(crate) mod refer_in;
pub(super) mod refer_out;
pub(crate) mod replaces;
mod sip_target;

use tandem_model::ReasonCode;
use tandem_outbound::{TransferError, TransferRequest};
use tandem_sip_proto::{Dialog, Message, ReferProgress, Reply, Uri};

use self::refer_in::ReferrerStep;
use super::{CallContext, LiveCall, ringing};
use crate::command::orders::{ReferTarget, TransferOrder};
use crate::sip::request::{IncomingRequest, Refused};
use crate::toll;

/// Begins the transfer that an API client has requested, or reports why it cannot.
pub(super) fn handle_order(call: &mut LiveCall, order: TransferOrder, cx: &mut CallContext<'_>) {
    // A frozen call is being handed to another gateway, which would know nothing of the transfer.
    if call.failover.is_frozen() {
        tracing::debug!(call = %call.id, "a transfer is refused during a hand-over");
        // The requester may have disconnected.
        let _ = order.requester.send(Err(TransferError::Elsewhere));
        return;
    }
    let Some(order) = ringing::transfer::take_order(call.profile(), &call.media, order, cx) else {
        return;
    };
    let Some(order) = call.transfer.join(order) else {
        return;
    };
    if let Err(error) = send_refer(call, &order.request, cx) {
        tracing::debug!(call = %call.id, "a transfer cannot begin");
        // The requester may have disconnected.
        let _ = order.requester.send(Err(error));
        return;
    }
    call.transfer.begin(order, &call.media, cx.services, cx.now);
    call.drive(cx);
}

fn send_refer(
    call: &mut LiveCall,
    request: &TransferRequest,
    cx: &mut CallContext<'_>,
) -> Result<(), TransferError> {
    if !call.is_answered() {
        return Err(TransferError::NotEstablished);
    }
    let policy = call.profile().toll_policy(&request.owner, cx.services);
    cx.services
        .guard
        .check_transfer(request, call.peer.flow().peer)
        .map_err(TransferError::Denied)?;
    let carrier = call.profile().operator_carrier(cx.services);
    toll::admit_transfer(cx.services, &policy, carrier.as_ref(), request)
        .map_err(TransferError::Denied)?;
    if call.ask(refer_out::refer(request, cx.services), cx.endpoint, cx.now) {
        Ok(())
    } else {
        Err(TransferError::NotEstablished)
    }
}

/// Handles the final response to our REFER.
pub(super) fn handle_response(call: &mut LiveCall, response: &Message, cx: &mut CallContext<'_>) {
    let may_refuse_scheme = sip_target::may_refuse_scheme(response.status(), response.reason());
    if may_refuse_scheme && repeat_with_sip_uri(call, cx) {
        return;
    }
    let input = call
        .transfer
        .handle_response(Some(response), &call.media, cx.services, cx.now);
    call.handle_inputs(input, cx.now);
}

/// Sends the REFER of a pending transfer to a `tel` URI once more, with a SIP URI. Returns whether it was sent.
///
/// The number stays the same and has been admitted, so the limits against toll fraud do not count it again.
fn repeat_with_sip_uri(call: &mut LiveCall, cx: &mut CallContext<'_>) -> bool {
    let Some(request) = call.transfer.repeatable() else {
        return false;
    };
    let is_phone = call.info.account.is_some();
    let domain = call
        .side
        .dialog()
        .and_then(|dialog| number_domain(dialog, is_phone));
    let Some(to) = sip_target::sip_target(&request.to, domain, call.peer.flow().peer) else {
        return false;
    };
    let request = TransferRequest {
        to: to.into(),
        ..request.clone()
    };
    if !call.ask(refer_out::refer(&request, cx.services), cx.endpoint, cx.now) {
        return false;
    }
    tracing::debug!(call = %call.id, "a transfer is repeated with a SIP URI");
    call.transfer.restart(cx.now);
    true
}

/// A URI with the host at which the peer reaches phone numbers.
fn number_domain(dialog: &Dialog, is_phone: bool) -> Option<Uri<'_>> {
    if is_phone || dialog.is_caller() {
        // The domain of the phone's account, or the address of the trunk.
        Some(dialog.remote_address()?.uri())
    } else {
        // The From of an inbound call has the caller's domain, or even ours.
        dialog.remote_target()
    }
}

/// Handles NOTIFY, with which the peer reports the progress of our REFER.
pub(super) fn handle_notify(
    call: &mut LiveCall,
    notify: IncomingRequest<'_>,
    cx: &mut CallContext<'_>,
) {
    let Ok(progress) = ReferProgress::of(notify.message) else {
        return refer_out::refuse_notify(notify, cx.endpoint, cx.now);
    };
    cx.endpoint.respond(notify.tx, &Reply::new(200), cx.now);
    // Some peers accept every REFER, and only then look at its target. After 416 they have called nobody.
    if progress.status == 416 && progress.is_last && repeat_with_sip_uri(call, cx) {
        return call.drive(cx);
    }
    let body = notify.message.body();
    let input = call
        .transfer
        .handle_progress(&progress, body, &call.media, cx.services, cx.now);
    call.handle_inputs(input, cx.now);
    call.drive(cx);
}

/// Accepts or refuses a REFER of the peer.
pub(super) fn handle_refer(
    call: &mut LiveCall,
    refer: IncomingRequest<'_>,
    cx: &mut CallContext<'_>,
) {
    let own = cx.endpoint.refused_networks();
    let requested = if call.info.count_dial(cx.config.max_dials) {
        refer_in::referred_request(
            call.profile(),
            refer.message,
            &call.referral,
            &own,
            cx.node(),
        )
    } else {
        Err(Refused::new(403, ReasonCode::TooManyDials))
    };
    // `r` is the compact form of Refer-To (RFC 3515 §2.1).
    let refer_to = refer.message.header_by_text(b"Refer-To");
    let refer_to = refer_to.or_else(|| refer.message.header_by_text(b"r"));
    let refusal = requested.as_ref().err().map(|refused| refused.status);
    cx.services
        .record_transfer(&call.id, refer_to.unwrap_or_default(), refusal);
    let (refer_request, mut request, resolver) = match requested {
        Ok(all) => all,
        Err(refused) => return refer.refuse_in_call(&call.id, &refused, cx.endpoint, cx.now),
    };
    let node = cx.node();
    cx.transfers
        .begin(call.profile(), &refer_request, &mut request, node);
    let contact = call.side.contact(call.peer.flow());
    call.referral.accept(
        refer,
        refer_request.wants_notify,
        &contact,
        cx.endpoint,
        cx.now,
    );
    tracing::debug!(call = %call.id, new_call = %request.call, "a REFER is accepted");
    // A new subscription gets its first NOTIFY at once (RFC 3515 §2.4.4).
    call.notify_referrer(100, cx);
    // A call with a role is left to `tandem-outbound`, and another gateway may place it.
    if request.role.is_some() {
        return pending::ring(call.slot, &call.id, request, cx);
    }
    let referral = ReferTarget {
        referrer: call.slot,
        refer_request,
    };
    refer_in::look_up_referred(referral, request, &resolver, cx.node());
}

impl LiveCall {
    /// Reports the status of the call that the peer has requested by REFER.
    pub(super) fn notify_referrer(&mut self, status: u16, cx: &mut CallContext<'_>) {
        if let Some(step) = self.referral.handle_status(&self.id, status, cx.services) {
            take_referrer_step(self, step, cx);
        }
    }
}

/// Handles the response status of our NOTIFY; `None` if no response came.
pub(super) fn handle_notify_response(
    call: &mut LiveCall,
    status: Option<u16>,
    cx: &mut CallContext<'_>,
) {
    if let Some(step) = call.referral.handle_notify_response(&call.id, status) {
        take_referrer_step(call, step, cx);
    }
}

fn take_referrer_step(call: &mut LiveCall, step: ReferrerStep, cx: &mut CallContext<'_>) {
    match step {
        ReferrerStep::End(input) => call.feed(input, cx),
        ReferrerStep::Notify(notify) => {
            if !call.ask(notify, cx.endpoint, cx.now) {
                handle_notify_response(call, None, cx);
            }
        }
    }
}
