//! Streams recorded changes to readers, with limits on their number and delay.
//!
//! Nothing is buffered for a reader: the next change is read when its connection has room. A reader that leaves changes
//! waiting for too long gets the revision to resume from, and its slot becomes free for another one.

use std::future::Future;
use std::pin::Pin;
use std::sync::atomic::{AtomicBool, Ordering};
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};
use std::task::{Context as Waker, Poll, ready};
use std::time::{Duration, Instant};

use tandem_api_base::auth::Grant;
use tandem_api_base::context::Context;
use tandem_api_base::{ApiError, Code};
use tandem_control_plane::{Changes, ControlPlane};
use tandem_model::Revision;
use tandem_wire::admin as wire;
use tokio::sync::watch;
use tokio_stream::Stream;

use crate::changes_to_wire::change;

/// Limits of the watch.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct WatchBounds {
    /// The most readers at once on this node; 256.
    pub readers: usize,
    /// How long a reader may leave changes waiting; 10 s.
    pub reader_timeout: Duration,
    /// The interval of heartbeats while nothing changes; 15 s, below the idle timeout of common proxies.
    pub heartbeat: Duration,
}

impl Default for WatchBounds {
    fn default() -> Self {
        Self {
            readers: 256,
            reader_timeout: Duration::from_secs(10),
            heartbeat: Duration::from_secs(15),
        }
    }
}

/// All readers of this node.
#[derive(Clone)]
pub struct Watchers {
    plane: ControlPlane,
    bounds: WatchBounds,
    stopped: watch::Receiver<bool>,
    slots: Arc<Mutex<Vec<Arc<Slot>>>>,
}

/// The slot of one reader.
#[derive(Default)]
struct Slot {
    /// When the reader last received something; `None` while it waits for more.
    sent_at: Mutex<Option<Instant>>,
    is_revoked: AtomicBool,
}

/// The next item for a reader.
pub enum Step {
    Change(Box<wire::Change>),
    /// Nothing has changed for the heartbeat interval.
    Heartbeat,
    /// The stream ends. The error contains the revision to resume from.
    End(ApiError),
}

/// One reader. After [`Step::End`], drop it.
pub struct Watch {
    watchers: Watchers,
    changes: Changes,
    slot: Arc<Slot>,
    /// When the reader's token ends.
    expires_at: Option<Instant>,
}

impl Watchers {
    /// All watches end when `stopped` is set.
    pub fn new(plane: ControlPlane, bounds: WatchBounds, stopped: watch::Receiver<bool>) -> Self {
        Self {
            plane,
            bounds,
            stopped,
            slots: Arc::default(),
        }
    }

    /// Follows recorded changes, beginning with this revision.
    pub fn watch(&self, context: &Context, from: u64) -> Result<Watch, ApiError> {
        context.caller.check(Grant::SipRead)?;
        let slot = self.take_slot()?;
        Ok(Watch {
            watchers: self.clone(),
            changes: self.plane.changes(Revision(from)),
            slot,
            expires_at: context
                .caller
                .time_left()
                .and_then(|left| Instant::now().checked_add(left)),
        })
    }

    fn take_slot(&self) -> Result<Arc<Slot>, ApiError> {
        let mut slots = lock(&self.slots);
        if slots.len() >= self.bounds.readers {
            // A stalled reader is no longer polled, so it cannot free its own slot. It is evicted once the slot is
            // needed.
            slots.retain(|slot| !slot.revoke_if_slow(self.bounds.reader_timeout));
        }
        if slots.len() >= self.bounds.readers {
            let text = format!(
                "{} watches are open on this node, which is the maximum: try another node, or try again later",
                slots.len()
            );
            return Err(ApiError::new(Code::ResourceExhausted, text));
        }
        let slot = Arc::<Slot>::default();
        slots.push(Arc::clone(&slot));
        Ok(slot)
    }
}

impl Slot {
    /// Revokes the slot if the reader has not asked for changes for too long, and returns whether it did.
    fn revoke_if_slow(&self, reader_timeout: Duration) -> bool {
        let is_late = lock(&self.sent_at).is_some_and(|sent_at| sent_at.elapsed() > reader_timeout);
        if is_late {
            self.is_revoked.store(true, Ordering::Relaxed);
        }
        is_late
    }
}

impl Watch {
    /// Waits for the next item.
    pub(crate) async fn next(&mut self) -> Step {
        let bounds = self.watchers.bounds;
        let sent_at = lock(&self.slot.sent_at).take();
        let is_late = sent_at.is_some_and(|sent_at| sent_at.elapsed() > bounds.reader_timeout);
        let is_revoked = self.slot.is_revoked.load(Ordering::Relaxed);
        // A late reader may go on if no change has been waiting for it.
        if is_revoked || (is_late && self.changes.is_behind()) {
            let text = "this client reads too slowly";
            return Step::End(self.resumable(Code::ResourceExhausted, text));
        }
        let mut stopped = self.watchers.stopped.clone();
        let step = tokio::select! {
            // In this order, so that a backlog of changes cannot delay a shutdown or outlast the token.
            biased;
            // A dropped sender stops the server as well.
            _ = stopped.wait_for(|stopped| *stopped) => {
                Step::End(self.resumable(Code::Unavailable, "this node is shutting down"))
            }
            () = reached(self.expires_at) => Step::End(self.resumable(Code::Unauthenticated, "the token has expired, so send a new one")),
            next = self.changes.next() => match next {
                Some(Ok((revision, envelope))) => {
                    Step::Change(Box::new(change(self.watchers.plane.vault(), revision, &envelope)))
                }
                Some(Err(error)) => {
                    tracing::error!(%error, "a watch ended because the journal cannot be read");
                    Step::End(self.resumable(Code::Unavailable, "this node cannot read its journal"))
                }
                None => Step::End(self.resumable(Code::Unavailable, "this node is shutting down")),
            },
            () = tokio::time::sleep(bounds.heartbeat) => Step::Heartbeat,
        };
        *lock(&self.slot.sent_at) = Some(Instant::now());
        step
    }

    fn resumable(&self, code: Code, text: &str) -> ApiError {
        let from = self.changes.next_revision();
        ApiError::new(code, format!("{text}: resume from revision {from}"))
            .with("resume_from", from.to_string())
    }

    /// Converts the watch to a stream, which ends after an error.
    pub fn into_stream<F>(self, write: F) -> Steps<F> {
        Steps {
            next: Some(Box::pin(next_of(self))),
            write,
        }
    }
}

impl Drop for Watch {
    fn drop(&mut self) {
        let mut slots = lock(&self.watchers.slots);
        slots.retain(|slot| !Arc::ptr_eq(slot, &self.slot));
    }
}

/// A watch as a stream.
pub struct Steps<F> {
    /// `None` after the end.
    next: Option<NextStep>,
    write: F,
}

type NextStep = Pin<Box<dyn Future<Output = (Watch, Step)> + Send>>;

async fn next_of(mut watch: Watch) -> (Watch, Step) {
    let step = watch.next().await;
    (watch, step)
}

impl<T, F: Fn(Step) -> T + Unpin> Stream for Steps<F> {
    type Item = T;

    fn poll_next(mut self: Pin<&mut Self>, waker: &mut Waker<'_>) -> Poll<Option<T>> {
        let Some(next) = &mut self.next else {
            return Poll::Ready(None);
        };
        let (watch, step) = ready!(next.as_mut().poll(waker));
        self.next = match step {
            Step::End(_) => None,
            // The future starts when the reader polls it, which shows how long the reader took.
            Step::Change(_) | Step::Heartbeat => Some(Box::pin(next_of(watch))),
        };
        Poll::Ready(Some((self.write)(step)))
    }
}

/// Waits until `time`; for `None`, it waits for ever.
async fn reached(time: Option<Instant>) {
    match time {
        // A timer that has passed is not always ready at its first poll, and waiting changes would come first.
        Some(time) if time <= Instant::now() => {}
        Some(time) => tokio::time::sleep_until(time.into()).await,
        None => std::future::pending().await,
    }
}

/// A panic cannot leave an inconsistent value here: the mutexes hold a time and a list of slots.
fn lock<T>(mutex: &Mutex<T>) -> MutexGuard<'_, T> {
    mutex.lock().unwrap_or_else(PoisonError::into_inner)
}
