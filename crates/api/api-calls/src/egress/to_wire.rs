//! Converts recordings to LiveKit's `EgressInfo`, and the recorder's errors to those of the API.

use jsonwebtoken::get_current_timestamp;
use tandem_api_base::forward::other_nodes::unknown_call;
use tandem_api_base::{ApiError, Code};
use tandem_model::ReasonCode;
use tandem_recorder::{Recording, RecordingError, Status};
use tandem_wire::livekit as wire;
use wire::egress_info::Request;

use super::links::Links;

/// `issued_to` is the API key or person that the download link is issued to; empty for a webhook.
pub(super) fn egress_info(
    recording: &Recording,
    links: &Links,
    issued_to: &str,
) -> wire::EgressInfo {
    let id = recording.id.to_string();
    let labels = &recording.labels;
    let started_at = recording.started_at.cast_signed();
    let ended_at = recording.ended_at.unwrap_or_default().cast_signed();
    let file = wire::FileInfo {
        filename: recording.file_name(),
        started_at,
        ended_at,
        duration: (ended_at - started_at).max(0),
        size: recording.size.cast_signed(),
        // Both nodes of a copied recording show the same.
        location: match &recording.replication.origin {
            Some(origin) => origin.location.clone(),
            None => recording.location.clone(),
        },
    };
    let file = (!recording.is_streamed).then_some(file);
    let status = match recording.status {
        Status::Starting => wire::EgressStatus::EgressStarting,
        // LiveKit has no status for a pause. The field `paused` shows it.
        Status::Active | Status::Paused => wire::EgressStatus::EgressActive,
        Status::Uploading => wire::EgressStatus::EgressEnding,
        Status::Complete => wire::EgressStatus::EgressComplete,
        Status::Failed => wire::EgressStatus::EgressFailed,
    };
    let download_url = (recording.size > 0).then(|| {
        links.url(
            &id,
            &recording.project().qualify(issued_to),
            get_current_timestamp(),
        )
    });
    wire::EgressInfo {
        egress_id: id,
        room_id: labels.room_sid.clone(),
        room_name: recording.room.clone(),
        status: status.into(),
        started_at,
        ended_at,
        updated_at: started_at.max(ended_at),
        request: Some(request(recording)),
        file_results: file.iter().cloned().collect(),
        file,
        error: recording.error.clone().unwrap_or_default(),
        details: labels.notices.join("; "),
        paused: recording.status == Status::Paused,
        sip_call_id: labels.call.clone(),
        download_url: download_url.unwrap_or_default(),
    }
}

fn request(recording: &Recording) -> Request {
    // The original request is not stored, so its kind is derived from the labels.
    let room_name = recording.room.clone();
    let labels = &recording.labels;
    if !labels.track.is_empty() {
        Request::Track(wire::TrackEgressRequest {
            room_name,
            track_id: labels.track.clone(),
            ..Default::default()
        })
    } else if !labels.identity.is_empty() {
        Request::Participant(wire::ParticipantEgressRequest {
            room_name,
            identity: labels.identity.clone(),
            ..Default::default()
        })
    } else {
        Request::RoomComposite(wire::RoomCompositeEgressRequest {
            room_name,
            audio_only: true,
            ..Default::default()
        })
    }
}

/// An unknown recording may be on another node, and its error says so.
#[expect(clippy::needless_pass_by_value, reason = "for `map_err`")]
pub(super) fn recording_failed(error: RecordingError) -> ApiError {
    let code = match error {
        RecordingError::Unknown => return unknown_call(error.to_string()),
        RecordingError::Limit(limit) => {
            return ApiError::new(Code::ResourceExhausted, limit.to_string())
                .with("limit", limit.field())
                .with("reason", ReasonCode::RecordingLimit.code());
        }
        RecordingError::NoRoom => Code::NotFound,
        RecordingError::Ended | RecordingError::InProgress => Code::FailedPrecondition,
        RecordingError::Busy | RecordingError::Storage(_) => Code::Unavailable,
    };
    ApiError::new(code, error.to_string())
}
