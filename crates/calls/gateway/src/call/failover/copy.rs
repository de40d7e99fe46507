//! Tracks whether calls have copies, and when they are saved again.
//!
//! A call's *copy* is its saved state, from which another process can continue it. The call's *residency* is the set of
//! regions in which copies may be kept.

use std::collections::VecDeque;
use std::time::{Duration, Instant};

use tandem_failover_io::{CallCopies, End, Saved};
use tandem_model::CallId;
use tandem_sip_proto::PendingInvite;

use crate::slot::Slot;

/// A change is saved after one to two times this delay, together with others. Shorter calls are never saved.
const SAVE_DELAY: Duration = Duration::from_millis(20);

/// The state of one call's copy.
#[derive(Default)]
pub(super) struct CopyState {
    exists: bool,
    /// Whether the call was not established when it was saved.
    shows_ringing: bool,
    /// Whether another process would try to continue the call.
    is_continuable: bool,
    /// The caller's INVITE until the call is established, because the endpoint forgets it with its 200.
    invite: Option<Box<PendingInvite>>,
    /// Whether the call has got other regions since it was saved.
    has_former_residency: bool,
    /// Whether the call is in the [`SaveQueue`].
    is_queued: bool,
    /// Whether the call may have changed since it was saved.
    is_outdated: bool,
    /// Whether another node reports the end of the call.
    is_reported_elsewhere: bool,
}

impl CopyState {
    /// For a call that is restored from its copy.
    pub(super) fn inherited() -> Self {
        Self {
            exists: true,
            ..Self::default()
        }
    }

    /// Whether there is a copy with the present regions of the call.
    pub(super) fn has_residency(&self) -> bool {
        self.exists && !self.has_former_residency
    }

    pub(super) fn note_residency(&mut self) {
        self.has_former_residency = true;
    }

    pub(super) fn exists(&self) -> bool {
        self.exists
    }

    pub(super) fn shows_ringing(&self) -> bool {
        self.shows_ringing
    }

    /// Whether the copy has the whole call, although its answer has no ACK.
    pub(super) fn shows_unconfirmed_call(&self) -> bool {
        self.shows_ringing && self.is_continuable
    }

    pub(super) fn invite(&self) -> Option<&PendingInvite> {
        self.invite.as_deref()
    }

    pub(super) fn keep_invite(&mut self, invite: PendingInvite) {
        self.invite = Some(Box::new(invite));
    }

    pub(super) fn is_reported_elsewhere(&self) -> bool {
        self.is_reported_elsewhere
    }

    /// Notes that the [`SaveQueue`] has returned the call. Returns `false` if it has been saved since its last change.
    pub(super) fn dequeue(&mut self) -> bool {
        self.is_queued = false;
        self.is_outdated
    }

    pub(super) fn save(
        &mut self,
        call: &CallId,
        saved: Saved,
        is_ringing: bool,
        copies: &CallCopies,
    ) {
        self.shows_ringing = is_ringing;
        self.is_continuable = !saved.is_ringing;
        self.invite.take_if(|_| !is_ringing);
        self.exists = true;
        self.is_outdated = false;
        self.has_former_residency = false;
        copies.save(call, saved);
    }

    /// Leaves the copy to another call with the same id, so that [`Self::end`] does not remove it.
    pub(super) fn disown(&mut self) {
        self.exists = false;
    }

    /// Removes the copy, if there is one.
    pub(super) fn end(&mut self, call: &CallId, copies: &CallCopies) {
        if self.exists {
            self.is_reported_elsewhere = copies.end(call) == End::KeepQuiet;
        }
    }
}

/// The calls of a thread with the time of their first unsaved change, oldest first. Each is in it at most once.
#[derive(Default)]
pub(super) struct SaveQueue(VecDeque<(Instant, Slot)>);

impl SaveQueue {
    pub(super) fn add(&mut self, slot: Slot, copy: &mut CopyState, now: Instant) {
        copy.is_outdated = true;
        if !std::mem::replace(&mut copy.is_queued, true) {
            self.0.push_back((now, slot));
        }
    }

    /// Removes an ended call if it is the last in the queue, which spares the thread a wake-up after a short call.
    /// Other ended calls are skipped when they are due.
    pub(super) fn remove_if_last(&mut self, slot: Slot) {
        self.0.pop_back_if(|(_, last)| *last == slot);
    }

    /// Removes a call whose change is old enough. [`CopyState::dequeue`] must follow.
    pub(super) fn pop_due(&mut self, now: Instant) -> Option<Slot> {
        let (_, slot) = self
            .0
            .pop_front_if(|(changed_at, _)| now >= *changed_at + SAVE_DELAY)?;
        Some(slot)
    }

    pub(super) fn poll_timeout(&self) -> Option<Instant> {
        // Twice the delay, so that one wake-up saves all calls that have changed within one delay.
        self.0
            .front()
            .map(|(changed_at, _)| *changed_at + 2 * SAVE_DELAY)
    }
}
