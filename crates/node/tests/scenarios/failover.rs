//! Calls that outlive their gateway. `tests/failover/run` has more peers and transports.

use std::io::{Read as _, Write as _};
use std::net::{SocketAddr, TcpStream};

use serde_json::json;
use tandem_rtp_proto::Codec;
use tandem_sip_proto::Method;
use tandem_test_kit::{Phone, talk_until, until};

use crate::cluster::{Cluster, create_rule_everywhere};
use crate::receiver::Receiver;
use crate::support::{Node, post, read_response, send, write_node_config};
use crate::toll_fraud::{CREATE, Carrier, bearer};
use crate::{direct, reason};

pub(crate) fn copies(http: SocketAddr, holder: &str) -> Option<usize> {
    let (mut stream, mut page) = (TcpStream::connect(http).ok()?, String::new());
    stream.write_all(b"GET /metrics HTTP/1.0\r\n\r\n").ok()?;
    stream.read_to_string(&mut page).ok()?;
    let name = format!("tandem_failover_copies{{holder=\"{holder}\"}} ");
    page.lines()
        .find_map(|line| line.strip_prefix(&name)?.parse().ok())
}

pub(crate) fn expect_copies(http: SocketAddr, holder: &str, count: usize) {
    until("the calls are copied", || {
        copies(http, holder).filter(|found| *found == count)
    });
}

pub(crate) fn expect_echo(phone: &mut Phone) {
    talk_until("the echo", &mut [phone], |phones| {
        phones[0].power(440.0) > 1e6
    });
}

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
    let _node = Node::serve(&config);
    let bye = anna.expect("BYE", |message| message.method() == Method::Bye);
    assert!(reason(&bye).contains("node-lost"));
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

#[test]
fn call_outlives_killed_and_paused_gateways() {
    let mut cluster = Cluster::start();
    create_rule_everywhere(&cluster, &direct("echo", ""));
    let mut anna = Phone::new(cluster.sip(0), "anna", "100", Codec::Pcmu, 440.0);
    anna.call();
    // An earlier copy may show the call as ringing.
    expect_echo(&mut anna);
    // On a busy machine, either node may be the standby.
    until("a copy", || {
        (1..3).find(|node| copies(cluster.http(*node), "standby") == Some(1))
    });
    cluster.kill(0);
    let (second, third) = if anna.follow_reinvite() == cluster.sip(1) {
        (1, 2)
    } else {
        (2, 1)
    };
    expect_echo(&mut anna);

    expect_copies(cluster.http(third), "standby", 1);
    cluster.signal(second, "STOP");
    assert_eq!(anna.follow_reinvite(), cluster.sip(third));
    expect_echo(&mut anna);
    cluster.signal(second, "CONT");
    expect_copies(cluster.http(second), "owner", 0);
    expect_echo(&mut anna);
    assert!(
        anna.received(|message| message.method() == Method::Bye)
            .is_none()
    );
    anna.bye();
}
