//! The attributes of a callee that rings in its room, so that the calling phone hears its early media.

use tandem_model::{BRIDGE_ATTRIBUTE, EARLY_MEDIA_ATTRIBUTE};

use crate::call::{LiveCall, Side};
use crate::services::Services;

/// Has the room tell the caller that early media has begun.
pub(in crate::call) fn begin(call: &mut LiveCall, services: &Services) {
    if let Some(bridge) = future_bridge(call) {
        call.participant
            .set_attributes(&[(EARLY_MEDIA_ATTRIBUTE, &bridge)], services);
    }
}

/// Puts a callee that has answered into the bridge of its caller.
pub(in crate::call) fn end(call: &mut LiveCall, services: &Services) {
    if let Some(bridge) = future_bridge(call) {
        let changes = [(EARLY_MEDIA_ATTRIBUTE, ""), (BRIDGE_ATTRIBUTE, &bridge)];
        call.participant.set_attributes(&changes, services);
    }
}

fn future_bridge(call: &LiveCall) -> Option<Box<str>> {
    match &call.side {
        Side::Outbound(outbound) if outbound.request.rings_in_room() => call.facts.bridge.clone(),
        Side::Outbound(_) | Side::Inbound(_) => None,
    }
}
