use std::net::SocketAddr;
use std::sync::{Arc, Mutex};

use rand::SeedableRng as _;
use rand::rngs::StdRng;
use rtc::peer_connection::transport::RTCDtlsRole;
use rtc::sansio::Protocol as _;
use rtc::sdp::extmap::SDES_MID_URI;
use tandem_rtp_proto::sdp::Fingerprint;

use super::pair::{IP, NODE, Pair, damaged, packet};
use super::*;
use crate::Channel;
use crate::description::tests::with_sections;
use crate::peers::Peers;
use crate::{Description, PeerEvents, PeerId};

impl PeerEvents for Mutex<Vec<PeerEvent>> {
    fn peer_event(&self, event: PeerEvent) {
        self.lock().expect("no panics").push(event);
    }
}

#[test]
fn connection_lasts_after_another_offer() {
    let mut pair = Pair::connected();
    pair.negotiate();
    assert_eq!(pair.run(120), 120 * 50);
    assert_eq!(pair.events, []);
}

#[test]
fn client_changes_its_route_without_a_restart() {
    let mut pair = Pair::connected();
    pair.route = Route::Tcp(SocketAddr::new(IP, 50_000));
    pair.run(60);
    pair.send_data(Channel::Reliable, "hello".into());
    assert_eq!(pair.run(1), 50);
    assert!(pair.client.poll_data_read().is_some());
    assert_eq!(pair.events, []);
}

#[test]
fn new_route_gets_media_only_after_it_has_answered() {
    let mut pair = Pair::connected();
    let track = pair.receive_tracks(1).remove(0);
    pair.route = Route::Udp(SocketAddr::new(IP, 50_000));
    // A victim does not answer, although datagrams come from its address.
    pair.loses = Box::new(|datagram| datagram.starts_with(&[1, 1]));
    pair.run(1);
    pair.heard();
    pair.forward(&track, 1..=3);
    assert_eq!(pair.heard(), [0; 0]);

    pair.loses = Box::new(|_| false);
    pair.run(1);
    pair.forward(&track, 4..=6);
    assert!(pair.heard().len() >= 3);
}

#[test]
fn flood_of_audio_is_not_forwarded() {
    let mut pair = Pair::connected();
    for _ in 0..1_500 {
        pair.speak();
    }
    let forwarded = pair.run(1);
    assert!((400..=460).contains(&forwarded), "{forwarded}");
}

#[test]
fn retransmissions_have_a_budget() {
    use rtc::rtcp::transport_feedbacks::transport_layer_nack::{NackPair, TransportLayerNack};

    let mut pair = Pair::connected();
    let track = pair.receive_tracks(1).remove(0);
    pair.forward(&track, 1..=100);
    let packet_id = pair.heard()[50];
    let sent = pair.peer.subscriptions[0].sent.as_ref().expect("a section");
    let request = TransportLayerNack {
        sender_ssrc: 1,
        media_ssrc: sent.ssrc,
        nacks: vec![NackPair {
            packet_id,
            lost_packets: u16::MAX,
        }],
    };
    for _ in 0..1_000 {
        pair.peer
            .rtp
            .receive_rtcp(vec![Box::new(request.clone())], pair.now);
    }
    pair.peer.transmit(pair.now);
    let repeated = std::iter::from_fn(|| pair.peer.transport.poll_datagram()).count();
    assert!((17..=520).contains(&repeated), "{repeated}");
}

#[test]
fn paused_messages_wait_and_are_complete() {
    let mut pair = Pair::connected();
    pair.peer.handle(
        PeerCommand::PauseData(Duration::from_millis(1_500)),
        pair.now,
    );
    pair.send(b"hello");
    pair.run(1);
    assert_eq!(pair.events, []);
    pair.run(1);
    assert_eq!(
        pair.events,
        [PeerEvent::Data(Channel::Reliable, "hello".into())]
    );
}

#[test]
fn vanished_client_fails() {
    let mut pair = Pair::connected();
    for _ in 0..21 {
        pair.now += Duration::from_secs(1);
        pair.run_peer();
    }
    assert_eq!(pair.events, [PeerEvent::Failed]);
}

#[test]
fn probed_client_fails_only_if_it_is_silent() {
    let mut pair = Pair::connected();
    pair.peer.handle(PeerCommand::ExpectTraffic, pair.now);
    // Only the acknowledgement of the message arrives: neither media nor a connectivity check.
    pair.loses = Box::new(|datagram| is_media(datagram) || is_stun(datagram));
    pair.send_data(Channel::Reliable, "probe".into());
    pair.run(3);
    assert_eq!(pair.events, []);

    pair.peer.handle(PeerCommand::ExpectTraffic, pair.now);
    pair.loses = Box::new(|_| true);
    pair.run(3);
    assert_eq!(pair.events, [PeerEvent::Failed]);
}

#[test]
fn silent_track_has_first_packets_that_its_own_continue() {
    for is_encrypted in [false, true] {
        let mut pair = Pair::connected();
        pair.has_encrypted_tracks = is_encrypted;
        let track = pair.receive_tracks(1).remove(0);
        pair.run(1);
        let mut numbers = pair.heard();
        assert_eq!(numbers.len(), 4, "encrypted: {is_encrypted}");

        pair.forward(&track, [40_000, 40_001]);
        pair.run(10);
        numbers.extend(pair.heard());
        let first = numbers[0];
        assert_eq!(numbers, Vec::from_iter(first..first + 6));
    }
}

#[test]
fn answer_has_the_options_of_opus() {
    let offer =
        with_sections("m=audio 9 UDP/TLS/RTP/SAVPF 111\na=mid:a\na=rtpmap:111 opus/48000/2\n");
    for (uses_dtx, max_playback_rate, added) in [
        (false, None, ""),
        (true, None, ";usedtx=1"),
        (true, Some(8_000), ";usedtx=1;maxplaybackrate=8000"),
    ] {
        let opus = crate::OpusOptions {
            uses_dtx,
            max_playback_rate,
        };
        let offer = Description::parse(&offer).expect("valid").with_opus(opus);
        let now = Instant::now();
        let answer = Peer::new(NODE, false, now).answer(1, offer, now);
        assert!(answer.sdp.contains(&format!("useinbandfec=1{added}\r\n")));
    }
}

#[test]
fn flood_of_messages_is_slowed_down_and_complete() {
    let mut pair = Pair::connected();
    let messages = (0..5_000).map(|number| format!("{number:100}"));
    for message in messages.clone() {
        pair.send(message.as_bytes());
    }
    assert_eq!(pair.run(2), 100, "media passes the messages");
    assert!(pair.events.len() < 2_400, "{}", pair.events.len());
    pair.run(5);
    let expected = messages.map(|message| PeerEvent::Data(Channel::Reliable, message.into()));
    assert!(pair.events.into_iter().eq(expected));
}

#[test]
fn sections_are_requested_once() {
    let mut pair = Pair::connected();
    for _ in 0..3 {
        pair.subscribe();
        pair.run_peer();
    }
    assert_eq!(
        pair.events,
        vec![PeerEvent::SectionsNeeded { audio: 1, video: 0 }; 3]
    );
}

#[test]
fn muted_packets_leave_no_gap() {
    let mut pair = Pair::connected();
    let track = pair.receive_tracks(1).remove(0);
    for at in 1..=5 {
        pair.peer
            .send_media(&track, &packet(at), matches!(at, 2 | 3), pair.now);
    }
    pair.run_peer();
    assert_eq!(pair.heard(), [1, 2, 3]);
}

#[test]
fn muted_packets_do_not_renumber_the_filler() {
    let mut pair = Pair::connected();
    let track = pair.receive_tracks(1).remove(0);
    let mut heard = Vec::new();
    for at in 1..=100 {
        pair.peer.send_media(&track, &packet(at), true, pair.now);
        pair.run(1);
        heard.extend(pair.heard());
    }
    assert!(heard.len() >= 2, "{heard:?}");
    assert!(
        heard.windows(2).all(|two| two[1] == two[0] + 1),
        "{heard:?}"
    );
}

#[test]
fn srtp_index_is_never_used_twice() {
    let mut pair = Pair::connected();
    let track = pair.receive_tracks(1).remove(0);
    for sequence in [7, 9, 7, 65_500, 8, 9] {
        pair.peer
            .send_media(&track, &packet(sequence), false, pair.now);
    }
    assert_eq!(
        std::iter::from_fn(|| pair.peer.transport.poll_datagram()).count(),
        3
    );
}

#[test]
fn forty_tracks_survive_a_wrap_of_their_numbers() {
    let mut pair = Pair::connected();
    let tracks = pair.receive_tracks(40);
    for sequence in [u16::MAX, 0, 1] {
        for track in &tracks {
            pair.forward(track, [sequence]);
        }
        assert_eq!(pair.heard(), [sequence; 40]);
    }
}

#[test]
fn lost_packets_are_repeated_in_both_directions() {
    let mut pair = Pair::connected();
    let track = pair.receive_tracks(1).remove(0);
    let mut to_lose = vec![3_u16, 60];
    pair.loses = Box::new(move |datagram| {
        let is_chosen = |sequence: &mut u16| {
            is_media(datagram) && !is_rtcp(datagram) && datagram[2..4] == sequence.to_be_bytes()
        };
        to_lose.extract_if(.., is_chosen).count() > 0
    });
    pair.forward(&track, 1..=5);
    assert_eq!(pair.run(1), 50);
    assert_eq!(pair.heard(), [1, 2, 4, 5, 3]);
}

#[test]
fn section_of_an_ended_track_rests_for_one_answer() {
    let mut pair = Pair::connected();
    let first = pair.receive_tracks(1).remove(0);
    let ssrc = |pair: &Pair| {
        pair.peer.subscriptions[0]
            .sent
            .as_ref()
            .map(|sent| sent.ssrc)
    };
    let first_ssrc = ssrc(&pair);
    pair.peer.unsubscribe(&first);
    let second = pair.subscribe();
    assert!(pair.negotiate().track_by_mid.is_empty());
    assert_eq!(
        pair.peer.poll_event(pair.now),
        Some(PeerEvent::SectionsNeeded { audio: 0, video: 0 })
    );
    assert!(pair.negotiate().track_by_mid.into_values().eq([second]));
    assert_ne!(ssrc(&pair), first_ssrc);
}

#[test]
fn no_sections_are_requested_for_a_missing_codec() {
    let offer = with_sections(
        "m=application 9 UDP/DTLS/SCTP webrtc-datachannel\na=mid:0\n\
         m=audio 9 UDP/TLS/RTP/SAVPF 0\na=mid:1\na=recvonly\n",
    );
    let mut pair = Pair::new();
    pair.subscribe();
    pair.peer
        .answer(1, Description::parse(&offer).expect("valid"), pair.now);
    assert_eq!(pair.peer.poll_event(pair.now), None);
}

#[test]
fn lost_lossy_messages_leave_the_buffer() {
    let mut pair = Pair::answering(RTCDtlsRole::Client);
    pair.answer_offer();
    pair.run(1);
    let mut count = 0..;
    pair.loses = Box::new(move |_| count.next().is_some_and(|number| number % 7 == 0));
    for _ in 0..100 {
        pair.send_data(Channel::Lossy, vec![0; 3_000].into());
    }
    pair.run(60);
    assert!((1..100).contains(&std::iter::from_fn(|| pair.client.poll_read()).count()));
    assert_eq!(pair.peer.channels.sctp.map(|sctp| sctp.buffered()), Some(0));
}

#[test]
fn new_channel_inherits_unacknowledged_data() {
    let mut pair = Pair::connected();
    pair.client
        .create_data_channel("_reliable", None)
        .expect("a channel");
    // The client's request arrives, and all long datagrams for it are lost.
    pair.loses = Box::new(|datagram| datagram.len() > 500);
    for _ in 0..40 {
        pair.send_data(Channel::Reliable, vec![0; 16 << 10].into());
    }
    pair.run(1);
    assert!(pair.send_data(Channel::Reliable, "more".into()));
}

#[test]
fn client_restarts_ice() {
    let mut pair = Pair::connected();
    let before = pair.peer.transport.local.clone();
    pair.negotiate();
    assert_eq!(pair.peer.transport.local, before);
    pair.client.restart_ice();
    pair.negotiate();
    assert_ne!(pair.peer.transport.local, before);
    pair.run(60);
    assert_eq!((pair.run(1), pair.events), (50, Vec::new()));
}

#[test]
fn older_client_answers_in_either_role() {
    for role in [RTCDtlsRole::Client, RTCDtlsRole::Server] {
        let mut pair = Pair::answering(role);
        pair.send_data(Channel::Reliable, "early".into());
        pair.answer_offer();
        pair.run(1);
        assert_eq!(pair.events, [PeerEvent::Connected]);
        assert!(pair.client.poll_data_read().is_some(), "{role:?}");
        let track = pair.subscribe();
        assert_eq!(pair.answer_offer().track_by_mid["1"], track);
        pair.peer.restart_ice();
        pair.answer_offer();
        pair.run(60);
        let last_filler = *pair.heard().last().expect("the track was silent");
        pair.forward(&track, 1..=2);
        assert_eq!(pair.heard(), [last_filler + 1, last_filler + 2], "{role:?}");
    }
}

#[test]
fn offered_track_waits_for_the_answer() {
    let mut pair = Pair::answering(RTCDtlsRole::Client);
    let old = pair.subscribe();
    pair.answer_offer();
    pair.run(1);
    let new = pair.subscribe();
    let offer = pair.next_offer();
    let is_sent = |pair: &mut Pair, track, sequence| {
        pair.peer
            .send_media(track, &packet(sequence), false, pair.now);
        pair.peer.transport.poll_datagram().is_some()
    };
    assert!(is_sent(&mut pair, &old, 1));
    assert!(!is_sent(&mut pair, &new, 1));
    pair.answer(&offer);
    assert!(is_sent(&mut pair, &new, 2));
}

#[test]
fn packets_name_their_section_if_the_extension_fits() {
    for (number, mid, is_named) in [
        (3, "a", true),
        (15, "a", false),
        (3, &"a".repeat(17), false),
    ] {
        let offer = with_sections(&format!(
            "m=audio 9 UDP/TLS/RTP/SAVPF 111\na=mid:{mid}\na=recvonly\na=rtpmap:111 opus/48000/2\n\
             a=extmap:{number} {SDES_MID_URI}\n"
        ));
        let mut pair = Pair::new();
        pair.subscribe();
        let offer = Description::parse(&offer).expect("valid");
        pair.peer.answer(1, offer, pair.now);
        let named = pair.peer.subscriptions[0]
            .rewrite(&packet(1), false, &CodecChoice::default(), pair.now)
            .expect("a packet")
            .header
            .get_extension(number);
        assert_eq!(named.as_deref(), is_named.then_some(mid.as_bytes()));
    }
}

#[test]
fn smaller_layers_of_firefox_are_declined() {
    let offer = with_sections(
        "m=video 9 UDP/TLS/RTP/SAVPF 120\na=mid:a\na=rtpmap:120 VP8/90000\na=sendonly\na=simulcast:send q;h;f\n",
    );
    let offer = offer.replacen(
        '\n',
        "\no=mozilla...THIS_IS_SDPARTA-99.0 1 0 IN IP4 0.0.0.0\n",
        1,
    );
    let offer = Description::parse(&offer).expect("valid");
    let now = Instant::now();
    let answer = Peer::new(NODE, false, now).answer(1, offer, now).sdp;
    let is_about_layers =
        |line: &&str| line.starts_with("a=rid") || line.starts_with("a=simulcast");
    let layers: Vec<_> = answer.lines().filter(is_about_layers).collect();
    assert_eq!(layers, ["a=rid:f recv", "a=simulcast:recv f"]);
}

#[test]
fn handshakes_survive_the_loss_of_any_datagram() {
    for lost in 0..24 {
        let mut pair = Pair::negotiated();
        let mut count = 0..;
        pair.loses = Box::new(move |datagram| !is_media(datagram) && count.next() == Some(lost));
        pair.send_data(Channel::Reliable, "early".into());
        pair.run(10);
        assert_eq!(pair.events, [PeerEvent::Connected], "datagram {lost}");
        assert!(pair.client.poll_data_read().is_some(), "datagram {lost}");
    }
}

#[test]
fn check_needs_the_current_credentials() {
    let mut pair = Pair::negotiated();
    pair.peer.transport.local.password.push('x');
    assert_eq!((pair.run(1), pair.events), (0, Vec::new()));
}

#[test]
fn certificate_must_match_the_fingerprint() {
    let mut pair = Pair::new();
    let other = format!("a=fingerprint:{}\r\na=x:", Fingerprint::of(b"another"));
    pair.negotiate_with(|offer| offer.replace("a=fingerprint:", &other));
    assert_eq!((pair.run(1), pair.events), (0, vec![PeerEvent::Failed]));
}

#[test]
fn answer_keeps_every_section_and_pauses_smaller_layers() {
    let offer = with_sections(
        "m=video 9 UDP/TLS/RTP/SAVPF 98\na=mid:a\na=rtpmap:98 H264/90000\n\
         m=video 0 UDP/TLS/RTP/SAVPF 98 120\na=mid:b\na=bundle-only\na=rtpmap:120 VP8/90000\na=sendonly\na=simulcast:send q;f\n\
         m=audio 0 UDP/TLS/RTP/SAVPF 111\na=mid:c\na=rtpmap:111 opus/48000/2\n",
    );
    let offer = Description::parse(&offer).expect("valid");
    let now = Instant::now();
    let answer = Peer::new(NODE, false, now).answer(1, offer, now).sdp;
    let is_shown = |line: &&str| {
        ["m=", "a=group", "a=simulcast", "a=recvonly"]
            .iter()
            .any(|start| line.starts_with(start))
    };
    let expected = [
        "a=group:BUNDLE b",
        "m=video 0 UDP/TLS/RTP/SAVPF 98",
        "m=video 9 UDP/TLS/RTP/SAVPF 120",
        "a=simulcast:recv ~q;f",
        "a=recvonly",
        "m=audio 0 UDP/TLS/RTP/SAVPF 111",
    ];
    assert_eq!(
        answer.lines().filter(is_shown).collect::<Vec<_>>(),
        expected
    );
}

#[test]
fn damaged_stun_dtls_and_rtp_are_ignored() {
    let mut pair = Pair::connected();
    pair.damage = Some(StdRng::seed_from_u64(1));
    for _ in 0..60 {
        pair.send(b"hello");
        assert_eq!(pair.run(1), 50);
    }
    assert_eq!(
        pair.events,
        vec![PeerEvent::Data(Channel::Reliable, "hello".into()); 60]
    );
}

#[test]
fn damaged_handshakes_cause_no_panic() {
    for seed in 0..100 {
        let mut pair = Pair::negotiated();
        pair.damage = Some(StdRng::seed_from_u64(seed));
        pair.run(1);
    }
}

#[test]
fn damaged_offers_are_answered_or_rejected() {
    let Pair {
        mut client, now, ..
    } = Pair::new();
    let offer = client.create_offer(None).expect("an offer").sdp;
    let mut random = StdRng::seed_from_u64(1);
    let answered = (0..1_000).filter(|_| {
        let offer = damaged(offer.as_bytes(), &mut random);
        let offer = Description::parse(&String::from_utf8_lossy(&offer));
        offer.is_ok_and(|offer| {
            Description::parse(&Peer::new(NODE, false, now).answer(1, offer, now).sdp).is_ok()
        })
    });
    assert!((100..990).contains(&answered.count()));
}

#[test]
fn panic_ends_one_connection() {
    let mut peers = Peers::default();
    let events = Arc::new(Mutex::new(Vec::new()));
    for id in [1, 2] {
        peers.insert(PeerId(id), Pair::new().peer, events.clone());
    }
    assert_eq!(peers.with(PeerId(1), |_| panic!("on purpose")), None::<()>);
    assert_eq!(
        [1, 2].map(|id| peers.with(PeerId(id), |_| id)),
        [None, Some(2)]
    );
    assert_eq!(*events.lock().expect("no panics"), [PeerEvent::Failed]);
}

#[test]
fn slow_receiver_slows_its_sender() {
    let mut sender = Pair::connected();
    let mut receiver = Pair::connected();
    let message = Bytes::from(vec![0; 16 << 10]);
    let sent = (0..100).position(|_| receiver.send_data(Channel::Reliable, message.clone()));
    // Each message also counts with its overhead.
    assert_eq!(sent, Some(31));
    for _ in 0..20 {
        sender.send(&message);
    }
    sender.peer.channels.slow_down(sender.now);
    sender.run(1);
    assert!(sender.events.len() < 10, "{}", sender.events.len());
    sender.run(2);
    assert_eq!(sender.events.len(), 20);
}
