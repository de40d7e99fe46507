//! Phones register and subscribe.

pub(crate) mod client;
mod reconnect;

use std::io::Write as _;
use std::net::{SocketAddr, TcpStream};

use serde_json::{Value, json};
use tempfile::TempDir;

use crate::cluster::{Cluster, number};
use crate::support::{Node, post, twirp_write, write_node_config};
use client::{Client, field, text};
use tandem_test_kit::{response, until};

const PASSWORD: &str = "correct horse";

fn admin(http: SocketAddr, method: &str, body: &Value) -> Value {
    twirp_write(
        http,
        &format!("/twirp/tandem.admin.v1.Admin/{method}"),
        body,
    )
}

fn create(http: SocketAddr, user: &str) {
    admin(
        http,
        "CreateSIPAccount",
        &json!({"account": {"user": user, "password": PASSWORD}}),
    );
}

fn update(http: SocketAddr, user: &str, update: &Value) {
    admin(
        http,
        "UpdateSIPAccount",
        &json!({"sip_account_id": user, "update": update}),
    );
}

fn set_messages(http: SocketAddr, new: u32) {
    admin(
        http,
        "SetMessageWaiting",
        &json!({"sip_account_id": "ann", "messages": {"new": new}}),
    );
}

/// The gateway of each of Ann's contacts; `None` until the node knows the account.
fn gateways(http: SocketAddr) -> Option<Vec<u64>> {
    let (_, list) = post(
        http,
        "/twirp/tandem.admin.v1.Admin/ListSIPPresence",
        &json!({"search": "ann"}),
    )
    .ok()?;
    let contacts = list["items"][0]["contacts"].as_array()?;
    contacts
        .iter()
        .map(|contact| number(&contact["node_id"]))
        .collect()
}

pub(crate) fn await_gateways(http: SocketAddr, expected: &[u64]) {
    until(&format!("ann is registered at {expected:?}"), || {
        gateways(http).filter(|found| found == expected)
    });
}

/// A node with three SIP threads and the accounts `ann` and `bob`, and a phone for each.
fn start(sections: &str) -> (TempDir, Node, [Client; 2]) {
    let data = tempfile::tempdir().expect("a folder");
    // These tests have no calls, so they open no media ports.
    let node = Node::serve(&write_node_config(data.path(), "threads = 3\n", sections));
    let phones = ["ann", "bob"].map(|user| {
        create(node.http, user);
        Client::new(node.listener("UDP", true), user)
    });
    (data, node, phones)
}

#[test]
fn registration_survives_vault_rotation() {
    let (data, node, [mut ann, mut bob]) = start("");
    assert_eq!(ann.register(), 200);
    admin(node.http, "RotateVaultKey", &json!({}));
    assert_eq!(bob.register(), 200);
    // A restart checks each stored binding against its account.
    crate::restarts::stop(node);
    let node = Node::serve(&data.path().join("node.toml"));
    assert_eq!(gateways(node.http), Some(vec![1]));
    update(node.http, "ann", &json!({"password": "another password"}));
    await_gateways(node.http, &[]);
}

#[test]
fn register_reveals_no_user_names() {
    let (_data, node, [mut wrong, disabled]) = start("");
    wrong.password = "guess";
    update(node.http, "bob", &json!({"disabled": true}));
    create(node.http, "cat");
    update(
        node.http,
        "cat",
        &json!({"allowed_addresses": {"set": ["192.0.2.0/24"]}}),
    );
    let [elsewhere, unknown] = ["cat", "dan"].map(|user| Client::new(wrong.node, user));
    let mut phones = [wrong, disabled, elsewhere, unknown];
    for method in ["REGISTER", "SUBSCRIBE"] {
        let mut responses = Vec::new();
        for phone in &mut phones {
            let plain = phone.request(method, "");
            responses.extend([phone.exchange(&plain), phone.ask(method, "")]);
        }
        for response in &responses {
            assert_eq!(
                (response.status(), response.bytes().len()),
                (401, responses[0].bytes().len()),
                "{}",
                text(response)
            );
        }
    }
}

#[test]
fn captured_register_diverts_no_calls() {
    let (_data, _node, [mut ann, mut bob]) = start("");
    let request = ann.authorized("REGISTER", "");
    assert_eq!(ann.exchange(&request).status(), 200);
    assert_eq!(ann.exchange(&request).status(), 200, "a retransmission");
    assert_eq!(bob.exchange(&request).status(), 401);
    assert_eq!(
        ann.exchange(&request.replace("@10.0.0.2", "@10.0.0.3"))
            .status(),
        401
    );
    bob.to = ann.to;
    assert_eq!(bob.register(), 403);
}

#[test]
fn bindings_end_with_their_credentials() {
    let (_data, node, [mut ann, _]) = start("");
    assert_eq!(ann.register(), 200);
    update(
        node.http,
        "ann",
        &json!({"name": "Ann", "password": PASSWORD}),
    );
    await_gateways(node.http, &[1]);
    ann.password = "battery staple";
    update(node.http, "ann", &json!({"password": ann.password}));
    await_gateways(node.http, &[]);
    assert_eq!(ann.register(), 200);
    update(node.http, "ann", &json!({"disabled": true}));
    await_gateways(node.http, &[]);
}

#[test]
fn outbound_binding_ends_with_its_connection() {
    let (_data, node, [mut ann, _]) = start("");
    let request = ann
        .authorized("REGISTER", "Supported: outbound\r\n")
        .replace("/UDP", "/TCP");
    let request = request.replace(
        "10.0.0.2>",
        "10.0.0.2>;reg-id=1;+sip.instance=\"<urn:uuid:1>\"",
    );
    let mut stream = TcpStream::connect(node.listener("TCP", true)).expect("loopback");
    stream.write_all(request.as_bytes()).expect("loopback");
    await_gateways(node.http, &[1]);
    drop(stream);
    await_gateways(node.http, &[]);
}

#[test]
fn keep_alives_in_both_directions() {
    let (_data, _node, [mut ann, _]) = start("[sip.registrar]\nkeep_alive = \"1s\"\n");
    ann.send(b"\0\x01\0\0\x21\x12\xa4\x42transaction!");
    assert!(
        ann.receive()
            .starts_with(b"\x01\x01\0\x0c\x21\x12\xa4\x42transaction!")
    );
    assert_eq!(ann.register(), 200);
    ann.expect_request_with("OPTIONS sip:ann@10.0.0.2 ");
}

#[test]
fn subscriptions() {
    const MESSAGES: &str = "Event: message-summary\r\n";
    let (_data, node, [mut ann, mut bob]) = start("");
    bob.to = ann.to.clone();
    assert_eq!(bob.ask("SUBSCRIBE", MESSAGES).status(), 403);
    assert_eq!(bob.ask("SUBSCRIBE", "Event: weather\r\n").status(), 489);
    assert_eq!(bob.ask("SUBSCRIBE", "Event: presence\r\n").status(), 200);
    bob.expect_request_with(">closed<");
    assert_eq!(ann.register(), 200);
    bob.expect_request_with(">open<");

    ann.to = field(&ann.ask("SUBSCRIBE", MESSAGES), "To");
    ann.expect_request_with("Messages-Waiting: no");
    update(node.http, "bob", &json!({"disabled": true}));
    set_messages(node.http, 2);
    ann.expect_request_with("Voice-Message: 2/0");
    bob.expect_request_with("terminated;reason=deactivated");
    let unsubscribe = ann.request("SUBSCRIBE", &format!("{MESSAGES}Expires: 0\r\n"));
    assert_eq!(ann.exchange(&unsubscribe).status(), 200);
    ann.expect_request_with("terminated;reason=timeout");
}

#[test]
fn notify_stays_at_the_subscriber() {
    let (_data, _node, [mut ann, _]) = start("");
    let lines = "Event: message-summary\r\nRecord-Route: <sip:127.0.0.9:5999;lr>\r\n";
    assert_eq!(ann.ask("SUBSCRIBE", lines).status(), 200);
    ann.expect_request_with("Messages-Waiting: no");
}

#[test]
fn contact_in_a_refused_network_is_not_followed() {
    let (_data, node, [mut ann, _]) =
        start("[sip.outbound]\nrefused_networks = [\"127.0.0.1/32\"]\n");
    let with_other_port = |request: String| {
        request
            .replace("<sip:ann@10.0.0.2>", "<sip:ann@127.0.0.1:5999>")
            .replace("UDP 10.0.0.2", "UDP 127.0.0.1")
    };
    let request = with_other_port(ann.authorized("SUBSCRIBE", "Event: message-summary\r\n"));
    assert!(request.contains(":5999"), "{request}");
    assert_eq!(ann.exchange(&request).status(), 200);
    ann.expect_request_with("Messages-Waiting: no");
    let request = with_other_port(ann.authorized("REGISTER", ""));
    assert_eq!(ann.exchange(&request).status(), 200);
    let call = json!({"sip_trunk_id": "accounts", "sip_call_to": "ann", "room_name": "desk"});
    node.sip_api("CreateSIPParticipant", &call);
    ann.expect_request_with("INVITE sip:ann@127.0.0.1:5999 ");
}

#[test]
fn bindings_and_messages_survive_a_crash() {
    let (data, node, [mut ann, mut bob]) = start("");
    assert_eq!(bob.register(), 200);
    assert_eq!(bob.ask("REGISTER", "Expires: 0\r\n").status(), 200);
    set_messages(node.http, 2);
    assert_eq!(ann.register(), 200);
    drop(node);

    // The new process has other ports, as a new pod has another address.
    let node = Node::serve(&data.path().join("node.toml"));
    let list = admin(
        node.http,
        "ListSIPPresence",
        &json!({"state": "registered"}),
    );
    assert_eq!(list["items"].as_array().map(Vec::len), Some(1), "{list}");
    assert_eq!(list["items"][0]["messages"]["new"], 2, "{list}");
    let call = json!({"sip_trunk_id": "accounts", "sip_call_to": "ann", "room_name": "desk"});
    node.sip_api("CreateSIPParticipant", &call);
    ann.expect_request_with("INVITE sip:ann@10.0.0.2 ");
}

#[test]
fn bindings_outlive_their_gateway() {
    let mut cluster = Cluster::start();
    create(cluster.http(0), "ann");
    (0..3).for_each(|node| await_gateways(cluster.http(node), &[]));
    let mut ann = Client::new(cluster.sip(2), "ann");
    let request = ann.authorized("REGISTER", "");
    assert_eq!(ann.exchange(&request).status(), 200);
    (0..3).for_each(|node| await_gateways(cluster.http(node), &[3]));
    ann.node = cluster.sip(1);
    assert_eq!(
        ann.exchange(&request).status(),
        401,
        "a replay at another gateway"
    );
    assert_eq!(
        ann.ask("SUBSCRIBE", "Event: message-summary\r\n").status(),
        200
    );
    set_messages(cluster.http(0), 1);
    ann.expect_request_with("Messages-Waiting: yes");

    cluster.kill(2);
    until("the next gateway takes the flow", || {
        ann.send(b"\r\n\r\n");
        (gateways(cluster.http(0))? == [2]).then_some(())
    });
    let mut lamp = Client::new(cluster.sip(0), "ann");
    assert_eq!(lamp.ask("SUBSCRIBE", "Event: dialog\r\n").status(), 200);
    let call = json!({"sip_trunk_id": "accounts", "sip_call_to": "ann", "room_name": "desk"});
    // The room may be meant for the dead node at first.
    until("the call is placed", || {
        let placed = post(
            cluster.http(0),
            "/twirp/livekit.SIP/CreateSIPParticipant",
            &call,
        );
        placed.ok().filter(|(status, _)| *status == 200)
    });
    let invite = ann.expect_request_with("INVITE sip:ann@10.0.0.2 ");
    assert!(field(&invite, "Via").contains(&ann.node.to_string()));
    for (status, state) in [
        ("180 Ringing", ">early<"),
        ("486 Busy Here", ">terminated<"),
    ] {
        ann.send(response(&invite, status, ";tag=b", "").as_bytes());
        lamp.expect_request_with(state);
    }

    cluster.restart(2);
    await_gateways(cluster.http(2), &[2]);
    assert_eq!(ann.ask("REGISTER", "Expires: 0\r\n").status(), 200);
    (0..3).for_each(|node| await_gateways(cluster.http(node), &[]));
}
