//! A *lane* is a queue with a task of its own. Relayed SIP messages have one for each call or connection, so that they
//! keep their order, and a slow node delays no other call.

use std::collections::HashMap;
use std::hash::Hash;
use std::net::IpAddr;
use std::sync::Mutex;
use std::time::Duration;

use tandem_tasks::Spawner;
use tandem_tasks::lock;
use tokio::sync::mpsc;
use tokio::sync::mpsc::error::TrySendError;
use tokio::time::timeout;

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
    tasks: Spawner,
    lanes: Mutex<HashMap<K, Lane<T>>>,
}

struct Lane<T> {
    source: IpAddr,
    items: mpsc::Sender<T>,
}

/// The end of a lane that its task reads.
pub(super) struct Items<T>(mpsc::Receiver<T>);

impl<K: Clone + Eq + Hash, T> Lanes<K, T> {
    pub(super) fn new(tasks: &Spawner) -> Self {
        Self {
            tasks: tasks.clone(),
            lanes: Mutex::default(),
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
        let mut lanes = lock(&self.lanes);
        if let Some(lane) = lanes.get(key) {
            match lane.items.try_send(item) {
                Ok(()) => return true,
                Err(TrySendError::Full(_)) => return false,
                Err(TrySendError::Closed(returned)) => item = returned,
            }
        }
        if !make_room(&mut lanes, source) {
            return false;
        }
        let (items, receiver) = mpsc::channel(MAX_QUEUED);
        // After the shutdown this drops the receiver, and the item is refused.
        let task = run(Items(receiver));
        self.tasks.spawn_transient("relay of SIP", task);
        let is_queued = items.try_send(item).is_ok();
        lanes.insert(key.clone(), Lane { source, items });
        is_queued
    }

    pub(super) fn is_open(&self, key: &K) -> bool {
        lock(&self.lanes)
            .get(key)
            .is_some_and(|lane| !lane.items.is_closed())
    }
}

/// Drops ended lanes, and returns whether this source may have another one.
fn make_room<K, T>(lanes: &mut HashMap<K, Lane<T>>, source: IpAddr) -> bool {
    lanes.retain(|_, lane| !lane.items.is_closed());
    let of_source = lanes.values().filter(|lane| lane.source == source).count();
    lanes.len() < MAX_LANES && of_source < MAX_LANES_OF_SOURCE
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
        let tasks = tandem_tasks::TaskGroup::current();
        let lanes = Lanes::new(&tasks);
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
        tasks.finish().await;
        assert!(!push(0, 2));
    }
}
