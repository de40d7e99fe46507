//! Transfers the peer of a call by REFER (RFC 3515).
//!
//! [`Transfer`] decides; this file adds the messages, the ringback and the reports.

use std::time::{Duration, Instant};

use tandem_call::{
    Input, Transfer, TransferInput, TransferOutcome, TransferOutput, TransferProgress,
    TransferStatuses,
};
use tandem_call_log::TransferStep;
use tandem_model::{CallId, ReasonCode};
use tandem_outbound::{TransferError, TransferRequest, Transferred};
use tandem_rtp_io::Toward;
use tandem_sip_proto::{DialogRequest, Endpoint, Method, Reply};
use tandem_twiml::{Refer, Verb};
use tandem_usage::CallOwner;
use tandem_wire::internal as wire;
use tokio::sync::oneshot;

use crate::call::authority::live_record;
use crate::call::media::CallMedia;
use crate::call::part::Part;
use crate::call::script;
use crate::command::orders::TransferOrder;
use crate::record::steps::transfer_status;
use crate::saved_call::{SavedCall, SavedParts};
use crate::services::Services;
use crate::sip::dialog_tags::named_call;
use crate::sip::headers;
use crate::sip::request::IncomingRequest;

/// Maximum length of a reported reason phrase, in characters.
const MAX_PHRASE: usize = 200;

type Requester = oneshot::Sender<Result<Transferred, TransferError>>;
type PendingResult = oneshot::Receiver<Result<Transferred, TransferError>>;

/// The last transfer of a call's peer that an API client or a `<Refer>` has requested. Without one, no event has an effect.
///
/// It is saved without its requesters. After a failover, an API client that repeats its request joins it again.
#[derive(Default)]
pub(crate) struct OutgoingTransfer {
    /// Boxed, because most calls are never transferred.
    last: Option<Box<LiveTransfer>>,
    /// The call is restored, and its peer has not accepted this process yet. The former one may still get the outcome.
    awaits_take_over: bool,
}

struct LiveTransfer {
    state_machine: Transfer<Requester>,
    request: TransferRequest,
    /// For the `<Refer>` of a restored call. The peer may report before the script runs again.
    inherited_result: Option<PendingResult>,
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

    /// The peer of a restored call has accepted this process.
    pub(super) fn resume(&mut self, now: Instant) {
        self.awaits_take_over = false;
        if let Some(last) = &mut self.last {
            last.state_machine.resume(now);
        }
    }

    pub(super) fn awaits_take_over(&self) -> bool {
        self.awaits_take_over
    }

    /// The result of a `<Refer>` to this target that another process has sent.
    pub(super) fn take_inherited_result(&mut self, target: &str) -> Option<PendingResult> {
        let last = self.last.as_mut()?;
        last.inherited_result
            .take_if(|_| *last.request.to == *target)
    }

    /// Whether a transfer has no outcome yet, or its peer is about to be hung up.
    pub(in crate::call) fn is_active(&self) -> bool {
        self.last
            .as_ref()
            .is_some_and(|last| !last.state_machine.is_over())
    }

    /// Whether a transfer has no outcome yet.
    pub(super) fn is_pending(&self) -> bool {
        self.last.as_ref().is_some_and(|last| {
            !last.state_machine.is_over() && !last.state_machine.has_reached(&last.request.to)
        })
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
        let transfer = self.last.as_mut()?;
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

    /// Ends the transfer without a report, because this process will not learn its outcome.
    pub(in crate::call) fn leave(&mut self) {
        let last = self.last.take().into_iter();
        for requester in last.flat_map(|last| last.state_machine.into_requesters()) {
            // The requester may have disconnected.
            let _ = requester.send(Err(TransferError::Elsewhere));
        }
    }

    /// Reports a transfer that has taken too long. Returns the input that hangs up a transferred peer that has stayed.
    ///
    /// This is not [`Part::handle_timeout`], which also runs at a gateway that has been paused and has lost the call.
    pub(in crate::call) fn advance(
        &mut self,
        media: &CallMedia,
        services: &Services,
        now: Instant,
    ) -> Option<Input> {
        let transfer = self.last.as_mut().filter(|_| !self.awaits_take_over)?;
        transfer.state_machine.handle_timeout(now);
        transfer.drive(media, services)
    }
}

impl Part for OutgoingTransfer {
    fn poll_timeout(&self) -> Option<Instant> {
        let last = self.last.as_ref().filter(|_| !self.awaits_take_over)?;
        last.state_machine.poll_timeout()
    }

    fn save(&self, saved: &mut SavedParts, began: Instant) {
        saved.transfer = self.last.as_ref().and_then(|last| last.save(began));
    }

    fn restore(&mut self, saved: &SavedCall, began: Instant) {
        self.awaits_take_over = true;
        let transfer = saved.parts.transfer.clone();
        self.last = transfer
            .or_else(|| transfer_of_script(saved))
            .and_then(|transfer| LiveTransfer::restore(transfer, saved, began))
            .map(Box::new);
    }
}

/// The first `<Refer>` in the verbs of a copy.
fn saved_refer(saved: &SavedCall) -> Option<&Refer> {
    saved.verbs().find_map(|verb| {
        let Verb::Refer(refer) = verb else {
            return None;
        };
        Some(&**refer)
    })
}

/// Release 0.4.0 saves the transfer of a `<Refer>` only in its verb.
fn transfer_of_script(saved: &SavedCall) -> Option<wire::SavedTransfer> {
    let refer = saved_refer(saved).filter(|refer| refer.statuses.is_accepted())?;
    let sent = saved.record.details.transfers.last()?.started;
    let sent = sent
        .unix_nanos
        .saturating_sub(saved.record.times.started.unix_nanos);
    let deadline = Duration::from_nanos(sent) + script::refer::TIMEOUT;
    Some(wire::SavedTransfer {
        refer_to: refer.refer_to(),
        deadline_ms: deadline.as_millis().try_into().ok()?,
        refer_status: refer.statuses.refer.map(u32::from),
        notify_status: refer.statuses.notify.map(u32::from),
    })
}

impl LiveTransfer {
    fn new(order: TransferOrder, now: Instant) -> Self {
        let TransferOrder { request, requester } = order;
        Self {
            state_machine: Transfer::new(request.to.clone(), requester, request.timeout, now),
            request,
            inherited_result: None,
        }
    }

    /// `None` once the transfer is over.
    fn save(&self, began: Instant) -> Option<wire::SavedTransfer> {
        let deadline = self.state_machine.poll_timeout()? - began;
        let statuses = self.state_machine.statuses();
        Some(wire::SavedTransfer {
            refer_to: self.request.to.to_string(),
            deadline_ms: deadline.as_millis().try_into().ok()?,
            refer_status: statuses.refer.map(u32::from),
            notify_status: statuses.notify.map(u32::from),
        })
    }

    fn restore(transfer: wire::SavedTransfer, call: &SavedCall, began: Instant) -> Option<Self> {
        let status = |status: u32| u16::try_from(status).ok();
        let statuses = TransferStatuses {
            refer: transfer.refer_status.and_then(status),
            notify: transfer.notify_status.and_then(status),
        };
        let deadline = began.checked_add(Duration::from_millis(transfer.deadline_ms))?;
        let is_of_script =
            saved_refer(call).is_some_and(|refer| refer.refer_to() == transfer.refer_to);
        // The REFER is not sent again, so it needs neither its header fields nor its limits.
        let request = TransferRequest {
            call: call.record.id.clone(),
            to: transfer.refer_to.into(),
            headers: Vec::new(),
            timeout: Duration::ZERO,
            dialtone: None,
            owner: CallOwner::default(),
        };
        let (requester, result) = oneshot::channel();
        Some(Self {
            state_machine: Transfer::inherited(request.to.clone(), requester, statuses, deadline),
            request,
            inherited_result: is_of_script.then_some(result),
        })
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

#[cfg(test)]
mod round_trip_tests;
