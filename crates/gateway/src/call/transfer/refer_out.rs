//! Transfers the peer of a call by REFER (RFC 3515).

use std::time::Instant;

use tandem_call::{Input, Transfer, TransferInput, TransferOutcome, TransferStep};
use tandem_call_log::TransferStep as Step;
use tandem_coordination::outbound::{TransferError, TransferRequest, Transferred};
use tandem_model::ReasonCode;
use tandem_rtp_io::Toward;
use tandem_sip_proto::{DialogRequest, Message, Method, ReferProgress, Reply};
use tokio::sync::oneshot;

use crate::call::authority::live_record;
use crate::call::media::{CallMedia, ringback};
use crate::call::{CallContext, LiveCall, ringing};
use crate::command::orders::TransferOrder;
use crate::services::Services;
use crate::sip::dialog_tags::named_call;
use crate::sip::headers;
use crate::sip::request::IncomingRequest;
use crate::toll;

/// Maximum number of requesters that wait for one transfer.
const MAX_REQUESTERS: usize = 8;
/// Maximum length of a reported reason phrase, in characters.
const MAX_PHRASE: usize = 200;

/// A transfer, and the requesters that wait for it.
pub(crate) struct LiveTransfer {
    state_machine: Transfer,
    request: TransferRequest,
    was_accepted: bool,
    /// The last reported step. Peers repeat their NOTIFYs, but each step is reported once.
    last_step: Step,
    /// The reason phrase of the last status.
    phrase: Box<str>,
    requesters: Vec<oneshot::Sender<Result<Transferred, TransferError>>>,
}

impl LiveTransfer {
    pub(crate) fn poll_timeout(&self) -> Option<Instant> {
        self.state_machine.poll_timeout()
    }

    /// Ends the transfer because the call is over. Returns the outcome, if there was none before.
    fn call_is_over(&mut self) -> Option<TransferOutcome> {
        let step = self
            .state_machine
            .handle_input(TransferInput::CallOver, Instant::now());
        let Some(TransferStep::Outcome(outcome)) = step else {
            return None;
        };
        self.report(outcome);
        Some(outcome)
    }

    fn report(&mut self, outcome: TransferOutcome) {
        let status = |status| TransferError::Status {
            status,
            phrase: self.phrase.clone(),
            was_accepted: self.was_accepted,
        };
        let result = match outcome {
            TransferOutcome::Completed => Ok(Transferred::Completed),
            TransferOutcome::CallEnded => Ok(Transferred::CallEnded),
            TransferOutcome::CallGone => Err(TransferError::CallGone),
            TransferOutcome::Refused(code) | TransferOutcome::Failed(code) => Err(status(code)),
            TransferOutcome::Unsubscribed => Err(TransferError::Unsubscribed),
            TransferOutcome::Unanswered | TransferOutcome::TimedOut => Err(TransferError::TimedOut),
        };
        for requester in self.requesters.drain(..) {
            // The requester may have disconnected.
            let _ = requester.send(result.clone());
        }
    }

    fn new(order: TransferOrder, now: Instant) -> Self {
        Self {
            state_machine: Transfer::new(order.request.timeout, now),
            request: order.request,
            was_accepted: false,
            last_step: Step::Initiated,
            phrase: "".into(),
            requesters: vec![order.requester],
        }
    }

    /// Lets another request for the same target share the outcome, and refuses one for another target.
    fn join(&mut self, order: TransferOrder) {
        if self.request.to == order.request.to && self.requesters.len() < MAX_REQUESTERS {
            self.requesters.push(order.requester);
        } else {
            // The requester may have disconnected.
            let _ = order.requester.send(Err(TransferError::Elsewhere));
        }
    }

    /// Reports a step of a pending transfer, once.
    fn report_step(&mut self, step: Step, services: &Services) {
        if !self.state_machine.is_settled() && self.last_step != step {
            self.last_step = step;
            services.report_transfer(&self.request.call, step);
        }
    }

    /// Starts or stops ringback for the peer, if the request wants ringback.
    fn set_ringback(&self, rings: bool, media: &CallMedia, services: &Services) {
        if let Some(tone) = self.request.dialtone {
            let signal = rings.then_some(ringback(tone));
            media.with_leg(services, |media, leg| {
                media.signal(leg, Toward::Peer, signal)
            });
        }
    }
}

/// Sends REFER, or reports why it cannot.
pub(crate) fn begin(call: &mut LiveCall, order: TransferOrder, cx: &mut CallContext<'_>) {
    let Some(order) = ringing::transfer::take_order(call, order, cx) else {
        return;
    };
    if let Some(running) = &mut call.transfer
        && !running.state_machine.is_over()
    {
        return running.join(order);
    }
    if let Err(error) = send_refer(call, &order.request, cx) {
        tracing::debug!(call = %call.id, "a transfer cannot begin");
        // The requester may have disconnected.
        let _ = order.requester.send(Err(error));
        return;
    }
    let transfer = call
        .transfer
        .insert(Box::new(LiveTransfer::new(order, cx.now)));
    cx.services.report_transfer(&call.id, Step::Initiated);
    transfer.set_ringback(true, &call.media, cx.services);
    call.drive(cx);
}

fn send_refer(
    call: &mut LiveCall,
    request: &TransferRequest,
    cx: &mut CallContext<'_>,
) -> Result<(), TransferError> {
    if !call.state_machine.is_answered() {
        return Err(TransferError::NotEstablished);
    }
    let policy = call.toll_policy(&request.owner, cx.services);
    toll::admit_transfer(cx.services, &policy, request).map_err(TransferError::Denied)?;
    let completed = with_dialog_secret(request, cx.services);
    if call.ask(refer(&completed), cx.endpoint, cx.now) {
        Ok(())
    } else {
        Err(TransferError::NotEstablished)
    }
}

/// Handles the final response to our REFER.
pub(crate) fn handle_response(call: &mut LiveCall, response: &Message, cx: &CallContext<'_>) {
    let Some(transfer) = &mut call.transfer else {
        return;
    };
    transfer.phrase = String::from_utf8_lossy(response.reason()).into();
    let input = match response.status() {
        200..=299 => {
            transfer.was_accepted = true;
            transfer.report_step(Step::Accepted, cx.services);
            TransferInput::Accepted
        }
        status => TransferInput::Refused(status),
    };
    step(call, input, cx);
}

/// Handles NOTIFY, which reports the progress of a transfer (RFC 3515 §2.4.4).
pub(crate) fn handle_notify(
    call: &mut LiveCall,
    notify: IncomingRequest<'_>,
    cx: &mut CallContext<'_>,
) {
    let Ok(progress) = ReferProgress::of(notify.message) else {
        let event = notify.message.header_by_text(b"Event");
        // `o` is the compact form of Event (RFC 6665 §8.2.1).
        let event = event.or_else(|| notify.message.header_by_text(b"o"));
        let is_refer = event.is_some_and(|event| event.starts_with(b"refer"));
        let (status, phrase) = match event {
            None => (400, "no event in NOTIFY request"),
            Some(_) if is_refer => (400, "invalid notify body"),
            Some(_) => (489, "Bad Event"),
        };
        let why = headers::reason(status, ReasonCode::BadRequest);
        let reply = Reply::new(status)
            .reason(phrase)
            .header("Reason", &why)
            .header("Allow-Events", "refer");
        return cx.endpoint.respond(notify.tx, &reply, cx.now);
    };
    cx.endpoint.respond(notify.tx, &Reply::new(200), cx.now);
    if let Some(transfer) = &mut call.transfer {
        transfer.phrase = phrase(notify.message.body());
        match progress.status {
            180 | 183 => transfer.report_step(Step::Ringing, cx.services),
            0..=199 => transfer.report_step(Step::Trying, cx.services),
            _ => {}
        }
    }
    step(call, TransferInput::Notified(progress.status), cx);
    if progress.is_last {
        step(call, TransferInput::Unsubscribed, cx);
    }
    call.drive(cx);
}

pub(crate) fn handle_timeout(call: &mut LiveCall, cx: &CallContext<'_>) {
    if let Some(transfer) = &mut call.transfer
        && let Some(step) = transfer.state_machine.handle_timeout(cx.now)
    {
        take_step(call, step, cx);
    }
}

/// Passes an input to the transfer of a call, if it has one.
pub(crate) fn step(call: &mut LiveCall, input: TransferInput, cx: &CallContext<'_>) {
    if let Some(transfer) = &mut call.transfer
        && let Some(step) = transfer.state_machine.handle_input(input, cx.now)
    {
        take_step(call, step, cx);
    }
}

fn take_step(call: &mut LiveCall, step: TransferStep, cx: &CallContext<'_>) {
    let Some(transfer) = &mut call.transfer else {
        return;
    };
    transfer.set_ringback(false, &call.media, cx.services);
    match step {
        TransferStep::Outcome(outcome) => {
            transfer.report(outcome);
            cx.services.report_transfer(&call.id, last_step(outcome));
        }
        TransferStep::Hangup => call.handle_input(Input::Transferred, cx.now),
    }
}

/// Ends the transfer of a call that has ended or has a new peer, and reports the outcome.
pub(crate) fn end(call: &mut LiveCall, services: &Services) {
    let transfer = call.transfer.take();
    let outcome = transfer.and_then(|mut transfer| transfer.call_is_over());
    if let Some(outcome) = outcome {
        services.report_transfer(&call.id, last_step(outcome));
    }
}

/// Adds our tag's secret to a Replaces that an application has made from the attributes of another call. That call must
/// be in the same room, because the requester's grant is for one room, and the peer learns the secret.
fn with_dialog_secret(request: &TransferRequest, services: &Services) -> TransferRequest {
    let room_of = |id: &str| live_record(services, id.as_bytes())?.room;
    let room = room_of(request.call.as_str());
    let is_in_room =
        |id: &str| named_call(id.as_bytes()) == id && room.is_some() && room_of(id) == room;
    TransferRequest {
        to: services.tags().with_secret(&request.to, is_in_room).into(),
        ..request.clone()
    }
}

/// The step that an outcome is reported as.
fn last_step(outcome: TransferOutcome) -> Step {
    match outcome {
        TransferOutcome::Completed | TransferOutcome::CallEnded => Step::Completed,
        TransferOutcome::CallGone
        | TransferOutcome::Refused(_)
        | TransferOutcome::Unanswered
        | TransferOutcome::Failed(_)
        | TransferOutcome::Unsubscribed
        | TransferOutcome::TimedOut => Step::Failed,
    }
}

/// The REFER of a request.
fn refer(request: &TransferRequest) -> DialogRequest {
    let own = request.headers.iter();
    let own = own.map(|(name, value)| (name.to_string(), value.to_string()));
    let to = ("Refer-To".to_owned(), request.to.to_string());
    DialogRequest {
        method: Method::Refer,
        headers: std::iter::once(to).chain(own).collect(),
        body: None,
    }
}

/// The reason phrase in a `message/sipfrag`.
fn phrase(body: &[u8]) -> Box<str> {
    let line = body.split(|octet| matches!(octet, b'\r' | b'\n')).next();
    let line = String::from_utf8_lossy(line.unwrap_or_default());
    let phrase = line.splitn(3, ' ').nth(2).unwrap_or_default();
    phrase.chars().take(MAX_PHRASE).collect::<String>().into()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn sipfrag_reason_phrase() {
        assert_eq!(&*phrase(b"SIP/2.0 486 Busy Here\r\nTo: x"), "Busy Here");
        assert_eq!(&*phrase(b"SIP/2.0 200"), "");
    }
}
