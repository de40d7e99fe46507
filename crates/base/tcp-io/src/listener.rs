//! Accepts every connection. If the port is then over its limit, the oldest connection of the source that has the most
//! is closed (*evicted*). A *source* is an IPv4 address or an IPv6 /64. Connections whose peer has authenticated
//! (*verified* ones) have a separate limit.

use std::io;
use std::net::SocketAddr;
use std::sync::{Arc, Mutex};
use std::time::Duration;

use futures::Stream;
use nix::sys::socket::{Backlog, listen};
use tandem_limits::TrustedProxies;
use tokio::net::TcpListener;

use crate::connection::Pools;
use crate::pool::Pool;
use crate::socket::Socket;
use crate::{Connection, FairStream, PortLimits};

/// The pause after `accept` has failed. Without file descriptors, it would fail again at once.
const ACCEPT_BACKOFF: Duration = Duration::from_millis(50);
/// Other tasks run after this many connections, so that new ones are served before they are evicted.
const ACCEPT_BATCH: u64 = 8;

/// A TCP listener that shares its connections fairly between sources.
pub struct FairListener {
    listener: TcpListener,
    address: SocketAddr,
    pools: Arc<Mutex<Pools>>,
    accepted: u64,
    proxies: TrustedProxies,
}

impl FairListener {
    /// Listens at an address. `port` is its label in metrics, such as `http`.
    ///
    /// # Errors
    /// The error of the operating system.
    pub async fn bind(
        address: SocketAddr,
        port: &'static str,
        limits: PortLimits,
    ) -> io::Result<Self> {
        let listener = TcpListener::bind(address).await?;
        // A burst overflows the default queue, and each client that meets a full one waits a second.
        listen(&listener, Backlog::MAXALLOWABLE)?;
        let pools = Pools {
            unverified: Pool::new(port, limits.unverified, limits.unverified_per_source),
            verified: Pool::new(port, limits.verified, limits.verified),
        };
        Ok(Self {
            address: listener.local_addr()?,
            listener,
            pools: Arc::new(Mutex::new(pools)),
            accepted: 0,
            proxies: TrustedProxies::default(),
        })
    }

    /// Lets these proxies name their clients: see [`FairStream::read_proxy_header`].
    #[must_use]
    pub fn behind(self, proxies: TrustedProxies) -> Self {
        Self { proxies, ..self }
    }

    /// Limits the bytes that wait in the socket of each later connection before TCP sends them (`TCP_NOTSENT_LOWAT`).
    ///
    /// # Errors
    /// Errors of the system.
    pub fn limit_unsent(&self, bytes: u32) -> io::Result<()> {
        socket2::SockRef::from(&self.listener).set_tcp_notsent_lowat(bytes)
    }

    /// The bound address.
    #[must_use]
    pub fn address(&self) -> SocketAddr {
        self.address
    }

    /// Waits for the next connection, and tries again after errors. Cancel safe.
    pub async fn accept(&mut self) -> FairStream {
        if self.accepted.is_multiple_of(ACCEPT_BATCH) {
            tokio::task::yield_now().await;
        }
        loop {
            match self.listener.accept().await {
                Ok((socket, peer)) => {
                    // Messages are written whole, so Nagle's algorithm only delays them. A broken socket fails later.
                    let _ = socket.set_nodelay(true);
                    self.accepted += 1;
                    let socket = Arc::new(Socket::new(socket));
                    let connection = Connection::open(
                        Arc::clone(&socket),
                        peer,
                        self.accepted,
                        Arc::clone(&self.pools),
                    );
                    return FairStream::new(socket, connection, self.proxies.contains(peer.ip()));
                }
                Err(error) => {
                    tracing::warn!(%error, "a connection could not be accepted");
                    tokio::time::sleep(ACCEPT_BACKOFF).await;
                }
            }
        }
    }

    /// The connections, in the form that tonic's server takes.
    pub fn into_stream(self) -> impl Stream<Item = io::Result<FairStream>> {
        futures::stream::unfold(self, |mut listener| async move {
            Some((Ok(listener.accept().await), listener))
        })
    }
}
