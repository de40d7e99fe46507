//! SRTP, packet times other than 20 ms, and late answers.

use std::net::{SocketAddr, UdpSocket};

use tandem_audio::Prompt;
use tandem_rtp_proto::sdp::{AudioStream, Direction, Encryption, OpusPreferences, Policy, Session};
use tandem_rtp_proto::srtp::{Protector, Seed, SrtpKeys, Suite, Unprotector};
use tandem_rtp_proto::{Codec, opus_ms};
use tandem_test_kit::{TIMEOUT, wait_until};

use crate::support::peer::{ScriptedStream, closed, opened};
use crate::support::{HOST, engine, stream};

fn ends(keys: &SrtpKeys) -> (Protector, Unprotector) {
    (Protector::new(keys), Unprotector::new(keys))
}

/// Negotiates a session. Returns the peer's stream, then the engine's.
fn agreed(suite: Suite, there: SocketAddr, here: SocketAddr) -> (AudioStream, AudioStream) {
    let policy = Policy {
        codecs: vec![Codec::Pcmu],
        encryption: Encryption::Require,
        suites: vec![suite],
        ..Policy::default()
    };
    let mut caller = Session::new(policy.clone(), Seed([1; 32]));
    let mut callee = Session::new(policy, Seed([2; 32]));
    let offer = caller.offer(there).expect("nothing is pending");
    let ours = callee.take_offer(offer.as_bytes()).expect("agreed");
    let answer = callee.answer(here).expect("due");
    (caller.take_answer(answer.as_bytes()).expect("agreed"), ours)
}

#[test]
fn every_srtp_suite_works_and_rejects_replays() {
    let (media, owner, events) = engine(|_| {});
    for (cookie, suite) in (0..).zip(Suite::ALL) {
        let (mut peer, reservation) = ScriptedStream::new(&media);
        let (theirs, ours) = agreed(suite, peer.address(), peer.to);
        peer.ends = Some(ends(&theirs.srtp.expect("keys")));
        let leg = opened(&media, reservation, Some(ours), cookie);
        media.echo(leg);
        media.start(leg);
        let first = peer.send_frame();
        peer.socket.send_to(&first, peer.to).expect("sent");
        let plain = [0x80, 0, 0, 3, 0, 0, 0, 0, 0, 0, 0, 7, 1, 2, 3, 4];
        peer.socket.send_to(&plain, peer.to).expect("sent");
        for _ in 0..8 {
            peer.send_frame();
        }
        while peer.receive().1 != [0x55; 160] {}
        let report = closed(&media, &events, leg, cookie);
        assert_eq!(
            (report.refused, report.packets_in > 0),
            (2, true),
            "{suite:?}"
        );
    }
    owner.shutdown();
}

#[test]
fn late_answer_and_later_updates() {
    let (media, owner, events) = engine(|_| {});
    let (mut peer, reservation) = ScriptedStream::new(&media);
    let leg = opened(&media, reservation, None, 0);
    media.echo(leg);
    media.start_early(leg);
    peer.send_frame();
    let early = stream(Codec::Pcmu, peer.address());
    media.update(leg, early);
    let (first, _) = peer.receive();
    assert_eq!(first.payload_type, 0);
    media.start(leg);
    let mut other = UdpSocket::bind((*HOST, 0)).expect("a socket");
    other.set_read_timeout(Some(TIMEOUT)).expect("a socket");
    media.update(
        leg,
        stream(Codec::Pcma, other.local_addr().expect("an address")),
    );
    std::mem::swap(&mut peer.socket, &mut other);
    let (moved, payload) = peer.receive();
    assert_eq!(
        (moved.payload_type, moved.ssrc, payload.len()),
        (8, first.ssrc, 160)
    );
    let silent = UdpSocket::bind((*HOST, 0)).expect("a socket");
    silent.set_nonblocking(true).expect("a socket");
    let held = AudioStream {
        direction: Direction::Inactive,
        ..stream(Codec::Pcma, silent.local_addr().expect("an address"))
    };
    media.update(leg, held);
    // The packets of another call show that time passes.
    let (mut other, reservation) = ScriptedStream::new(&media);
    let clock = opened(
        &media,
        reservation,
        Some(stream(Codec::Pcmu, other.address())),
        1,
    );
    media.start(clock);
    for _ in 0..5 {
        other.receive();
    }
    media.update(leg, stream(Codec::Pcma, peer.address()));
    while peer.receive().0.sequence == moved.sequence {}
    let nothing = silent
        .recv_from(&mut [0; 200])
        .map_err(|error| error.kind());
    assert_eq!(nothing.err(), Some(std::io::ErrorKind::WouldBlock));
    let report = closed(&media, &events, leg, 0);
    assert!(report.packets_out > 2, "{report:?}");
    owner.shutdown();
}

#[test]
fn packet_time() {
    let (media, owner, _) = engine(|_| {});
    for ptime_ms in [10, 20, 30, 40, 60] {
        let (mut peer, reservation) = ScriptedStream::new(&media);
        let wanted = AudioStream {
            ptime_ms,
            ..stream(Codec::Pcma, peer.address())
        };
        let leg = opened(&media, reservation, Some(wanted), 0);
        media.start(leg);
        let ticks = u32::from(ptime_ms) * 8;
        let (mut before, payload) = peer.receive();
        assert_eq!(payload.len(), ticks as usize);
        for _ in 0..5 {
            let (header, payload) = peer.receive();
            let step = header.timestamp.wrapping_sub(before.timestamp);
            assert_eq!(
                (payload.len(), step),
                (ticks as usize, ticks),
                "{ptime_ms} ms"
            );
            assert_eq!(header.sequence, before.sequence.wrapping_add(1));
            before = header;
        }
        media.close(leg);
    }
    owner.shutdown();
}

#[test]
fn opus_packet_time() {
    let (media, owner, _) = engine(|_| {});
    for ptime_ms in [10, 20, 30, 40, 50, 60] {
        let (mut peer, reservation) = ScriptedStream::new(&media);
        let plain = stream(Codec::Opus, peer.address());
        let wanted = AudioStream {
            ptime_ms,
            opus: OpusPreferences {
                has_short_frames: !u8::is_multiple_of(ptime_ms, 20),
                ..plain.opus
            },
            ..plain
        };
        let leg = opened(&media, reservation, Some(wanted), 0);
        media.play(leg, Prompt::EnterPin);
        media.start(leg);
        let (mut before, payload) = peer.receive();
        let mut ms = opus_ms(&payload).expect("Opus");
        let mut others = 0;
        for _ in 0..20 {
            let (header, payload) = peer.receive();
            let step = header.timestamp.wrapping_sub(before.timestamp);
            assert_eq!(step, u32::from(ms) * 48, "{ptime_ms} ms");
            assert_eq!(header.sequence, before.sequence.wrapping_add(1));
            ms = opus_ms(&payload).expect("Opus");
            assert!(ms <= u16::from(ptime_ms), "{ms} for {ptime_ms}");
            others += u32::from(ms != u16::from(ptime_ms));
            before = header;
        }
        assert!(others <= 1, "{ptime_ms}: where silence begins or ends");
        media.close(leg);
    }
    owner.shutdown();
}

#[test]
fn late_packets_do_not_reach_the_next_call() {
    let (media, owner, events) = engine(|_| {});
    let (mut old, reservation) = ScriptedStream::new(&media);
    let leg = opened(
        &media,
        reservation,
        Some(stream(Codec::Pcmu, old.address())),
        0,
    );
    media.start(leg);
    old.receive();
    closed(&media, &events, leg, 0);
    for _ in 0..20 {
        let (mut peer, reservation) = ScriptedStream::new(&media);
        assert_ne!(peer.to, old.to, "the port is in quarantine");
        let leg = opened(
            &media,
            reservation,
            Some(stream(Codec::Pcmu, peer.address())),
            1,
        );
        media.start(leg);
        // The port may be closed or still open for late packets. Neither affects another call.
        let _ = old.socket.send_to(&[0x80; 172], old.to);
        peer.receive();
        media.close(leg);
    }
    wait_until("all legs are closed", || {
        media
            .counters()
            .legs
            .load(std::sync::atomic::Ordering::Relaxed)
            == 0
    });
    owner.shutdown();
}
