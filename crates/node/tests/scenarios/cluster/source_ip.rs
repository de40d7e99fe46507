//! Outbound trunks that name their source address.

use std::net::{IpAddr, TcpListener};

use serde_json::{Value, json};
use tandem_rtp_proto::Codec;
use tandem_sip_proto::Message;
use tandem_test_kit::{RtpPeer, SipSocket, response, until, wait_until};

use super::line_provider::dial;
use super::{Cluster, accept};
use crate::support::{Node, twirp_write, write_node_config};
use crate::trunk_monitoring::{registering, scripted_carrier, senders, trunk};

const FLOATING_IPS: [&str; 2] = ["127.0.0.2", "127.0.0.3"];

fn node_with_floating_ips() -> (tempfile::TempDir, Node) {
    let data = tempfile::tempdir().expect("a folder");
    let setting = format!("floating_ips = {FLOATING_IPS:?}\n");
    let node = Node::serve(&write_node_config(data.path(), &setting, ""));
    (data, node)
}

/// Restarts a node with a floating address. Every loopback address is on the host, so the node has it at once.
fn restart_with(cluster: &mut Cluster, node: usize, ip: IpAddr) {
    cluster.kill(node);
    let path = cluster.path().join(format!("{node}.toml"));
    let config = std::fs::read_to_string(&path).expect("read");
    let section = format!("[sip]\nfloating_ips = [\"{ip}\"]\n");
    std::fs::write(path, config.replace("[sip]\n", &section)).expect("written");
    cluster.restart(node);
}

#[test]
fn requests_follow_source_ip() {
    let mut cluster = Cluster::start();
    let carrier = scripted_carrier(false);
    let ip = cluster.net.ip(100);
    let mut trunk = registering(&json!({}));
    trunk["address"] = json!(carrier.address);
    trunk["numbers"] = json!(["+4930111"]);
    trunk["health_interval"] = json!("1s");
    trunk["source_ip"] = json!(ip);
    let path = "/twirp/livekit.SIP/CreateSIPOutboundTrunk";
    let trunk = twirp_write(cluster.http(0), path, &json!({"trunk": trunk}));
    let trunk = trunk["sip_trunk_id"].as_str().expect("an id");

    let (status, error) = dial(cluster.http(0), trunk, "nowhere");
    assert_eq!(status, 503, "{error}");
    assert_eq!(error["meta"]["reason"], "source-ip-unavailable");
    let method = "tandem.admin.v1.Admin/ExplainPlacement";
    let explained = cluster.ask(0, method, &json!({"trunk_id": trunk}));
    assert_eq!(explained["reason"], "source-ip-unavailable");

    for node in [1, 2] {
        let probes = senders(&carrier, "OPTIONS").len();
        restart_with(&mut cluster, node, ip);
        wait_until("the gateway places a call", || {
            dial(cluster.http(0), trunk, &format!("r{node}")).0 == 200
        });
        wait_until("the carrier gets all requests", || {
            senders(&carrier, "INVITE").len() == node && senders(&carrier, "OPTIONS").len() > probes
        });
        if node == 1 {
            cluster.stop(node);
        }
    }
    // One from each gateway: the first has not removed the Contact when it stopped.
    assert_eq!(senders(&carrier, "REGISTER"), [ip, ip]);
    assert_eq!(senders(&carrier, "INVITE"), [ip, ip]);
    assert!(senders(&carrier, "OPTIONS").iter().all(|from| *from == ip));
}

#[test]
fn each_source_ip_has_its_own_connection() {
    let (_data, node) = node_with_floating_ips();
    let carrier = TcpListener::bind("127.0.0.1:0").expect("bound");
    carrier.set_nonblocking(true).expect("set");
    let address = carrier.local_addr().expect("bound").to_string();
    let mut connections = Vec::new();
    for ip in ["127.0.0.1"].into_iter().chain(FLOATING_IPS) {
        let more = json!({"source_ip": ip, "transport": "SIP_TRANSPORT_TCP"});
        let (status, answer) = dial(node.http, &trunk(&node, &address, &more), ip);
        assert_eq!(status, 200, "{answer}");
        let (connection, from) = until("the node connects", || carrier.accept().ok());
        assert_eq!(from.ip().to_string(), ip);
        connections.push(connection);
    }
}

#[test]
fn route_set_changes_source_ip() {
    let (_data, node) = node_with_floating_ips();
    let carrier = SipSocket::localhost();
    let target = |(priority, ip)| -> Value {
        let id = trunk(
            &node,
            &carrier.address().to_string(),
            &json!({"source_ip": ip}),
        );
        json!({"trunk_id": id, "priority": priority})
    };
    // No gateway has the first address.
    let ips = ["192.0.2.1"].into_iter().chain(FLOATING_IPS);
    let targets: Vec<_> = (1..).zip(ips).map(target).collect();
    let set = json!({"route_set": {"name": "all", "routes": [{"targets": targets}]}});
    let set = twirp_write(
        node.http,
        "/twirp/tandem.admin.v1.Admin/CreateRouteSet",
        &set,
    );
    let (status, answer) = dial(node.http, set["id"].as_str().expect("an id"), "room");
    assert_eq!(status, 200, "{answer}");

    let (first, from) = carrier.receive();
    assert_eq!(from.ip().to_string(), FLOATING_IPS[0]);
    carrier.send(
        response(&first, "503 Service Unavailable", ";tag=p", ""),
        from,
    );
    let is_next = |one: &Message| one.method() == first.method() && one.bytes() != first.bytes();
    let (second, from) = carrier.expect_with_sender("the next INVITE", is_next);
    assert_eq!(from.ip().to_string(), FLOATING_IPS[1]);

    let rtp = RtpPeer::bind(carrier.address().ip(), Codec::Pcmu, 440.0);
    carrier.send(accept(&second, rtp.address().port()), from);
    let (_, source) = until("audio arrives", || {
        rtp.socket().recv_from(&mut [0; 1500]).ok()
    });
    assert_eq!(source.ip(), from.ip());
}
