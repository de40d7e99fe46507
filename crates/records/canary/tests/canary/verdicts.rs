//! The changes that are undone, how soon, and the failures that undo nothing.

use tandem_canary::{Doubt, Judgement, Verdict};
use tandem_catalog::Change;
use tandem_model::{ObjectKey, ReasonCode, Revision, RoutingEvent, RoutingKey};

use crate::changes::{self, CANARY, CARRIER, EDITED, MAIN, OTHER, OTHER_OUT, OUT};
use crate::world::{AFTER, ALWAYS, BEFORE, Calls, GUARDED, UNDONE, run};

const SEEDS: u64 = 20;

fn main_rule() -> Calls {
    Calls::new(&[CARRIER, MAIN], 20.0, ALWAYS)
}

fn unmatched(reason: ReasonCode, per_second: f64) -> Calls {
    Calls::new(&[CARRIER], per_second, AFTER).counted_as(RoutingEvent::Unmatched(reason))
}

#[track_caller]
fn assert_undone(change: fn() -> Change, traffic: &[Calls], seconds: i64, reason: ReasonCode) {
    for seed in 0..SEEDS {
        let (_, judgement) = run(change(), traffic, -40..seconds, seed);
        assert_eq!(
            judgement.verdict,
            Verdict::Worse,
            "seed {seed}: {judgement}"
        );
        assert_eq!(judgement.reason, Some(reason), "seed {seed}");
    }
}

#[track_caller]
fn assert_kept(change: fn() -> Change, traffic: &[Calls], verdict: Verdict) {
    for seed in 0..SEEDS {
        let (_, judgement) = run(change(), traffic, -60..90, seed);
        assert_eq!(judgement.verdict, verdict, "seed {seed}: {judgement}");
    }
}

#[track_caller]
fn assert_doubted(change: fn() -> Change, traffic: &[Calls], doubt: Doubt) {
    for seed in 0..SEEDS {
        let (_, judgement) = run(change(), traffic, -60..90, seed);
        let expected = (Verdict::TooFewCalls, Some(doubt));
        assert_eq!(
            (judgement.verdict, judgement.doubt),
            expected,
            "seed {seed}: {judgement}"
        );
    }
}

#[test]
fn misspelt_agent_is_undone_while_its_callers_ring() {
    let traffic = [main_rule().waiting(180, AFTER)];
    assert_undone(changes::of_rule, &traffic, 12, ReasonCode::NoAgentWorker);
}

#[test]
fn dead_voice_url_is_undone() {
    for (delay, seconds) in [(0, 12), (15, 28)] {
        let traffic = [main_rule().failing(1.0, ReasonCode::VoiceUrlFailed, delay, AFTER)];
        assert_undone(
            changes::of_rule,
            &traffic,
            seconds,
            ReasonCode::VoiceUrlFailed,
        );
    }
}

#[test]
fn wrong_password_is_undone_beside_the_outage_of_another_carrier() {
    let reason = ReasonCode::TrunkAuthFailed;
    let traffic = [
        Calls::new(&[OUT], 20.0, ALWAYS).failing(1.0, reason, 0, AFTER),
        // These calls are forwarded over the trunk.
        main_rule().failing(1.0, reason, 0, AFTER),
        Calls::new(&[OTHER_OUT], 20.0, ALWAYS).failing(1.0, ReasonCode::TrunkFailed, 0, AFTER),
    ];
    assert_undone(changes::of_login, &traffic, 12, reason);
}

#[test]
fn wrong_address_is_undone() {
    let reason = ReasonCode::SourceNotAllowed;
    let traffic = [
        Calls::new(&[CARRIER, MAIN], 20.0, BEFORE),
        unmatched(reason, 20.0),
    ];
    assert_undone(changes::of_addresses, &traffic, 12, reason);
}

#[test]
fn deleted_rule_is_undone_among_other_rules() {
    let traffic = [
        Calls::new(&[CARRIER, MAIN], 7.0, BEFORE),
        Calls::new(&[CARRIER, OTHER], 13.0, ALWAYS),
        unmatched(ReasonCode::NoRule, 7.0),
    ];
    assert_undone(changes::deleted_rule, &traffic, 26, ReasonCode::NoRule);
}

#[test]
fn deleted_rule_is_judged_by_its_successor() {
    let before = Calls::new(&[CARRIER, MAIN], 20.0, BEFORE);
    let successor = Calls::new(&[CARRIER, OTHER], 20.0, AFTER);
    let broken = [before.clone(), successor.clone().waiting(180, AFTER)];
    assert_undone(
        changes::deleted_rule,
        &broken,
        10,
        ReasonCode::NoAgentWorker,
    );
    assert_kept(changes::deleted_rule, &[before, successor], Verdict::Fine);
}

#[test]
fn broken_share_of_one_in_twenty_is_undone() {
    let reason = ReasonCode::VoiceUrlFailed;
    let share =
        Calls::new(&[CARRIER, MAIN, CANARY], 1.0, AFTER).counted_as(RoutingEvent::Continued);
    let traffic = [
        main_rule().failing(0.03, ReasonCode::AgentSilent, 5, ALWAYS),
        share.failing(1.0, reason, 0, AFTER),
    ];
    assert_undone(changes::new_target, &traffic, 30, reason);
    assert_undone(changes::new_share, &traffic, 30, reason);
}

#[test]
fn new_share_passes_only_by_its_own_calls() {
    assert_doubted(changes::new_share, &[main_rule()], Doubt::QuietShare);
    let share =
        Calls::new(&[CARRIER, MAIN, CANARY], 1.0, AFTER).counted_as(RoutingEvent::Continued);
    assert_kept(changes::new_share, &[main_rule(), share], Verdict::Fine);
}

#[test]
fn rule_at_which_nobody_answers_does_not_pass() {
    let hanging_up =
        |share, during| [main_rule().failing(share, ReasonCode::Cancelled, 10, during)];
    assert_doubted(changes::of_rule, &hanging_up(1.0, AFTER), Doubt::Unanswered);
    let offline = main_rule().failing(1.0, ReasonCode::NotRegistered, 0, AFTER);
    assert_doubted(changes::of_rule, &[offline], Doubt::Unanswered);
    assert_kept(changes::of_rule, &hanging_up(0.3, ALWAYS), Verdict::Fine);
}

#[test]
fn refused_codecs_of_an_open_trunk_count_only_if_good_calls_stop() {
    let reason = ReasonCode::NoCommonCodec;
    let refused =
        Calls::new(&[CARRIER, MAIN], 20.0, AFTER).counted_as(RoutingEvent::Unmatched(reason));
    assert_kept(
        changes::of_media,
        &[main_rule(), refused.clone()],
        Verdict::Fine,
    );
    let stopped = Calls::new(&[CARRIER, MAIN], 20.0, BEFORE);
    assert_undone(changes::of_media, &[stopped, refused], 12, reason);
}

#[test]
fn same_mistake_is_undone_again() {
    let mut broken = Calls::new(&[CARRIER, MAIN], 20.0, -40..-4).waiting(180, ALWAYS);
    broken.revision = Revision(7);
    let traffic = [
        broken,
        Calls::new(&[CARRIER, MAIN], 20.0, -4..60).waiting(180, AFTER),
    ];
    assert_undone(changes::of_rule, &traffic, 12, ReasonCode::NoAgentWorker);
}

#[test]
fn mistake_right_after_an_undo_is_undone() {
    let reason = ReasonCode::VoiceUrlFailed;
    let mut earlier = Calls::new(&[CARRIER, MAIN], 20.0, BEFORE).failing(1.0, reason, 0, -14..0);
    earlier.revision = UNDONE;
    let next = Calls::new(&[CARRIER, MAIN], 20.0, AFTER).failing(1.0, reason, 0, AFTER);
    assert_undone(changes::of_rule, &[earlier, next], 12, reason);
}

#[test]
fn failure_at_a_later_rule_counts_only_for_the_change_that_can_cause_it() {
    let reason = ReasonCode::WaitTimeout;
    let failing_at = |target| {
        let onward = Calls::new(&[CARRIER, MAIN, target], 20.0, AFTER);
        [
            main_rule(),
            onward
                .counted_as(RoutingEvent::Continued)
                .failing(1.0, reason, 0, AFTER),
        ]
    };
    assert_undone(changes::of_callback, &failing_at(OTHER), 12, reason);
    assert_doubted(changes::of_callback, &failing_at(EDITED), Doubt::OtherCause);
    assert_doubted(changes::of_rule, &failing_at(OTHER), Doubt::OtherCause);
}

#[test]
fn failure_that_began_before_undoes_nothing() {
    for since in [-2, -30, -600] {
        let failing = main_rule().failing(1.0, ReasonCode::VoiceUrlFailed, 6, since..i64::MAX);
        assert_doubted(changes::of_rule, &[failing], Doubt::OtherCause);
    }
    let waiting = |since| [main_rule().waiting(180, since..i64::MAX)];
    assert_doubted(changes::of_rule, &waiting(-2), Doubt::OtherCause);
    // These callers have queued for a while.
    for since in [-30, -600] {
        for seed in 0..SEEDS {
            let (_, judgement) = run(changes::of_rule(), &waiting(since), -60..90, seed);
            assert_ne!(
                judgement.verdict,
                Verdict::Worse,
                "seed {seed}: {judgement}"
            );
        }
    }
}

#[test]
fn failure_that_also_hits_untouched_rules_undoes_nothing() {
    let other = Calls::new(&[CARRIER, OTHER], 2.0, ALWAYS);
    let traffic = [main_rule(), other].map(|calls| calls.waiting(180, 20..i64::MAX));
    assert_doubted(changes::of_rule, &traffic, Doubt::OtherCause);
}

#[test]
fn queue_of_callers_undoes_nothing() {
    assert_kept(
        changes::of_rule,
        &[main_rule().waiting(20, ALWAYS)],
        Verdict::Fine,
    );
}

#[test]
fn strangers_undo_nothing() {
    let forged = [main_rule(), unmatched(ReasonCode::SourceNotAllowed, 100.0)];
    assert_kept(changes::of_addresses, &forged, Verdict::Fine);

    let scan = [
        Calls::new(&[CARRIER, OTHER], 20.0, ALWAYS),
        unmatched(ReasonCode::NoRule, 100.0),
    ];
    assert_kept(changes::deleted_rule, &scan, Verdict::TooFewCalls);

    let mut newcomer = main_rule().failing(1.0, ReasonCode::VoiceUrlFailed, 0, AFTER);
    newcomer.known_since = GUARDED;
    assert_kept(changes::of_rule, &[main_rule(), newcomer], Verdict::Fine);
}

#[test]
fn full_workers_give_no_verdict() {
    let calls = main_rule().failing(1.0, ReasonCode::AgentWorkersFull, 0, AFTER);
    assert_doubted(changes::of_rule, &[calls], Doubt::Unanswered);
}

#[test]
fn flood_that_overloads_the_application_undoes_nothing() {
    let overloaded = main_rule().failing(1.0, ReasonCode::VoiceUrlFailed, 0, AFTER);
    let unconfirmed =
        Calls::new(&["open trunk", MAIN], 100.0, AFTER).counted_as(RoutingEvent::UnknownSource);
    let mut confirmed = Calls::new(&[CARRIER, MAIN], 100.0, AFTER);
    confirmed.known_since = GUARDED;
    for flood in [unconfirmed, confirmed] {
        let traffic = [overloaded.clone(), flood];
        assert_doubted(changes::of_rule, &traffic, Doubt::OtherCause);
    }
}

#[test]
fn few_unknown_calls_hide_no_fault() {
    let reason = ReasonCode::VoiceUrlFailed;
    let few = Calls::new(&["open trunk", MAIN], 2.0, AFTER).counted_as(RoutingEvent::UnknownSource);
    let traffic = [main_rule().failing(1.0, reason, 0, AFTER), few];
    assert_undone(changes::of_rule, &traffic, 30, reason);
}

#[test]
fn share_that_requires_encryption_is_undone() {
    let reason = ReasonCode::NoCommonCrypto;
    let traffic = [main_rule().failing(0.2, reason, 0, AFTER)];
    assert_undone(changes::new_share, &traffic, 60, reason);
}

#[test]
fn flood_hides_no_missing_agent() {
    let flood = Calls::new(&[CARRIER, MAIN], 100.0, AFTER).counted_as(RoutingEvent::UnknownSource);
    let traffic = [main_rule().waiting(180, AFTER), flood];
    let (_, judgement) = run(changes::of_rule(), &traffic, -600..120, 0);
    assert_eq!(judgement.verdict, Verdict::Worse);
}

#[test]
fn failures_without_earlier_calls_give_no_verdict() {
    let calls = Calls::new(&[CARRIER, MAIN], 20.0, AFTER).failing(
        1.0,
        ReasonCode::VoiceUrlFailed,
        0,
        AFTER,
    );
    assert_kept(changes::of_rule, &[calls], Verdict::TooFewCalls);
}

/// Prints the table of docs/explanations/guard-verdicts.md.
#[test]
fn calls_that_a_verdict_needs() {
    const RATE: f64 = 0.5;
    let reason = ReasonCode::VoiceUrlFailed;
    for (calls_before, usual, broken, most) in [
        (20, 0.0, 1.0, 12),
        (600, 0.0, 1.0, 12),
        (600, 0.05, 1.0, 15),
        (600, 0.0, 0.5, 30),
        (600, 0.05, 0.5, 60),
        (600, 0.0, 0.2, 80),
        (600, 0.05, 0.2, 600),
        (600, 0.0, 0.05, 600),
    ] {
        let traffic = [Calls::new(&[CARRIER, MAIN], RATE, ALWAYS)
            .failing(usual, reason, 0, BEFORE)
            .failing(broken, reason, 0, AFTER)];
        let needed = |seed| {
            let (_, Judgement { verdict, after, .. }) =
                run(changes::of_rule(), &traffic, -2 * calls_before..1_800, seed);
            if verdict == Verdict::Worse {
                after.calls
            } else {
                u64::MAX
            }
        };
        let mut calls = Vec::from_iter((0..SEEDS).map(needed));
        calls.sort_unstable();
        let median = calls[calls.len() / 2];
        eprintln!("{calls_before} calls before, {usual} failing, then {broken}: {median} calls");
        assert!(median <= most, "{median}");
    }
}

#[test]
fn keys_survive_their_text() {
    let reason = ReasonCode::TranscriptionOutsideRegions;
    for event in [
        RoutingEvent::Began,
        RoutingEvent::Continued,
        RoutingEvent::Failed(reason),
        RoutingEvent::Unmatched(reason),
        RoutingEvent::WaitBegan,
        RoutingEvent::WaitEnded,
        RoutingEvent::UnknownSource,
    ] {
        let ids = [MAIN, "an id with spaces", &"long".repeat(64)];
        let key = RoutingKey {
            is_outbound: event == RoutingEvent::Began,
            revision: GUARDED,
            known_since: Revision(3),
            event,
            route: ids.map(ObjectKey::new).into(),
        };
        assert_eq!(RoutingKey::parse(&key.to_string()), Some(key));
    }
}
