//! Continues a call on the RTP port that it had before the restart of its node.
//!
//! The peer still sends there, so the call needs no signalling. It gets the re-INVITE of every take-over all the same,
//! which finds out whether the peer has hung up meanwhile, and tells it of a new Contact. The call enters its room at the
//! first sign of the peer: its audio, or a response.

use std::time::{Duration, Instant};

use tandem_call::Input;
use tandem_model::ReasonCode;
use tandem_rtp_io::Reservation;
use tandem_rtp_proto::sdp::{AudioStream, Session};
use tandem_sip_proto::{Flow, Message};

use crate::call::session_timer::SessionRefresh;
use crate::call::{CallContext, LiveCall};
use crate::saved_call::SavedCall;
use crate::services::Services;

/// How long a call waits for a 481 if its peer is not expected to send audio, as on hold.
const QUIET_PEER_DELAY: Duration = Duration::from_secs(2);

/// The state of a call on its former port, until the re-INVITE has its outcome.
pub(super) struct InPlace {
    /// The former agreement, until the call goes on with it.
    former: Option<(Session, AudioStream)>,
    /// When the call goes on without a sign of its peer.
    deadline: Option<Instant>,
}

impl InPlace {
    /// Reserves the call's former port. `None` if that was on another host, is taken, or had WebRTC media.
    pub(super) fn reserve(
        saved: &SavedCall,
        flow: Flow,
        cx: &CallContext<'_>,
    ) -> Option<(Self, Reservation)> {
        let (bind, advertised) = cx.config.media_ips(flow);
        let local = saved.session.local();
        let local = local.filter(|local| local.ip() == advertised)?;
        let (session, stream) = saved.session.resume_in_place()?;
        let media = &cx.services.media;
        let Ok(reservation) = media.reserve_former(bind, local, &stream, flow.peer.ip()) else {
            tracing::debug!(call = %saved.record.id, "the former RTP port of a call is not free");
            return None;
        };
        let in_place = Self {
            former: Some((session, stream)),
            deadline: (!stream.direction.receives()).then(|| cx.now + QUIET_PEER_DELAY),
        };
        Some((in_place, reservation))
    }

    pub(super) fn poll_timeout(&self) -> Option<Instant> {
        self.deadline
    }
}

/// Lets the open leg of a restored call receive the peer's audio.
pub(super) fn begin(call: &mut LiveCall, in_place: InPlace, services: &Services) {
    if let Some((_, stream)) = &in_place.former {
        call.media.expect(*stream, call.flow, services);
    }
    call.failover.in_place = Some(Box::new(in_place));
}

/// Handles the first audio of a peer.
pub(crate) fn handle_media(call: &mut LiveCall, cx: &mut CallContext<'_>) {
    if call.failover.in_place.is_some() {
        keep_former_stream(call, cx.services);
        call.drive(cx);
    }
}

/// Goes on with a call whose peer has no reason to send audio.
pub(crate) fn advance(call: &mut LiveCall, cx: &CallContext<'_>) {
    let in_place = call.failover.in_place.as_deref();
    if in_place
        .and_then(InPlace::poll_timeout)
        .is_some_and(|deadline| cx.now >= deadline)
    {
        keep_former_stream(call, cx.services);
    }
}

/// Handles the final response to a re-INVITE, after its SDP was applied and before the take-over sees it.
pub(crate) fn handle_response(call: &mut LiveCall, response: &Message, cx: &CallContext<'_>) {
    if call.failover.in_place.is_none() {
        return;
    }
    // The peer's audio is usually faster than its response, and has completed the take-over.
    let has_entered = call.failover.reinvite.is_none();
    match response.status() {
        200..300 => call.session = SessionRefresh::of_answer(response, cx.now),
        // The peer has hung up while no process was running.
        481 if has_entered => {
            call.handle_input(Input::HangupRequested(ReasonCode::NodeLost), cx.now)
        }
        481 => {}
        // The take-over repeats the re-INVITE, and audio may still come meanwhile.
        491 | 500 | 503 if !has_entered => return,
        _ => {}
    }
    // After a failed re-INVITE the session stays as it was (RFC 3261 §14.1).
    if response.status() != 481 {
        keep_former_stream(call, cx.services);
    }
    call.failover.in_place = None;
}

/// Makes the former stream the agreed one, unless there is a newer one. That completes the take-over.
fn keep_former_stream(call: &mut LiveCall, services: &Services) {
    let Some(in_place) = &mut call.failover.in_place else {
        return;
    };
    in_place.deadline = None;
    let former = in_place.former.take();
    let Some((mut session, stream)) = former.filter(|_| call.media.stream().is_none()) else {
        return;
    };
    tracing::debug!(call = %call.id, "a call goes on at its former RTP port");
    // The session has the same offer as the re-INVITE, whose answer it must take if that is still pending.
    if !call.requests.is_inviting() {
        session.withdraw();
    }
    *call.media.session_mut() = session;
    call.apply_stream(stream, services);
}
