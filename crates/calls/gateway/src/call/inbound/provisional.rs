//! The 180 and 183 responses to the INVITE of an inbound call, which may be reliable (RFC 3262).

use std::time::Instant;

use tandem_call::{Input, RingOutcome};
use tandem_sip_proto::{ALLOW, Endpoint, Flow, Message, Reliable, ReliableDue, Reply};

use crate::call::Inbound;
use crate::sip::headers;

/// The 183 with which a caller hears the early media of its callee (RFC 3960 §3). No 180 follows it, because the caller would
/// return to its own ringback.
pub(in crate::call) struct EarlyAnswer {
    /// The SDP answer, which the 200 repeats.
    description: String,
    /// The network of the caller lets only early media through that `P-Early-Media` announces (RFC 5009).
    is_gated: bool,
    is_sent: bool,
    /// The callee has answered, and the 200 waits for the PRACK.
    has_deferred_answer: bool,
}

impl EarlyAnswer {
    pub(super) fn new(description: String, is_gated: bool) -> Self {
        Self {
            description,
            is_gated,
            is_sent: false,
            has_deferred_answer: false,
        }
    }
}

impl Inbound {
    /// Sends 180, or the 183 of early media. A reliable one is only sent when the last one was acknowledged.
    pub(in crate::call) fn ring(&mut self, flow: Flow, endpoint: &mut Endpoint, now: Instant) {
        // A browser takes each repetition for a new answer, so only a 183 that may be lost is repeated.
        let arrives = self.reliable.is_some() || flow.transport.is_reliable();
        if arrives && self.sent_description().is_some() {
            return;
        }
        // The `RSeq`. `None`: the response is not reliable. `Some(None)`: no reliable one may be sent now.
        let number = match self.reliable.as_mut().map(|reliable| reliable.next(now)) {
            None => None,
            Some(Some(number)) => Some(number),
            Some(None) => return,
        };
        if let Some(early) = &mut self.early {
            early.is_sent = true;
        }
        self.respond_ringing(number, flow, endpoint, now);
    }

    /// Sends 183 with this SDP answer from now on. Does nothing the second time.
    pub(super) fn answer_early(
        &mut self,
        early: EarlyAnswer,
        flow: Flow,
        endpoint: &mut Endpoint,
        now: Instant,
    ) {
        if self.early.is_none() {
            self.early = Some(Box::new(early));
            self.ring(flow, endpoint, now);
        }
    }

    /// Defers the 200 if it must wait for the PRACK of a response with SDP (RFC 3262 §3), and returns whether it does.
    /// [`Self::after_prack`] then resumes it.
    pub(in crate::call) fn defer_answer(&mut self) -> bool {
        let awaits_prack = self.poll_timeout().is_some();
        let Some(early) = &mut self.early else {
            return false;
        };
        early.has_deferred_answer = early.is_sent && awaits_prack;
        early.has_deferred_answer
    }

    /// Continues after a PRACK: returns the input for a deferred 200, or else sends a 183 that has waited.
    pub(super) fn after_prack(
        &mut self,
        flow: Flow,
        endpoint: &mut Endpoint,
        now: Instant,
    ) -> Option<Input> {
        if std::mem::take(&mut self.early.as_mut()?.has_deferred_answer) {
            return Some(Input::Rung(RingOutcome::Answered));
        }
        self.ring(flow, endpoint, now);
        None
    }

    /// Sends 180 to a peer that has taken the caller's place. Returns an answer that has waited for the caller's PRACK.
    pub(in crate::call) fn ring_anew(
        &mut self,
        flow: Flow,
        endpoint: &mut Endpoint,
        now: Instant,
    ) -> Option<Input> {
        let early = self.early.take().filter(|early| early.has_deferred_answer);
        self.ring(flow, endpoint, now);
        early.map(|_| Input::Rung(RingOutcome::Answered))
    }

    fn sent_description(&self) -> Option<&str> {
        let early = self.early.as_ref().filter(|early| early.is_sent)?;
        Some(&early.description)
    }

    /// Whether a PRACK acknowledges our last 180 (RFC 3262 §3).
    pub(super) fn confirm_ringing(&mut self, prack: &Message) -> bool {
        self.reliable
            .as_mut()
            .is_some_and(|reliable| reliable.confirm(prack))
    }

    /// Stops repeating the 180, because the final response is sent.
    pub(super) fn stop_ringing(&mut self) {
        self.early = None;
        if let Some(reliable) = &mut self.reliable {
            reliable.settle();
        }
    }

    /// Retransmits an unacknowledged 180. Returns the input that ends the call if no PRACK comes (RFC 3262 §3).
    pub(in crate::call) fn handle_timeout(
        &mut self,
        flow: Flow,
        endpoint: &mut Endpoint,
        now: Instant,
    ) -> Option<Input> {
        let reliable = self.reliable.as_mut()?;
        let number = reliable.last();
        match reliable.handle_timeout(now)? {
            ReliableDue::Repeat => {
                self.respond_ringing(Some(number), flow, endpoint, now);
                None
            }
            ReliableDue::GaveUp => Some(Input::AckTimedOut),
        }
    }

    pub(in crate::call) fn poll_timeout(&self) -> Option<Instant> {
        self.reliable.as_ref().and_then(Reliable::poll_timeout)
    }

    /// Sends 180 or 183, with this `RSeq` if it is reliable.
    fn respond_ringing(
        &self,
        number: Option<u32>,
        flow: Flow,
        endpoint: &mut Endpoint,
        now: Instant,
    ) {
        let Some(invite) = self.invite else { return };
        let contact = self.dialog.contact(flow);
        let number = number.map(|number| number.to_string());
        let tag = headers::text(self.dialog.local_tag());
        let reply = match self.sent_description() {
            Some(description) => Reply::new(183).body("application/sdp", description.as_bytes()),
            None => Reply::new(180),
        };
        let mut reply = reply.to_tag(&tag).header("Contact", &contact);
        if self
            .early
            .as_ref()
            .is_some_and(|early| early.is_sent && early.is_gated)
        {
            reply = reply.header("P-Early-Media", "sendonly");
        }
        // UPDATE may follow a reliable response only (RFC 3311 §5.1).
        if let Some(number) = &number {
            let reliable = reply.header("Allow", ALLOW).header("Require", "100rel");
            reply = reliable.header("RSeq", number);
        }
        endpoint.respond(invite, &reply, now);
    }
}
