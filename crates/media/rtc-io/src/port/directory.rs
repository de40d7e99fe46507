//! Tells the thread that reads the sockets which WebRTC thread a datagram is for. An ICE connectivity *check* is found
//! by our username fragment (*ufrag*) in it. Other datagrams are found by their *route*, the client's address and
//! transport, which a thread registers after an authentic check.

use std::collections::HashMap;
use std::sync::{Arc, Mutex, MutexGuard};
use std::time::{Duration, Instant};

use ahash::RandomState;
use tandem_tasks::lock;

use super::route::Route;
use crate::stun::{is_response, is_stun, receiver_ufrag};

/// How long a route must be unused before another connection may have it. A program that restarts may get its old
/// port, but a forged source address must not take the route of a speaker.
pub(crate) const ROUTE_HOLD: Duration = Duration::from_secs(1);

/// The thread of each connection. A clone is another handle to the same directory.
#[derive(Clone, Default)]
pub(crate) struct Directory(Arc<Mutex<Entries>>);

#[derive(Default)]
struct Entries {
    thread_by_ufrag: HashMap<String, usize, RandomState>,
    holder_by_route: HashMap<Route, Holder, RandomState>,
}

struct Holder {
    thread: usize,
    used_at: Instant,
}

/// One thread's entries in the directory. The default is that of a node's only thread, which needs none.
#[derive(Default)]
pub(crate) struct Listing {
    directory: Option<Directory>,
    thread: usize,
}

impl Directory {
    pub(crate) fn listing(&self, thread: usize) -> Listing {
        Listing {
            directory: Some(self.clone()),
            thread,
        }
    }

    /// The thread of a datagram. A check names its connection, and other datagrams follow their route.
    pub(super) fn find(&self, datagram: &[u8], route: Route, now: Instant) -> Option<usize> {
        if is_stun(datagram) && !is_response(datagram) {
            let ufrag = receiver_ufrag(datagram)?;
            return self.locked().thread_by_ufrag.get(ufrag).copied();
        }
        let mut entries = self.locked();
        let holder = entries.holder_by_route.get_mut(&route)?;
        holder.used_at = now;
        Some(holder.thread)
    }

    /// Whether an authentic check has arrived on this route.
    pub(super) fn has_route(&self, route: Route) -> bool {
        self.locked().holder_by_route.contains_key(&route)
    }

    /// The number of connections on all threads.
    pub(super) fn connections(&self) -> usize {
        self.locked().thread_by_ufrag.len()
    }

    fn locked(&self) -> MutexGuard<'_, Entries> {
        lock(&self.0)
    }
}

impl Listing {
    pub(crate) fn add_ufrag(&self, ufrag: &str) {
        if let Some(mut entries) = self.locked() {
            entries
                .thread_by_ufrag
                .insert(ufrag.to_owned(), self.thread);
        }
    }

    pub(crate) fn remove_ufrag(&self, ufrag: &str) {
        if let Some(mut entries) = self.locked() {
            entries.thread_by_ufrag.remove(ufrag);
        }
    }

    /// Whether a connection of another thread is using the route.
    pub(crate) fn is_taken(&self, route: Route, now: Instant) -> bool {
        self.locked().is_some_and(|entries| {
            let holder = entries.holder_by_route.get(&route);
            holder.is_some_and(|holder| {
                holder.thread != self.thread && now < holder.used_at + ROUTE_HOLD
            })
        })
    }

    /// Directs a route to this thread, after an authentic check.
    pub(crate) fn add_route(&self, route: Route, now: Instant) {
        if let Some(mut entries) = self.locked() {
            let holder = Holder {
                thread: self.thread,
                used_at: now,
            };
            entries.holder_by_route.insert(route, holder);
        }
    }

    /// Does nothing if the route has passed to another thread.
    pub(crate) fn remove_route(&self, route: Route) {
        if let Some(mut entries) = self.locked()
            && let Some(holder) = entries.holder_by_route.get(&route)
            && holder.thread == self.thread
        {
            entries.holder_by_route.remove(&route);
        }
    }

    fn locked(&self) -> Option<MutexGuard<'_, Entries>> {
        self.directory.as_ref().map(Directory::locked)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    const RTP: [u8; 12] = [0x80; 12];

    #[test]
    fn route_changes_threads_only_when_unused() {
        let directory = Directory::default();
        let [first, second] = [0, 1].map(|thread| directory.listing(thread));
        let route = Route::Udp(([127, 0, 0, 1], 40_000).into());
        let mut now = Instant::now();
        assert_eq!(directory.find(&RTP, route, now), None);
        first.add_route(route, now);
        now += ROUTE_HOLD;
        assert_eq!(directory.find(&RTP, route, now), Some(0));
        assert!(second.is_taken(route, now) && !first.is_taken(route, now));

        now += ROUTE_HOLD;
        assert!(!second.is_taken(route, now));
        second.add_route(route, now);
        first.remove_route(route);
        assert_eq!(directory.find(&RTP, route, now), Some(1));
        second.remove_route(route);
        assert_eq!(directory.find(&RTP, route, now), None);
    }
}
