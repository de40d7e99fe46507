//! Harmless changes in a noisy world.

use tandem_canary::Verdict;
use tandem_model::{ReasonCode, RoutingEvent};

use crate::changes::{self, CARRIER, MAIN, OTHER, OTHER_OUT, OUT};
use crate::world::{ALWAYS, Calls, Random, run};

const RUNS: u64 = 1_000;
const GUARD_SECONDS: i64 = 120;

/// A period of up to a minute that may begin shortly before the change.
fn burst(random: &mut Random) -> std::ops::Range<i64> {
    let start = random.within(-20..GUARD_SECONDS);
    start..start + random.within(4..60)
}

/// Adds failures that are always there, and whose share rises by up to a half at some time.
fn noisy(calls: Calls, reason: ReasonCode, random: &mut Random) -> Calls {
    let share = 0.15 * random.share().powi(2);
    let delay = random.within(0..10);
    calls.failing(share, reason, delay, ALWAYS).failing(
        share * 0.5 * random.share(),
        reason,
        delay,
        random.within(-60..GUARD_SECONDS)..i64::MAX,
    )
}

fn traffic(random: &mut Random) -> Vec<Calls> {
    let rate = 0.2 + 19.8 * random.share().powi(2);
    // This carrier is untouched. It also takes the calls that the changed rule forwards.
    let outage = burst(random);
    let delay = random.within(0..32);
    let main = Calls::new(&[CARRIER, MAIN], rate, ALWAYS)
        .failing(0.5, ReasonCode::TrunkSilent, delay, outage.clone())
        .failing(0.8, ReasonCode::NoAck, 32, burst(random));
    let other_carrier =
        Calls::new(&[OTHER_OUT], rate, ALWAYS).failing(1.0, ReasonCode::TrunkSilent, delay, outage);
    // A dialler works through stale numbers, and its callees are busy.
    let dialled = Calls::new(&[OUT], rate, ALWAYS)
        .failing(random.share(), ReasonCode::CalleeUnknown, 0, burst(random))
        .failing(random.share(), ReasonCode::Busy, 2, burst(random));
    // Both rules use one application, which fails for a while.
    let shared = burst(random);
    let application =
        |calls: Calls| calls.failing(1.0, ReasonCode::RouteUnreachable, 0, shared.clone());
    let other = Calls::new(&[CARRIER, OTHER], 2.0 + rate * random.share(), ALWAYS);
    let mut traffic = vec![
        noisy(application(main), ReasonCode::VoiceUrlFailed, random),
        application(other),
        noisy(dialled, ReasonCode::TrunkFailed, random),
        other_carrier,
    ];
    // A scanner forges the carrier's address.
    for reason in [ReasonCode::NoRule, ReasonCode::NoTrunk] {
        traffic.push(
            Calls::new(&[CARRIER], 10.0, burst(random)).counted_as(RoutingEvent::Unmatched(reason)),
        );
    }
    traffic
}

#[test]
fn at_most_one_of_a_thousand_harmless_changes_is_undone() {
    let changes = [changes::of_rule, changes::of_login, changes::of_addresses];
    let mut undone = Vec::new();
    let mut fine = 0;
    for seed in 0..RUNS {
        let mut random = Random(seed);
        let traffic = traffic(&mut random);
        let period = -2 * random.within(5..60)..GUARD_SECONDS;
        let (_, judgement) = run(
            changes[seed as usize % changes.len()](),
            &traffic,
            period,
            !seed,
        );
        match judgement.verdict {
            Verdict::Worse => undone.push(format!("seed {seed}: {judgement}")),
            Verdict::Fine => fine += 1,
            Verdict::TooFewCalls => {}
        }
    }
    eprintln!(
        "of {RUNS} harmless changes, {} are undone and {fine} are fine",
        undone.len()
    );
    assert!(undone.len() <= 1, "{undone:#?}");
    // A guard that never gives a verdict would pass too.
    assert!(fine > RUNS * 9 / 10, "{fine}");
}
