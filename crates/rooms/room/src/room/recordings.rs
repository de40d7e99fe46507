//! Decides which recordings are paused or stopped, whose voices they leave out, and which go on at another node.
//!
//! A *halt* is a pause or a stop. The room saves that of each recording under a lasting name. A halt also marks the calls
//! that the recording is about, by an attribute, and so holds in every room that they enter:
//!
//! - The voice of a *paused call* is in no recording. Those that are only about paused calls are paused.
//! - A *stopped call* gets no new automatic recording, and its voice is in none that begins later.
//!
//! A *request* is the start of a recording by an API client. It *waits* while it has no recorder, as in a room that has come
//! from another node. The recording service then repeats it.

use std::collections::BTreeSet;
use std::time::Instant;

use tandem_model::ParticipantSid;

use super::Room;
use super::subject::{CALL, PARTICIPANT, SPEAKER, Subject, TRACKS};
use crate::participant::Participant;
use crate::{ARRIVAL_TIMEOUT, Halt, HaltedRecordings, RecordingRequest, SavedRoom};

/// The name of the pause by DTMF keys, which is one for all recordings of the room. It ends with the last of them.
const KEYS: &str = "keys";

/// The part of a room's audio that a recorder may take now.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct RecorderState {
    pub is_paused: bool,
    /// The callers whose voices it must not get.
    pub left_out: Vec<ParticipantSid>,
}

#[derive(Default)]
pub(super) struct Recordings {
    running: Vec<Recording>,
    requests: Vec<KeptRequest>,
    halts: HaltedRecordings,
}

struct Recording {
    recorder: ParticipantSid,
    subject: Subject,
    /// The key of its halt.
    name: Box<str>,
    is_requested: bool,
    /// The calls for which another recording was stopped while this one ran. It keeps their voices.
    kept_calls: Vec<ParticipantSid>,
    /// The calls that its own pause has paused. `None` if that has begun in another instance of the room, or it has none.
    paused_calls: Option<Vec<ParticipantSid>>,
}

struct KeptRequest {
    request: RecordingRequest,
    name: Box<str>,
    /// Set by the first timeout that finds it waiting.
    waiting_since: Option<Instant>,
}

impl Recording {
    fn is_about(&self, participant: &ParticipantSid) -> bool {
        self.subject
            .participant()
            .is_none_or(|own| own == participant)
    }
}

impl Recordings {
    fn position(&self, recorder: &ParticipantSid) -> Option<usize> {
        self.running
            .iter()
            .position(|one| one.recorder == *recorder)
    }

    fn is_paused_by_keys(&self) -> bool {
        self.halts.get(KEYS).is_some()
    }

    fn forget_keys_if_idle(&mut self) {
        if self.running.is_empty() {
            self.halts.remove(KEYS);
        }
    }

    fn waiting(&self) -> impl Iterator<Item = &KeptRequest> {
        self.requests
            .iter()
            .filter(|kept| !has_name(&self.running, &kept.name))
    }

    fn keep(&mut self, request: RecordingRequest) {
        let name = request.lasting_name().into();
        self.requests.retain(|other| other.name != name);
        self.requests.push(KeptRequest {
            request,
            name,
            waiting_since: None,
        });
    }
}

fn has_name(running: &[Recording], name: &str) -> bool {
    running.iter().any(|one| *one.name == *name)
}

/// Starts, pauses and stops.
impl Room {
    /// Notes the subject of a recorder that is about to join with this sid and identity. `request` is `None` for an automatic
    /// recording.
    pub fn add_recording(
        &mut self,
        recorder: ParticipantSid,
        identity: &str,
        subject: Subject,
        request: Option<RecordingRequest>,
    ) {
        let is_requested = request.is_some();
        let name = if let Some(mut request) = request {
            if request.id.is_empty() {
                request.id = identity.into();
            }
            let call = self.call_of(&subject).and_then(Participant::call_id);
            request.call = call.map(Into::into).or(request.call);
            let name = request.lasting_name();
            self.recordings.keep(request);
            self.note_recordings_changed();
            name
        } else {
            self.lasting_name(&subject).unwrap_or_default()
        };
        if self.recordings.is_paused_by_keys() {
            self.add_halt(&name, Halt::Paused);
        }
        self.recordings.running.push(Recording {
            recorder,
            subject,
            name: name.into(),
            is_requested,
            kept_calls: Vec::new(),
            paused_calls: None,
        });
    }

    /// `None` if the recorder must end.
    #[must_use]
    pub fn recorder_state(&self, recorder: &ParticipantSid) -> Option<RecorderState> {
        let recording = &self.recordings.running[self.recordings.position(recorder)?];
        let halt = self.recordings.halts.get(&recording.name);
        if self.has_ended || halt == Some(Halt::Stopped) || !self.has_subject(&recording.subject) {
            return None;
        }
        let is_left_out = |one: &&Participant| {
            one.has_halt(Halt::Paused)
                || (one.has_halt(Halt::Stopped)
                    && !recording.is_requested
                    && !recording.kept_calls.contains(one.sid()))
        };
        let left_out = self.participants.iter().filter(is_left_out);
        Some(RecorderState {
            is_paused: halt.is_some() || self.has_halted_calls(&recording.subject, Halt::Paused),
            left_out: left_out.map(|one| one.sid().clone()).collect(),
        })
    }

    /// Pauses a recording, and the calls that it is about.
    pub fn pause_recording(&mut self, recorder: &ParticipantSid) {
        let Some(position) = self.recordings.position(recorder) else {
            return;
        };
        let recording = &self.recordings.running[position];
        let (name, calls) = (recording.name.clone(), self.calls_of(recording));
        if recording.subject == Subject::Room && self.recordings.halts.get(&name).is_none() {
            // A call that has brought its pause along must outlast the pause of the room.
            let is_free = |index: &&usize| {
                !self.participants[**index].has_halt(Halt::Paused)
                    || self.has_paused_recording(**index)
            };
            let free = calls.iter().filter(is_free);
            let paused = free.map(|index| self.participants[*index].sid().clone());
            self.recordings.running[position].paused_calls = Some(paused.collect());
        }
        self.add_halt(&name, Halt::Paused);
        for index in calls {
            self.set_halt_of_call(index, Halt::Paused, true);
        }
        self.note_recordings_changed();
    }

    /// Pauses all recordings and calls, also those that come later: they must not catch the card number that the pause is for.
    pub fn pause_by_keys(&mut self) {
        self.add_halt(KEYS, Halt::Paused);
        let Recordings { running, halts, .. } = &mut self.recordings;
        for recording in running {
            halts.add(&recording.name, Halt::Paused);
        }
        for index in self.calls_where(|_| true) {
            self.set_halt_of_call(index, Halt::Paused, true);
        }
        self.note_recordings_changed();
    }

    /// Resumes a recording and its calls, or after [`Self::pause_by_keys`] all of them. A call stays paused while another of its
    /// recordings has a pause of its own.
    pub fn resume_recording(&mut self, recorder: &ParticipantSid) {
        let Some(position) = self.recordings.position(recorder) else {
            return;
        };
        let Recordings { running, halts, .. } = &mut self.recordings;
        let had_own_pause = halts.resume(&running[position].name);
        let was_paused_by_keys = halts.resume(KEYS);
        for other in running.iter().filter(|_| was_paused_by_keys) {
            halts.resume(&other.name);
        }
        let paused_calls = running[position].paused_calls.take();
        let recording = &self.recordings.running[position];
        let mut calls = self.calls_of(recording);
        if let Some(paused) = paused_calls.filter(|_| had_own_pause) {
            calls.retain(|index| paused.contains(self.participants[*index].sid()));
        }
        // The file of an agent is paused for the sake of the room's calls.
        let follows_calls = calls.is_empty()
            && !had_own_pause
            && self.has_halted_calls(&recording.subject, Halt::Paused);
        if was_paused_by_keys || follows_calls {
            calls = self.calls_where(|_| true);
        }
        for index in calls {
            self.resume_call(index);
        }
        self.note_recordings_changed();
    }

    /// Ends a recording for good. Does nothing for a participant that is no recorder.
    pub fn stop_recording(&mut self, recorder: &ParticipantSid) {
        let Some(position) = self.recordings.position(recorder) else {
            return;
        };
        let recording = self.recordings.running.remove(position);
        self.recordings.halts.resume(&recording.name);
        self.recordings.forget_keys_if_idle();
        // The stop of such a recording is only kept by its call, which can lift it.
        let is_own = matches!(
            recording.subject,
            Subject::Call(_) | Subject::CallSpeaker(_)
        ) && self.call_of(&recording.subject).is_some();
        if !is_own {
            self.end_recording(&recording.name);
        }
        for index in self.calls_of(&recording) {
            let call = self.participants[index].sid().clone();
            let others = || {
                let running = self.recordings.running.iter();
                running.filter(|other| other.is_about(&call))
            };
            let is_last = others().next().is_none();
            // Only automatic recordings would begin again in another room.
            if !recording.is_requested && (is_own || others().all(|other| other.is_requested)) {
                self.set_halt_of_call(index, Halt::Stopped, true);
                for other in &mut self.recordings.running {
                    other.kept_calls.retain(|one| *one != call);
                    other.kept_calls.push(call.clone());
                }
            }
            // Otherwise no recording would be left by which the call can be resumed.
            if is_last {
                self.resume_call(index);
            }
        }
        self.note_recordings_changed();
    }

    /// Whether no automatic recording of a subject may begin.
    pub(super) fn is_stopped(&self, subject: &Subject) -> bool {
        self.lasting_name(subject).is_some_and(|name| {
            self.recordings.halts.get(&name) == Some(Halt::Stopped)
                || self.has_halted_calls(subject, Halt::Stopped)
        })
    }

    /// Whether keys have paused the room, or a running recording of this call has a pause of its own.
    pub(super) fn has_paused_recording(&self, index: usize) -> bool {
        let Recordings { running, halts, .. } = &self.recordings;
        let is_paused = |one: &Recording| {
            one.is_about(self.participants[index].sid())
                && halts.get(&one.name) == Some(Halt::Paused)
        };
        self.recordings.is_paused_by_keys() || running.iter().any(is_paused)
    }

    /// Follows the departure of a recorder, or of a participant that is recorded.
    pub(super) fn end_recordings_of(&mut self, index: usize) {
        let Recordings { running, halts, .. } = &mut self.recordings;
        let participant = &self.participants[index];
        let sid = participant.sid();
        let call = participant.call_id();
        // The call takes its pause along, and may have been resumed when it comes back.
        if let Some(call) = call.filter(|_| !halts.is_empty()) {
            for kind in [CALL, SPEAKER, PARTICIPANT, TRACKS] {
                halts.resume(&format!("{kind} {call}"));
            }
        }
        // The request for a call waits, because another gateway may bring that back.
        let is_final = call.is_none() && !self.is_handed_over;
        let ends =
            |one: &mut Recording| one.recorder == *sid || one.subject.participant() == Some(sid);
        let ended: Vec<_> = running.extract_if(.., ends).collect();
        if !ended.is_empty() {
            self.recordings.forget_keys_if_idle();
        }
        for recording in ended {
            if recording.is_requested && is_final {
                self.end_recording(&recording.name);
                self.revision += 1;
            }
        }
    }

    /// Keeps the request of a recorder that leaves because its process stops.
    pub(super) fn interrupt_recording(&mut self, recorder: &ParticipantSid) {
        self.recordings
            .running
            .retain(|one| one.recorder != *recorder);
    }

    /// The stop outlives a request, because a caller may yet bring an older state of the room.
    fn end_recording(&mut self, name: &str) {
        self.recordings.requests.retain(|kept| *kept.name != *name);
        self.add_halt(name, Halt::Stopped);
    }

    fn add_halt(&mut self, name: &str, halt: Halt) {
        if self.recordings.halts.len() >= HaltedRecordings::PRUNE_LEN {
            let subjects = self.known_subjects.iter();
            let requests = self.recordings.requests.iter();
            let present: BTreeSet<_> = subjects
                .filter_map(|subject| self.lasting_name(subject))
                .chain(requests.map(|kept| kept.name.to_string()))
                .chain(self.lasting_name(&Subject::Room))
                .chain([KEYS.to_owned()])
                .collect();
            self.recordings.halts.retain(|name| present.contains(name));
        }
        self.recordings.halts.add(name, halt);
    }

    fn resume_call(&mut self, index: usize) {
        if !self.has_paused_recording(index) {
            self.set_halt_of_call(index, Halt::Paused, false);
        }
    }

    pub(super) fn set_halt_of_call(&mut self, index: usize, halt: Halt, is_set: bool) {
        let call = &mut self.participants[index];
        if call.has_halt(halt) != is_set {
            call.set_halt(halt, is_set);
            call.mark_changed();
            self.announce_change(index);
        }
    }

    /// The failover copy of each call contains the saved room. The version of the call's participant tells whether that copy
    /// has a change, so it must increase.
    fn note_recordings_changed(&mut self) {
        self.revision += 1;
        for index in self.calls_where(|_| true) {
            self.participants[index].mark_changed();
        }
    }

    /// Whether the subject's call has this halt. For a subject that is no call: whether all people in the room are such calls.
    fn has_halted_calls(&self, subject: &Subject, halt: Halt) -> bool {
        if let Some(call) = self.call_of(subject) {
            return call.has_halt(halt);
        }
        let people = self.participants.iter().filter(|one| !one.is_dependent());
        let mut halts = people.map(|one| one.has_halt(halt)).peekable();
        halts.peek().is_some() && halts.all(|has_halt| has_halt)
    }

    fn call_of(&self, subject: &Subject) -> Option<&Participant> {
        let participant = &self.participants[self.position(subject.participant()?)?];
        participant.call_id().map(|_| participant)
    }

    fn calls_of(&self, recording: &Recording) -> Vec<usize> {
        self.calls_where(|call| recording.is_about(call.sid()))
    }

    /// Positions among the participants.
    fn calls_where(&self, is_meant: impl Fn(&Participant) -> bool) -> Vec<usize> {
        let all = self.participants.iter().enumerate();
        all.filter(|(_, one)| one.call_id().is_some() && is_meant(one))
            .map(|(index, _)| index)
            .collect()
    }
}

/// Recordings that continue in another instance of the room.
impl Room {
    /// Takes the requests and halts of another instance, which one of its callers has brought.
    pub fn inherit_recordings(&mut self, former: &SavedRoom) {
        let has_any = !former.recordings.is_empty() || !former.halted_recordings.is_empty();
        if self.sid != former.sid && has_any {
            self.merge_recordings(former);
            self.revision += 1;
        }
    }

    /// The requests that are to be repeated now.
    #[must_use]
    pub fn waiting_requests(&self) -> Vec<RecordingRequest> {
        let waiting = self.recordings.waiting();
        waiting.map(|kept| kept.request.clone()).collect()
    }

    /// Whether [`Self::give_up_requests`] must run about once a second.
    #[must_use]
    pub fn has_waiting_request(&self) -> bool {
        self.recordings.waiting().next().is_some()
    }

    /// Forgets the requests that have waited for [`ARRIVAL_TIMEOUT`]. Returns the calls that now lack a recording.
    pub fn give_up_requests(&mut self, now: Instant) -> Vec<ParticipantSid> {
        let Recordings {
            running, requests, ..
        } = &mut self.recordings;
        let is_overdue = |kept: &mut KeptRequest| {
            !has_name(running, &kept.name)
                && *kept.waiting_since.get_or_insert(now) + ARRIVAL_TIMEOUT <= now
        };
        let overdue: Vec<_> = requests.extract_if(.., is_overdue).collect();
        self.revision += u64::from(!overdue.is_empty());
        let is_concerned = |one: &&Participant| {
            one.call_id()
                .is_some_and(|call| overdue.iter().any(|kept| kept.request.concerns(call)))
        };
        let calls = self.participants.iter().filter(is_concerned);
        calls.map(|one| one.sid().clone()).collect()
    }

    pub(super) fn save_requests(&self) -> Vec<RecordingRequest> {
        let requests = self.recordings.requests.iter();
        requests.map(|kept| kept.request.clone()).collect()
    }

    /// Includes the halts of calls, because release 0.4.0 does not read their attributes.
    pub(super) fn save_halts(&self) -> HaltedRecordings {
        let mut halts = self.recordings.halts.clone();
        for participant in &self.participants {
            for halt in [Halt::Paused, Halt::Stopped] {
                if participant.has_halt(halt)
                    && let Some(call) = participant.call_id()
                {
                    halts.add(&format!("{CALL} {call}"), halt);
                    halts.add(&format!("{SPEAKER} {call}"), halt);
                }
            }
        }
        halts
    }

    pub(super) fn merge_recordings(&mut self, saved: &SavedRoom) {
        let recordings = &mut self.recordings;
        recordings.halts.merge(&saved.halted_recordings);
        for request in &saved.recordings {
            let mut known = recordings.requests.iter();
            if known.all(|kept| kept.request.id != request.id) {
                recordings.keep(request.clone());
            }
        }
        let Recordings {
            requests, halts, ..
        } = recordings;
        requests.retain(|kept| halts.get(&kept.name) != Some(Halt::Stopped));
        for index in 0..self.participants.len() {
            self.pass_halts_to_call(index);
        }
    }

    /// The inverse of [`Self::save_halts`], for one participant. A call also joins a pause by keys.
    pub(super) fn pass_halts_to_call(&mut self, index: usize) {
        let halts = &mut self.recordings.halts;
        let participant = &mut self.participants[index];
        let call = participant.call_id().filter(|_| !halts.is_empty());
        let Some(names) = call.map(|call| [CALL, SPEAKER].map(|kind| format!("{kind} {call}")))
        else {
            return;
        };
        if halts.get(KEYS).is_some() {
            participant.set_halt(Halt::Paused, true);
        }
        for name in names {
            if let Some(halt) = halts.get(&name) {
                halts.remove(&name);
                participant.set_halt(halt, true);
            }
        }
    }
}
