//! Health checks and registrations of outbound trunks.

use std::collections::HashSet;
use std::net::{IpAddr, SocketAddr, UdpSocket};
use std::process::Command;

use bytes::Bytes;
use serde_json::{Value, json};
use tandem_rtp_proto::Codec;
use tandem_sip_proto::{HeaderName, Message};
use tandem_test_kit::{Carrier, Phone, refusing_socket, require, response, until};

use crate::outbound::Testbed;
use crate::peers::{KAMAILIO, start_kamailio};
use crate::secure::names::{NameServer, host, srv};
use crate::support::{Node, rtp_ports};

/// A carrier that records requests. It answers OPTIONS and REGISTER with 200 and INVITE with 486, or nothing at all.
#[derive(Default)]
pub(crate) struct Script {
    is_silent: bool,
    /// Whether it answers OPTIONS with 503.
    is_unavailable: bool,
    /// Methods and senders of the received requests, without retransmissions.
    received: Vec<(String, IpAddr)>,
    known: HashSet<Bytes>,
}

pub(crate) fn scripted_carrier(is_silent: bool) -> Carrier<Script> {
    let script = Script {
        is_silent,
        ..Script::default()
    };
    Carrier::start(script, answer)
}

/// Returns the sender of each request with this method.
pub(crate) fn senders(carrier: &Carrier<Script>, method: &str) -> Vec<IpAddr> {
    let script = carrier.state();
    let its = script.received.iter().filter(|(one, _)| one == method);
    its.map(|(_, from)| *from).collect()
}

fn answer(script: &mut Script, request: &Message, from: SocketAddr) -> Vec<String> {
    let method = String::from_utf8_lossy(request.method().as_bytes()).into_owned();
    if script.known.insert(request.bytes().clone()) {
        script.received.push((method.clone(), from.ip()));
    }
    let status = match (script.is_silent, method.as_str()) {
        (true, _) | (_, "ACK") => return Vec::new(),
        (false, "INVITE") => "486 Busy Here",
        (false, "OPTIONS") if script.is_unavailable => "503 Service Unavailable",
        (false, _) => "200 OK",
    };
    // Confirms the requested Contact with its expiry (RFC 3261 §10.3).
    let contact = request.header(HeaderName::Contact).map(|value| {
        let value = String::from_utf8_lossy(value);
        format!("Contact: {value}\r\n")
    });
    let contact = contact.unwrap_or_default();
    vec![response(request, status, ";tag=p", &contact)]
}

/// Creates an outbound trunk, and returns its id.
pub(crate) fn trunk(node: &Node, address: &str, more: &Value) -> String {
    let mut trunk = json!({"name": "provider", "address": address, "numbers": ["+4930111"]});
    let fields = trunk.as_object_mut().expect("an object");
    fields.extend(more.as_object().expect("an object").clone());
    let made = node.sip_api("CreateSIPOutboundTrunk", &json!({ "trunk": trunk }));
    made["sip_trunk_id"].as_str().expect("an id").to_owned()
}

fn health(node: &Node) -> Vec<Value> {
    let path = "/twirp/tandem.admin.v1.Admin/ListTrunkHealth";
    let (status, answer) = node.post(path, &json!({}));
    assert_eq!(status, 200, "{answer}");
    answer["items"].as_array().expect("a list").clone()
}

/// Waits until the targets of the only trunk have these states.
fn targets(node: &Node, states: &[(&str, u16)]) -> Value {
    until("the targets are as they should be", || {
        let trunks = health(node);
        let [trunk] = &trunks[..] else { return None };
        let targets = trunk["targets"].as_array().expect("a list");
        let state = |target: &Value| (target["state"].clone(), target["status"].clone());
        let is = targets.iter().map(state);
        let wanted = states
            .iter()
            .map(|(state, status)| (json!(state), json!(status)));
        is.eq(wanted).then(|| trunk.clone())
    })
}

fn metrics(node: &Node) -> String {
    let (_, page) = node.get_as("", "/metrics");
    page.as_str().expect("a text").to_owned()
}

#[test]
fn target_health() {
    let data = tempfile::tempdir().expect("a folder");
    let node = &Node::start(data.path(), &[]);
    let provider = scripted_carrier(false);
    let address = provider.address.to_string();
    let id = trunk(node, &address, &json!({"health_interval": "1s"}));
    let up = targets(node, &[("up", 200)]);
    assert_eq!(
        (&up["trunk_id"], &up["name"], &up["targets"][0]["address"]),
        (&json!(id), &json!("provider"), &json!(address))
    );
    assert!(
        up["targets"][0]["round_trip_ms"].as_f64() > Some(0.0),
        "{up}"
    );
    provider.state().is_unavailable = true;
    targets(node, &[("down", 503)]);
    let line = "tandem_trunk_targets{health=\"down\"} 1";
    until("the metric changes", || {
        metrics(node).contains(line).then_some(())
    });
    assert!(metrics(node).contains("tandem_trunk_probes_total{outcome=\"unavailable\"}"));
    let shown = Command::new(env!("CARGO_BIN_EXE_tandem"))
        .args([
            "trunk",
            "health",
            &id,
            "--url",
            &format!("http://{}", node.http),
        ])
        .args(["--api-key", "devkey", "--api-secret", "secret"])
        .output();
    let shown = String::from_utf8(shown.expect("it runs").stdout).expect("a text");
    let line = shown.lines().nth(1).expect("a line behind the titles");
    let words: Vec<&str> = line.split_whitespace().collect();
    for word in [&*address, "down", "503"] {
        assert!(words.contains(&word), "{word}: {shown}");
    }
    let off = json!({"sip_trunk_id": id, "update": {"health_interval": "0s"}});
    node.sip_api("UpdateSIPOutboundTrunk", &off);
    until("no trunk is monitored", || {
        health(node).is_empty().then_some(())
    });
}

#[test]
fn probes_follow_their_user() {
    let data = tempfile::tempdir().expect("a folder");
    let node = Node::start(data.path(), &[]);
    let server = UdpSocket::bind("127.0.0.1:0").expect("a port");
    server
        .set_read_timeout(Some(tandem_test_kit::TIMEOUT))
        .expect("a timeout");
    let address = server.local_addr().expect("bound").to_string();
    let expect_probe = |uri: &str| {
        until("OPTIONS arrives", || {
            let mut datagram = [0; 1500];
            server.recv(&mut datagram).expect("a request");
            datagram
                .starts_with(format!("OPTIONS {uri}").as_bytes())
                .then_some(())
        });
    };
    let id = trunk(&node, &address, &json!({"health_interval": "1s"}));
    expect_probe(&format!("sip:{address}"));
    node.sip_api(
        "UpdateSIPOutboundTrunk",
        &json!({"sip_trunk_id": id, "update": {"health_user": "ping"}}),
    );
    expect_probe(&format!("sip:ping@{address}"));
}

#[test]
fn down_target_tried_last() {
    let (silent, live) = (scripted_carrier(true), scripted_carrier(false));
    let records = vec![
        srv(
            "_sip._udp.provider.test",
            1,
            silent.address.port(),
            "a.provider.test",
        ),
        srv(
            "_sip._udp.provider.test",
            2,
            live.address.port(),
            "b.provider.test",
        ),
        host("a.provider.test"),
        host("b.provider.test"),
    ];
    let names = NameServer::start(records);
    let folder = tempfile::tempdir().expect("a folder");
    let dir = folder.path().display();
    let rtp = rtp_ports(folder.path());
    let config = format!(
        "[http]\nlisten = \"127.0.0.1:0\"\n[grpc]\nlisten = \"127.0.0.1:0\"\n[storage]\ndir = \"{dir}/data\"\n\
         [rtp]\nports = \"{rtp}\"\n[api.keys]\ndevkey = \"secret\"\n[sip]\nname_servers = \"{}\"\n\
         [[sip.listeners]]\ntransport = \"udp\"\naddress = \"127.0.0.1:0\"\n",
        names.address
    );
    let file = folder.path().join("node.toml");
    std::fs::write(&file, config).expect("written");
    let node = Node::serve(&file);
    let more = json!({"health_interval": "1s", "transport": "SIP_TRANSPORT_UDP"});
    let id = trunk(&node, "provider.test", &more);
    targets(&node, &[("down", 0), ("up", 200)]);
    let call = |id: &str, waits: bool| {
        let request = json!({"sip_trunk_id": id, "sip_call_to": "+4930222", "room_name": "meeting",
            "wait_until_answered": waits});
        node.post("/twirp/livekit.SIP/CreateSIPParticipant", &request)
    };
    let (_, error) = call(&id, true);
    assert_eq!(error["meta"]["sip_status_code"], "486", "{error}");
    assert!(!senders(&live, "INVITE").is_empty() && senders(&silent, "INVITE").is_empty());
    // A target without an alternative is called even if it is down.
    node.sip_api("DeleteSIPTrunk", &json!({ "sip_trunk_id": id }));
    let id = trunk(
        &node,
        &silent.address.to_string(),
        &json!({"health_interval": "1s"}),
    );
    targets(&node, &[("down", 0)]);
    assert_eq!(call(&id, false).0, 200);
    until("it is called", || senders(&silent, "INVITE").pop());
}

/// Waits until the registration of the only trunk has this state.
fn registration(node: &Node, state: &str) -> Value {
    until("the registration has the expected state", || {
        let trunks = health(node);
        let registration = trunks.first()?["registration"].clone();
        (registration["state"] == state).then_some(registration)
    })
}

/// Returns the seconds until a registration expires.
fn left_s(registration: &Value) -> u64 {
    const DAY_S: u64 = 86_400;
    let until = registration["expires_at"].as_str().expect("RFC 3339");
    let part = |from: usize| -> u64 { until[from..from + 2].parse().expect("digits") };
    let until = part(11) * 3600 + part(14) * 60 + part(17);
    let now = tandem_telemetry::now().unix_nanos / 1_000_000_000 % DAY_S;
    (until + DAY_S - now) % DAY_S
}

pub(crate) fn registering(more: &Value) -> Value {
    let mut trunk = json!({"auth_username": "ann", "auth_password": "secret", "from_host": "home.test",
        "registration": {"enabled": true, "expires": "600s"}});
    let fields = trunk["registration"].as_object_mut().expect("an object");
    fields.extend(more.as_object().expect("an object").clone());
    trunk
}

#[test]
#[ignore = "needs SIPp"]
fn registration_lifecycle() {
    let testbed = Testbed::new();
    let provider = testbed.provider("register", &[]);
    let node = &testbed.node;
    let id = trunk(
        node,
        &provider.address.to_string(),
        &registering(&json!({})),
    );
    let first = registration(node, "registered");
    assert_eq!(first["registrar"], provider.address.to_string());
    let line = "tandem_trunk_registrations{stage=\"registered\"} 1";
    until("the metric changes", || {
        metrics(node).contains(line).then_some(())
    });
    // The registrar grants two seconds first, and then 15 minutes.
    until("it is refreshed", || {
        let left = left_s(&registration(node, "registered"));
        (60..=900).contains(&left).then_some(())
    });
    node.sip_api("DeleteSIPTrunk", &json!({ "sip_trunk_id": id }));
    provider.assert_success();
    until("no trunk is monitored", || {
        health(node).is_empty().then_some(())
    });
}

#[test]
fn invalid_registrations_and_removal_at_drain() {
    let data = tempfile::tempdir().expect("a folder");
    let node = Node::start(data.path(), &[]);
    for (trunk, field) in [
        (
            json!({"registration": {"enabled": true}}),
            "trunk.registration.user",
        ),
        (
            registering(&json!({"expires": "9s"})),
            "trunk.registration.expires",
        ),
        (
            registering(&json!({"registrar": "sip:x"})),
            "trunk.registration.registrar",
        ),
        (
            registering(&json!({"user": "a@b"})),
            "trunk.registration.user",
        ),
        (json!({"health_interval": "0.5s"}), "trunk.health_interval"),
        (json!({"health_user": "a@b"}), "trunk.health_user"),
        (json!({"source_ip": "192.0.2.1:5060"}), "source_ip"),
        (json!({"source_ip": "0.0.0.0"}), "trunk.source_ip"),
        (json!({"refer_trunk_id": "x".repeat(300)}), "refer_trunk_id"),
    ] {
        let mut whole = json!({"name": "p", "address": "127.0.0.1:9", "numbers": ["+4930111"]});
        let fields = whole.as_object_mut().expect("an object");
        fields.extend(trunk.as_object().expect("an object").clone());
        let path = "/twirp/livekit.SIP/CreateSIPOutboundTrunk";
        let (status, error) = node.post(path, &json!({ "trunk": whole }));
        assert_eq!(
            (status, &error["meta"]["field"]),
            (400, &json!(field)),
            "{error}"
        );
    }
    let registrar = scripted_carrier(false);
    let more = registering(&json!({"registrar": registrar.address.to_string(), "user": "bob"}));
    trunk(&node, "127.0.0.1:9", &more);
    registration(&node, "registered");
    let count = || senders(&registrar, "REGISTER").len();
    assert_eq!(count(), 1);
    node.signal("TERM");
    assert_eq!(node.wait(), Some(0));
    assert_eq!(count(), 2);
}

#[test]
#[ignore = "needs Kamailio"]
fn registration_at_kamailio() {
    require(KAMAILIO);
    let data = tempfile::tempdir().expect("a folder");
    let registrar = start_kamailio(data.path(), include_str!("upkeep.cfg"));
    let node = Node::start(data.path(), &["--answer", "at-once"]);
    let mut more = registering(&json!({}));
    more["from_host"] = json!(registrar.address.ip().to_string());
    more["health_interval"] = json!("1s");
    let address = registrar.address.to_string();
    let id = trunk(&node, &address, &more);
    registration(&node, "registered");
    targets(&node, &[("up", 200)]);
    // Calls from the registrar match the inbound trunk with its address.
    let inbound = json!({"trunk": {"name": "home", "allowed_addresses": ["127.0.0.1"]}});
    let inbound = node.sip_api("CreateSIPInboundTrunk", &inbound);
    let rule = json!({"dispatch_rule": {"trunk_ids": [inbound["sip_trunk_id"]],
        "rule": {"dispatchRuleDirect": {"roomName": "meeting"}}}});
    node.sip_api("CreateSIPDispatchRule", &rule);
    let mut phone = Phone::new(registrar.address, "+4930999", "ann", Codec::Pcmu, 440.0);
    phone.invite(1, "");
    phone.answered(1);
    until("the caller is in the room", || {
        (node.rooms().len() == 1).then_some(())
    });
    phone.bye();
    node.wait_until_rooms_close();
    // A wrong password is reported, and not tried again at once.
    let wrong = json!({"sip_trunk_id": id, "update": {"auth_password": "wrong"}});
    node.sip_api("UpdateSIPOutboundTrunk", &wrong);
    let failed = registration(&node, "failed");
    assert_eq!(
        (&failed["status"], &failed["failures"]),
        (&json!(401), &json!(1))
    );
}

#[test]
fn silent_registrar_retried() {
    let data = tempfile::tempdir().expect("a folder");
    let node = &Node::start(data.path(), &[]);
    let closed = refusing_socket();
    let address = closed.local_addr().expect("bound");
    trunk(node, &address.to_string(), &registering(&json!({})));
    let failed = registration(node, "failed");
    assert_eq!(failed["status"], 0);
    let later = until("it is tried again", || {
        let now = registration(node, "failed");
        (now["failures"].as_u64() >= Some(2)).then_some(now)
    });
    assert_eq!(later["expires_at"], Value::Null);
}

#[test]
fn replaced_trunk_keeps_registration() {
    let data = tempfile::tempdir().expect("a folder");
    let node = &Node::start(data.path(), &[]);
    let provider = scripted_carrier(false);
    let address = provider.address.to_string();
    let id = trunk(node, &address, &registering(&json!({})));
    registration(node, "registered");
    let replace = |more: Value| {
        let mut trunk = json!({"name": "other", "address": address, "numbers": ["+4930111", "+4930112"],
            "auth_username": "ann", "from_host": "home.test"});
        let fields = trunk.as_object_mut().expect("an object");
        fields.extend(more.as_object().expect("an object").clone());
        let request = json!({"sip_trunk_id": id, "replace": trunk});
        node.sip_api("UpdateSIPOutboundTrunk", &request)
    };
    let is_kept = |trunk: &Value, interval: &Value| {
        let registers = &trunk["registration"]["enabled"];
        let outcome = (registers, &trunk["health_interval"]);
        assert_eq!(outcome, (&json!(true), interval), "{trunk}");
    };
    is_kept(&replace(json!({})), &Value::Null);
    is_kept(&replace(json!({"health_interval": "60s"})), &json!("60s"));
    is_kept(&replace(json!({"numbers": ["+4930113"]})), &json!("60s"));
    // The health check shows that the gateway knows the replaced trunk, for which it did not register again.
    targets(node, &[("up", 200)]);
    registration(node, "registered");
    assert_eq!(senders(&provider, "REGISTER").len(), 1);
    let none = replace(json!({"registration": {"enabled": false}}));
    assert_eq!(none["registration"], Value::Null, "{none}");
    until("it is taken back", || {
        (senders(&provider, "REGISTER").len() == 2).then_some(())
    });
    let trunk = targets(node, &[("up", 200)]);
    assert_eq!(trunk["registration"], Value::Null, "{trunk}");
}
