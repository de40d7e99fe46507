//! Callers that wait for an agent or a person: their music and their fallback.
//!
//! The *wait policy* of a call's rule or request names the sounds, a timeout, and the *fallback* after it: another
//! agent, a number, an account, a room or a rule. The call's state machine decides when each function here runs.

pub(crate) mod fallback_call;

use tandem_model::{Fallback, ReasonCode, RuleExit};
use tandem_telemetry::instruments;

use super::inbound::continuation;
use super::room::move_room;
use super::{CallContext, LiveCall, ringing};

/// Starts the sounds of the wait policy.
pub(super) fn begin(call: &mut LiveCall, cx: &CallContext<'_>) {
    call.hold.set_waiting(true);
    call.follow_hold(cx);
}

/// Stops the sounds, and any fallback that has not ended the wait itself.
pub(super) fn end(call: &mut LiveCall, cx: &mut CallContext<'_>) {
    call.hold.set_waiting(false);
    call.follow_hold(cx);
    ringing::stop_wait_fallback(call.slot, cx);
    fallback_call::settle(call, cx);
}

/// Turns to the rule's fallback after a wait.
pub(super) fn fall_back(call: &mut LiveCall, cx: &mut CallContext<'_>) {
    cx.services.notice(&call.id, ReasonCode::WaitTimeout);
    begin_fallback(call, cx);
}

/// Turns to the rule's fallback after the agent has fallen silent. The agent goes first, so that the caller waits again.
pub(super) fn abandon_agent(call: &mut LiveCall, cx: &mut CallContext<'_>) {
    call.script.handle_move();
    call.participant.replace_agents(&call.id, None, cx.services);
    begin_fallback(call, cx);
}

/// If a fallback other than a rule fails, the caller goes on waiting.
fn begin_fallback(call: &mut LiveCall, cx: &mut CallContext<'_>) {
    let policy = call.profile().wait_policy();
    let Some(fallback) = policy.and_then(|policy| policy.fallback) else {
        return;
    };
    call.script.handle_move();
    let (kind, has_begun) = match fallback {
        Fallback::Agent(name) => (
            "agent",
            call.participant
                .replace_agents(&call.id, Some(&name), cx.services),
        ),
        Fallback::Number(number, trunk) => {
            let is_ordered = fallback_call::order(call, &number, &trunk, cx);
            ("number", is_ordered)
        }
        // A wait policy cannot name it.
        Fallback::Dialled(_) => ("number", false),
        Fallback::Account(name) => ("account", ringing::ring_wait_fallback(call, &name, cx)),
        Fallback::Room(room) => ("room", move_room::to_fallback(call, room, cx)),
        Fallback::Rule(_) => {
            let input = continuation::leave_or_end(call, RuleExit::Wait, cx);
            call.handle_input(input, cx.now);
            ("rule", true)
        }
    };
    tracing::debug!(call = %call.id, kind, has_begun, "a waiting caller turns to its fallback");
    instruments::wait_fallback(kind);
    if !has_begun {
        cx.services.notice(&call.id, ReasonCode::FallbackFailed);
    }
}
