//! The re-INVITE that moves the peer of a restored call to this process (RFC 3261 §12.2, §14).
//!
//! This is the last step of a *take-over*: the call's *former primary*, another process, has failed or is silent, and
//! `restore.rs` has rebuilt the call here. `Resumption` decides when to send and when to give up. Once a stream is
//! agreed, the call enters its room. If the attempts fail, the call is given back if another process may still carry
//! it, and is ended otherwise.

use std::time::{Duration, Instant};

use tandem_call::{Call, Input, Resumption, ResumptionStep};
use tandem_call_log::CallEvent;
use tandem_model::{CallId, ReasonCode, Timestamp};
use tandem_rtp_io::{Media, dtls_fingerprint};
use tandem_rtp_proto::sdp::SavedSession;
use tandem_sip_proto::{DialogClient, DialogRequest, glare_wait};
use tandem_tasks::fail_point;
use tandem_telemetry::instruments;

use super::address_check::AddressCheck;
use super::audio::{Move, reinvite};
use super::fence;
use super::reconnect::{Found, PhoneSearch};
use super::unanswered::Unconfirmed;
use crate::call::media::{CallMedia, probe};
use crate::call::ringing::bridge;
use crate::call::session_timer::SessionRefresh;
use crate::call::{CallContext, LiveCall};
use crate::saved_call::SavedCall;
use crate::services::Services;

/// The contents and the attempts of the re-INVITE.
pub(super) struct TakeOver {
    attempts: Resumption,
    /// Present while a call at a floating address waits for a sign of its peer. The attempts wait too.
    address_check: Option<AddressCheck>,
    /// Present if the former primary has not got the ACK for its answer.
    unconfirmed: Option<Unconfirmed>,
    search: PhoneSearch,
    session: SavedSession,
    session_expires: Option<String>,
    /// When a process last carried the call. The record shows this as its end if it cannot be continued.
    last_carried: Timestamp,
    /// Whether a caller without a room has dialled the right PIN.
    has_passed_pin: bool,
    /// An end that was ordered meanwhile.
    deferred_end: Option<ReasonCode>,
}

impl TakeOver {
    pub(super) fn new(
        saved: &SavedCall,
        attempts: Resumption,
        address_check: Option<AddressCheck>,
        unconfirmed: Option<Unconfirmed>,
        last_carried: Timestamp,
    ) -> Self {
        Self {
            attempts,
            address_check,
            unconfirmed,
            search: PhoneSearch::default(),
            session: saved.session.clone(),
            session_expires: saved.parts.session_expires.clone(),
            last_carried,
            has_passed_pin: saved.parts.has_passed_pin,
            deferred_end: None,
        }
    }

    pub(super) fn poll_timeout(&self) -> Instant {
        match &self.address_check {
            Some(check) => check.poll_timeout(),
            None => self.search.poll_timeout(self.attempts.poll_timeout()),
        }
    }

    pub(super) fn address_check(&mut self) -> Option<&mut AddressCheck> {
        self.address_check.as_mut()
    }

    pub(super) fn take_address_check(&mut self) -> Option<AddressCheck> {
        self.address_check.take()
    }

    /// The session timer as the former primary has agreed on it.
    pub(super) fn former_timer(&self, now: Instant) -> SessionRefresh {
        SessionRefresh::resumed(self.session_expires.as_deref(), now)
    }

    /// See [`Advice::Abandon`](tandem_failover_io::Advice::Abandon). The advice may arrive after the next restoration.
    pub(super) fn abandon(&mut self, now: Instant) {
        if self.address_check.is_none() {
            self.attempts.abandon(now);
        }
    }

    /// The re-INVITE got no response.
    pub(super) fn reinvite_failed(&mut self, now: Instant) {
        self.attempts.failed(now);
    }

    /// The former primary is back.
    pub(super) fn withdraw(&mut self, now: Instant) {
        self.attempts.withdraw(now);
        if let Some(check) = &mut self.address_check {
            check.fail(now);
        }
    }

    /// The former primary has ended.
    pub(super) fn end_contest(&mut self) {
        self.attempts.end_contest();
    }

    /// Handles a final response to the re-INVITE that has no usable answer.
    pub(super) fn handle_refusal(
        &mut self,
        call: &CallId,
        status: u16,
        is_caller: bool,
        services: &Services,
        now: Instant,
    ) {
        // With these three, a proxy says that it has not reached the peer.
        if !matches!(status, 408 | 480 | 504) {
            services.replication.copies().note_refusal(call);
        }
        self.attempts
            .refused(status, glare_wait(is_caller, rand::random()), now);
    }

    /// Handles the final response to the OPTIONS that precedes a re-INVITE.
    pub(super) fn handle_probe(
        &mut self,
        call: &CallId,
        status: u16,
        services: &Services,
        now: Instant,
    ) {
        match status {
            // A proxy has not reached the peer.
            408 | 480 | 504 => {}
            481 => {
                services.replication.copies().note_refusal(call);
                self.attempts.refused(status, Duration::ZERO, now);
            }
            _ => self.attempts.probed(now),
        }
    }

    /// Makes the offer with this node's media address. `None` without an RTP port.
    pub(super) fn invite(&self, media: &mut CallMedia) -> Option<DialogRequest> {
        media.leg()?;
        let (session, offer) = self.session.resume(media.local(), dtls_fingerprint)?;
        *media.session_mut() = session;
        Some(reinvite(offer, self.session_expires.as_deref()))
    }
}

/// Stops waiting for a pending re-INVITE, and withdraws its offer.
pub(super) fn abandon_invite(requests: &mut DialogClient, media: &mut CallMedia) {
    if requests.is_inviting() {
        requests.abandon_invite();
        media.session_mut().withdraw();
    }
}

/// Takes the next step of a take-over, if the call is in one.
pub(super) fn advance(call: &mut LiveCall, cx: &mut CallContext<'_>) {
    let Some(take_over) = &mut call.failover.take_over else {
        return;
    };
    // The peer's own offer counts, too: phones send one after they have lost their connection.
    if call.media.stream().is_some() {
        return complete_take_over(call, Move::TakeOver, cx);
    }
    let dialog = call.side.dialog();
    match take_over.search.search(&mut call.peer, dialog, cx.now) {
        Found::NotYet => return,
        Found::NewFlow => {
            abandon_invite(&mut call.requests, &mut call.media);
            take_over.attempts.found_flow(cx.now);
        }
        Found::Nothing => {}
    }
    let last_carried = take_over.last_carried;
    let request = match take_over.attempts.poll_step(cx.now) {
        None => return,
        Some(ResumptionStep::GiveUp { has_dialog }) => {
            return give_up(call, has_dialog, last_carried, cx);
        }
        Some(ResumptionStep::Recall) => {
            if call.requests.withdraw_invite(cx.endpoint) {
                take_over.attempts.recalled();
                call.media.session_mut().withdraw();
            }
            return;
        }
        Some(ResumptionStep::Probe) => Some(probe()),
        Some(ResumptionStep::Invite) => take_over.invite(&mut call.media),
    };
    if !request.is_some_and(|request| call.ask(request, cx.endpoint, cx.now)) {
        give_up(call, true, last_carried, cx);
    }
}

/// Gives the call back, or ends it, with a BYE if the peer may still have the dialog.
fn give_up(
    call: &mut LiveCall,
    has_dialog: bool,
    last_carried: Timestamp,
    cx: &mut CallContext<'_>,
) {
    tracing::debug!(call = %call.id, has_dialog, "a take-over has failed");
    // A caller that may have the answer gets the same further attempts as any other peer.
    let gets_next_attempt = has_dialog && cx.services.replication.must_give_back(&call.id);
    if !gets_next_attempt && end_unconfirmed(call, cx) {
        return;
    }
    instruments::failover_call("failed");
    call.requests.withdraw_invite(cx.endpoint);
    // Wherever the call is, it is over. Its other party need not wait until some node reports that.
    if !has_dialog && let Some(bridge) = call.failover.take_bridge() {
        bridge::leave_from_outside(bridge, cx);
    }
    // The former primary may still carry the call, and a BYE would end it there too. Or the peer gets another attempt.
    if cx.services.replication.must_give_back(&call.id) {
        return fence::give_back(call, cx);
    }
    end_lost(call, has_dialog, last_carried, cx);
}

/// Treats a call as a ringing one if its caller has confirmed neither its answer nor this process, so that it is not billed.
/// Returns `false` for any other call.
pub(super) fn end_unconfirmed(call: &mut LiveCall, cx: &mut CallContext<'_>) -> bool {
    let take_over = call.failover.take_over.as_mut();
    let Some(unconfirmed) = take_over.and_then(|take_over| take_over.unconfirmed.take()) else {
        return false;
    };
    call.requests.withdraw_invite(cx.endpoint);
    call.failover.copy.disown();
    fence::drop_call(call, ReasonCode::TakenOver, cx);
    unconfirmed.end(cx);
    true
}

/// Ends a call on request. A call that is being taken over may still belong to its former primary, so it ends only once
/// its peer has accepted this gateway.
pub(crate) fn end_on_order(call: &mut LiveCall, reason: ReasonCode, cx: &mut CallContext<'_>) {
    fail_point("api-command", &call.id);
    match &mut call.failover.take_over {
        Some(take_over) => take_over.deferred_end = Some(reason),
        None => call.end(reason, cx),
    }
}

/// Ends a call that no process has carried since `ended`, with a BYE if the peer may still have the dialog.
pub(super) fn end_lost(
    call: &mut LiveCall,
    has_dialog: bool,
    ended: Timestamp,
    cx: &mut CallContext<'_>,
) {
    if has_dialog {
        call.send_bye(ReasonCode::NodeLost, cx);
        // Only a hang-up of the peer says something about its transfer.
        call.parts.transfer.leave();
    }
    call.parts.details.note_earlier_end(ended);
    fence::drop_call(call, ReasonCode::NodeLost, cx);
}

/// Enters the room only now, so that a call that has ended, or that stays with its former primary, never appears there.
pub(super) fn complete_take_over(call: &mut LiveCall, kind: Move, cx: &mut CallContext<'_>) {
    // Not earlier: after a crash, the webhooks of this node report each call that they know as lost.
    cx.services.plane.calls().tell(&call.id, CallEvent::Resumed);
    cx.services.notice(&call.id, ReasonCode::TakenOver);
    // A phone may have come back from another address.
    call.media.trust_peer(call.peer.flow(), cx.services);
    call.media.with_leg(cx.services, Media::start);
    let take_over = call.failover.take_over.take();
    call.failover.is_attempt = false;
    let owner = call.profile().call_owner();
    let budgets = call.profile().toll_policy(&owner, cx.services).budgets();
    cx.services.usage.resume(&call.id, &budgets);
    cx.services.replication.copies().confirm(&call.id);
    call.failover
        .peer_media
        .begin_check(&call.id, kind, &call.media, cx.services, cx.now);
    call.resume_transfers(cx);
    if let Some(reason) = take_over
        .as_ref()
        .and_then(|take_over| take_over.deferred_end)
    {
        call.handle_input(Input::HangupRequested(reason), cx.now);
    } else if let (None, Call::Inbound(inbound)) = (&call.failover.entry, &mut call.state_machine) {
        // The digits of an incomplete PIN were not saved, so the caller is asked again.
        if take_over.is_some_and(|take_over| take_over.has_passed_pin) {
            inbound.continue_after_pin();
        } else {
            inbound.ask_pin();
        }
    } else if let Some(input) = call.enter(cx) {
        call.handle_input(input, cx.now);
    }
}
