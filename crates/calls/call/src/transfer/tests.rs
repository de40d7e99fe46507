use super::TransferOutcome::{Abandoned, CallEnded, CallGone, Completed, TimedOut, Unsubscribed};
use super::TransferOutput::{Finish, Hangup, Progress, StopRingback};
use super::*;

const TARGET: &str = "tel:+4930333444";
const TIMEOUT: Duration = Duration::from_secs(30);
const MOMENT: Duration = Duration::from_millis(1);

#[test]
fn one_outcome_per_transfer() {
    for (inputs, outcome) in [
        (vec![response(202), notify(100), last(200)], Completed),
        (vec![response(200), notify(200)], Completed),
        (
            vec![notify(100), response(202), last(486), last(200)],
            failed(486, true),
        ),
        (vec![response(202), notify(503)], failed(503, true)),
        (vec![response(603)], failed(603, false)),
        (vec![TransferInput::Unanswered], TimedOut),
        (vec![response(202), last(180)], Unsubscribed),
    ] {
        let (mut transfer, _) = after(&inputs);
        assert_eq!(outcomes(&mut transfer), [outcome], "{inputs:?}");
        assert_eq!(transfer.end(), None, "{inputs:?}");
    }
}

#[test]
fn notify_overtakes_the_response() {
    for (status, outcome) in [(200, Completed), (486, failed(486, false))] {
        let (mut transfer, _) = after(&[last(status), response(202)]);
        assert_eq!(
            outputs(&mut transfer),
            [StopRingback, Finish(outcome, vec![0])]
        );
    }
}

#[test]
fn hangup_is_a_success_only_after_the_acceptance() {
    for (inputs, outcome) in [
        (vec![], CallGone),
        (vec![notify(100)], CallGone),
        (vec![response(202)], CallEnded),
        (vec![response(202), notify(100)], CallEnded),
        (vec![response(202), TransferInput::Repeated], CallGone),
    ] {
        let (transfer, _) = after(&inputs);
        assert_eq!(transfer.end(), Some((outcome, vec![0])), "{inputs:?}");
    }
}

#[test]
fn hangup_while_the_target_rings_is_a_failure() {
    for (inputs, outcome) in [
        (vec![response(202), notify(180)], Abandoned),
        (vec![response(202), notify(100), notify(182)], Abandoned),
        (vec![notify(183), response(202)], Abandoned),
        (vec![notify(180)], Abandoned),
        (vec![response(202), notify(180), notify(100)], CallEnded),
        (
            vec![notify(180), TransferInput::Repeated, response(202)],
            CallEnded,
        ),
    ] {
        let (transfer, _) = after(&inputs);
        assert_eq!(transfer.end(), Some((outcome, vec![0])), "{inputs:?}");
    }
}

#[test]
fn resumed_transfer_keeps_its_progress() {
    for (status, outcome) in [(100, CallEnded), (180, Abandoned)] {
        let (mut transfer, now) = inherited(&[response(202), notify(status)]);
        transfer.handle_input(notify(status), now);
        assert_eq!(outputs(&mut transfer), []);
        assert_eq!(transfer.end(), Some((outcome, vec![0])));
    }
}

/// The transfer of a process that has had these inputs.
fn inherited(inputs: &[TransferInput]) -> (Transfer<usize>, Instant) {
    let (former, now) = after(inputs);
    let deadline = former.poll_timeout().expect("it is not over");
    let transfer = Transfer::inherited(TARGET.into(), 0, former.statuses(), deadline);
    (transfer, now)
}

#[test]
fn notify_stands_for_a_response_that_the_former_process_has_got() {
    let (transfer, _) = inherited(&[]);
    assert_eq!(transfer.end(), Some((CallGone, vec![0])));
    let (mut transfer, now) = inherited(&[]);
    transfer.handle_input(notify(100), now);
    assert_eq!(transfer.end(), Some((CallEnded, vec![0])));
}

#[test]
fn inherited_success_is_not_reported_again() {
    let (mut transfer, now) = inherited(&[response(202), last(200)]);
    transfer.handle_input(last(200), now);
    transfer.handle_timeout(now + BYE_TIMEOUT);
    assert_eq!(outputs(&mut transfer), [StopRingback, Hangup]);
}

#[test]
fn inherited_transfer_keeps_its_timeout_unless_the_outage_has_used_that_up() {
    for (outage, timeout) in [(MOMENT, TIMEOUT), (TIMEOUT, TIMEOUT + RESUMED_TIMEOUT)] {
        let (mut transfer, now) = inherited(&[response(202)]);
        transfer.resume(now + outage);
        assert_eq!(transfer.poll_timeout(), Some(now + timeout));
    }
}

#[test]
fn repeated_notify_is_reported_once() {
    use TransferProgress::{Accepted, Ringing, Trying};
    let (mut transfer, _) = after(&[
        response(202),
        notify(100),
        notify(100),
        notify(180),
        notify(183),
    ]);
    assert_eq!(
        outputs(&mut transfer),
        [Accepted, Trying, Ringing].map(Progress)
    );
}

#[test]
fn transferred_peer_that_stays_is_hung_up() {
    let (mut transfer, began) = after(&[last(200)]);
    outputs(&mut transfer);
    assert_eq!(transfer.poll_timeout(), Some(began + BYE_TIMEOUT));
    transfer.handle_timeout(began + BYE_TIMEOUT - MOMENT);
    assert!(!transfer.is_over());
    transfer.handle_timeout(began + BYE_TIMEOUT);
    assert_eq!(outputs(&mut transfer), [StopRingback, Hangup]);
    assert!(transfer.is_over());
}

#[test]
fn success_after_the_timeout_keeps_the_call() {
    let (mut transfer, began) = after(&[response(202)]);
    transfer.handle_timeout(began + TIMEOUT - MOMENT);
    assert_eq!(outcomes(&mut transfer), []);
    transfer.handle_timeout(began + TIMEOUT);
    assert_eq!(
        outputs(&mut transfer),
        [StopRingback, Finish(TimedOut, vec![0])]
    );
    transfer.handle_input(last(200), began + TIMEOUT);
    assert_eq!(outputs(&mut transfer), []);
    assert_eq!(transfer.poll_timeout(), None);
}

#[test]
fn requests_for_the_same_target_share_the_outcome() {
    let (mut transfer, began) = after(&[]);
    assert_eq!(transfer.join("tel:+4940", 99), Err(99));
    for requester in 1..MAX_REQUESTERS {
        assert_eq!(transfer.join(TARGET, requester), Ok(()));
    }
    assert_eq!(transfer.join(TARGET, 99), Err(99));
    transfer.handle_input(last(200), began);
    let all = (0..MAX_REQUESTERS).collect();
    assert_eq!(
        outputs(&mut transfer),
        [StopRingback, Finish(Completed, all)]
    );
}

#[test]
fn request_after_the_success_does_not_wait() {
    let (mut transfer, began) = after(&[response(202)]);
    assert!(!transfer.has_reached(TARGET));
    transfer.handle_input(last(200), began);
    assert!(transfer.has_reached(TARGET));
    assert!(!transfer.has_reached("tel:+4940"));
    assert_eq!(transfer.join(TARGET, 1), Err(1));
}

#[test]
fn refused_scheme_is_repeated_once_within_the_timeout() {
    let chan_sip = TransferInput::Response(603, "Declined (Non sip: uri)".into());
    for refusal in [response(400), response(416), last(416), chan_sip] {
        let (mut transfer, began) = after(&[]);
        assert!(transfer.should_repeat(&refusal), "{refusal:?}");
        transfer.handle_input(TransferInput::Repeated, began + TIMEOUT / 2);
        assert!(!transfer.should_repeat(&refusal), "{refusal:?}");
        assert_eq!(transfer.poll_timeout(), Some(began + TIMEOUT));
    }
}

#[test]
fn refusal_of_the_transfer_itself_is_final() {
    let (transfer, _) = after(&[]);
    let responses = [202, 403, 405, 481, 486, 603].map(response);
    for input in responses.into_iter().chain([notify(416), last(404)]) {
        assert!(!transfer.should_repeat(&input), "{input:?}");
    }
}

#[test]
fn late_refusal_is_not_repeated() {
    for outcome in [last(200), last(486)] {
        let (transfer, _) = after(&[outcome]);
        assert!(!transfer.should_repeat(&response(416)));
    }
}

/// The transfer of requester 0 after these inputs, and the time of all of them.
fn after(inputs: &[TransferInput]) -> (Transfer<usize>, Instant) {
    let now = Instant::now();
    let mut transfer = Transfer::new(TARGET.into(), 0, TIMEOUT, now);
    for input in inputs {
        transfer.handle_input(input.clone(), now);
    }
    (transfer, now)
}

fn outputs(transfer: &mut Transfer<usize>) -> Vec<TransferOutput<usize>> {
    std::iter::from_fn(|| transfer.poll_output()).collect()
}

fn outcomes(transfer: &mut Transfer<usize>) -> Vec<TransferOutcome> {
    outputs(transfer)
        .into_iter()
        .filter_map(|output| match output {
            Finish(outcome, _) => Some(outcome),
            Progress(_) | StopRingback | Hangup => None,
        })
        .collect()
}

fn phrase(status: u16) -> Box<str> {
    format!("Phrase of {status}").into()
}

fn response(status: u16) -> TransferInput {
    TransferInput::Response(status, phrase(status))
}

fn notify(status: u16) -> TransferInput {
    TransferInput::Notify {
        status,
        phrase: phrase(status),
        is_last: false,
    }
}

fn last(status: u16) -> TransferInput {
    TransferInput::Notify {
        status,
        phrase: phrase(status),
        is_last: true,
    }
}

fn failed(status: u16, was_accepted: bool) -> TransferOutcome {
    TransferOutcome::Failed {
        status,
        phrase: phrase(status),
        was_accepted,
    }
}
