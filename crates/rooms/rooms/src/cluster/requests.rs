//! Requests of API clients about rooms on any node.
//!
//! A request about one room first finds the node that hosts it (`holder_for`). It is then carried out here, or sent to
//! that node. Where a result is nested, the outer error says that the node did not answer, and the inner result is its
//! answer.

use std::future::Future;
use std::sync::Arc;
use std::time::Duration;

use prost::Message;
use tandem_model::{ProjectId, Residency, RoomConfig, RoomName, Timestamp};
use tandem_peers::PeerChannel;
use tandem_wire::internal as wire;
use tandem_wire::internal::rooms_client::RoomsClient;
use tandem_wire::message_size::{PAGE_LEN, Page};
use tokio::task::JoinSet;
use tonic::{Code, Status};
use tracing::Instrument as _;

use super::locator::{Goal, Location, Purpose, RoomNode};
use super::service::ELSEWHERE;
use super::{Cluster, LocalNode, REQUEST_TIMEOUT, from_wire, pages, to_wire};
use crate::consultation::{ConsultationCount, ConsultationQuery};
use crate::{
    ChangedCalls, MetadataLimit, NoSuchRoom, ParticipantInfo, RoomInfo, UnknownParticipant,
};

/// Redirects followed from one node to another.
const MAX_REDIRECTS: usize = 3;
/// How often the other party of an ended call is sought. It may be on its way into the room, or a failed transfer target on its way out.
const BRIDGE_SEARCHES: usize = 5;
const BRIDGE_SEARCH_PAUSE: Duration = Duration::from_secs(1);
/// The round trips that a full page needs on a new connection: three to connect, and seven for TCP's slow start.
const PAGE_ROUND_TRIPS: u32 = 10;

/// The node that hosts the room, or is to create it, does not answer. The request may have been carried out.
#[derive(Clone, PartialEq, Eq, Debug, thiserror::Error)]
#[error("node {node} of the room does not answer: {cause}")]
pub struct NodeUnreachable {
    pub node: u64,
    /// The transport's error message.
    pub cause: String,
}

/// The items of all nodes that have answered.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct Listing<T> {
    /// In the order that the method names.
    pub items: Vec<T>,
    /// The nodes whose items are missing.
    pub unreachable: Vec<u64>,
}

/// The node that hosts a room.
enum Holder<'a> {
    Here,
    There(&'a LocalNode, RoomNode),
    Nobody,
}

impl Cluster {
    /// A project's rooms at all nodes that answer, sorted by name. If `names` is not empty, only rooms with these names. Nodes that
    /// are known to be down are not asked.
    pub async fn list_rooms(&self, project: ProjectId, names: &[&str]) -> Listing<RoomInfo> {
        let request = wire::ListRoomsRequest {
            names: names.iter().map(|name| (*name).to_owned()).collect(),
            project: project.to_field(),
            ..wire::ListRoomsRequest::default()
        };
        self.add_other_nodes(self.rooms.list_rooms(project, names), &request)
            .await
    }

    /// The names of the rooms that [`Self::list_rooms`] returns. Other nodes need not send their metadata for this.
    pub async fn list_room_names(&self, project: ProjectId) -> Vec<RoomName> {
        let request = wire::ListRoomsRequest {
            project: project.to_field(),
            omits_metadata: true,
            ..wire::ListRoomsRequest::default()
        };
        let own = self.rooms.list_rooms(project, &[]);
        let listing = self.add_other_nodes(own, &request).await;
        listing.items.into_iter().map(|room| room.name).collect()
    }

    async fn add_other_nodes(
        &self,
        own: Vec<RoomInfo>,
        request: &wire::ListRoomsRequest,
    ) -> Listing<RoomInfo> {
        let mut listing = Listing {
            items: own,
            unreachable: Vec::new(),
        };
        let Some(local) = &self.local else {
            return listing;
        };
        let view = local.view();
        let mut asking = JoinSet::new();
        for node in view.room_nodes().filter(|node| node.id != local.id) {
            if !node.is_reachable() {
                listing.unreachable.push(node.id);
                continue;
            }
            let local = Arc::clone(local);
            let node = node.clone();
            let request = request.clone();
            let list = async move { (node.id, local.list_at(&node, &request).await) };
            asking.spawn(list.in_current_span());
        }
        for (node, list) in asking.join_all().await {
            match list {
                Ok(rooms) => listing.items.extend(rooms),
                Err(_) => listing.unreachable.push(node),
            }
        }
        listing
            .items
            .sort_by(|one, other| one.name.cmp(&other.name));
        listing
    }

    /// The nodes that may be running, but whose rooms this node cannot reach.
    #[must_use]
    pub fn silent_nodes(&self) -> Vec<u64> {
        let Some(view) = self.local.as_ref().map(|local| local.view()) else {
            return Vec::new();
        };
        let silent = view.nodes().iter().filter(|node| node.hides_rooms());
        silent.map(|node| node.id).collect()
    }

    /// Opens a room on this node, or on the nearest one that opens rooms. An existing room is returned unchanged.
    ///
    /// # Errors
    /// [`NodeUnreachable`].
    pub async fn create_room(
        &self,
        name: &RoomName,
        config: &RoomConfig,
        at: Timestamp,
    ) -> Result<Result<RoomInfo, MetadataLimit>, NodeUnreachable> {
        let (local, mut node) = match self.holder_for(name, Purpose::Open).await? {
            Holder::Here => return Ok(self.rooms.create_and_flush(name, config, at).await),
            Holder::There(local, node) => (local, node),
            Holder::Nobody => return Err(self.no_node()),
        };
        for _ in 0..=MAX_REDIRECTS {
            let status = match local.create_at(&node, name, config, at).await {
                Ok(info) => return Ok(Ok(info)),
                Err(status)
                    if status.code() == Code::ResourceExhausted && !name.project().is_default() =>
                {
                    return Ok(Err(self.rooms.metadata_limit(name.project())));
                }
                Err(status) => status,
            };
            let named = redirect_target(&status).and_then(|id| local.view().node(id).cloned());
            node = named.ok_or_else(|| node_unreachable(&node, &status))?;
        }
        let status = Status::aborted("the nodes do not agree on the host of the room");
        Err(node_unreachable(&node, &status))
    }

    fn no_node(&self) -> NodeUnreachable {
        NodeUnreachable {
            node: self.local.as_ref().map_or(0, |local| local.id),
            cause: "it opens no rooms, and reaches no node that does".to_owned(),
        }
    }

    /// The other node that has a room, or is ready to open it; `None` if that is this node, or none.
    pub async fn node_for(&self, name: &RoomName) -> Option<RoomNode> {
        self.other_holder(name, Purpose::Open).await
    }

    /// The other node that has a room; `None` if that is this node, or none that answers.
    pub async fn host_of(&self, name: &RoomName) -> Option<RoomNode> {
        self.other_holder(name, Purpose::LookUp).await
    }

    async fn other_holder(&self, name: &RoomName, purpose: Purpose) -> Option<RoomNode> {
        match self.holder_for(name, purpose).await {
            Ok(Holder::There(_, node)) => Some(node),
            Ok(Holder::Here | Holder::Nobody) | Err(_) => None,
        }
    }

    /// The participants of a room, sorted by the time they joined. Empty if the room does not exist.
    ///
    /// # Errors
    /// [`NodeUnreachable`].
    pub async fn list_participants(
        &self,
        name: &RoomName,
    ) -> Result<Vec<ParticipantInfo>, NodeUnreachable> {
        self.participants_within(name, "", &Residency::ANYWHERE)
            .await
    }

    /// With an `identity`, the result may lack the other participants.
    async fn participants_within(
        &self,
        name: &RoomName,
        identity: &str,
        residency: &Residency,
    ) -> Result<Vec<ParticipantInfo>, NodeUnreachable> {
        let (local, node) = match self.holder_within(name, Purpose::LookUp, residency).await? {
            Holder::Here | Holder::Nobody => return Ok(self.rooms.list_participants(name)),
            Holder::There(local, node) => (local, node),
        };
        local
            .participants_at(&node, &query(name, identity))
            .await
            .map_err(|status| node_unreachable(&node, &status))
    }

    /// Whether the agent of `room` is placing a transfer: a call that has begun after `since` rings there, or is in a second
    /// room that belongs to it. Nodes that do not answer count as having no such call.
    ///
    /// Only nodes within `residency` are asked, because the room's name may contain the caller's number.
    pub async fn is_placing_transfer(
        &self,
        room: RoomName,
        since: Timestamp,
        residency: &Residency,
    ) -> bool {
        let participants = self.known_participants(&room, residency).await;
        let query = ConsultationQuery::new(room, &participants, since);
        if query.is_dialling(&participants) {
            return true;
        }
        // An external server cannot search its rooms, but can be asked for one by name.
        if let Some(usual) = query.usual_room()
            && query.has_callee(&self.known_participants(&usual, residency).await)
        {
            return true;
        }
        let mut counts = vec![self.rooms.count_consultations(&query)];
        if let Some(local) = &self.local {
            counts.extend(local.count_consultations_elsewhere(&query, residency).await);
        }
        counts
            .into_iter()
            .sum::<ConsultationCount>()
            .shows_transfer()
    }

    /// The participants of a room, also on an external server. Empty if its host does not answer.
    async fn known_participants(
        &self,
        room: &RoomName,
        residency: &Residency,
    ) -> Vec<ParticipantInfo> {
        match self.backend() {
            Some(backend) => backend.participants(room).await.unwrap_or_default(),
            None => self
                .participants_within(room, "", residency)
                .await
                .unwrap_or_default(),
        }
    }

    /// The participant with this identity.
    ///
    /// # Errors
    /// [`NodeUnreachable`]; the inner error if no participant has the identity.
    pub async fn participant(
        &self,
        name: &RoomName,
        identity: &str,
    ) -> Result<Result<ParticipantInfo, UnknownParticipant>, NodeUnreachable> {
        let participants = self
            .participants_within(name, identity, &Residency::ANYWHERE)
            .await?;
        let found = participants
            .into_iter()
            .find(|participant| &*participant.identity == identity);
        Ok(found.ok_or(UnknownParticipant))
    }

    /// Removes a participant on whichever node the room is. The gateway of a removed call hangs up.
    ///
    /// # Errors
    /// [`NodeUnreachable`]; the inner error if no participant has the identity.
    pub async fn remove_participant(
        &self,
        name: &RoomName,
        identity: &str,
    ) -> Result<Result<ChangedCalls, UnknownParticipant>, NodeUnreachable> {
        let (local, node) = match self.holder_for(name, Purpose::LookUp).await? {
            Holder::Here | Holder::Nobody => {
                return Ok(self.rooms.remove_after_playout(name, identity).await);
            }
            Holder::There(local, node) => (local, node),
        };
        let query = query(name, identity);
        let removed = local.ask(&node, query, async |mut client, request| {
            client.remove_participant(request).await
        });
        found(
            removed.await.map(from_wire::removed_calls),
            &node,
            UnknownParticipant,
        )
    }

    /// Deletes a room on whichever node it is, and removes all participants.
    ///
    /// # Errors
    /// [`NodeUnreachable`]; the inner error if no node hosts the room.
    pub async fn delete_room(
        &self,
        name: &RoomName,
    ) -> Result<Result<ChangedCalls, NoSuchRoom>, NodeUnreachable> {
        let (local, node) = match self.holder_for(name, Purpose::LookUp).await? {
            Holder::Here | Holder::Nobody => {
                return Ok(self.rooms.delete_after_playout(name).await);
            }
            Holder::There(local, node) => (local, node),
        };
        let query = query(name, "");
        let deleted = local.ask(&node, query, async |mut client, request| {
            client.delete_room(request).await
        });
        found(
            deleted.await.map(from_wire::removed_calls),
            &node,
            NoSuchRoom,
        )
    }

    /// Takes a call out of its bridge (calls that end together) after the call has ended outside its room. That hangs
    /// up the other party. If it fails, the room ends that party after a timeout.
    pub async fn end_bridge(&self, name: &RoomName, bridge: &str, call: &str) {
        for _ in 0..BRIDGE_SEARCHES {
            match self.leave_bridge(name, bridge, call).await {
                Ok(true) => return,
                Ok(false) => {}
                Err(error) => tracing::debug!(%error, "the room of a bridge does not answer"),
            }
            tokio::time::sleep(BRIDGE_SEARCH_PAUSE).await;
        }
    }

    /// Returns `false` if the request should be repeated.
    async fn leave_bridge(
        &self,
        name: &RoomName,
        bridge: &str,
        call: &str,
    ) -> Result<bool, NodeUnreachable> {
        let (local, node) = match self.holder_for(name, Purpose::LookUp).await? {
            Holder::Here | Holder::Nobody => {
                return Ok(self.rooms.leave_bridge(name, bridge, call));
            }
            Holder::There(local, node) => (local, node),
        };
        let message = wire::LeaveBridgeRequest {
            room: name.qualified().into_owned(),
            bridge: bridge.to_owned(),
            call_id: call.to_owned(),
        };
        let left = local.ask(&node, message, async |mut client, request| {
            client.leave_bridge(request).await
        });
        Ok(found(left.await, &node, ())?.is_ok())
    }

    async fn holder_for(
        &self,
        name: &RoomName,
        purpose: Purpose,
    ) -> Result<Holder<'_>, NodeUnreachable> {
        self.holder_within(name, purpose, &Residency::ANYWHERE)
            .await
    }

    /// Nodes outside `residency` count as unreachable, so the search does not send them the name.
    async fn holder_within(
        &self,
        name: &RoomName,
        purpose: Purpose,
        residency: &Residency,
    ) -> Result<Holder<'_>, NodeUnreachable> {
        // A node that is not yet a member knows no other node, and serves its clients itself.
        let local = self.local.as_deref();
        let Some(local) = local.filter(|local| !local.view().nodes().is_empty()) else {
            return Ok(Holder::Here);
        };
        let goal = Goal {
            avoided: local.view().nodes_outside(residency),
            ..Goal::new(name, purpose)
        };
        match local.confirm(&self.rooms, goal).await {
            Location::Here => Ok(Holder::Here),
            Location::Elsewhere(id) | Location::Outside(id) => {
                let node = local.view().node(id).cloned();
                Ok(node.map_or(Holder::Nobody, |node| Holder::There(local, node)))
            }
            Location::Unreachable(node) => Err(NodeUnreachable {
                node,
                cause: "see `tandem cluster status`".to_owned(),
            }),
            Location::Nowhere => Ok(Holder::Nobody),
        }
    }
}

impl LocalNode {
    async fn list_at(
        &self,
        node: &RoomNode,
        request: &wire::ListRoomsRequest,
    ) -> Result<Vec<RoomInfo>, Status> {
        let fetch = |after| {
            let request = wire::ListRoomsRequest {
                after: Some(after),
                ..request.clone()
            };
            self.fetch_page(node, |mut client| async move {
                let response = client.list_rooms(request).await?;
                Ok(response.map(|list| Page {
                    items: list.rooms,
                    has_more: list.has_more,
                }))
            })
        };
        let rooms = pages::read_all(|room: &wire::RoomInfo| &room.name, fetch).await?;
        rooms.into_iter().map(from_wire::room).collect()
    }

    async fn participants_at(
        &self,
        node: &RoomNode,
        query: &wire::ParticipantQuery,
    ) -> Result<Vec<ParticipantInfo>, Status> {
        let fetch = |after| {
            let query = wire::ParticipantQuery {
                after: Some(after),
                ..query.clone()
            };
            self.fetch_page(node, |mut client| async move {
                let response = client.list_participants(query).await?;
                Ok(response.map(|list| Page {
                    items: list.participants,
                    has_more: list.has_more,
                }))
            })
        };
        let mut all = pages::read_all(|one: &wire::ParticipantInfo| &one.identity, fetch).await?;
        all.sort_by_key(|participant| participant.joined_unix_nanos);
        all.into_iter().map(from_wire::participant).collect()
    }

    async fn fetch_page<T, F>(
        &self,
        node: &RoomNode,
        call: impl FnOnce(RoomsClient<PeerChannel>) -> F,
    ) -> Result<Page<T>, Status>
    where
        F: Future<Output = Result<tonic::Response<Page<T>>, Status>>,
    {
        let time_limit = REQUEST_TIMEOUT + PAGE_ROUND_TRIPS * node.round_trip;
        let request = |channel| call(RoomsClient::new(channel));
        self.peers.call_within(node.id, time_limit, request).await
    }

    /// The counts of the other nodes within `residency` that answer.
    async fn count_consultations_elsewhere(
        self: &Arc<Self>,
        query: &ConsultationQuery,
        residency: &Residency,
    ) -> Vec<ConsultationCount> {
        let view = self.view();
        let mut asking = JoinSet::new();
        for node in view
            .room_nodes()
            .filter(|node| node.id != self.id && node.is_reachable())
            .filter(|node| residency.allows(node.region.as_ref()))
        {
            let local = Arc::clone(self);
            let node = node.clone();
            let message = wire::ConsultationQuery {
                room: query.room.qualified().into_owned(),
                agents: query.agents.clone(),
                since_unix_nanos: query.since.unix_nanos,
            };
            asking.spawn(async move {
                let count = local.ask(&node, message, |mut client, request| async move {
                    client.count_consultations(request).await
                });
                count.await
            });
        }
        asking
            .join_all()
            .await
            .into_iter()
            .flatten()
            .map(
                |wire::ConsultationCount { by_name, by_agent }| ConsultationCount {
                    by_name,
                    by_agent,
                },
            )
            .collect()
    }

    async fn create_at(
        &self,
        node: &RoomNode,
        name: &RoomName,
        config: &RoomConfig,
        at: Timestamp,
    ) -> Result<RoomInfo, Status> {
        let message = wire::CreateRoomRequest {
            room: name.qualified().into_owned(),
            settings: Some(to_wire::settings(config)),
            at_unix_nanos: at.unix_nanos,
        };
        let created = self.ask(node, message, async |mut client, request| {
            client.create_room(request).await
        });
        from_wire::room(created.await?)
    }

    /// Sends a request to a node and waits for [`REQUEST_TIMEOUT`] at most, and a second more for each full MiB of it.
    pub(super) async fn ask<Q: Message, A, F>(
        &self,
        node: &RoomNode,
        message: Q,
        call: impl FnOnce(RoomsClient<PeerChannel>, Q) -> F,
    ) -> Result<A, Status>
    where
        F: Future<Output = Result<tonic::Response<A>, Status>>,
    {
        let transfer_time = Duration::from_secs((message.encoded_len() / PAGE_LEN) as u64);
        let request = |channel| call(RoomsClient::new(channel), message);
        self.peers
            .call_within(node.id, REQUEST_TIMEOUT + transfer_time, request)
            .await
    }
}

fn query(name: &RoomName, identity: &str) -> wire::ParticipantQuery {
    wire::ParticipantQuery {
        room: name.qualified().into_owned(),
        identity: identity.to_owned(),
        after: None,
    }
}

/// The node that the status of a redirect names.
fn redirect_target(status: &Status) -> Option<u64> {
    status
        .metadata()
        .get(ELSEWHERE)?
        .to_str()
        .ok()?
        .parse()
        .ok()
}

/// Turns the status `NotFound` into the inner error `missing`, and any other status into the outer error.
fn found<T, E>(
    done: Result<T, Status>,
    node: &RoomNode,
    missing: E,
) -> Result<Result<T, E>, NodeUnreachable> {
    match done {
        Ok(done) => Ok(Ok(done)),
        Err(status) if status.code() == Code::NotFound => Ok(Err(missing)),
        Err(status) => Err(node_unreachable(node, &status)),
    }
}

fn node_unreachable(node: &RoomNode, status: &Status) -> NodeUnreachable {
    NodeUnreachable {
        node: node.id,
        cause: status.message().to_owned(),
    }
}
