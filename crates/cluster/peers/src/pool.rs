//! The channels to other nodes, and the decision which of them to close.
//!
//! The *generation* rises when certificates change so that the open connections must be replaced. All channels are then
//! opened anew. Only a busy heartbeat channel stays in use until its successor has connected.
//!
//! A channel is closed by dropping it. Its connection then ends with its last stream, so closing never breaks a request.

use std::collections::HashMap;
use std::sync::{Arc, Weak};
use std::time::{Duration, Instant};

use futures::future::BoxFuture;
use tokio::task::JoinHandle;
use tonic::body::Body;
use tonic::codegen::http;
use tonic::transport::Channel;
use tower::ServiceExt as _;

use crate::Purpose;

/// How recently a channel must have carried a heartbeat to stay in use while its successor connects.
const BUSY_TIME: Duration = Duration::from_millis(500);
/// How long it stays in use at most.
const HANDOVER_TIMEOUT: Duration = Duration::from_secs(2);

/// One channel for each address and purpose.
#[derive(Default)]
pub(crate) struct Pool {
    slots: HashMap<(String, Purpose), Slot>,
    /// The generation of the certificates with which the channels were opened.
    generation: u64,
}

#[derive(Default)]
struct Slot {
    open: Option<OpenChannel>,
    /// The tasks of the channel that was closed last. They run for as long as it has streams.
    closing: Weak<()>,
    /// The channel of the previous generation, which is used until `open` has connected.
    outgoing: Option<Channel>,
    /// The first request on `open`, while there is an outgoing channel.
    connecting: Option<JoinHandle<()>>,
}

struct OpenChannel {
    channel: Channel,
    tasks: Weak<()>,
    used_at: Instant,
}

/// Runs the tasks of one channel. Each holds a reference, so their count tells whether the connection still exists, which
/// tonic does not show.
#[derive(Default)]
pub(crate) struct Tasks(Arc<()>);

impl hyper::rt::Executor<BoxFuture<'static, ()>> for Tasks {
    fn execute(&self, task: BoxFuture<'static, ()>) {
        let reference = Arc::clone(&self.0);
        // The task belongs to the channel, and ends with it.
        tokio::spawn(async move {
            task.await;
            drop(reference);
        });
    }
}

impl Pool {
    /// Closes all channels if the certificates have changed since they were opened.
    pub(crate) fn follow_generation(&mut self, generation: u64, now: Instant) {
        if generation <= self.generation {
            return;
        }
        self.generation = generation;
        self.slots.retain(|(_, purpose), slot| {
            // Heartbeats that waited for a handshake could cost the leader its term.
            let is_busy = |open: &OpenChannel| {
                *purpose == Purpose::Heartbeat
                    && now.saturating_duration_since(open.used_at) < BUSY_TIME
            };
            let busy = slot.open.take().filter(is_busy);
            slot.outgoing = busy.map(|open| open.channel);
            slot.connecting = None;
            slot.outgoing.is_some()
        });
    }

    /// The channel to an address. If there is none, `open` makes one that runs on the given executor.
    pub(crate) fn channel<E>(
        &mut self,
        address: &str,
        purpose: Purpose,
        now: Instant,
        open: impl FnOnce(Tasks) -> Result<Channel, E>,
    ) -> Result<Channel, E> {
        let slot = self.slots.entry((address.to_owned(), purpose)).or_default();
        if let Some(open) = &mut slot.open {
            open.used_at = now;
            let channel = open.channel.clone();
            return Ok(slot.hand_over(channel));
        }
        let executor = Tasks::default();
        let tasks = Arc::downgrade(&executor.0);
        let channel = open(executor)?;
        slot.open = Some(OpenChannel {
            channel: channel.clone(),
            tasks,
            used_at: now,
        });
        Ok(slot.hand_over(channel))
    }

    /// The generation of the channel that was last returned. An outgoing one counts as of the previous generation.
    pub(crate) fn generation_in_use(&self, address: &str, purpose: Purpose) -> u64 {
        let slot = self.slots.get(&(address.to_owned(), purpose));
        self.generation - u64::from(slot.is_some_and(|slot| slot.outgoing.is_some()))
    }

    pub(crate) fn is_open(&self, address: &str, purpose: Purpose) -> bool {
        let slot = self.slots.get(&(address.to_owned(), purpose));
        slot.is_some_and(|slot| slot.open.is_some())
    }

    pub(crate) fn close_idle(&mut self, now: Instant, is_needed: impl Fn(&str) -> bool) {
        self.slots.retain(|(address, purpose), slot| {
            // A second channel stays while the first is closing. Otherwise each long stream could end up with a
            // connection of its own.
            if slot.is_closing() {
                return true;
            }
            let is_idle = |open: &mut OpenChannel| {
                now.saturating_duration_since(open.used_at) >= purpose.idle_timeout()
                    && !is_needed(address)
            };
            if let Some(idle) = slot.open.take_if(is_idle) {
                tracing::debug!(address, ?purpose, "closing an idle connection");
                slot.closing = idle.tasks;
                slot.outgoing = None;
            }
            slot.open.is_some() || slot.is_closing()
        });
    }
}

impl Slot {
    /// The channel to use: `open`, unless it has a predecessor and is still connecting.
    fn hand_over(&mut self, open: Channel) -> Channel {
        let Some(outgoing) = self.outgoing.clone() else {
            return open;
        };
        let start = || tokio::spawn(connect(open.clone()));
        if !self.connecting.get_or_insert_with(start).is_finished() {
            return outgoing;
        }
        self.outgoing = None;
        self.connecting = None;
        open
    }

    fn is_closing(&self) -> bool {
        self.closing.strong_count() > 0
    }
}

/// Makes a channel connect, which it does only for a request. The request sent here is empty, and its path belongs to
/// no service.
async fn connect(channel: Channel) {
    let request = channel.oneshot(http::Request::new(Body::empty()));
    // After a failure, the next request connects again.
    let _ = tokio::time::timeout(HANDOVER_TIMEOUT, request).await;
}

#[cfg(test)]
mod tests {
    use std::convert::Infallible;

    use tandem_test_kit::wait_until_async;
    use tonic::transport::Endpoint;

    use super::*;

    /// Asks for a channel. Also returns whether it had to be opened.
    fn ask(pool: &mut Pool, address: &str, now: Instant) -> (Channel, bool) {
        let mut is_new = false;
        let open = |tasks| {
            is_new = true;
            let endpoint = Endpoint::from_static("http://127.0.0.1:1");
            Ok::<_, Infallible>(endpoint.executor::<Tasks>(tasks).connect_lazy())
        };
        let Ok(channel) = pool.channel(address, Purpose::Bulk, now, open);
        (channel, is_new)
    }

    #[tokio::test]
    async fn only_idle_channels_that_are_not_needed_close() {
        let mut pool = Pool::default();
        let start = Instant::now();
        for address in ["idle", "used", "needed"] {
            ask(&mut pool, address, start);
        }
        ask(&mut pool, "used", start + Purpose::Bulk.idle_timeout() / 2);
        let later = start + Purpose::Bulk.idle_timeout();
        pool.close_idle(later, |address| address == "needed");
        let are_new = ["idle", "used", "needed"].map(|address| ask(&mut pool, address, later).1);
        assert_eq!(are_new, [true, false, false]);
    }

    #[tokio::test]
    async fn second_channel_stays_until_the_first_has_ended() {
        let mut pool = Pool::default();
        let start = Instant::now();
        let (in_use, _) = ask(&mut pool, "node", start);
        pool.close_idle(start + Purpose::Bulk.idle_timeout(), |_| false);
        assert!(ask(&mut pool, "node", start + Purpose::Bulk.idle_timeout()).1);
        pool.close_idle(start + 2 * Purpose::Bulk.idle_timeout(), |_| false);
        assert!(!ask(&mut pool, "node", start + 2 * Purpose::Bulk.idle_timeout()).1);

        drop(in_use);
        wait_until_async("both channels have ended", || {
            pool.close_idle(start + 3 * Purpose::Bulk.idle_timeout(), |_| false);
            pool.slots.is_empty()
        })
        .await;
    }
}
