//! The servers that have lately left this process waiting in vain. New connections try them last.

use std::net::SocketAddr;
use std::sync::{LazyLock, Mutex};
use std::time::{Duration, Instant};

use tandem_limits::RecentMap;
use tandem_tasks::lock;

/// A wait that ends sooner says nothing about the server: it has refused, or the requester has lost interest.
const MIN_WAIT: Duration = Duration::from_millis(200);
/// How long a silence is remembered. A server that accepts connections and never responds costs one request in this time.
const LIFETIME: Duration = Duration::from_secs(600);
const MAX_SERVERS: usize = 4096;

static SILENT_AT: LazyLock<Mutex<RecentMap<SocketAddr, Option<Instant>>>> =
    LazyLock::new(|| Mutex::new(RecentMap::new(MAX_SERVERS)));

/// When a [`ResponseWait`] for this server has last ended without a response, if that was in the last ten minutes.
#[must_use]
pub fn last_silence(server: SocketAddr) -> Option<Instant> {
    let silent_at = lock(&SILENT_AT).get(&server).copied().flatten();
    silent_at.filter(|at| at.elapsed() < LIFETIME)
}

/// A wait for a server's response. Dropping it marks the server as silent, because requesters give up by dropping their
/// future.
#[derive(Debug)]
#[must_use]
pub struct ResponseWait {
    server: SocketAddr,
    /// `None` once the server has responded.
    since: Option<Instant>,
}

impl ResponseWait {
    /// Begins to wait now.
    pub fn new(server: SocketAddr) -> Self {
        Self {
            server,
            since: Some(Instant::now()),
        }
    }

    /// Notes that the server has responded.
    pub fn end(&mut self) {
        self.since = None;
    }
}

impl Drop for ResponseWait {
    fn drop(&mut self) {
        if self.since.is_some_and(|since| since.elapsed() >= MIN_WAIT) {
            *lock(&SILENT_AT).entry(self.server) = Some(Instant::now());
        }
    }
}
