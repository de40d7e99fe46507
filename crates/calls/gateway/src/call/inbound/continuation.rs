//! Lets a call continue at another rule, or at another destination of its own rule.
//!
//! The call takes an *exit* of its rule, such as its opening hours, a key of its menu or its fallback. It gets the next
//! rule in place of the former one, and begins again with that rule's PIN, hours, routing callback and room. Its record
//! lists these *hops*, and a gateway that takes the call over finds the present rule by following them again.

use std::sync::Arc;
use std::time::Duration;

use tandem_call::{AnswerPolicy, Input};
use tandem_catalog::ProjectCatalog;
use tandem_dispatch::{SplitCall, choose_target, header_rules, next_rule, requires_encryption};
use tandem_model::{
    Attributes, DispatchRule, Fallback, InboundTrunk, ReasonCode, RuleExit, RuleHop,
};

use super::routing::{self, CallRouting};
use crate::call::options::CallProfile;
use crate::call::room::events;
use crate::call::{CallContext, LiveCall, Side, ringing};
use crate::config::GatewayConfig;
use crate::record;
use crate::sip::header_filter::HeaderFilter;

/// The next step of a call that has passed the PIN of its rule. `None` while it waits for its room.
pub(in crate::call) fn enter(call: &mut LiveCall, cx: &mut CallContext<'_>) -> Option<Input> {
    let Some(inbound) = call.side.inbound() else {
        return call.enter(cx);
    };
    // A rule that closes while its callback is asked keeps the call.
    let spec = &inbound.rule.spec;
    if spec.attributes.hours_policy().is_some()
        && inbound.routing.is_undecided()
        && spec.target_while_closed(tandem_telemetry::now()).is_some()
    {
        return Some(leave_or_end(call, RuleExit::Closed, cx));
    }
    if let Some(input) = routing::begin(&mut call.sip(), cx) {
        return Some(input);
    }
    let inbound = call.side.inbound()?;
    if inbound.rule.spec.forwarding_to_rule().is_none() {
        return call.enter(cx);
    }
    let is_answer = routing::has_forwarded(&call.info.route_answer);
    let exit = if is_answer {
        RuleExit::Callback
    } else {
        RuleExit::Forward
    };
    Some(leave_or_end(call, exit, cx))
}

/// Takes an exit after which the call's rule has nothing left to offer, so the call ends if the target cannot take it.
pub(in crate::call) fn leave_or_end(
    call: &mut LiveCall,
    exit: RuleExit,
    cx: &mut CallContext<'_>,
) -> Input {
    take_exit(call, exit, cx).unwrap_or_else(rejection)
}

fn rejection(reason: ReasonCode) -> Input {
    // After 503 the peer tries another gateway, which may be within the target's regions (RFC 3263 §4.3).
    let status = if reason == ReasonCode::OutsideRegions {
        503
    } else {
        480
    };
    Input::End { status, reason }
}

/// Follows the choice in the menu of the call's rule. `None` stands for silence or a wrong key.
pub(in crate::call) fn leave_menu(
    call: &mut LiveCall,
    key: Option<char>,
    cx: &mut CallContext<'_>,
) -> Input {
    let exit = key.map_or(RuleExit::Otherwise, RuleExit::Key);
    let has_target = call
        .side
        .rule()
        .is_some_and(|rule| rule.spec.target(exit).is_some());
    if !has_target && key.is_none() {
        return rejection(ReasonCode::NoMenuChoice);
    }
    take_exit(call, exit, cx).unwrap_or_else(Input::BotFailed)
}

/// Follows `<Redirect>rule:NAME</Redirect>`. If that fails, the call is treated like one whose application has failed.
pub(in crate::call) fn redirect(
    call: &mut LiveCall,
    name: Box<str>,
    cx: &mut CallContext<'_>,
) -> Input {
    let owner = call.script.owner(call.profile());
    ringing::dial::check_continuation(call.profile(), &owner, cx.services)
        .and_then(|()| continue_at(call, RuleExit::Twiml, &Fallback::Rule(name), cx))
        .inspect_err(|reason| cx.services.notice(&call.id, *reason))
        .unwrap_or_else(Input::BotFailed)
}

/// Continues at the target that the call's rule has for this exit. A failure is noted in the call's record.
pub(in crate::call) fn take_exit(
    call: &mut LiveCall,
    exit: RuleExit,
    cx: &mut CallContext<'_>,
) -> Result<Input, ReasonCode> {
    let catalog = cx.services.plane.catalog_of(call.id.project());
    call.side
        .rule()
        .and_then(|rule| target(rule, exit, &catalog))
        .ok_or(ReasonCode::UnknownTarget)
        .and_then(|target| continue_at(call, exit, &target, cx))
        .inspect_err(|reason| {
            tracing::debug!(call = %call.id, %exit, %reason, "a call cannot leave its rule");
            cx.services.notice(&call.id, *reason);
        })
}

fn target(rule: &DispatchRule, exit: RuleExit, catalog: &ProjectCatalog) -> Option<Fallback> {
    if exit == RuleExit::Callback {
        return rule.spec.forwarding_to_rule().cloned();
    }
    let own = rule.spec.target(exit)?;
    // The target may have been renamed since the call got its rule. The stored rule then has the new name.
    let is_stale = own
        .rule()
        .is_some_and(|name| catalog.check_target(name).is_err());
    let stored = || catalog.dispatch_rule(&rule.id)?.spec.target(exit);
    is_stale.then(stored).flatten().or(Some(own)).cloned()
}

/// Changes nothing if it fails.
fn continue_at(
    call: &mut LiveCall,
    exit: RuleExit,
    target: &Fallback,
    cx: &mut CallContext<'_>,
) -> Result<Input, ReasonCode> {
    let plane = &cx.services.plane;
    let inbound = call.side.inbound().ok_or(ReasonCode::UnknownTarget)?;
    let hops = plane
        .calls()
        .read_live(&call.id, |record| record.details.path.len());
    if hops.unwrap_or_default() >= RuleExit::MAX_PER_CALL {
        return Err(ReasonCode::TooManyRules);
    }
    let catalog = plane.catalog_of(call.id.project());
    let region = cx.services.nodes.here().region;
    let split_call = SplitCall {
        caller: &call.info.caller,
        id: Some(&call.id),
        region: region.as_ref(),
    };
    let target = &*choose_target(&catalog, &inbound.rule, target, split_call)?;
    let next = next_rule(&catalog, &inbound.rule, target)?;
    // The media of a live call has been negotiated, by the settings of its first rule.
    if requires_encryption(&next)
        && !requires_encryption(&inbound.rule)
        && !call.media.is_encrypted()
    {
        return Err(ReasonCode::NoCommonCrypto);
    }
    let residency = cx
        .location()
        .admit_at_rule(&next, &call.info)
        .or(Err(ReasonCode::OutsideRegions))?;

    tracing::debug!(call = %call.id, rule = %inbound.rule.id, %exit, next = %next.id, "a call leaves its rule");
    let hop = RuleHop::new(call.parts.details.now(), &inbound.rule, exit, target, &next);
    plane.calls().update(&call.id, |record| {
        record.details.path.push(hop);
        record::follow_rule(&mut record.details, &next);
    });
    let asks_pin = next.spec.pin.is_some();
    let former = std::mem::replace(&mut inbound.rule, plane.vault().open_rule(&next));
    call.status_callbacks.leave_rule(&former);
    inbound.routing = CallRouting::from_target(&next);
    if call.state_machine.is_answered() {
        inbound.agent_timeout = agent_timeout(inbound.trunk.as_deref(), cx.config);
    }
    if call.participant.exists() {
        inbound
            .rule_of_room
            .get_or_insert_with(|| Arc::clone(&former));
    }
    call.info.route_answer.clear();
    // The next rule may hide a number that the former one has shown.
    let filter = call.profile().header_filter(cx.services);
    call.info
        .from_headers
        .retain(|(name, value)| !filter.hides_attribute(name, value));
    let mapped = newly_mapped(call.profile(), &former, &filter);
    call.info.from_headers.extend(mapped);
    events::room_bound(&mut call.sip(), &residency, cx);
    ringing::stop_ringback(call.profile(), &call.media, cx);
    ringing::stop_callees(call.slot, cx);
    call.script.handle_move();
    Ok(Input::Continued { asks_pin })
}

/// The attributes that the call's new rule makes from the header fields of the INVITE. Those that `former` has made too are
/// left out, because an application may have changed them since.
fn newly_mapped(
    call: CallProfile<'_>,
    former: &DispatchRule,
    filter: &HeaderFilter<'_>,
) -> Attributes {
    let Side::Inbound(inbound) = call.side else {
        return Attributes::new();
    };
    let [before, after] =
        [former, &*inbound.rule].map(|rule| header_rules(inbound.trunk.as_deref(), rule));
    if before == after {
        return Attributes::new();
    }
    let fields = || call.info.remote_headers.fields();
    let known = filter.attributes_of_fields(fields, before.as_deref());
    let mut mapped = filter.attributes_of_fields(fields, after.as_deref());
    mapped.retain(|name, value| known.get(name) != Some(&*value));
    mapped
}

/// An answered caller hears ringback for as long as a new call would ring for its agent. `None` if that would be answered
/// at once.
pub(super) fn agent_timeout(
    trunk: Option<&InboundTrunk>,
    config: &GatewayConfig,
) -> Option<Duration> {
    let of_trunk = trunk.and_then(|trunk| trunk.spec.limits.ringing_timeout);
    (config.answer == AnswerPolicy::WhenHeard).then(|| config.ringing_timeout_with(of_trunk))
}
