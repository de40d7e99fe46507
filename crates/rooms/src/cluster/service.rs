//! Serves the requests of other nodes about the rooms on this one.

use std::sync::Arc;

use tandem_model::{ReasonCode, Timestamp};
use tandem_rtp_io::{LegId, MediaEvent, MediaEvents, RelayKeys, RelaySession};
use tandem_telemetry::spans;
use tandem_wire::internal as wire;
use tandem_wire::internal::room_notice::Notice;
use tokio::sync::mpsc;
use tokio_stream::wrappers::ReceiverStream;
use tonic::{Request, Response, Status};
use tracing::Instrument as _;

use super::locate::RoomLocation;
use super::{LocalNode, from_wire, to_wire};
use crate::{
    Data, Join, JoinError, Joined, ParticipantHandle, ParticipantKind, ParticipantSink,
    RemovalReason, RoomEvent, RoomUpdate, Rooms,
};

/// Messages that may wait to be sent to the caller's node.
const NOTICE_BOUND: usize = 64;
/// Keys and faults leave this many places free for the other events, which are rare.
const RESERVED_NOTICES: usize = 4;
/// Metadata key of a redirect, with the id of the node to ask instead.
pub(crate) const ELSEWHERE: &str = "tandem-node";

/// Serves `tandem.internal.v1.Rooms`.
pub struct Service {
    pub(super) rooms: Rooms,
    pub(super) local: Arc<LocalNode>,
}

/// A participant in a room here whose call is on another node. Dropping it leaves the room and closes the leg.
struct RelayedParticipant {
    local: Arc<LocalNode>,
    rooms: Rooms,
    session: u64,
    leg: LegId,
    /// `None` until the room has admitted the participant.
    handle: Option<ParticipantHandle>,
}

/// An event that concerns a relayed participant.
enum ParticipantEvent {
    Key(char),
    Heard,
    Unattended,
    Recorded,
    Fault(ReasonCode),
    Removed(RemovalReason),
    /// No packets arrive from the caller's node any more.
    RelayLost,
}

/// Forwards events of the room and the leg to the task of the participant.
struct EventForwarder(mpsc::Sender<ParticipantEvent>);

impl EventForwarder {
    fn forward(&self, event: ParticipantEvent) {
        if self.0.try_send(event).is_err() {
            tracing::debug!("an event for a participant that has left was dropped");
        }
    }
}

impl ParticipantSink for EventForwarder {
    fn room_event(&self, event: RoomEvent) {
        match event {
            RoomEvent::Heard => self.forward(ParticipantEvent::Heard),
            RoomEvent::Unattended => self.forward(ParticipantEvent::Unattended),
            RoomEvent::Recorded => self.forward(ParticipantEvent::Recorded),
            RoomEvent::Fault(_) if self.0.capacity() <= RESERVED_NOTICES => {}
            RoomEvent::Fault(reason) => self.forward(ParticipantEvent::Fault(reason)),
            RoomEvent::Removed(why) => self.forward(ParticipantEvent::Removed(why)),
            RoomEvent::Entered { .. } | RoomEvent::NotEntered(_) | RoomEvent::Lost => {}
        }
    }

    fn room_update(&self, update: &RoomUpdate) {
        if let RoomUpdate::Data(data) = update
            && let Some(key) = data.key
            && self.0.capacity() > RESERVED_NOTICES
        {
            self.forward(ParticipantEvent::Key(key));
        }
    }
}

impl MediaEvents for EventForwarder {
    fn media_event(&self, _: u64, event: MediaEvent) {
        match event {
            MediaEvent::RelayLost => self.forward(ParticipantEvent::RelayLost),
            MediaEvent::Digit(_) | MediaEvent::DtmfDetected(_) => {}
            MediaEvent::PromptDone(_) | MediaEvent::Dialled => {}
            MediaEvent::Silent(_) | MediaEvent::Returned | MediaEvent::OtherPayloadType(_) => {}
            MediaEvent::Latched(_) | MediaEvent::Closed(_) | MediaEvent::WebRtcFailed => {}
            MediaEvent::Foreign(_) | MediaEvent::Report(_) | MediaEvent::AfterEnd { .. } => {}
        }
    }
}

impl Drop for RelayedParticipant {
    fn drop(&mut self) {
        if let Some(handle) = &self.handle {
            self.local.remote_handles().remove(&self.session);
            self.rooms.leave(handle);
        }
        self.local.media.close(self.leg);
    }
}

impl RelayedParticipant {
    /// Forwards events to the caller's node until the room or that node ends the participation.
    async fn run(
        self,
        entered: wire::Entered,
        mut events: mpsc::Receiver<ParticipantEvent>,
        notices: mpsc::Sender<Result<wire::RoomNotice, Status>>,
    ) {
        let mut notice = Notice::Entered(entered);
        loop {
            let is_last = matches!(notice, Notice::Removed(_));
            if notices.send(Ok(notice_of(notice))).await.is_err() || is_last {
                return;
            }
            notice = tokio::select! {
                () = notices.closed() => return,
                next = events.recv() => match next {
                    Some(ParticipantEvent::Key(key)) => Notice::Key(key.into()),
                    Some(ParticipantEvent::Heard) => Notice::Heard(wire::Heard {}),
                    Some(ParticipantEvent::Unattended) => Notice::Unattended(wire::Done {}),
                    Some(ParticipantEvent::Recorded) => Notice::Recorded(wire::Done {}),
                    Some(ParticipantEvent::Fault(reason)) => Notice::Fault(reason.code().into()),
                    Some(ParticipantEvent::Removed(why)) => Notice::Removed(to_wire::removed(why)),
                    Some(ParticipantEvent::RelayLost) | None => return,
                },
            };
        }
    }
}

fn notice_of(notice: Notice) -> wire::RoomNotice {
    wire::RoomNotice {
        notice: Some(notice),
    }
}

impl Service {
    /// Opens a leg for the caller and joins it to the room. Returns a message only if the room is full.
    fn admit(
        &self,
        request: wire::EnterRequest,
        traceparent: &str,
        notices: mpsc::Sender<Result<wire::RoomNotice, Status>>,
    ) -> Result<Option<Notice>, Status> {
        let span = spans::room_participant(traceparent);
        let (events, inbox) = mpsc::channel(NOTICE_BOUND);
        let forwarder = Arc::new(EventForwarder(events));
        let session = RelaySession {
            id: request.session,
            keys: RelayKeys {
                up: rand::random(),
                down: rand::random(),
            },
            peer: from_wire::address(&request.relay_address)?,
        };
        let codec = from_wire::codec(request.codec)?;
        let leg = self.local.relay.open(&session, codec, 0, forwarder.clone());
        let mut participant = RelayedParticipant {
            local: Arc::clone(&self.local),
            rooms: self.rooms.clone(),
            session: session.id,
            leg: leg.map_err(|error| Status::resource_exhausted(error.to_string()))?,
            handle: None,
        };
        if request.suppresses_noise {
            self.local.media.suppress_noise(participant.leg);
        }
        let join = Join {
            room: from_wire::name(&request.room)?,
            identity: request.identity.into(),
            name: request.name.into(),
            metadata: request.metadata.into(),
            attributes: from_wire::attributes(request.attributes),
            kind: ParticipantKind::Sip,
            leg: Some(participant.leg),
            client: None,
            room_config: request
                .settings
                .map(|settings| Box::new(from_wire::config(settings))),
            sink: forwarder,
            at: Timestamp {
                unix_nanos: request.at_unix_nanos,
            },
        };
        let Joined { handle, heard, .. } = match self.rooms.join(join) {
            Ok(joined) => joined,
            Err(JoinError::Full { most }) => return Ok(Some(Notice::Full(wire::Full { most }))),
        };
        self.local
            .remote_handles()
            .insert(session.id, handle.clone());
        let entered = wire::Entered {
            heard,
            participant_sid: handle.participant.to_string(),
            relay_address: self.local.relay.address().to_string(),
            key_up: session.keys.up.to_vec().into(),
            key_down: session.keys.down.to_vec().into(),
        };
        participant.handle = Some(handle);
        self.local
            .runtime
            .spawn(participant.run(entered, inbox, notices).instrument(span));
        Ok(None)
    }

    fn participant(&self, session: u64) -> Result<ParticipantHandle, Status> {
        let handle = self.local.remote_handles().get(&session).cloned();
        handle.ok_or_else(|| Status::not_found("no such session"))
    }

    /// A node without the role `rooms` must not create any.
    fn may_have_rooms(&self) -> Result<(), Status> {
        match self.local.view().node(self.local.id) {
            Some(_) => Ok(()),
            None => Err(Status::failed_precondition(
                "this node does not have the role rooms",
            )),
        }
    }
}

#[tonic::async_trait]
impl wire::rooms_server::Rooms for Service {
    type EnterStream = ReceiverStream<Result<wire::RoomNotice, Status>>;

    async fn enter(
        &self,
        request: Request<wire::EnterRequest>,
    ) -> Result<Response<Self::EnterStream>, Status> {
        let (metadata, _, request) = request.into_parts();
        self.may_have_rooms()?;
        let room = from_wire::name(&request.room)?;
        let (notices, stream) = mpsc::channel(NOTICE_BOUND);
        let answer = match self.local.decide(&self.rooms, &room).await {
            RoomLocation::Elsewhere(node) => Some(Notice::Elsewhere(wire::Elsewhere { node })),
            RoomLocation::Here => {
                let traceparent = spans::sent_with(&metadata);
                self.admit(request, traceparent, notices.clone())?
            }
        };
        if let Some(answer) = answer {
            // Cannot fail: the channel is new and empty.
            let _ = notices.try_send(Ok(notice_of(answer)));
        }
        Ok(Response::new(ReceiverStream::new(stream)))
    }

    async fn leave(
        &self,
        request: Request<wire::LeaveRequest>,
    ) -> Result<Response<wire::Done>, Status> {
        self.rooms
            .leave(&self.participant(request.get_ref().session)?);
        Ok(Response::new(wire::Done {}))
    }

    async fn set_attributes(
        &self,
        request: Request<wire::SetAttributesRequest>,
    ) -> Result<Response<wire::Done>, Status> {
        let request = request.into_inner();
        let handle = self.participant(request.session)?;
        let pairs = request.attributes.iter();
        let pairs: Vec<(&str, &str)> = pairs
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
        let key = request
            .key
            .parse()
            .map_err(|_| Status::invalid_argument("the key is malformed"))?;
        self.rooms
            .send(&self.participant(request.session)?, Data::key(key));
        Ok(Response::new(wire::Done {}))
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

    async fn find(
        &self,
        request: Request<wire::FindRequest>,
    ) -> Result<Response<wire::FindReply>, Status> {
        self.may_have_rooms()?;
        let room = from_wire::name(&request.into_inner().room)?;
        let holder = self.local.find(&self.rooms, &room)?;
        Ok(Response::new(wire::FindReply { holder }))
    }

    async fn held(
        &self,
        request: Request<wire::HeldRequest>,
    ) -> Result<Response<wire::HeldReply>, Status> {
        let request = request.into_inner();
        let now = std::time::Instant::now();
        for room in &request.rooms {
            self.local
                .remember_host(from_wire::name(room)?, request.from, now);
        }
        Ok(Response::new(wire::HeldReply::default()))
    }

    async fn create_room(
        &self,
        request: Request<wire::CreateRoomRequest>,
    ) -> Result<Response<wire::RoomFacts>, Status> {
        let request = request.into_inner();
        self.may_have_rooms()?;
        let room = from_wire::name(&request.room)?;
        if let RoomLocation::Elsewhere(node) = self.local.decide(&self.rooms, &room).await {
            let mut status = Status::aborted("another node has the room");
            status.metadata_mut().insert(ELSEWHERE, node.into());
            return Err(status);
        }
        let config = from_wire::config(request.settings.unwrap_or_default());
        let at = Timestamp {
            unix_nanos: request.at_unix_nanos,
        };
        let info = self.rooms.create_and_flush(&room, &config, at).await;
        Ok(Response::new(to_wire::room(&info)))
    }

    async fn list_rooms(
        &self,
        request: Request<wire::ListRoomsRequest>,
    ) -> Result<Response<wire::RoomList>, Status> {
        let names = request.into_inner().names;
        let names: Vec<&str> = names.iter().map(String::as_str).collect();
        let rooms = self.rooms.list_rooms(&names);
        Ok(Response::new(wire::RoomList {
            rooms: rooms.iter().map(to_wire::room).collect(),
        }))
    }

    async fn list_participants(
        &self,
        request: Request<wire::ParticipantQuery>,
    ) -> Result<Response<wire::ParticipantList>, Status> {
        let room = from_wire::name(&request.into_inner().room)?;
        let participants = self.rooms.list_participants(&room);
        Ok(Response::new(wire::ParticipantList {
            participants: participants.iter().map(to_wire::participant).collect(),
        }))
    }

    async fn remove_participant(
        &self,
        request: Request<wire::ParticipantQuery>,
    ) -> Result<Response<wire::Done>, Status> {
        let query = request.into_inner();
        let room = from_wire::name(&query.room)?;
        self.rooms
            .remove_participant(&room, &query.identity)
            .map_err(|error| Status::not_found(error.to_string()))?;
        Ok(Response::new(wire::Done {}))
    }

    async fn delete_room(
        &self,
        request: Request<wire::ParticipantQuery>,
    ) -> Result<Response<wire::Done>, Status> {
        let room = from_wire::name(&request.into_inner().room)?;
        self.rooms
            .delete_room(&room)
            .map_err(|error| Status::not_found(error.to_string()))?;
        Ok(Response::new(wire::Done {}))
    }
}
