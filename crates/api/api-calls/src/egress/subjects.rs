//! Finds the participants and tracks that requests for recordings name.

use tandem_api_base::{ApiError, Code};
use tandem_model::TrackId;
use tandem_rooms::{ParticipantInfo, RoomSnapshot, TrackKind, UnknownParticipant, UnknownTrack};

/// A track that can be recorded.
pub(super) struct AudioTrack<'a> {
    pub(super) publisher: &'a ParticipantInfo,
    pub(super) id: &'a TrackId,
}

pub(super) fn find_participant<'a>(
    room: &'a RoomSnapshot,
    identity: &str,
) -> Result<&'a ParticipantInfo, ApiError> {
    room.participants
        .iter()
        .find(|participant| *participant.identity == *identity)
        .ok_or_else(|| ApiError::new(Code::NotFound, UnknownParticipant.to_string()))
}

pub(super) fn find_audio_track<'a>(
    room: &'a RoomSnapshot,
    id: &str,
) -> Result<AudioTrack<'a>, ApiError> {
    let mut tracks = room.participants.iter().flat_map(|participant| {
        participant
            .tracks
            .iter()
            .map(move |track| (participant, track))
    });
    let found = tracks.find(|(_, track)| track.id.as_str() == id);
    let (publisher, track) =
        found.ok_or_else(|| ApiError::new(Code::NotFound, UnknownTrack.to_string()))?;
    if track.kind != TrackKind::Audio || track.features.encryption != 0 {
        let text =
            format!("track_id: {id} is video or encrypted end to end: name a plain audio track");
        return Err(ApiError::invalid(text).with("field", "track_id"));
    }
    Ok(AudioTrack {
        publisher,
        id: &track.id,
    })
}
