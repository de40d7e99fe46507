//! A gateway with several SIP threads acts as one. Calls go to random threads, so each case is repeated.

use serde_json::json;
use tandem_rtp_proto::Codec;
use tandem_sip_proto::{Message, Method};
use tandem_test_kit::{Phone, require, until};

use crate::sipp;
use crate::support::{Node, refusing_callee, reserve_rtp_ports, write_node_config};

const REPEATS: usize = 12;

/// Starts a node with a room for each call.
pub(crate) fn node(folder: &std::path::Path, sections: &str) -> Node {
    let node = Node::serve(&write_node_config(folder, "threads = 3\n", sections));
    let rule =
        json!({"dispatch_rule": {"rule": {"dispatchRuleIndividual": {"roomPrefix": "call-"}}}});
    node.sip_api("CreateSIPDispatchRule", &rule);
    node
}

pub(crate) fn phone(node: &Node, name: &str) -> Phone {
    Phone::new(node.listener("UDP", true), name, "100", Codec::Pcmu, 440.0)
}

pub(crate) fn is_bye(message: &Message) -> bool {
    message.is_request() && message.method() == Method::Bye
}

/// Waits until the metrics have this line.
pub(crate) fn await_metric(node: &Node, line: &str) {
    until(line, || {
        let (_, page) = node.get_as("", "/metrics");
        page.as_str()?
            .lines()
            .any(|other| other == line)
            .then_some(())
    });
}

#[test]
#[ignore = "needs SIPp"]
fn inbound_outbound_and_replaced_calls() {
    let data = tempfile::tempdir().expect("a folder");
    reserve_rtp_ports(data.path(), 600);
    let node = node(data.path(), "");
    let listed = json!({"trunk": {"name": "in", "allowed_addresses": ["127.0.0.1"]}});
    node.sip_api("CreateSIPInboundTrunk", &listed);
    for _ in 0..REPEATS {
        let (mut anna, mut desk) = (phone(&node, "anna"), phone(&node, "desk"));
        anna.call();
        desk.invite(1, &anna.replaces());
        desk.answered(1);
        anna.answer_ok(&anna.expect("BYE", is_bye));
        let (_, trace) = node.post(
            "/twirp/tandem.admin.v1.Admin/TraceCall",
            &json!({"call": desk.call_id()}),
        );
        let request = json!({"call_id": trace["call"]["call_id"]});
        let (status, answer) = node.post("/twirp/tandem.admin.v1.Admin/HangUpCall", &request);
        assert_eq!(status, 200, "{answer}");
        desk.answer_ok(&desk.expect("BYE", is_bye));

        let (address, callee) = refusing_callee("486 Busy Here");
        let request = json!({
            "trunk": {"hostname": address.to_string()}, "sip_number": "+15550100", "sip_call_to": "+15550123",
            "room_name": "out", "wait_until_answered": true,
        });
        let (_, refusal) = node.post("/twirp/livekit.SIP/CreateSIPParticipant", &request);
        assert_eq!(refusal["meta"]["sip_status_code"], "486", "{refusal}");
        callee.join().expect("no panic");
    }
    require("sipp");
    for (transport, mode) in [("UDP", "u1"), ("TCP", "t1"), ("TCP", "tn")] {
        sipp(
            data.path(),
            node.listener(transport, true),
            mode,
            ["-r", "100", "-m", "40"],
        );
    }
    // A call ends when the report of its media leg has reached its thread.
    await_metric(&node, "tandem_calls_active 0");
}

#[test]
fn limit_and_shutdown_cover_all_threads() {
    let data = tempfile::tempdir().expect("a folder");
    let node = node(data.path(), &format!("[limits]\ncalls = {REPEATS}\n"));
    let mut phones: Vec<_> = (0..REPEATS).map(|_| phone(&node, "anna")).collect();
    phones.iter_mut().for_each(Phone::call);
    let late = phone(&node, "bert");
    late.invite(1, "");
    late.expect_status(503);
    node.signal("INT");
    for phone in &phones {
        phone.answer_ok(&phone.expect("BYE", is_bye));
    }
}
