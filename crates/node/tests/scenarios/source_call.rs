//! `sip_source_call_id`: an outbound call shows the number of an inbound caller.

use std::net::SocketAddr;

use serde_json::{Value, json};
use tandem_rtp_proto::Codec;
use tandem_sip_proto::HeaderName;
use tandem_test_kit::{Phone, until};

use crate::cluster::{Cluster, create_rule_everywhere};
use crate::direct;
use crate::hostile::ScriptedAgent;
use crate::outbound::Testbed;
use crate::support::post;
use crate::unusual::text;

const CALLER: &str = "+4930777";

/// The id of the live call to this number.
fn call_id(http: SocketAddr, to: &str) -> Value {
    until("the call is listed", || {
        let (_, answer) = post(http, "/twirp/tandem.admin.v1.Admin/ListCalls", &json!({})).ok()?;
        let call = answer["calls"]
            .as_array()?
            .iter()
            .find(|call| call["to"] == to)?;
        Some(call["call_id"].clone())
    })
}

fn call_out(http: SocketAddr, callee: &ScriptedAgent, mut more: Value) -> (u16, Value) {
    more["wait_until_answered"] = json!(false);
    let request = Testbed::request(callee.address, &more);
    post(http, "/twirp/livekit.SIP/CreateSIPParticipant", &request).expect("an answer")
}

/// Checks the user in From of the next INVITE, and refuses the call.
fn assert_shows_caller(callee: &ScriptedAgent) {
    let invite = callee.expect("INVITE");
    let from = text(&invite.0, HeaderName::From);
    assert!(from.contains(&format!("<sip:{CALLER}@")), "{from}");
    callee.answer(&invite, 486, "a", "");
    callee.expect("ACK");
}

#[test]
fn source_call_at_another_node() {
    let cluster = Cluster::start();
    create_rule_everywhere(&cluster, &direct("meeting", ""));
    let mut caller = Phone::new(cluster.sip(1), CALLER, "100", Codec::Pcmu, 440.0);
    caller.call();
    let callee = ScriptedAgent::new();
    let more = json!({"sip_source_call_id": call_id(cluster.http(1), "100")});
    let (status, answer) = call_out(cluster.http(2), &callee, more);
    assert_eq!(status, 200, "{answer}");
    assert_shows_caller(&callee);
    caller.bye();
}

#[test]
#[ignore = "needs SIPp"]
fn source_call_must_be_live_and_match_from() {
    let testbed = Testbed::new();
    let http = testbed.node.http;
    testbed
        .node
        .sip_api("CreateSIPDispatchRule", &direct("meeting", ""));
    let mut caller = Phone::new(testbed.node.sip, CALLER, "100", Codec::Pcmu, 440.0);
    caller.call();
    let id = call_id(http, "100");
    let callee = ScriptedAgent::new();
    let from = |user: &str| json!({"sip_source_call_id": id, "sip_from_header": {"raw": format!("sip:{user}@a.test")}});

    let (_, error) = call_out(http, &callee, from("+4930888"));
    assert_eq!(error["meta"]["field"], "sip_from_header", "{error}");
    let (status, outbound) = call_out(http, &callee, from(CALLER));
    assert_eq!(status, 200, "{outbound}");
    let (_, error) = call_out(
        http,
        &callee,
        json!({"sip_source_call_id": outbound["sip_call_id"]}),
    );
    assert_eq!(
        error["code"], "not_found",
        "an outbound call is no source: {error}"
    );
    assert_shows_caller(&callee);

    caller.bye();
    testbed.node.wait_until_rooms_close();
    let (_, error) = call_out(http, &callee, from(CALLER));
    assert_eq!(error["code"], "not_found", "{error}");
    assert_eq!(error["meta"]["field"], "sip_source_call_id");
}

#[test]
#[ignore = "needs SIPp"]
fn hidden_numbers_are_not_passed_on() {
    let testbed = Testbed::new();
    let callee = ScriptedAgent::new();
    for (called, hide_phone_number, headers) in
        [("100", true, ""), ("200", false, "Privacy: id\r\n")]
    {
        let mut rule = direct(called, "");
        rule["dispatch_rule"]["numbers"] = json!([called]);
        rule["dispatch_rule"]["hide_phone_number"] = json!(hide_phone_number);
        testbed.node.sip_api("CreateSIPDispatchRule", &rule);
        let mut caller = Phone::new(testbed.node.sip, CALLER, called, Codec::Pcmu, 440.0);
        caller.invite(1, headers);
        caller.answered(1);
        let more = json!({"sip_source_call_id": call_id(testbed.node.http, called)});
        let (_, error) = call_out(testbed.node.http, &callee, more);
        assert_eq!(error["code"], "failed_precondition", "{error}");
        assert!(!error.to_string().contains(CALLER), "{error}");
        caller.bye();
    }
}
