//! Call events for a single receiver, such as the sender of webhooks.

use std::sync::OnceLock;
use std::sync::atomic::{AtomicBool, AtomicU64, Ordering};

use tandem_model::Timestamp;
use tokio::sync::mpsc;

use super::{CallRecord, CallState};
use crate::clock;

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
    /// The call has ended.
    Ended,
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

/// A call event with its time and the call's record.
#[derive(Clone, PartialEq, Debug)]
pub struct CallNotification {
    /// The event.
    pub event: CallEvent,
    /// When the event happened.
    pub at: Timestamp,
    /// The record at that time.
    pub call: Box<CallRecord>,
}

/// Sends events to the receiver while events are turned on.
#[derive(Default)]
pub(super) struct EventSender {
    channel: OnceLock<mpsc::Sender<CallNotification>>,
    is_enabled: AtomicBool,
    lost: AtomicU64,
}

impl EventSender {
    pub(super) fn begin(&self, most: usize) -> Option<mpsc::Receiver<CallNotification>> {
        let (sender, receiver) = mpsc::channel(most);
        self.channel.set(sender).ok().map(|()| receiver)
    }

    pub(super) fn set_enabled(&self, is_enabled: bool) {
        self.is_enabled.store(is_enabled, Ordering::Relaxed);
    }

    pub(super) fn is_enabled(&self) -> bool {
        self.is_enabled.load(Ordering::Relaxed)
    }

    pub(super) fn take_lost(&self) -> u64 {
        self.lost.swap(0, Ordering::Relaxed)
    }

    /// Sends an event, or counts it as lost if the channel is full. Never waits, because the caller handles SIP calls.
    pub(super) fn send(&self, event: CallEvent, call: &CallRecord) {
        if !self.is_enabled() {
            return;
        }
        let Some(sender) = self.channel.get() else {
            return;
        };
        let Ok(permit) = sender.try_reserve() else {
            self.lost.fetch_add(1, Ordering::Relaxed);
            return;
        };
        permit.send(CallNotification {
            event,
            at: clock::now(),
            call: Box::new(call.clone()),
        });
    }
}

/// The fields of a record whose changes cause an event.
pub(super) struct RecordSnapshot {
    state: CallState,
    room: Option<tandem_model::RoomName>,
    identity: Option<Box<str>>,
}

impl RecordSnapshot {
    pub(super) fn of(record: &CallRecord) -> Self {
        Self {
            state: record.state,
            room: record.room.clone(),
            identity: record.identity.clone(),
        }
    }

    /// The event for the change from these fields to the present record.
    pub(super) fn event_since(&self, now: &CallRecord) -> Option<CallEvent> {
        if self.state != now.state && now.state == CallState::Active {
            return Some(CallEvent::Answered);
        }
        let is_elsewhere = self.room != now.room || self.identity != now.identity;
        is_elsewhere.then_some(CallEvent::Changed)
    }
}
