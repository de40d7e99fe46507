//! The state of the other calls, as each call is told it.

use tandem_model::{OtherParty, ParticipantSid, RoomConfig, attribute};
use tandem_room::Notification;

use crate::support::{Observed, audio, phone, sid, web};

fn two_phones() -> Observed {
    let mut room = Observed::new("r", &RoomConfig::default());
    for id in [1, 2] {
        room.join(phone(id), vec![audio(id)]).expect("joined");
    }
    room
}

fn set(room: &mut Observed, id: usize, name: &str, value: &str) {
    room.change(|room| room.set_attributes(&sid(id), &[(name, value)]))
        .expect("known");
}

fn told(room: &mut Observed) -> Vec<(ParticipantSid, OtherParty)> {
    let state = |(sid, notification)| {
        let Notification::OtherParty(state) = notification else {
            return None;
        };
        Some((sid, state))
    };
    room.notifications().into_iter().filter_map(state).collect()
}

#[test]
fn hold_counts_while_nobody_else_is_audible() {
    let mut room = two_phones();
    set(&mut room, 2, attribute::PEER_HOLD, "true");
    assert_eq!(told(&mut room), [(sid(1), OtherParty::Holding)]);
    room.join(web(3), vec![audio(3)]).expect("joined");
    assert_eq!(told(&mut room), [(sid(1), OtherParty::Normal)]);
    room.leave(&sid(3));
    assert_eq!(told(&mut room), [(sid(1), OtherParty::Holding)]);
    room.leave(&sid(2));
    assert_eq!(told(&mut room), [(sid(1), OtherParty::Normal)]);
}

#[test]
fn only_the_callee_of_a_bridge_starts_early_media() {
    let mut room = two_phones();
    room.join(web(3), vec![]).expect("joined");
    set(&mut room, 1, attribute::BRIDGE_ID, "b");
    set(&mut room, 3, attribute::EARLY_MEDIA_FOR, "b");
    set(&mut room, 2, attribute::EARLY_MEDIA_FOR, "another");
    assert_eq!(told(&mut room), []);
    set(&mut room, 2, attribute::EARLY_MEDIA_FOR, "b");
    assert_eq!(told(&mut room), [(sid(1), OtherParty::EarlyMedia)]);
}

#[test]
fn callee_that_answers_after_its_caller_has_left_is_removed() {
    for has_left in [false, true] {
        let mut room = two_phones();
        set(&mut room, 1, attribute::CALL_ID, "caller");
        set(&mut room, 1, attribute::BRIDGE_ID, "b");
        set(&mut room, 2, attribute::BRIDGED_CALL_ID, "caller");
        if has_left {
            set(&mut room, 1, attribute::BRIDGE_ID, "");
            room.leave(&sid(1));
        }
        let answer = [
            (attribute::EARLY_MEDIA_FOR, ""),
            (attribute::BRIDGE_ID, "b"),
        ];
        room.change(|room| room.set_attributes(&sid(2), &answer))
            .expect("known");
        let mut notifications = room.notifications().into_iter();
        let is_removed = notifications.any(|(_, one)| matches!(one, Notification::Removed { .. }));
        assert_eq!(is_removed, has_left);
    }
}

#[test]
fn cause_reaches_the_other_party_before_its_removal() {
    let mut room = two_phones();
    set(&mut room, 1, attribute::BRIDGE_ID, "b");
    set(&mut room, 2, attribute::BRIDGE_ID, "b");
    set(&mut room, 2, attribute::Q850_CAUSE, "31");
    room.notifications();
    set(&mut room, 2, attribute::BRIDGE_ID, "");
    let cause = tandem_model::Q850Cause::new(31).expect("in range");
    let told = room.notifications();
    assert_eq!(told[0], (sid(1), Notification::OtherPartyCause(cause)));
    assert!(matches!(told[1].1, Notification::Removed { .. }));
}
