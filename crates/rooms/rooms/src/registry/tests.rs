use tandem_model::ProjectLimits;
use tandem_rtp_io::{LegId, MixId};

use super::*;
use crate::{ParticipantChange, ParticipantKind, ParticipantSink, Replaces, RoomEvent};

/// Records the calls to the media engine and the events of participants, in order.
#[derive(Default)]
struct Recorder(Mutex<Vec<String>>);

impl Recorder {
    fn note(&self, line: String) {
        self.0.lock().expect("no test panics here").push(line);
    }

    fn taken(&self) -> Vec<String> {
        std::mem::take(&mut *self.0.lock().expect("no test panics here"))
    }
}

impl Bridge for Recorder {
    fn join(&self, leg: LegId, _: MixId) {
        self.note(format!("join {}", leg.0));
    }
    fn leave(&self, leg: LegId) {
        self.note(format!("leave {}", leg.0));
    }
    fn echo(&self, leg: LegId) {
        self.note(format!("echo {}", leg.0));
    }
    fn mute(&self, leg: LegId, is_muted: bool) {
        self.note(format!("mute {} {is_muted}", leg.0));
    }
}

impl ParticipantSink for Recorder {
    fn room_event(&self, event: RoomEvent) {
        self.note(format!("{event:?}"));
    }
}

fn registry() -> (Rooms, Arc<Recorder>) {
    let recorder = Arc::new(Recorder::default());
    let bridge: Arc<dyn Bridge> = recorder.clone();
    (Rooms::new(bridge, RoomDefaults::default()), recorder)
}

fn name(text: &str) -> RoomName {
    RoomName::try_new(text).expect("a room's name")
}

fn caller(room: &str, identity: &str, leg: u64, sink: &Arc<Recorder>) -> Join {
    Join {
        room: name(room),
        identity: identity.into(),
        name: "".into(),
        metadata: "".into(),
        attributes: Attributes::new(),
        kind: ParticipantKind::Sip,
        leg: Some(LegId(leg)),
        client: None,
        room_config: None,
        former_room: None,
        restrictions: crate::Restrictions::default(),
        residency: Residency::ANYWHERE,
        replaces: Replaces::Anybody,
        sink: sink.clone(),
        at: Timestamp::default(),
    }
}

#[test]
fn second_caller_notifies_the_first() {
    let (rooms, notes) = registry();
    assert!(
        !rooms
            .join(caller("r", "a", 1, &notes))
            .expect("joined")
            .heard
    );
    assert_eq!(notes.taken(), ["join 1"]);
    assert!(
        rooms
            .join(caller("r", "b", 2, &notes))
            .expect("joined")
            .heard
    );
    assert_eq!(notes.taken(), ["join 2", "Heard"]);
    rooms.join(caller("r", "c", 3, &notes)).expect("joined");
    assert_eq!(
        notes.taken(),
        ["join 3"],
        "only the first joiner causes an event"
    );
}

#[test]
fn report_has_what_is_heard_now() {
    let (rooms, notes) = registry();
    let report = |handle| {
        rooms.report_heard(handle, |heard| {
            notes.room_event(RoomEvent::of_attendance(heard))
        });
        notes.taken().pop().expect("a report")
    };
    let first = rooms.join(caller("r", "a", 1, &notes)).expect("joined");
    assert_eq!(report(&first.handle), "Unattended");
    let second = rooms.join(caller("r", "b", 2, &notes)).expect("joined");
    assert_eq!(report(&first.handle), "Heard", "newer than its join");
    rooms.leave(&first.handle);
    assert_eq!(report(&first.handle), "Unattended");
    rooms.leave(&second.handle);
    assert_eq!(report(&second.handle), "Unattended", "the room has ended");
}

#[test]
fn room_ends_with_the_last_caller() {
    let (rooms, notes) = registry();
    let one = rooms.join(caller("r", "a", 1, &notes)).expect("joined");
    let two = rooms.join(caller("r", "b", 2, &notes)).expect("joined");
    assert_eq!(rooms.list_rooms(ProjectId::DEFAULT, &[])[0].participants, 2);
    rooms.leave(&one.handle);
    rooms.leave(&one.handle);
    assert_eq!(rooms.list_participants(&name("r")).len(), 1);
    rooms.leave(&two.handle);
    assert_eq!(rooms.list_rooms(ProjectId::DEFAULT, &[]), []);
    assert_eq!(rooms.counts(), (0, 0));
}

#[test]
fn duplicate_identity_replaces_the_participant() {
    let (rooms, notes) = registry();
    let old = rooms.join(caller("r", "a", 1, &notes)).expect("joined");
    rooms.join(caller("r", "a", 2, &notes)).expect("joined");
    assert_eq!(
        notes.taken(),
        ["join 1", "leave 1", "Removed(DuplicateIdentity)", "join 2"]
    );
    rooms.leave(&old.handle);
    assert_eq!(
        rooms.list_participants(&name("r")).len(),
        1,
        "a late leave does not affect the new participant"
    );
}

#[test]
fn moved_caller_keeps_its_leg() {
    let (rooms, notes) = registry();
    let old = rooms.join(caller("old", "a", 1, &notes)).expect("joined");
    rooms.join(caller("old", "b", 2, &notes)).expect("joined");
    rooms.join(caller("new", "a", 1, &notes)).expect("joined");
    assert_eq!(notes.taken(), ["join 1", "join 2", "Heard", "join 1"]);
    rooms.leave_with_leg(&old.handle);
    rooms.delete_room(&name("old")).expect("exists");
    assert_eq!(notes.taken(), ["leave 2", "Removed(RoomDeleted)"]);
}

#[test]
fn echo_room_returns_own_audio() {
    let (rooms, notes) = registry();
    assert!(
        rooms
            .join(caller("echo", "a", 1, &notes))
            .expect("joined")
            .heard
    );
    assert_eq!(notes.taken(), ["echo 1"]);
    rooms.join(caller("echo", "a", 2, &notes)).expect("joined");
    assert_eq!(notes.taken(), ["echo 2"]);
    let removed_all = rooms.remove_participant(&name("echo"), "a");
    assert_eq!(removed_all, Ok(()));
    let removed = "Removed(ParticipantRemoved)";
    let left = ["leave 1", "leave 2"];
    assert_eq!(notes.taken(), [left[0], removed, left[1], removed]);
    assert_eq!(rooms.counts(), (0, 0));
}

#[test]
fn continued_call_whose_agent_has_dialled_gets_no_automatic_agent() {
    let (rooms, notes) = registry();
    let mut continued = caller("continued", "a", 1, &notes);
    continued
        .attributes
        .insert(tandem_model::attribute::AGENT_DIALLED.into(), "true".into());
    rooms.join(continued).expect("joined");
    rooms.join(caller("new", "b", 2, &notes)).expect("joined");

    let dispatches = |room| rooms.snapshot(&name(room)).expect("a room").dispatches;
    assert_eq!(dispatches("continued").len(), 0);
    assert_eq!(dispatches("new").len(), 1);
}

#[test]
fn created_room_enforces_limit_and_timeout() {
    let (rooms, notes) = registry();
    let config = RoomConfig {
        max_participants: 1,
        ..RoomConfig::default()
    };
    rooms
        .create_room(&name("r"), &config, Timestamp::default())
        .expect("created");
    let handle = rooms
        .join(caller("r", "a", 1, &notes))
        .expect("joined")
        .handle;
    assert_eq!(
        rooms.join(caller("r", "b", 2, &notes)),
        Err(JoinError::Full { most: 1 })
    );
    rooms.leave(&handle);
    let now = Instant::now();
    rooms.reap(now);
    assert_eq!(
        rooms.list_rooms(ProjectId::DEFAULT, &["r", "other"]).len(),
        1,
        "the room stays for 20 s"
    );
    rooms.reap(now + Duration::from_secs(21));
    assert_eq!(rooms.list_rooms(ProjectId::DEFAULT, &[]), []);
}

#[test]
fn removed_participants_are_notified() {
    let (rooms, notes) = registry();
    rooms.join(caller("r", "a", 1, &notes)).expect("joined");
    rooms.join(caller("r", "b", 2, &notes)).expect("joined");
    notes.taken();
    rooms.remove_participant(&name("r"), "a").expect("exists");
    assert_eq!(notes.taken(), ["leave 1", "Removed(ParticipantRemoved)"]);
    assert_eq!(
        rooms.remove_participant(&name("r"), "a"),
        Err(UnknownParticipant)
    );
    rooms.delete_room(&name("r")).expect("exists");
    assert_eq!(notes.taken(), ["leave 2", "Removed(RoomDeleted)"]);
    assert_eq!(rooms.delete_room(&name("r")), Err(NoSuchRoom));
}

#[test]
fn attributes_merge_and_empty_values_delete() {
    let (rooms, notes) = registry();
    let handle = rooms
        .join(caller("r", "a", 1, &notes))
        .expect("joined")
        .handle;
    rooms.set_attributes(&handle, &[("sip.callStatus", "ringing"), ("x", "1")]);
    rooms.set_attributes(&handle, &[("sip.callStatus", "active"), ("x", "")]);
    let info = rooms.participant(&name("r"), "a").expect("exists");
    assert_eq!(info.version, 3);
    assert_eq!(info.attributes.len(), 1);
    assert_eq!(
        info.attributes.get("sip.callStatus").map(|value| &**value),
        Some("active")
    );
}

#[test]
fn held_caller_is_never_heard_during_a_move() {
    let (rooms, notes) = registry();
    let join_held = |room| {
        let mut join = caller(room, "a", 1, &notes);
        join.attributes.insert("tandem.hold".into(), "true".into());
        rooms.join(join).expect("joined").handle
    };
    let old = join_held("old");
    rooms.hand_over_leg(&old, &join_held("new"));
    let commands = notes.taken();
    assert!(commands.contains(&"mute 1 true".to_owned()), "{commands:?}");
    assert!(
        !commands.contains(&"mute 1 false".to_owned()),
        "{commands:?}"
    );
}

#[test]
fn caller_replaces_only_one_of_the_same_origin() {
    let (rooms, notes) = registry();
    let join = |leg: u64, origin: &str| {
        let mut join = caller("r", "a", leg, &notes);
        join.attributes
            .insert("sip.callID".into(), leg.to_string().into());
        join.replaces = Replaces::SameOrigin(origin.into());
        rooms.join(join).map(drop)
    };
    assert_eq!(join(1, "carrier"), Ok(()));
    assert_eq!(join(2, "stranger"), Err(JoinError::IdentityTaken));
    assert_eq!(join(3, "carrier"), Ok(()));
}

#[test]
fn metadata_limit_binds_every_way_in() {
    let (rooms, notes) = registry();
    rooms.set_limits(|_| {
        Some(ProjectLimits {
            metadata_megabytes: 1,
            ..ProjectLimits::default()
        })
    });
    let limit = MetadataLimit { megabytes: 1 };
    let [full, desk] =
        ["full", "desk"].map(|room| name(room).in_project(ProjectId::from_random(1)));
    let text = "a".repeat(1 << 20);
    let config = RoomConfig {
        metadata: text.as_str().into(),
        ..RoomConfig::default()
    };
    let create = |room: &RoomName| {
        rooms
            .create_room(room, &config, Timestamp::default())
            .map(drop)
    };
    assert_eq!([create(&full), create(&desk)], [Ok(()), Err(limit)]);
    assert_eq!(
        create(&name("full").in_project(ProjectId::from_random(2))),
        Ok(())
    );

    let small = Join {
        room: desk.clone(),
        ..caller("desk", "a", 1, &notes)
    };
    let opening = Join {
        room_config: Some(Box::new(config.clone())),
        ..small.clone()
    };
    let large = Join {
        metadata: text.as_str().into(),
        ..small.clone()
    };
    assert_eq!(rooms.join(opening), Err(limit.into()));
    assert_eq!(rooms.join(large.clone()), Err(limit.into()));
    let handle = rooms.join(small).expect("an ordinary call fits").handle;

    let attributes = [("notes".to_owned(), "a".repeat(10_000))].into();
    let change = ParticipantChange {
        name: "",
        metadata: "",
        attributes: &attributes,
    };
    assert_eq!(rooms.update_participant(&handle, change), Err(limit));
    assert_eq!(rooms.set_room_metadata(&desk, "a"), Err(limit.into()));

    rooms.delete_room(&full).expect("deleted");
    assert_eq!(rooms.update_participant(&handle, change), Ok(()));
    let mut emergency = large.clone();
    for (name, value) in [("sip.accountID", "a"), ("sip.ruleID", "built-in:emergency")] {
        emergency.attributes.insert(name.into(), value.into());
    }
    assert!(rooms.join(emergency).is_ok());
    let continued = Join {
        former_room: rooms.saved(&desk),
        ..large
    };
    assert!(rooms.join(continued).is_ok());
}
