//! Transferred calls, calls that are taken over, and participants that move to another room.

use serde_json::{Value, json};

use tandem_rtp_proto::Codec;
use tandem_test_kit::{Phone, until};

use crate::outbound::Testbed;
use crate::support::Node;

pub(crate) fn transfer(testbed: &Testbed, more: &Value) -> (u16, Value) {
    let mut request = json!({"room_name": "meeting", "participant_identity": "callee",
        "transfer_to": "sip:boss@example.test"});
    let fields = request.as_object_mut().expect("an object");
    fields.extend(more.as_object().expect("an object").clone());
    let path = "/twirp/livekit.SIP/TransferSIPParticipant";
    testbed.node.post(path, &request)
}

#[test]
#[ignore = "needs SIPp"]
fn successful_transfer_ends_call() {
    let testbed = Testbed::new();
    let provider = testbed.provider("transfer", &[("told", "200 OK")]);
    assert_eq!(testbed.create(&provider, &json!({})).0, 200);
    let (status, answer) = transfer(&testbed, &json!({"play_dialtone": true}));
    assert_eq!(status, 200, "{answer}");
    assert_eq!(
        (&answer["status"], &answer["reason"]),
        (&json!("STS_TRANSFER_SUCCESSFUL"), &json!("STR_COMPLETED"))
    );
    provider.assert_success();
    let record = testbed.ended();
    assert_eq!(record["reason"], "transferred");
    assert_eq!(record["attempts"][0]["status"], 200, "{record}");
    assert_eq!(record["transfers"][0]["status"], 200, "{record}");
    assert_eq!(record["q850_cause"], 16, "{record}");

    let provider = testbed.provider("transfer-gone", &[]);
    assert_eq!(testbed.create(&provider, &json!({})).0, 200);
    let (status, answer) = transfer(&testbed, &json!({}));
    assert_eq!(status, 200, "{answer}");
    assert_eq!(answer["reason"], "STR_CALL_ENDED");
    provider.assert_success();
    testbed.node.wait_until_rooms_close();
}

#[test]
#[ignore = "needs SIPp"]
fn failed_transfer_keeps_call() {
    let testbed = Testbed::new();
    let refused = ("transfer-refused", "603 Decline", 403, "permission_denied");
    for (scenario, status_line, http, code) in [
        ("transfer", "486 Busy Here", 429, "resource_exhausted"),
        ("transfer", "408 Request Timeout", 408, "deadline_exceeded"),
        refused,
    ] {
        let provider = testbed.provider(scenario, &[("told", status_line)]);
        assert_eq!(testbed.create(&provider, &json!({})).0, 200);
        let (status, error) = transfer(&testbed, &json!({}));
        assert_eq!((status, &error["code"]), (http, &json!(code)), "{error}");
        assert_eq!(error["meta"]["sip_status_code"], status_line[..3]);
        assert_eq!(error["meta"]["sip_status"], status_line[4..]);
        assert_eq!(error["meta"]["sip_transfer_reason"], "STR_REJECTED");
        let participant_id = json!({"room": "meeting", "identity": "callee"});
        let path = "/twirp/livekit.RoomService/RemoveParticipant";
        assert_eq!(testbed.node.post(path, &participant_id).0, 200);
        provider.assert_success();
        testbed.node.wait_until_rooms_close();
    }
}

#[test]
#[ignore = "needs SIPp"]
fn participant_moves_to_another_room() {
    let testbed = Testbed::new();
    let provider = testbed.provider("answer", &[]);
    let (status, info) = testbed.create(
        &provider,
        &json!({"participant_attributes": {"color": "red"}}),
    );
    assert_eq!(status, 200, "{info}");
    let service = "/twirp/livekit.RoomService";
    let moved = |to: &str| {
        let request = json!({"room": "meeting", "identity": "callee", "destination_room": to});
        testbed
            .node
            .post(&format!("{service}/MoveParticipant"), &request)
    };
    // The token does not allow this room.
    assert_eq!(moved("cellar").0, 401);
    let (status, answer) = moved("office");
    assert_eq!((status, &answer), (200, &json!({})));
    let rooms = testbed.node.rooms();
    let names: Vec<&Value> = rooms.iter().map(|room| &room["name"]).collect();
    assert_eq!(names, ["office"], "{rooms:?}");
    assert_eq!(
        (&rooms[0]["num_participants"], &rooms[0]["num_publishers"]),
        (&json!(1), &json!(1))
    );
    assert_eq!(moved("office").0, 404);
    // The call moved with the participant, so it ends with the new room.
    let deleted = testbed
        .node
        .post(&format!("{service}/DeleteRoom"), &json!({"room": "office"}));
    assert_eq!(deleted.0, 200);
    provider.assert_success();
    let record = testbed.ended();
    assert_eq!(
        (&record["reason"], &record["room_name"]),
        (&json!("room-deleted"), &json!("office"))
    );
}

#[test]
#[ignore = "needs SIPp"]
fn invalid_transfers() {
    let testbed = Testbed::new();
    let (status, error) = transfer(&testbed, &json!({}));
    assert_eq!((status, &error["code"]), (404, &json!("not_found")));
    for (more, field) in [
        (json!({"transfer_to": "4930"}), "transfer_to"),
        (json!({"transfer_to": "sip:a@b\r\nX: 1"}), "transfer_to"),
        (json!({"headers": {"X-A": "1\n2"}}), "headers"),
    ] {
        let (status, error) = transfer(&testbed, &more);
        assert_eq!((status, &error["code"]), (400, &json!("invalid_argument")));
        assert_eq!(error["meta"]["field"], field, "{error}");
    }
    // A ringing call has no dialog for a REFER.
    let provider = testbed.provider("ring", &[]);
    let more = json!({"wait_until_answered": false});
    assert_eq!(testbed.create(&provider, &more).0, 200);
    let (status, error) = transfer(&testbed, &json!({}));
    assert_eq!(
        (status, &error["code"]),
        (412, &json!("failed_precondition"))
    );
    let path = "/twirp/livekit.RoomService/DeleteRoom";
    assert_eq!(testbed.node.post(path, &json!({"room": "meeting"})).0, 200);
    provider.assert_success();
}

#[test]
#[ignore = "needs SIPp"]
fn late_offer() {
    let testbed = Testbed::new();
    let rule = json!({"dispatch_rule": {"name": "r",
        "rule": {"dispatchRuleDirect": {"roomName": "meeting"}}}});
    testbed.node.sip_api("CreateSIPDispatchRule", &rule);
    let target = testbed.node.sip.to_string();
    testbed.caller("late-offer", &target).assert_success();
    let record = testbed.ended();
    assert_eq!(
        (&record["reason"], &record["codec"]),
        (&json!("caller-hangup"), &json!("PCMA"))
    );
}

/// Returns the live call to this number, once there is one.
fn live(node: &Node, to: &str) -> Value {
    let path = "/twirp/tandem.admin.v1.Admin/ListCalls";
    until("the call is there", || {
        let (_, answer) = node.post(path, &json!({"which": "live"}));
        let calls = answer["calls"].as_array().expect("a list").clone();
        calls.into_iter().find(|call| call["to"] == to)
    })
}

#[test]
#[ignore = "needs SIPp"]
fn replaces_ringing_call() {
    let testbed = Testbed::new();
    let listed = json!({"trunk": {"name": "in", "allowed_addresses": ["127.0.0.1"]}});
    testbed.node.sip_api("CreateSIPInboundTrunk", &listed);
    let provider = testbed.provider("ring", &[]);
    let more = json!({"wait_until_answered": false});
    let (status, info) = testbed.create(&provider, &more);
    assert_eq!(status, 200, "{info}");
    let call = live(&testbed.node, "+4930222");
    let text = |value: &Value| value.as_str().expect("a text").to_owned();
    testbed.await_status("ringing");
    let mut phone = Phone::new(testbed.node.sip, "bob", "desk", Codec::Pcmu, 440.0);
    let replaces = format!(
        "Replaces: {};to-tag={};from-tag=1;early-only\r\n",
        text(&call["sip_call_id"]),
        text(&info["sip_call_id"])
    );
    phone.invite(1, &replaces);
    phone.answered(1);
    provider.assert_success();
    testbed.await_status("active");
    phone.bye();
    testbed.node.wait_until_rooms_close();
}

/// A node calls another one twice, and connects the two calls by an attended transfer. Two rooms of the called node
/// remain, and hear each other.
#[test]
fn attended_transfer() {
    let folders = [(); 2].map(|()| tempfile::tempdir().expect("a folder"));
    let caller = Node::start(folders[0].path(), &["--answer", "at-once"]);
    let called = Node::start(folders[1].path(), &["--answer", "at-once"]);
    let address = called.sip.to_string();
    let trunk = json!({"trunk": {"name": "self", "address": address, "numbers": ["+4930111"]}});
    let own = called.sip_api("CreateSIPOutboundTrunk", &trunk);
    let inbound = json!({"trunk": {"name": "in", "allowed_addresses": ["127.0.0.1"],
        "refer_trunk_id": own["sip_trunk_id"]}});
    called.sip_api("CreateSIPInboundTrunk", &inbound);
    for (number, room) in [("+49301", "left"), ("+49302", "right")] {
        let rule = json!({"dispatch_rule": {"numbers": [number],
            "rule": {"dispatchRuleDirect": {"roomName": room}}}});
        called.sip_api("CreateSIPDispatchRule", &rule);
        let request = json!({"sip_call_to": number, "sip_number": "+4930111", "room_name": "meeting",
            "participant_identity": room, "wait_until_answered": true, "trunk": {"hostname": address}});
        let (status, info) = caller.post("/twirp/livekit.SIP/CreateSIPParticipant", &request);
        assert_eq!(status, 200, "{info}");
    }
    let path = "/twirp/livekit.RoomService/GetParticipant";
    let (_, right) = caller.post(path, &json!({"room": "meeting", "identity": "right"}));
    let attribute = |name: &str| {
        right["attributes"][name]
            .as_str()
            .expect("a text")
            .to_owned()
    };
    let replaces = format!(
        "{}%3Bto-tag%3D{}%3Bfrom-tag%3D{}",
        attribute("sip.callIDFull"),
        attribute("sip.callTag"),
        attribute("sip.callID")
    );
    let request = json!({"room_name": "meeting", "participant_identity": "left",
        "transfer_to": format!("sip:{address}?Replaces={replaces}")});
    let (status, answer) = caller.post("/twirp/livekit.SIP/TransferSIPParticipant", &request);
    assert_eq!(status, 200, "{answer}");
    assert_eq!(answer["status"], "STS_TRANSFER_SUCCESSFUL");
    caller.wait_until_rooms_close();
    let count = || {
        let rooms = called.rooms();
        rooms
            .iter()
            .map(|room| room["num_participants"].as_u64())
            .sum::<Option<u64>>()
    };
    // The transferred party and the transfer target.
    until("two are left", || (count() == Some(2)).then_some(()));
    let mut names: Vec<Value> = called
        .rooms()
        .iter()
        .map(|room| room["name"].clone())
        .collect();
    names.sort_by_key(Value::to_string);
    assert_eq!(names, ["left", "right"]);
    called.signal("TERM");
    assert_eq!(called.wait(), Some(0));
}
