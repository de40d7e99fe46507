//! A connection and the library's peer connection as its client, without sockets and in simulated time.

use std::net::{IpAddr, Ipv4Addr, SocketAddr};

use rand::Rng as _;
use rand::rngs::StdRng;
use rtc::data_channel::RTCDataChannelId;
use rtc::ice::mdns::MulticastDnsMode;
use rtc::peer_connection::RTCPeerConnection;
use rtc::peer_connection::RTCPeerConnectionBuilder;
use rtc::peer_connection::configuration::setting_engine::SettingEngine;
use rtc::peer_connection::configuration::setting_engine::SettingEngineBuilder;
use rtc::peer_connection::message::RTCMessage;
use rtc::peer_connection::sdp::RTCSessionDescription;
use rtc::peer_connection::transport::RTCDtlsRole;
use rtc::peer_connection::transport::{
    CandidateConfig, CandidateHostConfig, RTCIceCandidate, RTCIceCandidateInit,
};
use rtc::rtp_transceiver::rtp_sender::RtpCodecKind;
use rtc::rtp_transceiver::{RTCRtpSenderId, RTCRtpTransceiverDirection, RTCRtpTransceiverInit};
use rtc::sansio::Protocol as _;
use rtc::shared::error::Error;
use rtc::shared::{TaggedBytesMut, TransportContext};
use tandem_model::ParticipantSid;

use super::*;
use crate::client_settings::{self, audio_track};
use crate::encoding::Encoding;
use crate::stun::is_response;
use crate::{Answer, Channel, Description, Offer};

pub(super) const IP: IpAddr = IpAddr::V4(Ipv4Addr::LOCALHOST);
pub(super) const NODE: Candidates = Candidates {
    ip: IP,
    private_ip: None,
    udp_port: 7885,
    tcp_port: 7881,
};
pub(super) const CLIENT: SocketAddr = SocketAddr::new(IP, 40_000);
const STEP: Duration = Duration::from_millis(20);
const MICROPHONE: &str = "microphone";

/// Decides whether a datagram is lost, in either direction.
type Loss = Box<dyn FnMut(&[u8]) -> bool>;

pub(super) struct Pair {
    pub(super) peer: Peer,
    pub(super) client: RTCPeerConnection,
    /// The client's reliable channel and microphone, if it offers.
    own: Option<(RTCDataChannelId, RTCRtpSenderId)>,
    sequence: u16,
    /// The client's address as the node sees it. Datagrams to others are lost.
    pub(super) route: Route,
    /// If set, a damaged copy accompanies each datagram of the client.
    pub(super) damage: Option<StdRng>,
    pub(super) loses: Loss,
    pub(super) has_encrypted_tracks: bool,
    pub(super) now: Instant,
    pub(super) events: Vec<PeerEvent>,
    received: Vec<Received>,
}

impl Pair {
    /// A client that offers a microphone and a data channel.
    pub(super) fn new() -> Self {
        let mut pair = Self::with(false, RTCDtlsRole::Client);
        let channel = pair
            .client
            .create_data_channel("_reliable", None)
            .expect("a channel")
            .id();
        let sender = pair
            .client
            .add_track(audio_track(MICROPHONE, 1))
            .expect("a track");
        pair.own = Some((channel, sender));
        pair
    }

    /// An older client's second connection, on which it answers with this role.
    pub(super) fn answering(role: RTCDtlsRole) -> Self {
        Self::with(true, role)
    }

    fn with(is_offering: bool, role: RTCDtlsRole) -> Self {
        let now = Instant::now();
        let settings = SettingEngineBuilder::new()
            .with_multicast_dns_mode(MulticastDnsMode::Disabled)
            .with_answering_dtls_role(role);
        let mut client = build(settings.build(), now).expect("a client");
        client
            .add_local_candidate(host_candidate(CLIENT).expect("a candidate"))
            .expect("added");
        Self {
            peer: Peer::new(NODE, is_offering, now),
            client,
            own: None,
            sequence: 0,
            route: Route::Udp(CLIENT),
            damage: None,
            loses: Box::new(|_| false),
            has_encrypted_tracks: false,
            now,
            events: Vec::new(),
            received: Vec::new(),
        }
    }

    pub(super) fn negotiated() -> Self {
        let mut pair = Self::new();
        pair.negotiate();
        let microphone = pair.header(track());
        pair.peer
            .publish(MICROPHONE.to_owned(), microphone, pair.now);
        pair
    }

    pub(super) fn connected() -> Self {
        let mut pair = Self::negotiated();
        pair.run(1);
        assert_eq!(std::mem::take(&mut pair.events), [PeerEvent::Connected]);
        pair
    }

    pub(super) fn negotiate(&mut self) -> Answer {
        self.negotiate_with(str::to_owned)
    }

    /// The node gets the client's offer as `change` returns it.
    pub(super) fn negotiate_with(&mut self, change: impl FnOnce(&str) -> String) -> Answer {
        let offer = self.client.create_offer(None).expect("an offer");
        let description = Description::parse(&change(&offer.sdp)).expect("valid");
        self.client
            .set_local_description(self.now, offer)
            .expect("valid");
        let answer = self.peer.answer(1, description, self.now);
        let description = RTCSessionDescription::answer(answer.sdp.clone()).expect("valid");
        self.client
            .set_remote_description(self.now, description)
            .expect("valid");
        answer
    }

    pub(super) fn last_offer(&self) -> Description {
        let offer = self.client.local_description().expect("an offer");
        Description::parse(&offer.sdp).expect("valid")
    }

    /// Lets the client answer the node's next offer, and returns that.
    pub(super) fn answer_offer(&mut self) -> Offer {
        let offer = self.next_offer();
        self.answer(&offer);
        offer
    }

    pub(super) fn next_offer(&mut self) -> Offer {
        let Some(PeerEvent::Offered(offer)) = self.peer.poll_event(self.now) else {
            panic!("no offer");
        };
        offer
    }

    pub(super) fn answer(&mut self, offer: &Offer) {
        let description = RTCSessionDescription::offer(offer.sdp.clone()).expect("valid");
        self.client
            .set_remote_description(self.now, description)
            .expect("valid");
        let answer = self.client.create_answer(None).expect("an answer");
        let description = Description::parse(&answer.sdp).expect("valid");
        self.client
            .set_local_description(self.now, answer)
            .expect("valid");
        self.peer.take_answer(offer.id, description, self.now);
    }

    /// Subscribes the client to a new audio track.
    pub(super) fn subscribe(&mut self) -> TrackId {
        let track = track();
        self.peer.subscribe(self.header(track.clone()));
        track
    }

    fn header(&self, id: TrackId) -> TrackHeader {
        TrackHeader {
            id,
            publisher: ParticipantSid::from_random(rand::random()),
            kind: MediaKind::Audio,
            is_encrypted: self.has_encrypted_tracks,
        }
    }

    /// Subscribes the client to new tracks, for which it offers sections.
    pub(super) fn receive_tracks(&mut self, count: usize) -> Vec<TrackId> {
        let tracks = (0..count).map(|_| {
            let options = RTCRtpTransceiverInit {
                direction: RTCRtpTransceiverDirection::Recvonly,
                ..Default::default()
            };
            self.client
                .add_transceiver_from_kind(RtpCodecKind::Audio, Some(options))
                .expect("a section");
            self.subscribe()
        });
        let tracks = tracks.collect();
        self.negotiate();
        tracks
    }

    /// Sends the client packets of a track with these numbers.
    pub(super) fn forward(&mut self, track: &TrackId, sequences: impl IntoIterator<Item = u16>) {
        for sequence in sequences {
            self.peer
                .send_media(track, &packet(sequence), false, self.now);
        }
        self.run_peer();
    }

    /// The numbers of the packets that the client has received since the last call.
    pub(super) fn heard(&mut self) -> Vec<u16> {
        let read = std::iter::from_fn(|| self.client.poll_media_read());
        let sequences = read.filter_map(|read| {
            let RTCMessage::RtpPacket(_, packet) = read.message else {
                return None;
            };
            Some(packet.header.sequence_number)
        });
        sequences.collect()
    }

    /// Sends the client a message. Returns whether its sender should slow down.
    pub(super) fn send_data(&mut self, channel: Channel, octets: Bytes) -> bool {
        self.peer.channels.send(channel, octets, self.now);
        self.peer.channels.is_congested()
    }

    /// Lets the client send a reliable message.
    pub(super) fn send(&mut self, message: &[u8]) {
        let (channel, _) = self.own.expect("the client offers");
        let mut channel = self.client.data_channel(channel).expect("open");
        channel.send(self.now, message.into()).expect("queued");
    }

    /// Lets the client speak, and returns how many of its packets have arrived.
    pub(super) fn run(&mut self, seconds: u32) -> usize {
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

    pub(super) fn speak(&mut self) {
        let Some((_, sender)) = self.own else { return };
        self.sequence += 1;
        let header = rtc::rtp::Header {
            version: 2,
            payload_type: 111,
            sequence_number: self.sequence,
            ssrc: 1,
            ..Default::default()
        };
        let payload = packet(self.sequence).payload;
        let mut sender = self.client.rtp_sender(sender).expect("a sender");
        sender
            .write_rtp(self.now, rtc::rtp::Packet { header, payload })
            .expect("negotiated");
    }

    fn deliver(&mut self, datagram: &[u8]) {
        if (self.loses)(datagram) {
            return;
        }
        let copy = self.damage.as_mut().map(|random| damaged(datagram, random));
        for datagram in copy.as_deref().into_iter().chain([datagram]) {
            if is_stun(datagram) && !is_response(datagram) {
                let _ = self.peer.receive_check(datagram, self.route, self.now);
            } else {
                self.peer.receive(
                    datagram,
                    self.route,
                    |one| self.received.push(one),
                    self.now,
                );
            }
        }
    }

    pub(super) fn run_peer(&mut self) {
        let now = self.now;
        if self.peer.poll_timeout(now).is_some_and(|due| due <= now) {
            self.peer.handle_timeout(now);
        }
        self.events
            .extend(std::iter::from_fn(|| self.peer.poll_event(now)));
        self.peer.transmit(now);
        let sent = std::iter::from_fn(|| self.peer.transport.poll_datagram());
        for (datagram, _) in
            sent.filter(|(datagram, route)| *route == self.route && !(self.loses)(datagram))
        {
            let transport = TransportContext {
                local_addr: CLIENT,
                peer_addr: SocketAddr::new(IP, NODE.udp_port),
                ..TransportContext::default()
            };
            let message = (*datagram).into();
            let _ = self.client.handle_read(TaggedBytesMut {
                now,
                transport,
                message,
            });
        }
    }
}

fn track() -> TrackId {
    TrackId::from_random(rand::random())
}

pub(super) fn packet(sequence: u16) -> MediaPacket {
    MediaPacket {
        encoding: Encoding::Common,
        sequence,
        timestamp: u32::from(sequence) * 960,
        is_marked: false,
        level_below: 30,
        payload: Bytes::from_static(&[0x78; 60]),
    }
}

/// A copy with one changed octet, or without its end.
pub(super) fn damaged(octets: &[u8], random: &mut StdRng) -> Vec<u8> {
    let mut copy = octets.to_vec();
    let at = random.random_range(..copy.len());
    if random.random_ratio(1, 4) {
        copy.truncate(at);
    } else {
        copy[at] ^= random.random_range(1..=u8::MAX);
    }
    copy
}

/// A connection for Opus, without candidates.
fn build(settings: SettingEngine, now: Instant) -> Result<RTCPeerConnection, Error> {
    RTCPeerConnectionBuilder::new()
        .with_configuration(client_settings::configuration())
        .with_media_engine(client_settings::media_engine()?)
        .with_interceptor_registry(client_settings::interceptors())
        .with_setting_engine(settings)
        .build(now)
}

/// A candidate for UDP.
fn host_candidate(address: SocketAddr) -> Result<RTCIceCandidateInit, Error> {
    let host = CandidateHostConfig {
        base_config: CandidateConfig {
            network: "udp".to_owned(),
            address: address.ip().to_string(),
            port: address.port(),
            component: 1,
            ..Default::default()
        },
        ..Default::default()
    };
    RTCIceCandidate::from(&host.new_candidate_host()?).to_json()
}
