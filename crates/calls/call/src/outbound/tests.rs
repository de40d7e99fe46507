use tandem_model::attribute;

use super::*;

fn config(sends_dtmf: bool) -> OutboundConfig {
    OutboundConfig {
        ringing_timeout: Duration::from_secs(30),
        max_duration: Duration::from_secs(60),
        sends_dtmf,
    }
}

fn outputs(call: &mut OutboundCall) -> Vec<Output> {
    std::iter::from_fn(|| call.poll_output()).collect()
}

/// A call after these inputs, and its outputs.
fn after(sends_dtmf: bool, inputs: &[Input]) -> (OutboundCall, Vec<Output>) {
    let now = Instant::now();
    let mut call = OutboundCall::new(config(sends_dtmf), now);
    assert_eq!(outputs(&mut call), [Output::Enter]);
    let mut asked = Vec::new();
    for input in inputs {
        call.handle_input(input.clone(), now);
        asked.extend(outputs(&mut call));
    }
    (call, asked)
}

const ENTERED: Input = Input::Entered { heard: false };

#[test]
fn statuses_of_answered_call() {
    use CallStatus::{Active, Hangup, Ringing};
    let (call, asked) = after(
        false,
        &[
            ENTERED,
            Input::Ringing,
            Input::Ringing,
            Input::EarlyMedia,
            Input::Answered,
            Input::Bye,
            Input::Bye,
        ],
    );
    let expected = [
        Output::Invite,
        Output::Status(Ringing),
        Output::StartEarly,
        Output::Start,
        Output::Status(Active),
        Output::Status(Hangup),
        Output::Release(ReasonCode::CalleeHangup),
    ];
    assert_eq!(asked, expected);
    assert_eq!(call.poll_timeout(), None);
}

#[test]
fn dtmf_is_sent_before_active() {
    let (_, asked) = after(true, &[ENTERED, Input::Answered, Input::DtmfSent]);
    let expected = [
        Output::Invite,
        Output::Start,
        Output::Status(CallStatus::Automation),
        Output::SendDtmf,
        Output::Status(CallStatus::Active),
    ];
    assert_eq!(asked, expected);
}

#[test]
fn hangup_in_each_state() {
    let gone = Input::HangupRequested(ReasonCode::Removed);
    let over = Output::Release(ReasonCode::Removed);
    let (_, asked) = after(false, std::slice::from_ref(&gone));
    assert_eq!(asked, std::slice::from_ref(&over));
    let (_, asked) = after(false, &[ENTERED, gone.clone()]);
    assert_eq!(
        asked,
        [
            Output::Invite,
            Output::Cancel(ReasonCode::Removed),
            over.clone()
        ]
    );
    let (_, asked) = after(false, &[ENTERED, Input::Answered, gone]);
    let expected = [
        Output::Status(CallStatus::Hangup),
        Output::Hangup(ReasonCode::Removed),
        over,
    ];
    assert_eq!(asked[3..], expected);
}

#[test]
fn unusable_answer_ends_with_bye() {
    let reason = ReasonCode::NoCommonCrypto;
    let (_, asked) = after(false, &[ENTERED, Input::UnusableAnswer(reason)]);
    assert_eq!(
        asked[2..],
        [Output::Hangup(reason), Output::Release(reason)]
    );
}

#[test]
fn late_events_are_ignored() {
    let busy = Input::Refused(ReasonCode::Busy);
    let (_, asked) = after(false, &[ENTERED, busy, Input::Answered, Input::Bye]);
    let expected = [Output::Invite, Output::Release(ReasonCode::Busy)];
    assert_eq!(asked, expected);
}

#[test]
fn no_answer_and_max_duration() {
    let (mut call, _) = after(false, &[ENTERED, Input::Ringing]);
    let due = call.poll_timeout().expect("it gives up");
    call.handle_timeout(due - Duration::from_millis(1));
    assert_eq!(outputs(&mut call), []);
    call.handle_timeout(due);
    let reason = ReasonCode::NoAnswer;
    assert_eq!(
        outputs(&mut call),
        [Output::Cancel(reason), Output::Release(reason)]
    );

    let (mut call, _) = after(false, &[ENTERED, Input::Answered]);
    call.handle_timeout(call.poll_timeout().expect("it ends"));
    assert_eq!(
        outputs(&mut call).last(),
        Some(&Output::Release(ReasonCode::MaxDuration))
    );
}

#[test]
fn status_is_repeated_after_move() {
    let (_, asked) = after(false, &[ENTERED, Input::Ringing, ENTERED]);
    let ringing = Output::Status(CallStatus::Ringing);
    assert_eq!(asked, [Output::Invite, ringing.clone(), ringing]);
}

#[test]
fn unsettled_standby_is_hung_up() {
    let now = Instant::now();
    let mut call = OutboundCall::new(config(false), now).with_role(Some(BranchRole::Standby), now);
    call.handle_input(Input::EarlyMedia, now);
    call.handle_input(Input::Answered, now);
    assert_eq!(outputs(&mut call), [Output::Invite, Output::ReportOutcome]);
    call.handle_timeout(now + SETTLEMENT_TIMEOUT);
    assert!(outputs(&mut call).contains(&Output::Hangup(ReasonCode::AskerGone)));
}

#[test]
fn refused_lead_stays_until_settled() {
    let now = Instant::now();
    let mut call = OutboundCall::new(config(false), now).with_role(Some(BranchRole::Lead), now);
    call.handle_input(ENTERED, now);
    call.handle_input(Input::Refused(ReasonCode::Busy), now);
    assert_eq!(
        outputs(&mut call),
        [Output::Enter, Output::Invite, Output::ReportOutcome]
    );
    call.handle_input(Input::HangupRequested(ReasonCode::AnsweredElsewhere), now);
    assert_eq!(outputs(&mut call), [Output::Release(ReasonCode::Busy)]);
}

#[test]
fn callee_without_an_agent_follows_the_wait_policy() {
    let (mut call, _) = after(false, &[]);
    let now = Instant::now();
    let timeout = Duration::from_secs(5);
    call.set_wait_policy(&WaitPolicy {
        timeout: Some(timeout),
        ..WaitPolicy::default()
    });
    for input in [ENTERED, Input::Heard, Input::Answered] {
        call.handle_input(input, now);
    }
    assert!(!outputs(&mut call).contains(&Output::BeginWait));
    call.handle_input(Input::Unattended, now);
    assert_eq!(outputs(&mut call), [Output::BeginWait]);
    assert_eq!(call.poll_timeout(), Some(now + timeout));
    call.handle_timeout(now + timeout);
    assert!(outputs(&mut call).contains(&Output::Hangup(ReasonCode::WaitTimeout)));
}

/// The outputs of an answered callee with these attributes, after its agent has left and `inputs` have followed.
fn after_agent(attributes: &[(&str, &str)], inputs: &[Input]) -> Vec<Output> {
    let (mut call, _) = after(false, &[]);
    let attributes = attributes
        .iter()
        .map(|(name, value)| ((*name).into(), (*value).into()))
        .collect();
    if let Some(policy) = WaitPolicy::of(&attributes).expect("a policy") {
        call.set_wait_policy(&policy);
    }
    let now = Instant::now();
    for input in [ENTERED, Input::Heard, Input::Answered, Input::Unattended] {
        call.handle_input(input, now);
    }
    outputs(&mut call);
    for input in inputs {
        call.handle_input(input.clone(), now);
    }
    outputs(&mut call)
}

#[test]
fn abandoned_callee_is_hung_up_unless_it_has_a_reason_to_wait() {
    use ReasonCode::{AgentFailed, NoAgentWorker};
    let music = (attribute::WAIT_MUSIC, "default");
    let timeout = (attribute::WAIT_TIMEOUT, "10s");
    for (attributes, reason, is_hung_up) in [
        (vec![], AgentFailed, true),
        (vec![], NoAgentWorker, true),
        (vec![music], AgentFailed, true),
        (vec![music], NoAgentWorker, false),
        (vec![timeout], AgentFailed, false),
        (vec![timeout], NoAgentWorker, false),
    ] {
        let asked = after_agent(&attributes, &[Input::Abandoned(reason)]);
        let has_bye = asked.contains(&Output::Hangup(reason));
        assert_eq!(has_bye, is_hung_up, "{attributes:?} {reason}");
    }
    let in_script = [Input::SuspendWait(true), Input::Abandoned(AgentFailed)];
    assert_eq!(after_agent(&[], &in_script), []);
}

#[test]
fn abandoned_callee_turns_to_a_fallback_without_a_timeout() {
    let policy = [
        (attribute::WAIT_SILENCE, "15s"),
        (attribute::WAIT_FALLBACK, "room:desk"),
    ];
    let asked = after_agent(&policy, &[Input::Abandoned(ReasonCode::AgentFailed)]);
    assert_eq!(asked, [Output::FallBack]);
}
