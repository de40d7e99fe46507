//! The gRPC service `Forward`, which only other nodes can reach.
//!
//! `call` serves one forwarded API request, and `calls` a stream of batches of them. `signal` relays the signalling of
//! a WebRTC client or an agent worker that is connected to the other node. `peer` serves a WebRTC connection of this
//! node for the node that has its room.

use std::sync::Weak;

use futures::StreamExt as _;
use futures::stream::BoxStream;
use tandem_peers::Sender;
use tandem_wire::internal as wire;
use tandem_wire::internal::forward_server::Forward;
use tokio::sync::mpsc;
use tokio_stream::wrappers::ReceiverStream;
use tonic::{Request, Response, Status, Streaming};

use super::answer::{EventStream, LocalMethods, serve};
use super::stream;

/// Messages that may wait for a client on another node.
const SIGNAL_BOUND: usize = 64;

/// Serves requests of other nodes. Open connections do not keep the API running: later requests are refused.
#[derive(Clone)]
pub struct ForwardService {
    methods: Weak<dyn LocalMethods>,
}

impl ForwardService {
    /// Serves `methods` for as long as their owner keeps them.
    #[must_use]
    pub fn new(methods: Weak<dyn LocalMethods>) -> Self {
        Self { methods }
    }
}

impl Forward for ForwardService {
    async fn call(
        &self,
        request: Request<wire::CallRequest>,
    ) -> Result<Response<wire::CallResponse>, Status> {
        let answer = serve(&self.methods, request.into_inner()).await;
        Ok(Response::new(answer))
    }

    type SignalStream = ReceiverStream<Result<wire::SignalFrame, Status>>;

    async fn signal(
        &self,
        mut request: Request<Streaming<wire::SignalFrame>>,
    ) -> Result<Response<Self::SignalStream>, Status> {
        let first = request.get_mut().message().await?;
        let first = first.and_then(|first| first.frame);
        let sender = Sender::of(&request)?;
        let from = request.into_inner();
        let Some(methods) = self.methods.upgrade() else {
            return Err(Status::unavailable("the node of the room is shutting down"));
        };
        let (to, frames) = mpsc::channel(SIGNAL_BOUND);
        methods.serve_client(sender.node, first, from, to).await?;
        Ok(Response::new(ReceiverStream::new(frames)))
    }

    type PeerStream = EventStream;

    async fn peer(
        &self,
        request: Request<Streaming<wire::PeerCommand>>,
    ) -> Result<Response<EventStream>, Status> {
        let Some(methods) = self.methods.upgrade() else {
            return Err(Status::unavailable(
                "the node of the client is shutting down",
            ));
        };
        methods
            .serve_peer(request.into_inner())
            .await
            .map(Response::new)
    }

    type CallsStream = BoxStream<'static, Result<wire::AnswerBatch, Status>>;

    async fn calls(
        &self,
        request: Request<Streaming<wire::CallBatch>>,
    ) -> Result<Response<Self::CallsStream>, Status> {
        let answers = stream::serve(self.methods.clone(), request.into_inner());
        Ok(Response::new(answers.boxed()))
    }
}
