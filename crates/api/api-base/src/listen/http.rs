//! Accepts HTTP connections, with limits on their number and idle time.

use std::sync::Arc;
use std::time::Duration;

use axum::Router;
use futures::future::BoxFuture;
use hyper_util::rt::{TokioExecutor, TokioIo, TokioTimer};
use hyper_util::server::conn::auto;
use hyper_util::server::graceful::GracefulShutdown;
use hyper_util::service::TowerToHyperService;
use rustls::ServerConfig;
use tandem_tasks::CancellationToken;
use tandem_tcp_io::FairListener;
use tokio::task::JoinSet;
use tower_http::add_extension::AddExtension;

use super::tls::Stream;

/// The longest header of a request, in bytes. The default would let each stranger hold 400 KiB.
const MAX_HEADER_LEN: usize = 128 << 10;
/// The time limit for a request's header and for idle connections. The SDKs close idle connections earlier.
const HEADER_TIMEOUT: Duration = Duration::from_secs(60);
/// The most requests at once on one HTTP/2 connection.
const MAX_STREAMS: u32 = 128;

/// Serves until `stopping` is cancelled, then waits for requests in progress.
pub fn serve_http(
    listener: FairListener,
    app: Router,
    tls: Option<Arc<ServerConfig>>,
    stopping: CancellationToken,
) -> BoxFuture<'static, ()> {
    Box::pin(serve(listener, app, tls, stopping))
}

async fn serve(
    mut listener: FairListener,
    app: Router,
    tls: Option<Arc<ServerConfig>>,
    stopping: CancellationToken,
) {
    let graceful = GracefulShutdown::new();
    let server = server();
    let mut connections = JoinSet::new();
    loop {
        // A `JoinSet` keeps finished tasks until they are joined.
        while connections.try_join_next().is_some() {}
        let stream = tokio::select! {
            accepted = listener.accept() => accepted,
            () = stopping.cancelled() => break,
        };
        let app = AddExtension::new(app.clone(), stream.connection().clone());
        let service = TowerToHyperService::new(app);
        let server = server.clone();
        let watcher = graceful.watcher();
        let tls = tls.clone();
        // The TLS handshake is part of this task, so that a slow client delays no other.
        connections.spawn(async move {
            let stream = match Stream::accept(stream, tls.as_ref()).await {
                Ok(stream) => TokioIo::new(stream),
                Err(error) => return tracing::debug!(%error, "a TLS handshake failed"),
            };
            let connection = server.serve_connection_with_upgrades(stream, service);
            if let Err(error) = watcher.watch(connection.into_owned()).await {
                tracing::debug!(%error, "an HTTP connection was interrupted");
            }
        });
    }
    // Closed first, so that new clients are refused at once instead of waiting in the backlog.
    drop(listener);
    graceful.shutdown().await;
    while connections.join_next().await.is_some() {}
}

fn server() -> auto::Builder<TokioExecutor> {
    let mut server = auto::Builder::new(TokioExecutor::new());
    server
        .http1()
        .max_buf_size(MAX_HEADER_LEN)
        .timer(TokioTimer::new())
        .header_read_timeout(HEADER_TIMEOUT);
    server
        .http2()
        .timer(TokioTimer::new())
        .keep_alive_interval(HEADER_TIMEOUT)
        .max_concurrent_streams(MAX_STREAMS);
    server
}
