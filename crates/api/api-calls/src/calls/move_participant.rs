//! MoveParticipant: moves a participant to another room, as needed for warm transfers.

use std::time::Duration;

use tandem_api_base::auth::Grant;
use tandem_api_base::context::Context;
use tandem_api_base::forward::other_nodes::unknown_call;
use tandem_api_base::messages::from_wire::two_rooms;
use tandem_api_base::request::Request;
use tandem_api_base::rooms::{check_own_rooms, create_room, participant_of};
use tandem_api_base::{ApiError, Code, Outcome};
use tandem_model::{RoomConfig, RoomName};
use tandem_outbound::{MoveError, MoveRequest};
use tandem_rooms::{ParticipantHandle, ParticipantInfo, ParticipantKind};
use tandem_wire::livekit as wire;

use super::CallService;
use super::participants::call_of;
use super::sip_failure::PREFIX;

const SERVICE: &str = "livekit.RoomService";
const METHOD: &str = "MoveParticipant";

/// How long a client may take to join its new room, and how often its arrival is checked.
const ARRIVAL_TIMEOUT: Duration = Duration::from_secs(20);
const ARRIVAL_INTERVAL: Duration = Duration::from_millis(50);

type Response = wire::MoveParticipantResponse;

impl CallService {
    /// `MoveParticipant`: a caller is moved by its gateway, and a WebRTC client joins again.
    pub async fn move_participant(
        &self,
        context: &Context,
        request: wire::MoveParticipantRequest,
    ) -> Outcome<Response> {
        let from = &request.room;
        let to = &request.destination_room;
        context.caller.check(Grant::MoveTo { from, to })?;
        let (room, destination) = two_rooms(context, from, to)?;
        let participant = match participant_of(&self.rooms, &room, &request.identity).await {
            // All nodes get a forwarded request, and the call's gateway may have moved it already.
            Err(error) if context.is_forwarded && error.code == Code::NotFound => {
                return Err(unknown_call(error.message));
            }
            found => found?,
        };
        if participant.kind == ParticipantKind::Stream {
            let text = "identity names a media stream, which cannot move: add a stream to destination_room";
            return Err(ApiError::new(Code::FailedPrecondition, text));
        }
        if participant.kind != ParticipantKind::Sip {
            check_own_rooms(&self.rooms)?;
            if !self.rooms.here().has(&room) {
                return self
                    .forwarder
                    .to_room_node(context, (SERVICE, METHOD), &request)
                    .await;
            }
            self.move_client(room, participant, &destination).await?;
            return Ok(Response {}.into());
        }
        let call = call_of(&participant, &room, &self.plane)?;
        // Only the call's node looks up the new room's host. Any other node forwards the request below, and saves that
        // round trip.
        let host = if self.plane.calls().has_live(&call) {
            self.rooms.host_of(&destination).await
        } else {
            None
        };
        let moved = self.gateway.move_call(MoveRequest {
            call: call.clone(),
            room_region: host.and_then(|host| host.region),
            room: destination,
            identity: participant.identity,
            name: participant.name,
            metadata: participant.metadata,
            attributes: Some(participant.attributes),
        });
        match moved.await {
            Ok(()) => {
                self.call_changes.flush_saved_state(&call).await?;
                Ok(Response {}.into())
            }
            // The call is at another gateway, which need not be the node of its room.
            Err(MoveError::UnknownCall) => {
                let unknown = failed(MoveError::UnknownCall);
                let asked = Request::protobuf(context, &request);
                let reply = self
                    .forwarder
                    .to_call_node((SERVICE, METHOD), &asked, unknown);
                Ok(reply.await?.read::<Response>()?.into())
            }
            Err(error) => Err(failed(error)),
        }
    }

    /// Moves a WebRTC client of this node. The client connects again, because the new room may be on another node.
    async fn move_client(
        &self,
        room: RoomName,
        client: ParticipantInfo,
        destination: &RoomName,
    ) -> Result<(), ApiError> {
        let info = create_room(
            &self.rooms,
            &self.plane,
            destination,
            &RoomConfig::default(),
        )
        .await?;
        // The room is full if it has reached its limit; 0 means no limit.
        if (1..=info.participants).contains(&info.max_participants) {
            return Err(failed(MoveError::Full));
        }
        self.rooms
            .here()
            .move_client(&ParticipantHandle::new(room, client.sid), info);
        // Polled, because the client joins by itself, perhaps at another node.
        let arrival = async {
            while participant_of(&self.rooms, destination, &client.identity)
                .await
                .is_err()
            {
                tokio::time::sleep(ARRIVAL_INTERVAL).await;
            }
        };
        let text = "the participant has left its room, but has not joined destination_room yet";
        tokio::time::timeout(ARRIVAL_TIMEOUT, arrival)
            .await
            .map_err(|_| ApiError::new(Code::DeadlineExceeded, text))
    }
}

fn failed(error: MoveError) -> ApiError {
    let code = match error {
        MoveError::UnknownCall => return unknown_call(format!("{PREFIX}unknown call")),
        MoveError::NotEstablished | MoveError::CallGone | MoveError::OutsideRegions => {
            Code::FailedPrecondition
        }
        MoveError::Full | MoveError::MetadataLimit => Code::ResourceExhausted,
    };
    ApiError::new(code, format!("{PREFIX}{error}"))
}
