mod cluster;

use tandem_model::{Quota, ReasonCode};

use crate::count::DAY_MS;
use crate::ledger::{BEGIN_TIMEOUT_MS, LIVE_EXPIRY_MS, Report};
use crate::*;

const NOON: u64 = 20_000 * DAY_MS + DAY_MS / 2;

fn ledger(node: u64) -> Ledger {
    Ledger::restored(node, Report::default(), NOON)
}

fn call(number: u32) -> CallId {
    CallId::try_new(format!("SCL_{number}")).expect("an id")
}

fn over_wire(report: Report, now: u64) -> Report {
    from_wire::report(to_wire::report(report, now), now)
}

fn admit(ledger: &mut Ledger, number: u32, quota: Quota, now: u64) -> Result<(), ReasonCode> {
    let owner = QuotaOwner::Key("key".into());
    ledger
        .admit(&call(number), &[Budget { owner, quota }], now)
        .map_err(|denied| denied.reason)
}

#[test]
fn speech_of_all_nodes_counts_until_midnight() {
    let owner = QuotaOwner::Project(ProjectId::from_random(1));
    let usage = |times: u64| SpeechUsage {
        transcription_ms: 1_500 * times,
        speech_characters: 20 * times,
    };
    let [mut first, mut second] = [1, 2].map(ledger);
    first.add_speech(&owner, usage(1), NOON);
    second.add_speech(&owner, usage(2), NOON);

    second.merge(over_wire(first.full_report(NOON), NOON));

    assert_eq!(second.totals(&owner, NOON).speech, usage(3));
    assert_eq!(second.totals(&owner, NOON + DAY_MS / 2).speech, usage(0));
}

#[test]
fn daily_calls_last_until_midnight() {
    let mut first = ledger(1);
    let quota = Quota {
        calls_per_day: 1,
        ..Quota::default()
    };
    assert_eq!(admit(&mut first, 1, quota, NOON), Ok(()));
    first.cancel(&call(1), NOON);
    assert_eq!(admit(&mut first, 2, quota, NOON), Ok(()));
    assert_eq!(admit(&mut first, 2, quota, NOON), Ok(()), "a repeat");
    let mut again = Ledger::restored(1, over_wire(first.full_report(NOON), NOON), NOON);
    let midnight = NOON + DAY_MS / 2;
    assert_eq!(
        admit(&mut again, 3, quota, midnight - 1),
        Err(ReasonCode::CallsPerDay)
    );
    assert_eq!(admit(&mut again, 3, quota, midnight), Ok(()));
}

#[test]
fn cancelled_call_of_yesterday_frees_nothing_today() {
    let mut ledger = ledger(1);
    let quota = Quota {
        calls_per_day: 1,
        ..Quota::default()
    };
    let midnight = NOON + DAY_MS / 2;
    assert_eq!(admit(&mut ledger, 1, quota, midnight - 1), Ok(()));
    assert_eq!(admit(&mut ledger, 2, quota, midnight), Ok(()));
    ledger.cancel(&call(1), midnight);
    assert_eq!(
        admit(&mut ledger, 3, quota, midnight),
        Err(ReasonCode::CallsPerDay)
    );
}

#[test]
fn second_slides() {
    let mut ledger = ledger(1);
    let quota = Quota {
        calls_per_second: 1,
        ..Quota::default()
    };
    assert_eq!(admit(&mut ledger, 1, quota, NOON + 900), Ok(()));
    assert_eq!(
        admit(&mut ledger, 2, quota, NOON + 1_899),
        Err(ReasonCode::CallsPerSecond)
    );
    assert_eq!(admit(&mut ledger, 2, quota, NOON + 1_900), Ok(()));
}

#[test]
fn spent_minutes_end_live_calls() {
    let mut ledger = ledger(1);
    let quota = Quota {
        minutes_per_day: 1,
        ..Quota::default()
    };
    for number in [1, 2] {
        assert_eq!(admit(&mut ledger, number, quota, NOON), Ok(()));
        ledger.answer(&call(number), NOON + 10_000);
    }
    for (now, ended) in [(NOON + 39_999, 0), (NOON + 40_000, 2)] {
        ledger.advance(|_| true, now);
        assert_eq!(ledger.out_of_minutes(|_| 1, now).len(), ended);
    }
    assert_eq!(
        admit(&mut ledger, 3, quota, NOON + 40_000),
        Err(ReasonCode::MinutesPerDay)
    );
}

#[test]
fn lost_calls_free_their_places() {
    let mut here = ledger(1);
    let mut there = ledger(2);
    let quota = Quota {
        concurrent_calls: 1,
        ..Quota::default()
    };
    assert_eq!(admit(&mut there, 1, quota, NOON), Ok(()));
    here.merge(there.full_report(NOON));
    assert_eq!(
        admit(&mut here, 2, quota, NOON),
        Err(ReasonCode::CallsAtOnce)
    );
    assert_eq!(admit(&mut here, 2, quota, NOON + LIVE_EXPIRY_MS), Ok(()));
    there.advance(|_| false, NOON + BEGIN_TIMEOUT_MS);
    assert_eq!(admit(&mut there, 3, quota, NOON + BEGIN_TIMEOUT_MS), Ok(()));
}

#[test]
fn late_report_is_ignored() {
    let mut here = ledger(1);
    let mut there = ledger(2);
    let quota = Quota {
        concurrent_calls: 1,
        ..Quota::default()
    };
    assert_eq!(admit(&mut there, 1, quota, NOON), Ok(()));
    let late = there.full_report(NOON);
    there.end(&call(1), NOON);
    here.merge(there.full_report(NOON));
    here.merge(late);
    assert_eq!(admit(&mut here, 2, quota, NOON), Ok(()));
}

#[test]
fn first_quota_of_a_key_counts_its_running_calls() {
    let mut ledger = ledger(1);
    let mut admit = |number, concurrent_calls| {
        let budget = Budget::of_key(
            "APIkW3mZ7pQx9Ab",
            Quota {
                concurrent_calls,
                ..Quota::default()
            },
        );
        ledger
            .admit(&call(number), budget.as_slice(), NOON)
            .map_err(|denied| denied.reason)
    };
    assert_eq!(admit(1, 0), Ok(()));
    assert_eq!(admit(2, 1), Err(ReasonCode::CallsAtOnce));
}

#[test]
fn relayed_live_calls_keep_their_age() {
    let [mut origin, mut relay, mut here] = [1, 2, 3].map(ledger);
    let owner = QuotaOwner::Key("key".into());
    assert_eq!(admit(&mut origin, 1, Quota::default(), NOON), Ok(()));
    relay.merge(over_wire(origin.full_report(NOON), NOON));
    let later = NOON + LIVE_EXPIRY_MS - 1;
    here.merge(over_wire(relay.full_report(later), later));
    assert_eq!(here.totals(&owner, later).live, 1);
    assert_eq!(here.totals(&owner, later + 1).live, 0);
}

#[test]
fn count_of_a_crashed_process_returns_without_its_live_calls() {
    let [mut crashed, mut restarted] = [1, 1].map(ledger);
    assert_eq!(admit(&mut crashed, 1, Quota::default(), NOON), Ok(()));
    restarted.merge(crashed.full_report(NOON));
    let totals = restarted.totals(&QuotaOwner::Key("key".into()), NOON);
    assert_eq!([totals.calls, totals.live], [1, 0]);
}

#[test]
fn pages_have_each_change_once() {
    let mut ledger = ledger(1);
    let change = |ledger: &mut Ledger, project| {
        let owner = QuotaOwner::Project(ProjectId::from_random(project));
        ledger.add_speech(&owner, SpeechUsage::default(), NOON);
    };
    (1..=3).for_each(|project| change(&mut ledger, project));
    let first = ledger.page(0, 2, NOON);
    let second = ledger.page(first.cursor, 2, NOON);
    change(&mut ledger, 1);
    let third = ledger.page(second.cursor, 2, NOON);
    let shapes = [first, second, third].map(|page| (page.report.counts.len(), page.has_more));
    assert_eq!(shapes, [(2, true), (1, false), (1, false)]);
}
