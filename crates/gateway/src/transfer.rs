//! Transfers the peer of a call by REFER (RFC 3515).

use std::time::Instant;

use tandem_call::{Input, Transfer, TransferInput, TransferOutcome, TransferStep};
use tandem_call_log::{CallEvent, TransferStep as Step};
use tandem_coordination::outbound::{TransferError, TransferRequest, Transferred};
use tandem_model::ReasonCode;
use tandem_rtp_io::Toward;
use tandem_sip_proto::{
    ClientTx, DialogRequest, Endpoint, Failure, Flow, Message, Method, ReferProgress, Reply,
    RequestOutcome, ServerTx,
};
use tokio::sync::oneshot;

use crate::authority::live_record;
use crate::dialog_tags::named_call;
use crate::gateway::Gateway;
use crate::headers;
use crate::live::{LiveCall, Slot};
use crate::originate::TransferOrder;
use crate::outgoing::slot_of;
use crate::ringback::ringback;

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
}

impl crate::Services {
    /// Ends the transfer of a call that has ended or has a new peer, and reports the outcome.
    pub(crate) fn end_transfer(&self, call: &mut LiveCall) {
        let transfer = call.transfer.take();
        let outcome = transfer.and_then(|mut transfer| transfer.call_is_over());
        if let Some(outcome) = outcome {
            self.plane.calls().tell(&call.id, event_of(outcome));
        }
    }
}

impl crate::Services {
    /// Completes a Replaces that an application has made from the attributes of another call. That call must be in the
    /// same room, because the requester's grant is for one room, and the peer learns the secret.
    fn with_dialog_secret(&self, request: &TransferRequest) -> TransferRequest {
        let room_of = |id: &str| live_record(self, id.as_bytes())?.room;
        let room = room_of(request.call.as_str());
        let is_in_room =
            |id: &str| named_call(id.as_bytes()) == id && room.is_some() && room_of(id) == room;
        TransferRequest {
            to: self.tags().with_secret(&request.to, is_in_room).into(),
            ..request.clone()
        }
    }
}

impl Gateway {
    /// Sends REFER, or reports why it cannot. Another request for the same target shares the outcome.
    pub(crate) fn begin_transfer(
        &mut self,
        order: TransferOrder,
        endpoint: &mut Endpoint,
        now: Instant,
    ) {
        let Some(order) = self.take_account_transfer(order) else {
            return;
        };
        let TransferOrder { request, requester } = order;
        let slot = self.slot_by_id.get(request.call.as_str()).copied();
        let Some((slot, call)) = slot.and_then(|slot| Some((slot, self.calls.get_mut(slot)?)))
        else {
            let _ = requester.send(Err(TransferError::UnknownCall));
            return;
        };
        let running = call
            .transfer
            .as_mut()
            .filter(|one| !one.state_machine.is_over());
        let error = match running {
            Some(one) if one.request.to == request.to && one.requesters.len() < MAX_REQUESTERS => {
                one.requesters.push(requester);
                return;
            }
            Some(_) => TransferError::Elsewhere,
            None if !call.state_machine.is_answered() => TransferError::NotEstablished,
            None => match self
                .services
                .admit_transfer(call, &request)
                .map(|()| self.services.with_dialog_secret(&request))
                .map(|completed| call.ask(refer(&completed), endpoint, now))
            {
                Ok(true) => {
                    call.transfer = Some(Box::new(LiveTransfer {
                        state_machine: Transfer::new(request.timeout, now),
                        request,
                        was_accepted: false,
                        last_step: Step::Initiated,
                        phrase: "".into(),
                        requesters: vec![requester],
                    }));
                    let calls = self.services.plane.calls();
                    calls.tell(&call.id, CallEvent::Transfer(Step::Initiated));
                    self.set_ringback(slot, true);
                    return self.drive(slot, endpoint, now);
                }
                Ok(false) => TransferError::NotEstablished,
                Err(denied) => TransferError::Denied(denied),
            },
        };
        let _ = requester.send(Err(error));
    }

    /// Handles the response to a request that we sent in a dialog.
    pub(crate) fn handle_dialog_response(
        &mut self,
        owner: u64,
        tx: ClientTx,
        response: &Message,
        endpoint: &mut Endpoint,
        now: Instant,
    ) {
        let Some(slot) = slot_of(owner) else { return };
        let origin = self.calls.get_mut(slot).and_then(|call| call.origin());
        let login = self.login_for(origin.as_ref(), response);
        let Some(call) = self.calls.get_mut(slot) else {
            return;
        };
        if let Some(login) = login.filter(|_| call.requests.has_no_login()) {
            call.requests.log_in(login);
        }
        call.media.liveness.signalled(now);
        let asked = call.handle_response(tx, response.clone(), endpoint, now);
        let Some(RequestOutcome::Answered { method, message }) = asked else {
            return;
        };
        match method {
            Method::Refer => self.refer_answered(slot, &message, now),
            Method::Update | Method::Invite => self.refreshed(slot, method, &message, now),
            Method::Notify => {
                let status = Some(message.status());
                self.handle_notify_response(slot, status, endpoint, now);
            }
            Method::Options => {
                if let Some(call) = self.calls.get_mut(slot) {
                    call.handle_options_response(&message, now);
                }
            }
            Method::Ack | Method::Bye | Method::Cancel => return,
            Method::Prack
            | Method::Info
            | Method::Register
            | Method::Subscribe
            | Method::Unserved(_)
            | Method::Unknown(_) => return,
        }
        self.drive(slot, endpoint, now);
    }

    fn refer_answered(&mut self, slot: Slot, response: &Message, now: Instant) {
        let call = self.calls.get_mut(slot);
        let Some(transfer) = call.and_then(|call| call.transfer.as_mut()) else {
            return;
        };
        transfer.phrase = String::from_utf8_lossy(response.reason()).into();
        let input = match response.status() {
            200..=299 => {
                transfer.was_accepted = true;
                TransferInput::Accepted
            }
            status => TransferInput::Refused(status),
        };
        if input == TransferInput::Accepted {
            self.report_step(slot, Step::Accepted);
        }
        self.step(slot, input, now);
    }

    /// Handles a request that we sent in a dialog and that got no final response.
    pub(crate) fn handle_dialog_failure(
        &mut self,
        owner: u64,
        tx: ClientTx,
        failure: Failure,
        endpoint: &mut Endpoint,
        now: Instant,
    ) {
        let Some(slot) = slot_of(owner) else { return };
        let Some(call) = self.calls.get_mut(slot) else {
            return;
        };
        let Some(RequestOutcome::Failed { method, .. }) = call.requests.handle_failure(tx, failure)
        else {
            return;
        };
        match method {
            Method::Refer => self.step(slot, TransferInput::Unanswered, now),
            Method::Update | Method::Invite => self.refresh_failed(slot, method, failure, now),
            Method::Notify => self.handle_notify_response(slot, None, endpoint, now),
            Method::Ack | Method::Bye | Method::Cancel | Method::Options => return,
            Method::Prack
            | Method::Info
            | Method::Register
            | Method::Subscribe
            | Method::Unserved(_)
            | Method::Unknown(_) => return,
        }
        self.drive(slot, endpoint, now);
    }

    /// Handles NOTIFY, which reports the progress of a transfer (RFC 3515 §2.4.4).
    pub(crate) fn handle_notify(
        &mut self,
        tx: ServerTx,
        notify: &Message,
        flow: Flow,
        endpoint: &mut Endpoint,
        now: Instant,
    ) {
        let Some(slot) = self.find_or_refuse(notify, (tx, flow), endpoint, now) else {
            return;
        };
        let Ok(progress) = ReferProgress::of(notify) else {
            let event = notify.header_by_text(b"Event");
            let event = event.or_else(|| notify.header_by_text(b"o"));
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
            return endpoint.respond(tx, &reply, now);
        };
        endpoint.respond(tx, &Reply::new(200), now);
        let call = self.calls.get_mut(slot);
        if let Some(transfer) = call.and_then(|call| call.transfer.as_mut()) {
            transfer.phrase = phrase(notify.body());
        }
        match progress.status {
            180 | 183 => self.report_step(slot, Step::Ringing),
            0..=199 => self.report_step(slot, Step::Trying),
            _ => {}
        }
        self.step(slot, TransferInput::Notified(progress.status), now);
        if progress.is_last {
            self.step(slot, TransferInput::Unsubscribed, now);
        }
        self.drive(slot, endpoint, now);
    }

    /// Handles an expired timer of a transfer.
    pub(crate) fn transfer_due(&mut self, slot: Slot, now: Instant) {
        let call = self.calls.get_mut(slot);
        let transfer = call.and_then(|call| call.transfer.as_mut());
        if let Some(step) = transfer.and_then(|one| one.state_machine.handle_timeout(now)) {
            self.take_step(slot, step, now);
        }
    }

    fn step(&mut self, slot: Slot, input: TransferInput, now: Instant) {
        let call = self.calls.get_mut(slot);
        let transfer = call.and_then(|call| call.transfer.as_mut());
        if let Some(step) = transfer.and_then(|one| one.state_machine.handle_input(input, now)) {
            self.take_step(slot, step, now);
        }
    }

    /// Reports a step of a pending transfer, once.
    fn report_step(&mut self, slot: Slot, step: Step) {
        let Some(call) = self.calls.get_mut(slot) else {
            return;
        };
        let transfer = call.transfer.as_mut();
        if let Some(transfer) =
            transfer.filter(|one| !one.state_machine.is_settled() && one.last_step != step)
        {
            transfer.last_step = step;
            let calls = self.services.plane.calls();
            calls.tell(&call.id, CallEvent::Transfer(step));
        }
    }

    fn take_step(&mut self, slot: Slot, step: TransferStep, now: Instant) {
        self.set_ringback(slot, false);
        let Some(call) = self.calls.get_mut(slot) else {
            return;
        };
        match step {
            TransferStep::Outcome(outcome) => {
                if let Some(transfer) = &mut call.transfer {
                    transfer.report(outcome);
                }
                self.services
                    .plane
                    .calls()
                    .tell(&call.id, event_of(outcome));
            }
            TransferStep::Hangup => call.state_machine.handle_input(Input::Transferred, now),
        }
    }

    /// Starts or stops ringback for the peer, if the request wants ringback.
    fn set_ringback(&mut self, slot: Slot, rings: bool) {
        let call = self.calls.get_mut(slot);
        let transfer = call.and_then(|call| call.transfer.as_ref());
        if let Some(tone) = transfer.and_then(|transfer| transfer.request.dialtone) {
            let signal = rings.then_some(ringback(tone));
            self.with_leg(slot, |media, leg| media.signal(leg, Toward::Peer, signal));
        }
    }
}

/// The call event for an outcome.
fn event_of(outcome: TransferOutcome) -> CallEvent {
    CallEvent::Transfer(match outcome {
        TransferOutcome::Completed | TransferOutcome::CallEnded => Step::Completed,
        TransferOutcome::CallGone
        | TransferOutcome::Refused(_)
        | TransferOutcome::Unanswered
        | TransferOutcome::Failed(_)
        | TransferOutcome::Unsubscribed
        | TransferOutcome::TimedOut => Step::Failed,
    })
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
