//! Finds the participants and tracks that requests for recordings name.

use tandem_api_base::{ApiError, Code};
use tandem_model::{TrackId, attribute};
use tandem_rooms::{
    ParticipantInfo, ParticipantKind, RoomSnapshot, TrackKind, UnknownParticipant, UnknownTrack,
};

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

/// The next call from the same number has the same identity, so a call is found by its id.
pub(super) fn find_call<'a>(
    room: &'a RoomSnapshot,
    call: &str,
) -> Result<&'a ParticipantInfo, ApiError> {
    let has_id = |one: &ParticipantInfo| {
        let id = one.attributes.get(attribute::CALL_ID);
        id.is_some_and(|id| **id == *call)
    };
    room.participants
        .iter()
        .find(|one| one.kind == ParticipantKind::Sip && has_id(one))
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
