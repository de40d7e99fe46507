//! The re-INVITE that moves the peer of a restored call to this process (RFC 3261 §12.2, §14).

use std::time::Instant;

use tandem_call::{Call, Resumption, ResumptionStep};
use tandem_model::ReasonCode;
use tandem_rtp_io::Media;
use tandem_rtp_proto::sdp::SavedSession;
use tandem_sip_proto::{ALLOW, DialogRequest, Endpoint, Message, Method, glare_wait};
use tandem_telemetry::instruments;

use super::CallFailover;
use crate::gateway::Gateway;
use crate::live::{LiveCall, Slot};
use crate::session::Session;

/// The contents and the attempts of the re-INVITE.
pub(super) struct Reinvite {
    pub(super) attempts: Resumption,
    pub(super) session: SavedSession,
    pub(super) session_expires: Option<String>,
}

impl CallFailover {
    pub(crate) fn poll_timeout(&self) -> Option<Instant> {
        Some(self.reinvite.as_ref()?.attempts.poll_timeout())
    }

    /// A re-INVITE of the call got no response.
    pub(crate) fn reinvite_failed(&mut self, now: Instant) {
        if let Some(reinvite) = &mut self.reinvite {
            reinvite.attempts.failed(now);
        }
    }
}

impl Gateway {
    /// Takes the next step of a take-over, if the call is in one.
    pub(crate) fn resume_due(&mut self, slot: Slot, endpoint: &mut Endpoint, now: Instant) {
        let Some(call) = self.calls.get_mut(slot) else {
            return;
        };
        let Some(reinvite) = &mut call.failover.reinvite else {
            return;
        };
        // The peer's own offer counts, too: phones send one after they have lost their connection.
        if call.media.stream.is_some() {
            return self.complete_take_over(slot, now);
        }
        let has_dialog = match reinvite.attempts.poll_step(now) {
            None => return,
            Some(ResumptionStep::GiveUp { has_dialog }) => has_dialog,
            Some(ResumptionStep::Invite) => {
                if call
                    .moving_invite()
                    .is_some_and(|invite| call.ask(invite, endpoint, now))
                {
                    return;
                }
                true
            }
        };
        instruments::failover_call("failed");
        if self
            .services
            .coordination
            .replication()
            .is_contested(&call.id)
        {
            self.services.coordination.copies().give_back(&call.id);
            return self.drop_call(slot, ReasonCode::TakenOver, endpoint, now);
        }
        if has_dialog {
            self.hang_up(slot, ReasonCode::NodeLost, endpoint, now);
        }
        self.drop_call(slot, ReasonCode::NodeLost, endpoint, now);
    }

    /// Enters the room only now, so that a call that has ended, or that stays with its former owner, never appears there.
    fn complete_take_over(&mut self, slot: Slot, now: Instant) {
        instruments::failover_call("resumed");
        self.notice(slot, ReasonCode::TakenOver);
        self.with_leg(slot, Media::start);
        let call = &mut self.calls[slot];
        call.failover.reinvite = None;
        self.services.resume_usage(call);
        self.services.coordination.copies().confirm(&call.id);
        if let (None, Call::Inbound(inbound)) = (&call.failover.entry, &mut call.state_machine) {
            inbound.ask_pin();
        } else if let Some(input) = self.enter(slot) {
            self.calls[slot].state_machine.handle_input(input, now);
        }
    }
}

impl crate::Services {
    /// Handles the final response to a re-INVITE, after its SDP was applied. Returns whether it was that of a take-over.
    pub(crate) fn resume_answered(
        &self,
        call: &mut LiveCall,
        response: &Message,
        now: Instant,
    ) -> bool {
        let is_caller = call.dialog().is_some_and(|dialog| dialog.is_caller());
        let Some(reinvite) = &mut call.failover.reinvite else {
            return false;
        };
        // Even after a refusal, the peer takes the former owner's CSeq numbers for out of order.
        self.coordination.copies().confirm(&call.id);
        match call.media.stream {
            Some(_) => call.session = Session::of_answer(response, now),
            None => reinvite.attempts.refused(
                response.status(),
                glare_wait(is_caller, rand::random()),
                now,
            ),
        }
        true
    }
}

impl LiveCall {
    /// Makes the offer with this node's media address. `None` without an RTP port.
    fn moving_invite(&mut self) -> Option<DialogRequest> {
        let reinvite = self
            .failover
            .reinvite
            .as_ref()
            .filter(|_| self.media.leg.is_some())?;
        let (session, offer) = reinvite.session.resume(self.media.local)?;
        self.media.session = session;
        let expires = reinvite
            .session_expires
            .as_deref()
            .map(|value| ("Session-Expires", value));
        let headers = [("Allow", ALLOW), ("Supported", "timer, replaces")]
            .into_iter()
            .chain(expires);
        Some(DialogRequest {
            method: Method::Invite,
            headers: headers
                .map(|(name, value)| (name.to_owned(), value.to_owned()))
                .collect(),
            body: Some(("application/sdp", offer.into())),
        })
    }
}
