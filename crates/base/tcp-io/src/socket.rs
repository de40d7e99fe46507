use std::io::{self, ErrorKind};
use std::pin::Pin;
use std::sync::{Mutex, MutexGuard};
use std::task::{Context, Poll};

use futures::task::AtomicWaker;
use tandem_tasks::lock;
use tokio::net::TcpStream;

/// A socket that the listener can close while another task uses it.
pub(crate) struct Socket {
    stream: Mutex<Option<TcpStream>>,
    /// Wakes the task that last polled the socket.
    user: AtomicWaker,
}

impl Socket {
    pub(crate) fn new(stream: TcpStream) -> Self {
        Self {
            stream: Mutex::new(Some(stream)),
            user: AtomicWaker::new(),
        }
    }

    /// Frees the file descriptor at once, and wakes the task that uses the socket.
    pub(crate) fn close(&self) {
        *self.stream() = None;
        self.user.wake();
    }

    /// Polls an operation, which fails if the socket is closed.
    pub(crate) fn poll<T>(
        &self,
        context: &mut Context<'_>,
        operation: impl FnOnce(Pin<&mut TcpStream>, &mut Context<'_>) -> Poll<io::Result<T>>,
    ) -> Poll<io::Result<T>> {
        self.user.register(context.waker());
        match self.stream().as_mut() {
            Some(stream) => operation(Pin::new(stream), context),
            None => Poll::Ready(Err(ErrorKind::ConnectionAborted.into())),
        }
    }

    fn stream(&self) -> MutexGuard<'_, Option<TcpStream>> {
        lock(&self.stream)
    }
}
