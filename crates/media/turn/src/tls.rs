//! TURN over TLS: one task accepts, and each connection has a task of its own.

use std::net::SocketAddr;
use std::sync::Arc;

use bytes::BytesMut;
use tandem_tasks::CancellationToken;
use tandem_tcp_io::{FairListener, FairStream};
use tokio::io::{AsyncRead, AsyncReadExt, AsyncWrite, AsyncWriteExt};
use tokio::task::JoinSet;
use tokio::time::{Instant, sleep_until, timeout};
use tokio_rustls::TlsAcceptor;

use crate::Refusal;
use crate::client::Client;
use crate::frame::{MAX_MESSAGE_LEN, split_message};
use crate::quota::Quota;
use crate::shared::Shared;

/// Serves the port until `stopping` is cancelled.
pub(crate) async fn listen(
    mut listener: FairListener,
    acceptor: TlsAcceptor,
    shared: Arc<Shared>,
    stopping: CancellationToken,
) {
    let quota = Quota::new(
        shared.limits.connections,
        shared.limits.connections_per_network,
    );
    let mut tasks = JoinSet::new();
    loop {
        let stream = tokio::select! {
            () = stopping.cancelled() => break,
            Some(ended) = tasks.join_next() => {
                if let Err(error) = ended {
                    tracing::error!(%error, "the task of a TURN connection failed");
                }
                continue;
            }
            accepted = listener.accept() => accepted,
        };
        let address = stream.connection().peer();
        let Some(permit) = quota.acquire(stream.connection().source()) else {
            shared.refusals.add(Refusal::ConnectionLimit);
            continue;
        };
        let acceptor = acceptor.clone();
        let shared = Arc::clone(&shared);
        tasks.spawn(async move {
            if let Err(refusal) = handshake_and_serve(stream, &acceptor, address, &shared).await {
                tracing::debug!(reason = refusal.label(), "a TURN connection was closed");
                shared.refusals.add(refusal);
            }
            drop(permit);
        });
    }
    tasks.shutdown().await;
}

async fn handshake_and_serve(
    stream: FairStream,
    acceptor: &TlsAcceptor,
    address: SocketAddr,
    shared: &Arc<Shared>,
) -> Result<(), Refusal> {
    let connection = stream.connection().clone();
    let stream = timeout(shared.limits.handshake_timeout, acceptor.accept(stream))
        .await
        .map_err(|_| Refusal::Timeout)?
        .map_err(|_| Refusal::Handshake)?;
    // An allocation proves the client's credentials, so its connection then counts as verified at the listener.
    serve(stream, address, shared, || connection.verify()).await
}

/// Serves a client until it disconnects, or its allocation is deleted or expires.
pub(crate) async fn serve(
    mut stream: impl AsyncRead + AsyncWrite + Unpin,
    address: SocketAddr,
    shared: &Arc<Shared>,
    while_allocated: impl Fn(),
) -> Result<(), Refusal> {
    let mut client = Client::new(address, Arc::clone(shared));
    let mut buffer = BytesMut::with_capacity(MAX_MESSAGE_LEN);
    // A connection without an allocation has proved no credentials, so it may hold its place only briefly.
    let allocate_by = Instant::now() + shared.limits.allocate_timeout;
    loop {
        let expires_at = client.expires_at();
        if expires_at.is_some() {
            while_allocated();
        }
        let message = tokio::select! {
            () = sleep_until(expires_at.unwrap_or(allocate_by)) => return match expires_at {
                Some(_) => Ok(()),
                None => Err(Refusal::Timeout),
            },
            message = read_message(&mut stream, &mut buffer) => match message? {
                Some(message) => client.receive(&message).await,
                None => return Ok(()),
            },
            message = client.next_relayed() => match message {
                Some(message) => Some(message),
                None => return Ok(()),
            },
        };
        let Some(message) = message else { continue };
        let write = async {
            stream.write_all(&message).await?;
            stream.flush().await
        };
        let written = timeout(shared.limits.write_timeout, write)
            .await
            .map_err(|_| Refusal::Timeout)?;
        let is_deleted = expires_at.is_some() && client.expires_at().is_none();
        if written.is_err() || is_deleted {
            return Ok(());
        }
    }
}

/// `None` when the connection has ended. Cancel safe: an incomplete message stays in `buffer`.
pub(crate) async fn read_message(
    stream: &mut (impl AsyncRead + Unpin),
    buffer: &mut BytesMut,
) -> Result<Option<BytesMut>, Refusal> {
    loop {
        if let Some(message) = split_message(buffer)? {
            return Ok(Some(message));
        }
        if let Ok(0) | Err(_) = stream.read_buf(buffer).await {
            return Ok(None);
        }
    }
}
