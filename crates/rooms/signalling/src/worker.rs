//! The WebSocket of an agent worker, and its streams to the other nodes.
//!
//! A *worker* is a process that starts an agent for each job that it accepts. It connects to one node, but takes the
//! jobs of all. So that node registers the worker at every other node, over one gRPC stream each, and relays the
//! messages. `WorkerSocket` is the side with the WebSocket, and `Workers::serve_for_node` is the other end of a stream.

use std::collections::BTreeMap;
use std::convert::Infallible;
use std::sync::Arc;
use std::time::Duration;

use axum::extract::ws::rejection::WebSocketUpgradeRejection;
use axum::extract::ws::{Message as Frame, WebSocket, WebSocketUpgrade};
use axum::extract::{Query, State};
use axum::response::{IntoResponse, Response};
use bytes::Bytes;
use futures::StreamExt;
use futures::stream::FuturesOrdered;
use http::{HeaderMap, StatusCode};
use prost::Message as _;
use serde::Deserialize;
use serde_json::Value;
use tandem_api_base::Handles;
use tandem_api_base::messages::limits::MAX_NAME_LEN;
use tandem_api_base::projects::check_not_closed;
use tandem_control_plane::ControlPlane;
use tandem_membership::nodes::Nodes;
use tandem_model::{ApiKeyId, WorkerId};
use tandem_peers::Purpose;
use tandem_wire::internal::WorkerJoin;
use tandem_wire::livekit::JobType;
use tandem_wire::{Bounded as _, livekit_rtc as wire};
use tokio::sync::mpsc;
use tokio::task::JoinSet;
use tokio::time::{Instant, timeout};
use tonic::Status;
use wire::server_message::Message;
use wire::worker_message::Message as WorkerMessage;

use crate::agents::{Agents, Registration, to_wire};
use crate::client::Signal;
use crate::client::connection::Transport;
use crate::client::request::Parameters;
use crate::client::route::limited;
use crate::client::to_wire::{now_ms, server_info};
use crate::dispatches::check_deployment;
use crate::worker_relay::{MESSAGE_BOUND, WorkerRelay};

/// How long a worker may take to register, or to accept a message, and how long it may be silent despite pings.
const SILENCE_TIMEOUT: Duration = Duration::from_secs(10);
/// The interval of pings, and of attempts to reach nodes that do not have the worker.
const PING_INTERVAL: Duration = Duration::from_secs(1);

/// Connects workers to the jobs of all nodes.
#[derive(Clone)]
pub(crate) struct Workers {
    plane: ControlPlane,
    members: Arc<Nodes>,
    agents: Agents,
    /// Checks the tokens of workers, and runs their connections beside those of the clients.
    signal: Signal,
}

impl Workers {
    pub(crate) fn new(handles: &Handles, agents: Agents, signal: Signal) -> Self {
        Self {
            plane: handles.plane.clone(),
            members: Arc::clone(&handles.membership.nodes),
            agents,
            signal,
        }
    }

    /// Offers this node's jobs to a worker that is connected to another node.
    ///
    /// # Errors
    /// The request is malformed, or the worker cannot be registered.
    pub(crate) async fn serve_for_node(
        &self,
        node_id: u64,
        join: WorkerJoin,
        mut node: Transport,
    ) -> Result<(), Status> {
        let (Ok(id), Ok(request)) = (
            WorkerId::try_new(join.id),
            wire::RegisterWorkerRequest::decode(join.request),
        ) else {
            return Err(Status::invalid_argument("the registration is malformed"));
        };
        self.signal.check_relayed_key(&join.key).await?;
        let lease = self.signal.lease(&join.key);
        let (sender, mut outgoing) = mpsc::channel(MESSAGE_BOUND);
        let worker = self
            .agents
            .register(
                Registration {
                    id,
                    key: join.key,
                    node: Some(node_id),
                    request,
                },
                sender,
            )
            .ok_or_else(|| Status::unavailable("the worker cannot be registered now"))?;
        self.signal
            .spawn(async move {
                loop {
                    tokio::select! {
                        _ = lease.ended() => return,
                        octets = node.receive() => {
                            let Some(octets) = octets else { return };
                            if let Some(message) = decoded(&octets) {
                                worker.handle(message);
                            }
                        }
                        octets = outgoing.recv() => {
                            let Some(octets) = octets else { return };
                            if !node.send(octets).await {
                                return;
                            }
                        }
                    }
                }
            })
            .await;
        Ok(())
    }
}

/// The claims that admit a worker.
#[derive(Deserialize)]
struct WorkerClaims {
    iss: String,
    #[serde(default)]
    kind: Value,
    video: WorkerGrants,
}

#[derive(Deserialize)]
struct WorkerGrants {
    agent: bool,
}

impl WorkerClaims {
    /// The API key that has signed the token, if it is that of a worker.
    fn into_key(self) -> Option<String> {
        // The agents of a worker have the same grant, but only for their room.
        (self.video.agent && self.kind != "agent").then_some(self.iss)
    }
}

/// Accepts a worker whose token has the grant `agent`.
pub(crate) async fn connect(
    State(workers): State<Workers>,
    Query(parameters): Query<Parameters>,
    headers: HeaderMap,
    upgrade: Result<WebSocketUpgrade, WebSocketUpgradeRejection>,
) -> Response {
    let Ok(upgrade) = upgrade else {
        return StatusCode::NOT_FOUND.into_response();
    };
    let claims = match workers.signal.claims(&headers, &parameters) {
        Ok(claims) => Value::Object(claims),
        Err(refusal) => return refusal.into_response(),
    };
    let Some(key) = WorkerClaims::deserialize(claims)
        .ok()
        .and_then(WorkerClaims::into_key)
    else {
        return (StatusCode::UNAUTHORIZED, "permissions denied").into_response();
    };
    // The live calls of a suspended project may be at any node, or not restored yet. So its workers are accepted, and the
    // room's node decides about each agent.
    if let Err(error) = check_not_closed(&workers.plane, ApiKeyId::project_of(&key)) {
        return (error.code.status(), error.message).into_response();
    }
    limited(upgrade).on_upgrade(async move |socket| {
        let socket = WorkerSocket {
            workers: workers.clone(),
            socket,
            heard_at: Instant::now(),
            nodes: BTreeMap::new(),
            streams: JoinSet::new(),
        };
        let lease = workers.signal.lease(&key);
        let served = async move {
            tokio::select! {
                () = socket.serve(key) => {}
                _ = lease.ended() => {}
            }
        };
        // Axum's task for the upgrade has no owner. This one ends, and is joined, at shutdown.
        workers.signal.spawn(served).await;
    })
}

/// Why the connection of a worker ends.
#[derive(Clone, Copy, Debug)]
enum End {
    /// The WebSocket was closed, or has failed.
    Closed,
    /// The worker has sent nothing, or read nothing, for [`SILENCE_TIMEOUT`].
    Silent,
    /// Its registration is invalid, or the cluster has too many workers.
    Refused,
}

/// The connection of a worker.
struct WorkerSocket {
    workers: Workers,
    socket: WebSocket,
    heard_at: Instant,
    /// The streams to the other nodes, by their ids.
    nodes: BTreeMap<u64, WorkerRelay>,
    streams: JoinSet<()>,
}

impl WorkerSocket {
    async fn serve(mut self, key: String) {
        let registered = timeout(SILENCE_TIMEOUT, self.register(key)).await;
        match registered.unwrap_or(Err(End::Silent)) {
            Ok(registration) => {
                let Err(cause) = self.serve_registered(&registration).await;
                tracing::debug!(worker = %registration.id, ?cause, "a worker has left");
            }
            Err(cause) => tracing::debug!(?cause, "a worker has not registered"),
        }
    }

    async fn serve_registered(&mut self, registration: &Registration) -> Result<Infallible, End> {
        let (sender, mut outgoing) = mpsc::channel(MESSAGE_BOUND);
        let worker = self
            .workers
            .agents
            .register(registration.clone(), sender.clone())
            .ok_or(End::Refused)?;
        tracing::info!(worker = %registration.id, agent = registration.request.agent_name, "a worker has registered");
        self.connect_nodes(registration, &sender);
        let mut pings = tokio::time::interval(PING_INTERVAL);
        let agents = self.workers.agents.clone();
        // A far voter may sign the tokens of jobs, which must not wait for one another.
        let mut signing = FuturesOrdered::new();
        while self.heard_at.elapsed() < SILENCE_TIMEOUT {
            tokio::select! {
                frame = receive(&mut self.socket) => if let Some(message) = self.handle_frame(frame?).await {
                    worker.handle(message);
                },
                Some(octets) = outgoing.recv(), if signing.len() < MESSAGE_BOUND => {
                    signing.push_back(agents.complete_token(octets, &registration.key));
                }
                Some(octets) = signing.next() => self.send(Frame::Binary(octets)).await?,
                _ = pings.tick() => {
                    self.send(Frame::Ping(Bytes::new())).await?;
                    self.connect_nodes(registration, &sender);
                }
            }
        }
        Err(End::Silent)
    }

    /// Answers the first message, which must be a valid registration.
    async fn register(&mut self, key: String) -> Result<Registration, End> {
        let first = loop {
            let frame = receive(&mut self.socket).await?;
            if let Some(message) = self.handle_frame(frame).await {
                break message;
            }
        };
        let WorkerMessage::Register(request) = first else {
            return Err(End::Refused);
        };
        if JobType::try_from(request.r#type).is_err()
            || request.agent_name.len() > MAX_NAME_LEN
            || check_deployment(&request.deployment).is_err()
        {
            tracing::warn!("a worker was refused: check its type, agent name and deployment");
            return Err(End::Refused);
        }
        let id = WorkerId::from_random(rand::random());
        let response = wire::RegisterWorkerResponse {
            worker_id: id.to_string(),
            server_info: Some(server_info()),
        };
        self.send(Frame::Binary(to_wire::encoded(Message::Register(response))))
            .await?;
        let node = Some(self.workers.plane.node_id());
        Ok(Registration {
            id,
            key,
            node,
            request,
        })
    }

    /// Answers a ping. Other messages go to the other nodes, and are returned for this one.
    async fn handle_frame(&mut self, frame: Frame) -> Option<WorkerMessage> {
        self.heard_at = Instant::now();
        let Frame::Binary(octets) = frame else {
            return None;
        };
        let message = decoded(&octets)?;
        if let WorkerMessage::Ping(ping) = message {
            let pong = wire::WorkerPong {
                last_timestamp: ping.timestamp,
                timestamp: now_ms(),
            };
            // A broken connection ends with the next read or ping.
            let _ = self
                .send(Frame::Binary(to_wire::encoded(Message::Pong(pong))))
                .await;
            return None;
        }
        // This node does not track where a job is. Each node ignores the messages about jobs of others.
        // A node that is too slow loses the worker, and gets it again with the next ping.
        self.nodes
            .retain(|_, node| node.pass(&message, &octets).is_ok());
        Some(message)
    }

    async fn send(&mut self, frame: Frame) -> Result<(), End> {
        timeout(SILENCE_TIMEOUT, self.socket.send(frame))
            .await
            .map_err(|_| End::Silent)?
            .map_err(|_| End::Closed)
    }

    /// Registers the worker at the nodes that do not have it.
    fn connect_nodes(&mut self, registration: &Registration, worker: &mpsc::Sender<Bytes>) {
        // A `JoinSet` keeps finished tasks, and a node that is down adds one with every ping.
        while self.streams.try_join_next().is_some() {}
        let purpose = if self.workers.members.is_small_cluster() {
            Purpose::Bulk
        } else {
            Purpose::Workers
        };
        let peers = self.workers.members.peers().for_purpose(purpose);
        let others = peers.others();
        self.nodes
            .retain(|id, node| others.contains(id) && !node.is_closed());
        for id in others {
            self.nodes.entry(id).or_insert_with(|| {
                let join = WorkerJoin {
                    id: registration.id.to_string(),
                    key: registration.key.clone(),
                    request: registration.request.encode_to_vec().into(),
                };
                let (node, stream) = WorkerRelay::new(join, worker.clone());
                // Without a channel the stream is dropped, and the node is tried again with the next ping.
                if let Ok(channel) = peers.channel(id) {
                    self.streams.spawn(stream.run(channel));
                }
                node
            });
        }
    }
}

async fn receive(socket: &mut WebSocket) -> Result<Frame, End> {
    match socket.recv().await {
        Some(Ok(frame)) => Ok(frame),
        Some(Err(_)) | None => Err(End::Closed),
    }
}

/// `None` for messages that only later versions know.
fn decoded(octets: &[u8]) -> Option<WorkerMessage> {
    wire::WorkerMessage::decode_bounded(octets).ok()?.message
}
