//! Requests inside a dialog.

use std::time::Instant;

use tandem_call::Input;
use tandem_call_log::CallEvent;
use tandem_model::ReasonCode;
use tandem_rooms::Data;
use tandem_rtp_proto::DialString;
use tandem_sip_proto::{
    DTMF_BODIES, DialogError, DtmfInfoError, Endpoint, Flow, Message, Method, Reply, ServerTx,
    dtmf_from_info,
};
use tandem_telemetry::spans;

use crate::dialog_tags::named_call;
use crate::dtmf::DtmfSource;
use crate::gateway::Gateway;
use crate::headers;
use crate::live::{LiveCall, RoomParticipant, Side, Slot};
use crate::offer::accept_offer;

impl Gateway {
    /// The call whose tag a request has in `To`.
    fn slot_by_to_tag(&self, request: &Message) -> Option<Slot> {
        let to = request.to().ok()?;
        self.slot_by_id.get(named_call(to.tag()?)).copied()
    }

    /// Finds the call of a request, and takes over the request's CSeq. Refuses the request if it belongs to no call, or
    /// does not come from the call's peer.
    pub(crate) fn find_or_refuse(
        &mut self,
        request: &Message,
        (tx, flow): (ServerTx, Flow),
        endpoint: &mut Endpoint,
        now: Instant,
    ) -> Option<Slot> {
        let slot = self.slot_by_to_tag(request);
        let Some((slot, call)) = slot.and_then(|slot| Some((slot, self.calls.get_mut(slot)?)))
        else {
            let why = refusal_for(DialogError::Elsewhere);
            Self::refuse_request(tx, why, &[], endpoint, now);
            return None;
        };
        if call.dialog_of(request).is_some()
            && !self.verify_peer_or_refuse(slot, request, (tx, flow), endpoint, now)
        {
            return None;
        }
        let call = self.calls.get_mut(slot)?;
        if let Err(error) = call.accept(request, flow) {
            // The request is forged, or the peer has lost its tag: worth a notice in the record.
            let why = refusal_for(error);
            let calls = self.services.plane.calls();
            calls.update(&call.id, |record| record.notice(why.1));
            Self::refuse_request(tx, why, &[], endpoint, now);
            return None;
        }
        call.media.liveness.signalled(now);
        self.services.note_repair(&call.id, request);
        Some(slot)
    }

    /// Refuses an in-dialog request with this status and reason.
    pub(crate) fn refuse_request(
        tx: ServerTx,
        (status, reason): (u16, ReasonCode),
        fields: &[(&str, &str)],
        endpoint: &mut Endpoint,
        now: Instant,
    ) {
        let text = headers::reason(status, reason);
        let mut reply = Reply::new(status).header("Reason", &text);
        for (name, value) in fields {
            reply = reply.header(name, value);
        }
        endpoint.respond(tx, &reply, now);
    }

    /// Records the peer's reason for ending a call.
    pub(crate) fn remember_peer_reason(&mut self, slot: Slot, message: &Message) {
        let said = headers::peer_reason(message);
        if let (Some(said), Some(call)) = (said, self.calls.get_mut(slot)) {
            let calls = self.services.plane.calls();
            calls.update(&call.id, |record| record.peer_reason = Some(said));
        }
    }

    /// Handles BYE, which ends the call even before the answer (RFC 3261 §15.1.2).
    pub(crate) fn handle_bye(
        &mut self,
        tx: ServerTx,
        bye: &Message,
        flow: Flow,
        endpoint: &mut Endpoint,
        now: Instant,
    ) {
        let Some(slot) = self.find_or_refuse(bye, (tx, flow), endpoint, now) else {
            return;
        };
        let call = self.calls.get_mut(slot);
        let _ending = call.map(|call| spans::bye(call.spans.call(), "peer"));
        endpoint.respond(tx, &Reply::new(200), now);
        self.remember_peer_reason(slot, bye);
        self.feed(slot, Input::Bye, endpoint, now);
    }

    /// Handles INFO, which carries a DTMF key (RFC 6086).
    pub(crate) fn handle_info(
        &mut self,
        tx: ServerTx,
        info: &Message,
        flow: Flow,
        endpoint: &mut Endpoint,
        now: Instant,
    ) {
        let Some(slot) = self.find_or_refuse(info, (tx, flow), endpoint, now) else {
            return;
        };
        let key = match dtmf_from_info(info) {
            Ok(key) => key,
            Err(DtmfInfoError::OtherBody) => {
                let why = (415, ReasonCode::BadRequest);
                let fields = [("Accept", DTMF_BODIES)];
                return Self::refuse_request(tx, why, &fields, endpoint, now);
            }
            Err(DtmfInfoError::Unreadable) => {
                let why = (400, ReasonCode::BadRequest);
                return Self::refuse_request(tx, why, &[], endpoint, now);
            }
        };
        endpoint.respond(tx, &Reply::new(200), now);
        if let Some(key) = key {
            self.handle_key(slot, (DtmfSource::Info, key), endpoint, now);
        }
    }

    /// Handles a DTMF key that arrived in this way.
    pub(crate) fn handle_key(
        &mut self,
        slot: Slot,
        (source, key): (DtmfSource, char),
        endpoint: &mut Endpoint,
        now: Instant,
    ) {
        let call = self.calls.get_mut(slot);
        if let Some(call) = call
            && call.dtmf.register_press(source, key, now)
        {
            // Before the call is in a room, keys belong to its PIN.
            match &call.participant {
                Some(RoomParticipant::Local(handle)) => {
                    self.services.rooms.send(handle, Data::key(key));
                }
                Some(RoomParticipant::Remote(participant)) => participant.send_key(key),
                Some(RoomParticipant::Removed(_)) | None => {}
            }
            if call.participant.is_some() {
                self.services
                    .plane
                    .calls()
                    .tell(&call.id, CallEvent::Dtmf(key));
            }
            self.feed(slot, Input::Digit(key), endpoint, now);
        }
    }

    /// Plays a key that another participant has sent.
    pub(crate) fn play_key(&mut self, slot: Slot, key: char) {
        if let Ok(keys) = DialString::parse(key.encode_utf8(&mut [0; 4])) {
            self.with_leg(slot, |media, leg| media.dial(leg, keys));
        }
    }

    /// Handles a re-INVITE or UPDATE (RFC 3311) with a new offer (RFC 3264 §8): hold, resume, another address or codec.
    /// A re-INVITE without an offer gets ours.
    pub(crate) fn handle_reinvite(
        &mut self,
        tx: ServerTx,
        invite: &Message,
        flow: Flow,
        endpoint: &mut Endpoint,
        now: Instant,
    ) {
        let Some(slot) = self.find_or_refuse(invite, (tx, flow), endpoint, now) else {
            return;
        };
        let Some(call) = self.calls.get_mut(slot) else {
            let why = refusal_for(DialogError::Elsewhere);
            return Self::refuse_request(tx, why, &[], endpoint, now);
        };
        let is_settled = match &call.side {
            Side::Inbound(inbound) => {
                let first = inbound.invite;
                first.is_none_or(|first| !self.slot_by_invite.contains_key(&first))
            }
            Side::Outbound(_) => true,
        };
        if !call.state_machine.is_answered() && invite.method() == Method::Update {
            return self.handle_early_update(slot, tx, invite, endpoint, now);
        }
        if !call.state_machine.is_answered() || !is_settled {
            return Self::refuse_early(call, tx, endpoint, now);
        }
        if call.requests.is_inviting() {
            let why = (491, ReasonCode::RequestPending);
            return Self::refuse_request(tx, why, &[], endpoint, now);
        }
        let timer = match call.session.handle_refresh(invite, now) {
            Ok(fields) => fields,
            Err(least) => {
                let least = least.to_string();
                let (why, fields) = ((422, ReasonCode::SessionTooShort), [("Min-SE", &*least)]);
                return Self::refuse_request(tx, why, &fields, endpoint, now);
            }
        };
        if let Some(offer) = invite.session_description() {
            match accept_offer(&mut call.media.session, &offer) {
                Ok(stream) => self.services.apply_stream(call, stream),
                Err(refused) => {
                    let warning = refused.warning.unwrap_or_default();
                    let (why, fields) =
                        ((refused.status, refused.reason), [("Warning", &*warning)]);
                    return Self::refuse_request(tx, why, &fields, endpoint, now);
                }
            }
        }
        if invite.method() == Method::Invite {
            self.slot_by_invite.insert(tx, slot);
        }
        let described = call.refresh_dialog(invite, flow);
        let contact = call.contact();
        let mut reply = Reply::new(200)
            .header("Contact", &contact)
            .header("Allow", tandem_sip_proto::ALLOW)
            .header("Supported", crate::SUPPORTED);
        for (name, value) in &timer {
            reply = reply.header(name, value);
        }
        if let Some(described) = &described {
            reply = reply.body("application/sdp", described.as_bytes());
        }
        endpoint.respond(tx, &reply, now);
        self.drive(slot, endpoint, now);
    }
}

impl Gateway {
    /// Refuses an offer while the first one is pending (RFC 3261 §14.2, RFC 3311 §5.2): with 491 if the first one is
    /// ours, with 500 if it is the peer's.
    fn refuse_early(call: &LiveCall, tx: ServerTx, endpoint: &mut Endpoint, now: Instant) {
        let pending = |status| (status, ReasonCode::RequestPending);
        match &call.side {
            Side::Outbound(_) => Self::refuse_request(tx, pending(491), &[], endpoint, now),
            Side::Inbound(_) => {
                let fields = [("Retry-After", "1")];
                Self::refuse_request(tx, pending(500), &fields, endpoint, now);
            }
        }
    }

    /// Handles UPDATE before the answer (RFC 3311 §5.2): a new Contact, or an offer after ours was answered.
    fn handle_early_update(
        &mut self,
        slot: Slot,
        tx: ServerTx,
        update: &Message,
        endpoint: &mut Endpoint,
        now: Instant,
    ) {
        let Some(call) = self.calls.get_mut(slot) else {
            return Self::refuse_request(
                tx,
                refusal_for(DialogError::Elsewhere),
                &[],
                endpoint,
                now,
            );
        };
        let tag = update.from().ok().and_then(|from| from.tag());
        let tag = tag.unwrap_or_default();
        let mut described = None;
        if let Some(offer) = update.session_description() {
            let session = &mut call.media.session;
            let Side::Outbound(outbound) = &mut call.side else {
                return Self::refuse_early(call, tx, endpoint, now);
            };
            if session.agreed().is_none() {
                return Self::refuse_early(call, tx, endpoint, now);
            }
            outbound.note_early_update(tag, session);
            let stream = match accept_offer(session, &offer) {
                Ok(stream) => stream,
                Err(refused) => {
                    let warning = refused.warning.unwrap_or_default();
                    let why = (refused.status, refused.reason);
                    let fields = [("Warning", &*warning)];
                    return Self::refuse_request(tx, why, &fields, endpoint, now);
                }
            };
            described = session.answer(call.media.local);
            self.services.apply_stream(call, stream);
        }
        let flow = call.flow;
        let dialog = match &mut call.side {
            Side::Inbound(inbound) => Some(&mut inbound.dialog),
            Side::Outbound(outbound) => outbound.early(tag),
        };
        let contact = dialog.map(|dialog| {
            dialog.refresh(update);
            dialog.contact(flow)
        });
        let contact = contact.unwrap_or_default();
        let mut reply = Reply::new(200)
            .header("Contact", &contact)
            .header("Allow", tandem_sip_proto::ALLOW)
            .header("Supported", crate::SUPPORTED);
        if let Some(described) = &described {
            reply = reply.body("application/sdp", described.as_bytes());
        }
        endpoint.respond(tx, &reply, now);
        self.drive(slot, endpoint, now);
    }
}

/// Status and reason for a request that fits no dialog.
pub(crate) fn refusal_for(error: DialogError) -> (u16, ReasonCode) {
    let reason = match error {
        DialogError::Elsewhere => ReasonCode::NoDialog,
        DialogError::OutOfOrder => ReasonCode::OutOfOrder,
    };
    (error.status(), reason)
}

impl LiveCall {
    /// Updates the dialog from an accepted re-INVITE or UPDATE, and returns the SDP of its 2xx.
    fn refresh_dialog(&mut self, invite: &Message, flow: Flow) -> Option<String> {
        if let Some(dialog) = self.dialog() {
            dialog.refresh(invite);
            if dialog.move_to(flow) {
                self.flow = flow;
            }
        }
        let local = self.media.local;
        let session = &mut self.media.session;
        let is_offered = invite.session_description().is_some();
        match (is_offered, invite.method()) {
            (true, _) => session.answer(local),
            // The answer comes with the ACK (RFC 3261 §14.2).
            (false, Method::Invite) => session.offer(local).ok(),
            (false, _) => None,
        }
    }
}
