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

/// Gives up a flow through another node, on which a request has failed.
pub(crate) fn fall_back(call: &mut LiveCall) {
    let flow = route_and_dialog(call)
        .and_then(|(route, dialog)| route.fall_back(dialog).then(|| dialog.flow()));
    call.flow = flow.unwrap_or(call.flow);
}

fn route_and_dialog(call: &mut LiveCall) -> Option<(&mut PhoneRoute, &mut Dialog)> {
    let route = call.phone.as_deref_mut()?;
    let dialog = match &mut call.side {
        Side::Inbound(inbound) => &mut inbound.dialog,
        Side::Outbound(outbound) => outbound.dialog()?,
    };
    Some((route, dialog))
}
