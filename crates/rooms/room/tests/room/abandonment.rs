//! A phone that is alone, and whose agent is not coming.

use std::time::Duration;

use tandem_model::{
    AgentDispatch, DispatchId, JobId, ReasonCode, Residency, RoomConfig, RoomSid, Timestamp,
    WorkerId, attribute,
};
use tandem_room::{
    Assignment, Dispatch, FAILED_AGENT_TIMEOUT, JobKind, JobProgress, JobRecord, NO_WORKER_TIMEOUT,
    Notification, Profile,
};

use crate::support::{Observed, audio, phone, sid, web};

const SECOND: Duration = Duration::from_secs(1);
/// Longer than any timeout.
const MINUTE: Duration = Duration::from_secs(60);

fn room_with_phone(status: &str) -> Observed {
    let mut room = Observed::new("r", &RoomConfig::default());
    let callee = Profile {
        attributes: [(attribute::CALL_STATUS.into(), status.into())].into(),
        ..phone(1)
    };
    room.join(callee, vec![audio(1)]).expect("joined");
    room
}

fn request_agent(room: &mut Observed, number: u128, name: &str, restart_policy: i32) {
    let dispatch = Dispatch {
        id: DispatchId::try_new(format!("AD_{number}")).expect("an id"),
        agent: AgentDispatch {
            agent_name: name.into(),
            restart_policy,
            ..AgentDispatch::default()
        },
        created_at: Timestamp::default(),
    };
    room.room.add_dispatch(dispatch).expect("added");
}

fn job(number: u128, progress: JobProgress) -> JobRecord {
    let room = RoomSid::try_new("RM_1").expect("an id");
    JobRecord {
        id: JobId::try_new(format!("AJ_{number}")).expect("an id"),
        room: room.clone(),
        dispatch: DispatchId::try_new(format!("AD_{number}")).expect("an id"),
        kind: JobKind::Room,
        participant: None,
        progress,
        assignment: Some(Assignment {
            number: 1,
            room,
            identity: "agent".into(),
            worker: WorkerId::from_random(1),
            region: None,
        }),
        has_dialled: false,
    }
}

fn add_job(room: &mut Observed, number: u128, progress: JobProgress) {
    request_agent(room, number, "dialler", 0);
    room.room.keep_job(job(number, progress));
}

/// Looks at the room each second, as its node does. Returns the first notice for the phone, and its delay.
fn first_notice(room: &mut Observed) -> Option<(ReasonCode, Duration)> {
    let began = room.now;
    while room.now <= began + MINUTE {
        if room.room.has_due_abandonment(room.now) {
            room.wait(Duration::ZERO);
        }
        for (participant, notification) in room.notifications() {
            if let Notification::Abandoned(reason) = notification {
                assert_eq!(participant, sid(1));
                return Some((reason, room.now - began));
            }
        }
        room.now += SECOND;
    }
    None
}

#[test]
fn notice_follows_from_the_jobs() {
    use JobProgress::{Failed, Leaving, Started, Succeeded, Waiting};
    let failed = Some((ReasonCode::AgentFailed, FAILED_AGENT_TIMEOUT));
    let unserved = Some((ReasonCode::NoAgentWorker, NO_WORKER_TIMEOUT));
    for (jobs, notice) in [
        (vec![], None),
        (vec![Started], None),
        (vec![Succeeded], None),
        (vec![Failed], failed),
        (vec![Failed, Succeeded], failed),
        (vec![Failed, Started], None),
        (vec![Failed, Leaving], None),
        (vec![Waiting], unserved),
        (vec![Failed, Waiting], unserved),
    ] {
        let mut room = room_with_phone("active");
        for (number, progress) in (1..).zip(&jobs) {
            add_job(&mut room, number, *progress);
        }
        assert_eq!(first_notice(&mut room), notice, "{jobs:?}");
        let again = first_notice(&mut room);
        assert_eq!(again.is_some(), notice.is_some(), "{jobs:?}");
    }
}

#[test]
fn later_agent_that_finishes_makes_up_for_a_failed_one() {
    let mut room = room_with_phone("active");
    add_job(&mut room, 1, JobProgress::Failed);
    let finished = job(2, JobProgress::Succeeded);
    let later = Dispatch {
        id: finished.dispatch.clone(),
        agent: AgentDispatch::default(),
        created_at: Timestamp { unix_nanos: 1 },
    };
    room.room.add_dispatch(later).expect("added");
    room.room.keep_job(finished);
    assert_eq!(first_notice(&mut room), None);
}

#[test]
fn job_that_no_worker_has_taken_counts_only_for_a_named_agent() {
    for (name, is_told) in [("dialler", true), ("", false)] {
        let mut room = room_with_phone("active");
        request_agent(&mut room, 1, name, 0);
        room.room.keep_job(JobRecord {
            assignment: None,
            ..job(1, JobProgress::Waiting)
        });
        assert_eq!(first_notice(&mut room).is_some(), is_told, "{name:?}");
    }
}

#[test]
fn phone_with_company_is_told_only_after_that_has_left() {
    for company in [phone(2), web(2)] {
        let mut room = room_with_phone("active");
        add_job(&mut room, 1, JobProgress::Failed);
        room.wait(SECOND);
        room.join(company, Vec::new()).expect("joined");
        assert_eq!(first_notice(&mut room), None);
        room.leave(&sid(2));
        assert_eq!(
            first_notice(&mut room),
            Some((ReasonCode::AgentFailed, FAILED_AGENT_TIMEOUT))
        );
    }
}

#[test]
fn hidden_listener_is_no_company() {
    let mut room = room_with_phone("active");
    add_job(&mut room, 1, JobProgress::Failed);
    let mut supervisor = web(2);
    supervisor.permissions.is_hidden = true;
    room.join(supervisor, Vec::new()).expect("joined");
    assert!(first_notice(&mut room).is_some());
}

#[test]
fn ringing_phone_is_not_told() {
    let mut room = room_with_phone("ringing");
    add_job(&mut room, 1, JobProgress::Waiting);
    assert_eq!(first_notice(&mut room), None);
}

#[test]
fn failure_outlasts_the_node_of_the_room() {
    let mut failed = room_with_phone("active");
    add_job(&mut failed, 1, JobProgress::Failed);
    // The next instance does not request this agent, because the lost node may have started it.
    let mut unassigned = room_with_phone("active");
    request_agent(&mut unassigned, 1, "dialler", Dispatch::RESTART_NEVER);
    for former in [failed, unassigned] {
        let mut saved = former.room.save(Residency::ANYWHERE);
        saved.sid = RoomSid::try_new("RM_0").expect("an id");
        let mut room = room_with_phone("active");
        room.room.inherit(&saved);
        let (reason, delay) = first_notice(&mut room).expect("a notice");
        assert_eq!(reason, ReasonCode::AgentFailed);
        assert!(delay > FAILED_AGENT_TIMEOUT, "others may be on their way");
    }
}
