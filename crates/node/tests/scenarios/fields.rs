//! Fields of a CreateSIPParticipant request, in SIP messages and in the room.

use serde_json::{Value, json};
use tandem_sip_proto::HeaderName;

use crate::hostile::{SDP, ScriptedAgent};
use crate::outbound::Testbed;
use crate::unusual::{OutboundCall, text};

/// Answers with these header lines, and waits until the call is active.
fn answered(testbed: &Testbed, call: &OutboundCall<'_>, lines: &str) -> Value {
    let contact = format!("Contact: <sip:callee@{}>\r\n{lines}", call.callee.address);
    let body = (contact.as_str(), SDP);
    call.callee.answer_with(&call.invite, 200, "a", body);
    call.callee.expect("ACK");
    testbed.await_status("active")
}

#[test]
#[ignore = "needs SIPp"]
fn requested_caller_name_and_number() {
    let testbed = Testbed::new();
    let callee = ScriptedAgent::new();
    for (more, from) in [
        (json!({}), "\"+4930111\" <sip:+4930111@127.0.0.1>;tag="),
        (json!({"display_name": ""}), "<sip:+4930111@127.0.0.1>;tag="),
        (
            json!({"display_name": "Ann, B", "sip_number": "ann"}),
            "\"Ann, B\" <sip:ann@127.0.0.1>;tag=",
        ),
    ] {
        let call = OutboundCall::with(&testbed, &callee, &more);
        let header = text(&call.invite.0, HeaderName::From);
        assert!(header.starts_with(from), "{header}");
        let own = text(&call.invite.0, HeaderName::Contact);
        assert!(own.contains(&testbed.node.sip.to_string()), "{own}");
        assert_eq!(text(&call.invite.0, HeaderName::MaxForwards), "70");
        call.answer(486, "a", "");
        callee.expect("ACK");
        testbed.node.wait_until_rooms_close();
    }
}

#[test]
#[ignore = "needs SIPp"]
fn hidden_phone_number() {
    let testbed = Testbed::new();
    let callee = ScriptedAgent::new();
    let hidden = json!({"hide_phone_number": true, "participant_identity": "", "participant_name": "",
        "wait_until_answered": false});
    let (status, info) = testbed.call(callee.address, &hidden);
    assert_eq!(status, 200, "{info}");
    let identity = info["participant_identity"].as_str().expect("a text");
    assert!(identity.starts_with("sip_") && !identity.contains("4930222"));
    let invite = callee.expect("INVITE");
    let participant_id = json!({"room": "meeting", "identity": identity});
    let path = "/twirp/livekit.RoomService/GetParticipant";
    let (_, participant) = testbed.node.post(path, &participant_id);
    assert_eq!(participant["attributes"]["sip.callStatus"], "dialing");
    let shown = participant.to_string();
    for number in ["4930222", "4930111", &callee.address.to_string()] {
        assert!(!shown.contains(number), "{shown}");
    }
    callee.answer(&invite, 486, "a", "");
    callee.expect("ACK");
    testbed.node.wait_until_rooms_close();
}

#[test]
#[ignore = "needs SIPp"]
fn headers_and_attributes() {
    let testbed = Testbed::new();
    let callee = ScriptedAgent::new();
    let trunk = json!({"trunk": {"name": "t", "address": callee.address.to_string(), "numbers": ["+4930111"],
        "headers": {"X-Trunk": "trunk", "X-Both": "trunk"}, "headers_to_attributes": {"X-Answer": "answer"},
        "attributes_to_headers": {"color": "X-Color"}, "include_headers": "SIP_X_HEADERS"}});
    let trunk = testbed.node.sip_api("CreateSIPOutboundTrunk", &trunk);
    let more = json!({"sip_trunk_id": trunk["sip_trunk_id"], "trunk": null, "sip_number": "",
        "headers": {"X-Both": "request", "P-Asserted-Identity": "<sip:a@b.test>", "Diversion": "<sip:c@b.test>"},
        "participant_attributes": {"color": "red"}});
    let call = OutboundCall::with(&testbed, &callee, &more);
    let header = |name: &str| {
        let value = call.invite.0.header_by_text(name.as_bytes());
        String::from_utf8_lossy(value.unwrap_or_default()).into_owned()
    };
    for (name, value) in [
        ("X-Trunk", "trunk"),
        ("X-Both", "request"),
        ("P-Asserted-Identity", "<sip:a@b.test>"),
        ("Diversion", "<sip:c@b.test>"),
    ] {
        assert_eq!(header(name), value, "{name}");
    }
    let participant = answered(&testbed, &call, "X-Answer: yes\r\nX-Other: 1\r\n");
    let attributes = &participant["attributes"];
    for (name, value) in [
        ("answer", json!("yes")),
        ("sip.h.x-other", json!("1")),
        ("sip.trunkID", trunk["sip_trunk_id"].clone()),
        ("color", json!("red")),
    ] {
        assert_eq!(attributes[name], value, "{attributes}");
    }
    testbed.remove_callee();
    let bye = callee.expect("BYE");
    let color = bye.0.header_by_text(b"X-Color");
    assert_eq!(color, Some(&b"red"[..]));
    callee.answer(&bye, 200, "", "");
    testbed.node.wait_until_rooms_close();
}

#[test]
#[ignore = "needs SIPp"]
fn max_call_duration() {
    let testbed = Testbed::new();
    let callee = ScriptedAgent::new();
    let call = OutboundCall::with(&testbed, &callee, &json!({"max_call_duration": "2s"}));
    answered(&testbed, &call, "");
    let bye = callee.expect("BYE");
    assert!(crate::reason(&bye.0).contains("max-duration"));
    callee.answer(&bye, 200, "", "");
    assert_eq!(testbed.ended()["reason"], "max-duration");
}
