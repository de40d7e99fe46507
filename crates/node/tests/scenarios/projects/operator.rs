//! The operator's view of all projects, and their usage.

use std::fs;
use std::io::{BufRead as _, BufReader};
use std::path::Path;
use std::process::{Command, Output};

use serde_json::{Value, json};
use tandem_test_kit::until;

use super::customer::{ADMIN, Customer, ROOM, SIP, operate, text};
use super::{ANNS_NUMBER, BOBS_NUMBER, SECTIONS, calls, start};
use crate::support::{Node, TANDEM, send, send_request, write_node_config};

/// Ann takes calls over a lent carrier, whose id is returned too, and Bob over a trunk of his own.
fn customers(node: &Node) -> (Customer, Customer, String) {
    let trunk = json!({"trunk": {"numbers": ["+4930111"], "allowed_addresses": ["127.0.0.1"]}});
    let lent = text(&node.sip_api("CreateSIPInboundTrunk", &trunk)["sip_trunk_id"]);
    let settings = json!({"numbers": {"values": [ANNS_NUMBER]}, "carriers": {"values": [lent]}});
    let ann = Customer::create(node.http, "mark-of-ann", &settings);
    let bob = Customer::create(node.http, "mark-of-bob", &json!({}));
    bob.call(
        SIP,
        "CreateSIPInboundTrunk",
        &json!({"trunk": {"numbers": [BOBS_NUMBER]}}),
    );
    let rule = json!({"rule": {"dispatchRuleDirect": {"roomName": ROOM}}});
    for customer in [&ann, &bob] {
        customer.call(SIP, "CreateSIPDispatchRule", &rule);
    }
    (ann, bob, lent)
}

fn usage(node: &Node, customer: &Customer) -> Value {
    operate(
        node.http,
        "GetProjectUsage",
        &json!({"id": customer.project}),
    )
}

/// Makes the customer's first call, and waits until it is counted.
fn complete_call(node: &Node, customer: &Customer, number: &str) {
    let mut phone = customer.caller(node.sip, "caller", number, 440.0);
    phone.call();
    phone.bye();
    until("the call is counted", || {
        (usage(node, customer)["inbound"]["calls"] == "1").then_some(())
    });
}

fn tandem(node: &Node, dir: &Path, line: &str) -> Output {
    Command::new(TANDEM)
        .args(line.split(' '))
        .current_dir(dir)
        .env("LIVEKIT_URL", format!("http://{}", node.http))
        .env("LIVEKIT_API_KEY", "devkey")
        .env("LIVEKIT_API_SECRET", "secret")
        .output()
        .expect("it runs")
}

fn printed(output: Output) -> String {
    assert!(output.status.success(), "{output:?}");
    String::from_utf8(output.stdout).expect("text")
}

/// The data of a stream's first events. Heartbeats count too, so that a missing event ends the test.
fn watch(node: &Node, path: &str) -> impl Iterator<Item = String> {
    let fields = format!(
        "Authorization: {}\r\n",
        Customer::operator(node.http).bearer()
    );
    let stream = send(node.http, "GET", path, &fields, "").expect("sent");
    BufReader::new(stream)
        .lines()
        .map_while(Result::ok)
        .take(100)
        .filter(|line| line.starts_with("data:"))
}

#[test]
fn id_is_enough_to_reach_a_call() {
    let (data, node) = start();
    let (ann, _, _) = customers(&node);
    let named = format!(r#""project":"{}""#, ann.project);
    assert!(watch(&node, "/v1/watch?all_projects=true").any(|change| change.contains(&named)));
    let mut events = watch(&node, "/v1/watch/calls?all_projects=true");
    events.next().expect("the stream has begun");
    let mut phone = ann.caller(node.sip, "caller", ANNS_NUMBER, 440.0);
    phone.call();
    assert!(events.any(|event| event.contains(&named)));

    let id = text(&calls(&ann)[0]["call_id"]);
    let run = |line: &str| printed(tandem(&node, data.path(), line));
    assert!(!run("call list").contains(&id));
    for line in [
        "call list --all-projects",
        "call list --all-projects -o csv",
        &format!("call show {id}"),
        &format!("call trace {id} -o json"),
        &format!("call trace {} -o json", phone.call_id()),
    ] {
        assert!(run(line).contains(&ann.project), "{line}");
    }
    assert!(run("history events --all-projects -o json").contains(&named));
    run(&format!("call hold {id}"));
    run(&format!("call hangup {id}"));
    until("the call has ended", || {
        calls(&ann).pop().filter(|call| call["state"] == "ended")
    });
}

#[test]
fn feed_has_one_project_or_all() {
    let (_data, node) = start();
    let (ann, bob, _) = customers(&node);
    complete_call(&node, &ann, ANNS_NUMBER);
    complete_call(&node, &bob, BOBS_NUMBER);
    let called = |requester: &Customer, all_projects: bool| {
        let page = requester.call(ADMIN, "GetCallFeed", &json!({"all_projects": all_projects}));
        let items = page["items"].as_array().expect("a list");
        Vec::from_iter(items.iter().map(|item| text(&item["call"]["to"])))
    };
    let operator = Customer::operator(node.http);
    assert_eq!(called(&ann, false), [ANNS_NUMBER]);
    assert_eq!(called(&bob, false), [BOBS_NUMBER]);
    assert!(called(&operator, false).is_empty());
    assert_eq!(called(&operator, true).len(), 2);

    let page = ann.call(ADMIN, "GetCallFeed", &json!({}));
    let (status, _) = bob.ask(ADMIN, "GetCallFeed", &json!({"cursor": page["cursor"]}));
    assert_eq!(status, 400);
}

#[test]
fn only_the_operator_sees_all_projects() {
    let (_data, node) = start();
    let created = operate(node.http, "CreateKey", &json!({"role": "editor"}));
    let editor = Customer {
        key: text(&created["key"]["id"]),
        secret: text(&created["secret"]),
        ..Customer::operator(node.http)
    };
    let ann = Customer::create(node.http, "mark-of-ann", &json!({})).promoted();
    for requester in [ann, editor] {
        for method in ["ListCalls", "GetCallFeed", "GetCallStats", "ListHistory"] {
            let (status, _) = requester.ask(ADMIN, method, &json!({"all_projects": true}));
            assert_eq!(status, 403, "{method}");
        }
        assert_eq!(
            requester
                .ask(ADMIN, "GetCallStats", &json!({"by": "project"}))
                .0,
            403
        );
        for path in [
            "/v1/watch?all_projects=true",
            "/v1/watch/calls?all_projects=true",
        ] {
            let (status, _) =
                send_request(node.http, "GET", path, &requester.bearer(), "").expect("an answer");
            assert_eq!(status, 403, "{path}");
        }
    }
}

#[test]
fn lent_carrier_counts_the_calls_of_customers() {
    let (data, node) = start();
    let (ann, bob, lent) = customers(&node);
    complete_call(&node, &ann, ANNS_NUMBER);
    complete_call(&node, &bob, BOBS_NUMBER);
    for (request, attempts, groups) in [
        (json!({}), "0", 0),
        (json!({"trunk_id": lent}), "1", 0),
        (json!({"by": "trunk"}), "1", 1),
        (json!({"by": "project"}), "2", 2),
        (json!({"by": "project", "trunk_id": lent}), "1", 1),
        (json!({"by": "trunk", "all_projects": true}), "2", 2),
        (json!({"by": "region", "all_projects": true}), "2", 1),
    ] {
        let stats = operate(node.http, "GetCallStats", &request);
        assert_eq!(stats["total"]["stats"]["attempts"], attempts, "{request}");
        assert_eq!(
            stats["groups"].as_array().map(Vec::len),
            Some(groups),
            "{request}"
        );
    }
    let of_bob = bob.call(ADMIN, "GetCallStats", &json!({"trunk_id": lent}));
    assert_eq!(of_bob["total"]["stats"]["attempts"], "0");

    // The bill does not change when the loan ends.
    ann.change(&json!({"carriers": {}}));
    let month = text(&usage(&node, &ann)["month"]);
    let csv = printed(tandem(&node, data.path(), "project usage -o csv"));
    for (customer, kind) in [(&ann, "lent_carriers"), (&bob, "own_carriers")] {
        let row = format!("{},{month},{kind},inbound,1,", customer.project);
        assert!(csv.contains(&row), "{csv}");
    }
}

#[test]
fn usage_after_restore_is_incomplete() {
    let (old, lost) = start();
    let (ann, _, _) = customers(&lost);
    complete_call(&lost, &ann, ANNS_NUMBER);
    let new = tempfile::tempdir().expect("a folder");
    let config = write_node_config(new.path(), "", SECTIONS);
    printed(tandem(&lost, new.path(), "backup kept"));
    printed(tandem(&lost, new.path(), "restore kept --config node.toml"));
    drop(lost);
    let key = "data/vault.key";
    fs::copy(old.path().join(key), new.path().join(key)).expect("copied");

    let node = Node::serve(&config);
    until("the gap is reported", || {
        usage(&node, &ann)["problems"]
            .to_string()
            .contains("restored")
            .then_some(())
    });
    assert!(
        !tandem(&node, new.path(), "project usage -o csv")
            .status
            .success()
    );
    let later = Customer::create(node.http, "mark-of-cyd", &json!({}));
    assert_eq!(usage(&node, &later)["problems"], json!([]));
}
