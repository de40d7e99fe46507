//! Readiness: whether a node should get traffic. It should once it can route calls, with or without a quorum.
//!
//! Balancers and keepalived judge each node alone, so a fault that strikes all nodes would leave them none. A node that
//! can still carry calls therefore fails the check only if another node can take its place.
//!
//! The *log* is the replicated Raft log, from which a node gets its trunks and rules. The *vault key* decrypts the
//! secrets in them.

use std::sync::atomic::{AtomicBool, Ordering};
use std::sync::{Arc, OnceLock};

use futures::future::BoxFuture;
use tandem_control_plane::{CONTACT_TIMEOUT, LogHealth, Status};
use tandem_dns::ResolvedAddress;
use tandem_membership::nodes::Nodes;
use tokio::time::Instant;

/// Work that must precede an answer of `/readyz`, because the prober acts on it: keepalived takes the node's address away.
pub trait ProbeObserver: Send + Sync {
    /// Called for each probe. The answer waits for the future.
    fn before_answer(&self, is_ready: bool) -> BoxFuture<'_, ()>;
}

/// Determines the responses of `/readyz` and of gRPC's health checks. Clones share their state.
#[derive(Clone)]
pub(crate) struct Readiness {
    nodes: Arc<Nodes>,
    advertised: Option<ResolvedAddress>,
    is_draining: Arc<AtomicBool>,
    catching_up: Arc<CatchingUp>,
    observer: Arc<OnceLock<Arc<dyn ProbeObserver>>>,
}

impl Readiness {
    /// The readiness of a starting node; `is_draining` is set when it takes no new work.
    pub(crate) fn new(
        nodes: Arc<Nodes>,
        advertised: Option<ResolvedAddress>,
        is_draining: Arc<AtomicBool>,
    ) -> Self {
        Self {
            nodes,
            advertised,
            is_draining,
            catching_up: Arc::new(CatchingUp::new()),
            observer: Arc::default(),
        }
    }

    /// Only the first call has an effect.
    pub(crate) fn set_observer(&self, observer: Arc<dyn ProbeObserver>) {
        self.observer.get_or_init(|| observer);
    }

    /// Like [`Self::not_ready_reason`], but waits for the observer.
    pub(crate) async fn answer_probe(&self) -> Option<String> {
        let reason = self.not_ready_reason();
        if let Some(observer) = self.observer.get() {
            observer.before_answer(reason.is_none()).await;
        }
        reason
    }

    /// Like [`Self::not_ready_reason`], but a drained node has finished its start: it waits only for its operator.
    pub(crate) fn start_obstacle(&self) -> Option<String> {
        self.not_ready_reason()
            .filter(|_| !self.nodes.is_draining())
    }

    /// The answer of `/writez`, which unlike readiness needs a quorum.
    pub(crate) fn write_obstacle(&self) -> Option<String> {
        self.nodes.write_obstacle()
    }

    /// The reason why the node is not ready; `None` if it is.
    pub(crate) fn not_ready_reason(&self) -> Option<String> {
        if self.is_draining.load(Ordering::Relaxed) || self.nodes.is_draining() {
            return (!self.nodes.must_keep_floating_ip()).then(|| "draining".to_owned());
        }
        match (self.missing_start_step(), self.fault()) {
            (None, None) => self.nodes.yields_floating_ips().then(|| {
                "not ready: other gateways reach a carrier of the floating address, and this one does not".to_owned()
            }),
            (None, fault) => fault.filter(|_| self.nodes.has_healthy_substitute()),
            // The fault is the likely reason why the start does not go on.
            (Some(step), fault) => fault.or(Some(step)),
        }
    }

    /// A fault of this node in spite of which it carries calls.
    fn fault(&self) -> Option<String> {
        match self.nodes.plane().log_health() {
            LogHealth::Stopped(cause) => Some(format!("the log has stopped: {cause}")),
            LogHealth::Sound | LogHealth::Slow => self.missing_key(),
        }
    }

    fn missing_key(&self) -> Option<String> {
        let key = self.nodes.plane().vault().ring().missing()?;
        Some(format!(
            "not ready: no member has sent the vault key {key} yet"
        ))
    }

    fn missing_start_step(&self) -> Option<String> {
        if self
            .advertised
            .as_ref()
            .is_some_and(|address| address.current().is_none())
        {
            let address = own_address(&self.nodes);
            return Some(format!(
                "not ready: this node's own name does not resolve yet: {address}"
            ));
        }
        // After the start, the key of a rotation may be missing at all gateways at once.
        if let Some(key) = self.missing_key().filter(|_| !self.catching_up.is_done()) {
            return Some(key);
        }
        // The first node has its log before it has made the cluster's CA, without which no node can join.
        let trust = self.nodes.plane().trust();
        if trust.is_some_and(|trust| trust.key().is_none()) {
            return Some("not ready: this node has no certificate yet".to_owned());
        }
        let status = self.nodes.plane().status();
        let missing_step = if self.nodes.plane().has_log() {
            self.catching_up.missing_step(&self.nodes, &status)
        } else {
            Some(why_no_log(&status))
        };
        missing_step.map(|what| format!("not ready: {what}"))
    }
}

fn own_address(nodes: &Nodes) -> &str {
    nodes
        .plane()
        .cluster()
        .map_or("", |cluster| &cluster.own.address)
}

fn why_no_log(status: &Status) -> String {
    if status.has_other_key {
        return "the cluster has another vault key: give this node the cluster's key".to_owned();
    }
    match (status.leader, status.leader_index) {
        (Some(_), Some(target)) => progress(status, target),
        (Some(leader), None) => format!("the leader, node {leader}, has not sent the log yet"),
        (None, _) => "no leader is known yet".to_owned(),
    }
}

fn progress(status: &Status, target: u64) -> String {
    let applied = status.applied_index.unwrap_or_default();
    format!("log entry {applied} of {target} is applied")
}

/// The progress of a node that starts with the log. Once it is ready it stays so, as calls need no leader.
struct CatchingUp {
    started_at: Instant,
    /// The leader's index when it was first looked at.
    target: OnceLock<u64>,
    is_done: AtomicBool,
}

impl CatchingUp {
    fn new() -> Self {
        Self {
            started_at: Instant::now(),
            target: OnceLock::new(),
            is_done: AtomicBool::new(false),
        }
    }

    fn is_done(&self) -> bool {
        self.is_done.load(Ordering::Relaxed)
    }

    /// The step that the node still waits for, as a text. A result of `None` is remembered.
    fn missing_step(&self, nodes: &Nodes, status: &Status) -> Option<String> {
        if self.is_done() {
            return None;
        }
        let step = self.find_missing_step(nodes, status);
        self.is_done.fetch_or(step.is_none(), Ordering::Relaxed);
        step
    }

    fn find_missing_step(&self, nodes: &Nodes, status: &Status) -> Option<String> {
        let silence = status
            .heard_leader
            .unwrap_or_else(|| self.started_at.elapsed());
        if silence >= CONTACT_TIMEOUT {
            // Without a leader, the node routes calls with the catalog that it has. But if the others have one, they cannot
            // reach this node, and a rolling upgrade must not count on it.
            let address = own_address(nodes);
            return nodes.voters_have_leader().then(|| {
                format!(
                    "the leader does not reach this node at {address}: check that name and port"
                )
            });
        }
        let Some(index) = status.leader_index else {
            return Some(why_no_log(status));
        };
        // The target is fixed once. A node that followed the newest index might never catch up with a busy leader.
        let target = *self.target.get_or_init(|| index);
        if status.applied_index < Some(target) {
            return Some(progress(status, target));
        }
        nodes.unconfirmed_leader().as_ref().map(ToString::to_string)
    }
}
