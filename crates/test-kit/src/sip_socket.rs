//! A UDP socket for SIP messages that a test writes by hand.

use std::collections::BTreeSet;
use std::io;
use std::net::{IpAddr, Ipv4Addr, SocketAddr, UdpSocket};
use std::sync::Mutex;
use std::time::{Duration, Instant};

use bytes::Bytes;
use tandem_sip_proto::{Limits, Message};

use crate::TIMEOUT;

/// Longer than any message that a test receives over UDP.
const MAX_DATAGRAM_LEN: usize = 8192;
const MAX_BIND_ATTEMPTS: usize = 10_000;

/// The ports of all sockets that this process has made, also of the closed ones.
static USED_PORTS: Mutex<BTreeSet<u16>> = Mutex::new(BTreeSet::new());

/// Sends any octets, and waits for SIP messages.
///
/// It has no transactions: it retransmits nothing, and returns a retransmission like any other message. Unless a method
/// says otherwise, it panics after [`TIMEOUT`], and on a datagram that is not SIP.
pub struct SipSocket {
    socket: UdpSocket,
}

impl SipSocket {
    /// Binds a free port of 127.0.0.1.
    pub fn localhost() -> Self {
        Self::bind(Ipv4Addr::LOCALHOST)
    }

    /// Binds a free port of this address, which no earlier socket has had.
    ///
    /// Tests make Call-IDs and branches from the port. If it were used again, a node would take a new request for a
    /// retransmission, and the new socket would get the responses of the old one.
    pub fn bind(host: impl Into<IpAddr>) -> Self {
        let host = host.into();
        let is_usable = |socket: &UdpSocket| {
            let port = socket.local_addr().expect("an address").port();
            // A node refuses a trunk with the port number of its API. Linux gives odd ports to TCP listeners.
            port.is_multiple_of(2) && USED_PORTS.lock().expect("no panic").insert(port)
        };
        let socket = (0..MAX_BIND_ATTEMPTS)
            .map(|_| UdpSocket::bind((host, 0)).expect("a socket"))
            .find(is_usable)
            .expect("an unused port");
        Self { socket }
    }

    /// Returns its own address.
    pub fn address(&self) -> SocketAddr {
        self.socket.local_addr().expect("an address")
    }

    /// Makes the kernel drop datagrams from any other address.
    pub fn connect(&self, peer: SocketAddr) {
        self.socket.connect(peer).expect("a route");
    }

    /// Sends one datagram.
    #[track_caller]
    pub fn send(&self, octets: impl AsRef<[u8]>, to: SocketAddr) {
        self.socket
            .send_to(octets.as_ref(), to)
            .expect("loopback takes it");
    }

    /// Waits for a message that `is_wanted` accepts, and drops those before it.
    #[track_caller]
    pub fn expect(&self, what: &str, is_wanted: impl Fn(&Message) -> bool) -> Message {
        let (message, _) = self.expect_with_sender(what, is_wanted);
        message
    }

    /// Like [`Self::expect`], and also returns the sender.
    #[track_caller]
    pub fn expect_with_sender(
        &self,
        what: &str,
        is_wanted: impl Fn(&Message) -> bool,
    ) -> (Message, SocketAddr) {
        let deadline = Instant::now() + TIMEOUT;
        while Instant::now() < deadline {
            let (octets, sender) = self.read_within(TIMEOUT).expect(what);
            let message = parse(octets);
            if is_wanted(&message) {
                return (message, sender);
            }
        }
        panic!("{what} never came");
    }

    /// Waits for the next message, and returns it with its sender.
    #[track_caller]
    pub fn receive(&self) -> (Message, SocketAddr) {
        self.expect_with_sender("a message", |_| true)
    }

    /// Like [`Self::receive`], but returns `None` after `timeout`.
    pub fn receive_within(&self, timeout: Duration) -> Option<(Message, SocketAddr)> {
        let (octets, sender) = self.read_within(timeout).ok()?;
        Some((parse(octets), sender))
    }

    /// Waits for the next datagram, and returns `None` if it is not SIP, such as a keep-alive.
    #[track_caller]
    pub fn receive_if_sip(&self) -> Option<Message> {
        Message::parse(self.receive_datagram(), &Limits::default()).ok()
    }

    /// Waits for the next datagram, whatever it contains.
    #[track_caller]
    pub fn receive_datagram(&self) -> Bytes {
        let (octets, _) = self.read_within(TIMEOUT).expect("a datagram");
        octets
    }

    /// Returns a datagram that has already arrived, whatever it contains, with its sender.
    pub fn try_receive_datagram(&self) -> Option<(Bytes, SocketAddr)> {
        self.socket.set_nonblocking(true).expect("a socket");
        self.read().ok()
    }

    fn read_within(&self, timeout: Duration) -> io::Result<(Bytes, SocketAddr)> {
        self.socket.set_nonblocking(false)?;
        self.socket.set_read_timeout(Some(timeout))?;
        self.read()
    }

    fn read(&self) -> io::Result<(Bytes, SocketAddr)> {
        let mut buffer = [0; MAX_DATAGRAM_LEN];
        let (length, sender) = self.socket.recv_from(&mut buffer)?;
        Ok((Bytes::copy_from_slice(&buffer[..length]), sender))
    }
}

#[track_caller]
fn parse(octets: Bytes) -> Message {
    Message::parse(octets, &Limits::default()).expect("the sender speaks SIP")
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn port_of_a_closed_socket_is_not_used_again() {
        // The kernel chooses at random among 28,000 ports, so it repeats about 18 of these.
        let ports = (0..1000).map(|_| SipSocket::localhost().address().port());
        assert_eq!(ports.collect::<BTreeSet<_>>().len(), 1000);
    }
}
