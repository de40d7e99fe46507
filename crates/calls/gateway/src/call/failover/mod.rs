//! Calls that outlive their gateway.
//!
//! The *copy* of a call is its saved state, as kept for another process. In a
//! *take-over*, a process continues the call of a failed one from its copy. In a *hand-over*, a running gateway gives a
//! call away. A *lease* is the time for which this node knows that none of its calls has been taken over. A call is
//! *suspended* while it waits for the next lease, and *frozen* while it is being handed over.
//!
//! `save.rs` passes the saved state of answered calls to `tandem-failover-io`, which copies it and decides on take-overs.
//! `restore.rs` rebuilds a call from its saved state, and `resume.rs` moves its peer here by re-INVITE. `fence.rs` drops the
//! calls that another node has taken over, and holds back the ends of those that it may have.
//!
//! `in_place.rs` continues a call on its former RTP port, `floating.rs` checks first that a floating address leads here, and
//! `unanswered.rs` ends the calls that were still ringing. In a planned move, `hand_over.rs` gives a call away, and `arrival.rs` takes it. After every move, `audio.rs` makes sure that
//! the peer is heard. `path.rs` reports the calls whose audio stops.
//!
//! The state of each step is a type that does not see the call: [`CopyState`], [`Suspension`], [`DialogOwner`],
//! [`TakeOver`], [`Arrival`], [`InPlace`] and [`PeerMedia`]. The functions that take a whole call enter its room, end it,
//! or save it.

mod address_check;
mod arrival;
mod audio;
mod copy;
mod dialog_owner;
pub(crate) mod fence;
pub(super) mod floating;
pub(crate) mod hand_over;
mod in_place;
mod lease;
pub(super) mod path;
mod reconnect;
mod restore;
mod resume;
pub(crate) mod save;
mod seat;
pub(crate) mod unanswered;

use std::net::SocketAddr;
use std::sync::Arc;
use std::time::Instant;

use tandem_call::Call;
use tandem_dispatch::Entry;
use tandem_failover_io::{Advice, EndGuard, MovedAudio, Ownership};
use tandem_model::{CallId, ReasonCode};
use tandem_rooms::{Restrictions, SavedRoom};
use tandem_rtp_proto::Trust;
use tandem_sip_proto::{Endpoint, Message};

use self::address_check::AddressCheck;
use self::arrival::Arrival;
use self::audio::PeerMedia;
use self::copy::{CopyState, SaveQueue};
use self::dialog_owner::DialogOwner;
use self::in_place::InPlace;
use self::lease::{Lease, Suspension};
use self::resume::TakeOver;
pub(crate) use self::resume::end_on_order;
use self::seat::Seat;
use self::unanswered::Unanswered;
use super::media::CallMedia;
use super::session_timer::SessionRefresh;
use super::{CallContext, LiveCall, Side, SipSession};
use crate::command::orders::RoomBridge;
use crate::command::{FailoverOrder, Order};
use crate::config::GatewayConfig;
use crate::saved_call::{SKIPPED_REQUESTS, SavedCall, SavedParts};
use crate::services::Services;
use crate::sip::request::IncomingRequest;
use crate::slot::Slot;

/// The failover state of a SIP thread.
#[derive(Default)]
pub(crate) struct Failover {
    unsaved: SaveQueue,
    lease: Lease,
    unanswered: Unanswered,
}

impl Failover {
    pub(crate) fn poll_timeout(&self) -> Option<Instant> {
        let of_unanswered = self.unanswered.poll_timeout();
        self.unsaved
            .poll_timeout()
            .into_iter()
            .chain(of_unanswered)
            .min()
    }
}

/// The failover state of a call.
#[derive(Default)]
pub(super) struct CallFailover {
    copy: CopyState,
    dialog_owner: DialogOwner,
    suspension: Suspension,
    end_guard: EndGuard,
    peer_media: PeerMedia,
    /// Whether the participant has left the room of its rule.
    has_moved: bool,
    /// Present until the peer has moved to this process.
    take_over: Option<Box<TakeOver>>,
    /// Whether the call is restored, and its peer has never moved here. Unlike `take_over`, this outlasts the call's release.
    is_attempt: bool,
    /// The room and the participant of a resumed call, until it enters that room.
    entry: Option<Box<Entry>>,
    /// The former state of that room, from which it continues if its node is lost too.
    room: Option<Arc<SavedRoom>>,
    /// The mute and the permissions with which it enters.
    restrictions: Option<Box<Restrictions>>,
    /// The call's bridge, which makes it end together with another call. Only kept while the call is outside its room:
    /// before it is resumed, or while its BYE is held back.
    bridge: Option<Box<RoomBridge>>,
    arrival: Option<Box<Arrival>>,
    in_place: Option<Box<InPlace>>,
    seat: Seat,
}

impl CallFailover {
    /// Takes the room and the participant out of `saved`, until the call enters again.
    fn restore(
        saved: &mut SavedCall,
        copy: CopyState,
        peer_media: PeerMedia,
        take_over: TakeOver,
    ) -> Self {
        let entry = saved.entry.take();
        Self {
            copy,
            peer_media,
            has_moved: saved.has_moved,
            take_over: Some(Box::new(take_over)),
            is_attempt: true,
            bridge: entry
                .as_ref()
                .and_then(|entry| RoomBridge::of(&entry.room, &entry.attributes, &saved.record.id))
                .map(Box::new),
            entry: entry.map(Box::new),
            room: saved.room.take(),
            restrictions: Some(Box::new(std::mem::take(&mut saved.restrictions))),
            ..Self::default()
        }
    }

    pub(super) fn save(&self, media: &CallMedia, saved: &mut SavedParts) {
        self.peer_media.save(media, saved);
    }

    /// Whether the outputs of the call must wait, because it is being handed to another process.
    pub(super) fn is_frozen(&self) -> bool {
        self.dialog_owner != DialogOwner::Own
    }

    /// See [`DialogOwner::intercept`].
    pub(super) fn intercept(
        &self,
        call: &CallId,
        request: IncomingRequest<'_>,
        endpoint: &mut Endpoint,
        now: Instant,
    ) -> bool {
        self.dialog_owner.intercept(call, request, endpoint, now)
    }

    pub(super) fn has_moved(&self) -> bool {
        self.has_moved
    }

    pub(super) fn is_suspended(&self) -> bool {
        self.suspension.is_active()
    }

    pub(super) fn is_saved_as_ringing(&self) -> bool {
        self.copy.shows_ringing()
    }

    pub(super) fn is_reported_elsewhere(&self) -> bool {
        self.copy.is_reported_elsewhere()
    }

    /// Whether the peer has yet to move to this process.
    pub(super) fn is_resuming(&self) -> bool {
        self.take_over.is_some()
    }

    pub(super) fn is_attempt(&self) -> bool {
        self.is_attempt
    }

    /// Whether the call has begun at another process.
    fn has_come_here(&self) -> bool {
        self.is_resuming() || self.peer_media.verdict().is_some()
    }

    /// Whether the call has its former RTP port, and its re-INVITE has no outcome yet.
    fn is_in_place(&self) -> bool {
        self.in_place.is_some()
    }

    /// Whether the peer's audio has followed the call to this process.
    pub(super) fn moved_audio(&self) -> MovedAudio {
        match self.peer_media.verdict() {
            Some(verdict) => verdict,
            None if self.is_resuming() || self.arrival.is_some() => MovedAudio::Awaited,
            None => MovedAudio::NotExpected,
        }
    }

    /// Notes that the participant has left the room of its rule.
    pub(super) fn note_move(&mut self) {
        self.has_moved = true;
    }

    /// The call is about to enter the room of a rule again.
    pub(super) fn forget_move(&mut self) {
        self.has_moved = false;
    }

    /// Notes that the call has other regions than its copy says.
    pub(super) fn note_residency(&mut self) {
        self.copy.note_residency();
    }

    /// Whether the call is a resumed one that has yet to enter its former room.
    pub(super) fn is_reentering(&self) -> bool {
        self.entry.is_some()
    }

    pub(super) fn take_entry(&mut self) -> Option<Box<Entry>> {
        self.entry.take()
    }

    pub(super) fn take_room(&mut self) -> Option<Arc<SavedRoom>> {
        self.room.take()
    }

    pub(super) fn take_restrictions(&mut self) -> Restrictions {
        self.restrictions.take().map(|all| *all).unwrap_or_default()
    }

    pub(super) fn take_bridge(&mut self) -> Option<RoomBridge> {
        self.bridge.take().map(|bridge| *bridge)
    }

    pub(super) fn poll_timeout(&self) -> Option<Instant> {
        [
            self.take_over.as_deref().map(TakeOver::poll_timeout),
            self.arrival.as_deref().map(Arrival::poll_timeout),
            self.in_place.as_deref().and_then(InPlace::poll_timeout),
            self.peer_media.poll_timeout(),
        ]
        .into_iter()
        .flatten()
        .min()
    }

    /// Whether the outputs of the call must wait for the next lease. Its audio goes on meanwhile.
    pub(super) fn awaits_lease(
        &mut self,
        call: &CallId,
        slot: Slot,
        thread: &mut Failover,
        services: &Services,
        now: Instant,
    ) -> bool {
        if thread.lease.has_expired(now) {
            self.suspend(call, slot, thread, services);
        }
        thread.lease.is_required() && self.is_suspended()
    }

    /// Holds back the outputs of the call until the other nodes have said whether they have taken it over.
    pub(super) fn suspend(
        &mut self,
        call: &CallId,
        slot: Slot,
        thread: &mut Failover,
        services: &Services,
    ) {
        if self.copy.exists() && thread.lease.is_required() && !self.is_suspended() {
            tracing::debug!(%call, "a call waits for the next lease");
            self.suspension.begin(slot, &mut thread.lease);
            services.replication.copies().question(call);
        }
    }

    /// Copies the BYE that is about to be sent, and returns the id of the copy. `None` unless the call was saved as answered.
    pub(super) fn save_bye(&self, call: &CallId, services: &Services) -> Option<CallId> {
        if !self.copy.exists() || self.copy.shows_ringing() {
            return None;
        }
        services.replication.copies().save_bye(call)
    }

    fn ownership(&self, call: &CallId, services: &Services) -> Ownership {
        if self.copy.exists() {
            services.replication.copies().ownership(call)
        } else {
            Ownership::Certain
        }
    }

    /// Whether an answered call that cannot be suspended may send its BYE. Otherwise it must end without one.
    pub(super) fn may_end_at_once(&self, call: &CallId, services: &Services) -> bool {
        // A gateway that has been offered the call may have it by now.
        !self.is_frozen()
            && self
                .end_guard
                .may_end_at_once(self.ownership(call, services))
    }

    /// Notes a request of the peer in the dialog.
    pub(super) fn handle_request(&mut self) {
        self.end_guard.handle_request();
    }

    /// A re-INVITE of the call got no response.
    pub(super) fn reinvite_failed(
        &mut self,
        media: &mut CallMedia,
        services: &Services,
        now: Instant,
    ) {
        self.peer_media.handle_outcome(false, media, services, now);
        match &mut self.take_over {
            Some(take_over) => take_over.reinvite_failed(now),
            None => self.in_place = None,
        }
        if let Some(arrival) = &mut self.arrival {
            arrival.reinvite_failed();
        }
    }

    /// Another peer has replaced the call's own, and has been told the present port.
    pub(super) fn peer_replaced(
        &mut self,
        media: &mut CallMedia,
        services: &Services,
        now: Instant,
    ) {
        self.peer_media.handle_outcome(true, media, services, now);
    }

    /// `None` unless the call waits for a sign of its peer at a floating address.
    fn address_check(&mut self) -> Option<&mut AddressCheck> {
        self.take_over.as_mut()?.address_check()
    }

    /// Removes the copies of a call that is being released.
    pub(super) fn end(
        &mut self,
        call: &CallId,
        reason: ReasonCode,
        slot: Slot,
        thread: &mut Failover,
        services: &Services,
    ) {
        self.peer_media.end(call, services);
        let copies = services.replication.copies();
        // If a third node has taken the call, the offering one learns that by itself.
        if let Some(arrival) = self.arrival.take()
            && reason != ReasonCode::TakenOver
        {
            arrival.end(call, copies);
        }
        thread.unsaved.remove_if_last(slot);
        if self.copy.exists() && self.take_over.take().is_some() {
            // A BYE has ended the dialog during the take-over, for the former primary too.
            copies.confirm(call);
        }
        if self.copy.exists() && reason != ReasonCode::TakenOver {
            copies.close_dialog(call);
        }
        self.copy.end(call, copies);
    }
}

impl LiveCall {
    /// Handles the entry of another participant with the call's identity.
    pub(super) fn handle_displacement(&mut self, cx: &mut CallContext<'_>) {
        if let Side::Outbound(outbound) = &mut self.side
            && outbound.defer_displacement()
        {
            return;
        }
        if !seat::dispute(&mut self.sip(), cx) {
            self.end(ReasonCode::DuplicateIdentity, cx);
        }
    }

    /// Notes that the call may have changed, so that its copy follows.
    pub(super) fn save_soon(&mut self, thread: &mut Failover, services: &Services, now: Instant) {
        if save::may_have_news(self) && services.replication.copies().is_enabled() {
            thread.unsaved.add(self.slot, &mut self.failover.copy, now);
        }
    }
}

/// Takes the next step of a hand-over or a take-over, if the call is in one.
pub(super) fn advance(call: &mut LiveCall, cx: &mut CallContext<'_>) {
    if floating::advance(call, cx) {
        return;
    }
    arrival::advance(call, cx);
    // The peer has no reason to send audio, and has not said that the call is over.
    if call
        .failover
        .in_place
        .as_ref()
        .is_some_and(|in_place| in_place.is_due(cx.now))
    {
        in_place::keep_former_stream(&mut call.sip(), cx.services, cx.now);
    }
    resume::advance(call, cx);
    if call.failover.peer_media.handle_timeout(cx.now) {
        call.save_soon(cx.failover, cx.services, cx.now);
    }
    if call.closing.is_none()
        && let Some(input) = audio::advance(&mut call.sip(), cx)
    {
        call.handle_input(input, cx.now);
    }
}

/// Handles a request that the peer has sent over a new connection. Our re-INVITE may be stuck on the way to its
/// former one, and must not cause a 491. It is repeated a moment later, unless the request brings an offer.
///
/// Returns whether [`LiveCall::drive`] must follow.
pub(super) fn peer_reconnected(
    call: &mut SipSession<'_>,
    services: &Services,
    now: Instant,
) -> bool {
    if call.failover.is_resuming() {
        tracing::debug!(call = %call.id, "the peer of a call that is taken over has connected");
        resume::abandon_invite(call.requests, call.media);
        call.failover.reinvite_failed(call.media, services, now);
        return true;
    }
    // The call goes on at its former port, and does not need its re-INVITE.
    if call.failover.in_place.take().is_some() {
        resume::abandon_invite(call.requests, call.media);
        let peer_media = &mut call.failover.peer_media;
        peer_media.handle_outcome(false, call.media, services, now);
    }
    false
}

/// Handles a new source of the peer's audio, which completes the take-over of a call at its former port. Returns
/// whether [`LiveCall::drive`] must follow.
pub(super) fn handle_source(
    call: &mut SipSession<'_>,
    source: SocketAddr,
    cx: &mut CallContext<'_>,
) -> bool {
    if !call.failover.is_in_place() {
        return false;
    }
    if call.failover.address_check().is_some() {
        floating::handle_audio(call, source, cx);
    } else {
        in_place::keep_former_stream(call, cx.services, cx.now);
    }
    true
}

/// Notes that RTP of the peer has begun to arrive, or has stopped.
pub(super) fn handle_media(call: &mut LiveCall, is_flowing: bool, cx: &mut CallContext<'_>) {
    let is_expected = call.is_answered() && call.media.is_two_way() && !call.failover.is_frozen();
    if is_flowing {
        let peer = call.peer.flow().peer.ip();
        cx.services.outbound.carriers().note_audio(peer);
    }
    if is_flowing && call.failover.has_come_here() {
        cx.services.replication.copies().note_audio(&call.id);
    }
    if is_expected && !is_flowing {
        path::report_stall(&mut call.sip(), cx.node(), cx.now);
    }
    let peer_media = &mut call.failover.peer_media;
    let due_at = peer_media.poll_timeout();
    let is_outdated = peer_media.handle_media(is_flowing, is_expected, cx.now);
    let has_new_timeout = peer_media.poll_timeout() != due_at;
    // A second host with the floating address learns from the copy that it may be getting the audio.
    if is_outdated || is_floating(&call.media, cx.config) {
        call.save_soon(cx.failover, cx.services, cx.now);
    }
    fence::handle_media(&mut call.sip(), is_flowing, cx);
    if has_new_timeout {
        call.drive(cx);
    }
}

/// The consequence of the final response to a re-INVITE for its call.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum ReinviteOutcome {
    /// It counts as the response to a refresh of the session.
    Refresh,
    /// It was that of a hand-over or a take-over, and is no concern of the session timer.
    Handled,
    /// The peer has hung up, and its BYE has gone to another process.
    PeerGone,
}

/// Handles the final response to a re-INVITE, after its SDP was applied.
pub(super) fn handle_response(
    call: &mut SipSession<'_>,
    response: &Message,
    services: &Services,
    now: Instant,
) -> ReinviteOutcome {
    let outcome =
        call.failover
            .peer_media
            .handle_response(response.status(), call.media, services, now);
    if outcome != ReinviteOutcome::Refresh {
        return outcome;
    }
    if call.failover.is_in_place() {
        if (200..300).contains(&response.status()) {
            *call.session = SessionRefresh::of_answer(response, now);
        }
        // The peer's audio is usually faster than its response, and has completed the take-over.
        let has_entered = !call.failover.is_resuming();
        // Otherwise the take-over repeats the re-INVITE, and audio may still come meanwhile.
        if has_entered || !matches!(response.status(), 491 | 500 | 503) {
            // After a failed re-INVITE the session stays as it was (RFC 3261 §14.1), unless the peer has hung up.
            if response.status() != 481 {
                in_place::keep_former_stream(call, services, now);
            }
            call.failover.in_place = None;
        }
        match response.status() {
            // The pending take-over handles the response, and ends the call after a 481.
            _ if !has_entered => {}
            481 => return ReinviteOutcome::PeerGone,
            _ => return ReinviteOutcome::Handled,
        }
    }
    if let Some(arrival) = &mut call.failover.arrival
        && arrival.awaits_response()
    {
        arrival.handle_response(response, call.session, now);
        return ReinviteOutcome::Handled;
    }
    let Some(take_over) = &mut call.failover.take_over else {
        return ReinviteOutcome::Refresh;
    };
    if call.media.stream().is_some() {
        *call.session = SessionRefresh::of_answer(response, now);
    } else {
        let is_caller = call.side.dialog().is_some_and(|dialog| dialog.is_caller());
        take_over.handle_refusal(call.id, response.status(), is_caller, services, now);
    }
    ReinviteOutcome::Handled
}

/// Handles the final response to an OPTIONS. Returns whether it was that of a take-over, or has shown that the call has moved.
pub(super) fn handle_probe(
    call: &mut LiveCall,
    response: &Message,
    cx: &mut CallContext<'_>,
) -> bool {
    if call.failover.address_check().is_some() {
        floating::handle_probe(call, response, cx);
        return true;
    }
    let status = response.status();
    let Some(take_over) = &mut call.failover.take_over else {
        return fence::handle_probe(call, status, cx);
    };
    take_over.handle_probe(&call.id, status, cx.services, cx.now);
    true
}

/// Whether the call is answered, and the caller has confirmed that.
fn is_established(state_machine: &Call, media: &CallMedia) -> bool {
    state_machine.is_answered() && media.trust() != Trust::Unconfirmed
}

fn is_floating(media: &CallMedia, config: &GatewayConfig) -> bool {
    config.local_floating_ip(media.local().ip()).is_some()
}

/// Applies the advice of the failover protocol. [`LiveCall::drive`] must follow.
fn advise(call: &mut SipSession<'_>, advice: Advice, cx: &CallContext<'_>) {
    match (advice, &mut call.failover.take_over) {
        (Advice::Withdraw, Some(take_over)) => take_over.withdraw(cx.now),
        (Advice::Uncontested, Some(take_over)) => take_over.end_contest(),
        (Advice::Abandon, Some(take_over)) => take_over.abandon(cx.now),
        (Advice::Abandon, None) => {
            if let Some(arrival) = &mut call.failover.arrival {
                arrival.reinvite_failed();
            }
        }
        (Advice::Withdraw | Advice::Uncontested, None) => {}
        (Advice::Skip(epochs), _) => {
            if let Some(dialog) = call.side.dialog() {
                dialog.skip(SKIPPED_REQUESTS.saturating_mul(epochs));
            }
        }
        (Advice::Address { is_held }, _) => {
            floating::handle_address(call.media, call.peer.flow(), is_held, cx.services)
        }
        (Advice::Return(ip), _) => floating::return_to(call, ip, cx.node()),
    }
}

pub(crate) fn handle_order(order: FailoverOrder, cx: &mut CallContext<'_>) {
    match order.0 {
        Order::Restore(saved, flow, restoration) => restore::restore(*saved, flow, restoration, cx),
        Order::Save(id, change, requester) => {
            // The request may have timed out.
            let _ = requester.send(save::save_change(&id, change, cx));
        }
        Order::EndRinging(call, approach) => unanswered::inherit(*call, approach, cx),
        Order::HangUpUnconfirmed(id, invite) => unanswered::hang_up_unconfirmed(&id, *invite, cx),
        Order::HandOver(order) => hand_over::handle_order(order, cx),
        Order::Advise(id, advice) => {
            cx.with_call_by_id(&id, |call, cx| {
                advise(&mut call.sip(), advice, cx);
                call.drive(cx);
            });
        }
        Order::Fence(superseded, lease) => fence::fence(&superseded, lease, cx),
    }
}
