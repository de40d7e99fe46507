//! The media thread, which owns the UDP port and all connections.

use std::collections::HashMap;
use std::io;
use std::net::{SocketAddr, UdpSocket};
use std::sync::mpsc::Receiver;
use std::time::{Duration, Instant};

use nix::sys::socket::{setsockopt, sockopt};
use str0m::media::{Direction, Mid};
use str0m::net::{Protocol, Receive};
use str0m::rtp::{RtpPacket, RtpWrite};
use str0m::{Event, Input, Output, Rtc};

/// The same as in Tandem. Waking for each packet would make the baseline more expensive.
const TICK: Duration = Duration::from_millis(5);
const RECEIVE_BUFFER_OCTETS: usize = 4 << 20;

pub struct Sfu {
    socket: UdpSocket,
    local: SocketAddr,
    /// Closed connections stay, because the process serves only one measurement.
    peers: Vec<Peer>,
    by_address: HashMap<SocketAddr, usize>,
    /// Packets to forward, with the index of their publisher.
    received: Vec<(usize, RtpPacket)>,
}

pub struct Peer {
    rtc: Rtc,
    room: String,
    timeout: Instant,
    /// The sections in which the client receives audio.
    sections: Vec<Mid>,
    subscriptions: Vec<Subscription>,
}

/// A destination of a peer's audio, as indices.
#[derive(Clone, Copy)]
struct Subscription {
    peer: usize,
    section: usize,
}

impl Peer {
    pub fn new(rtc: Rtc, room: String) -> Self {
        Self {
            rtc,
            room,
            timeout: Instant::now(),
            sections: Vec::new(),
            subscriptions: Vec::new(),
        }
    }
}

impl Sfu {
    pub fn new(socket: UdpSocket) -> io::Result<Self> {
        socket.set_nonblocking(true)?;
        setsockopt(&socket, sockopt::RcvBuf, &RECEIVE_BUFFER_OCTETS)?;
        Ok(Self {
            local: socket.local_addr()?,
            socket,
            peers: Vec::new(),
            by_address: HashMap::new(),
            received: Vec::new(),
        })
    }

    pub fn run(mut self, joined: &Receiver<Peer>) {
        let mut buffer = [0; 2000];
        loop {
            std::thread::sleep(TICK);
            joined.try_iter().for_each(|peer| self.add(peer));
            let now = Instant::now();
            while let Ok((length, source)) = self.socket.recv_from(&mut buffer) {
                self.receive(&buffer[..length], source, now);
                while let Some((publisher, packet)) = self.received.pop() {
                    self.forward(publisher, &packet);
                }
            }
            for index in 0..self.peers.len() {
                // Each timeout releases at most one queued packet.
                while self.peers[index].timeout <= now {
                    self.handle(index, Input::Timeout(now));
                }
            }
        }
    }

    fn add(&mut self, mut new: Peer) {
        let new_index = self.peers.len();
        for (index, peer) in self.peers.iter_mut().enumerate() {
            if peer.room == new.room {
                let section = peer.subscriptions.len();
                let new_section = new.subscriptions.len();
                peer.subscriptions.push(Subscription {
                    peer: new_index,
                    section: new_section,
                });
                new.subscriptions.push(Subscription {
                    peer: index,
                    section,
                });
            }
        }
        self.peers.push(new);
    }

    fn receive(&mut self, datagram: &[u8], source: SocketAddr, now: Instant) {
        let Ok(received) = Receive::new(Protocol::Udp, source, self.local, datagram) else {
            return;
        };
        let input = Input::Receive(now, received);
        if let Some(&index) = self.by_address.get(&source) {
            self.handle(index, input);
        } else if let Some(index) = self.peers.iter().position(|peer| peer.rtc.accepts(&input)) {
            self.by_address.insert(source, index);
            self.handle(index, input);
        }
    }

    fn forward(&mut self, publisher: usize, packet: &RtpPacket) {
        for index in 0..self.peers[publisher].subscriptions.len() {
            let subscription = self.peers[publisher].subscriptions[index];
            let peer = &mut self.peers[subscription.peer];
            if let Some(&mid) = peer.sections.get(subscription.section)
                && peer.rtc.is_connected()
                && let Some(stream) = peer.rtc.direct_api().stream_tx_by_mid(mid, None)
            {
                stream.write_rtp(RtpWrite::new(
                    packet.header.payload_type,
                    packet.seq_no,
                    packet.header.timestamp,
                    packet.timestamp,
                    packet.payload.clone(),
                ));
                peer.timeout = packet.timestamp;
            }
        }
    }

    /// Passes the input to a connection, and handles all its output.
    fn handle(&mut self, index: usize, input: Input<'_>) {
        let peer = &mut self.peers[index];
        if peer.rtc.handle_input(input).is_err() {
            peer.rtc.disconnect();
        }
        peer.timeout = loop {
            match peer.rtc.poll_output() {
                Ok(Output::Timeout(timeout)) => break timeout,
                Ok(Output::Transmit(datagram)) => {
                    // The generator reports a failure as loss.
                    let _ = self
                        .socket
                        .send_to(&datagram.contents, datagram.destination);
                }
                Ok(Output::Event(event)) => match event {
                    Event::RtpPacket(packet) => self.received.push((index, packet)),
                    Event::MediaAdded(media) if media.direction == Direction::SendOnly => {
                        peer.sections.push(media.mid)
                    }
                    Event::Closed => peer.rtc.disconnect(),
                    _ => {}
                },
                Err(_) => peer.rtc.disconnect(),
            }
        };
    }
}
