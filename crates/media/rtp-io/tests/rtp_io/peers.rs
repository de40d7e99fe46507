//! Behaviour of peers and networks: DTMF, foreign sources, silence, hold and RTCP.

use std::net::{SocketAddr, UdpSocket};
use std::sync::atomic::Ordering;
use std::time::{Duration, Instant};

use tandem_rtp_io::{MediaEvent, PortRange};
use tandem_rtp_proto::sdp::{AudioStream, Direction};
use tandem_rtp_proto::{Codec, parse_reports, report};
use tandem_test_kit::{RtpPeer, TIMEOUT, media_ports, wait_until};

use crate::support::{self, HOST, ToneLeg, engine, stream, talk};

/// A timeout that a phone on a busy machine does not reach by accident.
const SILENCE: Duration = Duration::from_secs(2);

#[test]
fn digits_are_reported_once_and_foreign_sources_ignored() {
    let (media, owner, events) = engine(|_| {});
    let mut phone = ToneLeg::call(&media, Codec::Pcmu, 440.0, 4);
    for _ in 0..5 {
        let packet = phone.packet();
        phone.send(&packet);
    }
    for (code, timestamp) in [(1, 10_000), (11, 20_000)] {
        for duration in [160_u16, 320, 480, 480, 480] {
            let [high, low] = duration.to_be_bytes();
            let packet = phone.rtp.packet(101, timestamp, &[code, 10, high, low]);
            phone.send(&packet);
        }
    }
    events.wait(|event| *event == (4, MediaEvent::Digit('1')));
    events.wait(|event| *event == (4, MediaEvent::Digit('#')));
    let foreign_socket = UdpSocket::bind((*HOST, 0)).expect("a socket");
    foreign_socket.set_nonblocking(true).expect("a socket");
    for _ in 0..5 {
        let packet = phone.packet();
        foreign_socket
            .send_to(&packet, phone.engine)
            .expect("loopback takes it");
    }
    wait_until("packets of a foreign source are counted", || {
        media.counters().foreign.load(Ordering::Relaxed) == 5
    });
    let before = phone.rtp.packets_received();
    wait_until("the phone still receives packets", || {
        phone.rtp.listen();
        phone.rtp.packets_received() > before + 5
    });
    assert!(
        foreign_socket.recv_from(&mut [0; 1500]).is_err(),
        "nothing is sent to a foreign source"
    );
    assert_eq!(
        events.count(|(_, event)| matches!(event, MediaEvent::Digit(_))),
        2
    );
    owner.shutdown();
}

#[test]
fn peer_behind_nat() {
    let (media, owner, _) = engine(|_| {});
    let mut phone = ToneLeg::call(&media, Codec::Pcmu, 440.0, 4);
    let signalled = phone.rtp.rebind();
    wait_until("the real source receives packets", || {
        let packet = phone.packet();
        phone.send(&packet);
        phone.rtp.listen();
        phone.rtp.packets_received() > 3
    });
    while signalled.recv_from(&mut [0; 1500]).is_ok() {}
    let before = phone.rtp.packets_received();
    wait_until("it keeps receiving packets", || {
        phone.rtp.listen();
        phone.rtp.packets_received() > before + 5
    });
    assert!(
        signalled.recv_from(&mut [0; 1500]).is_err(),
        "nothing is sent to the signalled address"
    );
    owner.shutdown();
}

#[test]
fn update_moves_the_call_to_a_new_address() {
    let (media, owner, _) = engine(|_| {});
    let mut phone = ToneLeg::call(&media, Codec::Pcmu, 440.0, 4);
    talk(std::slice::from_mut(&mut phone), Duration::from_millis(100));
    let old = phone.rtp.rebind();
    media.update(phone.leg, stream(Codec::Pcmu, phone.rtp.address()));
    let before = phone.rtp.packets_received();
    wait_until(
        "the new address receives packets before it has sent any",
        || {
            phone.rtp.listen();
            phone.rtp.packets_received() > before + 3
        },
    );
    while old.recv_from(&mut [0; 1500]).is_ok() {}
    for _ in 0..5 {
        let packet = phone.packet();
        phone.send(&packet);
        old.send_to(&packet, phone.engine)
            .expect("loopback takes it");
    }
    wait_until("the packets of the old address are dropped", || {
        let dropped = &media.counters().dropped;
        dropped.count(tandem_rtp_io::DropReason::UnprovenSource) >= 4
    });
    let before = phone.rtp.packets_received();
    wait_until("the new address still receives packets", || {
        phone.rtp.listen();
        phone.rtp.packets_received() > before + 5
    });
    assert!(
        old.recv_from(&mut [0; 1500]).is_err(),
        "nothing is sent to the old address"
    );
    owner.shutdown();
}

#[test]
fn initial_silence_is_reported() {
    let (media, owner, events) = engine(|config| {
        config.initial_timeout = Duration::from_millis(200);
    });
    let mut phone = ToneLeg::call(&media, Codec::Pcmu, 440.0, 8);
    let silent = (8, MediaEvent::Silent(Duration::from_millis(200)));
    events.wait(|event| *event == silent);
    let before = phone.rtp.packets_received();
    wait_until("some frames later", || {
        phone.rtp.listen();
        phone.rtp.packets_received() > before + 20
    });
    assert_eq!(events.count(|(_, event)| *event == MediaEvent::Returned), 0);
    let packet = phone.packet();
    phone.send(&packet);
    events.wait(|event| *event == (8, MediaEvent::Returned));
    owner.shutdown();
}

#[test]
fn silence_on_hold_is_not_reported() {
    let (media, owner, events) = engine(|config| {
        config.initial_timeout = SILENCE;
        config.media_timeout = SILENCE;
    });
    let mut phones = [
        ToneLeg::call(&media, Codec::Pcmu, 440.0, 1),
        ToneLeg::call(&media, Codec::Pcmu, 440.0, 2),
    ];
    talk(&mut phones, Duration::from_millis(200));
    let mut held = stream(Codec::Pcmu, phones[1].rtp.address());
    // The phone has sent `a=sendonly`: it may play music on hold, but most phones send nothing.
    held.direction = Direction::RecvOnly;
    media.update(phones[1].leg, held);
    let silent_from = Instant::now();
    let last = phones[0].packet();
    phones[0].send(&last);
    events.wait(|event| *event == (1, MediaEvent::Silent(SILENCE)));
    assert!(
        silent_from.elapsed() >= SILENCE - Duration::from_millis(50),
        "{:?}",
        silent_from.elapsed()
    );
    assert_eq!(
        events.count(|event| *event == (2, MediaEvent::Silent(SILENCE))),
        0,
        "silence on hold is not reported"
    );
    phones[1].rtp.listen();
    let before = phones[1].rtp.packets_received();
    let other = phones[0].rtp.packets_received();
    wait_until("some frames later", || {
        phones[0].rtp.listen();
        phones[0].rtp.packets_received() > other + 10
    });
    phones[1].rtp.listen();
    assert_eq!(
        phones[1].rtp.packets_received(),
        before,
        "nothing is sent to a peer on hold"
    );
    owner.shutdown();
}

#[test]
fn rtcp_and_keep_alives_end_silence() {
    let (media, owner, events) = engine(|config| {
        config.initial_timeout = SILENCE;
        config.media_timeout = SILENCE;
    });
    let listeners = [1, 2].map(|cookie| ToneLeg::call(&media, Codec::Pcmu, 440.0, cookie));
    let reports = SocketAddr::new(listeners[0].engine.ip(), listeners[0].engine.port() + 1);
    let start = Instant::now();
    wait_until("twice the timeout", || {
        let report = report(7, None, None, "listener");
        // The RTCP port is closed until a third of the timeout has passed.
        let _ = listeners[0].rtp.socket().send_to(&report, reports);
        listeners[1].send(&[]);
        start.elapsed() > 2 * SILENCE
    });
    let is_silence = |(_, event): &(u64, MediaEvent)| matches!(event, MediaEvent::Silent(_));
    assert_eq!(events.count(is_silence), 0);
    for cookie in [1, 2] {
        events.wait(|event| *event == (cookie, MediaEvent::Silent(SILENCE)));
    }
    owner.shutdown();
}

#[test]
fn comfort_noise_ends_silence() {
    let (media, owner, events) = engine(|config| {
        config.media_timeout = SILENCE;
    });
    let mut phone = ToneLeg::call(&media, Codec::Pcmu, 440.0, 1);
    let packet = phone.packet();
    phone.send(&packet);
    let start = Instant::now();
    wait_until("twice the timeout", || {
        let noise = phone.rtp.packet(13, 0, &[40]);
        phone.send(&noise);
        start.elapsed() > 2 * SILENCE
    });
    assert_eq!(
        events.count(|event| *event == (1, MediaEvent::Silent(SILENCE))),
        0
    );
    events.wait(|event| *event == (1, MediaEvent::Silent(SILENCE)));
    owner.shutdown();
}

#[test]
fn rtcp_report_and_bye() {
    let (media, owner, events) = engine(|_| {});
    let mut phone = ToneLeg::call(&media, Codec::Pcmu, 440.0, 3);
    let rtcp = UdpSocket::bind((*HOST, 0)).expect("a socket");
    rtcp.set_read_timeout(Some(TIMEOUT)).expect("a timeout");
    let mut agreed = stream(Codec::Pcmu, phone.rtp.address());
    agreed.remote_rtcp = rtcp.local_addr().expect("bound");
    media.update(phone.leg, agreed);
    for _ in 0..12 {
        talk(std::slice::from_mut(&mut phone), Duration::from_millis(20));
    }
    let mut buffer = [0; 1500];
    let report = loop {
        let (count, source) = rtcp.recv_from(&mut buffer).expect("a report");
        assert_eq!(source.port(), phone.engine.port() + 1, "from the odd port");
        let (sender, reception) = parse_reports(&buffer[..count], 7);
        if reception.is_some() || sender.is_none() {
            break sender.zip(reception);
        }
    };
    assert!(
        report
            .is_some_and(|(sender, _)| sender.packets > 0 && sender.octets == sender.packets * 160)
    );
    media.close(phone.leg);
    events.wait(|(cookie, event)| *cookie == 3 && matches!(event, MediaEvent::Closed(_)));
    loop {
        let (count, _) = rtcp.recv_from(&mut buffer).expect("a goodbye");
        if packet_types(&buffer[..count]).contains(&BYE) {
            break;
        }
    }
    owner.shutdown();
}

/// RFC 3550 §12.1.
const BYE: u8 = 203;

/// The packet types of a compound packet (RFC 3550 §6.4.1). Each packet contains its length in 32-bit words minus one.
fn packet_types(mut compound: &[u8]) -> Vec<u8> {
    let mut types = Vec::new();
    while let [_, kind, high, low, ..] = *compound {
        types.push(kind);
        let words = usize::from(u16::from_be_bytes([high, low])) + 1;
        compound = compound.get(4 * words..).expect("whole packets");
    }
    types
}

#[test]
fn packets_after_the_end_are_counted() {
    let (media, owner, events) = engine(|config| {
        config.quarantine = Duration::from_secs(2);
    });
    let mut phone = ToneLeg::call(&media, Codec::Pcmu, 440.0, 4);
    talk(std::slice::from_mut(&mut phone), Duration::from_millis(100));
    media.close(phone.leg);
    events.wait(|(_, event)| matches!(event, MediaEvent::Closed(_)));
    let is_late = |(_, event): &(u64, MediaEvent)| matches!(event, MediaEvent::AfterEnd { .. });
    wait_until("late packets are reported", || {
        let packet = phone.packet();
        // Once the port is closed, the kernel returns an error.
        let _ = phone.rtp.socket().send_to(&packet, phone.engine);
        events.count(is_late) > 0
    });
    let event = events.wait(is_late);
    let source = phone.rtp.address();
    let MediaEvent::AfterEnd {
        source: from,
        packets,
    } = event.1
    else {
        unreachable!("not AfterEnd");
    };
    assert_eq!((event.0, from), (4, source));
    let counted = media.counters().after_end.load(Ordering::Relaxed);
    assert!(packets > 0 && counted == packets, "{packets}, {counted}");
    owner.shutdown();
}

#[test]
fn former_peer_does_not_reach_the_next_call_on_its_port() {
    let (media, owner, events) = engine(|config| {
        config.ports = PortRange(media_ports(2));
        config.quarantine = Duration::from_secs(3600)
    });
    let mut former = ToneLeg::call(&media, Codec::Pcmu, 440.0, 1);
    support::peer::closed(&media, &events, former.leg, 1);
    let mut port = None;
    wait_until("the only port is free again", || {
        port = media.reserve(*HOST, *HOST).ok();
        port.is_some()
    });
    // The same host, from which any other port could lock.
    let stream = stream(Codec::Pcmu, (*HOST, 9).into());
    let leg = support::peer::opened(&media, port.expect("a port"), Some(stream), 2);
    media.start(leg);
    talk(
        std::slice::from_mut(&mut former),
        Duration::from_millis(100),
    );
    wait_until("all packets are dropped", || {
        media
            .counters()
            .dropped
            .count(tandem_rtp_io::DropReason::AfterEnd)
            == 5
    });
    assert_eq!(support::peer::closed(&media, &events, leg, 2).packets_in, 0);
    owner.shutdown();
}

#[test]
fn shared_port_keeps_rooms_apart_across_shards() {
    let shared = *media_ports(2).start();
    let (media, owner, events) = engine(|config| {
        config.shared_port = Some(shared);
        config.shards = 2;
    });
    let tones = [440.0, 700.0, 1100.0, 1700.0];
    let mut phones = [0, 1, 2, 3].map(|n| ToneLeg::call(&media, Codec::Pcmu, tones[n], n as u64));
    for (phone, mix) in phones.iter().zip([0, 0, 1, 1]) {
        assert_eq!(phone.engine.port(), shared);
        media.join(phone.leg, tandem_rtp_io::MixId(mix));
    }
    support::talk_until("each phone hears only its partner", &mut phones, |phones| {
        (0..4).all(|n| {
            [0, 2, 3]
                .iter()
                .all(|other| phones[n].rtp.louder(tones[n ^ 1], tones[n ^ other]) > 20.0)
        })
    });
    events.wait(|(_, event)| matches!(event, MediaEvent::Report(_)));
    let claimed = phones[0].rtp.address();
    for peer in [claimed, SocketAddr::from(([192, 168, 1, 2], 4000))] {
        let port = media.reserve_for(*HOST, *HOST, Some(&stream(Codec::Pcmu, peer)), *HOST);
        assert_ne!(port.expect("a port").address().port(), shared, "{peer}");
    }
    owner.shutdown();
}

#[test]
fn shared_port_follows_a_nat_and_sends_reports() {
    let shared = *media_ports(2).start();
    let (media, owner, events) = engine(|config| config.shared_port = Some(shared));
    let signalled = SocketAddr::new(*HOST, 8);
    let rtcp = UdpSocket::bind((*HOST, 0)).expect("a socket");
    let rtp = RtpPeer::bind(*HOST, Codec::Pcmu, 440.0);
    let mut phone = ToneLeg::call_from(&media, rtp, 1, signalled);
    let remote_rtcp = rtcp.local_addr().expect("bound");
    media.update(
        phone.leg,
        AudioStream {
            remote_rtcp,
            ..stream(Codec::Pcmu, signalled)
        },
    );
    for _ in 0..2 {
        phone.rtp.rebind();
        let latched = MediaEvent::Latched(phone.rtp.address());
        wait_until("the new source locks", || {
            let packet = phone.packet();
            phone.send(&packet);
            events.count(|(_, event)| *event == latched) > 0
        });
    }
    rtcp.set_read_timeout(Some(TIMEOUT)).expect("a socket");
    let (_, source) = rtcp.recv_from(&mut [0; 1500]).expect("a report");
    assert_eq!(source.port(), shared + 1);
    owner.shutdown();
}
