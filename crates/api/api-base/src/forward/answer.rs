//! Serves one request of another node.

use std::sync::Weak;

use futures::future::BoxFuture;
use futures::stream::BoxStream;
use tandem_telemetry::spans::{self, TRACEPARENT};
use tandem_wire::internal as wire;
use tokio::sync::mpsc;
use tonic::{Status, Streaming};

use super::message::{GUARDED, answer, read_request, unreadable};
use crate::ApiError;
use crate::keys::KeyRing;
use crate::request::{Reply, Request};
use crate::traced::traced;

/// The way on which a request has come from another node.
pub struct Hop {
    /// The node that has sent it.
    pub sender: u64,
    /// The client's own token; empty unless a gateway sends it to a voter.
    pub token: String,
    /// The gateway that a voter is to pass the request on to.
    pub relay_to: Option<u64>,
}

/// The methods of this node. The trait keeps the forwarding independent of the protocols that use it.
///
/// It boxes its futures itself, because `#[async_trait]` would double the time to compile the crate that implements it.
pub trait LocalMethods: Send + Sync {
    /// Serves one method without forwarding it; `None` if the method does not exist.
    fn call_locally<'a>(
        &'a self,
        service: &'a str,
        method: &'a str,
        request: Request,
        hop: Hop,
    ) -> BoxFuture<'a, Option<Result<Reply, ApiError>>>;

    /// Serves a WebRTC client or an agent worker that is connected to the node `sender`.
    ///
    /// # Errors
    /// A status with the reason for the client.
    fn serve_client(
        &self,
        sender: u64,
        first: Option<wire::signal_frame::Frame>,
        from: Streaming<wire::SignalFrame>,
        to: mpsc::Sender<Result<wire::SignalFrame, Status>>,
    ) -> BoxFuture<'_, Result<(), Status>>;

    /// Serves a WebRTC connection for the node of its room.
    ///
    /// # Errors
    /// A status with the reason for that node.
    fn serve_peer(
        &self,
        commands: Streaming<wire::PeerCommand>,
    ) -> BoxFuture<'_, Result<EventStream, Status>>;

    /// The API keys of LiveKit's API and of VideoSDK's.
    fn key_rings(&self) -> [&KeyRing; 2];
}

/// Serves a forwarded request. A node that is stopping refuses it.
pub(super) async fn serve(
    methods: &Weak<dyn LocalMethods>,
    sender: u64,
    message: wire::CallRequest,
) -> wire::CallResponse {
    answer(match methods.upgrade() {
        Some(methods) => call(&*methods, sender, message).await,
        None => Err(ApiError::not_applied("the leader is shutting down")),
    })
}

async fn call(
    methods: &dyn LocalMethods,
    sender: u64,
    mut message: wire::CallRequest,
) -> Result<Reply, ApiError> {
    let service = std::mem::take(&mut message.service);
    let service = service.strip_prefix(GUARDED).unwrap_or(&service);
    let method = std::mem::take(&mut message.method);
    let traceparent = message.headers.remove(TRACEPARENT).unwrap_or_default();
    let hop = Hop {
        sender,
        token: std::mem::take(&mut message.token),
        relay_to: message.relay_to,
    };
    let request = read_request(message)?;
    traced(spans::request(&traceparent), async {
        let served = methods.call_locally(service, &method, request, hop).await;
        served.unwrap_or_else(|| Err(unreadable("method")))
    })
    .await
}

/// The events of a connection, on their way to the room's node.
pub type EventStream = BoxStream<'static, Result<wire::PeerEvent, Status>>;
