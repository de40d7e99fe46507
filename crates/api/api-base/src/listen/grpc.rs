//! Accepts gRPC connections.

use std::sync::Arc;

use futures::future::BoxFuture;
use rustls::ServerConfig;
use tandem_tcp_io::FairListener;
use tokio::sync::{mpsc, watch};
use tokio_stream::wrappers::ReceiverStream;
use tonic::transport::server::Router as GrpcRouter;

use super::tls::accept_all;
use crate::shutdown::until;

/// The most accepted connections that wait for the gRPC server.
const MAX_ACCEPTED: usize = 32;

/// Serves until `stopped` is set, then waits for requests in progress.
pub fn serve_grpc(
    listener: FairListener,
    tls: Option<Arc<ServerConfig>>,
    server: GrpcRouter,
    stopped: watch::Receiver<bool>,
) -> BoxFuture<'static, ()> {
    Box::pin(async move {
        let (accepted, incoming) = mpsc::channel(MAX_ACCEPTED);
        let accepting = accept_all(listener, tls, accepted, stopped.clone());
        let incoming = ReceiverStream::new(incoming);
        let served = server.serve_with_incoming_shutdown(incoming, until(stopped));
        if let (_, Err(error)) = tokio::join!(accepting, served) {
            tracing::error!(%error, "the gRPC server failed");
        }
    })
}
