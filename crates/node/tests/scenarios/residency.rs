//! Calls that are bound to regions, at a node in the region `local`. tests/regions has those that need several regions.

use serde_json::{Value, json};
use tandem_rtp_proto::Codec;
use tandem_test_kit::{Phone, refusing_socket, until};
use tempfile::tempdir;

use crate::support::{Node, write_node_config};
use crate::twiml::rule;
use crate::waiting::expect_notice;
use crate::{direct, reason};

fn add_rule(node: &Node, region: &str) {
    let mut rule = direct("echo", "");
    rule["dispatch_rule"]["regions"] = json!([region]);
    node.sip_api("CreateSIPDispatchRule", &rule);
}

fn expect_refusal(node: &Node) {
    let phone = Phone::new(node.sip, "+4930123456", "100", Codec::Pcmu, 400.0);
    phone.invite(1, "");
    let refusal = phone.expect_status(503);
    assert!(reason(&refusal).contains("outside-regions"));
}

fn records(node: &Node) -> Value {
    let (_, list) = node.post("/twirp/tandem.admin.v1.Admin/ListCalls", &json!({}));
    list["calls"].clone()
}

#[test]
fn gateway_outside_keeps_no_number() {
    let dir = tempdir().expect("a folder");
    let node = Node::serve(&write_node_config(dir.path(), "", ""));
    add_rule(&node, "eu");
    expect_refusal(&node);
    let records = records(&node).to_string();
    assert!(records.contains("outside-regions"), "{records}");
    assert!(!records.contains("4930123456"), "{records}");
}

#[test]
fn livekit_server_of_unknown_region_gets_no_bound_call() {
    let dir = tempdir().expect("a folder");
    let server = refusing_socket();
    let sections = format!(
        "[rooms]\nbackend = \"livekit\"\n[rooms.livekit]\nurl = \"ws://{}\"\napi_key = \"k\"\napi_secret = \"s\"\n",
        server.local_addr().expect("an address")
    );
    let node = Node::serve(&write_node_config(dir.path(), "", &sections));
    add_rule(&node, "local");
    expect_refusal(&node);
}

#[test]
fn speech_server_outside_gets_no_text_of_a_bound_call() {
    let twiml = r#"<Response><Say>Hello</Say><Pause length="60"/></Response>"#;
    for attributes in [
        json!({"tandem.voice.twiml": twiml}),
        json!({"tandem.wait.announcement": "say:Hello"}),
    ] {
        let dir = tempdir().expect("a folder");
        let server = std::net::TcpListener::bind("127.0.0.1:0").expect("a port");
        server.set_nonblocking(true).expect("set");
        let section = format!(
            "[speech]\nurl = \"http://{}/\"\nlocation = \"us\"\n",
            server.local_addr().expect("an address")
        );
        let node = Node::serve(&write_node_config(dir.path(), "", &section));
        let mut bound = rule("100", &attributes);
        bound["dispatch_rule"]["regions"] = json!(["local"]);
        node.sip_api("CreateSIPDispatchRule", &bound);

        let mut phone = Phone::new(node.sip, "anna", "100", Codec::Pcmu, 400.0);
        phone.call();

        expect_notice(node.http, "speech-outside-regions");
        assert!(server.accept().is_err());
        phone.bye();
    }
}

#[test]
fn siprec_recorder_outside_gets_no_bound_call() {
    let dir = tempdir().expect("a folder");
    let recorder = std::net::UdpSocket::bind("127.0.0.1:0").expect("a port");
    recorder.set_nonblocking(true).expect("set");
    let section = format!(
        "[siprec]\nuri = \"sip:srs@{}\"\nall_calls = true\nregion = \"us\"\n",
        recorder.local_addr().expect("an address")
    );
    let node = Node::serve(&write_node_config(dir.path(), "", &section));
    add_rule(&node, "local");
    let mut phone = Phone::new(node.sip, "anna", "100", Codec::Pcmu, 400.0);
    phone.call();
    expect_notice(node.http, "outside-regions");
    phone.bye();
    assert!(recorder.recv(&mut [0; 1]).is_err());
}

#[test]
fn bound_call_ends_the_siprec_session_of_another_in_its_room() {
    let dir = tempdir().expect("a folder");
    let recorder = std::net::UdpSocket::bind("127.0.0.1:0").expect("a port");
    recorder.set_nonblocking(true).expect("set");
    let section = format!(
        "[siprec]\nuri = \"sip:srs@{}\"\nregion = \"us\"\n",
        recorder.local_addr().expect("an address")
    );
    let node = Node::serve(&write_node_config(dir.path(), "", &section));
    let mut recorded = direct("meeting", "");
    recorded["dispatch_rule"]["attributes"] = json!({"sip.recording": "true"});
    node.sip_api("CreateSIPDispatchRule", &recorded);
    let mut bound = direct("meeting", "");
    bound["dispatch_rule"]["numbers"] = json!(["101"]);
    bound["dispatch_rule"]["regions"] = json!(["local"]);
    node.sip_api("CreateSIPDispatchRule", &bound);
    let receive = |method: &str| {
        until(method, || {
            let mut octets = [0; 8192];
            let (length, source) = recorder.recv_from(&mut octets).ok()?;
            let text = String::from_utf8_lossy(&octets[..length]).into_owned();
            text.starts_with(method).then_some((text, source))
        })
    };

    let mut anna = Phone::new(node.sip, "anna", "100", Codec::Pcmu, 400.0);
    anna.call();
    // Only an INVITE with a provisional response can be cancelled (RFC 3261 §9.1).
    let (invite, gateway) = receive("INVITE");
    let (_, fields) = invite.split_once("\r\n").expect("a request line");
    let trying = format!("SIP/2.0 100 Trying\r\n{fields}");
    recorder.send_to(trying.as_bytes(), gateway).expect("sent");

    let mut bert = Phone::new(node.sip, "bert", "101", Codec::Pcmu, 1000.0);
    bert.call();
    receive("CANCEL");
    expect_notice(node.http, "outside-regions");
}
