//! A call that moves to another room, while its former room still sends events.

use std::time::Duration;

use tandem_call_log::CallFilter;
use tandem_model::{Attributes, CallId, DispatchRuleSpec, ReasonCode, Residency, RoomName};
use tandem_outbound::{MoveRequest, Originate as _};
use tandem_rooms::ParticipantHandle;

use crate::dialogs::agent::join_agent;
use crate::dialogs::bench::{Bench, ScriptedDialog, rule};

/// Longer than the callers of [`bench_with_wait_policy`] wait for an agent.
const AFTER_WAIT: Duration = Duration::from_secs(11);

fn bench_with_wait_policy() -> Bench {
    let attributes = Attributes::from([("tandem.wait.timeout".into(), "10s".into())]);
    Bench::with_rule(DispatchRuleSpec {
        attributes: attributes.into(),
        ..rule()
    })
}

fn room(name: &str) -> RoomName {
    RoomName::try_new(name).expect("a name")
}

fn attend(bench: &Bench, name: &str) -> ParticipantHandle {
    let (_, agent) = join_agent(bench, room(name), "desk", Residency::ANYWHERE);
    agent
}

fn move_call(bench: &Bench, call: CallId, name: &str) {
    let request = MoveRequest {
        call,
        room: room(name),
        room_region: None,
        identity: "ann".into(),
        name: "".into(),
        metadata: "".into(),
        attributes: None,
    };
    let moved = bench.block_on(bench.originator.relocate(request));
    moved.expect("the call moves");
}

fn only_call(bench: &Bench) -> CallId {
    let mut calls = bench.plane.calls().list(CallFilter::Live, 1);
    calls.pop().expect("a live call").id
}

#[test]
fn late_event_of_the_former_room_begins_no_wait() {
    let bench = bench_with_wait_policy();
    let first_agent = attend(&bench, "meeting");
    attend(&bench, "next");
    let mut phone = ScriptedDialog::new(&bench);
    phone.call("");
    bench.wait_until_read();

    let late_events = bench.withhold_events(|| bench.rooms.leave(&first_agent));
    assert!(!late_events.is_empty(), "the room reports the agent's end");
    move_call(&bench, only_call(&bench), "next");
    for event in late_events {
        bench.commands.reply(event);
    }
    bench.wait_until_handled();
    bench.advance_clock(AFTER_WAIT);

    phone.ask("BYE", 2, "", "");
    assert_eq!(bench.ended().reason, Some(ReasonCode::CallerHangup));
}

#[test]
fn event_of_the_next_room_begins_a_wait() {
    let bench = bench_with_wait_policy();
    attend(&bench, "meeting");
    let second_agent = attend(&bench, "next");
    let mut phone = ScriptedDialog::new(&bench);
    phone.call("");
    bench.wait_until_read();

    move_call(&bench, only_call(&bench), "next");
    bench.rooms.leave(&second_agent);
    bench.wait_until_handled();
    bench.advance_clock(AFTER_WAIT);

    phone.answer(&phone.expect_request("BYE"), 200, "", "");
    assert_eq!(bench.ended().reason, Some(ReasonCode::WaitTimeout));
}
