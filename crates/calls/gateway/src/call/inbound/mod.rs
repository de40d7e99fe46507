//! Inbound calls: `intake.rs` admits or refuses an INVITE, and this module sends the final response of an admitted
//! call. Before that, `routing.rs` asks the callback of its rule, and `provisional.rs` lets it ring.

pub(super) mod continuation;
pub(crate) mod intake;
pub(super) mod provisional;
pub(crate) mod routing;

use std::sync::Arc;

use tandem_call::{Input, PinCheck};
use tandem_call_log::VerdictRecord;
use tandem_dispatch::{BuiltInRule, PinInput, Verdict, rule_after};
use tandem_model::{
    CallId, DestinationKind, DispatchRule, DispatchRuleId, ReasonCode, RuleDestination, WaitPolicy,
    attribute,
};
use tandem_rtp_io::Media;
use tandem_sip_proto::{Dialog, Flow, Reply, Transport};
use tandem_telemetry::spans;

use self::provisional::EarlyAnswer;
use self::routing::CallRouting;
use super::media::{CallMedia, trace};
use super::node::LocalNode;
use super::options::CallProfile;
use super::spans::note_decision;
use super::{CallContext, Inbound, LiveCall, Side, ringing};
use crate::record;
use crate::saved_call::SavedCall;
use crate::services::Services;
use crate::sip::headers;
use crate::sip::request::{IncomingRequest, Refused, session_reply, with_fields};

impl Inbound {
    /// The state of a call that another process has answered, with its trunk and rule as they are now. `None` if its
    /// record has no verdict.
    pub(super) fn restore(
        saved: &SavedCall,
        dialog: Dialog,
        flow: Flow,
        node: LocalNode<'_>,
    ) -> Option<Self> {
        let plane = &node.services.plane;
        let catalog = plane.catalog_of(saved.record.id.project());
        let verdict = saved.record.verdict.as_ref()?;
        let trunk = verdict
            .trunk
            .as_ref()
            .and_then(|id| catalog.inbound_trunk(id));
        let rule = verdict.rule.as_ref().and_then(|id| {
            catalog
                .dispatch_rule(id)
                .or_else(|| Some(BuiltInRule::of(id.as_str())?.rule()))
        });
        let options = trunk.and_then(|trunk| trunk.spec.options.as_deref());
        let first = rule.map_or_else(blank_rule, Arc::clone);
        let present = rule_after(&catalog, first, &saved.record.details.path);
        let mut rule = plane.vault().open_rule(&present);
        let answer = &saved.info.route_answer;
        let has_continued = !saved.record.details.path.is_empty();
        // The routing callback of a rule is asked after that rule's PIN, so it has yet to be asked.
        let routing = if saved.parts.has_passed_pin && answer.is_empty() {
            CallRouting::default()
        } else if saved.entry.is_none() && answer.is_empty() && has_continued {
            CallRouting::from_target(&rule)
        } else {
            CallRouting::resume(&mut rule, saved, node.services)
        };
        Some(Self {
            dialog: dialog.with_host_name(node.config.host_name(options, flow)),
            invite: None,
            reliable: None,
            trunk: trunk.cloned(),
            rule,
            rule_of_room: None,
            agent_timeout: continuation::agent_timeout(trunk.map(Arc::as_ref), node.config)
                .filter(|_| has_continued),
            routing,
            early: None,
            pending_join: None,
        })
    }

    /// The wait policy for [`Self::agent_timeout`], if the destination of the call's rule is an agent.
    pub(super) fn implied_wait(&self) -> Option<WaitPolicy> {
        let policy = WaitPolicy {
            timeout: Some(self.agent_timeout?),
            ..WaitPolicy::default()
        };
        (RuleDestination::from_rule(&self.rule.spec).kind() == DestinationKind::Agent)
            .then_some(policy)
    }
}

/// Stands in for a rule that was deleted during the call. Room, participant and codecs come from the saved state.
fn blank_rule() -> Arc<DispatchRule> {
    // A built-in rule has no settings, and only its id gives it a meaning.
    let mut rule = DispatchRule::clone(BuiltInRule::Account.rule());
    rule.id = DispatchRuleId::from_random(0);
    rule.spec.hide_phone_number = true;
    Arc::new(rule)
}

/// Compares a dialled PIN with the one that a rule has now. The tags of PINs change with the vault key, so the call's own
/// copy of the rule will not do.
fn is_pin_of(
    rule: &DispatchRule,
    dialled: Option<&str>,
    call: &CallId,
    services: &Services,
) -> bool {
    let cluster = services.plane.cluster_routing();
    let tag = dialled.map(|pin| services.plane.vault().pin_tag_in(cluster.catalog(), pin));
    cluster
        .of_project(call.project())
        .catalog()
        .dispatch_rule(&rule.id)
        .is_some_and(|stored| stored.spec.pin.as_ref().map(|pin| pin.tag) == tag)
}

impl LiveCall {
    /// Handles PRACK, which acknowledges a 180 (RFC 3262 §3).
    pub(super) fn handle_prack(&mut self, prack: IncomingRequest<'_>, cx: &mut CallContext<'_>) {
        if let Side::Inbound(inbound) = &mut self.side
            && inbound.confirm_ringing(prack.message)
        {
            cx.endpoint.respond(prack.tx, &Reply::new(200), cx.now);
            let answered = inbound.after_prack(self.peer.flow(), cx.endpoint, cx.now);
            self.handle_inputs(answered, cx.now);
        } else {
            prack.refuse_in_call(
                &self.id,
                &Refused::new(481, ReasonCode::NoDialog),
                cx.endpoint,
                cx.now,
            );
        }
        self.drive(cx);
    }

    /// Lets the peer hear the early media of its callee. A caller whose INVITE had no offer rings on.
    pub(super) fn pass_early_media(&mut self, cx: &mut CallContext<'_>) {
        ringing::stop_ringback(self.profile(), &self.media, cx);
        if self.is_answered() {
            return;
        }
        let is_admitted = self.profile().is_admitted();
        let (Side::Inbound(inbound), Some(description)) = (&mut self.side, self.media.answer())
        else {
            return;
        };
        tracing::debug!(call = %self.id, "a caller gets the early media of its callee");
        let flow = self.peer.flow();
        let is_phone = self.info.account.is_some();
        let mut fields = self.info.remote_headers.fields();
        let is_gated = fields.any(|(name, _)| name.eq_ignore_ascii_case(b"P-Early-Media"));
        let early = EarlyAnswer::new(description, is_gated && !is_phone);
        inbound.answer_early(early, flow, cx.endpoint, cx.now);
        // A password, a listed address or a connection stands in for the ACK.
        self.media.confirm(is_admitted, flow, cx.services);
        if is_phone {
            self.media.start_early(cx.services);
        } else {
            // A call is not billed before its answer, so the two parties must not be able to talk.
            self.media.with_leg(cx.services, Media::start_sending_early);
        }
    }

    /// Whether a caller that the room would answer must first acknowledge its 183. While the callees of its rule ring, the
    /// room answers nothing.
    pub(super) fn defers_answer(&mut self, cx: &CallContext<'_>) -> bool {
        !cx.ringing.rings_for_rule(self.slot)
            && self.side.inbound().is_some_and(Inbound::defer_answer)
    }

    /// Whether the peer has got a 183 with our SDP, and no final response yet.
    pub(super) fn has_early_answer(&self) -> bool {
        matches!(&self.side, Side::Inbound(inbound) if inbound.early.is_some())
    }

    pub(super) fn answer(&mut self, cx: &mut CallContext<'_>) {
        self.open_leg(cx);
        let Some(invite) = self.side.received_invite() else {
            return;
        };
        let fields = self
            .profile()
            // `true`: with the trunk's header fields that have a fixed value.
            .fields(true, || self.participant.attributes(cx.services));
        let timer = self.parts.session.begin(cx.now);
        let tag = self.side.local_tag();
        let contact = self.side.contact(self.peer.flow());
        let described = self.media.first_description();
        let reply = session_reply(&contact, &timer, Some(&described)).to_tag(&tag);
        let mut reply = with_fields(reply, &fields);
        // The source may be forged, and its victim would get every retransmission.
        if self.peer.flow().transport == Transport::Udp && !self.profile().is_admitted() {
            reply = reply.repeated_rarely();
        }
        cx.endpoint.respond(invite, &reply, cx.now);
        self.final_status = 200;
        // Calls without an ACK must be bounded: those of strangers by the share of their source, and all others by this
        // list.
        if !cx.edge.shares().is_replaceable(self.slot) {
            cx.calls.unconfirmed().insert(invite, cx.now);
        }
        if let Side::Inbound(inbound) = &mut self.side {
            inbound.stop_ringing();
        }
        // If the 200 has our offer, media starts with the answer in the ACK.
        if let Some(leg) = self.media.leg().filter(|_| self.media.stream().is_some()) {
            cx.services.media.start(leg);
        }
        self.remember_answer(cx.now, cx.services);
    }

    pub(super) fn refuse(&mut self, status: u16, reason: ReasonCode, cx: &mut CallContext<'_>) {
        let Some(invite) = self.side.received_invite() else {
            return;
        };
        let fields = self.closing_fields(cx.services, cx.now);
        let fields = headers::with_reason(fields, headers::reason(status, reason));
        let tag = self.side.local_tag();
        let reply = with_fields(Reply::new(status).to_tag(&tag), &fields);
        cx.endpoint.respond(invite, &reply, cx.now);
        self.final_status = status;
    }

    /// Asks the matcher again, now with the PIN, unless the PIN is that of a routing callback or of a target.
    pub(super) fn check_pin(&mut self, pin: Option<&str>, cx: &CallContext<'_>) -> PinCheck {
        if let Side::Inbound(inbound) = &mut self.side
            && let Some(check) = inbound
                .routing
                .check_pin(pin, || is_pin_of(&inbound.rule, pin, &self.id, cx.services))
        {
            return check;
        }
        // A call that was taken over before it had a room is routed again.
        self.info.route_answer.clear();
        // PINs are compared by their tags, which depend on the vault key. Tag and matcher must be of one revision,
        // because a rotation of that key changes all tags.
        let cluster = cx.services.plane.cluster_routing();
        let routing = cluster.of_project(self.id.project());
        let pin = pin.map_or(PinInput::Skipped, |pin| {
            PinInput::Entered(cx.services.plane.vault().pin_tag_in(cluster.catalog(), pin))
        });
        let Side::Inbound(inbound) = &self.side else {
            return PinCheck::Failed(ReasonCode::Internal);
        };
        let matcher = routing.matcher();
        let attempt = self.profile().attempt(inbound, pin);
        let matching = spans::matching(self.spans.call());
        let decision = matcher.evaluate(&attempt).cloned();
        note_decision(&self.id, &matching, &decision);
        cx.services.plane.calls().update(&self.id, |record| {
            record.verdict = Some(VerdictRecord {
                pin,
                is_private: attempt.is_private,
                account: attempt.account.cloned(),
                ..record::verdict_record(&decision)
            });
            if let Some(rule) = record::rule_of(&decision) {
                record::follow_rule(&mut record.details, rule);
            }
        });
        if matches!(decision.verdict, Verdict::Enter(_) | Verdict::AskPin(_)) {
            // The rule of this PIN may have other regions than the rule that has asked for it.
            match cx
                .location()
                .admit_inbound(self.id.project(), &decision, &self.info)
            {
                Ok(residency) => {
                    cx.services.plane.calls().update(&self.id, |record| {
                        record.details.residency = residency.clone();
                    });
                    self.info.residency = residency;
                }
                Err(breach) => {
                    tracing::debug!(call = %self.id, %breach, "the rule of a PIN has other regions");
                    let capture = &cx.services.capture;
                    capture.end(self.side.sip_call_id());
                    capture.withhold(self.side.sip_call_id());
                    cx.services
                        .plane
                        .calls()
                        .update(&self.id, record::anonymize);
                    return PinCheck::Failed(ReasonCode::OutsideRegions);
                }
            }
        }
        match (decision.verdict, &mut self.side) {
            (Verdict::Enter(rule) | Verdict::AskPin(rule), Side::Inbound(inbound)) => {
                inbound.rule = cx.services.plane.vault().open_rule(&rule);
                inbound.trunk = decision.trunk;
                // The rule of this PIN may hide a number that the first rule would have shown.
                let filter = self.profile().header_filter(cx.services);
                let from_headers = &mut self.info.from_headers;
                from_headers.retain(|(name, value)| !filter.hides_attribute(name, value));
                self.info
                    .from_headers
                    .push(headers::time_attribute(attribute::PIN_ENTERED_TIME));
                PinCheck::Opens
            }
            (Verdict::Refuse(_) | Verdict::Challenge, _) | (_, Side::Outbound(_)) => {
                PinCheck::Wrong
            }
        }
    }

    /// Takes the first media of a caller with a password or a listed address as proof that it has received the 200, so that
    /// another gateway can continue the call even if the ACK is lost. Other callers need the ACK, which proves their address.
    ///
    /// For an account's phone, the media also replaces the ACK. pyVoIP writes a random tag into its ACK, so its calls
    /// would end after 32 s.
    pub(super) fn confirm_by_media(&mut self, cx: &mut CallContext<'_>) {
        if self.final_status == 200
            && !self.media.session().is_offering()
            && let Some(invite) = self.side.received_invite()
            && cx.calls.awaits_first_ack(&self.side)
            && self.profile().is_admitted()
        {
            self.media.confirm(true, self.peer.flow(), cx.services);
            if self.info.account.is_none() {
                // Saves the call as an established one.
                return self.drive(cx);
            }
            // Stops the retransmissions of the 200.
            cx.endpoint.abandon(invite);
            cx.calls.end_ack_wait(invite);
            confirm_source(self.profile(), &self.media, cx);
            self.feed(Input::Acked, cx);
        }
    }
}

/// Counts a call as confirmed, and the source of its INVITE as not forged. The ACK has our random tag, which only the
/// INVITE's source has received. The ACK's own source proves nothing.
pub(super) fn confirm_source(call: CallProfile<'_>, media: &CallMedia, cx: &mut CallContext<'_>) {
    let was_flood = cx.edge.shares().confirm(call.slot);
    // The trace of a call in a flood was put off until its ACK.
    if was_flood {
        trace::begun(call, media, cx.services);
    }
    cx.edge.verify_source(call.flow.peer.ip(), cx.now);
    if matches!(call.side, Side::Inbound(_)) {
        let calls = cx.services.plane.calls();
        calls.confirm_source(call.id, call.is_admitted());
    }
}
