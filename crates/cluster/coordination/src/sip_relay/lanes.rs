//! Queues with a task each, so that the messages of one call keep their order, and a slow node delays no other call.

use std::collections::HashMap;
use std::hash::Hash;
use std::net::IpAddr;
use std::sync::Mutex;
use std::time::Duration;

use tokio::runtime::Handle;
use tokio::sync::mpsc;
use tokio::sync::mpsc::error::TrySendError;
use tokio::task::JoinSet;
use tokio::time::timeout;

use crate::lock;

/// The most lanes in one direction.
const MAX_LANES: usize = 8192;
/// The most lanes for one address, so that a peer with the tags of many ended calls cannot take them all.
const MAX_LANES_OF_SOURCE: usize = 2048;
/// The most items that wait in a lane.
const MAX_QUEUED: usize = 16;
/// A lane ends after this time without items. Its last transaction is over by then (RFC 3261 §17.1.2.2).
const IDLE_TIMEOUT: Duration = Duration::from_secs(32);

/// The lanes of one direction, by a key `K`.
pub(super) struct Lanes<K, T> {
    /// SIP threads have no runtime of their own.
    runtime: Handle,
    state: Mutex<State<K, T>>,
}

struct State<K, T> {
    lanes: HashMap<K, Lane<T>>,
    tasks: JoinSet<()>,
    is_shut_down: bool,
}

struct Lane<T> {
    source: IpAddr,
    items: mpsc::Sender<T>,
}

/// The end of a lane that its task reads.
pub(super) struct Items<T>(mpsc::Receiver<T>);

impl<K: Clone + Eq + Hash, T> Lanes<K, T> {
    pub(super) fn new() -> Self {
        Self {
            runtime: Handle::current(),
            state: Mutex::new(State {
                lanes: HashMap::new(),
                tasks: JoinSet::new(),
                is_shut_down: false,
            }),
        }
    }

    /// Queues an item. A new lane counts for `source`, and gets `run` as its task. Returns `false` beyond a limit.
    pub(super) fn push<F>(
        &self,
        key: &K,
        source: IpAddr,
        mut item: T,
        run: impl FnOnce(Items<T>) -> F,
    ) -> bool
    where
        F: Future<Output = ()> + Send + 'static,
    {
        let mut state = lock(&self.state);
        if let Some(lane) = state.lanes.get(key) {
            match lane.items.try_send(item) {
                Ok(()) => return true,
                Err(TrySendError::Full(_)) => return false,
                Err(TrySendError::Closed(returned)) => item = returned,
            }
        }
        if !state.make_room(source) {
            return false;
        }
        let (items, receiver) = mpsc::channel(MAX_QUEUED);
        let is_queued = items.try_send(item).is_ok();
        state.lanes.insert(key.clone(), Lane { source, items });
        state.tasks.spawn_on(run(Items(receiver)), &self.runtime);
        is_queued
    }

    pub(super) fn is_open(&self, key: &K) -> bool {
        let state = lock(&self.state);
        state
            .lanes
            .get(key)
            .is_some_and(|lane| !lane.items.is_closed())
    }

    /// Aborts all tasks, and refuses further items.
    pub(super) async fn shutdown(&self) {
        let mut tasks = {
            let mut state = lock(&self.state);
            state.is_shut_down = true;
            std::mem::take(&mut state.tasks)
        };
        tasks.shutdown().await;
    }
}

impl<K, T> State<K, T> {
    /// Drops ended lanes, and returns whether this source may have another one.
    fn make_room(&mut self, source: IpAddr) -> bool {
        // A `JoinSet` keeps finished tasks until they are joined.
        while self.tasks.try_join_next().is_some() {}
        self.lanes.retain(|_, lane| !lane.items.is_closed());
        let of_source = self.lanes.values().filter(|lane| lane.source == source);
        !self.is_shut_down
            && self.lanes.len() < MAX_LANES
            && of_source.count() < MAX_LANES_OF_SOURCE
    }
}

impl<T> Items<T> {
    /// `None` when the lane has ended.
    pub(super) async fn next(&mut self) -> Option<T> {
        if let Ok(item) = timeout(IDLE_TIMEOUT, self.0.recv()).await {
            return item;
        }
        // An item may have been queued since the timeout.
        self.0.close();
        self.0.recv().await
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[tokio::test]
    async fn lanes_and_sources_have_their_own_limits() {
        let lanes = Lanes::new();
        let push = |key: usize, host: u8| {
            lanes.push(
                &key,
                IpAddr::from([192, 0, 2, host]),
                (),
                |items| async move {
                    std::future::pending::<()>().await;
                    drop(items);
                },
            )
        };
        assert!((0..MAX_QUEUED).all(|_| push(0, 1)));
        assert!(!push(0, 1));
        assert!((1..MAX_LANES_OF_SOURCE).all(|key| push(key, 1)));
        assert!(!push(MAX_LANES_OF_SOURCE, 1));
        assert!(push(MAX_LANES_OF_SOURCE, 2));
        lanes.shutdown().await;
        assert!(!push(0, 2));
    }
}
