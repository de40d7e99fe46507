//! A UDP socket that one thread polls for many calls.

use std::io;
use std::net::{IpAddr, SocketAddr, UdpSocket};
use std::os::fd::AsFd as _;
use std::time::Duration;

use nix::poll::{PollFd, PollFlags, ppoll};
use nix::sys::socket::{setsockopt, sockopt};
use nix::sys::time::TimeSpec;

pub(crate) const MAX_DATAGRAM: usize = 65_535;
/// In octets. The default loses datagrams at high rates, and each loss delays a call by half a second.
const RECEIVE_BUFFER: usize = 4 << 20;

pub(crate) struct Socket {
    socket: UdpSocket,
    pub(crate) address: SocketAddr,
}

impl Socket {
    pub(crate) fn bind(ip: IpAddr) -> io::Result<Self> {
        let socket = UdpSocket::bind((ip, 0))?;
        socket.set_nonblocking(true)?;
        setsockopt(&socket, sockopt::RcvBuf, &RECEIVE_BUFFER)?;
        let address = socket.local_addr()?;
        Ok(Self { socket, address })
    }

    /// Returns when a datagram has arrived, after `timeout`, or after an error.
    pub(crate) fn wait(&self, timeout: Duration) {
        let mut sockets = [PollFd::new(self.socket.as_fd(), PollFlags::POLLIN)];
        let _ = ppoll(&mut sockets, Some(TimeSpec::from(timeout)), None);
    }

    /// The length and the source of a datagram that has arrived.
    pub(crate) fn receive(&self, buffer: &mut [u8]) -> Option<(usize, SocketAddr)> {
        self.socket.recv_from(buffer).ok()
    }

    /// Ignores errors, because lost messages are retransmitted.
    pub(crate) fn send(&self, text: &str, to: SocketAddr) {
        let _ = self.socket.send_to(text.as_bytes(), to);
    }
}
