//! The gRPC service `Forward`, which only other nodes can reach.
//!
//! `call` serves one forwarded API request, and `calls` a stream of batches of them. `signal` relays the signalling of
//! a WebRTC client or an agent worker that is connected to the other node. `peer` serves a WebRTC connection of this
//! node for the node that has its room. `verify_proof` and `sign` use the secrets that a gateway lacks.

use std::sync::{Arc, Weak};

use futures::StreamExt as _;
use futures::stream::BoxStream;
use tandem_peers::Sender;
use tandem_signing::Unsigned;
use tandem_wire::internal as wire;
use tandem_wire::internal::forward_server::Forward;
use tandem_wire::internal::sign_request::Content;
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

    fn running(&self) -> Result<Arc<dyn LocalMethods>, Status> {
        self.methods
            .upgrade()
            .ok_or_else(|| Status::unavailable("this node is shutting down"))
    }
}

impl Forward for ForwardService {
    async fn call(
        &self,
        request: Request<wire::CallRequest>,
    ) -> Result<Response<wire::CallResponse>, Status> {
        let answer = serve(
            &self.methods,
            Sender::of(&request)?.node,
            request.into_inner(),
        )
        .await;
        Ok(Response::new(answer))
    }

    async fn verify_proof(
        &self,
        request: Request<wire::VerifyProofRequest>,
    ) -> Result<Response<wire::VerifyProofResponse>, Status> {
        let wire::VerifyProofRequest { key, proof } = request.into_inner();
        let methods = self.running()?;
        let is_genuine = proof.is_some_and(|proof| {
            methods
                .key_rings()
                .iter()
                .any(|ring| ring.proves(&key, &proof))
        });
        Ok(Response::new(wire::VerifyProofResponse { is_genuine }))
    }

    async fn sign(
        &self,
        request: Request<wire::SignRequest>,
    ) -> Result<Response<wire::SignResponse>, Status> {
        let wire::SignRequest { key, content } = request.into_inner();
        let unsigned = content
            .and_then(|content| match content {
                Content::Form(text) => Some(Unsigned::Form(text)),
                Content::Claims(json) => json.parse().ok().map(Unsigned::Token),
            })
            .filter(|unsigned| !unsigned.may_allow_changes())
            .ok_or_else(|| Status::permission_denied("only requests and room tokens are signed"))?;
        let signature = self
            .running()?
            .key_rings()
            .iter()
            .find_map(|ring| ring.sign(&key, &unsigned))
            .ok_or_else(|| Status::not_found("this node has no such active API key"))?;
        Ok(Response::new(wire::SignResponse { signature }))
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
        let answers = stream::serve(
            self.methods.clone(),
            Sender::of(&request)?.node,
            request.into_inner(),
        );
        Ok(Response::new(answers.boxed()))
    }
}
