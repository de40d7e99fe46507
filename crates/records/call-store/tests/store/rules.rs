//! The statistics of the rules on a call's path, and the routing counts.

use std::collections::BTreeMap;

use tandem_call_log::{CallQuery, CallRecord, CallState};
use tandem_call_store::{ExitKey, Table};
use tandem_model::{Blame, DispatchRuleId, ReasonCode, Revision, RuleExit, RuleHop};
use tandem_wire::internal::StatsRequest;

use crate::records::{call, trunk};
use crate::support::{Node, with_both_databases};

with_both_databases!(
    overflow_fails_at_its_rule,
    caller_who_returns_counts_once,
    live_calls_are_counted_by_revision,
    only_known_sources_are_counted,
    provoked_failures_are_counted_apart,
);

fn rule(name: &str) -> DispatchRuleId {
    DispatchRuleId::try_new(name).unwrap()
}

/// A call that has just begun at a rule.
fn call_to(number: u64, name: &str) -> CallRecord {
    let mut record = call(number);
    record.verdict.as_mut().unwrap().rule = Some(rule(name));
    record.times.started = tandem_telemetry::now();
    record
}

fn hop(record: &mut CallRecord, from: &str, exit: RuleExit, to: &str) {
    record.details.path.push(RuleHop {
        time: record.times.started,
        rule: rule(from),
        rule_name: from.into(),
        exit,
        target: format!("rule:{to}").into(),
        next_rule: Some(rule(to)),
    });
}

async fn exits(node: &Node, rule: &str, exit: Option<RuleExit>, next_rule: &str) -> u64 {
    let key = ExitKey {
        rule,
        exit,
        next_rule,
    };
    let text = key.to_string();
    assert_eq!(ExitKey::parse(&text), Some(key));
    node.stats("exit", &text).await.sums().attempts()
}

/// The routing counts of the last minutes, by their keys, without the trunk's id.
async fn routing_counts(node: &Node) -> BTreeMap<String, i64> {
    let now = tandem_telemetry::now().unix_nanos / 1_000_000_000;
    let request = StatsRequest {
        dimension: "routing".to_owned(),
        since_unix_seconds: now - 600,
        until_unix_seconds: now + 600,
        step_seconds: 60,
        ..StatsRequest::default()
    };
    let mut counts = BTreeMap::new();
    for row in node.reader().await.stats(request).await {
        *counts
            .entry(row.key.replace(trunk(1).as_str(), "trunk"))
            .or_default() += row.sums[0];
    }
    counts
}

fn expected<const N: usize>(counts: [(&str, i64); N]) -> BTreeMap<String, i64> {
    counts.map(|(key, calls)| (key.to_owned(), calls)).into()
}

async fn overflow_fails_at_its_rule(node: Node) {
    let mut record = call_to(1, "menu");
    hop(&mut record, "menu", RuleExit::Key('1'), "dead");
    for (from, to) in [("dead", "also dead"), ("also dead", "voicemail")] {
        record.details.agent = Some("clerk".into());
        record.notice(ReasonCode::WaitTimeout);
        hop(&mut record, from, RuleExit::Wait, to);
    }
    record.details.agent = None;
    node.end(&record);
    node.end(&call_to(2, "menu"));

    for (name, reached, failed) in [
        ("menu", 2, 0),
        ("dead", 1, 1),
        ("also dead", 1, 1),
        ("voicemail", 1, 0),
    ] {
        let stats = node.stats("rule", name).await;
        let sums = stats.sums();
        assert_eq!(
            [sums.attempts(), sums.failures(Blame::Application)],
            [reached, failed],
            "{name}"
        );
        let query = CallQuery {
            rule: name,
            ..CallQuery::default()
        };
        assert_eq!(node.list(Table::Calls, &query).await.len() as u64, reached);
        assert_eq!(node.calls.search(&query, None, 10).len() as u64, reached);
    }
    let total = node.stats("all", "").await;
    assert_eq!(
        [
            total.sums().attempts(),
            total.sums().failures(Blame::Application)
        ],
        [2, 1]
    );
    assert_eq!(
        exits(&node, "dead", Some(RuleExit::Wait), "also dead").await,
        1
    );
    assert_eq!(exits(&node, "menu", None, "").await, 1);
    assert_eq!(exits(&node, "voicemail", None, "").await, 0);
}

async fn caller_who_returns_counts_once(node: Node) {
    let mut record = call_to(1, "menu");
    for _ in 0..2 {
        hop(&mut record, "menu", RuleExit::Key('1'), "help");
        hop(&mut record, "help", RuleExit::Otherwise, "menu");
    }
    node.end(&record);
    // The amended record replaces the first one.
    node.calls
        .notice_after_end(&record.id, ReasonCode::MediaAfterEnd);

    assert_eq!(node.stats("rule", "menu").await.sums().attempts(), 1);
    assert_eq!(
        exits(&node, "menu", Some(RuleExit::Key('1')), "help").await,
        1
    );
    assert_eq!(exits(&node, "menu", None, "").await, 0);
}

async fn live_calls_are_counted_by_revision(node: Node) {
    for number in 1..=2 {
        let record = CallRecord {
            state: CallState::Ringing,
            reason: None,
            ..call_to(number, "menu")
        };
        node.calls.begin_counted(record, true);
        // Each is written by itself, so the second total must replace the first.
        node.reader().await;
    }
    node.calls.set_revision(Revision(2));
    let id = call(1).id;
    node.calls
        .update(&id, |record| hop(record, "menu", RuleExit::Key('1'), "bot"));
    node.calls.set_awaits_agent(&id, true);
    for _ in 0..2 {
        node.calls
            .update(&id, |record| record.notice(ReasonCode::VoiceUrlFailed));
    }
    node.calls.end(&id, tandem_telemetry::now(), |_| {});

    assert_eq!(
        routing_counts(&node).await,
        expected([
            ("in 1 0 began trunk menu", 2),
            ("in 2 0 continued trunk menu bot", 1),
            ("in 2 0 wait-began trunk menu bot", 1),
            ("in 2 0 wait-ended trunk menu bot", 1),
            ("in 2 0 failed:voice-url-failed trunk menu bot", 1),
        ])
    );
}

async fn only_known_sources_are_counted(node: Node) {
    let from = |number, host: u8| {
        let mut record = call_to(number, "menu");
        record.parties.source = ([127, 0, 0, host], 5060).into();
        record
    };
    let refuse = |host| {
        let record = CallRecord {
            verdict: None,
            ..from(9, host)
        };
        node.calls
            .count_refusal(&record, ReasonCode::SourceNotAllowed, false);
    };
    node.calls.set_revision(Revision(1));
    // A carrier, a caller at an open trunk, and a forger of a listed address who cannot confirm.
    for (host, is_identified) in [(1, true), (2, false), (3, true)] {
        node.calls
            .begin_counted(from(host.into(), host), is_identified);
        if host != 3 {
            node.calls
                .confirm_source(&call(host.into()).id, is_identified);
        }
        refuse(host);
    }
    refuse(4);
    node.calls.begin_counted(from(5, 2), false);
    node.calls.begin_counted(from(6, 4), false);

    assert_eq!(
        routing_counts(&node).await,
        expected([
            ("in 1 0 began trunk menu", 2),
            ("in 1 1 began trunk menu", 1),
            ("in 1 0 unknown-source trunk menu", 2),
            ("in 1 0 unmatched:source-not-allowed trunk", 1),
        ])
    );
}

async fn provoked_failures_are_counted_apart(node: Node) {
    node.calls
        .count_refusal(&call_to(1, "menu"), ReasonCode::NoCommonCodec, true);

    let id = call(2).id;
    node.calls.begin_counted(call_to(2, "menu"), true);
    node.calls.count_full_workers(&id);
    node.calls.set_awaits_agent(&id, true);
    node.calls.end(&id, tandem_telemetry::now(), |record| {
        record.reason = Some(ReasonCode::AgentUnavailable);
    });

    assert_eq!(
        routing_counts(&node).await,
        expected([
            ("in 1 0 unmatched:no-common-codec trunk menu", 1),
            ("in 1 0 began trunk menu", 1),
            ("in 1 0 failed:agent-workers-full trunk menu", 1),
        ])
    );
}
