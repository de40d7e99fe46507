use std::io::{self, ErrorKind};
use std::pin::Pin;
use std::task::{Context, Poll};
use std::time::Duration;

use tokio::io::{AsyncRead, AsyncWrite, ReadBuf};
use tokio::net::TcpStream;
use tokio::time::{Instant, Sleep, sleep};
use tonic::transport::server::Connected;

use crate::Connection;

/// How long a new connection may stay silent.
const FIRST_OCTET_TIMEOUT: Duration = Duration::from_secs(20);
/// How long it may stay silent after that, until it is verified. Longer than the interval of HTTP/2 pings.
const IDLE_TIMEOUT: Duration = Duration::from_secs(90);

/// A TCP stream whose reads and writes fail once it is evicted, or has been silent for too long without being verified.
pub struct FairStream {
    socket: TcpStream,
    connection: Connection,
    idle: Pin<Box<Sleep>>,
}

impl FairStream {
    pub(crate) fn new(socket: TcpStream, connection: Connection) -> Self {
        Self {
            socket,
            connection,
            idle: Box::pin(sleep(FIRST_OCTET_TIMEOUT)),
        }
    }

    /// The handle with which the stream is verified.
    #[must_use]
    pub fn connection(&self) -> &Connection {
        &self.connection
    }

    fn open_socket(&mut self, context: &Context<'_>) -> io::Result<Pin<&mut TcpStream>> {
        match self.connection.is_evicted(context.waker()) {
            true => Err(ErrorKind::ConnectionAborted.into()),
            false => Ok(Pin::new(&mut self.socket)),
        }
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
        let read = self.open_socket(context)?.poll_read(context, buffer);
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
        mut self: Pin<&mut Self>,
        context: &mut Context<'_>,
        octets: &[u8],
    ) -> Poll<io::Result<usize>> {
        self.open_socket(context)?.poll_write(context, octets)
    }

    fn poll_write_vectored(
        mut self: Pin<&mut Self>,
        context: &mut Context<'_>,
        slices: &[io::IoSlice<'_>],
    ) -> Poll<io::Result<usize>> {
        self.open_socket(context)?
            .poll_write_vectored(context, slices)
    }

    fn is_write_vectored(&self) -> bool {
        self.socket.is_write_vectored()
    }

    fn poll_flush(mut self: Pin<&mut Self>, context: &mut Context<'_>) -> Poll<io::Result<()>> {
        self.open_socket(context)?.poll_flush(context)
    }

    fn poll_shutdown(mut self: Pin<&mut Self>, context: &mut Context<'_>) -> Poll<io::Result<()>> {
        Pin::new(&mut self.socket).poll_shutdown(context)
    }
}
