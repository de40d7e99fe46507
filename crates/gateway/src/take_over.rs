//! Call replacement (RFC 3891): the sender of an INVITE with Replaces takes over a call, and the old peer gets BYE.

use std::net::SocketAddr;
use std::time::Instant;

use tandem_call::{Input, NotReplaced, ReplacesTarget};
use tandem_model::ReasonCode;
use tandem_rtp_proto::Trust;
use tandem_rtp_proto::sdp::{AudioStream, Session as Description};
use tandem_sip_proto::{ALLOW, Dialog, DialogClient, Endpoint, Message, Replaces, Reply};

use crate::authority::Claimant;
use crate::dialog_tags::named_call;
use crate::gateway::Gateway;
use crate::header_filter::HeaderFilter;
use crate::headers;
use crate::intake::{Intake, Refused};
use crate::live::{LiveCall, Side, Slot};
use crate::offer::{accept_offer, session};
use crate::outgoing::owner;
use crate::remote_headers::RemoteHeaders;
use crate::session::Session;

/// How many ended calls are remembered, so that a late INVITE with Replaces gets 603 in place of 481.
pub(crate) const MAX_ENDED: usize = 1024;

/// The parts of an INVITE that replace those of the existing call.
struct Replacement {
    dialog: Dialog,
    session: Session,
    description: Description,
    /// Absent if the INVITE had no offer: the ACK brings the answer.
    stream: Option<AudioStream>,
    /// Our media address as advertised to the new peer.
    local: SocketAddr,
    /// The SDP of our 200.
    body: String,
}

/// Whether a request has a `Replaces` field.
pub(crate) fn has_replaces(request: &Message) -> bool {
    request.header_by_text(b"Replaces").is_some()
}

impl Gateway {
    /// Handles an INVITE with Replaces.
    pub(crate) fn take_over(&mut self, intake: &Intake<'_>, endpoint: &mut Endpoint, now: Instant) {
        let (slot, replaces) = match self.find_replaced(intake.invite) {
            Ok(found) => found,
            Err(refused) => return self.refuse(intake, None, &refused, endpoint, now),
        };
        let claimant = Claimant::of_replaces(&self.services, intake.flow, &replaces.to_tag);
        let is_transfer = claimant.is_own_transfer(intake.invite, &endpoint.refused_networks());
        let has_authority = is_transfer || claimant.controls(&self.calls[slot]);
        if !has_authority && !self.authenticate_or_refuse(slot, intake, endpoint, now) {
            tracing::debug!(call = %self.calls[slot].id, "an INVITE with Replaces lacks the authority");
            return;
        }
        match self.prepare_replacement(slot, intake) {
            Ok(replacement) => {
                // Any other new peer has proved to be the account, which so stays liable for the call.
                if is_transfer {
                    self.services.release_account(&mut self.calls[slot]);
                }
                self.replace(slot, replacement, intake, endpoint, now);
            }
            Err(refused) => self.refuse(intake, None, &refused, endpoint, now),
        }
    }

    /// The call to replace, and the field that names it.
    fn find_replaced(&mut self, invite: &Message) -> Result<(Slot, Replaces), Refused> {
        let broken = || Refused::new(400, ReasonCode::ProtocolError);
        let fields = invite.all_headers();
        let mut fields = fields.filter(|(name, _)| name.eq_ignore_ascii_case(b"Replaces"));
        let (field, more) = (fields.next(), fields.next());
        let value = field.filter(|_| more.is_none()).map(|(_, value)| value);
        let replaces = Replaces::parse(value.ok_or_else(broken)?).map_err(|_| broken())?;
        let (slot, target) = self.replaces_target(&replaces);
        let checked = target.check_replace(replaces.is_early_only);
        checked.map_err(|why| match why {
            NotReplaced::NoDialog => Refused::new(481, ReasonCode::ReplacesUnknown),
            NotReplaced::Ended => Refused::new(603, ReasonCode::ReplacesUnknown),
            NotReplaced::Answered => Refused::new(486, ReasonCode::ReplacesAnswered),
            NotReplaced::TooEarly => {
                Refused::new(500, ReasonCode::ReplacesUnknown).with("Retry-After", "1")
            }
        })?;
        let slot = slot.ok_or_else(|| Refused::new(481, ReasonCode::ReplacesUnknown))?;
        Ok((slot, replaces))
    }

    /// The call that a `Replaces` names, and whether it can be replaced.
    fn replaces_target(&mut self, replaces: &Replaces) -> (Option<Slot>, ReplacesTarget) {
        let id = named_call(&replaces.to_tag);
        // The id alone names the call too: applications read it from `sip.callID`. It gives no authority.
        if id.as_bytes() != replaces.to_tag && !self.services.tags().has_secret(&replaces.to_tag) {
            return (None, ReplacesTarget::Unknown);
        }
        let Some(slot) = self.slot_by_id.get(id).copied() else {
            let has_ended = self.ended.iter().any(|(_, ended)| ended.as_str() == id);
            return match has_ended {
                true => (None, ReplacesTarget::Ended),
                false => (None, ReplacesTarget::Unknown),
            };
        };
        let Some(call) = self.calls.get_mut(slot) else {
            return (None, ReplacesTarget::Unknown);
        };
        if call.sip_call_id() != replaces.call_id || !call.has_remote_tag(&replaces.from_tag) {
            return (None, ReplacesTarget::Unknown);
        }
        let is_settled = match &call.side {
            Side::Inbound(inbound) => inbound
                .invite
                .is_none_or(|first| !self.slot_by_invite.contains_key(&first)),
            Side::Outbound(_) => true,
        };
        let target = match (&call.side, call.state_machine.is_answered()) {
            (Side::Inbound(_), false) => ReplacesTarget::RingingInbound,
            (Side::Outbound(_), false) => ReplacesTarget::RingingOutbound,
            (_, true) if !is_settled => ReplacesTarget::Unconfirmed,
            (_, true) => ReplacesTarget::Confirmed,
        };
        (Some(slot), target)
    }

    /// Whether the INVITE has the password of the call's account or trunk. On `false`, it has been challenged or refused.
    fn authenticate_or_refuse(
        &mut self,
        slot: Slot,
        intake: &Intake<'_>,
        endpoint: &mut Endpoint,
        now: Instant,
    ) -> bool {
        let call = &self.calls[slot];
        if let Some(account) = call.facts.account.clone() {
            let sender = (intake.tx, intake.flow);
            return self.verify_account_or_refuse(&account, intake.invite, sender, endpoint, now);
        }
        if let Some((auth, trunk)) = self.services.credentials(call) {
            return self.authenticate(intake, None, (&auth, trunk.as_ref()), endpoint, now);
        }
        let refused = Refused::new(403, ReasonCode::SourceNotAllowed);
        self.refuse(intake, None, &refused, endpoint, now);
        false
    }

    /// Reads the INVITE without changing the call.
    fn prepare_replacement(
        &mut self,
        slot: Slot,
        intake: &Intake<'_>,
    ) -> Result<Replacement, Refused> {
        let timer = self.session_timer(intake)?;
        let gone = || Refused::new(481, ReasonCode::ReplacesUnknown);
        let call = self.calls.get_mut(slot).ok_or_else(gone)?;
        let mut description = session(&call.media_options(), intake.flow.transport);
        let local = self
            .config
            .advertised_media_address(call.media.local, intake.flow);
        let (stream, body) = match intake.invite.session_description() {
            None => (None, description.offer(local).ok()),
            Some(offer) => {
                let stream = accept_offer(&mut description, &offer)?;
                (Some(stream), description.answer(local))
            }
        };
        // The shared port finds a call by its signalled address, which WebRTC media does not have.
        if description.webrtc().is_some() && self.services.media.is_shared_port(local.port()) {
            return Err(Refused::new(488, ReasonCode::NoCommonCrypto));
        }
        let tag = self.services.tags().of(call.id.as_str());
        let dialog = Dialog::uas(intake.invite, &tag, intake.flow);
        Ok(Replacement {
            dialog: dialog
                .map_err(|_| Refused::new(400, ReasonCode::ProtocolError))?
                .with_host_name(self.config.host_name(call.options(), intake.flow)),
            session: timer,
            description,
            stream,
            local,
            body: body.unwrap_or_default(),
        })
    }

    /// Sends BYE to the old peer, or CANCEL if it was still ringing, and 200 to the new one. Participant, media leg and
    /// record stay.
    fn replace(
        &mut self,
        slot: Slot,
        replacement: Replacement,
        intake: &Intake<'_>,
        endpoint: &mut Endpoint,
        now: Instant,
    ) {
        let dialog = replacement
            .dialog
            .with_refused_networks(endpoint.refused_networks());
        self.open_leg(slot);
        self.hang_up(slot, ReasonCode::Replaced, endpoint, now);
        let Some(call) = self.calls.get_mut(slot) else {
            return;
        };
        self.services.capture.end(call.sip_call_id());
        self.services.end_transfer(call);
        let was_answered = call.state_machine.is_answered();
        call.requests = DialogClient::new(owner(slot), None, rand::random());
        call.referral = None;
        call.flow = intake.flow;
        call.peer_addresses.clear();
        call.has_sought_peer = false;
        call.media.trust = Trust::Unconfirmed;
        self.services.trust_peer(call);
        call.facts.remote_headers = RemoteHeaders::of(intake.invite);
        call.session = replacement.session;
        call.media.session = replacement.description;
        call.media.offer = None;
        call.media.local = replacement.local;
        match &mut call.side {
            Side::Inbound(inbound) => {
                inbound.dialog = dialog;
                inbound.invite = Some(intake.tx);
                // The 200 follows at once, without provisional responses.
                inbound.reliable = None;
            }
            Side::Outbound(outbound) => outbound.continue_in(dialog, endpoint, now),
        }
        call.pin_dialog_of_phone();
        self.slot_by_invite.insert(intake.tx, slot);
        self.services.peer_changed(call, replacement.stream);
        let timer = call.session.begin(now);
        let contact = call.contact();
        let tag = self.services.tags().of(call.id.as_str());
        let mut reply = Reply::new(200)
            .to_tag(&tag)
            .header("Contact", &contact)
            .header("Allow", ALLOW)
            .header("Supported", crate::SUPPORTED)
            .body("application/sdp", replacement.body.as_bytes());
        for (name, value) in &timer {
            reply = reply.header(name, value);
        }
        endpoint.respond(intake.tx, &reply, now);
        if !was_answered {
            call.final_status = 200;
            call.state_machine.handle_input(Input::Answered, now);
        }
        self.drive(slot, endpoint, now);
    }
}

impl crate::Services {
    /// Updates trace, record, attributes and media of a call that has a new peer.
    fn peer_changed(&self, call: &mut LiveCall, stream: Option<AudioStream>) {
        self.capture.begin(call.sip_call_id());
        let sip_call_id = headers::text(call.sip_call_id());
        let flow = call.flow;
        self.plane.calls().update(&call.id, |record| {
            record.continues_as(sip_call_id.clone());
            record.parties.source = flow.peer;
            record.parties.transport = flow.transport.as_str();
        });
        let remote_tag = call.dialog().map(|dialog| dialog.remote_tag().to_vec());
        let filter = HeaderFilter::of_call(self, call);
        let shown = filter.dialog_attributes(call.sip_call_id(), &remote_tag.unwrap_or_default());
        // An empty value removes that of the former peer.
        let known = ["sip.callIDFull", "sip.callTag"]
            .map(|name| (name, shown.get(name).map_or("", |value| &**value)));
        self.set_attributes(call, &known);
        match stream {
            Some(stream) => self.apply_stream(call, stream),
            None => call.media.stream = None,
        }
    }
}
