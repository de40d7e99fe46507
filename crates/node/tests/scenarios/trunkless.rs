//! Calls without a matching inbound trunk.

use std::fs;

use serde_json::{Value, json};

use crate::explain::CallProbe;
use crate::support::{ADMIT_CALLS_WITHOUT_TRUNK, Node, write_node_config};

/// Called users that no trunk has: a number and a name.
const OF_NO_TRUNK: [&str; 2] = ["+15559999999", "x"];

/// Starts a node with this setting for calls without a trunk.
pub(crate) fn serve_with(folder: &std::path::Path, setting: &str) -> Node {
    let file = write_node_config(folder, "", "");
    let text = fs::read_to_string(&file).expect("written");
    assert!(text.contains(ADMIT_CALLS_WITHOUT_TRUNK));
    fs::write(&file, text.replace(ADMIT_CALLS_WITHOUT_TRUNK, setting)).expect("written");
    Node::serve(&file)
}

/// Starts a node with this setting, a trunk that admits only 127.0.0.77, and a rule for all trunks.
fn serve(folder: &std::path::Path, setting: &str) -> Node {
    let node = serve_with(folder, setting);
    let trunk = json!({"numbers": ["+15550002001"], "allowed_addresses": ["127.0.0.77"]});
    node.sip_api("CreateSIPInboundTrunk", &json!({ "trunk": trunk }));
    let rule = json!({"rule": {"dispatchRuleDirect": {"roomName": "desk"}}});
    node.sip_api("CreateSIPDispatchRule", &json!({ "dispatch_rule": rule }));
    node
}

fn explain(node: &Node, to: &str, source: &str) -> Value {
    let ask = json!({"from": "+15550001111", "to": to, "source": source});
    node.post("/twirp/tandem.admin.v1.Admin/Explain", &ask).1
}

/// The number that has forwarded a call from the loopback with a Diversion, if the node believes that.
fn forwarded_from(node: &Node) -> Value {
    let headers = json!({"Diversion": "<sip:+15550003333@carrier.test>"});
    let ask = json!({"from": "+15550001111", "to": "x", "source": "127.0.0.1", "headers": headers});
    let (_, mut explained) = node.post("/twirp/tandem.admin.v1.Admin/Explain", &ask);
    assert_eq!(explained["verdict"], "enter", "{explained}");
    explained["attributes"]["sip.forwardedFrom"].take()
}

#[test]
fn stranger_refused_by_default() {
    let folder = tempfile::tempdir().expect("a folder");
    let node = serve(folder.path(), "");
    let stranger = CallProbe::at("127.0.0.9");
    for to in OF_NO_TRUNK {
        assert_eq!(stranger.call(node.sip, "+15550001111", to, to), 403);
        let explained = explain(&node, to, "127.0.0.9");
        assert_eq!(explained["verdict"], "no-trunk", "{explained}");
        assert_eq!(explained["considered"][1]["outcome"], "trunk-required");
        let remedy = explained["remedy"].as_str().expect("a remedy");
        assert!(remedy.contains("sip.calls_without_trunk"), "{remedy}");
    }
    let status = stranger.call(node.sip, "+15550001111", "+15550002001", "listed");
    assert_eq!(status, 403);
    let peer = CallProbe::at("127.0.0.77");
    let status = peer.call(node.sip, "+15550001111", "+15550002001", "peer");
    assert_eq!(status, 200);
}

#[test]
fn setting_admits_calls_without_trunk() {
    let folder = tempfile::tempdir().expect("a folder");
    let node = serve(folder.path(), "calls_without_trunk = true\n");
    let stranger = CallProbe::at("127.0.0.9");
    for to in OF_NO_TRUNK {
        assert_eq!(stranger.call(node.sip, "+15550001111", to, to), 200);
        assert_eq!(explain(&node, to, "192.0.2.1")["verdict"], "enter");
    }
    assert_eq!(forwarded_from(&node), Value::Null);
}

#[test]
fn dev_admits_only_loopback_calls() {
    let folder = tempfile::tempdir().expect("a folder");
    let node = Node::start(folder.path(), &["--answer", "at-once"]);
    let rule = json!({"rule": {"dispatchRuleDirect": {"roomName": "desk"}}});
    node.sip_api("CreateSIPDispatchRule", &json!({ "dispatch_rule": rule }));
    let caller = CallProbe::at("127.0.0.9");
    assert_eq!(caller.call(node.sip, "+15550001111", "x", "dev"), 200);
    assert_eq!(explain(&node, "x", "127.0.0.9")["verdict"], "enter");
    assert_eq!(forwarded_from(&node), "+15550003333");
    for source in ["192.0.2.1", "2001:db8::1"] {
        assert_eq!(explain(&node, "x", source)["verdict"], "no-trunk");
    }
}
