//! Inbound call handling.

use std::time::Instant;

use tandem_call::{Input, PinCheck};
use tandem_call_log::VerdictRecord;
use tandem_dispatch::{Entry, PinInput, PseudonymKey, Verdict, entry};
use tandem_model::ReasonCode;
use tandem_rooms::Cluster;
use tandem_sip_proto::{
    ALLOW, Endpoint, Flow, Message, Reliable, ReliableDue, Reply, ServerTx, Transport,
};
use tandem_telemetry::spans;

use crate::call_spans::note_decision;
use crate::gateway::Gateway;
use crate::header_filter::HeaderFilter;
use crate::live::{Inbound, LiveCall, Side, Slot};
use crate::media_peer::is_admitted;
use crate::offer::reason_of;
use crate::room_suffix::local_room_suffix;
use crate::{headers, record};

impl Gateway {
    /// Sends 180. A reliable one is only sent when the last one was acknowledged.
    pub(crate) fn ring(&mut self, slot: Slot, endpoint: &mut Endpoint, now: Instant) {
        let Some(call) = self.calls.get_mut(slot) else {
            return;
        };
        match call.reliable().map(|reliable| reliable.next(now)) {
            None => call.respond_ringing(None, endpoint, now),
            Some(Some(number)) => call.respond_ringing(Some(number), endpoint, now),
            Some(None) => {}
        }
    }

    /// Retransmits an unacknowledged 180, or ends the call (RFC 3262 §3).
    pub(crate) fn reliable_due(&mut self, slot: Slot, endpoint: &mut Endpoint, now: Instant) {
        let Some(call) = self.calls.get_mut(slot) else {
            return;
        };
        let Some(reliable) = call.reliable() else {
            return;
        };
        let number = reliable.last();
        match reliable.handle_timeout(now) {
            None => {}
            Some(ReliableDue::Repeat) => call.respond_ringing(Some(number), endpoint, now),
            Some(ReliableDue::GaveUp) => call.state_machine.handle_input(Input::AckTimedOut, now),
        }
    }

    /// Handles PRACK, which acknowledges a 180 (RFC 3262 §3).
    pub(crate) fn handle_prack(
        &mut self,
        tx: ServerTx,
        prack: &Message,
        flow: Flow,
        endpoint: &mut Endpoint,
        now: Instant,
    ) {
        let Some(slot) = self.find_or_refuse(prack, (tx, flow), endpoint, now) else {
            return;
        };
        let call = self.calls.get_mut(slot);
        let reliable = call.and_then(|call| call.reliable());
        match reliable.is_some_and(|reliable| reliable.confirm(prack)) {
            true => endpoint.respond(tx, &Reply::new(200), now),
            false => {
                let why = (481, ReasonCode::NoDialog);
                Self::refuse_request(tx, why, &[], endpoint, now);
            }
        }
        self.drive(slot, endpoint, now);
    }

    pub(crate) fn answer(&mut self, slot: Slot, endpoint: &mut Endpoint, now: Instant) {
        self.open_leg(slot);
        let Some(call) = self.calls.get_mut(slot) else {
            return;
        };
        let Some(invite) = call.invite() else { return };
        let fields = self.services.fields(call, true);
        let timer = call.session.begin(now);
        let tag = call.local_tag();
        let contact = call.contact();
        let local = call.media.local;
        let session = &mut call.media.session;
        let described = call.media.offer.clone().or_else(|| session.answer(local));
        let described = described.unwrap_or_default();
        let mut reply = Reply::new(200)
            .to_tag(&tag)
            .header("Contact", &contact)
            .header("Allow", ALLOW)
            .header("Supported", crate::SUPPORTED)
            .body("application/sdp", described.as_bytes());
        for (name, value) in &timer {
            reply = reply.header(name, value);
        }
        for (name, value) in &fields {
            reply = reply.header(name, value);
        }
        if call.flow.transport == Transport::Udp && !is_admitted(call) {
            reply = reply.repeated_rarely();
        }
        endpoint.respond(invite, &reply, now);
        call.final_status = 200;
        if !self.edge.is_replaceable(slot) {
            self.unconfirmed.insert(invite, now);
        }
        if let Some(reliable) = call.reliable() {
            reliable.settle();
        }
        // If the 200 has our offer, media starts with the answer in the ACK.
        if let Some(leg) = call.media.leg.filter(|_| call.media.stream.is_some()) {
            self.services.media.start(leg);
        }
        self.services.remember_answer(call, now);
    }

    pub(crate) fn refuse_call(
        &mut self,
        slot: Slot,
        status: u16,
        reason: ReasonCode,
        endpoint: &mut Endpoint,
        now: Instant,
    ) {
        let Some(call) = self.calls.get_mut(slot) else {
            return;
        };
        let Some(invite) = call.invite() else { return };
        let fields = self.services.closing_fields(call);
        let fields = headers::with_reason(fields, headers::reason(status, reason));
        let tag = call.local_tag();
        let mut reply = Reply::new(status).to_tag(&tag);
        for (name, value) in &fields {
            reply = reply.header(name, value);
        }
        endpoint.respond(invite, &reply, now);
        call.final_status = status;
    }

    /// Asks the matcher again, now with the PIN.
    pub(crate) fn check_pin(&mut self, slot: Slot, pin: Option<&str>) -> PinCheck {
        let Some(call) = self.calls.get_mut(slot) else {
            return PinCheck::Failed(ReasonCode::Internal);
        };
        let pin = pin.map_or(PinInput::Skipped, |pin| {
            PinInput::Entered(self.services.plane.vault().pin_tag(pin))
        });
        let Side::Inbound(inbound) = &call.side else {
            return PinCheck::Failed(ReasonCode::Internal);
        };
        let matcher = self.services.plane.matcher();
        let attempt = call.attempt(inbound, pin);
        let matching = spans::matching(call.spans.call());
        let decision = matcher.evaluate(&attempt).cloned();
        note_decision(&matching, &decision);
        self.services.plane.calls().update(&call.id, |record| {
            record.verdict = Some(VerdictRecord {
                pin,
                is_private: attempt.is_private,
                account: attempt.account.cloned(),
                ..record::verdict_record(&decision)
            });
        });
        match (decision.verdict, &mut call.side) {
            (Verdict::Enter(rule) | Verdict::AskPin(rule), Side::Inbound(inbound)) => {
                inbound.rule = rule;
                inbound.trunk = decision.trunk;
                // The rule of this PIN may hide a number that the first rule would have shown.
                let filter = HeaderFilter::of_call(&self.services, call);
                let from_headers = &mut call.facts.from_headers;
                from_headers.retain(|(name, value)| !filter.hides_attribute(name, value));
                call.facts
                    .from_headers
                    .push(headers::time_attribute("lk.sip.pinEnteredTime"));
                PinCheck::Opens
            }
            (Verdict::Refuse(_) | Verdict::Challenge, _) | (_, Side::Outbound(_)) => {
                PinCheck::Wrong
            }
        }
    }

    /// Handles the ACK of our 200. If the 200 had our offer, the ACK must bring the answer (RFC 3261 §13.2.2.4), else a
    /// new call ends. In a running call, only the peer may bring it.
    pub(crate) fn handle_ack(&mut self, slot: Slot, ack: &Message, flow: Flow) -> Option<Input> {
        let call = self.calls.get_mut(slot)?;
        self.services.note_repair(&call.id, ack);
        self.services.media_confirmed(call);
        if !call.media.session.is_offering() {
            return None;
        }
        if call.media.stream.is_some() && !self.services.knows(call, ack, flow.peer.ip()) {
            call.media.session.withdraw();
            let calls = self.services.plane.calls();
            calls.update(&call.id, |record| record.notice(ReasonCode::ForeignRequest));
            return None;
        }
        let stream = match call
            .media
            .session
            .take_answer(&ack.session_description().unwrap_or_default())
        {
            Ok(stream) => stream,
            Err(error) if call.media.stream.is_none() => {
                return Some(Input::HangupRequested(reason_of(&error)));
            }
            Err(_) => {
                // The session from before the re-INVITE continues.
                call.media.session.withdraw();
                return None;
            }
        };
        self.services.apply_stream(call, stream);
        if let Some(leg) = call.media.leg {
            self.services.media.start(leg);
        }
        None
    }
}

impl LiveCall {
    /// The provisional responses to its INVITE, if they are reliable.
    fn reliable(&mut self) -> Option<&mut Reliable> {
        match &mut self.side {
            Side::Inbound(inbound) => inbound.reliable.as_mut(),
            Side::Outbound(_) => None,
        }
    }

    /// The tag of the responses to its INVITE.
    fn local_tag(&mut self) -> Box<str> {
        let tag = self
            .dialog()
            .map(|dialog| headers::text(dialog.local_tag()));
        tag.unwrap_or_default()
    }

    /// Sends 180, with this `RSeq` if it is reliable.
    fn respond_ringing(&mut self, number: Option<u32>, endpoint: &mut Endpoint, now: Instant) {
        let Some(invite) = self.invite() else { return };
        let contact = self.contact();
        let number = number.map(|number| number.to_string());
        let tag = self.local_tag();
        let mut reply = Reply::new(180).to_tag(&tag).header("Contact", &contact);
        // UPDATE may follow a reliable response only (RFC 3311 §5.1).
        if let Some(number) = &number {
            let reliable = reply.header("Allow", ALLOW).header("Require", "100rel");
            reply = reliable.header("RSeq", number);
        }
        endpoint.respond(invite, &reply, now);
    }
}

/// The room and participant that the rule gives a call, without the attributes from header fields.
pub(crate) fn inbound_entry(
    cluster: &Cluster,
    key: &PseudonymKey,
    call: &LiveCall,
    inbound: &Inbound,
) -> Option<Entry> {
    let attempt = call.attempt(inbound, PinInput::NotAsked);
    let suffix = local_room_suffix(cluster, &inbound.rule, &attempt);
    let made = entry(
        &inbound.rule,
        inbound.trunk.as_deref(),
        &attempt,
        &call.facts.caller_host,
        &call.id,
        suffix,
        key,
    );
    let mut made = made.ok()?;
    if let Some(account) = &call.facts.account {
        made.present_account(account, &inbound.rule, &attempt);
    }
    Some(made)
}
