//! Destinations and accepted sources before the peer's first packet.

use std::net::SocketAddr;
use std::time::Instant;

use super::{Latched, Signalling, SourceLatch, Trust};

fn address(text: &str) -> SocketAddr {
    text.parse().expect("an address")
}

/// A latch whose peer has its media at the host `media`, and its SIP at the host `sip`.
fn latch(media: &str, sip: &str, trust: Trust) -> SourceLatch {
    let mut latch = SourceLatch::new(address(media));
    let host = sip.parse().expect("an address");
    latch.trust(Signalling { host, trust });
    latch
}

/// The number of 1,000 packets that may be sent.
fn count_allowed(latch: &mut SourceLatch) -> usize {
    let send = |_: &i32| {
        let is_sent = latch.destination().is_some();
        latch.count_sent(is_sent.into());
        is_sent
    };
    (0..1000).filter(send).count()
}

/// The last verdict on five packets of a source.
fn last_verdict(latch: &mut SourceLatch, source: &str) -> Latched {
    let now = Instant::now();
    let packets = (1..=5).map(|sequence| latch.judge_at(address(source), sequence, 7, now));
    packets.last().expect("five")
}

#[test]
fn withheld_address_waits_for_the_phone_behind_its_nat() {
    let mut latch = latch("10.0.0.7:4000", "198.51.100.1", Trust::Admitted);
    latch.set_withheld(true);
    for (private, public) in [
        ("10.0.0.7:4000", "198.51.100.1:61000"),
        ("10.0.0.7:4002", "198.51.100.1:61002"),
    ] {
        latch.signal(address(private), Instant::now());
        assert_eq!(latch.destination(), None);
        assert_eq!(last_verdict(&mut latch, public), Latched::Peer);
        assert_eq!(latch.destination(), Some(address(public)));
    }
}

#[test]
fn packets_to_an_address_that_sends_none() {
    let victim = "203.0.113.1:4000";
    let own = "198.51.100.1:4000";
    for (media, trust, wanted, elsewhere) in [
        (victim, Trust::Unconfirmed, 0, 0),
        (own, Trust::Unconfirmed, 0, 0),
        (victim, Trust::Confirmed, 10, 0),
        (own, Trust::Confirmed, 1000, 10),
        (victim, Trust::Admitted, 1000, 1000),
    ] {
        let mut latch = latch(media, "198.51.100.1", trust);
        assert_eq!(latch.awaits_peer(), trust == Trust::Unconfirmed);
        assert_eq!(count_allowed(&mut latch), wanted, "{media} {trust:?}");
        // A new description names another victim.
        latch.signal(address("203.0.113.2:4000"), Instant::now());
        assert_eq!(count_allowed(&mut latch), elsewhere, "{media} {trust:?}");
        // A packet of the peer proves its address.
        let source = "198.51.100.1:5000";
        assert_eq!(last_verdict(&mut latch, source), Latched::Peer);
        assert_eq!(latch.destination(), Some(address(source)));
        assert_eq!(count_allowed(&mut latch), 1000);
    }
}

#[test]
fn sources_before_the_first_packet_of_the_peer() {
    let stranger = "203.0.113.66:4000";
    for (media, sip, source, wanted) in [
        (
            "203.0.113.1:4000",
            "198.51.100.1",
            stranger,
            Latched::Foreign,
        ),
        (
            "198.51.100.1:4000",
            "198.51.100.1",
            stranger,
            Latched::Foreign,
        ),
        (
            "127.0.0.1:4000",
            "127.0.0.9",
            "127.0.0.66:4000",
            Latched::Foreign,
        ),
        (
            "10.0.0.5:4000",
            "10.0.0.1",
            "10.0.0.66:4000",
            Latched::Foreign,
        ),
        // Behind NAT: the media comes from the host of the SIP.
        (
            "192.168.1.5:4000",
            "198.51.100.1",
            "198.51.100.1:999",
            Latched::Peer,
        ),
        // Behind NAT and a SIP proxy: the media comes from an unknown host.
        ("192.168.1.5:4000", "198.51.100.1", stranger, Latched::Peer),
        (
            "192.168.1.5:4000",
            "10.0.0.1",
            "10.0.0.7:4000",
            Latched::Peer,
        ),
        (
            "[fd00::5]:4000",
            "2001:db8::1",
            "[2001:db8::7]:4000",
            Latched::Peer,
        ),
        ("0.0.0.0:4000", "198.51.100.1", stranger, Latched::Peer),
        // Another port of the signalled host, and the signalled address itself.
        (
            "203.0.113.1:4000",
            "198.51.100.1",
            "203.0.113.1:5000",
            Latched::Peer,
        ),
        (
            "203.0.113.1:4000",
            "198.51.100.1",
            "203.0.113.1:4000",
            Latched::Peer,
        ),
    ] {
        let mut latch = latch(media, sip, Trust::Admitted);
        assert_eq!(
            last_verdict(&mut latch, source),
            wanted,
            "{media} {sip} {source}"
        );
        let heard = (wanted == Latched::Peer).then(|| address(source));
        assert_eq!(latch.locked(), heard);
    }
}

#[test]
fn encrypted_media_may_come_from_anywhere() {
    let mut latch = latch("203.0.113.1:4000", "198.51.100.1", Trust::Confirmed);
    latch.set_encrypted(true);
    assert_eq!(last_verdict(&mut latch, "203.0.113.66:4000"), Latched::Peer);
}

#[test]
fn signalling_host_takes_over_lock() {
    let mut latch = latch("192.168.1.5:4000", "198.51.100.1", Trust::Confirmed);
    assert_eq!(last_verdict(&mut latch, "203.0.113.66:4000"), Latched::Peer);
    assert_eq!(last_verdict(&mut latch, "198.51.100.1:999"), Latched::Peer);
    assert_eq!(
        last_verdict(&mut latch, "203.0.113.66:4000"),
        Latched::Foreign
    );
}
