//! Calls over a lent inbound trunk, and their explanations.

use serde_json::json;

use super::customer::{ADMIN, Customer, ROOM, SIP, text};
use super::{ANNS_NUMBER, any_number, calls, list_number, start};

#[test]
fn only_the_operator_explains_the_calls_of_all_projects() {
    let (_data, node) = start();
    let operator = Customer::operator(node.http);
    let trunk = text(&list_number(&operator, &any_number()).1["sip_trunk_id"]);
    let settings = json!({"numbers": {"values": [ANNS_NUMBER]}, "carriers": {"values": [trunk]}});
    let ann = Customer::create(node.http, "mark-of-ann", &settings);
    let bob = Customer::create(node.http, "mark-of-bob", &json!({}));
    let rule = json!({"rule": {"dispatchRuleDirect": {"roomName": ROOM}}});
    ann.call(
        SIP,
        "CreateSIPDispatchRule",
        &json!({"dispatch_rule": rule}),
    );
    let mut caller = ann.caller(node.sip, "caller", ANNS_NUMBER, 440.0);
    caller.call();
    assert_eq!(calls(&ann)[0]["trunk_id"], trunk);

    let dry_run = json!({"from": "+14155550111", "to": ANNS_NUMBER, "source": "127.0.0.1"});
    for (asker, project, status) in [(&operator, &ann, 200), (&ann, &ann, 200), (&bob, &bob, 404)] {
        let answer = asker.call(ADMIN, "Explain", &dry_run);
        assert_eq!(answer["project"], project.project, "{answer}");
        assert_eq!(answer["status"], status, "{answer}");
    }

    let moved = json!({"sip_trunk_id": trunk, "allowed_addresses": ["192.0.2.1"]});
    let draft = json!({"objects": [{"inbound_trunk": moved}]});
    let report = operator.call(ADMIN, "WhatIf", &json!({"draft": draft}));
    let changed = &report["calls"][0];
    assert_eq!(changed["project"], ann.project, "{report}");
    assert_eq!(changed["after"]["verdict"], "source-not-allowed");
    let of_all = json!({"draft": {}, "all_projects": true});
    assert_eq!(bob.ask(ADMIN, "WhatIf", &of_all).0, 403);
}
