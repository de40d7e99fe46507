//! The readers of a stream: how many a node serves, and when their streams end.
//!
//! A *reader* is a client of `Watch`, `WatchCalls` or `WatchGateways`. Each holds one of a limited number of *slots*.
//! When none is free, readers that have stopped reading lose theirs. A stream also ends at shutdown, when its token
//! expires, and when its API key is no longer valid.

use std::sync::atomic::{AtomicBool, Ordering};
use std::sync::{Arc, Mutex};
use std::time::{Duration, Instant};

use tandem_api_base::context::Context;
use tandem_api_base::keys::{KeyLease, KeyLeases, KeyUseError};
use tandem_api_base::{ApiError, Code};
use tandem_model::PoolOwner;
use tandem_pools::{Permit, Pool, PoolKind};
use tandem_tasks::CancellationToken;
use tandem_tasks::lock;
use tokio::time::{Sleep, sleep};

/// Limits of `Watch`, `WatchCalls` and `WatchGateways`.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct WatchBounds {
    /// The most readers of each stream at once on this node; 256.
    pub readers: usize,
    /// How long a reader may leave changes waiting; 10 s.
    pub reader_timeout: Duration,
    /// The interval of heartbeats while nothing changes; 15 s, below the idle timeout of common proxies.
    pub heartbeat: Duration,
    /// The most call events that this node keeps for readers that resume; 32,768, which take about 25 MB.
    pub call_events: usize,
}

impl Default for WatchBounds {
    fn default() -> Self {
        Self {
            readers: 256,
            reader_timeout: Duration::from_secs(10),
            heartbeat: Duration::from_secs(15),
            call_events: 32_768,
        }
    }
}

/// Why a stream ends.
#[derive(Clone, Copy, Debug)]
pub(crate) struct Ending {
    pub(crate) code: Code,
    pub(crate) text: &'static str,
}

impl Ending {
    pub(crate) const TOO_SLOW: Self = Self {
        code: Code::ResourceExhausted,
        text: "this client reads too slowly",
    };
    pub(crate) const SHUTDOWN: Self = Self {
        code: Code::Unavailable,
        text: "this node is shutting down",
    };
    const EXPIRED: Self = Self {
        code: Code::Unauthenticated,
        text: "the token has expired, so send a new one",
    };

    fn of_key(fault: KeyUseError) -> Self {
        let text = match fault {
            KeyUseError::Unknown | KeyUseError::Revoked => {
                "the API key is revoked, so use another one"
            }
            KeyUseError::Expired => "the API key has expired, so use another one",
            KeyUseError::Demoted => "the role of the API key was lowered",
            KeyUseError::Confined => "the API key no longer acts in all projects",
        };
        Self {
            code: Code::Unauthenticated,
            text,
        }
    }
}

/// All readers of one stream on this node.
#[derive(Clone)]
pub(crate) struct Readers {
    bounds: WatchBounds,
    leases: KeyLeases,
    stopping: CancellationToken,
    pool: Pool,
    slots: Arc<Mutex<Vec<TakenSlot>>>,
}

/// The permit is kept apart from the reader, so that a stalled reader can lose it.
type TakenSlot = (Arc<Slot>, Permit);

/// The slot of one reader.
#[derive(Default)]
struct Slot {
    /// When the reader last received something; `None` while it waits for more.
    sent_at: Mutex<Option<Instant>>,
    is_revoked: AtomicBool,
}

/// One reader, which has its slot until it is dropped.
pub(crate) struct Reader {
    readers: Readers,
    slot: Arc<Slot>,
    /// When the reader's token ends.
    expires_at: Option<Instant>,
    key: KeyLease,
}

impl Readers {
    /// All streams end when `stopping` is cancelled.
    pub(crate) fn new(bounds: WatchBounds, leases: KeyLeases, stopping: CancellationToken) -> Self {
        Self {
            bounds,
            leases,
            stopping,
            pool: Pool::new(PoolKind::Watchers, bounds.readers),
            slots: Arc::default(),
        }
    }

    /// Fails with `resource_exhausted` if the requester's key has its share of the slots.
    pub(crate) fn admit(&self, context: &Context) -> Result<Reader, ApiError> {
        let time_left = context.caller.time_left();
        Ok(Reader {
            slot: self.take_slot(&context.project().pool_owner(context.caller.key()))?,
            readers: self.clone(),
            expires_at: time_left.and_then(|left| Instant::now().checked_add(left)),
            key: self
                .leases
                .lease(context.caller.key(), context.caller.role())
                .in_all_projects(),
        })
    }

    fn take_slot(&self, owner: &PoolOwner) -> Result<Arc<Slot>, ApiError> {
        let mut slots = lock(&self.slots);

        let permit = self.pool.try_acquire(owner).or_else(|| {
            // A stalled reader is no longer polled, so it cannot free its own slot. It is evicted once the slot is
            // needed.
            slots.retain(|(slot, _)| !slot.revoke_if_slow(self.bounds.reader_timeout));
            self.pool.try_acquire(owner)
        });
        let Some(permit) = permit else {
            let text = format!(
                "{} watches are open on this node, and this key has its share: close one, or try another node",
                slots.len()
            );
            return Err(ApiError::new(Code::ResourceExhausted, text));
        };
        let slot = Arc::<Slot>::default();
        slots.push((Arc::clone(&slot), permit));
        Ok(slot)
    }
}

impl Slot {
    /// Revokes the slot if the reader has not asked for more for too long, and returns whether it did.
    fn revoke_if_slow(&self, reader_timeout: Duration) -> bool {
        let is_late = lock(&self.sent_at).is_some_and(|sent_at| sent_at.elapsed() > reader_timeout);
        if is_late {
            self.is_revoked.store(true, Ordering::Relaxed);
        }
        is_late
    }
}

impl Reader {
    /// Notes that the reader asks for more, and returns whether that is later than the timeout allows.
    pub(crate) fn begin_wait(&self) -> bool {
        let sent_at = lock(&self.slot.sent_at).take();
        sent_at.is_some_and(|sent_at| sent_at.elapsed() > self.readers.bounds.reader_timeout)
    }

    /// Notes that the reader has received something.
    pub(crate) fn end_wait(&self) {
        *lock(&self.slot.sent_at) = Some(Instant::now());
    }

    /// Waits until the stream must end.
    pub(crate) async fn ending(&self) -> Ending {
        // A slot is never revoked while its reader waits, so one look is enough.
        if self.slot.is_revoked.load(Ordering::Relaxed) {
            return Ending::TOO_SLOW;
        }
        let stopping = self.readers.stopping.clone();
        tokio::select! {
            biased;
            () = stopping.cancelled() => Ending::SHUTDOWN,
            () = reached(self.expires_at) => Ending::EXPIRED,
            fault = self.key.ended() => Ending::of_key(fault),
        }
    }

    /// Waits until the next heartbeat is due.
    pub(crate) fn heartbeat(&self) -> Sleep {
        sleep(self.readers.bounds.heartbeat)
    }
}

impl Drop for Reader {
    fn drop(&mut self) {
        let mut slots = lock(&self.readers.slots);
        slots.retain(|(slot, _)| !Arc::ptr_eq(slot, &self.slot));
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
