//! The trace of a call is complete and in order.

use std::io::{Read as _, Write as _};
use std::net::{SocketAddr, TcpStream};
use std::path::Path;
use std::process::{Command, Output};
use std::time::Duration;

use serde_json::{Value, json};
use tandem_rtp_proto::{Codec, mean_opinion_score};
use tandem_sip_proto::{Message, Method};
use tandem_test_kit::{Phone, SipSocket, TIMEOUT, require, talk, until};

use crate::cluster::number;
use crate::outbound::Testbed;
use crate::support::Node;

/// Runs `tandem call trace`.
fn trace(node: &Node, call: &str, more: &[&str]) -> Output {
    let url = format!("http://{}", node.http);
    Command::new(env!("CARGO_BIN_EXE_tandem"))
        .args(["call", "trace", call, "--url", &url])
        .args(["--api-key", "devkey", "--api-secret", "secret"])
        .args(more)
        .output()
        .expect("the command runs")
}

fn text(output: &Output) -> String {
    assert!(
        output.status.success(),
        "{}",
        String::from_utf8_lossy(&output.stderr)
    );
    String::from_utf8(output.stdout.clone()).expect("text")
}

/// Returns the ladder diagram of a call.
pub(crate) fn ladder(node: &Node, call: &str) -> String {
    text(&trace(node, call, &[]))
}

/// Returns the method of a request or the status of a response.
fn short_form(start: &str) -> String {
    let mut words = start.split(' ');
    match words.next() {
        Some("SIP/2.0") => words.next().unwrap_or_default().to_owned(),
        first => first.unwrap_or_default().to_owned(),
    }
}

/// Returns the start lines in the JSON trace, without retransmissions.
fn start_lines(node: &Node, call: &str, more: &[&str]) -> Vec<String> {
    let shown = text(&trace(node, call, &[&["--json"], more].concat()));
    let shown: Value = serde_json::from_str(&shown).expect("JSON");
    let entries = shown["entries"].as_array().expect("entries");
    let messages = entries
        .iter()
        .filter_map(|entry| entry["message"].as_object());
    let first = messages.filter(|message| message["is_retransmission"] == false);
    first
        .map(|message| {
            let text = message["text"].as_str().expect("text");
            text.lines().next().expect("a start line").to_owned()
        })
        .collect()
}

/// Returns the methods and statuses in the trace of a call, without retransmissions.
pub(crate) fn traced_messages(node: &Node, call: &str) -> Vec<String> {
    short_forms(&start_lines(node, call, &[]))
}

/// Leaves out 100 responses, as they depend on timing.
fn short_forms(start_lines: &[String]) -> Vec<String> {
    let all = start_lines.iter().map(|start| short_form(start));
    all.filter(|message| message != "100").collect()
}

/// Checks every form of a call's trace against the expected messages.
pub(crate) fn check(node: &Node, folder: &Path, call: &str, expected: &[&str]) -> String {
    check_except(node, folder, call, expected, "")
}

/// Like [`check`], where the message `loose` may come at any time, or not at all.
pub(crate) fn check_except(
    node: &Node,
    folder: &Path,
    call: &str,
    expected: &[&str],
    loose: &str,
) -> String {
    let file = folder.join("call.pcap");
    let file_name = file.to_str().expect("a path");
    let mut wanted = expected.to_vec();
    wanted.retain(|one| *one != loose);
    // A message may reach the peer before the trace, and the peer's last one may still be on its way to the node.
    until("everything is in the trace", || {
        let messages = traced_messages(node, call);
        (messages.iter().filter(|message| *message != loose).count() >= wanted.len()).then_some(())
    });
    let start_lines = start_lines(node, call, &["--pcap", file_name]);
    let mut messages = short_forms(&start_lines);
    messages.retain(|message| message != loose);
    let ladder = ladder(node, call);
    assert_eq!(messages, wanted, "{ladder}");
    let arrows = ladder
        .lines()
        .filter(|line| line.contains('►') || line.contains('◄'));
    assert!(arrows.count() >= wanted.len(), "{ladder}");
    let whole = text(&trace(node, call, &["--messages"]));
    for start in &start_lines {
        assert!(whole.contains(start.as_str()), "{start} is not in {whole}");
    }
    require("tshark");
    check_file(file_name, &start_lines);
    ladder
}

/// Checks that tshark reads the file without faults, and sees the same messages.
fn check_file(file: &str, start_lines: &[String]) {
    let tshark = |more: &[&str]| {
        let output = Command::new("tshark")
            .args(["-r", file, "-o", "ip.check_checksum:TRUE"])
            .args([
                "-o",
                "udp.check_checksum:TRUE",
                "-o",
                "tcp.check_checksum:TRUE",
            ])
            // The test's port may belong to another protocol.
            .args(["-o", "udp.try_heuristic_first:TRUE"])
            .args(["-o", "tcp.try_heuristic_first:TRUE"])
            .args(more)
            .output();
        text(&output.expect("tshark runs"))
    };
    let faults = tshark(&[
        "-Y",
        "_ws.expert.severity >= 6291456 || _ws.malformed",
        "-V",
    ]);
    assert_eq!(faults, "", "tshark finds fault");
    let fields = [
        "-T",
        "fields",
        "-e",
        "sip.Request-Line",
        "-e",
        "sip.Status-Line",
    ];
    let resent = ["-Y", "sip && !(sip.resend == 1)"];
    let seen = tshark(&[&resent[..], &fields[..]].concat());
    let seen: Vec<&str> = seen.lines().map(str::trim).collect();
    assert_eq!(seen, start_lines, "tshark sees other messages");
}

fn rule(room: &str) -> Value {
    json!({"dispatch_rule": {"name": "r", "rule": {"dispatchRuleDirect": {"roomName": room}}}})
}

#[test]
#[ignore = "needs tshark"]
fn inbound_call_trace() {
    let data = tempfile::tempdir().expect("a folder");
    let node = Node::start(data.path(), &["--answer", "at-once"]);
    let folder = data.path();

    let mut anna = Phone::new(node.sip, "anna", "100", Codec::Pcmu, 440.0);
    anna.invite(1, "");
    let refused = anna.expect_status(404);
    anna.acknowledge(&refused, 1);
    let expected = ["INVITE", "404", "ACK"];
    let ladder = check(&node, folder, anna.call_id(), &expected);
    assert!(ladder.contains("Reason: SIP;cause=404"), "{ladder}");

    node.sip_api("CreateSIPDispatchRule", &rule("meeting"));
    let mut bert = Phone::new(node.sip, "bert", "100", Codec::Pcmu, 440.0);
    bert.call();
    let answered = ["INVITE", "200", "ACK"];
    check(&node, folder, "sip_bert", &answered);
    talk(&mut [&mut bert], Duration::from_millis(300));
    bert.dial("5");
    until("the media are in the trace of the live call", || {
        let ladder = text(&trace(&node, "sip_bert", &[]));
        let facts = ["RTP arrives from 127.0.0.1:", "a key was dialled"];
        facts.iter().all(|fact| ladder.contains(fact)).then_some(())
    });
    bert.bye();
    node.wait_until_rooms_close();
    let over = [&answered[..], &["BYE", "200"]].concat();
    let ladder = check(&node, folder, bert.call_id(), &over);
    assert!(ladder.contains("RTP PCMU"), "{ladder}");
    // The score depends on the load of the machine, so it is compared with the record's own numbers.
    let (_, ended) = node.post(
        "/twirp/tandem.admin.v1.Admin/ListCalls",
        &json!({"which": "ended"}),
    );
    let media = &ended["calls"][0]["media"];
    let mos = media["mos"].as_f64().expect("rated");
    let count = |name: &str| number(&media[name]).unwrap_or(0) as f64;
    let missing = count("underruns") / (count("packets_received") + count("underruns"));
    let jitter = Duration::from_secs_f64(media["jitter_ms"].as_f64().unwrap_or(0.0) / 1000.0);
    let rated = mean_opinion_score(Codec::Pcmu, missing, jitter);
    assert!((mos - rated).abs() < 0.02, "{rated}: {ended:#}");
    assert!(ladder.contains(&format!(" MOS {mos:.1}")), "{ladder}");
    assert!(ladder.contains("ended: caller-hangup (200)"), "{ladder}");

    let unknown = trace(&node, "nobody", &[]);
    assert_eq!(unknown.status.code(), Some(1));
}

#[test]
fn replaced_call_is_one_trace() {
    let data = tempfile::tempdir().expect("a folder");
    let node = Node::start(data.path(), &["--answer", "at-once"]);
    let listed = json!({"trunk": {"name": "in", "allowed_addresses": ["127.0.0.1"]}});
    node.sip_api("CreateSIPInboundTrunk", &listed);
    node.sip_api("CreateSIPDispatchRule", &rule("meeting"));
    let phone = |name| Phone::new(node.sip, name, "100", Codec::Pcmu, 440.0);
    let (mut anna, mut desk) = (phone("anna"), phone("desk"));
    anna.call();
    desk.invite(1, &anna.replaces());
    desk.answered(1);
    let is_bye = |message: &Message| message.is_request() && message.method() == Method::Bye;
    let bye = anna.expect("BYE", is_bye);
    anna.answer_ok(&bye);
    desk.bye();
    node.wait_until_rooms_close();
    let (first, second) = (["INVITE", "200", "ACK"], ["INVITE", "BYE", "200"]);
    let all = until("all is in the trace", || {
        let all = traced_messages(&node, desk.call_id());
        (all.len() == 10).then_some(all)
    });
    assert_eq!(all[..6], [&first[..], &second[..]].concat(), "{all:?}");
    // The trace is the same under each name, and shows both peers.
    let shown = ladder(&node, "sip_anna");
    for id in [anna.call_id(), desk.call_id()] {
        assert_eq!(ladder(&node, id), shown);
    }
    let titles = shown
        .lines()
        .find(|line| line.contains("Tandem"))
        .expect("titles");
    for peer in [&anna, &desk] {
        assert!(titles.contains(&peer.sip_address().to_string()), "{shown}");
    }
    assert!(shown.contains("replaced"), "{shown}");
}

#[test]
#[ignore = "needs tshark"]
fn cancelled_call_trace() {
    let data = tempfile::tempdir().expect("a folder");
    let node = Node::start(data.path(), &[]);
    node.sip_api("CreateSIPDispatchRule", &rule("meeting"));
    let mut anna = Phone::new(node.sip, "anna", "100", Codec::Pcmu, 440.0);
    anna.invite(1, "");
    anna.expect_status(180);
    anna.cancel(1);
    let cancelled = anna.expect_status(487);
    anna.acknowledge(&cancelled, 1);
    node.wait_until_rooms_close();
    let expected = ["INVITE", "180", "CANCEL", "200", "487", "ACK"];
    let ladder = check(&node, data.path(), anna.call_id(), &expected);
    assert!(ladder.contains("(487)"), "{ladder}");
}

#[test]
#[ignore = "needs SIPp and tshark"]
fn outbound_call_and_transfer_trace() {
    let testbed = Testbed::new();
    let provider = testbed.provider("transfer", &[("told", "200 OK")]);
    let (status, call) = testbed.create(&provider, &json!({}));
    assert_eq!(status, 200, "{call}");
    let transfer = json!({"room_name": "meeting", "participant_identity": "callee",
        "transfer_to": "sip:boss@example.test"});
    let path = "/twirp/livekit.SIP/TransferSIPParticipant";
    assert_eq!(testbed.node.post(path, &transfer).0, 200);
    provider.assert_success();
    let record = testbed.ended();
    let folder = tempfile::tempdir().expect("a folder");
    let id = record["call_id"].as_str().expect("an id");
    let expected = [
        "INVITE", "200", "ACK", "REFER", "202", "NOTIFY", "200", "NOTIFY", "200", "BYE", "200",
    ];
    let ladder = check(&testbed.node, folder.path(), id, &expected);
    assert!(
        ladder.contains("Refer-To: <sip:boss@example.test>"),
        "{ladder}"
    );
    assert!(ladder.contains("SIP/2.0 200 OK"), "{ladder}");
}

/// Long enough not to occur in a tag or branch by chance.
const DIGEST: &str = "0b6ec4e7d7a1f5c89d3e2b4a6f708192";

fn options(transport: &str, own: SocketAddr, node: SocketAddr, call_id: &str) -> String {
    format!(
        "OPTIONS sip:{node} SIP/2.0\r\nVia: SIP/2.0/{transport} {own};branch=z9hG4bKping;rport\r\nMax-Forwards: 70\r\n\
         From: <sip:a@{own}>;tag=a\r\nTo: <sip:{node}>\r\nCall-ID: {call_id}\r\nCSeq: 1 OPTIONS\r\n\
         Authorization: Digest username=\"u\", response=\"{DIGEST}\"\r\nContent-Length: 0\r\n\r\n"
    )
}

#[test]
#[ignore = "needs tshark"]
fn tcp_message_trace() {
    let data = tempfile::tempdir().expect("a folder");
    let node = Node::start(data.path(), &[]);
    let target = node.listener("TCP", true);
    let mut stream = TcpStream::connect(target).expect("it listens");
    stream.set_read_timeout(Some(TIMEOUT)).expect("a socket");
    let own = stream.local_addr().expect("bound");
    let ping = options("TCP", own, target, "ping-2");
    stream.write_all(ping.as_bytes()).expect("sent");
    let mut answer = [0; 2048];
    assert!(stream.read(&mut answer).expect("an answer") > 0);
    let ladder = check(&node, data.path(), "ping-2", &["OPTIONS", "200"]);
    assert!(ladder.contains(&format!("{own} TCP")), "{ladder}");
}

#[test]
#[ignore = "needs tshark"]
fn trace_outside_calls_masks_digests() {
    let data = tempfile::tempdir().expect("a folder");
    let node = Node::start(data.path(), &[]);
    let socket = SipSocket::localhost();
    let own = socket.address();
    let ping = options("UDP", own, node.sip, "ping-1");
    for _ in 0..2 {
        socket.send(&ping, node.sip);
        socket.receive_datagram();
    }
    check(&node, data.path(), "ping-1", &["OPTIONS", "200"]);
    let ladder = text(&trace(&node, "ping-1", &[]));
    assert_eq!(ladder.matches(", again").count(), 2, "{ladder}");
    let whole = text(&trace(&node, "ping-1", &["--messages"]));
    let masked = format!("response=\"{}\"", "x".repeat(DIGEST.len()));
    assert!(whole.contains(&masked), "{whole}");
    assert!(!whole.contains(DIGEST), "{whole}");
}

#[test]
fn header_fields_in_json() {
    let data = tempfile::tempdir().expect("a folder");
    let node = Node::start(data.path(), &[]);
    let socket = SipSocket::localhost();
    let own = socket.address();
    let ping = options("UDP", own, node.sip, "ping-3")
        .replace("From: ", "f: \"Anna\"\r\n ")
        .replace(
            "Content-Length: 0",
            "k: 100rel, timer\r\nm: <sip:a@[2001:db8::1]>, nobody",
        );
    for _ in 0..2 {
        socket.send(&ping, node.sip);
        socket.receive_datagram();
    }
    let shown = text(&trace(&node, "ping-3", &["--json"]));
    assert!(!shown.contains(DIGEST), "{shown}");
    let shown: Value = serde_json::from_str(&shown).expect("JSON");
    let message = |index: usize| &shown["entries"][index]["message"];
    let fields = |index: usize, name: &str| -> Vec<&Value> {
        let fields = message(index)["fields"].as_array().expect("fields");
        fields
            .iter()
            .filter(|field| field["name"] == name)
            .collect()
    };

    let from = &fields(0, "From")[0]["address"];
    let uri = format!("sip:a@{own}");
    let expected = json!({"display_name": "Anna", "uri": uri, "user": "a", "host": "127.0.0.1",
        "port": own.port(), "tag": "a", "parameters": {}});
    assert_eq!(*from, expected);
    assert_eq!(fields(0, "Via")[0]["via"]["branch"], "z9hG4bKping");
    let cseq = json!({"sequence": 1, "method": "OPTIONS"});
    assert_eq!(fields(0, "CSeq")[0]["cseq"], cseq);
    let tokens = json!(["100rel", "timer"]);
    assert_eq!(fields(0, "Supported")[0]["tokens"]["values"], tokens);
    // The first Contact is valid, although it is not split into parts.
    let contacts = [
        json!({"name": "Contact", "value": "<sip:a@[2001:db8::1]>", "not_parsed": true}),
        json!({"name": "Contact", "value": "nobody", "malformed": "a URI has no scheme"}),
    ];
    assert_eq!(fields(0, "Contact"), contacts.iter().collect::<Vec<_>>());
    assert_eq!(message(0)["malformed"], "Contact is malformed");

    assert_eq!(message(1)["malformed"], "");
    assert_eq!(fields(1, "CSeq")[0]["cseq"], cseq);
    assert_eq!(message(2)["is_retransmission"], true);
    assert_eq!(message(2)["fields"], json!([]));
}
