//! A connection begins in its port's pool of *unverified* connections, and moves to the *verified* pool when its peer
//! has authenticated. A full pool evicts only its own connections.

use std::net::SocketAddr;
use std::sync::atomic::{AtomicBool, Ordering};
use std::sync::{Arc, Mutex, MutexGuard, OnceLock};

use tandem_limits::Source;
use tandem_tasks::lock;
use tokio::sync::{OwnedSemaphorePermit, Semaphore};

use crate::pool::Pool;
use crate::socket::Socket;

/// The connections of one port.
pub(crate) struct Pools {
    pub(crate) unverified: Pool,
    pub(crate) verified: Pool,
}

/// A handle to an accepted connection, for the code that authenticates its peer. Clones share the state.
#[derive(Clone)]
pub struct Connection(Arc<State>);

struct State {
    peer: SocketAddr,
    /// The client that a proxy has named.
    client: OnceLock<SocketAddr>,
    serial: u64,
    pools: Arc<Mutex<Pools>>,
    is_verified: AtomicBool,
    permit: OnceLock<OwnedSemaphorePermit>,
}

impl Connection {
    /// Adds an accepted socket to the unverified pool, which may evict another connection.
    pub(crate) fn open(
        socket: Arc<Socket>,
        peer: SocketAddr,
        serial: u64,
        pools: Arc<Mutex<Pools>>,
    ) -> Self {
        let connection = Self(Arc::new(State {
            peer,
            client: OnceLock::new(),
            serial,
            pools,
            is_verified: false.into(),
            permit: OnceLock::new(),
        }));
        connection
            .pools()
            .unverified
            .insert(connection.source(), serial, socket);
        connection
    }

    /// The address of the socket's other end, or of the client behind it if it has sent a PROXY header.
    #[must_use]
    pub fn peer(&self) -> SocketAddr {
        *self.0.client.get().unwrap_or(&self.0.peer)
    }

    /// The source that the connection counts for.
    #[must_use]
    pub fn source(&self) -> Source {
        self.peer().ip().into()
    }

    /// Notes that the peer has authenticated. Strangers can then no longer evict the connection, and it may be idle.
    pub fn verify(&self) {
        if self.0.is_verified.swap(true, Ordering::Relaxed) {
            return;
        }
        let mut pools = self.pools();
        if let Some(socket) = pools.unverified.remove(self.source(), self.0.serial) {
            pools.verified.insert(self.source(), self.0.serial, socket);
        }
    }

    /// Takes a permit for the rest of the connection's life, unless it has one. Returns `false` if none is left.
    #[must_use]
    pub fn hold_permit(&self, permits: &Arc<Semaphore>) -> bool {
        if self.0.permit.get().is_none()
            && let Ok(permit) = Arc::clone(permits).try_acquire_owned()
        {
            self.0.permit.get_or_init(|| permit);
        }
        self.0.permit.get().is_some()
    }

    /// Counts a new connection for the client behind its proxy.
    pub(crate) fn set_client(&self, client: SocketAddr) {
        let mut pools = self.pools();
        let socket = pools.unverified.remove(self.source(), self.0.serial);
        self.0.client.get_or_init(|| client);
        if let Some(socket) = socket {
            pools
                .unverified
                .insert(self.source(), self.0.serial, socket);
        }
    }

    pub(crate) fn is_verified(&self) -> bool {
        self.0.is_verified.load(Ordering::Relaxed)
    }

    pub(crate) fn close(&self) {
        let mut pools = self.pools();
        pools.unverified.remove(self.source(), self.0.serial);
        pools.verified.remove(self.source(), self.0.serial);
    }

    fn pools(&self) -> MutexGuard<'_, Pools> {
        lock(&self.0.pools)
    }
}
