//! Saves calls, so that another process can continue or end them.
//!
//! The whole state of an answered call is saved, and of a ringing one only as much as
//! is needed to end it. Between the 200 and its ACK, the copy has both. `tandem-failover-io` keeps it as the call's *copy*. Changes are normally collected for a
//! moment and saved by `save_due`; `save_now` does not wait.

use bytes::Bytes;
use tandem_call::Call;
use tandem_call_log::CallState;
use tandem_failover_io::{FloatingPort, PortState, Saved};
use tandem_model::CallId;
use tandem_outbound::{CallChange, SaveOutcome};
use tandem_rtp_proto::Trust;
use tandem_sip_proto::{Endpoint, Flow, PendingInvite};

use super::audio::PeerMedia;
use super::is_established;
use crate::call::media::CallMedia;
use crate::call::options::CallProfile;
use crate::call::{CallContext, LiveCall, Side, next_hop};
use crate::config::GatewayConfig;
use crate::saved_call::{RingingCall, outline, to_wire};
use crate::services::Services;

/// Whether a call may have state that its copy lacks.
pub(super) fn may_have_news(call: &LiveCall) -> bool {
    if call.closing.is_some() || call.failover.is_frozen() {
        return false;
    }
    // A caller that is saved in its room counts as having begun its script, so it would lose its verbs.
    if call.script.is_parsing() && matches!(call.side, Side::Inbound(_)) {
        return false;
    }
    // Between two rules, the room and the verbs would not belong together. The earlier copy repeats the step.
    let is_between_rules = call.side.rules_of_continuation().is_some()
        || (call.side.rule().is_some() && call.participant.exists() && !call.script.has_begun());
    if call.is_answered() && is_between_rules {
        return false;
    }
    if call.is_answered() {
        // Until the ACK, an earlier copy is the better one if it has the dialog that is being replaced.
        return is_established(&call.state_machine, &call.media)
            || !call.failover.copy.exists()
            || is_protected_before_ack(call);
    }
    // A received INVITE never changes. Ours does, with each challenge, target and early dialog.
    matches!(call.side, Side::Outbound(_)) || !call.failover.copy.has_residency()
}

/// Whether another process may send a re-INVITE to a caller that has not confirmed its answer. Any other caller's address may
/// be forged, and its victim would get that request.
fn is_protected_before_ack(call: &LiveCall) -> bool {
    let copy = &call.failover.copy;
    let is_first_answer =
        matches!(call.side, Side::Inbound(_)) && (copy.shows_ringing() || !copy.exists());
    is_first_answer && (call.peer.flow().transport.is_reliable() || call.profile().is_admitted())
}

/// Whether the call only waits for the ACK before its BYE.
fn is_closing(call: &LiveCall) -> bool {
    matches!(&call.state_machine, Call::Inbound(inbound) if inbound.is_closing())
}

/// Saves the calls whose changes are old enough.
pub(crate) fn save_due(cx: &mut CallContext<'_>) {
    while let Some(slot) = cx.failover.unsaved.pop_due(cx.now) {
        cx.with_call(slot, |call, cx| {
            if call.failover.copy.dequeue() {
                save_now(call, cx);
            }
        });
    }
}

/// Saves a call for an API request that waits until its change is in the copy. `Pending` if the change has not reached
/// the call yet, or the call cannot be saved now.
pub(super) fn save_change(
    id: &CallId,
    change: CallChange,
    cx: &mut CallContext<'_>,
) -> SaveOutcome {
    cx.try_with_call_by_id(id, |call, cx| save_if_changed(call, change, cx))
        .unwrap_or_else(|| outcome_of_ended(id, cx))
}

fn outcome_of_ended(id: &CallId, cx: &CallContext<'_>) -> SaveOutcome {
    match cx.services.plane.calls().get(id).map(|record| record.state) {
        // A call that has moved leaves no trace here.
        None if !cx.calls.knows(id.as_str()) => SaveOutcome::Moved,
        None | Some(CallState::Ended) if cx.byes.is_pending(id) => SaveOutcome::Saved,
        None | Some(CallState::Ended) => SaveOutcome::Closed,
        // Its media leg has yet to close, and its end to be reported.
        Some(_) => SaveOutcome::Pending,
    }
}

fn save_if_changed(call: &mut LiveCall, change: CallChange, cx: &CallContext<'_>) -> SaveOutcome {
    // No process continues such a call, and its first copy after the answer has every change.
    let is_unconfirmed = call.media.trust() == Trust::Unconfirmed;
    if !call.is_answered() || (is_unconfirmed && !is_protected_before_ack(call)) {
        return SaveOutcome::Needless;
    }
    call.participant.share_pause(&mut call.script, cx.services);
    let has_change = match change {
        CallChange::End => is_unconfirmed && is_closing(call),
        CallChange::Facts => true,
        CallChange::Participant(version) => {
            let participant = call.participant.saved(cx.services);
            participant.is_some_and(|participant| participant.version >= version)
        }
    };
    if has_change && save_now(call, cx) {
        SaveOutcome::Saved
    } else {
        SaveOutcome::Pending
    }
}

/// Saves a call at once, if it can be saved and may have changed. Returns whether it was saved.
pub(in crate::call) fn save_now(call: &mut LiveCall, cx: &CallContext<'_>) -> bool {
    if !may_have_news(call) {
        return false;
    }
    let is_ringing = !is_established(&call.state_machine, &call.media);
    let floating_port = floating_port(
        &call.media,
        &call.failover.peer_media,
        is_ringing,
        cx.config,
    );
    let state = if is_ringing {
        unconfirmed_state(call, cx)
    } else {
        call.save(cx.node(), cx.now)
            .map(to_wire::call)
            .map(State::Whole)
    };
    let (state, is_continuable) = match state {
        Some(State::Whole(state)) => (state, true),
        Some(State::Ringing(state)) => (state, false),
        None => return false,
    };

    // The outline is all that a node outside the call's regions may keep: enough to report the call's end.
    let residency = call.info.residency.clone();
    let mut outline = Bytes::new();
    if residency.is_restricted()
        && let Some(record) = cx.services.plane.calls().get(&call.id)
    {
        outline = outline::encode(&record, is_ringing);
    }
    let saved = Saved {
        state,
        residency,
        outline,
        floating_port,
        clock: Some(call.parts.details.clock()),
        is_ringing: !is_continuable,
    };
    let copies = cx.services.replication.copies();
    call.failover.copy.save(&call.id, saved, is_ringing, copies);
    true
}

/// The encoded state of a call.
enum State {
    /// Enough to continue the call.
    Whole(Bytes),
    /// Only enough to end it.
    Ringing(Bytes),
}

/// The state of a call that rings, or whose answer has no ACK.
fn unconfirmed_state(call: &mut LiveCall, cx: &CallContext<'_>) -> Option<State> {
    let received = call.side.received_invite();
    if let Some(invite) = received.and_then(|tx| cx.endpoint.received_invite(tx)) {
        call.failover.copy.keep_invite(invite);
    }
    let invites = pending_invites(call.profile(), call.failover.copy.invite(), cx.endpoint);
    let node = cx.node();
    let caller_host = caller_host(&call.side, node.services);
    // A caller that has connected over TLS must prove the name of its trunk or its URI, as after an answer (RFC 5922 §7.3).
    let tls_name = |flow: Flow| {
        let called = node
            .resolver
            .and_then(|resolver| resolver.locals().tls_name(flow.name));
        called.or_else(|| caller_host.clone())
    };
    if call.is_answered()
        && is_protected_before_ack(call)
        && !is_closing(call)
        && let Some(mut whole) = call.save(node, cx.now)
    {
        if call.profile().is_admitted() {
            whole.trust = Trust::Admitted;
        }
        return Some(State::Whole(to_wire::unconfirmed(whole, invites, tls_name)));
    }
    let mut record = node.services.plane.calls().get(&call.id)?;
    // An answer that the caller has not confirmed must not be billed.
    record.times.answered = None;
    let ringing = RingingCall {
        record,
        request: call.side.encoded_request(),
        invites,
    };
    Some(State::Ringing(to_wire::ringing(ringing, tls_name)))
}

/// Updates the copy of an answered call that was saved before it was established.
pub(in crate::call) fn save_answer(call: &mut LiveCall, cx: &CallContext<'_>) {
    // The ACK usually comes before the next regular save, which spares most calls a whole copy in between.
    let is_saved = is_established(&call.state_machine, &call.media) && save_now(call, cx);
    if !is_saved && !call.failover.copy.shows_unconfirmed_call() {
        save_dialog(&call.id, &call.side, cx.services);
    }
}

/// Adds the dialog to the copy of a ringing caller that has been sent 200. If this process fails before the ACK, the caller
/// then gets a BYE: it would ignore the 503, and stay in a silent call.
fn save_dialog(id: &CallId, side: &Side, services: &Services) {
    let copies = services.replication.copies();
    if let Side::Inbound(inbound) = side
        && let Some(saved) = copies.saved(id)
        && let Some(state) = to_wire::with_answer(saved.state.clone(), inbound.dialog.save())
    {
        copies.save(id, Saved { state, ..saved });
    }
}

/// `None` unless the call is at a floating address.
fn floating_port(
    media: &CallMedia,
    peer_media: &PeerMedia,
    is_ringing: bool,
    config: &GatewayConfig,
) -> Option<FloatingPort> {
    let address = media.local();
    let local_ip = config.local_floating_ip(address.ip())?;
    let state = if is_ringing {
        PortState::Ringing
    } else if media.is_two_way() && !peer_media.is_flowing() {
        PortState::Stalled
    } else {
        PortState::Active
    };
    Some(FloatingPort {
        address,
        local_ip,
        state,
    })
}

/// The INVITEs that another process must end. `received` is that of a caller, if it was saved before its 200.
fn pending_invites(
    call: CallProfile<'_>,
    received: Option<&PendingInvite>,
    endpoint: &Endpoint,
) -> Vec<PendingInvite> {
    let inbound = match call.side {
        Side::Inbound(inbound) => inbound,
        Side::Outbound(outbound) => return outbound.pending_invites(endpoint),
    };
    let mut invite = received.cloned();
    if call.is_answered {
        // Without a head, the caller gets a BYE and no 503.
        let headless = PendingInvite {
            head: Bytes::new(),
            flow: call.flow,
            early: Vec::new(),
        };
        invite.get_or_insert(headless).early = vec![inbound.dialog.save()];
    }
    Vec::from_iter(invite)
}

/// The host name of a caller's trunk, or else that of its URI. `None` for an outbound call.
fn caller_host(side: &Side, services: &Services) -> Option<String> {
    let Side::Inbound(inbound) = side else {
        return None;
    };
    next_hop::named_by_trunk(inbound, services).or_else(|| inbound.dialog.save().next_host())
}
