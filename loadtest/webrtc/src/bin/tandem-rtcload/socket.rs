//! A UDP socket that knows when each datagram arrived.

use std::io::{self, IoSliceMut};
use std::net::{Ipv4Addr, SocketAddr};
use std::os::fd::AsRawFd as _;
use std::time::{Duration, SystemTime, UNIX_EPOCH};

use bytes::BytesMut;
use nix::sys::socket::{ControlMessageOwned, MsgFlags, SockaddrIn, recvmsg, setsockopt, sockopt};
use tokio::io::Interest;
use tokio::net::UdpSocket;

const MAX_DATAGRAM: usize = 1500;
/// Octets for the control message with the time of arrival.
const CONTROL_LEN: usize = 64;

/// A socket on the IPv4 loopback.
pub struct Socket {
    pub address: SocketAddr,
    socket: UdpSocket,
}

pub struct Datagram {
    pub octets: BytesMut,
    pub source: SocketAddr,
    /// Taken by the kernel, so that a busy generator adds nothing to a measured delay.
    pub arrived_at: SystemTime,
}

impl Socket {
    pub async fn bind() -> io::Result<Self> {
        let socket = UdpSocket::bind((Ipv4Addr::LOCALHOST, 0)).await?;
        setsockopt(&socket, sockopt::ReceiveTimestampns, &true)?;
        Ok(Self {
            address: socket.local_addr()?,
            socket,
        })
    }

    pub async fn send(&self, octets: &[u8], to: SocketAddr) -> io::Result<()> {
        self.socket.send_to(octets, to).await.map(drop)
    }

    /// Cancel safe.
    pub async fn receive(&self) -> io::Result<Datagram> {
        let read = || self.try_receive();
        self.socket.async_io(Interest::READABLE, read).await
    }

    fn try_receive(&self) -> io::Result<Datagram> {
        let mut buffer = [0; MAX_DATAGRAM];
        let mut control = [0; CONTROL_LEN];
        let mut parts = [IoSliceMut::new(&mut buffer)];
        let descriptor = self.socket.as_raw_fd();
        let flags = MsgFlags::empty();
        let message = recvmsg::<SockaddrIn>(descriptor, &mut parts, Some(&mut control), flags)?;
        let Some(ControlMessageOwned::ScmTimestampns(time)) = message.cmsgs()?.next() else {
            return Err(io::Error::other("a datagram has no time of arrival"));
        };
        let source = message.address.ok_or(io::ErrorKind::AddrNotAvailable)?;
        let length = message.bytes;
        Ok(Datagram {
            octets: buffer[..length].into(),
            source: source.into(),
            arrived_at: UNIX_EPOCH + Duration::from(time),
        })
    }
}
