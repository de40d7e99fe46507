//! Sends requests to the leader, in batches over one gRPC stream: a gRPC call for each request would cost more than
//! deciding it.
//!
//! ```text
//! requests ─► queue ─► client task ─► stream of batches ─► leader
//!     ▲                  │    ▲                              │
//!     └──── answers ◄────┘    └───── batches of answers ◄────┘
//! ```
//!
//! Each request has a number, by which its answer is found,
//! because answers may come in any order.

use std::collections::HashMap;

use futures::FutureExt as _;
use futures::future::BoxFuture;
use tandem_peers::{NodeId, Peers};
use tandem_wire::internal as wire;
use tandem_wire::internal::forward_client::ForwardClient;
use tokio::sync::{mpsc, oneshot};
use tokio_stream::wrappers::ReceiverStream;
use tonic::{Status, Streaming};

use super::message::unreachable;
use crate::ApiError;

/// Requests that wait to be sent; further callers wait for room in the queue.
const QUEUE: usize = 1_024;
/// The most requests in one message.
const MAX_BATCHED: usize = 256;
/// Messages that wait for the connection.
const MAX_BATCHES: usize = 64;
/// Requests that wait for their answers.
const MAX_WAITING: usize = 4_096;

type Answer = Result<wire::CallResponse, ApiError>;

/// A handle to the [`LeaderConnection`], which ends with its last handle.
#[derive(Clone)]
pub(crate) struct LeaderClient(mpsc::Sender<PendingRequest>);

struct PendingRequest {
    node: NodeId,
    call: wire::CallRequest,
    answer: oneshot::Sender<Answer>,
}

impl LeaderClient {
    /// Sends a request to a node, and waits for the answer.
    pub(crate) async fn send(&self, node: NodeId, call: wire::CallRequest) -> Answer {
        let (answer, answered) = oneshot::channel();
        let request = PendingRequest { node, call, answer };
        self.0
            .send(request)
            .await
            .map_err(|_| ApiError::not_applied("this node is shutting down"))?;
        // The task drops the waiting requests when it changes to another leader. The former one may have recorded them.
        let lost = |_| Err(ApiError::unknown("another node has become the leader"));
        answered.await.unwrap_or_else(lost)
    }
}

/// The task that sends requests to one node at a time: the one to which the newest request is addressed.
pub(crate) struct LeaderConnection {
    peers: Peers,
    requests: mpsc::Receiver<PendingRequest>,
    stream: Option<LeaderStream>,
}

/// The stream to one node.
struct LeaderStream {
    node: NodeId,
    batches: mpsc::Sender<wire::CallBatch>,
    answers: Answers,
    waiting: HashMap<u64, oneshot::Sender<Answer>>,
    next: u64,
}

enum Answers {
    Opening(BoxFuture<'static, Result<Streaming<wire::AnswerBatch>, Status>>),
    Open(Box<Streaming<wire::AnswerBatch>>),
}

impl LeaderConnection {
    pub(crate) fn new(peers: Peers) -> (LeaderClient, Self) {
        let (sender, requests) = mpsc::channel(QUEUE);
        let connection = Self {
            peers,
            requests,
            stream: None,
        };
        (LeaderClient(sender), connection)
    }

    /// Runs until the last handle is dropped.
    pub(crate) async fn run(mut self) {
        let mut taken = Vec::with_capacity(MAX_BATCHED);
        loop {
            tokio::select! {
                answers = answers(self.stream.as_mut()) => self.deliver(answers),
                count = self.requests.recv_many(&mut taken, MAX_BATCHED) => {
                    if count == 0 {
                        return;
                    }
                    self.send(&mut taken);
                }
            }
        }
    }

    fn send(&mut self, requests: &mut Vec<PendingRequest>) {
        let Some(newest) = requests.last() else {
            return;
        };
        if self
            .stream
            .as_ref()
            .is_none_or(|stream| stream.node != newest.node)
        {
            // Requests to the former leader fail with an unknown outcome.
            self.stream = None;
            match LeaderStream::open(&self.peers, newest.node) {
                Ok(stream) => self.stream = Some(stream),
                Err(error) => {
                    for request in requests.drain(..) {
                        request.refuse(error.clone());
                    }
                }
            }
        }
        if let Some(stream) = &mut self.stream {
            stream.send(requests);
        }
    }

    fn deliver(&mut self, answers: Result<wire::AnswerBatch, ApiError>) {
        let Some(stream) = &mut self.stream else {
            return;
        };
        match answers {
            Ok(batch) => stream.deliver(batch),
            Err(error) => {
                for (_, waiting) in stream.waiting.drain() {
                    // The requester may have disconnected.
                    let _ = waiting.send(Err(error.clone()));
                }
                self.stream = None;
            }
        }
    }
}

impl PendingRequest {
    fn refuse(self, error: ApiError) {
        // The requester may have disconnected.
        let _ = self.answer.send(Err(error));
    }
}

impl LeaderStream {
    fn open(peers: &Peers, node: NodeId) -> Result<Self, ApiError> {
        let channel = peers.channel(node).map_err(|status| unreachable(&status))?;
        let mut client = ForwardClient::new(channel);
        let (batches, outgoing) = mpsc::channel(MAX_BATCHES);
        // Not awaited here: batches queue up while the stream opens, and a dead node must not block this task.
        let opening = async move {
            let opened = client.calls(ReceiverStream::new(outgoing)).await;
            opened.map(tonic::Response::into_inner)
        };
        Ok(Self {
            node,
            batches,
            answers: Answers::Opening(opening.boxed()),
            waiting: HashMap::new(),
            next: 0,
        })
    }

    fn send(&mut self, requests: &mut Vec<PendingRequest>) {
        if self.waiting.len() >= MAX_WAITING {
            // Requesters that have given up are removed only now, because that reads the whole map.
            self.waiting.retain(|_, waiting| !waiting.is_closed());
        }
        let mut calls = Vec::with_capacity(requests.len());
        for request in requests.drain(..) {
            // The requester has given up while the request was in the queue.
            if request.answer.is_closed() {
                continue;
            }
            if request.node != self.node {
                request.refuse(ApiError::not_applied("another node has become the leader"));
                continue;
            }
            if self.waiting.len() >= MAX_WAITING {
                request.refuse(ApiError::not_applied(
                    "too many requests are waiting for the leader",
                ));
                continue;
            }
            self.waiting.insert(self.next, request.answer);
            calls.push(wire::NumberedCall {
                number: self.next,
                call: Some(request.call),
            });
            self.next += 1;
        }
        if calls.is_empty() {
            return;
        }
        // Waiting here would stop this task from reading answers. The batch was not sent, so a retry is safe.
        if let Err(refused) = self.batches.try_send(wire::CallBatch { calls }) {
            for call in refused.into_inner().calls {
                if let Some(waiting) = self.waiting.remove(&call.number) {
                    let error = ApiError::not_applied("the leader accepts no more requests");
                    let _ = waiting.send(Err(error));
                }
            }
        }
    }

    fn deliver(&mut self, batch: wire::AnswerBatch) {
        for wire::NumberedAnswer { number, answer } in batch.answers {
            let waiting = self.waiting.remove(&number);
            if let (Some(waiting), Some(answer)) = (waiting, answer) {
                // The requester may have disconnected.
                let _ = waiting.send(Ok(answer));
            }
        }
    }
}

/// The next answers from the node, or the reason why the stream has ended.
async fn answers(stream: Option<&mut LeaderStream>) -> Result<wire::AnswerBatch, ApiError> {
    let Some(stream) = stream else {
        return std::future::pending().await;
    };
    if let Answers::Opening(opening) = &mut stream.answers {
        let opened = opening.await.map_err(|status| unreachable(&status))?;
        stream.answers = Answers::Open(Box::new(opened));
    }
    let Answers::Open(answers) = &mut stream.answers else {
        return std::future::pending().await;
    };
    match answers.message().await {
        Ok(Some(batch)) => Ok(batch),
        Ok(None) => Err(ApiError::unknown("the leader closed the connection")),
        Err(status) => Err(unreachable(&status)),
    }
}
