//! Hostile peers: the node refuses them with the right reason, and other calls are not affected.

use std::cell::RefCell;
use std::collections::HashSet;
use std::net::{Ipv4Addr, SocketAddr};
use std::path::Path;
use std::sync::atomic::{AtomicBool, Ordering};
use std::time::{Duration, Instant};

use bytes::Bytes;
use serde_json::{Value, json};
use tandem_rtp_proto::Codec;
use tandem_sip_proto::digest::{DigestClient, Login};
use tandem_sip_proto::{HeaderName, Message, Method};
use tandem_test_kit::{Phone, RtpPeer, SipSocket, TIMEOUT, talk, talk_until, until};

use crate::outbound::Testbed;
use crate::support::Node;
use crate::trace::traced_messages;
use crate::{direct, reason, trace};

/// A user agent that calls and answers as the test tells it.
pub(crate) struct ScriptedAgent {
    pub(crate) socket: SipSocket,
    pub(crate) address: SocketAddr,
    /// Requests received so far, except ACKs, to recognize retransmissions.
    known: RefCell<HashSet<Bytes>>,
}

impl ScriptedAgent {
    pub(crate) fn new() -> Self {
        Self::at(Ipv4Addr::LOCALHOST)
    }

    /// Binds it to this loopback address.
    pub(crate) fn at(host: Ipv4Addr) -> Self {
        let socket = SipSocket::bind(host);
        let address = socket.address();
        Self {
            socket,
            address,
            known: RefCell::default(),
        }
    }

    /// Waits for the next request with this method, and returns it with its sender.
    pub(crate) fn expect(&self, method: &str) -> (Message, SocketAddr) {
        self.socket.expect_with_sender(method, |message| {
            let is_new = message.method() == Method::Ack
                || self.known.borrow_mut().insert(message.bytes().clone());
            is_new && message.is_request() && message.method().as_bytes() == method.as_bytes()
        })
    }

    /// Sends a request of its only call to a node, with these header lines and this body. Contact is its own address
    /// unless `lines` has one.
    pub(crate) fn request(
        &self,
        node: SocketAddr,
        method: &str,
        tag: &str,
        (lines, body): (&str, &str),
    ) {
        let own = self.address;
        let number = if method == "BYE" { 2 } else { 1 };
        let to = match tag {
            "" => String::new(),
            tag => format!(";tag={tag}"),
        };
        let contact = if lines.contains("Contact:") {
            String::new()
        } else {
            format!("Contact: <sip:eve@{own}>\r\n")
        };
        let text = format!(
            "{method} sip:100@{node} SIP/2.0\r\nVia: SIP/2.0/UDP {own};branch=z9hG4bK{method};rport\r\n\
             Max-Forwards: 70\r\nFrom: <sip:eve@{own}>;tag=f\r\nTo: <sip:100@{node}>{to}\r\nCall-ID: {own}\r\n\
             CSeq: {number} {method}\r\n{contact}{lines}Content-Length: {length}\r\n\r\n{body}",
            length = body.len(),
        );
        self.socket.send(text, node);
    }

    /// Waits for the next response with this status.
    pub(crate) fn expect_status(&self, status: u16) -> Message {
        until(&format!("{status} comes"), || {
            let message = self.socket.receive_if_sip()?;
            (message.status() == status).then_some(message)
        })
    }

    /// Answers a request; `tag` is added to a To without one.
    pub(crate) fn answer(
        &self,
        request: &(Message, SocketAddr),
        status: u16,
        tag: &str,
        body: &str,
    ) {
        let contact = format!("Contact: <sip:callee@{}>\r\n", self.address);
        self.answer_with(request, status, tag, (&contact, body));
    }

    /// The same with these header lines.
    pub(crate) fn answer_with(
        &self,
        (request, peer): &(Message, SocketAddr),
        status: u16,
        tag: &str,
        (lines, body): (&str, &str),
    ) {
        let field = |name: HeaderName| {
            let value = request.header(name).unwrap_or_default();
            format!("{}: {}", name.as_str(), String::from_utf8_lossy(value))
        };
        let kept = [
            HeaderName::Via,
            HeaderName::From,
            HeaderName::CallId,
            HeaderName::CSeq,
        ];
        let kept = kept.map(|name| field(name) + "\r\n").concat();
        let to = field(HeaderName::To);
        let to = if to.contains(";tag=") {
            to
        } else {
            format!("{to};tag={tag}")
        };
        let text = format!(
            "SIP/2.0 {status} x\r\n{kept}{to}\r\n{lines}Content-Type: application/sdp\r\n\
             Content-Length: {}\r\n\r\n{body}",
            body.len()
        );
        self.socket.send(text, *peer);
    }
}

pub(crate) const SDP: &str = "v=0\r\no=- 1 1 IN IP4 127.0.0.1\r\ns=-\r\nc=IN IP4 127.0.0.1\r\nt=0 0\r\n\
                   m=audio 9 RTP/AVP 0\r\na=rtpmap:0 PCMU/8000\r\n";

fn to_tag(message: &Message) -> String {
    let to = message.to().expect("To");
    String::from_utf8_lossy(to.tag().expect("a tag")).into_owned()
}

#[test]
#[ignore = "needs SIPp"]
fn second_answer_gets_bye() {
    let testbed = Testbed::new();
    let callee = ScriptedAgent::new();
    let more = json!({"wait_until_answered": false});
    let (status, info) = testbed.call(callee.address, &more);
    assert_eq!(status, 200, "{info}");
    let invite = callee.expect("INVITE");
    callee.answer(&invite, 200, "first", SDP);
    assert_eq!(to_tag(&callee.expect("ACK").0), "first");
    callee.answer(&invite, 200, "second", SDP);
    assert_eq!(to_tag(&callee.expect("ACK").0), "second");
    let bye = callee.expect("BYE");
    let outcome = (to_tag(&bye.0), reason(&bye.0).contains("unwanted-answer"));
    assert_eq!(outcome, ("second".to_owned(), true), "{}", reason(&bye.0));
    callee.answer(&bye, 200, "", "");
    testbed.await_status("active");
    // A retransmission of the first answer is acknowledged again, and changes nothing.
    callee.answer(&invite, 200, "first", SDP);
    assert_eq!(to_tag(&callee.expect("ACK").0), "first");
    testbed.remove_callee();
    let bye = callee.expect("BYE");
    assert_eq!(to_tag(&bye.0), "first");
    callee.answer(&bye, 200, "", "");
    let record = testbed.ended();
    assert_eq!(record["reason"], "removed", "{record}");
    assert_eq!(notices(&record), ["unwanted-answer"]);
    let id = record["call_id"].as_str().expect("an id");
    let wanted = [
        "INVITE", "200", "ACK", "200", "ACK", "BYE", "200", "BYE", "200",
    ];
    let all = until("all is in the trace", || {
        let all = traced_messages(&testbed.node, id);
        (all.len() >= wanted.len()).then_some(all)
    });
    assert_eq!(all, wanted);
    testbed.node.wait_until_rooms_close();
}

/// Starts a node that answers at once, with one rule.
fn node(data: &Path) -> Node {
    let node = Node::start(data, &["--answer", "at-once"]);
    node.sip_api("CreateSIPDispatchRule", &direct("meeting", ""));
    node
}

pub(crate) fn ended(node: &Node, count: usize) -> Value {
    until("the call ends", || {
        let path = "/twirp/tandem.admin.v1.Admin/ListCalls";
        let (_, answer) = node.post(path, &json!({"which": "ended"}));
        let ended = answer["calls"].as_array()?;
        (ended.len() >= count).then(|| ended[0].clone())
    })
}

#[test]
fn missing_ack_ends_call() {
    let data = tempfile::tempdir().expect("a folder");
    let node = node(data.path());
    let mut bert = Phone::new(node.sip, "bert", "100", Codec::Pcmu, 1000.0);
    bert.call();
    let anna = Phone::new(node.sip, "anna", "100", Codec::Pcmu, 440.0);
    anna.invite(1, "");
    anna.expect_status(200);
    // The BYE comes after 64·T1 (RFC 3261 §13.3.1.4); another caller talks meanwhile.
    let is_bye = |message: &Message| message.is_request() && message.method() == Method::Bye;
    let mut bye = None;
    while bye.is_none() {
        talk(&mut [&mut bert], Duration::from_secs(1));
        bye = anna.received(is_bye);
    }
    let header = reason(&bye.expect("it came"));
    assert!(header.contains("no-ack"), "{header}");
    let record = ended(&node, 1);
    assert_eq!(
        (&record["reason"], &record["from"]),
        (&json!("no-ack"), &json!("anna"))
    );
    bert.bye();
    node.wait_until_rooms_close();
}

#[test]
fn replayed_credentials_refused() {
    let data = tempfile::tempdir().expect("a folder");
    let node = node(data.path());
    let trunk = json!({"trunk": {"name": "t", "numbers": ["100"], "auth_username": "u", "auth_password": "p"}});
    node.sip_api("CreateSIPInboundTrunk", &trunk);
    let mut anna = Phone::new(node.sip, "anna", "100", Codec::Pcmu, 440.0);
    anna.invite(1, "");
    let challenge = anna.expect_status(407);
    anna.acknowledge(&challenge, 1);
    let authorize = |challenge: &Message| -> String {
        let mut digest = DigestClient::new(Login {
            username: "u".to_owned(),
            password: "p".into(),
        });
        let taken = digest.take_challenge(challenge, 7);
        taken.expect("the challenge is supported");
        let uri = format!("sip:100@{}", node.sip);
        let credentials = digest.fields(Method::Invite, uri.as_bytes());
        credentials
            .iter()
            .map(|(name, value)| format!("{name}: {}\r\n", String::from_utf8_lossy(value)))
            .collect()
    };
    let credentials = authorize(&challenge);
    anna.invite(2, &credentials);
    anna.answered(2);
    // An eavesdropper sends the same credentials for another call.
    let mut thief = Phone::new(node.sip, "thief", "100", Codec::Pcmu, 440.0);
    thief.invite(1, &credentials);
    let refused = thief.expect_status(407);
    let challenge = refused
        .header_by_text(b"Proxy-Authenticate")
        .unwrap_or_default();
    let challenge = String::from_utf8_lossy(challenge);
    assert!(challenge.contains("stale=true"), "{challenge}");
    assert!(
        reason(&refused).contains("stale-proof"),
        "{}",
        reason(&refused)
    );
    thief.acknowledge(&refused, 1);
    anna.bye();
    assert!(notices(&ended(&node, 1)).is_empty());
    // A client that was only slow knows the password; its record has a notice.
    thief.invite(2, &authorize(&refused));
    thief.answered(2);
    thief.bye();
    assert_eq!(notices(&ended(&node, 2)), ["stale-proof"]);
    node.wait_until_rooms_close();
}

/// Returns the id of anna's call.
fn record_id(node: &Node) -> String {
    let path = "/twirp/tandem.admin.v1.Admin/ListCalls";
    let (_, answer) = node.post(path, &json!({"which": "live"}));
    let calls = answer["calls"].as_array().expect("a list");
    let anna = calls.iter().find(|call| call["from"] == "anna");
    let id = anna.and_then(|call| call["call_id"].as_str());
    id.expect("her call").to_owned()
}

/// Returns the reason codes of a record's notices.
pub(crate) fn notices(record: &Value) -> Vec<&str> {
    let all = record["notices"].as_array().into_iter().flatten();
    all.filter_map(|notice| notice["reason"].as_str()).collect()
}

/// Returns a source of a tone of 2,000 Hz, at a port that belongs to no call.
pub(crate) fn foreign_source() -> RtpPeer {
    RtpPeer::bind(Ipv4Addr::LOCALHOST, Codec::Pcmu, 2000.0)
        .with_ssrc(99)
        .with_sequence(30_000)
}

/// Waits until the phone hears its partner while a stranger sends to `port`. The stranger must never be heard.
fn hears_only_partner(
    phone: &mut Phone,
    stranger: &mut RtpPeer,
    port: SocketAddr,
    partner: &mut Phone,
) {
    until("the stranger is not heard", || {
        phone.clear_audio();
        for _ in 0..50 {
            stranger.send_tone(port);
            talk(&mut [&mut *partner, &mut *phone], Duration::from_millis(20));
        }
        // This holds even while the machine is too busy for the partner's audio.
        let (power, max_power) = (phone.power(2000.0), 8000_f32.powi(2) / 4.0);
        assert!(power < max_power / 100.0, "{power} of {max_power}");
        (phone.louder(440.0, 2000.0) >= 20.0).then_some(())
    });
}

#[test]
fn foreign_and_late_media_dropped() {
    let data = tempfile::tempdir().expect("a folder");
    let node = node(data.path());
    let mut bert = Phone::new(node.sip, "bert", "100", Codec::Pcmu, 1000.0);
    let mut anna = Phone::new(node.sip, "anna", "100", Codec::Pcmu, 440.0);
    bert.call();
    anna.call();
    // The node learns the address of a phone from its packets.
    talk_until("bert hears anna", &mut [&mut anna, &mut bert], |phones| {
        phones[1].louder(440.0, 1000.0) >= 20.0
    });
    let port = anna.media_target();
    let mut stranger = foreign_source();
    hears_only_partner(&mut bert, &mut stranger, port, &mut anna);
    // The stranger continues to send while the call ends, until the trace reports it.
    let is_reported = AtomicBool::new(false);
    let source = stranger.address();
    let id = record_id(&node);
    let ladder = std::thread::scope(|scope| {
        scope.spawn(|| {
            let start = Instant::now();
            while !is_reported.load(Ordering::Acquire) && start.elapsed() < TIMEOUT {
                stranger.send_tone(port);
                std::thread::sleep(Duration::from_millis(20));
            }
        });
        anna.bye();
        let ladder = until("late packets are in the trace", || {
            let ladder = trace::ladder(&node, &id);
            ladder.contains("media-after-end").then_some(ladder)
        });
        is_reported.store(true, Ordering::Release);
        ladder
    });
    let line = format!("RTP from unknown source {source}: foreign-media");
    assert!(ladder.contains(&line), "{ladder}");
    let line = format!("arrived from {source} after the end: media-after-end");
    assert!(ladder.contains(&line), "{ladder}");
    let record = ended(&node, 1);
    assert_eq!(record["reason"], "caller-hangup");
    assert_eq!(notices(&record), ["foreign-media", "media-after-end"]);
    let number = |name: &str| -> u64 {
        let number = record["media"][name].as_str().expect("a number");
        number.parse().expect("a number")
    };
    let [foreign, after_end] = ["packets_foreign", "packets_after_end"].map(number);
    assert!(foreign >= 50 && after_end > 0, "{record}");
    until("both are counted", || {
        let (_, page) = node.get_as("", "/metrics");
        let page = page.as_str()?;
        let counted = |kind: &str| {
            let name = format!("tandem_rtp_packets_total{{kind=\"{kind}\"}} ");
            page.lines()
                .find_map(|line| line.strip_prefix(&name)?.parse().ok())
        };
        let counted: [Option<u64>; 2] = ["foreign", "after-end"].map(counted);
        (counted == [Some(foreign), Some(after_end)]).then_some(())
    });
    // The port is still unused, and the next caller gets another one.
    let mut cora = Phone::new(node.sip, "cora", "100", Codec::Pcmu, 440.0);
    cora.call();
    assert_ne!(cora.media_target(), port);
    hears_only_partner(&mut bert, &mut stranger, port, &mut cora);
    cora.bye();
    bert.bye();
    node.wait_until_rooms_close();
}
