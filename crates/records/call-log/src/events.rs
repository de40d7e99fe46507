//! Call events for two receivers: the *observer*, which sends webhooks, and the *follower*, which feeds the stream of
//! call events.

use std::sync::OnceLock;
use std::sync::atomic::{AtomicBool, Ordering};
use std::time::Duration;

use crate::{CallRecord, CallState};

/// A call event.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum CallEvent {
    /// The call has begun.
    Began,
    /// The callee's phone rings.
    Rings,
    /// The call was answered.
    Answered,
    /// The call has another room or another participant.
    Changed,
    /// The peer pressed this key while it was in a room. Keys of a PIN come earlier, and cause no event.
    Dtmf(char),
    /// The call was put on hold, or taken back. Its record has the new state.
    Hold,
    /// The beep of an answering machine has ended. The record has its time.
    Beep,
    /// Machine detection has its result, which is in the record.
    AnsweredBy,
    /// The agent has left the peer without an answer for too long.
    AgentSilent,
    /// The peer, which is the phone of an account, calls an emergency number.
    Emergency,
    /// The call has ended.
    Ended,
    /// This process continues the call of a failed one.
    Resumed,
    /// The call goes on at another node, which reports its end.
    HandedOver,
    /// A transfer of the peer has reached this step.
    Transfer(TransferStep),
    /// A move to another room has reached this step.
    Move(MoveStep),
}

/// The steps of a transfer (RFC 3515).
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum TransferStep {
    /// The REFER was sent.
    Initiated,
    /// The peer accepted the REFER.
    Accepted,
    /// The peer calls the transfer target.
    Trying,
    /// The transfer target rings.
    Ringing,
    /// The transfer target answered.
    Completed,
    /// The transfer failed.
    Failed,
}

/// The steps of a move to another room.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum MoveStep {
    /// The move was requested.
    Initiated,
    /// The participant is in the new room.
    Completed,
    /// The participant stayed in the old room.
    Failed,
}

/// The beginning of a lock-out after wrong credentials.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct LockoutEvent {
    /// An IPv4 address or an IPv6 network.
    pub source: String,
    /// `sip` or `api`.
    pub interface: &'static str,
    /// The name as the peer has sent it; `None` if the lock-out covers all users.
    pub user: Option<String>,
    /// The time until the source may try again.
    pub duration: Duration,
}

/// Receives the events of all calls of a node.
pub trait CallObserver: Send + Sync {
    /// Called on the SIP thread while the record is locked, so it must not block.
    fn call_event(&self, event: CallEvent, call: &CallRecord);
    /// Called when a lock-out begins. It must not block either, and does nothing by default.
    fn locked_out(&self, _event: &LockoutEvent) {}
}

/// Sends events to the observer while events are turned on.
#[derive(Default)]
pub(crate) struct EventSender {
    observer: OnceLock<Box<dyn CallObserver>>,
    /// Gets call events even while they are turned off for the observer.
    follower: OnceLock<Box<dyn CallObserver>>,
    is_enabled: AtomicBool,
    is_always_enabled: AtomicBool,
}

impl EventSender {
    pub(crate) fn observe(&self, observer: Box<dyn CallObserver>, is_always_enabled: bool) {
        if self.observer.set(observer).is_ok() {
            self.is_always_enabled
                .store(is_always_enabled, Ordering::Relaxed);
        }
    }

    pub(crate) fn follow(&self, follower: Box<dyn CallObserver>) {
        self.follower.get_or_init(|| follower);
    }

    pub(crate) fn set_enabled(&self, is_enabled: bool) {
        self.is_enabled.store(is_enabled, Ordering::Relaxed);
    }

    pub(crate) fn is_enabled(&self) -> bool {
        self.is_observed() || self.follower.get().is_some()
    }

    fn is_observed(&self) -> bool {
        self.is_enabled.load(Ordering::Relaxed) || self.is_always_enabled.load(Ordering::Relaxed)
    }

    /// Lock-outs are sent even while call events are turned off.
    pub(crate) fn send_lockout(&self, event: &LockoutEvent) {
        if let Some(observer) = self.observer.get() {
            observer.locked_out(event);
        }
    }

    pub(crate) fn send(&self, event: CallEvent, call: &CallRecord) {
        if let Some(observer) = self.observer.get().filter(|_| self.is_observed()) {
            observer.call_event(event, call);
        }
        if let Some(follower) = self.follower.get() {
            follower.call_event(event, call);
        }
    }
}

/// The fields of a record whose changes cause an event.
pub(crate) struct RecordSnapshot {
    state: CallState,
    room: Option<tandem_model::RoomName>,
    identity: Option<Box<str>>,
}

impl RecordSnapshot {
    pub(crate) fn of(record: &CallRecord) -> Self {
        Self {
            state: record.state,
            room: record.room.clone(),
            identity: record.identity.clone(),
        }
    }

    /// The event for the change from these fields to the present record.
    pub(crate) fn event_since(&self, now: &CallRecord) -> Option<CallEvent> {
        if self.state != now.state && now.state == CallState::Active {
            return Some(CallEvent::Answered);
        }
        let is_elsewhere = self.room != now.room || self.identity != now.identity;
        is_elsewhere.then_some(CallEvent::Changed)
    }
}
