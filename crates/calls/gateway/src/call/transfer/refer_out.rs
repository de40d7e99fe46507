//! Transfers the peer of a call by REFER (RFC 3515).
//!
//! [`Transfer`] decides; this file adds the messages, the ringback and the reports.

use std::time::Instant;

use tandem_call::{
    Input, Transfer, TransferInput, TransferOutcome, TransferOutput, TransferProgress,
    TransferStatuses,
};
use tandem_call_log::TransferStep;
use tandem_model::{CallId, ReasonCode};
use tandem_outbound::{TransferError, TransferRequest, Transferred};
use tandem_rtp_io::Toward;
use tandem_sip_proto::{DialogRequest, Endpoint, Method, Reply};
use tokio::sync::oneshot;

use crate::call::PartContext;
use crate::call::authority::live_record;
use crate::call::media::CallMedia;
use crate::call::part::Part;
use crate::command::orders::TransferOrder;
use crate::record::steps::transfer_status;
use crate::services::Services;
use crate::sip::dialog_tags::named_call;
use crate::sip::headers;
use crate::sip::request::IncomingRequest;

/// Maximum length of a reported reason phrase, in characters.
const MAX_PHRASE: usize = 200;

type Requester = oneshot::Sender<Result<Transferred, TransferError>>;

/// The last transfer of a call's peer that an API client or a `<Refer>` has requested. Without one, no event has an effect.
///
/// It is not saved for failover, because API clients wait at this process. A `<Refer>` is saved with its script.
#[derive(Default)]
pub(crate) struct OutgoingTransfer {
    /// Boxed, because most calls are never transferred.
    last: Option<Box<LiveTransfer>>,
    /// The last NOTIFY that has come without a transfer. After a take-over, the peer may report before the script runs again.
    early_notify: Option<Box<TransferInput>>,
}

struct LiveTransfer {
    state_machine: Transfer<Requester>,
    request: TransferRequest,
}

impl OutgoingTransfer {
    /// Adds the order to a pending transfer. Without one the order is returned, and needs a REFER of its own.
    pub(super) fn join(&mut self, order: TransferOrder) -> Option<TransferOrder> {
        let last = self.last.as_mut().map(|last| &mut last.state_machine);
        let Some(pending) = last.filter(|last| !last.is_over()) else {
            return Some(order);
        };
        if pending.has_reached(&order.request.to) {
            // The requester may have disconnected.
            let _ = order.requester.send(Ok(Transferred::Completed));
        } else if let Err(requester) = pending.join(&order.request.to, order.requester) {
            // The requester may have disconnected.
            let _ = requester.send(Err(TransferError::Elsewhere));
        }
        None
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
        services.report_transfer(&request.call, TransferStep::Initiated);
        transfer.set_ringback(true, media, services);
    }

    /// Begins to wait for the outcome of a REFER that the peer has accepted from another process. The record has it already.
    /// Returns a NOTIFY that has come meanwhile, and must be handled now.
    pub(super) fn resume(
        &mut self,
        order: TransferOrder,
        statuses: TransferStatuses,
        now: Instant,
    ) -> Option<TransferInput> {
        let transfer = self.last.insert(Box::new(LiveTransfer::new(order, now)));
        transfer.state_machine.resume(statuses);
        self.early_notify.take().map(|notify| *notify)
    }

    /// The statuses of the last transfer, if it has this value of `Refer-To`.
    pub(super) fn statuses(&self, target: &str) -> TransferStatuses {
        self.last
            .as_ref()
            .filter(|last| *last.request.to == *target)
            .map(|last| last.state_machine.statuses())
            .unwrap_or_default()
    }

    /// The request whose REFER should be sent again in place of handling this input.
    pub(super) fn request_to_repeat(&self, input: &TransferInput) -> Option<&TransferRequest> {
        let last = self.last.as_ref()?;
        last.state_machine
            .should_repeat(input)
            .then_some(&last.request)
    }

    pub(crate) fn handle_input(
        &mut self,
        input: TransferInput,
        media: &CallMedia,
        services: &Services,
        now: Instant,
    ) -> Option<Input> {
        let Some(transfer) = self.last.as_mut() else {
            if matches!(input, TransferInput::Notify { .. }) {
                self.early_notify = Some(Box::new(input));
            }
            return None;
        };
        transfer.state_machine.handle_input(input, now);
        transfer.drive(media, services)
    }

    /// Ends the transfer of a call that has ended or has a new peer, and reports the outcome if there was none before.
    pub(crate) fn end(&mut self, services: &Services) {
        if let Some(transfer) = self.last.take()
            && let Some((outcome, requesters)) = transfer.state_machine.end()
        {
            report(&transfer.request.call, outcome, requesters, services);
        }
    }
}

impl Part for OutgoingTransfer {
    fn poll_timeout(&self) -> Option<Instant> {
        self.last.as_ref()?.state_machine.poll_timeout()
    }

    /// Reports a transfer that has taken too long. Returns the input that hangs up a transferred peer that has stayed.
    fn handle_timeout(&mut self, call: &mut PartContext<'_>) -> Option<Input> {
        let transfer = self.last.as_mut()?;
        transfer.state_machine.handle_timeout(call.now);
        transfer.drive(call.media, call.node.services)
    }
}

impl LiveTransfer {
    fn new(order: TransferOrder, now: Instant) -> Self {
        let TransferOrder { request, requester } = order;
        Self {
            state_machine: Transfer::new(request.to.clone(), requester, request.timeout, now),
            request,
        }
    }

    /// Carries out the outputs. Returns the input for the call's state machine, if there is one.
    fn drive(&mut self, media: &CallMedia, services: &Services) -> Option<Input> {
        let call = &self.request.call;
        loop {
            match self.state_machine.poll_output()? {
                TransferOutput::Progress(progress) => {
                    let step = match progress {
                        TransferProgress::Accepted => TransferStep::Accepted,
                        TransferProgress::Trying => TransferStep::Trying,
                        TransferProgress::Ringing => TransferStep::Ringing,
                    };
                    services.report_transfer(call, step);
                }
                TransferOutput::StopRingback => self.set_ringback(false, media, services),
                TransferOutput::Finish(outcome, requesters) => {
                    report(call, outcome, requesters, services);
                }
                TransferOutput::Hangup => return Some(Input::Transferred),
            }
        }
    }

    /// Starts or stops ringback for the peer, if the request wants ringback.
    fn set_ringback(&self, rings: bool, media: &CallMedia, services: &Services) {
        if let Some(tone) = self.request.dialtone {
            media.set_ringback(Toward::Peer, rings.then_some(tone), services);
        }
    }
}

/// Reports the outcome to the requesters, and by webhook.
fn report(
    call: &CallId,
    outcome: TransferOutcome,
    requesters: Vec<Requester>,
    services: &Services,
) {
    let result = match outcome {
        TransferOutcome::Completed => Ok(Transferred::Completed),
        TransferOutcome::CallEnded => Ok(Transferred::CallEnded),
        TransferOutcome::Abandoned => Err(TransferError::Abandoned),
        TransferOutcome::CallGone => Err(TransferError::CallGone),
        TransferOutcome::Failed {
            status,
            phrase,
            was_accepted,
        } => Err(TransferError::Status {
            status,
            phrase,
            was_accepted,
        }),
        TransferOutcome::Unsubscribed => Err(TransferError::Unsubscribed),
        TransferOutcome::TimedOut => Err(TransferError::TimedOut),
    };
    // First, so that a requester finds the outcome in the record.
    services.record_transfer_end(call, transfer_status(&result));
    for requester in requesters {
        // The requester may have disconnected.
        let _ = requester.send(result.clone());
    }
    let step = result.map_or(TransferStep::Failed, |_| TransferStep::Completed);
    services.report_transfer(call, step);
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
pub(super) fn phrase(body: &[u8]) -> Box<str> {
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
