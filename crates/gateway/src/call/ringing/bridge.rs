//! Lets two calls end together: see [`BRIDGE_ATTRIBUTE`].

use tandem_model::BRIDGE_ATTRIBUTE;

use crate::call::{CallContext, LiveCall};
use crate::command::orders::ReferredBridge;
use crate::services::Services;
use crate::slot::Slot;

/// Puts a call into a bridge of its own, which its callees will join.
pub(super) fn open(call: &mut LiveCall, services: &Services) {
    let bridge = call.id.clone();
    join(call, bridge.as_str(), services);
}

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
        .spawn_after_ring(async move {
            if let Err(error) = bridge.remove_last_call(&cluster).await {
                tracing::warn!(%error, "the other party of a failed transfer could not be hung up");
            }
        });
}

/// Puts a call into this bridge, in place of its former one.
pub(crate) fn join(call: &mut LiveCall, bridge: &str, services: &Services) {
    call.participant
        .set_attributes(&[(BRIDGE_ATTRIBUTE, bridge)], services);
    call.facts.bridge = Some(bridge.into());
}

pub(super) fn leave(call: &mut LiveCall, services: &Services) {
    // In a blind transfer, phones hang up before the target is in the room. The target takes their place.
    if call.facts.bridge.take().is_some() && !call.referral.is_pending() {
        call.participant
            .set_attributes(&[(BRIDGE_ATTRIBUTE, "")], services);
    }
}
