//! Passes the stalls of audio from the SIP threads to the task that moves calls.

use std::collections::BTreeSet;
use std::sync::Mutex;
use std::time::Instant;

use tandem_failover::{CallPath, Outage, PathMonitor};
use tandem_model::CallId;
use tandem_tasks::lock;
use tokio::sync::Notify;
use tokio::time::sleep_until;

/// The [`PathMonitor`] of this node's gateway.
#[derive(Default)]
pub(crate) struct PathWatch {
    monitor: Mutex<PathMonitor>,
    stalled: Notify,
}

impl PathWatch {
    pub(crate) fn handle_stall(&self, call: CallId) {
        lock(&self.monitor).handle_stall(call, Instant::now());
        self.stalled.notify_one();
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
