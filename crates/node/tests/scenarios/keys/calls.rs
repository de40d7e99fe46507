//! The rights of an API key over running calls.

use serde_json::{Value, json};
use tandem_rtp_proto::Codec;
use tandem_test_kit::{Phone, until};

use super::key::{Key, admin};
use crate::hostile::{SDP, ScriptedAgent, ended, notices};
use crate::support::Node;
use crate::twiml::{Application, rule};

/// Has the key call a number into a room. Returns the HTTP status and the answer.
fn place(
    node: &Node,
    key: &Key,
    carrier: &ScriptedAgent,
    room: &Value,
    attributes: &Value,
) -> (u16, Value) {
    let trunk = json!({"trunk": {"address": carrier.address, "numbers": ["+4930999"]}});
    let request = json!({
        "sip_trunk_id": node.sip_api("CreateSIPOutboundTrunk", &trunk)["sip_trunk_id"],
        "sip_call_to": "+4930111",
        "room_name": room,
        "participant_attributes": attributes,
    });
    node.post_as(
        &key.bearer(),
        "/twirp/livekit.SIP/CreateSIPParticipant",
        &request,
    )
}

#[test]
fn revoked_key_runs_no_script() {
    let data = tempfile::tempdir().expect("a folder");
    let node = Node::start(data.path(), &[]);
    let carrier = ScriptedAgent::new();
    let key = Key::create(node.http, &json!({"role": "application"}));
    let application = Application::start(&[(
        "/voice",
        "<Dial>+4930222</Dial><Dial>+33155550100</Dial><Dial>+4930333</Dial><Dial>+4930444</Dial>",
    )]);
    let (_, call) = place(
        &node,
        &key,
        &carrier,
        &json!("room"),
        &json!({"tandem.voice.url": application.url("/voice")}),
    );
    carrier.answer(&carrier.expect("INVITE"), 200, "callee", SDP);
    carrier.expect("ACK");
    assert_eq!(application.expect("/voice")["AccountSid"], key.id);

    let first = carrier.expect("INVITE");
    carrier.answer(&first, 180, "first", "");
    key.update(
        node.http,
        json!({"limits": {"allowed_destinations": {"values": ["DE"]}}}),
    );
    carrier.answer(&first, 486, "first", "");
    carrier.expect("ACK");
    let next = carrier.expect("INVITE");
    carrier.answer(&next, 180, "next", "");
    assert_eq!(
        next.0.to().expect("a callee").uri().user_decoded(),
        "+4930333"
    );

    key.revoke(node.http);
    carrier.answer(&next, 486, "next", "");
    let record = || {
        admin(
            node.http,
            "GetCall",
            &json!({"call_id": call["sip_call_id"]}),
        )
    };
    until("the script ends", || {
        notices(&record()).contains(&"key-ended").then_some(())
    });
    assert_eq!(record()["state"], "active");
    admin(
        node.http,
        "RevokeKey",
        &json!({"id": key.id, "end_calls": true}),
    );
    carrier.answer(&carrier.expect("BYE"), 200, "", "");
    until("the call ends", || {
        (record()["reason"] == "key-ended").then_some(())
    });
    assert_eq!(
        admin(node.http, "ListCalls", &json!({"to": "+4930444"}))["calls"],
        json!([])
    );
}

#[test]
fn key_is_kept_to_its_own_calls() {
    let data = tempfile::tempdir().expect("a folder");
    let node = Node::start(data.path(), &[]);
    let carrier = ScriptedAgent::new();
    let [owner, other] = [(); 2].map(|()| {
        Key::create(
            node.http,
            &json!({"role": "application", "limits": {"own_calls_only": true}}),
        )
    });
    let mut object = rule("100", &json!({}));
    object["dispatch_rule"]["name"] = json!("own");
    object["rule_options"] = json!({"api_key": owner.id});
    admin(node.http, "Apply", &json!({"draft": {"objects": [object]}}));
    let caller = Phone::new(node.sip, "anna", "100", Codec::Pcmu, 440.0);
    caller.invite(1, "");
    let call = until("the call has a room", || {
        Some(
            admin(node.http, "ListCalls", &json!({}))["calls"]
                .get(0)?
                .clone(),
        )
        .filter(|call| call["room_name"] != "")
    });

    let hang_up = |key: &Key| {
        key.ask(
            node.http,
            "HangUpCall",
            &json!({"call_id": call["call_id"]}),
        )
        .0
    };
    assert_eq!(hang_up(&other), 403);
    assert_eq!(
        place(&node, &other, &carrier, &call["room_name"], &json!({})).0,
        403
    );
    assert_eq!(hang_up(&owner), 200);
    ended(&node, 1);
}
