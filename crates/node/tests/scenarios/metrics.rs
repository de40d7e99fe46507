//! The metrics of trunks, API requests and the process, as Prometheus reads them.

use std::io::Read as _;
use std::time::Instant;

use serde_json::json;
use tandem_rtp_proto::Codec;
use tandem_test_kit::{Phone, SipSocket, free_port, response, until};

use crate::support::{Node, refusing_callee, send, write_node_config};

fn page(node: &Node) -> String {
    let mut page = String::new();
    let mut stream = send(node.http, "GET", "/metrics", "", "").expect("sent");
    stream.read_to_string(&mut page).expect("a page");
    page
}

pub(crate) fn value(node: &Node, series: &str) -> Option<f64> {
    let page = page(node);
    page.lines()
        .find_map(|line| line.strip_prefix(series)?.strip_prefix(' ')?.parse().ok())
}

fn expect(node: &Node, series: &str, expected: f64) {
    until(&format!("{series} is {expected}"), || {
        (value(node, series) == Some(expected)).then_some(())
    });
}

/// Returns the id of a new inbound trunk.
fn inbound_trunk(node: &Node, number: &str) -> String {
    let trunk = json!({"numbers": [number], "allowed_addresses": ["127.0.0.1"]});
    let created = node.sip_api("CreateSIPInboundTrunk", &json!({ "trunk": trunk }));
    created["sip_trunk_id"].as_str().expect("an id").to_owned()
}

fn make_refused_call(node: &Node, number: &str) {
    let phone = Phone::new(node.sip, "anna", number, Codec::Pcmu, 440.0);
    phone.invite(1, "");
    phone.expect("a refusal", |message| message.status() >= 400);
}

/// Calls over a new outbound trunk. Returns its labels.
fn call_out(node: &Node, address: &str) -> String {
    let trunk = json!({"trunk": {"address": address, "numbers": ["+4930111"]}});
    let created = node.sip_api("CreateSIPOutboundTrunk", &trunk);
    let trunk = created["sip_trunk_id"].as_str().expect("an id");
    let call = json!({"sip_trunk_id": trunk, "sip_call_to": "+4930222", "room_name": trunk});
    node.sip_api("CreateSIPParticipant", &call);
    format!(r#"trunk="{trunk}",direction="outbound""#)
}

#[test]
fn stats_of_an_inbound_trunk() {
    let folder = tempfile::tempdir().expect("a folder");
    let node = Node::start(folder.path(), &["--answer", "at-once"]);
    let trunk = inbound_trunk(&node, "+4930100");
    let labels = format!(r#"trunk="{trunk}",direction="inbound""#);
    let attempts =
        |outcome| format!(r#"tandem_call_attempts_total{{{labels},outcome="{outcome}"}}"#);
    make_refused_call(&node, "+4930100");
    expect(&node, &attempts("failed"), 1.0);

    let rule = json!({"rule": {"dispatchRuleDirect": {"roomName": "desk"}}});
    node.sip_api("CreateSIPDispatchRule", &json!({ "dispatch_rule": rule }));
    let began = Instant::now();
    let mut phone = Phone::new(node.sip, "bert", "+4930100", Codec::Pcmu, 440.0);
    phone.call();
    expect(&node, &format!("tandem_calls_concurrent{{{labels}}}"), 1.0);
    expect(&node, &attempts("answered"), 0.0);
    phone.bye();

    expect(
        &node,
        &format!("tandem_call_duration_seconds_count{{{labels}}}"),
        1.0,
    );
    expect(&node, &attempts("answered"), 1.0);
    expect(&node, &format!("tandem_calls_concurrent{{{labels}}}"), 0.0);
    expect(
        &node,
        &format!("tandem_call_pdd_seconds_count{{{labels}}}"),
        1.0,
    );
    // The phone has sent no audio.
    expect(
        &node,
        &format!("tandem_call_trunk_mos_count{{{labels}}}"),
        0.0,
    );
    let seconds = value(
        &node,
        &format!("tandem_call_duration_seconds_sum{{{labels}}}"),
    );
    let seconds = seconds.expect("a sum");
    assert!(
        seconds > 0.0 && seconds < began.elapsed().as_secs_f64(),
        "{seconds}"
    );
}

#[test]
fn busy_callee_is_no_failure_of_its_trunk() {
    let folder = tempfile::tempdir().expect("a folder");
    let node = Node::start(folder.path(), &[]);
    for (status, outcome) in [
        ("486 Busy Here", "unanswered"),
        ("502 Bad Gateway", "failed"),
    ] {
        let (callee, called) = refusing_callee(status);
        let labels = call_out(&node, &callee.to_string());
        called.join().expect("it was called");
        let attempts = format!(r#"tandem_call_attempts_total{{{labels},outcome="{outcome}"}}"#);
        expect(&node, &attempts, 1.0);
        expect(
            &node,
            &format!("tandem_call_pdd_seconds_count{{{labels}}}"),
            0.0,
        );
    }
}

#[test]
fn post_dial_delay_ends_with_the_first_progress() {
    let folder = tempfile::tempdir().expect("a folder");
    let node = Node::start(folder.path(), &[]);
    let callee = SipSocket::localhost();
    let labels = call_out(&node, &callee.address().to_string());
    let (invite, sender) = callee.receive();
    for status in ["183 Session Progress", "180 Ringing", "603 Decline"] {
        callee.send(response(&invite, status, ";tag=b", ""), sender);
    }
    let attempts = format!(r#"tandem_call_attempts_total{{{labels},outcome="unanswered"}}"#);
    expect(&node, &attempts, 1.0);
    expect(
        &node,
        &format!("tandem_call_pdd_seconds_count{{{labels}}}"),
        1.0,
    );
}

#[test]
fn further_trunks_and_strangers_add_no_series() {
    let folder = tempfile::tempdir().expect("a folder");
    let config = write_node_config(folder.path(), "", "[telemetry]\nmax_trunks = 1\n");
    let node = Node::serve(&config);
    make_refused_call(&node, "+4930999");
    let trunks = ["+4930100", "+4930101", "+4930102"].map(|number| {
        let trunk = inbound_trunk(&node, number);
        make_refused_call(&node, number);
        trunk
    });
    let failed = |trunk| {
        format!(
            r#"tandem_call_attempts_total{{trunk="{trunk}",direction="inbound",outcome="failed"}}"#
        )
    };
    expect(&node, &failed("other"), 2.0);
    expect(&node, &failed(&trunks[0]), 1.0);
    assert_eq!(page(&node).matches("tandem_calls_concurrent{").count(), 2);
}

#[test]
fn api_requests_by_method_and_code() {
    let folder = tempfile::tempdir().expect("a folder");
    let node = Node::start(folder.path(), &[]);
    node.sip_api("ListSIPInboundTrunk", &json!({}));
    node.post(
        "/twirp/livekit.SIP/GetSIPInboundTrunk",
        &json!({"sip_trunk_id": "ST_none"}),
    );
    node.post("/twirp/livekit.SIP/Invented", &json!({}));
    for (method, code) in [("List", "ok"), ("Get", "not_found")] {
        let labels = format!(r#"service="livekit.SIP",method="{method}SIPInboundTrunk""#);
        expect(
            &node,
            &format!(r#"tandem_api_requests_total{{{labels},code="{code}"}}"#),
            1.0,
        );
        expect(
            &node,
            &format!(r#"tandem_api_request_seconds_bucket{{{labels},le="60"}}"#),
            1.0,
        );
    }
    assert!(!page(&node).contains("Invented"));
}

#[test]
fn process_and_release() {
    let folder = tempfile::tempdir().expect("a folder");
    let node = Node::start(folder.path(), &[]);
    let release = format!(
        r#"tandem_build_info{{version="{}"}}"#,
        env!("CARGO_PKG_VERSION")
    );
    expect(&node, &release, 1.0);
    let now = tandem_telemetry::now().unix_nanos as f64 / 1e9;
    for (series, plausible) in [
        ("process_start_time_seconds", now - 120.0..now + 2.0),
        ("process_cpu_seconds_total", 0.0..120.0),
        ("process_resident_memory_bytes", 5e6..2e9),
        ("process_virtual_memory_bytes", 5e6..1e12),
        ("process_threads", 3.0..1e3),
        ("process_open_fds", 8.0..1e3),
        ("process_max_fds", 256.0..1e10),
    ] {
        let value = value(&node, series).expect(series);
        assert!(plausible.contains(&value), "{series} {value}");
    }
}

#[test]
fn dead_application_is_named_and_spares_its_trunk() {
    let folder = tempfile::tempdir().expect("a folder");
    let node = Node::start(folder.path(), &[]);
    let host = format!("127.0.0.1:{}", free_port());
    let trunk = inbound_trunk(&node, "+4930100");
    let rule = json!({"rule": {"dispatchRuleIndividual": {}}, "attributes": {"tandem.voice.url": format!("http://{host}/voice")}});
    let created = node.sip_api("CreateSIPDispatchRule", &json!({ "dispatch_rule": rule }));
    let rule = created["sip_dispatch_rule_id"].as_str().expect("an id");
    make_refused_call(&node, "+4930100");

    for series in [
        format!(
            r#"tandem_application_calls_total{{rule="{rule}",application="{host}",outcome="failed"}}"#
        ),
        format!(
            r#"tandem_call_attempts_total{{trunk="{trunk}",direction="inbound",outcome="application-failed"}}"#
        ),
    ] {
        expect(&node, &series, 1.0);
    }
    for (by, application, ner) in [("rule", host.as_str(), 0.0), ("trunk", "", 1.0)] {
        let group = until("the call is counted", || {
            let (_, stats) = node.post(
                "/twirp/tandem.admin.v1.Admin/GetCallStats",
                &json!({ "by": by }),
            );
            stats["groups"].get(0).cloned()
        });
        assert_eq!(group["application"], application);
        assert_eq!(group["stats"]["ner"], ner);
    }
}
