//! Finds the call of an event on this SIP thread, and passes the event to it.
//!
//! Events name their call by its id or by its `Slot`, the key in the thread's table of calls. The events here concern
//! one part of a call, or need a response or a clean-up even if their call is gone. An *order* is the request of an API
//! client, with the channel for its reply.

use std::net::{IpAddr, SocketAddr};

use tandem_call::Input;
use tandem_call_log::{CallEvent, MoveStep};
use tandem_model::{Attributes, CallId, ReasonCode};
use tandem_outbound::{
    MoveError, ScriptRefusal, ScriptRequest, SensitiveInputError, TransferError,
};
use tandem_rtp_io::MediaEvent;
use tandem_sip_io::LookupResult;
use tandem_sip_proto::{DialogError, ServerTx};
use tandem_sip_trace::MediaFact;
use tandem_tasks::fail_point;

use super::room::{RoomParticipant, move_room};
use super::{
    CallContext, Side, media_events, recording, ringing, script, sensitive_input, transfer,
};
use crate::command::ScriptEvent;
use crate::command::orders::{MoveOrder, ScriptOrder, SensitiveInputOrder, TransferOrder};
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

pub(crate) fn ack_timeout(invite: ServerTx, cx: &mut CallContext<'_>) {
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

pub(crate) fn media_event(slot: Slot, event: MediaEvent, cx: &mut CallContext<'_>) {
    if let MediaEvent::AfterEnd { source, packets } = event {
        media_after_end(slot, source, packets, cx);
    } else {
        cx.with_call(slot, |call, cx| media_events::handle(call, event, cx));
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

/// Keeps the attributes of a participant that is being removed, for the header fields of the BYE.
pub(crate) fn last_attributes(slot: Slot, attributes: Attributes, cx: &mut CallContext<'_>) {
    cx.with_call(slot, |call, _| {
        call.participant = RoomParticipant::Removed(attributes)
    });
}

/// Passes on a key that another participant has sent to the peer.
pub(crate) fn key(slot: Slot, key: char, cx: &mut CallContext<'_>) {
    cx.with_call(slot, |call, cx| {
        call.script.handle_key_of_room(key);
        // An agent answers a menu with keys.
        call.agent.excuse();
        call.send_keys(key.encode_utf8(&mut [0; 4]), cx);
        call.drive(cx);
    });
}

/// Passes on the addresses of the host name in the peer's SDP.
pub(crate) fn media_host(slot: Slot, name: &str, found: &LookupResult, cx: &mut CallContext<'_>) {
    cx.with_call(slot, |call, cx| {
        call.media
            .handle_host(name, found, &call.id, call.peer.flow(), cx.services)
    });
}

/// Passes on the addresses of a host name in the call's dialog.
pub(crate) fn peer_addresses(slot: Slot, addresses: &[IpAddr], cx: &mut CallContext<'_>) {
    cx.with_call(slot, |call, _| call.peer.add_addresses(addresses));
}

/// Passes on the addresses of a contact that a 3xx has named.
pub(crate) fn redirection(slot: Slot, uri: &[u8], found: LookupResult, cx: &mut CallContext<'_>) {
    cx.with_call(slot, |call, cx| {
        if let Side::Outbound(outbound) = &mut call.side
            && outbound.follow_redirection(uri, found, slot, cx.node(), cx.endpoint, cx.now)
        {
            call.drive(cx);
        }
    });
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
    let outcome = cx.calls.slot_of(call.as_str()).and_then(|slot| {
        cx.try_with_call(slot, |call, cx| {
            if let Some(change) = change {
                script::change(call, change, owner, ringing::dial::check_document, cx)?;
            }
            Ok(call.script.state())
        })
    });
    // The requester may have disconnected.
    let _ = order
        .requester
        .send(outcome.unwrap_or(Err(ScriptRefusal::UnknownCall)));
}

pub(crate) fn script_event(slot: Slot, event: ScriptEvent, cx: &mut CallContext<'_>) {
    cx.with_call(slot, |call, cx| {
        script::handle_event(call, event, ringing::dial::check_document, cx)
    });
}

pub(crate) fn sensitive_input_order(order: SensitiveInputOrder, cx: &mut CallContext<'_>) {
    let slot = cx.calls.slot_of(order.call.as_str());
    let outcome = slot.and_then(|slot| {
        cx.try_with_call(slot, |call, cx| {
            sensitive_input::change(call, order.change.as_ref(), cx)
        })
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
        .calls
        .slot_of(id.as_str())
        .and_then(|slot| {
            cx.try_with_call(slot, |call, cx| {
                move_room::on_request(call, order.request, cx)
            })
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
