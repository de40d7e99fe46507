//! Streams that help to notice a silent server.

use std::io::{self, IoSlice};
use std::net::SocketAddr;
use std::pin::Pin;
use std::sync::{Arc, Mutex, Weak};
use std::task::{Context, Poll};
use std::time::Duration;

use socket2::SockRef;
use tandem_dns::ResponseWait;
use tandem_tasks::lock;
use tokio::io::{AsyncRead, AsyncWrite, ReadBuf};
use tokio::net::TcpStream;

/// A TCP connection whose options can still be changed after TLS and HTTP have taken it. A duplicate of its file descriptor
/// would do that too, but would keep the connection open.
pub(crate) struct Socket(Arc<Mutex<TcpStream>>);

/// The options of a [`Socket`].
pub(crate) struct SocketOptions(Weak<Mutex<TcpStream>>);

impl Socket {
    pub(crate) fn new(stream: TcpStream) -> (Self, SocketOptions) {
        let shared = Arc::new(Mutex::new(stream));
        let options = SocketOptions(Arc::downgrade(&shared));
        (Self(shared), options)
    }
}

impl SocketOptions {
    /// Makes the connection fail if the server's host leaves data unacknowledged for that long (RFC 5482).
    pub(crate) fn set_ack_timeout(&self, timeout: Option<Duration>) -> io::Result<()> {
        let stream = self.0.upgrade().ok_or(io::ErrorKind::NotConnected)?;
        SockRef::from(&*lock(&stream)).set_tcp_user_timeout(timeout)
    }
}

impl AsyncRead for Socket {
    fn poll_read(
        self: Pin<&mut Self>,
        cx: &mut Context<'_>,
        buffer: &mut ReadBuf<'_>,
    ) -> Poll<io::Result<()>> {
        Pin::new(&mut *lock(&self.0)).poll_read(cx, buffer)
    }
}

impl AsyncWrite for Socket {
    fn poll_write(
        self: Pin<&mut Self>,
        cx: &mut Context<'_>,
        data: &[u8],
    ) -> Poll<io::Result<usize>> {
        Pin::new(&mut *lock(&self.0)).poll_write(cx, data)
    }

    fn poll_write_vectored(
        self: Pin<&mut Self>,
        cx: &mut Context<'_>,
        data: &[IoSlice<'_>],
    ) -> Poll<io::Result<usize>> {
        Pin::new(&mut *lock(&self.0)).poll_write_vectored(cx, data)
    }

    fn is_write_vectored(&self) -> bool {
        true
    }

    fn poll_flush(self: Pin<&mut Self>, cx: &mut Context<'_>) -> Poll<io::Result<()>> {
        Pin::new(&mut *lock(&self.0)).poll_flush(cx)
    }

    fn poll_shutdown(self: Pin<&mut Self>, cx: &mut Context<'_>) -> Poll<io::Result<()>> {
        Pin::new(&mut *lock(&self.0)).poll_shutdown(cx)
    }
}

/// A stream for a library that speaks the protocol itself. If it is dropped before the server has sent a byte, the next
/// connection tries the server's other addresses first.
#[derive(Debug)]
pub struct WatchedStream<S> {
    stream: S,
    wait: ResponseWait,
}

impl<S> WatchedStream<S> {
    pub(crate) fn new(stream: S, server: SocketAddr) -> Self {
        Self {
            stream,
            wait: ResponseWait::new(server),
        }
    }
}

impl<S: AsyncRead + Unpin> AsyncRead for WatchedStream<S> {
    fn poll_read(
        mut self: Pin<&mut Self>,
        cx: &mut Context<'_>,
        buffer: &mut ReadBuf<'_>,
    ) -> Poll<io::Result<()>> {
        let before = buffer.filled().len();
        let polled = Pin::new(&mut self.stream).poll_read(cx, buffer);
        if buffer.filled().len() > before {
            self.wait.end();
        }
        polled
    }
}

impl<S: AsyncWrite + Unpin> AsyncWrite for WatchedStream<S> {
    fn poll_write(
        mut self: Pin<&mut Self>,
        cx: &mut Context<'_>,
        data: &[u8],
    ) -> Poll<io::Result<usize>> {
        Pin::new(&mut self.stream).poll_write(cx, data)
    }

    fn poll_flush(mut self: Pin<&mut Self>, cx: &mut Context<'_>) -> Poll<io::Result<()>> {
        Pin::new(&mut self.stream).poll_flush(cx)
    }

    fn poll_shutdown(mut self: Pin<&mut Self>, cx: &mut Context<'_>) -> Poll<io::Result<()>> {
        Pin::new(&mut self.stream).poll_shutdown(cx)
    }
}
