//! Readiness: a node is ready when it can route calls, with or without a quorum, until it drains or its log stops.
//!
//! The *log* is the replicated Raft log, from which a node gets its trunks and rules. The *vault key* decrypts the
//! secrets in them.

use std::sync::atomic::{AtomicBool, Ordering};
use std::sync::{Arc, OnceLock};

use tandem_control_plane::{CONTACT_TIMEOUT, Status};
use tandem_membership::nodes::Nodes;
use tokio::time::Instant;

/// Determines the responses of `/readyz` and of gRPC's health checks. Clones share their state.
#[derive(Clone)]
pub(crate) struct Readiness {
    nodes: Arc<Nodes>,
    is_draining: Arc<AtomicBool>,
    catching_up: Arc<CatchingUp>,
}

impl Readiness {
    /// The readiness of a starting node; `is_draining` is set when it takes no new work.
    pub(crate) fn new(nodes: Arc<Nodes>, is_draining: Arc<AtomicBool>) -> Self {
        Self {
            nodes,
            is_draining,
            catching_up: Arc::new(CatchingUp::new()),
        }
    }

    /// The reason why the node is not ready; `None` if it is.
    pub(crate) fn not_ready_reason(&self) -> Option<String> {
        let status = self.nodes.plane().status();
        if let Some(cause) = &status.stopped {
            return Some(format!("the log has stopped: {cause}"));
        }
        if self.is_draining.load(Ordering::Relaxed) || self.nodes.is_draining() {
            return Some("draining".to_owned());
        }
        if let Some(key) = self.nodes.plane().vault().ring().missing() {
            return Some(format!(
                "not ready: no member has sent the vault key {key} yet"
            ));
        }
        // The first node has its log before it has made the cluster's CA, without which no node can join.
        let trust = self.nodes.plane().trust();
        if trust.is_some_and(|trust| trust.key().is_none()) {
            return Some("not ready: this node has no certificate yet".to_owned());
        }
        let missing_step = if self.nodes.plane().has_log() {
            self.catching_up.missing_step(&status)
        } else {
            Some(why_no_log(&status))
        };
        missing_step.map(|what| format!("not ready: {what}"))
    }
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

    /// The step that the node still waits for, as a text. `None` once it has caught up, or has no leader to catch up
    /// with; that result is remembered.
    fn missing_step(&self, status: &Status) -> Option<String> {
        // The target is fixed once. A node that followed the newest index might never catch up with a busy leader.
        let target = status
            .leader_index
            .map(|index| *self.target.get_or_init(|| index));
        let has_caught_up = target.is_some() && status.applied_index >= target;
        let silence = status
            .heard_leader
            .unwrap_or_else(|| self.started_at.elapsed());
        // A node that hears no leader routes calls with the catalog that it has.
        if has_caught_up || silence >= CONTACT_TIMEOUT {
            self.is_done.store(true, Ordering::Relaxed);
        }
        if self.is_done.load(Ordering::Relaxed) {
            return None;
        }
        Some(target.map_or_else(|| why_no_log(status), |target| progress(status, target)))
    }
}
