//! Calls whose agent has failed for good, or whose requester has gone.

use std::time::{Duration, Instant};

use tandem_call_log::CallFilter;
use tandem_model::{AgentDispatch, DispatchId, EndCause, JobId, ReasonCode, RoomName, attribute};
use tandem_outbound::{Originate as _, Settlement};
use tandem_rooms::{Dispatch, JobKind, JobProgress, JobRecord};
use tandem_test_kit::until;

use crate::dialogs::bench::{Bench, SDP, ScriptedDialog};
use crate::dialogs::details::{in_eu, place, place_with};

/// Lets the agent of the only call fail, and a minute pass in its room.
fn fail_agent(bench: &Bench) {
    let name: RoomName = until("the call is active", || {
        let room = bench.plane.calls().list(CallFilter::Live, 1).pop()?.room?;
        let phone = bench.rooms.list_participants(&room).pop()?;
        (&*phone.attributes["sip.callStatus"] == "active").then_some(room)
    });
    let dispatch = Dispatch {
        id: DispatchId::from_random(1),
        agent: AgentDispatch::default(),
        created_at: tandem_telemetry::now(),
    };
    let job = JobRecord {
        id: JobId::from_random(1),
        room: bench.rooms.snapshot(&name).expect("a room").info.sid,
        dispatch: dispatch.id.clone(),
        kind: JobKind::Room,
        participant: None,
        progress: JobProgress::Failed,
        assignment: None,
        has_dialled: true,
    };
    bench.rooms.add_dispatch(&name, dispatch).expect("added");
    bench.rooms.keep_job(&name, job);
    let now = Instant::now();
    bench.rooms.reap(now);
    bench.rooms.reap(now + Duration::from_secs(60));
}

fn answer(callee: &ScriptedDialog) {
    let lines = format!(
        "Contact: <sip:{}>\r\nContent-Type: application/sdp\r\n",
        callee.address()
    );
    callee.answer_as(&callee.expect_request("INVITE"), (200, "t1"), &lines, SDP);
    callee.expect_request("ACK");
}

/// A gateway that was paused still has the ring of a caller that another one has taken over.
#[test]
fn callee_in_a_bridge_outlasts_the_ring_of_a_former_gateway() {
    let bench = in_eu(Bench::new());
    let callee = ScriptedDialog::new(&bench);
    let bridge = [(attribute::BRIDGE_ID.into(), "b".into())].into();
    let call = place_with(&bench, &callee, "+4930123456", bridge);
    answer(&callee);

    for reason in [ReasonCode::AskerGone, ReasonCode::OtherPartyHangup] {
        let end = Settlement::End(reason, EndCause::default());
        bench.block_on(bench.originator.settle(&call, end));
    }

    assert!(callee.expect_bye().contains("other-party-hangup"));
}

#[test]
fn abandoned_callee_is_hung_up() {
    let bench = in_eu(Bench::new());
    let callee = ScriptedDialog::new(&bench);
    place(&bench, &callee, "+4930123456");
    answer(&callee);

    fail_agent(&bench);

    assert!(callee.expect_bye().contains("agent-failed"));
    assert_eq!(bench.ended().reason, Some(ReasonCode::AgentFailed));
}

#[test]
fn abandoned_caller_stays() {
    let bench = Bench::new();
    let mut caller = ScriptedDialog::new(&bench);
    caller.call("");

    fail_agent(&bench);

    bench.wait_until_handled();
    assert_eq!(caller.ask("UPDATE", 2, "", SDP).status(), 200);
}
