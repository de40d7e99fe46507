//! Real nodes, real SIP and real audio, from the API request to the audible call.

#![expect(clippy::print_stdout, reason = "a failed test shows this output")]

mod addresses;
mod agents;
mod api_fuzz;
mod api_limits;
mod apply;
mod audit;
mod backup;
mod baresip;
mod buckets;
mod call_flows;
mod call_moves;
mod caller_codecs;
mod carrier_media;
mod cluster;
mod commands;
mod console;
mod debug_log;
mod disk;
mod examples;
mod explain;
mod failover;
mod fields;
mod health;
mod history;
mod hostile;
mod injection;
mod interrupted_transfers;
mod ipv6;
mod joining;
mod keys;
mod livekit;
mod local_sites;
mod memory;
mod metrics;
mod nat;
mod noise;
mod numbers;
mod otlp;
mod outbound;
mod outdated;
mod overload;
mod panics;
mod pbx;
mod peers;
mod private_data;
mod privileges;
mod projects;
mod protection;
mod providers;
mod receiver;
mod recording_index;
mod recordings;
mod records;
mod refused_networks;
mod registrar;
mod rejections;
mod repeats;
mod residency;
mod restarts;
mod ringback;
mod ringing;
mod route_attempts;
mod routing;
mod second_leg;
mod secure;
mod shared_numbers;
mod sign_in;
mod silence;
mod sip_threads;
mod siprec;
mod source_call;
mod spans;
mod strangers;
mod stream_api;
mod stream_bots;
#[path = "../support/mod.rs"]
mod support;
mod toll_fraud;
mod torture;
mod trace;
mod track_socket;
mod transcribed_messages;
mod transfer;
mod trunk_monitoring;
mod trunkless;
mod twilio;
mod twiml;
mod twiml_menus;
mod twiml_sip;
mod unusual;
mod upgrades;
mod vault;
mod videosdk;
mod videosdk_cluster;
mod voices;
mod waiting;
mod web_clients;
mod webhooks;
mod websocket;
mod what_if;

use std::net::SocketAddr;
use std::path::Path;
use std::process::Command;

use serde_json::json;
use support::{Node, direct, reason, reserve_rtp_ports};
use tandem_test_kit::{require, until};

/// Runs SIPp's built-in caller; no call may fail.
fn sipp(folder: &Path, target: SocketAddr, transport: &str, load: [&str; 4]) {
    let own = if target.is_ipv4() {
        "127.0.0.1"
    } else {
        "[::1]"
    };
    let output = Command::new("sipp")
        .args([
            "-sn",
            "uac",
            &target.to_string(),
            "-i",
            own,
            "-t",
            transport,
        ])
        .args([
            "-d",
            "300",
            "-nostdin",
            "-buff_size",
            "4194304",
            "-max_socket",
            "500",
        ])
        .args(load)
        .current_dir(folder)
        .output()
        .expect("sipp runs");
    let screen = String::from_utf8_lossy(&output.stdout).into_owned();
    assert!(output.status.success(), "{transport} {target}: {screen}");
}

#[test]
#[ignore = "needs SIPp"]
fn udp_and_tcp_over_both_ip_families() {
    require("sipp");
    let data = tempfile::tempdir().expect("a folder");
    let both = [
        "--bind",
        "127.0.0.1",
        "--bind",
        "::1",
        "--answer",
        "at-once",
    ];
    reserve_rtp_ports(data.path(), 2_000);
    let node = Node::start(data.path(), &both);
    let rule =
        json!({"dispatch_rule": {"rule": {"dispatchRuleIndividual": {"roomPrefix": "call-"}}}});
    node.sip_api("CreateSIPDispatchRule", &rule);
    // First with one connection for all calls, then with one for each.
    for (transport, how) in [("UDP", "u1"), ("TCP", "t1"), ("TCP", "tn")] {
        for is_ipv4 in [true, false] {
            let target = node.listener(transport, is_ipv4);
            sipp(data.path(), target, how, ["-r", "50", "-m", "50"]);
        }
    }
    node.wait_until_rooms_close();
}

#[test]
#[ignore = "needs SIPp"]
fn sipp_calls_release_all_resources() {
    require("sipp");
    let data = tempfile::tempdir().expect("a folder");
    reserve_rtp_ports(data.path(), 4_000);
    let node = Node::start(data.path(), &["--answer", "at-once"]);
    let rule =
        json!({"dispatch_rule": {"rule": {"dispatchRuleIndividual": {"roomPrefix": "call-"}}}});
    node.sip_api("CreateSIPDispatchRule", &rule);
    // Reading connections to the database stay open.
    let descriptors = || {
        std::fs::read_dir(format!("/proc/{}/fd", node.pid()))
            .expect("Linux")
            .filter_map(|entry| std::fs::read_link(entry.ok()?.path()).ok())
            .filter(|target| !target.to_string_lossy().contains("calls.db"))
            .count()
    };
    let before = descriptors();
    sipp(data.path(), node.sip, "u1", ["-r", "100", "-m", "500"]);
    node.wait_until_rooms_close();
    let ended = || {
        let request = json!({"which": "ended", "limit": 1000});
        let (_, calls) = node.post("/twirp/tandem.admin.v1.Admin/ListCalls", &request);
        calls["calls"].as_array().expect("a list").clone()
    };
    let calls = until("500 calls ended", || {
        let calls = ended();
        (calls.len() >= 500).then_some(calls)
    });
    let rooms: std::collections::BTreeSet<_> = calls
        .iter()
        .map(|call| call["room_name"].to_string())
        .collect();
    assert_eq!((calls.len(), rooms.len()), (500, 500));
    assert!(rooms.iter().all(|room| room.starts_with("\"call-_sipp_")));
    until("all descriptors are closed", || {
        (descriptors() <= before + 1).then_some(())
    });
}

/// Runs a script of an official SDK against a node. `setup` is a path that `tests/setup` installs.
fn run_sdk(program: &str, script: &str, setup: &str) {
    let root = Path::new(env!("CARGO_MANIFEST_DIR")).join("../..");
    let setup = root.join("target/tools").join(setup);
    require(if program.is_empty() {
        setup.to_str().expect("text")
    } else {
        program
    });
    let data = tempfile::tempdir().expect("a folder");
    let node = Node::start(data.path(), &[]);
    let program = if program.is_empty() {
        setup.clone()
    } else {
        program.into()
    };
    let output = Command::new(program)
        .arg(root.join("tests/sdks").join(script))
        .env("LIVEKIT_URL", format!("http://{}", node.http))
        .env("LIVEKIT_API_KEY", "devkey")
        .env("LIVEKIT_API_SECRET", "secret")
        .env("VIDEOSDK_API_ENDPOINT", format!("http://{}", node.http))
        .env("VIDEOSDK_API_KEY", "videosdk-devkey")
        .env("VIDEOSDK_SECRET", "videosdk-secret")
        .env("SDK", root.join("target/tools/node"))
        .output()
        .expect("the script runs");
    assert!(
        output.status.success(),
        "{}",
        String::from_utf8_lossy(&output.stderr)
    );
}

#[test]
#[ignore = "needs an SDK"]
fn livekit_python_sdk() {
    run_sdk("", "livekit_api.py", "python/bin/python");
}

#[test]
#[ignore = "needs an SDK"]
fn livekit_node_sdk() {
    run_sdk(
        "node",
        "server_sdk.mjs",
        "node/node_modules/livekit-server-sdk",
    );
}
