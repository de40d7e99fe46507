//! The port between nodes.

use std::io;
use std::net::SocketAddr;
use std::sync::Arc;
use std::time::Duration;

use futures::FutureExt as _;
use tandem_tasks::Spawner;
use tandem_tcp_io::{Connection, FairListener, PortLimits};
use tandem_trust::{GateLayer, is_open_to_strangers};
use tonic::body::Body;
use tonic::codegen::http;
use tonic::service::interceptor::ResponseBody;
use tonic::service::{InterceptorLayer, Routes};
use tonic::transport::Server;
use tonic::{Request, Status};
use tower::util::{MapRequestLayer, MapResponseLayer};

use crate::peers::Outdated;
use crate::{MAX_UNSENT_BYTES, Peers, Sender};

/// How long a connection may be quiet before the server pings its client. HTTP/2 pings every connection, also those that
/// only wait for a job of an agent worker, so this decides what an idle connection costs.
const PING_INTERVAL: Duration = Duration::from_secs(4);
/// How long a client may leave a ping unanswered. A node that pauses for less keeps the streams of its callers, WebRTC
/// clients and agent workers.
const PING_TIMEOUT: Duration = Duration::from_secs(8);
/// The HTTP/2 flow-control window of a connection, in bytes. It is larger than the 1 MiB of a stream, so that one slow
/// stream does not stop the others.
const CONNECTION_WINDOW: u32 = 16 << 20;
/// The most streams of one connection. Each relayed participant holds one for as long as it is in its room.
const MAX_STREAMS: u32 = 65_536;

/// A bound port for other nodes. No service on it sees a request from another cluster, or with a false sender.
pub struct PeerServer(FairListener);

/// Marks a request to a service that nodes use before they are members.
#[derive(Clone)]
struct OpenToStrangers;

/// Marks a request to a service that outdated members may still use.
#[derive(Clone)]
struct OpenToOutdated;

impl PeerServer {
    /// Binds the port.
    ///
    /// # Errors
    /// The system's error.
    pub async fn bind(address: SocketAddr) -> io::Result<Self> {
        let listener = FairListener::bind(address, "cluster", PortLimits::default()).await?;
        listener.limit_unsent(MAX_UNSENT_BYTES)?;
        Ok(Self(listener))
    }

    /// The bound address.
    #[must_use]
    pub fn address(&self) -> SocketAddr {
        self.0.address()
    }

    /// Serves until `tasks` shuts down. Requests in progress are not awaited, and their senders retry them.
    ///
    /// Connections may outlive the server, so services must hold their state as [`upgrade`](crate::upgrade) says.
    pub fn serve(self, peers: &Peers, services: Routes, tasks: &Spawner) {
        let cluster = Arc::clone(&peers.own().cluster);
        let outdated = peers.outdated();
        let check = (
            MapResponseLayer::new(boxed_body),
            MapRequestLayer::new(mark_open_service),
            InterceptorLayer::new(move |request| admit(&cluster, &outdated, request)),
        );
        let server = Server::builder()
            .http2_keepalive_interval(Some(PING_INTERVAL))
            .http2_keepalive_timeout(Some(PING_TIMEOUT))
            .initial_connection_window_size(CONNECTION_WINDOW)
            .max_concurrent_streams(MAX_STREAMS);
        let stopping = tasks.stopping().cancelled_owned();
        let serving = match peers.trust() {
            Some(trust) => server
                .layer(GateLayer(trust.clone()))
                .layer(check)
                .add_routes(services)
                .serve_with_incoming_shutdown(trust.incoming(self.0), stopping)
                .boxed(),
            None => server
                .layer(InterceptorLayer::new(protect_connection))
                .layer(check)
                .add_routes(services)
                .serve_with_incoming_shutdown(self.0.into_stream(), stopping)
                .boxed(),
        };
        tasks.spawn("server for other nodes", async move {
            if let Err(error) = serving.await {
                tracing::error!(%error, "the server for other nodes has failed");
            }
        });
    }
}

/// The gate of `tandem-trust` needs tonic's own type of body.
fn boxed_body(response: http::Response<ResponseBody<Body>>) -> http::Response<Body> {
    response.map(Body::new)
}

/// Marks requests to the services that are open to non-members, or to outdated members. `admit` cannot tell them itself, because a tonic
/// interceptor does not see the path.
fn mark_open_service(mut request: http::Request<Body>) -> http::Request<Body> {
    if is_open_to_strangers(request.uri().path()) {
        request.extensions_mut().insert(OpenToStrangers);
    }
    let path = request.uri().path();
    if path.starts_with("/tandem.raft.v1.") || path.starts_with("/tandem.internal.v1.Nodes/") {
        request.extensions_mut().insert(OpenToOutdated);
    }
    request
}

fn admit(cluster: &str, outdated: &Outdated, request: Request<()>) -> Result<Request<()>, Status> {
    let is_open = request.extensions().get::<OpenToStrangers>().is_some();
    if is_open && !Sender::is_named_in(request.metadata()) {
        return Ok(request);
    }
    let sender = Sender::of(&request)?;
    if *sender.cluster != *cluster {
        return Err(Status::permission_denied(format!(
            "this node belongs to cluster {cluster:?}, and the caller to {:?}",
            sender.cluster
        )));
    }
    // Not `PERMISSION_DENIED`: a member that has just been upgraded must try again, until its heartbeat has arrived here.
    if request.extensions().get::<OpenToOutdated>().is_none() {
        outdated.check(sender.node).map_err(Status::unavailable)?;
    }
    Ok(request)
}

/// Marks a connection as a node's, so that the listener does not close it to make room for unknown clients. Without
/// TLS, every client counts as a node.
fn protect_connection(request: Request<()>) -> Result<Request<()>, Status> {
    if let Some(connection) = request.extensions().get::<Connection>() {
        connection.verify();
    }
    Ok(request)
}
