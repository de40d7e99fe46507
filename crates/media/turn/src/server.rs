use std::io;
use std::net::SocketAddr;
use std::sync::Arc;

use tandem_tasks::TaskGroup;
use tandem_tcp_io::{FairListener, PortLimits};
use tokio::net::UdpSocket;
use tokio_rustls::TlsAcceptor;

use crate::config::TurnConfig;
use crate::lease::Lease;
use crate::limits::Limits;
use crate::shared::Shared;
use crate::{Credentials, Refusal, tls, udp};

/// A handle to the running server.
#[derive(Clone)]
pub struct Turn {
    shared: Arc<Shared>,
    udp_address: Option<SocketAddr>,
    tls_address: Option<SocketAddr>,
}

/// Binds the configured ports, and serves them on the current runtime. The shutdown of the group closes all
/// ports, connections and allocations.
///
/// # Errors
/// A port cannot be bound.
pub async fn start(config: TurnConfig) -> io::Result<(Turn, TaskGroup)> {
    start_with_limits(config, Limits::DEFAULT).await
}

pub(crate) async fn start_with_limits(
    config: TurnConfig,
    limits: Limits,
) -> io::Result<(Turn, TaskGroup)> {
    let shared = Shared::new(&config, limits);
    let tasks = TaskGroup::current();
    let mut udp_address = None;
    let mut tls_address = None;
    if let Some(address) = config.udp {
        let socket = UdpSocket::bind(address)
            .await
            .map_err(|error| bind_error("UDP", address, &error))?;
        udp_address = Some(socket.local_addr()?);
        tasks.spawn_graceful(
            "TURN over UDP",
            udp::listen(socket, Arc::clone(&shared), tasks.stopping()),
        );
    }
    if let Some((address, mut settings)) = config.tls {
        let listener = FairListener::bind(address, "turn", PortLimits::default())
            .await
            .map_err(|error| bind_error("TCP", address, &error))?;
        tls_address = Some(listener.address());
        // Settings that are shared with HTTPS would reject clients that offer `stun.turn` (RFC 7443).
        Arc::make_mut(&mut settings).alpn_protocols.clear();
        let acceptor = TlsAcceptor::from(settings);
        tasks.spawn_graceful(
            "TURN over TLS",
            tls::listen(listener, acceptor, Arc::clone(&shared), tasks.stopping()),
        );
    }
    let turn = Turn {
        shared,
        udp_address,
        tls_address,
    };
    Ok((turn, tasks))
}

/// Adds the address, and keeps the kind, by which the node chooses the remedy.
fn bind_error(protocol: &str, address: SocketAddr, error: &io::Error) -> io::Error {
    io::Error::new(
        error.kind(),
        format!("cannot listen on {protocol} {address}: {error}"),
    )
}

impl Turn {
    /// The bound address, if UDP is configured.
    #[must_use]
    pub fn udp_address(&self) -> Option<SocketAddr> {
        self.udp_address
    }

    /// The bound address, if TLS is configured.
    #[must_use]
    pub fn tls_address(&self) -> Option<SocketAddr> {
        self.tls_address
    }

    /// Admits a participant, for as long as the lease is kept.
    #[must_use]
    pub fn lease(&self) -> Lease {
        self.shared.relays.leases.grant()
    }

    /// Another handle to a lease; `None` if it has ended.
    #[must_use]
    pub fn find_lease(&self, name: &str) -> Option<Lease> {
        self.shared.relays.leases.find(name)
    }

    /// Issues credentials that only this server accepts. They create allocations for 24 hours, and refresh those until
    /// the lease ends.
    #[must_use]
    pub fn credentials(&self, lease: &Lease) -> Credentials {
        let now = self.shared.started_at.elapsed();
        self.shared.auth.credentials(lease.name(), now)
    }

    /// The number of current allocations, over both transports.
    #[must_use]
    pub fn allocations(&self) -> usize {
        self.shared.relays.leases.allocations()
    }

    /// The number of refusals for one reason since the start.
    #[must_use]
    pub fn refusals(&self, reason: Refusal) -> u64 {
        self.shared.refusals.get(reason)
    }
}
