use std::io::{self, Read, Write as _};
use std::sync::Arc;

use rustls::{Connection, ServerConfig, ServerConnection};

/// The most octets that wait for the end of a handshake. More close the connection.
const WAITING_BOUND: usize = 2 << 20;

/// A TLS session on a TCP connection.
pub(crate) struct TlsLayer(Box<Connection>);

impl TlsLayer {
    pub(super) fn new(mut tls: Connection) -> Self {
        // Encrypted octets do not wait here but in the connection, which has its own limit.
        tls.set_buffer_limit(Some(WAITING_BOUND));
        Self(Box::new(tls))
    }

    /// Creates the session for an accepted connection.
    pub(crate) fn accepted(server: &Arc<ServerConfig>) -> io::Result<Self> {
        let tls = ServerConnection::new(Arc::clone(server)).map_err(io::Error::other)?;
        Ok(Self::new(tls.into()))
    }

    pub(crate) fn is_handshaking(&self) -> bool {
        self.0.is_handshaking()
    }

    /// Decrypts buffered octets, and with `may_fetch` also reads from the stream. Replies of the TLS protocol are added
    /// to `unsent`. `Ok(0)`: the peer has closed the session. `WouldBlock`: nothing to read.
    pub(crate) fn read(
        &mut self,
        stream: &mut dyn Read,
        chunk: &mut [u8],
        may_fetch: bool,
        unsent: &mut Vec<u8>,
    ) -> io::Result<usize> {
        loop {
            match self.0.reader().read(chunk) {
                Err(error) if error.kind() == io::ErrorKind::WouldBlock && may_fetch => {}
                other => return other,
            }
            if self.0.read_tls(stream)? == 0 {
                return Ok(0);
            }
            // The output is taken even after an error, because it has the alert that tells the peer why.
            let processed = self.0.process_new_packets();
            self.drain(unsent)?;
            if let Err(error) = processed {
                tracing::debug!(%error, "a TLS connection was rejected");
                // Only our own handshakes have their cause reported, or any stranger could fill the log.
                return Err(match *self.0 {
                    Connection::Client(_) => io::Error::new(io::ErrorKind::InvalidData, error),
                    Connection::Server(_) => io::ErrorKind::InvalidData.into(),
                });
            }
        }
    }

    /// Encrypts octets and adds them to `unsent`. During the handshake they wait in the session.
    pub(crate) fn write(&mut self, octets: &[u8], unsent: &mut Vec<u8>) -> io::Result<()> {
        self.0.writer().write_all(octets)?;
        self.drain(unsent)
    }

    /// Sends a close notification (RFC 8446 §6.1).
    pub(crate) fn finish(&mut self, unsent: &mut Vec<u8>) -> io::Result<()> {
        self.0.send_close_notify();
        self.drain(unsent)
    }

    /// Moves the session's encrypted output to `unsent`.
    pub(crate) fn drain(&mut self, unsent: &mut Vec<u8>) -> io::Result<()> {
        while self.0.wants_write() {
            self.0.write_tls(unsent)?;
        }
        Ok(())
    }
}
