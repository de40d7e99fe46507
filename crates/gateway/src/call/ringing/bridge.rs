//! Lets two calls end together: see [`BRIDGE_ATTRIBUTE`].

use tandem_model::BRIDGE_ATTRIBUTE;

use crate::call::CallContext;
use crate::call::room::RoomParticipant;
use crate::command::orders::ReferredBridge;
use crate::facts::Facts;
use crate::services::Services;
use crate::slot::Slot;

/// Ends the other party of a failed transfer if the referrer has hung up. The room only learns of the failure from
/// a target that has entered it.
pub(super) fn end_abandoned(referrer: Slot, bridge: ReferredBridge, cx: &CallContext<'_>) {
    if cx
        .calls
        .get(referrer)
        .is_some_and(|call| call.closing.is_none())
    {
        return;
    }
    let cluster = cx.cluster.clone();
    cx.services
        .coordination
        .ringer()
        .spawn_for_call(async move {
            if let Err(error) = bridge.remove_last_call(&cluster).await {
                tracing::warn!(%error, "the other party of a failed transfer could not be hung up");
            }
        });
}

/// Puts a call into this bridge, in place of its former one.
pub(crate) fn join(
    bridge: &str,
    participant: &mut RoomParticipant,
    facts: &mut Facts,
    services: &Services,
) {
    participant.set_attributes(&[(BRIDGE_ATTRIBUTE, bridge)], services);
    facts.bridge = Some(bridge.into());
}

/// Takes an ended call out of its bridge. `is_referring` if a REFER of its peer has no outcome yet.
pub(super) fn leave(
    participant: &mut RoomParticipant,
    facts: &mut Facts,
    is_referring: bool,
    services: &Services,
) {
    // In a blind transfer, phones hang up before the target is in the room. The target takes their place.
    if facts.bridge.take().is_some() && !is_referring {
        participant.set_attributes(&[(BRIDGE_ATTRIBUTE, "")], services);
    }
}
