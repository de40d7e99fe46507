//! The methods of `livekit.Egress`. A recording is on the node of its room, and stays there.

use prost::Message;
use tandem_recorder::{Filter, Recording, RecordingError, RecordingId, Status};
use tandem_rooms::RoomSnapshot;
use tandem_wire::livekit as wire;

use super::from_wire::Plan;
use super::start_request;
use super::subjects::{find_audio_track, find_participant};
use super::to_wire::egress_info;
use crate::auth::Grant;
use crate::call::Call;
use crate::context::Context;
use crate::livekit::from_wire::room_name;
use crate::{Answer, Api, ApiError, Code};

const SERVICE: &str = "livekit.Egress";
/// The most recordings in one page of the list.
const PAGE_LENGTH: usize = 500;

type Outcome<T = wire::EgressInfo> = Result<Answer<T>, ApiError>;

impl Api {
    pub(crate) async fn start_egress(
        &self,
        context: &Context,
        request: wire::StartEgressRequest,
    ) -> Outcome {
        let plan = |room: &RoomSnapshot| start_request::plan(room, &request);
        self.start_recording(context, "StartEgress", &request, &request.room_name, plan)
            .await
    }

    pub(crate) async fn start_room_composite_egress(
        &self,
        context: &Context,
        request: wire::RoomCompositeEgressRequest,
    ) -> Outcome {
        let plan = |room: &RoomSnapshot| Ok(Plan::of_room(&room.info, &request));
        self.start_recording(
            context,
            "StartRoomCompositeEgress",
            &request,
            &request.room_name,
            plan,
        )
        .await
    }

    pub(crate) async fn start_participant_egress(
        &self,
        context: &Context,
        request: wire::ParticipantEgressRequest,
    ) -> Outcome {
        let plan = |room: &RoomSnapshot| {
            let found = find_participant(room, &request.identity)?;
            Ok(Plan::of_participant(&room.info, found, &request))
        };
        self.start_recording(
            context,
            "StartParticipantEgress",
            &request,
            &request.room_name,
            plan,
        )
        .await
    }

    pub(crate) async fn start_track_egress(
        &self,
        context: &Context,
        request: wire::TrackEgressRequest,
    ) -> Outcome {
        let plan = |room: &RoomSnapshot| {
            let track = find_audio_track(room, &request.track_id)?;
            Ok(Plan::of_track(
                &room.info,
                track.publisher,
                track.id,
                &request,
            ))
        };
        self.start_recording(
            context,
            "StartTrackEgress",
            &request,
            &request.room_name,
            plan,
        )
        .await
    }

    pub(crate) async fn stop_egress(
        &self,
        context: &Context,
        request: wire::StopEgressRequest,
    ) -> Outcome {
        let stopped = self
            .recordings
            .recorder
            .stop(permitted_id(context, &request.egress_id)?)
            .await;
        self.or_other_node(
            context,
            "StopEgress",
            &request,
            stopped.map(|one| self.shown(&one)),
        )
        .await
    }

    pub(crate) async fn pause_egress(
        &self,
        context: &Context,
        request: wire::PauseEgressRequest,
    ) -> Outcome {
        let id = permitted_id(context, &request.egress_id)?;
        let paused = self
            .recordings
            .recorder
            .set_paused(id, !request.resume)
            .await;
        self.or_other_node(
            context,
            "PauseEgress",
            &request,
            paused.map(|one| self.shown(&one)),
        )
        .await
    }

    pub(crate) async fn delete_egress(
        &self,
        context: &Context,
        request: wire::DeleteEgressRequest,
    ) -> Outcome {
        let deleted = self
            .recordings
            .recorder
            .delete(permitted_id(context, &request.egress_id)?)
            .await;
        self.or_other_node(
            context,
            "DeleteEgress",
            &request,
            deleted.map(|one| self.shown(&one)),
        )
        .await
    }

    pub(crate) async fn read_egress(
        &self,
        context: &Context,
        request: wire::ReadEgressRequest,
    ) -> Outcome<wire::ReadEgressResponse> {
        let id = permitted_id(context, &request.egress_id)?;
        let part = self.recordings.recorder.read(id, request.position).await;
        let part = part.map(|part| wire::ReadEgressResponse {
            data: part.data,
            next_position: part.next.unwrap_or_default(),
        });
        self.or_other_node(context, "ReadEgress", &request, part)
            .await
    }

    pub(crate) async fn list_egress(
        &self,
        context: &Context,
        request: wire::ListEgressRequest,
    ) -> Outcome<wire::ListEgressResponse> {
        context.caller.check(Grant::RoomRecord)?;
        if !request.egress_id.is_empty() {
            let found = self
                .recordings
                .recorder
                .get(permitted_id(context, &request.egress_id)?)
                .await;
            let page = found.map(|one| page(vec![self.shown(&one)]));
            return self
                .or_other_node(context, "ListEgress", &request, page)
                .await;
        }
        let own = self
            .recordings
            .recorder
            .list(filter(&request)?, PAGE_LENGTH)
            .await;
        let mut items: Vec<_> = own.iter().map(|one| self.shown(one)).collect();
        for reply in self
            .forwarder
            .ask_other_nodes((SERVICE, "ListEgress"), &Call::protobuf(context, &request))
            .await
        {
            items.extend(reply.read::<wire::ListEgressResponse>()?.items);
        }
        Ok(page(items).into())
    }

    /// One recording of any node.
    pub(crate) async fn get_egress(
        &self,
        context: &Context,
        id: &str,
    ) -> Result<wire::EgressInfo, ApiError> {
        let request = wire::ListEgressRequest {
            egress_id: permitted_id(context, id)?.to_string(),
            ..Default::default()
        };
        let found = self
            .list_egress(context, request)
            .await?
            .message
            .items
            .pop();
        Ok(found.ok_or(RecordingError::Unknown)?)
    }

    /// Starts a recording on the node of its room. The answer waits until the file exists.
    async fn start_recording(
        &self,
        context: &Context,
        method: &str,
        request: &impl Message,
        room: &str,
        plan: impl FnOnce(&RoomSnapshot) -> Result<Plan, ApiError>,
    ) -> Outcome {
        context.caller.check(Grant::RoomRecord)?;
        let Some(room) = self.rooms.here().snapshot(&room_name("room_name", room)?) else {
            return self
                .forward_to_room_node(context, (SERVICE, method), request)
                .await;
        };
        let request = plan(&room)?.strict()?;
        self.recordings.endpoints.check_request(&request).await?;
        let recorder = &self.recordings.recorder;
        let recording = recorder.get(recorder.start(request)?).await?;
        if recording.status == Status::Failed {
            return Err(ApiError::new(
                Code::Unavailable,
                recording.error.unwrap_or_default(),
            ));
        }
        Ok(self.shown(&recording).into())
    }

    /// This node's result, unless another node has the recording.
    async fn or_other_node<T: Message + Default>(
        &self,
        context: &Context,
        method: &str,
        request: &impl Message,
        own: Result<T, RecordingError>,
    ) -> Outcome<T> {
        let Err(unknown @ RecordingError::Unknown) = own else {
            return Ok(own?.into());
        };
        let call = Call::protobuf(context, request);
        let reply = self
            .forwarder
            .to_call_node((SERVICE, method), &call, unknown.into());
        Ok(reply.await?.read::<T>()?.into())
    }

    fn shown(&self, recording: &Recording) -> wire::EgressInfo {
        egress_info(recording, &self.recordings.links)
    }
}

fn permitted_id(context: &Context, id: &str) -> Result<RecordingId, ApiError> {
    context.caller.check(Grant::RoomRecord)?;
    Ok(RecordingId::parse(id).ok_or(RecordingError::Unknown)?)
}

fn filter(request: &wire::ListEgressRequest) -> Result<Filter, ApiError> {
    let token = request.page_token.as_ref().map_or("", |page| &page.token);
    let before = RecordingId::parse(token);
    if before.is_none() && !token.is_empty() {
        let text =
            format!("page_token: {token:?} is unknown: send next_page_token of the previous page");
        return Err(ApiError::invalid(text).with("field", "page_token"));
    }
    Ok(Filter {
        room: Some(request.room_name.clone()).filter(|name| !name.is_empty()),
        only_open: request.active,
        before,
    })
}

/// The latest of these recordings. Ids sort by the time of the start.
fn page(mut items: Vec<wire::EgressInfo>) -> wire::ListEgressResponse {
    items.sort_by(|one, other| other.egress_id.cmp(&one.egress_id));
    items.truncate(PAGE_LENGTH);
    let next_page_token = items
        .get(PAGE_LENGTH - 1)
        .map(|last| wire::TokenPagination {
            token: last.egress_id.clone(),
        });
    wire::ListEgressResponse {
        items,
        next_page_token,
    }
}
