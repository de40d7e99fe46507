//! Calls over route sets, from one trunk to the next.

mod carrier;
mod limits;
mod outages;
mod regions;
mod statistics;

use std::net::SocketAddr;
use std::time::Duration;

use serde_json::{Value, json};
use tandem_rtp_proto::Codec;
use tandem_sip_proto::Message;
use tandem_test_kit::{Phone, until};
use tempfile::TempDir;

use crate::hostile::{SDP, ScriptedAgent, ended};
use crate::support::{Node, twirp_write, write_node_config};
use crate::{metrics, waiting};

const ADMIN: &str = "/twirp/tandem.admin.v1.Admin";
const NUMBER: &str = "+14155550100";

/// Creates a trunk whose number ends with its port, and returns its id.
fn trunk(http: SocketAddr, address: SocketAddr, settings: &Value) -> String {
    let mut trunk = json!({"address": address, "numbers": [own_number(address)]});
    extend(&mut trunk, settings);
    let path = "/twirp/livekit.SIP/CreateSIPOutboundTrunk";
    let created = twirp_write(http, path, &json!({"trunk": trunk}));
    created["sip_trunk_id"].as_str().expect("an id").to_owned()
}

fn own_number(address: SocketAddr) -> String {
    format!("+151055{:05}", address.port())
}

fn set(http: SocketAddr, set: &Value) -> String {
    let path = format!("{ADMIN}/CreateRouteSet");
    let created = twirp_write(http, &path, &json!({"route_set": set}));
    created["id"].as_str().expect("an id").to_owned()
}

pub(crate) fn set_in_order(http: SocketAddr, trunks: &[String], attempt_timeout: &Value) -> String {
    let target = |(id, priority)| json!({"trunk_id": id, "priority": priority});
    let targets: Vec<_> = trunks.iter().zip(0..).map(target).collect();
    let routes = json!([{"targets": targets}]);
    set(
        http,
        &json!({"routes": routes, "attempt_timeout": attempt_timeout}),
    )
}

fn call(id: &str, number: &str) -> Value {
    json!({"sip_trunk_id": id, "sip_call_to": number, "room_name": "meeting"})
}

fn extend(object: &mut Value, fields: &Value) {
    for (name, value) in fields.as_object().into_iter().flatten() {
        object[name] = value.clone();
    }
}

fn text(message: &Message) -> String {
    String::from_utf8_lossy(message.bytes()).into_owned()
}

/// The trunk and the status of each attempt in a record.
fn attempts(record: &Value) -> Value {
    let attempts = record["attempts"].as_array().expect("attempts").iter();
    attempts
        .map(|one| json!([one["trunk_id"], one["status"]]))
        .collect()
}

/// A node with a set that tries its trunks in order, and waits long for a silent one.
struct Testbed {
    node: Node,
    carriers: Vec<ScriptedAgent>,
    trunks: Vec<String>,
    set: String,
    _data: TempDir,
}

impl Testbed {
    fn start(sections: &str, settings: &[Value]) -> Self {
        let data = tempfile::tempdir().expect("a folder");
        let node = Node::serve(&write_node_config(data.path(), "", sections));
        let carriers: Vec<_> = settings.iter().map(|_| ScriptedAgent::new()).collect();
        let create =
            |(carrier, settings): (&ScriptedAgent, _)| trunk(node.http, carrier.address, settings);
        let trunks: Vec<_> = carriers.iter().zip(settings).map(create).collect();
        Self {
            set: set_in_order(node.http, &trunks, &json!("30s")),
            node,
            carriers,
            trunks,
            _data: data,
        }
    }

    fn place(&self, fields: &Value) -> Value {
        let mut request = call(&self.set, NUMBER);
        extend(&mut request, fields);
        self.node.sip_api("CreateSIPParticipant", &request)
    }

    /// Refuses the next INVITE at a carrier, and returns it.
    fn refuse(&self, carrier: usize, status: u16) -> Message {
        let invite = self.carriers[carrier].expect("INVITE");
        self.carriers[carrier].answer(&invite, status, "refused", "");
        invite.0
    }

    /// Answers the next INVITE at a carrier, and returns it.
    fn accept(&self, carrier: usize) -> Message {
        let invite = self.carriers[carrier].expect("INVITE");
        self.carriers[carrier].answer(&invite, 200, "answered", SDP);
        self.carriers[carrier].expect("ACK");
        invite.0
    }
}

#[test]
fn participant_and_call_stay_through_all_attempts() {
    let testbed = Testbed::start(
        "",
        &[
            json!({"headers": {"X-Account": "first"}}),
            json!({}),
            json!({"headers": {"X-Account": "third"}}),
        ],
    );
    let (node, trunks) = (&testbed.node, &testbed.trunks);
    let placed = testbed.place(&json!({"headers": {"X-Campaign": "spring"}}));
    testbed.refuse(0, 503);
    let second = text(&testbed.refuse(1, 408));
    let third = text(&testbed.accept(2));

    assert!(!second.contains("X-Account"), "{second}");
    let number = own_number(testbed.carriers[2].address);
    for part in ["X-Account: third", "X-Campaign: spring", &number] {
        assert!(third.contains(part), "{part} in {third}");
    }
    let participant = until("the callee is active", || {
        let path = "/twirp/livekit.RoomService/ListParticipants";
        let (_, list) = node.post(path, &json!({"room": "meeting"}));
        let callee = list["participants"][0].clone();
        (callee["attributes"]["sip.callStatus"] == "active").then_some(callee)
    });
    assert_eq!(participant["sid"], placed["participant_id"]);
    let attributes = &participant["attributes"];
    assert_eq!(attributes["sip.callID"], placed["sip_call_id"]);
    assert_eq!(attributes["sip.trunkID"], trunks[2]);
    assert_eq!(attributes["sip.trunkPhoneNumber"], number);

    let path = "/twirp/livekit.RoomService/DeleteRoom";
    node.post(path, &json!({"room": "meeting"}));
    testbed.carriers[2].expect("BYE");
    let record = ended(node, 1);
    assert_eq!(record["route_set_id"], testbed.set);
    assert_eq!(record["trunk_id"], trunks[2]);
    let expected = json!([[trunks[0], 503], [trunks[1], 408], [trunks[2], 200]]);
    assert_eq!(attempts(&record), expected);
    let series = r#"tandem_route_set_failovers_total{cause="refused"}"#;
    assert!(metrics::value(node, series).is_some());
}

#[test]
fn callee_is_never_rung_twice() {
    let testbed = Testbed::start("", &[json!({}), json!({})]);
    let first = &testbed.carriers[0];
    let cases = [(180, 503), (183, 408), (100, 486), (100, 603), (100, 404)];
    for (count, (provisional, last)) in (1..).zip(cases) {
        testbed.place(&Value::Null);
        let invite = first.expect("INVITE");
        first.answer(&invite, provisional, "a", "");
        first.answer(&invite, last, "a", "");
        let record = ended(&testbed.node, count);
        assert_eq!(attempts(&record), json!([[testbed.trunks[0], last]]));
    }
    assert!(testbed.carriers[1].socket.try_receive_datagram().is_none());
}

#[test]
fn late_responses_of_a_silent_trunk_are_ended() {
    let mut testbed = Testbed::start("", &[json!({}), json!({})]);
    testbed.set = set_in_order(testbed.node.http, &testbed.trunks, &json!("0.600s"));
    let silent = &testbed.carriers[0];
    testbed.place(&json!({"sip_number": "+15105550199"}));
    let invite = silent.expect("INVITE");
    assert!(text(&testbed.accept(1)).contains("sip:+15105550199@"));

    // The next retransmission would have been due 1.5 s after the INVITE.
    while silent.socket.try_receive_datagram().is_some() {}
    let repeated = silent.socket.receive_within(Duration::from_secs(2));
    assert!(repeated.is_none());
    silent.answer(&invite, 180, "late", "");
    silent.expect("CANCEL");
    silent.answer(&invite, 200, "late", SDP);
    silent.expect("BYE");
    let (_, list) = testbed.node.post(&format!("{ADMIN}/ListCalls"), &json!({}));
    let record = &list["calls"][0];
    assert_eq!(record["state"], "active", "{list}");
    let expected = json!([[testbed.trunks[0], 408], [testbed.trunks[1], 200]]);
    assert_eq!(attempts(record), expected);
}

#[test]
fn silent_trunk_is_left_when_all_are_failing() {
    let mut testbed = Testbed::start("", &[json!({}), json!({})]);
    for count in 1..=3 {
        testbed.place(&Value::Null);
        testbed.refuse(0, 503);
        testbed.refuse(1, 503);
        ended(&testbed.node, count);
    }
    testbed.set = set_in_order(testbed.node.http, &testbed.trunks, &json!("0.600s"));
    // The call ends before the INVITE to the silent trunk times out.
    testbed.place(&json!({"ringing_timeout": "15s"}));
    testbed.accept(1);
}

#[test]
fn trunk_without_address_is_skipped() {
    // The node has no listener for IPv6.
    let testbed = Testbed::start("", &[json!({"address": "[::1]:5060"}), json!({})]);
    testbed.place(&Value::Null);
    testbed.accept(1);
}

#[test]
fn fallback_of_a_waiting_caller() {
    let testbed = Testbed::start("", &[json!({}), json!({})]);
    let fallback = format!("number:{NUMBER}");
    let wait = [
        ("timeout", "1s"),
        ("fallback", &fallback),
        ("trunk", &testbed.set),
    ];
    let node = &testbed.node;
    node.sip_api(
        "CreateSIPInboundTrunk",
        &json!({"trunk": {"numbers": ["100"]}}),
    );
    node.sip_api("CreateSIPDispatchRule", &waiting::rule(&wait));
    let mut anna = Phone::new(node.sip, "anna", "100", Codec::Pcmu, 440.0);
    anna.invite(1, "");
    testbed.refuse(0, 503);
    testbed.accept(1);
    anna.answered(1);
    anna.bye();
    testbed.carriers[1].expect("BYE");
}
