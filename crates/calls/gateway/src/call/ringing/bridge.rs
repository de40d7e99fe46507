//! Lets two calls end together.
//!
//! A *bridge* is a set of calls in one room that end together: when all but one have left it, the room hangs up the
//! last. A call is in the bridge that the attribute [`attribute::BRIDGE_ID`] of its participant names. Its *other party* is
//! the other call there.

use tandem_call::TransferredParty;
use tandem_model::{CallId, Q850Cause, attribute};
use tandem_outbound::OutboundRequest;

use crate::call::room::RoomParticipant;
use crate::call::{CallContext, SipSession};
use crate::call_info::CallInfo;
use crate::command::RingCommand;
use crate::command::orders::RoomBridge;
use crate::services::Services;

/// Ends the other party of a call that has ended outside its room. If that fails, the room ends it after a timeout.
pub(crate) fn leave_from_outside(bridge: RoomBridge, cx: &CallContext<'_>) {
    let search = bridge.leave(cx.cluster.clone());
    cx.services.ringer.spawn_for_call(search);
}

/// Calls the phone whose transfer has failed, and hangs its other party up if that fails.
pub(crate) fn call_back(
    party: TransferredParty<RoomBridge, OutboundRequest>,
    cx: &CallContext<'_>,
) {
    let Some(request) = party.call_back else {
        return leave_from_outside(party.bridge, cx);
    };
    tracing::debug!(call = %request.call, "a phone is called back after its transfer has failed");
    let sender = cx.command_sender.clone();
    let ringer = &cx.services.ringer;
    cx.ringing.ring_detached(request, ringer, move |result| {
        if result.is_err() {
            RingCommand::LeaveBridge(party.bridge).post(&sender);
        }
    });
}

/// The attributes of a callee in this bridge. They name its caller from the beginning, because the caller may be lost
/// before the two meet.
pub(in crate::call) fn attributes_of_callee(
    bridge: &str,
    caller: &CallId,
) -> [(Box<str>, Box<str>); 2] {
    [
        (attribute::BRIDGE_ID.into(), bridge.into()),
        (attribute::BRIDGED_CALL_ID.into(), caller.as_str().into()),
    ]
}

/// Puts a call into this bridge, in place of its former one.
pub(crate) fn join(
    bridge: &str,
    participant: &mut RoomParticipant,
    info: &mut CallInfo,
    services: &Services,
) {
    participant.set_attributes(&[(attribute::BRIDGE_ID, bridge)], services);
    info.bridge = Some(bridge.into());
}

/// Names the callee that has answered, unless the room has done so. The callee may be between two nodes of the room, and
/// its caller must not stay alone if it never arrives.
pub(super) fn expect_callee(
    callee: &CallId,
    participant: &mut RoomParticipant,
    services: &Services,
) {
    if other_party(participant, services).is_none() {
        participant.set_attributes(&[(attribute::BRIDGED_CALL_ID, callee.as_str())], services);
    }
}

/// The call that this one has met in its bridge.
pub(super) fn other_party(participant: &RoomParticipant, services: &Services) -> Option<CallId> {
    participant.read_attributes(services, |all| {
        CallId::try_new(&**all.get(attribute::BRIDGED_CALL_ID)?).ok()
    })
}

/// Takes an ended call out of its bridge. `is_referring` if a REFER of its peer has no outcome yet. The room passes
/// the `cause` of its peer on to the other party.
pub(super) fn leave(
    call: &mut SipSession<'_>,
    is_referring: bool,
    cause: Option<Q850Cause>,
    services: &Services,
) {
    // In a blind transfer, phones hang up before the target is in the room. The target takes their place.
    if is_referring {
        call.participant.part(call.info, services);
    } else if call.info.bridge.is_some() {
        // An empty value sets no attribute.
        let cause = cause.map(|cause| cause.to_string()).unwrap_or_default();
        let changes = [(attribute::Q850_CAUSE, &*cause), (attribute::BRIDGE_ID, "")];
        call.participant.set_attributes(&changes, services);
    }
    call.info.bridge = None;
}
