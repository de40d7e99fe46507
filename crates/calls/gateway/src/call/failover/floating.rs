//! Continues a call whose floating address has come to this node.
//!
//! Another host may have the address too, and still get the peer's packets. So the restored call sends no audio and no
//! re-INVITE until the peer shows that it reaches this host: by its audio, by a request, or by its response to an
//! OPTIONS. The call then goes on at its former RTP port, as after a restart (`in_place.rs`).

use std::net::{IpAddr, SocketAddr};
use std::time::Instant;

use tandem_failover_io::Approach;
use tandem_sip_io::{Resolver, host};
use tandem_sip_proto::{Flow, Message, Method};

use super::address_check::AddressCheck;
use super::seat::Seat;
use super::{fence, in_place, is_floating, resume};
use crate::call::media::{CallMedia, probe};
use crate::call::node::LocalNode;
use crate::call::{CallContext, LiveCall, SipSession, next_hop};
use crate::command::Restoration;
use crate::services::Services;

/// Takes the next step of the check, and returns whether the call has one.
pub(super) fn advance(call: &mut LiveCall, cx: &mut CallContext<'_>) -> bool {
    let Some(check) = call.failover.address_check() else {
        return false;
    };
    if check.has_failed(cx.now) {
        tracing::debug!(call = %call.id, "the peer of a call is not heard at its floating address");
        fence::give_back(call, cx);
    } else if check.poll_probe(cx.now) {
        // If the OPTIONS cannot be sent, only the peer's own packets count.
        let _ = call.ask(probe(), cx.endpoint, cx.now);
    }
    true
}

/// Handles the first audio at the call's port. A peer behind NAT has an unknown source, and must answer the OPTIONS.
pub(super) fn handle_audio(
    call: &mut SipSession<'_>,
    source: SocketAddr,
    cx: &mut CallContext<'_>,
) {
    let in_place = call.failover.in_place.as_ref();
    let is_known =
        call.peer.has_address(source.ip()) || in_place.is_some_and(|one| one.expects(source));
    let check = call.failover.address_check();
    if is_known || check.is_some_and(AddressCheck::handle_audio) {
        pass_and_invite(call, cx);
    }
}

/// Handles the final response to the OPTIONS. Even an error shows where the peer's packets go.
pub(super) fn handle_probe(call: &mut LiveCall, response: &Message, cx: &mut CallContext<'_>) {
    if response.status() == 481 {
        // The former primary may have ended the call and reported that, so the usual failover decides.
        cx.services.replication.copies().note_refusal(&call.id);
        if !resume::end_unconfirmed(call, cx) {
            fence::give_back(call, cx);
        }
        return;
    }
    let received = response.top_via().ok().and_then(|via| via.received());
    let check = call.failover.address_check();
    if check.is_some_and(|check| check.handle_response(received)) {
        pass_and_invite(&mut call.sip(), cx);
    }
}

/// Makes a check stricter while a public address may still be on its way. The OPTIONS may then leave through a NAT gateway,
/// which returns the response although the peer's own packets go to another host.
///
/// `expects_audio` if the peer has been sending without a pause, to a port that this node has opened.
pub(super) fn tighten_check(
    check: &mut AddressCheck,
    restoration: &Restoration,
    flow: Flow,
    expects_audio: bool,
    services: &Services,
) {
    let Restoration::TakeOver {
        approach:
            Approach::AtAddress {
                is_shared,
                is_heard,
                ..
            },
        outage,
        ..
    } = *restoration
    else {
        return;
    };
    let is_behind_nat = flow.advertised.ip() != flow.local.ip();
    if is_behind_nat && outage < services.replication.copies().address_timeout() {
        check.require_source(flow.advertised.ip());
        // Only a call that still works at its primary can lose by a wrong check.
        if is_heard && (is_shared || expects_audio) {
            check.require_audio();
        }
    }
}

/// Handles a request of the peer, before it takes effect. No re-INVITE follows, because it could cross the
/// peer's own. Returns whether [`LiveCall::drive`] must follow.
pub(in crate::call) fn handle_request(
    call: &mut SipSession<'_>,
    method: Method<'_>,
    cx: &CallContext<'_>,
) -> bool {
    if call.failover.address_check().is_some() && method != Method::Bye {
        pass(call, cx.services, cx.now);
        in_place::keep_former_stream(call, cx.services, cx.now);
        call.failover.in_place = None;
        return true;
    }
    if method == Method::Invite
        && !call.failover.is_resuming()
        && is_floating(call.media, cx.config)
        && call.failover.in_place.take().is_some()
    {
        // The peer may be ignoring our re-INVITE, which must not cause a 491.
        resume::abandon_invite(call.requests, call.media);
    }
    false
}

/// Stops the audio of a call while its address is not on this host: over IPv6, the kernel would still send from it. An
/// address that has only been reported as moved may go on working for many seconds.
pub(super) fn handle_address(media: &CallMedia, flow: Flow, is_held: bool, services: &Services) {
    let is_gone = !is_held && !host::has_address(flow.local.ip());
    media.pause_sending(is_gone, services);
}

/// Moves a call that has left its floating address back there, by a re-INVITE from that address.
pub(super) fn return_to(call: &mut SipSession<'_>, ip: IpAddr, node: LocalNode<'_>) {
    let (Some(locals), Some(dialog)) = (node.resolver.map(Resolver::locals), call.side.dialog())
    else {
        return;
    };
    let (servers, tls_names) = next_hop::save(dialog, node);
    let present = dialog.flow();
    let name = tls_names.first().map_or("", String::as_str);
    let Some(flow) = locals.flow_from(Some(ip), present.transport, present.peer, name) else {
        return;
    };
    tracing::debug!(call = %call.id, "a call without audio returns to its floating address");
    dialog.set_flow(flow);
    call.peer.set_flow(flow);
    next_hop::restore(call.side, flow, &servers, &tls_names, node);
    call.failover.peer_media.offer_again();
}

/// The call does not wait for the re-INVITE. That connects again over TCP and TLS, refreshes the session, and wins back a
/// peer that has just followed a standby. A call without its former port needs the re-INVITE, and `resume.rs` sends it.
fn pass_and_invite(call: &mut SipSession<'_>, cx: &mut CallContext<'_>) {
    pass(call, cx.services, cx.now);
    if call.failover.is_in_place()
        && let Some(take_over) = &call.failover.take_over
        && let Some(invite) = take_over.invite(call.media)
    {
        let _ = call.ask(invite, cx.endpoint, cx.now);
        in_place::keep_former_stream(call, cx.services, cx.now);
    }
}

fn pass(call: &mut SipSession<'_>, services: &Services, now: Instant) {
    call.failover.seat = Seat::Inherited(now);
    tracing::debug!(call = %call.id, "the peer of a call is heard at its floating address");
    if let Some(take_over) = &mut call.failover.take_over
        && let Some(check) = take_over.take_address_check()
        && let Some(dialog) = call.side.dialog()
    {
        dialog.skip(check.skipped_requests());
    }
    call.media.pause_sending(false, services);
}
