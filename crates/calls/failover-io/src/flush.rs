//! Lets an API request that has changed a call wait until the change is in the call's copies: on disk, and at the
//! *standbys*, the gateways that would continue the call. Until then, a take-over would undo the change.

use std::time::Duration;

use tandem_consensus::NodeId;
use tandem_model::CallId;
use tandem_outbound::{CallChange, SaveOutcome};
use tandem_wire::internal as wire;
use tandem_wire::internal::standby_client::StandbyClient;
use tokio::time::{sleep, timeout};

use crate::Replication;

/// Longer than a silent standby is waited for, so that the loss of one far region fails no request.
const FLUSH_TIMEOUT: Duration = Duration::from_secs(3);
/// The time that the request to another gateway may take on top.
const REQUEST_TIMEOUT: Duration = Duration::from_secs(2);
/// How often the gateway and the copies are examined.
const POLL_INTERVAL: Duration = Duration::from_millis(10);

/// The copies of a call lack a change, so a take-over may undo it.
#[derive(Clone, PartialEq, Eq, Debug, thiserror::Error)]
#[error(
    "the change of call {0} has not reached its standby, and a failure of its gateway may undo it: repeat the request"
)]
pub struct NotCopied(pub CallId);

impl Replication {
    /// Waits until the disk and the standbys of a call's gateway have a change. `gateway` is `None` for this node.
    ///
    /// # Errors
    /// [`NotCopied`] after 3 s, or after 5 s if the gateway does not answer.
    pub async fn flush(
        &self,
        gateway: Option<NodeId>,
        call: &CallId,
        change: CallChange,
    ) -> Result<(), NotCopied> {
        let is_copied = match gateway.filter(|node| *node != self.plane().node_id()) {
            None => timeout(FLUSH_TIMEOUT, self.flush_here(call, change)).await == Ok(true),
            Some(node) => self.flush_at(node, call, change).await,
        };
        if is_copied {
            return Ok(());
        }
        tracing::debug!(%call, ?change, "a change has not reached the copies of a call");
        Err(NotCopied(call.clone()))
    }

    async fn flush_here(&self, call: &CallId, change: CallChange) -> bool {
        let copies = self.copies();
        if !copies.is_enabled() {
            return true;
        }
        let mut barrier = None;
        loop {
            let outcome = self.gateway().save(call, change).await;
            match outcome {
                SaveOutcome::Saved | SaveOutcome::Closed => {
                    let barrier = *barrier.get_or_insert_with(|| copies.barrier(call));
                    if copies.has_passed(call, barrier, outcome == SaveOutcome::Closed) {
                        return true;
                    }
                }
                SaveOutcome::Needless => return true,
                SaveOutcome::Pending => {}
                SaveOutcome::Moved => return false,
            }
            sleep(POLL_INTERVAL).await;
        }
    }

    async fn flush_at(&self, node: NodeId, call: &CallId, change: CallChange) -> bool {
        let request = wire::FlushRequest {
            call_id: call.to_string(),
            participant_version: match change {
                CallChange::End => None,
                CallChange::Facts => Some(0),
                CallChange::Participant(version) => Some(version),
            },
        };
        let flush = |channel| async { StandbyClient::new(channel).flush(request).await };
        self.plane()
            .peers()
            .call_within(node, FLUSH_TIMEOUT + REQUEST_TIMEOUT, flush)
            .await
            .is_ok()
    }
}
