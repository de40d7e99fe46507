//! The parts of a room that are to be recorded.

use std::collections::BTreeSet;

use tandem_model::{ParticipantSid, Sealed, TrackId};

use super::Room;
use crate::participant::Participant;

/// The subject of a recording. The recording ends when the room no longer has it.
#[derive(Clone, PartialEq, Eq, PartialOrd, Ord, Debug)]
pub enum Subject {
    Room,
    Participant(ParticipantSid),
    /// An audio track, with its publisher.
    Track(ParticipantSid, TrackId),
    /// An answered call that requests a recording.
    Call(ParticipantSid),
    /// A participant, while any [`Self::Call`] is in the room.
    CallSpeaker(ParticipantSid),
    /// An answered call, while a recorder is in the room. It gets no recording of its own, but the announcement.
    RecordedCaller(ParticipantSid),
}

impl Room {
    /// Whether [`Self::take_new_subjects`] must run after a change.
    #[must_use]
    pub fn may_have_subjects(&self) -> bool {
        self.egress.is_some()
            || !self.known_subjects.is_empty()
            || self.has_recorder()
            || self.has_recorded_call()
    }

    /// The subjects that have appeared since the last call. A recording that is stopped therefore does not start again.
    /// The room itself, participants and tracks are included only if the room has [`Self::egress`].
    pub fn take_new_subjects(&mut self) -> Vec<Subject> {
        let subjects = self.subjects();
        let new = subjects.difference(&self.known_subjects).cloned().collect();
        self.known_subjects = subjects;
        new
    }

    /// Whether the recording of a subject continues.
    #[must_use]
    pub fn has_subject(&self, subject: &Subject) -> bool {
        let find = |sid| self.position(sid).map(|index| &self.participants[index]);
        match subject {
            Subject::Room => true,
            Subject::Participant(sid) => find(sid).is_some(),
            Subject::Track(sid, track) => {
                find(sid).is_some_and(|one| one.audio_tracks().any(|id| id == track))
            }
            Subject::Call(sid) => find(sid).is_some_and(Participant::is_recorded_call),
            Subject::CallSpeaker(sid) => find(sid).is_some() && self.has_recorded_call(),
            Subject::RecordedCaller(sid) => {
                find(sid).is_some_and(Participant::is_answered_call) && self.has_recorder()
            }
        }
    }

    /// The recordings that the room was created with: LiveKit's `RoomEgress`.
    #[must_use]
    pub fn egress(&self) -> Option<&Sealed> {
        self.egress.as_ref()
    }

    fn subjects(&self) -> BTreeSet<Subject> {
        let has_egress = self.egress.is_some() && self.has_been_entered;
        let has_call = self.has_recorded_call();
        let has_recorder = self.has_recorder();
        let mut subjects = BTreeSet::from_iter(has_egress.then_some(Subject::Room));
        for participant in &self.participants {
            let sid = || participant.sid().clone();
            // A participant's file begins with its first track, and continues while it changes tracks.
            let mut add_speaker = |subject| {
                if participant.audio_tracks().next().is_some()
                    || self.known_subjects.contains(&subject)
                {
                    subjects.insert(subject);
                }
            };
            if has_call {
                add_speaker(Subject::CallSpeaker(sid()));
            }
            if has_egress {
                add_speaker(Subject::Participant(sid()));
                subjects.extend(
                    participant
                        .audio_tracks()
                        .map(|track| Subject::Track(sid(), track.clone())),
                );
            }
            if participant.is_recorded_call() {
                subjects.insert(Subject::Call(sid()));
            }
            if has_recorder && participant.is_answered_call() {
                subjects.insert(Subject::RecordedCaller(sid()));
            }
        }
        subjects
    }

    /// Whether a recorder is in the room, or is about to join.
    pub(super) fn expects_recorder(&self) -> bool {
        self.egress.is_some() || self.has_recorder() || self.has_recorded_call()
    }

    fn has_recorder(&self) -> bool {
        self.participants.iter().any(Participant::is_recorder)
    }

    fn has_recorded_call(&self) -> bool {
        self.participants.iter().any(Participant::is_recorded_call)
    }
}
