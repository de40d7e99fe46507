//! The rooms of all nodes.
//!
//! Each room has an owner node: the first one alive in an order that follows from the room's name (`view.rs`). The
//! owner decides which node hosts the room: itself or another (`locate.rs`). A node with a caller asks the owner to
//! admit the caller, and relays the audio to the host (`join_task.rs`). `service.rs` is the server for both requests,
//! and `relayed.rs` serves an admitted caller.

mod backend;
mod client;
mod dial;
mod from_wire;
mod join_task;
mod locate;
mod relayed;
mod reports;
mod requests;
mod service;
mod to_wire;
mod view;

use std::collections::HashMap;
use std::sync::atomic::{AtomicBool, Ordering};
use std::sync::{Arc, Mutex, MutexGuard, PoisonError, RwLock, RwLockReadGuard};
use std::time::{Duration, Instant};

use ahash::RandomState;
use dial::Connections;
use join_task::JoinTask;
use relayed::Resumable;
use tandem_model::{Residency, RoomName, Timestamp};
use tandem_rtp_io::{LegId, Media, Relay};
use tandem_rtp_proto::Codec;
use tandem_wire::internal::rooms_server::RoomsServer;
use tokio::runtime::Handle;
use tokio::sync::watch;
use view::View;

use crate::{
    Checkpoint, Join, JoinError, Joined, ParticipantHandle, ParticipantKind, ParticipantSink,
    Replaces, Rooms,
};

pub use backend::{Backend, BackendError};
pub use client::{Change, ParticipantLink, RemoteParticipant};
pub use dial::{Dial, PlainDial};
pub use requests::NodeUnreachable;
pub use service::Service;
pub use view::RoomNode;

/// How long a node may take to admit a participant before the next node is asked.
pub const ENTER_TIMEOUT: Duration = Duration::from_millis(500);
/// How long a node may take to name the host of a room.
pub const FIND_TIMEOUT: Duration = Duration::from_millis(200);
/// How long a node may take to answer a client's request about a room.
pub const REQUEST_TIMEOUT: Duration = Duration::from_secs(2);
/// Streams that a node must allow on one connection: one for each relayed participant.
pub const STREAM_BOUND: u32 = 65_536;
/// The most nodes after this one in a room's order that it asks shortly after the set of nodes has changed. The next
/// ones in order may have created the room while this node was away.
const MAX_LATER_NODES: usize = 8;
/// Remembered rooms on other nodes. When the limit is reached, all are forgotten.
const MAX_REPORTS: usize = 65_536;
/// How long a report that a room is on another node is valid. Reports are repeated every second.
const REPORT_VALIDITY: Duration = Duration::from_secs(5);

/// The rooms of all nodes. A clone is another handle to the same rooms.
#[derive(Clone)]
pub struct Cluster {
    rooms: Rooms,
    local: Option<Arc<LocalNode>>,
    backend: Option<Arc<dyn Backend>>,
}

/// State that only a node in a cluster needs.
struct LocalNode {
    id: u64,
    media: Media,
    relay: Relay,
    connections: Connections,
    runtime: Handle,
    view: RwLock<View>,
    /// Rooms on other nodes, with the id of the host and the time of its last report.
    reported_hosts: Mutex<HashMap<RoomName, (u64, Instant), RandomState>>,
    /// Participants here whose calls are on other nodes, by relay session.
    remote_handles: Mutex<HashMap<u64, ParticipantHandle, RandomState>>,
    /// The same participants, for gateways that continue their calls.
    resumable: Resumable,
    /// The ids of the nodes that do not answer.
    unreachable: watch::Sender<Vec<u64>>,
    is_draining: AtomicBool,
}

/// Audio parameters of a relayed caller.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct RelayedAudio {
    /// The initial codec; packets announce later changes.
    pub codec: Codec,
    /// Whether the room's node removes background noise from the caller's audio.
    pub suppresses_noise: bool,
}

/// The result of [`Cluster::enter`].
pub enum Entering {
    /// The room is on this node. The result is final.
    Now(Result<Joined, JoinError>),
    /// The room may be on another node. `RoomEvent::Entered` or `RoomEvent::NotEntered` follows.
    Later(RemoteParticipant),
}

impl Cluster {
    /// The rooms of a single node without a cluster.
    #[must_use]
    pub fn alone(rooms: Rooms) -> Self {
        Self {
            rooms,
            local: None,
            backend: None,
        }
    }

    /// The rooms of a node in a cluster. The other nodes are unknown until [`Self::set_nodes`]. Must be called within
    /// the Tokio runtime that is to run the connections.
    #[must_use]
    pub fn new(id: u64, rooms: Rooms, media: Media, relay: Relay, dial: Box<dyn Dial>) -> Self {
        let local = LocalNode {
            id,
            media,
            relay,
            connections: Connections::new(dial),
            runtime: Handle::current(),
            view: RwLock::new(View::new(Instant::now())),
            reported_hosts: Mutex::default(),
            remote_handles: Mutex::default(),
            resumable: Resumable::default(),
            unreachable: watch::Sender::default(),
            is_draining: AtomicBool::new(false),
        };
        Self {
            rooms,
            local: Some(Arc::new(local)),
            backend: None,
        }
    }

    /// Sends all callers to the rooms of an external server. `rooms` stay empty.
    #[must_use]
    pub fn external(rooms: Rooms, backend: Arc<dyn Backend>) -> Self {
        Self {
            backend: Some(backend),
            ..Self::alone(rooms)
        }
    }

    /// The external server, if one has the rooms.
    #[must_use]
    pub fn backend(&self) -> Option<&dyn Backend> {
        self.backend.as_deref()
    }

    /// Sets the nodes that may host rooms, including this one if it may, and which of them are alive. Call it on each
    /// change.
    pub fn set_nodes(&self, nodes: Vec<RoomNode>) {
        let Some(local) = &self.local else { return };
        let unreachable = nodes.iter().filter(|node| !node.is_reachable);
        let unreachable: Vec<u64> = unreachable.map(|node| node.id).collect();
        local
            .view
            .write()
            .unwrap_or_else(PoisonError::into_inner)
            .set(nodes, Instant::now());
        if *local.unreachable.borrow() != unreachable {
            // Their reports would send callers back to them.
            local
                .reported_hosts()
                .retain(|_, (host, _)| !unreachable.contains(host));
            local.unreachable.send_replace(unreachable);
        }
    }

    /// The gRPC service for other nodes; `None` for a single node. The listener must allow [`STREAM_BOUND`] streams and
    /// accept only nodes of the cluster.
    #[must_use]
    pub fn service(&self) -> Option<RoomsServer<Service>> {
        let service = Service {
            rooms: self.rooms.clone(),
            local: Arc::clone(self.local.as_ref()?),
        };
        Some(RoomsServer::new(service))
    }

    /// Stops or resumes the creation of rooms on this node. Existing rooms stay until they end; new ones are created by
    /// the next node in order. Other nodes should also be told that this one is not alive.
    pub fn set_draining(&self, is_draining: bool) {
        if let Some(local) = &self.local {
            local.is_draining.store(is_draining, Ordering::Relaxed);
        }
    }

    /// The number of participants in rooms here whose calls are on other nodes.
    #[must_use]
    pub fn remote_participants(&self) -> usize {
        self.local
            .as_ref()
            .map_or(0, |local| local.remote_handles().len())
    }

    /// The rooms on this node.
    #[must_use]
    pub fn here(&self) -> &Rooms {
        &self.rooms
    }

    /// The port for media between nodes; `None` without a cluster.
    #[must_use]
    pub fn relay(&self) -> Option<&Relay> {
        Some(&self.local.as_ref()?.relay)
    }

    /// The owner node of a room; `None` if this is a single node or no node may host rooms.
    #[must_use]
    pub fn owner_of(&self, room: &RoomName) -> Option<RoomNode> {
        self.local.as_ref()?.view().owner(room.as_str()).cloned()
    }

    /// Whether this node can be the owner of new rooms.
    #[must_use]
    pub fn accepts_new_rooms(&self) -> bool {
        let Some(local) = &self.local else {
            return true;
        };
        !local.is_draining() && local.view().node(local.id).is_some()
    }

    /// Whether rooms may be on other nodes.
    #[must_use]
    pub fn has_other_nodes(&self) -> bool {
        self.local.is_some()
    }

    /// Whether this node owns a new room of this name.
    #[must_use]
    pub fn owns_room(&self, room: &RoomName) -> bool {
        let Some(local) = &self.local else {
            return true;
        };
        let view = local.view();
        let first = view.first(room.as_str());
        first.is_some_and(|first| first.id == local.id) && !local.is_draining()
    }

    /// Whether this node has the room, or may create it. WebRTC clients can only join such rooms.
    #[must_use]
    pub fn hosts(&self, room: &RoomName) -> bool {
        let local = self.local.as_ref();
        local.is_none_or(|local| local.decides_alone(&self.rooms, room))
    }

    /// Joins a caller, whose leg is on this node, to a room. Never blocks.
    ///
    /// If the room has a relayed participant with the same identity and `sip.callID`, the caller continues as that
    /// participant, and the others notice nothing.
    pub fn enter(&self, join: Join, audio: RelayedAudio) -> Entering {
        if let Some(backend) = &self.backend {
            return Entering::Later(backend.join(join));
        }
        match &self.local {
            Some(local)
                if !local.decides_alone(&self.rooms, &join.room) || local.resumable.has(&join) =>
            {
                Entering::Later(JoinTask::spawn(local, &self.rooms, join, audio, None))
            }
            Some(_) | None => Entering::Now(self.rooms.join(join)),
        }
    }

    /// Joins a caller to its room again after [`ParticipantSink::room_moved`]. Never blocks. `None` on a single node,
    /// whose rooms never move.
    pub fn reenter(
        &self,
        checkpoint: Checkpoint,
        leg: LegId,
        audio: RelayedAudio,
        sink: Arc<dyn ParticipantSink>,
        at: Timestamp,
    ) -> Option<RemoteParticipant> {
        let former = checkpoint.participant.clone();
        let join = Join {
            room: checkpoint.room.clone(),
            identity: former.identity,
            name: former.name,
            metadata: former.metadata,
            attributes: former.attributes,
            kind: ParticipantKind::Sip,
            leg: Some(leg),
            client: None,
            room_config: None,
            residency: Residency::ANYWHERE,
            replaces: Replaces::Anybody,
            sink,
            at,
        };
        Some(JoinTask::spawn(
            self.local.as_ref()?,
            &self.rooms,
            join,
            audio,
            Some(checkpoint),
        ))
    }
}

impl LocalNode {
    fn view(&self) -> RwLockReadGuard<'_, View> {
        self.view.read().unwrap_or_else(PoisonError::into_inner)
    }

    fn is_draining(&self) -> bool {
        self.is_draining.load(Ordering::Relaxed)
    }

    fn reported_hosts(&self) -> MutexGuard<'_, HashMap<RoomName, (u64, Instant), RandomState>> {
        self.reported_hosts
            .lock()
            .unwrap_or_else(PoisonError::into_inner)
    }

    fn remote_handles(&self) -> MutexGuard<'_, HashMap<u64, ParticipantHandle, RandomState>> {
        self.remote_handles
            .lock()
            .unwrap_or_else(PoisonError::into_inner)
    }

    /// Whether this node hosts the room, or may create it, without asking other nodes.
    fn decides_alone(&self, rooms: &Rooms, room: &RoomName) -> bool {
        let now = Instant::now();
        if rooms.has(room) {
            return true;
        }
        let view = self.view();
        let first = view.first(room.as_str());
        let is_first = first.is_some_and(|first| first.id == self.id) && !self.is_draining();
        let is_alone = is_first && view.nodes().len() == 1;
        is_alone || (is_first && view.is_settled(now) && self.holder(room, now).is_none())
    }

    /// The other node that recently reported to host a room.
    fn holder(&self, room: &RoomName, now: Instant) -> Option<u64> {
        let reported_hosts = self.reported_hosts();
        let (holder, reported_at) = reported_hosts.get(room)?;
        let is_believed = now.saturating_duration_since(*reported_at) < REPORT_VALIDITY;
        (is_believed && *holder != self.id).then_some(*holder)
    }

    fn remember_host(&self, room: RoomName, holder: u64, now: Instant) {
        let mut reported_hosts = self.reported_hosts();
        if reported_hosts.len() >= MAX_REPORTS {
            reported_hosts.clear();
        }
        reported_hosts.insert(room, (holder, now));
    }
}
