//! Finds the call of an event on this SIP thread, and passes the event to it.
//!
//! Events name their call by its id or by its `Slot`, the key in the thread's table of calls. An *order* is the request
//! of an API client, with the channel for its reply, and is answered even if its call is gone.

use std::net::SocketAddr;

use tandem_call::Input;
use tandem_call_log::{CallEvent, MoveStep};
use tandem_model::{CallId, ReasonCode};
use tandem_outbound::{
    MoveError, ScriptRefusal, ScriptRequest, SensitiveInputError, TransferError,
};
use tandem_rtp_io::MediaEvent;
use tandem_sip_io::LookupResult;
use tandem_sip_proto::{DialogError, ServerTx};
use tandem_sip_trace::MediaFact;
use tandem_tasks::fail_point;

use super::failover::fence;
use super::inbound::routing;
use super::outbound::reroute;
use super::room::{RoomParticipant, events, move_room};
use super::{
    CallContext, LiveCall, Side, info_data, media_events, next_hop, recording, ringing, script,
    sensitive_input, transfer,
};
use crate::command::CallCommand;
use crate::command::orders::{
    MoveOrder, NextTrunk, ScriptOrder, SensitiveInputOrder, TransferOrder,
};
use crate::panic_throttle::PANIC_STATUS;
use crate::sip::dialog_tags::named_call;
use crate::sip::request::{IncomingRequest, Refused};
use crate::slot::Slot;

/// Passes a request inside a dialog to the call whose tag it has in `To`.
pub(crate) fn request(request: IncomingRequest<'_>, cx: &mut CallContext<'_>) {
    let tag = request.message.to().ok().and_then(|to| to.tag());
    let Some(slot) = tag.and_then(|tag| cx.calls.slot_of(named_call(tag))) else {
        return request.refuse(&DialogError::Elsewhere.into(), cx.endpoint, cx.now);
    };
    let handled = cx.try_with_call(slot, |call, cx| {
        fail_point("sip-message", &call.id);
        if !call
            .failover
            .intercept(&call.id, request, cx.endpoint, cx.now)
        {
            call.handle_request(request, cx);
        }
    });
    if handled.is_none() {
        let refused = Refused::new(PANIC_STATUS, ReasonCode::Internal);
        request.refuse(&refused, cx.endpoint, cx.now);
    }
}

/// Passes on the ACK of a 200. Its `tx` is that of the INVITE.
pub(crate) fn ack(ack: IncomingRequest<'_>, cx: &mut CallContext<'_>) {
    if let Some(slot) = cx.calls.end_ack_wait(ack.tx) {
        cx.with_call(slot, |call, cx| call.handle_ack(ack, cx));
    }
}

/// Ends a call without an ACK. `cause` is set if the ACK is not overdue yet, so that the caller is not blamed.
pub(crate) fn ack_timeout(invite: ServerTx, cause: Option<ReasonCode>, cx: &mut CallContext<'_>) {
    if let Some((cause, slot)) = cause.zip(cx.calls.slot_of_invite(invite)) {
        cx.with_call(slot, |call, cx| call.end(cause, cx));
    }
    if let Some(slot) = cx.calls.end_ack_wait(invite) {
        cx.with_call(slot, |call, cx| call.feed(Input::AckTimedOut, cx));
    }
}

/// Notes that a callee answered after another one, or after the end of the call. The SIP stack has hung it up.
pub(crate) fn declined_answer(slot: Slot, cx: &CallContext<'_>) {
    if let Some(call) = cx.calls.get(slot) {
        cx.services.notice(&call.id, ReasonCode::UnwantedAnswer);
    } else if let Some(id) = cx.calls.ended_in(slot) {
        cx.services
            .plane
            .calls()
            .notice_after_end(id, ReasonCode::UnwantedAnswer);
    }
}

/// Passes a command to the call in this slot. If the call is gone, only late media leave a trace, and an INFO gets its response.
pub(crate) fn command(slot: Slot, command: CallCommand, cx: &mut CallContext<'_>) {
    if let CallCommand::Media(MediaEvent::AfterEnd { source, packets }) = command {
        media_after_end(slot, source, packets, cx);
    } else if let CallCommand::InfoOutcome { tx, is_delivered } = command {
        info_data::respond(slot, tx, is_delivered, cx);
    } else {
        cx.with_call(slot, |call, cx| handle_command(call, command, cx));
    }
}

fn handle_command(call: &mut LiveCall, command: CallCommand, cx: &mut CallContext<'_>) {
    match command {
        CallCommand::Media(event) => media_events::handle(call, event, cx),
        CallCommand::Room(join, event) if call.join.has_outlived(join, event) => {
            tracing::debug!(call = %call.id, ?event, "an event of a former room is dropped");
        }
        CallCommand::RoomMoved(join, _) | CallCommand::LastAttributes(join, _)
            if join != call.join.number() =>
        {
            tracing::debug!(call = %call.id, "the end of a former room's participant is dropped");
        }
        CallCommand::Room(_, event) => events::handle(call, event, cx),
        // A planned move is followed at once, because the room's other callers wait for this one. After any other
        // move, `fence` first makes sure that no other node has taken the call over.
        CallCommand::RoomMoved(_, checkpoint) if checkpoint.is_planned() => {
            events::follow_room(&mut call.sip(), *checkpoint, cx.node());
        }
        CallCommand::RoomMoved(_, checkpoint) => fence::room_moved(&mut call.sip(), checkpoint, cx),
        CallCommand::RoomBound(residency) => {
            if events::room_bound(&mut call.sip(), &residency, cx) {
                call.save_soon(cx.failover, cx.services, cx.now);
            }
        }
        CallCommand::AgentJoined(name) => events::agent_joined(call, &name, cx),
        CallCommand::Key(key) => events::handle_key(call, key, cx),
        CallCommand::Rpc(request) => events::handle_rpc(call, &request, cx),
        // `command` has handled it.
        CallCommand::InfoOutcome { .. } => {}
        CallCommand::ParticipantUpdated => events::participant_updated(call, cx),
        // They are kept for the header fields of the BYE.
        CallCommand::LastAttributes(_, attributes) => {
            call.participant = RoomParticipant::Removed(attributes);
        }
        CallCommand::Routed(response) => {
            if call.closing.is_none()
                && let Some(input) =
                    routing::handle_response(&mut call.sip(), *response, cx.services, cx.now)
            {
                call.feed(input, cx);
            }
        }
        CallCommand::Script(event) => {
            script::handle_event(call, *event, ringing::dial::check_document, cx);
        }
        CallCommand::Redirected(uri, found) => {
            if let Side::Outbound(outbound) = &mut call.side
                && outbound.follow_redirection(
                    &uri,
                    found,
                    call.slot,
                    cx.node(),
                    cx.endpoint,
                    cx.now,
                )
            {
                call.drive(cx);
            }
        }
        CallCommand::PathLost => {
            if let Side::Outbound(outbound) = &mut call.side {
                outbound.handle_lost_path(cx.endpoint, cx.now);
                call.drive(cx);
            }
        }
        CallCommand::NextTrunk(NextTrunk::None) => reroute::handle_found(call, None, cx),
        CallCommand::NextTrunk(NextTrunk::Here(found)) => {
            reroute::handle_found(call, Some(found), cx);
        }
        CallCommand::NextTrunk(NextTrunk::Elsewhere(successor)) => {
            if reroute::let_go(&mut call.side, successor, cx.services.plane.calls()) {
                fence::drop_call(call, ReasonCode::TakenOver, cx);
            }
        }
        CallCommand::SilenceChecked { is_transferring } => {
            call.handle_silence_check(is_transferring, cx);
        }
        CallCommand::MediaHost(name, found) => {
            call.media
                .handle_host(&name, &found, &call.id, call.peer.flow(), cx.services);
        }
        CallCommand::PeerAddresses(addresses) => call.peer.add_addresses(&addresses),
        CallCommand::NextHop(located) => {
            if next_hop::handle_located(&mut call.sip(), *located, cx) {
                call.save_soon(cx.failover, cx.services, cx.now);
            }
        }
    }
}

/// RTP still arrived at the port of an ended call.
fn media_after_end(slot: Slot, source: SocketAddr, packets: u64, cx: &CallContext<'_>) {
    if let Some(id) = cx.calls.ended_in(slot)
        && let Some(sip_call_id) = cx.services.plane.calls().heard_after_end(id, packets)
    {
        let fact = MediaFact::AfterEnd { source, packets };
        cx.services
            .capture
            .note(sip_call_id.as_bytes(), fact, cx.now);
    }
}

/// Invites the recorder whose addresses were looked up for a call.
pub(crate) fn recorder(id: &CallId, found: LookupResult, cx: &mut CallContext<'_>) {
    let call = cx
        .calls
        .slot_of(id.as_str())
        .and_then(|slot| cx.calls.get(slot));
    let recorded = call.map(|call| recording::recorded_call(call.profile(), call.media.leg()));
    cx.siprec
        .invite(id, recorded.as_ref(), found, cx.endpoint, cx.now);
}

pub(crate) fn transfer_order(order: TransferOrder, cx: &mut CallContext<'_>) {
    match cx.calls.slot_of(order.request.call.as_str()) {
        Some(slot) => cx.with_call(slot, |call, cx| transfer::handle_order(call, order, cx)),
        None => {
            // The requester may have disconnected.
            let _ = order.requester.send(Err(TransferError::UnknownCall));
        }
    }
}

pub(crate) fn script_order(order: ScriptOrder, cx: &mut CallContext<'_>) {
    let ScriptRequest {
        call,
        change,
        owner,
    } = order.request;
    let outcome = cx.try_with_call_by_id(&call, |call, cx| {
        if let Some(change) = change {
            script::change(call, change, owner, ringing::dial::check_document, cx)?;
        }
        Ok(call.script.state())
    });
    // The requester may have disconnected.
    let _ = order
        .requester
        .send(outcome.unwrap_or(Err(ScriptRefusal::UnknownCall)));
}

pub(crate) fn sensitive_input_order(order: SensitiveInputOrder, cx: &mut CallContext<'_>) {
    let outcome = cx.try_with_call_by_id(&order.call, |call, cx| {
        sensitive_input::change(call, order.change.as_ref(), cx)
    });
    // The requester may have disconnected.
    let _ = order
        .requester
        .send(outcome.unwrap_or(Err(SensitiveInputError::UnknownCall)));
}

pub(crate) fn move_order(order: MoveOrder, cx: &mut CallContext<'_>) {
    let calls = cx.services.plane.calls();
    let id = order.request.call.clone();
    calls.tell(&id, CallEvent::Move(MoveStep::Initiated));
    let moved = cx
        .try_with_call_by_id(&id, |call, cx| {
            move_room::on_request(call, order.request, cx)
        })
        .unwrap_or(Err(MoveError::UnknownCall));
    let step = match moved {
        Ok(()) => MoveStep::Completed,
        Err(_) => MoveStep::Failed,
    };
    tracing::debug!(call = %id, ?step, "a requested move to another room is over");
    calls.tell(&id, CallEvent::Move(step));
    // The requester may have disconnected.
    let _ = order.requester.send(moved);
}
