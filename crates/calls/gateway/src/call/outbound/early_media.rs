//! Lets the caller hear the early media of a callee that rings in its room, or ringback in its place.
//!
//! This is for a caller that waits for one callee behind a trunk. The callee's participant is in the room while it rings,
//! and joins the caller's bridge only with its answer. A *bridge* is a set of calls in one room that end together: when
//! all but one have left it, the room hangs up the last.

use tandem_model::{Dialtone, attribute};
use tandem_sip_proto::Flow;

use super::Outbound;
use crate::call::media::CallMedia;
use crate::call::{Side, SipSession};
use crate::call_info::CallInfo;
use crate::services::Services;

/// Has the room tell the caller that early media has begun.
pub(in crate::call) fn begin(call: &mut SipSession<'_>, services: &Services) {
    if let Some(bridge) = future_bridge(call.side, call.info) {
        call.participant
            .set_attributes(&[(attribute::EARLY_MEDIA_FOR, bridge)], services);
        // Many callees put SDP into their 180, and send no audio (RFC 3960 §3.2).
        if matches!(call.side, Side::Outbound(outbound) if outbound.has_rung) {
            handle_ringing(call.side, call.media, services);
        }
    }
}

/// Handles a 180 without SDP. A caller that has had our 183 no longer plays its own ringback.
pub(super) fn handle_ringing(side: &Side, media: &CallMedia, services: &Services) {
    if let Side::Outbound(outbound) = side
        && let Some(tone) = ringback(outbound)
    {
        media.resume_ringback(tone, services);
    }
}

/// Ends the early media of a trunk that has failed, if it has sent any.
pub(super) fn abandon(outbound: &Outbound, media: &mut CallMedia, flow: Flow, services: &Services) {
    media.leave_early_media(ringback(outbound), flow, services);
}

fn ringback(outbound: &Outbound) -> Option<Dialtone> {
    let request = &outbound.request;
    let for_caller = request.rings_in_room().then_some(Dialtone::Etsi);
    request.participant.dialtone.or(for_caller)
}

/// Handles the first packets from a source of a peer that has not answered.
pub(in crate::call) fn handle_arrival(side: &Side, media: &mut CallMedia, services: &Services) {
    if matches!(side, Side::Outbound(_)) && media.stream().is_some() {
        media.note_early_arrival(services);
    }
}

/// Puts a callee that has answered into the bridge of its caller.
pub(in crate::call) fn end(call: &mut SipSession<'_>, services: &Services) {
    if let Some(bridge) = future_bridge(call.side, call.info) {
        let changes = [
            (attribute::EARLY_MEDIA_FOR, ""),
            (attribute::BRIDGE_ID, bridge),
        ];
        call.participant.set_attributes(&changes, services);
    }
}

fn future_bridge<'a>(side: &Side, info: &'a CallInfo) -> Option<&'a str> {
    let rings_in_room = side.request()?.rings_in_room();
    info.bridge.as_deref().filter(|_| rings_in_room)
}
