//! Bots behind a WebSocket, which have a leg like a phone and serve callers like an agent.

use tandem_model::{DispatchId, RoomConfig, Timestamp};
use tandem_room::{Notification, ParticipantKind, Profile, RemovalReason};

use super::support::{Observed, TIMEOUTS, audio, phone, sid};

const CALLER: usize = 1;
const STREAM: usize = 2;

/// A room for one person, with a caller that waits and a stream.
fn attended() -> Observed {
    let config = RoomConfig {
        max_participants: 1,
        ..RoomConfig::default()
    };
    let mut room = Observed::new("r", &config);
    let mut caller = phone(CALLER);
    caller
        .attributes
        .insert("tandem.wait.timeout".into(), "10s".into());
    assert_eq!(room.join(caller, vec![audio(CALLER)]), Ok(false));
    let stream = Profile {
        kind: ParticipantKind::Stream,
        name: "desk".into(),
        ..phone(STREAM)
    };
    room.join(stream, vec![audio(STREAM)]).expect("joined");
    room
}

fn notifications_of(room: &mut Observed, id: usize) -> Vec<Notification> {
    let all = room.notifications().into_iter();
    all.filter_map(|(to, one)| (to == sid(id)).then_some(one))
        .collect()
}

#[test]
fn stream_attends_to_a_caller_as_its_agent() {
    let mut room = attended();
    assert_eq!(
        notifications_of(&mut room, CALLER),
        [Notification::Agent("desk".into()), Notification::Heard]
    );
    room.leave(&sid(STREAM));
    assert_eq!(
        notifications_of(&mut room, CALLER),
        [Notification::Unattended]
    );
}

#[test]
fn stream_keeps_no_room_alive() {
    let mut room = attended();
    room.leave(&sid(CALLER));
    room.wait(TIMEOUTS.departure);
    assert!(room.has_ended);
}

#[test]
fn fallback_removes_the_stream() {
    let mut room = attended();
    room.notifications();
    let id = DispatchId::try_new("AD_1").expect("an id");
    room.change(|room| room.replace_agents(Some("other"), id, Timestamp::default()));
    assert!(matches!(
        notifications_of(&mut room, STREAM)[..],
        [Notification::Removed {
            reason: RemovalReason::ParticipantRemoved,
            ..
        }]
    ));
    assert_eq!(room.room.participant_count(), 1);
}
