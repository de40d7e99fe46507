//! The checks that can refuse an INVITE for the state of the node or the settings of its rule, in their order.

use tandem_call::Input;
use tandem_dispatch::{BuiltInRule, Decision, Verdict, emergency};
use tandem_model::{DispatchRule, ReasonCode, Residency, RoutingPolicy};

use super::{Intake, try_later};
use crate::call::CallContext;
use crate::config::GatewayConfig;
use crate::edge::call_shares::{Admission, Load, ShareRequest};
use crate::panic_throttle::Culprit;
use crate::record;
use crate::services::Services;
use crate::sip::evidence;
use crate::sip::request::Refused;
use crate::slot::Slot;

const CHECKS: [(Check, Emergency); 8] = [
    (
        Check::BeforeMatching(|_, cx| retry_after(cx.unavailable(), cx.config)),
        Emergency::Bound,
    ),
    (
        Check::BeforeMatching(|_, cx| retry_after(cx.overload(), cx.config)),
        Emergency::Exempt,
    ),
    (Check::BeforeMatching(check_panics), Emergency::Exempt),
    // Again, because an INVITE may have passed with the false claim of an emergency.
    (
        Check::AfterMatching(|_, _, cx| retry_after(cx.overload(), cx.config)),
        Emergency::Exempt,
    ),
    (Check::AfterMatching(check_regions), Emergency::Bound),
    (
        Check::AfterMatching(|_, matched, _| check_rule(matched)),
        Emergency::Bound,
    ),
    (
        Check::AfterMatching(|intake, matched, _| check_open_relay(intake, matched)),
        Emergency::Bound,
    ),
    // Last, because it may end another call.
    (
        Check::AfterMatching(|intake, matched, cx| check_share(intake, matched, cx)),
        Emergency::Exempt,
    ),
];

type Checked = Result<(), Refused>;

#[derive(Clone, Copy)]
enum Check {
    /// Also spares the matcher's work. An INVITE that looks like an emergency call counts as one.
    BeforeMatching(fn(&Intake<'_>, &CallContext<'_>) -> Checked),
    AfterMatching(fn(&mut Intake<'_>, Matched<'_>, &mut CallContext<'_>) -> Checked),
}

/// Whether a check can refuse an emergency call.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Emergency {
    Bound,
    Exempt,
}

/// A decision that admits the call.
#[derive(Clone, Copy)]
pub(super) struct Matched<'a> {
    pub(super) decision: &'a Decision,
    pub(super) rule: &'a DispatchRule,
    pub(super) asks_pin: bool,
    pub(super) is_emergency: bool,
}

impl Intake<'_> {
    /// Whether a decision makes the INVITE an emergency call.
    pub(super) fn is_emergency(&self, decision: &Decision, services: &Services) -> bool {
        let Some(rule) = record::rule_of(decision) else {
            return false;
        };
        if self.info.account.is_some() {
            return BuiltInRule::of(rule.id.as_str()) == Some(BuiltInRule::Emergency);
        }
        rule.spec.forwards_to_dialled()
            && emergency::is_from_pbx(
                &services.plane.catalog_of(self.project()),
                decision.trunk.as_deref(),
                rule,
                self.flow.peer.ip(),
                &self.info.called,
            )
    }

    /// Whether a PBX, whose password is not proved yet, would make an emergency call with this INVITE.
    fn may_be_emergency_of_pbx(&self, services: &Services) -> bool {
        if !emergency::is_short(&self.info.called) {
            return false;
        }
        let matcher = services.plane.matcher_of(self.project());
        let mut decision = matcher.evaluate(&self.attempt(None)).cloned();
        if decision.verdict == Verdict::Challenge
            && let Some(trunk) = decision.trunk.take()
        {
            decision = matcher.evaluate(&self.attempt(Some(&trunk.id))).cloned();
        }
        self.is_emergency(&decision, services)
    }

    pub(super) fn check_before_matching(&self, cx: &CallContext<'_>) -> Checked {
        for (check, emergency) in CHECKS {
            if let Check::BeforeMatching(check) = check
                && let Err(refused) = check(self, cx)
                && (emergency == Emergency::Bound
                    || !(self.may_be_emergency(cx) || self.may_be_emergency_of_pbx(cx.services)))
            {
                return Err(refused);
            }
        }
        Ok(())
    }

    pub(super) fn check_after_matching(
        &mut self,
        matched: Matched<'_>,
        cx: &mut CallContext<'_>,
    ) -> Checked {
        for (check, emergency) in CHECKS {
            if let Check::AfterMatching(check) = check
                && (emergency == Emergency::Bound || !matched.is_emergency)
            {
                check(self, matched, cx)?;
            }
        }
        Ok(())
    }

    /// The regions of the call, if it can stay within them here.
    pub(super) fn regions(
        &self,
        decision: &Decision,
        cx: &CallContext<'_>,
    ) -> Result<Residency, Refused> {
        let admitted = cx
            .location()
            .admit_inbound(self.project(), decision, &self.info);
        admitted.map_err(|breach| {
            let trunk = decision.trunk.as_ref().map(|trunk| trunk.id.as_str());
            tracing::debug!(call = %self.id, trunk, %breach, "an INVITE cannot stay within its regions");
            // After 503 the peer tries another gateway. With Retry-After it would also keep all other calls from this
            // one (RFC 3261 §21.5.4).
            Refused::new(503, ReasonCode::OutsideRegions)
        })
    }
}

fn retry_after(reason: Option<ReasonCode>, config: &GatewayConfig) -> Checked {
    reason.map_or(Ok(()), |reason| Err(try_later(reason, config)))
}

fn check_panics(intake: &Intake<'_>, cx: &CallContext<'_>) -> Checked {
    let culprit = Culprit::from_peer(intake.project(), intake.flow.peer.ip());
    if cx.shared.panics().is_throttled(culprit, cx.now) {
        // With Retry-After, a carrier would keep the calls of other projects away too (RFC 3261 §21.5.4).
        return Err(Refused::new(503, ReasonCode::PanicLimit));
    }
    Ok(())
}

/// Only a gateway within the call's regions may keep the evidence of an emergency, which says where the caller is.
fn check_regions(
    intake: &mut Intake<'_>,
    matched: Matched<'_>,
    cx: &mut CallContext<'_>,
) -> Checked {
    intake.info.residency = intake.regions(matched.decision, cx)?;
    intake.info.emergency = matched
        .is_emergency
        .then(|| Box::new(evidence::of_emergency(intake.invite)));
    Ok(())
}

fn check_rule(matched: Matched<'_>) -> Checked {
    let attributes = &matched.rule.spec.attributes;
    // After a PIN, or outside the rule's hours, another rule may take the call.
    let is_final = !matched.asks_pin && attributes.hours_policy().is_none();
    let policy = attributes.routing_policy().filter(|_| is_final);
    let status = policy.and_then(RoutingPolicy::refuses_all);
    status.map_or(Ok(()), |status| {
        Err(Refused::new(status, ReasonCode::RefusedByRule))
    })
}

fn check_open_relay(intake: &Intake<'_>, matched: Matched<'_>) -> Checked {
    let trunk = matched.decision.trunk.as_deref();
    let is_account = intake.info.account.is_some();
    if !matched.asks_pin
        && matched
            .rule
            .spec
            .is_open_relay_for(trunk, intake.flow.peer.ip(), is_account)
    {
        return Err(Refused::new(403, ReasonCode::OpenRelay));
    }
    Ok(())
}

/// Makes room for a call within its source's share of the node's capacity.
fn check_share(intake: &Intake<'_>, matched: Matched<'_>, cx: &mut CallContext<'_>) -> Checked {
    let call = ShareRequest {
        project: intake.project(),
        source: intake.flow.peer.ip().into(),
        trust_level: cx
            .edge
            .trust_level(intake.flow.peer.ip(), matched.decision.trunk.as_deref()),
        sip_call_id: intake.invite.call_id().unwrap_or_default(),
        has_connection: intake.flow.transport.is_reliable(),
    };
    let load = Load {
        of_thread: cx.calls.len(),
        of_node: cx.shared.calls(),
        capacity: cx.config.max_calls,
        has_read_acks: cx.endpoint.input_lag().of_peers.is_zero(),
    };
    let is_answered = |slot| {
        cx.calls
            .get(slot)
            .is_some_and(|call| call.final_status == 200)
    };
    let (status, reason) = match cx.edge.shares().decide(call, load, is_answered, cx.now) {
        Admission::Admit => return Ok(()),
        Admission::Replace(slot) => {
            end_unconfirmed(slot, cx);
            return Ok(());
        }
        Admission::Refuse => (503, ReasonCode::SourceLimit),
        Admission::Shed => (503, ReasonCode::Overloaded),
        Admission::Ignore => (Refused::NO_RESPONSE, ReasonCode::SourceLimit),
    };
    Err(Refused::new(status, reason).with("Retry-After", "1"))
}

/// Ends an unconfirmed call to make room for a new one.
fn end_unconfirmed(slot: Slot, cx: &mut CallContext<'_>) {
    cx.edge.shares().end_wait(slot);
    cx.with_call(slot, |call, cx| {
        let invite = call.side.received_invite();
        call.end(ReasonCode::Overloaded, cx);
        call.feed(Input::AckTimedOut, cx);
        if let Some(invite) = invite {
            // Stops the retransmissions of the response, whose destination may be forged.
            cx.endpoint.abandon(invite);
        }
    });
}
