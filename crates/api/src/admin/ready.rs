//! Readiness: a node is ready after it has caught up, until it drains or its log stops.

use std::sync::atomic::{AtomicBool, Ordering};
use std::sync::{Arc, OnceLock};

use tandem_control_plane::Leader;

use crate::Api;
use crate::context::Context;

/// Determines the responses of `/readyz` and of gRPC's health checks. Clones share their state.
#[derive(Clone)]
pub(crate) struct Readiness {
    api: Api,
    is_draining: Arc<AtomicBool>,
    catching_up: Arc<CatchingUp>,
}

impl Readiness {
    /// The readiness of a starting node; `is_draining` is set when it takes no new work.
    pub(crate) fn new(api: Api, is_draining: Arc<AtomicBool>) -> Self {
        Self {
            api,
            is_draining,
            catching_up: Arc::default(),
        }
    }

    /// The reason why the node is not ready; `None` if it is.
    pub(crate) async fn not_ready_reason(&self) -> Option<String> {
        if let Some(cause) = self.api.plane.status().stopped {
            return Some(format!("the log has stopped: {cause}"));
        }
        if self.is_draining.load(Ordering::Relaxed) || self.api.plane.nodes().is_draining() {
            return Some("draining".to_owned());
        }
        let missing_step = self.catching_up.missing_step(&self.api).await;
        missing_step.map(|what| format!("not ready: {what}"))
    }
}

/// The progress of a starting node. Once it has caught up it stays ready, as calls need no leader.
#[derive(Default)]
struct CatchingUp {
    /// The last log index of the leader when it was first asked.
    target: OnceLock<u64>,
    has_caught_up: OnceLock<()>,
}

impl CatchingUp {
    /// The missing step; `None` once the node has caught up.
    async fn missing_step(&self, api: &Api) -> Option<String> {
        if self.has_caught_up.get().is_some() {
            return None;
        }
        let missing_step = self.ask(api).await;
        if missing_step.is_none() {
            self.has_caught_up.get_or_init(|| ());
        }
        missing_step
    }

    async fn ask(&self, api: &Api) -> Option<String> {
        let status = api.plane.status();
        let applied = status.applied_index.unwrap_or_default();
        let target = match (self.target.get(), api.plane.leader()) {
            (Some(target), _) => *target,
            (None, Leader::Nobody) => return Some("no leader is known yet".to_owned()),
            (None, Leader::Here) => *self
                .target
                .get_or_init(|| status.last_log_index.unwrap_or_default()),
            (None, Leader::At { node, .. }) => {
                let leader = api.status_of_leader(&Context::of_the_node()).await;
                let Some(last) = leader.and_then(|leader| leader.last_log_index) else {
                    return Some(format!("the leader, node {node}, cannot be reached"));
                };
                *self.target.get_or_init(|| last)
            }
        };
        (applied < target).then(|| format!("log entry {applied} of {target} is applied"))
    }
}
