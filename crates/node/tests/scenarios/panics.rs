//! A panic ends only its call. The tests inject panics at the fail points of a development build.

use std::fmt::Display;
use std::fs;
use std::process::Command;

use serde_json::{Value, json};
use tandem_rtp_proto::Codec;
use tandem_sip_proto::{Message, Method};
use tandem_test_kit::{Phone, talk_until, until, wait_until};
use tempfile::TempDir;

use crate::cluster::{Cluster, create_rule_everywhere};
use crate::failover::{copies, expect_copies, expect_echo};
use crate::support::{Node, TANDEM, post, reserve_rtp_ports};
use crate::toll_fraud::{CREATE, Carrier, bearer};
use crate::{direct, metrics, reason, twiml};

const FAIL_POINTS: &str = "TANDEM_FAIL_POINTS";
/// For fifty calls, and for the ports that ended calls keep in quarantine.
const RTP_PORTS: u16 = 200;
const ECHO: &str = "100";
const MENU: &str = "200";
const MEETING: &str = "300";

/// The data of a node, and the folder of its fail points.
struct Rig {
    data: TempDir,
    fail_points: TempDir,
}

impl Rig {
    fn new() -> Self {
        Self {
            data: tempfile::tempdir().expect("a folder"),
            fail_points: tempfile::tempdir().expect("a folder"),
        }
    }

    fn start(&self) -> Node {
        reserve_rtp_ports(self.data.path(), RTP_PORTS);
        let mut command = Command::new(TANDEM);
        command.env(FAIL_POINTS, self.fail_points.path());
        Node::start_by(command, self.data.path(), &["--answer", "at-once"])
    }

    fn start_with_rules(&self) -> Node {
        let node = self.start();
        let verbs = r#"<Pause length="1"/><Play digits="1"/>"#.repeat(90);
        let menu = json!({"tandem.voice.twiml": format!("<Response>{verbs}</Response>")});
        node.sip_api("CreateSIPDispatchRule", &twiml::rule(MENU, &menu));
        for (number, room) in [(ECHO, "echo"), (MEETING, "meeting")] {
            let mut rule = direct(room, "");
            rule["dispatch_rule"]["numbers"] = json!([number]);
            node.sip_api("CreateSIPDispatchRule", &rule);
        }
        node
    }

    fn inject(&self, point: &str, key: impl Display) {
        let file = self.fail_points.path().join(format!("{point}.{key}"));
        fs::write(file, "").expect("written");
    }
}

fn call(node: &Node, from: &str, to: &str) -> Phone {
    let mut phone = Phone::new(node.sip, from, to, Codec::Pcmu, 440.0);
    phone.call();
    phone
}

/// Places the calls that must outlive a panic. With its victim, the node has fifty.
fn call_others(node: &Node) -> Vec<Phone> {
    (0..49)
        .map(|index| call(node, &format!("other{index}"), ECHO))
        .collect()
}

fn expect_echoes(others: &mut [Phone]) {
    let mut others: Vec<_> = others.iter_mut().collect();
    talk_until("all others hear their echo", &mut others, |phones| {
        phones.iter().all(|phone| phone.power(440.0) > 1e6)
    });
}

fn records(node: &Node, phone: &Phone) -> Vec<Value> {
    let request = json!({"which": "all", "limit": 1000});
    let (_, list) = node.post("/twirp/tandem.admin.v1.Admin/ListCalls", &request);
    let calls = list["calls"].as_array().into_iter().flatten();
    calls
        .filter(|call| call["sip_call_id"] == phone.call_id())
        .cloned()
        .collect()
}

/// Waits until the node has the call's ACK, so that no injected panic meets that.
fn id_of_active(node: &Node, phone: &mut Phone) -> String {
    phone.hold(2, "sendrecv");
    let id = &records(node, phone)[0]["call_id"];
    id.as_str().expect("an id").to_owned()
}

fn hang_up(node: &Node, id: &str) {
    let path = "/twirp/tandem.admin.v1.Admin/HangUpCall";
    node.post(path, &json!({"call_id": id}));
}

fn is_bye(message: &Message) -> bool {
    message.is_request() && message.method() == Method::Bye
}

/// Waits for the one record of the call to end, and returns it.
#[track_caller]
fn expect_end(node: &Node, phone: &Phone, code: &str) -> Value {
    let mut records = until("the record has ended", || {
        Some(records(node, phone))
            .filter(|all| all.first().is_some_and(|one| one["state"] == "ended"))
    });
    assert_eq!(records.len(), 1, "{records:?}");
    assert_eq!(records[0]["reason"], code, "{records:?}");
    records.remove(0)
}

#[track_caller]
fn expect_bye(node: &Node, phone: &Phone, code: &str) -> Value {
    let bye = phone.expect("BYE", is_bye);
    // Not `answer_ok`, because a restarted node has another port.
    phone.refuse(&bye, node.sip, "200 OK");
    expect_end(node, phone, code)
}

#[track_caller]
fn expect_metric(node: &Node, series: &str, expected: usize) {
    wait_until(&format!("{series} is {expected}"), || {
        metrics::value(node, series) == Some(expected as f64)
    });
}

#[test]
fn panic_ends_only_its_call() {
    let rig = Rig::new();
    let node = rig.start_with_rules();
    let mut others = call_others(&node);

    let points = [
        "sip-message",
        "timer",
        "script",
        "api-command",
        "rtp-packet",
        "hang-up",
    ];
    for point in points {
        let mut victim = call(&node, point, MENU);
        let id = id_of_active(&node, &mut victim);
        match point {
            "rtp-packet" => rig.inject(point, victim.rtp().address().port()),
            _ => rig.inject(point, &id),
        }
        match point {
            "sip-message" => victim.invite(3, ""),
            "api-command" | "hang-up" => hang_up(&node, &id),
            "rtp-packet" => {
                let target = victim.media_target();
                victim.rtp().send_tone(target);
            }
            // The script has a timer and an action each second.
            _ => {}
        }
        let record = expect_bye(&node, &victim, "internal");
        assert_eq!(record["blame"], "node", "{point}: {record}");
        expect_echoes(&mut others);
    }

    assert!(others.iter().all(|phone| phone.received(is_bye).is_none()));
    let ended = r#"tandem_calls_ended_total{reason="internal",status="200"}"#;
    expect_metric(&node, ended, points.len());
    expect_metric(&node, "tandem_rtp_legs", others.len());
    expect_copies(node.http, "owner", others.len());
}

#[test]
fn panic_during_a_release_frees_the_rest() {
    let rig = Rig::new();
    let node = rig.start_with_rules();
    let mut anna = call(&node, "anna", ECHO);
    rig.inject("release", id_of_active(&node, &mut anna));
    anna.bye();
    expect_end(&node, &anna, "caller-hangup");
    expect_metric(&node, "tandem_panics_total", 1);
    expect_metric(&node, "tandem_rtp_legs", 0);
    node.wait_until_rooms_close();
}

#[test]
fn panic_in_a_mix_spares_the_other_callers() {
    let rig = Rig::new();
    let node = rig.start_with_rules();
    let [mut anna, mut bert, mut cora] =
        ["anna", "bert", "cora"].map(|name| call(&node, name, MEETING));
    bert.set_tone(1000.0);
    rig.inject("mix", cora.rtp().address().port());
    expect_bye(&node, &cora, "internal");
    talk_until(
        "both hear each other",
        &mut [&mut anna, &mut bert],
        |phones| phones[0].louder(1000.0, 440.0) >= 20.0 && phones[1].louder(440.0, 1000.0) >= 20.0,
    );
}

#[test]
fn panic_before_a_call_returns_its_quota() {
    let rig = Rig::new();
    let node = rig.start_with_rules();
    let trunk = json!({"numbers": [ECHO], "allowed_addresses": ["127.0.0.1"], "limits": {"calls_at_once": 1}});
    node.sip_api("CreateSIPInboundTrunk", &json!({ "trunk": trunk }));
    rig.inject("invite", "anna");
    let anna = Phone::new(node.sip, "anna", ECHO, Codec::Pcmu, 440.0);
    anna.invite(1, "");
    assert!(reason(&anna.expect_status(500)).contains("internal"));
    expect_end(&node, &anna, "internal");
    expect_echo(&mut call(&node, "bert", ECHO));

    rig.inject("place", "400");
    let carrier = Carrier::new();
    let request = json!({"trunk": {"hostname": carrier.address()}, "sip_call_to": "400", "sip_number": "100", "room_name": "out"});
    let (status, error) = node.post_as(&bearer("secret", &json!({"call": true})), CREATE, &request);
    assert_eq!(
        (status, &error["meta"]["reason"]),
        (500, &json!("internal")),
        "{error}"
    );
    let (_, live) = node.post(
        "/twirp/tandem.admin.v1.Admin/ListCalls",
        &json!({"which": "live"}),
    );
    assert_eq!(live["calls"].as_array().map(Vec::len), Some(1), "{live}");
}

#[test]
fn panic_before_the_project_is_known_is_recorded() {
    let rig = Rig::new();
    let node = rig.start_with_rules();
    rig.inject("intake", "anna");
    let anna = Phone::new(node.sip, "anna", ECHO, Codec::Pcmu, 440.0);
    anna.invite(1, "");
    assert!(reason(&anna.expect_status(500)).contains("internal"));
    expect_end(&node, &anna, "internal");
    expect_echo(&mut call(&node, "bert", ECHO));
}

#[test]
fn repeated_panics_throttle_their_source() {
    let rig = Rig::new();
    let node = rig.start_with_rules();
    rig.inject("invite", "anna");
    let refusal = until("a call is throttled", || {
        let mut anna = Phone::new(node.sip, "anna", ECHO, Codec::Pcmu, 440.0);
        anna.invite(1, "");
        let response = anna.expect("a refusal", |message| message.status() >= 500);
        anna.acknowledge(&response, 1);
        Some(response).filter(|response| response.status() == 503)
    });
    assert!(reason(&refusal).contains("panic-limit"));
}

#[test]
fn panic_in_a_saved_call_ends_only_that_call() {
    let rig = Rig::new();
    let node = rig.start_with_rules();
    let mut others = call_others(&node);
    let [mut bert, mut cora] = ["bert", "cora"].map(|name| call(&node, name, ECHO));
    rig.inject("restore", id_of_active(&node, &mut bert));
    rig.inject("resume", id_of_active(&node, &mut cora));
    expect_echoes(&mut others);
    node.signal("TERM");
    node.wait();

    let node = rig.start();
    // The node may continue the calls in any order.
    let mut waiting: Vec<_> = others.iter_mut().collect();
    until("all others have followed their re-INVITE", || {
        waiting.retain_mut(|phone| !phone.follow_received_reinvite());
        waiting.is_empty().then_some(())
    });
    let record = expect_bye(&node, &bert, "node-lost");
    assert!(
        record["notices"].to_string().contains("internal"),
        "{record}"
    );
    expect_bye(&node, &cora, "internal");
    expect_echoes(&mut others);
    assert!(others.iter().all(|phone| phone.received(is_bye).is_none()));
    expect_copies(node.http, "owner", others.len());
}

#[test]
fn broken_thread_leaves_its_calls_to_a_standby() {
    let rig = Rig::new();
    let folder = rig.fail_points.path().display().to_string();
    let cluster = Cluster::start_with(vec![(FAIL_POINTS, folder)]);
    create_rule_everywhere(&cluster, &direct("echo", ""));
    let [mut anna, mut bert] = ["anna", "bert"].map(|name| {
        let mut phone = Phone::new(cluster.sip(0), name, ECHO, Codec::Pcmu, 440.0);
        phone.call();
        phone
    });
    expect_echo(&mut anna);
    expect_echo(&mut bert);
    wait_until("both calls are copied", || {
        let standbys = (1..3).filter_map(|node| copies(cluster.http(node), "standby"));
        standbys.sum::<usize>() == 2
    });
    let path = "/twirp/tandem.admin.v1.Admin/ListCalls";
    let (_, list) = post(cluster.http(0), path, &json!({"which": "live"})).expect("a list");
    let mut calls = list["calls"].as_array().expect("a list").iter();
    let of_bert = calls.find(|call| call["sip_call_id"] == bert.call_id());
    let id = of_bert.and_then(|call| call["call_id"].as_str());
    let id = id.expect("an id");
    rig.inject("call-table", id);

    // The node may exit before it answers.
    let path = "/twirp/tandem.admin.v1.Admin/HangUpCall";
    let _ = post(cluster.http(0), path, &json!({"call_id": id}));
    assert_ne!(anna.follow_reinvite(), cluster.sip(0));
    expect_echo(&mut anna);
}
