//! Requests of API clients about rooms on any node.

use std::future::Future;

use tandem_model::{RoomConfig, RoomName, Timestamp};
use tandem_wire::internal as wire;
use tandem_wire::internal::rooms_client::RoomsClient;
use tokio::task::JoinSet;
use tonic::transport::Channel;
use tonic::{Code, Status};

use super::locate::RoomLocation;
use super::service::ELSEWHERE;
use super::view::RoomNode;
use super::{Cluster, LocalNode, REQUEST_TIMEOUT, from_wire, to_wire};
use crate::{NoSuchRoom, ParticipantInfo, RoomInfo, UnknownParticipant};

/// Redirects followed from one node to another.
const MAX_REDIRECTS: usize = 3;

/// The node that hosts the room, or is to create it, does not answer. The request may have been carried out.
#[derive(Clone, PartialEq, Eq, Debug, thiserror::Error)]
#[error("node {node} of the room does not answer: {cause}")]
pub struct NodeUnreachable {
    pub node: u64,
    /// The transport's error message.
    pub cause: String,
}

/// The node that hosts a room.
enum Holder<'a> {
    Here,
    There(&'a LocalNode, RoomNode),
    Nobody,
}

impl Cluster {
    /// The rooms of all nodes that answer, sorted by name. If `names` is not empty, only rooms with these names.
    pub async fn list_rooms(&self, names: &[&str]) -> Vec<RoomInfo> {
        let mut infos = self.rooms.list_rooms(names);
        let Some(local) = &self.local else {
            return infos;
        };
        let others: Vec<RoomNode> = local.view().nodes().to_vec();
        let mut asking = JoinSet::new();
        for node in others
            .iter()
            .filter(|node| node.id != local.id && node.is_reachable)
        {
            let Ok(mut client) = local.connections.client(node) else {
                continue;
            };
            let names = names.iter().map(|name| (*name).to_owned()).collect();
            let request = local.request(node.id, wire::ListRoomsRequest { names });
            asking.spawn(async move {
                let list = tokio::time::timeout(REQUEST_TIMEOUT, client.list_rooms(request)).await;
                list.map_or_else(
                    |_| Vec::new(),
                    |list| list.map_or_else(|_| Vec::new(), |list| list.into_inner().rooms),
                )
            });
        }
        let facts = asking.join_all().await.into_iter().flatten();
        infos.extend(facts.filter_map(|facts| from_wire::room(facts).ok()));
        infos.sort_by(|one, other| one.name.cmp(&other.name));
        infos
    }

    /// Creates a room on its owner node, or returns the existing one unchanged.
    ///
    /// # Errors
    /// [`NodeUnreachable`].
    pub async fn create_room(
        &self,
        name: &RoomName,
        config: &RoomConfig,
        at: Timestamp,
    ) -> Result<RoomInfo, NodeUnreachable> {
        let Some((local, mut node)) = self.local.as_deref().zip(self.owner_of(name)) else {
            return Ok(self.rooms.create_and_flush(name, config, at).await);
        };
        let mut cause = Status::aborted("the nodes do not agree on the owner of the room");
        for _ in 0..=MAX_REDIRECTS {
            let named = if node.id == local.id {
                match local.decide(&self.rooms, name).await {
                    RoomLocation::Here => {
                        return Ok(self.rooms.create_and_flush(name, config, at).await);
                    }
                    RoomLocation::Elsewhere(named) => named,
                }
            } else {
                match local.create_at(&node, name, config, at).await {
                    Ok(info) => return Ok(info),
                    Err(status) => match redirect_target(&status) {
                        Some(named) => named,
                        None => return Err(node_unreachable(&node, &status)),
                    },
                }
            };
            let Some(next) = local.view().node(named).cloned() else {
                cause = Status::not_found("the room's owner is a node that is not known here");
                break;
            };
            node = next;
        }
        Err(node_unreachable(&node, &cause))
    }

    /// The address of the other node that has a room or is to create it; `None` if that is this node, or none.
    pub async fn node_for(&self, name: &RoomName) -> Option<String> {
        let node = match self.holder(name).await {
            Holder::Here => return None,
            // An existing room stays on its node, even if another has become its owner.
            Holder::There(_, node) => node,
            Holder::Nobody => self.owner_of(name)?,
        };
        let is_here = self.local.as_ref().is_some_and(|local| local.id == node.id);
        (!is_here).then_some(node.address)
    }

    /// The participants of a room, sorted by the time they joined. Empty if the room does not exist.
    ///
    /// # Errors
    /// [`NodeUnreachable`].
    pub async fn list_participants(
        &self,
        name: &RoomName,
    ) -> Result<Vec<ParticipantInfo>, NodeUnreachable> {
        let (local, node) = match self.holder(name).await {
            Holder::Here | Holder::Nobody => return Ok(self.rooms.list_participants(name)),
            Holder::There(local, node) => (local, node),
        };
        let query = query(name, "");
        let list = local.ask(&node, query, async |mut client, request| {
            client.list_participants(request).await
        });
        let facts = list
            .await
            .map_err(|status| node_unreachable(&node, &status))?;
        let infos = facts.participants.into_iter().map(from_wire::participant);
        infos
            .collect::<Result<_, _>>()
            .map_err(|status| node_unreachable(&node, &status))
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
        let participants = self.list_participants(name).await?;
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
    ) -> Result<Result<(), UnknownParticipant>, NodeUnreachable> {
        let (local, node) = match self.holder(name).await {
            Holder::Here | Holder::Nobody => {
                return Ok(self.rooms.remove_after_playout(name, identity).await);
            }
            Holder::There(local, node) => (local, node),
        };
        let query = query(name, identity);
        let removed = local.ask(&node, query, async |mut client, request| {
            client.remove_participant(request).await
        });
        found(removed.await, &node, UnknownParticipant)
    }

    /// Deletes a room on whichever node it is, and removes all participants.
    ///
    /// # Errors
    /// [`NodeUnreachable`]; the inner error if no node hosts the room.
    pub async fn delete_room(
        &self,
        name: &RoomName,
    ) -> Result<Result<(), NoSuchRoom>, NodeUnreachable> {
        let (local, node) = match self.holder(name).await {
            Holder::Here | Holder::Nobody => {
                return Ok(self.rooms.delete_after_playout(name).await);
            }
            Holder::There(local, node) => (local, node),
        };
        let query = query(name, "");
        let deleted = local.ask(&node, query, async |mut client, request| {
            client.delete_room(request).await
        });
        found(deleted.await, &node, NoSuchRoom)
    }

    /// Finds the node that hosts a room. Asks the owner first, and all nodes if the owner does not know.
    async fn holder(&self, name: &RoomName) -> Holder<'_> {
        let Some(local) = self.local.as_deref() else {
            return Holder::Here;
        };
        if self.rooms.has(name) {
            return Holder::Here;
        }
        let (owner, is_settled, nodes) = {
            let view = local.view();
            let owner: Vec<RoomNode> = view.owner(name.as_str()).cloned().into_iter().collect();
            (
                owner,
                view.is_settled(std::time::Instant::now()) && !view.has_draining_node(),
                view.nodes().to_vec(),
            )
        };
        let mut answers = local.ask_all(owner.iter(), name).await;
        let is_known = answers.iter().any(|(_, holder)| holder.is_some());
        let is_here = owner.iter().any(|owner| owner.id == local.id);
        // An owner that knows no host is believed only if hosts have had time to report to it.
        if !is_known && !(is_settled && (is_here || !answers.is_empty())) {
            answers = local
                .ask_all(nodes.iter().filter(|node| node.is_reachable), name)
                .await;
        }
        let known = local.holder(name, std::time::Instant::now());
        let holder = known.or_else(|| answers.iter().find_map(|(_, holder)| *holder));
        match holder.and_then(|id| nodes.into_iter().find(|node| node.id == id)) {
            Some(node) if node.id == local.id => Holder::Here,
            Some(node) => Holder::There(local, node),
            None => Holder::Nobody,
        }
    }
}

impl LocalNode {
    async fn create_at(
        &self,
        node: &RoomNode,
        name: &RoomName,
        config: &RoomConfig,
        at: Timestamp,
    ) -> Result<RoomInfo, Status> {
        let message = wire::CreateRoomRequest {
            room: name.as_str().to_owned(),
            settings: Some(to_wire::settings(config)),
            at_unix_nanos: at.unix_nanos,
        };
        let created = self.ask(node, message, async |mut client, request| {
            client.create_room(request).await
        });
        from_wire::room(created.await?)
    }

    /// Sends a request to a node and waits for [`REQUEST_TIMEOUT`] at most.
    pub(super) async fn ask<Q, A, F>(
        &self,
        node: &RoomNode,
        message: Q,
        call: impl FnOnce(RoomsClient<Channel>, tonic::Request<Q>) -> F,
    ) -> Result<A, Status>
    where
        F: Future<Output = Result<tonic::Response<A>, Status>>,
    {
        let client = self.connections.client(node).map_err(Status::unavailable)?;
        let asked = call(client, self.request(node.id, message));
        let late = |_| Status::deadline_exceeded("no answer within the time limit");
        let answer = tokio::time::timeout(REQUEST_TIMEOUT, asked).await;
        Ok(answer.map_err(late)??.into_inner())
    }
}

fn query(name: &RoomName, identity: &str) -> wire::ParticipantQuery {
    wire::ParticipantQuery {
        room: name.as_str().to_owned(),
        identity: identity.to_owned(),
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

fn found<E>(
    done: Result<wire::Done, Status>,
    node: &RoomNode,
    missing: E,
) -> Result<Result<(), E>, NodeUnreachable> {
    match done {
        Ok(_) => Ok(Ok(())),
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
