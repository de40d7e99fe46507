//! Calls the fallback number of a rule into the room of a waiting caller. The two calls end together.
//!
//! The *fallback number* is called when a caller has waited too long for an agent or a person. `order` looks up the
//! trunk, `begin` places the call on this thread, and `settle` keeps or cancels it when the wait is over. A call that
//! needs more than this thread can do, such as a route set or another gateway's path to the carrier, is passed
//! to `ringing` instead.

use slotmap::SparseSecondaryMap;
use tandem_model::{ForwardingReason, PhoneNumber, ReasonCode, TrunkId};
use tandem_outbound::{Dial, OutboundRequest};

use crate::call::node::LocalNode;
use crate::call::options::CallProfile;
use crate::call::outbound::placing;
use crate::call::ringing::{self, bridge};
use crate::call::second_leg::{self, EarlyMedia};
use crate::call::table::CallTable;
use crate::call::{CallContext, LiveCall, origin};
use crate::command::GatewayCommand;
use crate::command::orders::{CallOrder, Requester};
use crate::sip::next_hop::{MAX_TARGETS, next_hop};
use crate::slot::Slot;

/// The calls that take part in a fallback to a number, until the callee has answered.
#[derive(Default)]
pub(crate) struct FallbackCalls {
    roles: SparseSecondaryMap<Slot, FallbackRole>,
}

#[derive(Clone, Copy)]
enum FallbackRole {
    /// The waiting caller, while the trunk is looked up.
    LookingUp,
    Caller {
        callee: Slot,
    },
    Callee {
        caller: Slot,
    },
}

impl FallbackCalls {
    /// Whether a caller waits for the answer of its fallback number.
    pub(crate) fn is_dialling(&self, caller: Slot, calls: &CallTable) -> bool {
        match self.roles.get(caller) {
            Some(FallbackRole::LookingUp) => true,
            Some(&FallbackRole::Caller { callee }) => !calls.get(callee).is_some_and(has_answered),
            Some(FallbackRole::Callee { .. }) | None => false,
        }
    }
}

/// Looks up the trunk; [`begin`] follows. Returns `false` if this gateway cannot call over the trunk.
pub(super) fn order(
    call: &mut LiveCall,
    number: &PhoneNumber,
    trunk: &TrunkId,
    cx: &mut CallContext<'_>,
) -> bool {
    let Some(mut request) = request(call.profile(), number, trunk, cx.node()) else {
        return false;
    };
    if cx.services.needs_placement(&request)
        || !ringing::admit_fallback(call.profile(), cx.ringing, cx.now)
    {
        ringing::ring_fallback_number(call, request, cx);
        return true;
    }
    // The room finds the caller of early media by its bridge.
    if request.rings_in_room() {
        let id = call.id.as_str();
        bridge::join(id, &mut call.participant, &mut call.info, cx.services);
        let attributes = bridge::attributes_of_callee(id, &call.id);
        request.participant.attributes.extend(attributes);
    }
    look_up(call.profile(), request, cx.node(), cx.fallback_calls)
}

fn look_up(
    call: CallProfile<'_>,
    request: OutboundRequest,
    node: LocalNode<'_>,
    pairs: &mut FallbackCalls,
) -> bool {
    let (Some(resolver), Ok(hop)) = (node.resolver.cloned(), next_hop(&request)) else {
        return false;
    };
    let caller = call.slot;
    let requester = Requester::none(call.span.clone());
    let command_sender = node.command_sender.clone();
    tracing::debug!(
        call = %call.id,
        callee = %request.call,
        "a call to a fallback number is requested"
    );
    resolver
        .clone()
        .look_up(request.call.project(), hop, move |found| {
            let targets = found.into_iter().flatten().take(MAX_TARGETS).collect();
            let order = Box::new(CallOrder {
                request,
                targets,
                resolver,
                requester,
                contacts: Vec::new(),
                unresolved: Vec::new(),
                referral: None,
            });
            command_sender.reply(GatewayCommand::FallbackCall(caller, order));
        });
    pairs.roles.insert(caller, FallbackRole::LookingUp);
    true
}

/// The call to the fallback number. `None` if the trunk is missing, or its calls must not reach the caller's region.
fn request(
    call: CallProfile<'_>,
    number: &PhoneNumber,
    trunk: &TrunkId,
    node: LocalNode<'_>,
) -> Option<OutboundRequest> {
    let catalog = node.services.plane.catalog_of(call.id.project());
    let router = node.services.outbound.router();
    let dial = Dial {
        origin: origin::forwarded(call, ForwardingReason::NoAnswer),
        ..Dial::from_trunk(router.resolve(&catalog, trunk, number)?)?
    };
    let record = node.services.plane.calls().get(call.id)?;
    let mut request = second_leg::request(
        call,
        dial,
        record.room?,
        call.hides_number(),
        EarlyMedia::ToCaller,
        node,
    );
    request.owner = call.fallback_owner();
    request.owner.account = call.info.account_id().cloned();
    request.limits.max_forwards = call.info.hops_left;
    request.participant.caller_codec = record.codec.map(Box::from);
    // Several callers may wait in one room, and equal identities would replace each other.
    request.participant.identity =
        format!("{}_{}", request.participant.identity, request.call).into();
    let may_be_here =
        request.dial.route.is_some() || node.location().admit_outbound(&request).is_ok();
    may_be_here.then_some(request)
}

/// Places the call, if the caller still waits.
pub(crate) fn begin(caller: Slot, order: CallOrder, cx: &mut CallContext<'_>) {
    if cx.fallback_calls.roles.remove(caller).is_none() {
        return;
    }
    if placing::declines_call(&order.request, &order.targets, cx.services) {
        return cx.with_call(caller, |call, cx| {
            ringing::ring_fallback_number(call, order.request, cx);
            // The copy of the caller needs its new bridge.
            call.drive(cx);
        });
    }
    let id = order.request.call.clone();
    placing::begin(order, cx);
    let Some(callee) = cx.calls.slot_of(id.as_str()) else {
        return note_failure(caller, cx);
    };
    let roles = &mut cx.fallback_calls.roles;
    roles.insert(caller, FallbackRole::Caller { callee });
    roles.insert(callee, FallbackRole::Callee { caller });
}

/// Ends a fallback after the wait. If the callee has answered, the agents are withdrawn and the two calls form a bridge;
/// otherwise its call is cancelled.
pub(super) fn settle(caller: &mut LiveCall, cx: &mut CallContext<'_>) {
    let callee = match cx.fallback_calls.roles.get(caller.slot) {
        Some(&FallbackRole::Caller { callee })
            if cx.calls.get(callee).is_some_and(has_answered) =>
        {
            callee
        }
        Some(_) | None => return end(caller, ReasonCode::Cancelled, cx),
    };
    cx.fallback_calls.roles.remove(caller.slot);
    cx.fallback_calls.roles.remove(callee);
    let id = caller.id.as_str();
    bridge::join(id, &mut caller.participant, &mut caller.info, cx.services);
    cx.with_call(callee, |callee, cx| {
        bridge::join(id, &mut callee.participant, &mut callee.info, cx.services)
    });
    caller
        .participant
        .replace_agents(&caller.id, None, cx.services);
}

/// Ends the other call of a pair. A caller whose callee has not answered goes on waiting.
pub(crate) fn end(ended: &LiveCall, reason: ReasonCode, cx: &mut CallContext<'_>) {
    let (other, has_failed) = match cx.fallback_calls.roles.remove(ended.slot) {
        None | Some(FallbackRole::LookingUp) => return,
        Some(FallbackRole::Caller { callee }) => (callee, false),
        Some(FallbackRole::Callee { caller }) => (caller, !has_answered(ended)),
    };
    cx.fallback_calls.roles.remove(other);
    if has_failed {
        note_failure(other, cx);
    } else if reason == ReasonCode::TakenOver {
        // That reason would hide the end of the other call.
        cx.with_call(other, |other, cx| other.end(ReasonCode::Cancelled, cx));
    } else if reason != ReasonCode::Transferred {
        // After a transfer, a third party has taken the place in the room.
        cx.with_call(other, |other, cx| {
            other
                .parts
                .cause
                .inherit(ended.parts.cause.of_peer(), cx.now);
            other.end(reason, cx);
        });
    }
}

fn note_failure(caller: Slot, cx: &CallContext<'_>) {
    if let Some(caller) = cx.calls.get(caller) {
        cx.services.notice(&caller.id, ReasonCode::FallbackFailed);
    }
}

fn has_answered(callee: &LiveCall) -> bool {
    (200..300).contains(&callee.final_status) && callee.media.stream().is_some()
}
