//! Rules that ask a callback, refuse, forward, or choose an agent by weight.

mod rules;
pub(crate) mod server;

use std::path::Path;

use base64::Engine as _;
use base64::engine::general_purpose::STANDARD;
use jsonwebtoken::{DecodingKey, Validation};
use ring::digest::{SHA256, digest};
use serde_json::{Value, json};
use tandem_rtp_proto::Codec;
use tandem_test_kit::{Bot, Phone, talk_until, until};

use self::server::Server;
use crate::agents::listed;
use crate::failover::{expect_copies, expect_echo};
use crate::hostile::notices;
use crate::reason;
use crate::support::{Node, write_node_config};
use crate::toll_fraud::Carrier;

const EXPLAIN: &str = "/twirp/tandem.admin.v1.Admin/Explain";

/// A rule for the room `fallback`, with these attributes after `tandem.route.`.
fn rule(route: &[(&str, &str)]) -> Value {
    let attributes: Value = route
        .iter()
        .map(|(key, value)| (format!("tandem.route.{key}"), *value))
        .collect();
    json!({"dispatch_rule": {"rule": {"dispatchRuleDirect": {"roomName": "fallback"}}, "attributes": attributes}})
}

/// A rule that waits as long as it may, so that a busy machine fails no test.
fn asking(server: &Server) -> Value {
    rule(&[("url", &server.url()), ("timeout", "10s")])
}

fn start(data: &Path, rule: &Value) -> Node {
    let node = Node::start(data, &["--answer", "at-once"]);
    node.sip_api("CreateSIPDispatchRule", rule);
    node
}

fn invite(node: &Node, from: &str, headers: &str) -> Phone {
    let phone = Phone::new(node.sip, from, "100", Codec::Pcmu, 440.0);
    phone.invite(1, headers);
    phone
}

fn explain(node: &Node, phone: &Phone) -> Value {
    let (status, explained) = node.post(EXPLAIN, &json!({"call_id": phone.call_id()}));
    assert_eq!(status, 200, "{explained}");
    explained
}

fn callers(node: &Node) -> Value {
    let path = "/twirp/livekit.RoomService/ListParticipants";
    node.post(path, &json!({"room": "meeting"})).1["participants"].take()
}

fn expect_count(node: &Node, outcome: &str, count: usize) {
    let (_, page) = node.get_as("", "/metrics");
    let line = format!("tandem_route_callbacks_total{{outcome=\"{outcome}\"}} {count}\n");
    assert!(page.as_str().expect("text").contains(&line), "{line}");
}

fn expect_prompt(phone: &mut Phone) {
    talk_until("the prompt", &mut [phone], |phones| {
        phones[0].loudest() > 5000
    });
}

#[test]
fn answer_chooses_room_agent_and_attributes() {
    let (data, server) = (tempfile::tempdir().expect("a folder"), Server::start());
    let node = start(data.path(), &asking(&server));
    let mut anna = invite(&node, "anna", "X-Case: 7\r\n");

    let asked = server.next();
    let secret = DecodingKey::from_secret(b"secret").expect("a secret");
    let token = &asked.headers["authorization"];
    let token = jsonwebtoken::decode::<Value>(token, &secret, &Validation::default());
    let hash = STANDARD.encode(digest(&SHA256, asked.body.as_bytes()));
    assert_eq!(token.expect("a valid token").claims["sha256"], hash);
    let call = asked.call();
    let facts = [&call["from"], &call["to"], &call["headers"]["x-case"]];
    assert_eq!(facts, ["anna", "100", "7"]);
    asked.answer(&json!({
        "room_name": "meeting", "metadata": "gold", "attributes": {"customer": "42"},
        "agent": {"agent_name": "sales", "metadata": "hello"},
    }));

    anna.answered(1);
    let caller = &callers(&node)[0];
    assert_eq!(caller["metadata"], "gold");
    assert_eq!(caller["attributes"]["customer"], "42");
    assert!(!caller.to_string().contains("private"), "{caller}");
    let job = &listed(node.http, "jobs", 1)[0];
    assert_eq!([&job["agent_name"], &job["metadata"]], ["sales", "hello"]);
    anna.bye();
    let explained = explain(&node, &anna);
    assert_eq!(explained["call_id"], call["call_id"]);
    assert_eq!(
        explained["route_callback"]["answer"],
        json!({"room_name": "meeting", "metadata": "***", "agent": "sales", "attributes.customer": "42"})
    );
    let cause = explained["cause"].as_str().expect("a cause");
    assert!(
        cause.contains("token=***") && cause.contains("has answered"),
        "{cause}"
    );
    expect_count(&node, "answered", 1);
}

#[test]
fn stream_of_the_answer_replaces_that_of_the_rule() {
    let (data, server) = (tempfile::tempdir().expect("a folder"), Server::start());
    let (chosen, fallback) = (Bot::start(), Bot::start());
    let mut rule = asking(&server);
    rule["dispatch_rule"]["attributes"]["tandem.stream.url"] = json!(fallback.url());
    let node = start(data.path(), &rule);

    let mut anna = invite(&node, "anna", "");
    let stream = json!({"url": chosen.url(), "parameters": {"customer": "42"}});
    let answer = json!({"room_name": "meeting", "stream": stream});
    server.next().answer(&answer);
    anna.answered(1);
    let stream = chosen.stream();
    let parameters = &stream.expect("start")["start"]["customParameters"];
    assert_eq!(parameters["customer"], "42");

    // The rule's bot has had no connection for the first call.
    let mut bert = invite(&node, "bert", "");
    let asked = server.next();
    let call = asked.call();
    asked.respond(500, "");
    bert.answered(1);
    let start = fallback.stream().expect("start");
    assert_eq!(
        call["call_id"],
        crate::twiml::id_of(&start["start"]["callSid"])
    );
}

#[test]
fn refused_caller_hears_no_ringing_and_delays_nobody() {
    let (data, server) = (tempfile::tempdir().expect("a folder"), Server::start());
    let node = start(data.path(), &asking(&server));
    let anna = invite(&node, "anna", "");
    let slow = server.next();
    let mut bert = invite(&node, "bert", "");
    server.next().respond(204, "");
    bert.answered(1);

    slow.answer(&json!({"refuse": 603}));
    let response = anna.expect("a response", |message| message.status() > 100);
    assert_eq!(response.status(), 603);
    assert!(reason(&response).contains("refused-by-callback"));
    assert_eq!(explain(&node, &bert)["room_name"], "fallback");
}

#[test]
fn cancel_stops_the_request() {
    let (data, server) = (tempfile::tempdir().expect("a folder"), Server::start());
    let node = start(data.path(), &asking(&server));
    let anna = invite(&node, "anna", "");
    let asked = server.next();
    anna.cancel(1);
    anna.expect_status(487);
    let cancelled = std::time::Instant::now();
    asked.expect_close();
    assert!(
        cancelled.elapsed().as_secs() < 5,
        "only the timeout has closed it"
    );
    assert_eq!(
        explain(&node, &anna)["route_callback"]["outcome"],
        "unanswered"
    );
}

fn expect_fallback(node: &Node, mut phone: Phone, outcome: &str, notice: &str) {
    phone.answered(1);
    let explained = explain(node, &phone);
    assert_eq!(explained["room_name"], "fallback");
    assert_eq!(explained["route_callback"]["outcome"], outcome);
    assert!(notices(&explained).contains(&notice), "{explained}");
    phone.bye();
}

#[test]
fn rule_applies_after_a_wrong_answer() {
    let (data, server) = (tempfile::tempdir().expect("a folder"), Server::start());
    let node = start(data.path(), &asking(&server));
    let huge = json!({"room_name": "meeting", "metadata": "a".repeat(40_000)}).to_string();
    let unknown = r#"{"room_name": "meeting", "forward": "account:nobody"}"#;
    for (status, body, outcome, notice) in [
        (500, "{}", "error-status", "route-unreachable"),
        (200, &*huge, "too-large", "route-bad-answer"),
        (200, "<html>", "bad-answer", "route-bad-answer"),
        (200, unknown, "bad-answer", "route-bad-answer"),
    ] {
        let phone = invite(&node, "anna", "");
        server.next().respond(status, body);
        expect_fallback(&node, phone, outcome, notice);
    }
    drop(server);
    let phone = invite(&node, "anna", "");
    expect_fallback(&node, phone, "unreachable", "route-unreachable");
    expect_count(&node, "bad-answer", 2);
}

#[test]
fn wrong_answer_still_refuses_or_asks_for_its_pin() {
    let (data, server) = (tempfile::tempdir().expect("a folder"), Server::start());
    let node = start(data.path(), &asking(&server));
    let padded = |len| format!(r#""metadata": "{}""#, "a".repeat(len));
    for (status, body) in [
        (200, r#"{"refuse": 603, "reason": "x"}"#.to_owned()),
        (403, r#"{"refuse": 603}"#.to_owned()),
        (200, format!(r#"{{{}, "refuse": 603}}"#, padded(40_000))),
        (200, format!(r#"{{"refuse": 603, {}}}"#, padded(400_000))),
    ] {
        let phone = invite(&node, "anna", "");
        server.next().respond(status, &body);
        let response = phone.expect("a response", |message| message.status() > 100);
        assert_eq!(response.status(), 603);
    }

    let mut phone = invite(&node, "anna", "");
    server.next().answer(&json!({"pin": 73}));
    phone.answered(1);
    expect_prompt(&mut phone);
    phone.dial("74#");
    let bye = phone.expect("BYE", |message| message.bytes().starts_with(b"BYE"));
    assert!(reason(&bye).contains("wrong-pin"));
}

#[test]
fn rule_applies_after_the_timeout() {
    let (data, server) = (tempfile::tempdir().expect("a folder"), Server::start());
    let node = start(
        data.path(),
        &rule(&[("url", &server.url()), ("timeout", "100ms")]),
    );
    expect_fallback(&node, invite(&node, "anna", ""), "late", "route-late");
    expect_count(&node, "late", 1);
}

#[test]
fn inner_network_is_not_asked() {
    let (data, server) = (tempfile::tempdir().expect("a folder"), Server::start());
    let node = Node::serve(&write_node_config(data.path(), "", ""));
    node.sip_api("CreateSIPDispatchRule", &asking(&server));
    expect_fallback(
        &node,
        invite(&node, "anna", ""),
        "forbidden",
        "url-forbidden",
    );
    assert!(!server.has_request());
}

#[test]
fn caller_without_the_trunks_password_causes_no_request() {
    let (data, server) = (tempfile::tempdir().expect("a folder"), Server::start());
    let node = start(data.path(), &asking(&server));
    let trunk = json!({"numbers": ["200"], "auth_username": "u", "auth_password": "p"});
    node.sip_api("CreateSIPInboundTrunk", &json!({"trunk": trunk}));
    node.sip_api(
        "CreateSIPInboundTrunk",
        &json!({"trunk": {"numbers": ["100"]}}),
    );
    let stranger = Phone::new(node.sip, "mallory", "200", Codec::Pcmu, 440.0);
    stranger.invite(1, "");
    stranger.expect_status(407);
    let _anna = invite(&node, "anna", "");
    assert_eq!(server.next().call()["from"], "anna");
}

#[test]
fn withheld_callers_have_identities_of_their_own() {
    let (data, server) = (tempfile::tempdir().expect("a folder"), Server::start());
    let node = start(data.path(), &asking(&server));
    for from in ["Restricted", "0000000000", "+266696687"] {
        let _phone = invite(&node, from, "");
        let call = server.next().call();
        let id = call["call_id"].as_str().expect("an id");
        assert_eq!(call["participant_identity"], format!("sip_{id}"));
    }
}

#[test]
fn hidden_number_stays_hidden() {
    let (data, server) = (tempfile::tempdir().expect("a folder"), Server::start());
    let node = start(data.path(), &asking(&server));
    let headers =
        "Privacy: id\r\nP-Asserted-Identity: <tel:+4930111222>\r\nX-Caller: 4930111222\r\n";
    let _caller = invite(&node, "+4930111222", headers);
    let asked = server.next();
    assert_eq!(asked.call()["number_is_hidden"], true);
    assert!(!asked.body.contains("30111222"), "{}", asked.body);
}

#[test]
fn pin_and_room_of_an_answer_outlive_the_node() {
    let (data, server) = (tempfile::tempdir().expect("a folder"), Server::start());
    let node = start(data.path(), &asking(&server));
    let [mut right, mut wrong] = ["anna", "bert"].map(|name| {
        let mut phone = invite(&node, name, "");
        server
            .next()
            .answer(&json!({"room_name": "echo", "pin": "73"}));
        phone.answered(1);
        expect_prompt(&mut phone);
        phone
    });
    expect_copies(node.http, "owner", 2);
    node.signal("TERM");
    node.wait();

    let node = Node::start(data.path(), &[]);
    for phone in [&mut right, &mut wrong] {
        phone.follow_reinvite();
        phone.clear_audio();
        expect_prompt(phone);
    }
    right.dial("73#");
    wrong.dial("74#");
    expect_echo(&mut right);
    let bye = wrong.expect("BYE", |message| message.bytes().starts_with(b"BYE"));
    assert!(reason(&bye).contains("wrong-pin"));
    assert_eq!(
        explain(&node, &right)["route_callback"]["answer"]["pin"],
        "***"
    );
    assert!(!server.has_request());
}

#[test]
fn rule_with_a_pin_asks_after_it() {
    let (data, server) = (tempfile::tempdir().expect("a folder"), Server::start());
    let mut rule = asking(&server);
    rule["dispatch_rule"]["rule"]["dispatchRuleDirect"]["pin"] = json!("12");
    let node = start(data.path(), &rule);
    let mut anna = invite(&node, "anna", "");
    anna.answered(1);
    expect_prompt(&mut anna);
    assert!(!server.has_request());
    anna.dial("12#");
    server.next().answer(&json!({"room_name": "meeting"}));
    until("the caller is in the room", || {
        callers(&node).get(0).cloned()
    });
}

#[test]
fn forwarding_keeps_the_limits_of_its_trunk() {
    let (data, server) = (tempfile::tempdir().expect("a folder"), Server::start());
    let (node, carrier) = (Node::start(data.path(), &[]), Carrier::new());
    let trunk = json!({"trunk": {"address": carrier.address(), "numbers": ["+15550100"]}});
    let trunk = node.sip_api("CreateSIPOutboundTrunk", &trunk);
    let mut rule = asking(&server);
    rule["dispatch_rule"]["attributes"]["tandem.route.trunk"] = trunk["sip_trunk_id"].clone();
    node.sip_api("CreateSIPDispatchRule", &rule);
    let forward = |name, number: &str| {
        let phone = invite(&node, name, "");
        server
            .next()
            .answer(&json!({"forward": format!("number:{number}")}));
        phone
    };

    let refusal = forward("anna", "+19005550123").expect_status(403);
    assert!(reason(&refusal).contains("premium-destination"));
    let busy = forward("bert", "+14155550100");
    assert!(
        carrier
            .refuse("486 Busy Here", "")
            .starts_with("INVITE sip:+14155550100@")
    );
    busy.expect_status(486);
    let mut connected = forward("cora", "+14155550101");
    carrier.accept();
    connected.answered(1);
}
