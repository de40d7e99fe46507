//! The budgets of a project's objects, of its rules and of its writes to the log.

use std::thread;

use serde_json::{Value, json};

use super::customer::{ADMIN, Customer, ROOM, SIP};
use super::{ANNS_NUMBER, BOBS_NUMBER, SECTIONS, list_number, start};
use crate::support::{Node, write_node_config};

fn customer_with(node: &Node, limits: &Value) -> Customer {
    Customer::create(node.http, "mark-of-bob", &json!({"limits": limits}))
}

fn large_trunk(number: &str, kilobytes: usize) -> Value {
    json!({"numbers": [number], "metadata": "x".repeat(kilobytes << 10)})
}

fn resize(customer: &Customer, trunk: &Value, kilobytes: usize) -> (u16, Value) {
    let update = json!({"metadata": "y".repeat(kilobytes << 10)});
    let request = json!({"sip_trunk_id": trunk["sip_trunk_id"], "update": update});
    customer.ask(SIP, "UpdateSIPInboundTrunk", &request)
}

/// A rule with `count` callers and as many called numbers.
fn square_rule(area: u32, count: u32) -> Value {
    let numbers = Vec::from_iter((0..count).map(|index| format!("+1{area}555{index:04}")));
    let room = json!({"dispatchRuleDirect": {"roomName": ROOM}});
    json!({"dispatch_rule": {"name": area.to_string(), "numbers": numbers, "inbound_numbers": numbers, "rule": room}})
}

#[track_caller]
fn assert_exceeds(answer: &(u16, Value), status: u16, limit: &str) {
    assert_eq!(answer.0, status, "{limit}");
    assert!(answer.1.to_string().contains(limit), "{}", answer.1);
}

#[test]
fn project_is_limited_in_the_size_of_its_objects() {
    let (_data, node) = start();
    let bob = customer_with(&node, &json!({"object_megabytes": 1}));
    let (_, trunk) = list_number(&bob, &large_trunk(BOBS_NUMBER, 600));

    let second = large_trunk(ANNS_NUMBER, 600);
    assert_exceeds(&list_number(&bob, &second), 400, "object_megabytes");
    assert_eq!(resize(&bob, &trunk, 700).0, 200);
    assert_eq!(resize(&bob, &trunk, 1).0, 200);
    assert_eq!(list_number(&bob, &second).0, 200);
}

#[test]
fn log_budget_outlasts_a_restart_and_spares_removals() {
    let (data, node) = start();
    let editor = customer_with(&node, &json!({"log_megabytes_per_day": 2}));
    let mut bob = editor.clone().promoted();
    let (_, trunk) = list_number(&bob, &large_trunk(BOBS_NUMBER, 1_100));
    assert_exceeds(&resize(&bob, &trunk, 1_100), 429, "log_megabytes_per_day");
    bob.change(&json!({"limits": {"log_megabytes_per_day": 1}}));

    drop(node);
    let node = Node::serve(&write_node_config(data.path(), "", SECTIONS));
    bob.http = node.http;

    assert_exceeds(&resize(&bob, &trunk, 1), 429, "log_megabytes_per_day");
    let key = bob.ask(ADMIN, "CreateKey", &json!({"role": "viewer"}));
    assert_exceeds(&key, 429, "log_megabytes_per_day");
    bob.call(ADMIN, "RevokeKey", &json!({"id": editor.key}));
    bob.call(ADMIN, "EraseCalls", &json!({"number": ANNS_NUMBER}));
    bob.call(
        SIP,
        "DeleteSIPTrunk",
        &json!({"sip_trunk_id": trunk["sip_trunk_id"]}),
    );
    let ann = customer_with(&node, &json!({"log_megabytes_per_day": 1}));
    assert_eq!(list_number(&ann, &large_trunk(ANNS_NUMBER, 1)).0, 200);
    bob.change(&json!({"state": "suspended"}));
}

#[test]
fn rule_work_bounds_changes_and_dry_runs() {
    let (_data, node) = start();
    let bob = customer_with(&node, &json!({"rule_work": 150}));
    let create = |area, count| bob.ask(SIP, "CreateSIPDispatchRule", &square_rule(area, count));
    let (_, first) = create(201, 10);

    assert_exceeds(&create(202, 10), 400, "rule_work");
    assert_exceeds(&create(202, 316), 400, "rule_work");
    let draft = json!({"objects": [square_rule(202, 6), square_rule(203, 6)]});
    let dry_run = json!({"draft": draft, "dry_run": true});
    assert_exceeds(&bob.ask(ADMIN, "Apply", &dry_run), 400, "rule_work");
    let tests = bob.ask(ADMIN, "RunPolicyTests", &json!({"draft": draft}));
    assert_exceeds(&tests, 400, "rule_work");

    let id = json!({"sip_dispatch_rule_id": first["sip_dispatch_rule_id"]});
    bob.call(SIP, "DeleteSIPDispatchRule", &id);
    assert_eq!(create(202, 12).0, 200);
}

/// The changes of projects are decided beside the log, each on a catalog that may lack the others.
#[test]
fn racing_changes_take_each_number_once() {
    let (_data, node) = start();
    let customers = [(); 2].map(|()| customer_with(&node, &json!({})));
    let count_listed = |customer: &Customer| {
        (10..20)
            .map(|end| list_number(customer, &json!({"numbers": [format!("+141555501{end}")]})))
            .filter(|(status, _)| *status == 200)
            .count()
    };

    let listed = thread::scope(|scope| {
        [0, 1, 0, 1]
            .map(|index: usize| &customers[index])
            .map(|customer| scope.spawn(move || count_listed(customer)))
            .map(|racer| racer.join().expect("no panic"))
    });

    assert_eq!(listed.iter().sum::<usize>(), 10);
}
