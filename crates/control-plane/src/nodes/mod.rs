//! The state of the cluster's nodes, from their heartbeats.

mod detector;
mod from_wire;
mod links;
mod liveness;
mod service;
mod to_wire;

use std::collections::{BTreeMap, HashMap};
use std::sync::atomic::{AtomicBool, AtomicU32, Ordering};
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};
use std::time::{Duration, Instant};

use tandem_consensus::{Member, NodeId, SchemaLevel};
use tandem_dispatch::placement::{DecidingNode, GatewayState, GatewayView, Load};
use tandem_model::{CountryCode, Region, Revision};
use tokio::sync::watch;

use crate::ControlPlane;

pub use detector::PULSE_INTERVAL;
pub use links::{Link, Links};
pub use liveness::{Incarnation, Liveness, NodeState};
pub use service::NodesService;

/// The time after a node's last heartbeat until the node gets no more calls.
pub const HEARTBEAT_EXPIRY: Duration = Duration::from_secs(3);

/// The configuration of a node, as other nodes see it.
#[derive(Clone, PartialEq, Eq, Default, Debug)]
pub struct NodeFacts {
    /// The node's region.
    pub region: Option<Region>,
    /// The countries that the node serves. An empty list serves all countries with a route to its region.
    pub countries: Vec<CountryCode>,
    /// Whether the node is a gateway.
    pub is_gateway: bool,
    /// The limit of concurrent calls.
    pub most_calls: u32,
}

/// A heartbeat: the state that a node reports of itself.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct Pulse {
    /// The node's configuration.
    pub facts: NodeFacts,
    /// The node's load.
    pub load: Load,
    /// Whether the node has caught up with the log and accepts calls.
    pub is_ready: bool,
    /// Whether the node is drained or shutting down.
    pub is_draining: bool,
    /// The last revision that the node has applied.
    pub revision: Revision,
    /// The age of the oldest change that the node may lack; `None` if it has never heard a leader.
    pub staleness: Option<Duration>,
    /// The release that the node runs; empty if that release does not report it.
    pub version: String,
    pub incarnation: Incarnation,
    /// The stored settings that the node can read.
    pub schema_level: SchemaLevel,
    /// The time since the start of the process; `None` from earlier releases.
    pub uptime: Option<Duration>,
    /// `None` from earlier releases, and before the first measurement.
    pub disk: Option<DiskUsage>,
}

/// Whether a node takes new calls and rooms.
#[derive(Clone, Copy, PartialEq, Eq, Default, Debug)]
pub enum Admission {
    #[default]
    Open,
    /// Closed until an operator opens it again, or the node restarts.
    Drained,
    ShuttingDown,
}

/// The file system of a node's data directory.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct DiskUsage {
    /// Without the space that is reserved for root.
    pub free_bytes: u64,
    pub total_bytes: u64,
}

/// The state of this node and of the other members. Clones share the state.
#[derive(Clone, Default)]
pub struct Nodes {
    inner: Arc<Inner>,
}

#[derive(Default)]
struct Inner {
    own: Mutex<NodeFacts>,
    cpu_permille: AtomicU32,
    is_ready: AtomicBool,
    admission: watch::Sender<Admission>,
    /// The last heartbeat of each other member.
    heartbeats: Mutex<HashMap<NodeId, LastHeartbeat>>,
    liveness: watch::Sender<BTreeMap<NodeId, Liveness>>,
    links: Links,
    process: Process,
    disk: Mutex<Option<DiskUsage>>,
}

struct Process {
    incarnation: Incarnation,
    started_at: Instant,
}

impl Default for Process {
    fn default() -> Self {
        Self {
            incarnation: Incarnation(rand::random::<u64>().max(1)),
            started_at: Instant::now(),
        }
    }
}

#[derive(Clone)]
struct LastHeartbeat {
    pulse: Pulse,
    at: Instant,
}

impl Nodes {
    /// Sets this node's configuration for heartbeats.
    pub fn introduce(&self, own: NodeFacts) {
        *lock(&self.inner.own) = own;
    }

    /// Marks this node as ready for calls.
    pub fn set_ready(&self) {
        self.inner.is_ready.store(true, Ordering::Relaxed);
    }

    /// Marks this node as shutting down, so that other nodes send it no more calls.
    pub fn drain(&self) {
        self.inner.admission.send_replace(Admission::ShuttingDown);
    }

    /// Drains this node at an operator's request, or ends that. Returns the new state: a shutdown cannot be undone.
    pub fn set_drained(&self, is_drained: bool) -> Admission {
        self.inner.admission.send_modify(|admission| {
            *admission = match (*admission, is_drained) {
                (Admission::ShuttingDown, _) => Admission::ShuttingDown,
                (Admission::Open | Admission::Drained, true) => Admission::Drained,
                (Admission::Open | Admission::Drained, false) => Admission::Open,
            };
        });
        *self.inner.admission.borrow()
    }

    /// Whether this node is drained or shutting down.
    #[must_use]
    pub fn is_draining(&self) -> bool {
        *self.inner.admission.borrow() != Admission::Open
    }

    /// Watches whether this node takes new work.
    #[must_use]
    pub fn watch_admission(&self) -> watch::Receiver<Admission> {
        self.inner.admission.subscribe()
    }

    /// Sets this node's processor use, in thousandths of the machine's capacity.
    pub fn set_cpu(&self, permille: u32) {
        self.inner.cpu_permille.store(permille, Ordering::Relaxed);
    }

    /// Sets the disk usage that this node reports.
    pub fn set_disk(&self, disk: DiskUsage) {
        *lock(&self.inner.disk) = Some(disk);
    }

    /// Identifies this run of the process.
    #[must_use]
    pub fn incarnation(&self) -> Incarnation {
        self.inner.process.incarnation
    }

    /// Watches the verdicts of [`ControlPlane::detect_failures`] on the other members. A new member has none for up to
    /// a second.
    #[must_use]
    pub fn watch_liveness(&self) -> watch::Receiver<BTreeMap<NodeId, Liveness>> {
        self.inner.liveness.subscribe()
    }

    /// The round trips to the other members.
    #[must_use]
    pub fn links(&self) -> &Links {
        &self.inner.links
    }

    /// Stores a member's heartbeat.
    fn store_heartbeat(&self, node: NodeId, pulse: Pulse, at: Instant) {
        lock(&self.inner.heartbeats).insert(node, LastHeartbeat { pulse, at });
    }

    /// Drops the heartbeats of nodes that are no members any more.
    fn retain_members(&self, is_member: impl Fn(NodeId) -> bool) {
        self.inner.links.retain(&is_member);
        lock(&self.inner.heartbeats).retain(|node, _| is_member(*node));
        self.inner
            .liveness
            .send_modify(|members| members.retain(|node, _| is_member(*node)));
    }

    fn last_heartbeat(&self, node: NodeId) -> Option<LastHeartbeat> {
        lock(&self.inner.heartbeats).get(&node).cloned()
    }
}

impl ControlPlane {
    /// The heartbeat of this node.
    #[must_use]
    pub fn pulse(&self) -> Pulse {
        let own = &self.nodes().inner;
        let facts = lock(&own.own).clone();
        let load = Load {
            calls: u32::try_from(self.calls().live()).unwrap_or(u32::MAX),
            most_calls: facts.most_calls,
            cpu_permille: own.cpu_permille.load(Ordering::Relaxed),
        };
        Pulse {
            version: env!("CARGO_PKG_VERSION").to_owned(),
            facts,
            load,
            is_ready: own.is_ready.load(Ordering::Relaxed) && self.has_log(),
            is_draining: self.nodes().is_draining(),
            revision: self.revision(),
            staleness: self.staleness(),
            incarnation: own.process.incarnation,
            schema_level: SchemaLevel::own(),
            uptime: Some(own.process.started_at.elapsed()),
            disk: *lock(&own.disk),
        }
    }

    /// The last heartbeat of a node and its age; `None` if there was none.
    #[must_use]
    pub fn pulse_of(&self, node: NodeId) -> Option<(Pulse, Duration)> {
        if node == self.node_id() {
            return Some((self.pulse(), Duration::ZERO));
        }
        let heard = self.nodes().last_heartbeat(node)?;
        Some((heard.pulse, heard.at.elapsed()))
    }

    /// This node, as the deciding node for placement.
    #[must_use]
    pub fn here(&self) -> DecidingNode {
        DecidingNode {
            node: self.node_id(),
            region: lock(&self.nodes().inner.own).region.clone(),
        }
    }

    /// All gateways of the cluster, as this node sees them. A node without a cluster sees only itself.
    #[must_use]
    pub fn gateways(&self) -> Vec<GatewayView> {
        let members = self.status().members;
        let others = members.iter().filter(|(id, _)| **id != self.node_id());
        let others = others.filter_map(|(id, status)| self.gateway(*id, Some(&status.member)));
        let own = self.gateway(self.node_id(), None);
        own.into_iter().chain(others).collect()
    }

    fn gateway(&self, node: NodeId, member: Option<&Member>) -> Option<GatewayView> {
        let Some((pulse, since)) = self.pulse_of(node) else {
            let member = member.filter(|member| member.roles.gateway)?;
            return Some(GatewayView {
                node,
                region: Region::try_new(&member.region).ok(),
                countries: Vec::new(),
                state: GatewayState::Away,
            });
        };
        pulse.facts.is_gateway.then(|| GatewayView {
            node,
            state: pulse.state(since),
            region: pulse.facts.region,
            countries: pulse.facts.countries,
        })
    }
}

impl Pulse {
    /// Whether the node accepts calls, if its heartbeat is this old.
    #[must_use]
    pub fn state(&self, since: Duration) -> GatewayState {
        match self {
            _ if since >= HEARTBEAT_EXPIRY => GatewayState::Away,
            Self {
                is_draining: true, ..
            } => GatewayState::Draining,
            Self {
                is_ready: false, ..
            } => GatewayState::Starting,
            Self { load, .. } => GatewayState::Ready(*load),
        }
    }
}

fn lock<T>(mutex: &Mutex<T>) -> MutexGuard<'_, T> {
    mutex.lock().unwrap_or_else(PoisonError::into_inner)
}

#[cfg(test)]
mod tests {
    use super::*;

    fn pulse() -> Pulse {
        Pulse {
            version: env!("CARGO_PKG_VERSION").to_owned(),
            facts: NodeFacts::default(),
            load: Load {
                calls: 1,
                most_calls: 2,
                cpu_permille: 3,
            },
            is_ready: true,
            is_draining: false,
            revision: Revision(1),
            staleness: None,
            incarnation: Incarnation(1),
            schema_level: SchemaLevel::own(),
            uptime: None,
            disk: None,
        }
    }

    #[test]
    fn heartbeat_expires() {
        let just_before = HEARTBEAT_EXPIRY - Duration::from_millis(1);
        let draining = Pulse {
            is_draining: true,
            ..pulse()
        };
        let starting = Pulse {
            is_ready: false,
            ..pulse()
        };
        for (pulse, state) in [
            (pulse(), GatewayState::Ready(pulse().load)),
            (draining, GatewayState::Draining),
            (starting, GatewayState::Starting),
        ] {
            assert_eq!(pulse.state(just_before), state);
            assert_eq!(pulse.state(HEARTBEAT_EXPIRY), GatewayState::Away);
        }
    }

    #[test]
    fn removed_member_is_forgotten() {
        let nodes = Nodes::default();
        for node in [1, 2] {
            nodes.store_heartbeat(node, pulse(), Instant::now());
        }
        nodes.retain_members(|node| node == 2);
        assert!(nodes.last_heartbeat(1).is_none() && nodes.last_heartbeat(2).is_some());
    }
}
