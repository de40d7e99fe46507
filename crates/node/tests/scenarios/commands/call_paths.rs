//! Explanations, the list of numbers, what-if and policy tests show the whole path of a call.

use serde_json::{Value, json};

use super::User;
use crate::explain::CallProbe;

const DRY_RUN: &str = "explain --from +4940 --to +4930100 --source 127.0.0.1";

/// A menu during `hours`, and a room for the rest of the time.
fn company(hours: &str) -> Value {
    let own_room = json!({"dispatch_rule_individual": {"room_prefix": "call"}});
    let target = |name: &str| {
        json!({
            "name": name,
            "rule": {"dispatch_rule_direct": {"room_name": name}},
            "attributes": {"tandem.target_only": "true"},
        })
    };
    let main = json!({
        "name": "main",
        "numbers": ["+4930100"],
        "rule": own_room,
        "attributes": {
            "tandem.hours.open": hours,
            "tandem.hours.time_zone": "Europe/Berlin",
            "tandem.hours.closed": "rule:night",
            "tandem.menu.prompt": "Press 1.",
            "tandem.menu.key.1": "rule:sales",
        },
    });
    json!({
        "inbound_trunks": [{"name": "carrier", "numbers": ["+4930100"]}],
        "dispatch_rules": [main, target("night"), target("sales")],
    })
}

fn user_with(hours: &str) -> User {
    let user = User::new();
    user.write("company.json", &company(hours));
    user.run("apply -f company.json");
    user
}

/// The output with single blanks between its words, so that the widths of columns do not matter.
fn words(text: &str) -> String {
    Vec::from_iter(text.split_whitespace()).join(" ")
}

#[test]
fn dry_runs_take_a_time_and_keys() {
    let user = user_with("Mo-Fr 09:00-17:00");
    let night = user.run_json(&format!("{DRY_RUN} --at 2027-03-29T08:59:00+02:00"));
    assert_eq!(night["room_name"], "night", "{night}");
    assert_eq!(night["path"][0]["exit"], "closed");

    let by_day = format!("{DRY_RUN} --at 2027-03-29T07:00");
    let menu = user.run_json(&by_day);
    assert_eq!(menu["links"][0]["next_rule_name"], "sales", "{menu}");
    let sales = words(&user.run(&format!("{by_day} --keys 1")));
    assert!(
        sales.contains("main the caller presses 1 rule:sales"),
        "{sales}"
    );

    let numbers = words(&user.run("number list"));
    assert!(
        numbers.ends_with("night room night └ key 1 sales room sales"),
        "{numbers}"
    );

    let call = json!({"to": "+4930100", "at": "2027-03-29T09:00:00+02:00", "keys": 1});
    let test = json!({"name": "sales", "call": call, "expect": {"target": "rule:sales"}});
    user.write("a.test.yaml", &json!({"tests": [test]}));
    user.run("test a.test.yaml --require");
    user.write("company.json", &company("Mo-Fr 10:00-17:00"));
    let refusal = super::names::errors(&user, "apply -f company.json");
    assert!(
        refusal.contains("expected target rule:sales, got rule:night"),
        "{refusal}"
    );
}

#[test]
fn past_calls_show_their_path() {
    let user = user_with("24/7 off");
    let status = CallProbe::at("127.0.0.1").call(user.node.sip, "+4940", "+4930100", "late");
    assert_eq!(status, 200);
    let explained = user.run_json("explain --call late");
    let id = super::text(&explained, "call_id");
    for command in ["explain", "call show"] {
        let printed = words(&user.run(&format!("{command} {id}")));
        assert!(
            printed.contains("main the rule is closed rule:night"),
            "{printed}"
        );
        assert!(
            printed.contains("outside its hours \"24/7 off\""),
            "{printed}"
        );
    }

    user.run("what-if -f company.json");
    user.write("company.json", &company("24/7"));
    let output = user
        .command("what-if -f company.json")
        .output()
        .expect("it runs");
    let printed = String::from_utf8_lossy(&output.stdout);
    assert_eq!(output.status.code(), Some(2), "{printed}");
    assert!(printed.contains("rule:night → -"), "{printed}");
}
