//! Calls from and to the phones of accounts. `ringing.py` and `call_flows.py` in `tests/phones` have the cases.

use std::net::SocketAddr;
use std::process::Command;

use serde_json::json;
use tandem_rtp_proto::Codec;
use tandem_test_kit::{Phone, require};

use crate::agents::ROOT;
use crate::cluster::Cluster;
use crate::support::{Node, TANDEM, reserve_rtp_ports, write_node_config};

const SCRIPT: &str = concat!(env!("CARGO_MANIFEST_DIR"), "/../../tests/phones/ringing.py");

/// Runs all cases. Each node is given by its HTTP address, SIP address and process id.
fn run_cases(nodes: &[(SocketAddr, SocketAddr, u32)]) {
    let nodes = nodes
        .iter()
        .map(|(http, sip, pid)| format!("{http},{sip},{pid}"));
    require("python3");
    let ran = Command::new("python3")
        .arg(SCRIPT)
        .args(nodes)
        .output()
        .expect("Python runs");
    println!("{}", String::from_utf8_lossy(&ran.stdout));
    assert!(
        ran.status.success(),
        "{}",
        String::from_utf8_lossy(&ran.stderr)
    );
}

#[test]
#[ignore = "needs Python"]
fn phones_at_one_gateway() {
    let folder = tempfile::tempdir().expect("a folder");
    reserve_rtp_ports(folder.path(), 300);
    let node = Node::serve(&write_node_config(folder.path(), "", ""));
    run_cases(&[(node.http, node.sip, node.pid())]);
}

#[test]
#[ignore = "needs Python"]
fn phones_at_three_gateways() {
    let cluster = Cluster::start();
    run_cases(&[0, 1, 2].map(|node| (cluster.http(node), cluster.sip(node), cluster.pid(node))));
}

#[test]
#[ignore = "needs Python"]
fn calls_continue_at_other_rules() {
    require(&format!("{ROOT}/target/tools/agents/bin/python"));
    let status = Command::new("python3")
        .arg(format!("{ROOT}/tests/phones/call_flows.py"))
        .env("TANDEM", TANDEM)
        .status();
    assert!(status.expect("Python runs").success());
}

#[test]
fn listed_carrier_gets_404_beside_accounts() {
    let folder = tempfile::tempdir().expect("a folder");
    let node = Node::serve(&write_node_config(folder.path(), "", ""));
    let trunk = json!({"trunk": {"numbers": ["+15550100"], "allowed_addresses": ["127.0.0.1"]}});
    node.sip_api("CreateSIPInboundTrunk", &trunk);
    let account = json!({"account": {"user": "ann", "password": "correct horse"}});
    let (status, answer) = node.post("/twirp/tandem.admin.v1.Admin/CreateSIPAccount", &account);
    assert_eq!(status, 200, "{answer}");
    let carrier = Phone::new(node.sip, "+15550199", "+15550777", Codec::Pcmu, 440.0);
    carrier.invite(1, "");
    let refusal = carrier.expect("a refusal", |message| message.status() >= 300);
    assert_eq!(refusal.status(), 404);
}
