//! Requests about participants, their tracks and messages.
//!
//! A room lives on one node. Each method checks its grant, and forwards the request to the room's node if `room_here`
//! returns `None`.

use std::time::Duration;

use prost::Message as _;
use tandem_api_base::auth::Grant;
use tandem_api_base::bounds::check_count;
use tandem_api_base::context::Context;
use tandem_api_base::messages::from_wire::{permissions, two_rooms};
use tandem_api_base::messages::limits::{
    check_attribute_update, check_metadata, check_participant,
};
use tandem_api_base::messages::to_wire::{participant, room, track};
use tandem_api_base::rooms::room_here;
use tandem_api_base::{ApiError, Code, Outcome};
use tandem_model::{RoomName, TrackId};
use tandem_rooms::{
    Data, ParticipantChange, ParticipantHandle, ParticipantInfo, RpcError, Sender, SubscribeError,
    UnknownParticipant,
};
use tandem_wire::{livekit as wire, livekit_rtc as rtc_wire};

use super::RoomService;

/// How long a remote method may take, unless the request has another limit.
const RPC_TIMEOUT: Duration = Duration::from_secs(15);

impl RoomService {
    pub(crate) async fn mute_published_track(
        &self,
        context: &Context,
        request: wire::MuteRoomTrackRequest,
    ) -> Outcome<wire::MuteRoomTrackResponse> {
        context.caller.check(Grant::RoomAdmin(&request.room))?;
        let name = room_here(&self.rooms, context, &request.room)?;
        let (info, handle) = self.participant_here(&name, &request.identity)?;
        if !request.muted && !info.kind.has_leg() {
            // The participant would not know that others hear it.
            let text = "twirp error unknown: remote unmute not enabled";
            return Err(ApiError::new(Code::FailedPrecondition, text));
        }
        let found = info
            .tracks
            .iter()
            .find(|track| track.id.as_str() == request.track_sid);
        let Some(found) = found else {
            return Ok(wire::MuteRoomTrackResponse { track: None }.into());
        };
        self.rooms.here().mute(&handle, &found.id, request.muted);
        self.flush(&name, &request.identity).await?;
        let muted = wire::TrackInfo {
            muted: request.muted,
            ..track(found)
        };
        Ok(wire::MuteRoomTrackResponse { track: Some(muted) }.into())
    }

    pub(crate) async fn update_participant(
        &self,
        context: &Context,
        request: wire::UpdateParticipantRequest,
    ) -> Outcome<wire::ParticipantInfo> {
        context.caller.check(Grant::RoomAdmin(&request.room))?;
        let name = room_here(&self.rooms, context, &request.room)?;
        let (old, handle) = self.participant_here(&name, &request.identity)?;
        check_participant(
            &request.name,
            &request.metadata,
            &request.attributes,
            &old.attributes,
        )?;
        let warnings = check_attribute_update(old.kind, &request.attributes, &old.attributes)?;
        context.warnings.add(&warnings);
        let rooms = self.rooms.here();
        let change = ParticipantChange {
            name: &request.name,
            metadata: &request.metadata,
            attributes: &request.attributes,
        };
        rooms.update_participant(&handle, change)?;
        rooms.report_update(&handle);
        if let Some(permission) = &request.permission {
            rooms.set_permissions(&handle, permissions(permission));
        }
        // Read again, so that the response shows the changes.
        let (info, _) = self.participant_here(&name, &request.identity)?;
        self.flush(&name, &request.identity).await?;
        Ok(participant(&info).into())
    }

    pub(crate) async fn update_subscriptions(
        &self,
        context: &Context,
        request: wire::UpdateSubscriptionsRequest,
    ) -> Outcome<wire::UpdateSubscriptionsResponse> {
        context.caller.check(Grant::RoomAdmin(&request.room))?;
        let name = room_here(&self.rooms, context, &request.room)?;
        let (_, handle) = self.participant_here(&name, &request.identity)?;
        let others = request
            .participant_tracks
            .iter()
            .flat_map(|track| &track.track_sids);
        for track_sid in request.track_sids.iter().chain(others) {
            let track = TrackId::try_new(track_sid)
                .map_err(|error| ApiError::invalid(format!("track_sids: {error}")))?;
            self.rooms
                .here()
                .set_subscribed(&handle, &track, request.subscribe)
                .map_err(|error| subscription_failed(track_sid, &error))?;
        }
        Ok(wire::UpdateSubscriptionsResponse {}.into())
    }

    pub(crate) async fn send_data(
        &self,
        context: &Context,
        request: wire::SendDataRequest,
    ) -> Outcome<wire::SendDataResponse> {
        context.caller.check(Grant::RoomAdmin(&request.room))?;
        check_count(
            "destination_identities",
            request.destination_identities.len(),
        )?;
        #[expect(
            deprecated,
            reason = "older clients must not reach all participants instead"
        )]
        let sids = request.destination_sids;
        check_count("destination_sids", sids.len())?;
        let nonce = request.nonce.len();
        if !matches!(nonce, 0 | 16) {
            let text = format!("nonce should be 16-bytes or not present, got: {nonce} bytes");
            return Err(ApiError::invalid(text).with("argument", "nonce"));
        }
        let name = room_here(&self.rooms, context, &request.room)?;
        let to = request.destination_identities;
        let user = rtc_wire::UserPacket {
            payload: request.data,
            topic: request.topic,
            destination_identities: to.clone(),
            nonce: request.nonce.clone(),
            ..rtc_wire::UserPacket::default()
        };
        let packet = rtc_wire::DataPacket {
            kind: request.kind,
            destination_identities: to.clone(),
            value: Some(rtc_wire::data_packet::Value::User(user)),
            ..rtc_wire::DataPacket::default()
        };
        let data = Data {
            from: Sender::default(),
            packet: packet.encode_to_vec().into(),
            // 0 is LiveKit's `DataPacket.Kind.RELIABLE`.
            is_reliable: request.kind == 0,
            key: None,
            is_sensitive: false,
            to: to.into_iter().chain(sids).map(Into::into).collect(),
        };
        self.rooms
            .here()
            .send_as_client(&name, data, &request.nonce);
        Ok(wire::SendDataResponse {}.into())
    }

    pub(crate) async fn update_room_metadata(
        &self,
        context: &Context,
        request: wire::UpdateRoomMetadataRequest,
    ) -> Outcome<wire::Room> {
        context.caller.check(Grant::RoomAdmin(&request.room))?;
        check_metadata(&request.metadata)?;
        let name = room_here(&self.rooms, context, &request.room)?;
        let changed = self
            .rooms
            .here()
            .set_room_metadata(&name, &request.metadata)?;
        Ok(room(&changed).into())
    }

    pub(crate) async fn perform_rpc(
        &self,
        context: &Context,
        request: wire::PerformRpcRequest,
    ) -> Outcome<wire::PerformRpcResponse> {
        context.caller.check(Grant::RoomAdmin(&request.room))?;
        if request.destination_identity.is_empty() {
            let text = "destination identity is required";
            return Err(ApiError::invalid(text).with("argument", "destination_identity"));
        }
        let name = room_here(&self.rooms, context, &request.room)?;
        let timeout = match request.response_timeout_ms {
            0 => RPC_TIMEOUT,
            ms => Duration::from_millis(ms.into()),
        };
        let method = request.method;
        let payload = request.payload;
        let identity = &request.destination_identity;
        let called = self
            .rooms
            .here()
            .perform_rpc(&name, identity, method, payload, timeout);
        let payload = called.await.map_err(|error| rpc_failed(&error))?;
        Ok(wire::PerformRpcResponse { payload }.into())
    }

    pub(crate) async fn forward_participant(
        &self,
        context: &Context,
        request: wire::ForwardParticipantRequest,
    ) -> Outcome<wire::ForwardParticipantResponse> {
        let from = &request.room;
        let to = &request.destination_room;
        context.caller.check(Grant::MoveTo { from, to })?;
        two_rooms(context, from, to)?;
        // LiveKit's open-source server does not implement this method either.
        let text = "twirp error unknown: not implemented: move the participant instead";
        Err(ApiError::new(Code::Unimplemented, text))
    }

    /// If the participant is a phone call, waits until the call's copies at other nodes have the change, so that a
    /// take-over cannot undo it.
    async fn flush(&self, room: &RoomName, identity: &str) -> Result<(), ApiError> {
        let calls = self.rooms.here().calls(room, Some(identity));
        self.call_changes.flush(calls).await
    }

    fn participant_here(
        &self,
        room: &RoomName,
        identity: &str,
    ) -> Result<(ParticipantInfo, ParticipantHandle), ApiError> {
        let found = self.rooms.here().participant(room, identity);
        let info = found.map_err(|error @ UnknownParticipant| {
            ApiError::new(Code::NotFound, error.to_string())
        })?;
        let handle = ParticipantHandle::new(room.clone(), info.sid.clone());
        Ok((info, handle))
    }
}

fn subscription_failed(track_sid: &str, error: &SubscribeError) -> ApiError {
    match error {
        SubscribeError::NotAudio => {
            ApiError::invalid(format!("track_sids has {track_sid:?}: {error}"))
        }
        SubscribeError::UnknownParticipant
        | SubscribeError::UnknownTrack
        | SubscribeError::NotPermitted => ApiError::new(Code::NotFound, error.to_string()),
    }
}

fn rpc_failed(error: &RpcError) -> ApiError {
    let code = match error.code {
        RpcError::UNSUPPORTED_METHOD | RpcError::PAYLOAD_TOO_LARGE => Code::InvalidArgument,
        RpcError::RECIPIENT_NOT_FOUND => Code::NotFound,
        RpcError::CONNECTION_TIMEOUT | RpcError::RESPONSE_TIMEOUT => Code::Canceled,
        _ => Code::Internal,
    };
    ApiError::new(code, format!("twirp error unknown: {error}"))
}
