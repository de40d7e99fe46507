//! The stream of an accepted connection. The connection is *verified* once its peer has authenticated, and *evicted*
//! when the listener closes it to make room for another one.

use std::io::{self, ErrorKind};
use std::pin::Pin;
use std::sync::Arc;
use std::task::{Context, Poll};
use std::time::Duration;

use tandem_limits::ProxyHeader;
use tokio::io::{AsyncRead, AsyncReadExt, AsyncWrite, ReadBuf};
use tokio::time::{Instant, Sleep, sleep};
use tonic::transport::server::Connected;

use crate::Connection;
use crate::socket::Socket;

/// How long a new connection may stay silent.
const FIRST_OCTET_TIMEOUT: Duration = Duration::from_secs(20);
/// How long it may stay silent after that, until it is verified. Longer than the interval of HTTP/2 pings.
const IDLE_TIMEOUT: Duration = Duration::from_secs(90);

/// A TCP stream whose reads and writes fail once it is evicted, or has been silent for too long without being verified.
pub struct FairStream {
    socket: Arc<Socket>,
    connection: Connection,
    idle: Pin<Box<Sleep>>,
    is_from_proxy: bool,
    /// Octets that were read in search of a PROXY header, and are not part of one.
    unread: Vec<u8>,
}

impl FairStream {
    pub(crate) fn new(socket: Arc<Socket>, connection: Connection, is_from_proxy: bool) -> Self {
        Self {
            socket,
            connection,
            idle: Box::pin(sleep(FIRST_OCTET_TIMEOUT)),
            is_from_proxy,
            unread: Vec::new(),
        }
    }

    /// The handle with which the stream is verified.
    #[must_use]
    pub fn connection(&self) -> &Connection {
        &self.connection
    }

    /// Takes the client's address from the PROXY header, if the peer is a trusted proxy that sends one. Call it before
    /// the first read.
    ///
    /// # Errors
    /// The connection has ended or failed.
    pub async fn read_proxy_header(&mut self) -> io::Result<()> {
        if !self.is_from_proxy {
            return Ok(());
        }
        let mut start = Vec::new();
        while ProxyHeader::parse(&start) == ProxyHeader::Incomplete {
            if self.read_buf(&mut start).await? == 0 {
                return Err(ErrorKind::UnexpectedEof.into());
            }
        }
        if let ProxyHeader::Complete { len, client } = ProxyHeader::parse(&start) {
            start.drain(..len);
            if let Some(client) = client {
                self.connection.set_client(client);
            }
        }
        self.unread = start;
        Ok(())
    }
}

impl Drop for FairStream {
    fn drop(&mut self) {
        self.connection.close();
    }
}

impl Connected for FairStream {
    type ConnectInfo = Connection;

    fn connect_info(&self) -> Connection {
        self.connection.clone()
    }
}

impl AsyncRead for FairStream {
    fn poll_read(
        mut self: Pin<&mut Self>,
        context: &mut Context<'_>,
        buffer: &mut ReadBuf<'_>,
    ) -> Poll<io::Result<()>> {
        if !self.unread.is_empty() {
            let len = self.unread.len().min(buffer.remaining());
            buffer.put_slice(self.unread.drain(..len).as_slice());
            return Poll::Ready(Ok(()));
        }
        let read = self
            .socket
            .poll(context, |socket, context| socket.poll_read(context, buffer));
        if self.connection.is_verified() {
            return read;
        }
        if read.is_pending() {
            return self
                .idle
                .as_mut()
                .poll(context)
                .map(|()| Err(ErrorKind::TimedOut.into()));
        }
        self.idle.as_mut().reset(Instant::now() + IDLE_TIMEOUT);
        read
    }
}

impl AsyncWrite for FairStream {
    fn poll_write(
        self: Pin<&mut Self>,
        context: &mut Context<'_>,
        octets: &[u8],
    ) -> Poll<io::Result<usize>> {
        self.socket.poll(context, |socket, context| {
            socket.poll_write(context, octets)
        })
    }

    fn poll_write_vectored(
        self: Pin<&mut Self>,
        context: &mut Context<'_>,
        slices: &[io::IoSlice<'_>],
    ) -> Poll<io::Result<usize>> {
        self.socket.poll(context, |socket, context| {
            socket.poll_write_vectored(context, slices)
        })
    }

    fn is_write_vectored(&self) -> bool {
        true
    }

    fn poll_flush(self: Pin<&mut Self>, context: &mut Context<'_>) -> Poll<io::Result<()>> {
        self.socket.poll(context, AsyncWrite::poll_flush)
    }

    fn poll_shutdown(self: Pin<&mut Self>, context: &mut Context<'_>) -> Poll<io::Result<()>> {
        self.socket.poll(context, AsyncWrite::poll_shutdown)
    }
}
