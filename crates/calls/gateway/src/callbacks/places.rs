//! Limits how many HTTP callbacks are under way, in all and to each server. Each request takes one *place*, which it
//! holds as a `RequestPermit`.

use std::collections::HashMap;
use std::sync::{Arc, Mutex, MutexGuard};

use http::Uri;
use http::uri::Authority;
use tandem_tasks::lock;

/// The most requests of a node. Each has a socket.
const MAX_REQUESTS: usize = 8_192;
/// The most requests to one server, so that a silent one leaves room for the others. It is enough for 1,000 calls a
/// second that each wait 2 s.
const MAX_PER_SERVER: usize = 2_048;

/// The host and port of a URL.
type Server = Option<Authority>;

/// Counts the requests that are under way.
#[derive(Clone, Default)]
pub(super) struct Places(Arc<Mutex<Counts>>);

#[derive(Default)]
struct Counts {
    total: usize,
    /// Has no entry for a server without requests.
    by_server: HashMap<Server, usize>,
}

/// Counts as one request until it is dropped.
pub(super) struct RequestPermit {
    places: Places,
    server: Server,
}

impl Places {
    /// `None` if the node or the URL's server has reached its limit.
    pub(super) fn take(&self, url: &Uri) -> Option<RequestPermit> {
        let server = url.authority().cloned();
        let mut counts = self.counts();
        if counts.total == MAX_REQUESTS {
            return None;
        }
        let of_server = counts.by_server.entry(server.clone()).or_default();
        if *of_server == MAX_PER_SERVER {
            return None;
        }
        *of_server += 1;
        counts.total += 1;
        Some(RequestPermit {
            places: self.clone(),
            server,
        })
    }

    fn counts(&self) -> MutexGuard<'_, Counts> {
        lock(&self.0)
    }
}

impl Drop for RequestPermit {
    fn drop(&mut self) {
        let mut counts = self.places.counts();
        counts.total -= 1;
        match counts.by_server.get_mut(&self.server) {
            Some(of_server @ 2..) => *of_server -= 1,
            Some(_) | None => {
                counts.by_server.remove(&self.server);
            }
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn fill(places: &Places, server: usize) -> Vec<RequestPermit> {
        let url = format!("http://server-{server}/").parse().expect("a URL");
        std::iter::from_fn(|| places.take(&url)).collect()
    }

    #[test]
    fn silent_server_leaves_room_for_others() {
        let places = Places::default();
        let mut taken: Vec<_> = (0..5).map(|server| fill(&places, server)).collect();
        let counts: Vec<_> = taken.iter().map(Vec::len).collect();
        assert_eq!(counts, [2_048, 2_048, 2_048, 2_048, 0]);

        taken[0].pop();
        assert_eq!(fill(&places, 1).len(), 0);
        assert_eq!(fill(&places, 4).len(), 1);

        drop(taken);
        assert!(places.counts().by_server.is_empty());
    }
}
