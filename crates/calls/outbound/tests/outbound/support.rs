//! A cluster of nodes that speak gRPC over the loopback, each with a gateway that only records requests.

use std::sync::atomic::{AtomicBool, Ordering};
use std::sync::{Arc, Mutex};
use std::time::Duration;

use futures::FutureExt as _;
use futures::future::BoxFuture;
use tandem_catalog::{Actor, Command};
use tandem_control_plane::{
    ClusterConfig, Config, ControlPlane, ControlPlaneOwner, Leader, Member, MembershipError, Roles,
    Timing, Vault,
};
use tandem_membership::nodes::{NodeInfo, Nodes};
use tandem_model::{
    Auth, CallId, CallOrigin, CountryCode, CountryRouteSpec, Destination, DispatchRuleId,
    MediaConfig, OutboundTrunkSpec, ParticipantSid, PartyNumbers, PhoneNumber, ReasonCode, Region,
    Revision, RoomName, RoutePolicy, Sealed, SipTransport, TrunkId,
};
use tandem_outbound::Outbound;
use tandem_outbound::{
    Begun, CallFailed, CallPlaced, Dial, GatewayBusy, Inheritance, MoveError, MoveRequest,
    NotTaken, Originate, OutboundLimits, OutboundParticipant, OutboundRequest, OwnAddresses,
    PlacedCall, PlacementMetrics, ScriptOutcome, ScriptRefusal, ScriptRequest, TransferError,
    TransferRequest, Transferred,
};
use tandem_tasks::TaskGroup;
use tandem_test_kit::{TIMEOUT, wait_until_async};
use tandem_usage::{CallOwner, Usage};
use tempfile::TempDir;
use tokio::net::TcpListener;
use tokio::runtime::{Builder, Runtime};
use tokio::sync::watch;
use tokio_stream::wrappers::TcpListenerStream;
use tonic::transport::Server;

/// Slower than usual, so that the leader does not change if a busy machine delays its heartbeats.
const STEADY: Timing = Timing {
    heartbeat: Duration::from_millis(100),
    election_min: Duration::from_millis(1_000),
    election_max: Duration::from_millis(2_000),
    distance: tandem_control_plane::Distance::Local,
};
/// The maximum age of a heartbeat at the start of a test, so that it stays valid while the test places a call.
const JUST_NOW: Duration = Duration::from_secs(1);

/// A gateway that records requests.
pub(crate) struct Gateway {
    pub(crate) asked: Mutex<Vec<OutboundRequest>>,
    pub(crate) abandoned: Mutex<Vec<String>>,
    /// The answer to all calls; `None` while they ring.
    answer: watch::Sender<Option<Result<(), CallFailed>>>,
    /// If set, calls never begin.
    pub(crate) is_stuck: AtomicBool,
}

impl Gateway {
    pub(crate) fn answers(&self, outcome: Result<(), CallFailed>) {
        self.answer.send_replace(Some(outcome));
    }

    pub(crate) fn calls(&self) -> Vec<String> {
        let asked = self.asked.lock().expect("not poisoned");
        asked
            .iter()
            .map(|request| request.call.to_string())
            .collect()
    }
}

impl Originate for Gateway {
    fn transfer(
        &self,
        _: TransferRequest,
    ) -> BoxFuture<'static, Result<Transferred, TransferError>> {
        async { Err(TransferError::UnknownCall) }.boxed()
    }

    fn relocate(&self, _: MoveRequest) -> BoxFuture<'static, Result<(), MoveError>> {
        async { Err(MoveError::UnknownCall) }.boxed()
    }

    fn change_script(&self, _: ScriptRequest) -> BoxFuture<'static, ScriptOutcome> {
        async { Err(ScriptRefusal::UnknownCall) }.boxed()
    }

    fn hang_up(&self, _: &CallId, _: ReasonCode) -> Result<(), GatewayBusy> {
        Ok(())
    }

    fn abandon(&self, call: &CallId) {
        self.abandoned
            .lock()
            .expect("not poisoned")
            .push(call.to_string());
    }

    fn originate(&self, request: OutboundRequest) -> BoxFuture<'static, Result<Begun, NotTaken>> {
        self.asked.lock().expect("not poisoned").push(request);
        if self.is_stuck.load(Ordering::Relaxed) {
            return futures::future::pending().boxed();
        }
        let mut answer = self.answer.subscribe();
        let answer = async move {
            let outcome = answer.wait_for(Option::is_some).await.expect("it lives");
            outcome.clone().expect("there is one")
        };
        let call = PlacedCall {
            custom_fields: "".into(),
            participant: ParticipantSid::try_new("PA_1").expect("an id"),
            sip_call_id: "1@gateway".into(),
        };
        let begun = Begun {
            call,
            answer: answer.boxed(),
        };
        async { Ok(begun) }.boxed()
    }
}

/// Records the placement metric of each request.
#[derive(Default)]
pub(crate) struct Placed(Mutex<Vec<CallPlaced>>);

impl Placed {
    pub(crate) fn all(&self) -> Vec<CallPlaced> {
        self.0.lock().expect("not poisoned").clone()
    }
}

impl PlacementMetrics for Placed {
    fn placed(&self, placed: CallPlaced) {
        self.0.lock().expect("not poisoned").push(placed);
    }
}

pub(crate) struct Node {
    pub(crate) id: u64,
    pub(crate) plane: ControlPlane,
    pub(crate) nodes: Arc<Nodes>,
    pub(crate) outbound: Arc<Outbound>,
    pub(crate) gateway: Arc<Gateway>,
    pub(crate) own: Member,
    /// The placement results of requests to this node.
    pub(crate) placed: Arc<Placed>,
    owner: ControlPlaneOwner,
    tasks: TaskGroup,
    /// The runtime that serves other nodes. Dropping it closes their connections.
    between: Option<Runtime>,
    _dir: TempDir,
}

impl Node {
    pub(crate) async fn start(id: u64, region: &str) -> Self {
        let listener = TcpListener::bind("127.0.0.1:0").await.expect("a port");
        let own = Member {
            address: listener.local_addr().expect("bound").to_string(),
            http: String::new(),
            region: region.to_owned(),
            roles: Roles {
                voter: id == 1,
                gateway: true,
                rooms: false,
            },
        };
        let dir = tempfile::tempdir().expect("a directory");
        let placed = Arc::new(Placed::default());
        let config = Config {
            dir: dir.path().to_owned(),
            node_id: id,
            ended_calls: 10,
            refused_calls: 100,
            calls_without_trunk: tandem_control_plane::CallsWithoutTrunk::Refuse,
            metrics: Arc::new(()),
        };
        let cluster = ClusterConfig {
            name: "test".to_owned(),
            own: own.clone(),
            timing: STEADY,
            leader_region: None,
            trust: None,
        };
        let opened = ControlPlane::join(config, Vault::from_key([7; 32]), cluster).await;
        let (plane, owner) = opened.expect("opens");
        let tasks = TaskGroup::current();
        let nodes = Nodes::start(plane.clone(), &tasks);
        let usage = Usage::start(Arc::clone(&nodes), dir.path(), &tasks).await;
        let outbound = Outbound::start(
            Arc::clone(&nodes),
            &usage,
            dir.path(),
            Arc::clone(&placed) as _,
            &tasks,
        )
        .await;

        nodes.introduce(NodeInfo {
            region: Region::try_new(region).ok(),
            is_gateway: true,
            most_calls: 10,
            ..NodeInfo::default()
        });
        nodes.set_ready();
        let gateway = Arc::new(Gateway {
            asked: Mutex::default(),
            abandoned: Mutex::default(),
            answer: watch::Sender::new(None),
            is_stuck: AtomicBool::new(false),
        });
        outbound.gateway().register(Arc::clone(&gateway) as _);
        let between = Builder::new_multi_thread()
            .worker_threads(1)
            .enable_all()
            .build()
            .expect("a runtime");
        let serving = Server::builder()
            .add_service(plane.raft_server())
            .add_service(nodes.server())
            .add_service(outbound.gateway().server())
            .serve_with_incoming(TcpListenerStream::new(listener));
        between.spawn(serving);
        Self {
            id,
            plane,
            nodes,
            outbound,
            gateway,
            own,
            placed,
            owner,
            tasks,
            between: Some(between),
            _dir: dir,
        }
    }

    /// Closes the connections of other nodes without notice, as in a crash.
    pub(crate) fn vanish(&mut self) {
        if let Some(between) = self.between.take() {
            between.shutdown_background();
        }
    }

    pub(crate) async fn stop(mut self) {
        self.vanish();
        drop(self.plane);
        drop((self.nodes, self.outbound));
        self.tasks.finish().await;
        self.owner.shutdown().await;
    }
}

/// Starts a cluster with a gateway in each of these regions, and waits until all nodes have all heartbeats.
pub(crate) async fn cluster(regions: &[&str]) -> Vec<Node> {
    let mut nodes = Vec::new();
    for (id, region) in (1..).zip(regions) {
        nodes.push(Node::start(id, region).await);
    }
    nodes[0].plane.initialize().await.expect("made");
    for node in &nodes[1..] {
        let added = async {
            // Membership changes one at a time, and the previous change may not be committed everywhere yet.
            while let Err(error) = nodes[0].plane.add_learner(node.id, node.own.clone()).await {
                let is_passing = [MembershipError::InProgress, MembershipError::Unknown];
                assert!(is_passing.contains(&error), "{error}");
                tokio::time::sleep(Duration::from_millis(5)).await;
            }
        };
        tokio::time::timeout(TIMEOUT, added).await.expect("added");
    }
    for node in &nodes {
        wait_until_async("all members are known", || {
            node.plane.status().members.len() == nodes.len()
                && node.plane.leader() != Leader::Nobody
                && node.plane.has_log()
        })
        .await;
    }
    hear(&nodes).await;
    nodes
}

/// Waits until all running nodes have fresh heartbeats of each other.
pub(crate) async fn hear(nodes: &[Node]) {
    let all: Vec<&Node> = nodes.iter().filter(|node| node.between.is_some()).collect();
    let hear = async {
        for node in &all {
            let has_heard = |of: &&Node| {
                let heard = node.nodes.heartbeat_of(of.id);
                heard.is_some_and(|(_, since)| since < JUST_NOW)
            };
            loop {
                node.nodes.fetch_heartbeats().await;
                if all.iter().all(has_heard) {
                    break;
                }
            }
        }
    };
    let heard = tokio::time::timeout(TIMEOUT, hear).await;
    heard.expect("all hear of all");
}

pub(crate) async fn stop(nodes: Vec<Node>) {
    for node in nodes.into_iter().rev() {
        node.stop().await;
    }
}

/// Sets a country route, and waits until all running nodes have applied it and have fresh heartbeats.
pub(crate) async fn route(nodes: &[Node], country: &str, regions: &[&str], policy: RoutePolicy) {
    let region = |text: &&str| Region::try_new(text).expect("a region");
    let spec = CountryRouteSpec {
        regions: regions.iter().map(region).collect(),
        policy,
    };
    let destination = Destination::try_new(country).expect("a destination");
    let command = Command::SetCountryRoute(destination, Box::new(spec));
    let receipt = nodes[0].plane.execute(Actor::new("test"), command).await;
    let revision = receipt.expect("recorded").revision;
    for node in nodes.iter().filter(|node| node.between.is_some()) {
        let applied = node.plane.wait_for(revision, TIMEOUT).await;
        applied.expect("in time");
    }
    hear(nodes).await;
}

/// A call with every field set.
pub(crate) fn call(id: &str, country: &str) -> OutboundRequest {
    OutboundRequest {
        call: CallId::try_new(id).expect("an id"),
        earlier: None,
        rule: DispatchRuleId::try_new("SDR_1").ok(),
        owner: CallOwner::default(),
        dial: Dial {
            trunk_id: Some(TrunkId::try_new("ST_1").expect("an id")),
            route: None,
            same_carrier: Vec::new(),
            trunk: OutboundTrunkSpec {
                name: "trunk".into(),
                address: "sip.example.test:5061".into(),
                transport: SipTransport::Tls,
                numbers: vec![PhoneNumber::new("+4930111")],
                auth: Auth {
                    username: "user".into(),
                    password: Some(Sealed(vec![1, 2, 3].into())),
                    realm: "".into(),
                },
                destination_country: CountryCode::try_new(country).ok(),
                media: Some(MediaConfig::default()),
                ..OutboundTrunkSpec::default()
            },
            number: PhoneNumber::new("+4930222"),
            own: OwnAddresses {
                request_uri: Some("sip:desk@pbx.test".into()),
                to: Some("\"Desk\" <sip:desk@pbx.test>".into()),
                to_user: Some("desk".into()),
                from: Some("<sip:ann@pbx.test>".into()),
            },
            from_number: PhoneNumber::new("+4930111"),
            display_name: Some("Anna".into()),
            origin: CallOrigin::default(),
            dtmf: "1w2".into(),
            phones: None,
        },
        participant: OutboundParticipant {
            room: RoomName::try_new("meeting").expect("a name"),
            identity: "callee".into(),
            name: "Callee".into(),
            metadata: "{}".into(),
            attributes: [("a".into(), "1".into())].into(),
            hide_phone_number: true,
            dialtone: Some(tandem_model::Dialtone::Uk),
            krisp_enabled: true,
            caller_codec: Some("PCMA".into()),
            may_replace: false,
        },
        region: None,
        room_gateway: None,
        residency: tandem_model::Residency::ANYWHERE,
        limits: OutboundLimits {
            ringing_timeout: Some(Duration::from_millis(1_500)),
            max_call_duration: Some(Duration::from_secs(60)),
            max_forwards: Some(12),
            transfers: 3,
        },
        wait_until_answered: false,
        ends_with_asker: true,
        may_be_repeat: false,
        is_emergency: false,
        inheritance: Inheritance::default(),
        correlation_id: None,
        other_parties: PartyNumbers::default(),
        role: None,
        revision: Revision(1),
    }
}
