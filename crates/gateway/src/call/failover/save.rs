//! Saves the facts of calls: all of an answered one, and of a ringing one those that are needed to end it.

use std::sync::Arc;
use std::time::{Duration, Instant};

use bytes::Bytes;
use tandem_call_log::CallRecord;
use tandem_coordination::failover::End;
use tandem_dispatch::Entry;
use tandem_rooms::SavedRoom;
use tandem_rtp_proto::Trust;
use tandem_sip_proto::Flow;

use super::{Custody, Failover};
use crate::call::node::LocalNode;
use crate::call::options::CallProfile;
use crate::call::room::RoomParticipant;
use crate::call::room::entry::first_entry;
use crate::call::{CallContext, LiveCall, Side};
use crate::phone_route::PhoneRoute;
use crate::saved_call::{RingingCall, SavedCall, outline, to_wire};
use crate::services::Services;

/// A change is saved after one to two times this delay, together with others. Shorter calls are never saved.
const SAVE_DELAY: Duration = Duration::from_millis(20);

impl Failover {
    pub(super) fn next_save(&self) -> Option<Instant> {
        // Twice the delay, so that one wake-up saves all calls that have changed within one delay.
        self.unsaved
            .front()
            .map(|(changed_at, _)| *changed_at + 2 * SAVE_DELAY)
    }

    /// Notes that a call may have changed.
    pub(crate) fn save_soon(&mut self, call: &mut LiveCall, services: &Services, now: Instant) {
        if may_have_news(call)
            && services.coordination.copies().is_enabled()
            && !std::mem::replace(&mut call.failover.is_unsaved, true)
        {
            self.unsaved.push_back((now, call.slot));
        }
    }

    /// Removes the copies of a call that is being released.
    pub(crate) fn end_copies(&mut self, call: &mut LiveCall, services: &Services) {
        // Saves the thread a wake-up after a short call.
        if self
            .unsaved
            .back()
            .is_some_and(|(_, last)| *last == call.slot)
        {
            self.unsaved.pop_back();
        }
        if call.failover.has_copy {
            let copies = services.coordination.copies();
            if call.failover.reinvite.take().is_some() {
                // A BYE has ended the dialog during the take-over, for the former owner too.
                copies.confirm(&call.id);
            }
            call.failover.is_reported_elsewhere = copies.end(&call.id) == End::KeepQuiet;
        }
    }
}

/// Whether a call may have facts that its copy lacks.
fn may_have_news(call: &LiveCall) -> bool {
    if call.closing.is_some() || call.failover.custody != Custody::Own {
        return false;
    }
    if call.state_machine.is_answered() {
        // Without the ACK the source may be forged, and must not get a re-INVITE.
        return call.media.trust() != Trust::Unconfirmed;
    }
    // A received INVITE never changes. Ours does, with each challenge, target and early dialog.
    matches!(call.side, Side::Outbound(_)) || !call.failover.has_copy
}

/// Saves the calls whose changes are old enough.
pub(crate) fn save_due(cx: &mut CallContext<'_>) {
    while let Some(&(changed_at, slot)) = cx.failover.unsaved.front()
        && cx.now >= changed_at + SAVE_DELAY
    {
        cx.failover.unsaved.pop_front();
        cx.with_call(slot, |call, cx| {
            call.failover.is_unsaved = false;
            save_now(call, cx);
        });
    }
}

/// Saves a call at once if it was answered after its last copy. A standby would end it by that copy.
pub(crate) fn save_answer(call: &mut LiveCall, cx: &CallContext<'_>) {
    if call.failover.is_saved_as_ringing && call.state_machine.is_answered() {
        save_now(call, cx);
    }
}

/// Returns whether the call's copy has its present state.
pub(super) fn save_now(call: &mut LiveCall, cx: &CallContext<'_>) -> bool {
    if !may_have_news(call) {
        return false;
    }
    let is_ringing = !call.state_machine.is_answered();
    let facts = if is_ringing {
        ringing_facts(call, cx)
    } else {
        answered_call(call, cx).map(to_wire::call)
    };
    let Some(facts) = facts else {
        return false;
    };
    call.failover.is_saved_as_ringing = is_ringing;
    call.failover.has_copy = true;
    let saved = outline::around(facts, call.residency(), &call.id, cx.services);
    cx.services.coordination.copies().save(&call.id, saved);
    true
}

/// `None` if the call has no record.
fn ringing_facts(call: &LiveCall, cx: &CallContext<'_>) -> Option<Bytes> {
    let record = cx.services.plane.calls().get(&call.id)?;
    let (ringing, caller_host) = match &call.side {
        Side::Inbound(inbound) => {
            let invite = inbound
                .invite
                .and_then(|tx| cx.endpoint.received_invite(tx));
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
                invites: outbound.pending_invites(cx.endpoint),
            };
            (ringing, None)
        }
    };
    // A caller that has connected over TLS must prove the name of its URI, as after an answer (RFC 5922 §7.3).
    let tls_name = |flow: Flow| {
        let called = cx
            .resolver
            .and_then(|resolver| resolver.locals().tls_name(flow.name));
        called.or_else(|| caller_host.clone())
    };
    Some(to_wire::ringing(ringing, tls_name))
}

/// `None` if the call has no agreed media, or its participant was removed.
fn answered_call(call: &mut LiveCall, cx: &CallContext<'_>) -> Option<SavedCall> {
    let session = call.media.session().save(call.media.local())?;
    let dialog = call.dialog()?.save();
    let relay = call.dialog()?.flow().relay();
    let record = cx.services.plane.calls().get(&call.id)?;
    let (request, targets) = match &call.side {
        Side::Inbound(_) => (None, &[][..]),
        Side::Outbound(outbound) => (Some(outbound.request().clone()), outbound.addresses()),
    };
    let mut peer_addresses = [targets, call.peer_addresses.as_slice()].concat();
    peer_addresses.sort_unstable();
    peer_addresses.dedup();
    Some(SavedCall {
        entry: if call.participant.exists() {
            Some(current_entry(
                call.profile(),
                &call.participant,
                &record,
                cx.node(),
            )?)
        } else {
            None
        },
        room: current_room(&call.participant, &record, cx.services),
        record,
        facts: call.facts.clone(),
        dialog,
        session,
        trust: call.media.trust(),
        has_moved: call.failover.has_moved,
        request,
        max_duration: call.state_machine.ends_at() - call.began,
        session_expires: call.session.expires_value(),
        tls_name: cx
            .resolver
            .and_then(|resolver| resolver.locals().tls_name(call.flow.name)),
        peer_addresses,
        phone: call.phone.as_deref().map(PhoneRoute::save),
        relay,
        has_login: !call.requests.has_no_login(),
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
