//! Connections for the clients of `hyper-util` and `tonic`.

use std::io;
use std::task::{Context, Poll};

use futures::future::{BoxFuture, ok};
use http::Uri;
use hyper_util::client::legacy::connect::{Connected, Connection};
use hyper_util::rt::TokioIo;
use tokio::net::TcpStream;

use crate::ChosenBy;
use crate::connection::Server;
use crate::socket::WatchedStream;

/// Replaces `HttpConnector`, which waits for one address after the other. It checks no network, so it is only for URLs of
/// the operator.
#[derive(Clone, Copy, Debug)]
pub enum OperatorConnector {
    /// Looks names up like every other request of a node.
    Node,
    /// Asks the system's resolver, like the other programs on the operator's computer.
    CommandLine,
}

impl tower::Service<Uri> for OperatorConnector {
    type Response = TokioIo<WatchedStream<TcpStream>>;
    type Error = io::Error;
    type Future = BoxFuture<'static, io::Result<Self::Response>>;

    fn poll_ready(&mut self, _: &mut Context<'_>) -> Poll<io::Result<()>> {
        Poll::Ready(Ok(()))
    }

    fn call(&mut self, url: Uri) -> Self::Future {
        let connector = *self;
        Box::pin(async move {
            let server = Server::of(&url, ChosenBy::Operator)?;
            let connected = match connector {
                Self::Node => tandem_dns::connect(server.addresses().await?, ok).await?,
                Self::CommandLine => {
                    let target = format!("{}:{}", url.host().unwrap_or_default(), server.port());
                    tandem_dns::connect_by_system_resolver(&target).await?
                }
            };
            Ok(TokioIo::new(WatchedStream::new(
                connected.stream,
                connected.server,
            )))
        })
    }
}

impl Connection for WatchedStream<TcpStream> {
    fn connected(&self) -> Connected {
        Connected::new()
    }
}
