//! The decisions that a rule makes without a callback.

use std::collections::BTreeSet;

use serde_json::{Value, json};

use super::server::Server;
use super::{explain, invite, rule, start};
use crate::agents::listed;
use crate::commands::User;
use crate::failover::expect_copies;
use crate::reason;
use crate::support::Node;

#[test]
fn refusal_at_once_and_in_place_of_an_answer() {
    let url = Server::start().url();
    for route in [
        &[("refuse", "486")][..],
        &[("refuse", "486"), ("url", &url)],
    ] {
        let data = tempfile::tempdir().expect("a folder");
        let node = start(data.path(), &rule(route));
        let anna = invite(&node, "anna", "");
        let response = anna.expect("a response", |message| message.status() > 100);
        assert_eq!(response.status(), 486);
        assert!(reason(&response).contains("refused-by-rule"));
        let cause = explain(&node, &anna)["cause"].to_string();
        assert!(cause.contains("refuses it with 486"), "{cause}");
    }
}

#[test]
fn each_call_gets_one_of_the_weighted_agents() {
    let data = tempfile::tempdir().expect("a folder");
    let mut rule = rule(&[("agents", "old=1,paused=0,new=1")]);
    rule["dispatch_rule"]["rule"] = json!({"dispatchRuleIndividual": {"roomPrefix": "call"}});
    let node = start(data.path(), &rule);
    // All of them get the same agent once in 500,000,000 runs.
    let mut phones = Vec::new();
    for number in 0..30 {
        let mut phone = invite(&node, &format!("caller{number}"), "");
        phone.answered(1);
        phones.push(phone);
    }
    let jobs = listed(node.http, "jobs", phones.len());
    let agents: BTreeSet<_> = jobs.iter().map(|job| job["agent_name"].as_str()).collect();
    assert_eq!(agents, [Some("new"), Some("old")].into());
}

#[test]
fn resumed_call_keeps_its_agent() {
    let data = tempfile::tempdir().expect("a folder");
    let node = start(data.path(), &rule(&[("agents", "old=1,new=0")]));
    let mut anna = invite(&node, "anna", "");
    anna.answered(1);
    expect_copies(node.http, "owner", 1);
    // The next process would choose the other agent, as one of another release may.
    let id = explain(&node, &anna)["rule_id"].take();
    let update = json!({"attributes": {"tandem.route.agents": "old=0,new=1"}});
    let request = json!({"sip_dispatch_rule_id": id, "update": update});
    node.sip_api("UpdateSIPDispatchRule", &request);

    drop(node);
    let node = Node::start(data.path(), &[]);
    anna.follow_reinvite();

    assert_eq!(listed(node.http, "jobs", 1)[0]["agent_name"], "old");
}

fn with_attributes(number: &str, attributes: &Value) -> Value {
    json!({"name": number, "numbers": [number], "attributes": attributes, "rule": {"dispatch_rule_direct": {"room_name": "r"}}})
}

#[test]
fn files_and_dry_runs_know_the_policies() {
    let cases = [
        (
            json!({"tandem.route.url": "https://app.test/r?key=1", "tandem.route.timeout": "500ms"}),
            "callback \"https://app.test/r?key=***\".\n  Without an answer within 500ms",
        ),
        (json!({"tandem.route.refuse": "603"}), "refused-by-rule"),
        (
            json!({"tandem.route.agents": "old=9,new=1"}),
            "Of 10 calls, the agent \"old\" gets 9",
        ),
        (
            json!({"tandem.route.forward": "number:+4930222", "tandem.route.trunk": "out"}),
            "calls \"+4930222\"",
        ),
        (
            json!({"tandem.stream.url": "wss://bot.test/ws"}),
            "A stream to \"wss://bot.test/ws\" talks",
        ),
        (
            json!({"tandem.voice.url": "https://bot.test/v"}),
            "voice URL \"https://bot.test/v\"",
        ),
    ];
    let user = User::new();
    let rules = cases.iter().zip(100..);
    let rules =
        rules.map(|((attributes, _), number)| with_attributes(&number.to_string(), attributes));
    let trunk = json!({"id": "out", "address": "192.0.2.1", "numbers": ["+4930111"]});
    let objects = json!({"outbound_trunks": [trunk], "dispatch_rules": Value::from_iter(rules)});
    user.write("a.json", &objects);
    user.run("apply -f a.json");

    let other = User::new();
    let exported = other.folder.path().join("b.yaml");
    let export = user.run("export");
    assert!(!export.contains("key=1"), "{export}");
    std::fs::write(exported, export.replace("key=***", "key=1")).expect("written");
    other.run("apply -f b.yaml");
    for ((_, expected), number) in cases.iter().zip(100..) {
        let text = other.run(&format!(
            "explain --from anna --to {number} --source 127.0.0.1"
        ));
        assert!(text.contains(expected), "{text}");
    }

    let wrong = with_attributes("200", &json!({"tandem.route.refuse": "200"}));
    let path = "/twirp/livekit.SIP/CreateSIPDispatchRule";
    let (status, refusal) = user.node.post(path, &json!({"dispatch_rule": wrong}));
    assert_eq!(status, 400);
    assert!(refusal.to_string().contains("400 to 699"), "{refusal}");
}
