//! Passes the stalls of audio from the SIP threads to the task that moves calls, and its findings back to them.

use std::collections::BTreeSet;
use std::sync::{Mutex, MutexGuard};
use std::time::Instant;

use tandem_failover::{CallPath, LostPaths, Outage, PathMonitor};
use tandem_health::{Check, Incident};
use tandem_model::CallId;
use tandem_tasks::lock;
use tokio::sync::Notify;
use tokio::time::sleep_until;

pub(crate) const PATH_LOST: Incident<'_> = Incident::new(Check::PathLost, "");

/// The [`PathMonitor`] of this node's gateway.
#[derive(Default)]
pub(crate) struct PathWatch {
    monitor: Mutex<PathMonitor>,
    stalled: Notify,
    lost: Mutex<LostPaths>,
}

impl PathWatch {
    pub(crate) fn handle_stall(&self, call: CallId) {
        lock(&self.monitor).handle_stall(call, Instant::now());
        self.stalled.notify_one();
    }

    pub(crate) fn lost(&self) -> MutexGuard<'_, LostPaths> {
        lock(&self.lost)
    }

    /// Waits until calls have stalled together. Safe to cancel.
    pub(crate) async fn suspects(&self) -> BTreeSet<CallId> {
        loop {
            if let Some(suspects) = lock(&self.monitor).poll_suspects(Instant::now()) {
                return suspects;
            }
            let due_at = lock(&self.monitor).poll_timeout();
            match due_at {
                Some(due_at) => sleep_until(due_at.into()).await,
                None => self.stalled.notified().await,
            }
        }
    }

    /// See [`PathMonitor::examine`].
    pub(crate) fn examine(
        &self,
        suspects: &BTreeSet<CallId>,
        calls: &[CallPath],
    ) -> Option<Outage> {
        lock(&self.monitor).examine(suspects, calls)
    }
}
