//! Several nodes with rooms in one process, connected by gRPC and relayed audio over the loopback interface.

use std::net::{IpAddr, Ipv4Addr, SocketAddr};
use std::sync::{Arc, Mutex};
use std::time::{Duration, Instant};

use tandem_model::{Attributes, Region, Residency, RoomName, Timestamp};
use tandem_peers::Peers;
use tandem_rooms::{
    Cluster, Entering, Join, ParticipantHandle, ParticipantKind, ParticipantSink, RelayedAudio,
    RemoteParticipant, Replaces, RoomDefaults, RoomEvent, RoomNode, RoomNodeState, RoomUpdate,
    Rooms,
};
use tandem_rtp_io::{
    LegConfig, LegId, Media, MediaConfig, MediaEvent, MediaEvents, PortRange, Relay, RelayConfig,
    start,
};
use tandem_rtp_proto::Codec;
use tandem_rtp_proto::sdp::AudioStream;
use tandem_test_kit::{RtpPeer, media_ports, wait_until};
use tokio::net::TcpListener;
use tokio_stream::wrappers::TcpListenerStream;
use tonic::transport::Server;

const HOST: IpAddr = IpAddr::V4(Ipv4Addr::LOCALHOST);

/// Ignores media events: these tests check the received audio.
pub(crate) struct IgnoreEvents;

impl MediaEvents for IgnoreEvents {
    fn media_event(&self, _: u64, _: MediaEvent) {}
}

pub(crate) struct Node {
    pub(crate) id: u64,
    pub(crate) address: SocketAddr,
    peers: Peers,
    pub(crate) cluster: Cluster,
    pub(crate) media: Media,
    pub(crate) relay: Relay,
    /// Runs the node's connections, which end with it.
    runtime: Option<tokio::runtime::Runtime>,
    owners: Option<(tandem_rtp_io::MediaOwner, tandem_rtp_io::RelayOwner)>,
}

impl Node {
    pub(crate) fn start(id: u64) -> Self {
        let runtime = tokio::runtime::Builder::new_multi_thread()
            .worker_threads(1)
            .enable_all()
            .build()
            .expect("a runtime");
        let config = MediaConfig {
            ports: PortRange(media_ports(100)),
            quarantine: Duration::ZERO,
            ..MediaConfig::default()
        };
        let (media, media_owner) =
            start(config, Arc::new(IgnoreEvents)).expect("the engine starts");
        let listen = SocketAddr::new(HOST, 0);
        let config = RelayConfig {
            listen,
            announced: None,
        };
        let (relay, relay_owner) = Relay::start(config, media.clone()).expect("a port");
        let rooms = Rooms::new(Arc::new(media.clone()), RoomDefaults::default());
        let peers = Peers::new("test", id, None);
        let (cluster, address) = runtime.block_on(async {
            let cluster = Cluster::new(&peers, rooms, media.clone(), relay.clone());
            let listener = TcpListener::bind(listen).await.expect("a port");
            let address = listener.local_addr().expect("an address");
            let server = Server::builder()
                .max_concurrent_streams(None)
                .add_service(cluster.service().expect("part of a cluster"))
                .serve_with_incoming(TcpListenerStream::new(listener));
            tokio::spawn(server);
            let reporting = cluster.clone();
            tokio::spawn(async move { reporting.keep_reporting().await });
            (cluster, address)
        });
        Self {
            id,
            address,
            peers,
            cluster,
            media,
            relay,
            runtime: Some(runtime),
            owners: Some((media_owner, relay_owner)),
        }
    }

    pub(crate) fn block_on<T>(&self, future: impl Future<Output = T>) -> T {
        self.runtime
            .as_ref()
            .expect("the node is running")
            .block_on(future)
    }

    /// Stops the node without notifying the others, like a power failure.
    pub(crate) fn kill(&mut self) {
        if let Some(runtime) = self.runtime.take() {
            runtime.shutdown_background();
        }
        if let Some((media, relay)) = self.owners.take() {
            relay.shutdown();
            media.shutdown();
        }
    }
}

impl Drop for Node {
    fn drop(&mut self) {
        self.kill();
    }
}

/// Starts `count` nodes that know each other.
pub(crate) fn nodes(count: u64) -> Vec<Node> {
    let nodes: Vec<Node> = (1..=count).map(Node::start).collect();
    set_alive(&nodes, |_| true);
    nodes
}

/// Tells all nodes which nodes are alive.
pub(crate) fn set_alive(nodes: &[Node], is_alive: impl Fn(u64) -> bool) {
    for node in nodes {
        node.cluster.set_nodes(known(nodes, &is_alive));
    }
}

/// Gives the nodes each other's addresses, and returns their view of each other.
pub(crate) fn known(nodes: &[Node], is_alive: impl Fn(u64) -> bool) -> Vec<RoomNode> {
    let addresses = || {
        nodes
            .iter()
            .map(|node| (node.id, node.address.to_string()))
            .collect()
    };
    for node in nodes {
        node.peers.set_members(addresses);
    }
    let known = nodes.iter().map(|node| RoomNode {
        id: node.id,
        // The tens of an id are the node's region.
        region: Some(region(node.id / 10)),
        round_trip: Duration::ZERO,
        has_rooms: true,
        state: if is_alive(node.id) {
            RoomNodeState::Ready
        } else {
            RoomNodeState::Silent
        },
        incarnation: 1,
    });
    known.collect()
}

pub(crate) fn region(number: u64) -> Region {
    Region::try_new(&format!("region-{number}")).expect("a name")
}

pub(crate) fn room(text: &str) -> RoomName {
    RoomName::try_new(text).expect("a name")
}

/// The name of a room that this node has claimed, so that its first participant opens it there.
pub(crate) fn room_owned_by(node: &Node, series: &str) -> RoomName {
    let mut names = (0..).map(|number| room(&format!("{series}-{number}")));
    let name = names
        .find(|name| node.cluster.owns_room(name))
        .expect("each node has a share of the names");
    assert_eq!(node.block_on(node.cluster.node_for(&name)), None);
    name
}

#[derive(Default)]
pub(crate) struct Sink {
    events: Mutex<Vec<RoomEvent>>,
    updates: Mutex<Vec<RoomUpdate>>,
    residency: Mutex<Residency>,
}

impl ParticipantSink for Sink {
    fn room_event(&self, event: RoomEvent) {
        self.events.lock().expect("no panics").push(event);
    }

    fn room_update(&self, update: &RoomUpdate) {
        self.updates.lock().expect("no panics").push(update.clone());
    }

    fn room_bound(&self, residency: &Residency) {
        self.residency
            .lock()
            .expect("no panics")
            .clone_from(residency);
    }
}

impl Sink {
    /// The regions of the room, as far as the participant has been told.
    pub(crate) fn residency(&self) -> Residency {
        self.residency.lock().expect("no panics").clone()
    }

    pub(crate) fn updates(&self) -> Vec<RoomUpdate> {
        self.updates.lock().expect("no panics").clone()
    }

    pub(crate) fn has(&self, is_it: impl Fn(RoomEvent) -> bool) -> bool {
        let seen = self.events.lock().expect("no panics");
        seen.iter().any(|event| is_it(*event))
    }

    pub(crate) fn seen(&self) -> Vec<RoomEvent> {
        self.events.lock().expect("no panics").clone()
    }
}

/// A participant on this node or another; leaves the room when dropped.
pub(crate) enum Membership {
    Here(Cluster, ParticipantHandle),
    Remote(RemoteParticipant),
}

impl Drop for Membership {
    fn drop(&mut self) {
        match self {
            Self::Here(cluster, handle) => cluster.here().leave(handle),
            Self::Remote(_) => {}
        }
    }
}

/// A participant with a leg on a node, and the peer at the far end of that leg.
pub(crate) struct ToneParticipant {
    pub(crate) sink: Arc<Sink>,
    pub(crate) membership: Option<Membership>,
    pub(crate) leg: LegId,
    media: Media,
    rtp: RtpPeer,
    engine: SocketAddr,
}

impl ToneParticipant {
    /// Opens a call on a node and asks to join a room.
    pub(crate) fn call(
        node: &Node,
        room: &RoomName,
        identity: &str,
        codec: Codec,
        hertz: f32,
    ) -> Self {
        Self::call_with(node, codec, hertz, |leg, sink| {
            join(room, identity, Some(leg), sink)
        })
    }

    /// Like [`Self::call`], with any request to join.
    pub(crate) fn call_with(
        node: &Node,
        codec: Codec,
        hertz: f32,
        join: impl FnOnce(LegId, &Arc<Sink>) -> Join,
    ) -> Self {
        let rtp = RtpPeer::bind(HOST, codec, hertz);
        let reservation = node.media.reserve(HOST, HOST).expect("a port");
        let engine = reservation.address();
        let config = LegConfig {
            stream: Some(AudioStream {
                remote_rtcp: SocketAddr::new(HOST, 9),
                ..AudioStream::plain(codec, rtp.address())
            }),
            signalling: tandem_rtp_proto::Signalling::admitted([192, 0, 2, 1].into()),
            media_timeout: None,
            detects_dtmf: Some(false),
            drops_audio_during_dtmf: false,
            cookie: 0,
        };
        let leg = node.media.open(reservation, config);
        node.media.start(leg);
        let sink = Arc::new(Sink::default());
        let join = join(leg, &sink);
        let membership = match node.cluster.enter(join, audio(codec)) {
            Entering::Now(joined) => {
                let joined = joined.expect("joined");
                let heard = joined.heard;
                sink.room_event(RoomEvent::Entered { heard });
                Membership::Here(node.cluster.clone(), joined.handle)
            }
            Entering::Later(participant) => Membership::Remote(participant),
        };
        Self {
            sink,
            membership: Some(membership),
            leg,
            media: node.media.clone(),
            rtp,
            engine,
        }
    }

    /// Waits until the participant has joined.
    pub(crate) fn joined(self) -> Self {
        wait_until("the caller has joined", || {
            self.sink
                .has(|event| matches!(event, RoomEvent::Entered { .. }))
        });
        self
    }

    /// Talks until the room returns the participant's tone.
    pub(crate) fn hear_own_tone(&mut self, hertz: f32) {
        wait_until("the tone returns", || {
            self.rtp.listen();
            self.rtp.clear_heard();
            talk(&mut [self], TALK_TIME);
            self.rtp.louder(hertz, 1700.0) > 20.0
        });
    }
}

impl Drop for ToneParticipant {
    fn drop(&mut self) {
        self.media.close(self.leg);
    }
}

pub(crate) fn join(room: &RoomName, identity: &str, leg: Option<LegId>, sink: &Arc<Sink>) -> Join {
    let attributes = [("sip.callStatus".into(), "ringing".into())];
    Join {
        room: room.clone(),
        identity: identity.into(),
        name: "n".into(),
        metadata: "m".into(),
        attributes: Attributes::from(attributes),
        kind: ParticipantKind::Sip,
        leg,
        client: None,
        room_config: None,
        former_room: None,
        restrictions: tandem_rooms::Restrictions::default(),
        residency: Residency::ANYWHERE,
        replaces: Replaces::Anybody,
        sink: sink.clone(),
        at: Timestamp { unix_nanos: 7 },
    }
}

/// How long two callers talk before the received audio is checked.
const TALK_TIME: Duration = Duration::from_millis(600);

/// Lets two callers talk until each hears the other and not itself. Repeats the check, because a busy machine causes
/// gaps.
pub(crate) fn hear_each_other(pair: [&mut ToneParticipant; 2], tones: [f32; 2]) {
    let [one, other] = pair;
    wait_until("the callers hear each other", || {
        one.rtp.clear_heard();
        other.rtp.clear_heard();
        talk(&mut [one, other], TALK_TIME);
        one.rtp.louder(tones[1], tones[0]) > 20.0 && other.rtp.louder(tones[0], tones[1]) > 20.0
    });
}

/// Lets all callers send and receive in real time.
fn talk(phones: &mut [&mut ToneParticipant], time: Duration) {
    let start = Instant::now();
    let mut next = Instant::now();
    while start.elapsed() < time {
        for phone in phones.iter_mut() {
            phone.rtp.send_tone(phone.engine);
            phone.rtp.listen();
        }
        next += Duration::from_millis(20);
        std::thread::sleep(next.saturating_duration_since(Instant::now()));
    }
}

/// The audio parameters of a caller, for rooms on other nodes.
pub(crate) fn audio(codec: Codec) -> RelayedAudio {
    RelayedAudio {
        codec,
        suppresses_noise: false,
    }
}
