//! Offers and answers of the peer after its first INVITE: in a re-INVITE, an UPDATE (RFC 3311) or an ACK.

use tandem_model::ReasonCode;
use tandem_rtp_io::Media;
use tandem_sip_proto::{Message, Method};

use super::sender::Sender;
use crate::call::{CallContext, Side, SipSession};
use crate::services::Services;
use crate::sip::offer::{accept_offer, reason_of};
use crate::sip::request::{IncomingRequest, Refused, session_reply};

/// Handles a re-INVITE or UPDATE with a new offer (RFC 3264 §8): hold, resume, another address or codec. A re-INVITE
/// without an offer gets ours. Returns whether the request was accepted.
pub(super) fn handle(
    call: &mut SipSession<'_>,
    request: IncomingRequest<'_>,
    cx: &mut CallContext<'_>,
) -> bool {
    let is_early = !call.is_answered && request.message.method() == Method::Update;
    let outcome = if is_early {
        accept_early_update(call, request.message, cx.services)
    } else {
        accept(call, request, cx)
    };
    let accepted = match outcome {
        Ok(accepted) => accepted,
        Err(refused) => {
            request.refuse_in_call(call.id, &refused, cx.endpoint, cx.now);
            return false;
        }
    };
    let description = accepted.description.as_deref();
    let reply = session_reply(&accepted.contact, &accepted.timer, description);
    cx.endpoint.respond(request.tx, &reply, cx.now);
    true
}

/// The contents of our 200.
struct Accepted {
    contact: String,
    /// The header fields of the session timer.
    timer: Vec<(&'static str, String)>,
    description: Option<String>,
}

fn accept(
    call: &mut SipSession<'_>,
    request: IncomingRequest<'_>,
    cx: &mut CallContext<'_>,
) -> Result<Accepted, Refused> {
    let message = request.message;
    if !call.is_answered || cx.calls.awaits_first_ack(call.side) {
        return Err(too_early(call.side));
    }
    // Glare: our own re-INVITE is still pending (RFC 3261 §14.2).
    if call.requests.is_inviting() {
        return Err(Refused::new(491, ReasonCode::RequestPending));
    }
    let timer = call
        .session
        .handle_refresh(message, cx.now)
        .map_err(Refused::session_too_short)?;
    let offer = message.session_description();
    if let Some(offer) = &offer {
        let stream = accept_offer(call.media.session_mut(), offer)?;
        call.apply_stream(stream, cx.services);
    }
    let is_invite = message.method() == Method::Invite;
    if is_invite {
        cx.calls.await_ack(request.tx, call.slot);
    }
    if let Some(dialog) = call.side.dialog() {
        // Both methods are target refresh requests (RFC 3261 §12.2.2, RFC 3311 §5.2).
        dialog.refresh(message);
        if dialog.move_to(request.flow) {
            call.peer.set_flow(dialog.flow());
        }
    }
    let description = match offer {
        Some(_) => call.media.answer(),
        // The answer comes with the ACK (RFC 3261 §14.2).
        None if is_invite => call.media.offer(),
        None => None,
    };
    Ok(Accepted {
        contact: call.side.contact(call.peer.flow()),
        timer,
        description,
    })
}

/// Accepts an UPDATE before the answer (RFC 3311 §5.2): a new Contact, or an offer after ours was answered.
fn accept_early_update(
    call: &mut SipSession<'_>,
    update: &Message,
    services: &Services,
) -> Result<Accepted, Refused> {
    let tag = update
        .from()
        .ok()
        .and_then(|from| from.tag())
        .unwrap_or_default();
    let mut description = None;
    if let Some(offer) = update.session_description() {
        let session = call.media.session_mut();
        match call.side {
            Side::Outbound(outbound) if session.agreed().is_some() => {
                outbound.note_early_update(tag, session)
            }
            Side::Outbound(_) | Side::Inbound(_) => return Err(too_early(call.side)),
        }
        let stream = accept_offer(session, &offer)?;
        description = call.media.answer();
        call.apply_stream(stream, services);
    }
    let dialog = match call.side {
        Side::Inbound(inbound) => Some(&mut inbound.dialog),
        Side::Outbound(outbound) => outbound.early(tag),
    };
    let contact = dialog.map(|dialog| {
        dialog.refresh(update);
        dialog.contact(call.peer.flow())
    });
    Ok(Accepted {
        contact: contact.unwrap_or_default(),
        timer: Vec::new(),
        description,
    })
}

/// The refusal of an offer while the first one is pending (RFC 3261 §14.2, RFC 3311 §5.2): 491 if the first one is
/// ours, 500 if it is the peer's.
fn too_early(side: &Side) -> Refused {
    match side {
        Side::Outbound(_) => Refused::new(491, ReasonCode::RequestPending),
        Side::Inbound(_) => Refused::new(500, ReasonCode::RequestPending).with("Retry-After", "1"),
    }
}

/// If our 200 had an offer, its ACK must bring the answer (RFC 3261 §13.2.2.4). In a running call, only the peer may
/// bring it.
///
/// # Errors
/// The reason for ending a new call, which has no earlier session to continue with.
pub(super) fn take_answer_of_ack(
    call: &mut SipSession<'_>,
    ack: IncomingRequest<'_>,
    services: &Services,
) -> Result<(), ReasonCode> {
    if !call.media.session().is_offering() {
        return Ok(());
    }
    let is_running = call.media.stream().is_some();
    if is_running && !Sender::of(ack, call.side, call.peer).is_peer(call.profile(), services) {
        call.media.session_mut().withdraw();
        services.notice(call.id, ReasonCode::ForeignRequest);
        return Ok(());
    }
    let answer = ack.message.session_description().unwrap_or_default();
    match call.media.session_mut().take_answer(&answer) {
        Ok(stream) => {
            call.apply_stream(stream, services);
            call.media.with_leg(services, Media::start);
        }
        // The session from before the re-INVITE continues.
        Err(_) if is_running => call.media.session_mut().withdraw(),
        Err(error) => return Err(reason_of(&error)),
    }
    Ok(())
}
