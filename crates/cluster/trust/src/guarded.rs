//! A connection that ends when its peer is no longer accepted.

use std::future::pending;
use std::io::{self, ErrorKind};
use std::pin::Pin;
use std::sync::Arc;
use std::task::{Context, Poll};
use std::time::Duration;

use futures::FutureExt as _;
use futures::future::BoxFuture;
use tokio::io::{AsyncRead, AsyncWrite, ReadBuf};
use tokio::sync::watch;
use tokio::time::sleep;
use tonic::transport::server::Connected;

use crate::peer::Peer;
use crate::state::{PeerStatus, State};

/// How long the connection of a refused peer stays open. It carries no more requests, but the last answers must arrive:
/// a node learns over it that it has been removed.
const CLOSE_DELAY: Duration = Duration::from_millis(500);

/// A stream whose reads fail once a future has resolved. HTTP/2 always waits for a read, so it notices that at once.
pub struct Guarded<S, I = ()> {
    stream: S,
    /// The data that a server adds to each request of the connection.
    info: I,
    /// `None` after it has resolved.
    end: Option<BoxFuture<'static, ()>>,
}

impl<S, I> Guarded<S, I> {
    pub(crate) fn new(stream: S, info: I, end: impl Future<Output = ()> + Send + 'static) -> Self {
        Self {
            stream,
            info,
            end: Some(end.boxed()),
        }
    }
}

/// Resolves shortly after a peer is refused.
pub(crate) async fn refusal_of(peer: Arc<Peer>, mut state: watch::Receiver<State>) {
    let is_refused = |state: &State| matches!(state.peer_status(&peer), PeerStatus::Refused(_));
    while state.wait_for(is_refused).await.is_ok() {
        sleep(CLOSE_DELAY).await;
        // A node that is joining may have become a member meanwhile.
        if is_refused(&state.borrow()) {
            let node = peer.claims().map(|claims| claims.node);
            tracing::debug!(node, "closing the connection of a refused peer");
            return;
        }
    }
    // The node is shutting down, and closes its connections in its own order.
    pending().await
}

impl<S, I: Clone + Send + Sync + 'static> Connected for Guarded<S, I> {
    type ConnectInfo = I;

    fn connect_info(&self) -> I {
        self.info.clone()
    }
}

impl<S: AsyncRead + Unpin, I: Unpin> AsyncRead for Guarded<S, I> {
    fn poll_read(
        mut self: Pin<&mut Self>,
        context: &mut Context<'_>,
        buffer: &mut ReadBuf<'_>,
    ) -> Poll<io::Result<()>> {
        self.end.take_if(|end| end.poll_unpin(context).is_ready());
        if self.end.is_none() {
            return Poll::Ready(Err(ErrorKind::ConnectionAborted.into()));
        }
        Pin::new(&mut self.stream).poll_read(context, buffer)
    }
}

impl<S: AsyncWrite + Unpin, I: Unpin> AsyncWrite for Guarded<S, I> {
    fn poll_write(
        mut self: Pin<&mut Self>,
        context: &mut Context<'_>,
        octets: &[u8],
    ) -> Poll<io::Result<usize>> {
        Pin::new(&mut self.stream).poll_write(context, octets)
    }

    fn poll_write_vectored(
        mut self: Pin<&mut Self>,
        context: &mut Context<'_>,
        slices: &[io::IoSlice<'_>],
    ) -> Poll<io::Result<usize>> {
        Pin::new(&mut self.stream).poll_write_vectored(context, slices)
    }

    fn is_write_vectored(&self) -> bool {
        self.stream.is_write_vectored()
    }

    fn poll_flush(mut self: Pin<&mut Self>, context: &mut Context<'_>) -> Poll<io::Result<()>> {
        Pin::new(&mut self.stream).poll_flush(context)
    }

    fn poll_shutdown(mut self: Pin<&mut Self>, context: &mut Context<'_>) -> Poll<io::Result<()>> {
        Pin::new(&mut self.stream).poll_shutdown(context)
    }
}
