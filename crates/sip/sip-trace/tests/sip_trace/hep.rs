//! Messages are decoded as the specification of HEP version 3 describes.

#![expect(
    clippy::disallowed_methods,
    reason = "the test compares with the wall clock"
)]

use std::collections::BTreeMap;
use std::net::{IpAddr, SocketAddr, UdpSocket};
use std::time::{Duration, Instant, SystemTime};

use bytes::Bytes;
use tandem_model::ProjectId;
use tandem_sip_proto::{Flow, Transport};
use tandem_sip_trace::{Bounds, Capture, HEP_QUEUE, HepConfig, HepOwner, QualityReport};

/// The chunks of a packet by type. All must be of the generic vendor.
fn chunks(packet: &[u8]) -> BTreeMap<u16, Vec<u8>> {
    let number = |octets: &[u8]| u16::from_be_bytes([octets[0], octets[1]]);
    assert_eq!(&packet[..4], b"HEP3");
    assert_eq!(usize::from(number(&packet[4..])), packet.len());
    let mut rest = &packet[6..];
    let mut chunks = BTreeMap::new();
    while !rest.is_empty() {
        assert_eq!(number(rest), 0, "the generic vendor");
        let kind = number(&rest[2..]);
        let length = usize::from(number(&rest[4..]));
        assert!(chunks.insert(kind, rest[6..length].to_vec()).is_none());
        rest = &rest[length..];
    }
    chunks
}

fn message(call_id: &str) -> Bytes {
    let text = format!(
        "BYE sip:x SIP/2.0\r\nCall-ID: {call_id}\r\nAuthorization: Digest response=\"ab\"\r\n\r\n"
    );
    text.into()
}

fn start(address: SocketAddr) -> (Capture, HepOwner) {
    let config = HepConfig {
        address: address.into(),
        capture_id: 2001,
        password: Some("pw".to_owned()),
    };
    HepOwner::start(Bounds::default(), config).expect("starts")
}

#[test]
fn messages_at_the_collector() {
    let collector = UdpSocket::bind("127.0.0.1:0").expect("a socket");
    collector
        .set_read_timeout(Some(Duration::from_secs(60)))
        .expect("a socket");
    let (capture, owner) = start(collector.local_addr().expect("bound"));
    let mut buffer = vec![0; 65_536];
    for (transport, local, peer, family, protocol) in [
        (Transport::Udp, "192.0.2.1:5060", "198.51.100.7:5070", 2, 17),
        (
            Transport::Tcp,
            "[2001:db8::1]:5060",
            "[2001:db8::7]:40000",
            10,
            6,
        ),
        (Transport::Tls, "192.0.2.1:5061", "198.51.100.7:5071", 2, 6),
    ] {
        let address = |text: &str| text.parse::<SocketAddr>().expect("an address");
        let flow = Flow::new(transport, address(local), address(peer));
        let before = SystemTime::now();
        capture.sent(&message("call-1"), flow, Instant::now());
        let (length, _) = collector.recv_from(&mut buffer).expect("a packet");
        let chunks = chunks(&buffer[..length]);
        assert_eq!((&chunks[&1], &chunks[&2]), (&vec![family], &vec![protocol]));
        let octets = |ip: IpAddr| match ip {
            IpAddr::V4(ip) => ip.octets().to_vec(),
            IpAddr::V6(ip) => ip.octets().to_vec(),
        };
        let kinds = if flow.local.is_ipv4() { [3, 4] } else { [5, 6] };
        assert_eq!(chunks[&kinds[0]], octets(flow.local.ip()));
        assert_eq!(chunks[&kinds[1]], octets(flow.peer.ip()));
        assert_eq!(chunks[&7], flow.local.port().to_be_bytes());
        assert_eq!(chunks[&8], flow.peer.port().to_be_bytes());
        let number = |kind: u16| {
            let octets = chunks[&kind].clone().try_into().expect("four octets");
            u32::from_be_bytes(octets)
        };
        let at = Duration::from_secs(number(9).into()) + Duration::from_micros(number(10).into());
        let at = SystemTime::UNIX_EPOCH + at;
        let slack = Duration::from_secs(1);
        assert!(
            before - slack < at && at < SystemTime::now() + slack,
            "{at:?}"
        );
        assert_eq!((&chunks[&11], number(12)), (&vec![1], 2001));
        assert_eq!(
            (&chunks[&14][..], &chunks[&17][..]),
            (&b"pw"[..], &b"call-1"[..])
        );
        let text = String::from_utf8_lossy(&chunks[&15]);
        assert!(text.contains("response=\"xx\""), "{text}");
        assert_eq!(text.len(), message("call-1").len());
    }
    assert_eq!(capture.counters().hep_dropped, 0);
    owner.shutdown();
}

#[test]
fn withheld_messages_are_not_sent() {
    let collector = UdpSocket::bind("127.0.0.1:0").expect("a socket");
    collector
        .set_read_timeout(Some(Duration::from_secs(60)))
        .expect("a socket");
    let (capture, owner) = start(collector.local_addr().expect("bound"));
    let flow = Flow::new(
        Transport::Udp,
        ([127, 0, 0, 1], 5060).into(),
        ([127, 0, 0, 1], 5061).into(),
    );
    // No message is due before the shutdown, however slow this test runs.
    let at = Instant::now() + Duration::from_secs(600);
    capture.begin(b"live", ProjectId::DEFAULT);
    for call_id in ["refused", "live"] {
        capture.sent(&message(call_id), flow, at);
        capture.withhold(call_id.as_bytes());
        capture.sent(&message(call_id), flow, at);
    }
    capture.withhold(b"admitted");
    capture.begin(b"admitted", ProjectId::DEFAULT);
    capture.sent(&message("admitted"), flow, at);
    owner.shutdown();

    let mut buffer = vec![0; 65_536];
    for expected in ["live", "live", "admitted"] {
        let length = collector.recv(&mut buffer).expect("a packet");
        assert_eq!(chunks(&buffer[..length])[&17], expected.as_bytes());
    }
    assert_eq!(capture.counters().hep_dropped, 0);
}

#[test]
fn unsent_messages_are_counted() {
    // Nothing can be sent to port 0.
    let (capture, owner) = start(([127, 0, 0, 1], 0).into());
    let flow = Flow::new(
        Transport::Udp,
        ([127, 0, 0, 1], 5060).into(),
        ([127, 0, 0, 1], 5061).into(),
    );
    let many = HEP_QUEUE + 100;
    for _ in 0..many {
        capture.sent(&message("a"), flow, Instant::now());
    }
    owner.shutdown();
    assert_eq!(capture.counters().hep_dropped, many as u64);
}

#[test]
fn conversation_and_quality() {
    let collector = UdpSocket::bind("127.0.0.1:0").expect("a socket");
    collector
        .set_read_timeout(Some(Duration::from_secs(60)))
        .expect("a socket");
    let (capture, owner) = start(collector.local_addr().expect("bound"));
    let local = SocketAddr::from(([192, 0, 2, 1], 5060));
    let peer = SocketAddr::from(([198, 51, 100, 7], 5060));
    let report = QualityReport {
        receiver: local,
        sender: peer,
        expected: 200,
        lost: 50,
        jitter: Duration::from_millis(5),
        clock: 8_000,
        packets_sent: 190,
        octets_sent: 30_400,
    };
    capture.correlate(b"callee", b"caller");
    capture.end(b"callee");
    let flow = Flow::new(Transport::Udp, local, peer);
    capture.sent(&message("callee"), flow, Instant::now());
    capture.report_quality(b"callee", report, Instant::now());
    owner.shutdown();
    let mut buffer = vec![0; 65_536];
    let [bye, quality] = [(); 2].map(|()| {
        let length = collector.recv(&mut buffer).expect("a packet");
        chunks(&buffer[..length])
    });
    assert_eq!((&*bye[&0x0b], &*bye[&0x11]), (&[1][..], &b"caller"[..]));
    assert_eq!(
        (&*quality[&0x0b], &*quality[&0x11]),
        (&[5][..], &b"callee"[..])
    );
    let json = String::from_utf8_lossy(&quality[&0x0f]);
    let block = r#""fraction_lost":64,"packets_lost":50,"highest_seq_no":200,"ia_jitter":40,"#;
    assert!(json.contains(block), "{json}");
}
