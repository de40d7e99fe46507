//! Calls that end together, also when one of them vanishes.

use std::time::Duration;

use tandem_model::{RoomConfig, attribute};
use tandem_room::{BRIDGE_TIMEOUT, Departure, Profile};

use crate::support::{Observed, audio, phone, sid};

const SECOND: Duration = Duration::from_secs(1);

fn leg(id: usize, call: &str) -> Profile {
    let attributes = [("sip.callID", call), (attribute::BRIDGE_ID, "b")];
    Profile {
        attributes: attributes
            .map(|(name, value)| (name.into(), value.into()))
            .into(),
        ..phone(id)
    }
}

fn room_with(legs: impl IntoIterator<Item = Profile>) -> Observed {
    let mut room = Observed::new("r", &RoomConfig::default());
    for (id, leg) in (1..).zip(legs) {
        room.join(leg, vec![audio(id)]).expect("joined");
    }
    room
}

fn conversation() -> Observed {
    room_with([leg(1, "caller"), leg(2, "callee")])
}

fn lose_callee(room: &mut Observed) {
    let now = room.now;
    room.change(|room| room.leave(&sid(2), Departure::Rejoining, now));
}

fn has_caller(room: &Observed) -> bool {
    room.room.identity(&sid(1)).is_some()
}

#[test]
fn call_ends_when_its_other_party_stays_away() {
    let mut room = conversation();
    lose_callee(&mut room);
    room.wait(BRIDGE_TIMEOUT - SECOND);
    assert!(has_caller(&room) && room.room.has_broken_bridge());
    room.wait(SECOND);
    assert!(!has_caller(&room));
}

#[test]
fn other_party_that_returns_restarts_the_timeout() {
    let mut room = conversation();
    lose_callee(&mut room);
    room.wait(BRIDGE_TIMEOUT - SECOND);
    room.join(leg(3, "callee"), vec![audio(3)]).expect("joined");
    assert!(!room.room.has_broken_bridge());
    room.leave(&sid(3));
    room.wait(BRIDGE_TIMEOUT - SECOND);
    assert!(has_caller(&room));
}

#[test]
fn resumed_call_misses_its_other_party_in_a_new_room() {
    let attributes = conversation().room.attributes(&sid(1)).cloned();
    let attributes = attributes.expect("a participant");
    assert_eq!(&*attributes[attribute::BRIDGED_CALL_ID], "callee");
    let mut room = room_with([Profile {
        attributes,
        ..phone(1)
    }]);
    room.wait(SECOND);
    room.wait(BRIDGE_TIMEOUT);
    assert!(!has_caller(&room));
}

#[test]
fn wait_goes_on_in_a_new_room() {
    let mut former = conversation();
    lose_callee(&mut former);
    former.wait(SECOND);
    former.wait(20 * SECOND);
    let attributes = former.room.attributes(&sid(1)).cloned();
    let mut room = room_with([Profile {
        attributes: attributes.expect("a participant"),
        ..phone(1)
    }]);
    room.wait(SECOND);
    room.wait(BRIDGE_TIMEOUT - 22 * SECOND);
    assert!(has_caller(&room));
    room.wait(2 * SECOND);
    assert!(!has_caller(&room));
}

#[test]
fn call_that_never_had_another_party_stays() {
    let room = room_with([leg(1, "caller")]);
    assert!(!room.room.has_broken_bridge());
}

#[test]
fn call_stays_after_its_other_party_has_moved_on_purpose() {
    let mut room = conversation();
    room.change(|room| room.set_attributes(&sid(2), &[(attribute::BRIDGED_CALL_ID, "")]))
        .expect("known");
    room.leave(&sid(2));
    room.wait(BRIDGE_TIMEOUT);
    assert!(has_caller(&room));
}

#[test]
fn call_that_has_ended_outside_ends_its_bridge_at_once() {
    for has_left in [false, true] {
        let mut room = conversation();
        if has_left {
            lose_callee(&mut room);
        }
        let now = room.now;
        assert!(!room.change(|room| room.leave_bridge("another", "stranger", now)));
        assert!(room.change(|room| room.leave_bridge("b", "callee", now)));
        assert!(!has_caller(&room));
    }
}

#[test]
fn bridge_is_left_again_after_a_failed_transfer_target() {
    let mut target = leg(2, "target");
    target
        .attributes
        .insert(attribute::REFERRER_CALL_ID.into(), "referrer".into());
    let mut room = room_with([leg(1, "caller"), target]);
    let now = room.now;
    assert!(!room.change(|room| room.leave_bridge("b", "referrer", now)));
    lose_callee(&mut room);
    assert!(room.change(|room| room.leave_bridge("b", "referrer", now)));
    assert!(!has_caller(&room));
}

fn hang_up_callee(room: &mut Observed) {
    room.change(|room| room.set_attributes(&sid(2), &[(attribute::BRIDGE_ID, "")]))
        .expect("known");
    room.leave(&sid(2));
}

#[test]
fn resumed_call_learns_that_its_other_party_has_ended() {
    let mut room = conversation();
    let attributes = room.room.attributes(&sid(1)).cloned();
    hang_up_callee(&mut room);
    let resumed = Profile {
        attributes: attributes.expect("a participant"),
        ..phone(3)
    };
    room.join(resumed, vec![audio(3)]).expect("joined");
    room.wait(SECOND);
    assert_eq!(room.room.participant_count(), 0);
}

#[test]
fn call_that_outlasts_its_bridge_is_told_until_it_leaves_that() {
    let mut caller = leg(1, "caller");
    caller
        .attributes
        .insert("sip.outlastsBridge".into(), "true".into());
    let mut room = room_with([caller, leg(2, "callee")]);
    hang_up_callee(&mut room);
    room.wait(SECOND);
    assert!(has_caller(&room) && room.room.has_broken_bridge());
    room.change(|room| room.set_attributes(&sid(1), &[(attribute::BRIDGE_ID, "")]))
        .expect("known");
    assert!(!room.room.has_broken_bridge());
}

/// A callee that rings in the room, and joins its bridge with the answer.
fn ringing_callee() -> Profile {
    let mut callee = leg(2, "callee");
    callee.attributes.remove(attribute::BRIDGE_ID);
    callee
        .attributes
        .insert(attribute::BRIDGED_CALL_ID.into(), "caller".into());
    callee
}

fn set(room: &mut Observed, id: usize, changes: &[(&str, &str)]) {
    room.change(|room| room.set_attributes(&sid(id), changes))
        .expect("known");
}

/// Returns whether the callee is still in the room.
fn answer(room: &mut Observed) -> bool {
    let changes = [
        (attribute::EARLY_MEDIA_FOR, ""),
        (attribute::BRIDGE_ID, "b"),
    ];
    set(room, 2, &changes);
    has_callee(room)
}

fn has_callee(room: &Observed) -> bool {
    room.room.identity(&sid(2)).is_some()
}

#[test]
fn callee_that_answers_in_a_new_room_waits_for_its_caller() {
    for does_caller_follow in [true, false] {
        let mut room = room_with([ringing_callee()]);
        assert!(answer(&mut room));
        room.wait(SECOND);
        room.wait(BRIDGE_TIMEOUT - SECOND);
        assert!(has_callee(&room));
        if does_caller_follow {
            room.join(leg(3, "caller"), vec![audio(3)]).expect("joined");
        }
        room.wait(SECOND);
        assert_eq!(has_callee(&room), does_caller_follow);
    }
}

#[test]
fn callee_that_answers_after_its_caller_has_ended_is_hung_up() {
    let mut room = room_with([leg(1, "caller"), ringing_callee()]);
    set(&mut room, 1, &[(attribute::BRIDGE_ID, "")]);
    room.leave(&sid(1));
    assert!(!answer(&mut room));

    let mut room = room_with([ringing_callee()]);
    let now = room.now;
    room.change(|room| room.leave_bridge("b", "caller", now));
    assert!(!answer(&mut room));
}

#[test]
fn callee_that_answers_after_its_caller_has_dialled_another_is_hung_up() {
    let mut room = room_with([leg(1, "caller"), ringing_callee()]);
    set(&mut room, 1, &[(attribute::BRIDGE_ID, "next")]);
    assert!(!answer(&mut room));
}

#[test]
fn end_of_an_earlier_dial_is_not_that_of_its_caller() {
    let mut room = room_with([leg(1, "caller"), ringing_callee()]);
    set(&mut room, 1, &[(attribute::BRIDGE_ID, "")]);
    set(&mut room, 1, &[(attribute::BRIDGE_ID, "b")]);
    let now = room.now;
    room.change(|room| room.leave(&sid(1), Departure::Rejoining, now));
    assert!(answer(&mut room));
}

#[test]
fn transferred_party_ends_if_its_target_is_lost_after_the_referrer_has_left() {
    let mut target = leg(2, "target");
    target
        .attributes
        .insert(attribute::REFERRER_CALL_ID.into(), "referrer".into());
    let mut room = room_with([leg(1, "caller"), target, leg(3, "referrer")]);
    set(&mut room, 3, &[(attribute::BRIDGED_CALL_ID, "")]);
    room.leave(&sid(3));
    room.wait(BRIDGE_TIMEOUT);
    assert!(has_caller(&room));
    lose_callee(&mut room);
    room.wait(BRIDGE_TIMEOUT);
    assert!(!has_caller(&room));
}
