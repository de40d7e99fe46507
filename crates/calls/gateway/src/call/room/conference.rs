//! Moves a call into the room of its `<Conference>`, and out of it.

use tandem_model::{CONFERENCE_ROOM_PREFIX, ConferenceRole, IdSuffix, RoomName};

use super::move_room;
use crate::call::options::CallProfile;
use crate::call::script::conference;
use crate::call::{CallContext, LiveCall};

/// The beginning of the name of the room that a call gets after its conference.
const OWN_ROOM_PREFIX: &str = "call-";

pub(in crate::call) fn join(
    call: &mut LiveCall,
    name: &str,
    role: ConferenceRole,
    cx: &mut CallContext<'_>,
) {
    let owner = call.script.owner(call.profile());
    let room = room_name(name, &owner.key, call.profile(), cx);
    let attributes = call.participant.attributes(cx.services);
    // After a take-over, the call has entered the room with its role.
    let is_member = ConferenceRole::of(&attributes).is_some();
    if is_member
        || room.is_some_and(|room| move_room::for_script(call, room, Some(role), cx).is_ok())
    {
        tracing::debug!(call = %call.id, is_member, "a call joins a conference");
        conference::follow(
            &mut call.script,
            &call.participant.attributes(cx.services),
            cx.now,
        );
    } else {
        tracing::debug!(call = %call.id, "the room of a conference has refused a call");
        conference::handle_refusal(&mut call.script, cx.now);
    }
}

/// Gives the call a room of its own. Its former one may have ended, or may have other callers by now.
pub(in crate::call) fn leave(call: &mut LiveCall, cx: &mut CallContext<'_>) {
    if call
        .participant
        .read_attributes(cx.services, ConferenceRole::of)
        .is_none()
    {
        return;
    }
    let draw = || {
        [
            OWN_ROOM_PREFIX,
            IdSuffix::from_random(rand::random()).as_str(),
        ]
        .concat()
    };
    let name = cx
        .cluster
        .draw_local(draw, |name| RoomName::try_new(name).ok());
    let moved = RoomName::try_new(&name).map(|room| move_room::for_script(call, room, None, cx));
    tracing::debug!(call = %call.id, ?moved, "a call leaves its conference");
}

/// All applications share the names of conferences. But a key that is kept from the calls of others has names of its own.
fn room_name(
    name: &str,
    key: &str,
    call: CallProfile<'_>,
    cx: &CallContext<'_>,
) -> Option<RoomName> {
    let of_rule = call.side.rule().and_then(|rule| rule.spec.options.as_ref());
    let key = of_rule
        .filter(|_| key.is_empty())
        .map_or(key, |options| &options.api_key);
    let catalog = cx.services.plane.cluster_catalog();
    let is_limited = cx.config.own_calls_keys.contains(key)
        || catalog
            .api_keys()
            .get(key)
            .is_some_and(|key| key.spec.limits.own_calls_only);
    let scope = Some(format!("{key}/"))
        .filter(|_| is_limited)
        .unwrap_or_default();
    let room = RoomName::try_new(&[CONFERENCE_ROOM_PREFIX, &scope, name].concat()).ok()?;
    Some(room.in_project(call.id.project()))
}
