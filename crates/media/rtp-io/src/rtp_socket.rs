use std::io;
use std::net::{SocketAddr, UdpSocket};
use std::os::fd::{AsRawFd, RawFd};
use std::sync::atomic::{AtomicBool, Ordering};
use std::sync::{Mutex, MutexGuard};
use std::time::Instant;

use nix::sys::socket::{
    AddressFamily, SockFlag, SockType, SockaddrStorage, bind, setsockopt, socket, sockopt,
};
use tandem_tasks::lock;

use crate::dscp;

/// The longest packet that is read. 200 ms of G.711 take 1,612 octets (RFC 3551 §4.2), and SRTP adds some.
pub(crate) const MAX_PACKET_LEN: usize = 1_792;

/// A bound RTP port, which may serve one call after another.
pub(crate) struct RtpSocket {
    pub(crate) udp: UdpSocket,
    pub(crate) address: SocketAddr,
    dscp: u8,
    /// Whether any packet has arrived since the port was last reserved.
    pub(crate) has_received: AtomicBool,
    last_use: Mutex<LastUse>,
}

/// The state that a call leaves to the next one on its socket.
#[derive(Default)]
pub(crate) struct LastUse {
    /// The index of the media thread that polls the socket.
    pub(crate) shard: Option<usize>,
    /// The call's peer, and the end of the quarantine: the time until which its packets are dropped as late ones.
    pub(crate) peer: Option<(SocketAddr, Instant)>,
}

impl RtpSocket {
    pub(crate) fn bind(address: SocketAddr, dscp: u8) -> io::Result<Self> {
        Ok(Self {
            udp: bind_nonblocking(address, dscp)?,
            address,
            dscp,
            has_received: AtomicBool::new(false),
            last_use: Mutex::default(),
        })
    }

    /// Tells open sockets apart. Their ports do not, because each floating address has the whole range.
    pub(crate) fn id(&self) -> RawFd {
        self.udp.as_raw_fd()
    }

    /// Reads one packet, and returns its length and source.
    pub(crate) fn receive(&self, buffer: &mut [u8]) -> Option<(usize, SocketAddr)> {
        let received = self.udp.recv_from(buffer).ok()?;
        self.has_received.store(true, Ordering::Relaxed);
        Some(received)
    }

    /// Binds the port above.
    pub(crate) fn bind_rtcp(&self) -> io::Result<UdpSocket> {
        let port = self.address.port().saturating_add(1);
        bind_nonblocking(SocketAddr::new(self.address.ip(), port), self.dscp)
    }

    pub(crate) fn last_use(&self) -> MutexGuard<'_, LastUse> {
        lock(&self.last_use)
    }

    /// Whether `source` was the peer of the previous call, whose quarantine has been cut short.
    pub(crate) fn is_former_peer(&self, source: SocketAddr, now: Instant) -> bool {
        self.last_use()
            .peer
            .is_some_and(|(peer, until)| peer == source && now < until)
    }
}

fn bind_nonblocking(address: SocketAddr, dscp: u8) -> io::Result<UdpSocket> {
    let family = if address.is_ipv4() {
        AddressFamily::Inet
    } else {
        AddressFamily::Inet6
    };
    let flags = SockFlag::SOCK_NONBLOCK | SockFlag::SOCK_CLOEXEC;
    let socket = socket(family, SockType::Datagram, flags, None)?;
    if address.is_ipv6() && address.ip().is_unspecified() {
        // A shared port must remain free for IPv4.
        setsockopt(&socket, sockopt::Ipv6V6Only, &true)?;
    }
    dscp::mark(&socket, address, dscp);
    bind(socket.as_raw_fd(), &SockaddrStorage::from(address))?;
    Ok(socket.into())
}
