//! Records, explanations, traces and what-if outlive the process.

use std::time::Duration;

use serde_json::json;

use super::{
    ANNA, BERT, answered_call, column, counts, ended, failure, operator, refused_call, restart,
    routing,
};
use crate::commands::User;

/// A record survives a crash this long after the end of its call, and a trace one that is twice as late.
const CRASH_DELAY: Duration = Duration::from_secs(2);

#[test]
fn records_survive_an_orderly_stop() {
    let user = operator();
    let answered = ended(&user, &answered_call(user.node.sip, ANNA, ""));
    let refused = ended(&user, &refused_call(user.node.sip, BERT));
    let before = user.run("call list -o csv");

    let user = restart(user, "TERM");
    assert_eq!(user.run("call list -o csv"), before);
    check_records(&user, &answered, &refused);
    assert!(user.run(&format!("call trace {answered}")).contains("BYE"));
    assert!(user.run(&format!("call trace {refused}")).contains("404"));
}

#[test]
fn records_survive_a_crash() {
    let user = operator();
    let answered = ended(&user, &answered_call(user.node.sip, ANNA, ""));
    // The time itself is the promise, so no condition can replace these waits.
    std::thread::sleep(CRASH_DELAY);
    let refused = ended(&user, &refused_call(user.node.sip, BERT));
    std::thread::sleep(CRASH_DELAY);

    let user = restart(user, "KILL");
    check_records(&user, &answered, &refused);
    assert!(user.run(&format!("call trace {answered}")).contains("BYE"));
}

fn check_records(user: &User, answered: &str, refused: &str) {
    let listed = user.run_json("call list");
    assert_eq!(column(&listed["calls"], "call_id"), [refused, answered]);
    let record = user.run_json(&format!("call show {answered}"));
    assert_eq!(record["from"], ANNA);
    assert_eq!(record["q850_cause"], 16);
    assert_eq!(record["end_is_estimated"], false);

    let explain = |id| user.run_json(&format!("explain {id}"));
    assert_eq!(explain(answered)["room_name"], "desk");
    assert_eq!(explain(refused)["reason"], "no-rule");

    user.write("draft.json", &routing("office"));
    let report = failure(user, "what-if -f draft.json", 2);
    assert!(report.contains(answered), "{report}");
    assert!(report.contains("1 of 2 calls would change"), "{report}");
    assert_eq!(counts(&user.run("stats -o jsonl")), json!([["", 2, 1]]));
}

#[test]
fn what_if_fails_without_calls() {
    let user = operator();
    let error = failure(&user, "what-if -f routing.json", 1);
    assert!(error.contains("no call was replayed"), "{error}");
    ended(&user, &answered_call(user.node.sip, ANNA, ""));
    assert!(user.run("what-if -f routing.json").contains("0 of 1 calls"));
}
