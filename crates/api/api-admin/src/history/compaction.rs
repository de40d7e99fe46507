//! The operator's method that drops the older history.

use std::sync::Arc;
use std::time::Duration;

use tandem_api_base::commands::Commands;
use tandem_api_base::context::Context;
use tandem_api_base::{Answer, ApiError, Handles, Outcome};
use tandem_catalog::{Command, Cut};
use tandem_control_plane::{ControlPlane, NodeId};
use tandem_membership::nodes::{HEARTBEAT_EXPIRY, Nodes};
use tandem_model::Revision;
use tandem_wire::admin as wire;
use tokio::time::{Instant, sleep};

use super::cut;

/// The longest wait for the running members to compact their journals.
const MAX_WAIT: Duration = Duration::from_secs(3);
const POLL_INTERVAL: Duration = Duration::from_millis(50);

pub(crate) struct CompactionService {
    plane: ControlPlane,
    commands: Commands,
    nodes: Arc<Nodes>,
}

impl CompactionService {
    pub(crate) fn new(handles: &Handles) -> Self {
        Self {
            plane: handles.plane.clone(),
            commands: handles.commands.clone(),
            nodes: Arc::clone(&handles.membership.nodes),
        }
    }

    pub(crate) async fn compact_history(
        &self,
        context: &Context,
        request: wire::CompactHistoryRequest,
    ) -> Outcome<wire::CompactHistoryResponse> {
        self.commands.check_operator(&context.caller)?;
        let wire::CompactHistoryRequest { before, dry_run } = request;
        let target = self
            .plane
            .read_history(move |history| cut::at_point(history, &before))
            .await?;
        let mut response = if dry_run {
            summary(self.recorded_cut(), target, self.plane.revision())
        } else {
            self.record(context, target).await?
        };
        response.unfinished_nodes = self.unfinished_nodes();
        Ok(Answer::at(Revision(response.revision), response))
    }

    async fn record(
        &self,
        context: &Context,
        target: Cut,
    ) -> Result<wire::CompactHistoryResponse, ApiError> {
        let former = self.recorded_cut();
        let vault = self.plane.vault().clone();
        let step = self
            .plane
            .read_history(move |history| cut::next_step(history, &vault, target))
            .await?;
        let reached = step.cut;
        let receipt = self
            .commands
            .execute(context, Command::CompactHistory(Box::new(step)))
            .await?;
        let has_more = target.is_after(reached);
        if !has_more {
            self.wait_for_running_nodes().await;
        }
        Ok(wire::CompactHistoryResponse {
            applied: !receipt.envelope.events.is_empty(),
            has_more,
            ..summary(former, reached, receipt.revision)
        })
    }

    fn recorded_cut(&self) -> Cut {
        self.plane.cluster_catalog().compaction().cut
    }

    async fn wait_for_running_nodes(&self) {
        let deadline = Instant::now() + MAX_WAIT;
        while Instant::now() < deadline
            && self
                .unfinished_nodes()
                .iter()
                .any(|node| self.is_running(*node))
        {
            sleep(POLL_INTERVAL).await;
        }
    }

    fn is_running(&self, node: NodeId) -> bool {
        self.nodes
            .heartbeat_of(node)
            .is_some_and(|(_, age)| age < HEARTBEAT_EXPIRY)
    }

    fn unfinished_nodes(&self) -> Vec<NodeId> {
        let cut = self.recorded_cut();
        self.plane
            .status()
            .members
            .keys()
            .copied()
            .filter(|node| cut.is_after(self.reported_cut(*node)))
            .collect()
    }

    fn reported_cut(&self, node: NodeId) -> Cut {
        self.nodes
            .heartbeat_of(node)
            .map(|(heartbeat, _)| heartbeat.journal_cut)
            .unwrap_or_default()
    }
}

fn summary(former: Cut, next: Cut, revision: Revision) -> wire::CompactHistoryResponse {
    wire::CompactHistoryResponse {
        oldest_revision: next.revision.max(former.revision).0,
        dropped_revisions: next
            .first_envelope()
            .0
            .saturating_sub(former.first_envelope().0),
        revision: revision.0,
        ..wire::CompactHistoryResponse::default()
    }
}
