//! Call replacement (RFC 3891): the sender of an INVITE with Replaces becomes the peer of a call, and the old peer gets
//! BYE.
//!
//! `find_replaced` finds the call by our tag, which is the call's id and a secret. `replace_if_allowed` checks the
//! sender's authority, and `replace` exchanges the dialog. For an attended transfer of one of its own calls, this node
//! sends such an INVITE to itself; the code calls that case `is_transfer`.

use std::net::SocketAddr;

use tandem_call::{Input, NotReplaced, ReplacesTarget};
use tandem_model::{CallId, ReasonCode, attribute};
use tandem_rtp_proto::sdp::{AudioStream, Session as Description};
use tandem_sip_proto::{Dialog, DialogClient, Message, Replaces};

use super::refer_in::IncomingTransfer;
use crate::call::authority::Claimant;
use crate::call::inbound::intake::Intake;
use crate::call::options::CallProfile;
use crate::call::outbound::responses;
use crate::call::peer::CallPeer;
use crate::call::session_timer::SessionRefresh;
use crate::call::{CallContext, LiveCall, Side, authority};
use crate::services::Services;
use crate::sip::dialog_tags::named_call;
use crate::sip::headers;
use crate::sip::offer::accept_invite;
use crate::sip::remote_headers::RemoteHeaders;
use crate::sip::request::{IncomingRequest, Refused, session_reply};
use crate::slot::Slot;
use crate::token::Token;

/// The parts of an INVITE that replace those of the existing call.
struct Replacement {
    dialog: Dialog,
    session: SessionRefresh,
    description: Description,
    /// Absent if the INVITE had no offer: the ACK brings the answer.
    stream: Option<AudioStream>,
    /// Our media address as advertised to the new peer.
    local: SocketAddr,
    /// The SDP of our 200.
    body: String,
}

/// Handles an INVITE with Replaces. It adds no call, so the limits of new calls do not apply.
pub(crate) fn handle_invite(invite: IncomingRequest<'_>, cx: &mut CallContext<'_>) {
    let Some(intake) = Intake::new_or_refuse(invite, cx) else {
        return;
    };
    let sender = Claimant::in_dialog(cx.services, invite.flow);
    let is_transfer = sender.is_own_transfer(invite.message, &cx.endpoint.refused_networks());
    match find_replaced(invite.message, is_transfer, cx) {
        Ok((slot, replaces)) => cx.with_call(slot, |call, cx| {
            replace_if_allowed(call, &intake, &replaces, cx)
        }),
        Err(refused) => intake.refuse(None, &refused, cx),
    }
}

fn replace_if_allowed(
    call: &mut LiveCall,
    intake: &Intake<'_>,
    replaces: &Replaces,
    cx: &mut CallContext<'_>,
) {
    let invite = intake.request();
    let tag = own_tag(&call.id, &mut call.side, cx.services);
    let claimant = Claimant::of_replaces(cx.services, invite.flow, &replaces.to_tag, &tag);
    let is_transfer = claimant.is_own_transfer(invite.message, &cx.endpoint.refused_networks());
    let has_authority = is_transfer || claimant.controls(call.profile(), call.peer.addresses());
    if !has_authority && !authenticate_or_refuse(call.profile(), intake, cx) {
        tracing::debug!(call = %call.id, "an INVITE with Replaces lacks the authority");
        return;
    }
    match prepare_replacement(call.profile(), call.media.local(), &tag, intake, cx) {
        Ok(replacement) => {
            tracing::debug!(call = %call.id, is_transfer, "a new peer replaces that of a call");
            // Outside an attended transfer, the new peer has proved to be the same account, which stays liable for the
            // call.
            if is_transfer {
                call.release_account(cx.services);
            }
            replace(call, replacement, invite, cx);
        }
        Err(refused) => intake.refuse(None, &refused, cx),
    }
}

/// The tag of the call's dialog, which may be older than the vault key. A call without such a tag gets a new one.
fn own_tag(call: &CallId, side: &mut Side, services: &Services) -> String {
    let tag = side.local_tag();
    if services.tags().has_secret(tag.as_bytes()) {
        return tag.into();
    }
    services.tags().of(call.as_str())
}

/// The call to replace, and the field that names it. `is_transfer` if this node has sent the INVITE for a phone's REFER.
fn find_replaced(
    invite: &Message,
    is_transfer: bool,
    cx: &CallContext<'_>,
) -> Result<(Slot, Replaces), Refused> {
    let broken = || Refused::new(400, ReasonCode::ProtocolError);
    let mut fields = invite
        .all_headers()
        .filter(|(name, _)| name.eq_ignore_ascii_case(b"Replaces"));
    // More than one Replaces field is an error (RFC 3891 §3).
    let field = fields.next();
    let more = fields.next();
    let value = field.filter(|_| more.is_none()).map(|(_, value)| value);
    let replaces = Replaces::parse(value.ok_or_else(broken)?).map_err(|_| broken())?;
    let (slot, target) = replaces_target(&replaces, cx);
    let target = if is_transfer {
        target.for_own_transfer()
    } else {
        target
    };
    target
        .check_replace(replaces.is_early_only)
        .map_err(|why| match why {
            NotReplaced::NoDialog => Refused::new(481, ReasonCode::ReplacesUnknown),
            NotReplaced::Ended => Refused::new(603, ReasonCode::ReplacesUnknown),
            NotReplaced::Answered => Refused::new(486, ReasonCode::ReplacesAnswered),
            NotReplaced::TooEarly => {
                Refused::new(500, ReasonCode::ReplacesUnknown).with("Retry-After", "1")
            }
        })?;
    let slot = slot.ok_or_else(|| Refused::new(481, ReasonCode::ReplacesUnknown))?;
    Ok((slot, replaces))
}

/// The call that a `Replaces` names, and whether it can be replaced.
fn replaces_target(replaces: &Replaces, cx: &CallContext<'_>) -> (Option<Slot>, ReplacesTarget) {
    let id = named_call(&replaces.to_tag);
    // The id alone names the call too: applications read it from `sip.callID`. It gives no authority.
    if id.as_bytes() != replaces.to_tag && !cx.services.tags().has_secret(&replaces.to_tag) {
        return (None, ReplacesTarget::Unknown);
    }
    let Some(slot) = cx.calls.slot_of(id) else {
        return if cx.calls.has_ended(id) {
            (None, ReplacesTarget::Ended)
        } else {
            (None, ReplacesTarget::Unknown)
        };
    };
    let Some(call) = cx.calls.get(slot) else {
        return (None, ReplacesTarget::Unknown);
    };
    if call.side.sip_call_id() != replaces.call_id || !call.side.has_remote_tag(&replaces.from_tag)
    {
        return (None, ReplacesTarget::Unknown);
    }
    // A frozen call is being handed to another gateway. That one has the old dialog, and the new peer would be dropped
    // without a BYE.
    let may_send_bye = !call.failover.is_frozen() && !cx.calls.awaits_first_ack(&call.side);
    let target = ReplacesTarget::from_call(&call.state_machine, may_send_bye);
    (Some(slot), target)
}

/// Whether the INVITE has the password of the call's account or trunk. On `false`, it has been challenged or refused.
fn authenticate_or_refuse(
    call: CallProfile<'_>,
    intake: &Intake<'_>,
    cx: &mut CallContext<'_>,
) -> bool {
    if let Some(account) = &call.info.account {
        return cx.auth.verify_account_or_refuse(
            account,
            intake.request(),
            cx.edge,
            cx.endpoint,
            cx.now,
        );
    }
    if let Some(expected) = authority::credentials(call, cx.services) {
        return intake.authenticate(None, &expected, cx);
    }
    let refused = Refused::new(403, ReasonCode::SourceNotAllowed);
    intake.refuse(None, &refused, cx);
    false
}

/// Reads the INVITE without changing the call. `former_local` is our media address as the old peer knows it.
fn prepare_replacement(
    call: CallProfile<'_>,
    former_local: SocketAddr,
    tag: &str,
    intake: &Intake<'_>,
    cx: &CallContext<'_>,
) -> Result<Replacement, Refused> {
    let timer = intake.session_timer(cx.config)?;
    let invite = intake.request();
    let offer = invite.message.session_description();
    let (mut description, stream) = accept_invite(
        &call.media_options(),
        invite.flow.transport,
        offer.as_deref(),
    )?;
    let local = cx
        .config
        .advertised_media_address(former_local, call.flow, invite.flow);
    let body = match stream {
        None => description.offer(local).ok(),
        Some(_) => description.answer(local),
    };
    // The shared port finds a call by its signalled address, which WebRTC media does not have.
    if description.webrtc().is_some() && cx.services.media.is_shared_port(local.port()) {
        return Err(Refused::new(488, ReasonCode::NoCommonCrypto));
    }
    let dialog = Dialog::uas(invite.message, tag, invite.flow)
        .map_err(|_| Refused::new(400, ReasonCode::ProtocolError))?
        .with_host_name(cx.config.host_name(call.options(), invite.flow));
    Ok(Replacement {
        dialog,
        session: timer,
        description,
        stream,
        local,
        body: body.unwrap_or_default(),
    })
}

/// Ends the dialog of the old peer, and sends 200 to the new one, or 180 if the call's callees still ring. Participant, media
/// leg and record stay.
fn replace(
    call: &mut LiveCall,
    replacement: Replacement,
    invite: IncomingRequest<'_>,
    cx: &mut CallContext<'_>,
) {
    let dialog = replacement
        .dialog
        .with_refused_networks(cx.endpoint.refused_networks());
    call.open_leg(cx);
    let correlation_id = call.profile().correlation_id();
    dismiss_peer(call, cx);
    call.parts.transfer.end(cx.services);
    let was_answered = call.is_answered();
    call.requests = DialogClient::new(Token::Call(call.slot).pack(), None, rand::random());
    call.referral = IncomingTransfer::default();
    call.peer = CallPeer::new(invite.flow);
    call.media.replace_peer(
        replacement.description,
        replacement.local,
        invite.flow,
        cx.services,
    );
    call.failover
        .peer_replaced(&mut call.media, cx.services, cx.now);
    call.info.remote_headers = RemoteHeaders::of(invite.message);
    call.parts.session = replacement.session;
    match &mut call.side {
        Side::Inbound(inbound) => {
            inbound.dialog = dialog;
            inbound.invite = Some(invite.tx);
            // Only this node's own INVITE gets a provisional response, and needs no reliable one.
            inbound.reliable = None;
        }
        Side::Outbound(outbound) => outbound.continue_in(dialog, cx.endpoint, cx.now),
    }
    call.peer
        .begin_dialog(call.side.dialog(), &call.info, call.id.project());
    cx.calls.await_ack(invite.tx, call.slot);
    peer_changed(call, replacement.stream, cx.services);
    let capture = &cx.services.capture;
    capture.correlate(call.side.sip_call_id(), correlation_id.as_bytes());
    if !was_answered && let Side::Inbound(inbound) = &mut call.side {
        let answered = inbound.ring_anew(invite.flow, cx.endpoint, cx.now);
        call.handle_inputs(answered, cx.now);
        return call.drive(cx);
    }
    let timer = call.parts.session.begin(cx.now);
    let contact = call.side.contact(call.peer.flow());
    let tag = own_tag(&call.id, &mut call.side, cx.services);
    let reply = session_reply(&contact, &timer, Some(&replacement.body)).to_tag(&tag);
    cx.endpoint.respond(invite.tx, &reply, cx.now);
    // The new peer has picked up an outbound call that was still ringing.
    if !was_answered {
        call.final_status = 200;
        responses::complete_transfer(&mut call.side, cx.node());
        call.handle_input(Input::Answered, cx.now);
    }
    call.drive(cx);
}

/// Sends the old peer BYE, or 487 if it is a caller that still waits. `Outbound::continue_in` cancels a callee that rings.
fn dismiss_peer(call: &mut LiveCall, cx: &mut CallContext<'_>) {
    match call.side.received_invite().filter(|_| !call.is_answered()) {
        Some(invite) => {
            call.refuse(487, ReasonCode::Replaced, cx);
            call.final_status = 0;
            cx.calls.end_ack_wait(invite);
        }
        None => call.send_bye(ReasonCode::Replaced, cx),
    }
    cx.services.capture.end(call.side.sip_call_id());
}

/// Updates trace, record, attributes and media of a call that has a new peer.
fn peer_changed(call: &mut LiveCall, stream: Option<AudioStream>, services: &Services) {
    services
        .capture
        .begin(call.side.sip_call_id(), call.id.project());
    let sip_call_id = headers::text(call.side.sip_call_id());
    let flow = call.peer.flow();
    services.plane.calls().update(&call.id, |record| {
        record.continues_as(sip_call_id.clone());
        record.parties.source = flow.peer;
        record.parties.transport = flow.transport.as_str();
    });
    let remote_tag = call
        .side
        .dialog()
        .map(|dialog| dialog.remote_tag().to_vec());
    let filter = call.profile().header_filter(services);
    let shown = filter.dialog_attributes(call.side.sip_call_id(), &remote_tag.unwrap_or_default());
    // An empty value removes that of the former peer.
    let known = [attribute::CALL_ID_FULL, attribute::CALL_TAG]
        .map(|name| (name, shown.get(name).map_or("", |value| &**value)));
    call.participant.set_attributes(&known, services);
    match stream {
        Some(stream) => call.sip().apply_stream(stream, services),
        None => call.media.await_answer(),
    }
}
