//! The memory of calls with agents. Callers of a gateway stand in for the agents, because they are WebRTC clients of the node.

use std::time::Duration;

use serde_json::json;
use tandem_rtp_proto::Codec;
use tandem_test_kit::{Phone, talk, talk_until};

use crate::livekit::{SECRET, gateway};
use crate::support::Node;

/// Calls that are not counted, because they also fill tables and the allocator's caches.
const FIRST_CALLS: u32 = 4;
const CALLS: u32 = 16;
/// The limit for a caller, its agent and their room.
const MAX_KB: u32 = 240;

#[test]
fn memory_of_a_call_with_an_agent() {
    let data = tempfile::tempdir().expect("a folder");
    let node = Node::start(data.path(), &["--answer", "at-once"]);
    let gateway = gateway(node.http, SECRET);
    let rule = json!({"dispatch_rule": {"rule": {"dispatchRuleCallee": {}}}});
    node.sip_api("CreateSIPDispatchRule", &rule);
    gateway.node.sip_api("CreateSIPDispatchRule", &rule);

    let mut phones = Vec::new();
    add_calls(&mut phones, &node, &gateway.node, FIRST_CALLS);
    let before = heap_kb(&node);
    add_calls(&mut phones, &node, &gateway.node, CALLS);
    let each = heap_kb(&node).saturating_sub(before) / CALLS;
    println!("{each} kB for each call");
    assert!(each <= MAX_KB);
}

/// Puts a caller and an agent into each of `count` new rooms, and returns when all phones hear audio.
fn add_calls(phones: &mut Vec<Phone>, node: &Node, gateway: &Node, count: u32) {
    for _ in 0..count {
        let number = (100 + phones.len()).to_string();
        for (sip, name) in [(node.sip, "caller"), (gateway.sip, "agent")] {
            let mut phone = Phone::new(sip, name, &number, Codec::Pcmu, 440.0);
            phone.call();
            phones.push(phone);
        }
        // On a busy machine, the earlier calls would otherwise reach their media timeout.
        talk(&mut Vec::from_iter(&mut *phones), Duration::from_millis(20));
    }
    talk_until("all hear audio", &mut Vec::from_iter(phones), |all| {
        let silent = all.iter().position(|phone| phone.loudest() <= 1000);
        println!("first silent phone: {silent:?}");
        silent.is_none()
    });
}

/// The resident memory without the pages of the program's file.
fn heap_kb(node: &Node) -> u32 {
    let status = std::fs::read_to_string(format!("/proc/{}/status", node.pid())).expect("Linux");
    let (_, rest) = status.split_once("RssAnon:").expect("the field");
    let number = rest.split_whitespace().next().expect("its value");
    number.parse().expect("a number")
}
