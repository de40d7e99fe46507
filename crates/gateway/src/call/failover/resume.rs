//! The re-INVITE that moves the peer of a restored call to this process (RFC 3261 §12.2, §14).

use std::time::Instant;

use tandem_call::{Call, Resumption, ResumptionStep};
use tandem_model::ReasonCode;
use tandem_rtp_io::{Media, dtls_fingerprint};
use tandem_rtp_proto::sdp::SavedSession;
use tandem_sip_proto::{ALLOW, DialogRequest, Message, Method, glare_wait};
use tandem_telemetry::instruments;

use super::fence;
use super::reconnect::{self, Found};
use crate::call::session_timer::SessionRefresh;
use crate::call::{CallContext, LiveCall};
use crate::services::Services;

/// The contents and the attempts of the re-INVITE.
pub(super) struct Reinvite {
    pub(super) attempts: Resumption,
    pub(super) session: SavedSession,
    pub(super) session_expires: Option<String>,
}

/// Takes the next step of a take-over, if the call is in one.
pub(crate) fn advance(call: &mut LiveCall, cx: &mut CallContext<'_>) {
    if !call.failover.is_resuming() {
        return;
    }
    // The peer's own offer counts, too: phones send one after they have lost their connection.
    if call.media.stream().is_some() {
        instruments::failover_call("resumed");
        return complete_take_over(call, cx);
    }
    let found = reconnect::search(call, cx.now);
    if found == Found::NewFlow {
        abandon_invite(call);
    }
    let Some(reinvite) = &mut call.failover.reinvite else {
        return;
    };
    match found {
        Found::NotYet => return,
        Found::NewFlow => reinvite.attempts.found_flow(cx.now),
        Found::Nothing => {}
    }
    let has_dialog = match reinvite.attempts.poll_step(cx.now) {
        None => return,
        Some(ResumptionStep::GiveUp { has_dialog }) => has_dialog,
        Some(ResumptionStep::Recall) => {
            if call.requests.withdraw_invite(cx.endpoint) {
                reinvite.attempts.recalled();
                call.media.session_mut().withdraw();
            }
            return;
        }
        Some(ResumptionStep::Invite) => {
            if moving_invite(call).is_some_and(|invite| call.ask(invite, cx.endpoint, cx.now)) {
                return;
            }
            true
        }
    };
    tracing::debug!(call = %call.id, has_dialog, "a take-over has failed");
    instruments::failover_call("failed");
    call.requests.withdraw_invite(cx.endpoint);
    // The former owner is only silent, and may still carry the call. A BYE would end it there too.
    if cx
        .services
        .coordination
        .replication()
        .is_contested(&call.id)
    {
        cx.services.coordination.copies().give_back(&call.id);
        return fence::drop_call(call, ReasonCode::TakenOver, cx);
    }
    if has_dialog {
        call.send_bye(ReasonCode::NodeLost, cx);
    }
    fence::drop_call(call, ReasonCode::NodeLost, cx);
}

/// Handles a request that the peer has sent over a new connection. Our re-INVITE may be stuck on the way to its former
/// one, and must not cause a 491. It is repeated a moment later, unless the request brings an offer.
pub(crate) fn peer_reconnected(call: &mut LiveCall, cx: &mut CallContext<'_>) {
    if call.failover.is_resuming() {
        tracing::debug!(call = %call.id, "the peer of a call that is taken over has connected");
        abandon_invite(call);
        call.failover.reinvite_failed(cx.now);
        call.drive(cx);
    } else if call.failover.in_place.take().is_some() {
        // The call goes on at its former port, and does not need its re-INVITE.
        abandon_invite(call);
    }
}

fn abandon_invite(call: &mut LiveCall) {
    if call.requests.is_inviting() {
        call.requests.abandon_invite();
        call.media.session_mut().withdraw();
    }
}

/// Enters the room only now, so that a call that has ended, or that stays with its former owner, never appears there.
pub(super) fn complete_take_over(call: &mut LiveCall, cx: &mut CallContext<'_>) {
    cx.services.notice(&call.id, ReasonCode::TakenOver);
    // A phone may have come back from another address.
    call.media.trust_peer(call.flow, cx.services);
    call.media.with_leg(cx.services, Media::start);
    call.failover.reinvite = None;
    let owner = call.profile().call_owner();
    let budgets = call.profile().toll_policy(&owner, cx.services).budgets();
    cx.services.coordination.usage().resume(&call.id, &budgets);
    cx.services.coordination.copies().confirm(&call.id);
    // A caller without a room was dialling its PIN. Its digits were not saved, so it is asked again.
    if let (None, Call::Inbound(inbound)) = (&call.failover.entry, &mut call.state_machine) {
        inbound.ask_pin();
    } else if let Some(input) = call.enter(cx) {
        call.handle_input(input, cx.now);
    }
}

/// Handles the final response to a re-INVITE, after its SDP was applied. Returns whether it was that of a take-over.
pub(crate) fn handle_response(
    call: &mut LiveCall,
    response: &Message,
    now: Instant,
    services: &Services,
) -> bool {
    let is_caller = call.dialog().is_some_and(|dialog| dialog.is_caller());
    let Some(reinvite) = &mut call.failover.reinvite else {
        return false;
    };
    // With these three, a proxy says that it has not reached the peer.
    if call.media.stream().is_none() && !matches!(response.status(), 408 | 480 | 504) {
        services.coordination.copies().note_refusal(&call.id);
    }
    match call.media.stream() {
        Some(_) => call.session = SessionRefresh::of_answer(response, now),
        None => reinvite.attempts.refused(
            response.status(),
            glare_wait(is_caller, rand::random()),
            now,
        ),
    }
    true
}

/// Makes the offer with this node's media address. `None` without an RTP port.
pub(super) fn moving_invite(call: &mut LiveCall) -> Option<DialogRequest> {
    call.media.leg()?;
    let reinvite = call.failover.reinvite.as_ref()?;
    let (session, offer) = reinvite
        .session
        .resume(call.media.local(), dtls_fingerprint)?;
    *call.media.session_mut() = session;
    let expires = reinvite
        .session_expires
        .as_deref()
        .map(|value| ("Session-Expires", value));
    let headers = [("Allow", ALLOW), ("Supported", "timer, replaces")]
        .into_iter()
        .chain(expires);
    Some(DialogRequest {
        method: Method::Invite,
        headers: headers
            .map(|(name, value)| (name.to_owned(), value.to_owned()))
            .collect(),
        body: Some(("application/sdp", offer.into())),
    })
}
