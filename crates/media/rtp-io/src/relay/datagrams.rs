//! Encrypted datagrams between two nodes, over the UDP port that also relays the audio of calls. The relay does not
//! interpret their contents. `tandem-rtc-io` uses them for the tracks of WebRTC clients.

use std::net::SocketAddr;

use super::RelayEnd;
use super::seal::MAX_DATAGRAM_LEN;

/// Receives the datagrams of a session. Called on the thread of the relay port; it must not block.
pub trait DatagramSink: Send + Sync + 'static {
    /// Takes an authentic datagram, which may have overtaken others. Returns `false` if it had to be dropped.
    fn datagram(&self, contents: &[u8]) -> bool;
}

/// This node's end of a session for datagrams. Dropping it ends the session.
pub struct DatagramSession(RelayEnd);

impl DatagramSession {
    pub(crate) fn new(end: RelayEnd) -> Self {
        Self(end)
    }

    /// Encrypts and sends a datagram, without waiting. One of more than 2,100 octets is dropped.
    pub fn send(&mut self, contents: &[u8]) {
        let mut space = [0; MAX_DATAGRAM_LEN];
        if let Some(packet) = self.0.sealer.seal_parts(&[contents], &mut space) {
            self.0.transmit(packet);
        }
    }

    /// The relay address of the other node.
    #[must_use]
    pub fn peer(&self) -> SocketAddr {
        self.0.peer
    }
}
