use super::directory::LATCH_TIME;
use super::*;
use crate::DropReason::{self, AfterEnd, ForeignSource};

const SECOND: Duration = Duration::from_secs(1);

struct Port {
    directory: Directory,
    now: Instant,
}

fn at(host: u8, port: u16) -> SocketAddr {
    SocketAddr::from(([192, 0, 2, host], port))
}

impl Port {
    /// Leg 1 has verified the stream 11 from port 10 of host 1.
    fn new() -> Self {
        let mut port = Self {
            directory: Directory::new(2 * SECOND),
            now: Instant::now(),
        };
        assert!(port.call(1, at(1, 10)));
        port.directory.verify(LegId(1), at(1, 10), 11, port.now);
        port
    }

    fn call(&mut self, leg: u64, peer: SocketAddr) -> bool {
        self.now += Duration::from_millis(1);
        self.directory.claim(LegId(leg), peer, peer.ip(), self.now)
    }

    fn find(&mut self, source: SocketAddr, ssrc: u8) -> Result<u64, DropReason> {
        let packet = [0x80, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, ssrc];
        self.directory
            .find_rtp(&packet, source, self.now)
            .map(|leg| leg.0)
    }
}

#[test]
fn stream_is_found_by_source_or_ssrc() {
    let mut port = Port::new();
    assert_eq!(port.find(at(1, 10), 99), Ok(1));
    assert_eq!(port.find(at(2, 50), 11), Ok(1));
    assert_eq!(port.find(at(1, 50), 99), Err(ForeignSource));
}

#[test]
fn ended_stream_reaches_no_other_call() {
    let mut port = Port::new();
    assert!(!port.call(2, at(1, 10)));
    assert!(port.call(2, at(1, 20)));
    port.directory.remove(LegId(1), port.now);
    for _ in 0..5 {
        port.now += SECOND;
        assert_eq!(port.find(at(1, 10), 11), Err(AfterEnd));
        assert!(!port.call(3, at(1, 10)));
    }
    port.now += 2 * SECOND;
    assert!(port.call(3, at(1, 10)));
}

#[test]
fn translated_port_needs_a_new_stream_from_the_peers_host() {
    let mut port = Port::new();
    assert_eq!(port.find(at(1, 40), 44), Err(ForeignSource));
    port.call(2, at(1, 20));
    assert_eq!(port.find(at(1, 40), 44), Err(ForeignSource));
    assert_eq!(port.find(at(9, 50), 22), Err(ForeignSource));
    assert_eq!(port.find(at(1, 50), 22), Ok(2));
    port.now += LATCH_TIME;
    assert_eq!(port.find(at(1, 60), 66), Err(ForeignSource));
}

#[test]
fn flood_of_source_ports_leaves_latching_intact() {
    let mut port = Port::new();
    for number in 0..50_000 {
        assert_eq!(port.find(at(9, number), 99), Err(ForeignSource));
        if number % 2000 == 0 {
            assert_eq!(port.find(at(1, 40), 44), Err(ForeignSource));
        }
    }
    port.call(2, at(1, 20));
    assert_eq!(port.find(at(1, 40), 44), Err(ForeignSource));
    assert_eq!(port.find(at(1, 50), 22), Ok(2));
    assert_eq!(port.find(at(2, 50), 11), Ok(1));
}

#[test]
fn ambiguous_stream_waits_until_other_calls_have_theirs() {
    let mut port = Port::new();
    port.call(2, at(1, 20));
    port.call(3, at(1, 30));
    assert_eq!(port.find(at(1, 50), 22), Err(ForeignSource));
    port.directory.verify(LegId(3), at(1, 30), 33, port.now);
    assert_eq!(port.find(at(1, 50), 22), Ok(2));
}

#[test]
fn ambiguous_stream_may_be_that_of_an_ended_call() {
    let mut port = Port::new();
    port.call(2, at(1, 20));
    port.call(3, at(1, 30));
    assert_eq!(port.find(at(1, 50), 33), Err(ForeignSource));
    port.directory.remove(LegId(3), port.now);
    assert_eq!(port.find(at(1, 50), 33), Err(ForeignSource));
}

#[test]
fn calls_with_one_address_differ_by_ssrc() {
    let mut port = Port::new();
    port.call(2, at(1, 20));
    port.directory.signal(LegId(2), at(1, 10), port.now);
    assert_eq!(
        [11, 22].map(|ssrc| port.find(at(1, 10), ssrc)),
        [Ok(1), Ok(2)]
    );
    port.directory.remove(LegId(1), port.now);
    assert_eq!(
        [11, 22].map(|ssrc| port.find(at(1, 10), ssrc)),
        [Err(AfterEnd), Ok(2)]
    );
}

#[test]
fn naming_the_address_of_another_call_takes_no_stream() {
    let mut port = Port::new();
    port.call(2, at(9, 20));
    port.directory.verify(LegId(2), at(9, 20), 11, port.now);
    port.directory.signal(LegId(2), at(1, 10), port.now);
    assert_eq!(
        [11, 22].map(|ssrc| port.find(at(1, 10), ssrc)),
        [Ok(1), Ok(1)]
    );
}

#[test]
fn report_is_found_by_ssrc_or_port() {
    let port = Port::new();
    let find = |source, ssrc| {
        port.directory
            .find_rtcp(&[0x80, 201, 0, 1, 0, 0, 0, ssrc], source)
    };
    assert_eq!(find(at(1, 77), 11), Some(LegId(1)));
    assert_eq!(find(at(1, 11), 99), Some(LegId(1)));
    assert_eq!(find(at(9, 11), 11), None);
}
