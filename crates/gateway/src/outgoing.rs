//! Outbound call handling.

mod owners;
mod responses;
mod resumed;

use std::net::IpAddr;
use std::time::{Duration, Instant};

use tandem_call::{Call, Input, Liveness, OutboundCall, OutboundConfig};
use tandem_coordination::outbound::{CallFailed, OutboundRequest};
use tandem_dispatch::Entry;
use tandem_model::{CallId, MediaEncryption, ReasonCode};
use tandem_rtp_io::Toward;
use tandem_rtp_proto::sdp::Session as Description;
use tandem_rtp_proto::{DialString, Trust};
use tandem_sip_io::Resolver;
use tandem_sip_proto::{
    Dialog, DialogClient, Endpoint, Flow, ForkingUac, Message, Uac, UacEvent, UacPolicy,
};
use tandem_telemetry::instruments;
use tracing::Span;

pub(crate) use self::owners::{owner, slot_of};
use crate::announcement::Announcement;
use crate::call_spans::CallSpans;
use crate::dtmf::DtmfFilter;
use crate::gateway::Gateway;
use crate::hold::CallHold;
use crate::invitation;
use crate::live::{CallMedia, Facts, LiveCall, Side, Slot, outbound_media};
use crate::login::outbound_login;
use crate::offer::session;
use crate::originate::{CallOrder, Placed, Requester};
use crate::outcome::failed;
use crate::redirect::Redirects;
use crate::refer::ReferTarget;
use crate::ringback::ringback;
use crate::session::Session;
use crate::{headers, record};

/// State of an outbound call.
pub(crate) struct Outbound {
    pub(crate) request: OutboundRequest,
    pub(crate) requester: Requester,
    pub(crate) resolver: Resolver,
    pub(crate) redirects: Redirects,
    /// The call whose peer requested this one by REFER.
    pub(crate) referrer: Option<Slot>,
    /// Addresses of the trunk. Empty once another peer has taken over the call.
    pub(crate) addresses: Vec<IpAddr>,
    sip_call_id: Box<[u8]>,
    stage: Stage,
    /// The tag of a callee that changed the session before the answer, and the session before that change. Another
    /// callee may answer, and continues with the earlier session.
    updated: Option<(Box<[u8]>, Box<Description>)>,
    /// Why the INVITE failed.
    pub(crate) failure: Option<CallFailed>,
}

/// The progress of the INVITE.
enum Stage {
    /// The callee's participant enters the room first.
    Waiting(Box<ForkingUac>, Vec<Flow>),
    /// The INVITE was sent.
    Calling(Box<ForkingUac>),
    /// The INVITE was answered.
    Talking(Box<Dialog>),
    Over,
}

impl Outbound {
    pub(crate) fn sip_call_id(&self) -> &[u8] {
        &self.sip_call_id
    }

    pub(crate) fn dialog(&mut self) -> Option<&mut Dialog> {
        match &mut self.stage {
            Stage::Talking(dialog) => Some(dialog),
            Stage::Waiting(..) | Stage::Calling(_) | Stage::Over => None,
        }
    }

    pub(crate) fn invite(&mut self) -> Option<&mut ForkingUac> {
        match &mut self.stage {
            Stage::Calling(uac) => Some(uac),
            Stage::Waiting(..) | Stage::Talking(_) | Stage::Over => None,
        }
    }

    /// The dialog of a request from a callee. Before the answer, this is an early dialog.
    pub(crate) fn dialog_of(&mut self, request: &Message) -> Option<&mut Dialog> {
        match &mut self.stage {
            Stage::Calling(uac) => {
                let from = request.from().ok();
                uac.early(from.and_then(|from| from.tag()).unwrap_or_default())
            }
            Stage::Talking(dialog) => Some(dialog),
            Stage::Waiting(..) | Stage::Over => None,
        }
    }

    /// The early dialog with this remote tag.
    pub(crate) fn early(&mut self, remote_tag: &[u8]) -> Option<&mut Dialog> {
        self.invite()?.early(remote_tag)
    }

    /// Remembers the session before a ringing callee changes it for the first time.
    pub(crate) fn note_early_update(&mut self, remote_tag: &[u8], before: &Description) {
        self.updated
            .get_or_insert_with(|| (remote_tag.into(), Box::new(before.clone())));
    }

    /// Whether a callee has this tag in the dialog or an early dialog.
    pub(crate) fn has_remote_tag(&self, remote_tag: &[u8]) -> bool {
        match &self.stage {
            Stage::Calling(uac) => uac.has_early(remote_tag),
            Stage::Talking(dialog) => dialog.remote_tag() == remote_tag,
            Stage::Waiting(..) | Stage::Over => false,
        }
    }

    /// Continues the call in this dialog, and cancels a pending INVITE.
    pub(crate) fn continue_in(&mut self, dialog: Dialog, endpoint: &mut Endpoint, now: Instant) {
        if let Some(uac) = self.invite() {
            uac.cancel(endpoint, now);
        }
        self.sip_call_id = dialog.call_id().into();
        self.addresses.clear();
        self.stage = Stage::Talking(Box::new(dialog));
    }

    pub(crate) fn entry(&self, call: &CallId) -> Entry {
        invitation::entry(&self.request, call)
    }

    pub(crate) fn poll_timeout(&self) -> Option<Instant> {
        match &self.stage {
            Stage::Calling(uac) => uac.poll_timeout(),
            Stage::Waiting(..) | Stage::Talking(_) | Stage::Over => None,
        }
    }

    pub(crate) fn handle_timeout(&mut self, endpoint: &mut Endpoint, now: Instant) {
        if let Some(uac) = self.invite() {
            uac.handle_timeout(endpoint, now);
        }
    }

    /// The final status for the referrer, if it has not received one.
    pub(crate) fn last_status(&self) -> u16 {
        let failure = self.failure.as_ref();
        failure.and_then(|why| why.sip_status).unwrap_or(503)
    }

    /// Ends the call, and reports the reason to a requester that still waits.
    pub(crate) fn end(&mut self, reason: ReasonCode) {
        self.stage = Stage::Over;
        let why = self.failure.take().unwrap_or_else(|| CallFailed {
            sip_status: None,
            sip_phrase: "".into(),
            reason,
        });
        self.requester.report_failed(why);
    }
}

impl Gateway {
    /// Begins a call, or reports to the requester why it cannot.
    pub(crate) fn begin_outbound(
        &mut self,
        order: CallOrder,
        endpoint: &mut Endpoint,
        now: Instant,
    ) {
        let CallOrder {
            request,
            mut targets,
            contacts,
            resolver,
            mut requester,
            referral,
        } = order;
        self.shared
            .trunk_monitor()
            .prefer_up(request.dial.trunk_id.as_ref(), &mut targets);
        if self.is_draining {
            return requester
                .report_refused(ReasonCode::GatewaysDraining, "the gateway is shutting down");
        }
        if self.shared.calls() >= self.config.max_calls {
            return requester.report_refused(
                ReasonCode::GatewaysFull,
                "the gateway has reached its limit of calls",
            );
        }
        let Some(first) = targets.first().copied() else {
            return requester
                .report_refused(ReasonCode::TrunkUnresolved, "the trunk has no address");
        };
        let sip_call_id = format!("{:032x}", rand::random::<u128>());
        match self.prepare_outbound(&request, referral.as_ref(), first, sip_call_id.clone()) {
            Err((reason, text)) => requester.report_refused(reason, text),
            Ok((media, uac)) => {
                let outbound = Outbound {
                    request,
                    requester,
                    resolver,
                    redirects: Redirects::new(uac.uri()),
                    referrer: referral.map(|referral| referral.referrer),
                    addresses: targets
                        .iter()
                        .map(|flow| flow.peer.ip().to_canonical())
                        .collect(),
                    sip_call_id: sip_call_id.into_bytes().into(),
                    stage: Stage::Waiting(Box::new(ForkingUac::new(uac, &contacts)), targets),
                    updated: None,
                    failure: None,
                };
                let slot = self.insert_outbound(outbound, media, first, now);
                self.drive(slot, endpoint, now);
            }
        }
    }

    /// Reserves an RTP port, and builds the offer and the INVITE.
    fn prepare_outbound(
        &self,
        request: &OutboundRequest,
        referral: Option<&ReferTarget>,
        flow: Flow,
        call_id: String,
    ) -> Result<(CallMedia, Uac), (ReasonCode, String)> {
        let trunk = &request.dial.trunk;
        let (bind, advertised) = self.config.media_ips(flow);
        let reservation = self.services.media.reserve(bind, advertised);
        let reservation =
            reservation.map_err(|error| (ReasonCode::GatewaysFull, error.to_string()))?;
        let local = reservation.address();
        let mut media = session(&outbound_media(trunk), flow.transport);
        let offer = media.offer(local);
        let offer = offer.map_err(|error| (ReasonCode::Internal, error.to_string()))?;
        let session = self.config.session_interval;
        let host = self.config.host_name(trunk.options.as_deref(), flow);
        let own = (host, flow.advertised.ip());
        let tag = self.services.tags().of(request.call.as_str());
        let mut invitation = invitation::invitation(request, own, call_id, tag, (offer, session));
        if let Some(referral) = referral {
            referral.complete(&mut invitation, &request.dial.own);
        }
        let login = outbound_login(request, self.services.plane.vault());
        let policy = UacPolicy {
            login: login.map_err(|text| (ReasonCode::TrunkAuthFailed, text))?,
            // The state machine of the call enforces the ringing timeout.
            ringing: self.config.max_duration,
            redirections: self.config.redirects.most,
            failover: self.config.failover.clone(),
            max_forwards: request.limits.max_forwards,
            ..UacPolicy::default()
        };
        // The call has no slot yet, so `Self::invite` sets the owner.
        let uac = Uac::new(invitation, policy, 0, rand::random());
        let uac = uac.map_err(|error| (ReasonCode::ProtocolError, error.to_string()))?;
        let admitted = self.admit_outbound(request, referral.map(ReferTarget::request));
        admitted.map_err(|denied| (denied.reason, denied.text))?;
        let media = CallMedia {
            session: media,
            stream: None,
            offer: None,
            reservation: Some(reservation),
            local,
            // The operator has chosen the address of the trunk.
            trust: Trust::Admitted,
            host: None,
            leg: None,
            liveness: Liveness::default(),
        };
        Ok((media, uac))
    }

    fn insert_outbound(
        &mut self,
        mut outbound: Outbound,
        media: CallMedia,
        flow: Flow,
        now: Instant,
    ) -> Slot {
        let request = &outbound.request;
        let (id, limits) = (request.call.clone(), request.limits);
        let or = |own: Option<Duration>, default: Duration| {
            own.filter(|time| !time.is_zero()).unwrap_or(default)
        };
        let config = OutboundConfig {
            ringing_timeout: or(limits.ringing_timeout, self.config.ringing_timeout),
            max_duration: or(limits.max_call_duration, self.config.max_duration)
                .min(self.config.max_duration),
            sends_dtmf: !request.dial.dtmf.is_empty(),
        };
        let facts = Facts::of_outbound(request, &self.services.plane);
        let state_machine = OutboundCall::new(config, now).with_role(request.role, now);
        let sip_call_id = headers::text(&outbound.sip_call_id);
        let entry = record::outbound(request, &sip_call_id, flow);
        self.services.plane.calls().begin(entry);
        instruments::call_began();
        let key = id.clone();
        // The span of the request must not last as long as the call.
        let requester = std::mem::replace(&mut outbound.requester.span, Span::none());
        let new_call = |slot| LiveCall {
            spans: CallSpans::new(&id, "outbound", &requester),
            id,
            state_machine: Call::Outbound(state_machine),
            side: Side::Outbound(Box::new(outbound)),
            requests: DialogClient::new(owner(slot), None, rand::random()),
            flow,
            facts,
            peer_addresses: Vec::new(),
            has_sought_peer: false,
            media,
            session: Session::default(),
            dtmf: DtmfFilter::default(),
            participant: None,
            hold: CallHold::default(),
            announcement: Announcement::default(),
            requested_fields: None,
            transfer: None,
            failover: Default::default(),
            referral: None,
            began: now,
            deadline: None,
            final_status: 0,
            closing: None,
        };
        let slot = self.calls.insert_with_key(|slot| Box::new(new_call(slot)));
        self.services.capture_begun(&self.calls[slot]);
        self.services.report_begun(&self.calls[slot]);
        self.slot_by_id.insert(key, slot);
        self.shared.add_call();
        slot
    }

    /// Ends a call as if its participant had been removed, even if it has none yet.
    pub(crate) fn end_by_id(&mut self, call: &CallId, endpoint: &mut Endpoint, now: Instant) {
        if let Some(&slot) = self.slot_by_id.get(call) {
            self.feed(
                slot,
                Input::HangupRequested(ReasonCode::Removed),
                endpoint,
                now,
            );
        }
    }

    /// Ends an unanswered call whose requester no longer waits.
    pub(crate) fn abandoned(&mut self, call: &CallId, endpoint: &mut Endpoint, now: Instant) {
        let slot = self.slot_by_id.get(call).copied();
        if let Some(slot) = slot
            && let Some(call) = self.calls.get_mut(slot)
            && !call.state_machine.is_answered()
        {
            self.feed(
                slot,
                Input::HangupRequested(ReasonCode::AskerGone),
                endpoint,
                now,
            );
        }
    }

    /// Notes that a callee answered after another one, or after the end of the call. The SIP stack has hung it up.
    pub(crate) fn declined_answer(&mut self, owner: u64) {
        let Some(slot) = slot_of(owner) else { return };
        let calls = self.services.plane.calls();
        if let Some(call) = self.calls.get_mut(slot) {
            calls.update(&call.id, |record| {
                record.notice(ReasonCode::UnwantedAnswer);
            });
        } else if let Some((_, id)) = self.ended.iter().find(|(ended, _)| *ended == slot) {
            calls.notice_after_end(id, ReasonCode::UnwantedAnswer);
        }
    }

    /// Sends the INVITE, and reports to the requester that the call has begun.
    pub(crate) fn invite(&mut self, slot: Slot, endpoint: &mut Endpoint, now: Instant) {
        self.open_leg(slot);
        let Some(call) = self.calls.get_mut(slot) else {
            return;
        };
        let participant = call.participant_id();
        let Side::Outbound(outbound) = &mut call.side else {
            return;
        };
        let stage = std::mem::replace(&mut outbound.stage, Stage::Over);
        let Stage::Waiting(mut uac, targets) = stage else {
            outbound.stage = stage;
            return;
        };
        if let Some(leg) = call.media.leg
            && let Some(tone) = outbound.request.participant.dialtone
        {
            let ringback = Some(ringback(tone));
            self.services.media.signal(leg, Toward::Room, ringback);
        }
        uac.place(owner(slot), targets, endpoint, now);
        outbound.stage = Stage::Calling(uac);
        outbound.requester.report_begun(Placed {
            participant,
            sip_call_id: headers::text(&outbound.sip_call_id),
        });
    }

    pub(crate) fn cancel(
        &mut self,
        slot: Slot,
        reason: ReasonCode,
        endpoint: &mut Endpoint,
        now: Instant,
    ) {
        let Some(call) = self.calls.get_mut(slot) else {
            return;
        };
        let fields = self.services.closing_fields(call);
        if let Side::Outbound(outbound) = &mut call.side
            && let Some(uac) = outbound.invite()
        {
            if reason == ReasonCode::AnsweredElsewhere {
                uac.mark_completed_elsewhere(endpoint);
            }
            for (name, value) in &fields {
                uac.add_cancel_field(name, value, endpoint);
            }
            uac.cancel(endpoint, now);
            outbound.stage = Stage::Over;
            call.final_status = 487;
        }
    }

    /// Plays early media of the callee's side into the room in place of our ringback.
    pub(crate) fn start_early(&mut self, slot: Slot) {
        self.with_leg(slot, |media, leg| {
            media.signal(leg, Toward::Room, None);
            media.start_early(leg);
        });
    }

    /// Sends the DTMF digits of the request before the callee hears the room.
    pub(crate) fn send_dtmf(&mut self, slot: Slot) -> Option<Input> {
        let call = self.calls.get_mut(slot)?;
        let Side::Outbound(outbound) = &call.side else {
            return None;
        };
        let Ok(keys) = DialString::parse(&outbound.request.dial.dtmf) else {
            return Some(Input::DtmfSent);
        };
        self.with_leg(slot, |media, leg| media.dial(leg, keys));
        None
    }

    pub(crate) fn start_answered(&mut self, slot: Slot, now: Instant) {
        self.with_leg(slot, |media, leg| {
            media.signal(leg, Toward::Room, None);
            media.start(leg);
        });
        if let Some(call) = self.calls.get_mut(slot) {
            self.services.remember_answer(call, now);
        }
        self.report_connected(slot);
    }

    /// Passes a response or failure to the INVITE of a call.
    pub(crate) fn with_invite(
        &mut self,
        owner: u64,
        endpoint: &mut Endpoint,
        now: Instant,
        does: impl FnOnce(&mut ForkingUac, &mut Endpoint),
    ) {
        let Some(slot) = slot_of(owner) else { return };
        if let Some(call) = self.calls.get_mut(slot)
            && let Side::Outbound(outbound) = &mut call.side
            && let Some(uac) = outbound.invite()
        {
            does(uac, endpoint);
            self.drive(slot, endpoint, now);
        }
    }

    /// Handles the next event of a call's INVITE, and returns the inputs for the state machine.
    pub(crate) fn next_invite_inputs(
        &mut self,
        slot: Slot,
        endpoint: &mut Endpoint,
        now: Instant,
    ) -> Option<Vec<Input>> {
        let call = self.calls.get_mut(slot)?;
        let Side::Outbound(outbound) = &mut call.side else {
            return None;
        };
        let referrer = outbound.referrer;
        let event = outbound.invite()?.poll_event(endpoint, now)?;
        let mut reported = None;
        let inputs = match event {
            UacEvent::Progress(message) => {
                reported = Some(message.status());
                self.services.progress(call, &message)
            }
            UacEvent::Answered(answered) => {
                let input = self.services.answered(slot, call, *answered, now);
                reported = Some(if input == Input::Answered { 200 } else { 488 });
                vec![input]
            }
            UacEvent::Redirected { message, contacts } => {
                self.redirected(slot, message, contacts);
                Vec::new()
            }
            UacEvent::Refused(refused) => {
                let encryption = outbound_media(&outbound.request.dial.trunk).encryption;
                let requires_encryption = encryption == Some(MediaEncryption::Require);
                let mut why = failed(&refused, requires_encryption);
                if why.reason == ReasonCode::TrunkSilent && call.facts.account.is_some() {
                    why = CallFailed::unavailable(ReasonCode::PhoneSilent);
                }
                let reason = why.reason;
                call.final_status = refused.status;
                let said = refused.message.as_ref().and_then(headers::peer_reason);
                let calls = self.services.plane.calls();
                calls.update(&call.id, |record| record.peer_reason = said);
                reported = Some(refused.status);
                outbound.failure = Some(why);
                outbound.stage = Stage::Over;
                vec![Input::Refused(reason)]
            }
        };
        if let (Some(referrer), Some(status)) = (referrer, reported) {
            self.notify_referrer(referrer, status, endpoint, now);
        }
        Some(inputs)
    }
}

#[cfg(test)]
mod tests;
