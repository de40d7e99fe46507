//! The sockets between allocations and the WebRTC port.

use std::io;
use std::net::{self, IpAddr, Ipv4Addr, Ipv6Addr, SocketAddr};
use std::sync::Arc;

use tokio::net::UdpSocket;

use crate::lease::{Leases, Permit};
use crate::session::MediaPort;
use crate::stun::Failure;

/// Opens a relay for each allocation. `media` is the bound address of this node's WebRTC port.
pub(crate) struct Relays {
    pub(crate) media: SocketAddr,
    pub(crate) advertised_ip: Option<IpAddr>,
    pub(crate) leases: Arc<Leases>,
}

/// The socket of one allocation, through which its client exchanges datagrams with the WebRTC port.
pub(crate) struct Relay {
    /// Connected to the WebRTC port, so the kernel drops datagrams from all other sources.
    pub(crate) socket: UdpSocket,
    pub(crate) permit: Permit,
}

impl MediaPort for Relays {
    type Relay = Relay;

    fn number(&self) -> u16 {
        self.media.port()
    }

    fn has_ip(&self, ip: IpAddr) -> bool {
        match self.advertised_ip.unwrap_or(self.media.ip()) {
            // Candidates may name any interface, and the addresses of other hosts cannot be bound.
            own if own.is_unspecified() => net::UdpSocket::bind((ip, 0)).is_ok(),
            own => ip == own,
        }
    }

    fn open_relay(
        &self,
        client: IpAddr,
        participant: &str,
    ) -> Result<(Relay, SocketAddr), Failure> {
        let permit = self.leases.acquire(participant).inspect_err(|failure| {
            tracing::debug!(lease = %participant, ?failure, "a TURN allocation was refused");
        })?;
        let (socket, local) = self.connect(client).map_err(|error| {
            tracing::debug!(lease = %participant, %error, "cannot open a socket for a TURN allocation");
            Failure::InsufficientCapacity
        })?;
        tracing::debug!(lease = %participant, port = local.port(), "a TURN allocation was created");
        let ip = self.advertised_ip.unwrap_or(local.ip());
        let relay = Relay { socket, permit };
        Ok((relay, SocketAddr::new(ip, local.port())))
    }
}

impl Relays {
    fn connect(&self, client: IpAddr) -> io::Result<(UdpSocket, SocketAddr)> {
        let ip = self.local_ip(client);
        let socket = net::UdpSocket::bind((ip, 0))?;
        socket.connect((ip, self.media.port()))?;
        socket.set_nonblocking(true)?;
        let local = socket.local_addr()?;
        Ok((UdpSocket::from_std(socket)?, local))
    }

    /// An address at which the WebRTC port receives. Loopback is the last choice, because the client sees the address
    /// in its connectivity checks, and ICE excludes loopback candidates (RFC 8445 §5.1.1.1).
    fn local_ip(&self, client: IpAddr) -> IpAddr {
        let bound = self.media.ip();
        if !bound.is_unspecified() {
            return bound;
        }
        // Connecting a UDP socket sends nothing, but selects the address of the route.
        let route = net::UdpSocket::bind((bound, 0)).and_then(|socket| {
            socket.connect((client.to_canonical(), self.media.port()))?;
            socket.local_addr()
        });
        match (route, bound) {
            (Ok(address), _) => address.ip().to_canonical(),
            (Err(_), IpAddr::V4(_)) => Ipv4Addr::LOCALHOST.into(),
            (Err(_), IpAddr::V6(_)) => Ipv6Addr::LOCALHOST.into(),
        }
    }
}
