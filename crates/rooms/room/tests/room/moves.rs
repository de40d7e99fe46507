//! Rooms that change their node.

use tandem_model::{
    AgentDispatch, DispatchId, JobId, Residency, RoomConfig, RoomSid, Timestamp, WorkerId,
};
use tandem_room::{
    ARRIVAL_TIMEOUT, Assignment, Departure, Dispatch, JobKind, JobProgress, JobRecord, JoinError,
    Lifecycle, Room, SavedRoom,
};

use crate::support::{Observed, TIMEOUTS, audio, phone, sid, web};

/// A room for two, with the caller 1 and the client 2.
fn full_room() -> Observed {
    let config = RoomConfig {
        max_participants: 2,
        ..RoomConfig::default()
    };
    let mut room = Observed::new("r", &config);
    room.change(Room::observe);
    room.join(phone(1), vec![audio(1)]).expect("joined");
    room.join(web(2), vec![audio(2)]).expect("joined");
    room.change(|room| room.set_connected(&sid(2)));
    room.lifecycle.clear();
    room
}

fn hand_over(old: &mut Observed) -> Observed {
    old.room.set_handed_over(true);
    let saved = old.room.save(Residency::ANYWHERE);
    let mut new = Observed::new("r", &saved.config);
    new.room.adopt(&saved, old.room.followers(), true, new.now);
    new.change(Room::observe);
    old.change(Room::delete);
    new
}

fn dispatch(id: u128) -> Dispatch {
    Dispatch {
        id: DispatchId::from_random(id),
        agent: AgentDispatch::default(),
        created_at: Timestamp::default(),
    }
}

/// Gives the room the job `AJ_1`, whose first agent is running.
fn start_job(room: &mut Room) {
    room.add_dispatch(dispatch(1)).expect("the first");
    room.keep_job(JobRecord {
        id: JobId::try_new("AJ_1").expect("an id"),
        room: room.sid().clone(),
        dispatch: dispatch(1).id,
        kind: JobKind::Room,
        participant: None,
        progress: JobProgress::Started,
        assignment: Some(Assignment {
            number: 1,
            room: RoomSid::try_new("RM_0").expect("an id"),
            identity: "agent".into(),
            worker: WorkerId::from_random(1),
            region: None,
        }),
        has_dialled: false,
    });
}

#[test]
fn planned_move_shows_only_new_tracks_of_clients() {
    let mut old = full_room();
    let mut new = hand_over(&mut old);
    assert!(matches!(&old.lifecycle[..], [Lifecycle::Unpublished(one, _)] if one.sid == sid(2)));
    new.join(phone(1), vec![audio(1)]).expect("its place");
    new.join(web(2), vec![audio(3)]).expect("its place");
    new.change(|room| room.set_connected(&sid(2)));
    assert!(matches!(&new.lifecycle[..], [Lifecycle::Published(one, _)] if one.sid == sid(2)));

    new.leave(&sid(1));
    assert!(matches!(
        new.lifecycle[1..],
        [Lifecycle::Unpublished(..), Lifecycle::Left(..)]
    ));
}

#[test]
fn places_are_kept_until_the_timeout() {
    let mut room = hand_over(&mut full_room());
    assert_eq!(
        room.join(phone(3), vec![]),
        Err(JoinError::Full { most: 2 })
    );
    room.wait(TIMEOUTS.departure);
    assert!(!room.has_ended && room.lifecycle.is_empty());
    room.wait(ARRIVAL_TIMEOUT);
    let is_lost = |event: &&Lifecycle| matches!(event, Lifecycle::Left(_, Departure::Lost));
    assert_eq!(room.lifecycle.iter().filter(is_lost).count(), 2);
    room.wait(TIMEOUTS.departure);
    assert!(room.has_ended);
}

#[test]
fn caller_that_is_taken_over_keeps_its_place_beside_an_agent() {
    let mut room = full_room();
    start_job(&mut room.room);
    let now = room.now;
    room.change(|room| room.leave(&sid(1), Departure::Rejoining, now));
    let caller = phone(1);
    let kept = room
        .room
        .expected_sid(&caller.identity, caller.kind, &caller.attributes);
    assert_eq!(kept, Some(&sid(1)));
    room.join(caller, vec![audio(1)]).expect("its place");
    assert_eq!(room.lifecycle, []);
}

#[test]
fn successor_admits_only_the_agent_of_its_job() {
    let mut lost = full_room();
    start_job(&mut lost.room);
    let saved = SavedRoom {
        sid: RoomSid::try_new("RM_0").expect("an id"),
        ..lost.room.save(Residency::ANYWHERE)
    };
    let mut room = Observed::new("r", &saved.config).room;
    // A newcomer has opened the room, and has requested the same agent.
    room.add_dispatch(dispatch(2)).expect("the first");
    assert!(!room.admits_agent("AJ_1", 1, "RM_0"));
    room.inherit(&saved);
    assert_eq!(room.snapshot().dispatches, saved.dispatches);
    assert!(room.admits_agent("AJ_1", 1, "RM_0"));
    for (job, number, assigned_in) in [
        ("AJ_2", 1, "RM_0"),
        ("AJ_1", 2, "RM_0"),
        ("AJ_1", 1, "RM_9"),
    ] {
        assert!(!room.admits_agent(job, number, assigned_in));
    }

    room.remove_dispatch(dispatch(1).id.as_str());
    room.inherit(&saved);
    assert!(
        !room.admits_agent("AJ_1", 1, "RM_0"),
        "a late caller brings nothing back"
    );
}
