//! Rooms and their participants, on any node.
//!
//! `Cluster` finds the node of a room. Where it returns two nested results, the outer error means that this node could
//! not reach that one, and the inner error that the room or participant does not exist. After a removal,
//! `call_changes.flush` waits until the copies of the affected phone calls have the change, so that a take-over cannot
//! undo it.

mod participants;
mod revocation;

use tandem_api_base::auth::Grant;
use tandem_api_base::call_changes::CallChanges;
use tandem_api_base::context::Context;
use tandem_api_base::endpoints::Endpoints;
use tandem_api_base::messages::limits::check_metadata;
use tandem_api_base::messages::to_wire::{participant, room};
use tandem_api_base::rooms::{create_room, list_rooms, room_unreachable};
use tandem_api_base::secrets::Secrets;
use tandem_api_base::{ApiError, Code, Handles, Outcome};
use tandem_control_plane::ControlPlane;
use tandem_rooms::Cluster;
use tandem_wire::livekit as wire;

use self::revocation::TokenRevoker;

/// The field that contains the room name in most requests.
const ROOM: &str = "room";

/// The methods of `livekit.RoomService`, apart from `MoveParticipant`.
#[derive(Clone)]
pub(crate) struct RoomService {
    plane: ControlPlane,
    rooms: Cluster,
    call_changes: CallChanges,
    secrets: Secrets,
    endpoints: Endpoints,
    pub(crate) revoker: TokenRevoker,
}

impl RoomService {
    pub(crate) fn new(handles: &Handles) -> Self {
        Self {
            plane: handles.plane.clone(),
            rooms: handles.rooms.clone(),
            call_changes: CallChanges::new(handles),
            secrets: handles.secrets.clone(),
            endpoints: handles.endpoints.clone(),
            revoker: TokenRevoker::new(handles),
        }
    }

    pub(crate) async fn create_room(
        &self,
        context: &Context,
        request: wire::CreateRoomRequest,
    ) -> Outcome<wire::Room> {
        context.caller.check(Grant::RoomCreate)?;
        let name = context.room_name("name", &request.name)?;
        check_metadata(&request.metadata)?;
        if !request.room_preset.is_empty() {
            let text = "unknown room configuration in create room request: leave out room_preset";
            return Err(ApiError::invalid(text).with("argument", "room_preset"));
        }
        if request.replay_enabled {
            let text = "replay_enabled is true, but rooms cannot be replayed: leave it out, and record the room with egress";
            return Err(ApiError::invalid(text).with("field", "replay_enabled"));
        }
        if let Some(egress) = &request.egress {
            self.endpoints.check_room(egress).await?;
        }
        let config = self.secrets.reader().room_config(wire::RoomConfiguration {
            empty_timeout: request.empty_timeout,
            departure_timeout: request.departure_timeout,
            max_participants: request.max_participants,
            min_playout_delay: request.min_playout_delay,
            max_playout_delay: request.max_playout_delay,
            sync_streams: request.sync_streams,
            agents: request.agents,
            egress: request.egress,
            metadata: request.metadata,
            tags: request.tags,
            ..wire::RoomConfiguration::default()
        });
        let made = create_room(&self.rooms, &self.plane, &name, &config).await?;
        Ok(room(&made).into())
    }

    pub(crate) async fn list_rooms(
        &self,
        context: &Context,
        request: wire::ListRoomsRequest,
    ) -> Outcome<wire::ListRoomsResponse> {
        context.caller.check(Grant::RoomList)?;
        let names: Vec<&str> = request.names.iter().map(String::as_str).collect();
        let rooms = list_rooms(&self.rooms, context, &names).await;
        let rooms = rooms.iter().map(room).collect();
        Ok(wire::ListRoomsResponse { rooms }.into())
    }

    pub(crate) async fn delete_room(
        &self,
        context: &Context,
        request: wire::DeleteRoomRequest,
    ) -> Outcome<wire::DeleteRoomResponse> {
        context.caller.check(Grant::RoomCreate)?;
        let name = context.room_name(ROOM, &request.room)?;
        let calls = self
            .rooms
            .delete_room(&name)
            .await
            .map_err(room_unreachable)?
            .map_err(|error| ApiError::new(Code::NotFound, error.to_string()))?;
        self.call_changes.flush(calls).await?;
        Ok(wire::DeleteRoomResponse {}.into())
    }

    pub(crate) async fn list_participants(
        &self,
        context: &Context,
        request: wire::ListParticipantsRequest,
    ) -> Outcome<wire::ListParticipantsResponse> {
        context.caller.check(Grant::RoomRead(&request.room))?;
        let name = context.room_name(ROOM, &request.room)?;
        let listed = self.rooms.list_participants(&name).await;
        let participants = listed.unwrap_or_else(|error| {
            context.missing_nodes.add([error.node]);
            Vec::new()
        });
        // A room that was not found may be on any node that does not answer.
        if participants.is_empty() && !self.rooms.here().has(&name) {
            context.missing_nodes.add(self.rooms.silent_nodes());
        }
        let participants = participants.iter().map(participant).collect();
        Ok(wire::ListParticipantsResponse { participants }.into())
    }

    pub(crate) async fn get_participant(
        &self,
        context: &Context,
        request: wire::RoomParticipantIdentity,
    ) -> Outcome<wire::ParticipantInfo> {
        context.caller.check(Grant::RoomRead(&request.room))?;
        let name = context.room_name(ROOM, &request.room)?;
        let found = self
            .rooms
            .participant(&name, &request.identity)
            .await
            .map_err(room_unreachable)?;
        Ok(
            participant(&found.map_err(|error| ApiError::new(Code::NotFound, error.to_string()))?)
                .into(),
        )
    }

    pub(crate) async fn remove_participant(
        &self,
        context: &Context,
        request: wire::RoomParticipantIdentity,
    ) -> Outcome<wire::RemoveParticipantResponse> {
        context.caller.check(Grant::RoomAdmin(&request.room))?;
        let name = context.room_name(ROOM, &request.room)?;
        let revokes = request.revoke_token_ts != 0;
        // First, so that the participant cannot return in between.
        if revokes {
            self.revoker.revoke(context, &request).await?;
        }
        let removed = self
            .rooms
            .remove_participant(&name, &request.identity)
            .await;
        match removed.map_err(room_unreachable)? {
            Ok(calls) => self.call_changes.flush(calls).await?,
            // A guest can be locked out between two visits.
            Err(_) if revokes => {}
            Err(error) => return Err(ApiError::new(Code::NotFound, error.to_string())),
        }
        Ok(wire::RemoveParticipantResponse {}.into())
    }
}
