//! A project's SDP directs no media into inner networks. Here, those are the loopback except for [`PUBLIC`].

use std::net::{Ipv4Addr, SocketAddr};

use serde_json::json;
use tandem_rtp_proto::Codec;
use tandem_test_kit::{RtpPeer, until};

use super::customer::{Customer, ROOM, SIP};
use super::{BOBS_NUMBER, list_number};
use crate::hostile::{SDP, ScriptedAgent};
use crate::support::{Node, write_node_config};

const PUBLIC: Ipv4Addr = Ipv4Addr::new(127, 0, 0, 2);
const OPERATORS_CARRIER: Ipv4Addr = Ipv4Addr::new(127, 0, 0, 3);
const LOCAL_PROXY: Ipv4Addr = Ipv4Addr::new(127, 0, 0, 4);
const INNER: Ipv4Addr = Ipv4Addr::new(127, 9, 0, 1);

fn listener(host: Ipv4Addr) -> RtpPeer {
    RtpPeer::bind(host, Codec::Pcmu, 440.0)
}

fn description(media: &RtpPeer) -> String {
    let address = media.address();
    SDP.replace("c=IN IP4 127.0.0.1", &format!("c=IN IP4 {}", address.ip()))
        .replace("m=audio 9", &format!("m=audio {}", address.port()))
}

/// Calls the number 100 from `host`, and names the address of `media`. Returns the caller, and the node's RTP address.
fn call(node: &Node, host: Ipv4Addr, media: &RtpPeer) -> (ScriptedAgent, SocketAddr) {
    let caller = ScriptedAgent::at(host);
    let lines = "Content-Type: application/sdp\r\n";
    caller.request(node.sip, "INVITE", "", (lines, &description(media)));
    let answer = caller.expect_status(200);
    let tag = answer.to().expect("To").tag().expect("a tag").to_vec();
    caller.request(node.sip, "ACK", &String::from_utf8_lossy(&tag), ("", ""));
    let body = String::from_utf8_lossy(answer.body()).into_owned();
    let (_, rest) = body.split_once("m=audio ").expect("audio");
    let port = rest.split(' ').next().and_then(|port| port.parse().ok());
    (
        caller,
        SocketAddr::new(node.sip.ip(), port.expect("a port")),
    )
}

#[test]
fn project_sends_no_media_to_inner_networks() {
    let data = tempfile::tempdir().expect("a folder");
    let sections = format!("[sip.outbound]\nallowed_networks = [\"{PUBLIC}\"]\n");
    let node = Node::serve(&write_node_config(data.path(), "", &sections));
    let bob = Customer::create(node.http, "mark-of-bob", &json!({}));
    let operators = json!({"numbers": ["+4930111"], "allowed_addresses": [OPERATORS_CARRIER]});
    assert_eq!(
        list_number(&Customer::operator(node.http), &operators).0,
        200
    );
    let bobs = json!({"numbers": ["100"], "allowed_addresses": ["127.0.0.0/24"]});
    assert_eq!(list_number(&bob, &bobs).0, 200);
    let rule = json!({"rule": {"dispatchRuleIndividual": {"roomPrefix": "call"}}});
    bob.call(
        SIP,
        "CreateSIPDispatchRule",
        &json!({"dispatch_rule": rule}),
    );

    let mut victims = [INNER, LOCAL_PROXY, INNER, INNER].map(listener);
    let [offered, beside_proxy, early, answered] = &victims;
    let (_phone, rtp_address) = call(&node, PUBLIC, offered);
    let _proxied = call(&node, LOCAL_PROXY, beside_proxy);
    let callee = ScriptedAgent::at(PUBLIC);
    let request = json!({
        "trunk": {"hostname": callee.address}, "sip_call_to": "+14155550123", "sip_number": BOBS_NUMBER, "room_name": ROOM,
    });
    bob.call(SIP, "CreateSIPParticipant", &request);
    let invite = callee.expect("INVITE");
    callee.answer(&invite, 183, "a", &description(early));
    callee.answer(&invite, 200, "a", &description(answered));
    callee.expect("ACK");

    // The packets of these later calls also show that the earlier ones have had time to send.
    for (host, media_host) in [(PUBLIC, PUBLIC), (OPERATORS_CARRIER, INNER)] {
        let mut media = listener(media_host);
        let _caller = call(&node, host, &media);
        for _ in 0..5 {
            until("a peer that sends nothing gets media", || {
                media.try_receive()
            });
        }
    }
    let mut behind_nat = listener(PUBLIC);
    until("the source of the phone's packets gets media", || {
        behind_nat.send_tone(rtp_address);
        behind_nat.try_receive()
    });
    let received = victims
        .each_mut()
        .map(|victim| victim.try_receive().is_some());
    assert_eq!(received, [false; 4]);
}
