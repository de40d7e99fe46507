//! Checks by OPTIONS in the dialog whether a peer that sends no media is still there.

use std::time::{Duration, Instant};

use tandem_call::Input;
use tandem_model::ReasonCode;
use tandem_rtp_proto::sdp::Direction;
use tandem_sip_proto::{DialogRequest, Endpoint, Message, Method};

use crate::gateway::Gateway;
use crate::live::{LiveCall, Side, Slot};

impl Gateway {
    /// No media came for this long.
    pub(crate) fn media_silent(
        &mut self,
        slot: Slot,
        silence: Duration,
        endpoint: &mut Endpoint,
        now: Instant,
    ) {
        let Some(call) = self.calls.get_mut(slot) else {
            return;
        };
        // Before the ACK, the ACK timeout ends the call.
        let is_unconfirmed = match &call.side {
            Side::Inbound(inbound) => {
                let first = inbound.invite.as_ref();
                first.is_some_and(|first| self.slot_by_invite.contains_key(first))
            }
            Side::Outbound(_) => false,
        };
        if is_unconfirmed {
            return;
        }
        let stream = call.media.stream.as_ref();
        if stream.is_some_and(|stream| stream.direction == Direction::SendRecv) {
            let calls = self.services.plane.calls();
            calls.update(&call.id, |record| record.notice(ReasonCode::NoMedia));
        }
        if !call.media.liveness.media_silent(silence, now) {
            return;
        }
        let options = DialogRequest {
            method: Method::Options,
            headers: vec![("Accept".to_owned(), "application/sdp".to_owned())],
            body: None,
        };
        // If too many requests are pending, OPTIONS is not sent, and a response to one of the others counts in its
        // place.
        let _ = call.ask(options, endpoint, now);
        self.drive(slot, endpoint, now);
    }

    /// Media comes again.
    pub(crate) fn media_returned(&mut self, slot: Slot) {
        if let Some(call) = self.calls.get_mut(slot) {
            call.media.liveness.media_returned();
        }
    }

    /// Ends a call whose peer has not answered in time.
    pub(crate) fn liveness_due(&mut self, slot: Slot, now: Instant) {
        if let Some(call) = self.calls.get_mut(slot)
            && call.media.liveness.handle_timeout(now)
        {
            call.state_machine.handle_input(Input::MediaTimedOut, now);
        }
    }
}

impl LiveCall {
    /// Handles the response to our OPTIONS. Every status shows that the peer is there, except 408 and 481: the peer
    /// does not know the call.
    pub(crate) fn handle_options_response(&mut self, answer: &Message, now: Instant) {
        if matches!(answer.status(), 408 | 481) {
            self.state_machine.handle_input(Input::MediaTimedOut, now);
        }
    }
}
