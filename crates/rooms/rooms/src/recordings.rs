//! The recordings of a room, as far as its next node must know them to begin new files.
//!
//! When a room moves, its recordings end on the old node. The next node *inherits* the requests with which API clients
//! have started them, and repeats those requests.

use std::time::{Duration, Instant};

use bytes::Bytes;
use tandem_model::{CallStatus, ParticipantSid};
use tandem_room::{ParticipantInfo, Room};

/// Longer than the participants of a room need to follow it, and so to get their next recordings.
const CONTINUATION_TIME: Duration = Duration::from_secs(60);

/// The request of an API client for a recording. It is not interpreted here.
#[derive(Clone, PartialEq, Eq)]
pub struct RecordingRequest {
    /// A method of `livekit.Egress`.
    pub method: Box<str>,
    /// The encoded request. It may contain the password of a bucket.
    pub message: Bytes,
    /// The API key or person that has sent it.
    pub key: Box<str>,
}

/// The recordings that a room takes along in a planned move. Automatic ones follow from its settings.
#[derive(Clone, Default)]
pub(crate) struct SavedRecordings {
    pub(crate) requests: Vec<RecordingRequest>,
    pub(crate) is_paused: bool,
    /// Whether a recorder was in the room.
    pub(crate) is_recorded: bool,
}

/// The requests behind the recordings of a room.
#[derive(Default)]
pub(crate) struct Recordings {
    /// With the identities of their recorders.
    running: Vec<(Box<str>, RecordingRequest)>,
    /// The recordings of the former node that have not begun here. They may wait for their participant.
    inherited: SavedRecordings,
    /// The callers that have heard the announcement of the recording on the former node.
    informed: Vec<ParticipantSid>,
    /// When the room, or the latest caller of a lost room, has come from another process.
    moved_at: Option<Instant>,
}

impl Recordings {
    pub(crate) fn adopt(saved: SavedRecordings, participants: &[ParticipantInfo]) -> Self {
        let has_heard = |one: &&ParticipantInfo| {
            saved.is_recorded
                && CallStatus::of(&one.attributes).is_some_and(CallStatus::is_answered)
        };
        let informed = participants.iter().filter(has_heard);
        Self {
            running: Vec::new(),
            informed: informed.map(|one| one.sid.clone()).collect(),
            inherited: saved,
            moved_at: Some(Instant::now()),
        }
    }

    pub(crate) fn note_failover(&mut self) {
        self.moved_at = Some(Instant::now());
    }

    /// Whether a recording that begins now may continue one of the former node.
    pub(crate) fn are_continued(&self) -> bool {
        self.moved_at
            .is_some_and(|at| at.elapsed() < CONTINUATION_TIME)
    }

    /// `is_paused` tells whether a recorder of `room` is paused.
    pub(crate) fn save(&self, room: &Room, is_paused: bool) -> SavedRecordings {
        let running = self
            .running
            .iter()
            .filter(|(recorder, _)| room.participant(recorder).is_some())
            .map(|(_, request)| request);
        SavedRecordings {
            requests: running.chain(&self.inherited.requests).cloned().collect(),
            is_paused: is_paused || self.inherited.is_paused,
            is_recorded: room.info().is_recorded || self.inherited.is_recorded,
        }
    }

    pub(crate) fn add(&mut self, room: &Room, recorder: &str, request: RecordingRequest) {
        // Ended recordings are forgotten here, which bounds the list.
        self.running
            .retain(|(other, _)| room.participant(other).is_some());
        let waiting = &mut self.inherited.requests;
        if let Some(index) = waiting.iter().position(|other| *other == request) {
            waiting.remove(index);
        }
        self.running.push((recorder.into(), request));
    }

    /// Whether an API client has started the recorder with this identity.
    pub(crate) fn is_requested(&self, recorder: &str) -> bool {
        self.running.iter().any(|(other, _)| **other == *recorder)
    }

    /// Whether [`Self::poll_inherited`] must run after a change of the room.
    pub(crate) fn has_inherited(&self) -> bool {
        self.inherited.is_recorded
    }

    /// The recordings that are still to be continued. Once no participant is on its way from the former node, they are
    /// returned for the last time.
    pub(crate) fn poll_inherited(&mut self, room: &Room) -> SavedRecordings {
        if room.is_gathering() {
            self.inherited.clone()
        } else {
            std::mem::take(&mut self.inherited)
        }
    }

    /// Whether a caller has heard the announcement on the former node. True once, so a later recording is announced.
    pub(crate) fn take_informed(&mut self, caller: &ParticipantSid) -> bool {
        let removed = self.informed.extract_if(.., |other| other == caller);
        removed.count() > 0
    }
}
