//! The 180 responses to the INVITE of an inbound call, which may be reliable (RFC 3262).

use std::time::Instant;

use tandem_call::Input;
use tandem_sip_proto::{ALLOW, Endpoint, Flow, Message, Reliable, ReliableDue, Reply};

use crate::call::Inbound;
use crate::sip::headers;

impl Inbound {
    /// Sends 180. A reliable one is only sent when the last one was acknowledged.
    pub(in crate::call) fn ring(&mut self, flow: Flow, endpoint: &mut Endpoint, now: Instant) {
        match self.reliable.as_mut().map(|reliable| reliable.next(now)) {
            None => self.respond_ringing(None, flow, endpoint, now),
            Some(Some(number)) => self.respond_ringing(Some(number), flow, endpoint, now),
            Some(None) => {}
        }
    }

    /// Whether a PRACK acknowledges our last 180 (RFC 3262 §3).
    pub(super) fn confirm_ringing(&mut self, prack: &Message) -> bool {
        self.reliable
            .as_mut()
            .is_some_and(|reliable| reliable.confirm(prack))
    }

    /// Stops repeating the 180, because the final response is sent.
    pub(super) fn stop_ringing(&mut self) {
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

    /// Sends 180, with this `RSeq` if it is reliable.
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
        let mut reply = Reply::new(180).to_tag(&tag).header("Contact", &contact);
        // UPDATE may follow a reliable response only (RFC 3311 §5.1).
        if let Some(number) = &number {
            let reliable = reply.header("Allow", ALLOW).header("Require", "100rel");
            reply = reliable.header("RSeq", number);
        }
        endpoint.respond(invite, &reply, now);
    }
}
