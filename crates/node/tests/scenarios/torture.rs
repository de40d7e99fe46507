//! Thousands of odd, broken and altered messages: the node runs on with stable memory, and calls are not affected.

use std::net::UdpSocket;
use std::path::Path;
use std::time::Duration;

use bytes::Bytes;
use rand::rngs::StdRng;
use rand::{Rng as _, SeedableRng as _};
use serde_json::json;
use tandem_rtp_proto::Codec;
use tandem_sip_proto::{HeaderName, Limits, Message};
use tandem_test_kit::{Phone, talk, talk_until, until};

use crate::support::{Node, reserve_rtp_ports, write_node_config};

/// Altered INVITEs per round.
const ROUND: usize = 2_000;
/// Messages sent every 20 ms.
const AT_ONCE: usize = 10;
/// Memory is stable when a round adds less than this, in kB.
const GROWTH_KB: usize = 4 << 10;
/// A leak adds memory in every round. Tables and the allocator add some in single rounds.
const MAX_ROUNDS: usize = 5;

/// Two phones that talk all the time.
pub(crate) struct Talkers(pub(crate) [Phone; 2]);

impl Talkers {
    pub(crate) fn send_audio(&mut self, time: Duration) {
        let [anna, bert] = &mut self.0;
        talk(&mut [anna, bert], time);
    }

    /// Checks that neither phone was hung up, and that they hear each other.
    pub(crate) fn assert_undisturbed(&mut self) {
        let [anna, bert] = &mut self.0;
        talk_until("they hear each other", &mut [anna, bert], |phones| {
            phones[0].louder(1000.0, 440.0) >= 20.0 && phones[1].louder(440.0, 1000.0) >= 20.0
        });
        for phone in &self.0 {
            let request = phone.received(Message::is_request);
            assert!(request.is_none(), "{request:?}");
        }
    }
}

/// Starts a node that keeps few ended calls, with a room for each called number.
fn node(folder: &Path) -> Node {
    let bounds = "[limits]\nended_calls = 100\n[capture]\ncalls = 100\n";
    reserve_rtp_ports(folder, 8_000);
    let file = write_node_config(folder, "", bounds);
    let node = Node::serve(&file);
    let rule = json!({"dispatch_rule": {"rule": {"dispatchRuleCallee": {"roomPrefix": "n-", "randomize": false}}}});
    node.sip_api("CreateSIPDispatchRule", &rule);
    node
}

fn invite(own: &str, node: &str, number: usize) -> Vec<u8> {
    let body = "v=0\r\no=- 1 1 IN IP4 127.0.0.1\r\ns=-\r\nc=IN IP4 127.0.0.1\r\nt=0 0\r\nm=audio 9 RTP/AVP 0 8 101\r\n\
                a=rtpmap:0 PCMU/8000\r\na=rtpmap:8 PCMA/8000\r\na=rtpmap:101 telephone-event/8000\r\na=fmtp:101 0-16\r\na=sendrecv\r\n";
    format!(
        "INVITE sip:s{number}@{node} SIP/2.0\r\nVia: SIP/2.0/UDP {own};branch=z9hG4bKs{number};rport\r\nMax-Forwards: 70\r\n\
         From: \"A \\\" b\" <sip:storm@{own};x=%41>;tag=s{number}\r\nTo: <sip:s{number}@{node}>\r\nCall-ID: storm-{number}@a\r\n\
         CSeq: 1 INVITE\r\nContact: <sip:storm@{own}>\r\nRecord-Route: <sip:{own};lr>\r\nSupported: timer, 100rel\r\n\
         Session-Expires: 1800;refresher=uac\r\nContent-Type: application/sdp\r\nContent-Length: {}\r\n\r\n{body}",
        body.len()
    )
    .into_bytes()
}

/// Makes one to four alterations: octets changed, inserted or removed, lines repeated or swapped, huge numbers, a cut
/// end.
fn alter(text: &mut Vec<u8>, dice: &mut StdRng) {
    const ODD: &[u8] = b"\0\r\n\t ;,<>\"\\%@:=/?&[]{}\xff\xc3\x80";
    for _ in 0..dice.random_range(1..=4) {
        let at = dice.random_range(0..text.len());
        let odd = ODD[dice.random_range(0..ODD.len())];
        match dice.random_range(0..8) {
            0 => text[at] = odd,
            1 => text[at] = dice.random(),
            2 => text.insert(at, odd),
            3 => drop(text.drain(at..(at + dice.random_range(1..20)).min(text.len()))),
            4 => text.truncate(at.max(1)),
            5 => drop(text.splice(at..at, [b'9'; 40])),
            kind => {
                let mut lines: Vec<&[u8]> = text.split_inclusive(|octet| *octet == b'\n').collect();
                let (one, other) = (
                    dice.random_range(0..lines.len()),
                    dice.random_range(0..lines.len()),
                );
                match kind {
                    6 => lines.swap(one, other),
                    _ => lines.extend(vec![lines[one]; 50]),
                }
                *text = lines.concat();
                // This still fits in one datagram.
                text.truncate(60_000);
            }
        }
    }
}

/// Hangs up the answered calls.
fn end(socket: &UdpSocket, own: &str, node: &str) {
    let mut space = [0; 8192];
    while let Ok(count) = socket.recv(&mut space) {
        let octets = Bytes::copy_from_slice(&space[..count]);
        let message = Message::parse(octets, &Limits::default()).expect("the node speaks SIP");
        let field = |name: HeaderName| {
            String::from_utf8_lossy(message.header(name).unwrap_or_default()).into_owned()
        };
        if message.status() != 200 {
            continue;
        }
        let bye = format!(
            "BYE sip:x@{node} SIP/2.0\r\nVia: SIP/2.0/UDP {own};branch=z9hG4bKb{};rport\r\nMax-Forwards: 70\r\nFrom: {}\r\n\
             To: {}\r\nCall-ID: {}\r\nCSeq: 4000000000 BYE\r\nContent-Length: 0\r\n\r\n",
            field(HeaderName::To).len() + count,
            field(HeaderName::From),
            field(HeaderName::To),
            field(HeaderName::CallId),
        );
        socket.send(bye.as_bytes()).expect("loopback takes it");
    }
}

fn memory_kb(node: &Node) -> usize {
    let status = std::fs::read_to_string(format!("/proc/{}/status", node.pid())).expect("Linux");
    let line = status.lines().find_map(|line| line.strip_prefix("VmRSS:"));
    let number = line.and_then(|line| line.split_whitespace().next());
    number
        .and_then(|number| number.parse().ok())
        .expect("a number")
}

#[test]
fn malformed_messages_during_calls() {
    let data = tempfile::tempdir().expect("a folder");
    let node = node(data.path());
    let target = node.listener("UDP", true);
    let mut talkers = Talkers(
        [("anna", 440.0), ("bert", 1000.0)]
            .map(|(name, tone)| Phone::new(target, name, "100", Codec::Pcmu, tone)),
    );
    talkers.0.iter_mut().for_each(Phone::call);
    let socket = UdpSocket::bind("127.0.0.1:0").expect("a socket");
    socket.connect(target).expect("loopback");
    socket.set_nonblocking(true).expect("a socket");
    let (own, to) = (
        socket.local_addr().expect("bound").to_string(),
        target.to_string(),
    );

    // The torture messages of RFC 4475.
    let folder = Path::new(env!("CARGO_MANIFEST_DIR")).join("../sip/sip-proto/tests/torture");
    let files = std::fs::read_dir(folder)
        .expect("the corpus")
        .map(|file| file.expect("an entry").path());
    let messages = files.filter(|file| file.extension().is_some_and(|end| end == "dat"));
    let mut count = 0;
    for file in messages {
        socket
            .send(&std::fs::read(file).expect("a message"))
            .expect("loopback takes it");
        talkers.send_audio(Duration::from_millis(20));
        end(&socket, &own, &to);
        count += 1;
    }
    assert_eq!(count, 49);
    talkers.assert_undisturbed();

    let mut dice = StdRng::seed_from_u64(4475);
    let mut after = Vec::new();
    let is_stable =
        |after: &[usize]| matches!(after, [.., before, last] if *last < before + GROWTH_KB);
    for round in 0..MAX_ROUNDS {
        for number in (0..ROUND).map(|number| round * ROUND + number) {
            let mut text = invite(&own, &to, number);
            alter(&mut text, &mut dice);
            socket.send(&text).expect("loopback takes it");
            if number % AT_ONCE == 0 {
                talkers.send_audio(Duration::from_millis(20));
                end(&socket, &own, &to);
            }
        }
        talkers.assert_undisturbed();
        // The BYE may not fit an altered call. Without an ACK, the node then ends the call by itself.
        until("only the two are left", || {
            talkers.send_audio(Duration::from_secs(1));
            end(&socket, &own, &to);
            let rooms = node.rooms();
            (rooms.len() == 1 && rooms[0]["num_participants"] == 2).then_some(())
        });
        after.push(memory_kb(&node));
        if is_stable(&after) {
            break;
        }
    }
    println!("kB after each round: {after:?}");
    assert!(is_stable(&after), "{after:?} kB");
    talkers.assert_undisturbed();
    for phone in &talkers.0 {
        phone.bye();
    }
    node.wait_until_rooms_close();
}
