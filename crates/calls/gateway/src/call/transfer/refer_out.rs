//! Transfers the peer of a call by REFER (RFC 3515).
//!
//! An API client asks for the transfer, and waits for its outcome as a *requester*. The peer accepts the REFER, calls
//! the target itself, and reports its progress by NOTIFY. `Transfer` is the state machine; this file adds the messages,
//! the ringback and the reports.

use std::time::Instant;

use tandem_call::{Input, Transfer, TransferInput, TransferOutcome, TransferStep};
use tandem_call_log::TransferStep as Step;
use tandem_model::ReasonCode;
use tandem_outbound::{TransferError, TransferRequest, Transferred};
use tandem_rtp_io::Toward;
use tandem_sip_proto::{DialogRequest, Endpoint, Message, Method, ReferProgress, Reply};
use tokio::sync::oneshot;

use crate::call::authority::live_record;
use crate::call::media::{CallMedia, ringback};
use crate::command::orders::TransferOrder;
use crate::record::steps::transfer_status;
use crate::services::Services;
use crate::sip::dialog_tags::named_call;
use crate::sip::headers;
use crate::sip::request::IncomingRequest;

/// Maximum number of requesters that wait for one transfer.
const MAX_REQUESTERS: usize = 8;
/// Maximum length of a reported reason phrase, in characters.
const MAX_PHRASE: usize = 200;

/// The last transfer of a call's peer that an API client has requested. Without one, all events are ignored.
///
/// Methods that return an [`Input`] want it passed to the call's state machine.
#[derive(Default)]
pub(crate) struct OutgoingTransfer {
    /// Boxed, because most calls are never transferred.
    last: Option<Box<LiveTransfer>>,
}

impl OutgoingTransfer {
    /// Adds the order to a pending transfer. Without one the order is returned, and needs a REFER of its own.
    pub(super) fn join(&mut self, order: TransferOrder) -> Option<TransferOrder> {
        match &mut self.last {
            Some(pending) if !pending.state_machine.is_over() => {
                pending.join(order);
                None
            }
            Some(_) | None => Some(order),
        }
    }

    /// Begins to wait for the outcome of an order whose REFER was sent.
    pub(super) fn begin(
        &mut self,
        order: TransferOrder,
        media: &CallMedia,
        services: &Services,
        now: Instant,
    ) {
        let transfer = self.last.insert(Box::new(LiveTransfer::new(order, now)));
        let request = &transfer.request;
        services.record_transfer(&request.call, request.to.as_bytes(), None);
        services.report_transfer(&request.call, Step::Initiated);
        transfer.set_ringback(true, media, services);
    }

    /// The request of a pending transfer that has had only one REFER.
    pub(super) fn repeatable(&self) -> Option<&TransferRequest> {
        let transfer = self.last.as_ref()?;
        let is_repeatable = !transfer.state_machine.is_settled() && !transfer.is_repeated;
        is_repeatable.then_some(&transfer.request)
    }

    /// Waits for the outcome of a second REFER, within the time that is left.
    pub(super) fn restart(&mut self, now: Instant) {
        let Some(transfer) = &mut self.last else {
            return;
        };
        let deadline = transfer.state_machine.poll_timeout().unwrap_or(now);
        transfer.state_machine = Transfer::new(deadline.saturating_duration_since(now), now);
        transfer.was_accepted = false;
        transfer.is_repeated = true;
    }

    /// Handles the final response to our REFER; `None` if no response came.
    pub(crate) fn handle_response(
        &mut self,
        response: Option<&Message>,
        media: &CallMedia,
        services: &Services,
        now: Instant,
    ) -> Option<Input> {
        let transfer = self.last.as_mut()?;
        let Some(response) = response else {
            return transfer.handle_input(TransferInput::Unanswered, media, services, now);
        };
        transfer.phrase = String::from_utf8_lossy(response.reason()).into();
        let input = match response.status() {
            200..=299 => {
                transfer.was_accepted = true;
                transfer.report_step(Step::Accepted, services);
                TransferInput::Accepted
            }
            status => TransferInput::Refused(status),
        };
        transfer.handle_input(input, media, services, now)
    }

    /// Takes the progress that a NOTIFY with this body reports (RFC 3515 §2.4.4).
    pub(super) fn handle_progress(
        &mut self,
        progress: &ReferProgress,
        body: &[u8],
        media: &CallMedia,
        services: &Services,
        now: Instant,
    ) -> Option<Input> {
        let transfer = self.last.as_mut()?;
        transfer.phrase = phrase(body);
        match progress.status {
            180 | 183 => transfer.report_step(Step::Ringing, services),
            0..=199 => transfer.report_step(Step::Trying, services),
            _ => {}
        }
        // The status comes first: the end of the subscription is a failure only if there was no final one.
        let notified = TransferInput::Notified(progress.status);
        let input = transfer.handle_input(notified, media, services, now);
        if !progress.is_last {
            return input;
        }
        input.or(transfer.handle_input(TransferInput::Unsubscribed, media, services, now))
    }

    /// Reports a transfer that has taken too long. Returns the input that hangs up a transferred peer that has stayed.
    pub(crate) fn handle_timeout(
        &mut self,
        media: &CallMedia,
        services: &Services,
        now: Instant,
    ) -> Option<Input> {
        let transfer = self.last.as_mut()?;
        let step = transfer.state_machine.handle_timeout(now)?;
        transfer.take_step(step, media, services)
    }

    pub(crate) fn poll_timeout(&self) -> Option<Instant> {
        self.last.as_ref()?.state_machine.poll_timeout()
    }

    /// Ends the transfer of a call that has ended or has a new peer, and reports the outcome if there was none before.
    pub(crate) fn end(&mut self, services: &Services) {
        let Some(mut transfer) = self.last.take() else {
            return;
        };
        let step = transfer
            .state_machine
            .handle_input(TransferInput::CallOver, Instant::now());
        if let Some(TransferStep::Outcome(outcome)) = step {
            transfer.report(outcome, services);
        }
    }
}

/// A transfer, and the requesters that wait for it.
struct LiveTransfer {
    state_machine: Transfer,
    request: TransferRequest,
    was_accepted: bool,
    /// Whether the REFER was sent again with a SIP URI.
    is_repeated: bool,
    /// The last reported step. Peers repeat their NOTIFYs, but each step is reported once.
    last_step: Step,
    /// The reason phrase of the last status.
    phrase: Box<str>,
    requesters: Vec<oneshot::Sender<Result<Transferred, TransferError>>>,
}

impl LiveTransfer {
    fn new(order: TransferOrder, now: Instant) -> Self {
        Self {
            state_machine: Transfer::new(order.request.timeout, now),
            request: order.request,
            was_accepted: false,
            is_repeated: false,
            last_step: Step::Initiated,
            phrase: "".into(),
            requesters: vec![order.requester],
        }
    }

    fn handle_input(
        &mut self,
        input: TransferInput,
        media: &CallMedia,
        services: &Services,
        now: Instant,
    ) -> Option<Input> {
        let step = self.state_machine.handle_input(input, now)?;
        self.take_step(step, media, services)
    }

    fn take_step(
        &mut self,
        step: TransferStep,
        media: &CallMedia,
        services: &Services,
    ) -> Option<Input> {
        // After either step, the peer no longer waits for the target.
        self.set_ringback(false, media, services);
        match step {
            TransferStep::Outcome(outcome) => {
                self.report(outcome, services);
                None
            }
            TransferStep::Hangup => Some(Input::Transferred),
        }
    }

    /// Reports the outcome to the requesters, and by webhook.
    fn report(&mut self, outcome: TransferOutcome, services: &Services) {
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
        services.record_transfer_end(&self.request.call, transfer_status(&result));
        for requester in self.requesters.drain(..) {
            // The requester may have disconnected.
            let _ = requester.send(result.clone());
        }
        services.report_transfer(&self.request.call, last_step(outcome));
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

/// Refuses a NOTIFY that reports no progress of a REFER.
pub(super) fn refuse_notify(notify: IncomingRequest<'_>, endpoint: &mut Endpoint, now: Instant) {
    let event = notify.message.header_by_text(b"Event");
    // `o` is the compact form of Event (RFC 6665 §8.2.1).
    let event = event.or_else(|| notify.message.header_by_text(b"o"));
    let (status, phrase) = match event {
        None => (400, "no event in NOTIFY request"),
        Some(event) if event.starts_with(b"refer") => (400, "invalid notify body"),
        Some(_) => (489, "Bad Event"),
    };
    let why = headers::reason(status, ReasonCode::BadRequest);
    let reply = Reply::new(status)
        .reason(phrase)
        .header("Reason", &why)
        .header("Allow-Events", "refer");
    endpoint.respond(notify.tx, &reply, now);
}

/// Completes a Replaces that an application has made from the attributes of another call. Our tag is the call's id and
/// a secret, and attributes show only the id. That call must be in the same room, because the requester's grant is for
/// one room, and the peer learns the secret.
fn with_dialog_secret(request: &TransferRequest, services: &Services) -> TransferRequest {
    let record_of = |id: &str| live_record(services, id.as_bytes());
    let room = record_of(request.call.as_str()).and_then(|record| record.room);
    let started_in_room = |id: &str| {
        let record = record_of(id).filter(|_| named_call(id.as_bytes()) == id)?;
        (room.is_some() && record.room == room).then_some(record.times.started)
    };
    TransferRequest {
        to: services
            .tags()
            .with_secret(&request.to, started_in_room)
            .into(),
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
pub(super) fn refer(request: &TransferRequest, services: &Services) -> DialogRequest {
    let request = with_dialog_secret(request, services);
    let own = request
        .headers
        .iter()
        .map(|(name, value)| (name.to_string(), value.to_string()));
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
