//! The task that moves audit entries from the queue on this node's disk to the replicated log. An *audit entry* records
//! a download or an erasure in the history.
//!
//! It sends the oldest entries to the leader, and removes each from the queue once it is recorded. After a failure it
//! copies the waiting entries to a second node, pauses and tries again.

use std::sync::Arc;
use std::time::Duration;

use futures::future::join_all;
use tandem_catalog::Envelope;
use tandem_control_plane::{ControlPlane, Leader, encode_envelope};
use tandem_wire::internal::RecordAuditRequest;
use tokio::sync::watch;
use tokio::time::{sleep, timeout};

use super::queue::AuditQueue;
use super::replica::Replica;
use super::service::submit;
use crate::ApiError;
use crate::blocking::on_blocking_thread;
use crate::context::Context;
use crate::forward::Forwarder;
use crate::request::{ADMIN_SERVICE, Request};

/// The most entries on their way at once. Between continents, about a hundred are then recorded in a second.
const MAX_IN_FLIGHT: usize = 32;
/// The time limit of one attempt.
const ATTEMPT_TIMEOUT: Duration = Duration::from_secs(5);
/// The pause after a failed attempt. Attempts go on for as long as the node runs.
const RETRY_INTERVAL: Duration = Duration::from_secs(1);

/// The outcome of the latest attempt.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(super) enum Progress {
    Recording,
    /// The cluster cannot record entries, so requests do not wait for theirs.
    Stalled,
}

pub(super) struct Sender {
    plane: ControlPlane,
    forwarder: Forwarder,
    queue: Arc<AuditQueue>,
    replica: Replica,
    /// Is set after every attempt, which wakes the requests that wait.
    progress: watch::Sender<Progress>,
}

impl Sender {
    pub(super) fn new(
        plane: ControlPlane,
        forwarder: Forwarder,
        queue: Arc<AuditQueue>,
        replica: Replica,
    ) -> (Self, watch::Receiver<Progress>) {
        let (progress, receiver) = watch::channel(Progress::Recording);
        let sender = Self {
            plane,
            forwarder,
            queue,
            replica,
            progress,
        };
        (sender, receiver)
    }

    /// Runs until it is dropped.
    pub(super) async fn run(&self) {
        loop {
            let oldest = on_blocking_thread(&self.queue, |queue| queue.oldest(MAX_IN_FLIGHT));
            let envelopes = oldest.await.unwrap_or_default();
            if envelopes.is_empty() {
                self.queue.added().await;
            } else if let Err(error) = self.send_all(envelopes).await {
                if self.progress.send_replace(Progress::Stalled) != Progress::Stalled {
                    tracing::warn!(
                        cause = error.message,
                        "audit entries wait on this node until the cluster can record them"
                    );
                }
                self.replica.update().await;
                sleep(RETRY_INTERVAL).await;
            } else {
                self.progress.send_replace(Progress::Recording);
            }
        }
    }

    /// Removes the entries that were recorded, and returns an error if any other entry has failed.
    async fn send_all(&self, envelopes: Vec<Envelope>) -> Result<(), ApiError> {
        let attempts = envelopes.iter().map(|envelope| async {
            let attempt = timeout(ATTEMPT_TIMEOUT, self.send(envelope)).await;
            attempt
                .unwrap_or_else(|_| Err(ApiError::unknown("the leader has not answered in time")))
        });
        let outcomes = join_all(attempts).await;
        let mut recorded = Vec::new();
        let mut result = Ok(());
        for (envelope, outcome) in envelopes.into_iter().zip(outcomes) {
            match outcome {
                Ok(()) => recorded.push(envelope.event_id),
                Err(error) => result = Err(error),
            }
        }
        on_blocking_thread(&self.queue, move |queue| queue.remove(&recorded)).await?;
        result
    }

    /// Returns when this node has applied the entry.
    async fn send(&self, envelope: &Envelope) -> Result<(), ApiError> {
        if self.plane.has_recorded(&envelope.event_id) {
            return Ok(());
        }
        let Leader::At { node, .. } = self.plane.leader() else {
            return submit(&self.plane, envelope).await.map(drop);
        };
        let request = RecordAuditRequest {
            envelope: encode_envelope(envelope),
        };
        let asked = Request::protobuf(&Context::default(), &request);
        let method = (ADMIN_SERVICE, "RecordAudit");
        let reply = self.forwarder.to_leader(node, method, &asked).await?;
        let revision = reply.revision.unwrap_or_default();
        let applied = self.plane.wait_for(revision, ATTEMPT_TIMEOUT).await;
        applied
            .map(drop)
            .map_err(|behind| ApiError::unknown(behind.to_string()))
    }
}
