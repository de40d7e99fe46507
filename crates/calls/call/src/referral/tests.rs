use super::*;

#[test]
fn referrer_is_notified_then_hung_up() {
    let mut referral = accepted(true);
    for (status, step) in [
        (100, notify(100, false)),
        (100, None),
        (183, notify(183, false)),
        (180, None),
        (200, notify(200, true)),
        (200, None),
        (486, None),
    ] {
        assert_eq!(referral.handle_status(status), step, "{status}");
    }
    assert!(!referral.is_pending());
    assert_eq!(
        referral.handle_notify_response(Some(200)),
        Some(ReferralStep::Release)
    );
    assert_eq!(referral.handle_notify_response(Some(200)), None);
}

#[test]
fn failed_call_keeps_referrer() {
    let mut referral = accepted(true);
    assert_eq!(referral.handle_status(486), notify(486, true));
    assert_eq!(referral.handle_notify_response(Some(200)), None);
    assert_eq!(referral.handle_status(200), None);
}

#[test]
fn hangup_without_subscription() {
    let mut referral = accepted(false);
    assert_eq!(referral.handle_status(100), None);
    assert_eq!(referral.handle_status(200), Some(ReferralStep::Release));
    let mut failed = accepted(false);
    assert_eq!(failed.handle_status(503), None);
    // A peer that ends the subscription is still hung up at the end.
    let mut ended = accepted(true);
    assert_eq!(ended.handle_status(100), notify(100, false));
    assert_eq!(ended.handle_notify_response(Some(481)), None);
    assert_eq!(ended.handle_status(180), None);
    assert_eq!(ended.handle_status(200), Some(ReferralStep::Release));
    let mut silent = accepted(true);
    assert_eq!(silent.handle_status(200), notify(200, true));
    assert_eq!(
        silent.handle_notify_response(None),
        Some(ReferralStep::Release)
    );
}

#[test]
fn events_without_a_refer_are_ignored() {
    let now = Instant::now();
    let mut referral = Referral::default();
    referral.keep_party(Some("party"), now);
    assert!(!referral.is_pending());
    assert_eq!(referral.handle_status(200), None);
    assert_eq!(referral.handle_notify_response(Some(200)), None);
    assert_eq!(referral.take_stranded_party(now), None);
}

#[test]
fn only_later_subscriptions_have_an_id() {
    let mut referral = accepted(true);
    assert!(referral.is_pending());
    assert_eq!(referral.subscription_id(), None);
    referral.handle_status(486);
    referral.accept(Some(3), true);
    assert_eq!(referral.subscription_id(), Some(3));
    assert_eq!(referral.handle_status(100), notify(100, false));
}

#[test]
fn bye_that_crosses_the_failure_strands_the_party() {
    let failed_at = Instant::now();
    let moment = Duration::from_millis(1);
    for (delay, stranded) in [
        (UNNOTICED_FAILURE - moment, Some("party")),
        (UNNOTICED_FAILURE, None),
    ] {
        let mut referral = accepted(true);
        referral.keep_party(Some("party"), failed_at);
        referral.handle_status(486);
        // Phones respond by themselves, so this does not show that the user knows.
        referral.handle_notify_response(Some(200));
        assert_eq!(referral.take_stranded_party(failed_at + delay), stranded);
        assert_eq!(referral.take_stranded_party(failed_at + delay), None);
    }
}

#[test]
fn next_refer_forgets_the_failure() {
    let now = Instant::now();
    let mut referral = accepted(true);
    referral.keep_party(Some("party"), now);
    referral.handle_status(486);
    referral.accept(Some(3), true);
    assert_eq!(referral.take_stranded_party(now), None);
}

#[test]
fn next_process_completes_the_last_step() {
    let inherited = |former: &Referral<&str>| {
        Referral::<&str>::inherited(former.save().expect("a REFER has come"))
    };
    for (status, release) in [(200, Some(ReferralStep::Release)), (486, None)] {
        let mut former = accepted(true);
        former.accept(Some(3), true);
        former.handle_status(180);
        let mut next = inherited(&former);
        assert_eq!(next.subscription_id(), Some(3));
        assert_eq!(next.unfinished_step(), None);
        assert_eq!(next.handle_status(status), notify(status, true));

        former.handle_status(status);
        assert_eq!(inherited(&former).unfinished_step(), notify(status, true));
        former.handle_notify_response(Some(200));
        assert_eq!(inherited(&former).unfinished_step(), release);
    }
}

fn accepted(notifies: bool) -> Referral<&'static str> {
    let mut referral = Referral::default();
    referral.accept(Some(2), notifies);
    referral
}

fn notify(status: u16, is_last: bool) -> Option<ReferralStep> {
    Some(ReferralStep::Notify { status, is_last })
}
