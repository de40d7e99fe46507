//! Search, export and statistics.

use std::collections::BTreeMap;

use serde_json::{Value, json};

use super::{
    ANNA, ANSWERED, BERT, REFUSED, answered_call, column, counts, ended, failure, json_lines,
    operator, refused_call, restart,
};

/// The rows as objects, with the titles as keys.
fn csv_rows(printed: &str) -> Value {
    let mut reader = csv::Reader::from_reader(printed.as_bytes());
    let rows = reader.deserialize::<BTreeMap<String, String>>();
    rows.map(|row| json!(row.expect("a row"))).collect()
}

fn sorted(mut texts: Vec<String>) -> Vec<String> {
    texts.sort();
    texts
}

#[test]
fn export_has_each_call_once() {
    let mut user = operator();
    let mut ids = Vec::new();
    // The pages then have calls of a former process, of this one, answered ones and refused ones.
    for round in 0..2 {
        if round == 1 {
            user = restart(user, "TERM");
        }
        for number in 0..3 {
            let from = format!("+49405550{round}{number}");
            ids.push(ended(&user, &answered_call(user.node.sip, &from, "")));
        }
        ids.push(ended(
            &user,
            &refused_call(user.node.sip, &format!("=1+{round}")),
        ));
    }
    let ids = sorted(ids);

    let rows = csv_rows(&user.run("call list -o csv --page-size 3"));
    assert_eq!(sorted(column(&rows, "call_id")), ids);
    let lines = json_lines(&user.run("call list -o jsonl --page-size 3"));
    assert_eq!(sorted(column(&lines, "call_id")), ids);
    assert_eq!(
        user.run("call list -o jsonl --page-size 3 --limit 5")
            .lines()
            .count(),
        5
    );

    let refused = csv_rows(&user.run("-o csv call list --trunk spare"));
    assert_eq!(column(&refused, "from"), ["'=1+1", "'=1+0"]);
    let billed = &csv_rows(&user.run("call list -o csv --number +4940555000"))[0];
    for (title, cell) in [
        ("from", "+4940555000"),
        ("to", ANSWERED),
        ("trunk_id", "ST_carrier"),
        ("room", "desk"),
        ("final_status", "200"),
        ("q850_cause", "16"),
    ] {
        assert_eq!(billed[title], cell, "{billed}");
    }
    assert_ne!(billed["answered_at"], "");
}

#[test]
fn search_finds_stored_calls() {
    let user = operator();
    let sip_call_id = answered_call(user.node.sip, ANNA, "");
    ended(&user, &sip_call_id);
    ended(&user, &refused_call(user.node.sip, BERT));

    let user = restart(user, "TERM");
    for (options, callers) in [
        ("--since 1h", &[BERT, ANNA][..]),
        ("--until 1h", &[]),
        ("--number +4940555", &[BERT, ANNA]),
        ("--number 555111", &[ANNA]),
        (&format!("--number {REFUSED}"), &[BERT]),
        ("--from 222", &[BERT]),
        ("--to 30100", &[ANNA]),
        (&format!("--call-id {sip_call_id}"), &[ANNA]),
        ("--trunk carrier", &[ANNA]),
        ("--status 200", &[ANNA]),
        ("--status 4xx", &[BERT]),
        ("--status 486", &[]),
        ("--reason no-rule", &[BERT]),
        ("--agent clerk", &[]),
        // A call without audio has no score.
        ("--max-mos 4.5", &[]),
    ] {
        let found = user.run_json(&format!("call list {options}"));
        assert_eq!(column(&found["calls"], "from"), callers, "{options}");
    }
}

#[test]
fn stats_by_trunk() {
    let user = operator();
    for from in [ANNA, BERT] {
        ended(&user, &answered_call(user.node.sip, from, ""));
    }
    ended(&user, &refused_call(user.node.sip, ANNA));

    let rows = |options: &str| counts(&user.run(&format!("stats -o jsonl {options}")));
    assert_eq!(
        rows("--by trunk --since 24h"),
        json!([["carrier", 2, 2], ["spare", 1, 0]])
    );
    assert_eq!(rows("--by trunk --limit 1"), json!([["carrier", 2, 2]]));
    assert_eq!(rows("--trunk spare"), json!([["", 1, 0]]));
    assert_eq!(rows("--by trunk --direction outbound"), json!([]));

    let table = user.run("stats --by trunk --since 24h");
    let starts = |line: &str| {
        line.split_whitespace()
            .take(3)
            .collect::<Vec<_>>()
            .join(" ")
    };
    let lines: Vec<_> = table.lines().take(4).map(starts).collect();
    assert_eq!(
        lines,
        [
            "TRUNK ATTEMPTS ASR",
            "carrier 2 100.0%",
            "spare 1 0.0%",
            "TOTAL 3 66.7%"
        ]
    );

    // The calls may fall into two steps.
    let steps = csv_rows(&user.run("stats --since 1h --step 1m -o csv"));
    let attempts = column(&steps, "attempts").into_iter();
    assert_eq!(
        attempts
            .map(|count| count.parse::<u32>().expect("a number"))
            .sum::<u32>(),
        3
    );
}

#[test]
fn other_commands_refuse_rows_before_they_change_anything() {
    let user = operator();
    for line in ["rule delete desk -o csv", "-o jsonl rule delete desk"] {
        let error = failure(&user, line, 1);
        assert!(
            error.contains("`tandem rule delete` has neither --output csv"),
            "{error}"
        );
    }
    user.run("rule get desk");
}
