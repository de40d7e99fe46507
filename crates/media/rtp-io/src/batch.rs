//! Sends and receives many packets in a row: with one system call if they have the same socket.

use std::io::{IoSlice, IoSliceMut};
use std::net::{SocketAddr, UdpSocket};
use std::ops::Range;
use std::os::fd::AsRawFd;
use std::sync::{Arc, Mutex, MutexGuard};

use nix::sys::socket::{
    MsgFlags, MultiHeaders, SockaddrIn, SockaddrIn6, SockaddrLike, recvmmsg, sendmmsg,
};
use tandem_tasks::lock;

use crate::rtp_socket::RtpSocket;

/// Packets in a batch at most.
pub const BATCH: usize = 128;

/// The unsent packets of a media thread. Each of its calls has a clone; the lock is never contended.
#[derive(Clone, Default)]
pub(crate) struct SendBatch(Arc<Mutex<Unsent>>);

#[derive(Default)]
struct Unsent {
    packets: Packets,
    /// Consecutive `packets` that have the same socket.
    runs: Vec<(Arc<RtpSocket>, Range<usize>)>,
}

impl SendBatch {
    /// Adds a packet, and sends the batch if it is full.
    pub(crate) fn push(&self, socket: &Arc<RtpSocket>, packet: &[u8], to: SocketAddr) {
        let mut unsent = self.locked();
        let number = unsent.packets.len();
        unsent.packets.push(packet, to);
        match unsent.runs.last_mut() {
            Some((last, run)) if Arc::ptr_eq(last, socket) => run.end += 1,
            Some(_) | None => unsent.runs.push((Arc::clone(socket), number..number + 1)),
        }
        if unsent.packets.len() == BATCH {
            unsent.send();
        }
    }

    pub(crate) fn flush(&self) {
        self.locked().send();
    }

    fn locked(&self) -> MutexGuard<'_, Unsent> {
        lock(&self.0)
    }
}

impl Unsent {
    fn send(&mut self) {
        for (socket, run) in self.runs.drain(..) {
            self.packets
                .send(run, &socket.udp, socket.address.is_ipv4());
        }
        self.packets.clear();
    }
}

/// A socket that sends its packets in batches.
pub struct BatchSender {
    socket: UdpSocket,
    is_ipv4: bool,
    packets: Packets,
}

impl BatchSender {
    /// The socket must not block.
    #[must_use]
    pub fn new(socket: UdpSocket) -> Self {
        Self {
            is_ipv4: socket.local_addr().is_ok_and(|own| own.is_ipv4()),
            socket,
            packets: Packets::default(),
        }
    }

    /// Adds a packet for an address of the socket's family, and sends the batch if it is full.
    pub fn push(&mut self, packet: &[u8], to: SocketAddr) {
        self.packets.push(packet, to);
        if self.packets.len() == BATCH {
            self.flush();
        }
    }

    /// Sends the waiting packets. Those that the kernel refuses are lost.
    pub fn flush(&mut self) {
        let all = 0..self.packets.len();
        self.packets.send(all, &self.socket, self.is_ipv4);
        self.packets.clear();
    }
}

/// Outgoing packets in one buffer.
#[derive(Default)]
struct Packets {
    octets: Vec<u8>,
    /// Each packet's part of `octets`, and its destination.
    parts: Vec<(Range<usize>, SocketAddr)>,
}

impl Packets {
    fn len(&self) -> usize {
        self.parts.len()
    }

    fn push(&mut self, packet: &[u8], to: SocketAddr) {
        let start = self.octets.len();
        self.octets.extend_from_slice(packet);
        self.parts.push((start..self.octets.len(), to));
    }

    /// Sends the packets with these indices. Those that the kernel refuses are lost; a peer that is gone times out.
    fn send(&self, indices: Range<usize>, socket: &UdpSocket, is_ipv4: bool) {
        match &self.parts[indices] {
            [] => {}
            [(part, to)] => drop(socket.send_to(&self.octets[part.clone()], to)),
            parts if is_ipv4 => send_many::<SockaddrIn>(socket, &self.octets, parts),
            parts => send_many::<SockaddrIn6>(socket, &self.octets, parts),
        }
    }

    fn clear(&mut self) {
        self.octets.clear();
        self.parts.clear();
    }
}

fn send_many<A: Address>(
    socket: &UdpSocket,
    octets: &[u8],
    packets: &[(Range<usize>, SocketAddr)],
) {
    let (slices, addresses): (Vec<_>, Vec<_>) = packets
        .iter()
        .map(|(part, to)| ([IoSlice::new(&octets[part.clone()])], A::of(*to)))
        .unzip();
    let mut headers = MultiHeaders::preallocate(packets.len(), None);
    let mut next = 0;
    while next < packets.len() {
        let sent = sendmmsg(
            socket.as_raw_fd(),
            &mut headers,
            &slices[next..],
            &addresses[next..],
            [],
            MsgFlags::empty(),
        );
        // The kernel stops at a packet that it refuses, which must not hold up those of other calls.
        next += sent.map_or(0, Iterator::count).max(1);
    }
}

/// Packets from one socket, cut to `MAX_LEN` octets. The buffers are allocated on first use.
#[derive(Default)]
pub struct ReceiveBatch<const MAX_LEN: usize> {
    buffers: Vec<[u8; MAX_LEN]>,
    /// The length and source of each packet.
    received: Vec<(usize, Option<SocketAddr>)>,
}

impl<const MAX_LEN: usize> ReceiveBatch<MAX_LEN> {
    /// Replaces the packets by up to [`BATCH`] new ones. Returns their number.
    pub fn receive(&mut self, socket: &UdpSocket, is_ipv4: bool) -> usize {
        if is_ipv4 {
            self.receive_from::<SockaddrIn>(socket)
        } else {
            self.receive_from::<SockaddrIn6>(socket)
        }
    }

    fn receive_from<A: Address>(&mut self, socket: &UdpSocket) -> usize {
        self.buffers.resize(BATCH, [0; MAX_LEN]);
        let mut slices: Vec<_> = self
            .buffers
            .iter_mut()
            .map(|buffer| [IoSliceMut::new(buffer)])
            .collect();
        let mut headers = MultiHeaders::preallocate(BATCH, None);
        self.received.clear();
        if let Ok(packets) = recvmmsg(
            socket.as_raw_fd(),
            &mut headers,
            &mut slices,
            MsgFlags::empty(),
            None,
        ) {
            self.received
                .extend(packets.map(|packet| (packet.bytes, packet.address.map(A::into))));
        }
        self.received.len()
    }

    /// The packets of the last [`Self::receive`], each with its source.
    pub fn packets(&mut self) -> impl Iterator<Item = (&mut [u8], SocketAddr)> {
        let packets = self.buffers.iter_mut().zip(&self.received);
        packets.filter_map(|(buffer, &(length, source))| Some((buffer.get_mut(..length)?, source?)))
    }
}

/// The kernel's address for one IP family. The type that fits any family, `SockaddrStorage`, would take as much of the
/// processor's cache as the packet itself.
trait Address: SockaddrLike + Copy + Into<SocketAddr> {
    /// `None` for the other family.
    fn of(address: SocketAddr) -> Option<Self>;
}

impl Address for SockaddrIn {
    fn of(address: SocketAddr) -> Option<Self> {
        match address {
            SocketAddr::V4(address) => Some(address.into()),
            SocketAddr::V6(_) => None,
        }
    }
}

impl Address for SockaddrIn6 {
    fn of(address: SocketAddr) -> Option<Self> {
        match address {
            SocketAddr::V4(_) => None,
            SocketAddr::V6(address) => Some(address.into()),
        }
    }
}

#[cfg(test)]
mod tests {
    use std::time::Duration;

    use super::*;

    #[test]
    fn refused_packet_does_not_stop_the_batch() {
        let no_port = SocketAddr::from(([127, 0, 0, 1], 0));
        let socket = Arc::new(RtpSocket::bind(no_port, 0).expect("a socket"));
        let peer = UdpSocket::bind(no_port).expect("a socket");
        peer.set_read_timeout(Some(Duration::from_secs(60)))
            .expect("a socket");
        let batch = SendBatch::default();
        let address = peer.local_addr().expect("bound");
        for (number, to) in (0..).zip([no_port, address, no_port, address]) {
            batch.push(&socket, &[number], to);
        }
        batch.flush();
        for number in [1, 3] {
            let mut packet = [0];
            peer.recv(&mut packet).expect("a packet");
            assert_eq!(packet, [number]);
        }
    }
}
