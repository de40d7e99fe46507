//! The health checks: what `tandem status` and the metric say of real failures, and of harmless events.

use std::net::TcpStream;
use std::process::Output;

use serde_json::{Value, json};
use tandem_rtp_proto::Codec;
use tandem_test_kit::{Phone, until};

use crate::cluster::Cluster;
use crate::commands::User;
use crate::explain::CallProbe;
use crate::hostile::ended;
use crate::metrics::value;
use crate::support::{Node, write_node_config};
use crate::trunkless::serve_with;
use crate::twiml::{Application, rule};

/// The first problem of a check, if it has one.
pub(crate) fn problem(node: &Node, check: &str) -> Option<Value> {
    let (_, health) = node.post("/twirp/tandem.admin.v1.Admin/GetHealth", &json!({}));
    let problems = health["problems"].as_array().expect("a list");
    problems.iter().find(|one| one["check"] == check).cloned()
}

fn printed(output: &Output) -> String {
    String::from_utf8_lossy(&output.stdout).into_owned()
}

#[test]
fn broken_application_is_a_warning_until_it_works() {
    let user = User::new();
    let node = &user.node;
    let application = Application::start(&[("/menu", r#"<Pause length="60"/>"#)]);
    user.run(&format!(
        "rule create --name menu --voice-url {}",
        application.url("/gone")
    ));
    let series = r#"tandem_health_check{check="application-failing",severity="warning"}"#;
    assert_eq!(value(node, series), Some(0.0));

    Phone::new(node.sip, "anna", "100", Codec::Pcmu, 440.0).invite(1, "");
    until("the check is raised", || {
        problem(node, "application-failing")
    });
    assert_eq!(value(node, series), Some(1.0));
    let status = user.command("status").output().expect("it runs");
    assert_eq!(status.status.code(), Some(2));
    let line = "WARN  applications rule menu (127.0.0.1";
    assert!(printed(&status).contains(line), "{}", printed(&status));

    user.run(&format!(
        "rule update menu --voice-url {}",
        application.url("/menu")
    ));
    let mut bert = Phone::new(node.sip, "bert", "100", Codec::Pcmu, 440.0);
    bert.call();
    bert.bye();
    until("the check clears", || {
        value(node, series).filter(|count| *count == 0.0)
    });
}

#[test]
fn dial_names_its_missing_account_or_trunk() {
    let user = User::new();
    let node = &user.node;
    for (count, (callee, failure, blame, cause)) in (1..).zip([
        (
            "<Client>anne</Client>",
            "account-unknown",
            "application",
            r#"<Dial>: no account has the name "anne""#,
        ),
        (
            "+4930222",
            "no-outbound-trunk",
            "node",
            "<Dial>: the call has no outbound trunk",
        ),
    ]) {
        let number = format!("10{count}");
        let twiml = format!("<Response><Dial>{callee}</Dial></Response>");
        let attributes = json!({"tandem.voice.twiml": twiml});
        node.sip_api("CreateSIPDispatchRule", &rule(&number, &attributes));
        let mut phone = Phone::new(node.sip, "anna", &number, Codec::Pcmu, 440.0);
        phone.call();

        let record = ended(node, count);
        assert_eq!([&record["failure"], &record["blame"]], [failure, blame]);
        let found = user.run_json(&format!("call list --reason {failure}"));
        let id = found["calls"][0]["call_id"].as_str().expect("a call");
        let explained = user.run_json(&format!("explain --call {id}"));
        let told = explained["cause"].as_str().expect("a text");
        assert!(told.contains(cause), "{told}");
    }
}

#[test]
fn limit_of_connections_is_critical_only_for_a_carrier() {
    let data = tempfile::tempdir().expect("a folder");
    let limits = "[sip.limits]\nconnections = 1\nconnections_per_source = 1\n";
    let node = Node::serve(&write_node_config(data.path(), "", limits));
    let connect = || [(); 4].map(|()| TcpStream::connect(node.listener("TCP", true)));
    let closed = r#"tandem_sip_messages_total{kind="connection-limited"}"#;

    let _of_scanner = connect();
    until("connections are closed", || {
        value(&node, closed).filter(|count| *count > 0.0)
    });
    assert_eq!(problem(&node, "carrier-turned-away"), None);

    let trunk = json!({"trunk": {"numbers": ["100"], "allowed_addresses": ["127.0.0.1"]}});
    node.sip_api("CreateSIPInboundTrunk", &trunk);
    let raised = until("the check is raised", || {
        let _of_carrier = connect();
        problem(&node, "carrier-turned-away")
    });
    assert_eq!(raised["severity"], "critical");
}

const NUMBER: &str = "+15105550100";
const CARRIER: &str = "127.0.0.9";

/// A node with the inbound trunk `carrier`, which lists [`CARRIER`] and has these further fields.
fn node_with_trunk(folder: &std::path::Path, mut trunk: Value) -> Node {
    let node = serve_with(folder, "");
    trunk["name"] = json!("carrier");
    trunk["numbers"] = json!([NUMBER]);
    if trunk["allowed_addresses"].is_null() {
        trunk["allowed_addresses"] = json!([CARRIER]);
    }
    node.sip_api("CreateSIPInboundTrunk", &json!({"trunk": trunk}));
    let rule = json!({"rule": {"dispatchRuleIndividual": {"roomPrefix": "call-"}}});
    node.sip_api("CreateSIPDispatchRule", &json!({"dispatch_rule": rule}));
    node
}

/// Calls these numbers from an address, 20 times in all, which is enough for each of three SIP threads to judge.
fn call_from(node: &Node, source: &str, numbers: &[&str]) {
    let probe = CallProbe::at(source);
    for number in numbers.iter().cycle().take(20) {
        let id = rand::random::<u64>().to_string();
        probe.call(node.sip, "+14155550111", number, &id);
    }
}

fn await_problem(node: &Node, check: &str, part: &str) {
    until(part, || {
        let (_, health) = node.post("/twirp/tandem.admin.v1.Admin/GetHealth", &json!({}));
        let has_part = |one: &Value| one["text"].as_str().is_some_and(|text| text.contains(part));
        let mut problems = health["problems"].as_array()?.iter();
        problems
            .any(|one| one["check"] == check && has_part(one))
            .then_some(())
    });
}

#[test]
fn carrier_is_named_and_scanner_is_not() {
    let folder = tempfile::tempdir().expect("a folder");
    let node = node_with_trunk(folder.path(), json!({}));
    call_from(
        &node,
        "127.0.0.10",
        &["100", "0049301", "9011441", "200", "300", "400", NUMBER],
    );
    assert_eq!(problem(&node, "carrier-failing"), None);

    call_from(&node, CARRIER, &["+15105550199"]);
    await_problem(
        &node,
        "carrier-failing",
        "trunk carrier: calls have failed with no-trunk",
    );
    call_from(&node, "127.0.0.11", &[NUMBER]);
    await_problem(&node, "carrier-failing", "come from 127.0.0.11");
}

#[test]
fn wrong_or_missing_password_of_a_carrier_is_named() {
    let folder = tempfile::tempdir().expect("a folder");
    let trunk = json!({"allowed_addresses": ["127.0.0.0/28"], "auth_username": "carrier", "auth_password": "the-new-password"});
    let node = node_with_trunk(folder.path(), trunk);
    let mut phone = Phone::new(node.sip, "+14155550111", NUMBER, Codec::Pcmu, 440.0);
    phone.invite(1, "");
    let challenge = phone.expect_status(407);
    phone.acknowledge(&challenge, 1);
    let asked = challenge
        .header_by_text(b"Proxy-Authenticate")
        .expect("a challenge");
    let parts: Vec<_> = str::from_utf8(asked).expect("text").split('"').collect();
    let credentials = format!(
        r#"username="carrier", realm={:?}, nonce={:?}, uri="sip:x", response="{:032}""#,
        parts[1], parts[3], 0
    );
    phone.invite(2, &format!("Proxy-Authorization: Digest {credentials}\r\n"));
    phone.expect_status(403);
    await_problem(
        &node,
        "carrier-failing",
        "trunk carrier: calls have failed with auth-failed",
    );

    until("ignored challenges are named", || {
        call_from(&node, CARRIER, &[NUMBER]);
        let (_, health) = node.post("/twirp/tandem.admin.v1.Admin/GetHealth", &json!({}));
        health.to_string().contains("sends none").then_some(())
    });
}

#[test]
fn limit_of_a_trunk_is_named() {
    let folder = tempfile::tempdir().expect("a folder");
    let node = node_with_trunk(folder.path(), json!({"limits": {"calls_per_day": 1}}));
    call_from(&node, CARRIER, &[NUMBER]);
    await_problem(&node, "carrier-failing", "calls_per_day = 1");
    assert_eq!(problem(&node, "project-limit-reached"), None);
}

#[test]
fn last_node_reports_the_others_and_its_lost_quorum() {
    let mut cluster = Cluster::start();
    let await_status = |cluster: &Cluster, node, text: &str| {
        until(text, || {
            Some(printed(&cluster.try_tandem(node, &["status"]))).filter(|all| all.contains(text))
        })
    };
    await_status(&cluster, 0, "ok    nodes        ready: 3");

    cluster.kill(1);
    cluster.kill(2);
    let status = await_status(&cluster, 0, "[writes-refused]");
    for text in [
        "node 2 is away",
        "node 3 is away",
        "could not be asked for their problems: 2, 3",
    ] {
        assert!(status.contains(text), "{status}");
    }
    let series = r#"tandem_health_check{check="member-away",severity="warning"} 2"#;
    assert!(cluster.page(0, "/metrics").contains(series));
}
