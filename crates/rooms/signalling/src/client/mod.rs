//! LiveKit's signalling for WebRTC clients, over one WebSocket for each.
//!
//! A client sends a session description with its request. Tandem answers it, and never offers: for more tracks than the
//! client has SDP media sections for, it asks for another offer. Older clients have a second connection for receiving,
//! on which Tandem offers. `request.rs` and `join.rs` read and check the request, `budgets.rs` limits its sender,
//! `session` is one participant's connection, and [`Signal`] has the tasks of all. If the room is on another node,
//! `other_node.rs` relays the signalling there, and `remote_peer` lets that node use a connection on this one.

mod bandwidth;
mod budgets;
pub(crate) mod connection;
mod data;
mod events;
pub(crate) mod ice_servers;
mod job_token;
mod join;
mod other_node;
pub(crate) mod remote_peer;
pub(crate) mod request;
pub(crate) mod route;
mod session;
pub(crate) mod to_wire;
mod token;
mod tracks;
mod watchdog;

use std::collections::HashMap;
use std::net::IpAddr;
use std::sync::{Arc, Mutex, MutexGuard};
use std::time::{Duration, Instant};

use futures::future::BoxFuture;
use http::StatusCode;
use prost::Message as _;
use serde_json::{Map, Value};
use tandem_api_base::Handles;
use tandem_api_base::auth::Keys;
use tandem_api_base::call_scope::CallScope;
use tandem_api_base::key_lookup::KeyLookup;
use tandem_api_base::keys::{KeyLease, KeyLeases};
use tandem_api_base::projects::{check_active, check_not_closed};
use tandem_api_base::revoked_tokens::{is_revoked, valid_from};
use tandem_api_base::rooms::check_room_limit;
use tandem_control_plane::ControlPlane;
use tandem_model::{ReasonCode, Residency, Role, RoomName};
use tandem_pools::{Permit, Pool, PoolKind};
use tandem_rooms::{
    Client, ClientFeatures, Cluster, EntryNode, Join, JoinError, MAX_PEERS, ParticipantInfo,
    ParticipantKind, ParticipantSink, PeerId, Replaces, Rtc,
};
use tandem_tasks::CancellationToken;
use tandem_tasks::lock;
use tandem_wire::livekit::DisconnectReason;
use tandem_wire::livekit_rtc as wire;
use tokio::sync::mpsc;
use tokio::sync::mpsc::error::SendError;
use tokio::task::JoinSet;
use wire::leave_request::Action;

use crate::agents::Agents;
use bandwidth::AgentBandwidth;
use budgets::{Allowance, Budgets, Resource};
use connection::Transport;
use events::{EVENT_BOUND, Event, EventSink};
use ice_servers::{IceServers, TurnAccess};
use job_token::JobToken;
use join::{JoinClaims, Joiner, Refusal};
use other_node::OtherNode;
use remote_peer::{MediaNode, RelayedParticipants};
use request::ClientRequest;
use session::{Peers, Session, Shown};
use token::TokenRenewal;
use tracks::Tracks;
use watchdog::Watchdog;

/// The version of LiveKit's server that clients see. Its SDKs choose features by it.
const SERVER_VERSION: &str = "1.13.11";
/// The version of LiveKit's protocol that clients see. With a later one, they would expect data channels that are
/// agreed beforehand.
const PROTOCOL: i32 = 17;
/// The longest message of a client, in bytes.
const MAX_MESSAGE_LEN: usize = 2 << 20;

/// The least role of a key whose tokens join rooms or register workers.
const LEAST_ROLE: Role = Role::Application;

/// Sessions that may wait to be started.
const START_BOUND: usize = 1_024;

/// The sessions of WebRTC clients on this node.
#[derive(Clone)]
pub(crate) struct Signal {
    plane: ControlPlane,
    rooms: Cluster,
    agents: Agents,
    keys: Keys,
    leases: KeyLeases,
    key_lookup: KeyLookup,
    scope: CallScope,
    /// The media of this node's rooms; `None` if it has no rooms.
    rtc: Option<Rtc>,
    relayed: RelayedParticipants,
    ice_servers: Option<IceServers>,
    started: mpsc::Sender<BoxFuture<'static, ()>>,
    stopping: CancellationToken,
    sessions: Arc<Mutex<HashMap<Box<str>, RunningSession>>>,
    budgets: Arc<Budgets>,
    connections: Pool,
}

/// A valid request of a client that is within its budgets.
struct Admitted {
    claims: JoinClaims,
    joiner: Joiner,
    request: ClientRequest,
    allowance: Allowance,
}

/// A session that its client may resume.
struct RunningSession {
    /// The API key that the session ends with.
    key: Box<str>,
    identity: Box<str>,
    room: RoomName,
    events: mpsc::Sender<Event>,
}

/// Owns the tasks of the sessions.
pub(crate) struct SignalOwner(mpsc::Receiver<BoxFuture<'static, ()>>);

/// The sender of a request to join.
enum Requester {
    Client,
    /// The node with the client's WebSocket, by its id. Without a `MediaNode`, the client sends its media directly to
    /// this node.
    Node(u64, Option<MediaNode>),
}

/// An accepted request of a client, which waits for its connection.
enum Accepted {
    /// The client has joined its room.
    Joined(Box<Session>),
    /// The client returns to a session of this node.
    Returns { sid: Box<str>, joiner: Box<Joiner> },
    /// The client's room is on another node.
    Elsewhere(Box<OtherNode>),
}

/// Settings of the signalling.
pub struct SignallingConfig {
    /// The API keys that sign the tokens of clients and workers.
    pub keys: Keys,
    /// The media of WebRTC clients; `None` if this node has no rooms.
    pub rtc: Option<Rtc>,
    /// The participants that use `rtc` although their room is on another node.
    pub relayed: RelayedParticipants,
    /// The TURN server of this node, if it has one.
    pub ice_servers: Option<IceServers>,
}

impl Signal {
    pub(crate) fn new(
        handles: &Handles,
        config: SignallingConfig,
        agents: Agents,
        stopping: CancellationToken,
    ) -> (Self, SignalOwner) {
        let (started, inbox) = mpsc::channel(START_BOUND);
        let signal = Self {
            plane: handles.plane.clone(),
            rooms: handles.rooms.clone(),
            agents,
            keys: config.keys,
            leases: handles.key_leases.clone(),
            key_lookup: handles.key_lookup.clone(),
            scope: handles.call_scope.clone(),
            rtc: config.rtc,
            relayed: config.relayed,
            ice_servers: config.ice_servers,
            started,
            stopping,
            sessions: Arc::default(),
            budgets: Arc::new(Budgets::new()),
            connections: Pool::new(PoolKind::WebrtcConnections, MAX_PEERS),
        };
        (signal, SignalOwner(inbox))
    }

    /// Tells a client or worker when the API key that has signed its token no longer admits it.
    pub(crate) fn lease(&self, key: &str) -> KeyLease {
        self.leases.lease(key, LEAST_ROLE)
    }

    /// Checks a request, whose `claims` have been verified. It is decoded by `request` only if its identity may join now.
    ///
    /// # Errors
    /// [`Refusal`].
    fn admit(
        &self,
        claims: Map<String, Value>,
        request: impl FnOnce() -> Result<ClientRequest, Refusal>,
    ) -> Result<Admitted, Refusal> {
        let parsed = JoinClaims::parse(claims.clone())?;
        let joiner = parsed.joiner(claims)?;
        if is_revoked(
            &self.plane.cluster_catalog(),
            &joiner.room,
            &joiner.identity,
            &joiner.claims,
        ) {
            let text = "this token has been revoked: ask for a new one";
            return Err((StatusCode::UNAUTHORIZED, text.to_owned()));
        }
        let now = Instant::now();
        let allowance = self.budgets.admit(&joiner.room, &joiner.identity, now).map_err(|wait| {
            // Rounded up, so that a client which waits this long is admitted.
            let seconds = wait.as_secs() + 1;
            let text = format!("this identity has joined too often, or has sent too much: try again in {seconds} s");
            (StatusCode::TOO_MANY_REQUESTS, text)
        })?;
        // Decoded only after the admission, because inflating up to 1 MiB is work that the budget must limit.
        let request = request()?;
        allowance.spend(Resource::Signalling, request.message.encoded_len(), now);
        self.check_project(&joiner, &request.message)?;
        joiner.check(&request.message)?;
        Ok(Admitted {
            claims: parsed,
            joiner,
            request,
            allowance,
        })
    }

    /// Admits a request, and joins the client to its room.
    ///
    /// # Errors
    /// [`Refusal`].
    async fn accept(
        &self,
        claims: Map<String, Value>,
        request: impl FnOnce() -> Result<ClientRequest, Refusal>,
        client: IpAddr,
        origin: Requester,
    ) -> Result<Accepted, Refusal> {
        let admitted = self.admit(claims, request)?;
        let Admitted {
            joiner, request, ..
        } = &admitted;
        let message = &request.message;
        let is_known = message.reconnect && self.sessions().contains_key(&*message.participant_sid);
        let is_forwarded = matches!(origin, Requester::Node(..));
        if !is_forwarded {
            self.scope
                .check_room(join::issuer(&joiner.claims), joiner.room.as_str())
                .await
                .map_err(|error| (error.code.status(), error.message))?;
        }
        let (entry_node, media_node) = match origin {
            Requester::Client => (None, None),
            Requester::Node(node, media_node) => (self.rooms.entry_node(node), media_node),
        };
        // A session of this node resumes here, and a forwarded request is never forwarded again.
        if !is_known
            && !is_forwarded
            && let Some(node) = OtherNode::connect(self, joiner, request, client).await?
        {
            return Ok(Accepted::Elsewhere(Box::new(node)));
        }
        self.check_residency(joiner, entry_node.as_ref())?;
        if let Some(job) = JobToken::of(joiner) {
            job.check(self.rooms.here(), &self.agents)?;
        }
        if message.reconnect {
            return Ok(Accepted::Returns {
                sid: message.participant_sid.as_str().into(),
                joiner: Box::new(admitted.joiner),
            });
        }
        self.check_active_or_in_call(&admitted.joiner.room)?;
        self.check_room_limit(&admitted.joiner.room)?;
        let session = self.join(admitted, client, entry_node, media_node)?;
        Ok(Accepted::Joined(Box::new(session)))
    }

    /// A suspended project admits only agents, and clients that return after an interruption.
    fn check_project(&self, joiner: &Joiner, request: &wire::JoinRequest) -> Result<(), Refusal> {
        let project = joiner.room.project();
        let checked = if request.reconnect
            || joiner.kind == ParticipantKind::Agent
            || self.has_earlier_token(joiner)
        {
            check_not_closed(&self.plane, project)
        } else {
            check_active(&self.plane, project)
        };
        checked.map_err(|error| (error.code.status(), error.message))
    }

    /// Whether a token is older than the last change of its project, such as a suspension. After a restart, nothing else
    /// tells the person who was talking to a caller from a newcomer.
    fn has_earlier_token(&self, joiner: &Joiner) -> bool {
        let catalog = self.plane.catalog_of(joiner.room.project());
        catalog
            .project()
            .zip(valid_from(&joiner.claims))
            .is_some_and(|(project, valid_from)| {
                valid_from < Duration::from_nanos(project.stamps.updated_at.unix_nanos).as_secs()
            })
    }

    /// A suspended project can still sign any token, so its clients join only rooms that have a call, or await one
    /// from another node.
    fn check_active_or_in_call(&self, room: &RoomName) -> Result<(), Refusal> {
        let Err(error) = check_active(&self.plane, room.project()) else {
            return Ok(());
        };
        let has_call = self.rooms.here().snapshot(room).is_some_and(|room| {
            room.participants
                .iter()
                .chain(&room.expected)
                .any(|one| one.kind == ParticipantKind::Sip)
        });
        if has_call {
            return Ok(());
        }
        Err((error.code.status(), error.message))
    }

    /// Only this node's rooms count, because a join must not wait for other regions.
    fn check_room_limit(&self, room: &RoomName) -> Result<(), Refusal> {
        let rooms = self.rooms.here();
        if room.project().is_default() || rooms.has(room) {
            return Ok(());
        }
        check_room_limit(&self.plane, room, rooms.count_rooms(room.project()))
            .map_err(|error| (error.code.status(), error.message))
    }

    /// Refuses a client at a node outside the regions of a call in its room. The room checks that too, but not for a client
    /// that resumes its session.
    fn check_residency(&self, joiner: &Joiner, node: Option<&EntryNode>) -> Result<(), Refusal> {
        let residency = self
            .rooms
            .here()
            .residency(&joiner.room)
            .unwrap_or_default();
        if node.is_none_or(|node| residency.allows(node.region())) {
            return Ok(());
        }
        let code = ReasonCode::OutsideRegions.code();
        let text = format!(
            "{code}: this room must never leave {residency}: connect to a node there; for agents, set http.region_url"
        );
        Err((StatusCode::FORBIDDEN, text))
    }

    /// Counts the WebRTC connections of a client for its project.
    fn acquire_connections(
        &self,
        joiner: &Joiner,
        request: &ClientRequest,
    ) -> Result<Vec<Permit>, Refusal> {
        let owner = joiner.room.project().pool_owner(&joiner.identity);
        let count = if request.has_two_connections { 2 } else { 1 };
        (0..count)
            .map(|_| self.connections.try_acquire(&owner))
            .collect::<Option<_>>()
            .ok_or_else(|| {
                let text =
                    "this node has no more WebRTC connections for this project: try again later";
                (StatusCode::SERVICE_UNAVAILABLE, text.to_owned())
            })
    }

    /// Joins a client to a room of this node.
    fn join(
        &self,
        admitted: Admitted,
        client: IpAddr,
        entry_node: Option<EntryNode>,
        media_node: Option<MediaNode>,
    ) -> Result<Session, Refusal> {
        let Admitted {
            claims,
            joiner,
            request,
            allowance,
        } = admitted;
        let room_config = claims.room_config(self.plane.vault())?;
        let Some(rtc) = self.rtc.as_ref().map(|rtc| rtc.for_room(&joiner.room)) else {
            let text = "this node has no rooms, and no other node answers";
            return Err((StatusCode::SERVICE_UNAVAILABLE, text.to_owned()));
        };
        let permits = self.acquire_connections(&joiner, &request)?;
        let (events, inbox) = mpsc::channel(EVENT_BOUND);
        let sink = Arc::new(EventSink::new(events.clone()));
        let open = |offerer| match &media_node {
            Some(node) => self.open_remote(&rtc, node, client, offerer, sink.clone()),
            None => Ok(rtc.open(client, offerer, sink.clone())),
        };
        let peers = Peers::open(&rtc, request.has_two_connections, open)
            .map_err(|error| (StatusCode::SERVICE_UNAVAILABLE, error.to_string()))?;
        let is_go_sdk = request.is_go_sdk();
        let request = request.message;
        // Set before the join, so that the room's first data packets already bypass the event queue.
        sink.receiving
            .get_or_init(|| (rtc.clone(), peers.receiving()));
        let tokens = TokenRenewal::new(self.keys.clone(), &joiner.claims);
        let key: Box<str> = joiner.key().into();
        let lease = self.lease(&key);
        let rooms = self.rooms.here();
        let entry = Join {
            room_config,
            ..join(joiner, &request, peers.receiving(), sink.clone())
        };
        let (joined, own) = rooms
            .join_through(entry, entry_node)
            .map_err(|error| join_refusal(&error))
            .and_then(|joined| {
                let own = rooms.participant_of(&joined.handle).ok_or_else(|| {
                    let text = "the participant was removed at once";
                    (StatusCode::SERVICE_UNAVAILABLE, text.to_owned())
                })?;
                Ok((joined, own))
            })
            // No `Session` exists yet whose drop would close the connections.
            .inspect_err(|_| peers.close(&rtc))?;
        self.remember(&own, &joined.handle.room, key, events);
        let is_agent = own.kind == ParticipantKind::Agent;
        Ok(Session {
            bandwidth: is_agent.then(|| AgentBandwidth::new(rooms, &joined.handle)),
            rooms: rooms.clone(),
            turn: self.turn(media_node, || rtc.ip_for(client)),
            rtc,
            peers,
            handle: joined.handle,
            room_sid: joined.room_sid,
            own: Arc::new(own),
            tokens,
            lease,
            sink,
            events: inbox,
            request,
            is_go_sdk,
            has_connected: false,
            tracks: Tracks::default(),
            shown: Shown::default(),
            last_sequence: 0,
            candidates: 0,
            watchdog: Watchdog::new(),
            has_other_nodes: self.rooms.has_other_nodes(),
            allowance,
            _permits: permits,
        })
    }

    fn turn(
        &self,
        media_node: Option<MediaNode>,
        own_ip: impl FnOnce() -> IpAddr,
    ) -> Option<TurnAccess> {
        match media_node {
            Some(node) => node.ice_server.map(TurnAccess::Elsewhere),
            None => Some(TurnAccess::Here(self.ice_servers.as_ref()?.admit(own_ip()))),
        }
    }

    /// Lets the client resume its session.
    fn remember(
        &self,
        own: &ParticipantInfo,
        room: &RoomName,
        key: Box<str>,
        events: mpsc::Sender<Event>,
    ) {
        let session = RunningSession {
            key,
            identity: own.identity.clone(),
            room: room.clone(),
            events,
        };
        let mut sessions = self.sessions();
        // Ended sessions are removed only when the table would grow, so that a join takes constant time.
        if sessions.len() == sessions.capacity() {
            sessions.retain(|_, session| !session.events.is_closed());
        }
        sessions.insert(own.sid.as_str().into(), session);
    }

    /// Serves a client on its connection.
    async fn serve(&self, accepted: Accepted, transport: Transport) {
        let served: BoxFuture<'static, ()> = match accepted {
            Accepted::Joined(session) => Box::pin(session.run(transport, self.stopping.clone())),
            Accepted::Elsewhere(node) => Box::pin(node.relay(transport)),
            Accepted::Returns { sid, joiner } => {
                return self.resume(&sid, &joiner, transport).await;
            }
        };
        // Fails only at shutdown, when the room ends, too.
        let _ = self.started.send(served).await;
    }

    /// Runs another connection beside the sessions, until it ends or the node stops.
    pub(crate) async fn spawn(&self, served: impl Future<Output = ()> + Send + 'static) {
        // Fails only at shutdown.
        let _ = self.started.send(self.until_stopped(served)).await;
    }

    /// Like [`Self::spawn`], but drops the task if too many wait to be started.
    fn try_spawn(&self, served: impl Future<Output = ()> + Send + 'static) {
        let _ = self.started.try_send(self.until_stopped(served));
    }

    fn until_stopped(
        &self,
        served: impl Future<Output = ()> + Send + 'static,
    ) -> BoxFuture<'static, ()> {
        let stopped = self.stopping.clone().cancelled_owned();
        Box::pin(async {
            tokio::select! {
                () = served => {}
                () = stopped => {}
            }
        })
    }

    /// Gives a new connection to the session that it belongs to. If that session has ended, the client has to join
    /// again.
    async fn resume(&self, sid: &str, joiner: &Joiner, transport: Transport) {
        let events = {
            let sessions = self.sessions();
            let session = sessions.get(sid);
            // Other participants know the sid too, so the token must name the same identity and room.
            let session = session.filter(|session| {
                session.identity == joiner.identity && session.room == joiner.room
            });
            // With the token of another key, the client would outlast that key, and get renewals of the first one.
            let session = session.filter(|session| &*session.key == joiner.key());
            session.map(|session| session.events.clone())
        };
        let unsent = match events {
            None => Some(transport),
            Some(events) => match events.send(Event::Resumed(Box::new(transport))).await {
                Err(SendError(Event::Resumed(transport))) => Some(*transport),
                Ok(()) | Err(_) => None,
            },
        };
        if let Some(transport) = unsent {
            let again = to_wire::leave(DisconnectReason::StateMismatch, Action::Reconnect);
            transport.refuse(again).await;
        }
    }

    fn sessions(&self) -> MutexGuard<'_, HashMap<Box<str>, RunningSession>> {
        lock(&self.sessions)
    }
}

fn join_refusal(error: &JoinError) -> Refusal {
    let status = match error {
        JoinError::MetadataLimit(_) => StatusCode::TOO_MANY_REQUESTS,
        JoinError::Full { .. } | JoinError::IdentityTaken | JoinError::OutsideResidency => {
            StatusCode::SERVICE_UNAVAILABLE
        }
    };
    (status, error.to_string())
}

/// Builds the request for the room from a client's token and its `JoinRequest`.
fn join(
    joiner: Joiner,
    request: &wire::JoinRequest,
    peer: PeerId,
    sink: Arc<dyn ParticipantSink>,
) -> Join {
    let info = request.client_info.as_ref();
    let settings = request.connection_settings.as_ref();
    let own = request
        .participant_attributes
        .iter()
        .filter(|(_, value)| !value.is_empty())
        .map(|(name, value)| (name.as_str().into(), value.as_str().into()));
    let mut attributes = joiner.attributes;
    attributes.extend(own);
    Join {
        room: joiner.room,
        identity: joiner.identity,
        name: joiner.name,
        metadata: match request.metadata.as_str() {
            "" => joiner.metadata,
            metadata => metadata.into(),
        },
        attributes,
        kind: joiner.kind,
        leg: None,
        client: Some(Box::new(Client {
            peer,
            permissions: joiner.permissions,
            auto_subscribe: settings.is_some_and(|settings| settings.auto_subscribe),
            features: info.map_or_else(ClientFeatures::default, |info| ClientFeatures {
                protocol: info.client_protocol,
                capabilities: info.capabilities.clone(),
            }),
        })),
        room_config: None,
        former_room: None,
        restrictions: tandem_rooms::Restrictions::default(),
        residency: Residency::ANYWHERE,
        replaces: Replaces::Anybody,
        sink,
        at: tandem_telemetry::now(),
    }
}

impl SignalOwner {
    /// Runs all sessions until `stopping` is cancelled, and then waits while they tell their clients to leave.
    pub(crate) async fn run(mut self, stopping: CancellationToken) {
        let mut sessions = JoinSet::new();
        loop {
            let started = tokio::select! {
                started = self.0.recv() => started,
                // A `JoinSet` keeps finished tasks until they are joined.
                Some(_) = sessions.join_next() => continue,
                () = stopping.cancelled() => None,
            };
            let Some(session) = started else {
                break;
            };
            sessions.spawn(session);
        }
        while sessions.join_next().await.is_some() {}
    }
}
