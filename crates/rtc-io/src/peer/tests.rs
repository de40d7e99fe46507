//! A connection and a client of the same library, without sockets and in simulated time.

use std::net::{IpAddr, Ipv4Addr};
use std::sync::{Arc, Mutex};

use rand::rngs::StdRng;
use rand::{Rng as _, SeedableRng as _};
use rtc::peer_connection::RTCPeerConnectionBuilder;
use rtc::peer_connection::configuration::media_engine::MediaEngine;
use rtc::peer_connection::configuration::setting_engine::SettingEngineBuilder;
use rtc::peer_connection::sdp::RTCSessionDescription;

use super::*;
use crate::connection::host_candidate;
use crate::peers::Peers;
use crate::subscription::SentTrack;
use crate::{Description, PeerEvents, PeerId};

const IP: IpAddr = IpAddr::V4(Ipv4Addr::LOCALHOST);
const NODE: Candidates = Candidates {
    ip: IP,
    udp_port: 7885,
    tcp_port: 7881,
};
const CLIENT: SocketAddr = SocketAddr::new(IP, 40_000);
const STEP: Duration = Duration::from_millis(20);

struct Pair {
    peer: Peer,
    client: RTCPeerConnection,
    channel: rtc::data_channel::RTCDataChannelId,
    voice: Subscription,
    sequence: u16,
    /// The client's address as the node sees it. Datagrams to others are lost.
    route: Route,
    /// If set, a damaged copy accompanies each datagram of the client.
    damage: Option<StdRng>,
    now: Instant,
    events: Vec<PeerEvent>,
    received: Vec<Received>,
}

impl Pair {
    fn new() -> Self {
        let now = Instant::now();
        let mut media = MediaEngine::default();
        media.register_default_codecs().expect("codecs");
        let settings = SettingEngineBuilder::new()
            .with_multicast_dns_mode(rtc::ice::mdns::MulticastDnsMode::Disabled);
        let client = RTCPeerConnectionBuilder::new()
            .with_media_engine(media)
            .with_setting_engine(settings.build());
        let mut client = client.build(now).expect("a client");
        let candidate = host_candidate(CLIENT, "udp").expect("a candidate");
        client.add_local_candidate(candidate).expect("added");
        let channel = client
            .create_data_channel("_reliable", None)
            .expect("a channel")
            .id();
        let mut voice = Subscription::new(publisher(), track(), RtpCodecKind::Audio);
        let sender = client.add_track(voice.media_track(1)).expect("a track");
        voice.sent = Some(SentTrack {
            sender,
            mid: String::new(),
            ssrc: 1,
            payload_type: 111,
        });
        Self {
            peer: Peer::new(NODE, false, now).expect("a connection"),
            client,
            channel,
            voice,
            sequence: 0,
            route: Route::Udp(CLIENT),
            damage: None,
            now,
            events: Vec::new(),
            received: Vec::new(),
        }
    }

    fn negotiated() -> Self {
        let mut pair = Self::new();
        pair.negotiate();
        pair.peer.publish(pair.voice.track.to_string(), track());
        pair
    }

    fn connected() -> Self {
        let mut pair = Self::negotiated();
        pair.run(1);
        assert_eq!(std::mem::take(&mut pair.events), [PeerEvent::Connected]);
        pair
    }

    fn negotiate(&mut self) {
        let offer = self.client.create_offer(None).expect("an offer");
        let sdp = Description::new(&offer.sdp).expect("short");
        self.client
            .set_local_description(self.now, offer)
            .expect("valid");
        let answer = self.peer.answer(1, &sdp, self.now).expect("answered");
        let answer = RTCSessionDescription::answer(answer.sdp).expect("valid");
        self.client
            .set_remote_description(self.now, answer)
            .expect("valid");
    }

    /// Lets the client speak, and returns how many of its packets have arrived.
    fn run(&mut self, seconds: u32) -> usize {
        for _ in 0..seconds * 50 {
            self.now += STEP;
            self.speak();
            let _ = self.client.handle_timeout(self.now);
            while self.client.poll_event().is_some() {}
            while let Some(datagram) = self.client.poll_write() {
                self.deliver(&datagram.message);
            }
            self.run_peer();
        }
        self.received.drain(..).count()
    }

    fn speak(&mut self) {
        self.sequence += 1;
        let (sender, packet) = self
            .voice
            .rewrite(&packet(self.sequence), false)
            .expect("placed");
        let mut sender = self.client.rtp_sender(sender).expect("a sender");
        sender.write_rtp(self.now, packet).expect("negotiated");
    }

    fn deliver(&mut self, datagram: &[u8]) {
        let copy = self.damage.as_mut().map(|random| damaged(datagram, random));
        for datagram in copy.as_deref().into_iter().chain([datagram]) {
            if is_stun(datagram) {
                self.peer.receive_check(datagram, self.route, self.now);
            } else {
                self.peer.receive(datagram, self.route, self.now);
            }
        }
    }

    fn run_peer(&mut self) {
        let now = self.now;
        if self.peer.poll_timeout(now).is_some_and(|due| due <= now) {
            self.peer.handle_timeout(now);
        }
        self.peer.take_received(&mut self.received);
        self.events
            .extend(std::iter::from_fn(|| self.peer.poll_event(now)));
        let sent = std::iter::from_fn(|| self.peer.poll_datagram());
        for (message, _) in sent.filter(|(_, route)| *route == self.route) {
            let transport = TransportContext {
                local_addr: CLIENT,
                peer_addr: SocketAddr::new(IP, NODE.udp_port),
                ..TransportContext::default()
            };
            let _ = self.client.handle_read(TaggedBytesMut {
                now,
                transport,
                message,
            });
        }
    }
}

fn publisher() -> ParticipantSid {
    ParticipantSid::from_random(rand::random())
}

fn track() -> TrackId {
    TrackId::from_random(rand::random())
}

fn packet(sequence: u16) -> MediaPacket {
    MediaPacket {
        sequence,
        timestamp: u32::from(sequence) * 960,
        is_marked: false,
        level_below: 30,
        payload: Bytes::from_static(&[0x78; 60]),
    }
}

/// A copy with one changed octet, or without its end.
fn damaged(octets: &[u8], random: &mut StdRng) -> Vec<u8> {
    let mut copy = octets.to_vec();
    let at = random.random_range(..copy.len());
    match random.random_ratio(1, 4) {
        true => copy.truncate(at),
        false => copy[at] ^= random.random_range(1..=u8::MAX),
    }
    copy
}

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
    pair.peer
        .send_data(Channel::Reliable, "hello".into(), pair.now);
    assert_eq!(pair.run(1), 50);
    assert!(pair.client.poll_data_read().is_some());
    assert_eq!(pair.events, []);
}

#[test]
fn vanished_client_fails() {
    let mut pair = Pair::connected();
    for _ in 0..35 {
        pair.now += Duration::from_secs(1);
        pair.run_peer();
    }
    assert_eq!(pair.events, [PeerEvent::Failed]);
}

#[test]
fn flood_of_messages_is_slowed_down_and_complete() {
    let mut pair = Pair::connected();
    let messages = (0..5_000).map(|number| format!("{number:100}"));
    for message in messages.clone() {
        let mut channel = pair.client.data_channel(pair.channel).expect("open");
        channel
            .send(pair.now, message.as_str().into())
            .expect("queued");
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
        pair.peer
            .subscribe(publisher(), track(), RtpCodecKind::Audio);
        pair.run_peer();
    }
    assert_eq!(
        pair.events,
        vec![PeerEvent::SectionsNeeded { audio: 1, video: 0 }; 3]
    );
}

#[test]
fn muted_packets_leave_no_gap() {
    let mut voice = Pair::new().voice;
    let sent = (1..=5).filter_map(|at| voice.rewrite(&packet(at), matches!(at, 2 | 3)));
    assert!(
        sent.map(|(_, packet)| packet.header.sequence_number)
            .eq([1, 2, 3])
    );
}

#[test]
fn check_needs_the_password() {
    let mut pair = Pair::negotiated();
    let mut check = pair.peer.ice.nomination().expect("a check");
    // The last octet of MESSAGE-INTEGRITY, which FINGERPRINT follows.
    let at = check.len() - 9;
    check[at] ^= 1;
    assert_eq!(pair.peer.receive_check(&check, pair.route, pair.now), None);
    assert_eq!(pair.peer.poll_datagram(), None);
}

#[test]
fn damaged_stun_dtls_and_rtp_are_ignored() {
    let mut pair = Pair::connected();
    pair.damage = Some(StdRng::seed_from_u64(1));
    for _ in 0..60 {
        let mut channel = pair.client.data_channel(pair.channel).expect("open");
        channel.send(pair.now, "hello".into()).expect("queued");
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
        let offer = Description::new(&String::from_utf8_lossy(&offer)).expect("short");
        let mut peer = Peer::new(NODE, false, now).expect("a connection");
        peer.answer(1, &offer, now).is_ok()
    });
    assert!((100..990).contains(&answered.count()));
}

#[test]
fn panic_ends_one_connection() {
    let (mut peers, events) = (Peers::default(), Arc::new(Mutex::new(Vec::new())));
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
    let (mut sender, mut receiver) = (Pair::connected(), Pair::connected());
    let message = Bytes::from(vec![0; 16 << 10]);
    let sent = (0..100).position(|_| {
        receiver
            .peer
            .send_data(Channel::Reliable, message.clone(), receiver.now)
    });
    assert_eq!(sent, Some(32));
    for _ in 0..20 {
        let mut channel = sender.client.data_channel(sender.channel).expect("open");
        channel
            .send(sender.now, message.clone().into())
            .expect("queued");
    }
    sender.peer.channels.slow_down(sender.now);
    sender.run(1);
    assert!(sender.events.len() < 10, "{}", sender.events.len());
    sender.run(2);
    assert_eq!(sender.events.len(), 20);
}
