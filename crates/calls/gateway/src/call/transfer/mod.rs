//! Hands a call to another party.
//!
//! We send a REFER in `refer_out.rs`, and the peer sends one in `refer_in.rs`. In `replaces.rs`, a new peer takes the
//! place of the old one. This file passes the events of both kinds of REFER to their state machines in `tandem-call`.
//! `inherited.rs` goes on with them after a failover.

mod inherited;
pub(crate) mod pending;
pub(crate) mod refer_in;
pub(super) mod refer_out;
pub(crate) mod replaces;
mod sip_target;

use tandem_call::{Input, ReferralStep, TransferInput};
use tandem_call_log::TransferStep;
use tandem_model::ReasonCode;
use tandem_outbound::{TransferError, TransferRequest};
use tandem_sip_proto::{Dialog, Flow, ReferProgress, Reply, Uri};
use tandem_twiml::Refer;

use super::failover::save;
use super::options::CallProfile;
use super::{CallContext, LiveCall, ringing, script};
use crate::call_info::CallInfo;
use crate::command::orders::{ReferTarget, TransferOrder};
use crate::services::Services;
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
    call.begin_transfer(order, cx);
    call.drive(cx);
    save_at_once(call, cx);
}

/// Saves the beginning or the outcome of a transfer without the usual delay. The peer reports neither a second time.
fn save_at_once(call: &mut LiveCall, cx: &CallContext<'_>) {
    if cx.services.replication.copies().is_enabled() {
        save::save_now(call, cx);
    }
}

/// Ends the transfers of a call that is being released.
pub(super) fn end(call: &mut LiveCall, reason: ReasonCode, cx: &mut CallContext<'_>) {
    if reason == ReasonCode::TakenOver {
        // The target of the peer's REFER may be dropped too, which must not end the transferred party.
        cx.transfers.forget(call.slot);
        return call.parts.transfer.leave();
    }
    if call.failover.is_reported_elsewhere() {
        return call.parts.transfer.leave();
    }
    call.parts.transfer.end(cx.services);
    if call.parts.transfer.awaits_take_over() {
        cx.services.fail_open_transfers(&call.id);
    }
}

impl LiveCall {
    /// Begins the transfer of a `<Refer>`, or follows the one that a former gateway has begun.
    pub(super) fn refer(&mut self, refer: &Refer, cx: &mut CallContext<'_>) {
        let request = script::refer::request(&self.id, refer, self.script.owner(self.profile()));
        if let Some(result) = self.parts.transfer.take_inherited_result(&request.to) {
            tracing::debug!(call = %self.id, "a transfer of a former gateway is followed");
            self.script.await_transfer(request.to, result);
        } else if self.info.count_dial(cx.config.max_dials) {
            let order = self.script.order_transfer(request);
            self.begin_transfer(order, cx);
        } else {
            return script::dial::handle_limit(&mut self.script);
        }
        self.follow_refer(cx);
    }

    /// Tells a script that runs a `<Refer>` how far its transfer has got.
    pub(super) fn follow_refer(&mut self, cx: &CallContext<'_>) {
        if let Some(target) = self.script.awaited_transfer() {
            let statuses = self.parts.transfer.statuses(target);
            self.script_runner(cx.node(), cx.now)
                .follow_transfer(statuses);
        }
    }

    /// Rings an account or sends a REFER, or tells the requester why it cannot. [`Self::drive`] must follow.
    fn begin_transfer(&mut self, order: TransferOrder, cx: &mut CallContext<'_>) {
        let Some(order) = ringing::transfer::take_order(self.profile(), &self.media, order, cx)
        else {
            return;
        };
        let Some(order) = self.parts.transfer.join(order) else {
            return;
        };
        let sent = admit(self.profile(), &order.request, cx.services).and_then(|()| {
            let refer = refer_out::refer(&order.request, cx.services);
            self.ask(refer, cx.endpoint, cx.now)
                .then_some(())
                .ok_or(TransferError::NotEstablished)
        });
        if let Err(error) = sent {
            tracing::debug!(call = %self.id, "a transfer cannot begin");
            // The requester may have disconnected.
            let _ = order.requester.send(Err(error));
            return;
        }
        self.parts
            .transfer
            .begin(order, &self.media, cx.services, cx.now);
    }
}

/// Checks that the call is answered, and that no limit forbids the transfer.
fn admit(
    call: CallProfile<'_>,
    request: &TransferRequest,
    services: &Services,
) -> Result<(), TransferError> {
    if !call.is_answered {
        return Err(TransferError::NotEstablished);
    }
    let policy = call.toll_policy(&request.owner, services);
    services
        .guard
        .check_transfer(request, call.flow.peer)
        .map_err(TransferError::Denied)?;
    let carrier = call.operator_carrier(services);
    toll::admit_transfer(services, &policy, carrier.as_ref(), request)
        .map_err(TransferError::Denied)
}

/// Passes an event of our REFER to the transfer, or repeats the REFER instead. [`LiveCall::drive`] must follow.
pub(super) fn handle_input(
    call: &mut LiveCall,
    mut input: TransferInput,
    cx: &mut CallContext<'_>,
) {
    // The next process has the transfer as pending, and reports its outcome.
    if call.failover.is_frozen() {
        return;
    }
    // The number stays the same and has been admitted, so the limits against toll fraud do not count it again.
    if let Some(request) = call.parts.transfer.request_to_repeat(&input)
        && let Some(request) =
            with_sip_uri(request, call.side.dialog(), &call.info, call.peer.flow())
        && call.ask(refer_out::refer(&request, cx.services), cx.endpoint, cx.now)
    {
        tracing::debug!(call = %call.id, "a transfer is repeated with a SIP URI");
        input = TransferInput::Repeated;
    }
    let transferred = call
        .parts
        .transfer
        .handle_input(input, &call.media, cx.services, cx.now);
    call.handle_inputs(transferred, cx.now);
}

/// The request with a SIP URI in place of its `tel` URI; `None` if its target is another URI.
fn with_sip_uri(
    request: &TransferRequest,
    dialog: Option<&mut Dialog>,
    info: &CallInfo,
    flow: Flow,
) -> Option<TransferRequest> {
    let domain = dialog.and_then(|dialog| number_domain(dialog, info.account.is_some()));
    Some(TransferRequest {
        to: sip_target::sip_target(&request.to, domain, flow.peer)?.into(),
        ..request.clone()
    })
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
    let input = TransferInput::Notify {
        status: progress.status,
        phrase: refer_out::phrase(notify.message.body()),
        is_last: progress.is_last,
    };
    let is_outcome = progress.status >= 200 && call.parts.transfer.is_pending();
    handle_input(call, input, cx);
    call.drive(cx);
    if is_outcome {
        save_at_once(call, cx);
    }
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
    let referrer = cx
        .transfers
        .begin(call.profile(), &refer_request, &mut request, node);
    let contact = call.side.contact(call.peer.flow());
    let mut reply = Reply::new(202);
    if !refer_request.wants_notify {
        // Confirms that there is no subscription (RFC 4488 §4).
        reply = reply.header("Refer-Sub", "false");
    }
    let reply = reply.header("Contact", &contact);
    cx.endpoint.respond(refer.tx, &reply, cx.now);
    let sequence = refer.message.cseq().map(|cseq| cseq.sequence).ok();
    call.referral.accept(sequence, refer_request.wants_notify);
    tracing::debug!(call = %call.id, new_call = %request.call, "a REFER is accepted");
    // A new subscription gets its first NOTIFY at once (RFC 3515 §2.4.4).
    call.notify_referrer(100, cx);
    save_at_once(call, cx);
    // A call with a role is left to `tandem-outbound`, and another gateway may place it.
    if request.role.is_some() {
        return pending::ring(referrer, &call.id, request, cx);
    }
    let referral = ReferTarget {
        referrer,
        referrer_id: call.id.clone(),
        refer_request,
    };
    refer_in::look_up_referred(referral, request, &resolver, cx.node());
}

impl LiveCall {
    /// Reports the status of the call that the peer has requested by REFER.
    pub(super) fn notify_referrer(&mut self, status: u16, cx: &mut CallContext<'_>) {
        // Before the state machine, which has no step for a failure that the peer does not want to hear of.
        let is_outcome = status >= 200 && self.referral.is_pending();
        if is_outcome {
            cx.services.record_transfer_end(&self.id, status);
            if status < 300 {
                cx.services
                    .report_transfer(&self.id, TransferStep::Completed);
            } else if self.referral.is_inherited() {
                cx.services.report_transfer(&self.id, TransferStep::Failed);
            }
        }
        if let Some(step) = self.referral.handle_status(status) {
            take_referral_step(self, step, cx);
        }
        if is_outcome {
            save_at_once(self, cx);
        }
    }
}

/// Handles the response status of our NOTIFY; `None` if no response came.
pub(super) fn handle_notify_response(
    call: &mut LiveCall,
    status: Option<u16>,
    cx: &mut CallContext<'_>,
) {
    if let Some(step) = call.referral.handle_notify_response(status) {
        take_referral_step(call, step, cx);
    }
}

fn take_referral_step(call: &mut LiveCall, step: ReferralStep, cx: &mut CallContext<'_>) {
    if let Some(input) = carry_out_referral_step(call, step, cx) {
        call.feed(input, cx);
    }
}

/// Returns the input that hangs the referrer up.
fn carry_out_referral_step(
    call: &mut LiveCall,
    step: ReferralStep,
    cx: &mut CallContext<'_>,
) -> Option<Input> {
    tracing::debug!(call = %call.id, ?step, "a REFER of the peer takes a step");
    let ReferralStep::Notify { status, is_last } = step else {
        return Some(Input::Transferred);
    };
    let notify = refer_in::notify(status, is_last, call.referral.subscription_id());
    if call.ask(notify, cx.endpoint, cx.now) {
        return None;
    }
    let next = call.referral.handle_notify_response(None)?;
    carry_out_referral_step(call, next, cx)
}
