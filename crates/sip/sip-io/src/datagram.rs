//! Sends datagrams from their local address, because a wildcard socket has many.

use std::io::{self, IoSlice};
use std::net::{IpAddr, SocketAddr, UdpSocket};
use std::os::fd::AsRawFd as _;

use nix::sys::socket::{
    ControlMessage, MsgFlags, MultiHeaders, SockaddrStorage, sendmmsg, sendmsg, setsockopt, sockopt,
};
use nix::{cmsg_space, libc};
use tandem_sip_proto::Transmit;

/// Makes the kernel report the local address of each datagram.
pub(crate) fn report_local(socket: &UdpSocket, is_ipv4: bool) -> io::Result<()> {
    if is_ipv4 {
        setsockopt(socket, sockopt::Ipv4PacketInfo, &true)?;
    } else {
        setsockopt(socket, sockopt::Ipv6RecvPacketInfo, &true)?;
    }
    Ok(())
}

/// Sends from a socket bound to `bound`. If that is a wildcard, `local` is the source address.
pub(crate) fn send(
    socket: &UdpSocket,
    bound: IpAddr,
    local: IpAddr,
    octets: &[u8],
    to: SocketAddr,
) -> io::Result<()> {
    match send_only_from(socket, bound, local, octets, to) {
        // This host no longer has the address: let the kernel choose another.
        Err(error) if bound.is_unspecified() && is_bad_source_address(&error) => {
            socket.send_to(octets, to).map(drop)
        }
        sent => sent,
    }
}

/// Like [`send`], but fails if this host does not have `local`.
pub(crate) fn send_only_from(
    socket: &UdpSocket,
    bound: IpAddr,
    local: IpAddr,
    octets: &[u8],
    to: SocketAddr,
) -> io::Result<()> {
    with_source(bound, local, |source| match source {
        Some(source) => send_with(socket, source, octets, to),
        None => socket.send_to(octets, to).map(drop),
    })
}

/// Like [`send`] for several datagrams, in one system call. Returns how many were sent before the first error.
pub(crate) fn send_many(
    socket: &UdpSocket,
    bound: IpAddr,
    local: IpAddr,
    datagrams: &[Transmit],
) -> usize {
    let parts = datagrams.iter().map(|datagram| {
        (
            [IoSlice::new(&datagram.bytes)],
            Some(SockaddrStorage::from(datagram.flow.peer)),
        )
    });
    let (slices, peers): (Vec<_>, Vec<_>) = parts.unzip();
    with_source(bound, local, |source| {
        // The kernel reads the whole space, so it must fit the message exactly.
        let space = source.map(|_| match local {
            IpAddr::V4(_) => cmsg_space!(libc::in_pktinfo),
            IpAddr::V6(_) => cmsg_space!(libc::in6_pktinfo),
        });
        let mut headers = MultiHeaders::preallocate(datagrams.len(), space);
        sendmmsg(
            socket.as_raw_fd(),
            &mut headers,
            &slices,
            &peers,
            source.as_slice(),
            MsgFlags::empty(),
        )
        .map_or(0, Iterator::count)
    })
}

/// Calls `send` with the control message that chooses the source address, if the socket needs one.
fn with_source<T>(
    bound: IpAddr,
    local: IpAddr,
    send: impl FnOnce(Option<ControlMessage<'_>>) -> T,
) -> T {
    match local {
        _ if !bound.is_unspecified() => send(None),
        IpAddr::V4(ip) => send(Some(ControlMessage::Ipv4PacketInfo(&libc::in_pktinfo {
            ipi_ifindex: 0,
            ipi_spec_dst: libc::in_addr {
                s_addr: u32::from_ne_bytes(ip.octets()),
            },
            ipi_addr: libc::in_addr { s_addr: 0 },
        }))),
        IpAddr::V6(ip) => send(Some(ControlMessage::Ipv6PacketInfo(&libc::in6_pktinfo {
            ipi6_addr: libc::in6_addr {
                s6_addr: ip.octets(),
            },
            ipi6_ifindex: 0,
        }))),
    }
}

fn send_with(
    socket: &UdpSocket,
    source: ControlMessage<'_>,
    octets: &[u8],
    to: SocketAddr,
) -> io::Result<()> {
    let octets = [IoSlice::new(octets)];
    let to = SockaddrStorage::from(to);
    let flags = MsgFlags::empty();
    sendmsg(socket.as_raw_fd(), &octets, &[source], flags, Some(&to))?;
    Ok(())
}

fn is_bad_source_address(error: &io::Error) -> bool {
    matches!(
        error.kind(),
        io::ErrorKind::InvalidInput
            | io::ErrorKind::AddrNotAvailable
            | io::ErrorKind::NetworkUnreachable
    )
}

#[cfg(test)]
mod tests {
    use tandem_sip_proto::{Flow, Transport};

    use super::*;
    use crate::datagram_reader::DatagramReader;
    use crate::icmp;

    /// A wildcard socket, and a peer that only accepts datagrams from `called`.
    fn pair(any: &str, called: &str) -> (UdpSocket, UdpSocket) {
        let any: IpAddr = any.parse().expect("an address");
        let socket = UdpSocket::bind((any, 0)).expect("a socket");
        report_local(&socket, any.is_ipv4()).expect("set");
        let peer = UdpSocket::bind((called, 0)).expect("a socket");
        let port = socket.local_addr().expect("bound").port();
        peer.connect((called, port)).expect("a route");
        peer.set_read_timeout(Some(std::time::Duration::from_secs(60)))
            .expect("set");
        (socket, peer)
    }

    #[test]
    fn responses_leave_from_called_address() {
        for (any, called) in [
            ("0.0.0.0", "127.0.0.7"),
            ("0.0.0.0", "127.0.0.1"),
            ("::", "::1"),
        ] {
            let (socket, phone) = pair(any, called);
            phone.send(b"ask").expect("sent");
            let bound = socket.local_addr().expect("bound").ip();
            let mut buffer = [0; 16];
            let mut received = None;
            DatagramReader::default().read(&socket, (bound, 0).into(), |one| {
                received = Some((one.octets.len(), one.peer, one.local))
            });
            let (count, peer, local) = received.expect("it came");
            assert_eq!((count, local), (3, called.parse().expect("an address")));
            send(&socket, bound, local, b"answer", peer).expect("sent");
            assert_eq!(phone.recv(&mut buffer).expect("it came"), 6, "{called}");
            let answer = Transmit {
                flow: Flow::new(Transport::Udp, (local, 0).into(), peer),
                bytes: "more".into(),
                tracking: None,
            };
            assert_eq!(send_many(&socket, bound, local, &vec![answer; 3]), 3);
            for _ in 0..3 {
                assert_eq!(phone.recv(&mut buffer).expect("it came"), 4, "{called}");
            }
        }
    }

    #[test]
    fn icmp_errors() {
        for (any, called) in [("0.0.0.0", "127.0.0.1"), ("::", "::1")] {
            let (socket, phone) = pair(any, called);
            let to = phone.local_addr().expect("bound");
            icmp::listen(&socket, to.is_ipv4()).expect("set");
            let bound = socket.local_addr().expect("bound").ip();
            drop(phone);
            send(&socket, bound, to.ip(), b"hello", to).expect("sent");
            assert_eq!(icmp::next(&socket).expect("it is refused"), Some(to));
        }
    }

    #[test]
    fn lost_source_address() {
        let (socket, phone) = pair("0.0.0.0", "127.0.0.1");
        let lost = "192.0.2.1".parse().expect("an address");
        let bound = socket.local_addr().expect("bound").ip();
        let to = phone.local_addr().expect("bound");
        send(&socket, bound, lost, b"answer", to).expect("sent");
        assert_eq!(phone.recv(&mut [0; 16]).expect("it came"), 6);
    }
}
