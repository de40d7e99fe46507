use ReasonCode::{AnsweredElsewhere, Busy, GatewaysAway, NoAnswer, NotRegistered, Removed};

use super::ForkInput::{Answered, Cancelled, Connected, Failed, Idle, Placed};
use super::ForkOutput::{Connect, End, Place, Report};
use super::*;

/// A step is its number. A branch and its error are the name of the callee.
type Phones = Fork<u8, &'static str, &'static str>;
type Output = ForkOutput<u8, &'static str, &'static str>;

#[test]
fn first_answer_is_reported_before_the_others_end() {
    let mut fork = ringing(2, &["ann", "bob", "cat"]);
    check(&mut fork, Failed(Busy, "ann"), &[]);
    check(&mut fork, Answered("bob"), &[Connect("bob")]);
    let losers = End(vec!["ann", "cat"], AnsweredElsewhere);
    check(&mut fork, Connected("bob"), &[Report(Ok("bob")), losers]);
    check(&mut fork, Idle, &[]);
    assert!(fork.is_over());
}

#[test]
fn simultaneous_answers_have_one_winner() {
    let mut fork = ringing(1, &["ann", "bob"]);
    check(&mut fork, Answered("ann"), &[Connect("ann")]);
    let losers = End(vec!["bob"], AnsweredElsewhere);
    check(&mut fork, Connected("ann"), &[Report(Ok("ann")), losers]);
    check(&mut fork, Answered("bob"), &[]);
}

#[test]
fn others_ring_on_if_an_answer_cannot_be_connected() {
    let mut fork = ringing(1, &["ann", "bob"]);
    check(&mut fork, Answered("ann"), &[Connect("ann")]);
    check(&mut fork, Answered("bob"), &[Connect("bob")]);
    let losers = End(vec!["ann"], AnsweredElsewhere);
    check(&mut fork, Connected("bob"), &[Report(Ok("bob")), losers]);
}

#[test]
fn answer_that_cannot_be_connected_is_no_missing_phone() {
    let reason = ReasonCode::OtherPartyHangup;
    let mut fork = ringing(1, &["ann"]);
    check(&mut fork, Answered("ann"), &[Connect("ann")]);
    check(&mut fork, Idle, &[End(vec!["ann"], reason)]);
    check(&mut fork, Idle, &[Report(Err((reason, None)))]);
}

#[test]
fn branch_placed_after_the_answer_is_ended() {
    let mut fork = ringing(1, &["ann"]);
    check(&mut fork, Answered("ann"), &[Connect("ann")]);
    let losers = End(vec![], AnsweredElsewhere);
    check(&mut fork, Connected("ann"), &[Report(Ok("ann")), losers]);
    check(
        &mut fork,
        Placed("bob"),
        &[End(vec!["bob"], AnsweredElsewhere)],
    );
}

#[test]
fn next_step_begins_when_the_last_has_ended() {
    let mut fork = ringing(3, &[]);
    check(&mut fork, Idle, &[End(vec![], NotRegistered)]);
    check(&mut fork, Idle, &[Place(2)]);
    check(&mut fork, Placed("ann"), &[]);
    check(&mut fork, Failed(NoAnswer, "ann"), &[]);
    check(&mut fork, Idle, &[End(vec!["ann"], NoAnswer)]);
    check(&mut fork, Idle, &[Place(3)]);
    check(&mut fork, Placed("bob"), &[]);
    check(&mut fork, Answered("bob"), &[Connect("bob")]);
}

#[test]
fn forwarding_phone_stays_until_its_target_has_answered() {
    let mut fork = ringing(1, &["ann"]);
    check(&mut fork, Placed("target"), &[]);
    check(&mut fork, Answered("target"), &[Connect("target")]);
    let losers = End(vec!["ann"], AnsweredElsewhere);
    check(
        &mut fork,
        Connected("target"),
        &[Report(Ok("target")), losers],
    );
}

#[test]
fn answer_after_a_cancel_is_not_connected() {
    let reason = ReasonCode::Cancelled;
    let mut fork = ringing(2, &["ann"]);
    check(&mut fork, Cancelled(reason), &[End(vec!["ann"], reason)]);
    check(&mut fork, Answered("ann"), &[]);
    check(&mut fork, Placed("bob"), &[End(vec!["bob"], reason)]);
    check(&mut fork, Failed(Busy, "bob"), &[]);
    check(&mut fork, Idle, &[Report(Err((reason, None)))]);
    assert!(fork.is_over());
}

#[test]
fn removed_lead_stops_all_branches_and_steps() {
    for reason in [
        Removed,
        ReasonCode::RoomDeleted,
        ReasonCode::OtherPartyHangup,
    ] {
        let mut fork = ringing(2, &["lead", "ann", "bob"]);
        check(&mut fork, Failed(NoAnswer, "ann"), &[]);
        let all = End(vec!["lead", "ann", "bob"], reason);
        check(&mut fork, Failed(reason, "lead"), &[all]);
        check(&mut fork, Idle, &[Report(Err((reason, Some("lead"))))]);
    }
}

#[test]
fn most_informative_failure_is_reported() {
    for (first, second, expected) in [
        (NoAnswer, Busy, (NoAnswer, Some("ann"))),
        (Busy, NoAnswer, (NoAnswer, Some("bob"))),
        (Busy, GatewaysAway, (Busy, Some("ann"))),
        (GatewaysAway, NotRegistered, (GatewaysAway, Some("ann"))),
        (Busy, Busy, (Busy, Some("bob"))),
    ] {
        let mut fork = ringing(1, &[]);
        check(&mut fork, Failed(first, "ann"), &[]);
        check(&mut fork, Failed(second, "bob"), &[]);
        check(&mut fork, Idle, &[End(vec![], expected.0)]);
        check(&mut fork, Idle, &[Report(Err(expected))]);
    }
}

#[test]
fn ring_without_steps_is_not_registered() {
    let mut fork = Phones::new(Vec::new());
    assert_eq!(fork.poll_output(), Some(Report(Err((NotRegistered, None)))));
    assert!(fork.is_over());
}

/// A fork whose first step has placed these branches.
fn ringing(steps: u8, branches: &[&'static str]) -> Phones {
    let mut fork = Fork::new((1..=steps).collect());
    assert_eq!(fork.poll_output(), Some(Place(1)));
    for branch in branches {
        check(&mut fork, Placed(branch), &[]);
    }
    fork
}

#[track_caller]
fn check(fork: &mut Phones, input: ForkInput<&'static str, &'static str>, expected: &[Output]) {
    fork.handle(input);
    let outputs: Vec<_> = std::iter::from_fn(|| fork.poll_output()).collect();
    assert_eq!(outputs, expected);
}

#[test]
fn refusal_of_a_fallback_outranks_a_phone_that_has_rung() {
    for (failure, reported) in [
        (Busy, (Busy, Some("number"))),
        (GatewaysAway, (NoAnswer, Some("ann"))),
    ] {
        let mut fork = ringing(2, &[]);
        check(&mut fork, Failed(NoAnswer, "ann"), &[]);
        check(&mut fork, Idle, &[End(vec![], NoAnswer)]);
        check(&mut fork, Idle, &[Place(2)]);
        fork.mark_fallback();
        check(&mut fork, Failed(failure, "number"), &[]);
        check(&mut fork, Idle, &[End(vec![], reported.0)]);
        check(&mut fork, Idle, &[Report(Err(reported))]);
    }
}
