use std::collections::HashMap;
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering};

use futures::task::AtomicWaker;
use nix::sys::resource::{Resource, getrlimit};
use tandem_limits::{Shares, Source};

/// The most connections of strangers at one port, however many files may be open.
const MOST_UNVERIFIED: usize = 2_048;

/// The most connections of one port.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct PortLimits {
    /// Connections that have not authenticated; 2,048 by default, and at most 1/16 of the limit of open files. Calls
    /// and the log then still get descriptors while all ports are full.
    pub unverified: usize,
    /// Those of one address or IPv6 /64; [`Self::PER_SOURCE`] by default.
    pub unverified_per_source: usize,
    /// Connections that have authenticated; half of the limit of open files by default.
    pub verified: usize,
}

impl PortLimits {
    /// Enough for a proxy whose clients reconnect all at once.
    pub const PER_SOURCE: usize = 1_024;
}

impl Default for PortLimits {
    fn default() -> Self {
        let files = getrlimit(Resource::RLIMIT_NOFILE)
            .ok()
            .and_then(|(soft, _)| usize::try_from(soft).ok());
        let files = files.unwrap_or(usize::MAX);
        Self {
            unverified: (files / 16).min(MOST_UNVERIFIED),
            unverified_per_source: Self::PER_SOURCE,
            verified: files / 2,
        }
    }
}

/// Tells the task of a connection to close it.
#[derive(Default)]
pub(crate) struct Eviction {
    pub(crate) is_due: AtomicBool,
    pub(crate) waker: AtomicWaker,
}

/// Connections that compete with each other, by their serial numbers.
pub(crate) struct Pool {
    port: &'static str,
    most: usize,
    most_per_source: usize,
    shares: Shares<u64>,
    evictions: HashMap<u64, Arc<Eviction>>,
}

impl Pool {
    pub(crate) fn new(port: &'static str, most: usize, most_per_source: usize) -> Self {
        Self {
            port,
            most,
            most_per_source,
            shares: Shares::default(),
            evictions: HashMap::new(),
        }
    }

    /// Adds a connection, and evicts another one if a limit is exceeded.
    pub(crate) fn insert(&mut self, source: Source, serial: u64, eviction: Arc<Eviction>) {
        self.shares.insert(source, serial);
        self.evictions.insert(serial, eviction);
        let evicted = if self.shares.count(source) > self.most_per_source {
            self.shares.oldest_of(source).map(|oldest| (source, oldest))
        } else {
            self.shares
                .largest()
                .filter(|_| self.evictions.len() > self.most)
        };
        if let Some(eviction) = evicted.and_then(|(source, serial)| self.remove(source, serial)) {
            eviction.is_due.store(true, Ordering::Release);
            eviction.waker.wake();
            tandem_telemetry::instruments::connection_limited(self.port);
        }
    }

    pub(crate) fn remove(&mut self, source: Source, serial: u64) -> Option<Arc<Eviction>> {
        self.shares.remove(source, serial);
        self.evictions.remove(&serial)
    }
}
