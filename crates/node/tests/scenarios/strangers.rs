//! Strangers at the SIP ports of a node with default settings. `loadtest/scripts/flood` measures real floods.

use std::cell::Cell;
use std::io::{ErrorKind, Read as _, Write as _};
use std::net::{Ipv4Addr, SocketAddr, TcpStream};

use serde_json::{Value, json};
use tandem_sip_proto::digest::{DigestClient, Login};
use tandem_sip_proto::{HeaderName, Message, Method};
use tandem_test_kit::{SipSocket, TIMEOUT, until};
use tempfile::TempDir;

use crate::hostile::{SDP, ScriptedAgent, ended};
use crate::reason;
use crate::receiver::Receiver;
use crate::sip_threads::await_metric;
use crate::support::{Node, reserve_rtp_ports, write_node_config};

const OPEN: &str = "100";
/// Only for the host [`CARRIER`].
const LISTED: &str = "200";
const PROTECTED: &str = "300";
const UNASSIGNED: &str = "400";
const CARRIER: u8 = 77;

/// Starts a node with further lines of `[sip]` and further sections.
fn start(sip: &str, sections: &str) -> (TempDir, Node) {
    let data = tempfile::tempdir().expect("a folder");
    start_in(data, sip, sections)
}

fn start_in(data: TempDir, sip: &str, sections: &str) -> (TempDir, Node) {
    let node = Node::serve(&write_node_config(
        data.path(),
        &format!("threads = 1\n{sip}"),
        sections,
    ));
    let trunks = [
        json!({"numbers": [OPEN]}),
        json!({"numbers": [LISTED], "allowed_addresses": [format!("127.0.0.{CARRIER}")]}),
        json!({"numbers": [PROTECTED], "auth_username": "anna", "auth_password": "right",
            "digests": "md5,sha-256"}),
    ];
    let ids = trunks.map(|trunk| {
        node.sip_api("CreateSIPInboundTrunk", &json!({"trunk": trunk}))["sip_trunk_id"].clone()
    });
    let rule = json!({"trunk_ids": ids, "rule": {"dispatchRuleIndividual": {"roomPrefix": "r"}}});
    node.sip_api("CreateSIPDispatchRule", &json!({"dispatch_rule": rule}));
    (data, node)
}

/// A host whose From always claims the carrier's address.
struct SpoofingHost {
    socket: SipSocket,
    node: SocketAddr,
    calls: Cell<u32>,
}

impl SpoofingHost {
    fn new(node: &Node, host: u8) -> Self {
        let socket = SipSocket::bind(Ipv4Addr::new(127, 0, 0, host));
        socket.connect(node.sip);
        Self {
            socket,
            node: node.sip,
            calls: Cell::new(1000),
        }
    }

    fn call_id(&self) -> String {
        format!("{}@{}", self.calls.get(), self.socket.address())
    }

    /// A request of a new call; an ACK belongs to the last one.
    fn request(&self, method: &str, to: &str, lines: &str) -> String {
        self.calls
            .update(|calls| calls + u32::from(method != "ACK"));
        let own = self.socket.address();
        let number = self.calls.get();
        let call_id = self.call_id();
        let (kind, body) = if method == "INVITE" {
            ("c: application/sdp\r\n", SDP)
        } else {
            ("", "")
        };
        format!(
            "{method} sip:node SIP/2.0\r\nVia: SIP/2.0/UDP {own};branch=z9hG4bK{number};rport\r\n\
             From: <sip:eve@127.0.0.{CARRIER}>;tag=f\r\nTo: {to}\r\nCall-ID: {call_id}\r\nCSeq: 1 {method}\r\n\
             Max-Forwards: 70\r\nContact: <sip:{own}>\r\n{lines}{kind}Content-Length: {}\r\n\r\n{body}",
            body.len()
        )
    }

    fn send(&self, request: &str) {
        self.socket.send(request, self.node);
    }

    /// Returns the final response.
    fn ask(&self, request: &str) -> Message {
        self.send(request);
        self.socket.expect("a final response", |message| {
            message.status() >= 200 && message.call_id() == Ok(self.call_id().as_bytes())
        })
    }

    fn invite(&self, number: &str, lines: &str) -> Message {
        self.ask(&self.request("INVITE", &format!("<sip:{number}@node>"), lines))
    }

    /// Places a call and confirms it.
    fn call(&self, number: &str) -> u16 {
        let response = self.invite(number, "");
        let to = String::from_utf8_lossy(response.header(HeaderName::To).expect("To"));
        self.send(&self.request("ACK", &to, ""));
        response.status()
    }

    /// The header line that answers a new challenge.
    fn credentials(&self, password: &str) -> String {
        let mut digest = DigestClient::new(Login {
            username: "anna".to_owned(),
            password: password.into(),
        });
        digest
            .take_challenge(&self.invite(PROTECTED, ""), 7)
            .expect("a challenge");
        let (name, value) = &digest.fields(Method::Invite, b"sip:node")[0];
        format!("{name}: {}\r\n", String::from_utf8_lossy(value))
    }

    fn log_in(&self, password: &str) -> u16 {
        self.invite(PROTECTED, &self.credentials(password)).status()
    }

    /// The record of the last call.
    fn record(&self, node: &Node) -> Value {
        let (_, list) = node.post(
            "/twirp/tandem.admin.v1.Admin/ListCalls",
            &json!({"limit": 1000}),
        );
        let mut calls = list["calls"].as_array().expect("a list").iter();
        calls
            .find(|call| call["sip_call_id"] == self.call_id())
            .expect("a record")
            .clone()
    }
}

#[test]
fn strangers_get_one_uniform_refusal() {
    let (_data, node) = start("trusted_networks = [\"127.0.0.8\"]\n", "");
    let stranger = SpoofingHost::new(&node, 9);
    let wrong = stranger.credentials("wrong");
    let attempts = [
        (UNASSIGNED, "", "no-trunk"),
        (LISTED, "", "source-not-allowed"),
        (PROTECTED, &*wrong, "auth-failed"),
    ];
    let sizes = attempts.map(|(number, lines, recorded)| {
        let refusal = stranger.invite(number, lines);
        assert_eq!((refusal.status(), &*reason(&refusal)), (403, ""));
        assert_eq!(stranger.record(&node)["reason"], recorded);
        refusal.bytes().len()
    });
    assert_eq!(sizes, [sizes[0]; 3]);
    // Without a transaction, nothing is retransmitted.
    await_metric(&node, "tandem_sip_messages_total{kind=\"request\"} 4");
    let (_, page) = node.get_as("", "/metrics");
    assert!(
        page.as_str()
            .expect("text")
            .contains("tandem_sip_transactions{side=\"server\"} 0")
    );
    for host in [8, CARRIER] {
        assert!(
            reason(&SpoofingHost::new(&node, host).invite(UNASSIGNED, "")).contains("no-trunk")
        );
    }
}

#[test]
fn no_method_serves_or_amplifies_a_stranger() {
    let (_data, node) = start("", "");
    let stranger = SpoofingHost::new(&node, 9);
    let wrong = stranger.credentials("wrong");
    let methods = "INVITE OPTIONS BYE CANCEL UPDATE INFO PRACK REFER NOTIFY \
                   MESSAGE PUBLISH SUBSCRIBE REGISTER OTHER";
    for method in methods.split(' ') {
        let vias = format!(";rport{}", ",a".repeat(200));
        for (lines, via_end) in [("", ";rport"), (&*wrong, ";rport"), ("", &*vias)] {
            let request = stranger
                .request(method, "<sip:400@node>", lines)
                .replace(";rport", via_end);
            let response = stranger.ask(&request);
            assert_eq!(response.status() < 400, method == "OPTIONS", "{method}");
            assert_small(&request, &response);
        }
    }
    let long = format!("Subject: {}\r\n", "a".repeat(200));
    for (lines, algorithms) in [("", 1), (&*long, 2)] {
        let request = stranger.request("INVITE", &format!("<sip:{PROTECTED}@node>"), lines);
        let response = stranger.ask(&request);
        assert_eq!(
            (response.status(), challenges(&response)),
            (407, algorithms)
        );
        assert_small(&request, &response);
    }
}

fn challenges(response: &Message) -> usize {
    String::from_utf8_lossy(response.bytes())
        .matches("-Authenticate:")
        .count()
}

/// Only a single challenge may reach 1.5 times the size of its request.
fn assert_small(request: &str, response: &Message) {
    let (sent, received) = (request.len(), response.bytes().len());
    let is_minimal = challenges(response) == 1 && received < sent + 160;
    assert!(
        2 * received < 3 * sent || is_minimal,
        "{received} octets for {request}"
    );
}

#[test]
fn guessing_locks_out_only_the_guesser() {
    let receiver = Receiver::start();
    let sections = format!(
        "[sip.per_source]\nauth_failures = 4\n[webhooks]\nurls = [\"{}\"]\n",
        receiver.url()
    );
    let (_data, node) = start("", &sections);
    let [guesser, honest] = [9, 10].map(|host| SpoofingHost::new(&node, host));
    for _ in 0..6 {
        // A forger has only nonces for its own address.
        assert_eq!(
            honest
                .invite(PROTECTED, &guesser.credentials("wrong"))
                .status(),
            407
        );
        assert_eq!(guesser.log_in("wrong"), 403);
    }
    assert_eq!(guesser.log_in("right"), 403);
    assert_eq!(
        ["a", "b", "c", "right"].map(|password| honest.log_in(password)),
        [403, 403, 403, 200]
    );
    let event = until("the event", || {
        Some(receiver.next()).filter(|event| event["event"] == "source_locked_out")
    });
    assert_eq!(
        event["lockout"],
        json!({"source": "127.0.0.9", "interface": "sip", "user": "anna", "seconds": 300})
    );
    await_metric(&node, "tandem_lockouts_total{interface=\"sip\"} 1");
}

#[test]
fn stranger_without_acks_leaves_calls_for_others() {
    let (_data, node) = start("", "");
    let greedy = SpoofingHost::new(&node, 9);
    // In bursts, because a slow stranger only replaces its own overdue calls.
    let refusal = until("the share is used up", || {
        (0..500)
            .map(|_| greedy.invite(OPEN, ""))
            .find(|response| response.status() == 503)
    });
    assert!(reason(&refusal).contains("source-limit"));
    assert_eq!(SpoofingHost::new(&node, 10).call(OPEN), 200);
}

#[test]
fn only_strangers_have_a_request_rate() {
    let (_data, node) = start("", "[sip.per_source]\nrequests_per_second = 2\n");
    let [stranger, caller, carrier] = [9, 10, CARRIER].map(|host| SpoofingHost::new(&node, host));
    assert_eq!(caller.call(OPEN), 200);
    let options = |peer: &SpoofingHost| peer.request("OPTIONS", "<sip:node>", "");
    for _ in 0..200 {
        stranger.send(&options(&stranger));
        for known in [&caller, &carrier] {
            assert_eq!(known.ask(&options(known)).status(), 200);
        }
    }
    until("datagrams are dropped", || {
        let (_, page) = node.get_as("", "/metrics");
        let (_, count) = page.as_str()?.split_once("{kind=\"limited\"} ")?;
        (!count.starts_with('0')).then_some(())
    });
}

#[test]
fn flood_leaves_the_records_of_known_peers() {
    let (_data, node) = start("", "[limits]\nrefused_calls = 400\n");
    let [stranger, carrier] = [9, CARRIER].map(|host| SpoofingHost::new(&node, host));
    let flood = |count| (0..count).for_each(|_| drop(stranger.invite(UNASSIGNED, "")));
    flood(600);
    carrier.call(UNASSIGNED);
    flood(410);
    for peer in [stranger, carrier] {
        assert_eq!(peer.record(&node)["reason"], "no-trunk");
    }
}

#[test]
fn silent_and_flooding_connections_are_closed() {
    let (_data, node) = start("", "[sip.limits]\nmessage_timeout = \"1s\"\n");
    for keep_alives in [0, 2000] {
        let mut stream = TcpStream::connect(node.listener("TCP", true)).expect("connected");
        stream.set_read_timeout(Some(TIMEOUT)).expect("a socket");
        // The node may already have closed the connection.
        let _ = stream.write_all(&b"\r\n\r\n".repeat(keep_alives));
        let error = stream
            .read_to_end(&mut Vec::new())
            .err()
            .map(|error| error.kind());
        assert_ne!(error, Some(ErrorKind::WouldBlock));
    }
}

fn outbound_trunk(node: &Node, address: SocketAddr, for_transfers: &Value) -> Value {
    let trunk = json!({"address": address.to_string(), "numbers": ["+4930111"], "refer_trunk_id": for_transfers});
    node.sip_api("CreateSIPOutboundTrunk", &json!({"trunk": trunk}))["sip_trunk_id"].clone()
}

#[test]
fn loop_between_two_nodes_ends() {
    let [(_first_data, first), (_second_data, second)] = [start("", ""), start("", "")];
    for (node, next) in [(&first, &second), (&second, &first)] {
        let attributes = json!({
            "tandem.wait.timeout": "1s",
            "tandem.wait.fallback": "number:+4930222",
            "tandem.wait.trunk": outbound_trunk(node, next.sip, &Value::Null),
        });
        let rule = json!({"rule": {"dispatchRuleIndividual": {}}, "attributes": attributes});
        node.sip_api("CreateSIPDispatchRule", &json!({"dispatch_rule": rule}));
    }
    let caller = SpoofingHost::new(&first, 9);
    let invite = caller.request("INVITE", "<sip:400@node>", "");
    caller.send(&invite.replace("Max-Forwards: 70", "Max-Forwards: 2"));
    assert_eq!(ended(&second, 1)["final_status"], 483);
}

/// The number of calls from one caller that ring before one is answered.
const RINGING_LIMIT: usize = 32;

/// Starts a node with the RTP ports for both legs of more than [`RINGING_LIMIT`] calls.
fn start_forwarder() -> (TempDir, Node) {
    let data = tempfile::tempdir().expect("a folder");
    reserve_rtp_ports(data.path(), 384);
    start_in(data, "", "")
}

/// Calls a forwarded number, and again for each INVITE that the node sends, as a carrier in a loop does.
fn exceed_ringing_limit(node: &Node, caller: &SpoofingHost, callee: &ScriptedAgent) {
    let attributes = json!({
        "tandem.route.forward": "number:+4930222",
        "tandem.route.trunk": outbound_trunk(node, callee.address, &Value::Null),
    });
    let rule = json!({"rule": {"dispatchRuleIndividual": {}}, "attributes": attributes});
    node.sip_api("CreateSIPDispatchRule", &json!({"dispatch_rule": rule}));
    let call = || caller.send(&caller.request("INVITE", "<sip:400@node>", ""));
    for _ in 0..RINGING_LIMIT {
        call();
        let invite = callee.expect("INVITE");
        callee.answer(&invite, 180, "t", "");
    }
    call();
}

#[test]
fn loop_through_a_carrier_ends() {
    let (_data, node) = start_forwarder();
    let caller = SpoofingHost::new(&node, CARRIER);
    let callee = ScriptedAgent::new();
    exceed_ringing_limit(&node, &caller, &callee);
    // The node tests the loop with a few more calls, and each of them comes back too.
    for _ in 0..3 {
        callee.answer(&callee.expect("INVITE"), 180, "t", "");
        caller.send(&caller.request("INVITE", "<sip:400@node>", ""));
    }
    let refusal = caller
        .socket
        .expect("a final response", |message| message.status() >= 200);
    assert_eq!(refusal.status(), 482);
    assert_eq!(refusal.call_id(), Ok(caller.call_id().as_bytes()));
}

/// A back-to-back agent makes a new call of each INVITE, keeps no header field, and passes the node's answer back.
#[test]
fn withheld_loop_with_music_ends() {
    /// The limit for withheld callers, and three probes.
    const CALLS: usize = 67;
    let (_data, node) = start_forwarder();
    let caller = SpoofingHost::new(&node, CARRIER);
    let callee = ScriptedAgent::new();
    let attributes = json!({
        "tandem.route.forward": "number:+4930222",
        "tandem.route.trunk": outbound_trunk(&node, callee.address, &Value::Null),
        "tandem.wait.music": "default",
    });
    let rule = json!({"rule": {"dispatchRuleIndividual": {}}, "attributes": attributes});
    node.sip_api("CreateSIPDispatchRule", &json!({"dispatch_rule": rule}));
    let call = |index: usize| {
        let from = ["sip:anonymous@", "sip:Restricted@", "sip:+266696687@"][index % 3];
        let request = |method, to: &str| caller.request(method, to, "").replace("sip:eve@", from);
        let answer = caller.ask(&request("INVITE", "<sip:400@node>"));
        assert_eq!(answer.status(), 200);
        let to = String::from_utf8_lossy(answer.header(HeaderName::To).expect("To"));
        caller.send(&request("ACK", &to));
    };

    call(0);
    for index in 1..=CALLS {
        let invite = callee.expect("INVITE");
        callee.answer(&invite, 100, "t", "");
        call(index);
        callee.answer(&invite, 200, "t", SDP);
    }

    // The node waits for 10 s of silence first.
    let (bye, _) = caller.socket.receive_within(TIMEOUT).expect("a BYE");
    assert_eq!(bye.call_id(), Ok(caller.call_id().as_bytes()));
    assert!(reason(&bye).contains("loop-detected"));
}

#[test]
fn burst_from_one_caller_is_no_loop() {
    let (_data, node) = start_forwarder();
    let caller = SpoofingHost::new(&node, CARRIER);
    let callee = ScriptedAgent::new();
    exceed_ringing_limit(&node, &caller, &callee);
    // The last call rings although no callee has responded.
    callee.answer(&callee.expect("INVITE"), 200, "t", SDP);
    let answer = caller.socket.expect("a final response", |message| {
        message.status() >= 200 && message.call_id() == Ok(caller.call_id().as_bytes())
    });
    assert_eq!(answer.status(), 200);
}

#[test]
fn chain_of_transfers_ends() {
    let ((_data, node), callee) = (start("", ""), ScriptedAgent::new());
    let trunk = (0..12).fold(Value::Null, |next, _| {
        outbound_trunk(&node, callee.address, &next)
    });
    node.sip_api(
        "CreateSIPParticipant",
        &json!({"sip_trunk_id": trunk, "sip_call_to": "+4930222", "room_name": "meeting"}),
    );
    for transfers in 0..=10 {
        let invite = callee.expect("INVITE");
        callee.answer(&invite, 200, "t", SDP);
        let (ack, _) = callee.expect("ACK");
        let [from, to, call_id] = [HeaderName::To, HeaderName::From, HeaderName::CallId]
            .map(|name| String::from_utf8_lossy(ack.header(name).expect("a field")));
        let own = callee.address;
        let refer = format!(
            "REFER sip:node SIP/2.0\r\nVia: SIP/2.0/UDP {own};branch=z9hG4bK{transfers}\r\nFrom: {from}\r\nTo: {to}\r\n\
             Call-ID: {call_id}\r\nCSeq: 1 REFER\r\nContact: <sip:{own}>\r\nRefer-To: <sip:+4930333{transfers}@{own}>\r\n\r\n"
        );
        callee.socket.send(refer, node.sip);
        callee.expect_status(if transfers < 10 { 202 } else { 603 });
    }
}
