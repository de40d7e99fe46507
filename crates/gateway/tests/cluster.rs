//! Calls into rooms of other nodes: SIP and RTP with the phones, gRPC and relayed audio between the nodes.

use std::net::{IpAddr, Ipv4Addr, SocketAddr, UdpSocket};
use std::sync::Arc;
use std::sync::atomic::{AtomicU16, Ordering};
use std::time::{Duration, Instant};

use tandem_audio::tone::{self, Sine};
use tandem_audio::{Decoder, EDGE_FRAME, Encoder};
use tandem_control_plane::{Config, ControlPlane, ControlPlaneOwner, Vault};
use tandem_coordination::{Coordination, CoordinationOwner};
use tandem_gateway::{
    AnswerPolicy, Gateway, GatewayCommand, GatewayConfig, MediaEventForwarder, Services,
};
use tandem_model::{
    Attributes, DispatchRuleSpec, MediaEncryption, RoomName, RoomOptions, RuleKind, RuleScope,
};
use tandem_provisioning::{Actor, Command};
use tandem_rooms::{Cluster, PlainDial, RoomDefaults, RoomNode, Rooms};
use tandem_rtp_io::{
    MediaConfig, MediaOwner, PortRange, Relay, RelayConfig, RelayOwner, start as start_media,
};
use tandem_rtp_proto::{Codec, RtpHeader, RtpPacket};
use tandem_sip_io::{Listener, SipIo};
use tandem_sip_proto::{RefusedNetworks, Transport};
use tokio::net::TcpListener;
use tokio_stream::wrappers::TcpListenerStream;
use tonic::transport::Server;

const HOST: IpAddr = IpAddr::V4(Ipv4Addr::LOCALHOST);
const ANY: SocketAddr = SocketAddr::new(HOST, 0);
const TIMEOUT: Duration = Duration::from_secs(60);
/// Each node takes the next hundred ports.
static PORTS: AtomicU16 = AtomicU16::new(29_000);

/// A node with all roles but the control plane, which all nodes share.
struct Node {
    id: u64,
    sip: SipIo<GatewayCommand>,
    cluster: Cluster,
    peers: SocketAddr,
    runtime: Option<tokio::runtime::Runtime>,
    owners: Option<(MediaOwner, RelayOwner)>,
}

impl Node {
    fn start(id: u64, coordination: &Coordination) -> Self {
        let runtime = runtime();
        let first = PORTS.fetch_add(100, Ordering::Relaxed);
        let config = MediaConfig {
            ports: PortRange(first..=first + 99),
            ..MediaConfig::default()
        };
        let post = Arc::new(MediaEventForwarder::default());
        let (media, media_owner) = start_media(config, post.clone()).expect("the engine starts");
        let config = RelayConfig {
            listen: ANY,
            announced: None,
        };
        let (relay, relay_owner) = Relay::start(config, media.clone()).expect("a port");
        let rooms = Rooms::new(Arc::new(media.clone()), RoomDefaults::default());
        let (cluster, peers) = runtime.block_on(async {
            let dial = Box::new(PlainDial);
            let cluster = Cluster::new(id, rooms.clone(), media.clone(), relay, dial);
            let listener = TcpListener::bind(ANY).await.expect("a port");
            let peers = listener.local_addr().expect("an address");
            let service = cluster.service().expect("it is among others");
            let server = Server::builder()
                .add_service(service)
                .serve_with_incoming(TcpListenerStream::new(listener));
            tokio::spawn(server);
            (cluster, peers)
        });
        let services = Services {
            capture: tandem_sip_trace::Capture::new(tandem_sip_trace::Bounds::default()),
            plane: coordination.plane().clone(),
            coordination: coordination.clone(),
            rooms,
            media,
            refused: RefusedNetworks::default(),
        };
        let config = GatewayConfig {
            answer: AnswerPolicy::AtOnce,
            ..GatewayConfig::default()
        };
        let listener = Listener {
            transport: Transport::Udp,
            address: ANY,
        };
        let sip = tandem_sip_io::start(
            tandem_sip_io::Config::new(vec![listener]),
            |command_sender, _| {
                Gateway::new(config, services, command_sender, [1; 32]).in_cluster(cluster.clone())
            },
        );
        let sip = sip.expect("a port");
        post.deliver_to(&sip.command_sender());
        Self {
            id,
            sip,
            cluster,
            peers,
            runtime: Some(runtime),
            owners: Some((media_owner, relay_owner)),
        }
    }

    /// Stops its servers without telling the other nodes.
    fn kill(&mut self) {
        if let Some(runtime) = self.runtime.take() {
            runtime.shutdown_background();
        }
        if let Some((media, relay)) = self.owners.take() {
            relay.shutdown();
            media.shutdown();
        }
    }
}

fn runtime() -> tokio::runtime::Runtime {
    tokio::runtime::Builder::new_multi_thread()
        .worker_threads(1)
        .enable_all()
        .build()
        .expect("a runtime")
}

/// A cluster with two rooms: the last node owns the first room, the first node the second. The called number selects
/// the room: 100, 200, or 300 for a new room for each caller.
struct Net {
    nodes: Vec<Node>,
    rooms: [RoomName; 2],
    coordination: Option<CoordinationOwner>,
    plane: Option<ControlPlaneOwner>,
    runtime: tokio::runtime::Runtime,
    _dir: tempfile::TempDir,
}

impl Net {
    fn of(count: u64) -> Self {
        let runtime = runtime();
        let dir = tempfile::tempdir().expect("a directory");
        let config = Config {
            dir: dir.path().to_owned(),
            node_id: 1,
            ended_calls: 100,
            refused_calls: 100,
            calls_without_trunk: tandem_control_plane::CallsWithoutTrunk::FromLoopback,
            metrics: Arc::new(()),
        };
        let opened = runtime.block_on(ControlPlane::open(config, Vault::from_key([7; 32])));
        let (plane, owner) = opened.expect("opens");
        let started = Coordination::start(plane.clone(), dir.path(), Arc::new(()));
        let (coordination, coordination_owner) = runtime.block_on(started);
        let nodes: Vec<Node> = (1..=count)
            .map(|id| Node::start(id, &coordination))
            .collect();
        for node in &nodes {
            let known = nodes.iter().map(|node| RoomNode {
                id: node.id,
                address: node.peers.to_string(),
                is_alive: true,
                is_reachable: true,
            });
            node.cluster.set_nodes(known.collect());
        }
        let rooms = [count, 1].map(|home| {
            let mut names = (0..).map(|number| format!("room-{number}"));
            let room = names.find_map(|name| {
                let name = RoomName::try_new(&name).expect("a name");
                let owner_of = nodes[0].cluster.owner_of(&name).expect("nodes are known");
                (owner_of.id == home).then_some(name)
            });
            room.expect("each node has a share of the names")
        });
        let [last, first] = rooms
            .clone()
            .map(|room_name| RuleKind::Direct { room_name });
        let own = RuleKind::Individual {
            room_prefix: "own".into(),
            no_randomness: false,
        };
        for (number, kind) in [("100", last), ("200", first), ("300", own)] {
            let command = Command::CreateDispatchRule(Box::new(rule(number, kind)));
            let made = runtime.block_on(plane.execute(Actor::new("test"), command));
            made.expect("recorded");
        }
        Self {
            nodes,
            rooms,
            coordination: Some(coordination_owner),
            plane: Some(owner),
            runtime,
            _dir: dir,
        }
    }
}

impl Drop for Net {
    fn drop(&mut self) {
        for node in &mut self.nodes {
            node.kill();
        }
        if let Some(coordination) = self.coordination.take() {
            self.runtime.block_on(coordination.shutdown());
        }
        if let Some(plane) = self.plane.take() {
            self.runtime.block_on(plane.shutdown());
        }
    }
}

fn rule(number: &str, kind: RuleKind) -> DispatchRuleSpec {
    DispatchRuleSpec {
        name: number.into(),
        metadata: "".into(),
        kind,
        pin: None,
        scope: RuleScope {
            numbers: vec![tandem_model::PhoneNumber::new(number)],
            ..RuleScope::default()
        },
        hide_phone_number: false,
        attributes: Attributes::new(),
        room: RoomOptions::default(),
        krisp_enabled: false,
        media_encryption: MediaEncryption::default(),
        media: None,
        options: None,
    }
}

/// A SIP phone that sends a tone and keeps the received audio.
struct Phone {
    sip: UdpSocket,
    rtp: UdpSocket,
    media: SocketAddr,
    from: &'static str,
    sine: Sine,
    encoder: Encoder,
    decoder: Decoder,
    sequence: u16,
    received: Vec<i16>,
}

impl Phone {
    /// Calls a number at a node, and waits for the answer.
    fn call(node: &Node, from: &'static str, to: &str, hertz: f32) -> Self {
        let sip = UdpSocket::bind(ANY).expect("a socket");
        let gateway = node.sip.listeners()[0].address;
        sip.connect(gateway).expect("an address");
        sip.set_read_timeout(Some(TIMEOUT)).expect("a socket");
        let rtp = UdpSocket::bind(ANY).expect("a socket");
        rtp.set_nonblocking(true).expect("a socket");
        let own = sip.local_addr().expect("an address");
        let port = rtp.local_addr().expect("an address").port();
        let sdp = format!(
            "v=0\r\no=- 1 1 IN IP4 127.0.0.1\r\ns=-\r\nc=IN IP4 127.0.0.1\r\nt=0 0\r\nm=audio {port} RTP/AVP 0\r\n"
        );
        let head = |method: &str, number: u32, to_tag: &str| {
            format!(
                "{method} sip:{to}@{gateway} SIP/2.0\r\nVia: SIP/2.0/UDP {own};branch=z9hG4bK{method}{from}\r\n\
                 From: <sip:{from}@{own}>;tag=f{from}\r\nTo: <sip:{to}@{gateway}>{to_tag}\r\nCall-ID: c{from}@{own}\r\n\
                 CSeq: {number} {method}\r\nMax-Forwards: 70\r\nContact: <sip:{from}@{own}>\r\n"
            )
        };
        let invite = format!(
            "{}Content-Type: application/sdp\r\nContent-Length: {}\r\n\r\n{sdp}",
            head("INVITE", 1, ""),
            sdp.len()
        );
        sip.send(invite.as_bytes()).expect("loopback takes it");
        let mut phone = Self {
            sip,
            rtp,
            media: ANY,
            from,
            sine: Sine::new(hertz, 8000, 8000),
            encoder: Encoder::new(Codec::Pcmu),
            decoder: Decoder::new(Codec::Pcmu),
            sequence: 0,
            received: Vec::new(),
        };
        let answer = phone.next(|text| text.starts_with("SIP/2.0 2"));
        let tag = answer
            .split("\r\nTo:")
            .nth(1)
            .and_then(|to| to.split(";tag=").nth(1));
        let tag = tag.and_then(|tag| tag.split("\r\n").next()).expect("a tag");
        let ack = format!(
            "{}Content-Length: 0\r\n\r\n",
            head("ACK", 1, &format!(";tag={tag}"))
        );
        phone.sip.send(ack.as_bytes()).expect("loopback takes it");
        let port = answer
            .split("m=audio ")
            .nth(1)
            .and_then(|line| line.split(' ').next());
        let port = port.and_then(|port| port.parse().ok()).expect("a port");
        phone.media = SocketAddr::new(HOST, port);
        phone
    }

    /// Waits for the next matching message.
    fn next(&self, is_it: impl Fn(&str) -> bool) -> String {
        let mut space = [0; 4000];
        let deadline = Instant::now() + TIMEOUT;
        while Instant::now() < deadline {
            let count = self.sip.recv(&mut space).expect("the gateway sends");
            let text = String::from_utf8_lossy(&space[..count]).into_owned();
            assert!(
                is_it(&text) || !text.starts_with("SIP/2.0 4"),
                "{}: {text}",
                self.from
            );
            if is_it(&text) {
                return text;
            }
        }
        panic!("{}: it never came", self.from);
    }

    /// Waits for BYE, and returns its `Reason` line.
    fn expect_bye(&self) -> String {
        let bye = self.next(|text| text.starts_with("BYE "));
        let keep = ["Via:", "From:", "To:", "Call-ID:", "CSeq:"];
        let kept: Vec<&str> = bye
            .lines()
            .filter(|line| keep.iter().any(|name| line.starts_with(name)))
            .collect();
        let ok = format!(
            "SIP/2.0 200 OK\r\n{}\r\nContent-Length: 0\r\n\r\n",
            kept.join("\r\n")
        );
        self.sip.send(ok.as_bytes()).expect("loopback takes it");
        let reason = bye.lines().find(|line| line.starts_with("Reason:"));
        reason.unwrap_or_default().to_owned()
    }

    fn exchange_frame(&mut self) {
        let mut samples = [0; EDGE_FRAME];
        self.sine.fill(&mut samples[..160]);
        let mut packet = [0; RtpHeader::OCTETS + Codec::FRAME_OCTETS];
        let header = RtpHeader {
            marker: false,
            payload_type: 0,
            sequence: self.sequence,
            timestamp: u32::from(self.sequence) * 160,
            ssrc: 7,
        };
        self.sequence += 1;
        header.write(packet.first_chunk_mut().expect("a header"));
        let payload = packet.last_chunk_mut().expect("20 ms");
        self.encoder.encode(&samples, payload);
        let sent = self.rtp.send_to(&packet, self.media);
        sent.expect("loopback takes it");
        let mut buffer = [0; 1500];
        while let Ok((count, _)) = self.rtp.recv_from(&mut buffer) {
            let packet = RtpPacket::parse(&buffer[..count]).expect("the gateway sends RTP");
            let mut samples = [0; EDGE_FRAME];
            let decoded = self.decoder.decode(packet.payload, &mut samples);
            self.received.extend_from_slice(decoded);
        }
    }

    /// How much louder one tone is than another, in decibels.
    fn louder(&self, wanted: f32, unwanted: f32) -> f32 {
        tone::louder(&self.received, wanted, unwanted, 8000)
    }
}

/// How long the phones talk before the received audio is checked.
const TALK_TIME: Duration = Duration::from_millis(600);

/// Lets two phones send 440 and 1,000 Hz until each receives the other's tone and not its own. A busy machine only
/// needs more attempts.
fn wait_for_two_way_audio(phones: &mut [Phone; 2]) {
    let deadline = Instant::now() + TIMEOUT;
    loop {
        phones.iter_mut().for_each(|phone| phone.received.clear());
        talk(phones, TALK_TIME);
        let louder = [
            phones[0].louder(1000.0, 440.0),
            phones[1].louder(440.0, 1000.0),
        ];
        if louder.iter().all(|louder| *louder > 20.0) {
            return;
        }
        assert!(Instant::now() < deadline, "{louder:?} dB");
    }
}

/// Lets all phones send and receive in real time.
fn talk(phones: &mut [Phone], time: Duration) {
    let (start, mut next) = (Instant::now(), Instant::now());
    while start.elapsed() < time {
        phones.iter_mut().for_each(Phone::exchange_frame);
        next += Duration::from_millis(20);
        std::thread::sleep(next.saturating_duration_since(Instant::now()));
    }
}

#[test]
fn single_call_room_is_local() {
    let net = Net::of(3);
    let callers = [["11", "12", "13"], ["21", "22", "23"], ["31", "32", "33"]];
    let mut phones = Vec::new();
    for (node, callers) in net.nodes.iter().zip(callers) {
        phones.extend(callers.map(|from| Phone::call(node, from, "300", 440.0)));
        let rooms = node.cluster.here().list_rooms(&[]);
        let mut names: Vec<_> = rooms.iter().map(|room| room.name.as_str()).collect();
        names.sort_unstable();
        assert_eq!(names.len(), callers.len(), "{names:?}");
        for (name, from) in names.iter().zip(callers) {
            assert!(name.starts_with(&format!("own_{from}_")), "{name}");
            // The other nodes find it like any room.
            for other in &net.nodes {
                let found = net.runtime.block_on(other.cluster.list_rooms(&[*name]));
                assert_eq!(found.len(), 1);
            }
        }
        assert_eq!(node.cluster.remote_participants(), 0);
    }
}

#[test]
fn room_across_gateways() {
    let net = Net::of(3);
    let mut phones = [
        Phone::call(&net.nodes[0], "1", "100", 440.0),
        Phone::call(&net.nodes[1], "2", "100", 1000.0),
    ];
    wait_for_two_way_audio(&mut phones);
    let asked = &net.nodes[1].cluster;
    let people = || {
        let listed = net.runtime.block_on(asked.list_participants(&net.rooms[0]));
        listed.expect("answered")
    };
    let deadline = Instant::now() + TIMEOUT;
    while !people()
        .iter()
        .all(|person| &*person.attributes["sip.callStatus"] == "active")
    {
        assert!(Instant::now() < deadline, "{:?}", people());
    }
    let people = people();
    assert_eq!(people.len(), 2);
    let caller = people.iter().find(|who| who.identity.ends_with('1'));
    let identity = &caller.expect("the first caller").identity;
    let removed = net
        .runtime
        .block_on(asked.remove_participant(&net.rooms[0], identity));
    assert!(removed.expect("answered").is_ok());
    let reason = phones[0].expect_bye();
    assert!(reason.contains("removed"), "{reason}");
    let deleted = net.runtime.block_on(asked.delete_room(&net.rooms[0]));
    assert!(deleted.expect("answered").is_ok());
    let reason = phones[1].expect_bye();
    assert!(reason.contains("room-deleted"), "{reason}");
}

#[test]
fn node_loss_ends_no_call_at_other_gateways() {
    let mut net = Net::of(3);
    let moved = Phone::call(&net.nodes[0], "1", "100", 440.0);
    let mut kept = [
        Phone::call(&net.nodes[0], "2", "200", 440.0),
        Phone::call(&net.nodes[1], "3", "200", 1000.0),
    ];
    talk(&mut kept, Duration::from_millis(200));
    net.nodes[2].kill();
    wait_for_two_way_audio(&mut kept);
    // The other nodes were not told of the loss: the next node in order takes over the room.
    let later = Phone::call(&net.nodes[1], "4", "100", 1000.0);
    wait_for_two_way_audio(&mut [moved, later]);
}
