//! Calls into rooms of other nodes: SIP and RTP with the phones, gRPC and relayed audio between the nodes.

use std::net::{IpAddr, Ipv4Addr, SocketAddr};
use std::path::Path;
use std::sync::Arc;
use std::time::{Duration, Instant};

use tandem_catalog::{Actor, Command};
use tandem_control_plane::{Config, ControlPlane, ControlPlaneOwner, Vault};
use tandem_gateway::{AnswerPolicy, Gateway, GatewayCommand, GatewayConfig, MediaEventForwarder};
use tandem_model::{
    DispatchRuleSpec, MediaEncryption, RoomName, RoomOptions, RuleAttributes, RuleKind, RuleScope,
};
use tandem_peers::Peers;
use tandem_rooms::{Cluster, RoomDefaults, RoomNode, RoomNodeState, Rooms};
use tandem_rtp_io::{
    MediaConfig, MediaOwner, PortRange, Relay, RelayConfig, RelayOwner, start as start_media,
};
use tandem_rtp_proto::Codec;
use tandem_sip_io::{Listener, SipIo};
use tandem_sip_proto::Transport;
use tandem_tasks::TaskGroup;
use tandem_test_kit::{Phone, TIMEOUT, media_ports, talk, talk_until};
use tokio::net::TcpListener;
use tokio_stream::wrappers::TcpListenerStream;
use tonic::transport::Server;

use crate::services;

const HOST: IpAddr = IpAddr::V4(Ipv4Addr::LOCALHOST);
const ANY: SocketAddr = SocketAddr::new(HOST, 0);

/// A node with all roles but the control plane, which all nodes share.
struct Node {
    id: u64,
    sip: SipIo<GatewayCommand>,
    cluster: Cluster,
    address: SocketAddr,
    peers: Peers,
    runtime: Option<tokio::runtime::Runtime>,
    owners: Option<(MediaOwner, RelayOwner)>,
}

impl Node {
    fn start(id: u64, plane: &ControlPlane, dir: &Path, tasks: &TaskGroup) -> Self {
        let runtime = runtime();
        let config = MediaConfig {
            ports: PortRange(media_ports(100)),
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
        let peers = Peers::new("test", id, None);
        let (cluster, address) = runtime.block_on(async {
            let cluster = Cluster::new(&peers, rooms.clone(), media.clone(), relay);
            let listener = TcpListener::bind(ANY).await.expect("a port");
            let address = listener.local_addr().expect("an address");
            let service = cluster.service().expect("it is among others");
            let server = Server::builder()
                .add_service(service)
                .serve_with_incoming(TcpListenerStream::new(listener));
            tokio::spawn(server);
            let reporting = cluster.clone();
            tokio::spawn(async move { reporting.keep_reporting().await });
            (cluster, address)
        });
        let services = services::start(plane, &rooms, &cluster, &media, dir, &runtime, tasks);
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
                Gateway::for_threads(config, services, cluster.clone())(command_sender)
            },
        );
        let sip = sip.expect("a port");
        post.deliver_to(&sip.command_sender());
        Self {
            id,
            sip,
            cluster,
            address,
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

/// A cluster with two rooms: the last node has claimed the first room, the first node the second. The called number selects
/// the room: 100, 200, or 300 for a new room for each caller.
struct Net {
    nodes: Vec<Node>,
    rooms: [RoomName; 2],
    tasks: Option<TaskGroup>,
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
        let tasks = TaskGroup::on(runtime.handle().clone());
        let nodes: Vec<Node> = (1..=count)
            .map(|id| Node::start(id, &plane, dir.path(), &tasks))
            .collect();
        for node in &nodes {
            node.peers.set_members(|| {
                nodes
                    .iter()
                    .map(|node| (node.id, node.address.to_string()))
                    .collect()
            });
            let known = nodes.iter().map(|node| RoomNode {
                id: node.id,
                region: None,
                round_trip: Duration::ZERO,
                has_rooms: true,
                state: RoomNodeState::Ready,
                incarnation: 1,
            });
            node.cluster.set_nodes(known.collect());
        }
        let rooms = [nodes.len() - 1, 0].map(|home| {
            let name = RoomName::try_new(&format!("room-{home}")).expect("a name");
            assert_eq!(runtime.block_on(nodes[home].cluster.node_for(&name)), None);
            name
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
            tasks: Some(tasks),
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
        if let Some(tasks) = self.tasks.take() {
            self.runtime
                .block_on(tasks.shutdown(Duration::from_secs(1)));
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
        attributes: RuleAttributes::default(),
        room: RoomOptions::default(),
        krisp_enabled: false,
        media_encryption: MediaEncryption::default(),
        media: None,
        options: None,
    }
}

/// Calls a number at a node, and waits for the answer.
fn call(node: &Node, from: &str, to: &str, hertz: f32) -> Phone {
    let gateway = node.sip.listeners()[0].address;
    let mut phone = Phone::new(gateway, from, to, Codec::Pcmu, hertz);
    phone.call();
    phone
}

/// Answers the next BYE, and returns its Reason.
fn expect_bye(phone: &Phone) -> String {
    let bye = phone.expect("BYE", |message| {
        message.is_request() && message.method().as_bytes() == b"BYE"
    });
    phone.answer_ok(&bye);
    String::from_utf8_lossy(bye.header_by_text(b"Reason").unwrap_or_default()).into_owned()
}

/// Lets two phones send 440 and 1,000 Hz until each receives the other's tone and not its own.
fn wait_for_two_way_audio(phones: &mut [Phone; 2]) {
    talk_until("both hear each other", &mut phones.each_mut(), |phones| {
        phones[0].louder(1000.0, 440.0) > 20.0 && phones[1].louder(440.0, 1000.0) > 20.0
    });
}

#[test]
fn single_call_room_is_local() {
    let net = Net::of(3);
    let callers = [["11", "12", "13"], ["21", "22", "23"], ["31", "32", "33"]];
    let mut phones = Vec::new();
    for (node, callers) in net.nodes.iter().zip(callers) {
        phones.extend(callers.map(|from| call(node, from, "300", 440.0)));
        let rooms = node
            .cluster
            .here()
            .list_rooms(tandem_model::ProjectId::DEFAULT, &[]);
        let mut names: Vec<_> = rooms.iter().map(|room| room.name.as_str()).collect();
        names.sort_unstable();
        assert_eq!(names.len(), callers.len(), "{names:?}");
        for (name, from) in names.iter().zip(callers) {
            assert!(name.starts_with(&format!("own_{from}_")), "{name}");
            // The other nodes find it like any room.
            for other in &net.nodes {
                let found = net.runtime.block_on(
                    other
                        .cluster
                        .list_rooms(tandem_model::ProjectId::DEFAULT, &[*name]),
                );
                assert_eq!(found.items.len(), 1);
            }
        }
        assert_eq!(node.cluster.remote_participants(), 0);
    }
}

#[test]
fn room_across_gateways() {
    let net = Net::of(3);
    let mut phones = [
        call(&net.nodes[0], "1", "100", 440.0),
        call(&net.nodes[1], "2", "100", 1000.0),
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
    let reason = expect_bye(&phones[0]);
    assert!(reason.contains("removed"), "{reason}");
    let deleted = net.runtime.block_on(asked.delete_room(&net.rooms[0]));
    assert!(deleted.expect("answered").is_ok());
    let reason = expect_bye(&phones[1]);
    assert!(reason.contains("room-deleted"), "{reason}");
}

#[test]
fn node_loss_ends_no_call_at_other_gateways() {
    let mut net = Net::of(3);
    let moved = call(&net.nodes[0], "1", "100", 440.0);
    let mut kept = [
        call(&net.nodes[0], "2", "200", 440.0),
        call(&net.nodes[1], "3", "200", 1000.0),
    ];
    talk(&mut kept.each_mut(), Duration::from_millis(200));
    net.nodes[2].kill();
    wait_for_two_way_audio(&mut kept);
    // The other nodes were not told of the loss: the room opens again at its callers.
    let later = call(&net.nodes[1], "4", "100", 1000.0);
    wait_for_two_way_audio(&mut [moved, later]);
}
