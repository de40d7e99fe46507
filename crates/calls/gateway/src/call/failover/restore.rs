//! Rebuilds the call of another process from its saved state, a `SavedCall`.
//!
//! `Restoration` says why. After `TakeOver` and `HandOver` the call gets an RTP port, and a re-INVITE moves its peer
//! here. After `Lost` and `Reported` the call is over, and is only rebuilt to send its BYE. A call is *contested* while
//! its former process may still carry it.

use std::time::Instant;

use tandem_call::Resumption;
use tandem_failover_io::Approach;
use tandem_model::ReasonCode;
use tandem_registrar_io::phones::DialogState;
use tandem_rtp_io::Reservation;
use tandem_sip_proto::Flow;
use tandem_tasks::{contain_panic, fail_point};
use tandem_telemetry::instruments;

use super::address_check::AddressCheck;
use super::audio::PeerMedia;
use super::copy::CopyState;
use super::in_place::InPlace;
use super::resume::TakeOver;
use super::unanswered::Unconfirmed;
use super::{CallFailover, arrival, fence, floating, resume};
use crate::call::media::{CallMedia, trace};
use crate::call::outbound::Outbound;
use crate::call::session_timer::SessionRefresh;
use crate::call::spans::CallSpans;
use crate::call::{CallContext, Inbound, LiveCall, NewCall, Side, beep};
use crate::command::Restoration;
use crate::failover::resumer::abandon;
use crate::saved_call::{SavedCall, last_carried};

/// Adds the call, and sends its re-INVITE, or the BYE of a lost one. If the saved state causes a panic, the call is given
/// up, so that no further process tries to continue it.
pub(super) fn restore(
    saved: SavedCall,
    flow: Flow,
    restoration: Restoration,
    cx: &mut CallContext<'_>,
) {
    let mut record = saved.record.clone();
    let dialog = saved.dialog.clone();
    let request = saved.request.clone();
    let outage = restoration.outage();
    let is_offered = matches!(restoration, Restoration::HandOver(_));
    if contain_panic(|| rebuild(saved, flow, restoration, cx)).is_some() {
        return;
    }
    let id = record.id.clone();
    tracing::error!(call = %id, "a saved call has caused a panic, and is not continued");
    // Otherwise the call's former process may still carry it.
    if !is_offered && !cx.services.replication.is_contested(&id) {
        cx.hang_up_saved(&id, dialog, flow, ReasonCode::Internal);
    }
    record.notice(ReasonCode::Internal);
    abandon(
        cx.services,
        &id,
        outage.map(|_| record),
        request.as_ref(),
        outage.unwrap_or_default(),
    );
}

fn rebuild(
    mut saved: SavedCall,
    flow: Flow,
    mut restoration: Restoration,
    cx: &mut CallContext<'_>,
) {
    let id = saved.record.id.clone();
    let is_lost = restoration.is_lost();
    cx.with_call_by_id(&id, |stale, cx| {
        // This node still has the call from before it was taken over elsewhere. The saved copy now belongs to the
        // returning call, so dropping the stale one must not remove it.
        if !is_lost {
            stale.failover.copy.disown();
        }
        fence::drop_call(stale, ReasonCode::TakenOver, cx);
    });
    fail_point("restore", &id);
    let outage = restoration.outage();
    let mut unconfirmed = None;
    if let Some((ringing, approach)) = restoration.take_unconfirmed() {
        unconfirmed = Unconfirmed::begin(ringing, approach, cx);
        if unconfirmed.is_none() {
            return;
        }
    }
    // First, because the check changes the saved dialog.
    let mut address_check = address_check(&mut saved, flow, &restoration, cx.now);
    let Some(side) = restore_side(&mut saved, flow, cx) else {
        // The gateway that offers a call keeps it, so there is no end to record.
        let record = outage.map(|_| saved.record);
        return abandon(
            cx.services,
            &id,
            record,
            saved.request.as_ref(),
            outage.unwrap_or_default(),
        );
    };
    let is_contested = cx.services.replication.is_contested(&id);
    // A process that still runs has the port, or is at another host that only shares this one's public address.
    let is_port_vacant = address_check.is_some()
        || (matches!(restoration, Restoration::TakeOver { .. }) && !is_contested);
    let (in_place, former_port) = (is_port_vacant && !cx.is_full())
        .then(|| InPlace::reserve(&saved, flow, cx.node(), cx.now))
        .flatten()
        .unzip();
    let peer_media = PeerMedia::restore(&saved.parts);
    if let Some(check) = &mut address_check {
        let expects_audio = in_place.is_some() && peer_media.was_steady();
        floating::tighten_check(check, &restoration, flow, expects_audio, cx.services);
    }
    let port = former_port.or_else(|| reserve_port(&saved, flow, cx));
    let is_account_deleted = !saved
        .info
        .restore_account(&saved.record, &cx.services.plane);

    let attempts = attempts(&saved, flow, &restoration, is_contested, cx.now);
    let last_carried = last_carried(&saved.record, outage.unwrap_or_default());
    let take_over = TakeOver::new(&saved, attempts, address_check, unconfirmed, last_carried);
    // The failover protocol keeps no copy of a lost call.
    let copy = if is_lost {
        CopyState::default()
    } else {
        CopyState::inherited()
    };
    let began = saved.began(cx.now);
    let call = NewCall {
        id: id.clone(),
        state_machine: side.active_state_machine(began + saved.max_duration, flow, cx),
        side,
        flow,
        info: std::mem::take(&mut saved.info),
        media: CallMedia::restore(&saved, port, flow),
        session: SessionRefresh::default(),
        began,
        spans: CallSpans::restore(&saved.record),
    };
    let failover = CallFailover::restore(&mut saved, copy, peer_media, take_over);
    let node = cx.node();
    let slot = cx
        .calls
        .insert(|slot| LiveCall::restore(slot, call, failover, &mut saved, node));
    let is_reported = matches!(restoration, Restoration::Reported);
    if !is_reported {
        cx.services.plane.calls().resume(saved.record);
    }
    instruments::call_began();
    tracing::debug!(call = %id, is_lost, "a call of another process is restored");
    cx.begin_call(slot, |call, cx| {
        trace::begun(call.profile(), &call.media, cx.services);
        // The responses of the peer must not queue behind a flood.
        cx.edge.verify_source(flow.peer.ip(), cx.now);
        if is_reported {
            call.send_bye(ReasonCode::NodeLost, cx);
            return fence::drop_call(call, ReasonCode::TakenOver, cx);
        }
        if is_lost {
            // `true`: the peer may still have the dialog, and gets a BYE.
            return resume::end_lost(call, true, last_carried, cx);
        }
        continue_call(call, in_place, restoration, cx);
        if is_account_deleted {
            call.end(ReasonCode::AccountDisabled, cx);
        }
    });
}

/// Opens the leg of a restored call, and sends its first request.
fn continue_call(
    call: &mut LiveCall,
    in_place: Option<InPlace>,
    restoration: Restoration,
    cx: &mut CallContext<'_>,
) {
    call.profile()
        .report_dialog(DialogState::Confirmed, cx.services);
    call.open_leg(cx);
    fail_point("resume", &call.id);
    if call.failover.address_check().is_some() {
        call.media.pause_sending(true, cx.services);
    }
    beep::listen(call.profile(), &call.media, cx.services);
    if let Some(in_place) = in_place {
        in_place.expect_audio(&call.media, call.peer.flow(), cx.services);
        call.failover.in_place = Some(Box::new(in_place));
    }
    if let Restoration::HandOver(requester) = restoration {
        arrival::begin(&mut call.sip(), requester, cx);
    }
    call.drive(cx);
    // The account may have been disabled at a revision that this thread has already checked.
    cx.revocations.reset();
}

/// `None` unless the call follows its floating address.
fn address_check(
    saved: &mut SavedCall,
    flow: Flow,
    restoration: &Restoration,
    now: Instant,
) -> Option<AddressCheck> {
    match *restoration {
        // Only a browser can open its WebSocket, and that shows where its packets go.
        _ if flow.transport.is_websocket() => None,
        Restoration::TakeOver {
            approach: Approach::AtAddress { .. },
            take_overs,
            ..
        } => Some(AddressCheck::new(&mut saved.dialog, take_overs, now)),
        Restoration::TakeOver { .. }
        | Restoration::HandOver(_)
        | Restoration::Lost { .. }
        | Restoration::Reported => None,
    }
}

/// The schedule of the re-INVITEs.
fn attempts(
    saved: &SavedCall,
    flow: Flow,
    restoration: &Restoration,
    is_contested: bool,
    now: Instant,
) -> Resumption {
    let mut attempts = Resumption::new(is_contested, now);
    if flow.transport.is_reliable() && saved.dialog.route_set.is_empty() {
        attempts.await_reconnection();
    }
    if let Restoration::TakeOver {
        approach: Approach::ProbeFirst,
        ..
    } = restoration
    {
        attempts.probe_first();
    }
    attempts
}

fn restore_side(saved: &mut SavedCall, flow: Flow, cx: &CallContext<'_>) -> Option<Side> {
    // The PIN counts only while the rule that it has selected exists, because that names the room.
    let verdict = saved.record.verdict.as_ref();
    let rule = verdict.and_then(|verdict| verdict.rule.as_ref());
    let catalog = cx.services.plane.catalog_of(saved.record.id.project());
    saved.parts.has_passed_pin &= rule.is_some_and(|id| catalog.dispatch_rule(id).is_some());

    let dialog = saved
        .dialog
        .clone()
        .resume(flow)
        .with_refused_networks(cx.endpoint.refused_networks());
    let Some(request) = saved.request.clone() else {
        let inbound = Inbound::restore(saved, dialog, flow, cx.node())?;
        return Some(Side::Inbound(Box::new(inbound)));
    };
    let host = cx
        .config
        .host_name(request.dial.trunk.options.as_deref(), flow);
    let outbound = Outbound::restore(request, dialog.with_host_name(host), cx.resolver.cloned()?);
    Some(Side::Outbound(Box::new(outbound)))
}

/// A full gateway reserves no port.
fn reserve_port(saved: &SavedCall, flow: Flow, cx: &CallContext<'_>) -> Option<Reservation> {
    if cx.is_full() {
        return None;
    }
    // A phone in Firefox has not been given the loopback before, and could not use it now.
    let former = saved.session.local();
    let (bind, advertised) = if former.is_some_and(|former| !former.ip().is_loopback()) {
        cx.config.media_ips_off_loopback(flow)
    } else {
        cx.config.media_ips(flow)
    };
    cx.services.media.reserve(bind, advertised).ok()
}
