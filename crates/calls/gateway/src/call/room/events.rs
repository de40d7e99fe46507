//! Passes the events of a room to the call of a participant.

use std::time::Instant;

use tandem_call::Input;
use tandem_model::{OtherParty, ReasonCode, Residency};
use tandem_rooms::{Checkpoint, RemovalReason, RoomEvent, RpcRequest};

use super::rpc::PhoneMethod;
use super::{RoomParticipant, relayed_audio, rpc};
use crate::call::node::LocalNode;
use crate::call::script::{conference, dial};
use crate::call::{CallContext, LiveCall, SipSession, recording, second_leg};
use crate::forwarders::sink;

pub(crate) fn handle(call: &mut LiveCall, event: RoomEvent, cx: &mut CallContext<'_>) {
    call.participant.become_local();
    let input = match event {
        RoomEvent::Heard if call.defers_answer(cx) => return,
        RoomEvent::Heard => Input::Heard,
        RoomEvent::Unattended => Input::Unattended,
        RoomEvent::Abandoned(_) if awaits_other_party(call, cx) => return,
        RoomEvent::Abandoned(reason) => Input::Abandoned(reason),
        RoomEvent::BridgeEnded => return dial::handle_bridge_end(call, cx),
        RoomEvent::OtherPartyCause(cause) => {
            return call.parts.cause.inherit(Some(cause).into(), cx.now);
        }
        RoomEvent::OtherParty(state) => return follow_other_party(call, state, cx),
        RoomEvent::Speech(event) => return call.handle_speech(event, cx),
        RoomEvent::Recorded => {
            // The gateway plays it, because its music for a waiting caller would replace a sound from the room's node.
            if let Some(sound) = cx.config.recording_announcement.clone() {
                call.parts.announcement.began(&sound, cx.now);
                call.media
                    .with_leg(cx.services, |media, leg| media.announce(leg, sound));
                call.drive(cx);
            }
            return;
        }
        RoomEvent::Fault(reason) => {
            return call.parts.agent.handle_fault(reason, &call.id, cx.services);
        }
        RoomEvent::Entered { heard } => {
            call.entered(None);
            cx.ringing.entered(call.slot);
            Input::Entered { heard }
        }
        RoomEvent::NotEntered(refusal) => {
            match call.handle_refusal(refusal, cx.cluster, cx.services) {
                Some(input) => input,
                None => return,
            }
        }
        RoomEvent::Lost => Input::NotEntered(ReasonCode::RoomLost),
        RoomEvent::Removed(RemovalReason::DuplicateIdentity) => {
            return call.handle_displacement(cx);
        }
        RoomEvent::Removed(why) => Input::HangupRequested(reason_of(why)),
    };
    call.feed(input, cx);
}

/// Whether somebody who is not in the room yet is being called for the peer, by a fallback or a transfer.
fn awaits_other_party(call: &LiveCall, cx: &CallContext<'_>) -> bool {
    cx.ringing.involves(call.slot)
        || cx.fallback_calls.is_dialling(call.slot, cx.calls)
        || call.parts.transfer.is_active()
        || call.referral.is_pending()
}

/// Stops listening to the room that a call has left, and forgets the state of its other party. The next room only reports
/// a state that differs from [`OtherParty::Normal`].
pub(super) fn forget_room(call: &mut LiveCall, now: Instant) {
    call.join.advance();
    call.parts.hold_music.set_held(false, now);
    call.hold.set_early_media(false);
}

/// Follows the call that this one is connected to in the room: it may hold this call, or have early media.
fn follow_other_party(call: &mut LiveCall, state: OtherParty, cx: &mut CallContext<'_>) {
    call.parts
        .hold_music
        .set_held(state == OtherParty::Holding, cx.now);
    let has_early_media =
        state == OtherParty::EarlyMedia && second_leg::hears_early_media(call.profile());
    call.hold.set_early_media(has_early_media);
    if has_early_media {
        call.pass_early_media(cx);
    }
    if state == OtherParty::Accepted {
        dial::handle_acceptance(&mut call.script, cx.now);
    }
    call.drive(cx);
}

/// Passes on a key that another participant has sent to the peer.
pub(crate) fn handle_key(call: &mut LiveCall, key: char, cx: &mut CallContext<'_>) {
    call.script.handle_key_of_room(key);
    // An agent answers a menu with keys.
    call.parts.agent.excuse();
    call.send_keys(key.encode_utf8(&mut [0; 4]), cx);
    call.drive(cx);
}

pub(crate) fn handle_rpc(call: &mut LiveCall, request: &RpcRequest, cx: &mut CallContext<'_>) {
    rpc::acknowledge(request, &call.id, &call.participant, cx.services);
    let result = PhoneMethod::of(request).and_then(|method| match method {
        PhoneMethod::GetRemoteHeaders(method) => Ok(Some(method.run(call.profile(), cx.services))),
        PhoneMethod::EndCall(method) => {
            let input = call.end_request.accept(method)?;
            call.handle_input(input, cx.now);
            Ok(Some(rpc::EMPTY_REPLY.to_owned()))
        }
        // Its result is the peer's response.
        PhoneMethod::SendInfo(info) => call.send_data(info, request, cx).map(|()| None),
    });
    if let Some(result) = result.transpose() {
        rpc::respond(request, result, &call.id, &call.participant, cx.services);
    }
    call.drive(cx);
}

/// Follows a change by an API client, which may have put the call on hold, or a change of its conference.
pub(crate) fn participant_updated(call: &mut LiveCall, cx: &mut CallContext<'_>) {
    call.participant.share_pause(&mut call.script, cx.services);
    let attributes = call.participant.attributes(cx.services);
    let former_hold = call.hold.reported();
    call.hold.take_request(&attributes);
    call.follow_hold(cx);
    call.save_soon(cx.failover, cx.services, cx.now);
    if conference::follow(&mut call.script, &attributes, cx.now)
        || call.hold.reported() != former_hold
    {
        call.drive(cx);
    }
}

/// Notes an agent that the peer can hear, for the record.
pub(crate) fn agent_joined(call: &mut LiveCall, name: &str, cx: &CallContext<'_>) {
    call.parts.details.note_agent(&call.id, name, cx.services);
    if call.is_answered() {
        call.parts
            .details
            .await_first_word(&call.media, cx.services);
    }
}

/// Narrows the regions that a call's data may be in to those that its room allows too. The call's SIPREC session has
/// the audio of the other participants, and its failover copies have the state of the room.
///
/// Returns whether the regions have changed.
pub(in crate::call) fn room_bound(
    call: &mut SipSession<'_>,
    of_room: &Residency,
    cx: &mut CallContext<'_>,
) -> bool {
    let common = call.info.residency.intersection(of_room);
    let Some(common) = common.filter(|common| *common != call.info.residency) else {
        return false;
    };
    tracing::debug!(call = %call.id, regions = %common, "a call is bound to the regions of its room");
    cx.services.plane.calls().update(call.id, |record| {
        record.details.residency = common.clone();
    });
    call.info.residency = common;
    call.failover.note_residency();
    if recording::is_outside(call.profile(), cx.node()) {
        cx.siprec.withhold(call.id, cx.endpoint, cx.now);
    }
    true
}

/// Enters the call's room again, on the node that it has moved to.
pub(in crate::call) fn follow_room(
    call: &mut SipSession<'_>,
    checkpoint: Checkpoint,
    node: LocalNode<'_>,
) {
    let sink = sink(call.slot, call.join.number(), node.command_sender);
    if let Some(leg) = call.media.leg() {
        let audio = relayed_audio(call.profile(), call.media);
        // Resets the other party's state, because the room's new node only reports one that differs from `Normal`.
        sink.room_event(RoomEvent::OtherParty(OtherParty::Normal));
        let now = tandem_telemetry::now();
        let participant = node.cluster.reenter(
            checkpoint,
            call.info.residency.clone(),
            leg,
            audio,
            sink,
            now,
        );
        *call.participant = participant.map_or(RoomParticipant::Absent, RoomParticipant::Remote);
    }
}

fn reason_of(why: RemovalReason) -> ReasonCode {
    match why {
        RemovalReason::DuplicateIdentity => ReasonCode::DuplicateIdentity,
        RemovalReason::ParticipantRemoved => ReasonCode::Removed,
        RemovalReason::BridgeEnded => ReasonCode::OtherPartyHangup,
        RemovalReason::RoomDeleted => ReasonCode::RoomDeleted,
    }
}
