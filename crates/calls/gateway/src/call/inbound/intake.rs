//! Admits or refuses INVITEs outside a dialog.
//!
//! The *matcher* finds the trunk and the dispatch rule of a call. Unless it is refused, an INVITE takes these steps:
//!
//! 1. `handle_invite` runs the checks that need no rule (`checks.rs`), and asks the matcher.
//! 2. If an account or the trunk requires a password, the INVITE is challenged. With the password, the matcher is asked
//!    again.
//! 3. `admit` checks the verdict, and runs the other checks.
//! 4. `prepare` reads the offer, counts the call for its quota, and reserves an RTP port.
//! 5. `begin` creates the record and the call.
//!
//! A *stranger* is a source that has not proved its address, which may be forged. A call is *unconfirmed* until its
//! ACK. The attempts of a *flood* are too many to be logged and recorded like others.

mod account;
mod checks;
mod claim;
mod health;
mod numbers;

use std::sync::Arc;
use std::time::{Duration, Instant};

use tandem_call::{Call, CallConfig, InboundCall};
use tandem_call_log::CallRecord;
use tandem_dispatch::{
    Attempt, Decision, HiddenParty, Matcher, PinInput, Verdict, asserted_attributes, header_rules,
};
use tandem_model::{
    AccountId, CallId, DispatchRule, InboundTrunk, ProjectId, ReasonCode, TrunkId, attribute,
};
use tandem_registrar_io::phones::DialogState;
use tandem_sip_proto::{Dialog, Flow, Message, Reliable, Reply, ServerTx, is_emergency_urn};
use tandem_tasks::{contain_panic, fail_point};
use tandem_telemetry::{instruments, spans};
use tracing::Span;

use self::checks::Matched;
use crate::auth::{CredentialCheck, TrunkCredentials};
use crate::call::inbound::routing::CallRouting;
use crate::call::media::{CallMedia, trace};
use crate::call::session_timer::SessionRefresh;
use crate::call::spans::{CallSpans, note_decision};
use crate::call::{CallContext, Inbound, NewCall, Side, authority};
use crate::call_info::CallInfo;
use crate::config::GatewayConfig;
use crate::edge::call_shares::TrustLevel;
use crate::panic_throttle::{Culprit, PANIC_STATUS};
use crate::services::Services;
use crate::sip::header_filter::HeaderFilter;
use crate::sip::headers;
use crate::sip::offer::{accept_invite, inbound_media, is_from_firefox};
use crate::sip::remote_headers::RemoteHeaders;
use crate::sip::request::{IncomingRequest, Refused, with_fields};
use crate::stats::count_attempt;
use crate::{project, record, toll};

/// The status that strangers get in place of any refusal that would show which numbers and users exist.
const UNIFORM_STATUS: u16 = 403;
/// Proxies need a provisional response every minute (RFC 3261 §13.3.1.1).
const MAX_RING_INTERVAL: Duration = Duration::from_secs(60);

/// An INVITE that is not admitted or refused yet.
pub(crate) struct Intake<'a> {
    tx: ServerTx,
    invite: &'a Message,
    flow: Flow,
    id: CallId,
    /// Whether the project in `id` is only one of several that credentials must choose from.
    is_project_provisional: bool,
    /// Of the revision that has chosen the project.
    matcher: Arc<Matcher>,
    info: CallInfo,
    began: Instant,
    spans: CallSpans,
}

/// The parts of an admitted call.
struct Prepared {
    media: CallMedia,
    dialog: Dialog,
    session: SessionRefresh,
}

/// Handles an INVITE that would begin a call.
pub(crate) fn handle_invite(invite: IncomingRequest<'_>, cx: &mut CallContext<'_>) {
    let Some(intake) = Intake::new_or_refuse(invite, cx) else {
        return;
    };
    let id = intake.id.clone();
    if contain_panic(|| screen(intake, cx)).is_none() {
        refuse_after_panic(id, invite, cx);
    }
}

#[cold]
fn refuse_after_panic(id: CallId, invite: IncomingRequest<'_>, cx: &mut CallContext<'_>) {
    let refused = Refused::new(PANIC_STATUS, ReasonCode::Internal);
    let culprit = Culprit::from_peer(id.project(), invite.flow.peer.ip());
    if cx.undo_set_up(&id, culprit) {
        return invite.refuse(&refused, cx.endpoint, cx.now);
    }
    let intake = Intake {
        id,
        ..Intake::new(invite, cx)
    };
    intake.refuse(None, &refused, cx);
}

/// Refuses an INVITE that has caused a panic before its project was known. Its record is in the default project, like
/// that of a call which no project claims.
#[cold]
fn refuse_unreadable(invite: IncomingRequest<'_>, cx: &mut CallContext<'_>) {
    let intake = Intake {
        tx: invite.tx,
        invite: invite.message,
        flow: invite.flow,
        id: cx.node().new_call_id(ProjectId::DEFAULT),
        is_project_provisional: false,
        matcher: Arc::clone(&cx.services.plane.matcher_of(ProjectId::DEFAULT)),
        info: contain_panic(|| CallInfo::of_invite(invite.message)).unwrap_or_default(),
        began: cx.now,
        spans: CallSpans::none(),
    };
    tracing::error!(call = %intake.id, "an INVITE has caused a panic before its project was known");
    let culprit = Culprit::from_peer(ProjectId::DEFAULT, invite.flow.peer.ip());
    cx.shared.panics().count(culprit, cx.now);
    intake.refuse(None, &Refused::new(PANIC_STATUS, ReasonCode::Internal), cx);
}

fn screen(mut intake: Intake<'_>, cx: &mut CallContext<'_>) {
    let invite = intake.request();
    intake.spans = CallSpans::new(&intake.id, "inbound", &Span::none());
    if intake.is_project_provisional {
        return intake.challenge_for_project(cx);
    }
    if let Err(refused) = intake.check_before_matching(cx) {
        return intake.refuse(None, &refused, cx);
    }
    let decision = intake.decide(None);
    // Before the trunk's challenge, so that a phone is asked for its account's password and not for that of a trunk.
    if intake.needs_account(&decision, cx) {
        return intake.admit_account(&decision, cx);
    }
    // Only the phone of an account can name an emergency service by its URN.
    if is_emergency_urn(invite.message.request_uri()) {
        return intake.refuse(None, &Refused::new(416, ReasonCode::BadRequest), cx);
    }
    if intake.awaits_bindings(cx) {
        return;
    }
    match &decision.trunk {
        // The matcher checks no passwords. It names the trunk, and is asked again once that trunk's password is proved.
        Some(trunk) if decision.verdict == Verdict::Challenge => {
            // The regions come first, so that a gateway outside them keeps no trace of a challenged INVITE.
            if let Err(refused) = intake.regions(&decision, cx) {
                intake.refuse(Some(&decision), &refused, cx);
            } else if intake.authenticate(Some(&decision), &TrunkCredentials::of_inbound(trunk), cx)
            {
                let decision = intake.decide(Some(&trunk.id));
                intake.admit(&decision, cx);
            }
        }
        Some(_) | None => intake.admit(&decision, cx),
    }
}

impl<'a> Intake<'a> {
    /// Gives an INVITE the id of its call or of its refusal. If that panics, the INVITE is refused and recorded.
    pub(crate) fn new_or_refuse(
        invite: IncomingRequest<'a>,
        cx: &mut CallContext<'_>,
    ) -> Option<Self> {
        let intake = contain_panic(|| Self::new(invite, cx));
        if intake.is_none() {
            refuse_unreadable(invite, cx);
        }
        intake
    }

    fn new(invite: IncomingRequest<'a>, cx: &CallContext<'_>) -> Self {
        let mut info = CallInfo::of_invite(invite.message);
        fail_point("intake", &info.caller);
        let recipient = project::of_invite(invite, &info, &cx.services.plane);
        // All later steps, the record and a gateway that takes the call over see only these numbers.
        info.caller = recipient.numbers.caller.into();
        info.called = recipient.numbers.called.into();
        let id = cx.node().new_call_id(recipient.project);
        tracing::debug!(
            call = %id,
            transport = invite.flow.transport.as_str(),
            project = %recipient.project,
            is_from_request_uri = recipient.numbers.is_from_request_uri,
            "an INVITE has arrived"
        );
        Self {
            tx: invite.tx,
            invite: invite.message,
            flow: invite.flow,
            id,
            is_project_provisional: recipient.is_provisional,
            matcher: recipient.matcher,
            info,
            began: cx.now,
            spans: CallSpans::none(),
        }
    }

    pub(crate) fn request(&self) -> IncomingRequest<'a> {
        IncomingRequest {
            tx: self.tx,
            message: self.invite,
            flow: self.flow,
        }
    }
}

impl Intake<'_> {
    fn project(&self) -> ProjectId {
        self.id.project()
    }

    /// Asks the matcher. `authenticated` is the trunk whose password the INVITE has proved.
    fn decide(&self, authenticated: Option<&TrunkId>) -> Decision {
        let begun = Instant::now();
        let matching = spans::matching(self.spans.call());
        let decision = self.matcher.evaluate(&self.attempt(authenticated)).cloned();
        instruments::call_decided(decision.verdict.code(), begun.elapsed());
        note_decision(&self.id, &matching, &decision);
        decision
    }

    /// Asks for the credentials that choose the project. No other setting of the provisional project may affect the call.
    fn challenge_for_project(&self, cx: &mut CallContext<'_>) {
        match &self.decide(None).trunk {
            Some(trunk) => {
                self.authenticate(None, &TrunkCredentials::of_inbound(trunk), cx);
            }
            None => cx
                .endpoint
                .refuse_uniformly(self.tx, UNIFORM_STATUS, cx.now),
        }
    }

    /// Reads the session timer.
    pub(crate) fn session_timer(&self, config: &GatewayConfig) -> Result<SessionRefresh, Refused> {
        SessionRefresh::of_invite(self.invite, config.session_interval, self.began)
            .map_err(Refused::session_too_short)
    }

    /// Checks the credentials. Unless they are valid, sends a challenge or refuses the INVITE.
    pub(crate) fn authenticate(
        &self,
        decision: Option<&Decision>,
        expected: &TrunkCredentials,
        cx: &mut CallContext<'_>,
    ) -> bool {
        let source = self.flow.peer.ip();
        let check =
            cx.auth
                .check_credentials(self.project(), self.invite, expected, source, cx.edge);
        self.judge_credentials(decision, &check, cx.services, cx.edge);
        let is_stale = match check {
            CredentialCheck::Valid => return true,
            CredentialCheck::Wrong => {
                let refused = Refused::new(403, ReasonCode::AuthFailed);
                self.refuse(decision, &refused, cx);
                return false;
            }
            CredentialCheck::Missing => false,
            CredentialCheck::Stale => true,
        };
        tracing::debug!(call = %self.id, is_stale, "an INVITE is challenged");
        if is_stale {
            let call_id = self.invite.call_id().unwrap_or_default();
            cx.stale_credentials.remember(call_id);
        }
        let tag = Some(self.id.as_str());
        authority::challenge(self.request(), tag, expected, is_stale, cx);
        false
    }

    /// Carries out the matcher's verdict.
    fn admit(mut self, decision: &Decision, cx: &mut CallContext<'_>) {
        let (rule, asks_pin) = match &decision.verdict {
            Verdict::Enter(rule) => (rule, false),
            Verdict::AskPin(rule) => (rule, true),
            Verdict::Refuse(refusal) => {
                // A phone that has proved its account is no scanner, so it always gets a response.
                let status = if cx.config.hide_unmatched && self.info.account.is_none() {
                    Refused::NO_RESPONSE
                } else {
                    refusal.status()
                };
                let refused = Refused::new(status, refusal.reason());
                return self.refuse(Some(decision), &refused, cx);
            }
            Verdict::Challenge => {
                // The catalog has changed since the credentials were checked, so the peer must try again.
                let refused = Refused::new(403, ReasonCode::AuthFailed);
                return self.refuse(Some(decision), &refused, cx);
            }
        };
        let matched = Matched {
            decision,
            rule,
            asks_pin,
            is_emergency: self.is_emergency(decision, cx.services),
        };
        // Before `prepare`, so that a refused call takes neither quota nor a port.
        let checked = self.check_after_matching(matched, cx);
        match checked.and_then(|()| self.prepare(decision.trunk.as_ref(), rule, cx)) {
            Ok(prepared) => self.begin(decision, rule, asks_pin, prepared, cx),
            Err(refused) => self.refuse(Some(decision), &refused, cx),
        }
    }

    /// Reads offer and session timer, creates the dialog, and reserves an RTP port.
    fn prepare(
        &self,
        trunk: Option<&Arc<InboundTrunk>>,
        rule: &DispatchRule,
        cx: &CallContext<'_>,
    ) -> Result<Prepared, Refused> {
        let session_timer = self.session_timer(cx.config)?;
        let media = inbound_media(
            trunk.map(|trunk| &**trunk),
            rule,
            self.info.account.as_deref(),
        );
        let offer = self.invite.session_description();
        let (session, stream) = accept_invite(&media, self.flow.transport, offer.as_deref())?;
        let options = trunk.and_then(|trunk| trunk.spec.options.as_deref());
        let tag = cx.services.tags().of(self.id.as_str());
        let dialog = Dialog::uas(self.invite, &tag, self.flow)
            .map_err(|_| Refused::new(400, ReasonCode::ProtocolError))?
            .with_host_name(cx.config.host_name(options, self.flow));
        let in_emergency = self
            .info
            .account_id()
            .map(AccountId::as_str)
            .or(trunk.map(|trunk| trunk.id.as_str()))
            .filter(|_| self.info.emergency.is_some());
        let permit = cx
            .shared
            .legs()
            .admit(
                self.project(),
                in_emergency,
                cx.shared.calls(),
                cx.services,
                cx.now,
            )
            .map_err(|shortage| try_later(shortage.reason(), cx.config))?;
        toll::admit_inbound(
            cx.services,
            &self.id,
            trunk.map(|trunk| &**trunk),
            in_emergency.is_some(),
        )?;
        // Last, so that a refused INVITE takes no port.
        let (bind, announced) =
            if session.webrtc().is_some() && offer.as_deref().is_some_and(is_from_firefox) {
                cx.config.media_ips_off_loopback(self.flow)
            } else {
                cx.config.media_ips(self.flow)
            };
        let reservation = cx
            .services
            .media
            .reserve_for(bind, announced, stream.as_ref(), self.flow.peer.ip())
            .map_err(|_| {
                // `admit_inbound` has already counted the call for the trunk's quota.
                cx.services.usage.cancel(&self.id);
                try_later(ReasonCode::NoPort, cx.config)
            })?;
        Ok(Prepared {
            media: CallMedia::inbound(self.project(), session, stream, reservation)
                .with_emergency_permit(permit),
            dialog,
            session: session_timer,
        })
    }

    /// The attributes that the INVITE gives its participant.
    fn attributes(
        &self,
        services: &Services,
        trunk: Option<&InboundTrunk>,
        rule: &DispatchRule,
    ) -> Vec<(Box<str>, Box<str>)> {
        let is_hidden = self.info.is_private || rule.spec.hide_phone_number;
        let hidden = || HiddenParty::new(&self.info.caller, self.invite.all_headers());
        let filter = HeaderFilter::new(services.tags(), is_hidden.then(hidden));
        let rules = header_rules(trunk, rule);
        let mut attributes = Vec::from_iter(filter.attributes(self.invite, rules.as_deref()));
        let fields = self.invite.all_headers();
        attributes.extend(asserted_attributes(
            fields,
            &self.attempt(None),
            trunk,
            services
                .plane
                .matcher_of(self.project())
                .calls_without_trunk(),
            is_hidden,
        ));
        let sip_call_id = self.invite.call_id().unwrap_or_default();
        let tag = self.invite.from().ok().and_then(|from| from.tag());
        attributes.extend(filter.dialog_attributes(sip_call_id, tag.unwrap_or_default()));
        attributes.push(headers::time_attribute(attribute::INVITE_TIME));
        attributes
    }

    fn attempt<'a>(&'a self, authenticated: Option<&'a TrunkId>) -> Attempt<'a> {
        Attempt {
            called: &self.info.called,
            caller: &self.info.caller,
            is_private: self.info.is_private,
            source: self.flow.peer.ip(),
            pin: PinInput::NotAsked,
            authenticated,
            account: self.info.account_id(),
        }
    }

    /// Turns the admitted INVITE into a call.
    fn begin(
        self,
        decision: &Decision,
        rule: &Arc<DispatchRule>,
        asks_pin: bool,
        prepared: Prepared,
        cx: &mut CallContext<'_>,
    ) {
        fail_point("invite", &self.info.caller);
        let sip_call_id = self.invite.call_id().unwrap_or_default();
        let trunk = decision.trunk.as_deref();
        let peer = self.flow.peer.ip();
        let trust_level = cx.edge.trust_level(peer, trunk);
        let info = CallInfo {
            from_headers: self.attributes(cx.services, trunk, rule),
            remote_headers: RemoteHeaders::of(self.invite),
            ..self.info
        };
        let mut entry = record::record(&self.id, self.invite, &info, self.flow, Some(decision));
        prepared.media.note_offer(&mut entry, self.flow);
        if cx.stale_credentials.take(sip_call_id) {
            entry.notice(ReasonCode::StaleProof);
        }
        tracing::debug!(call = %self.id, ?trust_level, codec = entry.codec, "an INVITE is admitted");
        let is_identified = is_identified(decision, &info, self.flow);
        cx.services
            .plane
            .calls()
            .begin_counted(entry, is_identified);
        cx.services.note_repair(&self.id, self.invite);
        instruments::call_began();
        // The former holder of the address may have begun a call for an earlier transmission of this INVITE.
        if cx
            .config
            .local_floating_ip(prepared.media.local().ip())
            .is_some()
        {
            cx.shared.floating_invites().insert(self.invite);
        }
        let config = call_config(trunk, asks_pin, self.flow, cx);
        let call = NewCall {
            id: self.id,
            state_machine: Call::Inbound(InboundCall::new(config, cx.now)),
            side: Side::Inbound(Box::new(Inbound {
                dialog: prepared
                    .dialog
                    .with_refused_networks(cx.endpoint.refused_networks()),
                invite: Some(self.tx),
                reliable: Reliable::of(self.invite, rand::random()),
                trunk: decision.trunk.clone(),
                rule: cx.services.plane.vault().open_rule(rule),
                rule_of_room: None,
                agent_timeout: None,
                routing: CallRouting::default(),
                early: None,
                pending_join: None,
            })),
            flow: self.flow,
            info,
            media: prepared.media,
            session: prepared.session,
            began: self.began,
            spans: self.spans,
        };
        cx.add_call(call, |call, cx| {
            call.peer
                .begin_dialog(call.side.dialog(), &call.info, call.id.project());
            let project = call.id.project();
            let is_flood =
                trust_level == TrustLevel::Stranger && cx.edge.is_flood(project, peer, cx.now);
            cx.edge.shares().insert(
                call.slot,
                project,
                peer.into(),
                trust_level,
                is_flood,
                cx.now,
            );
            // Until its ACK, a call of a flood has only the trace of a refused INVITE. It reserves no capacity either, or
            // forged INVITEs could keep real callers out.
            if !is_flood {
                cx.services.capacity().add_call(rule.spec.names_agent());
                trace::begun(call.profile(), &call.media, cx.services);
            }
            call.profile()
                .report_dialog(DialogState::Early, cx.services);
            // Already before the answer, because CANCEL also finds the call by its INVITE.
            cx.calls.await_ack(self.tx, call.slot);
            call.drive(cx);
        });
    }

    /// Applies the regions and the privacy of a refused INVITE's trunk and rule to its record and its trace.
    fn protect(&self, entry: &mut CallRecord, decision: Option<&Decision>, cx: &CallContext<'_>) {
        let Some(decision) = decision else {
            // A gateway that is full or draining refuses before it knows the trunk.
            let matcher = cx.services.plane.matcher_of(self.project());
            let decision = matcher.evaluate(&self.attempt(None)).cloned();
            return self.protect(entry, Some(&decision), cx);
        };
        let rule = record::rule_of(decision);
        entry.details.is_number_hidden |= rule.is_some_and(|rule| rule.spec.hide_phone_number);
        match cx
            .location()
            .of_records(self.project(), decision, &self.info)
        {
            Some(residency) => entry.details.residency = residency,
            None => {
                record::anonymize(entry);
                let sip_call_id = self.invite.call_id().unwrap_or_default();
                cx.services.capture.withhold(sip_call_id);
            }
        }
    }

    /// Records and counts a refused INVITE, although it becomes no call.
    fn remember_refused(
        &self,
        decision: Option<&Decision>,
        refused: &Refused,
        cx: &mut CallContext<'_>,
    ) {
        let status = refused.status;
        let reason = refused.reason;
        self.spans.ended(status, reason, None);
        instruments::call_refused(reason.code(), status);
        self.judge_refusal(reason, cx.services, cx.edge);
        // Its record has no trunk, so the statistics take it for that of a scan.
        if decision.is_none()
            && matches!(reason, ReasonCode::Overloaded | ReasonCode::MediaOverloaded)
        {
            cx.edge.count_shed(self.invite, self.flow, reason);
        }
        let mut entry = record::record(&self.id, self.invite, &self.info, self.flow, decision);
        cx.services
            .capture
            .refuse(self.invite.call_id().unwrap_or_default(), self.project());
        if let Some(decision) = decision {
            let is_identified = is_identified(decision, &self.info, self.flow);
            let calls = cx.services.plane.calls();
            calls.count_refusal(&entry, reason, is_identified);
        }
        self.protect(&mut entry, decision, cx);
        let notice = record::repair(&self.id, self.invite);
        let now = tandem_telemetry::now();
        let complete = |entry: &mut CallRecord| {
            notice.into_iter().for_each(|notice| entry.notice(notice));
            record::ended(entry, status, reason, None);
            count_attempt(entry);
        };
        if cx
            .edge
            .is_flood(self.project(), self.flow.peer.ip(), self.began)
        {
            tracing::debug!(call = %self.id, status, %reason, "a call of a flood was rejected");
            return cx
                .services
                .plane
                .calls()
                .refuse_in_flood(entry, now, complete);
        }
        tracing::info!(call = %self.id, status, %reason, "a call was rejected");
        cx.services.plane.calls().refuse(entry, now, complete);
    }

    /// Sends and records a refusal. Only the record has a reason that a stranger must not learn.
    pub(crate) fn refuse(
        &self,
        decision: Option<&Decision>,
        refused: &Refused,
        cx: &mut CallContext<'_>,
    ) {
        // The address may have left since the INVITE was routed. No port can be bound there, and its next holder gets the call.
        if refused.reason == ReasonCode::NoPort && cx.config.has_lost_address(self.flow) {
            tracing::debug!(call = %self.id, "an INVITE is dropped, because its floating address has left");
            return cx.endpoint.abandon(self.tx);
        }
        if refused.status == Refused::NO_RESPONSE {
            cx.endpoint.abandon(self.tx);
            return self.remember_refused(decision, refused, cx);
        }
        let trunk = decision.and_then(|decision| decision.trunk.as_deref());
        if self.info.account.is_none()
            && cx
                .edge
                .hides_reason(self.project(), refused.reason, self.flow.peer.ip(), trunk)
        {
            cx.endpoint
                .refuse_uniformly(self.tx, UNIFORM_STATUS, cx.now);
            return self.remember_refused(
                decision,
                &Refused::new(UNIFORM_STATUS, refused.reason),
                cx,
            );
        }
        self.remember_refused(decision, refused, cx);
        let reason = headers::reason(refused.status, refused.reason);
        let reply = Reply::new(refused.status)
            .to_tag(self.id.as_str())
            .header("Reason", &reason);
        let reply = with_fields(reply, &refused.fields);
        cx.endpoint.respond(self.tx, &reply, cx.now);
    }
}

/// Whether the caller has proved an account, or its trunk has admitted it by password or address.
fn is_identified(decision: &Decision, info: &CallInfo, flow: Flow) -> bool {
    let trunk = decision.trunk.as_deref();
    let is_admitted = decision.verdict != Verdict::Challenge
        && trunk.is_some_and(|trunk| trunk.identifies(flow.peer.ip()));
    info.account.is_some() || is_admitted
}

/// The settings of an inbound call's state machine.
pub(crate) fn call_config(
    trunk: Option<&InboundTrunk>,
    asks_pin: bool,
    flow: Flow,
    cx: &CallContext<'_>,
) -> CallConfig {
    let limits = trunk.map(|trunk| trunk.spec.limits).unwrap_or_default();
    CallConfig {
        answer: cx.config.answer,
        asks_pin,
        // A stranger's address may be forged, and its victim would get every 180.
        ring_interval: if cx.edge.may_amplify(flow) {
            cx.config.ring_interval
        } else {
            MAX_RING_INTERVAL
        },
        ringing_timeout: cx.config.ringing_timeout_with(limits.ringing_timeout),
        ringing_timeout_status: limits.ringing_timeout_status.unwrap_or(480),
        max_duration: cx.config.max_duration_with(limits.max_call_duration),
        digit_timeout: cx.config.digit_timeout,
    }
}

/// The refusal after which a peer tries another gateway.
fn try_later(reason: ReasonCode, config: &GatewayConfig) -> Refused {
    Refused::new(503, reason).with("Retry-After", &config.retry_after_s.to_string())
}
