//! Calls that outlive their gateway. `tests/failover/run` has more peers and transports.

use serde_json::json;
use tandem_rtp_proto::Codec;
use tandem_sip_proto::Method;
use tandem_test_kit::{Phone, talk_until, until};

use crate::cluster::{Cluster, create_rule_everywhere};
use crate::health::problem;
use crate::receiver::Receiver;
pub(crate) use crate::support::failover::{copies, expect_copies, expect_echo};
use crate::support::{Node, files_with, post, read_response, send, write_node_config};
use crate::toll_fraud::{CREATE, Carrier, bearer};
use crate::{direct, reason};

#[test]
fn restarted_node_continues_its_calls() {
    let (data, receiver) = (tempfile::tempdir().expect("a folder"), Receiver::start());
    let start = || Node::start(data.path(), &["--webhook-url", &receiver.url()]);
    let node = start();
    node.sip_api("CreateSIPDispatchRule", &direct("echo", "12"));
    let [mut anna, mut ended] =
        ["anna", "ended"].map(|name| Phone::new(node.sip, name, "100", Codec::Pcmu, 440.0));
    anna.call();
    ended.call();
    expect_copies(node.http, "owner", 2);
    ended.bye();
    expect_copies(node.http, "owner", 1);
    let next_end = || {
        until("an end", || {
            Some(receiver.next()).filter(|event| event["event"] == "call_ended")
        })
    };
    let first_end = next_end();
    drop(node);

    let _node = start();
    anna.follow_reinvite();
    talk_until("the prompt", &mut [&mut anna], |phones| {
        phones[0].loudest() > 5000
    });
    anna.dial("12#");
    expect_echo(&mut anna);
    anna.bye();
    let end = until("another end", || {
        Some(next_end()).filter(|end| end["id"] != first_end["id"])
    });
    assert_eq!(end["call"]["reason"], "caller-hangup", "{end}");
    assert!(
        end["call"]["notices"].to_string().contains("taken-over"),
        "{end}"
    );
    assert_eq!(end["room"], json!({"name": "echo"}));
    assert!(
        ended
            .received(tandem_sip_proto::Message::is_request)
            .is_none()
    );
}

#[test]
fn call_that_cannot_be_continued_gets_a_bye() {
    let data = tempfile::tempdir().expect("a folder");
    let config = write_node_config(data.path(), "", "[failover]\nmax_outage = \"5s\"");
    let node = Node::serve(&config);
    node.sip_api("CreateSIPDispatchRule", &direct("echo", ""));
    let mut anna = Phone::new(node.sip, "anna", "100", Codec::Pcmu, 440.0);
    anna.call();
    expect_echo(&mut anna);
    expect_copies(node.http, "owner", 1);
    drop(node);

    // The phone answers no re-INVITE.
    let node = Node::serve(&config);
    let bye = anna.expect("BYE", |message| message.method() == Method::Bye);
    assert!(reason(&bye).contains("node-lost"));

    // The operator learns of the loss, even if the node crashes again.
    until("the loss is saved", || {
        files_with(data.path(), "calls-lost").pop()
    });
    let stats = until("the loss is counted", || {
        let (_, answer) = node.post("/twirp/tandem.admin.v1.Admin/GetCallStats", &json!({}));
        Some(answer["total"]["stats"].clone()).filter(|stats| stats["lost_calls"] == "1")
    });
    assert_eq!(stats["ner"], 0.0);
    drop(node);
    let node = Node::serve(&config);
    let loss = until("the loss is known", || problem(&node, "calls-lost"));
    assert_eq!(loss["severity"], "critical");
}

#[test]
fn unanswered_bye_outlives_its_gateway() {
    let mut cluster = Cluster::start();
    create_rule_everywhere(&cluster, &direct("echo", ""));
    let mut anna = Phone::new(cluster.sip(0), "anna", "100", Codec::Pcmu, 440.0);
    anna.call();
    expect_echo(&mut anna);
    // The answer comes when the standby has the change. The phone does not respond to the BYE.
    let path = "/twirp/livekit.RoomService/DeleteRoom";
    let (status, answer) =
        post(cluster.http(0), path, &json!({"room": "echo"})).expect("an answer");
    assert_eq!(status, 200, "{answer}");
    cluster.kill(0);
    anna.expect("the BYE of a standby", |message| {
        message.method() == Method::Bye && reason(message).contains("node-lost")
    });
}

#[test]
fn repeated_request_joins_a_continued_call() {
    let (data, carrier) = (tempfile::tempdir().expect("a folder"), Carrier::new());
    let place = |node: &Node| {
        let token = bearer("secret", &json!({"call": true}));
        let fields = format!("Authorization: {token}\r\nIdempotency-Key: once\r\n");
        let call = json!({"trunk": {"hostname": carrier.address()}, "sip_call_to": "200", "sip_number": "100", "room_name": "meeting"});
        let sent = send(node.http, "POST", CREATE, &fields, &call.to_string()).expect("sent");
        assert_eq!(read_response(sent).expect("a response").0, 200);
    };
    let call_ids = |node: &Node| {
        let (_, list) = node.post("/twirp/tandem.admin.v1.Admin/ListCalls", &json!({}));
        let calls = list["calls"].as_array().expect("a list").iter();
        calls
            .map(|call| call["sip_call_id"].clone())
            .collect::<Vec<_>>()
    };
    let node = Node::start(data.path(), &[]);
    place(&node);
    carrier.accept();
    expect_copies(node.http, "owner", 1);
    let before = call_ids(&node);
    node.signal("TERM");
    node.wait();

    let node = Node::start(data.path(), &[]);
    until("the call is back", || {
        (call_ids(&node) == before).then_some(())
    });
    place(&node);
    assert_eq!(call_ids(&node), before);
}
