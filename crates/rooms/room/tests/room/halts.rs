//! Recordings that stay paused or stopped when their call enters another room, and requests that outlive their node.

use tandem_model::{Attributes, Residency, RoomConfig, RoomSid, Sealed};
use tandem_room::{
    ARRIVAL_TIMEOUT, Departure, Halt, ParticipantKind, Profile, RecorderState, RecordingRequest,
    Room, SavedRoom, Subject,
};

use crate::support::{Observed, audio, phone, sid};

const RECORDER: usize = 8;
const OTHER_RECORDER: usize = 9;

fn empty_room() -> Room {
    Observed::new("r", &RoomConfig::default()).room
}

fn recorded(call: &str) -> Attributes {
    [
        ("sip.callID", call),
        ("sip.callStatus", "active"),
        ("sip.recording", "true"),
    ]
    .map(|(name, value)| (name.into(), value.into()))
    .into()
}

fn enter(room: &mut Room, id: usize, attributes: Attributes) {
    let caller = Profile {
        attributes,
        ..phone(id)
    };
    room.join(caller, vec![audio(id)]).expect("joined");
}

fn room_with(id: usize, attributes: Attributes) -> Room {
    let mut room = empty_room();
    enter(&mut room, id, attributes);
    room
}

fn request() -> RecordingRequest {
    RecordingRequest {
        id: Box::default(),
        method: "StartEgress".into(),
        message: [].into(),
        key: Box::default(),
        call: None,
    }
}

fn record(room: &mut Room, id: usize, subject: Subject, request: Option<RecordingRequest>) {
    let recorder = Profile {
        kind: ParticipantKind::Egress,
        ..phone(id)
    };
    room.add_recording(sid(id), &recorder.identity, subject, request);
    room.join(recorder, Vec::new()).expect("joined");
}

fn attributes(room: &Room, id: usize) -> Attributes {
    room.attributes(&sid(id)).expect("a participant").clone()
}

fn state(room: &Room, id: usize) -> RecorderState {
    room.recorder_state(&sid(id)).expect("a recorder")
}

fn lost(room: &Room) -> SavedRoom {
    SavedRoom {
        sid: RoomSid::try_new("RM_0").expect("an id"),
        ..room.save(Residency::ANYWHERE)
    }
}

#[test]
fn pause_of_any_recording_holds_in_the_next_room() {
    for (subject, request) in [
        (Subject::Call(sid(1)), None),
        (Subject::Room, None),
        (Subject::Room, Some(request())),
        (Subject::Participant(sid(1)), Some(request())),
    ] {
        let mut first = room_with(1, recorded("a"));
        record(&mut first, RECORDER, subject, request);
        first.pause_recording(&sid(RECORDER));

        let mut next = room_with(2, recorded("b"));
        record(&mut next, OTHER_RECORDER, Subject::Call(sid(2)), None);
        enter(&mut next, 3, attributes(&first, 1));
        record(&mut next, RECORDER, Subject::Call(sid(3)), None);
        assert!(state(&next, RECORDER).is_paused);
        let other = state(&next, OTHER_RECORDER);
        assert_eq!((other.is_paused, other.left_out), (false, vec![sid(3)]));

        next.resume_recording(&sid(RECORDER));
        assert!(!state(&next, RECORDER).is_paused);
        assert_eq!(state(&next, OTHER_RECORDER).left_out, []);
    }
}

#[test]
fn call_is_paused_until_each_pause_has_ended() {
    let mut room = room_with(1, recorded("a"));
    record(&mut room, RECORDER, Subject::Call(sid(1)), None);
    record(&mut room, OTHER_RECORDER, Subject::Room, Some(request()));
    room.pause_recording(&sid(RECORDER));
    assert!(state(&room, OTHER_RECORDER).is_paused);
    room.pause_recording(&sid(OTHER_RECORDER));
    room.stop_recording(&sid(OTHER_RECORDER));
    // As its gateway does when a recording of its TwiML is resumed.
    let resumed = room.set_attributes(&sid(1), &[("sip.recordingPaused", "")]);
    resumed.expect("a participant");
    assert_eq!(attributes(&room, 1).len(), recorded("a").len() + 1);
    room.resume_recording(&sid(RECORDER));
    assert_eq!(attributes(&room, 1), recorded("a"));
}

#[test]
fn pause_of_a_call_outlasts_that_of_its_next_room_and_a_stop() {
    let mut paused = recorded("a");
    paused.insert("sip.recordingPaused".into(), "true".into());
    let mut room = room_with(1, paused);
    enter(&mut room, 2, recorded("b"));
    record(&mut room, RECORDER, Subject::Room, Some(request()));
    room.pause_recording(&sid(RECORDER));
    room.resume_recording(&sid(RECORDER));
    assert_eq!(state(&room, RECORDER).left_out, [sid(1)]);

    record(&mut room, OTHER_RECORDER, Subject::Call(sid(2)), None);
    room.pause_recording(&sid(RECORDER));
    room.stop_recording(&sid(RECORDER));
    assert!(state(&room, OTHER_RECORDER).is_paused);
}

#[test]
fn pause_by_keys_takes_in_newcomers_and_ends_for_all() {
    let mut first = room_with(1, recorded("a"));
    record(&mut first, RECORDER, Subject::Call(sid(1)), None);
    first.pause_by_keys();

    let mut room = empty_room();
    room.inherit_recordings(&lost(&first));
    enter(&mut room, 2, attributes(&first, 1));
    enter(&mut room, 3, recorded("b"));
    record(&mut room, RECORDER, Subject::Call(sid(2)), None);
    record(&mut room, OTHER_RECORDER, Subject::Call(sid(3)), None);
    assert!(state(&room, OTHER_RECORDER).is_paused);
    room.resume_recording(&sid(RECORDER));
    let other = state(&room, OTHER_RECORDER);
    assert_eq!((other.is_paused, other.left_out), (false, Vec::new()));
}

#[test]
fn stop_holds_in_a_room_that_records_itself() {
    let mut first = room_with(1, recorded("a"));
    record(&mut first, RECORDER, Subject::Call(sid(1)), None);
    record(&mut first, OTHER_RECORDER, Subject::Room, None);
    first.stop_recording(&sid(RECORDER));
    assert_eq!(first.recorder_state(&sid(RECORDER)), None);
    assert_eq!(state(&first, OTHER_RECORDER).left_out, []);

    let config = RoomConfig {
        egress: Some(Sealed::new(vec![1])),
        ..RoomConfig::default()
    };
    let mut next = Observed::new("r", &config).room;
    enter(&mut next, 2, attributes(&first, 1));
    assert_eq!(next.take_new_subjects(), []);
    enter(&mut next, 3, recorded("b"));
    assert!(next.take_new_subjects().contains(&Subject::Room));
    record(&mut next, RECORDER, Subject::Room, None);
    assert_eq!(state(&next, RECORDER).left_out, [sid(2)]);
    record(&mut next, OTHER_RECORDER, Subject::Room, Some(request()));
    assert_eq!(state(&next, OTHER_RECORDER).left_out, []);
}

#[test]
fn call_that_requests_a_recording_anew_gets_one() {
    let mut room = room_with(1, recorded("a"));
    let subject = Subject::Call(sid(1));
    let is_new_after = |room: &mut Room, value| {
        let changed = room.set_attributes(&sid(1), &[("sip.recording", value)]);
        changed.expect("a participant");
        room.take_new_subjects().contains(&subject)
    };
    assert!(is_new_after(&mut room, "true"));
    record(&mut room, RECORDER, subject.clone(), None);
    room.stop_recording(&sid(RECORDER));
    assert!(!is_new_after(&mut room, "true"));
    assert!(!is_new_after(&mut room, ""));
    assert!(is_new_after(&mut room, "true"));
}

/// Release 0.4.0 has only these names, and no attributes.
#[test]
fn halts_of_calls_are_saved_by_name_too() {
    for (halt, attribute) in [
        (Halt::Paused, "sip.recordingPaused"),
        (Halt::Stopped, "sip.recordingStopped"),
    ] {
        let mut halted = recorded("a");
        halted.insert(attribute.into(), "true".into());
        let saved = lost(&room_with(1, halted.clone()));
        let names = Vec::from_iter(saved.halted_recordings.with(halt));
        assert_eq!(names, ["call a", "speaker a"]);

        let mut room = empty_room();
        room.inherit_recordings(&saved);
        enter(&mut room, 2, recorded("a"));
        enter(&mut room, 3, recorded("next"));
        assert_eq!(attributes(&room, 2), halted);
        assert_eq!(attributes(&room, 3), recorded("next"));
    }
}

#[test]
fn request_continues_once_and_no_outdated_copy_restarts_it() {
    let mut first = room_with(1, recorded("a"));
    record(&mut first, RECORDER, Subject::Room, Some(request()));
    first.pause_recording(&sid(RECORDER));
    let saved = lost(&first);

    let mut room = empty_room();
    room.inherit_recordings(&saved);
    room.inherit_recordings(&saved);
    let [waiting] = room.waiting_requests().try_into().expect("one request");
    record(&mut room, OTHER_RECORDER, Subject::Room, Some(waiting));
    assert!(state(&room, OTHER_RECORDER).is_paused);
    room.inherit_recordings(&saved);
    assert!(!room.has_waiting_request());
    room.stop_recording(&sid(OTHER_RECORDER));
    room.inherit_recordings(&saved);
    assert!(!room.has_waiting_request());
}

#[test]
fn request_outlives_only_the_shutdown_of_its_recorder() {
    for (reason, kept) in [(Departure::Shutdown, 1), (Departure::Left, 0)] {
        let Observed { mut room, now, .. } = Observed::new("r", &RoomConfig::default());
        enter(&mut room, 1, recorded("a"));
        record(&mut room, RECORDER, Subject::Room, Some(request()));
        room.leave(&sid(RECORDER), reason, now);
        assert_eq!(lost(&room).recordings.len(), kept);
    }
}

#[test]
fn call_learns_of_a_request_that_is_given_up() {
    let Observed { mut room, now, .. } = Observed::new("r", &RoomConfig::default());
    let mut first = room_with(1, recorded("a"));
    let subject = Subject::Participant(sid(1));
    record(&mut first, RECORDER, subject, Some(request()));
    room.inherit_recordings(&lost(&first));
    enter(&mut room, 2, recorded("a"));
    enter(&mut room, 3, recorded("b"));
    assert_eq!(room.give_up_requests(now), []);
    assert_eq!(room.give_up_requests(now + ARRIVAL_TIMEOUT), [sid(2)]);
    assert!(!room.has_waiting_request());
}
