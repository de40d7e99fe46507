//! Makes sure that the peer of a call that has moved here is heard.
//!
//! [`AudioCheck`] decides. This module sends its offers, each from a new port, and reports its verdict. Only then does a
//! move count as a success or as a failure.

use std::net::SocketAddr;
use std::time::{Duration, Instant};

use tandem_call::Input;
use tandem_failover_io::{
    AudioCheck, AudioStep, MediaHistory, MovedAudio, Observation, Ownership, PeerAudio,
};
use tandem_model::{CallId, ReasonCode};
use tandem_sip_proto::{ALLOW, DialogRequest, Method};
use tandem_telemetry::instruments;
use tandem_wire::internal as wire;

use super::ReinviteOutcome;
use crate::call::media::CallMedia;
use crate::call::node::LocalNode;
use crate::call::{CallContext, SipSession};
use crate::saved_call::SavedParts;
use crate::services::Services;

/// How long the audio leaves from a new port before the offer names it. A peer that latches must get the last packet of the
/// former port before the offer, or it sends to that port, which is about to close.
const PORT_LEAD: Duration = Duration::from_millis(60);

/// How a call has come to this process.
#[derive(Clone, Copy)]
pub(super) enum Move {
    TakeOver,
    HandOver,
}

/// The audio that the peer of a call sends, as far as failover needs to know.
#[derive(Default)]
pub(super) struct PeerMedia {
    history: MediaHistory,
    /// The audio that the peer was sending to the former process, until the check begins.
    before: PeerAudio,
    /// Present if the call has moved to this process.
    check: Option<Box<MoveCheck>>,
}

struct MoveCheck {
    audio: AudioCheck,
    kind: Move,
    /// The time of an offer that waits for [`PORT_LEAD`], and the address that it names.
    next_offer: Option<(Instant, SocketAddr)>,
    is_offering: bool,
    /// Whether the call has returned to its floating address, and has yet to offer that.
    must_offer: bool,
}

impl PeerMedia {
    pub(super) fn restore(saved: &SavedParts) -> Self {
        let before = match saved.peer_audio() {
            wire::PeerAudio::Absent => PeerAudio::Absent,
            wire::PeerAudio::Paused => PeerAudio::Paused,
            // Nothing is known of the audio in a journal of release 0.2.0, so its calls must not be ended for their silence.
            wire::PeerAudio::Intermittent | wire::PeerAudio::Unspecified => PeerAudio::Intermittent,
            wire::PeerAudio::Steady => PeerAudio::Steady,
        };
        Self {
            history: MediaHistory::resumed(before),
            before,
            check: None,
        }
    }

    pub(super) fn save(&self, media: &CallMedia, saved: &mut SavedParts) {
        let audio = self.awaited().unwrap_or(self.history.peer_audio());
        saved.set_peer_audio(match audio {
            _ if !media.is_two_way() => wire::PeerAudio::Absent,
            PeerAudio::Absent => wire::PeerAudio::Absent,
            PeerAudio::Paused => wire::PeerAudio::Paused,
            PeerAudio::Intermittent => wire::PeerAudio::Intermittent,
            PeerAudio::Steady => wire::PeerAudio::Steady,
        });
    }

    /// Whether the peer was sending to the former process without a pause. Only known until the check begins.
    pub(super) fn was_steady(&self) -> bool {
        self.before == PeerAudio::Steady
    }

    /// Begins the check, when the peer has accepted this process.
    pub(super) fn begin_check(
        &mut self,
        call: &CallId,
        kind: Move,
        media: &CallMedia,
        services: &Services,
        now: Instant,
    ) {
        let before = std::mem::take(&mut self.before);
        // ICE and DTLS have their own checks, which end the call with `webrtc-failed`.
        let before = media
            .session()
            .webrtc()
            .map_or(before, |_| PeerAudio::Absent);
        let copies = services.replication.copies();
        let mut audio = AudioCheck::new(before, copies.max_outage(), now);
        if copies.has_left_address(call) {
            audio.await_address();
        }
        if self.history.is_flowing() {
            audio.handle_audio();
        }
        self.check = Some(Box::new(MoveCheck {
            audio,
            kind,
            next_offer: None,
            is_offering: false,
            must_offer: false,
        }));
    }

    /// Lets the check send an offer as soon as no other one is pending.
    pub(super) fn offer_again(&mut self) {
        if let Some(check) = &mut self.check {
            check.must_offer = true;
        }
    }

    /// See [`AudioCheck::handle_overlap`].
    pub(super) fn handle_overlap(&mut self) {
        if let Some(check) = &mut self.check {
            check.audio.handle_overlap();
        }
    }

    /// Notes whether RTP arrives. Returns whether the copy of the call is now out of date.
    pub(super) fn handle_media(
        &mut self,
        is_flowing: bool,
        is_expected: bool,
        now: Instant,
    ) -> bool {
        let before = self.history.peer_audio();
        let is_own_pause = is_expected && self.awaited().is_none();
        self.history.handle_media(is_flowing, is_own_pause, now);
        if let Some(check) = self.check.as_mut().filter(|_| is_flowing) {
            check.audio.handle_audio();
        }
        self.history.peer_audio() != before
    }

    /// See [`MediaHistory::is_flowing`].
    pub(super) fn is_flowing(&self) -> bool {
        self.history.is_flowing()
    }

    /// See [`MediaHistory::is_reliable`]. A call whose move is still being checked has another reason to stall.
    pub(super) fn is_reliable(&self, now: Instant) -> bool {
        self.history.is_reliable(now) && self.awaited().is_none()
    }

    /// Whether the peer has sent audio, and sends none now.
    pub(super) fn is_stalled(&self) -> bool {
        !self.history.is_flowing() && self.history.peer_audio() != PeerAudio::Absent
    }

    /// `None` unless the call has moved here, and its peer has accepted that.
    pub(super) fn verdict(&self) -> Option<MovedAudio> {
        Some(self.check.as_ref()?.audio.verdict())
    }

    pub(super) fn poll_timeout(&self) -> Option<Instant> {
        let check = self.check.as_ref();
        let of_check = check.and_then(|check| match check.next_offer {
            Some((at, _)) => Some(at),
            None => check.audio.poll_timeout(),
        });
        of_check
            .into_iter()
            .chain(self.history.poll_timeout())
            .min()
    }

    /// Returns whether the copy of the call is now out of date.
    pub(super) fn handle_timeout(&mut self, now: Instant) -> bool {
        self.history.handle_timeout(now)
    }

    /// Reports a move whose call leaves this process before the check is over.
    pub(super) fn end(&mut self, call: &CallId, services: &Services) {
        if let Some(check) = &mut self.check
            && check.audio.finish(self.history.is_flowing())
        {
            check.report(call, services);
        }
    }

    /// Takes the outcome of a re-INVITE. Returns whether that was an offer of the check.
    pub(super) fn handle_outcome(
        &mut self,
        is_accepted: bool,
        media: &mut CallMedia,
        services: &Services,
        now: Instant,
    ) -> bool {
        let Some(check) = self.check.as_mut().filter(|check| check.is_offering) else {
            return false;
        };
        check.is_offering = false;
        check.audio.handle_offer_outcome(now);
        media.settle_port(is_accepted, services);
        true
    }

    /// Takes the final response to a re-INVITE. Only the refusal of the check's offer is more than a refresh.
    pub(super) fn handle_response(
        &mut self,
        status: u16,
        media: &mut CallMedia,
        services: &Services,
        now: Instant,
    ) -> ReinviteOutcome {
        let is_accepted = (200..300).contains(&status);
        if !self.handle_outcome(is_accepted, media, services, now) || is_accepted {
            return ReinviteOutcome::Refresh;
        }
        if status != 481 {
            return ReinviteOutcome::Handled;
        }
        // The check ends without a verdict, because the silence of a peer that has hung up says nothing about the move.
        if let Some(check) = self.check.take()
            && check.audio.awaited().is_some()
        {
            instruments::failover_call("failed");
        }
        ReinviteOutcome::PeerGone
    }

    fn awaited(&self) -> Option<PeerAudio> {
        self.check.as_ref()?.audio.awaited()
    }
}

impl MoveCheck {
    fn report(&self, call: &CallId, services: &Services) {
        let verdict = self.audio.verdict();
        tracing::debug!(%call, ?verdict, "the audio of a call that has moved is checked");
        if verdict == MovedAudio::Missing {
            services.notice(call, ReasonCode::AudioNotMoved);
        }
        instruments::failover_call(match self.kind {
            _ if verdict == MovedAudio::Missing => "failed",
            Move::TakeOver => "resumed",
            Move::HandOver => "received",
        });
    }
}

/// Takes the next step of the check, if the call has one. Returns the input that ends a call whose audio has not moved.
pub(super) fn advance(call: &mut SipSession<'_>, cx: &mut CallContext<'_>) -> Option<Input> {
    let PeerMedia { history, check, .. } = &mut call.failover.peer_media;
    let check = check.as_mut()?;
    if let Some((at, address)) = check.next_offer {
        if cx.now >= at {
            check.next_offer = None;
            check.is_offering = true;
            send_offer(call, address, cx);
        }
        return None;
    }
    if check.must_offer && !call.requests.is_inviting() {
        check.must_offer = false;
        prepare_offer(call, cx.node(), cx.now);
        return None;
    }
    let copies = cx.services.replication.copies();
    let observe = || Observation {
        is_flowing: history.is_flowing(),
        is_on_hold: !call.media.is_two_way(),
        may_former_primary_send: copies.may_former_primary_send(call.id),
        may_be_replaced: copies.ownership(call.id) != Ownership::Certain,
    };
    match check.audio.poll_step(observe, cx.now)? {
        AudioStep::Offer => {
            prepare_offer(call, cx.node(), cx.now);
            None
        }
        AudioStep::Report => {
            check.report(call.id, cx.services);
            let is_missing = check.audio.verdict() == MovedAudio::Missing;
            is_missing.then_some(Input::HangupRequested(ReasonCode::AudioNotMoved))
        }
    }
}

/// Moves the audio to a new port, unless another offer is under way.
fn prepare_offer(call: &mut SipSession<'_>, node: LocalNode<'_>, now: Instant) {
    let is_free = can_offer(call);
    let Some(check) = &mut call.failover.peer_media.check else {
        return;
    };
    if is_free {
        let address = call.media.try_new_port(call.peer.flow(), node);
        check.next_offer = Some((now + PORT_LEAD, address));
    } else {
        check.audio.handle_offer_outcome(now);
    }
}

fn can_offer(call: &SipSession<'_>) -> bool {
    !call.requests.is_inviting() && !call.media.session().is_offering()
}

fn send_offer(call: &mut SipSession<'_>, address: SocketAddr, cx: &mut CallContext<'_>) {
    if !(can_offer(call) && offer(call, address, cx)) {
        let peer_media = &mut call.failover.peer_media;
        peer_media.handle_outcome(false, call.media, cx.services, cx.now);
    }
}

/// Sends a re-INVITE that names a new port. Returns `false` if it cannot be sent.
fn offer(call: &mut SipSession<'_>, address: SocketAddr, cx: &mut CallContext<'_>) -> bool {
    tracing::debug!(call = %call.id, "a call that has moved gets no audio, and is offered again");
    call.media.name_port(address);
    let Some(offer) = call.media.offer() else {
        return false;
    };
    let invite = reinvite(offer, call.session.expires_value().as_deref());
    let is_sent = call.ask(invite, cx.endpoint, cx.now);
    if !is_sent {
        call.media.session_mut().withdraw();
    }
    is_sent
}

/// A re-INVITE that moves the media of a call, and refreshes its session.
pub(super) fn reinvite(offer: String, session_expires: Option<&str>) -> DialogRequest {
    let expires = session_expires.map(|value| ("Session-Expires", value));
    let headers = [("Allow", ALLOW), ("Supported", "timer, replaces")]
        .into_iter()
        .chain(expires);
    DialogRequest {
        method: Method::Invite,
        headers: headers
            .map(|(name, value)| (name.to_owned(), value.to_owned()))
            .collect(),
        body: Some(("application/sdp".into(), offer.into())),
    }
}
