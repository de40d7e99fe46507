//! Moves a participant and its call to another room: for a warm transfer, a fallback, a transfer to an account, or a conference.

use std::sync::Arc;
use std::time::Instant;

use tandem_model::{ConferenceRole, RoomName, attribute};
use tandem_outbound::{MoveError, MoveRequest};
use tandem_rooms::{Entering, Join, JoinError, ParticipantKind, RelayedAudio, Replaces};

use super::announcement::Announcement;
use super::entry::first_entry;
use super::{RoomParticipant, events, relayed_audio};
use crate::call::node::LocalNode;
use crate::call::options::CallProfile;
use crate::call::part::Part;
use crate::call::{CallContext, LiveCall};
use crate::forwarders::sink;

/// Moves a call at the request of an API client.
pub(crate) fn on_request(
    call: &mut LiveCall,
    request: MoveRequest,
    cx: &mut CallContext<'_>,
) -> Result<(), MoveError> {
    // A frozen call is being handed to another gateway, which would put it back into the room that it was saved with.
    if !call.is_answered() || call.failover.is_frozen() {
        return Err(MoveError::NotEstablished);
    }
    // The room's node would refuse the call too, but only after it has left its old room, and so end it.
    if let Some(region) = &request.room_region
        && !call.info.residency.allows(Some(region))
    {
        tracing::debug!(call = %call.id, "a move is refused: the room is outside the call's regions");
        return Err(MoveError::OutsideRegions);
    }
    change_room(call, request, None, cx)?;
    call.script.handle_move();
    call.drive(cx);
    Ok(())
}

/// Moves a call to the fallback room of its rule. Returns whether it has moved.
pub(crate) fn to_fallback(call: &mut LiveCall, room: RoomName, cx: &mut CallContext<'_>) -> bool {
    let room = room.in_project(call.id.project());
    let current = cx.services.room_of(&call.id);
    // A caller that entered its own room again would replace itself, and be hung up.
    current.is_some_and(|current| current != room) && to_room(call, room, cx).is_ok()
}

/// Moves a call with its identity, and with the name and the metadata that it has entered its first room with.
pub(crate) fn to_room(
    call: &mut LiveCall,
    room: RoomName,
    cx: &mut CallContext<'_>,
) -> Result<(), MoveError> {
    let request = own_request(call.profile(), room, cx.node())?;
    change_room(call, request, None, cx)?;
    call.script.handle_move();
    Ok(())
}

/// Moves a call for its own script, which goes on: into a conference with this role, or out of one.
pub(super) fn for_script(
    call: &mut LiveCall,
    room: RoomName,
    role: Option<ConferenceRole>,
    cx: &mut CallContext<'_>,
) -> Result<(), MoveError> {
    let mut request = own_request(call.profile(), room, cx.node())?;
    // Two calls from one number would replace each other.
    if role.is_some() && !request.identity.ends_with(call.id.as_str()) {
        request.identity = format!("{}_{}", request.identity, call.id).into();
    }
    change_room(call, request, role, cx)
}

fn own_request(
    call: CallProfile<'_>,
    room: RoomName,
    node: LocalNode<'_>,
) -> Result<MoveRequest, MoveError> {
    let entry = first_entry(call, node).ok_or(MoveError::NotEstablished)?;
    let record = node.services.plane.calls().get(call.id);
    let identity = record.and_then(|record| record.identity);
    Ok(MoveRequest {
        call: call.id.clone(),
        room,
        room_region: None,
        identity: identity.ok_or(MoveError::NotEstablished)?,
        name: entry.name,
        metadata: entry.metadata,
        attributes: None,
    })
}

/// Enters the new room, then leaves the old one, so that the call stays where it is if the new room is full. If
/// the new room is not on this node yet, the call is heard in the old room until it has entered, and ends if it cannot
/// enter.
fn change_room(
    call: &mut LiveCall,
    request: MoveRequest,
    role: Option<ConferenceRole>,
    cx: &mut CallContext<'_>,
) -> Result<(), MoveError> {
    let request = MoveRequest {
        room: request.room.in_project(call.id.project()),
        ..request
    };
    let mut attributes = match &call.participant {
        RoomParticipant::Absent => return Err(MoveError::NotEstablished),
        RoomParticipant::Local(handle) => cx
            .services
            .rooms
            .attributes(handle)
            .ok_or(MoveError::CallGone)?,
        RoomParticipant::Remote(handle) => {
            let mut known = handle.attributes();
            let mut attributes = request.attributes.unwrap_or_else(|| known.clone());
            // These may have been acknowledged since the API has read the participant.
            for name in [attribute::RECORDING_PAUSED, attribute::RECORDING_STOPPED] {
                attributes.extend(known.remove_entry(name));
            }
            attributes
        }
        RoomParticipant::Removed(_) => return Err(MoveError::CallGone),
    };
    for name in [
        attribute::BRIDGED_CALL_ID,
        attribute::CONFERENCE,
        attribute::CONFERENCE_STATUS,
        attribute::CONFERENCE_EVENTS,
    ] {
        attributes.remove(name);
    }
    attributes.extend(role.map(|role| (attribute::CONFERENCE.into(), role.to_attribute().into())));
    call.script.carry_pause(&mut attributes);
    // The new room announces its own recording.
    let is_announced = cx.config.recording_announcement.is_some();
    let announcement = Announcement::new(&mut attributes, is_announced);
    let join = Join {
        room: request.room.clone(),
        identity: request.identity.clone(),
        name: request.name,
        metadata: request.metadata,
        attributes,
        kind: ParticipantKind::Sip,
        leg: call.media.leg(),
        client: None,
        room_config: None,
        former_room: None,
        restrictions: tandem_rooms::Restrictions::default(),
        residency: call.info.residency.clone(),
        replaces: Replaces::Anybody,
        sink: sink(call.slot, call.join.number().next(), cx.command_sender),
        at: tandem_telemetry::now(),
    };
    let audio = relayed_audio(call.profile(), &call.media);
    let participant = enter(call, join, audio, cx)?;
    let mut former = std::mem::replace(&mut call.participant, participant);
    former.note_recordings_left(&call.id, cx.services);
    former.part(&call.info, cx.services);
    call.participant.succeed(former, cx.services);
    let calls = cx.services.plane.calls();
    calls.update(&call.id, |record| {
        record.room = Some(request.room);
        record.identity = Some(request.identity);
    });
    call.failover.note_move();
    let now = Instant::now();
    events::forget_room(call, now);
    call.parts.announcement = announcement;
    if call.is_answered() {
        call.parts.announcement.handle_active(now);
    }
    call.save_soon(cx.failover, cx.services, now);
    Ok(())
}

fn enter(
    call: &mut LiveCall,
    join: Join,
    audio: RelayedAudio,
    cx: &CallContext<'_>,
) -> Result<RoomParticipant, MoveError> {
    let sink = Arc::clone(&join.sink);
    let participant = match cx.cluster.enter(join, audio) {
        Entering::Now(Ok(joined)) => {
            tracing::debug!(
                call = %call.id,
                room = %joined.room_sid,
                participant = %joined.handle.participant,
                "a call has entered another room"
            );
            cx.services.rooms.report_heard(&joined.handle, |heard| {
                sink.room_event(call.join.event_after_move(heard));
            });
            RoomParticipant::Local(joined.handle)
        }
        Entering::Now(Err(JoinError::MetadataLimit(_))) => return Err(MoveError::MetadataLimit),
        Entering::Now(Err(JoinError::OutsideResidency)) => return Err(MoveError::OutsideRegions),
        Entering::Now(Err(JoinError::Full { .. } | JoinError::IdentityTaken)) => {
            return Err(MoveError::Full);
        }
        Entering::Later(handle) => {
            tracing::debug!(call = %call.id, "a call moves to a room of another node");
            call.join.await_entry();
            RoomParticipant::Remote(handle)
        }
    };
    Ok(participant)
}
