//! Calls in the rooms of an external server. `tests/rooms/livekit` runs these tests against livekit-server.

mod server;

use std::net::SocketAddr;
use std::time::Instant;

use serde_json::json;
use tandem_rtp_proto::Codec;
use tandem_sip_proto::Method;
use tandem_test_kit::{Phone, require, talk_until, until};

use self::server::{Server, free_address};
use crate::agents::{ECHO, Worker};
use crate::outbound::Testbed;
use crate::support::{Node, write_node_config};
use crate::transfer::transfer;
use crate::{direct, reason};

pub(crate) const SECRET: &str = "api_secret = \"secret\"\n";

/// A node that answers calls when they are heard. `more` are lines of `[rooms.livekit]`.
pub(crate) fn gateway(server: SocketAddr, more: &str) -> Testbed {
    let data = tempfile::tempdir().expect("a folder");
    let rooms = format!(
        "[rooms]\nbackend = \"livekit\"\n[rooms.livekit]\nurl = \"ws://{server}\"\napi_key = \"devkey\"\n{more}"
    );
    let file = write_node_config(data.path(), "", &rooms);
    let text = std::fs::read_to_string(&file).expect("readable");
    std::fs::write(&file, text.replace("at-once", "when-heard")).expect("written");
    Testbed {
        node: Node::serve(&file),
        data,
    }
}

fn invite(node: &Node, name: &str, hertz: f32) -> Phone {
    let phone = Phone::new(node.sip, name, "100", Codec::Pcmu, hertz);
    phone.invite(1, "");
    phone
}

/// Two callers in the room `meeting`. The first rings until the second is there.
fn two_callers(server: &Server, node: &Node) -> (Phone, Phone) {
    node.sip_api("CreateSIPDispatchRule", &direct("meeting", ""));
    let mut anna = invite(node, "anna", 440.0);
    server.await_status("sip_anna", "ringing");
    assert!(anna.received(|message| message.status() == 200).is_none());
    let mut bert = invite(node, "bert", 1000.0);
    bert.answered(1);
    anna.answered(1);
    hear_each_other(&mut anna, &mut bert);
    (anna, bert)
}

fn hear_each_other(low: &mut Phone, high: &mut Phone) {
    talk_until("they hear each other", &mut [low, high], |phones| {
        phones.iter().all(|phone| phone.loudest() > 1000)
            && phones[0].louder(1000.0, 440.0) >= 20.0
            && phones[1].louder(440.0, 1000.0) >= 20.0
    });
}

fn expect_end(phone: &Phone, code: &str) {
    let end = phone.expect(code, |message| {
        message.method() == Method::Bye || message.status() >= 400
    });
    assert!(reason(&end).contains(code), "{}", reason(&end));
}

#[test]
fn callers_talk_until_the_server_removes_them() {
    let server = Server::start(free_address());
    let gateway = gateway(server.http, SECRET);
    let (mut anna, mut bert) = two_callers(&server, &gateway.node);
    let shown = server.await_status("sip_anna", "active");
    assert_eq!(shown["kind"], "SIP");
    assert_eq!(shown["attributes"]["sip.trunkPhoneNumber"], "100");
    anna.dial("#");
    talk_until("the key arrives", &mut [&mut anna, &mut bert], |phones| {
        phones[1].last_key == Some(11)
    });

    let mut carl = invite(&gateway.node, "carl", 1000.0);
    carl.answered(1);
    server.call(
        "RoomService/RemoveParticipant",
        &json!({"room": "meeting", "identity": "sip_bert"}),
    );
    expect_end(&bert, "removed");
    hear_each_other(&mut anna, &mut carl);
    let mut again = invite(&gateway.node, "carl", 1000.0);
    again.answered(1);
    expect_end(&carl, "duplicate-identity");
    hear_each_other(&mut anna, &mut again);
    again.bye();
    until("the caller leaves", || {
        server.participant("sip_carl").is_none().then_some(())
    });
    server.call("RoomService/DeleteRoom", &json!({"room": "meeting"}));
    expect_end(&anna, "room-deleted");
}

#[test]
fn calls_survive_a_lost_websocket_a_restart_and_a_move() {
    let (server, address) = (Server::start(free_address()), free_address());
    let proxy = server.proxy(address);
    let gateway = gateway(address, SECRET);
    let (mut anna, mut bert) = two_callers(&server, &gateway.node);
    let change = json!({"room": "meeting", "identity": "sip_anna", "attributes": {"color": "red"}});
    let sid = server.await_status("sip_anna", "active")["sid"].take();

    drop(proxy);
    server.call("RoomService/UpdateParticipant", &change);
    let proxy = server.proxy(address);
    talk_until("both have resumed", &mut [&mut anna, &mut bert], |_| {
        let (_, metrics) = gateway.node.get_as("", "/metrics");
        metrics.as_str().is_some_and(|text| {
            text.contains("tandem_livekit_reconnects_total{method=\"resumed\"} 2")
        })
    });
    hear_each_other(&mut anna, &mut bert);
    assert_eq!(server.await_status("sip_anna", "active")["sid"], sid);

    let restarted = Server::start(free_address());
    drop((proxy, server));
    let (_proxy, restarted_at) = (restarted.proxy(address), Instant::now());
    assert_eq!(
        restarted.await_status("sip_anna", "active")["attributes"]["color"],
        "red"
    );
    println!("back in the room within {:?}", restarted_at.elapsed());
    hear_each_other(&mut anna, &mut bert);

    for identity in ["sip_anna", "sip_bert"] {
        let request =
            json!({"room": "meeting", "identity": identity, "destination_room": "office"});
        assert_eq!(
            gateway
                .node
                .post("/twirp/livekit.RoomService/MoveParticipant", &request)
                .0,
            200
        );
        until("the caller leaves", || {
            restarted.participant(identity).is_none().then_some(())
        });
    }
    hear_each_other(&mut anna, &mut bert);
}

#[test]
#[ignore = "needs SIPp"]
fn outbound_call_and_transfer() {
    require("sipp");
    let server = Server::start(free_address());
    let gateway = gateway(server.http, SECRET);
    assert_eq!(transfer(&gateway, &json!({})).0, 404);
    let provider = gateway.provider("transfer", &[("told", "200 OK")]);
    let (status, created) = gateway.create(&provider, &json!({}));
    assert_eq!(status, 200, "{created}");
    assert_eq!(
        server.await_status("callee", "active")["sid"],
        created["participant_id"]
    );
    assert_eq!(transfer(&gateway, &json!({})).1["reason"], "STR_COMPLETED");
    provider.assert_success();
}

#[test]
fn failures_name_their_cause() {
    let server = Server::start(free_address());
    let mut rule = direct("meeting", "");
    rule["dispatch_rule"]["roomConfig"] = json!({"maxParticipants": 1});
    let stranger = gateway(server.http, "api_secret = \"wrong\"\n");
    stranger.node.sip_api("CreateSIPDispatchRule", &rule);
    expect_end(&invite(&stranger.node, "anna", 440.0), "livekit-refused");
    let (status, error) = stranger
        .node
        .post("/twirp/livekit.RoomService/ListRooms", &json!({}));
    assert_eq!(status, 412);
    assert!(
        error["msg"].to_string().contains(&server.http.to_string()),
        "{error}"
    );

    let gateway = gateway(
        server.http,
        &format!("{SECRET}reconnect_timeout = \"1s\"\n"),
    );
    gateway.node.sip_api("CreateSIPDispatchRule", &rule);
    let anna = invite(&gateway.node, "anna", 440.0);
    server.await_status("sip_anna", "ringing");
    expect_end(&invite(&gateway.node, "bert", 440.0), "room-full");
    drop(server);
    expect_end(&anna, "livekit-unreachable");
    let (status, error) = gateway.call(free_address(), &json!({}));
    assert_eq!(
        (status, &error["meta"]["reason"]),
        (503, &json!("livekit-unreachable"))
    );
}

#[test]
#[ignore = "needs Python"]
fn late_fallback_agent_ends_the_music() {
    let server = Server::start(free_address());
    let gateway = gateway(server.http, SECRET);
    let mut rule = direct("meeting", "");
    rule["dispatch_rule"]["roomConfig"] =
        json!({"agents": [{"agentName": "absent", "metadata": "hello"}]});
    rule["dispatch_rule"]["attributes"] = json!({"tandem.wait.music": "default", "tandem.wait.timeout": "1s", "tandem.wait.fallback": "agent:parrot"});
    gateway.node.sip_api("CreateSIPDispatchRule", &rule);
    let mut anna = invite(&gateway.node, "anna", 1000.0);
    anna.answered(1);
    talk_until("the fallback is dispatched", &mut [&mut anna], |phones| {
        let listed = server.call(
            "AgentDispatchService/ListDispatch",
            &json!({"room": "meeting"}),
        );
        let all = &listed["agent_dispatches"];
        phones[0].loudest() > 500
            && all[0]["agent_name"] == "parrot"
            && all[0]["metadata"] == "hello"
            && all[1].is_null()
    });
    let _worker = Worker::start(server.http, ECHO, "parrot");
    talk_until("the agent returns the tone", &mut [&mut anna], |phones| {
        phones[0].power(1000.0) > 1e6 && phones[0].louder(1000.0, 440.0) >= 20.0
    });
}
