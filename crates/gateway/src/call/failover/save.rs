//! Saves the facts of calls: all of an answered one, and of a ringing one those that are needed to end it.

use std::sync::Arc;
use std::time::Instant;

use bytes::Bytes;
use tandem_call_log::CallRecord;
use tandem_dispatch::Entry;
use tandem_model::CallId;
use tandem_rooms::SavedRoom;
use tandem_rtp_proto::Trust;
use tandem_sip_proto::{Endpoint, Flow};

use crate::call::node::LocalNode;
use crate::call::options::CallProfile;
use crate::call::room::RoomParticipant;
use crate::call::room::entry::first_entry;
use crate::call::{CallContext, LiveCall, Side};
use crate::phone_route::PhoneRoute;
use crate::saved_call::{RingingCall, SavedCall, outline, to_wire};
use crate::services::Services;

/// Whether a call may have facts that its copy lacks.
pub(super) fn may_have_news(call: &LiveCall) -> bool {
    if call.closing.is_some() || call.failover.is_frozen() {
        return false;
    }
    if call.state_machine.is_answered() {
        // Without the ACK the source may be forged, and must not get a re-INVITE.
        return call.media.trust() != Trust::Unconfirmed;
    }
    // A received INVITE never changes. Ours does, with each challenge, target and early dialog.
    matches!(call.side, Side::Outbound(_)) || !call.failover.copy.has_residency()
}

/// Saves the calls whose changes are old enough.
pub(crate) fn save_due(cx: &mut CallContext<'_>) {
    while let Some(slot) = cx.failover.unsaved.pop_due(cx.now) {
        cx.with_call(slot, |call, cx| {
            call.failover.copy.dequeue();
            save_now(call, cx);
        });
    }
}

/// Returns whether the call's copy has its present state.
pub(in crate::call) fn save_now(call: &mut LiveCall, cx: &CallContext<'_>) -> bool {
    if !may_have_news(call) {
        return false;
    }
    let is_ringing = !call.state_machine.is_answered();
    let facts = if is_ringing {
        ringing_facts(&call.id, &call.side, cx.endpoint, cx.node())
    } else {
        answered_call(call, cx.node(), cx.now).map(to_wire::call)
    };
    let Some(facts) = facts else {
        return false;
    };

    let saved = outline::around(facts, call.facts.residency.clone(), &call.id, cx.services);
    let copies = cx.services.coordination.copies();
    call.failover.copy.save(&call.id, saved, is_ringing, copies);
    true
}

/// `None` if the call has no record.
fn ringing_facts(
    call: &CallId,
    side: &Side,
    endpoint: &Endpoint,
    node: LocalNode<'_>,
) -> Option<Bytes> {
    let record = node.services.plane.calls().get(call)?;
    let (ringing, caller_host) = match side {
        Side::Inbound(inbound) => {
            let invite = inbound.invite.and_then(|tx| endpoint.received_invite(tx));
            let ringing = RingingCall {
                record,
                request: None,
                invites: Vec::from_iter(invite),
            };
            (ringing, inbound.dialog.save().next_host())
        }
        Side::Outbound(outbound) => {
            let ringing = RingingCall {
                record,
                request: Some(outbound.request().clone()),
                invites: outbound.pending_invites(endpoint),
            };
            (ringing, None)
        }
    };
    // A caller that has connected over TLS must prove the name of its URI, as after an answer (RFC 5922 §7.3).
    let tls_name = |flow: Flow| {
        let called = node
            .resolver
            .and_then(|resolver| resolver.locals().tls_name(flow.name));
        called.or_else(|| caller_host.clone())
    };
    Some(to_wire::ringing(ringing, tls_name))
}

/// `None` if the call has no agreed media, or its participant was removed.
fn answered_call(call: &mut LiveCall, node: LocalNode<'_>, now: Instant) -> Option<SavedCall> {
    let session = call.media.session().save(call.media.local())?;
    let dialog = call.side.dialog()?.save();
    let relay = call.side.dialog()?.flow().relay();
    let record = node.services.plane.calls().get(&call.id)?;
    let (request, targets) = match &call.side {
        Side::Inbound(_) => (None, &[][..]),
        Side::Outbound(outbound) => (Some(outbound.request().clone()), outbound.addresses()),
    };
    let mut peer_addresses = [targets, call.peer.addresses()].concat();
    peer_addresses.sort_unstable();
    peer_addresses.dedup();
    Some(SavedCall {
        entry: if call.participant.exists() {
            Some(current_entry(
                call.profile(),
                &call.participant,
                &record,
                node,
            )?)
        } else {
            None
        },
        room: current_room(&call.participant, &record, node.services),
        record,
        facts: call.facts.clone(),
        dialog,
        session,
        trust: call.media.trust(),
        has_moved: call.failover.has_moved,
        request,
        max_duration: call.state_machine.ends_at() - call.began,
        session_expires: call.session.expires_value(),
        tls_name: node
            .resolver
            .and_then(|resolver| resolver.locals().tls_name(call.peer.flow().name)),
        peer_addresses,
        phone: call.peer.phone().map(PhoneRoute::save),
        relay,
        has_login: !call.requests.has_no_login(),
        script: call.script.save(now),
    })
}

/// `None` outside a room, and in the room of an external server.
fn current_room(
    participant: &RoomParticipant,
    record: &CallRecord,
    services: &Services,
) -> Option<Arc<SavedRoom>> {
    let here = services.rooms.saved(record.room.as_ref()?);
    match participant {
        RoomParticipant::Absent => None,
        // The search for its room may have led a remote participant to this node.
        RoomParticipant::Remote(handle) => here.or_else(|| handle.saved_room()),
        RoomParticipant::Local(_) | RoomParticipant::Removed(_) => here,
    }
}

/// `None` if the participant was removed.
fn current_entry(
    call: CallProfile<'_>,
    participant: &RoomParticipant,
    record: &CallRecord,
    node: LocalNode<'_>,
) -> Option<Entry> {
    let (name, metadata, attributes) = match participant {
        RoomParticipant::Local(handle) => {
            let info = node.services.rooms.participant_of(handle)?;
            (info.name, info.metadata, info.attributes)
        }
        RoomParticipant::Remote(handle) => {
            let first = first_entry(call, node)?;
            (first.name, first.metadata, handle.attributes())
        }
        RoomParticipant::Absent | RoomParticipant::Removed(_) => return None,
    };
    Some(Entry {
        room: record.room.clone()?,
        identity: record.identity.clone()?,
        name,
        metadata,
        attributes,
    })
}
