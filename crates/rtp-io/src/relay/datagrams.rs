//! Sessions of the relay port whose contents it does not interpret.

use std::net::SocketAddr;
use std::sync::Arc;

use super::seal::LONGEST_DATAGRAM;
use super::{Destination, NoSession, Relay, RelayEnd, RelaySession, RelaySide};

/// Receives the datagrams of a session. Called on the thread of the relay port; it must not block.
pub trait DatagramSink: Send + Sync + 'static {
    /// Takes an authentic datagram, which may have overtaken others. Returns `false` if it had to be dropped.
    fn datagram(&self, contents: &[u8]) -> bool;
}

/// This node's end of a session for datagrams. Dropping it ends the session.
pub struct DatagramSession(RelayEnd);

impl Relay {
    /// Opens one end of a session for datagrams. Its user has to notice if the other node falls silent.
    ///
    /// # Errors
    /// [`NoSession`].
    pub fn open_datagrams(
        &self,
        session: &RelaySession,
        side: RelaySide,
        sink: Arc<dyn DatagramSink>,
    ) -> Result<DatagramSession, NoSession> {
        let end = self.shared.begin(Destination::Sink(sink), session, side)?;
        Ok(DatagramSession(end))
    }
}

impl DatagramSession {
    /// Encrypts and sends a datagram, without waiting. One of more than 2,100 octets is dropped.
    pub fn send(&mut self, contents: &[u8]) {
        let mut space = [0; LONGEST_DATAGRAM];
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
