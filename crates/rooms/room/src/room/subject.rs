//! The parts of a room that are to be recorded.
//!
//! Each such part is a *subject*. The room derives its subjects from its settings and its participants, and the
//! recorder fetches the new ones with `Room::take_new_subjects`. `recordings.rs` has their pauses and stops.

use std::collections::BTreeSet;

use tandem_model::{ParticipantSid, Sealed, TrackId};

use super::Room;
use crate::participant::Participant;

// These begin the lasting names of subjects. Other releases read them.
pub(super) const CALL: &str = "call";
pub(super) const SPEAKER: &str = "speaker";
pub(super) const PARTICIPANT: &str = "participant";
pub(super) const TRACKS: &str = "tracks";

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

impl Subject {
    /// `None` for the whole room.
    pub(super) fn participant(&self) -> Option<&ParticipantSid> {
        match self {
            Self::Room => None,
            Self::Participant(sid)
            | Self::Track(sid, _)
            | Self::Call(sid)
            | Self::CallSpeaker(sid)
            | Self::RecordedCaller(sid) => Some(sid),
        }
    }
}

impl Room {
    /// Whether [`Self::take_new_subjects`] must run after a change.
    #[must_use]
    pub fn may_have_subjects(&self) -> bool {
        self.egress.is_some()
            || !self.known_subjects.is_empty()
            || self.has_recorder()
            || self.has_recorded_call()
            || self.has_waiting_request()
    }

    /// The subjects that have appeared since this method last ran. A recording that is stopped therefore does not start
    /// again. The room itself, participants and tracks are included only if the room has [`Self::egress`].
    pub fn take_new_subjects(&mut self) -> Vec<Subject> {
        let mut subjects = self.subjects();
        subjects.retain(|one| self.known_subjects.contains(one) || !self.is_stopped(one));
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

    /// A name for a subject that survives a move of the room. It has no sids, because they change when a participant
    /// joins again. `None` if the subject has left.
    pub(super) fn lasting_name(&self, subject: &Subject) -> Option<String> {
        let (kind, sid) = match subject {
            Subject::Room => return Some("room".to_owned()),
            Subject::Participant(sid) => (PARTICIPANT, sid),
            Subject::Track(sid, _) => (TRACKS, sid),
            Subject::Call(sid) => (CALL, sid),
            Subject::CallSpeaker(sid) => (SPEAKER, sid),
            Subject::RecordedCaller(_) => return None,
        };
        let participant = &self.participants[self.position(sid)?];
        // The next call from the same number has the same identity.
        let name = participant.call_id();
        let name = name.unwrap_or(&participant.profile().identity);
        Some(format!("{kind} {name}"))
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
