//! Rebuilds a call from its saved facts.

use std::sync::Arc;
use std::time::Duration;

use tandem_call::{Call, InboundCall, OutboundCall, Resumption};
use tandem_coordination::failover::OfferOutcome;
use tandem_coordination::phones::DialogState;
use tandem_dispatch::BuiltInRule;
use tandem_model::{DispatchRule, DispatchRuleId, ReasonCode};
use tandem_rtp_io::Reservation;
use tandem_rtp_proto::sdp;
use tandem_sip_proto::Flow;
use tandem_telemetry::instruments;
use tokio::sync::oneshot;
use tracing::Span;

use super::copy::CopyState;
use super::in_place::InPlace;
use super::resume::TakeOver;
use super::{CallFailover, arrival, fence};
use crate::call::beep;
use crate::call::details::DetailsWriter;
use crate::call::inbound::intake;
use crate::call::inbound::routing::CallRouting;
use crate::call::media::{CallMedia, trace};
use crate::call::outbound::Outbound;
use crate::call::script::CallScript;
use crate::call::session_timer::SessionRefresh;
use crate::call::spans::CallSpans;
use crate::call::{CallContext, Inbound, NewCall, Side};
use crate::login::outbound_login;
use crate::resumer::abandon;
use crate::saved_call::SavedCall;

/// Adds the call, and sends its re-INVITE. `requester` is the running gateway that offers the call, if any.
pub(super) fn restore(
    mut saved: SavedCall,
    flow: Flow,
    requester: Option<oneshot::Sender<OfferOutcome>>,
    cx: &mut CallContext<'_>,
) {
    let id = saved.record.id.clone();
    cx.with_call_by_id(&id, |stale, cx| {
        // The call returns before this node has learned that it was away. The copy is that of the new epoch.
        stale.failover.copy.disown();
        fence::drop_call(stale, ReasonCode::TakenOver, cx);
    });
    let Some(side) = restore_side(&saved, flow, cx) else {
        // The gateway that offers a call keeps it, so there is no end to record.
        let record = Some(saved.record).filter(|_| requester.is_none());
        return abandon(cx.services, &id, record, saved.request.as_ref());
    };
    let account = saved
        .record
        .verdict
        .as_ref()
        .and_then(|verdict| verdict.account.as_ref());
    saved.facts.account = account.and_then(|id| {
        cx.services
            .plane
            .catalog()
            .accounts()
            .by_id(id.as_str())
            .cloned()
    });
    let is_account_deleted = account.is_some() && saved.facts.account.is_none();
    let request = saved.request.as_ref().filter(|_| saved.has_login);
    let login =
        request.and_then(|request| outbound_login(request, cx.services.plane.vault()).ok()?);
    cx.services.plane.calls().resume(saved.record.clone());
    instruments::call_began();
    tracing::debug!(call = %id, "a call of another process is taken over");
    let is_contested = cx.services.coordination.replication().is_contested(&id);
    let mut attempts = Resumption::new(is_contested, cx.now);
    if flow.transport.is_reliable() && saved.dialog.route_set.is_empty() {
        attempts.await_reconnection();
    }
    // The rule of a caller in a room has had its turn, and may have been changed since.
    let has_used_rule = saved.request.is_none() && saved.entry.is_some();
    let script = CallScript::resumed(saved.script.take(), has_used_rule);
    let saved_phone = saved.phone.take();
    let relay = saved.relay;
    let failover = CallFailover {
        copy: CopyState::inherited(),
        has_moved: saved.has_moved,
        take_over: Some(Box::new(TakeOver::new(
            attempts,
            saved.session.clone(),
            saved.session_expires.take(),
        ))),
        entry: saved.entry.take().map(Box::new),
        room: saved.room.take(),
        ..CallFailover::default()
    };
    let peer_addresses = std::mem::take(&mut saved.peer_addresses);
    // A process that still runs has the port, or is at another host that only shares this one's public address.
    let is_port_vacant =
        requester.is_none() && !cx.services.coordination.replication().is_contested(&id);
    let (in_place, former_port) = (is_port_vacant && !cx.is_full())
        .then(|| InPlace::reserve(&saved, flow, cx.node(), cx.now))
        .flatten()
        .unzip();
    let media = restore_media(&saved, former_port, flow, cx);
    let call = restore_call(saved, side, media, flow, cx);
    cx.add_call(call, |call, cx| {
        call.failover = failover;
        call.script = script;
        call.details = DetailsWriter::resumed();
        call.final_status = 200;
        call.peer.add_addresses(&peer_addresses);
        call.peer.begin_dialog(call.side.dialog(), &call.facts);
        let phone = Some(saved_phone.unwrap_or_default());
        call.peer
            .identify_phone(call.side.dialog(), &call.facts, phone, cx.services);
        if let Some(node) = relay {
            call.peer
                .resume_relay(call.side.dialog(), node, cx.services);
        }
        if let Some(login) = login {
            call.requests.log_in(login);
        }
        trace::begun(call.profile(), &call.media, cx.services);
        call.profile()
            .report_dialog(DialogState::Confirmed, cx.services);
        // The responses of the peer must not queue behind a flood.
        cx.edge.verify_source(flow.peer.ip(), cx.now);
        call.open_leg(cx);
        beep::listen(call.profile(), &call.media, cx.services);
        if let Some(in_place) = in_place {
            in_place.expect_audio(&call.media, flow, cx.services);
            call.failover.in_place = Some(Box::new(in_place));
        }
        if let Some(requester) = requester {
            arrival::begin(call, requester, cx);
        }
        call.drive(cx);
        // The account may have been disabled at a revision that this thread has already checked.
        cx.revocations.reset();
        if is_account_deleted {
            call.end(ReasonCode::AccountDisabled, cx);
        }
    });
}

fn restore_side(saved: &SavedCall, flow: Flow, cx: &CallContext<'_>) -> Option<Side> {
    let dialog = saved
        .dialog
        .clone()
        .resume(flow)
        .with_refused_networks(cx.endpoint.refused_networks());
    if let Some(request) = saved.request.clone() {
        let host = cx
            .config
            .host_name(request.dial.trunk.options.as_deref(), flow);
        let outbound =
            Outbound::resumed(request, dialog.with_host_name(host), cx.resolver.cloned()?);
        return Some(Side::Outbound(Box::new(outbound)));
    }
    let catalog = cx.services.plane.catalog();
    let verdict = saved.record.verdict.as_ref()?;
    let trunk = verdict
        .trunk
        .as_ref()
        .and_then(|id| catalog.inbound_trunk(id));
    let rule = verdict.rule.as_ref().and_then(|id| {
        catalog
            .dispatch_rule(id)
            .or_else(|| Some(BuiltInRule::of(id.as_str())?.rule()))
    });
    let options = trunk.and_then(|trunk| trunk.spec.options.as_deref());
    let mut rule = rule.cloned().unwrap_or_else(blank_rule);
    let routing = CallRouting::resume(&mut rule, &saved.facts.route_answer, &saved.record.id);
    Some(Side::Inbound(Box::new(Inbound {
        dialog: dialog.with_host_name(cx.config.host_name(options, flow)),
        invite: None,
        reliable: None,
        trunk: trunk.cloned(),
        rule,
        routing,
        early: None,
        pending_join: None,
    })))
}

fn restore_call(
    saved: SavedCall,
    side: Side,
    media: CallMedia,
    flow: Flow,
    cx: &CallContext<'_>,
) -> NewCall {
    let age = tandem_telemetry::now()
        .unix_nanos
        .saturating_sub(saved.record.times.started.unix_nanos);
    // An `Instant` means nothing in another process, so the start is derived from the wall clock.
    let began = cx
        .now
        .checked_sub(Duration::from_nanos(age))
        .unwrap_or(cx.now);
    let ends_at = began + saved.max_duration;
    let (state_machine, direction) = match &side {
        Side::Inbound(_) => (
            Call::Inbound(InboundCall::resumed(
                intake::call_config(None, false, flow, cx),
                ends_at,
            )),
            "inbound",
        ),
        Side::Outbound(_) => (Call::Outbound(OutboundCall::resumed(ends_at)), "outbound"),
    };
    NewCall {
        spans: CallSpans::new(&saved.record.id, direction, &Span::none()),
        id: saved.record.id,
        state_machine,
        side,
        flow,
        facts: saved.facts,
        media,
        session: SessionRefresh::default(),
        began,
    }
}

/// A full gateway reserves no port. The call then ends with a BYE.
fn restore_media(
    saved: &SavedCall,
    former_port: Option<Reservation>,
    flow: Flow,
    cx: &CallContext<'_>,
) -> CallMedia {
    let (bind, advertised) = cx.config.media_ips(flow);
    let has_room = !cx.is_full();
    let reservation = former_port.or_else(|| {
        has_room
            .then(|| cx.services.media.reserve(bind, advertised).ok())
            .flatten()
    });
    let session = sdp::Session::new(saved.session.policy.clone(), saved.session.seed.clone());
    let local = reservation
        .as_ref()
        .map_or(flow.local, Reservation::address);
    CallMedia::new(session, reservation, local, saved.trust)
}

/// Stands in for a rule that was deleted during the call. Room, participant and codecs come from the saved facts.
fn blank_rule() -> Arc<DispatchRule> {
    // A built-in rule has no settings, and only its id gives it a meaning.
    let mut rule = DispatchRule::clone(BuiltInRule::Account.rule());
    rule.id = DispatchRuleId::from_random(0);
    rule.spec.hide_phone_number = true;
    Arc::new(rule)
}
