use std::io::IoSliceMut;
use std::net::{IpAddr, Ipv4Addr, Ipv6Addr, SocketAddr, UdpSocket};
use std::os::fd::AsRawFd as _;
use std::time::Instant;

use ahash::HashMap;
use bytes::Bytes;
use nix::sys::socket::{ControlMessageOwned, MsgFlags, MultiHeaders, SockaddrStorage, recvmmsg};
use nix::{cmsg_space, libc};

use crate::arrival::Clocks;
use crate::icmp::peer;

/// The most datagrams of one system call.
pub(crate) const BATCH: usize = 64;
/// The space for one datagram: the maximum of UDP, and an offset that spreads the buffers over the processor's cache.
const BUFFER_OCTETS: usize = (64 << 10) + 1088;

/// Reads datagrams in batches.
#[derive(Default)]
pub(crate) struct DatagramReader {
    /// How many datagrams were read since the event loop has last reset this count.
    pub(crate) count: usize,
    buffers: Vec<u8>,
    /// The headers for `recvmmsg`. The kernel shortens their space for addresses and control messages to the size that
    /// it has used. That size differs between sockets, so each socket has its own headers.
    headers_by_socket: HashMap<SocketAddr, MultiHeaders<SockaddrStorage>>,
}

pub(crate) struct Datagram {
    pub(crate) octets: Bytes,
    pub(crate) peer: SocketAddr,
    /// The address that the peer has sent it to.
    pub(crate) local: IpAddr,
    /// When it entered the socket's queue.
    pub(crate) arrived_at: Instant,
}

impl DatagramReader {
    /// Passes the waiting datagrams of the socket at `bound` to `handle`, at most [`BATCH`]. If more may wait, returns the
    /// arrival of the last one.
    pub(crate) fn read(
        &mut self,
        socket: &UdpSocket,
        bound: SocketAddr,
        mut handle: impl FnMut(Datagram),
    ) -> Option<Instant> {
        if self.buffers.is_empty() {
            self.buffers = vec![0; BATCH * BUFFER_OCTETS];
        }
        let control = || cmsg_space!(libc::timespec, libc::in6_pktinfo);
        let headers = self
            .headers_by_socket
            .entry(bound)
            .or_insert_with(|| MultiHeaders::preallocate(BATCH, Some(control())));
        let mut buffers = self.buffers.chunks_mut(BUFFER_OCTETS);
        let mut slices: [_; BATCH] =
            std::array::from_fn(|_| [IoSliceMut::new(buffers.next().unwrap_or_default())]);
        // An error belongs to an earlier datagram of ours. The error queue has the details.
        let all = recvmmsg(
            socket.as_raw_fd(),
            headers,
            &mut slices,
            MsgFlags::MSG_WAITFORONE,
            None,
        )
        .ok()?;
        let clocks = Clocks::read();
        let mut count = 0;
        let mut arrived_at = clocks.now;
        for received in all {
            count += 1;
            let Some(peer) = received.address.and_then(peer) else {
                continue;
            };
            let mut local = bound.ip();
            arrived_at = clocks.now;
            for message in received.cmsgs().into_iter().flatten() {
                local = local_of(&message).unwrap_or(local);
                arrived_at = clocks.arrival(&message).unwrap_or(arrived_at);
            }
            handle(Datagram {
                octets: Bytes::copy_from_slice(received.iovs().next().unwrap_or_default()),
                peer,
                local,
                arrived_at,
            });
        }
        self.count += count;
        (count == BATCH).then_some(arrived_at)
    }
}

fn local_of(message: &ControlMessageOwned) -> Option<IpAddr> {
    if let ControlMessageOwned::Ipv4PacketInfo(info) = message {
        return Some(Ipv4Addr::from(info.ipi_spec_dst.s_addr.to_ne_bytes()).into());
    }
    if let ControlMessageOwned::Ipv6PacketInfo(info) = message {
        return Some(Ipv6Addr::from(info.ipi6_addr.s6_addr).into());
    }
    None
}
