//! Reads ICMP errors about datagrams that did not arrive (RFC 3261 §18.4).

use std::io::{self, IoSliceMut};
use std::net::{SocketAddr, UdpSocket};
use std::os::fd::AsRawFd as _;

use nix::cmsg_space;
use nix::libc::{self, sock_extended_err};
use nix::sys::socket::{
    ControlMessageOwned, MsgFlags, SockaddrStorage, recvmsg, setsockopt, sockopt,
};

/// The ICMP type *destination unreachable* (RFC 792), and its code *fragmentation needed*.
const UNREACHABLE: u8 = 3;
const FRAGMENTATION_NEEDED: u8 = 4;
/// The same type in ICMPv6 (RFC 4443), where *packet too big* is a type of its own.
const UNREACHABLE_V6: u8 = 1;

/// Makes the kernel keep ICMP errors in the socket's error queue.
pub(crate) fn listen(socket: &UdpSocket, is_ipv4: bool) -> io::Result<()> {
    let is_set = if is_ipv4 {
        setsockopt(socket, sockopt::Ipv4RecvErr, &true)
    } else {
        setsockopt(socket, sockopt::Ipv6RecvErr, &true)
    };
    is_set.map_err(io::Error::from)
}

/// Takes the next error from the queue. Returns the unreachable peer, or `None` for other errors.
pub(crate) fn next(socket: &UdpSocket) -> io::Result<Option<SocketAddr>> {
    let mut octets = [0; 0];
    let mut octets = [IoSliceMut::new(&mut octets)];
    // Wildcard sockets also report the datagram's local address.
    let mut control = cmsg_space!(sock_extended_err, libc::sockaddr_in6, libc::in6_pktinfo);
    let flags = MsgFlags::MSG_ERRQUEUE | MsgFlags::MSG_DONTWAIT;
    let received =
        recvmsg::<SockaddrStorage>(socket.as_raw_fd(), &mut octets, Some(&mut control), flags)?;
    let mut messages = received.cmsgs()?;
    let is_unreachable = messages.any(|message| {
        matches!(&message, ControlMessageOwned::Ipv4RecvErr(error, _) if is_unreachable_v4(error))
            || matches!(&message, ControlMessageOwned::Ipv6RecvErr(error, _) if is_unreachable_v6(error))
    });
    Ok(received.address.filter(|_| is_unreachable).and_then(peer))
}

fn is_unreachable_v4(error: &sock_extended_err) -> bool {
    error.ee_origin == libc::SO_EE_ORIGIN_ICMP
        && error.ee_type == UNREACHABLE
        && error.ee_code != FRAGMENTATION_NEEDED
}

fn is_unreachable_v6(error: &sock_extended_err) -> bool {
    error.ee_origin == libc::SO_EE_ORIGIN_ICMP6 && error.ee_type == UNREACHABLE_V6
}

/// Converts the address of the peer.
pub(crate) fn peer(address: SockaddrStorage) -> Option<SocketAddr> {
    let v4 = address
        .as_sockaddr_in()
        .map(|to| SocketAddr::from((to.ip(), to.port())));
    v4.or_else(|| {
        let to = address.as_sockaddr_in6()?;
        Some(SocketAddr::from((to.ip(), to.port())))
    })
}
