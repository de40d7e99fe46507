//! Keeps the dialog of a call on the flow over which its phone has last registered (RFC 5626 §7).

use tandem_registrar::SavedPhone;
use tandem_sip_proto::Dialog;

use crate::call::{LiveCall, Side};
use crate::phone_route::PhoneRoute;
use crate::services::Services;

/// Notes which phone of its account an answered call has, once. `saved` is for a call that another process had.
pub(crate) fn identify(call: &mut LiveCall, saved: Option<SavedPhone>, services: &Services) {
    if call.phone.is_some() || !call.state_machine.is_answered() {
        return;
    }
    if let Some(account) = call.facts.account_id().cloned()
        && let Some(flow) = call.dialog().map(|dialog| dialog.flow())
    {
        let route = PhoneRoute::new(
            &services.coordination,
            account,
            call.residency(),
            flow,
            saved,
        );
        call.phone = Some(Box::new(route));
    }
}

/// Moves the dialog to a new binding of its phone, if there is one. Returns whether it has.
///
/// Bindings are examined only when a flow is needed, so that a REGISTER need not find the calls of its account.
pub(crate) fn follow(call: &mut LiveCall) -> bool {
    let is_lost = call.failover.is_resuming();
    let flow = route_and_dialog(call)
        .and_then(|(route, dialog)| route.follow(dialog, is_lost).then(|| dialog.flow()));
    call.flow = flow.unwrap_or(call.flow);
    flow.is_some()
}

/// Lets a call that another process had use the peer's connection at a third node again. The peer has not noticed the
/// failure, and so would not reconnect.
pub(crate) fn resume_relay(call: &mut LiveCall, relay: Option<u64>, services: &Services) {
    let direct = call.flow;
    if let Some(node) = relay.filter(|node| services.coordination.phones().can_reach(*node))
        && let Some(dialog) = call.dialog()
    {
        dialog.set_flow(direct.through(node));
    }
}

/// Gives up a flow through another node, on which a request has failed.
pub(crate) fn fall_back(call: &mut LiveCall) {
    let known = call.flow;
    if let Some((route, dialog)) = route_and_dialog(call) {
        if route.fall_back(dialog) {
            call.flow = dialog.flow();
        }
    } else if let Some(dialog) = call
        .dialog()
        .filter(|dialog| dialog.flow().relay().is_some())
    {
        // A peer without an account has no bindings, so only the call's own flow is left.
        dialog.set_flow(known);
    }
}

fn route_and_dialog(call: &mut LiveCall) -> Option<(&mut PhoneRoute, &mut Dialog)> {
    let route = call.phone.as_deref_mut()?;
    let dialog = match &mut call.side {
        Side::Inbound(inbound) => &mut inbound.dialog,
        Side::Outbound(outbound) => outbound.dialog()?,
    };
    Some((route, dialog))
}
