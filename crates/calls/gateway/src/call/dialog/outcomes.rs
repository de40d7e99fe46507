//! Passes the outcome of our request in a dialog to the part of the call that has sent it.

use std::time::Instant;

use tandem_call::{Input, TransferInput};
use tandem_dispatch::carrier_paths::Symptom;
use tandem_model::ReasonCode;
use tandem_sip_proto::{ClientTx, Failure, Message, Method, RequestOutcome};

use crate::call::failover::{self, ReinviteOutcome};
use crate::call::{CallContext, LiveCall, SipSession, transfer};
use crate::services::Services;
use crate::sip::headers;
use crate::trunks::path_probes::is_silence;

pub(super) fn handle_response(
    call: &mut LiveCall,
    tx: ClientTx,
    response: &Message,
    cx: &mut CallContext<'_>,
) {
    // An inbound call looks for credentials only when a request of ours is challenged.
    if call.requests.has_no_login()
        && let Some(origin) = call.profile().origin()
        && let Some(login) = origin.login_for(response, cx.services, cx.shared)
    {
        call.requests.log_in(login);
    }
    // Whether an OPTIONS is asking a silent peer if it is still there. Read first, because `signalled` ends that check.
    let is_checking = call.media.liveness_mut().is_checking();
    // A proxy sends 100 by itself, and may then find the peer gone.
    if response.status() > 100 {
        call.media.liveness_mut().signalled(cx.now);
    }
    let has_data = call.awaits_data_outcome(tx);
    let outcome = call.side.dialog().and_then(|dialog| {
        call.requests
            .handle_response(tx, response.clone(), dialog, cx.endpoint, cx.now)
    });
    let Some(RequestOutcome::Answered { method, message }) = outcome else {
        return;
    };
    if has_data {
        return call.handle_data_outcome(Some(message.status()), cx);
    }
    if method != Method::Options {
        return dispatch(call, method, Ok(&message), cx);
    }
    let is_handled = failover::handle_probe(call, &message, cx);
    // Every status shows that the peer is there, except these two, which end a dialog (RFC 3261 §12.2.1.2).
    if !is_handled && is_checking && matches!(message.status(), 408 | 481) {
        call.handle_input(Input::MediaTimedOut, cx.now);
    }
    call.drive(cx);
}

pub(super) fn handle_failure(
    call: &mut LiveCall,
    tx: ClientTx,
    failure: Failure,
    cx: &mut CallContext<'_>,
) {
    let has_data = call.awaits_data_outcome(tx);
    let Some(RequestOutcome::Failed { method, .. }) = call.requests.handle_failure(tx, failure)
    else {
        return;
    };
    call.peer.leave_relay(call.side.dialog());
    // A call on its way here may simply not be reachable from this gateway's address.
    if is_silence(failure) && !call.failover.is_resuming() {
        failover::path::report_silence(&mut call.sip(), Symptom::NoResponse, cx.node());
    }
    // The carrier may have moved its servers during the call.
    if let Some(dialog) = call.side.dialog() {
        dialog.renew_lookup();
    }
    if has_data {
        return call.handle_data_outcome(None, cx);
    }
    dispatch(call, method, Err(failure), cx);
}

fn dispatch(
    call: &mut LiveCall,
    method: Method<'_>,
    outcome: Result<&Message, Failure>,
    cx: &mut CallContext<'_>,
) {
    match method {
        Method::Refer => {
            let input = outcome.map_or(TransferInput::Unanswered, |response| {
                TransferInput::Response(response.status(), headers::text(response.reason()))
            });
            transfer::handle_input(call, input, cx);
        }
        Method::Update | Method::Invite => {
            let input = match outcome {
                Ok(response) => refreshed(&mut call.sip(), method, response, cx.services, cx.now),
                Err(failure) => {
                    refresh_failed(&mut call.sip(), method, failure, cx.services, cx.now)
                }
            };
            call.handle_inputs(input, cx.now);
        }
        Method::Notify => {
            transfer::handle_notify_response(call, outcome.ok().map(Message::status), cx)
        }
        // OPTIONS has a shorter timeout of its own, in `Liveness`.
        Method::Options
        | Method::Ack
        | Method::Bye
        | Method::Cancel
        | Method::Prack
        | Method::Info
        | Method::Register
        | Method::Subscribe
        | Method::Unserved(_)
        | Method::Unknown(_) => return,
    }
    call.drive(cx);
}

/// Handles the final response to our UPDATE or re-INVITE, which refreshes the session or follows a take-over.
/// Returns the input that ends the call, if it is over.
fn refreshed(
    call: &mut SipSession<'_>,
    method: Method<'_>,
    response: &Message,
    services: &Services,
    now: Instant,
) -> Option<Input> {
    if method == Method::Invite {
        let session = call.media.session_mut();
        if (200..300).contains(&response.status())
            && let Ok(stream) =
                session.take_answer(&response.session_description().unwrap_or_default())
        {
            call.apply_stream(stream, services);
        } else {
            // After a failed re-INVITE the session stays as it was (RFC 3261 §14.1).
            call.media.session_mut().withdraw();
        }
        match failover::handle_response(call, response, services, now) {
            ReinviteOutcome::Refresh => {}
            ReinviteOutcome::Handled => return None,
            ReinviteOutcome::PeerGone => return Some(Input::HangupRequested(ReasonCode::NodeLost)),
        }
    }
    let is_caller = call.side.dialog().is_some_and(|dialog| dialog.is_caller());
    call.session.handle_response(response, is_caller, now)
}

fn refresh_failed(
    call: &mut SipSession<'_>,
    method: Method<'_>,
    failure: Failure,
    services: &Services,
    now: Instant,
) -> Option<Input> {
    if method == Method::Invite {
        call.media.session_mut().withdraw();
        call.failover.reinvite_failed(call.media, services, now);
    }
    call.session.handle_failure(failure, now)
}
