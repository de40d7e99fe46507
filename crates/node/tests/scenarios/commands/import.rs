//! `import` from a LiveKit server with objects that Tandem would refuse.

use std::io::{BufRead, BufReader, Read, Write};
use std::net::{SocketAddr, TcpListener, TcpStream};
use std::process::Command;

use serde_json::{Value, json};

#[test]
fn losses_are_reported_and_widen_nothing() {
    let rule = |id: &str, trunks: &[&str]| json!({"sipDispatchRuleId": id, "trunkIds": trunks, "rule": {"dispatchRuleIndividual": {}}});
    let server = livekit_server(json!({
        "ListSIPInboundTrunk": [
            {"sipTrunkId": "good", "numbers": ["+1"], "novelty": true, "unused": ""},
            {"sipTrunkId": "host", "numbers": ["+2"], "allowedAddresses": ["sip.example.com"]},
        ],
        "ListSIPDispatchRule": [rule("both", &["good", "gone"]), rule("orphan", &["host"])],
    }));
    let output = Command::new(env!("CARGO_BIN_EXE_tandem"))
        .args(["import", "--json", "--from", &server.to_string()])
        .args(["--api-key", "key", "--api-secret", "secret"])
        .output()
        .unwrap();
    let expected = json!({
        "inbound_trunks": [{"id": "good", "numbers": ["+1"]}],
        "dispatch_rules": [{"id": "both", "trunk_ids": ["good"], "rule": {"dispatch_rule_individual": {}}}],
    });
    let document: Value = serde_json::from_slice(&output.stdout).unwrap();
    assert_eq!(document, expected);
    let report: Value = serde_json::from_slice(&output.stderr).unwrap();
    let findings = report["findings"].as_array().unwrap();
    let words = ["novelty", "gone", "sip.example.com", "orphan"];
    assert_eq!(findings.len(), words.len());
    for (finding, word) in findings.iter().zip(words) {
        assert!(finding.as_str().unwrap().contains(word), "{finding}");
    }
}

/// Starts a server that answers each method with its list in `lists`.
fn livekit_server(lists: Value) -> SocketAddr {
    let listener = TcpListener::bind("127.0.0.1:0").expect("a free port");
    let address = listener.local_addr().expect("an address");
    std::thread::spawn(move || {
        for stream in listener.incoming() {
            answer(&stream.expect("a client"), &lists);
        }
    });
    address
}

fn answer(mut stream: &TcpStream, lists: &Value) {
    let mut reader = BufReader::new(stream);
    let lines = reader.by_ref().lines().map(|line| line.expect("a line"));
    let head: Vec<_> = lines.take_while(|line| !line.is_empty()).collect();
    // Closing a socket with an unread body would reset the connection.
    let length = head
        .iter()
        .find_map(|line| line.strip_prefix("content-length: "))
        .expect("a body")
        .parse()
        .expect("a number");
    reader.read_exact(&mut vec![0; length]).expect("the body");
    let path = head[0].split(' ').nth(1).expect("a path");
    let method = path.trim_start_matches("/twirp/livekit.SIP/");
    let body = json!({ "items": lists[method] }).to_string();
    write!(
        stream,
        "HTTP/1.1 200 OK\r\nconnection: close\r\ncontent-length: {}\r\n\r\n{body}",
        body.len()
    )
    .expect("the client listens");
}
