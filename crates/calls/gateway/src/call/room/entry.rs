//! Decides on the room and the participant of a call, from its rule or its request.
//!
//! The result is an `Entry`: the name of the room, and the participant's identity, name, metadata and attributes.

use tandem_call::CallStatus;
use tandem_dispatch::{Entry, PinInput, entry, has_unique_room};
use tandem_model::{Attributes, RoomConfig, attribute};
use tandem_rooms::Replaces;

use super::suffix::local_room_suffix;
use crate::call::node::LocalNode;
use crate::call::options::CallProfile;
use crate::call::{Inbound, Side};

/// The entry of a call that enters its first room: [`first_entry`], with the status of a caller.
pub(super) fn new_entry(call: CallProfile<'_>, node: LocalNode<'_>) -> Option<Entry> {
    let mut entry = first_entry(call, node)?;
    if matches!(call.side, Side::Outbound(_)) {
        return Some(entry);
    }
    // Only a caller that has dialled a PIN is answered before it enters.
    let status = if call.is_answered {
        CallStatus::Active
    } else {
        CallStatus::Ringing
    };
    entry
        .attributes
        .insert(attribute::CALL_STATUS.into(), status.as_str().into());
    Some(entry)
}

/// The room and the participant that the rule or the request gives the call, without the attributes from header
/// fields. `None` if the rule gives the room no valid name.
pub(in crate::call) fn first_entry(call: CallProfile<'_>, node: LocalNode<'_>) -> Option<Entry> {
    let inbound = match call.side {
        Side::Inbound(inbound) => inbound,
        Side::Outbound(outbound) => return Some(outbound.entry(call.id)),
    };
    let attempt = call.attempt(inbound, PinInput::NotAsked);
    let suffix = local_room_suffix(node.cluster, &inbound.rule, &attempt);
    let mut made = entry(
        &inbound.rule,
        inbound.trunk.as_deref(),
        &attempt,
        &call.info.caller_host,
        call.id,
        suffix,
        &node.services.plane.vault().pseudonym_key(),
    )
    .ok()?;
    if let Some(account) = &call.info.account {
        made.present_account(account, &inbound.rule, &attempt);
    }
    Some(made)
}

/// The settings of the rule's room, in case this call opens it.
pub(super) fn room_config(
    call: CallProfile<'_>,
    attributes: &Attributes,
) -> Option<Box<RoomConfig>> {
    let mut config = call.side.rule()?.spec.room.config.clone()?;
    // An agent has placed a call from this room before a restart. Requested again, it would place a second one.
    if attributes.contains_key(attribute::AGENT_DIALLED) {
        config.agents.clear();
    }
    Some(config)
}

/// Which participant the call may remove from the room, if both have the same identity.
pub(super) fn replaces(call: CallProfile<'_>) -> Replaces {
    match call.side {
        Side::Outbound(outbound) if outbound.is_arriving() => Replaces::OwnCall,
        Side::Outbound(outbound) if outbound.request().participant.may_replace => Replaces::Anybody,
        Side::Outbound(_) => Replaces::Nobody,
        Side::Inbound(_) if call.info.account.is_some() => Replaces::Anybody,
        Side::Inbound(inbound) if has_unique_room(&inbound.rule) => Replaces::Nobody,
        Side::Inbound(inbound) => Replaces::SameOrigin(way_in(call, inbound).into()),
    }
}

/// Describes how a call has come in. A room shows the number of a caller, and anybody can write it in From. So a
/// call replaces only one that has come the same way, as when a caller dials again after losing its network.
fn way_in(call: CallProfile<'_>, inbound: &Inbound) -> String {
    let trunk = inbound.trunk.as_ref().map_or("", |trunk| trunk.id.as_str());
    let is_hidden = call.info.is_private || inbound.rule.spec.hide_phone_number;
    // A carrier has many addresses. At an open trunk, the address is all that tells callers apart.
    let source = (!call.is_admitted()).then(|| call.flow.peer.ip());
    format!("{trunk} {is_hidden} {source:?}")
}
