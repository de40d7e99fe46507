//! Calls at a node that stops or is drained.

use std::time::Duration;
use std::{fs, thread};

use serde_json::{Value, json};
use tandem_rtp_proto::Codec;
use tandem_sip_proto::{Message, Method};
use tandem_test_kit::{Phone, SipSocket, response, until};

use crate::cluster::{Cluster, create_rule_everywhere};
use crate::failover::{expect_copies, expect_echo};
use crate::receiver::Receiver;
use crate::support::{Node, write_node_config};
use crate::{direct, reason, waiting};

fn is_request(method: Method<'static>) -> impl Fn(&Message) -> bool {
    move |message| message.is_request() && message.method() == method
}

fn next_end(receiver: &Receiver) -> Value {
    until("an end", || {
        Some(receiver.next()).filter(|event| event["event"] == "call_ended")
    })
}

#[test]
fn single_node_continues_calls_on_their_ports() {
    let data = tempfile::tempdir().expect("a folder");
    let receiver = Receiver::start();
    let start = || Node::start(data.path(), &["--webhook-url", &receiver.url()]);
    let mut node = start();
    node.sip_api("CreateSIPDispatchRule", &direct("echo", ""));
    let mut anna = Phone::new(node.sip, "anna", "100", Codec::Pcmu, 440.0);
    anna.call();
    expect_echo(&mut anna);
    for signal in ["TERM", "KILL"] {
        node.signal(signal);
        node.wait();
        anna.receive_audio();
        anna.clear_audio();
        node = start();
        // The phone has answered no re-INVITE.
        expect_echo(&mut anna);
    }
    assert!(anna.received(is_request(Method::Bye)).is_none());
    anna.follow_reinvite();
    anna.bye();
    let end = next_end(&receiver);
    assert_eq!(end["call"]["reason"], "caller-hangup", "{end}");
}

#[test]
fn caller_and_fallback_number_end_together_after_a_restart() {
    let data = tempfile::tempdir().expect("a folder");
    let mut node = Node::start(data.path(), &[]);
    let callee = SipSocket::localhost();
    let trunk =
        json!({"trunk": {"address": callee.address().to_string(), "numbers": ["+4930111"]}});
    let trunk = node.sip_api("CreateSIPOutboundTrunk", &trunk);
    let policy = [
        ("timeout", "1s"),
        ("fallback", "number:+4930222"),
        ("trunk", trunk["sip_trunk_id"].as_str().expect("an id")),
    ];
    node.sip_api("CreateSIPDispatchRule", &waiting::rule(&policy));
    let mut anna = Phone::new(node.sip, "anna", "100", Codec::Pcmu, 440.0);
    anna.invite(1, "");
    answer_invite(&callee, ";tag=b", &node);
    anna.answered(1);

    for signal in ["TERM", "KILL"] {
        node.signal(signal);
        node.wait();
        node = Node::start(data.path(), &[]);
        answer_invite(&callee, "", &node);
        anna.follow_reinvite();
    }
    anna.bye();
    let bye = callee.expect("BYE", is_request(Method::Bye));
    assert!(reason(&bye).contains("other-party-hangup"));
}

/// Answers the next INVITE, and waits for its ACK. `tag` is appended to To.
fn answer_invite(callee: &SipSocket, tag: &str, node: &Node) {
    const SDP: &str = "v=0\r\no=- 1 1 IN IP4 127.0.0.1\r\ns=-\r\nc=IN IP4 127.0.0.1\r\nt=0 0\r\nm=audio 9 RTP/AVP 0\r\n";
    let invite = callee.expect("an INVITE", is_request(Method::Invite));
    let lines = format!(
        "Contact: <sip:{}>\r\nContent-Type: application/sdp\r\n",
        callee.address()
    );
    let head = response(&invite, "200 OK", tag, &lines)
        .replace("Length: 0", &format!("Length: {}", SDP.len()));
    callee.send(head + SDP, node.sip);
    callee.expect("ACK", is_request(Method::Ack));
}

#[test]
fn ringing_caller_gets_503_and_its_end() {
    let data = tempfile::tempdir().expect("a folder");
    let receiver = Receiver::start();
    let start = || Node::start(data.path(), &["--webhook-url", &receiver.url()]);
    let mut node = start();
    node.sip_api("CreateSIPDispatchRule", &direct("desk", ""));
    for (signal, code) in [("KILL", "node-lost"), ("TERM", "draining")] {
        let anna = Phone::new(node.sip, "anna", "100", Codec::Pcmu, 440.0);
        anna.invite(1, "");
        anna.expect_status(180);
        expect_copies(node.http, "owner", 1);
        node.signal(signal);
        node.wait();
        node = start();
        let refusal = anna.expect("a final response", |message| message.status() >= 200);
        assert_eq!(refusal.status(), 503);
        assert!(reason(&refusal).contains(code), "{signal}");
        // An event may be delivered twice across a restart.
        let end = until("the end of this call", || {
            Some(next_end(&receiver)).filter(|end| end["call"]["sipCallId"] == anna.call_id())
        });
        assert_eq!(end["call"]["reason"], code, "{end}");
        expect_copies(node.http, "owner", 0);
    }
}

#[test]
fn caller_whose_ack_is_lost_with_its_node_gets_a_bye() {
    expect_bye_without_ack(Duration::ZERO);
}

#[test]
fn caller_without_ack_gets_a_bye_when_its_call_is_given_up() {
    expect_bye_without_ack(Duration::from_secs(6));
}

#[test]
fn caller_without_ringing_and_ack_gets_a_bye() {
    let data = tempfile::tempdir().expect("a folder");
    let config = write_node_config(data.path(), "", "[failover]\nmax_outage = \"5s\"");
    let node = Node::serve(&config);
    node.sip_api("CreateSIPDispatchRule", &direct("desk", ""));
    let anna = Phone::new(node.sip, "anna", "100", Codec::Pcmu, 440.0);
    anna.invite(1, "");
    anna.expect_status(200);
    expect_copies(node.http, "owner", 1);
    // Two retransmissions, by which time the copy is on the disk.
    anna.expect_status(200);
    anna.expect_status(200);
    drop(node);

    // No trunk has admitted this caller, so its address may be forged, and gets no re-INVITE.
    let _node = Node::serve(&config);
    let bye = anna.expect("a request", Message::is_request);
    assert_eq!(bye.method(), Method::Bye);
    assert!(reason(&bye).contains("node-lost"));
}

fn expect_bye_without_ack(outage: Duration) {
    let data = tempfile::tempdir().expect("a folder");
    let config = write_node_config(data.path(), "", "[failover]\nmax_outage = \"5s\"");
    let text = fs::read_to_string(&config).expect("read");
    fs::write(&config, text.replace("at-once", "when-heard")).expect("written");
    let node = Node::serve(&config);
    node.sip_api("CreateSIPDispatchRule", &direct("desk", ""));
    let [anna, mut bert] =
        ["anna", "bert"].map(|name| Phone::new(node.sip, name, "100", Codec::Pcmu, 440.0));
    anna.invite(1, "");
    anna.expect_status(180);
    expect_copies(node.http, "owner", 1);
    bert.call();
    let answer = anna.expect_status(200);
    // Two retransmissions, by which time the answer is on the disk.
    anna.expect_status(200);
    anna.expect_status(200);

    node.signal("KILL");
    node.wait();
    thread::sleep(outage);
    let _node = Node::serve(&config);
    let bye = anna.expect("BYE", is_request(Method::Bye));
    assert!(reason(&bye).contains("node-lost"));
    assert_eq!(
        bye.from().expect("From").tag(),
        answer.to().expect("To").tag()
    );
}

#[test]
fn calls_move_unless_their_peers_refuse() {
    let cluster = Cluster::start();
    create_rule_everywhere(&cluster, &direct("echo", ""));
    let [mut anna, mut bert] =
        ["anna", "bert"].map(|name| Phone::new(cluster.sip(0), name, "100", Codec::Pcmu, 440.0));
    anna.call();
    bert.call();
    expect_echo(&mut bert);

    cluster.tandem(1, &["cluster", "drain", "1", "--hand-over"]);
    let successor = anna.follow_reinvite();
    bert.refuse_reinvite("488 Not Acceptable Here");
    // A second gateway tries, too.
    let refused = bert.refuse_reinvite("488 Not Acceptable Here");
    expect_copies(cluster.http(0), "owner", 1);
    for phone in [&mut anna, &mut bert] {
        phone.receive_audio();
        phone.clear_audio();
        expect_echo(phone);
    }

    // The node waits for the call that cannot move, until it is interrupted.
    cluster.signal(0, "TERM");
    until("the node shuts down", || {
        let undrained = cluster.try_tandem(0, &["cluster", "undrain"]);
        (!undrained.status.success()).then_some(())
    });
    cluster.signal(0, "INT");
    let bye = bert.expect("BYE", is_request(Method::Bye));
    assert!(bye.cseq().expect("CSeq").sequence > refused);
    bert.answer_ok(&bye);

    let second = (1..3).find(|node| cluster.sip(*node) == successor);
    cluster.signal(second.expect("another node"), "TERM");
    assert_ne!(anna.follow_reinvite(), successor);
    anna.receive_audio();
    anna.clear_audio();
    expect_echo(&mut anna);
    assert!(anna.received(is_request(Method::Bye)).is_none());
    anna.bye();
}
