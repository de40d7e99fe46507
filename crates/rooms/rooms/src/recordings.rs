//! The traces that the recordings of a room's former node leave here: files that go on, and callers that have been told.

use std::time::{Duration, Instant};

use tandem_model::{CallStatus, ParticipantSid};
use tandem_room::ParticipantInfo;

/// Longer than the participants of a room need to follow it, and so to get their next recordings.
const CONTINUATION_TIME: Duration = Duration::from_secs(60);

#[derive(Default)]
pub(crate) struct FormerRecordings {
    /// The callers that have heard the announcement of the recording on the former node.
    informed: Vec<ParticipantSid>,
    /// When the room, or the latest caller of a lost room, has come from another process.
    moved_at: Option<Instant>,
}

impl FormerRecordings {
    /// `is_recorded` tells whether a recorder was in the room.
    pub(crate) fn adopt(is_recorded: bool, participants: &[ParticipantInfo]) -> Self {
        let has_heard = |one: &&ParticipantInfo| {
            is_recorded && CallStatus::of(&one.attributes).is_some_and(CallStatus::is_answered)
        };
        let informed = participants.iter().filter(has_heard);
        Self {
            informed: informed.map(|one| one.sid.clone()).collect(),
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

    /// Whether a caller has heard the announcement on the former node. True once, so a later recording is announced.
    pub(crate) fn take_informed(&mut self, caller: &ParticipantSid) -> bool {
        let removed = self.informed.extract_if(.., |other| other == caller);
        removed.count() > 0
    }
}
