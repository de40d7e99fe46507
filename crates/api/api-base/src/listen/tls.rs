//! Connections to the HTTP and gRPC servers, with or without TLS.

use std::io;
use std::pin::Pin;
use std::sync::Arc;
use std::task::{Context, Poll};
use std::time::Duration;

use rustls::ServerConfig;
use tandem_tasks::CancellationToken;
use tandem_tcp_io::{Connection, FairListener, FairStream};
use tokio::io::{AsyncRead, AsyncWrite, ReadBuf};
use tokio::sync::mpsc;
use tokio::task::JoinSet;
use tokio_rustls::TlsAcceptor;
use tokio_rustls::server::TlsStream;
use tonic::transport::server::Connected;

/// How long a client may take for the TLS handshake.
const HANDSHAKE_TIMEOUT: Duration = Duration::from_secs(10);

/// An accepted connection.
pub(crate) enum Stream {
    Plain(FairStream),
    Secure(Box<TlsStream<FairStream>>),
}

impl Stream {
    /// Reads the header of a proxy, and performs the TLS handshake if the server uses TLS.
    pub(crate) async fn accept(
        mut stream: FairStream,
        tls: Option<&Arc<ServerConfig>>,
    ) -> io::Result<Self> {
        stream.read_proxy_header().await?;
        let Some(config) = tls else {
            return Ok(Self::Plain(stream));
        };
        let handshake = TlsAcceptor::from(Arc::clone(config)).accept(stream);
        let stream = tokio::time::timeout(HANDSHAKE_TIMEOUT, handshake).await??;
        Ok(Self::Secure(Box::new(stream)))
    }
}

/// Accepts connections for the gRPC server until `stopping` is cancelled. A slow handshake delays no other.
pub(crate) async fn accept_all(
    mut listener: FairListener,
    tls: Option<Arc<ServerConfig>>,
    accepted: mpsc::Sender<io::Result<Stream>>,
    stopping: CancellationToken,
) {
    let mut handshakes = JoinSet::new();
    loop {
        // A `JoinSet` keeps finished tasks until they are joined.
        while handshakes.try_join_next().is_some() {}
        let when_server_is_ready = async {
            // Connections that queued up here would be evicted before the server has read from them.
            drop(accepted.reserve().await);
            listener.accept().await
        };
        let next = tokio::select! {
            next = when_server_is_ready => next,
            () = stopping.cancelled() => return,
        };
        let tls = tls.clone();
        let accepted = accepted.clone();
        handshakes.spawn(async move {
            match Stream::accept(next, tls.as_ref()).await {
                // Sending fails only when the server has stopped.
                Ok(stream) => drop(accepted.send(Ok(stream)).await),
                Err(error) => tracing::debug!(%error, "a TLS handshake failed"),
            }
        });
    }
}

impl Connected for Stream {
    type ConnectInfo = Connection;

    fn connect_info(&self) -> Connection {
        match self {
            Self::Plain(stream) => stream.connect_info(),
            Self::Secure(stream) => stream.get_ref().0.connect_info(),
        }
    }
}

impl AsyncRead for Stream {
    fn poll_read(
        self: Pin<&mut Self>,
        context: &mut Context<'_>,
        buffer: &mut ReadBuf<'_>,
    ) -> Poll<io::Result<()>> {
        match self.get_mut() {
            Self::Plain(stream) => Pin::new(stream).poll_read(context, buffer),
            Self::Secure(stream) => Pin::new(stream).poll_read(context, buffer),
        }
    }
}

impl AsyncWrite for Stream {
    fn poll_write(
        self: Pin<&mut Self>,
        context: &mut Context<'_>,
        octets: &[u8],
    ) -> Poll<io::Result<usize>> {
        match self.get_mut() {
            Self::Plain(stream) => Pin::new(stream).poll_write(context, octets),
            Self::Secure(stream) => Pin::new(stream).poll_write(context, octets),
        }
    }

    fn poll_flush(self: Pin<&mut Self>, context: &mut Context<'_>) -> Poll<io::Result<()>> {
        match self.get_mut() {
            Self::Plain(stream) => Pin::new(stream).poll_flush(context),
            Self::Secure(stream) => Pin::new(stream).poll_flush(context),
        }
    }

    fn poll_shutdown(self: Pin<&mut Self>, context: &mut Context<'_>) -> Poll<io::Result<()>> {
        match self.get_mut() {
            Self::Plain(stream) => Pin::new(stream).poll_shutdown(context),
            Self::Secure(stream) => Pin::new(stream).poll_shutdown(context),
        }
    }
}
