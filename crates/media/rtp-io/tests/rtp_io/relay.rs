//! A caller on one node and the room on another.

use std::net::{SocketAddr, UdpSocket};
use std::sync::Arc;
use std::sync::atomic::Ordering;
use std::time::{Duration, Instant};

use tandem_audio::tone::Sine;
use tandem_audio::{EDGE_FRAME, Encoder, Signal, SignalTone};
use tandem_rtp_io::{
    LegConfig, LegId, Media, MediaEvent, MediaOwner, MixId, NoSession, Relay, RelayConfig,
    RelayKeys, RelayOwner, RelaySession, Toward,
};
use tandem_rtp_proto::sdp::{AudioStream, OpusPreferences};
use tandem_rtp_proto::{Codec, OpusFrames, opus_ms};
use tandem_test_kit::{TIMEOUT, wait_until};

use crate::support::peer::{ScriptedStream, opened};
use crate::support::{
    Events, HOST, ToneLeg, announce_silence, engine, stream, talk, talk_until, wait_for_packets,
};

const KEYS: RelayKeys = RelayKeys {
    up: [1; 16],
    down: [2; 16],
};

struct Node {
    media: Media,
    owner: MediaOwner,
    events: Arc<Events>,
    relay: Relay,
    reader: RelayOwner,
}

impl Node {
    fn start(shards: usize) -> Self {
        let (media, owner, events) = engine(|config| config.shards = shards);
        let config = RelayConfig {
            listen: SocketAddr::new(*HOST, 0),
            announced: None,
        };
        let (relay, reader) = Relay::start(config, media.clone()).expect("a port");
        Self {
            media,
            owner,
            events,
            relay,
            reader,
        }
    }

    fn stop(self) {
        self.owner.shutdown();
        self.reader.shutdown();
        assert_eq!(self.relay.sessions(), 0);
    }
}

/// Relays a leg of one node to a mix on another. Returns the leg on the other node.
fn relay(id: u64, phone: &ToneLeg, gateway: &Node, host: &Node, mix: MixId) -> LegId {
    attach(id, (phone.rtp.codec(), phone.leg), gateway, host, mix)
}

fn attach(id: u64, (codec, leg): (Codec, LegId), gateway: &Node, host: &Node, mix: MixId) -> LegId {
    let session = |peer: &Node| RelaySession {
        id,
        keys: KEYS,
        peer: peer.relay.address(),
    };
    let events = host.events.clone();
    let there = host
        .relay
        .open(&session(gateway), codec, id, events)
        .expect("a session");
    host.media.join(there, mix);
    gateway
        .relay
        .attach(leg, &session(host))
        .expect("a session");
    there
}

#[test]
fn callers_on_different_nodes_hear_each_other() {
    for codecs in [[Codec::Pcmu, Codec::Pcmu], [Codec::Pcma, Codec::G722]] {
        let host = Node::start(1);
        let gateway = Node::start(1);
        let mut phones = [
            ToneLeg::call(&host.media, codecs[0], 440.0, 1),
            ToneLeg::call(&gateway.media, codecs[1], 1000.0, 2),
        ];
        host.media.join(phones[0].leg, MixId(5));
        relay(77, &phones[1], &gateway, &host, MixId(5));
        talk_until(
            &format!("{codecs:?} hear each other"),
            &mut phones,
            |phones| {
                phones[0].rtp.louder(1000.0, 440.0) > 20.0
                    && phones[1].rtp.louder(440.0, 1000.0) > 20.0
            },
        );
        wait_until("the engine sends a packet for each frame", || {
            phones[1].rtp.listen();
            phones[1].rtp.packets_received() >= 85
        });
        gateway.stop();
        host.stop();
    }
}

#[test]
fn room_on_another_node_hears_the_signal_of_a_ringing_callee() {
    let host = Node::start(1);
    let gateway = Node::start(1);
    let mut phones = [ToneLeg::call(&host.media, Codec::Pcmu, 1000.0, 1)];
    host.media.join(phones[0].leg, MixId(5));
    let reservation = gateway.media.reserve(*HOST, *HOST).expect("a port");
    let config = LegConfig {
        stream: None,
        signalling: tandem_rtp_proto::Signalling::admitted(*HOST),
        media_timeout: None,
        detects_dtmf: Some(false),
        drops_audio_during_dtmf: false,
        cookie: 2,
    };
    let callee = gateway.media.open(reservation, config);
    attach(78, (Codec::Pcmu, callee), &gateway, &host, MixId(5));
    gateway
        .media
        .signal(callee, Toward::Room, Some(Signal::Dial));
    talk_until("the room hears the signal", &mut phones, |phones| {
        phones[0].rtp.louder(425.0, 1000.0) > 20.0
    });
    gateway.stop();
    host.stop();
}

/// Encodes a tone in payloads of `ms` milliseconds.
struct Packetizer {
    encoder: Encoder,
    sine: Sine,
    octets: Vec<u8>,
    frames: OpusFrames,
    codec: Codec,
    ms: u8,
}

impl Packetizer {
    fn new(codec: Codec, ms: u8, opus: OpusPreferences) -> Self {
        let (encoder, rate) = match codec {
            Codec::Opus => (Encoder::opus(opus), 48_000),
            Codec::G722 | Codec::Pcmu | Codec::Pcma => (Encoder::new(codec), codec.sample_rate()),
        };
        Self {
            encoder,
            sine: Sine::new(1000.0, rate, 8000),
            octets: Vec::new(),
            frames: OpusFrames::default(),
            codec,
            ms,
        }
    }

    fn packet(&mut self) -> Vec<u8> {
        let whole = usize::from(self.ms) * 8;
        while self.frames.ms() < self.ms.into() && self.octets.len() < whole {
            let mut samples = [0; EDGE_FRAME];
            let said = &mut samples[..self.codec.frame_samples()];
            self.sine.fill(said);
            let mut space = [0; Codec::FRAME_OCTETS];
            let length = self.encoder.encode(said, &mut space);
            match self.codec {
                Codec::Opus => assert!(self.frames.add(&space[..length])),
                Codec::G722 | Codec::Pcmu | Codec::Pcma => self.octets.extend(&space[..length]),
            }
        }
        if self.codec != Codec::Opus {
            return self.octets.drain(..whole).collect();
        }
        let mut space = [0; 1000];
        let (length, _) = self.frames.take(self.ms.into(), &mut space).expect("room");
        space[..length].to_vec()
    }
}

#[test]
fn relayed_packets_of_10_to_60_ms() {
    let host = Node::start(1);
    let gateway = Node::start(1);
    let opus = [10, 20, 30, 40, 50, 60].map(|ms| (Codec::Opus, ms));
    let others = [(Codec::Pcmu, 60), (Codec::G722, 30)];
    for (id, (codec, ms)) in (100..).zip(opus.into_iter().chain(others)) {
        let what = format!("{codec:?} in packets of {ms} ms");
        let mut phone = ToneLeg::call(&host.media, Codec::Pcmu, 440.0, id);
        host.media.join(phone.leg, MixId(id));
        let (mut peer, reservation) = ScriptedStream::new(&gateway.media);
        let plain = stream(codec, peer.address());
        let wanted = AudioStream {
            ptime_ms: ms,
            opus: OpusPreferences {
                has_short_frames: !ms.is_multiple_of(20),
                ..plain.opus
            },
            ..plain
        };
        let leg = opened(&gateway.media, reservation, Some(wanted), id + 50);
        gateway.media.start(leg);
        attach(id, (codec, leg), &gateway, &host, MixId(id));
        let mut caller = Packetizer::new(codec, ms, wanted.opus);
        let mut next = Instant::now();
        let mut sent = Duration::ZERO;
        wait_until(&format!("{what} are heard"), || {
            while Instant::now() >= next {
                let ticks = u32::from(codec.frame_ticks()) * u32::from(ms) / 20;
                peer.header.payload_type = codec.payload_type();
                peer.send(&caller.packet(), ticks);
                next += Duration::from_millis(ms.into());
                sent += Duration::from_millis(ms.into());
            }
            phone.rtp.listen();
            phone.rtp.keep_last_heard(4000);
            sent >= Duration::from_secs(1) && phone.rtp.louder(1000.0, 440.0) > 20.0
        });
        let length = |payload: &[u8]| match codec {
            Codec::Opus => opus_ms(payload).expect("Opus"),
            Codec::G722 | Codec::Pcmu | Codec::Pcma => {
                u16::try_from(payload.len() / 8).expect("short")
            }
        };
        let mut before = peer.receive();
        while length(&before.1) != u16::from(ms) {
            before = peer.receive();
        }
        for _ in 0..8 {
            let (header, payload) = peer.receive();
            let passed = u32::from(codec.frame_ticks()) * u32::from(length(&before.1)) / 20;
            let step = header.timestamp.wrapping_sub(before.0.timestamp);
            assert_eq!(step, passed, "{what}");
            assert_eq!(length(&payload), u16::from(ms), "{what}");
            before = (header, payload);
        }
        host.media.close(phone.leg);
        gateway.media.close(leg);
    }
    gateway.stop();
    host.stop();
}

#[test]
fn relayed_comfort_noise_is_not_counted_as_loss() {
    for codecs in [[Codec::Pcmu, Codec::Pcma], [Codec::Pcma, Codec::G722]] {
        let host = Node::start(1);
        let gateway = Node::start(1);
        let mut phones = [
            ToneLeg::call(&gateway.media, codecs[0], 440.0, 1),
            ToneLeg::call(&host.media, codecs[1], 1000.0, 2),
        ];
        host.media.join(phones[1].leg, MixId(5));
        let leg = relay(77, &phones[0], &gateway, &host, MixId(5));
        announce_silence(&mut phones);
        let said = phones[0].packets_sent();
        wait_for_packets(&gateway.media, said);
        // Includes keep-alives, if the silence lasted long because the machine was busy.
        wait_until("all packets have arrived", || {
            host.relay.counters().opened.load(Ordering::Relaxed) >= said
        });
        host.media.close(leg);
        let (_, closed) = host
            .events
            .wait(|(cookie, event)| *cookie == 77 && matches!(event, MediaEvent::Closed(_)));
        let MediaEvent::Closed(report) = closed else {
            panic!("not a report")
        };
        assert_eq!(report.lost, 0, "{report:?}");
        assert!(report.packets_in <= said, "{report:?}");
        gateway.stop();
        host.stop();
    }
}

#[test]
fn noise_suppression_of_a_relayed_caller() {
    let host = Node::start(1);
    let gateway = Node::start(1);
    let mut phones = [
        ToneLeg::call(&gateway.media, Codec::G722, 440.0, 11),
        ToneLeg::call(&host.media, Codec::G722, 1000.0, 21),
    ];
    host.media.join(phones[1].leg, MixId(1));
    let leg = relay(1, &phones[0], &gateway, &host, MixId(1));
    phones[0].noise = Some(1);
    talk_until("the noise is heard", &mut phones, |phones| {
        phones[1].rtp.level_below_max() <= 32
    });
    host.media.suppress_noise(leg);
    talk_until("the noise has been removed", &mut phones, |phones| {
        phones[1].rtp.level_below_max() >= 38
    });
    gateway.stop();
    host.stop();
}

#[test]
fn gateway_detects_dtmf_of_a_relayed_caller() {
    let gateway = Node::start(1);
    let (mut peer, reservation) = ScriptedStream::new(&gateway.media);
    let config = LegConfig {
        stream: Some(stream(Codec::Pcmu, peer.address())),
        signalling: tandem_rtp_proto::Signalling::admitted([192, 0, 2, 1].into()),
        media_timeout: None,
        detects_dtmf: Some(true),
        drops_audio_during_dtmf: false,
        cookie: 3,
    };
    let leg = gateway.media.open(reservation, config);
    gateway.media.start(leg);
    // A socket stands in for the room's node.
    let host = UdpSocket::bind((*HOST, 0)).expect("a socket");
    host.set_read_timeout(Some(TIMEOUT)).expect("a socket");
    let session = RelaySession {
        id: 1,
        keys: KEYS,
        peer: host.local_addr().expect("an address"),
    };
    gateway.relay.attach(leg, &session).expect("a session");
    let mut tone = SignalTone::new(Signal::Key('7'), 8_000);
    let mut encoder = Encoder::new(Codec::Pcmu);
    let is_reported = |event: &(u64, MediaEvent)| *event == (3, MediaEvent::DtmfDetected('7'));
    for _ in 0..500 {
        let mut samples = [0; EDGE_FRAME];
        tone.fill(&mut samples[..160]);
        let mut payload = [0; Codec::FRAME_OCTETS];
        encoder.encode(&samples, &mut payload);
        peer.send_payload(&payload);
        // The relayed packets pace the loop.
        host.recv(&mut [0; 600]).expect("the packet is relayed");
        if gateway.events.count(is_reported) > 0 {
            break;
        }
    }
    gateway.events.wait(is_reported);
    gateway.media.close(leg);
    gateway.stop();
}

#[test]
fn relayed_rooms_on_several_threads_are_separate() {
    let host = Node::start(3);
    let gateway = Node::start(2);
    let tones = [440.0, 1000.0, 1700.0, 2500.0];
    let mut phones: Vec<ToneLeg> = (0..)
        .zip(tones)
        .map(|(cookie, tone)| ToneLeg::call(&gateway.media, Codec::Pcmu, tone, cookie))
        .collect();
    for (id, phone) in (0..).zip(&phones) {
        relay(id, phone, &gateway, &host, MixId(id / 2));
    }
    let hears_its_own = |phones: &[ToneLeg], own: usize| {
        let mut strangers = (0..4).filter(|other| *other != own ^ 1);
        strangers.all(|stranger| phones[own].rtp.louder(tones[own ^ 1], tones[stranger]) > 20.0)
    };
    talk_until("each hears its partner alone", &mut phones, |phones| {
        (0..4).all(|own| hears_its_own(phones, own))
    });
    gateway.stop();
    host.stop();
}

#[test]
fn forged_replayed_and_foreign_packets_are_dropped() {
    let host = Node::start(1);
    let gateway = Node::start(1);
    // The gateway sends to a socket that replays and modifies the packets.
    let attacker = UdpSocket::bind((*HOST, 0)).expect("a socket");
    attacker.set_nonblocking(true).expect("a socket");
    let mut phones = [
        ToneLeg::call(&host.media, Codec::Pcmu, 440.0, 1),
        ToneLeg::call(&gateway.media, Codec::Pcmu, 1000.0, 2),
    ];
    host.media.join(phones[0].leg, MixId(5));
    let session = |peer| RelaySession {
        id: 9,
        keys: KEYS,
        peer,
    };
    let opened = host.relay.open(
        &session(gateway.relay.address()),
        Codec::Pcmu,
        9,
        host.events.clone(),
    );
    let leg = opened.expect("a session");
    let again = host.relay.open(
        &session(gateway.relay.address()),
        Codec::Pcmu,
        9,
        host.events.clone(),
    );
    assert_eq!(again, Err(NoSession), "the session id is in use");
    host.media.join(leg, MixId(5));
    let wire = attacker.local_addr().expect("an address");
    gateway
        .relay
        .attach(phones[1].leg, &session(wire))
        .expect("a session");
    let mut invalid = 0_u64;
    let mut valid = 0_u64;
    // Runs for two seconds, and then until the caller is heard.
    for turn in 1.. {
        if turn > 100 && turn % 30 == 0 {
            if phones[0].rtp.louder(1000.0, 440.0) > 20.0 {
                break;
            }
            phones[0].rtp.clear_heard();
        }
        assert!(turn < 3000, "the caller is not heard");
        talk(&mut phones, Duration::from_millis(20));
        let mut packet = [0; 2000];
        while let Ok(count) = attacker.recv(&mut packet) {
            let mut variants = [packet, packet, packet, packet];
            variants[0][40] ^= 1;
            variants[1][5] ^= 1;
            for variant in &variants[..3] {
                let sent = attacker.send_to(&variant[..count], host.relay.address());
                sent.expect("loopback takes it");
            }
            let twice = attacker.send_to(&packet[..count], host.relay.address());
            twice.expect("loopback takes it");
            invalid += 3;
            valid += 1;
        }
    }
    let counters = host.relay.counters();
    let of = |counter: &std::sync::atomic::AtomicU64| counter.load(Ordering::Relaxed);
    wait_until("all packets are counted", || {
        of(&counters.refused) + of(&counters.foreign) == invalid
    });
    assert_eq!(of(&counters.opened), valid);
    assert_eq!(
        of(&counters.foreign),
        valid,
        "one of three invalid packets has an unknown session"
    );
    host.media.close(leg);
    let (_, closed) = host
        .events
        .wait(|(cookie, event)| *cookie == 9 && matches!(event, MediaEvent::Closed(_)));
    let MediaEvent::Closed(report) = closed else {
        panic!("not a report")
    };
    assert_eq!(report.lost, 0, "{report:?}");
    gateway.stop();
    host.stop();
}

#[test]
fn loss_of_the_other_node_is_reported_once() {
    let host = Node::start(1);
    let gateway = Node::start(1);
    let mut phones = [ToneLeg::call(&gateway.media, Codec::Pcmu, 440.0, 2)];
    let leg = relay(5, &phones[0], &gateway, &host, MixId(1));
    talk(&mut phones, Duration::from_millis(200));
    host.media.close(leg);
    let lost = |of: u64| move |event: &(u64, MediaEvent)| *event == (of, MediaEvent::RelayLost);
    gateway.events.wait(lost(2));

    relay(6, &phones[0], &gateway, &host, MixId(1));
    gateway.media.close(phones[0].leg);
    host.events.wait(lost(6));
    assert_eq!(host.events.count(lost(6)), 1);
    assert_eq!(gateway.events.count(lost(2)), 1);
    gateway.stop();
    host.stop();
}
