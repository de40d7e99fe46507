//! Decides which node hosts a room.
//!
//! Rendezvous hashing of a room's name gives an order of all nodes. The first live node is the room's owner. The host
//! (`holder`) is the node that has the room; it may differ from the owner after the set of live nodes has changed.
//!
//! The cluster is settled when its nodes have not changed for `SETTLE_TIME`, so that hosts have reported to owners.

use std::time::Instant;

use tandem_model::RoomName;
use tandem_telemetry::spans;
use tandem_wire::internal as wire;
use tokio::task::JoinSet;
use tonic::{Request, Status};

use super::view::RoomNode;
use super::{FIND_TIMEOUT, LocalNode, MAX_LATER_NODES};
use crate::Rooms;

/// The node that hosts a room, or is to create it.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(crate) enum RoomLocation {
    Here,
    Elsewhere(u64),
}

impl LocalNode {
    /// Decides on which node a room is to be joined.
    ///
    /// A node creates a room only if no node before it in the room's order answers. While the cluster is not settled,
    /// it also asks the nodes after it, because one of them may have created the room while this node was away.
    pub(crate) async fn decide(&self, rooms: &Rooms, room: &RoomName) -> RoomLocation {
        if self.decides_alone(rooms, room) {
            return RoomLocation::Here;
        }
        if let Some(holder) = self.holder(room, Instant::now()) {
            return RoomLocation::Elsewhere(holder);
        }
        let (order, is_settled) = {
            let view = self.view();
            (view.order(room.as_str()), view.is_settled(Instant::now()))
        };
        let before = order
            .iter()
            .position(|node| node.id == self.id)
            .unwrap_or(order.len());
        let (earlier, others) = order.split_at(before);
        let later = others.iter().skip(1).filter(|node| node.is_reachable);
        let later_count = if is_settled { 0 } else { MAX_LATER_NODES };
        let asked = earlier.iter().chain(later.clone().take(later_count));
        let answers = self.ask_all(asked, room).await;
        let holder = answers.iter().find_map(|(_, holder)| *holder);
        let first_earlier = earlier
            .iter()
            .find(|node| answers.iter().any(|(id, _)| *id == node.id));
        // Another caller may have created the room here in the meantime.
        match (holder, first_earlier) {
            _ if rooms.has(room) => RoomLocation::Here,
            (Some(holder), _) if holder == self.id => RoomLocation::Here,
            (Some(holder), _) => RoomLocation::Elsewhere(holder),
            (None, Some(first_earlier)) => RoomLocation::Elsewhere(first_earlier.id),
            (None, None) if self.is_draining() => {
                let mut next = later;
                let next = next
                    .find(|node| node.is_alive)
                    .map_or(self.id, |node| node.id);
                RoomLocation::Elsewhere(next)
            }
            (None, None) => RoomLocation::Here,
        }
    }

    /// Asks several nodes concurrently which node hosts a room. Returns each node that answered and the host that it
    /// named.
    pub(crate) async fn ask_all<'a>(
        &self,
        nodes: impl Iterator<Item = &'a RoomNode>,
        room: &RoomName,
    ) -> Vec<(u64, Option<u64>)> {
        let mut queries = JoinSet::new();
        for node in nodes.filter(|node| node.id != self.id) {
            let Ok(mut client) = self.connections.client(node) else {
                continue;
            };
            let query = wire::FindRequest {
                from: self.id,
                room: room.as_str().to_owned(),
            };
            let id = node.id;
            let request = self.request(node.id, query);
            queries.spawn(async move {
                let reply = tokio::time::timeout(FIND_TIMEOUT, client.find(request)).await;
                Some((id, reply.ok()?.ok()?.into_inner().holder))
            });
        }
        let answers = queries.join_all().await;
        answers.into_iter().flatten().collect()
    }

    /// A request with the metadata of [`Dial::introduce`](super::Dial::introduce), and the trace of the current span.
    pub(crate) fn request<T>(&self, node: u64, message: T) -> Request<T> {
        let mut request = Request::new(message);
        self.connections
            .dial
            .introduce(node, request.metadata_mut());
        spans::add_to(request.metadata_mut());
        request
    }

    /// The host of a room, as far as this node knows. The entry of a named host is renewed, because the requester acts
    /// on it.
    ///
    /// # Errors
    /// `Unavailable` if this node is draining and knows no host: the requester must not wait for it.
    pub(crate) fn find(&self, rooms: &Rooms, room: &RoomName) -> Result<Option<u64>, Status> {
        if rooms.has(room) {
            return Ok(Some(self.id));
        }
        let now = Instant::now();
        let holder = self.holder(room, now);
        match holder {
            Some(holder) => self.remember_host(room.clone(), holder, now),
            None if self.is_draining() => return Err(Status::unavailable("this node drains")),
            None => {}
        }
        Ok(holder)
    }
}
