//! Keys that act in all projects with a role below admin.

use std::io::Read as _;

use serde_json::{Value, json};
use tandem_test_kit::until;

use super::customer::{ADMIN, Customer, SIP, operate, text};
use super::{ANNS_NUMBER, BOBS_NUMBER, start, two_customers};
use crate::receiver::Receiver;
use crate::support::{Node, read_response, send};

fn staff(node: &Node, mut request: Value) -> Customer {
    request["all_projects"] = true.into();
    let created = operate(node.http, "CreateKey", &request);
    Customer {
        key: text(&created["key"]["id"]),
        secret: text(&created["secret"]),
        ..Customer::operator(node.http)
    }
}

/// A request with `Tandem-Project`.
fn ask_in(
    key: &Customer,
    project: &str,
    service: &str,
    method: &str,
    body: &Value,
) -> (u16, Value) {
    let fields = format!(
        "Authorization: {}\r\nTandem-Project: {project}\r\n",
        key.bearer()
    );
    let path = format!("/twirp/{service}/{method}");
    send(key.http, "POST", &path, &fields, &body.to_string())
        .and_then(read_response)
        .expect("an answer")
}

#[test]
fn viewer_reads_all_customers_and_changes_none() {
    let (_data, node) = start();
    let receiver = Receiver::start();
    let [ann, bob] = two_customers(&node, &receiver);
    let viewer = staff(&node, json!({"role": "viewer"}));
    let mut phones = [(&ann, ANNS_NUMBER), (&bob, BOBS_NUMBER)]
        .map(|(customer, number)| customer.caller(node.sip, "caller", number, 440.0));
    phones.iter_mut().for_each(tandem_test_kit::Phone::call);

    let listed = viewer.call(ADMIN, "ListCalls", &json!({"all_projects": true}));
    assert_eq!(listed["calls"].as_array().map(Vec::len), Some(2));
    let call = json!({"call_id": listed["calls"][0]["call_id"]});
    viewer.call(ADMIN, "GetCall", &call);
    assert_eq!(viewer.ask(ADMIN, "HangUpCall", &call).0, 403);
    let limited = json!({"role": "application", "limits": {"own_calls_only": true}});
    let (_, refused) = staff(&node, limited).ask(ADMIN, "HangUpCall", &call);
    assert_eq!(refused["meta"]["reason"], "not-own-call", "{refused}");

    // A suspended customer still gets a bill.
    ann.change(&json!({"state": "suspended"}));
    phones[0].bye();
    until("the call is counted", || {
        let (_, usage) = ask_in(&viewer, &ann.project, ADMIN, "GetProjectUsage", &json!({}));
        (usage["inbound"]["calls"] == "1").then_some(())
    });
}

#[test]
fn editor_provisions_customers_but_no_keys() {
    let (_data, node) = start();
    let editor = staff(&node, json!({"role": "editor"}));
    let created = editor.call(ADMIN, "CreateProject", &json!({}));
    let project = text(&created["project"]["id"]);
    let change = |settings| {
        editor
            .ask(
                ADMIN,
                "UpdateProject",
                &json!({"id": project, "settings": settings}),
            )
            .0
    };
    assert_eq!(change(json!({"numbers": {"values": [ANNS_NUMBER]}})), 200);
    let trunk = json!({"trunk": {"numbers": [ANNS_NUMBER]}});
    assert_eq!(
        ask_in(&editor, &project, SIP, "CreateSIPInboundTrunk", &trunk).0,
        200
    );

    assert_eq!(change(json!({"state": "suspended"})), 200);
    assert_eq!(change(json!({"state": "closed"})), 403);
    let viewer = json!({"role": "viewer"});
    for project in [&*project, "default"] {
        assert_eq!(ask_in(&editor, project, ADMIN, "CreateKey", &viewer).0, 403);
    }
}

#[test]
fn customer_gets_no_such_key() {
    let (_data, node) = start();
    let first = Customer::create(node.http, "mark-of-ann", &json!({}));
    let admin = first.clone().promoted();
    let operator = Customer::operator(node.http);
    let create = json!({"role": "viewer", "all_projects": true});
    let update = json!({"id": admin.key, "all_projects": true});
    for key in [&first, &admin, &operator] {
        assert_eq!(
            ask_in(key, &first.project, ADMIN, "CreateKey", &create).0,
            403
        );
        assert_eq!(
            ask_in(key, &first.project, ADMIN, "UpdateKey", &update).0,
            403
        );
    }
}

#[test]
fn confined_key_loses_its_requests_and_streams() {
    let (_data, node) = start();
    let ann = Customer::create(node.http, "mark-of-ann", &json!({}));
    let viewer = staff(&node, json!({"role": "viewer"}));
    let list = || ask_in(&viewer, &ann.project, ADMIN, "ListCalls", &json!({})).0;
    assert_eq!(list(), 200);
    let fields = format!("Authorization: {}\r\n", viewer.bearer());
    let path = "/v1/watch/calls?all_projects=true";
    let mut stream = send(node.http, "GET", path, &fields, "").expect("sent");
    stream.read_exact(&mut [0]).expect("the stream is open");

    operate(
        node.http,
        "UpdateKey",
        &json!({"id": viewer.key, "all_projects": false}),
    );

    assert_eq!(list(), 404);
    let mut rest = String::new();
    stream.read_to_string(&mut rest).expect("the stream ends");
    assert!(rest.contains("no longer acts in all projects"), "{rest}");
}
