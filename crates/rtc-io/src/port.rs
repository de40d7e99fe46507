use std::io;
use std::net::{SocketAddr, UdpSocket};
use std::os::fd::{AsFd as _, BorrowedFd};
use std::time::Instant;

use nix::sys::socket::{setsockopt, sockopt};

use crate::tcp::TcpPort;

/// Datagrams read in one tick at most, so that timers and commands are never delayed for long.
const MAX_DATAGRAMS: usize = 4096;
/// The longest datagram in octets, over UDP and TCP.
pub(crate) const LONGEST_DATAGRAM: usize = 2048;
/// Octets of each buffer of the UDP socket, if the system allows them. Its default holds one tick of 1,000 clients.
const SOCKET_BUFFER: usize = 4 << 20;

/// A transport address of a client.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub(crate) enum Route {
    Udp(SocketAddr),
    Tcp(SocketAddr),
}

impl Route {
    pub(crate) fn address(self) -> SocketAddr {
        match self {
            Self::Udp(address) | Self::Tcp(address) => address,
        }
    }
}

/// The sockets that all connections share. None of them blocks.
pub(crate) struct Port {
    udp: UdpSocket,
    pub(crate) tcp: TcpPort,
}

impl Port {
    pub(crate) fn new(udp: UdpSocket, tcp: TcpPort) -> io::Result<Self> {
        udp.set_nonblocking(true)?;
        setsockopt(&udp, sockopt::RcvBuf, &SOCKET_BUFFER)?;
        setsockopt(&udp, sockopt::SndBuf, &SOCKET_BUFFER)?;
        Ok(Self { udp, tcp })
    }

    pub(crate) fn descriptors(&self) -> [BorrowedFd<'_>; 2] {
        [self.udp.as_fd(), self.tcp.descriptor()]
    }

    /// Gives waiting datagrams to `receive`, which returns whether one belongs to a connection. The flags say which of
    /// the [descriptors](Self::descriptors) to read.
    pub(crate) fn read(
        &mut self,
        [udp, tcp]: [bool; 2],
        now: Instant,
        mut receive: impl FnMut(&[u8], Route) -> bool,
    ) {
        if udp {
            self.read_udp(&mut receive);
        }
        if tcp {
            self.tcp.read(now, receive);
        }
    }

    fn read_udp(&self, mut receive: impl FnMut(&[u8], Route) -> bool) {
        let mut buffer = [0; LONGEST_DATAGRAM];
        for _ in 0..MAX_DATAGRAMS {
            // Nothing is left to read, or an earlier datagram did not arrive at a client.
            let Ok((length, source)) = self.udp.recv_from(&mut buffer) else {
                break;
            };
            receive(&buffer[..length], Route::Udp(source));
        }
    }

    /// Sends a datagram. If the kernel does not take it, it is lost like one on the way.
    pub(crate) fn send(&mut self, datagram: &[u8], route: Route) {
        match route {
            Route::Udp(address) => drop(self.udp.send_to(datagram, address)),
            Route::Tcp(address) => self.tcp.send(datagram, address),
        }
    }
}
