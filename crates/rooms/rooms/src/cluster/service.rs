//! Serves the requests of other nodes about the rooms on this one.
//!
//! The requests come from four sources. The gateway of a caller sends `enter`, and then names the caller by the id of
//! its relay `session` (`relayed.rs`). The locator of another node sends `find`, `place` and `held`, the last of which
//! reports that node's rooms (`locator`). A draining node sends `can_adopt` and `adopt` (`moves.rs`). The rest are sent
//! by `requests.rs`, mostly for API clients.

use std::sync::Arc;
use std::time::Instant;

use tandem_model::Timestamp;
use tandem_peers::Sender;
use tandem_telemetry::spans;
use tandem_wire::internal as wire;
use tandem_wire::internal::room_notice::Notice;
use tokio::sync::mpsc;
use tokio_stream::wrappers::ReceiverStream;
use tonic::{Request, Response, Status};

use super::locator::{Goal, Location, Purpose};
use super::relayed::{Entry, NOTICE_BOUND, RelayedParticipant};
use super::{LocalNode, from_wire, moves, pages, to_wire};
use crate::consultation::{ConsultationCount, ConsultationQuery};
use crate::{Data, Key, ParticipantHandle, Rooms};

/// Metadata key of a redirect, with the id of the node to ask instead.
pub(crate) const ELSEWHERE: &str = "tandem-node";
/// Metadata key of the response to a packet for everybody, if it is delivered. Only release 0.4.0 reads it.
pub(crate) const DELIVERED: &str = "tandem-delivered";

/// Serves `tandem.internal.v1.Rooms`.
pub struct Service {
    pub(super) rooms: Rooms,
    pub(super) local: Arc<LocalNode>,
}

impl Service {
    fn participant(&self, session: u64) -> Result<ParticipantHandle, Status> {
        self.local
            .remote_handles()
            .get(&session)
            .cloned()
            .ok_or_else(|| Status::not_found("no such session"))
    }

    /// A node without the role `rooms` must not create any.
    fn may_have_rooms(&self) -> Result<(), Status> {
        if self.local.view().has_rooms() {
            return Ok(());
        }
        let text = "this node does not have the role rooms";
        Err(Status::failed_precondition(text))
    }
}

fn no_host() -> Status {
    Status::unavailable("this node opens no rooms, and reaches no node that does")
}

impl wire::rooms_server::Rooms for Service {
    type EnterStream = ReceiverStream<Result<wire::RoomNotice, Status>>;

    async fn enter(
        &self,
        request: Request<wire::EnterRequest>,
    ) -> Result<Response<Self::EnterStream>, Status> {
        let sender = Sender::of(&request)?;
        let (metadata, _, request) = request.into_parts();
        self.may_have_rooms()?;
        let room = from_wire::name(&request.room)?;
        if request.follows_move
            && let Some(gathering) = self.rooms.gathering(&room)
        {
            gathering.join().await;
        }
        let goal = Goal {
            residency: from_wire::residency(&request.residency)?,
            ..Goal::new(&room, Purpose::Open)
        };
        let location = if self.local.view().is_inside(self.local.id, &goal.residency) {
            self.local.confirm(&self.rooms, goal).await
        } else {
            Location::Outside(self.local.id)
        };
        let (notices, stream) = mpsc::channel(NOTICE_BOUND);
        let entry = Entry {
            gateway: sender.node,
            request,
            notices,
        };
        match location {
            Location::Here => {
                let span = spans::room_participant(spans::sent_with(&metadata));
                RelayedParticipant::admit(&self.local, &self.rooms, entry, span)?;
            }
            Location::Elsewhere(node) => entry.answer(Notice::Elsewhere(wire::Elsewhere { node })),
            Location::Outside(_) => entry.answer(Notice::OutsideResidency(wire::Done {})),
            Location::Unreachable(_) | Location::Nowhere => return Err(no_host()),
        }
        Ok(Response::new(ReceiverStream::new(stream)))
    }

    async fn leave(
        &self,
        request: Request<wire::LeaveRequest>,
    ) -> Result<Response<wire::Done>, Status> {
        let handle = self
            .local
            .remote_handles()
            .remove(&request.get_ref().session);
        if let Some(handle) = handle {
            self.rooms
                .depart(&handle, from_wire::departure(request.get_ref().reason));
        }
        Ok(Response::new(wire::Done {}))
    }

    async fn set_attributes(
        &self,
        request: Request<wire::SetAttributesRequest>,
    ) -> Result<Response<wire::Done>, Status> {
        let request = request.into_inner();
        let handle = self.participant(request.session)?;
        let pairs: Vec<(&str, &str)> = request
            .attributes
            .iter()
            .map(|(name, value)| (name.as_str(), value.as_str()))
            .collect();
        self.rooms.set_attributes(&handle, &pairs);
        Ok(Response::new(wire::Done {}))
    }

    async fn send_key(
        &self,
        request: Request<wire::SendKeyRequest>,
    ) -> Result<Response<wire::Done>, Status> {
        let request = request.into_inner();
        let digit = request
            .key
            .parse()
            .map_err(|_| Status::invalid_argument("the key is malformed"))?;
        self.rooms.send(
            &self.participant(request.session)?,
            Key {
                digit,
                is_sensitive: request.is_sensitive,
            }
            .into(),
        );
        Ok(Response::new(wire::Done {}))
    }

    async fn send_packet(
        &self,
        request: Request<wire::SendPacketRequest>,
    ) -> Result<Response<wire::Done>, Status> {
        let request = request.into_inner();
        let packet = request.packet.unwrap_or_default();
        let caller = self.participant(request.session)?;
        let mut response = Response::new(wire::Done {});
        if request.is_for_all {
            let data = Data::to_all(packet.octets, request.is_sensitive);
            if self.rooms.send_to_clients(&caller, data) {
                response.metadata_mut().insert(DELIVERED, 1_u64.into());
            }
        } else {
            self.rooms
                .send(&caller, Data::to_one(&packet.peer, packet.octets));
        }
        Ok(response)
    }

    async fn replace_agents(
        &self,
        request: Request<wire::ReplaceAgentsRequest>,
    ) -> Result<Response<wire::Done>, Status> {
        let request = request.into_inner();
        let room = self.participant(request.session)?.room;
        let at = Timestamp {
            unix_nanos: request.at_unix_nanos,
        };
        self.rooms
            .replace_agents(&room, request.agent_name.as_deref(), at);
        Ok(Response::new(wire::Done {}))
    }

    async fn redispatch(
        &self,
        request: Request<wire::RedispatchRequest>,
    ) -> Result<Response<wire::Done>, Status> {
        let request = request.into_inner();
        let caller = self.participant(request.session)?;
        self.rooms
            .redispatch(&caller, &from_wire::redispatch(request));
        Ok(Response::new(wire::Done {}))
    }

    async fn find(
        &self,
        request: Request<wire::FindRequest>,
    ) -> Result<Response<wire::FindReply>, Status> {
        let sender = Sender::of(&request)?;
        self.may_have_rooms()?;
        let query = from_wire::query(sender.node, request.into_inner())?;
        let now = Instant::now();
        let answer = self.local.locator().answer(&query, &self.rooms, now);
        Ok(Response::new(to_wire::answer(answer)))
    }

    async fn place(
        &self,
        request: Request<wire::PlaceRoomRequest>,
    ) -> Result<Response<wire::PlaceRoomReply>, Status> {
        let goal = from_wire::goal(request.into_inner())?;
        let view = self.local.view();
        // The search would delegate in turn, and two draining nodes could pass it back and forth.
        if !view.opens_rooms() || !view.is_inside(self.local.id, &goal.residency) {
            return Err(Status::unavailable("this node cannot open the room"));
        }
        let location = self.local.locate(&self.rooms, goal).await;
        let reply = to_wire::location(self.local.id, location).ok_or_else(no_host)?;
        Ok(Response::new(reply))
    }

    async fn held(
        &self,
        request: Request<wire::HeldRequest>,
    ) -> Result<Response<wire::HeldReply>, Status> {
        let sender = Sender::of(&request)?;
        let report = from_wire::report(sender.node, request.into_inner())?;
        let now = Instant::now();
        let receipt = self
            .local
            .locator()
            .accept_report(&report, &self.rooms, now);
        // The sender may have turned out to be a rival: the host of a room with the same name as one here. It then gets
        // a report in turn.
        if !receipt.rivals.is_empty() {
            self.local.reports_due.notify_one();
        }
        Ok(Response::new(to_wire::receipt(&receipt)))
    }

    async fn can_adopt(
        &self,
        request: Request<wire::CanAdoptRequest>,
    ) -> Result<Response<wire::Done>, Status> {
        moves::prepare(&self.local, &self.rooms, request.get_ref())?;
        Ok(Response::new(wire::Done {}))
    }

    async fn adopt(
        &self,
        request: Request<wire::AdoptRequest>,
    ) -> Result<Response<wire::Done>, Status> {
        moves::adopt(&self.local, &self.rooms, request.into_inner())?;
        Ok(Response::new(wire::Done {}))
    }

    async fn create_room(
        &self,
        request: Request<wire::CreateRoomRequest>,
    ) -> Result<Response<wire::RoomInfo>, Status> {
        let request = request.into_inner();
        self.may_have_rooms()?;
        let room = from_wire::name(&request.room)?;
        let goal = Goal::new(&room, Purpose::Open);
        match self.local.confirm(&self.rooms, goal).await {
            Location::Here => {}
            Location::Elsewhere(node) => {
                let mut status = Status::aborted("another node has the room");
                status.metadata_mut().insert(ELSEWHERE, node.into());
                return Err(status);
            }
            Location::Outside(_) | Location::Unreachable(_) | Location::Nowhere => {
                return Err(no_host());
            }
        }
        let config = from_wire::config(request.settings.unwrap_or_default());
        let at = Timestamp {
            unix_nanos: request.at_unix_nanos,
        };
        let info = self
            .rooms
            .create_and_flush(&room, &config, at)
            .await
            .map_err(|limit| Status::resource_exhausted(limit.to_string()))?;
        Ok(Response::new(to_wire::room(&info)))
    }

    async fn list_rooms(
        &self,
        request: Request<wire::ListRoomsRequest>,
    ) -> Result<Response<wire::RoomList>, Status> {
        pages::rooms(&self.rooms, request.get_ref()).map(Response::new)
    }

    async fn list_participants(
        &self,
        request: Request<wire::ParticipantQuery>,
    ) -> Result<Response<wire::ParticipantList>, Status> {
        pages::participants(&self.rooms, request.get_ref()).map(Response::new)
    }

    async fn count_consultations(
        &self,
        request: Request<wire::ConsultationQuery>,
    ) -> Result<Response<wire::ConsultationCount>, Status> {
        let request = request.into_inner();
        let query = ConsultationQuery {
            room: from_wire::name(&request.room)?,
            agents: request.agents,
            since: Timestamp {
                unix_nanos: request.since_unix_nanos,
            },
        };
        let ConsultationCount { by_name, by_agent } = self.rooms.count_consultations(&query);
        Ok(Response::new(wire::ConsultationCount { by_name, by_agent }))
    }

    async fn remove_participant(
        &self,
        request: Request<wire::ParticipantQuery>,
    ) -> Result<Response<wire::RemovedCalls>, Status> {
        let query = request.into_inner();
        let room = from_wire::name(&query.room)?;
        let calls = self
            .rooms
            .remove_after_playout(&room, &query.identity)
            .await
            .map_err(|error| Status::not_found(error.to_string()))?;
        Ok(Response::new(to_wire::removed_calls(&calls, self.local.id)))
    }

    async fn delete_room(
        &self,
        request: Request<wire::ParticipantQuery>,
    ) -> Result<Response<wire::RemovedCalls>, Status> {
        let room = from_wire::name(&request.into_inner().room)?;
        let calls = self
            .rooms
            .delete_after_playout(&room)
            .await
            .map_err(|error| Status::not_found(error.to_string()))?;
        Ok(Response::new(to_wire::removed_calls(&calls, self.local.id)))
    }

    async fn leave_bridge(
        &self,
        request: Request<wire::LeaveBridgeRequest>,
    ) -> Result<Response<wire::Done>, Status> {
        let request = request.into_inner();
        let room = from_wire::name(&request.room)?;
        if !self
            .rooms
            .leave_bridge(&room, &request.bridge, &request.call_id)
        {
            return Err(Status::not_found(
                "the other party of the bridge is not alone in the room",
            ));
        }
        Ok(Response::new(wire::Done {}))
    }
}
