//! Conferences of TwiML.

use tandem_model::{ConferenceState, ConferenceStatus, RoomConfig, attribute};
use tandem_room::Profile;

use crate::support::{Observed, audio, phone, sid};

/// A room whose calls have joined with these roles, as participants 1, 2 and so on.
fn conference(roles: &[&str]) -> Observed {
    let mut room = Observed::new("r", &RoomConfig::default());
    for (id, role) in (1..).zip(roles) {
        let call = id.to_string();
        let attributes = [("sip.callID", &*call), (attribute::CONFERENCE, role)];
        let profile = Profile {
            attributes: attributes
                .map(|(name, value)| (name.into(), value.into()))
                .into(),
            ..phone(id)
        };
        room.join(profile, vec![audio(id)]).expect("joined");
    }
    room
}

fn statuses(room: &Observed) -> Vec<ConferenceStatus> {
    let participants = room.room.participants().into_iter();
    participants
        .filter_map(|one| ConferenceStatus::of(&one.attributes))
        .collect()
}

fn states(room: &Observed) -> Vec<ConferenceState> {
    statuses(room).iter().map(|status| status.state).collect()
}

#[test]
fn start_needs_two_calls_and_one_that_starts() {
    use ConferenceState::{Started, Waiting};

    assert_eq!(states(&conference(&["9 starts"])), [Waiting]);
    assert_eq!(states(&conference(&["9", "9"])), [Waiting; 2]);
    assert_eq!(states(&conference(&["9", "9", "9 starts"])), [Started; 3]);
}

#[test]
fn lowest_limit_applies() {
    use ConferenceState::{Full, Started};

    let room = conference(&["2 starts", "9", "9"]);

    assert_eq!(states(&room), [Started, Started, Full]);
}

#[test]
fn only_a_call_with_that_role_ends_the_conference() {
    let mut room = conference(&["9 starts", "9 ends", "9"]);

    room.leave(&sid(1));
    assert_eq!(states(&room), [ConferenceState::Started; 2]);
    room.leave(&sid(2));
    assert_eq!(states(&room), [ConferenceState::Ended]);
}

#[test]
fn pause_passes_to_the_next_call_that_records() {
    let mut room = conference(&["9 starts can-record", "9", "9 can-record"]);
    let paused = [(attribute::RECORDING_PAUSED, "true")];
    let changed = room.change(|room| room.set_attributes(&sid(1), &paused));
    changed.expect("a participant");

    room.leave(&sid(1));
    let is_paused = |id| {
        let attributes = room.room.attributes(&sid(id)).expect("a participant");
        attributes.contains_key(attribute::RECORDING_PAUSED)
    };
    assert_eq!([2, 3].map(is_paused), [false, true]);
}

#[test]
fn duties_pass_to_one_remaining_call() {
    let duties = |room: &Observed| {
        let statuses = statuses(room).into_iter();
        Vec::from_iter(statuses.map(|status| (status.is_reporter, status.is_recorder)))
    };
    let mut room = conference(&["9 starts can-report can-record"; 3]);

    assert_eq!(
        duties(&room),
        [(true, true), (false, false), (false, false)]
    );
    room.leave(&sid(1));
    assert_eq!(duties(&room), [(true, true), (false, false)]);
}
