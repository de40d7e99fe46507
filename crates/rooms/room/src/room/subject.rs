//! The parts of a room that are to be recorded.
//!
//! Each such part is a *subject*. The room derives its subjects from its settings and its participants, and the
//! recorder fetches the new ones with `Room::take_new_subjects`. A *halt* is the pause or stop of a subject's
//! recording. The room saves it, so that the recording does not start again on the room's next node.

use std::collections::BTreeSet;

use tandem_model::{ParticipantSid, Sealed, TrackId};

use super::Room;
use crate::participant::Participant;
use crate::{Halt, HaltedRecordings, SavedRoom};

/// Begin the lasting names of [`Subject::Call`] and [`Subject::CallSpeaker`].
const CALL: &str = "call";
const SPEAKER: &str = "speaker";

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

impl SavedRoom {
    /// Whether the automatic recording of the call with this id has been paused or stopped.
    #[must_use]
    pub fn has_halted_recording_of(&self, call: &str) -> bool {
        [CALL, SPEAKER].iter().any(|kind| {
            self.halted_recordings
                .get(&format!("{kind} {call}"))
                .is_some()
        })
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
    }

    /// The subjects that have appeared since this method last ran. A recording that is stopped therefore does not start
    /// again. The room itself, participants and tracks are included only if the room has [`Self::egress`].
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

    /// Whether the automatic recording of a subject has been paused or stopped, here or in a former instance.
    #[must_use]
    pub fn halt_of(&self, subject: &Subject) -> Option<Halt> {
        self.halted_recordings.get(&self.lasting_name(subject)?)
    }

    /// Notes that the automatic recording of a subject is paused or stopped, or runs again. A stop lasts until the call
    /// withdraws its request.
    pub fn set_halt(&mut self, subject: &Subject, halt: Option<Halt>) {
        let known = self.halt_of(subject);
        let is_news = known != halt && known != Some(Halt::Stopped);
        let Some(name) = self.lasting_name(subject).filter(|_| is_news) else {
            return;
        };
        if self.halted_recordings.len() >= HaltedRecordings::PRUNE_LEN {
            let present: BTreeSet<_> = self
                .known_subjects
                .iter()
                .filter_map(|subject| self.lasting_name(subject))
                .collect();
            self.halted_recordings.retain(|name| present.contains(name));
        }
        match halt {
            Some(halt) => self.halted_recordings.add(&name, halt),
            None => self.halted_recordings.remove(&name),
        }
        self.revision += 1;
        // The failover copy of each call contains the saved room. The version of the call's participant tells whether
        // that copy has this change, so it must increase.
        for participant in &mut self.participants {
            if participant.call_id().is_some() {
                participant.mark_changed();
            }
        }
    }

    /// Lets a call be recorded anew, once it requests that again.
    pub(super) fn forget_halts_of_call(&mut self, index: usize) {
        let sid = self.participants[index].sid();
        for subject in [
            Subject::Call(sid.clone()),
            Subject::CallSpeaker(sid.clone()),
        ] {
            if let Some(name) = self.lasting_name(&subject) {
                self.halted_recordings.remove(&name);
            }
        }
        self.revision += 1;
    }

    /// Takes the halted recordings of another instance, which one of its callers has brought.
    pub fn inherit_halts(&mut self, former: &SavedRoom) {
        if self.sid != former.sid && !former.halted_recordings.is_empty() {
            self.halted_recordings.merge(&former.halted_recordings);
            self.revision += 1;
        }
    }

    /// A name for a subject that survives a move of the room. It has no sids, because they change when a participant
    /// joins again. `None` if the subject has left.
    fn lasting_name(&self, subject: &Subject) -> Option<String> {
        let (kind, sid) = match subject {
            Subject::Room => return Some("room".to_owned()),
            Subject::Participant(sid) => ("participant", sid),
            Subject::Track(sid, _) => ("tracks", sid),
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
