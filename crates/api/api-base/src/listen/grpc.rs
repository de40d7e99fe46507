//! Accepts gRPC connections.

use std::sync::Arc;

use futures::future::BoxFuture;
use rustls::ServerConfig;
use tandem_tasks::CancellationToken;
use tandem_tcp_io::FairListener;
use tokio::sync::mpsc;
use tokio_stream::wrappers::ReceiverStream;
use tonic::transport::server::Router as GrpcRouter;

use super::tls::accept_all;

/// The most accepted connections that wait for the gRPC server.
const MAX_ACCEPTED: usize = 32;

/// Serves until `stopping` is cancelled, then waits for requests in progress.
pub fn serve_grpc(
    listener: FairListener,
    tls: Option<Arc<ServerConfig>>,
    server: GrpcRouter,
    stopping: CancellationToken,
) -> BoxFuture<'static, ()> {
    Box::pin(async move {
        let (accepted, incoming) = mpsc::channel(MAX_ACCEPTED);
        let accepting = accept_all(listener, tls, accepted, stopping.clone());
        let incoming = ReceiverStream::new(incoming);
        let served = server.serve_with_incoming_shutdown(incoming, stopping.cancelled_owned());
        if let (_, Err(error)) = tokio::join!(accepting, served) {
            tracing::error!(%error, "the gRPC server failed");
        }
    })
}
