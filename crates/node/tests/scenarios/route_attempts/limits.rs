//! The limits against toll fraud apply to each attempt.

use serde_json::{Value, json};

use super::{ADMIN, NUMBER, Testbed, call, text};
use crate::hostile::{SDP, ended};
use crate::toll_fraud::{CREATE, bearer};

#[test]
fn trunks_at_a_limit_are_skipped() {
    let testbed = Testbed::start(
        "",
        &[
            json!({"limits": {"concurrent_calls": 1}}),
            json!({"limits": {"allowed_destinations": ["DE"]}}),
            json!({"limits": {"calls_per_day": 1}}),
        ],
    );
    let [first, _, third] = &testbed.carriers[..] else {
        panic!("three carriers");
    };
    let place = |room: &str| {
        let mut request = call(&testbed.set, NUMBER);
        request["room_name"] = room.into();
        testbed.node.post(CREATE, &request)
    };
    place("one");
    first.answer(&first.expect("INVITE"), 503, "a", "");
    third.answer(&third.expect("INVITE"), 200, "c", SDP);
    third.expect("ACK");

    // The call has left the first trunk, and has used up the third.
    assert_eq!(place("two").0, 200);
    let invite = first.expect("INVITE");
    let (status, error) = place("three");
    assert_eq!(status, 429, "{error}");
    assert_eq!(error["meta"]["reason"], "calls-at-once");
    first.answer(&invite, 503, "a", "");
    ended(&testbed.node, 2);
    let path = format!("{ADMIN}/ListCalls");
    let (_, list) = testbed.node.post(&path, &json!({"which": "ended"}));
    let mut calls = list["calls"].as_array().expect("calls").iter();
    let second = calls.find(|call| call["room_name"] == "two");
    assert_eq!(second.expect("a record")["reason"], "trunk-failed");
    assert!(testbed.carriers[1].socket.try_receive_datagram().is_none());
    assert!(third.socket.try_receive_datagram().is_none());
}

#[test]
fn call_counts_once_for_its_key() {
    let limits = "[api.key_limits.devkey]\ncalls_per_day = 1\nconcurrent_calls = 1\n";
    let testbed = Testbed::start(limits, &[json!({}), json!({})]);
    testbed.place(&Value::Null);
    testbed.refuse(0, 503);
    testbed.refuse(1, 486);
    assert_eq!(ended(&testbed.node, 1)["reason"], "busy");
    let (_, error) = testbed.node.post(CREATE, &call(&testbed.set, NUMBER));
    assert_eq!(error["meta"]["reason"], "calls-per-day");
}

#[test]
fn token_names_the_set_or_its_trunks() {
    let testbed = Testbed::start("", &[json!({}), json!({})]);
    let place = |allowed: &str, named: &str| {
        let token = bearer("secret", &json!({"call": true, "trunks": [allowed]}));
        testbed.node.post_as(&token, CREATE, &call(named, NUMBER)).0
    };
    assert_eq!(place(&testbed.set, &testbed.trunks[0]), 403);
    assert_eq!(place("ST_other", &testbed.set), 403);

    assert_eq!(place(&testbed.trunks[1], &testbed.set), 200);
    testbed.refuse(1, 486);
    assert!(testbed.carriers[0].socket.try_receive_datagram().is_none());
    ended(&testbed.node, 3);

    assert_eq!(place(&testbed.set, &testbed.set), 200);
    testbed.refuse(0, 503);
    assert!(text(&testbed.refuse(1, 486)).contains(NUMBER));
}

#[test]
fn request_cannot_choose_the_host() {
    let testbed = Testbed::start("", &[json!({})]);
    for (field, value) in [
        ("headers", json!({"route": "<sip:127.0.0.9;lr>"})),
        ("sip_request_uri", json!({"raw": "sip:a@127.0.0.9"})),
    ] {
        let mut request = call(&testbed.set, NUMBER);
        request[field] = value;
        let (status, error) = testbed.node.post(CREATE, &request);
        assert_eq!(status, 400, "{error}");
    }
}

#[test]
fn paused_trunk_is_skipped_and_keeps_its_calls() {
    let testbed = Testbed::start("", &[json!({}), json!({})]);
    let node = &testbed.node;
    let pause = |is_paused: bool| {
        let update = json!({"sip_trunk_id": testbed.trunks[0], "update": {"paused": is_paused}});
        node.sip_api("UpdateSIPOutboundTrunk", &update);
    };
    testbed.place(&json!({"room_name": "running"}));
    testbed.accept(0);
    pause(true);
    testbed.place(&Value::Null);
    testbed.refuse(1, 486);
    assert_eq!(ended(node, 1)["trunk_id"], testbed.trunks[1]);
    let (_, error) = node.post(CREATE, &call(&testbed.trunks[0], NUMBER));
    assert_eq!(error["meta"]["reason"], "trunk-paused", "{error}");
    assert!(testbed.carriers[0].socket.try_receive_datagram().is_none());

    pause(false);
    testbed.place(&Value::Null);
    testbed.refuse(0, 486);
}

#[test]
fn trunk_inside_a_request_meets_the_limits_of_its_host() {
    let limits = json!({"limits": {"allowed_destinations": ["US"], "calls_per_day": 1}});
    let testbed = Testbed::start("", &[limits, json!({})]);
    let port = testbed.carriers[0].address.port();
    let inline = |host: &str, number: &str| {
        let trunk = json!({"hostname": format!("{host}:{port}")});
        let request = json!({"trunk": trunk, "sip_call_to": number, "sip_number": "+15550100", "room_name": "meeting"});
        testbed.node.post(CREATE, &request).1
    };
    for host in ["127.0.0.1", "localhost"] {
        let error = inline(host, "+5371234567");
        assert_eq!(
            error["meta"]["reason"], "destination-not-allowed",
            "{error}"
        );
    }
    inline("127.0.0.1", NUMBER);
    testbed.refuse(0, 486);
    assert_eq!(
        inline("127.0.0.1", NUMBER)["meta"]["reason"],
        "calls-per-day"
    );
    let (_, error) = testbed.node.post(CREATE, &call(&testbed.trunks[0], NUMBER));
    assert_eq!(error["meta"]["reason"], "calls-per-day");

    // Another stored trunk to the same host keeps its own limits.
    let (status, placed) = testbed
        .node
        .post(CREATE, &call(&testbed.trunks[1], "+5371234567"));
    assert_eq!(status, 200, "{placed}");
}
