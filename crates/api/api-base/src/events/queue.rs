//! The queue that rooms, calls and services send their webhook events to. Its reader is the *notifier*, the task that
//! converts them to requests and stores those in the outbox for delivery.

use std::sync::Arc;
use std::sync::atomic::{AtomicU64, Ordering};
use std::time::Duration;

use serde::Serialize;
use tandem_call_log::{CallEvent, CallObserver, CallRecord, Direction, LockoutEvent};
use tandem_model::{ProjectId, ReasonCode, RoomName, Timestamp};
use tandem_rooms::{LifecycleEvent, RoomObserver};
use tandem_webhooks::Webhooks;
use tokio::sync::{mpsc, oneshot};
use tokio::time::timeout;

use super::event::{Event, Report};

/// The most events that the notifier has not received yet; it empties the queue before each batch. Further ones are
/// dropped and counted.
const QUEUE_BOUND: usize = 131_072;
/// How long a request waits for its events to be stored. A disk that hangs must not stop rooms.
const FLUSH_TIMEOUT: Duration = Duration::from_millis(500);

/// Takes events from any thread. Rooms and calls share one queue, which keeps the order between their events.
#[derive(Clone)]
pub struct EventQueue {
    inputs: mpsc::Sender<Queued>,
    dropped: Arc<AtomicU64>,
    has_receivers: Arc<dyn Fn(ProjectId) -> bool + Send + Sync>,
}

/// An input of the notifier. Rooms and calls are converted to JSON there, outside their locks.
pub enum Input {
    Room(Box<LifecycleEvent>),
    Call(CallEvent, Box<CallRecord>),
    Event(Box<Event>),
    Report(Box<Report>),
}

/// An element of the queue.
pub enum Queued {
    Input(Input, Timestamp),
    /// Answered when all earlier inputs are in the outbox. The requester then waits for the disk, so that later inputs need not.
    Flush(oneshot::Sender<Webhooks>),
}

impl From<Event> for Input {
    fn from(event: Event) -> Self {
        Self::Event(Box::new(event))
    }
}

impl From<Report> for Input {
    fn from(report: Report) -> Self {
        Self::Report(Box::new(report))
    }
}

impl EventQueue {
    /// Also returns the end that the notifier reads.
    ///
    /// `has_receivers` tells whether a project has receivers of events in LiveKit's form.
    pub fn new(
        has_receivers: impl Fn(ProjectId) -> bool + Send + Sync + 'static,
    ) -> (Self, mpsc::Receiver<Queued>) {
        let (inputs, received) = mpsc::channel(QUEUE_BOUND);
        (
            Self {
                inputs,
                dropped: Arc::default(),
                has_receivers: Arc::new(has_receivers),
            },
            received,
        )
    }

    /// Has an event stored and delivered to all its subscribers. Never blocks.
    pub fn send(&self, input: impl Into<Input>) {
        self.enqueue(Queued::Input(input.into(), tandem_telemetry::now()));
    }

    fn enqueue(&self, queued: Queued) {
        // Senders are SIP threads or hold the lock of a room, so they must never wait.
        if self.inputs.try_send(queued).is_err() {
            self.dropped.fetch_add(1, Ordering::Relaxed);
        }
    }

    /// The number of events that were dropped since this function last ran.
    pub fn take_dropped(&self) -> u64 {
        self.dropped.swap(0, Ordering::Relaxed)
    }
}

#[tonic::async_trait]
impl RoomObserver for EventQueue {
    fn observes(&self, room: &RoomName) -> bool {
        (self.has_receivers)(room.project())
    }

    fn room_event(&self, event: Box<LifecycleEvent>) {
        self.send(Input::Room(event));
    }

    async fn flush(&self) {
        let (done, is_done) = oneshot::channel();
        self.enqueue(Queued::Flush(done));
        let stored = async {
            if let Ok(webhooks) = is_done.await {
                webhooks.flush().await;
            }
        };
        // The request succeeds in any case.
        let _ = timeout(FLUSH_TIMEOUT, stored).await;
    }
}

impl CallObserver for EventQueue {
    fn call_event(&self, event: CallEvent, call: &CallRecord) {
        if !is_scan(call) {
            self.send(Input::Call(event, Box::new(call.clone())));
        }
    }

    fn locked_out(&self, event: &LockoutEvent) {
        let lockout = Lockout {
            source: &event.source,
            interface: event.interface,
            user: event.user.as_deref(),
            seconds: event.duration.as_secs(),
        };
        self.send(Event::livekit(
            "source_locked_out",
            None,
            LockoutFields { lockout },
        ));
    }
}

/// The fields of `source_locked_out`.
#[derive(Serialize)]
struct LockoutFields<'a> {
    lockout: Lockout<'a>,
}

#[derive(Serialize)]
struct Lockout<'a> {
    source: &'a str,
    interface: &'a str,
    user: Option<&'a str>,
    seconds: u64,
}

/// Whether an inbound call matched no trunk, rule or account. Anybody can cause such calls, so they must not load
/// receivers, or push the events of others out of a queue.
#[must_use]
pub fn is_scan(call: &CallRecord) -> bool {
    let is_matched = call.verdict.as_ref().is_some_and(|verdict| {
        verdict.trunk.is_some() || verdict.rule.is_some() || verdict.account.is_some()
    });
    // A wrong PIN leaves a call without its rule, and the copy of a lost call in another region has no verdict.
    let was_admitted = call.times.answered.is_some() || call.reason == Some(ReasonCode::NodeLost);
    call.direction == Direction::Inbound && !is_matched && !was_admitted
}
