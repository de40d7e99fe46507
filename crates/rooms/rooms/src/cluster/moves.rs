//! Hands the rooms of a draining node to other nodes: the new path first, then the end of the old one.
//!
//! ```text
//! this node                    next node                 gateways and clients
//!     │ ── CanAdopt ─────────────► │
//!     │ gives the room up          │
//!     │ ── Adopt ────────────────► │ keeps all places
//!     │ ── moved ──────────────────────────────────────────► │
//!     │                            │ ◄── Enter, or join ──── │ change their paths
//!     │ ends the room              │
//! ```
//!
//! The room is given up before its state is sent, and is never taken back. So no change that was acknowledged here can
//! be missing there, and no room exists twice unless an answer is lost. In that case the two rooms merge, as they do
//! after a partition.

use std::convert::Infallible;
use std::sync::Arc;
use std::time::{Duration, Instant};

use prost::Message as _;
use tandem_model::{Residency, RoomName};
use tandem_wire::internal as wire;
use tandem_wire::message_size::{MAX_MESSAGE_LEN, Page};
use tokio::task::JoinSet;
use tokio::time::{sleep, timeout};
use tonic::Status;

use super::{Cluster, LocalNode, RoomNode, from_wire, to_wire};
use crate::Rooms;
use crate::registry::moves::{LeavingRoom, NameTaken};

/// The most rooms that move at once.
const MAX_CONCURRENT_MOVES: usize = 256;
/// The most nodes that are asked to adopt one room.
const MAX_CANDIDATES: usize = 4;
/// How long the old paths of a room stay for participants that have not followed.
const SWITCH_TIMEOUT: Duration = Duration::from_secs(2);
/// The pause between two attempts to move the rooms that have stayed.
const RETRY_PAUSE: Duration = Duration::from_secs(2);

/// Moves the rooms of this node to other nodes, with their participants, agents and recordings.
#[derive(Clone)]
pub struct RoomMover {
    rooms: Rooms,
    /// `None` without a cluster.
    local: Option<Arc<LocalNode>>,
}

impl RoomMover {
    /// Moves nothing by itself: see [`Self::move_all`].
    #[must_use]
    pub fn new(cluster: &Cluster) -> Self {
        Self {
            rooms: cluster.rooms.clone(),
            local: cluster.local.clone(),
        }
    }

    /// Moves every room that another node will take, and returns when their participants have followed. A room stays
    /// if no node in its regions is ready.
    ///
    /// Call it after [`Cluster::set_draining`], or new rooms may come. If the future is dropped, rooms that are on their
    /// way continue as after a crash.
    pub async fn move_all(&self) {
        if let Some(local) = &self.local {
            let mut moves = JoinSet::new();
            for room in self.rooms.find_rooms(|_| true) {
                if moves.len() >= MAX_CONCURRENT_MOVES {
                    moves.join_next().await;
                }
                moves.spawn(move_room(Arc::clone(local), self.rooms.clone(), room.name));
            }
            while moves.join_next().await.is_some() {}
        }
    }

    /// Repeats [`Self::move_all`] until the future is dropped, because a node may yet become ready for the rooms that stay.
    pub async fn keep_moving(&self) -> Infallible {
        loop {
            sleep(RETRY_PAUSE).await;
            self.move_all().await;
        }
    }
}

async fn move_room(local: Arc<LocalNode>, rooms: Rooms, name: RoomName) {
    let Some(saved) = rooms.saved(&name) else {
        return;
    };
    let question = to_wire::can_adopt(&name, &saved.residency);
    let view = local.view();
    let mut candidates = view.candidates(&name, &saved.residency);
    candidates.truncate(MAX_CANDIDATES);
    for (index, node) in candidates.iter().enumerate() {
        let answer = local.ask(node, question.clone(), async |mut client, request| {
            client.can_adopt(request).await
        });
        match answer.await {
            Ok(_) => return hand_over(&local, &rooms, &name, &candidates[index..]).await,
            Err(error) => {
                tracing::debug!(room = %saved.sid, node = node.id, code = ?error.code(), "a node cannot adopt a room");
            }
        }
    }
    tracing::debug!(room = %saved.sid, "a room stays: no other node can adopt it");
}

/// Gives the room up, for the first of `candidates` that adopts it.
async fn hand_over(local: &LocalNode, rooms: &Rooms, name: &RoomName, candidates: &[&RoomNode]) {
    let Some((mut leaving, moving)) = LeavingRoom::begin(rooms, name) else {
        return;
    };
    let room = &moving.saved.sid;
    let message = within_limit(to_wire::moving_room(&moving));
    for node in candidates {
        // Before the request, because searches that come here meanwhile must not conclude that the room has ended.
        local.locator().room_moved(name, node.id, Instant::now());
        let answer = local.ask(node, message.clone(), async |mut client, request| {
            client.adopt(request).await
        });
        if let Err(error) = answer.await {
            tracing::debug!(%room, node = node.id, code = ?error.code(), "a node has not adopted a room");
            continue;
        }
        // Only now may the nodes that searches ask about this name be told that the room has left this node.
        rooms.opened_or_ended().add(name, true);
        leaving.send_to(node.id);
        let is_complete = timeout(SWITCH_TIMEOUT, leaving.deserted()).await.is_ok();
        tracing::debug!(%room, node = node.id, is_complete, "a room has moved to another node");
        return;
    }
    tracing::warn!(%room, "no node has adopted a room: its participants open it again");
}

/// Leaves out the participants with the most metadata if the message would be too long. They join the room anew.
fn within_limit(mut message: wire::AdoptRequest) -> wire::AdoptRequest {
    if message.encoded_len() > MAX_MESSAGE_LEN {
        let mut participants = std::mem::take(&mut message.participants);
        participants.sort_by_cached_key(wire::ParticipantInfo::encoded_len);
        let free = MAX_MESSAGE_LEN.saturating_sub(message.encoded_len());
        message.participants = Page::new(participants, free).items;
    }
    message
}

/// Serves `CanAdopt`.
pub(super) fn prepare(
    local: &LocalNode,
    rooms: &Rooms,
    request: &wire::CanAdoptRequest,
) -> Result<(), Status> {
    let name = from_wire::name(&request.room)?;
    check_place(local, &from_wire::residency(&request.residency)?)?;
    if rooms.has(&name) {
        return Err(Status::already_exists(NameTaken.to_string()));
    }
    local.locator().expect_room(&name, Instant::now());
    Ok(())
}

/// Serves `Adopt`.
pub(super) fn adopt(
    local: &LocalNode,
    rooms: &Rooms,
    request: wire::AdoptRequest,
) -> Result<(), Status> {
    let moving = from_wire::moving_room(request)?;
    check_place(local, &moving.saved.residency)?;
    rooms
        .adopt(moving)
        .map_err(|error| Status::already_exists(error.to_string()))
}

fn check_place(local: &LocalNode, residency: &Residency) -> Result<(), Status> {
    let view = local.view();
    if !view.opens_rooms() {
        return Err(Status::failed_precondition("this node opens no rooms"));
    }
    if !view.is_inside(local.id, residency) {
        return Err(Status::permission_denied(
            "this node is outside the regions of the room",
        ));
    }
    Ok(())
}
