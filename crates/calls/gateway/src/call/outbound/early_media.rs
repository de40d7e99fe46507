//! Lets the caller hear the early media of a callee that rings in its room, or ringback in its place.
//!
//! This is for the phone of an account that calls over a trunk. The callee's participant is in the room while it rings,
//! and joins the caller's bridge only with its answer. A *bridge* is a set of calls in one room that end together: when
//! all but one have left it, the room hangs up the last.

use tandem_model::{Dialtone, attribute};

use crate::call::{LiveCall, Side};
use crate::services::Services;

/// Has the room tell the caller that early media has begun.
pub(in crate::call) fn begin(call: &mut LiveCall, services: &Services) {
    if let Some(bridge) = future_bridge(call) {
        call.participant
            .set_attributes(&[(attribute::EARLY_MEDIA_FOR, &bridge)], services);
    }
}

/// Handles a 180 without SDP. A phone that has had our 183 no longer plays its own ringback.
pub(super) fn handle_ringing(call: &LiveCall, services: &Services) {
    if let Some(tone) = ringback(call) {
        call.media.resume_ringback(tone, services);
    }
}

/// Ends the early media of a trunk that has failed, if it has sent any.
pub(super) fn abandon(call: &mut LiveCall, services: &Services) {
    let tone = ringback(call);
    call.media
        .leave_early_media(tone, call.peer.flow(), services);
}

fn ringback(call: &LiveCall) -> Option<Dialtone> {
    let Side::Outbound(outbound) = &call.side else {
        return None;
    };
    let request = &outbound.request;
    let for_phone = request.rings_in_room().then_some(Dialtone::Etsi);
    request.participant.dialtone.or(for_phone)
}

/// Handles the first packets from a source of the peer.
pub(in crate::call) fn handle_arrival(call: &mut LiveCall, services: &Services) {
    let is_early = matches!(call.side, Side::Outbound(_)) && !call.is_answered();
    if is_early && call.media.stream().is_some() {
        call.media.note_early_arrival(services);
    }
}

/// Puts a callee that has answered into the bridge of its caller.
pub(in crate::call) fn end(call: &mut LiveCall, services: &Services) {
    if let Some(bridge) = future_bridge(call) {
        let changes = [
            (attribute::EARLY_MEDIA_FOR, ""),
            (attribute::BRIDGE_ID, &bridge),
        ];
        call.participant.set_attributes(&changes, services);
    }
}

fn future_bridge(call: &LiveCall) -> Option<Box<str>> {
    match &call.side {
        Side::Outbound(outbound) if outbound.request.rings_in_room() => call.info.bridge.clone(),
        Side::Outbound(_) | Side::Inbound(_) => None,
    }
}
