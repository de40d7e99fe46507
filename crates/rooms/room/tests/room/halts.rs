//! Recordings that stay paused or stopped when their call joins again.

use tandem_model::{Residency, RoomConfig, RoomSid};
use tandem_room::{Halt, Profile, Room, SavedRoom, Subject};

use crate::support::{Observed, audio, phone, sid};

fn room_with(id: usize, call: &str) -> Observed {
    let mut room = Observed::new("r", &RoomConfig::default());
    let caller = Profile {
        identity: "caller".into(),
        attributes: [("sip.callID".into(), call.into())].into(),
        ..phone(id)
    };
    room.join(caller, vec![audio(id)]).expect("joined");
    room
}

fn lost_room(halts: &[Option<Halt>]) -> SavedRoom {
    let mut room = room_with(1, "first").room;
    for halt in halts {
        room.set_halt(&Subject::Call(sid(1)), *halt);
    }
    SavedRoom {
        sid: RoomSid::try_new("RM_0").expect("an id"),
        ..room.save(Residency::ANYWHERE)
    }
}

#[test]
fn halt_follows_its_call() {
    let paused = Some(Halt::Paused);
    let stopped = Some(Halt::Stopped);
    for (halts, call, expected) in [
        (&[paused][..], "first", paused),
        (&[paused, None], "first", None),
        (&[paused, stopped, None], "first", stopped),
        (&[stopped], "next", None),
    ] {
        let mut room = room_with(2, call).room;
        room.inherit_halts(&lost_room(halts));
        assert_eq!(room.halt_of(&Subject::Call(sid(2))), expected, "{halts:?}");
        assert_eq!(room.halt_of(&Subject::Room), None);
    }
}

#[test]
fn outdated_copy_restarts_no_recording() {
    let mut room = room_with(2, "first").room;
    room.inherit_halts(&lost_room(&[Some(Halt::Stopped)]));
    room.inherit_halts(&lost_room(&[Some(Halt::Paused)]));
    room.inherit_halts(&lost_room(&[]));
    assert_eq!(room.halt_of(&Subject::Call(sid(2))), Some(Halt::Stopped));
}

#[test]
fn call_that_requests_a_recording_anew_gets_one() {
    let mut room = room_with(1, "first").room;
    let subject = Subject::Call(sid(1));
    let request = |room: &mut Room, value| {
        let changed = room.set_attributes(&sid(1), &[("sip.recording", value)]);
        changed.expect("a participant");
    };
    request(&mut room, "true");
    room.set_halt(&subject, Some(Halt::Stopped));
    request(&mut room, "true");
    assert_eq!(room.halt_of(&subject), Some(Halt::Stopped));
    request(&mut room, "");
    request(&mut room, "true");
    assert_eq!(room.halt_of(&subject), None);
}
