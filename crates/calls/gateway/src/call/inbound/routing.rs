//! Follows `agent_split` and the attributes `tandem.route.*` of a call's rule, before the call enters its room.
//!
//! These attributes are the rule's *routing policy*. It may refuse the call, choose among agents, or name a *routing
//! callback*: an HTTP server of the application that is asked about each call. The server's JSON `Answer` may refuse
//! the call, ask for a PIN, or change the rule for this call.
//!
//! The call gets a changed copy of its rule. If the callback fails in any way, the call keeps the rule itself,
//! but a refusal or a PIN in the response still holds.

mod ask;
mod failure;
mod report;

use std::sync::Arc;
use std::time::{Duration, Instant};

use bytes::Bytes;
use serde_json::json;
use tandem_call::{Input, PinCheck, RouteOutcome};
use tandem_catalog::ProjectCatalog;
use tandem_dispatch::{SplitCall, with_chosen_agent};
use tandem_model::{CallId, DispatchRule, HttpMethod, Pin, ReasonCode, RoutingPolicy, StepKind};

use self::ask::ask;
use self::failure::Failure;
use crate::call::{CallContext, Inbound, Side, SipSession};
use crate::callbacks::{CallbackError, PendingCallback};
use crate::command::RouteResponse;
use crate::record;
use crate::routing::answer::Answer;
use crate::routing::derive;
use crate::routing::reply::{Outcome, Reply};
use crate::saved_call::SavedCall;
use crate::services::Services;
use crate::timeline::PendingStep;

/// How far a call has followed the routing policy of its rule.
#[derive(Default)]
pub(in crate::call) struct CallRouting(State);

#[derive(Default)]
enum State {
    #[default]
    Undecided,
    /// The call continues at a rule whose PIN the caller must dial first.
    AwaitsPinOfRule,
    Asking(Box<Asking>),
    /// The caller must dial the PIN of the answer.
    AwaitsPin(Pin),
    Decided,
}

struct Asking {
    /// Aborted when the call is dropped, as after CANCEL.
    _request: PendingCallback,
    step: PendingStep,
    since: Instant,
}

impl CallRouting {
    /// Continues a call of another process. `rule` becomes the rule that the call has had there.
    pub(in crate::call) fn resume(
        rule: &mut Arc<DispatchRule>,
        saved: &SavedCall,
        services: &Services,
    ) -> Self {
        let answer = Answer::parse(&saved.info.route_answer).unwrap_or_default();
        // The rule may have changed since, so that the answer no longer fits. The saved participant has its room anyway.
        *rule = derive::with_answer(rule, &answer).unwrap_or_else(|_| Arc::clone(rule));
        let former = saved.record.details.agent.as_deref();
        choose_agent(rule, &saved.record.id, &saved.info.caller, former, services);
        Self(answer.pin.map_or(State::Decided, State::AwaitsPin))
    }

    /// The state of a call that has just continued at a target.
    pub(super) fn from_target(rule: &DispatchRule) -> Self {
        Self(if rule.spec.pin.is_some() {
            State::AwaitsPinOfRule
        } else {
            State::Undecided
        })
    }

    pub(super) fn is_undecided(&self) -> bool {
        matches!(self.0, State::Undecided)
    }

    fn take_request(&mut self) -> Option<Asking> {
        match std::mem::take(&mut self.0) {
            State::Asking(asking) => Some(*asking),
            other @ (State::Undecided
            | State::AwaitsPinOfRule
            | State::AwaitsPin(_)
            | State::Decided) => {
                self.0 = other;
                None
            }
        }
    }

    /// Compares a dialled PIN with that of the answer, or of a target. `None` if the PIN selects a rule, whose policy then
    /// applies.
    pub(super) fn check_pin(
        &mut self,
        dialled: Option<&str>,
        is_of_rule: impl FnOnce() -> bool,
    ) -> Option<PinCheck> {
        match std::mem::take(&mut self.0) {
            State::AwaitsPinOfRule if is_of_rule() => Some(PinCheck::Opens),
            State::AwaitsPinOfRule => {
                self.0 = State::AwaitsPinOfRule;
                Some(PinCheck::Wrong)
            }
            State::AwaitsPin(pin) if dialled == Some(pin.reveal()) => {
                self.0 = State::Decided;
                Some(PinCheck::Opens)
            }
            State::AwaitsPin(pin) => {
                // A second entry that is already queued must not select a rule.
                self.0 = State::AwaitsPin(pin);
                Some(PinCheck::Wrong)
            }
            State::Undecided | State::Asking(_) | State::Decided => None,
        }
    }
}

/// Begins to route a call that is about to enter its room. `None` if it may enter now.
pub(in crate::call) fn begin(call: &mut SipSession<'_>, cx: &mut CallContext<'_>) -> Option<Input> {
    let Side::Inbound(inbound) = &*call.side else {
        return None;
    };
    let spec = &inbound.rule.spec;
    let policy = spec.attributes.routing_policy();
    let has_decisions = policy.is_some() || spec.chooses_agent();
    if !has_decisions || !inbound.routing.is_undecided() {
        return None;
    }
    let Some(RoutingPolicy {
        url: Some(url),
        timeout,
        ..
    }) = policy
    else {
        return Some(decide(
            call.side.inbound()?,
            call.id,
            &call.info.caller,
            None,
            cx.services,
        ));
    };
    let timeout = timeout.unwrap_or(RoutingPolicy::DEFAULT_TIMEOUT);
    let timeline = cx.services.timeline(call.id, call.side.sip_call_id());
    let step = timeline.begin(StepKind::RoutingCallback, HttpMethod::Post, url);
    // Forged INVITEs must not become requests to the application.
    let asked = if cx.edge.shares().is_flood(call.slot) {
        Err(Failure::Flood)
    } else {
        ask(call.profile(), inbound, url, timeout, cx.node())
    };
    match asked {
        Ok(request) => {
            let state = State::Asking(Box::new(Asking {
                _request: request,
                step,
                since: cx.now,
            }));
            call.side.inbound()?.routing.0 = state;
            report::asked(call.id, cx.services);
            Some(Input::Routing)
        }
        Err(failure) => {
            step.finish(|step| failure.describe(step));
            let answer = Answer::default();
            report::failed(call.id, &failure, &answer, Duration::ZERO, cx.services);
            Some(decide(
                call.side.inbound()?,
                call.id,
                &call.info.caller,
                None,
                cx.services,
            ))
        }
    }
}

/// Whether the saved answer of a callback has named the call's target.
pub(super) fn has_forwarded(answer: &[u8]) -> bool {
    Answer::parse(answer).is_ok_and(|answer| answer.forwards())
}

/// Takes the outcome of the request, and returns the next step. `None` if the call no longer waits for it.
pub(in crate::call) fn handle_response(
    call: &mut SipSession<'_>,
    response: RouteResponse,
    services: &Services,
    now: Instant,
) -> Option<Input> {
    let project = call.id.project();
    let inbound = call.side.inbound()?;
    let Asking { step, since, .. } = inbound.routing.take_request()?;
    let duration = now - since;
    let catalog = services.plane.catalog_of(project);
    let Outcome { reply, restriction } = response.0;
    // The step gets no document, because the answer may have a PIN. The record has a summary without secrets.
    let followed = step.finish(|step| {
        step.status = reply.as_ref().ok().map(|reply| reply.status.as_u16());
        follow(reply, &mut inbound.rule, &catalog).inspect_err(|failure| failure.describe(step))
    });
    let answer = match followed {
        Ok((answer, body)) => {
            report::answered(call.id, &answer, duration, services);
            call.info.route_answer = body;
            Some(answer)
        }
        Err(failure) => {
            report::failed(call.id, &failure, &restriction, duration, services);
            // Another gateway must ask for the PIN too, and reads only valid answers.
            if let Some(pin) = &restriction.pin {
                call.info.route_answer = json!({"pin": pin.reveal()}).to_string().into();
            }
            Some(restriction)
        }
    };
    Some(decide(
        inbound,
        call.id,
        &call.info.caller,
        answer,
        services,
    ))
}

/// Changes the rule by the response, and returns the answer with its bytes. A failure leaves the rule as it is.
fn follow(
    reply: Result<Reply, CallbackError>,
    rule: &mut Arc<DispatchRule>,
    catalog: &ProjectCatalog,
) -> Result<(Answer, Bytes), Failure> {
    let reply = reply?;
    if !reply.status.is_success() {
        return Err(Failure::Status(reply.status));
    }
    let decision = reply.decision?;
    derive::check_target(&decision.rule, &decision.answer, catalog)?;
    *rule = decision.rule;
    Ok((decision.answer, decision.body))
}

/// Chooses the agent, and returns the next step. The call's rule has the changes of the answer already.
fn decide(
    inbound: &mut Inbound,
    call: &CallId,
    caller: &str,
    answer: Option<Answer>,
    services: &Services,
) -> Input {
    let answer = answer.unwrap_or_default();
    inbound.routing.0 = State::Decided;
    let policy = inbound.rule.spec.attributes.routing_policy();
    let outcome = if let Some(status) = answer.refuse {
        RouteOutcome::Refuse(status, ReasonCode::RefusedByCallback)
    } else if let Some(status) = policy.and_then(|policy| policy.refuse) {
        RouteOutcome::Refuse(status, ReasonCode::RefusedByRule)
    } else if let Some(pin) = answer.pin {
        inbound.routing.0 = State::AwaitsPin(pin);
        RouteOutcome::AskPin
    } else {
        RouteOutcome::Enter
    };
    choose_agent(&mut inbound.rule, call, caller, None, services);
    services.plane.calls().update(call, |record| {
        record::follow_rule(&mut record.details, &inbound.rule);
    });
    Input::Routed(outcome)
}

/// Leaves a rule with one of its weighted agents. `former` is the agent that the call has had in another process.
fn choose_agent(
    rule: &mut Arc<DispatchRule>,
    id: &CallId,
    caller: &str,
    former: Option<&str>,
    services: &Services,
) {
    // Asked first, because `here` takes a lock.
    if !rule.spec.chooses_agent() {
        return;
    }
    let region = services.nodes.here().region;
    let call = SplitCall {
        caller,
        id: Some(id),
        region: region.as_ref(),
    };
    if let Some(chosen) = with_chosen_agent(rule, call, former) {
        *rule = Arc::new(chosen);
    }
}
