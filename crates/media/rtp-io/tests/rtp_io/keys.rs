//! DTMF keys, sent and received, and signals.

use tandem_audio::tone::power;
use tandem_audio::{Decoder, DtmfDetector, EDGE_FRAME, Encoder, Signal, SignalTone};
use tandem_rtp_io::{LegConfig, MediaEvent, MixId, Toward};
use tandem_rtp_proto::sdp::AudioStream;
use tandem_rtp_proto::{Codec, DialString, DtmfReceiver};

use crate::support::peer::{ScriptedStream, opened};
use crate::support::{engine, stream};

#[test]
fn keys_are_sent_as_telephone_events() {
    let (media, owner, events) = engine(|_| {});
    let (mut peer, reservation) = ScriptedStream::new(&media);
    let leg = opened(
        &media,
        reservation,
        Some(stream(Codec::Pcmu, peer.address())),
        5,
    );
    media.dial(leg, DialString::parse("1w#").expect("keys"));
    media.start(leg);
    let mut receiver = DtmfReceiver::default();
    let mut keys = String::new();
    let mut packets = Vec::new();
    let mut audio_after = 0;
    let mut expected = None;
    while audio_after < 5 {
        let (header, payload) = peer.receive();
        let next = header.sequence.wrapping_add(1);
        let before = expected.replace(next);
        assert_eq!(
            before.unwrap_or(header.sequence),
            header.sequence,
            "every sequence number is used once"
        );
        if header.payload_type == 101 {
            keys.extend(receiver.receive(&header, &payload));
            packets.push((header, payload));
        } else if packets.len() == 30 {
            audio_after += 1;
        }
    }
    assert_eq!((keys.as_str(), packets.len()), ("1#", 30));
    let marked: Vec<usize> = (0..30).filter(|at| packets[*at].0.marker).collect();
    assert_eq!(marked, [0, 15]);
    let ends: Vec<usize> = (0..30).filter(|at| packets[*at].1[1] & 0x80 != 0).collect();
    assert_eq!(ends, [12, 13, 14, 27, 28, 29]);
    assert!(
        packets[..15]
            .iter()
            .all(|one| one.0.timestamp == packets[0].0.timestamp)
    );
    let apart = packets[15].0.timestamp.wrapping_sub(packets[0].0.timestamp);
    assert_eq!(apart, 2 * 4000, "a key and a pause, half a second each");
    events.wait(|event| *event == (5, MediaEvent::Dialled));
    owner.shutdown();
}

#[test]
fn audio_can_pause_until_the_last_packet_of_a_key() {
    let (media, owner, _events) = engine(|_| {});
    for (drops_audio_during_dtmf, expected_audio) in [(false, 1), (true, 0)] {
        let (mut peer, reservation) = ScriptedStream::new(&media);
        let config = LegConfig {
            stream: Some(stream(Codec::Pcmu, peer.address())),
            signalling: tandem_rtp_proto::Signalling::admitted([192, 0, 2, 1].into()),
            media_timeout: None,
            detects_dtmf: Some(false),
            drops_audio_during_dtmf,
            cookie: 0,
        };
        let leg = media.open(reservation, config);
        media.dial(leg, DialString::parse("1").expect("keys"));
        media.start(leg);
        let mut event_packets = 0;
        let mut audio_between = 0;
        while event_packets < 15 {
            if peer.receive().0.payload_type == 101 {
                event_packets += 1;
            } else if event_packets > 0 {
                audio_between += 1;
            }
        }
        assert_eq!(audio_between, expected_audio);
        assert_eq!(peer.receive().0.payload_type, 0, "audio resumes");
        media.close(leg);
    }
    owner.shutdown();
}

#[test]
fn peer_without_telephone_events_hears_tones() {
    let (media, owner, events) = engine(|_| {});
    for (cookie, codec) in (0..).zip(Codec::ALL) {
        let (mut peer, reservation) = ScriptedStream::new(&media);
        let plain = AudioStream::plain(codec, peer.address());
        let leg = opened(&media, reservation, Some(plain), cookie);
        media.dial(leg, DialString::parse("19*d").expect("keys"));
        media.start(leg);
        let mut decoder = Decoder::new(codec);
        let mut detector = DtmfDetector::default();
        let mut keys = String::new();
        while keys.len() < 4 {
            let (_, payload) = peer.receive();
            let mut samples = [0; EDGE_FRAME];
            let heard = decoder.decode(&payload, &mut samples);
            keys.extend(detector.detect(heard, codec.sample_rate()));
        }
        assert_eq!(keys, "19*D", "{codec:?}");
        events.wait(|event| *event == (cookie, MediaEvent::Dialled));
        media.close(leg);
    }
    owner.shutdown();
}

#[test]
fn inband_dtmf_is_reported() {
    let (media, owner, events) = engine(|_| {});
    let (mut peer, reservation) = ScriptedStream::new(&media);
    let config = LegConfig {
        stream: Some(stream(Codec::Pcmu, peer.address())),
        signalling: tandem_rtp_proto::Signalling::admitted([192, 0, 2, 1].into()),
        media_timeout: None,
        detects_dtmf: Some(true),
        drops_audio_during_dtmf: false,
        cookie: 0,
    };
    let leg = media.open(reservation, config);
    media.start(leg);
    let mut tone = SignalTone::new(Signal::Key('7'), 8_000);
    let mut encoder = Encoder::new(Codec::Pcmu);
    let is_reported = |event: &(u64, MediaEvent)| *event == (0, MediaEvent::DtmfDetected('7'));
    for _ in 0..500 {
        let mut samples = [0; EDGE_FRAME];
        tone.fill(&mut samples[..160]);
        let mut payload = [0; Codec::FRAME_OCTETS];
        encoder.encode(&samples, &mut payload);
        peer.send_payload(&payload);
        // The engine's packets pace the loop.
        peer.receive();
        if events.count(is_reported) > 0 {
            break;
        }
    }
    assert_eq!(events.count(is_reported), 1);
    owner.shutdown();
}

/// The power of 425 Hz in the next second of audio that a peer receives.
fn ringing(peer: &mut ScriptedStream) -> f32 {
    let mut decoder = Decoder::new(Codec::Pcma);
    let mut heard = Vec::new();
    for _ in 0..50 {
        let (_, payload) = peer.receive();
        heard.extend_from_slice(decoder.decode(&payload, &mut [0; EDGE_FRAME]));
    }
    power(&heard, 425.0, 8_000)
}

#[test]
fn signal_plays_until_stopped() {
    let (media, owner, _) = engine(|_| {});
    let (mut caller, reservation) = ScriptedStream::new(&media);
    let outside = opened(
        &media,
        reservation,
        Some(stream(Codec::Pcma, caller.address())),
        0,
    );
    let (mut listener, reservation) = ScriptedStream::new(&media);
    let inside = opened(
        &media,
        reservation,
        Some(stream(Codec::Pcma, listener.address())),
        1,
    );
    for leg in [outside, inside] {
        media.join(leg, MixId(4));
        media.start(leg);
    }
    media.signal(outside, Toward::Room, Some(Signal::Dial));
    while ringing(&mut listener) < 1e6 {}
    media.signal(outside, Toward::Room, None);
    while ringing(&mut listener) > 1.0 {}
    media.signal(inside, Toward::Peer, Some(Signal::Dial));
    while ringing(&mut listener) < 1e6 {}
    assert!(ringing(&mut caller) < 1e6, "only the peer hears the signal");
    media.signal(inside, Toward::Peer, None);
    while ringing(&mut listener) > 1.0 {}
    owner.shutdown();
}
