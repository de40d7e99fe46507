//! Takes a call that is in a room to the destination of the rule at which it continues.
//!
//! A call that has a room of its own keeps that room where it can, and only gets other attributes and agents. Its recording
//! then stays one file. Every other call leaves its room, and enters the next
//! like a new call.

use std::time::Instant;

use tandem_dispatch::{account_attributes, can_share_room};
use tandem_model::attribute;
use tandem_rooms::Redispatch;

use super::{RoomParticipant, entry, events};
use crate::call::LiveCall;
use crate::call::node::LocalNode;
use crate::services::Services;

/// These describe the call's place in its former room, or come from the next rule.
const NOT_CARRIED: [&str; 15] = [
    attribute::AGENT_DIALLED,
    attribute::ANNOUNCEMENT_PENDING,
    attribute::BRIDGE_ID,
    attribute::BRIDGE_WAIT_SECONDS,
    attribute::BRIDGED_CALL_ID,
    attribute::CALL_STATUS,
    attribute::CONFERENCE,
    attribute::CONFERENCE_EVENTS,
    attribute::CONFERENCE_STATUS,
    attribute::HOSTNAME,
    attribute::OUTLASTS_BRIDGE,
    attribute::PHONE_NUMBER,
    attribute::RULE_ID,
    attribute::TRACEPARENT,
    attribute::TRUNK_PHONE_NUMBER,
];

/// Returns `true` if a call that continues at another rule stays in its room. Does nothing for other calls.
pub(super) fn keep_or_leave_room(call: &mut LiveCall, node: LocalNode<'_>) -> bool {
    let Some(inbound) = call.side.inbound() else {
        return false;
    };
    let Some(former) = &inbound.rule_of_room else {
        return false;
    };
    let is_recorded = call.participant.read_attributes(node.services, |all| {
        all.get(attribute::RECORDING)
            .is_some_and(|value| &**value == "true")
    });
    let has_other_party = call.participant.read_attributes(node.services, |all| {
        all.contains_key(attribute::BRIDGED_CALL_ID)
    });
    // An external server has no request that changes all this at once.
    let may_stay = node.cluster.backend().is_none()
        && !call.failover.has_moved()
        && !has_other_party
        && call.participant.id().is_some()
        && can_share_room(former, &inbound.rule, is_recorded);
    let Some(change) = may_stay
        .then(|| changes_for_next_rule(call, node))
        .flatten()
    else {
        leave_room(call, node.services);
        return false;
    };
    tracing::debug!(call = %call.id, "a call stays in its room with another rule");
    call.participant.redispatch(change, node.services);
    call.info.from_headers.clear();
    forget_rule(call);
    true
}

/// `None` if the rule would give a room no valid name.
fn changes_for_next_rule(call: &LiveCall, node: LocalNode<'_>) -> Option<Redispatch> {
    let mut entry = entry::first_entry(call.profile(), node)?;
    // In a room, the call has only those that its new rule has mapped.
    let mapped = &call.info.from_headers;
    let is_mapped = |name: &str| mapped.iter().any(|(other, _)| &**other == name);
    entry.attributes.extend(mapped.iter().cloned());
    let present = call.participant.attributes(node.services);
    let removed = present
        .keys()
        .filter(|name| is_setting_of_rule(name) && !entry.attributes.contains_key(*name))
        .map(|name| (name.to_string(), String::new()));
    // A change of that attribute would lift the stop.
    let is_stopped = present.contains_key(attribute::RECORDING_STOPPED);
    let added = entry
        .attributes
        .iter()
        .filter(|(name, _)| !is_stopped || ***name != *attribute::RECORDING)
        .filter(|(name, _)| {
            !present.contains_key(*name) || is_mapped(name) || is_set_by_next_rule(call, name)
        })
        .map(|(name, value)| (name.to_string(), value.to_string()));
    let config = call.side.rule()?.spec.room.config.as_ref();
    Some(Redispatch {
        attributes: removed.chain(added).collect(),
        metadata: entry.metadata.clone(),
        agents: config
            .map(|config| config.agents.clone())
            .unwrap_or_default(),
        at: tandem_telemetry::now(),
    })
}

/// Takes a call that continues out of its room. The attributes that it has gained so far go with it, such as those from its
/// header fields.
pub(in crate::call) fn leave_room(call: &mut LiveCall, services: &Services) {
    if call.side.rules_of_continuation().is_none() {
        return;
    }
    tracing::debug!(call = %call.id, "a call leaves its room for that of another rule");
    let filter = call.profile().header_filter(services);
    let mut attributes = call.participant.attributes(services);
    attributes.retain(|name, value| {
        !NOT_CARRIED.contains(&&**name)
            && !is_set_by_next_rule(call, name)
            && !filter.hides_attribute(name, value)
    });
    // The next entry has them again, unless its rule hides the caller.
    for name in call
        .info
        .account
        .as_deref()
        .map(account_attributes)
        .unwrap_or_default()
        .keys()
    {
        attributes.remove(name);
    }
    call.participant.note_recordings_left(&call.id, services);
    attributes.extend(std::mem::take(&mut call.info.from_headers));
    call.info.from_headers = attributes.into_iter().collect();
    if call.info.bridge.is_some() {
        // The room then hangs up a callee that the caller has been talking to.
        call.participant
            .set_attributes(&[(attribute::BRIDGE_ID, "")], services);
    }
    RoomParticipant::Absent.succeed(std::mem::take(&mut call.participant), services);
    events::forget_room(call, Instant::now());
    call.failover.forget_move();
    forget_rule(call);
}

/// Whether the call's new rule decides on an attribute. One that both rules have alike keeps its present value, which a
/// header field or an application may have set.
fn is_set_by_next_rule(call: &LiveCall, name: &str) -> bool {
    let Some((former, next)) = call.side.rules_of_continuation() else {
        return false;
    };
    is_setting_of_rule(name)
        || name == attribute::RULE_ID
        || former.spec.attributes.get(name) != next.spec.attributes.get(name)
}

/// A hold is the state of a call, although its name looks like that of a setting.
fn is_setting_of_rule(name: &str) -> bool {
    name.starts_with(attribute::TANDEM_PREFIX) && name != attribute::HOLD
}

/// Lets the call ring the phones, and run the script, of its new rule.
fn forget_rule(call: &mut LiveCall) {
    if let Some(inbound) = call.side.inbound() {
        inbound.rule_of_room = None;
    }
    call.info.bridge = None;
    call.hold.forget_announcement();
    call.hold.set_early_media(false);
    call.script.restart();
}
