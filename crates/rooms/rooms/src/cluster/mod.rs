//! The rooms of all nodes.
//!
//! A room runs on one node, its host. `locator` decides which node that is, and how the others find it; `locate.rs` and
//! `reports.rs` send its requests. A node with a caller asks the host to admit the caller, and relays the audio there
//! (`join_task.rs`). `service.rs` is the server for all these requests, and `relayed.rs` serves an admitted caller.

mod backend;
mod client;
mod from_wire;
mod hosts;
#[cfg(test)]
mod job_simulation;
mod join_task;
mod locate;
mod locator;
mod moves;
mod pages;
mod relayed;
mod reports;
mod requests;
mod service;
mod speech;
mod to_wire;

use std::collections::{BTreeMap, HashMap};
use std::sync::{Arc, Mutex, MutexGuard};
use std::time::Duration;

use ahash::RandomState;
use hosts::VisitedRooms;
use join_task::{JoinTask, Start};
use locator::{Locator, OwnRooms, Purpose, View};
use relayed::Resumable;
use tandem_model::{Residency, RoomName, Timestamp};
use tandem_peers::Peers;
use tandem_rtp_io::{LegId, Media, Relay};
use tandem_rtp_proto::Codec;
use tandem_tasks::lock;
use tandem_wire::internal::rooms_server::RoomsServer;
use tokio::runtime::Handle;
use tokio::sync::{Notify, watch};

use crate::entry_node::SharedNodes;
use crate::instance::Instance;
use crate::{
    Checkpoint, EntryNode, Join, JoinError, Joined, ParticipantHandle, ParticipantSink, Replaces,
    Rooms, Sharing,
};

pub use backend::{Backend, BackendError};
pub use client::{Change, ParticipantLink, RemoteParticipant};
pub use from_wire::{decode_restrictions, decode_room};
pub use locator::{RoomNode, RoomNodeState};
pub use moves::RoomMover;
pub use requests::{Listing, NodeUnreachable};
pub use service::Service;
pub use to_wire::{encode_restrictions, encode_room};

/// How long the host of a room may take to admit a participant. Enough for a new connection to another continent.
pub const ENTER_TIMEOUT: Duration = Duration::from_millis(1500);
/// How long a node may take to answer a client's request about a room.
pub const REQUEST_TIMEOUT: Duration = Duration::from_secs(2);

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
    peers: Peers,
    runtime: Handle,
    locator: Mutex<Locator>,
    /// Wakes [`Cluster::keep_reporting`] after other tasks have given the locator something to report.
    reports_due: Notify,
    shared_nodes: SharedNodes,
    visited: VisitedRooms,
    /// Participants here whose calls are on other nodes, by relay session.
    remote_handles: Mutex<HashMap<u64, ParticipantHandle, RandomState>>,
    /// The same participants, for gateways that continue their calls.
    resumable: Resumable,
    /// The ids of the nodes that do not answer.
    unreachable: watch::Sender<Vec<u64>>,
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
    pub fn new(peers: &Peers, rooms: Rooms, media: Media, relay: Relay) -> Self {
        let id = peers.own().node;
        rooms.opened_or_ended().include_all();
        let local = LocalNode {
            id,
            media,
            relay,
            peers: peers.with_own_pool(tandem_peers::Purpose::Rooms),
            runtime: Handle::current(),
            locator: Mutex::new(Locator::new(id)),
            reports_due: Notify::new(),
            shared_nodes: SharedNodes::default(),
            visited: VisitedRooms::default(),
            remote_handles: Mutex::default(),
            resumable: Resumable::default(),
            unreachable: watch::Sender::default(),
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

    /// Sets the members of the cluster, including this node, and closes idle connections. Call it on each change, and
    /// every few seconds.
    pub fn set_nodes(&self, nodes: Vec<RoomNode>) {
        let Some(local) = &self.local else { return };
        let unreachable: Vec<u64> = nodes
            .iter()
            .filter(|node| !node.is_reachable())
            .map(|node| node.id)
            .collect();
        if local.locator().set_nodes(nodes) {
            local.reports_due.notify_one();
        }
        // A relayed caller needs its connections without warning: for its next key, or when its host is lost.
        if local.shared_nodes.is_empty() {
            local.peers.close_idle([]);
        }
        if *local.unreachable.borrow() != unreachable {
            local.unreachable.send_replace(unreachable);
        }
    }

    /// The gRPC service for other nodes; `None` for a single node.
    #[must_use]
    pub fn service(&self) -> Option<RoomsServer<Service>> {
        let service = Service {
            rooms: self.rooms.clone(),
            local: Arc::clone(self.local.as_ref()?),
        };
        Some(RoomsServer::new(service))
    }

    /// Stops or resumes the creation of rooms on this node. Existing rooms stay until they end; new ones open on the
    /// nearest other node. The other nodes should also be told that this one drains.
    pub fn set_draining(&self, is_draining: bool) {
        if let Some(local) = &self.local {
            local.locator().set_draining(is_draining);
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

    /// Describes the other node through which a participant is connected, for [`Rooms::join_through`]; `None` without a
    /// cluster.
    #[must_use]
    pub fn entry_node(&self, node: u64) -> Option<EntryNode> {
        Some(self.local.as_ref()?.entry_node(node))
    }

    /// Notes that a participant of this node is in a room of another one; `None` without a cluster.
    #[must_use]
    pub fn share_room_with(&self, node: u64) -> Option<Sharing> {
        Some(self.local.as_ref()?.shared_nodes.add(node))
    }

    /// Watches the nodes that share a room with this one, each with the number of participants between the two. Their
    /// failure must be noticed fast. `None` without a cluster.
    #[must_use]
    pub fn watch_shared_nodes(&self) -> Option<watch::Receiver<BTreeMap<u64, usize>>> {
        Some(self.local.as_ref()?.shared_nodes.watch())
    }

    /// Whether rooms may be on other nodes.
    #[must_use]
    pub fn has_other_nodes(&self) -> bool {
        self.local.is_some()
    }

    /// Whether this node is the first in the order of a name. Other nodes then find its room without any report.
    #[must_use]
    pub fn owns_room(&self, room: &RoomName) -> bool {
        let Some(local) = &self.local else {
            return true;
        };
        let view = local.view();
        view.first(room).is_some_and(|first| first.id == local.id)
    }

    /// Draws the random part of a new room's name, so that no other region is asked or told about the room. `name_of` gives
    /// the name for a value; `None` if it is invalid.
    pub fn draw_local<T>(
        &self,
        mut draw: impl FnMut() -> T,
        name_of: impl Fn(&T) -> Option<RoomName>,
    ) -> T {
        match &self.local {
            Some(local) => local.view().draw_local(draw, name_of),
            None => draw(),
        }
    }

    /// Whether this node has the room, or may create it. WebRTC clients can only join such rooms.
    #[must_use]
    pub fn hosts(&self, room: &RoomName) -> bool {
        let local = self.local.as_ref();
        local.is_none_or(|local| local.decides_alone(&self.rooms, room))
    }

    /// Joins a caller or a stream, whose leg is on this node, to a room. Never blocks.
    ///
    /// If the room has a relayed participant with the same identity and `sip.callID`, the caller continues as that
    /// participant, and the others notice nothing.
    pub fn enter(&self, join: Join, audio: RelayedAudio) -> Entering {
        self.enter_for(Purpose::Open, join, audio)
    }

    /// [`Self::enter`] for a room whose name has just been generated at random. No other region is asked about it.
    pub fn enter_generated(&self, join: Join, audio: RelayedAudio) -> Entering {
        self.enter_for(Purpose::OpenGenerated, join, audio)
    }

    fn enter_for(&self, purpose: Purpose, join: Join, audio: RelayedAudio) -> Entering {
        if let Some(backend) = &self.backend {
            return Entering::Later(backend.join(join));
        }
        let Some(local) = &self.local else {
            return Entering::Now(self.rooms.join(join));
        };
        let view = local.view();
        let is_here = (purpose == Purpose::OpenGenerated && view.opens_rooms())
            || local.decides_alone(&self.rooms, &join.room);
        if is_here && view.is_inside(local.id, &join.residency) && !local.resumable.has(&join) {
            return Entering::Now(self.rooms.join(join));
        }
        let start = Start::New(purpose);
        Entering::Later(JoinTask::spawn(local, &self.rooms, join, audio, start))
    }

    /// Joins a caller or a stream to its room again after [`ParticipantSink::room_moved`]. Never blocks. `None` on a single node,
    /// whose rooms never move.
    pub fn reenter(
        &self,
        mut checkpoint: Checkpoint,
        residency: Residency,
        leg: LegId,
        audio: RelayedAudio,
        sink: Arc<dyn ParticipantSink>,
        at: Timestamp,
    ) -> Option<RemoteParticipant> {
        // The call may have changed its participant while the notification of the move was on its way.
        if let Some(current) = self.rooms.checkpoint(&ParticipantHandle::from(&checkpoint)) {
            checkpoint.participant = current.participant;
            checkpoint.restrictions = current.restrictions;
        }
        let former = checkpoint.participant.clone();
        let join = Join {
            room: checkpoint.room.clone(),
            identity: former.identity,
            name: former.name,
            metadata: former.metadata,
            attributes: former.attributes,
            kind: former.kind,
            leg: Some(leg),
            client: None,
            room_config: None,
            former_room: Some(Arc::clone(&checkpoint.saved)),
            restrictions: checkpoint.restrictions.clone(),
            residency,
            replaces: Replaces::Anybody,
            sink,
            at,
        };
        Some(JoinTask::spawn(
            self.local.as_ref()?,
            &self.rooms,
            join,
            audio,
            Start::Again(Box::new(checkpoint)),
        ))
    }
}

impl LocalNode {
    /// May be held while a room is locked for a moment, but never the other way round.
    fn locator(&self) -> MutexGuard<'_, Locator> {
        lock(&self.locator)
    }

    fn view(&self) -> Arc<View> {
        Arc::clone(self.locator().view())
    }

    fn entry_node(&self, node: u64) -> EntryNode {
        let region = self.view().region_of(node).cloned();
        EntryNode::new(self.shared_nodes.add(node), region)
    }

    fn remote_handles(&self) -> MutexGuard<'_, HashMap<u64, ParticipantHandle, RandomState>> {
        lock(&self.remote_handles)
    }
}

impl OwnRooms for Rooms {
    fn instance(&self, room: &RoomName) -> Option<Instance> {
        self.instance_of(room)
    }
}

#[cfg(test)]
mod round_trip_tests;
