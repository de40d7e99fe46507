//! The state of the cluster's nodes, from their heartbeats.

mod backlog;
mod capacity;
mod certificate;
mod close_watch;
mod detector;
mod far_voters;
mod from_wire;
mod heartbeat;
mod kept_drain;
mod leader_link;
mod liveness;
mod members;
mod outdated;
mod prober;
mod report;
mod service;
mod substitutes;
mod to_wire;

use std::collections::BTreeMap;
use std::net::IpAddr;
use std::path::PathBuf;
use std::sync::atomic::{AtomicBool, AtomicU32, Ordering};
use std::sync::{Arc, Mutex, OnceLock};
use std::time::{Duration, Instant};

use tandem_consensus::{LogHealth, Member, NodeId, SchemaLevel};
use tandem_control_plane::ControlPlane;
use tandem_dispatch::placement::{DecidingNode, GatewayState, GatewayView, Load};
use tandem_model::{Region, TrunkId};
use tandem_peers::{Links, Peers};
use tandem_tasks::{Spawner, lock, take_fail_point};
use tokio::sync::watch;

pub use backlog::{Backlog, BacklogLimit};
pub use capacity::Capacity;
pub use certificate::CertificateReport;
pub use close_watch::CloseWatch;
use close_watch::CloseWatches;
pub use heartbeat::{
    DiskUsage, HEARTBEAT_EXPIRY, HEARTBEAT_INTERVAL, Heartbeat, LostPaths, NodeInfo, SipAddress,
};
pub use leader_link::UnreachableLeader;
pub use liveness::{Incarnation, Liveness, NodeState};
use members::Members;
pub use outdated::OutdatedMember;
use prober::Prober;
pub use service::NodesService;

/// [`Nodes::refresh_heartbeats`] leaves younger heartbeats as they are.
const MAX_FRESH_AGE: Duration = Duration::from_secs(2);

/// Whether a node takes new calls and rooms.
#[derive(Clone, Copy, PartialEq, Eq, Default, Debug)]
pub enum Admission {
    /// The node takes them.
    #[default]
    Open,
    /// Closed until an operator opens it again, or the node restarts without [`Nodes::keep_drain`].
    Drained,
    /// Like [`Self::Drained`], and the node moves its calls and rooms to other nodes.
    HandingOver,
    /// Closed for good.
    ShuttingDown,
}

/// The state of this node and of the other members.
pub struct Nodes {
    plane: ControlPlane,
    process: Process,
    facts: Mutex<NodeInfo>,
    held_ips: watch::Sender<Vec<IpAddr>>,
    lost_paths: Mutex<LostPaths>,
    cpu_permille: AtomicU32,
    capacity: Capacity,
    disk: Mutex<Option<DiskUsage>>,
    is_ready: AtomicBool,
    admission: watch::Sender<Admission>,
    drain_file: OnceLock<PathBuf>,
    members: Members,
    close_watches: CloseWatches,
}

struct Process {
    incarnation: Incarnation,
    started_at: Instant,
    schema_level: SchemaLevel,
}

impl Process {
    fn new(node: NodeId) -> Self {
        Self {
            // 0 stands for an unknown incarnation.
            incarnation: Incarnation(rand::random::<u64>().max(1)),
            started_at: Instant::now(),
            schema_level: if take_fail_point("outdated", node) {
                SchemaLevel::FIRST
            } else {
                SchemaLevel::own()
            },
        }
    }
}

impl Nodes {
    /// Starts the task that passes changes of the membership on. [`Self::detect_failures`] must run too.
    #[must_use]
    pub fn start(plane: ControlPlane, tasks: &Spawner) -> Arc<Self> {
        if plane.cluster().is_some() {
            let plane = plane.clone();
            tasks.spawn("follower of members", async move {
                plane.follow_members().await
            });
        }
        Arc::new(Self::new(plane))
    }

    fn new(plane: ControlPlane) -> Self {
        let process = Process::new(plane.node_id());
        Self {
            members: Members::new(plane.clone(), process.incarnation),
            plane,
            process,
            facts: Mutex::default(),
            held_ips: watch::Sender::default(),
            lost_paths: Mutex::default(),
            cpu_permille: AtomicU32::new(0),
            capacity: Capacity::default(),
            disk: Mutex::default(),
            is_ready: AtomicBool::new(false),
            admission: watch::Sender::default(),
            drain_file: OnceLock::new(),
            close_watches: CloseWatches::default(),
        }
    }

    /// Sends requests to the other members.
    #[must_use]
    pub fn peers(&self) -> &Peers {
        self.plane.peers()
    }

    /// The log of this node.
    #[must_use]
    pub fn plane(&self) -> &ControlPlane {
        &self.plane
    }

    /// Sets this node's configuration for heartbeats.
    pub fn introduce(&self, own: NodeInfo) {
        *lock(&self.facts) = own;
    }

    /// Completes [`Self::introduce`] once the SIP ports are bound. Call it before [`Self::set_ready`].
    pub fn set_sip_addresses(&self, addresses: Vec<SipAddress>) {
        lock(&self.facts).sip_addresses = addresses;
    }

    /// Sets the floating addresses that this node has now. A change answers the open requests for its heartbeat, so the
    /// other members learn of it without a leader, and usually at once.
    pub fn set_held_ips(&self, ips: Vec<IpAddr>) {
        self.held_ips
            .send_if_modified(|held| std::mem::replace(held, ips) != *held);
    }

    /// The floating addresses that this node has now.
    #[must_use]
    pub fn held_ips(&self) -> Vec<IpAddr> {
        self.held_ips.borrow().clone()
    }

    /// The running nodes that have a floating address now, including this one, by ascending id. A member that does not
    /// answer is left out, although it may only be cut off from this node.
    #[must_use]
    pub fn holders_of(&self, ip: IpAddr) -> Vec<NodeId> {
        let mut holders = self.members.detector().holders_of(ip);
        if self.held_ips.borrow().contains(&ip) {
            holders.push(self.plane.node_id());
            holders.sort_unstable();
        }
        holders
    }

    /// Sets what this node reports of the carriers that it does not reach.
    pub fn set_lost_paths(&self, lost_paths: LostPaths) {
        *lock(&self.lost_paths) = lost_paths;
    }

    /// Whether this node leaves the calls of a trunk to gateways that reach its carrier.
    #[must_use]
    pub fn has_lost_trunk(&self, trunk: &TrunkId) -> bool {
        lock(&self.lost_paths).trunks.contains(trunk)
    }

    /// Marks this node as ready for calls.
    pub fn set_ready(&self) {
        tracing::debug!(node = self.plane.node_id(), "node is ready");
        self.is_ready.store(true, Ordering::Relaxed);
    }

    /// Marks this node as shutting down, so that other nodes send it no more calls.
    pub fn drain(&self) {
        self.admission.send_replace(Admission::ShuttingDown);
    }

    /// Drains this node at an operator's request, or ends that. Returns the new state: a shutdown cannot be undone.
    pub fn set_admission(&self, wanted: Admission) -> Admission {
        self.admission.send_modify(|admission| {
            if *admission != Admission::ShuttingDown {
                *admission = wanted;
            }
        });
        let admission = *self.admission.borrow();
        tracing::debug!(node = self.plane.node_id(), ?admission, "admission set");
        admission
    }

    /// Whether this node is drained or shutting down.
    #[must_use]
    pub fn is_draining(&self) -> bool {
        *self.admission.borrow() != Admission::Open
    }

    /// Watches whether this node takes new work.
    #[must_use]
    pub fn watch_admission(&self) -> watch::Receiver<Admission> {
        self.admission.subscribe()
    }

    /// Sets this node's processor use, in thousandths of the machine's capacity.
    pub fn set_cpu(&self, permille: u32) {
        self.cpu_permille.store(permille, Ordering::Relaxed);
    }

    /// The room for new calls on this node's media threads.
    #[must_use]
    pub fn capacity(&self) -> &Capacity {
        &self.capacity
    }

    /// Sets the disk usage that this node reports.
    pub fn set_disk(&self, disk: DiskUsage) {
        *lock(&self.disk) = Some(disk);
    }

    /// Identifies this run of the process.
    #[must_use]
    pub fn incarnation(&self) -> Incarnation {
        self.process.incarnation
    }

    /// Keeps the heartbeats and the liveness of the other members current. Runs until it is dropped.
    pub async fn detect_failures(&self) {
        let own = || self.heartbeat();
        self.prober().run(&self.close_watches, own).await;
    }

    /// Fetches the heartbeats of all other members now, for an answer that must show a recent change.
    pub async fn fetch_heartbeats(&self) {
        self.members.follow(&self.plane.status());
        let others = self.members.detector().member_list().others().collect();
        self.prober().fetch(others).await;
    }

    /// Fetches the heartbeats that are older than two seconds, except those of members that are away. In a large cluster
    /// only changes of state and larger changes of load spread by themselves. In a small one this returns at once.
    pub async fn refresh_heartbeats(&self) {
        let stale = self.members.detector().stale(MAX_FRESH_AGE, Instant::now());
        self.prober().fetch(stale).await;
    }

    fn prober(&self) -> Prober<'_> {
        Prober::new(&self.plane, &self.members)
    }

    /// Watches the verdicts of [`Self::detect_failures`] on the other members. A new member has none until it or a
    /// neighbour has answered, or its first request is overdue.
    #[must_use]
    pub fn watch_liveness(&self) -> watch::Receiver<BTreeMap<NodeId, Liveness>> {
        self.members.watch_liveness()
    }

    /// Has a member probed fast, beginning at once. [`Self::watch_liveness`] then shows the end of its process at once,
    /// and its silence after five round trips and 0.6 s, in another region 0.9 s. If the connection must be opened first,
    /// these times are 0.7 s and 2 s.
    pub fn watch_closely(&self, node: NodeId) -> CloseWatch {
        self.close_watches.add(node)
    }

    /// Has a member probed once, because a request to it has failed although it seemed to be alive.
    pub fn doubt(&self, node: NodeId) {
        self.members.detector().check(node);
    }

    /// Whether the cluster is so small that all members probe each other, and keep their connections open.
    #[must_use]
    pub fn is_small_cluster(&self) -> bool {
        self.members.detector().member_list().is_small()
    }

    /// The round trips to the other members.
    #[must_use]
    pub fn links(&self) -> &Links {
        self.peers().links()
    }

    /// The heartbeat of this node.
    #[must_use]
    pub fn heartbeat(&self) -> Heartbeat {
        let facts = lock(&self.facts).clone();
        let held_ips = self.held_ips();
        let lost_paths = lock(&self.lost_paths).clone();
        Heartbeat {
            version: env!("CARGO_PKG_VERSION").to_owned(),
            facts,
            load: self.load(),
            held_ips,
            is_ready: self.has_started(),
            is_draining: self.is_draining(),
            is_healthy: self.is_healthy(),
            lost_paths,
            unreachable_leader: self.missed_leader(),
            revision: self.plane.revision(),
            staleness: self.plane.staleness(),
            incarnation: self.process.incarnation,
            schema_level: self.process.schema_level,
            uptime: self.process.started_at.elapsed(),
            journal_cut: self.plane().journal_cut(),
            disk: *lock(&self.disk),
            certificate: CertificateReport::own(&self.plane),
        }
    }

    /// Whether this node accepts calls now, as its next heartbeat will say. Cheap enough for each call.
    #[must_use]
    pub fn own_state(&self) -> GatewayState {
        if self.is_draining() {
            GatewayState::Draining
        } else if self.has_started() {
            GatewayState::Ready(self.load())
        } else {
            GatewayState::Starting
        }
    }

    fn has_started(&self) -> bool {
        self.is_ready.load(Ordering::Relaxed) && self.plane.has_log()
    }

    fn is_healthy(&self) -> bool {
        self.plane.log_health() == LogHealth::Sound && self.plane.vault().ring().missing().is_none()
    }

    fn load(&self) -> Load {
        let most_calls = lock(&self.facts).most_calls;
        Load {
            calls: u32::try_from(self.plane.calls().live()).unwrap_or(u32::MAX),
            most_calls,
            cpu_permille: self.cpu_permille.load(Ordering::Relaxed),
            is_overloaded: self.capacity.is_exhausted(),
        }
    }

    /// The last heartbeat of a node, and the time since the node was last known to run; `None` if there was none.
    #[must_use]
    pub fn heartbeat_of(&self, node: NodeId) -> Option<(Heartbeat, Duration)> {
        if node == self.plane.node_id() {
            return Some((self.heartbeat(), Duration::ZERO));
        }
        self.members.last_heartbeat(node)
    }

    /// Whether this node has the source address of a trunk now. Every node fits a trunk without one.
    #[must_use]
    pub fn can_send_from(&self, source_ip: Option<IpAddr>) -> bool {
        source_ip.is_none_or(|ip| {
            let held_ips = self.held_ips();
            lock(&self.facts).source_ips(&held_ips).contains(&ip)
        })
    }

    /// This node, as the deciding node for placement.
    #[must_use]
    pub fn here(&self) -> DecidingNode {
        DecidingNode {
            node: self.plane.node_id(),
            region: lock(&self.facts).region.clone(),
        }
    }

    /// All gateways of the cluster, as this node sees them. A node without a cluster sees only itself.
    #[must_use]
    pub fn gateways(&self) -> Vec<GatewayView> {
        let members = self.plane.members();
        let others = members
            .iter()
            .filter(|(node, _)| *node != self.plane.node_id())
            .filter_map(|(node, member)| self.other_gateway(node, member));
        self.own_gateway().into_iter().chain(others).collect()
    }

    /// Like [`Self::gateways`], but a gateway whose process has ended is away at once, and not only when its heartbeat
    /// expires.
    #[must_use]
    pub fn running_gateways(&self) -> Vec<GatewayView> {
        let mut gateways = self.gateways();
        let liveness = self.watch_liveness();
        let liveness = liveness.borrow();
        for gateway in &mut gateways {
            let verdict = liveness.get(&gateway.node);
            if verdict.is_some_and(|verdict| verdict.state == NodeState::Dead) {
                gateway.state = GatewayState::Away;
            }
        }
        gateways
    }

    fn own_gateway(&self) -> Option<GatewayView> {
        let state = self.own_state();
        let held_ips = self.held_ips();
        let lost_paths = lock(&self.lost_paths).clone();
        lock(&self.facts).gateway_view(self.plane.node_id(), state, &held_ips, &lost_paths)
    }

    fn other_gateway(&self, node: NodeId, member: &Member) -> Option<GatewayView> {
        let detector = self.members.detector();
        let Some(heartbeat) = detector.heartbeat(node) else {
            // Without a heartbeat, only the membership says that the node is a gateway.
            return member.roles.gateway.then(|| GatewayView {
                node,
                region: Region::try_new(&member.region).ok(),
                countries: Vec::new(),
                source_ips: Vec::new(),
                lost_trunks: Vec::new(),
                state: GatewayState::Away,
            });
        };
        let state = heartbeat.state(detector.unheard_for(node, Instant::now()));
        heartbeat
            .facts
            .gateway_view(node, state, &heartbeat.held_ips, &heartbeat.lost_paths)
    }
}

#[cfg(test)]
mod round_trip_tests;
