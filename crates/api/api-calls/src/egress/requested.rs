//! The requests of API clients that start a recording. A room keeps them in encoded form. If the room continues in another
//! process, that repeats them, so that recording goes on. A `Plan` is the recording that Tandem makes for a request.

use prost::Message;
use tandem_api_base::ApiError;
use tandem_rooms::{ParticipantInfo, RecordingRequest, RoomSnapshot};
use tandem_wire::livekit as wire;

use super::from_wire::Plan;
use super::start_request;
use super::subjects::{find_audio_track, find_call, find_participant};

/// The request of a method of `livekit.Egress` that starts a recording.
pub(super) trait StartRequest: Message + Default {
    const METHOD: &str;

    fn room_name(&self) -> &str;

    /// # Errors
    /// The request cannot be served, or the room lacks the participant or track that it names.
    fn plan(&self, room: &RoomSnapshot) -> Result<Plan, ApiError>;

    /// For a request that records one call: names the participant and the track that this call has now.
    fn retarget(&mut self, _caller: &ParticipantInfo) {}

    /// The form that a room keeps.
    fn to_kept(&self, key: &str) -> RecordingRequest {
        RecordingRequest {
            id: Box::default(),
            call: None,
            key: key.into(),
            method: Self::METHOD.into(),
            message: self.encode_to_vec().into(),
        }
    }
}

/// The plan for a request that has come with its room.
///
/// # Errors
/// As [`StartRequest::plan`]; also if the request is malformed, or only later versions know its method.
pub(super) fn plan_again(kept: &RecordingRequest, room: &RoomSnapshot) -> Result<Plan, ApiError> {
    let plan = match &*kept.method {
        wire::StartEgressRequest::METHOD => plan_of::<wire::StartEgressRequest>,
        wire::RoomCompositeEgressRequest::METHOD => plan_of::<wire::RoomCompositeEgressRequest>,
        wire::ParticipantEgressRequest::METHOD => plan_of::<wire::ParticipantEgressRequest>,
        wire::TrackEgressRequest::METHOD => plan_of::<wire::TrackEgressRequest>,
        other => return Err(ApiError::invalid(format!("the method {other} is unknown"))),
    };
    plan(kept, room)
}

fn plan_of<R: StartRequest>(
    kept: &RecordingRequest,
    room: &RoomSnapshot,
) -> Result<Plan, ApiError> {
    let mut request =
        R::decode(&*kept.message).map_err(|error| ApiError::invalid(error.to_string()))?;
    if let Some(call) = &kept.call {
        request.retarget(find_call(room, call)?);
    }
    request.plan(room)
}

/// A caller has one track, which gets another id after a failover. Empty while it may not publish.
fn track_id(caller: &ParticipantInfo) -> String {
    let track = caller.tracks.first();
    track.map(|track| track.id.to_string()).unwrap_or_default()
}

impl StartRequest for wire::StartEgressRequest {
    const METHOD: &str = "StartEgress";

    fn room_name(&self) -> &str {
        &self.room_name
    }

    fn plan(&self, room: &RoomSnapshot) -> Result<Plan, ApiError> {
        start_request::plan(room, self)
    }

    fn retarget(&mut self, caller: &ParticipantInfo) {
        use wire::audio_route::Match;
        let Some(wire::start_egress_request::Source::Media(media)) = &mut self.source else {
            return;
        };
        for route in media.audio.iter_mut().flat_map(|audio| &mut audio.routes) {
            match &mut route.r#match {
                Some(Match::TrackId(id)) => *id = track_id(caller),
                Some(Match::ParticipantIdentity(name)) => *name = caller.identity.to_string(),
                Some(Match::ParticipantKind(_)) | None => {}
            }
        }
    }
}

impl StartRequest for wire::RoomCompositeEgressRequest {
    const METHOD: &str = "StartRoomCompositeEgress";

    fn room_name(&self) -> &str {
        &self.room_name
    }

    fn plan(&self, room: &RoomSnapshot) -> Result<Plan, ApiError> {
        Ok(Plan::of_room(&room.info, self))
    }
}

impl StartRequest for wire::ParticipantEgressRequest {
    const METHOD: &str = "StartParticipantEgress";

    fn room_name(&self) -> &str {
        &self.room_name
    }

    fn plan(&self, room: &RoomSnapshot) -> Result<Plan, ApiError> {
        let found = find_participant(room, &self.identity)?;
        Ok(Plan::of_participant(&room.info, found, self))
    }

    fn retarget(&mut self, caller: &ParticipantInfo) {
        self.identity = caller.identity.to_string();
    }
}

impl StartRequest for wire::TrackEgressRequest {
    const METHOD: &str = "StartTrackEgress";

    fn room_name(&self) -> &str {
        &self.room_name
    }

    fn plan(&self, room: &RoomSnapshot) -> Result<Plan, ApiError> {
        let track = find_audio_track(room, &self.track_id)?;
        Ok(Plan::of_track(&room.info, track.publisher, track.id, self))
    }

    fn retarget(&mut self, caller: &ParticipantInfo) {
        self.track_id = track_id(caller);
    }
}
