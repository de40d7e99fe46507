//! Decides which recordings a request of `FindRecordings` means.
//!
//! A request asks for one id, for *parties* (phone numbers, their pseudonyms, or ids of calls), for calls, or else for a page of all
//! recordings. `to_search` makes the database query, which may find too much, and `selects` filters its results.

use tandem_call_log::CallRecord;
use tandem_call_store::RecordingSearch;
use tandem_model::CONFERENCE_ROOM_PREFIX;
use tandem_recorder::Recording;
use tandem_rooms::VoiceOwner;
use tandem_wire::internal::{FindRecordingsRequest, RecordedCall};

use crate::egress::PAGE_LENGTH;

/// The id, room, identity and times of a call, by which its recordings are found. `None` for a call without a room,
/// which cannot be in any recording.
#[must_use]
pub fn recorded_call(record: &CallRecord) -> Option<RecordedCall> {
    Some(RecordedCall {
        id: record.id.to_string(),
        room: record.room.as_ref()?.to_string(),
        identity: record.identity.as_deref().unwrap_or_default().to_owned(),
        started_unix_nanos: record.times.started.unix_nanos,
        ended_unix_nanos: record.times.ended.map(|ended| ended.unix_nanos),
    })
}

/// The number of a recorded call's peer without its leading `+`, or the pseudonym of a hidden one.
pub(super) fn party(recording: &Recording) -> Option<&str> {
    let labels = &recording.labels;
    if labels.call.is_empty() {
        return None;
    }
    VoiceOwner::party(&labels.number, &labels.identity)
}

pub(super) fn to_search(request: &FindRecordingsRequest) -> RecordingSearch {
    if let Some(id) = &request.id {
        return RecordingSearch::Id(id.clone());
    }
    if !request.parties.is_empty() {
        return RecordingSearch::Parties(request.parties.clone());
    }
    if request.calls.is_empty() {
        return RecordingSearch::Page {
            room: request.room.clone(),
            before: request.before.clone(),
            limit: PAGE_LENGTH,
        };
    }
    let mut rooms: Vec<_> = request.calls.iter().map(|call| call.room.clone()).collect();
    rooms.sort();
    rooms.dedup();
    RecordingSearch::Of {
        calls: request.calls.iter().map(|call| call.id.clone()).collect(),
        rooms,
    }
}

/// Whether the request means this recording. The database alone cannot tell: it returns the recordings of a room
/// without regard to time and participant.
pub(super) fn selects(request: &FindRecordingsRequest, recording: &Recording) -> bool {
    if !request.parties.is_empty() {
        let is_wanted = |party: &str| request.parties.iter().any(|wanted| wanted == party);
        return party(recording).is_some_and(is_wanted) || has_voice(recording, request);
    }
    request.calls.is_empty() || request.calls.iter().any(|call| has_call(recording, call))
}

/// Whether one of the request's parties is in the recording, although that is not of its call.
pub(super) fn has_voice(recording: &Recording, request: &FindRecordingsRequest) -> bool {
    let mut parties = request.parties.iter();
    parties.any(|party| recording.voices.contains(party))
}

/// Whether the recording is of this call, or of its participant or its whole room during the call.
pub(super) fn has_call(recording: &Recording, call: &RecordedCall) -> bool {
    let labels = &recording.labels;
    // One call records a conference for all.
    let is_conference = recording.room.starts_with(CONFERENCE_ROOM_PREFIX);
    if labels.call == call.id || (!labels.call.is_empty() && !is_conference) {
        return labels.call == call.id;
    }
    // The times of a call do not say when it has entered its room.
    if recording.has_all_voices && recording.ended_at.is_some() && !recording.is_streamed {
        return recording.voices.contains(&call.id);
    }
    recording.room == call.room
        && (is_conference || labels.identity.is_empty() || labels.identity == call.identity)
        && call
            .ended_unix_nanos
            .is_none_or(|end| recording.started_at <= end)
        && recording
            .ended_at
            .is_none_or(|end| call.started_unix_nanos <= end)
}
