//! A *pool* is a bounded set of connections. Each port has two: one for *unverified* connections, whose peer has not
//! authenticated, and one for verified ones. A pool over its limit closes the oldest connection of the source (IPv4
//! address or IPv6 /64) that has the most.

use std::collections::HashMap;
use std::sync::Arc;

use nix::sys::resource::{Resource, getrlimit};
use tandem_limits::{Shares, Source};

use crate::socket::Socket;

/// The most connections of strangers at one port, however many files may be open.
const MAX_UNVERIFIED: usize = 2_048;

/// The most connections of one port.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct PortLimits {
    /// Connections that have not authenticated; 2,048 by default, and at most 1/16 of the limit of open files. Calls
    /// and the log then still get descriptors while all ports are full.
    pub unverified: usize,
    /// Such connections of one address or IPv6 /64; [`Self::PER_SOURCE`] by default.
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
            .and_then(|(soft, _)| usize::try_from(soft).ok())
            .unwrap_or(usize::MAX);
        Self {
            unverified: (files / 16).min(MAX_UNVERIFIED),
            unverified_per_source: Self::PER_SOURCE,
            verified: files / 2,
        }
    }
}

/// Connections that compete with each other, by their serial numbers.
pub(crate) struct Pool {
    port: &'static str,
    most: usize,
    most_per_source: usize,
    shares: Shares<u64>,
    sockets: HashMap<u64, Arc<Socket>>,
}

impl Pool {
    pub(crate) fn new(port: &'static str, most: usize, most_per_source: usize) -> Self {
        Self {
            port,
            most,
            most_per_source,
            shares: Shares::default(),
            sockets: HashMap::new(),
        }
    }

    /// Adds a connection, and evicts another one if a limit is exceeded.
    pub(crate) fn insert(&mut self, source: Source, serial: u64, socket: Arc<Socket>) {
        self.shares.insert(source, serial);
        self.sockets.insert(serial, socket);
        let evicted = if self.shares.count(source) > self.most_per_source {
            self.shares.oldest_of(source).map(|oldest| (source, oldest))
        } else {
            self.shares
                .largest()
                .filter(|_| self.sockets.len() > self.most)
        };
        if let Some(socket) = evicted.and_then(|(source, serial)| self.remove(source, serial)) {
            socket.close();
            tandem_telemetry::instruments::connection_limited(self.port);
        }
    }

    pub(crate) fn remove(&mut self, source: Source, serial: u64) -> Option<Arc<Socket>> {
        self.shares.remove(source, serial);
        self.sockets.remove(&serial)
    }
}
