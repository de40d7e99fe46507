//! Begins an outbound call, and sends and cancels its INVITE.
//!
//! `begin` takes a `CallOrder`: the request, the resolved addresses, and the *requester* that waits for the outcome.
//! `prepare` admits the call, reserves a port and builds the INVITE. `start` creates the record and the call. The
//! call's state machine then asks for `send_invite`, normally after the callee's participant has entered the room.

use std::net::{Ipv4Addr, SocketAddr};
use std::time::Instant;

use tandem_call::{Call, Input, OutboundCall, OutboundConfig};
use tandem_call_log::CallEvent;
use tandem_model::{
    AccountId, BranchRole, DispatchRuleId, ParticipantSid, ReasonCode, Residency, StatusEvent,
    TrunkId,
};
use tandem_outbound::toll::takes_header;
use tandem_outbound::{EarlierInvite, NotTaken, OutboundRequest};
use tandem_registrar_io::phones::DialogState;
use tandem_rtp_io::{NoPort, Toward};
use tandem_rtp_proto::sdp::Session;
use tandem_rtp_proto::{DialString, Trust};
use tandem_sip_proto::{Endpoint, Flow, ForkingUac, Uac, UacPolicy};
use tandem_tasks::{contain_panic, fail_point};
use tandem_telemetry::instruments;
use tracing::Span;

use super::attempts::TrunkAttempt;
use super::offers::{OfferedSessions, Offers};
use super::redirect::Redirects;
use super::request::CachedRequest;
use super::silence::SilentTrunk;
use super::{Outbound, Stage};
use crate::call::media::{CallMedia, trace};
use crate::call::session_timer::SessionRefresh;
use crate::call::spans::CallSpans;
use crate::call::{CallContext, LiveCall, NewCall, Side, authority};
use crate::call_info::CallInfo;
use crate::command::ReferOutcome;
use crate::command::orders::{CallOrder, Placed, ReferTarget};
use crate::login::outbound_login;
use crate::outbound::trunk_search::TrunkSearch;
use crate::panic_throttle::{Culprit, PANIC_STATUS};
use crate::record::{SentInvite, steps};
use crate::services::Services;
use crate::sip::next_hop::is_at_trunk;
use crate::sip::offer::reason_of;
use crate::sip::{evidence, headers, invitation};
use crate::slot::Slot;
use crate::token::Token;
use crate::{record, toll};

/// Begins a call, or reports to the requester why it cannot.
pub(crate) fn begin(order: CallOrder, cx: &mut CallContext<'_>) {
    let id = order.request.call.clone();
    let api_key = order.request.owner.key.clone();
    let culprit = culprit(&order, &api_key);
    let referrer = order.referral.as_ref().map(|referral| referral.referrer);
    if contain_panic(|| place(order, cx)).is_some() {
        return;
    }
    cx.undo_set_up(&id, culprit);
    if let Some(referrer) = referrer {
        ReferOutcome::failed(PANIC_STATUS, ReasonCode::Internal).post(referrer, cx.command_sender);
    }
}

/// The key is an argument, so that the result can outlive the order.
fn culprit<'a>(order: &CallOrder, api_key: &'a str) -> Culprit<'a> {
    let target = order.targets.first().map(|flow| flow.peer.ip());
    Culprit {
        project: order.request.call.project(),
        api_key,
        peer: target.unwrap_or(Ipv4Addr::UNSPECIFIED.into()),
    }
}

fn place(mut order: CallOrder, cx: &mut CallContext<'_>) {
    let trunk = order.request.dial.trunk_id.as_ref();
    cx.shared
        .trunk_monitor()
        .prefer_up(trunk, &mut order.targets, cx.now);
    match prepare(&mut order, cx) {
        Ok(prepared) => start(order, prepared, cx),
        Err(NotTaken { reason, text }) => {
            tracing::debug!(call = %order.request.call, %reason, "an outbound call cannot begin");
            order.requester.report_refused(reason, text);
            if let Some(referral) = order.referral {
                ReferOutcome::failed(503, reason).post(referral.referrer, cx.command_sender);
            }
        }
    }
}

/// The parts of a call that may begin.
struct Prepared {
    sip_call_id: String,
    /// To the first target.
    flow: Flow,
    media: CallMedia,
    offered: OfferedSessions,
    uac: Uac,
}

fn start(mut order: CallOrder, prepared: Prepared, cx: &mut CallContext<'_>) {
    let Prepared {
        sip_call_id,
        flow,
        media,
        offered,
        uac,
    } = prepared;
    order.request.dial.drop_unused_numbers();
    // Each phone of an account has a Request-URI of its own, and the record has that of the first.
    let contact = order.contacts.first().map(|contact| contact.uri.as_bytes());
    let invite = SentInvite {
        sip_call_id: &sip_call_id,
        from: uac.from(),
        request_uri: contact.unwrap_or(uac.uri()),
    };
    let mut entry = record::outbound(&order.request, invite, flow);
    let is_repeated = order.request.repeats_invite();
    let earlier = *order.request.earlier.take().unwrap_or_default();
    steps::add_attempts(&mut entry, earlier.attempts);
    steps::add_attempts(&mut entry, order.unresolved);
    let calls = cx.services.plane.calls();
    if let Some(invite) = &earlier.invite {
        entry.times.started = invite.started;
        calls.resume(entry);
        calls.tell(&order.request.call, CallEvent::Resumed);
    } else {
        calls.begin_counted(entry, true);
    }
    if toll::drops_inherited(&order.request, &cx.services.plane) {
        cx.services
            .notice(&order.request.call, ReasonCode::HeadersDropped);
    }
    let attempt = order.request.dial.route.as_deref().map(|route| {
        let search = TrunkSearch::new(cx.services, order.resolver.clone());
        TrunkAttempt::new(search, route, cx.now)
    });
    let addresses = order
        .targets
        .iter()
        .map(|flow| flow.peer.ip().to_canonical());
    let outbound = Outbound {
        attempt,
        search: None,
        silent: None,
        // An INVITE is repeated once at most, so that a call cannot circle.
        can_change_gateway: order.requester.awaits_invite() && !is_repeated,
        is_repeated,
        sequence: 0,
        is_arriving: earlier.invite.is_some(),
        request: CachedRequest::new(order.request),
        requester: order.requester,
        resolver: order.resolver,
        redirects: Redirects::new(uac.uri()),
        referrer: order.referral.map(|referral| referral.referrer),
        offered,
        has_rung: false,
        pending_join: None,
        addresses: addresses.collect(),
        sip_call_id: sip_call_id.into_bytes().into(),
        stage: Stage::Waiting(
            Box::new(ForkingUac::new(uac, &order.contacts)),
            order.targets,
        ),
        updated: None,
        failure: None,
        forward_to: None,
    };
    add_call(outbound, media, flow, earlier.invite.as_ref(), cx);
}

/// Checks that this gateway may take a call, and returns its regions.
fn admit(request: &OutboundRequest, cx: &CallContext<'_>) -> Result<Residency, NotTaken> {
    // The `Gateways` reasons let the requester try another gateway, which is safe until the INVITE is sent.
    if cx.is_draining {
        let text = "the gateway is drained or stopping";
        return Err(NotTaken::new(ReasonCode::GatewaysDraining, text));
    }
    if cx.overload().is_some() && !request.is_emergency {
        let text = "the gateway has reached its limit of calls or of load";
        return Err(NotTaken::new(ReasonCode::GatewaysFull, text));
    }
    // The address may have left since the heartbeat by which this gateway was chosen.
    if let Some(ip) = request.source_ip()
        && !cx.services.nodes.can_send_from(Some(ip))
    {
        let text = format!("the gateway does not have the trunk's source_ip {ip}");
        return Err(NotTaken::new(ReasonCode::SourceIpUnavailable, text));
    }
    cx.location().admit_outbound(request).map_err(|breach| {
        tracing::debug!(call = %request.call, %breach, "an outbound call cannot stay within its regions");
        NotTaken::new(ReasonCode::OutsideRegions, breach.to_string())
    })
}

/// Drops the targets that the call's project must not reach. A refusal is recorded.
fn admit_targets(order: &mut CallOrder, cx: &CallContext<'_>) -> Result<(), NotTaken> {
    let refer = order.referral.as_ref().map(|one| &one.refer_request);
    let is_own = |flow: &Flow| {
        cx.endpoint
            .refused_networks()
            .is_own(flow.transport, flow.peer, flow.local.ip())
    };
    // This node calls its own listener for an attended transfer. A Route could lead to any of its other ports.
    if refer.is_some()
        && order.request.dial.trunk.custom_route().is_none()
        && order.targets.iter().all(is_own)
    {
        return Ok(());
    }
    cx.services
        .guard
        .admit_call(&mut order.request, refer, &mut order.targets)
        .inspect_err(|denied| toll::record_refusal(&cx.services.plane, &order.request, denied))
        .map_err(NotTaken::from)
}

/// Whether this gateway no longer reaches the carrier of a call, and a gateway that does reach it can place the call.
///
/// [`begin`] asks this only if a requester can turn to another gateway. For any other call, ask once before [`begin`],
/// and ring a declined call as a branch.
pub(in crate::call) fn declines_call(
    request: &OutboundRequest,
    targets: &[Flow],
    services: &Services,
) -> bool {
    let chooser = services.outbound.trunk_chooser();
    targets
        .iter()
        .any(|flow| chooser.declines_call(request, flow.peer.ip()))
}

/// Sends the requester of a declined call on to another gateway.
fn check_path(order: &CallOrder, services: &Services) -> Result<(), NotTaken> {
    if order.requester.awaits_invite() && declines_call(&order.request, &order.targets, services) {
        let text = "the gateway has lost its path to the carrier";
        return Err(NotTaken::new(ReasonCode::GatewaysAway, text));
    }
    Ok(())
}

/// Admits a call, reserves an RTP port, and builds the offer and the INVITE.
fn prepare(order: &mut CallOrder, cx: &CallContext<'_>) -> Result<Prepared, NotTaken> {
    let culprit = culprit(order, &order.request.owner.key);
    if cx.shared.panics().is_throttled(culprit, cx.now) && !order.request.is_emergency {
        let reason = ReasonCode::PanicLimit;
        return Err(NotTaken::new(reason, reason.cause()));
    }
    order.request.residency = admit(&order.request, cx)?;
    admit_targets(order, cx)?;
    check_path(order, cx.services)?;
    let request = &order.request;
    let referral = order.referral.as_ref();
    let unresolved = || NotTaken::new(ReasonCode::TrunkUnresolved, "the trunk has no address");
    let flow = *order.targets.first().ok_or_else(unresolved)?;
    let earlier = request.earlier_invite();
    let sip_call_id = earlier.map_or_else(
        || format!("{:032x}", rand::random::<u128>()),
        |invite| invite.sip_call_id.to_string(),
    );
    let (bind, advertised) = cx.config.media_ips(flow);
    let full = |error: NoPort| NotTaken::new(ReasonCode::GatewaysFull, error.to_string());
    let account = request.owner.account.as_ref().map(AccountId::as_str);
    let in_emergency = account
        .or(request.inheritance.pbx.as_ref().map(TrunkId::as_str))
        .filter(|_| request.is_emergency);
    let permit = cx
        .shared
        .legs()
        .admit(
            request.call.project(),
            in_emergency,
            cx.shared.calls(),
            cx.services,
            cx.now,
        )
        .map_err(|shortage| NotTaken::new(ReasonCode::GatewaysFull, shortage.text()))?;
    let reservation = cx.services.media.reserve(bind, advertised).map_err(full)?;
    let local = reservation.address();
    let (session, offered, mut uac) =
        invite(request, referral, flow, local, sip_call_id.clone(), cx)?;
    if let Some(earlier) = earlier {
        uac = uac.after_sequence(earlier.sequence.saturating_sub(earlier.is_repeated.into()));
    }
    let replaced = referral
        .and_then(|referral| authority::replaced_call(&referral.refer_request, cx.services));
    // Last, so that a call that fails above does not count for any quota.
    toll::admit_outbound(cx.services, request, replaced.is_some())?;
    // The operator has chosen the address of the trunk.
    let media = CallMedia::new(
        request.call.project(),
        session,
        Some(reservation),
        local,
        Trust::Admitted,
    )
    .with_emergency_permit(permit);
    Ok(Prepared {
        sip_call_id,
        flow,
        media,
        offered,
        uac,
    })
}

/// Builds the offer for the media address `local`, and the INVITE.
pub(super) fn invite(
    request: &OutboundRequest,
    referral: Option<&ReferTarget>,
    flow: Flow,
    local: SocketAddr,
    call_id: String,
    cx: &CallContext<'_>,
) -> Result<(Session, OfferedSessions, Uac), NotTaken> {
    let trunk = &request.dial.trunk;
    let offers = Offers::new(request, flow.transport, local)
        .map_err(|error| NotTaken::new(reason_of(&error), error.to_string()))?;
    let session = cx.config.session_interval;
    let host = cx.config.host_name(trunk.options.as_deref(), flow);
    let tag = cx.services.tags().of(request.call.as_str());
    let own_host = host.or_ip(flow.advertised.ip());
    let catalog = cx.services.plane.catalog_of(request.call.project());
    let parties = request.parties(&catalog, &own_host);
    let mut invitation =
        invitation::invitation(request, host, parties, call_id, tag, offers.first, session);
    if is_at_trunk(request) {
        let monitor = cx.shared.trunk_monitor();
        let route = monitor.service_route(request.dial.trunk_id.as_ref(), cx.now);
        let fields = route.into_iter().map(|entry| ("Route".to_owned(), entry));
        invitation.headers.extend(fields);
    }
    if let Some(referral) = referral {
        referral.complete(&mut invitation, &request.dial.own);
    }
    // Last, because the trunk, the request and a Refer-To all know better.
    invitation::add_inherited(&mut invitation, request, |name| {
        takes_header(request, &catalog, name)
    });
    let login = outbound_login(request, cx.services.plane.vault());
    let policy = UacPolicy {
        login: login.map_err(|text| NotTaken::new(ReasonCode::TrunkAuthFailed, text))?,
        // The state machine of the call enforces the ringing timeout.
        ringing: cx.config.max_duration,
        redirections: cx.config.redirects.most,
        failover: cx.config.failover.clone(),
        max_forwards: request.limits.max_forwards,
        ..UacPolicy::default()
    };
    // The call has no slot yet, so `send_invite` sets the token.
    let mut uac = Uac::new(invitation, policy, 0, rand::random())
        .map_err(|error| NotTaken::new(ReasonCode::ProtocolError, error.to_string()))?
        .with_further_offers(offers.further);
    if request.is_emergency
        && let Some(content) = evidence::emergency_content(&request.dial.origin.evidence)
    {
        uac = uac.with_optional(content);
    }
    Ok((offers.session, offers.sessions, uac))
}

/// `earlier` is the INVITE that another gateway has sent for the call.
fn add_call(
    mut outbound: Outbound,
    media: CallMedia,
    flow: Flow,
    earlier: Option<&EarlierInvite>,
    cx: &mut CallContext<'_>,
) {
    let request = &outbound.request;
    let id = request.call.clone();
    fail_point("place", request.dial.number.as_str());
    let limits = request.limits;
    let elapsed = earlier.map(|invite| invite.elapsed).unwrap_or_default();
    let config = OutboundConfig {
        ringing_timeout: cx
            .config
            .ringing_timeout_with(limits.ringing_timeout)
            .saturating_sub(elapsed),
        max_duration: cx
            .config
            .max_duration_with(limits.max_call_duration)
            .saturating_sub(elapsed),
        sends_dtmf: !request.dial.dtmf.is_empty(),
    };
    let info = CallInfo::of_outbound(request, &cx.services.plane);
    // A call without a role is in the room anyway, and no ring would settle it.
    let role = match request.role {
        Some(_) if request.rings_in_room() => Some(BranchRole::Lead),
        role => role,
    };
    let state_machine = OutboundCall::new(config, cx.now).with_role(role, cx.now);
    instruments::call_began();
    tracing::debug!(
        call = %id,
        trunk = request.dial.trunk_id.as_ref().map(TrunkId::as_str),
        rule = request.rule.as_ref().map(DispatchRuleId::as_str),
        transport = flow.transport.as_str(),
        "an outbound call begins"
    );
    // The span of the request must not last as long as the call.
    let requester = std::mem::replace(&mut outbound.requester.span, Span::none());
    let call = NewCall {
        spans: CallSpans::new(&id, "outbound", &requester),
        id,
        state_machine: Call::Outbound(state_machine),
        side: Side::Outbound(Box::new(outbound)),
        flow,
        info,
        media,
        session: SessionRefresh::default(),
        began: cx.now,
    };
    cx.services.capacity().add_call(false);
    cx.add_call(call, |call, cx| {
        trace::begun(call.profile(), &call.media, cx.services);
        call.profile()
            .report_dialog(DialogState::Early, cx.services);
        if earlier.is_none() {
            call.report_status(StatusEvent::Initiated, cx.services);
        }
        call.drive(cx);
    });
}

/// Ends an unanswered call whose requester no longer waits.
pub(crate) fn abandon(call: &mut LiveCall, cx: &mut CallContext<'_>) {
    if !call.is_answered() {
        call.end(ReasonCode::AskerGone, cx);
    }
}

impl Outbound {
    /// Sends the INVITE of the call in this slot, and reports to the requester that the call has begun.
    pub(in crate::call) fn send_invite(
        &mut self,
        slot: Slot,
        participant: Option<ParticipantSid>,
        media: &CallMedia,
        services: &Services,
        endpoint: &mut Endpoint,
        now: Instant,
    ) {
        let stage = std::mem::replace(&mut self.stage, Stage::Over);
        let Stage::Waiting(mut uac, targets) = stage else {
            self.stage = stage;
            return;
        };
        if let Some(tone) = self.request.participant.dialtone {
            media.set_ringback(Toward::Room, Some(tone), services);
        }
        self.silent = Some(Box::new(SilentTrunk::new(targets.clone(), now)));
        uac.place(Token::Call(slot).pack(), targets, endpoint, now);
        self.stage = Stage::Calling(uac);
        self.is_arriving = false;
        if let Some(attempt) = &mut self.attempt {
            attempt.begin(now);
        }
        self.requester.report_begun(Placed {
            participant,
            sip_call_id: headers::text(&self.sip_call_id),
        });
    }

    /// Sends CANCEL with these custom header fields. Returns `false` if no INVITE is pending.
    pub(in crate::call) fn cancel(
        &mut self,
        fields: &[(String, String)],
        services: &Services,
        endpoint: &mut Endpoint,
        now: Instant,
    ) -> bool {
        let Some(uac) = self.invite() else {
            return false;
        };
        for (name, value) in fields {
            uac.add_cancel_field(name, value, endpoint);
        }
        uac.cancel(endpoint, now);
        let tried = uac.tried();
        services.plane.calls().update(&self.request.call, |record| {
            steps::set_attempts(record, &tried, now);
        });
        self.stage = Stage::Over;
        true
    }

    /// Sends the DTMF digits of the request before the callee hears the room. The media leg reports their end; if there
    /// is nothing to send, that input is returned at once.
    pub(crate) fn send_dtmf(&self, media: &CallMedia, services: &Services) -> Option<Input> {
        let Ok(keys) = DialString::parse(&self.request.dial.dtmf) else {
            return Some(Input::DtmfSent);
        };
        media.with_leg(services, |media, leg| media.dial(leg, keys));
        None
    }
}
