//! Admits or refuses INVITEs outside a dialog.

use std::sync::Arc;
use std::time::{Duration, Instant};

use tandem_call::{Call, CallConfig, InboundCall, Liveness};
use tandem_call_log::CallRecord;
use tandem_dispatch::{
    Attempt, Decision, HiddenParty, PinInput, Verdict, header_rules, merged_media,
};
use tandem_model::{Auth, CallId, DispatchRule, InboundTrunk, ReasonCode, TrunkId};
use tandem_rtp_proto::Trust;
use tandem_sip_proto::{
    Dialog, DialogClient, Endpoint, Flow, HostName, Message, Reliable, Reply, ServerTx,
};
use tandem_telemetry::{instruments, spans};
use tracing::Span;

use crate::announcement::Announcement;
use crate::auth::CredentialCheck;
use crate::call_spans::{CallSpans, note_decision};
use crate::dtmf::DtmfFilter;
use crate::gateway::Gateway;
use crate::header_filter::HeaderFilter;
use crate::hold::CallHold;
use crate::live::{CallMedia, Facts, Inbound, LiveCall, Side};
use crate::offer::{RefusedOffer, accept_offer, session};
use crate::outgoing::owner;
use crate::remote_headers::RemoteHeaders;
use crate::ringing::account_media;
use crate::session::Session;
use crate::take_over::has_replaces;
use crate::{Services, headers, record};

/// The one refusal that strangers get.
const UNIFORM_STATUS: u16 = 403;
/// Proxies need a provisional response every minute (RFC 3261 §13.3.1.1).
const LONGEST_RING_INTERVAL: Duration = Duration::from_secs(60);

/// The final response to a refused INVITE.
pub(crate) struct Refused {
    status: u16,
    reason: ReasonCode,
    fields: Vec<(&'static str, String)>,
}

impl Refused {
    /// The status in the record of an INVITE that gets no response.
    pub(crate) const NO_RESPONSE: u16 = 0;

    pub(crate) fn new(status: u16, reason: ReasonCode) -> Self {
        Self {
            status,
            reason,
            fields: Vec::new(),
        }
    }

    /// Adds a header field.
    pub(crate) fn with(mut self, name: &'static str, value: &str) -> Self {
        self.fields.push((name, value.to_owned()));
        self
    }
}

impl From<RefusedOffer> for Refused {
    fn from(error: RefusedOffer) -> Self {
        let fields = error
            .warning
            .map(|warning| ("Warning", warning))
            .into_iter()
            .collect();
        Self {
            status: error.status,
            reason: error.reason,
            fields,
        }
    }
}

/// The parts of an admitted call.
struct Prepared {
    media: CallMedia,
    dialog: Dialog,
    session: Session,
}

/// An INVITE that is not admitted or refused yet.
pub(crate) struct Intake<'a> {
    pub(crate) tx: ServerTx,
    pub(crate) invite: &'a Message,
    pub(crate) flow: Flow,
    id: CallId,
    pub(crate) facts: Facts,
    began: Instant,
    pub(crate) spans: CallSpans,
}

impl Intake<'_> {
    /// The attributes that the INVITE gives its participant.
    fn attributes(
        &self,
        services: &Services,
        trunk: Option<&InboundTrunk>,
        rule: &DispatchRule,
    ) -> Vec<(Box<str>, Box<str>)> {
        let is_hidden = self.facts.is_private || rule.spec.hide_phone_number;
        let hidden = || HiddenParty::new(&self.facts.caller, self.invite.all_headers());
        let filter = HeaderFilter::new(services, is_hidden.then(hidden));
        let rules = header_rules(trunk, rule);
        let mut attributes = Vec::from_iter(filter.attributes(self.invite, rules.as_deref()));
        let sip_call_id = self.invite.call_id().unwrap_or_default();
        let tag = self.invite.from().ok().and_then(|from| from.tag());
        attributes.extend(filter.dialog_attributes(sip_call_id, tag.unwrap_or_default()));
        attributes.push(headers::time_attribute("lk.sip.inviteTime"));
        attributes
    }

    pub(crate) fn attempt<'a>(&'a self, authenticated: Option<&'a TrunkId>) -> Attempt<'a> {
        Attempt {
            called: &self.facts.called,
            caller: &self.facts.caller,
            is_private: self.facts.is_private,
            source: self.flow.peer.ip(),
            pin: PinInput::NotAsked,
            authenticated,
            account: self.facts.account_id(),
        }
    }
}

impl Gateway {
    /// Handles an INVITE outside any dialog.
    pub(crate) fn handle_invite(
        &mut self,
        tx: ServerTx,
        invite: &Message,
        flow: Flow,
        endpoint: &mut Endpoint,
        now: Instant,
    ) {
        let id = self.new_call_id();
        let facts = facts(invite);
        let replaces = has_replaces(invite);
        let spans = match replaces {
            true => CallSpans::none(),
            false => CallSpans::new(&id, "inbound", &Span::none()),
        };
        let intake = Intake {
            tx,
            invite,
            flow,
            id,
            facts,
            began: now,
            spans,
        };
        if replaces {
            // This adds no call, so the limits below do not apply.
            return self.take_over(&intake, endpoint, now);
        }
        let is_full = || self.shared.calls() >= self.config.max_calls;
        if let Some(reason) = self
            .unavailable()
            .or_else(|| is_full().then_some(ReasonCode::Overloaded))
        {
            let fields = vec![("Retry-After", self.config.retry_after_s.to_string())];
            let refused = Refused {
                status: 503,
                reason,
                fields,
            };
            return self.refuse(&intake, None, &refused, endpoint, now);
        }
        let decision = self.decide(&intake.attempt(None), intake.spans.call());
        if self.needs_account(&intake, &decision) {
            return self.handle_account_invite(intake, &decision, endpoint, now);
        }
        match decision
            .trunk
            .clone()
            .filter(|_| decision.verdict == Verdict::Challenge)
        {
            Some(trunk) => {
                let credentials = (&trunk.spec.auth, Some(&trunk.id));
                if self.authenticate(&intake, Some(&decision), credentials, endpoint, now) {
                    let attempt = intake.attempt(Some(&trunk.id));
                    let decision = self.decide(&attempt, intake.spans.call());
                    self.admit(intake, &decision, endpoint, now);
                }
            }
            None => self.admit(intake, &decision, endpoint, now),
        }
    }

    /// Asks the matcher. `call` is the span of the call.
    pub(crate) fn decide(&self, attempt: &Attempt<'_>, call: &Span) -> Decision {
        let begun = Instant::now();
        let matching = spans::matching(call);
        let decision = self.services.plane.matcher().evaluate(attempt).cloned();
        instruments::call_decided(decision.verdict.code(), begun.elapsed());
        note_decision(&matching, &decision);
        decision
    }

    /// Checks the credentials. Unless they are valid, sends a challenge or refuses the INVITE.
    pub(crate) fn authenticate(
        &mut self,
        intake: &Intake<'_>,
        decision: Option<&Decision>,
        credentials: (&Auth, Option<&TrunkId>),
        endpoint: &mut Endpoint,
        now: Instant,
    ) -> bool {
        let source = intake.flow.peer.ip();
        let (auth, _) = credentials;
        let is_stale = match self.check_credentials(intake.invite, credentials, source) {
            CredentialCheck::Valid => return true,
            CredentialCheck::Wrong => {
                let refused = Refused::new(403, ReasonCode::AuthFailed);
                self.refuse(intake, decision, &refused, endpoint, now);
                return false;
            }
            CredentialCheck::Missing => false,
            CredentialCheck::Stale => true,
        };
        let challenges = self.challenges(auth, intake.invite, intake.flow, is_stale);
        let mut reply = Reply::new(407)
            .reason("Unauthorized")
            .to_tag(intake.id.as_str());
        for challenge in &challenges {
            reply = reply.header("Proxy-Authenticate", challenge);
        }
        let why = headers::reason(407, ReasonCode::StaleProof);
        if is_stale {
            reply = reply.header("Reason", &why);
            let call_id = intake.invite.call_id().unwrap_or_default();
            self.stale_credentials.remember(call_id);
        }
        endpoint.respond(intake.tx, &reply, now);
        false
    }

    /// Carries out the matcher's verdict.
    pub(crate) fn admit(
        &mut self,
        intake: Intake<'_>,
        decision: &Decision,
        endpoint: &mut Endpoint,
        now: Instant,
    ) {
        let (rule, asks_pin) = match &decision.verdict {
            Verdict::Enter(rule) => (rule, false),
            Verdict::AskPin(rule) => (rule, true),
            Verdict::Refuse(refusal) => {
                let status = if self.config.hide_unmatched && intake.facts.account.is_none() {
                    Refused::NO_RESPONSE
                } else {
                    refusal.status()
                };
                let refused = Refused::new(status, refusal.reason());
                return self.refuse(&intake, Some(decision), &refused, endpoint, now);
            }
            Verdict::Challenge => {
                // The catalog has changed since the credentials were checked, so the peer must try again.
                let refused = Refused::new(403, ReasonCode::AuthFailed);
                return self.refuse(&intake, Some(decision), &refused, endpoint, now);
            }
        };
        if !self.check_share(&intake, decision, endpoint, now) {
            return;
        }
        match self.prepare(&intake, decision.trunk.as_ref(), rule) {
            Ok(prepared) => self.begin(intake, decision, rule, asks_pin, prepared, endpoint, now),
            Err(refused) => self.refuse(&intake, Some(decision), &refused, endpoint, now),
        }
    }

    /// Reads the session timer.
    pub(crate) fn session_timer(&self, intake: &Intake<'_>) -> Result<Session, Refused> {
        let session_timer =
            Session::of_invite(intake.invite, self.config.session_interval, intake.began);
        session_timer.map_err(|least| Refused {
            fields: vec![("Min-SE", least.to_string())],
            ..Refused::new(422, ReasonCode::SessionTooShort)
        })
    }

    /// Reads offer and session timer, creates the dialog, and reserves an RTP port.
    fn prepare(
        &self,
        intake: &Intake<'_>,
        trunk: Option<&Arc<InboundTrunk>>,
        rule: &DispatchRule,
    ) -> Result<Prepared, Refused> {
        let session_timer = self.session_timer(intake)?;
        let media = merged_media(trunk.map(|trunk| &**trunk), rule);
        let media = account_media(media, intake.facts.account.as_deref());
        let mut session = session(&media, intake.flow.transport);
        let stream = match intake.invite.session_description() {
            None => None,
            Some(offer) => Some(accept_offer(&mut session, &offer)?),
        };
        let tag = self.services.tags().of(intake.id.as_str());
        let dialog = Dialog::uas(intake.invite, &tag, intake.flow)
            .map_err(|_| Refused::new(400, ReasonCode::ProtocolError))?
            .with_host_name(self.host_name(trunk, intake.flow));
        self.admit_inbound(&intake.id, trunk.map(|trunk| &**trunk))?;
        // Last, so that a refused INVITE takes no port.
        let (ips, host) = (self.config.media_ips(intake.flow), intake.flow.peer.ip());
        let reservation = self.services.media.reserve_for(ips, stream.as_ref(), host);
        let reservation =
            reservation.inspect_err(|_| self.services.coordination.usage().cancel(&intake.id));
        let reservation = reservation.map_err(|_| Refused {
            status: 503,
            reason: ReasonCode::NoPort,
            fields: vec![("Retry-After", self.config.retry_after_s.to_string())],
        })?;
        let local = reservation.address();
        // An INVITE without an offer gets ours in the 200 (RFC 3261 §13.2.1).
        let offer = match stream {
            None => session.offer(local).ok(),
            Some(_) => None,
        };
        let media = CallMedia {
            session,
            stream,
            offer,
            local,
            trust: Trust::Unconfirmed,
            host: None,
            reservation: Some(reservation),
            leg: None,
            liveness: Liveness::default(),
        };
        Ok(Prepared {
            media,
            dialog,
            session: session_timer,
        })
    }

    fn host_name(&self, trunk: Option<&Arc<InboundTrunk>>, flow: Flow) -> HostName {
        let options = trunk.and_then(|trunk| trunk.spec.options.as_deref());
        self.config.host_name(options, flow)
    }

    #[expect(
        clippy::too_many_arguments,
        reason = "the parts of a call come together here"
    )]
    fn begin(
        &mut self,
        intake: Intake<'_>,
        decision: &Decision,
        rule: &Arc<DispatchRule>,
        asks_pin: bool,
        prepared: Prepared,
        endpoint: &mut Endpoint,
        now: Instant,
    ) {
        let sip_call_id = intake.invite.call_id().unwrap_or_default();
        let standing = self.standing(&intake, decision);
        let from_headers = intake.attributes(&self.services, decision.trunk.as_deref(), rule);
        let facts = Facts {
            from_headers,
            remote_headers: RemoteHeaders::of(intake.invite),
            ..intake.facts
        };
        let decided = Some(decision);
        let mut entry = record::record(&intake.id, sip_call_id, &facts, intake.flow, decided);
        record::note_offer(&mut entry, &prepared.media, intake.flow);
        if self.stale_credentials.take(sip_call_id) {
            entry.notice(ReasonCode::StaleProof);
        }
        self.services.plane.calls().begin(entry);
        self.services.note_repair(&intake.id, intake.invite);
        instruments::call_began();
        let config = self.call_config(decision.trunk.as_deref(), asks_pin, intake.flow);
        let (id, refused) = (intake.id.clone(), endpoint.refused_networks());
        let new_call = |slot| LiveCall {
            id: intake.id,
            state_machine: Call::Inbound(InboundCall::new(config, now)),
            side: Side::Inbound(Box::new(Inbound {
                dialog: prepared.dialog.with_refused_networks(refused),
                invite: Some(intake.tx),
                reliable: Reliable::of(intake.invite, rand::random()),
                trunk: decision.trunk.clone(),
                rule: Arc::clone(rule),
                pending_join: None,
            })),
            requests: DialogClient::new(owner(slot), None, 0),
            flow: intake.flow,
            facts,
            peer_addresses: Vec::new(),
            has_sought_peer: false,
            media: prepared.media,
            session: prepared.session,
            dtmf: DtmfFilter::default(),
            participant: None,
            hold: CallHold::default(),
            announcement: Announcement::default(),
            requested_fields: None,
            transfer: None,
            failover: Default::default(),
            referral: None,
            began: intake.began,
            deadline: None,
            final_status: 0,
            closing: None,
            spans: intake.spans,
        };
        let slot = self.calls.insert_with_key(|slot| Box::new(new_call(slot)));
        self.calls[slot].pin_dialog_of_phone();
        self.begin_share(slot, standing, now);
        self.services.report_begun(&self.calls[slot]);
        self.slot_by_id.insert(id, slot);
        self.shared.add_call();
        self.slot_by_invite.insert(intake.tx, slot);
        self.drive(slot, endpoint, now);
    }

    pub(crate) fn call_config(
        &self,
        trunk: Option<&InboundTrunk>,
        asks_pin: bool,
        flow: Flow,
    ) -> CallConfig {
        let limits = trunk.map(|trunk| trunk.spec.limits).unwrap_or_default();
        let or = |own: Option<Duration>, default: Duration| {
            own.filter(|time| !time.is_zero()).unwrap_or(default)
        };
        CallConfig {
            answer: self.config.answer,
            asks_pin,
            ring_interval: if self.may_amplify(flow) {
                self.config.ring_interval
            } else {
                LONGEST_RING_INTERVAL
            },
            ringing_timeout: or(limits.ringing_timeout, self.config.ringing_timeout),
            ringing_timeout_status: limits.ringing_timeout_status.unwrap_or(480),
            max_duration: or(limits.max_call_duration, self.config.max_duration)
                .min(self.config.max_duration),
            digit_timeout: self.config.digit_timeout,
        }
    }

    /// Records and counts a refused INVITE, although it becomes no call.
    pub(crate) fn remember_refused(
        &mut self,
        intake: &Intake<'_>,
        decision: Option<&Decision>,
        refused: &Refused,
    ) {
        let (status, reason) = (refused.status, refused.reason);
        intake.spans.ended(status, reason, None);
        instruments::call_refused(reason.code(), status);
        let sip_call_id = intake.invite.call_id().unwrap_or_default();
        let entry = record::record(
            &intake.id,
            sip_call_id,
            &intake.facts,
            intake.flow,
            decision,
        );
        let notice = record::repair(&intake.id, intake.invite);
        let now = tandem_telemetry::now();
        let complete = |entry: &mut CallRecord| {
            notice.into_iter().for_each(|notice| entry.notice(notice));
            record::ended(entry, status, reason, None);
        };
        if self.is_flood(intake.flow.peer.ip(), intake.began) {
            return self
                .services
                .plane
                .calls()
                .refuse_in_flood(entry, now, complete);
        }
        tracing::info!(call = %intake.id, status, %reason, "a call was rejected");
        self.services.plane.calls().refuse(entry, now, complete);
    }

    /// Sends and records a refusal. Only the record has a reason that a stranger must not learn.
    pub(crate) fn refuse(
        &mut self,
        intake: &Intake<'_>,
        decision: Option<&Decision>,
        refused: &Refused,
        endpoint: &mut Endpoint,
        now: Instant,
    ) {
        if refused.status == Refused::NO_RESPONSE {
            endpoint.abandon(intake.tx);
            return self.remember_refused(intake, decision, refused);
        }
        let trunk = decision.and_then(|decision| decision.trunk.as_deref());
        if intake.facts.account.is_none()
            && self.hides_reason(refused.reason, intake.flow.peer.ip(), trunk)
        {
            endpoint.refuse_uniformly(intake.tx, UNIFORM_STATUS, now);
            return self.remember_refused(
                intake,
                decision,
                &Refused::new(UNIFORM_STATUS, refused.reason),
            );
        }
        self.remember_refused(intake, decision, refused);
        let reason = headers::reason(refused.status, refused.reason);
        let mut reply = Reply::new(refused.status)
            .to_tag(intake.id.as_str())
            .header("Reason", &reason);
        for (name, value) in &refused.fields {
            reply = reply.header(name, value);
        }
        endpoint.respond(intake.tx, &reply, now);
    }
}

/// The caller, callee and privacy of an INVITE.
fn facts(invite: &Message) -> Facts {
    let user = |value: Result<tandem_sip_proto::NameAddr<'_>, _>| -> Box<str> {
        value
            .map(|value| value.uri().user_decoded().into_owned().into())
            .unwrap_or_default()
    };
    let host = invite
        .from()
        .map(|from| String::from_utf8_lossy(from.uri().host()).into_owned());
    Facts {
        caller: user(invite.from()),
        called: user(invite.to()),
        caller_host: host.unwrap_or_default().into(),
        is_private: headers::asks_for_privacy(invite),
        hops_left: invite
            .max_forwards()
            .and_then(Result::ok)
            .map(|hops| hops.saturating_sub(1)),
        ..Facts::default()
    }
}
